import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { openDirectoryCalls } from '../helpers/app/directory-calls.ts'
import { comparableLine, storageAsDumped } from '../helpers/checks/storage-as-dumped.ts'
import { dumpedFiles, recordedDump, valuesIn } from '../helpers/clients/kafka-dump.ts'
import { unpackRecording } from '../helpers/data/recorded-directories.ts'

const partitions = ['orders-0', 'orders-1', 'profiles-0', '__consumer_offsets-0', '__transaction_state-0', '__cluster_metadata-0']

describe.each(['kafka', 'brokerbench'] as const)('the storage calls on a directory of %s', by => {
  const recording = unpackRecording(by)
  const dumped = dumpedFiles(recordedDump(by))
  afterAll(() => recording.remove())

  describe.each(['clean', 'killed'] as const)('%s', how => {
    const directory = openDirectoryCalls(recording[how])
    afterAll(() => directory.close())
    const linesOf = (partition: string, file: string): readonly string[] => dumped.get(`${how}/${partition}/${file}`) ?? []
    const numbersOf = (partition: string, file: string) => linesOf(partition, file).map(valuesIn)

    it.each(partitions)('%s: every number is the one that Kafka’s dump tool prints', async name => {
      const [topic, partition] = splitName(name)
      const ours = await storageAsDumped(directory, topic, partition)
      const theirs = new Map(
        [...ours.keys()].map(file => [file, linesOf(name, file).map(line => comparableLine(topic, line))] as const),
      )
      expect(Object.fromEntries(ours)).toEqual(Object.fromEntries(theirs))
      // Nothing that the tool knows is missing, except the snapshot after the last segment.
      const files = [...dumped.keys()].filter(path => dirname(path) === `${how}/${name}`).map(path => basename(path))
      expect(files.filter(file => !ours.has(file) && !file.endsWith('.snapshot'))).toEqual([])
    })

    it.each(partitions)('%s: sizes, snapshots, leader epochs and checkpoints are those of the files', async name => {
      const [topic, partition] = splitName(name)
      const { connection } = directory
      const shown = await directory.call('storage.partition', { connection, topic, partition })
      const folder = join(recording[how], name)
      const offsetsOf = (kind: string) =>
        readdirSync(folder)
          .filter(file => file.endsWith(kind))
          .map(file => Number.parseInt(file, 10))
          .sort((a, b) => a - b)
      const sizes = offsetsOf('.log').map(offset =>
        numbersOf(name, `${String(offset).padStart(20, '0')}.log`).reduce((sum, { size = '0' }) => sum + Number(size), 0),
      )
      expect(shown.segments.map(it => [it.baseOffset, it.sizeBytes])).toEqual(
        offsetsOf('.log').map((offset, index) => [offset, sizes[index]]),
      )
      expect(shown.snapshots).toEqual(offsetsOf('.snapshot'))
      expect(shown.epochs.map(it => `${it.epoch} ${it.startOffset}`)).toEqual(
        linesAfterCount(join(folder, 'leader-epoch-checkpoint')),
      )
      const checkpoint = (file: string) => {
        const line = linesAfterCount(join(recording[how], file)).find(it => it.startsWith(`${topic} ${partition} `))
        return line === undefined ? null : Number(line.split(' ')[2])
      }
      expect(shown.checkpoints).toEqual({
        logStart: checkpoint('log-start-offset-checkpoint'),
        highWatermark: checkpoint('replication-offset-checkpoint'),
        recoveryPoint: checkpoint('recovery-point-offset-checkpoint'),
        cleaned: checkpoint('cleaner-offset-checkpoint'),
      })
      const removed = readdirSync(folder).filter(file => file.endsWith('.log.deleted'))
      expect(shown.removed).toEqual({
        count: removed.length,
        sizeBytes: removed.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0),
      })
    })

    // Once is enough. After a kill, the indexes also have preallocated space.
    const sought = how === 'killed' ? partitions : []
    it.each(sought)('%s: each seek takes the path that follows from the dump', async name => {
      const [topic, partition] = splitName(name)
      const { connection } = directory
      const { brokerId, segments } = await directory.call('storage.partition', { connection, topic, partition })
      const logs = segments.map(({ baseOffset }) => {
        const file = String(baseOffset).padStart(20, '0')
        const all = numbersOf(name, `${file}.log`)
        return {
          baseOffset,
          batches: all.filter(it => it.baseOffset !== undefined),
          offsets: all.flatMap(it => (it.baseOffset === undefined ? Number(it.offset) : [])),
          entries: numbersOf(name, `${file}.index`).map(it => ({ offset: Number(it.offset), position: Number(it.position) })),
        }
      })
      for (const offset of logs.flatMap(it => it.offsets)) {
        const at = logs.findLastIndex(it => it.baseOffset <= offset)
        const { baseOffset, batches, entries } = logs[at] as (typeof logs)[number]
        const entry = entries.findLastIndex(it => it.offset <= offset)
        const from = entries[entry] ?? { offset: baseOffset, position: 0 }
        const scanned = batches.filter(it => Number(it.position) >= from.position && Number(it.baseOffset) <= offset)
        const position = Number(scanned.at(-1)?.position)
        const found = await directory.call('storage.seek', {
          connection,
          topic,
          partition,
          broker: brokerId ?? -1,
          to: { offset },
        })
        expect(found).toMatchObject({
          segmentCount: logs.length,
          segment: baseOffset,
          furtherSegments: 0,
          problem: null,
          offsetIndex: { count: entries.length, entry: entry + 1, ...from },
          scannedBatches: scanned.length,
          scannedBytes: position - from.position,
          batch: { position },
          record: { offset },
        })
      }
    })
  })
})

function splitName(name: string): readonly [topic: string, partition: number] {
  const at = name.lastIndexOf('-')
  return [name.slice(0, at), Number(name.slice(at + 1))]
}

/** Checkpoints begin with a version and the number of lines. A missing file has none. */
function linesAfterCount(path: string): string[] {
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return []
  return readFileSync(path, 'utf8').trim().split('\n').slice(2)
}
