import { topicName } from '../../contract/calls/common.ts'
import type { DeadLetterOrigin, DeadLetterFormat } from '../../contract/views/dead-letters.ts'
import type { LogHeader } from '../../formats/log-record.ts'

/** The parsed error headers of a dead-letter record. They are untrusted input. */
export interface DeadLetter {
  readonly writer: DeadLetterFormat
  readonly origin: DeadLetterOrigin
  /** Spring's retry topics add no origin to a record that has one, even if an application passed it on from another record. */
  readonly mayInheritOrigin: boolean
  /** The consumer group or connector. */
  readonly reader: string | null
  readonly exception: string
  readonly message: string
  readonly trace: string | null
  /** Further details to display. */
  facts(): (readonly [name: string, text: string])[]
  /** Whether a header describes the failure, as opposed to being an application header. */
  readonly isErrorHeader: (name: string) => boolean
}

/** Added to a replayed record. Its value identifies the dead-letter record. */
export const replayHeader = 'brokerbench.dead-letter'

/** The value of `replayHeader`. */
export const replayHeaderValue = (topic: string, id: string): string => `${topic}:${id}`

/** Returns the dead-letter record that a record was replayed from, if it was. */
export function parseReplayHeader(headers: readonly LogHeader[]): { readonly topic: string; readonly id: string } | undefined {
  const header = headers.findLast(({ name }) => name === replayHeader)
  const [, topic, id] = ((header?.value?.length ?? 0) < 300 && /^([^:]+):(.+)$/.exec(textOf(header) ?? '')) || []
  return topic === undefined || id === undefined ? undefined : { topic, id }
}

/** The header names that one framework uses. Where several are listed, the first one present is used. */
interface HeaderFormat extends OriginHeaders {
  readonly writer: DeadLetterFormat
  /** Whether numbers are encoded as big-endian bytes rather than decimal digits. */
  readonly isBinary: boolean
  readonly exception: readonly string[]
  readonly message: readonly string[]
  readonly trace: readonly string[]
  readonly facts: Readonly<Record<string, string>>
  readonly errorHeaders: RegExp
}

/** `prefix` is `kafka_dlt-` for the recoverer, and `kafka_` for retry topics. Key deserialization errors have their own headers. */
function spring(prefix: string): HeaderFormat {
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

const springRetryTopics = spring('kafka_')

const headerFormats: readonly HeaderFormat[] = [
  spring('kafka_dlt-'),
  springRetryTopics,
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

const byTopicHeader = new Map(headerFormats.map(format => [`${format.origin}topic`, format]))
const nameCharsMax = 300

/** Returns undefined if the record has no error headers. If it failed several times, the exception is that of the last failure. */
export function parseDeadLetter(headers: readonly LogHeader[]): DeadLetter | undefined {
  if (!headers.some(({ name }) => byTopicHeader.has(name))) return undefined
  const hops = findHops(headers, byTopicHeader)
  const format = (hops.at(-1) as Hop<HeaderFormat>).names
  const hasRetryHeaders = headers.some(({ name }) => name === 'retry_topic-attempts')
  const originAt = format.writer === 'Spring' ? findOriginHop(hops, hasRetryHeaders) : hops.length - 1
  const originHop = hops[originAt] as Hop<HeaderFormat>
  const last = (names: readonly string[]) =>
    textOf(names.map(name => headers.findLast(header => header.name === name)).find(header => header !== undefined))
  return {
    writer: format.writer,
    origin: originOf(originHop),
    mayInheritOrigin: format === springRetryTopics,
    reader: textOf(originHop.reader)?.slice(0, nameCharsMax) ?? null,
    exception: last(format.exception) ?? '',
    message: last(format.message) ?? '',
    trace: last(format.trace),
    facts: () => listDetails(headers, format, hops, originAt),
    isErrorHeader: name => name === replayHeader || format.errorHeaders.test(name),
  }
}

function originOf({ names, topic, partition, offset }: Hop<HeaderFormat>): DeadLetterOrigin {
  const number = (header: LogHeader | undefined, bytes: number) => (names.isBinary ? bigEndian(header, bytes) : digits(header))
  return { topic: topicName.safeParse(textOf(topic)).data ?? null, partition: number(partition, 4), offset: number(offset, 8) }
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

function listDetails(
  headers: readonly LogHeader[],
  format: HeaderFormat,
  hops: readonly Hop<HeaderFormat>[],
  originAt: number,
): [string, string][] {
  const topics = hops.map(hop => textOf(hop.topic) ?? '')
  const all = (name: string) => headers.filter(header => header.name === name).map(header => textOf(header) ?? '')
  const facts: [string, string][] = [
    ['Earlier failures', topics.slice(0, originAt).join(', ')],
    ['Then failed in', topics.slice(originAt + 1).join(', ')],
    ['Failed part', headers.some(({ name }) => /^kafka_(dlt-)?key-exception-/.test(name)) ? 'The key' : ''],
    ...Object.entries(format.facts).map(([title, name]): [string, string] => [title, all(name).at(-1) ?? '']),
  ]
  return facts.filter(([, text]) => text !== '').map(([name, text]) => [name, text.slice(0, nameCharsMax)])
}

/** The names of the headers that identify where a record failed. */
interface OriginHeaders {
  /** The prefix of the `topic`, `partition` and `offset` headers. */
  readonly origin: string
  /** The headers that name the consumer group or connector. The first one present is used. */
  readonly reader: readonly string[]
}

/** One failure of a record. Each failure adds its headers to those that the record already has. */
interface Hop<Names> {
  readonly names: Names
  readonly topic: LogHeader
  readonly partition: LogHeader | undefined
  readonly offset: LogHeader | undefined
  readonly reader: LogHeader | undefined
}

/** Returns the failures recorded in the headers, oldest first. */
function findHops<Names extends OriginHeaders>(
  headers: readonly LogHeader[],
  byTopicHeader: ReadonlyMap<string, Names>,
): Hop<Names>[] {
  const sections: Section<Names>[] = []
  for (const header of headers) {
    const names = byTopicHeader.get(header.name)
    if (names !== undefined) sections.push({ names, topic: header, following: [] })
    else sections.at(-1)?.following.push(header)
  }
  const byName = new Map<string, ReadonlyMap<Section<Names>, LogHeader | undefined>>()
  const headerOf = (section: Section<Names>, name: string) => {
    if (!byName.has(name)) byName.set(name, assignHeaders(headers, sections, name))
    return byName.get(name)?.get(section)
  }
  return sections.map(section => ({
    names: section.names,
    topic: section.topic,
    partition: headerOf(section, `${section.names.origin}partition`),
    offset: headerOf(section, `${section.names.origin}offset`),
    reader: section.names.reader.map(name => headerOf(section, name)).find(header => header !== undefined),
  }))
}

interface Section<Names> {
  readonly names: Names
  readonly topic: LogHeader
  /** The headers between this topic header and the next. */
  readonly following: LogHeader[]
}

/**
 * Some clients group headers by name, so the nth header belongs to the nth failure regardless of its position. If the counts differ, for
 * example because Spring didn't know the group, headers are assigned by position.
 */
function assignHeaders<Names extends OriginHeaders>(
  headers: readonly LogHeader[],
  sections: readonly Section<Names>[],
  name: string,
) {
  const isNamed = (header: LogHeader) => header.name === name
  const named = headers.filter(isNamed)
  const owners = sections.filter(({ names }) => name.startsWith(names.origin) || names.reader.includes(name))
  const isPaired = named.length === owners.length
  return new Map(owners.map((section, index) => [section, isPaired ? named[index] : section.following.findLast(isNamed)]))
}

const utf8 = new TextDecoder()
const textOf = (header: LogHeader | undefined): string | null => (header?.value ? utf8.decode(header.value) : null)

/**
 * Returns the index of the hop to which a record is replayed: the last, unless that was in a retry topic of an earlier one. Other
 * hops may be about another record, because applications pass headers on from the records they consume to those they produce.
 */
function findOriginHop(hops: readonly Hop<OriginHeaders>[], hasRetryHeaders: boolean): number {
  const named = hops.map(hop => ({ topic: textOf(hop.topic) ?? '', group: textOf(hop.reader) }))
  return named.findIndex((main, index) => {
    for (let later = index + 1; later < named.length; later++)
      if (!isRetryOf(named[later] as NamedHop, main, hasRetryHeaders)) return false
    return true
  })
}

interface NamedHop {
  readonly topic: string
  readonly group: string | null
}

/** Spring appends the same suffix to the topic and to the group. It is `-retry…` or `-dlt`, unless another is configured. */
function isRetryOf(hop: NamedHop, main: NamedHop, hasRetryHeaders: boolean): boolean {
  const suffix = main.topic !== '' && hop.topic.startsWith(main.topic) ? hop.topic.slice(main.topic.length) : ''
  if (/^[-._](retry|dlt|dlq)([-._\d]|$)/i.test(suffix)) return true
  return hasRetryHeaders && suffix !== '' && main.group !== null && hop.group === main.group + suffix
}
