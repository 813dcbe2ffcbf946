import { expect, it } from 'vitest'
import { txnOffsetCommit } from '../../../broker-core/kafka/protocol/messages/28-txn-offset-commit.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { levelsOf, produceTo, type Stage, staged, topics } from './client-stage.ts'

const records = batch(1)
const java = 'apache-kafka-java'
const start = (s: Stage, software = java) => s.start('app', software).resume(5)
const findAll = (s: Stage) => doctorFindings(s.traffic.activity('all'), topics)

/** Each attempt receives the records from the offset on, and prefetches the next ones. */
function attempt(s: Stage, consumer: FakeConsumer, times: number, offset = 5): FakeConsumer {
  s.repeat(times, 500, () => consumer.fetch(offset, records).fetch(offset + 10))
  return consumer
}

it.each<[string, (s: Stage) => unknown, string[]]>([
  ['ten attempts in Java', s => attempt(s, start(s), 10).commit(6), ['risk retried-then-committed']],
  ['ten attempts without a commit', s => attempt(s, start(s), 10), ['risk poison-record']],
  ['a commit by another member', s => [attempt(s, start(s), 10), s.start('other').commit(9)], ['risk retried-then-committed']],
  ['a last attempt that may have succeeded', s => attempt(s, start(s), 9).commit(15), ['hint retried-then-committed']],
  ['ten attempts in another library', s => attempt(s, start(s, 'librdkafka'), 10).commit(15), ['hint retried-then-committed']],
  ['three attempts', s => attempt(s, start(s), 3).commit(15), []],
  [
    'three attempts and a seek over the record',
    s => attempt(s, start(s), 3).fetch(6, records).commit(15),
    ['risk retried-then-committed'],
  ],
  [
    'three attempts each at two adjacent records',
    s => attempt(s, attempt(s, start(s), 3), 3, 6).commit(16),
    ['hint retried-then-committed'],
  ],
  ['a crash loop that was fixed', s => [s.repeat(10, 0, () => attempt(s, start(s), 1).close()), start(s).commit(15)], []],
  ['a replay of committed records', s => attempt(s, start(s), 10, 0).commit(15), []],
  [
    'redeliveries after rebalances',
    s => {
      const consumer = start(s)
      s.repeat(10, 1_000, () => attempt(s, consumer.resume(5), 1))
      consumer.commit(15)
    },
    [],
  ],
  [
    'a commit in a transaction',
    s => {
      const consumer = attempt(s, start(s), 10)
      s.pass(2_000)
      consumer.fetch(15)
      s.start('producer').connection.ask(txnOffsetCommit, 3, { groupId: 'billing' })()
    },
    ['risk retried-then-committed'],
  ],
])('%s', (_, play, expected) => {
  const s = staged()
  play(s)
  expect(levelsOf(s)).toEqual(expected)
})

it.each([
  ['orders.DLT', 0, false],
  ['orders-retry-1000', 0, false],
  ['dead-letters', 0, false],
  ['orders-unshipped', 0, false],
  ['invoices', 0, true],
  ['refunds.DLT', 0, true],
  ['orders.DLT', 60_000, true],
])('a record produced to %s %i ms after the last attempt leaves a finding: %s', (topic, delayMs, isReported) => {
  const s = staged()
  attempt(s, start(s), 10).commit(6)
  s.pass(delayMs)
  produceTo(s.connect('producer-1', java), topic)
  expect(levelsOf(s)).toEqual(isReported ? ['risk retried-then-committed'] : [])
})

it('keeps each dropped record, newest first, and ignores an earlier dead-letter record', () => {
  const s = staged()
  produceTo(s.connect('producer-1', java), 'orders.DLT')
  const consumer = start(s)
  for (const offset of [5, 40])
    attempt(s, consumer, 10, offset)
      .fetch(offset + 1, records)
      .commit(offset + 10)
  s.pass(120_000)
  const [finding] = findAll(s)
  expect(finding).toMatchObject({
    sentence: 'billing tried a record of orders about 10 times, then committed past it.',
    about: { records: [{ offset: 40 }, { offset: 5 }] },
  })
  expect(finding?.closed).toBeUndefined()
})

it('does not blame the records of another partition that were in the same polls', () => {
  const s = staged()
  const consumer = start(s)
  const at = (partition: number) => Object.assign(consumer, { partition })
  s.repeat(10, 500, () => [0, 1].map(it => at(it).fetch(5, records).fetch(6)))
  at(0).fetch(5, records).commit(6)
  at(1).commit(6)
  expect(findAll(s)).toMatchObject([{ about: { records: [{ partition: 1, offset: 5 }] } }])
})
