import { describe, expect, it } from 'vitest'
import { type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { createGap } from '../../../../src-main/shared/gaps.ts'
import { fullCoverage } from '../../../../src-main/contract/coverage.ts'
import type { GroupOutcome, RecordOutcome } from '../../../../src-main/contract/views/record-history.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { EarlierRecords, LogAtOffset } from '../../../../src-main/monitoring/record-history/record-evidence.ts'
import { batch, FakeConsumer } from '../../../helpers/fakes/fake-consumer.ts'
import { steadyEnv } from '../../../helpers/waiting/steady-env.ts'
import { at, type Given, offset, type Play, setUp } from './history-stage.ts'

const gone = (content: LogAtOffset['content'], startOffset = 0) => ({ log: { content, startOffset, leaderEpoch: null } })
const deleted = gone('outside', 8)
const waiting = { group: { committedOffset: 1 } }
const remote = { source: 'samples', observed: { brokers: [], sinceMs: null, knowsAllMembers: false } } as const
const jump = { topic: 'orders', partition: 0, sinceMs: 0, fromMs: 1, toMs: 2 }
const stall = { offset: 5, sinceMs: 1, fix: null, earlier: 'none' } as const
const stuckAt4 = (earlier: EarlierRecords) => ({ group: { committedOffset: 4, stall: { ...stall, offset: 4, earlier } } })
const consume = (consumer: FakeConsumer) => consumer.fetch(1, at(1, 9)).fetch(10)
const nothing: Play = () => undefined

function readCommitted(consumer: FakeConsumer): FakeConsumer {
  consumer.settings.isolationLevel = 1
  return consumer
}

function afterCompaction(): Uint8Array {
  const bytes = at(1, 2)
  Buffer.from(bytes.buffer, bytes.byteOffset).writeInt32BE(8, 23)
  return bytes
}

const groupCases: readonly (readonly [string, Play, Given, GroupOutcome, atLeast: number, atMost: number | null])[] = [
  ['it consumes and commits', it => consume(it.member()).commit(10), {}, 'delivered', 1, 1],
  ['it commits and stops without fetching again', it => it.member().fetch(1, at(1, 9)).commit(10).close(), {}, 'delivered', 1, 1],
  ['it dies with the response on its way', it => it.member().fetch(1, at(1, 9)).close(), waiting, 'pending', 0, 1],
  ['it stays busy with the response', it => [it.member().fetch(1, at(1, 9)), it.pass(1_000)], waiting, 'delivered', 1, 1],
  ['it fetches the record twice', it => consume(consume(it.member())).commit(10), {}, 'redelivered', 2, 2],
  ['a successor fetches it again', it => [consume(it.member()).close(), consume(it.member())], {}, 'redelivered', 2, 2],
  ['it has fetched only earlier records', it => it.member().fetch(1, at(1, 4)).fetch(5), waiting, 'pending', 0, 0],
  ['its batch was cut off', it => it.member().fetch(1, at(1, 4), at(5, 5).subarray(0, 99)).fetch(5), waiting, 'pending', 0, 0],
  ['its batch starts before the fetch offset', it => it.member().fetch(6, at(1, 9)).fetch(10).commit(10), {}, 'skipped', 0, 0],
  [
    'a fault replaced the response',
    it => [it.member()].map(one => [one.fetch(1, at(1, 9)).connection.hit(fetch, { error: 'CORRUPT_MESSAGE' }), one.fetch(1)]),
    waiting,
    'pending',
    0,
    0,
  ],
  [
    'a fault replaced a later response',
    it => consume(it.member()).connection.hit(fetch, { error: 'CORRUPT_MESSAGE' }),
    {},
    'delivered',
    1,
    1,
  ],
  [
    'the connection closed before the response',
    it => [it.member()].map(one => ({ one, respond: one.ask(1) })).map(({ one, respond }) => [one.close(), respond([at(1, 9)])]),
    waiting,
    'pending',
    0,
    0,
  ],
  ['another group has the same client id', it => [it.member(), consume(it.member('app', 'audit'))], {}, 'committed', 0, 1],
  ['a tool has the same client id', it => [it.member().fetch(1), consume(it.connect())], waiting, 'pending', 0, 1],
  [
    'a tool with its client id read it after it had left',
    it => [it.member().leave(), consume(it.connect())],
    {},
    'committed',
    0,
    1,
  ],
  [
    'only other clients received it',
    it => [it.member(), consume(it.member('b', 'audit')), consume(it.connect('c'))],
    waiting,
    'pending',
    0,
    0,
  ],
  ['it assigns partitions itself', it => consume(it.connect().resume(1)).commit(10), {}, 'delivered', 1, 1],
  [
    'it starts at the latest offset',
    it => it.connect().join().resume(-1).fetch(10),
    { group: { committedOffset: null } },
    'started-after',
    0,
    0,
  ],
  [
    'it starts at the earliest offset',
    it => it.connect().join().resume(-1).fetch(1),
    { group: { committedOffset: null } },
    'pending',
    0,
    0,
  ],
  ['the app resets its offset', it => [it.member().leave(), it.connect('brokerbench').commit(10)], {}, 'reset-past', 0, 0],
  ['an admin client resets its offset', it => [it.member().leave(), it.connect('admin').commit(10)], {}, 'reset-past', 0, 0],
  [
    'a reset follows its own commit',
    it => [consume(it.member()).commit(8).leave(), it.connect('admin').commit(10)],
    {},
    'delivered',
    1,
    1,
  ],
  ['it is stuck on the record', it => consume(it.member()), { group: { committedOffset: 5, stall } }, 'stuck-on', 1, 1],
  ['it is stuck before the record', nothing, stuckAt4('other'), 'stuck-before', 0, 0],
  ['it is stuck at the marker before the record', nothing, stuckAt4('none'), 'stuck-on', 0, 0],
  ['it is stuck at an aborted record that it receives', it => consume(it.member()), stuckAt4('aborted'), 'stuck-before', 1, 1],
  [
    'it is stuck at an aborted record that it drops',
    it => consume(readCommitted(it.member())),
    stuckAt4('aborted'),
    'stuck-on',
    1,
    1,
  ],
  [
    'it starts at the latest offset after its offsets were deleted',
    it => [
      it.connect().join().resume(-1).fetch(1, at(1, 2)).commit(3).leave(),
      it.connect().join().resume(-1).fetch(10).commit(10),
    ],
    {},
    'started-after',
    0,
    0,
  ],
  [
    'its offsets were deleted after it had skipped the record',
    it => [it.member().commit(10).leave(), it.connect().join().resume(-1).fetch(10).commit(10)],
    {},
    'skipped',
    0,
    0,
  ],
  [
    'it came back after the deletion',
    it => [it.deleteUpTo(8), it.member().fetch(8, at(8, 2)).commit(10)],
    deleted,
    'deleted-unread',
    0,
    0,
  ],
  ['it skipped the record before the deletion', it => [it.member().commit(10), it.deleteUpTo(8)], deleted, 'skipped', 0, 0],
  [
    'it received the record before the deletion',
    it => [consume(it.member()).commit(10), it.deleteUpTo(8)],
    deleted,
    'delivered',
    1,
    1,
  ],
  ['it reads an aborted record', it => consume(it.member()), { log: { content: 'aborted' } }, 'delivered', 1, 1],
  [
    'read_committed hides an aborted record',
    it => consume(readCommitted(it.member())),
    { log: { content: 'aborted' } },
    'filtered',
    0,
    0,
  ],
  [
    'the transaction ended after the log was read',
    it => consume(readCommitted(it.member())),
    { ...waiting, log: { content: 'open' } },
    'pending',
    0,
    1,
  ],
  ['it read the record before compaction', it => consume(it.member()), gone('compacted'), 'delivered', 1, 1],
  ['it read a compacted batch', it => it.member().fetch(1, afterCompaction()).fetch(10), gone('compacted'), 'committed', 0, 1],
  [
    'it read a compacted batch that still has the record',
    it => it.member().fetch(1, afterCompaction()).fetch(10),
    {},
    'delivered',
    1,
    1,
  ],
  [
    'it read a compacted batch after the log was read',
    it => it.member().fetch(1, afterCompaction()).fetch(10),
    { log: { readAtMs: 0 } },
    'committed',
    0,
    1,
  ],
  [
    'it read a compacted batch of another replica',
    it => it.member().fetch(1, afterCompaction()).fetch(10),
    { log: { leaderId: 2 } },
    'committed',
    0,
    1,
  ],
  ['it read past a compacted gap', it => it.member().fetch(1, at(7, 3)).fetch(10), gone('compacted'), 'skipped', 0, 0],
  [
    'it received only the record that reused the offset',
    it =>
      it
        .member()
        .fetch(1, at(1, 4), at(5, 5, 1))
        .fetch(10),
    { position: { partition: 0, offset, leaderEpoch: 0 }, lostEpochs: [0], log: { leaderEpoch: 1 } },
    'unknown',
    0,
    0,
  ],
  [
    'it received a record of the topic’s predecessor',
    it => [consume(it.member()), (it.topic.topicId = 'second')],
    {},
    'committed',
    0,
    null,
  ],
  ['the test cluster was reset', it => [consume(it.member()), it.traffic.forget()], {}, 'committed', 0, null],
  ['a proxy saw the delivery', it => consume(it.member()), { source: 'proxy' }, 'delivered', 1, null],
  ['it may bypass the proxy', nothing, { source: 'proxy' }, 'committed', 0, null],
  ['only its commit is known', nothing, remote, 'committed', 0, null],
  ['its offsets cannot be read', nothing, { ...remote, group: { committedOffset: undefined } }, 'unknown', 0, null],
  [
    'the samples show a reset',
    nothing,
    { ...remote, group: { jumps: [{ ...jump, cause: 'app', from: 1, to: 10 }] } },
    'reset-past',
    0,
    null,
  ],
  [
    'the samples show the deletion',
    nothing,
    { ...remote, ...deleted, group: { jumps: [{ ...jump, cause: 'deletion', from: 1, to: 8 }] } },
    'deleted-unread',
    0,
    null,
  ],
  [
    'it dead-lettered the record',
    nothing,
    { ...remote, deadLetters: [{ topic: 'orders-dlt', partition: 0, offset: 0, consumer: 'billing', exception: '' }] },
    'dead-lettered',
    0,
    null,
  ],
]

describe('the outcome for a group', () => {
  it.each(groupCases)('if %s', (_, play, given, outcome, atLeast, atMost) => {
    const stage = setUp()
    play(stage)
    const [group] = stage.explain(given).groups
    expect(group).toMatchObject({ outcome, deliveries: { atLeast, atMost } })
    expect(group?.events.filter(it => it.kind === 'delivered')).toHaveLength(atLeast)
  })

  it('does not rule out a delivery that was evicted', () => {
    const { member, connect, explain } = setUp()
    consume(member())
    const seeker = connect('seeker')
    const bytes = batch(1)
    for (let index = 0; index < 20_000; index += 1) seeker.fetch(100 + 2 * index, at(100 + 2 * index, 1, 0, bytes))
    expect(explain().groups[0]).toMatchObject({ outcome: 'committed', deliveries: { atLeast: 0, atMost: null } })
  })

  it.each([null, Infinity])('does not take a fetch for the first one if requests may be missing until %s', sinceMs => {
    const { connect, explain, traffic } = setUp()
    connect().join().resume(-1).fetch(10)
    const history = traffic.history({ topic: 'orders', topicId: 'first', position: { partition: 0, offset } })
    const observed = { brokers: [{ ...history, brokerId: 1 }], sinceMs, knowsAllMembers: true }
    expect(explain({ observed }).groups).toMatchObject([{ outcome: 'committed' }])
  })

  it('ignores what a proxy saw at this offset before the record was produced', () => {
    const { member, explain, nowMs } = setUp()
    consume(member()).commit(10)
    const row = { timestampMs: nowMs() + 1 } as RecordRow
    expect(explain({ ...waiting, source: 'proxy', row }).groups[0]?.events.map(it => it.kind)).toEqual(['possibly-delivered'])
  })

  it('claims that a group is stuck only until its offset was read', () => {
    const { groups } = setUp().explain({ log: { readAtMs: 7 }, group: { committedOffset: 5, stall } })
    expect(groups[0]?.events).toMatchObject([{ kind: 'stuck', time: { fromMs: 1, toMs: 7 } }])
  })

  it('estimates when a group will get there', () => {
    const history = setUp().explain({ group: { committedOffset: 2, offsetsPerSecond: 2 } })
    expect(history.groups[0]?.etaMs).toBe(2_000)
    expect(history.headline.rest).toBe(
      'billing has not received it yet. It is at offset 2. At its current rate, it needs about 2 s.',
    )
  })

  it('keeps the time of each delivery within its period, however long the run is', () => {
    const { member, explain, pass, nowMs } = setUp()
    const consumer = member()
    const times = Array.from({ length: 500 }, (_, index) => {
      pass(1 + ((index * 37) % 400))
      consumer.beat().fetch(index, at(index, 1))
      return nowMs()
    })
    for (const [index, atMs] of times.entries()) {
      const { groups } = explain({ position: { partition: 0, offset: index, leaderEpoch: null }, log: { lastStableOffset: 500 } })
      const { fromMs = Number.NaN, toMs = Number.NaN } = groups[0]?.events[0]?.time ?? {}
      expect(fromMs <= atMs && atMs <= toMs && toMs - fromMs <= 500 + (nowMs() - atMs), `offset ${index}`).toBe(true)
    }
  })
})

const keyed = (key: string, timestampMs: number) =>
  encodeBatch({ records: [{ timestampMs, key: Buffer.from(key), value: null }], compression: 'gzip' }, steadyEnv())

const searched = (...timestamps: number[]) => ({
  position: null,
  key: 'k',
  matches: { others: timestamps.map(timestampMs => ({ timestampMs }) as RecordRow), hasMore: false, coverage: fullCoverage },
})

const startingAt = (first: { readonly timestampMs?: number }) => ({
  ...searched(),
  logStarts: [{ topic: 'orders', partition: 0, offset: 6, ...first }],
})

const reject =
  (key: string, error: KafkaErrorName = 'MESSAGE_TOO_LARGE'): Play =>
  it =>
    it.send(keyed(key, 100), -1, error)

const recordCases: readonly (readonly [string, Play, Given, RecordOutcome, events: string])[] = [
  ['is healthy', nothing, {}, 'visible', 'produced visible'],
  [
    'is in an open transaction',
    nothing,
    { log: { content: 'open', lastStableOffset: 5 } },
    'open-transaction',
    'produced open-transaction',
  ],
  ['is behind one', nothing, { log: { lastStableOffset: 4 } }, 'behind-transaction', 'produced behind-transaction'],
  ['began a transaction that has just ended', nothing, { log: { content: 'ended', lastStableOffset: 5 } }, 'unknown', 'produced'],
  [
    'began one that has just been committed',
    nothing,
    { log: { content: 'committed', lastStableOffset: 5 } },
    'unknown',
    'produced',
  ],
  ['was aborted', nothing, { log: { content: 'aborted', lastStableOffset: 4 } }, 'aborted', 'produced aborted'],
  ['was compacted', nothing, gone('compacted'), 'compacted', 'produced compacted'],
  ['is missing from a topic that is not compacted', nothing, gone('missing'), 'unknown', 'produced'],
  ['was deleted on request', it => it.deleteUpTo(8), deleted, 'deleted', 'produced delete-records'],
  ['expired, after a request for earlier ones', it => it.deleteUpTo(5), deleted, 'deleted', 'produced retention'],
  ['was deleted while a request is waiting', it => it.deleteUpTo(8, null), deleted, 'deleted', 'produced deleted'],
  ['was deleted while one for all is waiting', it => it.deleteUpTo(-1, null), deleted, 'deleted', 'produced deleted'],
  [
    'was deleted after one for all timed out',
    it => it.deleteUpTo(-1, 'REQUEST_TIMED_OUT'),
    deleted,
    'deleted',
    'produced deleted',
  ],
  ['was deleted as its leader changed', it => it.deleteUpTo(8, 'NOT_LEADER_OR_FOLLOWER'), deleted, 'deleted', 'produced deleted'],
  ['expired after a rejected request', it => it.deleteUpTo(8, 'POLICY_VIOLATION'), deleted, 'deleted', 'produced retention'],
  ['was deleted on another cluster', nothing, { ...remote, ...deleted }, 'deleted', 'deleted'],
  ['was lost', nothing, { lostEpochs: [0], log: { ...gone('outside').log, highWatermark: 3 } }, 'lost', 'produced lost'],
  [
    'replaced one that was lost',
    it => it.send(at(3, 7, 1), 3),
    { lostEpochs: [0], log: { leaderEpoch: 1 } },
    'visible',
    'lost produced visible',
  ],
  ['is not replicated yet', nothing, { log: { ...gone('outside').log, highWatermark: 3 } }, 'not-found', 'produced'],
  ['was rejected', reject('k'), searched(), 'rejected', 'rejected'],
  ['was rejected, unlike an older one', reject('k'), searched(99), 'rejected', 'rejected'],
  ['was rejected, and may have been retried and deleted', reject('k'), startingAt({ timestampMs: 101 }), 'not-found', 'rejected'],
  ['was rejected by a partition that is now empty', reject('k'), startingAt({}), 'not-found', 'rejected'],
  ['was rejected by a partition with an unknown start', reject('k'), { ...searched(), logStarts: null }, 'not-found', 'rejected'],
  ['was rejected after the first record that remains', reject('k'), startingAt({ timestampMs: 99 }), 'rejected', 'rejected'],
  ['has another key than the rejected one', reject('other'), searched(), 'not-found', 'rejected'],
  ['timed out, and may be in the log', reject('k', 'REQUEST_TIMED_OUT'), searched(), 'not-found', ''],
]

it.each(recordCases)('explains a record that %s', (_, play, given, outcome, events) => {
  const stage = setUp()
  play(stage)
  const history = stage.explain(given)
  expect([history.outcome, history.events.map(it => it.cause ?? it.kind).join(' ')]).toEqual([outcome, events])
})

it.each([
  [false, expect.any(Object)],
  [true, null],
])('knows since when a record is visible unless a transaction may have held it back: %s', (mayHaveTransactions, time) => {
  expect(setUp().explain({ mayHaveTransactions }).events.at(-1)).toEqual(expect.objectContaining({ kind: 'visible', time }))
})

it.each<[string, Play, number]>([
  ['had no offset', nothing, 1],
  ['was before the record', it => it.member().commit(3), 1],
  ['was already past the record', it => it.member().commit(8), 0],
])('counts the resets past a record at a new coordinator if the group %s', (_, play, count) => {
  const [former, current] = [setUp(), setUp()]
  play(former)
  current.pass(60_000)
  current.connect('brokerbench').commit(10)
  const query = { topic: 'orders', topicId: 'first', position: { partition: 0, offset } }
  const brokers = [former, current].map((it, brokerId) => ({ ...it.traffic.history(query), brokerId }))
  const { groups } = current.explain({ observed: { brokers, sinceMs: 0, knowsAllMembers: true } })
  expect(groups[0]?.events.filter(it => it.kind === 'offset-reset')).toHaveLength(count)
})

const pastEnd = { group: { committedOffset: undefined, pastEnd: { committedOffset: 265, endOffset: 10 } } }
const gaps = [createGap('unreachable', { partitions: [0], detail: 'not authorized' })]
const denied = { ...searched(), matches: { ...searched().matches, coverage: { gaps } } }
const truncated = { ...searched(), logStarts: [{ topic: 'orders', partition: 0, offset: 6 }] }

const headlineCases: readonly (readonly [string, Play, Given, RegExp])[] = [
  ['an offset past the end', nothing, pastEnd, /past the end.* is 265, but the partition ends at 10.* Reset/],
  [
    'a jump from a deleted offset',
    it => it.member().jump(1, 10).commit(10),
    {},
    /out of range.* at offset 1, .*auto.offset.reset=latest/,
  ],
  ['a seek after such a jump', it => it.member().jump(1, 3).fetch(10).commit(10), {}, /^Skipped\. .* seeks/],
  ['DeleteRecords', it => it.deleteUpTo(8), { ...deleted, ...waiting }, /Delete records only up to/],
  ['retention', nothing, { ...deleted, ...waiting }, /Keep the records for longer/],
  ['a key that was never sent', nothing, searched(), /^Not found. No record in orders matches. If .* flushes/],
  ['a key that may have been deleted', nothing, truncated, /may have been deleted: orders-0 now starts at offset 6\./],
  ['a search that was denied', nothing, denied, /^Unknown. Partition 0 could not be read: not authorized. $/],
]

it.each(headlineCases)('names the cause and the fix for %s', (_, play, given, expected) => {
  const stage = setUp()
  play(stage)
  const { main, rest, fix } = stage.explain(given).headline
  expect(`${main} ${rest} ${fix?.text ?? ''}`).toMatch(expected)
})

it('dates a sampled reset from the request of the earlier sample', () => {
  const { groups } = setUp().explain({ ...remote, group: { jumps: [{ ...jump, cause: 'rewind', from: 10, to: 1 }] } })
  expect(groups[0]?.events.find(it => it.kind === 'offset-reset')?.time).toEqual({ fromMs: jump.sinceMs, toMs: jump.toMs })
})
