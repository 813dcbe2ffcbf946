import { describe, expect, it, onTestFinished } from 'vitest'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { findOffsetsAtTime } from '../../../../src-main/records/reading/offset-lookups.ts'
import { resolveStart, type StartOffsetsRequest } from '../../../../src-main/records/reading/start-offsets.ts'
import { inTimeRange, lateOffsets } from '../../../../src-main/records/reading/time-range.ts'
import { countNewRecords } from '../../../../src-main/records/search/new-records.ts'
import { type RecordSelection, resolveSelection } from '../../../../src-main/records/search/record-selection.ts'
import { scriptedCluster, zeroTopicId } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

/** The timestamps of each partition's records. */
type Timestamps = readonly (readonly number[])[]

const ordered: Timestamps = [
  [10, 30, 50, 70],
  [20, 40],
]
const unordered: Timestamps = [[10, 70, 20, 80], [60]]
const orders = { topic: 'orders', isolation: 'read-committed' } as const
const all: RecordSelection = { ...orders, start: { kind: 'oldest' }, untilMs: null, partitions: null }
const from = (timestampMs: number) => ({ start: { kind: 'time', timestampMs } }) as const

/** Serves a topic in which each record's value is its timestamp. Offset lookups fail in the `denied` partitions. */
async function serve(timestamps: Timestamps, denied: readonly number[] = []) {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1, others: timestamps.slice(1).map(() => 1) })
  const logs = timestamps.map(times => {
    const log = new ScriptedLog()
    for (const timestampMs of times)
      log.append([''], { records: [{ timestampMs, key: null, value: Buffer.from(String(timestampMs)) }] })
    return log
  })
  ScriptedLog.serveAll(cluster, logs)
  const lookUp = (partition: number, timestamp: number, isCommitted: boolean) => {
    const log = logs[partition] as ScriptedLog
    const times = timestamps[partition] ?? []
    if (timestamp === -1) return { offset: isCommitted ? log.lastStableOffset() : log.endOffset, timestamp: -1 }
    if (timestamp === -2) return { offset: 0, timestamp: -1 }
    const offset = times.findIndex(it => it >= (timestamp === -3 ? Math.max(...times) : timestamp))
    return { offset, timestamp: times[offset] ?? -1 }
  }
  cluster.answer(listOffsets, body => ({
    throttleTimeMs: 0,
    topics: body.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, timestamp }) => ({
        partitionIndex,
        errorCode: errorCode(denied.includes(partitionIndex) ? 'TOPIC_AUTHORIZATION_FAILED' : 'NONE'),
        leaderEpoch: 1,
        ...lookUp(partitionIndex, timestamp, body.isolationLevel === 1),
      })),
    })),
  }))
  const client = cluster.client({ connectTimeoutMs: 30_000, requestTimeoutMs: 30_000, apiTimeoutMs: 30_000 })
  onTestFinished(() => client.close())
  return { client, signal: new AbortController().signal, logs, cluster }
}

describe('resolveSelection', () => {
  const countsOffsets = true
  const topicId = zeroTopicId.replace(/^./, 'B')
  const containing = (text: string) => ({ filter: { kind: 'text', text, in: 'value', caseSensitive: true } }) as const

  it.each<[Partial<RecordSelection>, Timestamps, string, { olderOffsets?: number; recordsAbout?: number }]>([
    [from(30), ordered, '0:1-4 1:1-2', { recordsAbout: 4 }],
    [from(41), ordered, '0:2-4 1:2-2', { recordsAbout: 2 }],
    [{ untilMs: 20 }, ordered, '0:0-4 1:0-2', { recordsAbout: 1 }],
    [{ ...from(30), untilMs: 60 }, ordered, '0:1-4 1:1-2', { recordsAbout: 3 }],
    [{ ...from(45), untilMs: 60 }, ordered, '0:2-4 1:2-2', { recordsAbout: 1 }],
    [{ countsOffsets, newest: 3 }, ordered, '0:2-4 1:1-2', { olderOffsets: 3 }],
    [{ countsOffsets, newest: 2 }, ordered, '0:2-4 1:2-2', { olderOffsets: 4 }],
    [{ countsOffsets, newest: 1, ...containing('5') }, ordered, '0:2-3', {}],
    [{ newest: 2 }, ordered, '0:2-4', { olderOffsets: 4 }],
    [{ newest: 2, untilMs: 50 }, ordered, '0:1-2 1:1-2', {}],
    [{ newest: 1_000_000 }, ordered, '0:0-4 1:0-2', {}],
    [{ newest: 3 }, unordered, '0:1-2 0:3-4 1:0-1', { olderOffsets: 2 }],
  ])('resolves %j on %j to %s', async (fields, timestamps, expected, counts) => {
    const resolved = await resolveSelection({ ...all, ...fields }, await serve(timestamps))
    expect(resolved.ranges.map(it => `${it.partition}:${it.fromOffset}-${it.toOffset}`).join(' ')).toBe(expected)
    expect(resolved).toMatchObject(counts)
  })

  it.each<[Partial<RecordSelection>, string]>([
    [{ partitions: [2] }, 'there is no partition 2'],
    [{ ...from(30), untilMs: 30 }, 'before its start'],
    [{ newest: 1_000_001 }, 'at most the newest 1,000,000'],
  ])('rejects %j', async (fields, message) => {
    await expect(resolveSelection({ ...all, ...fields }, await serve(ordered))).rejects.toThrow(message)
  })

  it.each([
    ['read-committed', 4],
    ['read-uncommitted', 5],
  ] as const)('with %s and an open transaction, ends at offset %i', async (isolation, toOffset) => {
    const source = await serve(ordered)
    source.logs[0]?.append(['open'], { transactional: true, producerId: 7 })
    expect((await resolveSelection({ ...all, isolation }, source)).ranges[0]).toMatchObject({ toOffset })
  })

  it('keeps a damaged offset among the newest matches in their range, so that a reader reports it', async () => {
    const source = await serve([[10, 30, 50, 70]])
    source.logs[0]?.refuse(2, 2)
    const { ranges } = await resolveSelection({ ...all, newest: 2, ...containing('0') }, source)
    expect(ranges).toMatchObject([{ fromOffset: 1, toOffset: 4 }])
  })

  it('selects all of a long partition whose records precede the end of the time range', async () => {
    const source = await serve([[10]])
    for (const log of source.logs) log.endOffset = 500_000
    const { ranges, coverage } = await resolveSelection({ ...all, untilMs: 20 }, source)
    expect({ ranges, ...coverage() }).toMatchObject({ ranges: [{ toOffset: 500_000 }], gaps: [] })
  })

  it.each([
    [zeroTopicId, undefined],
    [topicId, topicId],
  ])('identifies a topic with the id %s as %s', async (reportedId, id) => {
    const source = await serve([[10]])
    source.cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1, topicId: reportedId })
    expect((await resolveSelection(all, source)).known).toEqual({ id })
  })

  it('omits an unreadable partition, and fails if all are unreadable', async () => {
    expect(await resolveSelection(all, await serve(ordered, [0]))).toMatchObject({
      ranges: [{ partition: 1 }],
      unreadable: expect.stringContaining('partition 0'),
    })
    await expect(resolveSelection(all, await serve(ordered, [0, 1]))).rejects.toMatchObject({
      code: 'TOPIC_AUTHORIZATION_FAILED',
    })
  })
})

describe('resolveStart', () => {
  const nothingAfter = 'no records at or after this time; the last record is 1 ms earlier'

  it.each<[Partial<StartOffsetsRequest>, Timestamps, number[], string, string | null]>([
    [{}, ordered, [0, 0], 'forward', null],
    [{ start: { kind: 'newest' } }, ordered, [4, 2], 'backward', null],
    [{ start: { kind: 'offsets', offsets: [{ partition: 1, offset: 1 }] } }, ordered, [0, 1], 'forward', null],
    [from(70), ordered, [3, 2], 'forward', null],
    [{ ...from(60), untilMs: 90 }, ordered, [3, 2], 'forward', null],
    [from(71), ordered, [4, 2], 'backward', nothingAfter],
    [from(71), [[70], []], [1, 0], 'backward', nothingAfter],
    [{ ...from(71), untilMs: 90 }, ordered, [4, 2], 'forward', nothingAfter],
    [from(71), [[], []], [0, 0], 'forward', null],
  ])('starts %j on %j at %j, %s', async (fields, timestamps, anchor, firstDirection, note) => {
    const { client, signal } = await serve(timestamps)
    const start = await resolveStart(client, { ...all, partitions: [0, 1], signal, ...fields })
    expect(start).toMatchObject({ anchor, firstDirection, note, cutNote: null })
  })
})

describe('the records after an earlier scan', () => {
  // Partition 1 has been added since.
  const after = { topicId: null, offsets: [{ partition: 0, offset: 2 }] }
  const request = { ...all, partitions: null, after }

  it('are counted within its partitions and range', async () => {
    const source = await serve(ordered)
    const count = async (fields: Partial<Parameters<typeof countNewRecords>[0]>) => {
      const { inRange, afterRange, isLogReplaced } = await countNewRecords({ ...request, ...fields }, source)
      return isLogReplaced ? 'replaced' : [inRange, afterRange]
    }
    expect(await count({})).toEqual([4, 0])
    expect(await count({ partitions: [0] })).toEqual([2, 0])
    expect(await count(from(60))).toEqual([1, 0])
    expect(await count({ untilMs: 60 })).toEqual([3, 1])
    expect(await count({ untilMs: 20 })).toEqual([0, 4])
    expect(await count({ start: { kind: 'offset', offset: 3 } })).toEqual([1, 0])
    expect(await count({ start: { kind: 'offsets', offsets: [{ partition: 0, offset: 0, untilOffset: 2 }] } })).toEqual([0, 0])
    expect(await count({ after: { ...after, offsets: [{ partition: 0, offset: 5 }] } })).toBe('replaced')
    const { logEnds } = await resolveSelection(all, source)
    source.logs[1]?.append(['open'], { transactional: true, producerId: 7 })
    expect(await count({ after: logEnds })).toEqual([0, 0])
  })

  it('are selected without the older ones', async () => {
    const { ranges } = await resolveSelection(request, await serve(ordered))
    expect(ranges.map(it => `${it.fromOffset}..${it.toOffset}`)).toEqual(['2..4', '0..2'])
  })

  it('stay new, and are not counted as none, while a partition is unreadable', async () => {
    const source = await serve(ordered, [0])
    expect((await resolveSelection(request, source)).logEnds.offsets[0]).toEqual(after.offsets[0])
    await expect(countNewRecords(request, source)).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
  })
})

describe('offset lookups', () => {
  it('fail if any partition fails', async () => {
    const lookup = findOffsetsAtTime(await serve(ordered, [1]), orders, [0, 1], 30)
    await expect(lookup).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
  })
})

describe('a time range', () => {
  it('includes its start and damaged records, and excludes its end', () => {
    const includes = inTimeRange({ ...from(30), untilMs: 50 })
    expect([29, 30, 49, 50].filter(timestampMs => includes({ timestampMs }))).toEqual([30, 49])
    expect(includes({ timestampMs: -1, damage: { lastOffset: 1, reason: 'bad checksum' } })).toBe(true)
  })

  it('shares the search for late records among the partitions, within limits', () => {
    expect([1, 10, 100, 1_000, 5_000].map(lateOffsets)).toEqual([10_000, 10_000, 1_000, 100, 100])
  })
})
