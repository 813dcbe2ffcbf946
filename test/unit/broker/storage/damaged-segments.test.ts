import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LogDamaged, type PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeTransactionMarker } from '../../../../broker-core/kafka/records/control-records.ts'
import { seededRandom } from '../../../helpers/simulation/sim-random.ts'
import {
  append,
  batchOf,
  codecs,
  createTestLog,
  openTestDirectory,
  readAll,
  type TestStorage,
  testStorage,
} from '../../../helpers/fakes/storage-env.ts'

const config = { 'segment.bytes': '14000', 'index.interval.bytes': '100', 'segment.index.bytes': '1200' }
const options = { configOf: () => config, tailBytesMax: 0 }
const startMs = 1_700_000_000_000
const pageBytes = 4096
const firstSegment = `data/t-0/${'0'.repeat(20)}`

interface ModelBatch {
  readonly bytes: Buffer
  readonly from: number
  readonly to: number
  readonly timestampMs: number
  readonly epoch: number
  /** Only for the data of a transaction. */
  readonly transaction: { readonly producerId: number; isAborted: boolean } | undefined
}

const markerOf = (producerId: number, committed: boolean, timestampMs = startMs) =>
  encodeTransactionMarker({ producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestampMs }, codecs)

/** Mixes plain batches, some larger than a page, with the transactions of two producers. Timestamps are out of order. */
function fill(log: PartitionLog, below: (limit: number) => number): ModelBatch[] {
  const model: ModelBatch[] = []
  const open = new Map<number, NonNullable<ModelBatch['transaction']>>()
  for (let index = 0; index < 30 || open.size > 0; index++) {
    const timestampMs = startMs + 10 * index + below(40)
    const epoch = index >> 3
    const producerId = index < 30 ? below(3) - 1 : [...open.keys()][0]!
    const transaction =
      producerId < 0 ? undefined : (open.get(producerId) ?? { producerId, isAborted: index < 8 || below(2) === 0 })
    const isMarker = open.delete(producerId) && below(3) > 0
    if (transaction !== undefined && !isMarker) open.set(producerId, transaction)
    const record = { timestampMs, value: 'x'.repeat(index % 10 === 4 ? 4500 : below(200)) }
    const bytes = isMarker
      ? markerOf(producerId, transaction?.isAborted === false, timestampMs)
      : batchOf([record, record], { producerId, producerEpoch: 0, transactional: producerId >= 0 })
    const from = log.logEndOffset
    log.appendAsLeader(bytes, { leaderEpoch: epoch, origin: 'coordinator' })
    model.push({
      bytes: Buffer.from(bytes),
      from,
      to: log.logEndOffset,
      timestampMs,
      epoch,
      transaction: isMarker ? undefined : transaction,
    })
  }
  log.advanceHighWatermark(log.logEndOffset)
  return model
}

const listFiles = ({ disk }: TestStorage, suffix: string) =>
  disk.paths().filter(path => path.startsWith('data/t-0/') && path.endsWith(suffix))

function damageFile({ disk }: TestStorage, path: string, damage: string, below: (limit: number) => number): void {
  if (damage === 'deleted') return disk.lose(path)
  const bytes = disk.bytesOf(path).slice(0, damage === 'emptied' ? 0 : undefined)
  // An index is smaller than a page here, so its zeros begin and end anywhere.
  const zeroedBytes = path.endsWith('.log') ? pageBytes : 70
  const from = path.endsWith('.log') ? pageBytes * below(bytes.length / pageBytes) : below(Math.min(bytes.length, 150))
  disk.overwrite(path, damage === 'zero-filled' ? bytes.fill(0) : bytes.fill(0, from, from + zeroedBytes))
}

function createDamaged(seed: number, suffix: string, damage: string, when: string) {
  const random = seededRandom(seed)
  const below = (limit: number) => Math.floor(random.fraction() * limit)
  const env = testStorage(seed)
  let { directory, log } = createTestLog(env, config, options)
  const model = fill(log, below)
  log.flush()
  if (when === 'running') directory.readyForCopy(1)
  else directory.close(1)
  if (when === 'killed') openTestDirectory(env, options).abandon()
  const paths = listFiles(env, suffix)
  damageFile(env, paths[below(paths.length)]!, damage, below)
  const stored = Buffer.concat(listFiles(env, '.log').map(path => env.disk.bytesOf(path)))
  if (when !== 'running') {
    directory = openTestDirectory(env, options)
    log = directory.log('t', 0)!
  }
  return { env, directory, log, model, intact: model.filter(batch => stored.includes(batch.bytes)), below }
}

const readFrom = (log: PartitionLog, fromOffset: number) =>
  log.read({ fromOffset, maxBytes: 600, belowOffset: log.logEndOffset, atLeastOneBatch: true })

const isAborted = (log: PartitionLog, { from, to, transaction }: ModelBatch) =>
  log.abortedTransactions(from, to).some(({ producerId }) => producerId === transaction?.producerId)

/** Asks about every batch, beginning anywhere. A call either agrees with the model, or throws and is repeated after the repair. */
function compareWithModel(
  { env, log, model, below }: ReturnType<typeof createDamaged>,
  repair: () => readonly ModelBatch[],
): void {
  let expected = repair()
  log.onRecordsLost = () => void (expected = repair())
  const checks = [
    ({ from }: ModelBatch) => {
      const batches = readFrom(log, from).chunks.flatMap(chunk => [...batchesIn(chunk)])
      const wanted = expected.filter(batch => batch.from >= from).slice(0, Math.max(1, batches.length))
      return Buffer.concat(batches).equals(Buffer.concat(wanted.map(batch => batch.bytes)))
    },
    ({ timestampMs }: ModelBatch) =>
      log.offsetForTime(timestampMs, log.logEndOffset)?.offset === expected.find(batch => batch.timestampMs >= timestampMs)?.from,
    (batch: ModelBatch) => !expected.includes(batch) || log.epochOfOffset(batch.from) === batch.epoch,
    (batch: ModelBatch) => {
      if (!expected.includes(batch) || batch.from >= log.lastStableOffset) return true
      return isAborted(log, batch) === (batch.transaction?.isAborted ?? false)
    },
  ]
  const calls = checks.flatMap((check, kind) => model.map(batch => ({ check, kind, batch, order: below(1e6) })))
  const wrongCalls = calls
    .sort((one, other) => one.order - other.order)
    .filter(({ check, batch }) => {
      try {
        return !check(batch)
      } catch (error) {
        if (!(error instanceof LogDamaged)) throw error
        env.advance(1)
        return !check(batch)
      }
    })
  expect(wrongCalls.map(({ kind, batch }) => `check ${kind} at offset ${batch.from}`)).toEqual([])
}

const damages = ['deleted', 'emptied', 'zero-filled', 'zeroed in part']
const moments = ['killed', 'stopped', 'running']

/** With `PROPERTY_CASES=all`, each kind of damage is tried several times at each moment. */
function checkDamaged(suffix: string, check: (damaged: ReturnType<typeof createDamaged>) => void): void {
  let round = 0
  const property = fc.property(fc.noShrink(fc.noBias(fc.nat())), seed => {
    round++
    check(createDamaged(seed, suffix, damages[round % damages.length]!, moments[round % moments.length]!))
  })
  fc.assert(property, { numRuns: suffix === '.log' ? 60 : 25 })
}

describe('DISK-46, DISK-47: damage after a stop, after a kill, or while the broker is running', () => {
  it('a segment loses only its damaged batches', () => {
    checkDamaged('.log', damaged => {
      const { log, model, intact } = damaged
      let present: readonly ModelBatch[] = model
      compareWithModel(damaged, () => {
        present = present.filter(batch => !log.missing.some(({ from, to }) => from <= batch.from && batch.from < to))
        log.resolveMissingRanges()
        return present
      })
      expect(present.map(batch => batch.from)).toEqual(intact.map(batch => batch.from))
    })
  })

  it('a segment can be fetched again', () => {
    checkDamaged('.log', damaged => {
      const { env, log, model } = damaged
      compareWithModel(damaged, () => {
        log.truncateToFirstGap()
        for (const { bytes } of model.filter(batch => batch.from >= log.logEndOffset))
          log.appendAsFollower(bytes, { leaderEpochMax: 99 })
        log.advanceHighWatermark(log.logEndOffset)
        log.resolveMissingRanges()
        return model
      })
      const markerOffsets = log.abortedTransactions(0, log.logEndOffset).map(range => range.lastOffset)
      expect(markerOffsets).toEqual([...new Set(markerOffsets)])
      expect(listFiles(env, 'index.damaged')).toEqual([])
    })
  })

  it.each(['.index', '.timeindex', '.txnindex', 'leader-epoch-checkpoint'])('a damaged %s changes no result', suffix => {
    checkDamaged(suffix, damaged => {
      compareWithModel(damaged, () => damaged.model)
      expect(damaged.log.missing).toEqual([])
    })
  })
})

describe('DISK-47: the repair of a segment', () => {
  /** One bit is wrong in the batch at offset 1. */
  function openWithWrongBit() {
    const env = testStorage()
    const { directory, log } = createTestLog(env, config)
    for (const value of ['a', 'b', 'c']) append(log, [{ value }])
    directory.close(1)
    const bytes = env.disk.bytesOf(`${firstSegment}.log`).slice()
    bytes[(2 * bytes.length) / 3 - 2]! ^= 1
    env.disk.overwrite(`${firstSegment}.log`, bytes)
    const reopened = openTestDirectory(env)
    return { env, bytes, directory: reopened, log: reopened.log('t', 0)! }
  }

  it('keeps the file, blocks changes meanwhile, and skips the gap only once it is reported, also after a power failure', () => {
    const { env, bytes, directory, log } = openWithWrongBit()
    for (const call of [() => readAll(log), () => append(log, [{}]), () => log.truncateTo(1)]) expect(call).toThrow(LogDamaged)
    env.advance(1)
    expect(env.disk.bytesOf(`${firstSegment}.log.damaged`)).toEqual(bytes)
    directory.abandon()
    env.disk.restart('nothing')
    const again = openTestDirectory(env).log('t', 0)!
    expect(() => readAll(again)).toThrow('has lost offset 1')
    again.resolveMissingRanges()
    expect(readAll(again).map(record => record.value)).toEqual(['a', 'c'])
    expect(env.events.filter(event => event.startsWith('warn'))).toEqual(['warn log.file-damaged'])
  })

  it('survives a crash at any of its writes', () => {
    for (let step = 1, hasCrashed = true; hasCrashed; step++) {
      const { env, directory, log } = openWithWrongBit()
      expect(() => readAll(log)).toThrow(LogDamaged)
      env.disk.crashAt = env.disk.changeCount + step
      env.advance(1)
      hasCrashed = directory.failure !== undefined
      directory.abandon()
      env.disk.restart(step % 2 === 0 ? 'some' : 'everything')
      const again = openTestDirectory(env).log('t', 0)!
      expect(again.missing, `step ${step}`).toEqual([{ kind: 'gap', from: 1, to: 2 }])
      again.resolveMissingRanges()
      expect(readAll(again).map(record => record.value)).toEqual(['a', 'c'])
    }
  })

  it('follows a read of a new batch that has a zeroed page inside', () => {
    const env = testStorage()
    const { log } = createTestLog(env)
    append(log, [{ value: 'x'.repeat(3 * pageBytes) }])
    env.disk.bytesOf(`${firstSegment}.log`).fill(0, pageBytes, 2 * pageBytes)
    expect(() => readAll(log)).toThrow(LogDamaged)
    env.advance(1)
    expect([log.missing, append(log, [{}])]).toEqual([[{ kind: 'gap', from: 0, to: 1 }], 1])
  })

  it('happens at the start if its time index was emptied, because a search by time would skip it', () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env, { ...config, 'segment.ms': '1000' })
    for (const timestampMs of [startMs, startMs + 2000]) append(log, [{ timestampMs }])
    directory.close(1)
    env.disk.overwrite(`${firstSegment}.timeindex`, new Uint8Array(0))
    expect(openTestDirectory(env).log('t', 0)?.offsetForTime(startMs, 2)?.offset).toBe(0)
  })

  it('does not begin with a read that creates the missing file', () => {
    const { env, directory, log } = openWithWrongBit()
    directory.readyForCopy(1)
    env.disk.lose(`${firstSegment}.log`)
    expect(() => readAll(log)).toThrow(LogDamaged)
    expect(listFiles(env, '.log')).toEqual([])
  })

  it('precedes a compaction that would let an aborted record supersede a committed one', () => {
    const env = testStorage()
    const compacted = { 'cleanup.policy': 'compact', 'segment.bytes': '400' }
    const { directory, log } = createTestLog(env, compacted)
    append(log, [{ key: 'k', value: 'committed' }])
    append(log, [{ key: 'k', value: 'aborted' }], { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true })
    log.appendAsLeader(markerOf(1, false), { leaderEpoch: 0, origin: 'coordinator' })
    append(log, [{ key: 'x'.repeat(300), value: 'last' }])
    log.advanceHighWatermark(4)
    directory.close(1)
    env.disk.lose(`${firstSegment}.txnindex`)
    const reopened = openTestDirectory(env, { configOf: () => compacted })
    reopened.runCompaction()
    env.advance(1)
    reopened.runCompaction()
    expect(readAll(reopened.log('t', 0)!).map(record => record.value)).toEqual(['committed', 'last'])
  })
})

describe('DISK-46: damage that a read of one batch does not reveal', () => {
  const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'index.interval.bytes': '1' }

  /** The first segment has eight batches of two records. Returns the missing offsets after `use`. */
  function findLoss(damage: (bytes: Uint8Array, batchBytes: number) => Uint8Array, use: (log: PartitionLog) => unknown) {
    const env = testStorage()
    const { directory, log } = createTestLog(env, compacted)
    for (const afterMs of [0, 1, 2, 3, 4, 5, 6, 7, 2000]) {
      const record = { key: 'k', timestampMs: startMs + afterMs }
      append(log, [record, record])
    }
    directory.close(1)
    const bytes = env.disk.bytesOf(`${firstSegment}.log`).slice()
    env.disk.overwrite(`${firstSegment}.log`, damage(bytes, bytes.length / 8))
    const reopened = openTestDirectory(env, { configOf: () => compacted }).log('t', 0)!
    expect(() => use(reopened)).toThrow(LogDamaged)
    env.advance(1)
    return reopened.missing
  }

  it.each([
    [4, 3],
    [4, 5],
    [4, 10],
    [4, 200],
    [14, 15],
  ])('a base offset that changes from %i to %i costs only its batch', (from, wrongOffset) => {
    const missing = findLoss(
      (bytes, batchBytes) => bytes.with((from / 2) * batchBytes + 7, wrongOffset),
      log => log.read({ fromOffset: from, maxBytes: 1, belowOffset: log.logEndOffset, atLeastOneBatch: true }),
    )
    expect(missing).toEqual([{ kind: 'gap', from, to: from + 2 }])
  })

  it('a segment that was cut between two batches is not mistaken for a compacted one', () => {
    expect(findLoss((bytes, batchBytes) => bytes.slice(0, 3 * batchBytes), readAll)).toEqual([{ kind: 'gap', from: 6, to: 16 }])
  })

  it('a wrong base offset in the last batch does not move the log end forward', () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env, config)
    for (const timestampMs of [startMs, startMs + 1]) append(log, [{ timestampMs }])
    directory.close(1)
    const bytes = env.disk.bytesOf(`${firstSegment}.log`)
    env.disk.overwrite(`${firstSegment}.log`, bytes.with(bytes.length / 2 + 7, 99))
    expect(openTestDirectory(env).log('t', 0)?.missing).toMatchObject([{ from: 1, to: 2 }])
  })

  it('deleted records are not reported as lost', () => {
    const missing = findLoss(
      (bytes, batchBytes) => bytes.fill(0, 2 * batchBytes - 8, 2 * batchBytes),
      log => {
        log.advanceHighWatermark(log.logEndOffset)
        log.advanceLogStartOffset(3)
        readFrom(log, 3)
      },
    )
    expect(missing).toEqual([{ kind: 'gap', from: 3, to: 4 }])
  })

  it('a search by time does not skip a batch with a damaged timestamp', () => {
    const missing = findLoss(
      (bytes, batchBytes) => bytes.fill(0, 2 * batchBytes + 35, 2 * batchBytes + 43),
      log => log.offsetForTime(startMs + 2, log.logEndOffset),
    )
    expect(missing).toEqual([{ kind: 'gap', from: 4, to: 6 }])
  })
})
