import { topicName } from '../../contract/calls/common.ts'
import type { LetterOrigin, LetterWriter } from '../../contract/views/dead-letters.ts'
import type { LogHeader } from '../../formats/log-record.ts'

/** What the headers of a dead letter say. Anybody may have written them. */
export interface Letter {
  readonly writer: LetterWriter
  readonly origin: LetterOrigin
  /** The group, or the connector. */
  readonly reader: string | null
  readonly exception: string
  readonly message: string
  readonly trace: string | null
  /** Whatever else is worth showing. */
  facts(): (readonly [name: string, text: string])[]
  /** Whether a header is about the failure, and not one of the application. */
  readonly isErrorHeader: (name: string) => boolean
}

/** On a record that was sent back. It names its letter. */
export const resentHeader = 'brokerbench.dead-letter'

/** The names of the headers of one writer. Of several names, the first that is there counts. */
interface Dialect {
  readonly writer: LetterWriter
  /** In front of `topic`, `partition` and `offset`. */
  readonly origin: string
  /** Whether numbers are big-endian bytes, and not digits. */
  readonly isBinary: boolean
  readonly reader: readonly string[]
  readonly exception: readonly string[]
  readonly message: readonly string[]
  readonly trace: readonly string[]
  readonly facts: Readonly<Record<string, string>>
  readonly errorHeaders: RegExp
}

/** `prefix` is `kafka_dlt-` for the recoverer, and `kafka_` for retry topics. A key that cannot be read has headers of its own. */
function spring(prefix: string): Dialect {
  const named = (...ends: string[]) => ends.flatMap(end => [`${prefix}exception-${end}`, `${prefix}key-exception-${end}`])
  return {
    writer: 'Spring',
    origin: `${prefix}original-`,
    isBinary: true,
    reader: [`${prefix}original-consumer-group`, 'kafka_dlt-original-consumer-group'],
    exception: named('cause-fqcn', 'fqcn'),
    message: named('message'),
    trace: named('stacktrace'),
    facts: {},
    errorHeaders: /^(kafka_(dlt-|original-|exception-|key-exception-|deliveryAttempt$)|retry_topic-|springDeserializerException)/,
  }
}

const dialects: readonly Dialect[] = [
  spring('kafka_dlt-'),
  spring('kafka_'),
  {
    writer: 'Spring Cloud Stream',
    origin: 'x-original-',
    isBinary: true,
    reader: [],
    exception: ['x-exception-fqcn'],
    message: ['x-exception-message'],
    trace: ['x-exception-stacktrace'],
    facts: {},
    errorHeaders: /^x-(original-(topic|partition|offset|timestamp(-type)?)|exception-(fqcn|message|stacktrace))$/,
  },
  {
    writer: 'Kafka Connect',
    origin: '__connect.errors.',
    isBinary: false,
    reader: ['__connect.errors.connector.name'],
    exception: ['__connect.errors.exception.class.name'],
    message: ['__connect.errors.exception.message'],
    trace: ['__connect.errors.exception.stacktrace'],
    facts: { Task: '__connect.errors.task.id', Stage: '__connect.errors.stage' },
    errorHeaders: /^__connect\.errors\./,
  },
  {
    writer: 'Kafka Streams',
    origin: '__streams.errors.',
    isBinary: false,
    reader: [],
    exception: ['__streams.errors.exception'],
    message: ['__streams.errors.message'],
    trace: ['__streams.errors.stacktrace'],
    facts: {},
    errorHeaders: /^__streams\.errors\./,
  },
  {
    writer: 'Share group',
    origin: '__dlq.errors.',
    isBinary: false,
    reader: ['__dlq.errors.group'],
    exception: [],
    message: ['__dlq.errors.message'],
    trace: [],
    facts: { Deliveries: '__dlq.errors.delivery.count' },
    errorHeaders: /^__dlq\.errors\./,
  },
]

const byTopicHeader = new Map(dialects.map(dialect => [`${dialect.origin}topic`, dialect]))
const utf8 = new TextDecoder()
const textOf = (header: LogHeader | undefined): string | null => (header?.value ? utf8.decode(header.value) : null)
const nameCharsMax = 300

/**
 * Undefined for a record that is no dead letter. If a record has failed several times, it is the letter of the last writer. Spring adds an
 * origin at each hop: the record began at the first, and the exception is that of the last.
 */
export function letterOf(headers: readonly LogHeader[]): Letter | undefined {
  const dialect = byTopicHeader.get(headers.findLast(({ name }) => byTopicHeader.has(name))?.name ?? '')
  if (dialect === undefined) return undefined
  const last = (names: readonly string[]) =>
    textOf(names.map(name => headers.findLast(header => header.name === name)).find(header => header !== undefined))
  return {
    writer: dialect.writer,
    origin: originOf(headers, dialect),
    reader: last(dialect.reader)?.slice(0, nameCharsMax) ?? null,
    exception: last(dialect.exception) ?? '',
    message: last(dialect.message) ?? '',
    trace: last(dialect.trace),
    facts: () => factsOf(headers, dialect),
    isErrorHeader: name => name === resentHeader || dialect.errorHeaders.test(name),
  }
}

function originOf(headers: readonly LogHeader[], { origin, isBinary, writer }: Dialect): LetterOrigin {
  const inOrder = writer === 'Spring' ? headers : headers.toReversed()
  const header = (end: string) => inOrder.find(({ name }) => name === origin + end)
  const number = (end: string, bytes: number) => (isBinary ? bigEndian(header(end), bytes) : digits(header(end)))
  const topic = topicName.safeParse(textOf(header('topic'))).data ?? null
  return { topic, partition: number('partition', 4), offset: number('offset', 8) }
}

function bigEndian(header: LogHeader | undefined, bytes: number): number | null {
  if (header?.value?.length !== bytes || (header.value[0] ?? 0) > 127) return null
  const number = header.value.reduce((sum, byte) => sum * 256 + byte, 0)
  return Number.isSafeInteger(number) ? number : null
}

function digits(header: LogHeader | undefined): number | null {
  const text = textOf(header) ?? ''
  return /^\d{1,15}$/.test(text) ? Number(text) : null
}

function factsOf(headers: readonly LogHeader[], dialect: Dialect): [string, string][] {
  const all = (name: string) => headers.filter(header => header.name === name).map(header => textOf(header) ?? '')
  const facts: [string, string][] = [
    ['Then failed in', all(`${dialect.origin}topic`).slice(1).join(', ')],
    ['Failed part', headers.some(({ name }) => /^kafka_(dlt-)?key-exception-/.test(name)) ? 'The key' : ''],
    ...Object.entries(dialect.facts).map(([title, name]): [string, string] => [title, all(name).at(-1) ?? '']),
    ['Sent back before', all(resentHeader).length > 0 ? 'Yes, and it failed again' : ''],
  ]
  return facts.filter(([, text]) => text !== '').map(([name, text]) => [name, text.slice(0, nameCharsMax)])
}
