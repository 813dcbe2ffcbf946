import { describe, expect, it } from 'vitest'
import type { HistoryHeadline } from '../../../../src-main/contract/views/record-history.ts'
import type { FakeConsumer } from '../../../helpers/fakes/fake-consumer.ts'
import { at, finding, type Given, offset, type Play, setUp, type Stage } from './history-stage.ts'

const committedAt = (committedOffset: number | null) => ({ group: { committedOffset } })
const consume = (consumer: FakeConsumer, from = 1) => consumer.fetch(from, at(1, 9)).fetch(10)
/** The default client id of kafkajs proves nothing. */
const anonymous = (stage: Stage, group?: string) => stage.member('kafkajs', group)

/** A second instance resumes at this offset, and commits everything. */
const takeOver = (stage: Stage, from: number) => consume(stage.connect('kafkajs').join().resume(from), from).commit(10)

function runFor(stage: Stage, consumer: FakeConsumer, seconds: number): FakeConsumer {
  for (let second = 0; second < seconds; second += 1) {
    stage.pass(1_000)
    consumer.beat()
  }
  return consumer
}

type Case = readonly [name: string, Play, Given, HistoryHeadline['tone'], RegExp]

const attributions: readonly Case[] = [
  [
    'a response that may not have arrived',
    it => it.member().fetch(1, at(1, 9)).close(),
    committedAt(1),
    'warn',
    /^Possibly delivered, but not committed\. \w+ may have received it, but has not committed it/,
  ],
  [
    'two responses, of which only one is known to have arrived',
    it => [it.member().fetch(1, at(1, 9)).close(), consume(it.member()).commit(10)],
    {},
    'warn',
    /^Delivered, possibly more than once\. \w+ fetched it 1 to 2 times/,
  ],
  [
    'an unconfirmed response to a consumer without a group',
    it => it.connect('cache').fetch(1, at(1, 9)).close(),
    { groups: [] },
    'info',
    /cache, .* may have fetched it\./,
  ],
  ['a delivery and a commit', it => consume(anonymous(it)).commit(10), {}, 'good', /received it once, and has committed it/],
  ['a delivery without a commit', it => consume(anonymous(it)), committedAt(1), 'info', /^Delivered, but not committed yet/],
  [
    'a script beside a paused member',
    it => [anonymous(it), consume(it.connect('kafkajs')).close()],
    committedAt(1),
    'info',
    /^Waiting.* kafkajs fetched it, possibly for this group/,
  ],
  [
    'a script that stays, long after the assignment of a paused member',
    it => [runFor(it, anonymous(it), 5), consume(it.connect('kafkajs'))],
    committedAt(1),
    'info',
    /^Waiting/,
  ],
  [
    'a script at another offset than the paused member was told',
    it => [anonymous(it), consume(it.connect('kafkajs'), 2)],
    committedAt(1),
    'info',
    /^Waiting/,
  ],
  [
    'a script that borrows the group id of a paused member',
    it => [runFor(it, anonymous(it), 5), consume(it.connect('kafkajs').resume(1))],
    committedAt(1),
    'info',
    /^Waiting/,
  ],
  [
    'a script beside a working member',
    it => [runFor(it, consume(anonymous(it)).commit(10), 5), consume(it.connect('kafkajs')).close()],
    {},
    'good',
    /received it once/,
  ],
  [
    'a member that resumes after a pause, and commits',
    it => consume(runFor(it, anonymous(it), 5)).commit(10),
    {},
    'good',
    /received it once/,
  ],
  [
    'a member that resumes after a pause with its own client id',
    it => consume(runFor(it, it.member(), 5)),
    committedAt(1),
    'info',
    /received it once/,
  ],
  [
    'a member that jumps after a pause, while a script reads the record',
    it => {
      const member = runFor(it, anonymous(it), 5)
      consume(it.connect('kafkajs'))
      member.fetch(1).fetch(10).commit(10)
    },
    {},
    'info',
    /^Committed.* possibly/,
  ],
  [
    'two groups with one client id that start together',
    it => {
      const both = [it.connect('kafkajs'), it.connect('kafkajs', 'audit')].map(one => one.join().resume(1))
      for (const one of both) consume(one)
    },
    committedAt(1),
    'info',
    /received it once/,
  ],
  [
    'two such groups of which only one has received it',
    it => {
      const [one, other] = [it.connect('kafkajs'), it.connect('kafkajs', 'audit')].map(each => each.join().resume(1))
      consume(one as FakeConsumer)
      other?.fetch(1)
    },
    committedAt(1),
    'info',
    /^Waiting.* possibly/,
  ],
  [
    'an executor that fetches for a driver',
    it => {
      const driver = it.member('driver')
      consume(it.connect('executor'))
      driver.commit(10)
    },
    {},
    'info',
    /executor fetched it, possibly for this group/,
  ],
  ['a consumer without a group', it => consume(it.connect('cache')), { groups: [] }, 'info', /cache, .* fetched it once/],
  ['one that started after it', it => it.connect('cache').fetch(10), { groups: [] }, 'warn', /started after it, at offset 10/],
  ['our own reader', it => consume(it.connect('brokerbench')), { groups: [] }, 'info', /No group is known/],
]

const misses: readonly Case[] = [
  [
    'a failure before the first commit, and a restart at the end',
    it => [consume(it.connect().join().resume(-1)).leave().close(), it.connect().join().resume(-1).fetch(10).commit(11)],
    committedAt(11),
    'warn',
    /^Abandoned in a restart.* restarted after the record, at offset 10.*=earliest$/,
  ],
  [
    'a delivery to another service with the same group id',
    it => [it.connect('mailer').join({ given: [] }), consume(it.member('auditor')).commit(10)],
    {},
    'good',
    /only to the member auditor/,
  ],
  ['an abort', it => consume(it.member()), { log: { content: 'aborted' } }, 'warn', /billing received it with read_uncommitted/],
  [
    'a restart at the end before the first commit',
    it => [it.connect('kafkajs').join().resume(-1).fetch(1).leave().close(), it.connect('kafkajs').join().resume(-1).fetch(10)],
    committedAt(null),
    'warn',
    /started after it.*fromBeginning/,
  ],
  [
    'a rebalance before the first commit',
    it => runFor(it, it.connect().join().resume(-1).fetch(1), 1).join().resume(-1).fetch(10),
    committedAt(null),
    'warn',
    /^Skipped in a rebalance/,
  ],
  ['a seek that is not committed yet', it => it.member().fetch(1).fetch(8), committedAt(1), 'warn', /now fetching from offset 8/],
  [
    'denied fetches',
    it => it.member().ask(1)([], 'TOPIC_AUTHORIZATION_FAILED'),
    committedAt(1),
    'bad',
    /not authorized.* Read permission/,
  ],
  [
    'a denial that keeps the member from fetching',
    it => anonymous(it),
    { ...committedAt(1), findings: [finding('permission-refused', { level: 'problem', groups: [] })] },
    'bad',
    /found permission-refused.* Fix permission-refused/,
  ],
  [
    'what the doctor says about a waiting group',
    it => it.member(),
    { group: { committedOffset: 1, findings: [finding('rebalance-held-up')] } },
    'warn',
    /^Waiting.* found rebalance-held-up/,
  ],
  [
    'a commit and then a crash',
    it => consume(anonymous(it)).commit(10).close(),
    {},
    'info',
    /^Committed just before .* crashed or was killed/,
  ],
  ['a commit and then a clean exit', it => consume(anonymous(it)).commit(10).leave().close(), {}, 'good', /^Delivered\./],
  [
    'a commit of exactly this record, and an exit',
    it => consume(anonymous(it)).commit(6).leave().close(),
    {},
    'info',
    /stopped right after this record/,
  ],
  [
    'an exit before the first commit',
    it => consume(it.connect().join().resume(-1)).leave().close(),
    committedAt(null),
    'warn',
    /^Delivered, but not committed\..* never committed/,
  ],
]

const repeats: readonly Case[] = [
  [
    'a response to a consumer that had already left',
    it => {
      const closing = anonymous(it)
      const respond = closing.ask(1)
      closing.leave()
      it.pass(100)
      respond([at(1, 9)])
      closing.close()
      takeOver(it, 1)
    },
    {},
    'good',
    /received it once/,
  ],
  [
    'the clean exit of a static member, which does not leave',
    it => [
      consume(it.connect('kafkajs').join({ instanceId: 'a' }).resume(1))
        .commit(3)
        .close(),
      takeOver(it, 3),
    ],
    {},
    'info',
    /stopped cleanly/,
  ],
  [
    'a clean exit and a crash',
    it => [
      consume(anonymous(it)).commit(3).leave().close(),
      consume(it.connect('kafkajs').join().resume(3), 3).close(),
      takeOver(it, 3),
    ],
    {},
    'warn',
    /3 times.* crashed/,
  ],
  [
    'two instances without a group',
    it => [consume(it.connect()), consume(it.connect())],
    { groups: [] },
    'info',
    /common group.id/,
  ],
  [
    'a clean exit',
    it => [consume(anonymous(it)).commit(3).leave().close(), takeOver(it, 3)],
    {},
    'info',
    /^Fetched more than once.* committed offset 3 and stopped cleanly.* probably only prefetched.* reached it. $/,
  ],
  ['a crash', it => [consume(anonymous(it)).commit(3).close(), takeOver(it, 3)], {}, 'warn', /2 times.* crashed/],
  [
    'an exit long after the last commit',
    it => [
      runFor(it, consume(anonymous(it)).commit(3), 3)
        .leave()
        .close(),
      takeOver(it, 3),
    ],
    {},
    'warn',
    /stopped without committing it/,
  ],
  [
    'a reported late poll',
    it => [consume(anonymous(it)).leave('consumer poll timeout has expired'), takeOver(it, 1)],
    {},
    'warn',
    /was evicted.* max.poll.interval.ms of 20 s/,
  ],
  [
    'an inferred late poll',
    it => [runFor(it, consume(anonymous(it)), 21).leave(), takeOver(it, 1)],
    {},
    'warn',
    /was probably evicted/,
  ],
  [
    'an idle member that exits',
    it => [
      runFor(it, consume(anonymous(it)), 21)
        .leave()
        .close(),
      takeOver(it, 1),
    ],
    {},
    'warn',
    /stopped without committing it/,
  ],
  [
    'missed heartbeats',
    it => {
      const blocked = consume(anonymous(it))
      it.pass(10_000)
      takeOver(it, 1)
      it.pass(1_000)
      blocked.beat('UNKNOWN_MEMBER_ID')
    },
    {},
    'warn',
    /session timeout of 10 s/,
  ],
  ['a member that is still blocked', it => [consume(anonymous(it)), it.pass(10_000), takeOver(it, 1)], {}, 'warn', /was evicted/],
  [
    'a rejected commit',
    it => [consume(anonymous(it)).commit(10, 'REBALANCE_IN_PROGRESS').join({ given: [] }), takeOver(it, 1)],
    {},
    'warn',
    /REBALANCE_IN_PROGRESS/,
  ],
  [
    'a rebalance after a commit',
    it => [consume(anonymous(it)).commit(3).join({ given: [] }), takeOver(it, 3)],
    {},
    'info',
    /rebalance.* probably only prefetched/,
  ],
  [
    'a rebalance without a commit',
    it => [consume(anonymous(it)).join({ given: [] }), takeOver(it, 1)],
    {},
    'info',
    /commit when partitions are revoked/,
  ],
  [
    'a commit of the last record’s own offset',
    it => [anonymous(it).fetch(1, at(1, 5)).fetch(6).commit(offset).leave().close(), takeOver(it, offset)],
    {},
    'info',
    /Either it commits the last offset instead of offset \+ 1/,
  ],
  [
    'the same, if the doctor has seen the habit',
    it => [consume(anonymous(it)).commit(offset).leave().close(), takeOver(it, offset)],
    { group: { findings: [finding('commit-off-by-one')] } },
    'warn',
    /own offset instead of offset \+ 1/,
  ],
  ['a retry', it => consume(consume(it.member()), offset).commit(10), {}, 'info', /went back to this record/],
  [
    'a retry of an earlier record',
    it => consume(consume(it.member()), 3).commit(10),
    {},
    'info',
    /back to offset 3.* probably only prefetched/,
  ],
  [
    'a reset',
    it => [consume(anonymous(it)).commit(10).leave().close(), it.connect('admin').commit(1), takeOver(it, 1)],
    {},
    'info',
    /^Replayed after an offset reset/,
  ],
  [
    'a commit that went backwards',
    it => [consume(anonymous(it)).commit(10).commit(3).leave().close(), takeOver(it, 3)],
    {},
    'warn',
    /moved the committed offset back to 3.* in order/,
  ],
  [
    'expired offsets',
    it => [consume(anonymous(it)).commit(10).leave().close(), consume(it.connect('kafkajs').join().resume(-1)).commit(10)],
    {},
    'warn',
    /expired/,
  ],
  [
    'two consumers that assign the partition themselves',
    it => [consume(it.connect('kafkajs').resume(1)), consume(it.connect('kafkajs').resume(1)).commit(10)],
    {},
    'warn',
    /assign\(\) do not share/,
  ],
  [
    'a retried batch',
    it => consume(it.member()).commit(10),
    { identicalRecords: [{ offset: 7, isLikeRetry: true }], findings: [finding('duplicates-written')] },
    'warn',
    /^Produced more than once.* offset 7.* idempotence/,
  ],
  [
    'a record that was sent again later',
    it => consume(it.member()).commit(10),
    { identicalRecords: [{ offset: 7, isLikeRetry: false }] },
    'info',
    /^Produced more than once/,
  ],
]

const lostAt = (lostOffset: number): Given => ({
  position: { partition: 0, offset: lostOffset, leaderEpoch: 0 },
  lostEpochs: [0],
  log: { content: 'outside', leaderEpoch: null, highWatermark: 3 },
})

const losses: readonly Case[] = [
  ['acks=1', it => it.send(at(10, 1), 10, 'NONE', 1), lostAt(10), 'bad', /^Lost .* acks=all$/],
  ['acks=all', () => undefined, lostAt(offset), 'bad', /^Lost .* min.insync.replicas=2$/],
  [
    'acks=all, without an acknowledgement',
    () => undefined,
    lostAt(10),
    'info',
    /^This copy was not acknowledged.* application. $/,
  ],
]

describe.each([
  ['attributes', attributions],
  ['explains a missing record after', misses],
  ['explains a repeated record after', repeats],
  ['explains a loss with', losses],
])('the headline %s', (_, cases) => {
  it.each(cases)('%s', (_name, play, given, tone, expected) => {
    const stage = setUp()
    play(stage)
    const { headline } = stage.explain(given)
    const fix = [headline.fix?.text, headline.fix?.setting].filter(Boolean).join(' ')
    expect(`${headline.main} ${headline.rest} ${fix}`).toMatch(expected)
    expect(headline.tone).toBe(tone)
  })
})

it('lists a script that is not part of the group on its own', () => {
  const stage = setUp()
  runFor(stage, consume(anonymous(stage)).commit(10), 5)
  consume(stage.connect('kafkajs'))
  expect(stage.explain().consumers).toMatchObject([{ clientId: 'kafkajs', deliveries: { atLeast: 1, atMost: 1 } }])
})

it('lists each exit between the deliveries', () => {
  const stage = setUp()
  consume(anonymous(stage)).commit(3).leave().close()
  takeOver(stage, 3)
  const kinds = stage.explain().groups[0]?.events.map(it => it.kind)
  expect(kinds).toEqual(['delivered', 'interrupted', 'delivered', 'committed'])
})
