import { tmpdir } from 'node:os'
import { describe, expect, it } from 'vitest'
import { contract } from '../../../../src-main/contract/contract.ts'
import type { ToWindow } from '../../../../src-main/contract/messages.ts'
import { createCrashingValues } from '../../../../src-main/api/workers/decode-guard.ts'
import { limitsFor, createDedicatedWorkers } from '../../../../src-main/api/workers/dedicated-worker.ts'
import { createWorkerStore } from '../../../../src-main/api/workers/worker-process.ts'
import { nodeTimers } from '../../../../broker-core/kafka/env/node/timers.ts'
import { type FakeWorker, fakeWorkers, source } from './fake-worker.ts'

function newStore() {
  const { started, start } = fakeWorkers()
  const store = createWorkerStore('entry.js', start, nodeTimers)
  const replacement = new AbortController()
  return {
    store,
    started,
    replaceCluster: () => replacement.abort(),
    own: createDedicatedWorkers({
      workers: store,
      crashingValues: createCrashingValues(tmpdir()),
      sourceOf: () => source,
      untilReplaced: () => replacement.signal,
    }),
  }
}

const scanOf = (filter: object) => contract['records.scan'].input.parse({ connection: 'c', topic: 't', filter })
const textScan = scanOf({ kind: 'text', text: 'x' })
const ownScan = scanOf({ kind: 'javascript', expression: 'true' })

/** Runs a scan. `answer` responds in place of the worker. */
async function run(
  { own, started }: ReturnType<typeof newStore>,
  request: typeof textScan,
  answer: (worker: FakeWorker) => void,
  { abort = new AbortController(), writes = false } = {},
) {
  const items = own.stream('records.scan', () => request, { signal: abort.signal, writes })
  const first = items.next()
  answer(started.at(-1) as FakeWorker)
  const seen: unknown[] = []
  for (let step = await first; step.done !== true; step = await items.next()) seen.push(step.value)
  return seen
}

const end = (id: number): ToWindow => ({ kind: 'end', id })
const ends = (worker: FakeWorker) => {
  worker.reply(id => ({ kind: 'item', id, value: 'one' }))
  worker.reply(end)
}
const nextTurn = () => new Promise(resolve => setImmediate(resolve))

it.each([
  ['a live view without a filter', { connection: 'c', topic: 't' }, true],
  ['a scan for a text', textScan, true],
  ["a scan with the user's own JavaScript", ownScan, false],
  ['a scan with a regular expression', scanOf({ kind: 'regex', pattern: '(a+)+$' }), false],
])('extends the timeout on a busy machine only for work that is sure to finish: %s', (_, input, getsMore) => {
  expect(limitsFor(input).perCore !== undefined).toBe(getsMore)
})

describe('a dedicated worker', () => {
  it('is reused after it has finished, and does not keep the app alive while idle', async () => {
    const store = newStore()
    expect(await run(store, textScan, ends)).toEqual(['one'])
    expect(store.started[0]).toMatchObject({ isEnded: false, isHolding: false })
    expect(await run(store, textScan, ends)).toEqual(['one'])
    expect(store.started).toHaveLength(1)
    expect(store.started[0]?.contractMessages().filter(({ message }) => message.kind === 'open')).toHaveLength(2)
    expect(store.started[0]?.messageListeners.size).toBe(0)
  })

  it('is also reused after a run that failed with an error', async () => {
    const store = newStore()
    const failing = run(store, textScan, worker =>
      worker.reply(id => ({ kind: 'fail', id, failure: { code: 'NOT_FOUND', message: 'no topic' } })),
    )
    await expect(failing).rejects.toThrow('no topic')
    await run(store, textScan, ends)
    expect(store.started).toHaveLength(1)
  })

  it("is killed and replaced if it ran the user's JavaScript", async () => {
    const store = newStore()
    await run(store, ownScan, ends)
    expect(store.started.map(it => it.isEnded)).toEqual([true, false])
    expect(store.started[1]?.contractMessages()).toEqual([])
  })

  it("is killed immediately if the user's JavaScript is cancelled", async () => {
    const store = newStore()
    const abort = new AbortController()
    await expect(run(store, ownScan, () => abort.abort(), { abort })).rejects.toThrow('cancelled')
    expect(store.started[0]?.isEnded).toBe(true)
  })

  it('gets time to finish cleanly if its run is cancelled', async () => {
    const store = newStore()
    const abort = new AbortController()
    const running = run(store, textScan, () => abort.abort(), { abort })
    let isSettled = false
    running.catch(() => (isSettled = true))
    await nextTurn()
    expect(store.started[0]?.contractMessages().at(-1)?.message.kind).toBe('cancel')
    expect(isSettled).toBe(false)
    store.started[0]?.reply(end)
    await expect(running).rejects.toThrow('cancelled')
    expect(store.started[0]?.isEnded).toBe(false)
  })

  it.each([
    ['is running', false],
    ['was cancelled, and is still sending its last batches', true],
  ])('is killed and not reused if the cluster is replaced while its job %s', async (_, isCancelled) => {
    const store = newStore()
    const abort = new AbortController()
    const running = run(store, textScan, () => undefined, { abort, writes: true })
    if (isCancelled) abort.abort()
    await nextTurn()
    const worker = store.started[0] as FakeWorker
    expect(worker.isEnded).toBe(false)
    store.replaceCluster()
    expect(worker.isEnded).toBe(true)
    // The job's last message may already be on its way.
    worker.reply(end)
    await expect(running).rejects.toThrow('cancelled')
    expect(store.store.take()).not.toBe(worker)
  })

  it('is not retried if it crashes while writing', async () => {
    const store = newStore()
    const running = run(store, textScan, worker => worker.die('out of memory'), { writes: true })
    await expect(running).rejects.toMatchObject({ name: 'WorkerLost', message: 'out of memory', isStuck: false })
  })

  it('is retried once if it crashes while reading and no value is the cause', async () => {
    const store = newStore()
    const running = run(store, textScan, worker => worker.die('out of memory'))
    running.catch(() => undefined)
    await nextTurn()
    expect(store.started.length).toBeGreaterThan(1)
    store.started.at(-1)?.die('out of memory again')
    await expect(running).rejects.toThrow('out of memory again')
  })

  it('is started afresh if the prepared one has exited', async () => {
    const store = newStore()
    store.store.prepare()
    store.store.prepare()
    expect(store.started).toHaveLength(1)
    store.started[0]?.die('cannot be loaded')
    await run(store, textScan, ends)
    expect(store.started).toHaveLength(2)
  })

  it('is kept idle only if no other one is, and never after closing', () => {
    const { store, started } = newStore()
    const [first, second] = [store.take(), store.take()]
    store.giveBack(first)
    store.giveBack(second)
    expect(started.map(it => it.isEnded)).toEqual([false, true])
    store.close()
    expect(started[0]?.isEnded).toBe(true)
    store.prepare()
    expect(started).toHaveLength(2)
  })
})
