import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseStackTrace } from '../../../src-main/shared/text/stack-trace.ts'
import type { LogRecord } from '../../../src-main/formats/log-record.ts'
import { normalizeMessage } from '../../../src-main/records/dead-letters/describe-cause.ts'
import { parseDeadLetter, restorePayload } from '../../../src-main/records/dead-letters/error-headers.ts'
import { ReplayJournal } from '../../../src-main/transfer/dead-letters/replay-journal.ts'
import {
  bytesOf,
  expectedReadings,
  failingOrder,
  deadLetterTopics,
  readingOf,
  readRecordedDeadLetters,
  createSpringDeadLetters,
} from '../../helpers/data/recorded-dead-letters.ts'

describe('headers', () => {
  const recorded = readRecordedDeadLetters()

  it.each(deadLetterTopics)('parses the recorded dead-letter record of %s', topic => {
    expect(readingOf(recorded[topic])).toEqual(expectedReadings[topic])
  })

  it('ignores an ordinary record', () => expect(parseDeadLetter(failingOrder.headers)).toBeUndefined())

  it('reads offsets beyond 32 bits', () => {
    const [letter] = createSpringDeadLetters([{ topic: 'a', partition: 258, offset: 2 ** 40 + 200 }])
    expect(readingOf(letter)?.origin).toEqual({ topic: 'a', partition: 258, offset: 2 ** 40 + 200 })
  })

  it('treats the error headers of an earlier framework as application headers', () => {
    const both = { ...failingOrder, headers: [...recorded.spring.headers, ...recorded.connect.headers] }
    expect(readingOf(both)).toMatchObject({ writer: 'Kafka Connect', kept: expect.arrayContaining(['kafka_dlt-original-topic']) })
  })

  it('ignores an origin with an invalid topic, a negative number or too few bytes', () => {
    const values = { topic: bytesOf('../x'), partition: Uint8Array.of(255, 255, 255, 255), offset: Uint8Array.of(1) }
    const headers = Object.entries(values).map(([name, value]) => ({ name: `kafka_dlt-original-${name}`, value }))
    expect(parseDeadLetter(headers)?.origin).toEqual({ topic: null, partition: null, offset: null })
  })

  it('splits a trace into its causes, with their frames', () => {
    const causes = parseStackTrace(parseDeadLetter(recorded.spring.headers)?.trace ?? '')
    expect(causes.slice(1).map(({ message, frames }) => [message, frames[0]?.split('(')[0]])).toEqual([
      ['Cannot charge', 'at shop.Billing.charge'],
      ['No customer for order 4711', 'at shop.Billing.charge'],
    ])
  })
})

describe('a record with several origins', () => {
  /** Each failure is `topic` or `topic group`. Its index is its partition and its offset. */
  function headersOf(prefix: string, failures: readonly string[]) {
    const isBinary = !prefix.startsWith('__')
    const groupHeader = isBinary
      ? 'kafka_dlt-original-consumer-group'
      : `${prefix}${prefix.includes('connect') ? 'connector.name' : 'group'}`
    return failures.flatMap((failure, index) => {
      const [topic = '', group] = failure.split(' ')
      const number = (size: number) => (isBinary ? new Uint8Array(size).with(size - 1, index) : bytesOf(String(index)))
      return [
        { name: `${prefix}topic`, value: bytesOf(topic) },
        { name: `${prefix}partition`, value: number(4) },
        { name: `${prefix}offset`, value: number(8) },
        ...(group === undefined ? [] : [{ name: groupHeader, value: bytesOf(group) }]),
      ]
    })
  }
  const recoverer = 'kafka_dlt-original-'
  const retryTopics = 'kafka_original-'
  const attempts = { name: 'retry_topic-attempts', value: Uint8Array.of(0, 0, 0, 3) }
  const unrelated = ['orders billing', 'invoices accounting']
  const invoices = { topic: 'invoices', partition: 1, offset: 1 }

  it.each([recoverer, retryTopics, 'x-original-', '__connect.errors.', '__streams.errors.', '__dlq.errors.'])(
    'belongs to the last of unrelated topics in %s*, however the headers are ordered',
    prefix => {
      const headers = headersOf(prefix, unrelated)
      const reader = ['x-original-', '__streams.errors.'].includes(prefix) ? null : 'accounting'
      for (const ordered of [headers, headers.toSorted((a, b) => a.name.localeCompare(b.name))])
        expect(parseDeadLetter(ordered)).toMatchObject({ origin: invoices, reader })
    },
  )

  it.each<[string, string[], number]>([
    ['retry topics', ['orders billing', 'orders-retry-1000 billing-retry-1000', 'orders-retry-2000 billing-retry-2000'], 0],
    ['one retry topic', ['orders billing', 'orders-retry billing-retry', 'orders-retry billing-retry'], 0],
    ['retry topics with a custom suffix', ['orders billing', 'orders-again-0 billing-again-0'], 0],
    ['a listener of the dead-letter topic', ['orders billing', 'orders.DLT support'], 0],
    ['retries of a later record', [...unrelated, 'invoices-retry accounting-retry'], 1],
    ['the next topic of a pipeline', ['orders billing', 'orders-enriched shipping'], 1],
    ['another topic of the same group', ['orders shop', 'invoices shop'], 1],
    ['a replay that failed again', ['orders billing', 'orders-retry billing-retry', 'orders billing'], 2],
    ['a last failure without a group', ['orders billing', 'invoices'], 1],
    ['a first failure without a group', ['orders', 'invoices accounting'], 1],
  ])('has the topic, position and group of one failure after %s', (_name, failures, index) => {
    const [topic, reader = null] = failures[index]?.split(' ') ?? []
    const letter = parseDeadLetter([...headersOf(retryTopics, failures), attempts])
    expect(letter).toMatchObject({ origin: { topic, partition: index, offset: index }, reader })
  })

  it('takes neither partition nor group from an earlier failure', () => {
    const headers = [
      ...headersOf('__dlq.errors.', ['orders billing']),
      { name: '__dlq.errors.topic', value: bytesOf('invoices') },
    ]
    expect(parseDeadLetter(headers)).toMatchObject({ origin: { topic: 'invoices', partition: null, offset: null }, reader: null })
    const mixed = [...headersOf(recoverer, ['orders billing']), ...headersOf(retryTopics, ['invoices'])]
    expect(parseDeadLetter(mixed)).toMatchObject({ origin: { topic: 'invoices' }, reader: null })
  })
})

it.each([
  ['No order 6f1c2a34-aaaa-4bbb-8ccc-abcdefabcdef in shop', 'No order … in shop'],
  ['Timeout after 5000 ms at 2026-01-02T10:00:00.5Z.', 'Timeout after … ms at ….'],
  ['Unknown user ann@example.com', 'Unknown user …'],
  ['For input string: "abc"', 'For input string: "…"'],
  ['Unrecognized field "colour"\n at [Source: x; line: 1]', 'Unrecognized field "colour"'],
])('removes the varying parts of %j', (message, general) => expect(normalizeMessage(message)).toBe(general))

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
  const statesIn = (path: string, ids: string) => ids.split('').map(id => new ReplayJournal(path).stateOf(id))

  it('keeps uncertain records after a torn line, and never downgrades a sent one', () => {
    const path = join(newFolder(), 'topic')
    for (const one of [entry('perhaps', 'abc'), entry('sent', 'a'), entry('unsent', 'c')]) new ReplayJournal(path).add(one)
    appendFileSync(path, '\n{"version":1,"state":"sent","atMs":1,"to":"orders","letters":["b"')
    new ReplayJournal(path).add(entry('perhaps', 'ad'))
    expect(statesIn(path, 'abcd')).toEqual(['sent', 'perhaps', undefined, 'perhaps'])
  })

  it('evicts the oldest records and topics', () => {
    const [folder, limits] = [newFolder(), { letters: 2, fileBytes: 200, topics: 2 }]
    const path = join(folder, 'topic')
    for (const id of 'abcdefghij') new ReplayJournal(path, limits).add(entry('sent', id))
    expect(statSync(path).size).toBeLessThan(300)
    expect(statesIn(path, 'aij')).toEqual([undefined, 'sent', 'sent'])
    for (const name of ['second', 'third']) new ReplayJournal(join(folder, name), limits).add(entry('sent', 'a'))
    expect(readdirSync(folder)).toHaveLength(2)
  })

  it('rejects a newer format, and reports a failed write', () => {
    const path = join(newFolder(), 'topic')
    writeFileSync(path, '\n{"version":2}')
    expect(() => new ReplayJournal(path)).toThrow('written by a newer version')
    expect(() => new ReplayJournal(join(path, 'below')).add(entry('perhaps', 'a'))).toThrow('cannot write the replay journal')
  })
})

describe('SmallRye', () => {
  const toHeaders = (prefix: string, texts: Record<string, string>) =>
    Object.entries(texts).map(([name, text]) => ({ name: prefix + name, value: new TextEncoder().encode(text) }))
  const fail = (topic: string, cause: Record<string, string> = {}) =>
    toHeaders('dead-letter-', { 'exception-class-name': 'Outer', reason: topic, ...cause, topic, partition: '1', offset: '7' })

  it('reads the latest failure, which comes first', () => {
    const earlier = fail('carts', { 'cause-class-name': 'Inner', cause: 'empty' })
    expect(parseDeadLetter(earlier)).toMatchObject({ writer: 'SmallRye', exception: 'Inner', message: 'empty' })
    const origin = { topic: 'orders', partition: 1, offset: 7 }
    expect(parseDeadLetter([...fail('orders'), ...earlier])).toMatchObject({ exception: 'Outer', message: 'orders', origin })
  })

  it.each([
    ['orders', ['orders_retry_20000', 'slow_10000', 'orders']],
    ['orders_2026', ['orders_retry_10000', 'orders_2026']],
    ['orders', ['orders_retry_10000', 'orders', 'carts_retry_10000', 'carts']],
  ])('replays to %s after failures in %j, without the state of its retries', (origin, topics) => {
    const failures = topics.flatMap((topic, offset) =>
      toHeaders('delayed-retry-', { 'exception-class-name': 'Outer', reason: topic, topic, partition: '1', offset: `${offset}` }),
    )
    const state = toHeaders('delayed-retry-', { count: '2', 'original-timestamp': '1', 'first-processing-timestamp': '2' })
    const headers = [...failures, ...toHeaders('', { tenant: 'eu' }), ...state]
    const deadLetter = parseDeadLetter(headers)
    expect(deadLetter).toMatchObject({ message: topics[0], origin: { topic: origin, offset: topics.indexOf(origin) } })
    expect(headers.filter(({ name }) => !deadLetter?.isErrorHeader(name))).toMatchObject([{ name: 'tenant' }])
  })

  it('replays the bytes that could not be deserialized, instead of a tombstone', () => {
    const headers = [...fail('orders'), ...toHeaders('deserialization-failure-', { 'value-data': 'bytes' })]
    const deadLetter = parseDeadLetter(headers)
    const record = deadLetter && restorePayload(deadLetter, { key: null, value: null, headers } as unknown as LogRecord)
    expect(record).toMatchObject({ key: null, value: new TextEncoder().encode('bytes') })
    expect(headers.filter(({ name }) => !deadLetter?.isErrorHeader(name))).toEqual([])
  })
})

describe('Python tracebacks', () => {
  const print = (error: string) => `Traceback (most recent call last):\n  File "a.py", line 1, in run\n    handle()\n${error}\n`
  const frame = (text: string, margin: string) => text.trimEnd().replace(/^/gm, margin)
  const group = frame(`Exception Group ${print('ExceptionGroup: tasks (1 sub-exception)')}`, '  | ').replace('|', '+')

  it.each([
    [print("KeyError: 'zip'"), ["KeyError/'zip'"]],
    [print('app.Invalid: 2 errors\nqty\n  missing'), ['app.Invalid/2 errors\nqty\n  missing']],
    [`order 7 failed\n${print('TimeoutError')}`, ['/order 7 failed', 'TimeoutError/']],
    [
      `${print('KeyError: 1')}\nDuring handling of the above exception, another exception occurred:\n\n${print('Failed: no')}`,
      ['Failed/no', 'KeyError/1'],
    ],
    [
      `${group}\n  +-+---- 1 ----\n${frame(print('OSError: no'), '    | ')}\n    +-----\n`,
      ['ExceptionGroup/tasks (1 sub-exception)', 'OSError/no'],
    ],
  ])('lists the exceptions, outermost first: %#', (trace, expected) => {
    expect(parseStackTrace(trace).map(it => `${it.exception}/${it.message}`)).toEqual(expected)
  })
})
