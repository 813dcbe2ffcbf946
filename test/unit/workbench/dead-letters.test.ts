import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { traceCauses } from '../../../src-main/contract/text/stack-trace.ts'
import { generalMessage } from '../../../src-main/workbench/dead-letters/letter-cause.ts'
import { letterOf } from '../../../src-main/workbench/dead-letters/letter-headers.ts'
import { SentJournal } from '../../../src-main/workbench/dead-letters/sent-journal.ts'
import { newestRanges } from '../../../src-main/workbench/dead-letters/topic-records.ts'
import {
  bytesOf,
  expectedReadings,
  failingOrder,
  letterTopics,
  readingOf,
  recordedLetters,
  springLetters,
} from '../../helpers/recorded-letters.ts'

describe('headers', () => {
  const recorded = recordedLetters()

  it.each(letterTopics)('reads the recorded letter of %s', topic => {
    expect(readingOf(recorded[topic])).toEqual(expectedReadings[topic])
  })

  it('takes an ordinary record for no letter', () => expect(letterOf(failingOrder.headers)).toBeUndefined())

  it('reads offsets beyond 32 bits', () => {
    const [letter] = springLetters([{ topic: 'a', partition: 258, offset: 2 ** 40 + 200 }])
    expect(readingOf(letter)?.origin).toEqual({ topic: 'a', partition: 258, offset: 2 ** 40 + 200 })
  })

  it('leaves the headers of an earlier writer to the record', () => {
    const both = { ...failingOrder, headers: [...recorded.spring.headers, ...recorded.connect.headers] }
    expect(readingOf(both)).toMatchObject({ writer: 'Kafka Connect', kept: expect.arrayContaining(['kafka_dlt-original-topic']) })
  })

  it('knows nothing of an origin that is no topic, negative or too short', () => {
    const values = { topic: bytesOf('../x'), partition: Uint8Array.of(255, 255, 255, 255), offset: Uint8Array.of(1) }
    const headers = Object.entries(values).map(([name, value]) => ({ name: `kafka_dlt-original-${name}`, value }))
    expect(letterOf(headers)?.origin).toEqual({ topic: null, partition: null, offset: null })
  })

  it('splits a trace into its causes, with their frames', () => {
    const causes = traceCauses(letterOf(recorded.spring.headers)?.trace ?? '')
    expect(causes.slice(1).map(({ message, frames }) => [message, frames[0]?.split('(')[0]])).toEqual([
      ['Cannot charge', 'at shop.Billing.charge'],
      ['No customer for order 4711', 'at shop.Billing.charge'],
    ])
  })
})

it.each([
  ['No order 6f1c2a34-aaaa-4bbb-8ccc-abcdefabcdef in shop', 'No order … in shop'],
  ['Timeout after 5000 ms at 2026-01-02T10:00:00.5Z.', 'Timeout after … ms at ….'],
  ['Unknown user ann@example.com', 'Unknown user …'],
  ['For input string: "abc"', 'For input string: "…"'],
  ['Unrecognized field "colour"\n at [Source: x; line: 1]', 'Unrecognized field "colour"'],
])('takes what varies out of %j', (message, general) => expect(generalMessage(message)).toBe(general))

it('gives long partitions the share that short ones do not need', () => {
  const partitions = [1_000, 2, 500].map((endOffset, partition) => ({ partition, startOffset: 0, endOffset }))
  expect(newestRanges(partitions, 100).map(({ partition, from }) => [partition, from])).toEqual([
    [1, 0],
    [2, 451],
    [0, 951],
  ])
})

describe('the journal', () => {
  function newFolder(): string {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    return folder
  }
  const entry = (state: 'sent' | 'perhaps' | 'unsent', letters: string) => ({
    state,
    atMs: 1,
    to: 'orders',
    letters: letters.split(''),
  })
  const statesIn = (path: string, ids: string) => ids.split('').map(id => new SentJournal(path).stateOf(id))

  it('keeps what is in doubt after a torn line, and never doubts what was sent', () => {
    const path = join(newFolder(), 'topic')
    for (const one of [entry('perhaps', 'abc'), entry('sent', 'a'), entry('unsent', 'c')]) new SentJournal(path).add(one)
    appendFileSync(path, '\n{"version":1,"state":"sent","atMs":1,"to":"orders","letters":["b"')
    new SentJournal(path).add(entry('perhaps', 'ad'))
    expect(statesIn(path, 'abcd')).toEqual(['sent', 'perhaps', undefined, 'perhaps'])
  })

  it('forgets the oldest letters and topics', () => {
    const [folder, limits] = [newFolder(), { letters: 2, fileBytes: 200, topics: 2 }]
    const path = join(folder, 'topic')
    for (const id of 'abcdefghij') new SentJournal(path, limits).add(entry('sent', id))
    expect(statSync(path).size).toBeLessThan(300)
    expect(statesIn(path, 'aij')).toEqual([undefined, 'sent', 'sent'])
    for (const name of ['second', 'third']) new SentJournal(join(folder, name), limits).add(entry('sent', 'a'))
    expect(readdirSync(folder)).toHaveLength(2)
  })

  it('refuses a newer format, and says if it cannot write', () => {
    const path = join(newFolder(), 'topic')
    writeFileSync(path, '\n{"version":2}')
    expect(() => new SentJournal(path)).toThrow('written by a newer version')
    expect(() => new SentJournal(join(path, 'below')).add(entry('perhaps', 'a'))).toThrow('cannot note which letters are sent')
  })
})
