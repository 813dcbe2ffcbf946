import { expect, it } from 'vitest'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { levelsOf, type Stage, staged, topics } from './client-stage.ts'

const tenRecords = batch(10)

it.each<[string, number, number, (consumer: FakeConsumer) => unknown, string]>([
  ['kafkajs, whose handler throws', 5, 200, consumer => consumer.fetch(5, tenRecords), 'problem'],
  ['a library that prefetches', 5, 200, consumer => consumer.fetch(5, tenRecords).fetch(15), 'problem'],
  ['the same before its first commit', -1, 200, consumer => consumer.fetch(5, tenRecords).fetch(15), 'problem'],
  ['an application that reloads the topic', -1, 5_000, consumer => consumer.fetch(5, tenRecords).fetch(15), 'risk'],
])('the level of 300 redeliveries without a restart to %s', (_, committed, pauseMs, retry, level) => {
  const s = staged()
  const consumer = s.start().join().resume(committed)
  s.repeat(300, pauseMs, () => [retry(consumer), consumer.beat()])
  expect(levelsOf(s)).toEqual([`${level} poison-record`])
})

const startGroup = (s: Stage, groupId: string, offset: number) => s.start('app', 'librdkafka', groupId).resume(offset)
const listStuck = (s: Stage) =>
  doctorFindings(s.traffic.activity('all'), topics)
    .map(it => `${it.level} ${it.groups.join()}: ${it.sentence}`)
    .sort()

it.each([5, 8].flatMap(offset => ['in turn', 'at once', 'after each crash'].map(how => [offset, how] as const)))(
  'gives a finding each to two groups with one client id, which retry offsets %i and 5 %s',
  (offset, how) => {
    const s = staged()
    const start = () => [startGroup(s, 'audit', offset), startGroup(s, 'billing', 5)] as const
    let consumers = start()
    s.repeat(150, 400, () => {
      const [audit, billing] = consumers
      if (how === 'at once') for (const respond of [audit.ask(offset), billing.ask(5)]) respond([tenRecords])
      else for (const consumer of consumers) consumer.fetch(consumer === audit ? offset : 5, tenRecords)
      if (how !== 'after each crash') return
      for (const consumer of consumers) consumer.close()
      consumers = start()
    })
    expect(listStuck(s)).toEqual([
      `problem audit: audit keeps retrying orders-0 @ ${offset}.`,
      'problem billing: billing keeps retrying orders-0 @ 5.',
    ])
  },
)

it('blames the group that keeps crashing, not an idle one with the same client id and offset', () => {
  const s = staged()
  const idle = startGroup(s, 'audit', 5)
  s.repeat(20, 2_000, () => [idle.fetch(15), startGroup(s, 'billing', 5).fetch(5, tenRecords).close()])
  expect(listStuck(s)).toEqual(['problem billing: billing keeps retrying orders-0 @ 5.'])
})

it.each([
  [5, 'orders-0 @ 5', { kind: 'skip', group: 'billing', topic: 'orders', partition: 0, offset: 5 }],
  [9, 'the records from orders-0 @ 5', undefined],
])('with an odd record at offset %i, the headline names %s', (offset, retried, action) => {
  const s = staged()
  s.repeat(20, 2_000, () => startGroup(s, 'billing', 5).fetch(5, tenRecords).close())
  const at = () => ({ offset, what: 'is odd', sentence: '', fix: '', isCandidate: true })
  const findings = doctorFindings(s.traffic.activity('all'), topics, { oddRecords: { at } })
  expect(findings.find(it => it.id === 'poison-record')?.sentence).toBe(`app keeps retrying ${retried}.`)
  expect(findings.find(it => it.id === 'poison-record')?.action).toEqual(action)
})

it('says that it cannot tell which of two groups at one offset is retrying', () => {
  const s = staged()
  startGroup(s, 'audit', 5)
  const consumer = startGroup(s, 'billing', 5)
  s.repeat(4, 300, () => consumer.fetch(5, tenRecords))
  expect(doctorFindings(s.traffic.activity('all'), topics)).toMatchObject([
    { evidence: expect.stringContaining('may instead belong to') },
  ])
})

const listOpen = (s: Stage) => doctorFindings(s.traffic.activity('all'), topics).filter(it => it.closed === undefined)

it('keeps a slow crash loop open, without calling it harmless, until any member commits past the record', () => {
  const s = staged()
  s.repeat(4, 120_000, () => s.start().resume(5).fetch(5, tenRecords).close())
  expect(listOpen(s).map(it => [it.id, it.caveat])).toEqual([['poison-record', undefined]])
  s.start('fixed').resume(5).fetch(5, tenRecords).commit(6)
  expect(listOpen(s)).toEqual([])
})

it('closes the retry loop of a consumer that never commits once it has moved on', () => {
  const s = staged()
  const consumer = s.start().resume(-1)
  s.repeat(4, 300, () => consumer.fetch(5, tenRecords))
  s.pass(60_000)
  expect(listOpen(s)).toHaveLength(1)
  consumer.fetch(15)
  expect(listOpen(s)).toEqual([])
})
