// The second half of the damage table: files that still exist, but have lost their content (DISK-45). The topic `large` has three
// partitions on three brokers. Each has three segments, whose indexes and producer snapshots are longer than two pages.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { journalHeader } from '../../../broker-core/kafka/env/postponed/change-journal.ts'
import { segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { electLeaders } from '../../../broker-core/kafka/protocol/messages/43-elect-leaders.ts'
import { batchCrcIsValid, batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { createTopic, fetchFrom, leaderPort, longTimeoutMs, portOf, text } from '../clients/broker-requests.ts'
import { eventually } from '../waiting/eventually.ts'
import {
  createFilledFolder,
  createFolder,
  type Ending,
  findTopic,
  listLosses,
  type OpenedCluster,
  partitions,
  startClusterIn,
  waitUntilInSync,
} from '../clusters/damaged-cluster.ts'

const pageBytes = 4096
const segmentOffsets = 1200
const endOffset = 3 * segmentOffsets
const firstTimestampMs = Date.now() - 3_600_000
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

// Every four offsets are a record and its commit marker, and then a record and its abort marker.
const committedValues = range(endOffset / 4).map(index => `record ${4 * index}`)
const toProducerId = (offset: number): number => 1_000_000 + Math.floor(offset / 2)
const isMarker = (offset: number): boolean => offset % 2 === 1

function encodeBatchAt(offset: number): Uint8Array {
  const control = isMarker(offset)
  const content = control
    ? { key: Uint8Array.of(0, 0, 0, offset % 4 === 1 ? 1 : 0), value: new Uint8Array(6) }
    : { key: null, value: text(`record ${offset}`) }
  const producer = { producerId: toProducerId(offset), producerEpoch: 0, baseSequence: control ? -1 : 0, transactional: true }
  const records = [{ timestampMs: firstTimestampMs + offset, ...content }]
  return encodeBatch(
    { records, baseOffset: offset, leaderEpoch: 0, control, ...producer },
    { crc32c, compression: nodeCompression },
  )
}

/** Thousands of real transactions would be slow. So the segments are written directly, and recovery builds the other files. */
async function fillLargeFolder(ending: Ending): Promise<string> {
  const folder = createFolder()
  const overrides = { 'log.index.interval.bytes': '1', 'metadata.log.max.record.bytes.between.snapshots': '12000' }
  const first = await startClusterIn(folder, overrides)
  // This has no effect, except that the metadata log and its snapshot get several pages.
  const configs = {
    'leader.replication.throttled.replicas': range(2000)
      .map(index => `${index}:9`)
      .join(),
  }
  await createTopic(first.talk, first.host.broker(1).view.port, { name: 'large', partitions: 3, configs })
  await first.end('kill')
  const baseOffsets = range(3).map(index => index * segmentOffsets)
  for (const baseOffset of baseOffsets) {
    const bytes = Buffer.concat(range(segmentOffsets).map(index => encodeBatchAt(baseOffset + index)))
    for (const path of listPaths(folder, /\/large-\d$/)) writeFileSync(join(path, segmentFileName(baseOffset, '.log')), bytes)
  }
  for (const path of listPaths(folder, /\/large-\d\/.*(index|checkpoint)$/)) rmSync(path)
  // A clean stop puts the recovery points at the log ends, so that a later start has no reason to scan the segments.
  for (const how of new Set<Ending>(['stop', ending])) {
    const cluster = await startClusterIn(folder, overrides)
    await waitUntilInSync(cluster, 'large')
    for (const partition of partitions) await expectCommittedRecords(cluster, partition)
    await cluster.end(how)
  }
  return folder
}

const listPaths = (folder: string, pattern: RegExp): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(path => pattern.test(path.replaceAll('\\', '/')))
    .map(path => join(folder, path))

export const harms = {
  emptied: () => Buffer.alloc(0),
  'zero-filled': bytes => bytes.fill(0),
  /** A small file loses its middle third instead. */
  'one zeroed page'(bytes) {
    const third = Math.floor(bytes.length / 3)
    return bytes.length > 2 * pageBytes ? bytes.fill(0, pageBytes, 2 * pageBytes) : bytes.fill(0, third, 2 * third)
  },
} satisfies Record<string, (bytes: Buffer) => Buffer>
type Harm = keyof typeof harms
export const harmNames = Object.keys(harms) as Harm[]

/** Returns the files of one kind, given a broker's directory. */
type FindFiles = (broker: string) => string[]

const matching =
  (pattern: RegExp): FindFiles =>
  broker =>
    listPaths(broker, pattern)
const large =
  (pattern: RegExp): FindFiles =>
  broker =>
    listPaths(broker, pattern).filter(path => readFileSync(path).length > 2 * pageBytes)

/** For a file that exists only at times. */
const planted =
  (name: string, content: string): FindFiles =>
  broker => {
    const path = join(broker, name)
    mkdirSync(dirname(path), { recursive: true })
    if (!existsSync(path)) writeFileSync(path, content)
    return [path]
  }

const smallFiles = {
  'cluster.json': broker => [join(broker, '../cluster.json')],
  'settings.json': planted('../settings.json', '{"version":1}'),
  'meta.properties': matching(/^meta\.properties$/),
  'the clean-shutdown marker or the log end journal': broker =>
    existsSync(join(broker, '.kafka_cleanshutdown'))
      ? [join(broker, '.kafka_cleanshutdown')]
      : planted('log-end-journal', '0\nlarge-0 2401\n')(broker),
  'the recovery points': matching(/^recovery-point-offset-checkpoint$/),
  'the high watermarks': matching(/^replication-offset-checkpoint$/),
  'the log start offsets': matching(/^log-start-offset-checkpoint$/),
  'the cleaner offsets': matching(/^cleaner-offset-checkpoint$/),
  'the restored epochs': planted('restored-epoch-checkpoint', '0\n0\n'),
  'the missing records': planted('missing-records-checkpoint', '0\n1\nlarge 0 open-end 0 0\n'),
  'the postponed changes': planted('#postponed-changes-1/leader-epoch-checkpoint', `${journalHeader}\n{"id":0,"from":"a"}\n`),
  'partition.metadata': matching(/^large-\d\/partition\.metadata$/),
  'the leader epochs': matching(/^large-\d\/leader-epoch-checkpoint$/),
  'the producer snapshots': large(/^large-\d\/\d+\.snapshot$/),
  'flushed-end': matching(/\/flushed-end$/),
  'quorum-state': matching(/\/quorum-state$/),
} satisfies Record<string, FindFiles>

const fileKinds = {
  ...smallFiles,
  'all small files': broker => Object.values<FindFiles>(smallFiles).flatMap(findFiles => findFiles(broker)),
  '.lock': broker => [join(broker, '.lock'), join(broker, '../.lock')],
  'the first segments': large(/^large-\d\/0+\.log$/),
  'the middle segments': large(/^large-\d\/0+1200\.log$/),
  'the newest segments': large(/^large-\d\/0+2400\.log$/),
  'the offset indexes': large(/^large-\d\/\d+\.index$/),
  'the time indexes': large(/^large-\d\/\d+\.timeindex$/),
  'the transaction indexes': large(/^large-\d\/\d+\.txnindex$/),
  'the metadata segments': matching(/^__cluster_metadata-0\/\d+\.log$/),
  'the metadata snapshots': large(/^__cluster_metadata-0\/.*\.checkpoint$/),
  'all files of the broker': matching(/\/|^[^/]*(checkpoint|properties|lock|shutdown|journal)$/),
} satisfies Record<string, FindFiles>
type FileKind = keyof typeof fileKinds
export const fileKindNames = Object.keys(fileKinds) as FileKind[]

/** Reads like a `read_committed` consumer. Errors are retried, but every successful response counts. */
async function expectCommittedRecords(cluster: OpenedCluster, partition: number, leaderId?: number): Promise<void> {
  const { talk } = cluster
  async function findLeader() {
    const topic = await findTopic(cluster, 'large')
    if (leaderId === undefined) return { topic, port: leaderPort(topic, partition) }
    const port = portOf(topic, leaderId)
    if (port !== leaderPort(topic, partition))
      await talk.call(port, electLeaders, { electionType: 0, topicPartitions: null, timeoutMs: longTimeoutMs })
    return { topic, port }
  }

  // The search comes first, because reading may repair the indexes. Its entries are in the second page of both.
  const wanted = segmentOffsets + 600
  const found = await eventually(async () => {
    const asked = { partitionIndex: partition, currentLeaderEpoch: -1, timestamp: firstTimestampMs + wanted }
    const request = { ...listOffsets.request.zero, replicaId: -1, topics: [{ name: 'large', partitions: [asked] }] }
    const result = (await talk.call((await findLeader()).port, listOffsets, request)).topics[0]?.partitions[0]
    // A new leader finds nothing until it has advanced its high watermark.
    return result?.errorCode === 0 && result.offset >= 0 ? result.offset : undefined
  }, `a search by time in large-${partition}`)
  expect(found).toBe(wanted)

  const fetchAt = (offset: number) =>
    eventually(async () => {
      const { topic, port } = await findLeader()
      const response = await fetchFrom(talk, port, topic, offset, { partition, isolationLevel: 1, partitionMaxBytes: 50_000 })
      return response.values.length > 0 ? response : undefined
    }, `offset ${offset} of large-${partition}`)
  const consumed: (string | undefined)[] = []
  for (let nextOffset = 0; nextOffset < endOffset; ) {
    const { bytes, values, abortedTransactions } = await fetchAt(nextOffset)
    const abortedIds = new Set(abortedTransactions?.map(it => it.producerId))
    const batches = [...batchesIn(bytes)]
    expect(batches.every(batch => batchCrcIsValid(batch, 0, crc32c))).toBe(true)
    for (const [index, batch] of batches.entries()) {
      const offset = batchLastOffset(batch, 0)
      if (!isMarker(offset) && !abortedIds.has(toProducerId(offset))) consumed.push(values[index])
      nextOffset = offset + 1
    }
  }
  expect(consumed).toEqual(committedValues)
}

/** The cluster must start, and serve exactly the committed records: first from any leader, and then from the damaged broker. */
export async function checkUnreadable(kind: FileKind, harm: Harm, brokerId: number, ending: Ending): Promise<void> {
  const folder = await createFilledFolder(ending, fillLargeFolder)
  const paths = fileKinds[kind](join(folder, `broker-${brokerId}`))
  expect(paths).not.toEqual([])
  for (const path of paths) writeFileSync(path, harms[harm](readFileSync(path)))

  const cluster = await startClusterIn(folder)
  for (const partition of partitions) await expectCommittedRecords(cluster, partition)
  const topic = await waitUntilInSync(cluster, 'large')
  const preferred = topic.partitions.findIndex(({ replicaNodes }) => replicaNodes[0] === brokerId)
  await expectCommittedRecords(cluster, preferred, brokerId)
  expect(listLosses(cluster)).toEqual([])
  await cluster.end('kill')
}
