import { describe, expect, it } from 'vitest'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import {
  emptyEntry,
  entryKinds,
  type JournalEntry,
  nameHash,
  producerOf,
  unanswered,
} from '../../../../broker-core/traffic/journal/journal.ts'
import { parseLink } from '../../../../src-main/chaos/scenarios/link-field.ts'
import type { Expectation } from '../../../../src-main/chaos/scenarios/scenario.ts'
import { readRequestHistory, type TopicLog } from '../../../../src-main/chaos/scenarios/verdicts/run-evidence.ts'
import { type Inputs, judge } from '../../../../src-main/chaos/scenarios/verdicts/judge.ts'
import { likelyBugs, listCandidates } from '../../../../src-main/chaos/scenarios/verdicts/likely-bugs.ts'
import { OverloadDetector } from '../../../../src-main/chaos/scenarios/verdicts/overload.ts'
import type { Disruption, Evidence, ScenarioVerdict } from '../../../../src-main/chaos/scenarios/verdicts/verdict.ts'

/** Each letter is a record: a capital one is aborted, and a dot was removed by compaction. With `field`, all share one key. */
function log(topic: string, letters: string, field?: string): TopicLog {
  const records = letters.split('').flatMap((letter, offset) => {
    const checksum = letter.toLowerCase().charCodeAt(0)
    const state = letter === letter.toLowerCase() ? ('visible' as const) : ('aborted' as const)
    const fields =
      field === undefined
        ? undefined
        : new Map([
            ['key', 'same'],
            [field, letter],
          ])
    return letter === '.' ? [] : [{ offset, checksum, key: field === undefined ? checksum : 1, state, fields }]
  })
  return { topic, partition: 0, replicas: [1, 2], from: 0, end: letters.length, records }
}

type More = Partial<JournalEntry>
const entry = (second: number, more: More): JournalEntry => ({
  ...emptyEntry,
  partition: 0,
  code: 0,
  atMs: second * 1_000,
  answeredMs: second * 1_000,
  ...more,
})
const sent = (letter: string, offset: number, second: number, more: More = {}) =>
  entry(second, {
    topic: nameHash('out'),
    offset,
    checksum: letter.charCodeAt(0),
    key: letter.charCodeAt(0),
    timestamp: second,
    ...more,
  })
const fed = (letter: string, offset: number) => sent(letter, offset, 1, { topic: nameHash('in'), isApplication: 0 })
const fetched = (offset: number, second: number) =>
  entry(second, { kind: entryKinds.fetch, topic: nameHash('in'), offset, count: 1 })
const commit = (offset: number, second: number, more: More = {}) =>
  entry(second, { kind: entryKinds.commit, topic: nameHash('in'), group: nameHash('billing'), offset, ...more })
const inTransaction = { producer: 7 }
const ended = (second: number, kind: number = entryKinds.commitTransaction) => entry(second, { kind, ...inTransaction })

const rejected = { code: errorCode('NOT_ENOUGH_REPLICAS') }
const a = sent('a', 0, 5)
const b = sent('b', 1, 25)
const fault: Disruption = {
  sentence: 'A fault.',
  planned: undefined,
  sinceMs: 0,
  fromMs: 10_000,
  untilMs: 20_000,
  miss: undefined,
}
const planned = { atMs: 0, untilMs: 0, trigger: undefined }

interface Run extends Partial<Evidence>, Partial<Pick<Inputs, 'link' | 'format'>> {
  readonly input?: string | TopicLog
}

/** One fault lasts from second 10 to 20. */
function run(
  expectation: Expectation,
  output: string | TopicLog,
  entries: readonly JournalEntry[],
  more: Run = {},
): ScenarioVerdict {
  const { input = 'ab', link, format = 1 } = more
  const logs = [typeof input === 'string' ? log('in', input) : input, typeof output === 'string' ? log('out', output) : output]
  const evidence: Evidence = {
    history: readRequestHistory(entries, new Map()),
    logs,
    endOffsets: new Map([['in-0', 2]]),
    disruptions: [fault],
    startMs: 0,
    endMs: 30_000,
    nowMs: 200_000,
    lags: new Map(),
    names: new Map(['in', 'out', 'member-1'].map(name => [nameHash(name), name])),
    isApplicationGone: false,
    ...more,
  }
  return judge(expectation, evidence, { logs, link, format, poison: new Map() })
}

const told = ({ state, evidence }: ScenarioVerdict): string => `${state}: ${evidence}`
const never = (kind: 'lost' | 'dropped' | 'duplicated'): Expectation => ({ kind, topics: ['out'] })
const flow = { from: 'in', to: 'out' }
const keys = (isExactlyOnce: boolean): Expectation => ({ kind: 'keys', ...flow, isExactlyOnce })

describe.each([
  never('lost'),
  never('dropped'),
  never('duplicated'),
  keys(false),
  { kind: 'writable', topics: undefined, withinMs: 60_000 } as const,
])('evidence for $kind', expectation => {
  const second = { ...fault, sinceMs: 20_000, fromMs: 26_000, untilMs: 27_000 }
  const split = { ...fault, planned: { ...planned, fault: { broker: 2, cut: 'all' } as const } }
  const slowFollower = { ...fault, planned: { ...planned, fault: { broker: 2, follower: 'slow', topic: 'out' } as const } }

  it('passes with work before and after the fault, and counts it', () => {
    expect(run(expectation, 'ab', [a, b])).toMatchObject({ state: 'met', records: 2, work: [{ before: 1, after: 1 }] })
  })

  it.each<[string, JournalEntry[], Run]>([
    ['nothing', [], {}],
    ['only the feed', [a, b].map(it => ({ ...it, isApplication: 0 })), {}],
    ['no work before', [sent('a', 0, 15), b], {}],
    ['no work after', [a, sent('b', 1, 15)], {}],
    ['no work after the second fault', [a, b], { disruptions: [fault, second] }],
    ['an aborted transaction', [a, { ...b, ...inTransaction }, ended(26, entryKinds.abortTransaction)], {}],
    ['an open transaction', [a, { ...b, ...inTransaction }], {}],
    ['acks=1 only before and after a split', [a, b].map(it => ({ ...it, broker: 2, acks: 1 })), { disruptions: [split] }],
    [
      'acks=1 while a split was not yet in effect',
      [a, sent('a', 0, 11, { timestamp: 5 }), b].map(it => ({ ...it, broker: 2, acks: 1 })),
      { disruptions: [{ ...split, activeMs: 12_000 }] },
    ],
    ['a fault without a hit', [a, b], { disruptions: [{ ...fault, miss: 'It never hit.' }] }],
    ['an unused broker', [a, b], { disruptions: [{ ...fault, planned: { ...planned, fault: { broker: 3, kill: true } } }] }],
    ['a slow follower and acks=1', [a, sent('a', 0, 15, { acks: 1, timestamp: 5 }), b], { disruptions: [slowFollower] }],
  ])('is inconclusive with %s', (_, entries, more) => {
    expect(run(expectation, 'ab', entries, more).state).toBe('unknown')
  })
})

it.each([
  ['ac', [a, b], 'missed: 1 of 2 acknowledged records is not in the log, first in out-0 at offset 1'],
  ['a', [a, b], 'missed'],
  ['a.', [a, b], 'unknown: Records of out were deleted or compacted'],
  ['ab', [a, sent('c', -1, 15, rejected), b], 'met: 2 of 2 records are in the log, but 1 other never got there'],
  ['a', [sent('a', -1, 5, { acks: 0, code: unanswered })], 'unknown: No record was acknowledged, the first sent with acks=0'],
])('lost, case %#: %j', (out, entries, wanted) => {
  expect(told(run(never('lost'), out, entries))).toContain(wanted)
})

it.each([
  ['a record that was produced again', 24, 'missed: 1 of 3 acknowledged records is not in the log, first in out-0 at offset 1'],
  ["an idempotent producer's retry", 25, 'met'],
])('lost, if the same offset is acknowledged for %s', (_, timestamp, wanted) => {
  expect(told(run(never('lost'), 'ab', [a, sent('b', 1, 15, { timestamp }), b]))).toContain(wanted)
})

it.each([
  ['ab', [a, sent('b', -1, 15, rejected), b], 'met: 1 record got an error'],
  ['abc', [a, b, sent('c', -1, 26, { code: unanswered })], 'met'],
  ['a', [a, sent('b', -1, 15, rejected)], 'missed: 1 record never got into the log, the first rejected with NOT_ENOUGH_REPLICAS'],
  ['a', [a, sent('a', -1, 15, rejected)], 'missed'],
  ['aa', [a, sent('a', -1, 15, rejected), sent('a', 1, 25)], 'unknown: Records were not acknowledged'],
  ['aa', [a, sent('a', -1, 15, rejected), sent('a', 1, 25, { timestamp: 15 })], 'met'],
  ['ab', [a, b, sent('c', -1, 59, { code: unanswered })], 'met'],
  ['a.', [a, sent('b', -1, 15, { code: unanswered })], 'unknown'],
])('dropped, case %#: %j', (out, entries, wanted) => {
  expect(told(run(never('dropped'), out, entries))).toContain(wanted)
})

it.each([
  ['aBb', 'met'],
  ['aba', 'missed: 1 record is a copy of earlier ones, first in out-0 at offset 2'],
  ['.ba', 'unknown'],
  ['AB', 'unknown'],
])('duplicated: %j', (out, wanted) => {
  expect(told(run(never('duplicated'), out, [a, b]))).toContain(wanted)
})

it('waits for a record without a response, since its retry may be a duplicate', () => {
  const first = sent('b', -1, 15, { code: unanswered })
  expect(run(never('duplicated'), 'ab', [a, first]).pendingCount).toBe(1)
  expect(run(never('duplicated'), 'ab', [a, first, b]).pendingCount).toBeUndefined()
})

it.each([
  ['ab', 'ba', true, 'met'],
  ['aa', 'aa', true, 'met'],
  ['abc', 'ab', true, 'met'],
  ['ab', 'abz', true, 'met'],
  ['ab', 'abb', false, 'met'],
  ['ab', 'abb', true, 'missed: 1 of 2 records reached out more than once, first in-0 at offset 1'],
  ['aa', 'a', true, 'missed'],
  ['ab', 'aB', false, 'missed: 1 of 2 records did not reach out, first in-0 at offset 1'],
  ['ab', '.ab', true, 'unknown'],
  ['', '', true, 'unknown'],
])('keys of %j in %j, once: %j', (input, out, isExactlyOnce, wanted) => {
  expect(told(run(keys(isExactlyOnce), out, [a, b], { input }))).toContain(wanted)
})

it.each([
  [[fed('a', 0)], 'a', 'met'],
  [[fed('a', 0)], 'aa', 'missed'],
  [[fed('a', 0), fed('a', 1)], 'a', 'missed'],
  [[fed('a', 0), fed('a', 1)], 'aa', 'met'],
])('a copy is a new input only if it was produced, case %#', (feed, out, wanted) => {
  expect(run(keys(true), out, [...feed, a, b], { input: 'aa' }).state).toBe(wanted)
})

describe('with repeated keys', () => {
  const more = { input: log('in', 'abc', 'value.id'), format: 2 }

  it.each([
    ['abc', 'met: 2 records followed'],
    ['ababc', 'met'],
    ['acb', 'missed: 1 of 3 records came after a later one with the same key, first in-0 at offset 1'],
    ['a', 'unknown'],
    ['xyz', 'unknown: Several records of in have the same key'],
  ])('the order %j', (out, wanted) => {
    expect(told(run({ kind: 'reordered', ...flow }, log('out', out, 'value.paid'), [a, b], more))).toContain(wanted)
  })

  it('a link has the syntax of queries', () => {
    expect(parseLink('id = header.a.b')).toEqual({ input: ['value', 'id'], output: ['headers', 'a.b'] })
    expect(parseLink('value["a=key"]')?.output).toEqual(['value', 'a=key'])
  })

  it('a duplicate does not hide a loss', () => {
    const withLink = (text: string) =>
      told(run(keys(false), log('out', 'aac', 'value.paid'), [a, b], { ...more, link: parseLink(text) }))
    expect(withLink('value.id=value.paid')).toContain('missed: 1 of 2 records did not reach')
    expect(withLink('key')).toContain('unknown: Several')
    expect(withLink('value.id')).toContain('unknown: No record of out repeats the value.id')
  })
})

it.each([
  ['aXb', 'ab', 'met'],
  ['aXb', 'axb', 'missed'],
  ['abX', 'ab', 'unknown'],
])('aborted input %j with the output %j', (input, out, wanted) => {
  expect(run({ kind: 'read-aborted', ...flow }, out, [a, b], { input }).state).toBe(wanted)
})

it.each<[string, JournalEntry[], string]>([
  ['ab', [b, commit(2, 25)], 'met'],
  ['ab', [commit(2, 25), b], 'missed'],
  ['a', [commit(2, 25)], 'missed'],
  ['ab', [commit(2, 24, rejected), b, commit(2, 25)], 'met'],
  ['ab', [sent('b', -1, 15, rejected), commit(2, 24), b], 'missed'],
  ['ab', [commit(2, 25, inTransaction), { ...b, ...inTransaction }, ended(26)], 'met'],
  ['ab', [{ ...b, ...inTransaction }, commit(2, 25), ended(26)], 'missed'],
  ['ab', [b], 'unknown'],
])('committed early, case %#', (out, entries, wanted) => {
  expect(run({ kind: 'committed-early', ...flow, group: 'billing' }, out, [a, commit(1, 6), ...entries]).state).toBe(wanted)
})

it('tells what happened to a missing record', () => {
  const assigned = entry(1, { kind: entryKinds.assignment, topic: nameHash('in'), member: nameHash('member-1') })
  expect(run(keys(false), 'a', [fed('b', 1), assigned, a, fetched(1, 8), commit(2, 9)]).explanation).toEqual({
    ...listCandidates(likelyBugs.skipped, likelyBugs.ignoredError),
    records: [
      {
        position: 'in-0 at offset 1',
        events: [
          '1.000 s: Produced',
          '8.000 s: Delivered to member member-1',
          '9.000 s: Offset 2 committed',
          '10.000 s: Fault: A fault',
          'Output never written',
        ],
      },
    ],
  })
})

it.each<[keyof typeof likelyBugs, string, JournalEntry[]]>([
  ['ignoredError', 'a', [sent('b', -1, 15, rejected), commit(2, 16)]],
  ['weakAcks', 'a', [sent('b', 1, 15, { acks: 1 }), commit(2, 16)]],
  ['noFlush', 'a', [commit(2, 14), sent('b', -1, 15, rejected)]],
  ['stalled', 'a', []],
  ['noIdempotence', 'abb', [sent('b', -1, 15, { code: unanswered }), sent('b', 2, 16)]],
  [
    'offsetsOutsideTransaction',
    'abb',
    [sent('b', 1, 9, inTransaction), ended(9), fetched(1, 21), sent('b', 2, 22, inTransaction), ended(22), commit(2, 23)],
  ],
])('names the bug %s', (bug, out, entries) => {
  expect(run(keys(true), out, [a, fetched(1, 8), ...entries]).explanation).toMatchObject(likelyBugs[bug])
})

describe('the likely bug behind a missing record', () => {
  const on = (application: 'kill' | 'stop' | 'replace'): Run => ({
    disruptions: [{ ...fault, planned: { ...planned, application } }],
  })
  const poisoned: Run = { disruptions: [{ ...fault, poison: { topic: 'in', offset: 2 } }] }
  const joins = (member: number, second: number) => entry(second, { kind: entryKinds.assignment, topic: nameHash('in'), member })
  const { earlyCommit, noFlush, skipped, ...bugs } = likelyBugs
  const withState = (state: 'open' | 'aborted'): TopicLog => {
    const out = log('out', 'ab')
    return { ...out, records: out.records.map(it => (it.offset === 1 ? { ...it, state } : it)) }
  }

  it.each<[string, JournalEntry[], Run, object]>([
    ['a commit before a kill', [commit(2, 9)], on('kill'), listCandidates(earlyCommit, noFlush)],
    ['a commit before SIGTERM', [commit(2, 9)], on('stop'), listCandidates(earlyCommit, noFlush)],
    ['a commit after SIGTERM', [commit(2, 11)], on('stop'), bugs.commitOnShutdown],
    ['a commit during a deployment', [commit(2, 11)], on('replace'), bugs.commitOnRevoke],
    ['an acknowledged output that is gone', [sent('b', 1, 9, { acks: -1 }), commit(2, 9)], {}, bugs.uncleanElection],
    ['an output with other content', [{ ...a, key: b.key, acks: -1 }, commit(2, 9)], {}, bugs.changedOutput],
    ['a later record with an output', [commit(3, 11)], on('stop'), listCandidates(skipped, earlyCommit)],
    ['a commit long before a kill', [commit(2, 8), commit(3, 9)], on('kill'), listCandidates(skipped, earlyCommit)],
    ['a new member without an offset', [joins(2, 20), fetched(2, 21), commit(3, 22)], on('kill'), bugs.startsAtLatest],
    ['a new member with an offset', [commit(1, 9), joins(2, 20), fetched(2, 21), commit(3, 22)], on('kill'), bugs.seeksPast],
    ['one commit with a poison record', [fetched(2, 11), commit(3, 12)], poisoned, bugs.poisonDropsBatch],
    ['no commit past a poison record', [fetched(2, 11)], poisoned, bugs.poison],
    [
      'a commit before a poison record',
      [commit(2, 9), fetched(2, 11), commit(3, 12)],
      poisoned,
      listCandidates(skipped, bugs.ignoredError),
    ],
    ['an error that ended with the fault', [sent('b', -1, 15, rejected)], {}, bugs.stalled],
  ])('%s', (_, entries, more, bug) => {
    expect(run(keys(false), 'a', [joins(1, 1), a, fetched(1, 8), ...entries], more).explanation).toMatchObject(bug)
  })

  it.each([
    ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'Recreate the producer'],
    ['INVALID_PRODUCER_EPOCH', 'transaction.timeout.ms'],
  ] as const)('a producer that is stuck on %s', (error, fix) => {
    const retries = [21, 22, 23].map(second => sent('b', -1, second, { code: errorCode(error) }))
    expect(run(keys(false), 'a', [a, fetched(1, 8), ...retries]).explanation).toMatchObject({
      cause: expect.stringContaining(`rejected 3 attempts with ${error}`),
      fix: expect.stringContaining(fix),
    })
  })

  it.each([
    ['outlives a restart', 9, 'open', [], bugs.openTransaction],
    ['is aborted, before a new producer id appears', 9, 'aborted', [producerOf(1, 0)], bugs.openTransaction],
    ['is aborted, before its producer id returns', 9, 'aborted', [producerOf(0, 8)], bugs.stalled],
    ['is aborted, before nothing happens', 9, 'aborted', [], listCandidates(bugs.openTransaction, bugs.stalled)],
    ['times out after a restart', 21, 'aborted', [], bugs.transactionTimeout],
    ['has only just begun', 199, 'open', [], bugs.stalled],
  ] as const)('a transaction that %s', (_, second, state, producers, bug) => {
    const later = producers.map(producer => sent('z', 2, 199, { producer }))
    const entries = [a, fetched(1, 8), sent('b', 1, second, inTransaction), ...later]
    expect(run(keys(false), withState(state), entries, on('kill')).explanation).toMatchObject(bug)
  })
})

describe.each([
  ['a stall', { atMs: 4_000, cpuMs: 100, loadPerCore: 0 }, 'unknown'],
  ['a high load', { atMs: 250, cpuMs: 0, loadPerCore: 65 }, 'unknown'],
  ['a long computation of the run itself', { atMs: 4_000, cpuMs: 3_900, loadPerCore: 12 }, 'missed'],
])('after %s', (_, sample, state) => {
  const detector = new OverloadDetector()
  detector.add({ atMs: 0, cpuMs: 0, loadPerCore: 0 })
  detector.add(sample)

  it(`a record that is neither processed nor committed is ${state}`, () => {
    expect(detector.review(run(keys(false), 'a', [a, commit(1, 6)])).state).toBe(state)
  })

  it('a loss or a duplicate still fails', () => {
    const verdicts = [run(keys(false), 'a', [a, commit(2, 6)]), run(never('lost'), 'a', [a, b]), run(keys(true), 'abb', [a, b])]
    expect(verdicts.map(it => detector.review(it).state)).toEqual(['missed', 'missed', 'missed'])
  })
})

const everySecond = [4, 5, 6, 21, 22].map(second => commit(second, second))

it.each([
  [{ 21: 50, 23: 5, 31: 0 }, everySecond, 200, 'met: The lag peaked at 50, and was below 10 after 3 s'],
  [{ 21: 3, 31: 0 }, everySecond, 200, 'met: The lag was never measured above 3'],
  [{ 21: 5, 31: 50 }, everySecond, 200, 'missed'],
  [{ 21: 50, 31: 0 }, everySecond, 200, 'unknown'],
  [{ 21: 0 }, everySecond, 31, 'waiting'],
  [{ 21: 0, 31: 0 }, everySecond.slice(0, 3), 200, 'unknown: billing has committed no offset since'],
  [{}, [], 200, 'unknown: billing has committed no offset'],
  // Like Kafka Streams, which commits every 30 s.
  [{ 21: 50, 31: 50 }, [commit(1, 4)], 31, 'waiting'],
  [{ 21: 50, 31: 50, 35: 0 }, [commit(1, 4), commit(51, 34)], 35, 'met'],
])('lag by second %j, case %#', (bySecond, commits, now, wanted) => {
  const lags = new Map([['billing', Object.entries(bySecond).map(([second, lag]) => ({ atMs: Number(second) * 1_000, lag }))]])
  const group = { kind: 'group', group: 'billing', under: 10, withinMs: 5_000 } as const
  expect(told(run(group, '', [fetched(0, 3), ...commits, fetched(1, 21)], { lags, nowMs: now * 1_000 }))).toContain(wanted)
})

it.each([
  [[1, 12, 19, 21, 50], ['out'], 'met: The longest pause was 7 s'],
  [[1, 12, 19, 21], ['out', 'other'], 'unknown: No record was sent to other'],
  [[1, 21], ['out'], 'missed: out-0 acknowledged no record for 11 s'],
  [[11, -15, -25], ['out'], 'missed'],
  [[1, 11], ['out'], 'unknown'],
])('acknowledged, or rejected if negative, at seconds %j', (seconds, topics, wanted) => {
  const entries = seconds.map(second => sent('a', 0, Math.abs(second), second < 0 ? rejected : {}))
  expect(told(run({ kind: 'writable', topics, withinMs: 8_000 }, 'a', entries))).toContain(wanted)
})

it.each([
  ['the same transactional id', producerOf(1, 2), 'met'],
  ['a new transactional id', producerOf(2, 0), 'missed'],
])('a group that waits for an open transaction, and then continues with %s', (_, producer, state) => {
  const entries = [
    fetched(0, 5),
    commit(1, 9, { producer: producerOf(1, 0) }),
    fetched(0, 75),
    ...[76, 77].flatMap(second => [
      commit(second - 75, second, { producer }),
      entry(second, { kind: entryKinds.commitTransaction, producer }),
    ]),
  ]
  const lags = new Map([
    [
      'billing',
      [
        { atMs: 70_000, lag: 50 },
        { atMs: 78_000, lag: 0 },
      ],
    ],
  ])
  const expectation = { kind: 'group', group: 'billing', under: 10, withinMs: 40_000 } as const
  expect(run(expectation, 'ab', entries, { lags, endMs: 78_000 }).state).toBe(state)
})
