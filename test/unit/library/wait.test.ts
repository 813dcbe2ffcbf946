import { getEventListeners } from 'node:events'
import { describe, expect, it } from 'vitest'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'
import { type WaitCheck, waitUntil } from '../../../src-main/library/test-cluster/wait.ts'
import { createFinding, FakeCluster, readTimeout } from './fake-cluster.ts'

type Checker = (signal: AbortSignal) => Promise<WaitCheck<string>>

const wait = (cluster: FakeCluster, timeoutMs: number, check: Checker): Promise<string> =>
  cluster.run(context =>
    waitUntil(context, { describe: () => 'orders', timeoutMs, check, isRelevant: it => it.topics.includes('orders') }),
  )
const notYet: Checker = async () => ({ state: 'Not yet.' })
const hang = (): Promise<never> => new Promise(() => {})
const fail = (): Promise<never> => Promise.reject(new KafkaClientError('LEADER_NOT_AVAILABLE'))
const reset = new FailureError({ code: 'CANCELLED', message: 'the cluster was reset during the wait' })

describe('polling', () => {
  it('starts at once, backs off to 25 ms, and ends with the first result', async () => {
    const cluster = new FakeCluster()
    const times: number[] = []
    const check: Checker = async () => (times.push(cluster.time.nowMs()) < 8 ? { state: 'Not yet.' } : { result: 'done' })
    expect(await wait(cluster, 1_000, check)).toBe('done')
    expect(times).toEqual([0, 1, 3, 7, 15, 31, 56, 81])
  })

  it('leaves no timer and no listener behind', async () => {
    const cluster = new FakeCluster()
    await readTimeout(wait(cluster, 10, notYet))
    const events = cluster.time.eventCount()
    await cluster.time.run(60_000)
    expect(cluster.time.eventCount()).toBe(events)
    expect(getEventListeners(cluster.caller.signal, 'abort')).toEqual([])
  })

  it.each([
    [0, 0],
    [31, 31],
    [32, 56],
  ])('with a timeout of %i ms checks for the last time at %i ms', async (timeoutMs, lastMs) => {
    const cluster = new FakeCluster()
    const check: Checker = async () => ({ state: `Checked at ${cluster.time.nowMs()}.` })
    expect(await readTimeout(wait(cluster, timeoutMs, check))).toContain(`Checked at ${lastMs}.`)
  })

  it('accepts the result of a check that takes longer than a short timeout', async () => {
    const cluster = new FakeCluster()
    const check: Checker = () => new Promise(resolve => cluster.after(2_999, () => resolve({ result: 'done' })))
    expect(await wait(cluster, 0, check)).toBe('done')
  })

  it.each([
    [0, 0, 3_000],
    [10_000, 31, 10_000],
  ])('with a timeout of %i ms aborts a check that hangs from %i ms, at %i ms', async (timeoutMs, fromMs, abortedMs) => {
    const cluster = new FakeCluster()
    const aborts: number[] = []
    const check: Checker = signal => {
      if (cluster.time.nowMs() < fromMs) return notYet(signal)
      signal.addEventListener('abort', () => aborts.push(cluster.time.nowMs()))
      return hang()
    }
    expect(await readTimeout(wait(cluster, timeoutMs, check))).toMatch(/The cluster did not respond\.$/)
    expect(aborts).toEqual([abortedMs])
  })

  it('outlasts errors of the cluster, and reports the last one', async () => {
    const cluster = new FakeCluster()
    expect(await wait(cluster, 100, async () => (cluster.time.nowMs() < 50 ? fail() : { result: 'done' }))).toBe('done')
    expect(await readTimeout(wait(cluster, 100, fail))).toMatch(/The cluster could not be read: .*leader/i)
  })

  it('fails at once with any other error', async () => {
    const cluster = new FakeCluster()
    const bug = new TypeError('a bug')
    await expect(wait(cluster, 100, () => Promise.reject(bug))).rejects.toBe(bug)
    expect(cluster.time.nowMs()).toBe(0)
  })
})

describe('cancellation', () => {
  it.each([
    ['a pause', notYet, 56],
    ['a check', hang, 40],
  ])('during %s ends the wait with its reason', async (_, check, endMs) => {
    const cluster = new FakeCluster()
    cluster.after(40, () => cluster.caller.abort(reset))
    await expect(wait(cluster, 10_000, check)).rejects.toBe(reset)
    expect(cluster.time.nowMs()).toBe(endMs)
  })

  it('before the start prevents the first check', async () => {
    const cluster = new FakeCluster()
    cluster.caller.abort()
    await expect(wait(cluster, 100, hang)).rejects.toMatchObject({ failure: { code: 'CANCELLED' } })
    expect(cluster.time.nowMs()).toBe(0)
  })

  it('wins over a result that has just arrived, because a reset may have caused it', async () => {
    const cluster = new FakeCluster()
    const checked = Promise.resolve({ result: 'done' })
    const waiting = wait(cluster, 100, () => checked)
    await checked
    cluster.caller.abort(reset)
    await expect(waiting).rejects.toBe(reset)
  })
})

describe('the message of a timeout', () => {
  it('names stopped brokers and active faults', async () => {
    const cluster = new FakeCluster()
    cluster.reader.listBrokers = () => [
      { brokerId: 1, state: 'running' },
      { brokerId: 2, state: 'stopped' },
    ]
    cluster.reader.describeActiveFaults = () => ['Fetch is delayed.']
    expect((await readTimeout(wait(cluster, 1_000, notYet))).split('\n')).toEqual([
      'Timed out after 1 s waiting for orders. Not yet.',
      'Broker 2 is not running.',
      'Active fault: Fetch is delayed.',
    ])
  })

  it('lists up to three findings: the relevant ones, then problems elsewhere', async () => {
    const cluster = new FakeCluster()
    cluster.findings = async () => [
      createFinding('unrelated risk'),
      createFinding('relevant problem', { level: 'problem', topics: ['orders'] }),
      createFinding('first problem', { level: 'problem' }),
      createFinding('second problem', { level: 'problem' }),
      createFinding('relevant hint', { level: 'hint', topics: ['orders'] }),
    ]
    const message = await readTimeout(wait(cluster, 0, notYet))
    expect(message.match(/\w+ \w+(?= \[member-stuck])/g)).toEqual(['relevant problem', 'relevant hint', 'first problem'])
  })

  it('computes an expensive state only once', async () => {
    let calls = 0
    const check: Checker = async () => ({ state: async () => `Call ${++calls}.` })
    expect(await readTimeout(wait(new FakeCluster(), 100, check))).toMatch(/Call 1\.$/)
  })

  it.each([
    ['fail', fail, 0],
    ['hang', hang, 10_000],
  ])('is still reported if the state and the findings %s', async (_, read, endMs) => {
    const cluster = new FakeCluster()
    cluster.findings = read
    const message = await readTimeout(wait(cluster, 0, async () => ({ state: read })))
    expect(message).toMatch(/The cluster did not respond\.\nThe findings could not be read\.$/)
    expect(cluster.time.nowMs()).toBe(endMs)
  })

  it('contains no control characters from client ids', async () => {
    const message = await readTimeout(wait(new FakeCluster(), 0, async () => ({ state: 'red\u001b[31m\nline' })))
    expect(message).toMatch(/^\P{Cc}*line$/u)
  })
})
