import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { newTailState } from '../../../../src-main/records/search/tail-state.ts'
import { TailQueue } from '../../../../src-main/records/search/tail-queue.ts'
import { TailBacklog } from '../../../../src-main/records/topic-set/tail-backlog.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'

const record = (offset: number, value: Uint8Array | null): LogRecord => ({
  offset,
  timestampMs: offset,
  timestampType: 'create',
  key: null,
  value,
  headers: [],
  transaction: null,
  control: null,
})

const createQueue = (thinnedRowsMax: number, burstRowsMax = 0, time = new ManualTime()) =>
  new TailQueue({ thinnedRowsMax, burstRowsMax }, time)

it('without bursts, a tail counts all records and keeps the newest as copies', () => {
  const state = newTailState(createQueue(3))
  const answer = new Uint8Array(1_000_000)
  for (let offset = 100; offset < 200; offset += 1)
    state.arrived(0, [record(offset, answer.subarray(offset, offset + 10))], offset + 1, offset + 1)
  const taken = state.take()
  expect(taken).toMatchObject({ seen: 100, next: [200], heldBytes: 30 })
  expect(taken.shown.map(it => it.record.offset)).toEqual([197, 198, 199])
  expect(taken.shown.every(it => it.record.value?.buffer.byteLength === 10)).toBe(true)
  state.arrived(0, [record(200, answer.subarray(0, 1))], 201, 201)
  expect(state.take()).toMatchObject({ seen: 1, heldBytes: 1 })
})

it('keeps at most 64 MiB until they are taken, but always the newest record', () => {
  const state = newTailState(createQueue(1_000))
  const half = 32 * 1_048_576
  for (const [offset, size] of [1, 1, 1, half, half].entries())
    state.arrived(0, [record(offset, new Uint8Array(size))], offset + 1, offset + 1)
  expect(state.take().shown.map(it => it.record.offset)).toEqual([3, 4])
  state.arrived(0, [record(5, new Uint8Array(2 * half + 1))], 6, 6)
  expect(state.take().shown.map(it => it.record.offset)).toEqual([5])
})

/** Feeds a tail, and checks each item against a plain list of the matches of each partition. Only even offsets match. */
function startModel(burstRowsMax = 10_000, thinnedRowsMax = 20) {
  const time = new ManualTime()
  const state = newTailState(createQueue(thinnedRowsMax, burstRowsMax, time))
  const logs = [0, 1].map(partition => ({ partition, end: 0, unreported: [] as number[] }))
  let producedCount = 0
  let seenTotal = 0
  for (const { partition } of logs) state.arrived(partition, [], 0, 0)
  function produce(partition: number, count: number): void {
    const log = logs[partition] as (typeof logs)[number]
    const records = Array.from({ length: count }, (_, index) => record(log.end + 2 * index, null))
    for (const { offset } of records) log.unreported.push(offset)
    log.end += 2 * count
    producedCount += count
    state.arrived(partition, records, log.end, log.end)
  }
  /** Returns the number of shown records. */
  function tick(): number {
    time.advanceSync(100)
    const { shown, skipped, next, seen } = state.take()
    seenTotal += seen
    let waitingCount = 0
    for (const { partition, end, unreported } of logs) {
      const { fromOffset = 0, toOffset = 0 } = skipped.find(it => it.partition === partition) ?? {}
      if (toOffset > 0) expect(fromOffset).toBe(unreported[0])
      unreported.splice(0, unreported.filter(offset => offset < toOffset).length)
      const offsets = shown.filter(it => it.partition === partition).map(it => it.record.offset)
      expect(offsets.join()).toBe(unreported.splice(0, offsets.length).join())
      expect(next[partition]).toBe(unreported[0] ?? end)
      waitingCount += unreported.length
    }
    expect(seenTotal + waitingCount).toBe(producedCount)
    expect(shown.length).toBeLessThanOrEqual(1_000)
    expect(waitingCount).toBeLessThanOrEqual(burstRowsMax)
    return shown.length
  }
  /** Produces these numbers of records in the intervals of one second. */
  function runSecond(...counts: readonly number[]): number {
    let shownCount = 0
    for (let index = 0; index < 10; index += 1) {
      produce(index % 2, counts[index] ?? 0)
      shownCount += tick()
    }
    return shownCount
  }
  return { produce, tick, runSecond }
}

it('shows every burst that fits in the list, and the newest records of a larger one', () => {
  const { runSecond } = startModel()
  const bursts = [50, 500, 9_000, 3_000, 3_000, 3_000, 10_000]
  expect(bursts.map(count => runSecond(count))).toEqual(bursts)
  expect(runSecond(10_001)).toBe(10_000)
})

it('thins a high rate only while it is sustained', () => {
  const { runSecond } = startModel()
  const runAtRate = (perSecond: number) => runSecond(...Array.from({ length: 10 }, () => perSecond / 10))
  expect([5_000, 6_000, 6_000, 6_000, 50_000, 0].map(runAtRate)).toEqual([5_000, 6_000, 6_000, 200, 200, 0])
  expect(runSecond(9_000)).toBe(9_000)
})

it('either shows each match or reports its offset as skipped, however rarely items are taken', () => {
  const arrivals = fc.array(fc.tuple(fc.nat(1), fc.nat(12)), { maxLength: 5 })
  fc.assert(
    fc.property(fc.nat(20), fc.array(arrivals, { maxLength: 4 }), (burstRowsMax, intervals) => {
      const { produce, tick } = startModel(burstRowsMax, 2)
      for (const interval of intervals) {
        for (const [partition, count] of interval) produce(partition, count)
        tick()
      }
    }),
  )
})

it('holds up a burst of large records, and skips them only if more are waiting than the list holds', async () => {
  const topic = { queue: createQueue(1, 10) }
  const backlog = new TailBacklog()
  const state = newTailState(topic.queue)
  const take = () => backlog.takeEach(() => state.take())[0]
  // Header names count towards the size, but are not copied.
  const headers = [{ name: 'x'.repeat(33 * 1_048_576), value: null }]
  const add = (offset: number, end: number) => {
    state.arrived(0, [{ ...record(offset, null), headers }], offset + 1, end)
    backlog.noteChange(topic)
    return backlog.isFull
  }
  expect([add(0, 10), add(1, 10)]).toEqual([false, true])
  await expect(backlog.waitForRoom(AbortSignal.abort())).rejects.toThrow('aborted')
  const room = backlog.waitForRoom(new AbortController().signal)
  expect(take()).toMatchObject({ seen: 2, skipped: [] })
  await room
  expect([add(2, 13), add(3, 13)]).toEqual([false, false])
  expect(take()).toMatchObject({ seen: 2, skipped: [{ partition: 0, fromOffset: 2, toOffset: 3 }] })
})

it('gives the outcome of a transaction to its sent and its waiting records', () => {
  const state = newTailState(createQueue(1, 10_000))
  const batch = { baseOffset: 0, leaderEpoch: 0, producerEpoch: 0, baseSequence: 0, compression: 'none' } as const
  const records = Array.from(
    { length: 1_002 },
    (_, offset): LogRecord => ({ ...record(offset, null), transaction: 'open', batch: { ...batch, producerId: offset % 2 } }),
  )
  state.arrived(0, records, 1_002, 1_002)
  state.take()
  state.ended(0, 1, 'aborted')
  const { shown, settled } = state.take()
  expect(settled).toHaveLength(500)
  expect(shown.map(it => it.record.transaction)).toEqual(['open', 'aborted'])
})

it('a lossless tail skips nothing, and is full until its records have been taken', () => {
  const backlog = new TailBacklog({ isLossless: true })
  const topic = { queue: new TailQueue({ thinnedRowsMax: 1, burstRowsMax: 0, isLossless: true }, new ManualTime()) }
  const records = Array.from({ length: 21_000 }, (_, offset) => record(offset, null))
  topic.queue.add(0, records, 1_000_000)
  backlog.noteChange(topic)
  expect(backlog.isFull).toBe(true)
  let shownCount = 0
  while (backlog.hasRows) backlog.takeEach(({ queue }, rowsMax) => (shownCount += queue.take(rowsMax).shown.length))
  expect([shownCount, backlog.isFull]).toEqual([21_000, false])
})

it('in a topic set, trims and delays only the longest queues', () => {
  const backlog = new TailBacklog()
  for (const length of [10, 9_000, 9_000, 9_000, 90]) {
    const queue = createQueue(1, 10_000)
    queue.add(
      0,
      Array.from({ length }, (_, offset) => record(offset, null)),
      0,
    )
    backlog.noteChange({ queue })
  }
  const taken = backlog.takeEach(({ queue }, rowsMax) => queue.take(rowsMax))
  expect(taken.map(it => it.shown.length)).toEqual([10, 300, 300, 300, 90])
  expect(taken.map(it => it.seen - it.shown.length)).toEqual([0, 5_670, 5_670, 5_670, 0])
  expect(backlog.takeEach(({ queue }) => queue.records.length)).toEqual([3_030, 3_030, 3_030])
})
