import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { createDirectoryNetwork } from '../../../../src-main/log-files/directory-network.ts'
import { openDirectoryFiles } from '../../../../src-main/log-files/opened-directory.ts'
import { readRecordBytes } from '../../../../src-main/storage-inspection/segments/batch-detail.ts'
import { readBatchWindow } from '../../../../src-main/storage-inspection/segments/batch-window.ts'
import { explainSeek } from '../../../../src-main/storage-inspection/segments/explain-seek.ts'
import { readPartitionStorage } from '../../../../src-main/storage-inspection/segments/partition-storage.ts'
import { segmentFile, segmentFiles, segmentsFrom } from '../../../../src-main/storage-inspection/segments/stored-segments.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

const recording = unpackRecording('kafka')
afterAll(() => recording.remove())
const { signal } = new AbortController()
const directory = join(recording.clean, 'orders-1')

describe('the files of Apache Kafka', () => {
  it('a partition has the files of its folder, and its offsets from the checkpoints', async () => {
    const env = nodeEnv()
    const client = createClient(
      { bootstrap: 'log-directory:9092', clientId: 'test' },
      { ...env, network: createDirectoryNetwork(recording.clean, env) },
    )
    const opened = openDirectoryFiles(recording.clean)
    const sources = { files: (_: number, topic: string, at: number) => opened.partition(topic, at), nowMs: () => 0, signal }
    const look = (topic: string, partition: number) =>
      readPartitionStorage(client, { connection: 'opened', topic, partition, broker: null }, sources)
    const [orders, profiles] = [await look('orders', 1), await look('profiles', 0)]
    await client.close()
    const logs = readdirSync(directory)
      .filter(name => name.endsWith('.log'))
      .sort()
    expect(orders.segments.map(it => it.baseOffset)).toEqual(logs.map(name => Number.parseInt(name, 10)))
    expect(orders.segments.map(it => it.sizeBytes)).toEqual(logs.map(name => statSync(join(directory, name)).size))
    expect(orders.segments.map(it => it.state)).toEqual([...logs.slice(1).map(() => 'sealed'), 'active'])
    expect(orders.epochs).toEqual([{ epoch: 0, startOffset: 0 }])
    expect(orders.checkpoints).toEqual({ logStart: null, highWatermark: 108, recoveryPoint: 108, cleaned: null })
    // The cleaner has processed everything below offset 42.
    expect(profiles.segments.map(it => it.state)).toEqual(['compacted', 'active'])
    expect(profiles.checkpoints.cleaned).toBe(42)
  })
})

describe('Explain this seek', () => {
  const observed = recording.observed['orders-1']
  const recordAt = async (to: { offset: number } | { timestampMs: number }, folder = directory) =>
    (await explainSeek(segmentFiles(folder), to, signal)).record?.offset ?? -1

  it('finds every record that a client of Kafka read, at its time', async () => {
    expect(observed?.all).toHaveLength(104)
    for (const line of observed?.all ?? []) {
      const [offset, timestampMs] = line.split(' ').map(Number) as [number, number]
      const { record } = await explainSeek(segmentFiles(directory), { offset }, signal)
      expect([record?.offset, record?.timestampMs]).toEqual([offset, timestampMs])
    }
  })

  it('finds the same offset for a time as Kafka did, even where compaction left gaps', async () => {
    for (const name of ['orders-0', 'orders-1', 'profiles-0']) {
      const { byTime = {} } = recording.observed[name] ?? {}
      expect(Object.keys(byTime)).toHaveLength(7)
      for (const [timestampMs, offset] of Object.entries(byTime))
        expect([name, timestampMs, await recordAt({ timestampMs: Number(timestampMs) }, join(recording.clean, name))]).toEqual([
          name,
          timestampMs,
          offset,
        ])
    }
  })

  it('reports each step with its counts', async () => {
    expect(await explainSeek(segmentFiles(directory), { offset: 106 }, signal)).toMatchObject({
      segmentCount: 7,
      segment: 101,
      furtherSegments: 0,
      timeIndex: null,
      offsetIndex: { count: 2, comparisons: 2, entry: 1, offset: 104, position: 236 },
      scannedBytes: 394 - 236,
      scannedBatches: 3,
      batch: { position: 394, baseOffset: 106 },
      record: { offset: 106, index: 0 },
    })
  })

  it('finds nothing past the end', async () => {
    const { record, batch, segment } = await explainSeek(segmentFiles(directory), { offset: 108 }, signal)
    expect([record, batch, segment]).toEqual([null, null, 101])
  })
})

it('marks exactly those records as aborted that read_committed consumers did not get, and shows the outcome of each marker', async () => {
  for (const name of ['orders-0', 'orders-1']) {
    const { all = [], committed = [] } = recording.observed[name] ?? {}
    const skipped = all.filter(line => !committed.includes(line)).map(line => Number(line.split(' ')[0]))
    const folder = join(recording.clean, name)
    const windows = await Promise.all(
      segmentFiles(folder).map(({ baseOffset }) =>
        readBatchWindow(segmentsFrom(folder, baseOffset), { at: 0, count: 500 }, signal),
      ),
    )
    const batches = windows.flatMap(window => window.batches)
    const aborted = batches.filter(({ header, outcome }) => header?.isControl === false && outcome === 'aborted')
    expect(aborted.flatMap(({ baseOffset, lastOffset }) => offsetsBetween(baseOffset, lastOffset))).toEqual(skipped)
    expect(skipped).not.toEqual([])
    const markers = batches.filter(({ header }) => header?.isControl === true).map(({ outcome }) => outcome)
    // The order in which Kafka's dump tool prints them.
    expect(markers).toEqual(['committed', 'aborted', 'aborted', 'committed'])
  }
})

const offsetsBetween = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index)

it('a record is shown byte by byte, with the position of each field', async () => {
  const segment = segmentFile(directory, 0)
  const [offset, , key, ...value] = (recording.observed['orders-1']?.all[3] ?? '').split(' ')
  const { record, batch } = await explainSeek([segment], { offset: Number(offset) }, signal)
  const { bytes, fields } = readRecordBytes(segment, batch?.position ?? -1, record?.index ?? -1)
  const textOf = (name: string) => {
    const { at = 0, length = 0 } = fields.find(it => it.name === name) ?? {}
    return Buffer.from(bytes, 'hex').toString('utf8', at, at + length)
  }
  expect([textOf('key'), textOf('value')]).toEqual([key, value.join(' ')])
  expect(fields.reduce((sum, { length }) => sum + length, 0)).toBe(record?.sizeBytes)
})
