import { describe, expect, it } from 'vitest'
import type { LogDirectory } from '../../../../broker-core/broker/storage/directory/log-directory-port.ts'
import { describeRanges } from '../../../../broker-core/broker/storage/recovery/missing-ranges.ts'
import { decodeLosses, encodeLosses } from '../../../../broker-core/broker/storage/recovery/missing-records.ts'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import {
  append,
  codecs,
  createTestLog,
  openTestDirectory,
  readAll,
  type TestStorage,
  testStorage,
  topicId,
} from '../../../helpers/fakes/storage-env.ts'

type Config = Record<string, string>
type Ending = 'stop' | 'kill'
const startMs = 1_700_000_000_000
const baseConfig: Config = { 'segment.ms': '1000', 'file.delete.delay.ms': '0' }

/** Three segments of ten committed records each, in batches of five. */
function fill(log: PartitionLog): void {
  for (let batch = 0; batch < 6; batch++) {
    const timestampMs = startMs + 2000 * Math.floor(batch / 2)
    append(
      log,
      Array.from({ length: 5 }, () => ({ key: 'k', timestampMs })),
      {},
      Math.floor(batch / 3),
    )
  }
  log.advanceHighWatermark(30)
}

function createFilled(config: Config = {}) {
  const env = testStorage(1, startMs)
  const { directory, log } = createTestLog(env, { ...baseConfig, ...config })
  fill(log)
  log.flush()
  return { env, directory, log }
}

function end(env: TestStorage, directory: LogDirectory, ending: Ending): void {
  if (ending === 'stop') directory.close(7)
  else directory.abandon()
  env.disk.restart('everything')
}

function reopen(env: TestStorage, config: Config = {}) {
  const directory = openTestDirectory(env)
  return { directory, log: directory.createLog({ topic: 't', partition: 0, topicId, config: { ...baseConfig, ...config } }) }
}

const lose = (env: TestStorage, pattern: RegExp) =>
  env.disk
    .paths()
    .filter(path => pattern.test(path))
    .forEach(path => env.disk.lose(path))
const describeMissing = ({ missing }: PartitionLog) => (missing.length === 0 ? 'nothing' : describeRanges(missing))

function listKeptOffsets({ disk }: TestStorage): number[] {
  const segments = disk.paths().filter(path => /-stray\/\d+\.log$/.test(path))
  const batches = segments.flatMap(path => [...batchesIn(disk.bytesOf(path))])
  return batches.flatMap(batch => [...recordsOf(batch, codecs.compression)].map(record => record.offset))
}

const offsetsBetween = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index)

describe('DISK-42: missing records', () => {
  it.each<[Ending, RegExp, string]>([
    ['stop', /t-0/, 'offsets 0 to 29'],
    ['kill', /t-0/, 'all offsets'],
    ['stop', /\.log$/, 'offsets 0 to 29'],
    ['stop', /\/0+\./, 'offsets 0 to 9'],
    ['kill', /\/0+\./, 'offsets 0 to 9'],
    ['stop', /\/0+10\./, 'offsets 10 to 19'],
    ['kill', /\/0+10\./, 'offsets from 10 on'],
    ['stop', /\/0+20\./, 'offsets 20 to 29'],
    ['kill', /\/0+20\./, 'offsets from 20 on'],
    ['stop', /\/0+(00|20)\./, 'offsets 0 to 9 and 20 to 29'],
  ])('after a %s without %s: %s, until the loss is settled', (ending, pattern, offsets) => {
    const { env, directory } = createFilled()
    end(env, directory, ending)
    lose(env, pattern)
    for (const next of ['kill', 'stop'] as const) {
      const { directory, log } = reopen(env)
      expect([describeMissing(log), directory.previousBrokerEpoch]).toEqual([offsets, undefined])
      end(env, directory, next)
    }
    const settled = reopen(env)
    settled.log.resolveMissingRanges()
    end(env, settled.directory, 'stop')
    const last = reopen(env)
    expect([describeMissing(last.log), last.directory.previousBrokerEpoch]).toEqual(['nothing', 7])
  })

  it.each([
    [/\/0+10\./, 'nothing'],
    [/\/0+10\.log/, 'offsets 10 to 19'],
  ])('a compacted topic may have gaps, unless index files are left in them: %s', (pattern, offsets) => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    lose(env, pattern)
    expect(describeMissing(reopen(env, { 'cleanup.policy': 'compact' }).log)).toBe(offsets)
  })

  it.each([
    [5, 'offsets 5 to 9'],
    [10, 'nothing'],
    [15, 'nothing'],
  ])('a checkpointed log start of %i overrides an older epoch checkpoint: %s', (startOffset, offsets) => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    lose(env, /\/0+\./)
    const checkpoint = env.disk.open(`${directory.path}/log-start-offset-checkpoint`, 'create')
    checkpoint.writeAt([Buffer.from(`0\n1\nt 0 ${startOffset}\n`)], 0)
    checkpoint.close()
    expect(describeMissing(reopen(env).log)).toBe(offsets)
  })

  type Work = (log: PartitionLog, directory: LogDirectory, env: TestStorage) => void
  const healthy: [string, Config, Work][] = [
    ['nothing', {}, () => {}],
    ['retention', { 'retention.bytes': '1' }, (_, directory) => directory.runRetention()],
    ['compaction', { 'cleanup.policy': 'compact' }, (_, directory) => directory.runCompaction()],
    ['a truncation', { 'unclean.leader.election.enable': 'true' }, log => log.truncateTo(15)],
    ['a restart at a later offset', {}, log => log.truncateFullyAndStartAt(500)],
    ['the deletion of the topic', {}, (_, directory) => directory.deleteLog('t', 0)],
  ]
  describe.each(['stop', 'kill'] as const)('finds none after a %s', ending => {
    it.each(healthy)('that follows %s', async (_, config, work) => {
      const filled = createFilled(config)
      const { env } = filled
      // From here on, the checkpoints have the full log.
      end(env, filled.directory, 'stop')
      const { directory, log } = reopen(env, config)
      env.setNow(startMs + 10_000)
      work(log, directory, env)
      env.advance(100)
      await Promise.resolve()
      end(env, directory, ending)
      expect(describeMissing(reopen(env, config).log)).toBe('nothing')
    })
  })

  it('finds a lost first segment of a log that was never flushed, and only once', () => {
    const env = testStorage(1, startMs)
    const created = createTestLog(env, baseConfig)
    fill(created.log)
    end(env, created.directory, 'kill')
    lose(env, /t-0\/0+\./)
    const { directory, log } = reopen(env)
    expect(describeMissing(log)).toBe('offsets 0 to 9')
    log.resolveMissingRanges()
    env.advance(1)
    end(env, directory, 'kill')
    expect(describeMissing(reopen(env).log)).toBe('nothing')
  })

  it('does not vouch for a clean shutdown without its checkpoints', () => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    lose(env, /recovery-point/)
    expect(reopen(env).directory.previousBrokerEpoch).toBeUndefined()
  })

  it('rebuilds lost leader epochs from the batches', () => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    lose(env, /leader-epoch/)
    expect(reopen(env).log.endOffsetOfEpoch(0)).toEqual({ epoch: 0, endOffset: 15 })
  })

  it.each(['stop', 'kill'] as const)('rebuilds indexes that hold garbage after a %s', ending => {
    const { env, directory } = createFilled()
    end(env, directory, ending)
    lose(env, /\.snapshot$/)
    // The offset is plausible, and the position is negative.
    const entry = Uint8Array.of(0, 0, 0, 1, 0x88, 0, 0, 0)
    for (const path of env.disk.paths().filter(name => name.endsWith('.index'))) env.disk.open(path, 'write').writeAt([entry], 0)
    expect(readAll(reopen(env).log)).toHaveLength(30)
  })

  it.each([
    ['replication-offset-checkpoint', undefined],
    ['log-start-offset-checkpoint', undefined],
    ['missing-records-checkpoint', undefined],
    ['t-0/partition.metadata', 7],
    ['t-0/00000000000000000030.snapshot', 7],
  ])('DISK-45: keeps a damaged %s each time, and reports it once', (name, previousBrokerEpoch) => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    for (const keptAs of [`${name}.damaged`, `${name}.2.damaged`]) {
      env.disk.open(`data/${name}`, 'create').writeAt([new Uint8Array(50)], 0)
      env.disk.restart('everything')
      const again = reopen(env)
      expect([readAll(again.log).length, again.directory.previousBrokerEpoch]).toEqual([30, previousBrokerEpoch])
      expect(env.disk.exists(`data/${keptAs}`)).toBe(true)
      end(env, again.directory, 'stop')
    }
    expect(reopen(env).directory.previousBrokerEpoch).toBe(7)
    expect(env.events.filter(event => event === 'warn log.file-damaged')).toHaveLength(2)
  })

  it('keeps its journal short, and correct, over thousands of segments', () => {
    const env = testStorage(1, startMs)
    const { directory, log } = createTestLog(env, baseConfig)
    for (let round = 0; round < 600; round++) {
      append(log, [{}])
      log.truncateTo(0)
    }
    append(log, [{}])
    expect(env.disk.sizeOf('data/log-end-journal')).toBeLessThan(600 * 't-0 1\n'.length)
    end(env, directory, 'kill')
    lose(env, /t-0/)
    expect(describeMissing(reopen(env).log)).toBe('all offsets')
  })

  it('reads the checkpoint that it wrote, and rejects a malformed one', () => {
    const losses = [
      {
        topic: 'a-1',
        partition: 2,
        ranges: [{ kind: 'gap', from: 0, to: 5 } as const, { kind: 'end', from: 9, to: 12 } as const],
      },
    ]
    expect(decodeLosses(encodeLosses(losses))).toEqual(losses)
    expect(() => decodeLosses('0\n1\na 0 other 1 2\n')).toThrow('malformed line')
  })
})

describe('DISK-44: committed records are kept aside', () => {
  it.each([0, 10, 15, 25])('when a follower truncates to %i', offset => {
    const { env, log } = createFilled()
    log.truncateTo(offset)
    env.advance(100)
    env.disk.restart('nothing')
    expect(listKeptOffsets(env)).toEqual(offsetsBetween(offset, 30))
    expect(env.events).toContain('error log.committed-records-removed')
    expect(readAll(reopen(env).log).map(record => record.offset)).toEqual(offsetsBetween(0, offset))
  })

  it('also if they are several megabytes of one segment', () => {
    const { env, log } = createFilled()
    for (let batch = 0; batch < 5; batch++) append(log, [{ value: 'x'.repeat(600_000), timestampMs: startMs + 4000 }], {}, 1)
    log.advanceHighWatermark(35)
    log.truncateTo(25)
    expect(listKeptOffsets(env)).toEqual(offsetsBetween(25, 35))
  })

  it('but not records above the high watermark, nor with unclean elections enabled', () => {
    const { env, log } = createFilled()
    append(log, [{}], {}, 1)
    log.truncateTo(30)
    log.reconfigure({ 'unclean.leader.election.enable': 'true' })
    log.truncateTo(15)
    expect([log.logEndOffset, listKeptOffsets(env), env.events]).toEqual([15, [], []])
  })

  it('when recovery finds a gap before them', () => {
    const { env, directory } = createFilled()
    end(env, directory, 'kill')
    lose(env, /\/0+10\./)
    expect(reopen(env).log.logEndOffset).toBe(10)
    expect(listKeptOffsets(env)).toEqual(offsetsBetween(20, 30))
  })

  it('when a follower makes room to fill a gap', () => {
    const { env, directory } = createFilled()
    end(env, directory, 'stop')
    lose(env, /\/0+10\./)
    const { log } = reopen(env)
    log.truncateToFirstGap()
    expect([log.logEndOffset, describeMissing(log)]).toEqual([10, 'offsets 10 to 29'])
    expect(listKeptOffsets(env)).toEqual(offsetsBetween(20, 30))
  })
})
