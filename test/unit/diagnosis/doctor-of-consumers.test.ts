import { expect, it } from 'vitest'
import { errorCode, errorName, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { heartbeat } from '../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { adviceFor } from '../../../src-main/diagnosis/error-table.ts'
import { batch, marker, FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { levelsOf, type Stage, staged, table, topics } from './client-stage.ts'
import { bulk } from '../../helpers/project/bulk.ts'

const aborted = [batch(2, 'none', 7), marker(7, true), batch(3, 'none', 7), marker(7, false)]

table('aborted records', [
  [
    'are counted without those of the transaction before',
    s => s.start().fetch(0, ...aborted),
    'aborted-records-read',
    'at least 3 aborted records',
  ],
  [
    'whose marker comes later',
    s =>
      s
        .start()
        .fetch(0, batch(4, 'none', 7))
        .fetch(4, marker(7, false)),
    'aborted-records-read',
    'isolation.level=read_committed',
  ],
  ['committed ones', s => s.start().fetch(0, batch(2, 'none', 7), marker(7, true))],
  ['a marker of records that it never got', s => s.start().fetch(0, batch(2, 'none', 8), marker(7, false))],
  [
    'a seek past the commit',
    s =>
      s
        .start()
        .fetch(5, batch(2, 'none', 7))
        .fetch(0, marker(7, false)),
  ],
  [
    'a reader of committed records',
    s => Object.assign(s.start(), { settings: { isolationLevel: 1, maxWaitMs: 500, minBytes: 1 } }).fetch(0, ...aborted),
  ],
  ['the console consumer', s => s.start('console-consumer').fetch(0, ...aborted)],
  ['bytes that are no batch', s => s.start().fetch(0, new Uint8Array(200).fill(255), new Uint8Array(3))],
])

table('a lost position', [
  ['at the committed offset', s => s.start().resume(10).jump(10, 100), 'position-lost', 'auto.offset.reset=earliest'],
  ['while reading', s => s.start().fetch(0, batch(10)).jump(10, 50, 'earliest'), 'position-lost', 'up to 40 records'],
  ['a seek to what is deleted', s => s.start().resume(60).jump(3, 100)],
  ['a first start without offsets', s => s.start().resume(-1).fetch(100)],
  ['a topic that was created anew', s => s.start().resume(10).jump(10, 0)],
])

function sideBySide(s: Stage, seconds: number, ...members: FakeConsumer[]): void {
  s.repeat(seconds + 1, 1_000, () => members.map(it => it.beat()))
}
function twoMembers(s: Stage, newTopics: string[], seconds: number, given = newTopics): FakeConsumer[] {
  const old = s.start('old').join()
  sideBySide(s, 5, old)
  const members = [old, s.start('new').join({ topics: newTopics, given })]
  sideBySide(s, seconds, ...members)
  return members
}

table('subscriptions', [
  [
    'with nothing in common',
    s => twoMembers(s, ['refunds'], 4),
    'mixed-subscriptions',
    'old subscribes to orders; new subscribes to refunds',
  ],
  ['that leave a topic unread', s => twoMembers(s, ['refunds'], 4, []), 'unread-subscription', 'consumes 1 partition of refunds'],
  ['after both have left', s => twoMembers(s, ['refunds'], 4, []).map(it => it.leave().close()), 'unread-subscription'],
  ['of a deployment that never ends', s => twoMembers(s, ['orders', 'refunds'], 121), 'mixed-subscriptions'],
  [
    'that differ from the start',
    s => sideBySide(s, 4, s.start('a').join(), s.start('b').join({ topics: ['orders', 'refunds'] })),
    'mixed-subscriptions',
  ],
  ['of a rolling deployment', s => twoMembers(s, ['orders', 'refunds'], 60)],
  ['that are the same', s => twoMembers(s, ['orders'], 200)],
  [
    'of tests that follow each other',
    s =>
      s.repeat(4, 0, turn => {
        const member = s.start().join({ topics: [turn % 2 === 0 ? 'orders' : 'refunds'] })
        sideBySide(s, 5, member)
        member.leave().close()
      }),
  ],
])

/** A member consumes, keeps sending heartbeats for 20 s, leaves, and rejoins. */
function away(
  s: Stage,
  { reason = null as string | null, awayMs = 2_000, resumeAt = 0, isCommitted = false, clientId = 'app' },
): void {
  const member = s.start(clientId).join().resume(0).fetch(0, batch(10)).fetch(10)
  sideBySide(s, 20, member)
  if (isCommitted) member.commit(5)
  member.leave(reason)
  s.pass(awayMs)
  member.join().fetch(resumeAt, batch(10))
}

table('late polls', [
  [
    'told on a new connection',
    s => [s.start().join(), s.start().leave('no poll within max.poll.interval.ms')],
    'late-poll',
    'not polled for 20 s',
  ],
  [
    'with the reason of Java',
    s => away(s, { reason: 'consumer poll timeout has expired.' }),
    'late-poll',
    'because it had not polled for 20 s',
  ],
  ['without a reason', s => away(s, {}), 'late-poll', 'max.poll.interval.ms=40000'],
  [
    'followed by a restart',
    s => {
      const member = s.start().join().resume(0).fetch(0, batch(10)).fetch(10)
      sideBySide(s, 20, member)
      member.leave()
      s.pass(2_000)
      member.close()
      s.start().join().fetch(0, batch(10))
    },
    'late-poll',
  ],
  [
    'a clean restart of a consumer that has not committed',
    s => {
      const member = s.start().join().resume(0).fetch(0, batch(10)).fetch(10)
      sideBySide(s, 20, member)
      member.leave().close()
      s.pass(2_000)
      s.start().join().fetch(0, batch(10))
    },
  ],
  ['a library without a poll interval', s => away(s, { clientId: 'kafkajs' })],
  ['another reason', s => away(s, { reason: 'the consumer unsubscribed from all topics' })],
  ['subscribing anew at once', s => away(s, { awayMs: 10 })],
  ['a break after a commit', s => away(s, { isCommitted: true, resumeAt: 5 })],
  ['a break after which it reads on', s => away(s, { resumeAt: 10 })],
])

function silent(s: Stage, ms: number, error?: 'UNKNOWN_MEMBER_ID'): void {
  const member = s.start('kafkajs').join()
  s.pass(ms)
  member.beat(error).beat(error)
}

table('heartbeats', [
  [
    'that pause for longer than the session',
    s => silent(s, 12_000, 'UNKNOWN_MEMBER_ID'),
    'blocked-heartbeat',
    'This happened once',
  ],
  ['of a member that was removed', s => silent(s, 3_000, 'UNKNOWN_MEMBER_ID')],
  ['after the whole computer has slept', s => silent(s, 3_600_000)],
])

table('joining and committing', [
  [
    'with another assignor',
    s => [
      s.start('first').join(),
      s.start('second', 'kgo').join({ assignor: 'cooperative-sticky', error: 'INCONSISTENT_GROUP_PROTOCOL' }),
    ],
    'no-common-assignor',
    'With franz-go: kgo.Balancers(kgo.RangeBalancer())',
  ],
  ['a first join', s => s.start().join({ error: 'MEMBER_ID_REQUIRED' }).join().beat('REBALANCE_IN_PROGRESS')],
  [
    'beside the members',
    s => [s.start('member').join(), s.start().fetch(0, batch(1)).commit(1, 'UNKNOWN_MEMBER_ID')],
    'assign-and-subscribe',
    'not a member of billing',
  ],
  ['without any member', s => s.start().fetch(0, batch(1)).commit(1)],
  ['a refused reset of offsets', s => [s.start('member').join(), s.start().commit(1, 'UNKNOWN_MEMBER_ID')]],
  ['the same with the client id of the members', s => [s.start().join().fetch(0), s.start().commit(1, 'UNKNOWN_MEMBER_ID')]],
  [
    'a last commit after leaving',
    s => s.start().join().fetch(0).leave().commit(1, 'UNKNOWN_MEMBER_ID').commit(1, 'UNKNOWN_MEMBER_ID'),
  ],
])

const snappy = batch(10, 'snappy')
const waiting = (s: Stage, consumer: FakeConsumer) => sideBySide(s, 6, consumer.join().resume(-1).fetch(0, snappy))

table('codecs', [
  ['kafkajs gives up', s => s.start('kafkajs').fetch(0, batch(1), snappy).close(), 'missing-codec', 'kafkajs-snappy'],
  [
    'aiokafka asks again',
    s => s.start('app', 'aiokafka').resume(-1).fetch(0, snappy).fetch(0, snappy).fetch(0, snappy),
    'missing-codec',
    'aiokafka[snappy]',
  ],
  ['kafka-python stands still', s => waiting(s, s.start('app', 'kafka-python')), 'unread-codec', 'may be unable'],
  ['kafkajs with the codec', s => s.start('kafkajs').fetch(0, snappy).fetch(10, snappy).close()],
  ['kafkajs commits and ends', s => s.start('kafkajs').fetch(0, snappy).commit(10).close()],
  ['kafkajs is still at work', s => waiting(s, s.start('kafkajs'))],
  ['gzip', s => s.start('kafkajs').fetch(0, batch(1, 'gzip')).close()],
  ['kcat reads one record', s => s.repeat(5, 100, () => s.start().fetch(0, snappy).close())],
])

const tenRecords = batch(10)
function again(s: Stage, consumer: FakeConsumer, offset: number, times = 4): FakeConsumer {
  s.repeat(times, 300, () => consumer.fetch(offset, tenRecords).fetch(offset + 10))
  return consumer
}

table('the same records again', [
  ['after each seek', s => again(s, s.start().resume(5), 5), 'poison-record', 'orders-0 @ 5'],
  ['after each crash', s => s.repeat(4, 500, () => again(s, s.start().resume(5), 5, 1).close()), 'poison-record', '4 times'],
  [
    'before the first commit',
    s => [s.start().resume(-1)].map(it => s.repeat(4, 300, () => it.fetch(0, tenRecords))),
    'poison-record',
  ],
  [
    'by two members with one client id, which take the partition in turn',
    s => {
      const members = [s.start().resume(5), s.start().resume(5)]
      for (const member of [...members, ...members]) again(s, member, 5, 2)
    },
    'poison-record',
    'orders-0 @ 5',
  ],
  [
    'while another group with the same client id keeps fetching',
    s => {
      const [stuck, other] = [s.start().resume(5), s.start('app', 'librdkafka', 'audit').resume(50)]
      s.repeat(6, 300, turn => [stuck.fetch(5, tenRecords), other.fetch(50 + 10 * turn, tenRecords)])
    },
    'poison-record',
    'billing has committed nothing',
  ],
  ['two retries', s => again(s, s.start().resume(5), 5, 3)],
  ['retries that end', s => again(s, s.start().resume(5), 5, 9).commit(15), 'retried-then-committed', 'cannot see'],
  ['a replay', s => again(s, s.start().resume(15), 0, 9)],
  [
    'tests with a new group each',
    s => s.repeat(9, 500, turn => again(s, s.start('app', 'librdkafka', `test-${turn}`).resume(-1), 0, 1).close()),
  ],
  [
    'groups that share a client id',
    s => {
      const answers = ['a', 'b', 'c', 'd', 'e'].map(group => s.start('app', 'librdkafka', group).resume(5).ask(5))
      for (const answer of answers) answer([tenRecords])
    },
  ],
])

function restart(s: Stage, assignor: string, clientId = 'stays'): void {
  const [stays, restarts] = [s.start(clientId).join({ assignor }), s.start().join({ assignor })]
  s.pass(1_000)
  restarts.leave().close()
  stays.join({ assignor })
  s.pass(1_000)
  s.start().join({ assignor })
  stays.join({ assignor })
}

table('rebalances', [
  ['that stop everybody', s => restart(s, 'range'), 'eager-rebalances', 'group.protocol=consumer'],
  ['of a library without an alternative', s => restart(s, 'range', 'kafkajs')],
  ['cooperative ones', s => restart(s, 'cooperative-sticky')],
  ['while a group grows', s => [s.start().join()].map(first => s.repeat(4, 1_000, () => [s.start().join(), first.join()]))],
  ['of tests that restart their consumer', s => s.repeat(5, 1_000, () => s.start().join().leave().close())],
])

it.each([
  ['ten quick attempts', 10, 300, 'risk'],
  ['ten slow attempts and a prefetch', 11, 9_000, 'risk'],
  ['many quick attempts', 90, 300, 'risk'],
  ['many attempts for 30 s', 14, 3_000, 'problem'],
])('the level of a redelivery with %s', (_, times, pauseMs, level) => {
  const s = staged()
  s.repeat(times, pauseMs, () => s.start().resume(5).fetch(5, tenRecords).fetch(15).close())
  expect(levelsOf(s)).toEqual([`${level} poison-record`])
})

it('takes seeks back for a deliberate delay, unless the record is odd', () => {
  const s = staged()
  const consumer = s.start().join().resume(5)
  s.repeat(70, 1_000, () => consumer.fetch(5, tenRecords).fetch(15).beat())
  expect(levelsOf(s)).toEqual(['risk poison-record'])
  const found = (offset: number) => {
    const odd = { offset, what: '', sentence: 'It is odd.', fix: '', isCandidate: offset > 5 }
    return doctorFindings(s.traffic.activity('all'), topics, { oddRecords: { at: () => odd } })
  }
  expect(found(5)).toMatchObject([{ level: 'problem', evidence: expect.stringMatching(/^It is odd/) }])
  expect(found(9)).toMatchObject([{ level: 'risk', evidence: expect.stringContaining('one of them. It is odd.') }])
})

it('does not recommend read_committed to a consumer that has switched to it', () => {
  const s = staged()
  const consumer = s.start().fetch(0, batch(3, 'none', 7), marker(7, false))
  const listFixes = () => doctorFindings(s.traffic.activity('all'), topics).map(it => it.lines.map(line => line.text))
  expect(listFixes()).toEqual([['isolation.level=read_committed']])
  consumer.settings.isolationLevel = 1
  consumer.fetch(4)
  expect(listFixes()).toEqual([[]])
})

it('adds up the redeliveries to the members of a group', () => {
  const s = staged()
  s.repeat(16, 3_000, turn =>
    s
      .start(`app-${turn % 2}`)
      .resume(5)
      .fetch(5, tenRecords)
      .close(),
  )
  s.start('app-0').resume(5)
  expect(doctorFindings(s.traffic.activity('all'), topics)).toMatchObject([{ level: 'problem', clients: ['app-0', 'app-1'] }])
})

it.each([
  ['a new group', -1, 0, ['hint started-at-end']],
  ['a new group in an emptied topic', -1, 100, []],
  ['a group that has caught up', 100, 0, []],
])('a start at the latest offset by %s', (_, committed, startOffset, expected) => {
  const s = staged()
  const consumer = s.start().join().resume(committed)
  const latest = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }
  const listed = { ...latest, errorCode: 0, offset: 100, leaderEpoch: -1 }
  consumer.connection.ask(listOffsets, 3, { topics: [{ name: 'orders', partitions: [latest] }] })({
    topics: [{ name: 'orders', partitions: [listed] }],
  })
  consumer.fetch(100)
  const shapes = new Map([['orders', { partitions: 1, replicas: 1, startOffset: () => startOffset }]])
  expect(doctorFindings(s.traffic.activity('all'), shapes).map(it => `${it.level} ${it.id}`)).toEqual(expected)
  consumer.fetch(100, batch(1))
  s.pass(20_000)
  expect(doctorFindings(s.traffic.activity('all'), shapes).map(it => it.closed?.by)).toEqual(expected.map(() => 'departure'))
})

it('names an injected fault, and does not count the deliveries that it replaced', () => {
  const s = staged()
  const consumer = s.start().join().resume(5)
  s.repeat(40, 1_000, () => consumer.fetch(5, tenRecords).connection.hit(fetch, { api: 'Fetch', error: 'CORRUPT_MESSAGE' }))
  expect(levelsOf(s)).toEqual(['risk injected-fault'])
})

it('does not blame a member for a session that expired while the broker was not running', () => {
  const s = staged()
  const member = s.start().join()
  s.traffic.tick()
  s.pass(600_000)
  member.beat('UNKNOWN_MEMBER_ID')
  expect(levelsOf(s)).toEqual([])
})

function heartbeats(s: Stage, seconds: number, errorOf: (turn: number) => KafkaErrorName, clientId = 'app'): void {
  const { connection } = s.start(clientId)
  s.repeat(seconds, 1_000, turn => connection.ask(heartbeat, 3, { groupId: 'billing' })({ errorCode: errorCode(errorOf(turn)) }))
}

it('judges every error code by its class, and reports it with API, count and group', () => {
  const testedClasses = new Set<string>()
  for (let code = -1; code === -1 || errorName(code) !== 'UNKNOWN_SERVER_ERROR'; code++) {
    const name = errorName(code)
    const { errorClass, cause, fix } = adviceFor(name)
    expect([cause, fix], name).not.toContain('')
    if (name === 'INVALID_PRODUCER_EPOCH') continue // It is fatal only with a transactional id.
    if (testedClasses.has(errorClass) && code % bulk(15, 1) !== 0) continue
    testedClasses.add(errorClass)
    const found = (seconds: number, errorOf: (turn: number) => KafkaErrorName = () => name) => {
      const s = staged()
      heartbeats(s, seconds, errorOf)
      return doctorFindings(s.traffic.activity('all'), topics)
    }
    const levels = [found(1), found(8), found(32), found(40, turn => (turn % 3 === 0 ? 'NONE' : name))].map(it => it[0]?.level)
    const expected = {
      routine: [undefined, undefined, undefined, undefined],
      retriable: [undefined, 'risk', 'problem', undefined],
      fatal: ['problem', 'problem', 'problem', 'problem'],
    }
    expect(levels, name).toEqual(expected[errorClass])
    for (const it of found(32)) {
      expect(it).toMatchObject({ clients: ['app'], groups: ['billing'], error: { api: 'Heartbeat', name, count: 32 } })
      expect(it.sentence.length).toBeLessThanOrEqual(80)
    }
  }
})

it('merges one error of many clients into one finding, which outlasts their eviction', () => {
  const s = staged()
  for (const clientId of ['a', 'b']) heartbeats(s, 1, () => 'INVALID_GROUP_ID', clientId)
  s.repeat(1_500, 1, turn => heartbeats(s, 1, () => 'NONE', `other-${turn}`))
  expect(doctorFindings(s.traffic.activity('all'), topics)).toMatchObject([{ clients: ['a', 'b'] }, { id: 'facts-forgotten' }])
})

function commits(s: Stage, step: number, perFetch: number, pauseMs = 20): void {
  const consumer = s.start().resume(0)
  s.repeat(200, pauseMs, turn =>
    (turn % perFetch === 0 ? consumer.fetch(turn * step, tenRecords) : consumer).commit((turn + 1) * step),
  )
}

table('commits', [
  ['after each record of a backlog', s => commits(s, 1, 50), 'commit-per-record', '"now":50,"cured":1'],
  ['after each batch', s => commits(s, 10, 50)],
  ['of a consumer that keeps up', s => commits(s, 1, 1)],
  ['of slow work', s => commits(s, 1, 50, 1_000)],
])

function fetches(s: Stage, maxWaitMs: number, pauseMs: number, ...chunks: Uint8Array[]): void {
  const consumer = Object.assign(s.start(), { settings: { isolationLevel: 1, maxWaitMs, minBytes: 1 } })
  s.repeat(4_000 / pauseMs, pauseMs, turn => consumer.fetch(chunks.length * turn * 10, ...chunks))
}

table('fetches', [
  ['that do not wait', s => fetches(s, 0, 10), 'busy-fetches', '"now":100,"cured":2'],
  ['that wait for 20 ms', s => fetches(s, 20, 20), 'busy-fetches'],
  ['that wait for 21 ms', s => fetches(s, 21, 20)],
  ['that do not wait, but are rare', s => fetches(s, 0, 100)],
  ['that wait their time', s => fetches(s, 100, 100)],
  ['that bring records', s => fetches(s, 0, 10, tenRecords)],
])

it('does not report unconsumed partitions when members may bypass the proxy', () => {
  const stage = staged()
  twoMembers(stage, ['refunds'], 4, [])
  const found = doctorFindings(stage.traffic.activity('all'), topics, { seesAllClients: false })
  expect(found.map(it => it.id)).toEqual(['mixed-subscriptions'])
})

it('a finding leaves the recent findings when its cause has gone, but stays in the full list', () => {
  const stage = staged()
  const consumer = stage
    .start()
    .resume(10)
    .jump(10, 100)
    .fetch(100, ...aborted)
  stage.repeat(31, 1_000, () => consumer.fetch(107))
  const ids = (scope: 'all' | 'recent') => doctorFindings(stage.traffic.activity(scope), topics).map(it => it.id)
  expect([ids('recent'), ids('all')]).toEqual([[], ['aborted-records-read', 'position-lost']])
})
