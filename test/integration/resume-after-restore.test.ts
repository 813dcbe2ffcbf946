import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Producer } from '../../broker-core/client/node/index.ts'
import { toFailure } from '../../src-main/base/failures.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import type { CopyPosition } from '../../src-main/contract/views/copy.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const connection = 'local'
const records = 30

async function lastOf<Item>(stream: AsyncIterable<Item>, onItem?: (item: Item) => void): Promise<Item> {
  const items: Item[] = []
  for await (const item of stream) {
    items.push(item)
    onItem?.(item)
  }
  return items.at(-1) as Item
}

it('resumes a copy or an import after a restore only if the logs still have its records', async () => {
  const folder = newDataFolder()
  const bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(1) })
  onTestFinished(() => bench.close().then(() => removeDataFolder(folder)))
  await bench.start()
  const { call, stream } = bench
  const { signal } = new AbortController()
  const fill = async (topic: string) => {
    await using producer = new Producer({ 'bootstrap.servers': bench.host.bootstrap })
    await Promise.all(Array.from({ length: records }, (_, index) => producer.send({ topic, value: `${index}` })))
  }
  for (const topic of ['from', 'to', 'imported'])
    await call('topics.create', { connection, topic, partitions: 1, replicationFactor: 1 })
  await call('snapshots.save', { name: 'empty' })
  await fill('from')

  const copy: InputOf<'transfer.copy'> = { connection, topic: 'from', to: { connection, topic: 'to' }, run: 'stopped' }
  const stopOnce = ({ records }: { records: number }) => void (records > 0 && call('transfer.stopCopy', { run: 'stopped' }))
  const rest = (await lastOf(stream('transfer.copy', { ...copy, ratePerSecond: 4 }, signal), stopOnce)).rest as CopyPosition
  const path = join(folder, 'one.jsonl')
  writeFileSync(path, '{"key":"k","value":"v"}\n')
  const file = { connection, topic: 'imported', path, format: 'jsonl' } as const
  const { position } = await lastOf(stream('transfer.import', file, signal))
  await call('snapshots.save', { name: 'halfway' })
  const outcomeOf = (run: AsyncIterable<{ records: number }>) =>
    lastOf(run).then(
      it => it.records,
      error => toFailure(error).message,
    )
  const resume = (continueFrom: CopyPosition) => outcomeOf(stream('transfer.copy', { ...copy, continueFrom }, signal))
  const resumeImport = () => outcomeOf(stream('transfer.import', { ...file, continueFrom: position }, signal))

  await call('snapshots.restore', { name: 'empty' })
  expect(await resumeImport()).toMatch(/^cannot resume: imported-0 in the target no longer has the record/)
  // The logs grow past the old positions, so their end offsets reveal nothing.
  for (const topic of ['from', 'to']) await fill(topic)
  expect(await resume(rest)).toMatch(/^cannot resume: to-0 in the target no longer has the record/)
  const nothingWritten = { ...rest, sending: [], written: { ...rest.written, partitions: [] } }
  expect(await resume(nothingWritten)).toMatch(/^cannot resume: from-0 in the source no longer has the record/)

  await call('snapshots.restore', { name: 'halfway' })
  expect([await resume(rest), await resumeImport()]).toEqual([records, 1])
  expect((await call('topics.detail', { connection, topic: 'to' })).partitions[0]?.endOffset).toBe(records)
})
