import { expect, it } from 'vitest'
import { batchBaseOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { type CachedBatchSpan, type CacheLease, ScanCache } from '../../../../src-main/records/reading/cache/scan-cache.ts'

const owner = { callerId: 'window', connection: 'prod', topic: 'orders' }
const version = { partition: 0, topicId: 'id', leaderEpoch: 1 }
const batchBytes = 10_000
const tenBatches = 115_000

/** One batch for each offset. The cache reads only their offsets and lengths. */
function createSpan(from: number, to = from + 1): CachedBatchSpan {
  const bytes = Buffer.alloc((to - from) * batchBytes)
  for (let index = 0; index < to - from; index += 1) {
    bytes.writeBigInt64BE(BigInt(from + index), index * batchBytes)
    bytes.writeInt32BE(batchBytes - 12, index * batchBytes + 8)
  }
  return { from, to, bytes, outcomes: Array.from({ length: to - from }, () => 'none') }
}

function openLog(cache: ScanCache, opened = version) {
  const lease = cache.lease(owner) as CacheLease
  return { ...lease.access, release: () => lease.release(), id: lease.access.open(owner.topic, [opened])[0]?.id ?? -1 }
}

function createCache(bytesMax?: number) {
  const cache = new ScanCache(bytesMax)
  return { cache, leave: cache.hold(owner) }
}

const listOffsets = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index)

/** Returns the number of cache hits. */
function scan(cache: ScanCache, offsets: readonly number[]): number {
  const log = openLog(cache)
  let hits = 0
  for (const from of offsets) {
    if (log.read([{ id: log.id, from, to: from + 1 }])[0]?.missingTo === undefined) hits += 1
    else log.write(log.id, createSpan(from))
  }
  log.release()
  return hits
}

it('keeps serving a topic that is larger than its bound, in either direction', () => {
  const { cache } = createCache(tenBatches)
  const offsets = listOffsets(0, 30)
  const hits = [offsets, offsets, offsets.toReversed(), offsets, offsets.toReversed()].map(it => scan(cache, it))
  expect(hits).toEqual([0, 10, 10, 10, 10])
  expect(cache.sizeBytes).toBeLessThanOrEqual(tenBatches)
})

it('makes room for another range that is searched repeatedly', () => {
  const { cache } = createCache(tenBatches)
  scan(cache, listOffsets(0, 30))
  expect([1, 2, 3, 4].map(() => scan(cache, listOffsets(50, 58)))).toEqual([0, 0, 0, 8])
  expect(scan(cache, [0, 1])).toBe(2)
})

it('stores each batch once, and reports where a gap ends', () => {
  const log = openLog(createCache().cache)
  log.write(log.id, createSpan(3, 5))
  expect(log.read([{ id: log.id, from: 0, to: 9 }])).toEqual([{ spans: [], missingTo: 3 }])
  log.write(log.id, createSpan(0, 40))
  const spans = log.read([{ id: log.id, from: 0, to: 40 }])[0]?.spans ?? []
  expect(spans.flatMap(it => [...batchesIn(it.bytes)].map(batch => batchBaseOffset(batch, 0)))).toEqual(listOffsets(0, 40))
  log.trim(log.id, 4)
  expect(log.read([{ id: log.id, from: 0, to: 9 }])).toEqual([{ spans: [], missingTo: 4 }])
})

it.for([{ leaderEpoch: 2 }, { topicId: 'other' }])('discards a log for %o, and ignores late writes to it', change => {
  const { cache } = createCache()
  const old = openLog(cache)
  old.write(old.id, createSpan(0))
  openLog(cache, { ...version, ...change })
  old.write(old.id, createSpan(1))
  expect(cache.sizeBytes).toBe(0)
})

it('is freed with its page, even while a scan continues', () => {
  const { cache, leave } = createCache()
  const log = openLog(cache)
  log.write(log.id, createSpan(0))
  leave()
  log.write(log.open(owner.topic, [version])[0]?.id ?? -1, createSpan(1))
  expect(cache.sizeBytes).toBe(0)
  expect(cache.lease(owner)).toBeUndefined()
})

it('is emptied when its connection changes, and is not offered to other callers', () => {
  const { cache } = createCache()
  scan(cache, [0])
  cache.clear('prod')
  expect([scan(cache, [0]), scan(cache, [0])]).toEqual([0, 1])
  expect(cache.lease({ ...owner, callerId: 'cli' })).toBeUndefined()
})
