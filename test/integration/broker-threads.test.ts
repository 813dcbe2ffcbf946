import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setEnvironmentData, Worker } from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { rpcClient } from '../../src-main/base/process/thread-rpc.ts'
import { deferred } from '../../src-main/base/scheduling/async.ts'
import {
  brokersInThreads,
  brokerThreadEntry,
  prepareInStages,
  type BrokerThreadMethods,
} from '../../src-main/local-cluster/brokers/broker-thread.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const entry = join(projectFolder, 'out', 'main', brokerThreadEntry)

it('a prepared thread that fails to load is ignored; the broker that starts reports the error', async () => {
  const threads = brokersInThreads(join(projectFolder, 'out', 'main', 'not-there.js'))
  threads.prepare(2)
  const events: string[] = []
  const handle = threads.run(
    new Map(),
    event => events.push(event.event),
    () => {},
  )
  await expect(handle.ready).rejects.toThrow('not-there.js')
  expect((await handle.ended).failure).toContain('not-there.js')
  expect(events).toEqual(['broker.failed'])
  threads.discard()
})

it('unused prepared threads end when they are discarded; a broker uses a prepared thread', async () => {
  const ends: Promise<unknown>[] = []
  const note = (worker: Worker) => void ends.push(new Promise(resolve => worker.once('exit', resolve)))
  process.on('worker', note)
  try {
    const threads = brokersInThreads(entry)
    threads.prepare(2)
    const handle = threads.run(
      new Map([['node.id', 'nonsense']]),
      () => {},
      () => {},
    )
    await expect(handle.ready).rejects.toThrow('Invalid value nonsense for configuration node.id')
    threads.discard()
    expect(ends).toHaveLength(2)
    await Promise.all(ends)
  } finally {
    process.off('worker', note)
  }
})

it.each([
  [3, [1, 'page loaded', 3]],
  [0, [0, 'page loaded', 0]],
])('at most one of %i threads is prepared before the page has loaded', async (count, expected) => {
  const steps: unknown[] = []
  const pageLoaded = deferred<void>()
  const prepared = prepareInStages({ prepare: total => void steps.push(total) }, count, pageLoaded.promise)
  await new Promise(resolve => setImmediate(resolve))
  steps.push('page loaded')
  pageLoaded.resolve()
  await prepared
  expect(steps).toEqual(expected)
})

it("in the desktop app, a broker's thread saves its code cache for the others before it serves a call", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  setEnvironmentData('compiledFolder', folder)
  const worker = new Worker(entry)
  onTestFinished(async () => {
    setEnvironmentData('compiledFolder', undefined as never)
    await worker.terminate()
    rmSync(folder, { recursive: true })
  })
  await rpcClient<BrokerThreadMethods>(worker).call('ping')
  expect(readdirSync(folder)).toContainEqual(expect.stringMatching(/^broker-code/))
})
