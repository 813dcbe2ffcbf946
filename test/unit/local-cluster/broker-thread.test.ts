import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { brokersInThreads } from '../../../src-main/local-cluster/brokers/broker-thread.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

function entryWith(code: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const entry = join(folder, 'broker.mjs')
  writeFileSync(entry, `import { parentPort } from 'node:worker_threads'\n${code}`)
  return entry
}

it('a failure that the broker has logged itself is reported once', async () => {
  const entry = entryWith(
    `parentPort.postMessage({ method: 'log', args: [{ level: 'error', event: 'broker.failed', fields: { error: 'no-space' } }] })
    parentPort.postMessage({ method: 'failed', args: [{ message: 'no-space', stack: '' }] })`,
  )
  const onEvent = vi.fn()
  expect(await brokersInThreads(entry).run(new Map(), onEvent, () => {}).ended).toEqual({ failure: 'no-space' })
  expect(onEvent).toHaveBeenCalledOnce()
})

it('a broker that reports progress in closing its logs gets more time, and is terminated when the reports stop', async () => {
  const entry = entryWith(
    `const event = { level: 'info', event: 'broker.closing-logs', fields: {} }
    parentPort.on('message', ({ method }) => parentPort.postMessage({ method: method === 'start' ? 'ready' : 'log', args: [event] }))`,
  )
  let reported = () => {}
  const time = new ManualTime()
  const broker = brokersInThreads(entry, undefined, time).run(
    new Map(),
    () => reported(),
    () => {},
  )
  await broker.ready
  const stopped = broker.stop(1_000, { handsOver: false })
  for (let round = 1; round <= 3; round++) {
    await new Promise<void>(resolve => (reported = resolve))
    time.advanceSync(900)
    expect(time.timerCount).toBeGreaterThan(0)
    if (round < 3) void broker.releaseLostClients().catch(() => undefined)
  }
  time.advanceSync(100)
  await stopped
})
