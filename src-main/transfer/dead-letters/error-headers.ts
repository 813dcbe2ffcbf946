// Parses the headers that frameworks such as Spring or Kafka Connect add to a record when they move it to a dead-letter topic.
// A record can fail several times, for example in `orders` and then in `orders-retry`. Each failure is called a hop, and adds its own
// topic, partition and offset headers. The origin is the hop to whose topic the record is replayed: `orders` in this example.
import { topicName } from '../../contract/calls/common.ts'
import type { DeadLetterOrigin, DeadLetterFormat } from '../../contract/views/dead-letters.ts'
import type { LogHeader } from '../../formats/log-record.ts'

/** The parsed error headers of a dead-letter record. They are untrusted input. */
export interface DeadLetter {
  /** The framework that added the headers. */
  readonly writer: DeadLetterFormat
  readonly origin: DeadLetterOrigin
  /**
   * True for Spring's retry topics, where `origin` may describe another record. They keep origin headers that a record already has,
   * even those that an application has copied from a record it consumed.
   */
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
const replayHeaderBytesLimit = 300

/** The value of `replayHeader`. */
export const replayHeaderValue = (topic: string, id: string): string => `${topic}:${id}`

/** Returns the dead-letter record that a record was replayed from, if it was. */
export function parseReplayHeader(headers: readonly LogHeader[]): { readonly topic: string; readonly id: string } | undefined {
  const header = headers.findLast(({ name }) => name === replayHeader)
  if ((header?.value?.length ?? 0) >= replayHeaderBytesLimit) return undefined
  const [, topic, id] = /^([^:]+):(.+)$/.exec(readText(header) ?? '') ?? []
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
  /** Further headers to display, by their title. */
  readonly facts: Readonly<Record<string, string>>
  /** Matches the names of all headers that the framework adds. */
  readonly errorHeaders: RegExp
}

/** `prefix` is `kafka_dlt-` for Spring's DeadLetterPublishingRecoverer, and `kafka_` for its retry topics. */
function createSpringFormat(prefix: string): HeaderFormat {
  // Errors in deserializing the key have their own headers.
  const listExceptionHeaders = (...suffixes: string[]) =>
    suffixes.flatMap(suffix => [`${prefix}exception-${suffix}`, `${prefix}key-exception-${suffix}`])
  return {
    writer: 'Spring',
    origin: `${prefix}original-`,
    isBinary: true,
    reader: [`${prefix}original-consumer-group`, 'kafka_dlt-original-consumer-group'],
    exception: listExceptionHeaders('cause-fqcn', 'fqcn'),
    message: listExceptionHeaders('message'),
    trace: listExceptionHeaders('stacktrace'),
    facts: {},
    errorHeaders: /^(kafka_(dlt-|original-|exception-|key-exception-|deliveryAttempt$)|retry_topic-|springDeserializerException)/,
  }
}

const springRetryTopics = createSpringFormat('kafka_')

const headerFormats: readonly HeaderFormat[] = [
  createSpringFormat('kafka_dlt-'),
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

/** A format is recognized by the name of its topic header, such as `kafka_dlt-original-topic`. */
const byTopicHeader = new Map(headerFormats.map(format => [`${format.origin}topic`, format]))
const nameCharsMax = 300

/** Returns undefined if the record has no error headers. If it failed several times, the exception is that of the last failure. */
export function parseDeadLetter(headers: readonly LogHeader[]): DeadLetter | undefined {
  if (!headers.some(({ name }) => byTopicHeader.has(name))) return undefined
  const hops = findHops(headers, byTopicHeader)
  const format = (hops.at(-1) as Hop<HeaderFormat>).names
  const hasRetryHeaders = headers.some(({ name }) => name === 'retry_topic-attempts')
  const originIndex = format.writer === 'Spring' ? findOriginHop(hops, hasRetryHeaders) : hops.length - 1
  const originHop = hops[originIndex] as Hop<HeaderFormat>
  // Reads the last header with the first of these names that is present.
  const readLastHeader = (names: readonly string[]) =>
    readText(names.map(name => headers.findLast(header => header.name === name)).find(header => header !== undefined))
  return {
    writer: format.writer,
    origin: parseOrigin(originHop),
    mayInheritOrigin: format === springRetryTopics,
    reader: readText(originHop.reader)?.slice(0, nameCharsMax) ?? null,
    exception: readLastHeader(format.exception) ?? '',
    message: readLastHeader(format.message) ?? '',
    trace: readLastHeader(format.trace),
    facts: () => listDetails(headers, format, hops, originIndex),
    isErrorHeader: name => name === replayHeader || format.errorHeaders.test(name),
  }
}

function parseOrigin({ names, topic, partition, offset }: Hop<HeaderFormat>): DeadLetterOrigin {
  const parseNumber = (header: LogHeader | undefined, bytes: number) =>
    names.isBinary ? parseBigEndian(header, bytes) : parseDigits(header)
  return {
    topic: topicName.safeParse(readText(topic)).data ?? null,
    partition: parseNumber(partition, 4),
    offset: parseNumber(offset, 8),
  }
}

/** Returns null unless the header is a non-negative integer of exactly this many bytes. */
function parseBigEndian(header: LogHeader | undefined, bytes: number): number | null {
  if (header?.value?.length !== bytes || (header.value[0] ?? 0) > 127) return null
  const number = header.value.reduce((sum, byte) => sum * 256 + byte, 0)
  return Number.isSafeInteger(number) ? number : null
}

function parseDigits(header: LogHeader | undefined): number | null {
  const text = readText(header) ?? ''
  return /^\d{1,15}$/.test(text) ? Number(text) : null
}

function listDetails(
  headers: readonly LogHeader[],
  format: HeaderFormat,
  hops: readonly Hop<HeaderFormat>[],
  originIndex: number,
): [string, string][] {
  const topics = hops.map(hop => readText(hop.topic) ?? '')
  const readAll = (name: string) => headers.filter(header => header.name === name).map(header => readText(header) ?? '')
  const facts: [string, string][] = [
    ['Earlier failures', topics.slice(0, originIndex).join(', ')],
    ['Then failed in', topics.slice(originIndex + 1).join(', ')],
    ['Failed part', headers.some(({ name }) => /^kafka_(dlt-)?key-exception-/.test(name)) ? 'The key' : ''],
    ...Object.entries(format.facts).map(([title, name]): [string, string] => [title, readAll(name).at(-1) ?? '']),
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
  /** The header names of the framework that recorded this failure. */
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
  // Each topic header starts a section, which becomes one hop.
  const sections: Section<Names>[] = []
  for (const header of headers) {
    const names = byTopicHeader.get(header.name)
    if (names !== undefined) sections.push({ names, topic: header, following: [] })
    else sections.at(-1)?.following.push(header)
  }
  // Caches the result of `assignHeaders` for each header name.
  const assignmentsByName = new Map<string, ReadonlyMap<Section<Names>, LogHeader | undefined>>()
  const findHeader = (section: Section<Names>, name: string) => {
    if (!assignmentsByName.has(name)) assignmentsByName.set(name, assignHeaders(headers, sections, name))
    return assignmentsByName.get(name)?.get(section)
  }
  return sections.map(section => ({
    names: section.names,
    topic: section.topic,
    partition: findHeader(section, `${section.names.origin}partition`),
    offset: findHeader(section, `${section.names.origin}offset`),
    reader: section.names.reader.map(name => findHeader(section, name)).find(header => header !== undefined),
  }))
}

interface Section<Names> {
  readonly names: Names
  readonly topic: LogHeader
  /** The headers between this topic header and the next. */
  readonly following: LogHeader[]
}

/**
 * Decides which header called `name` belongs to which section. If there are as many such headers as sections that use the name, the
 * nth header goes to the nth section, because some clients reorder headers by name. Otherwise, for example if Spring didn't know the
 * group of one failure, each section gets the last such header that it contains.
 */
function assignHeaders<Names extends OriginHeaders>(
  headers: readonly LogHeader[],
  sections: readonly Section<Names>[],
  name: string,
) {
  const isNamed = (header: LogHeader) => header.name === name
  const namedHeaders = headers.filter(isNamed)
  const owners = sections.filter(({ names }) => name.startsWith(names.origin) || names.reader.includes(name))
  const isPaired = namedHeaders.length === owners.length
  return new Map(owners.map((section, index) => [section, isPaired ? namedHeaders[index] : section.following.findLast(isNamed)]))
}

const utf8 = new TextDecoder()
const readText = (header: LogHeader | undefined): string | null => (header?.value ? utf8.decode(header.value) : null)

/**
 * Returns the index of the origin: the first hop after which the record failed only in that hop's retry topics, if at all. Earlier
 * hops may be about another record, because applications pass headers on from the records they consume to those they produce.
 */
function findOriginHop(hops: readonly Hop<OriginHeaders>[], hasRetryHeaders: boolean): number {
  const namedHops = hops.map(hop => ({ topic: readText(hop.topic) ?? '', group: readText(hop.reader) }))
  return namedHops.findIndex((main, index) => {
    for (let later = index + 1; later < namedHops.length; later++)
      if (!isRetryOf(namedHops[later] as NamedHop, main, hasRetryHeaders)) return false
    return true
  })
}

interface NamedHop {
  readonly topic: string
  readonly group: string | null
}

/** Matches suffixes such as `-retry`, `-retry-1000`, `.DLT` and `_dlq`. */
const usualRetrySuffix = /^[-._](retry|dlt|dlq)([-._\d]|$)/i

/** Whether `hop` was in a retry topic of `main`. A custom suffix is recognized because Spring appends it to both topic and group. */
function isRetryOf(hop: NamedHop, main: NamedHop, hasRetryHeaders: boolean): boolean {
  const suffix = main.topic !== '' && hop.topic.startsWith(main.topic) ? hop.topic.slice(main.topic.length) : ''
  if (usualRetrySuffix.test(suffix)) return true
  return hasRetryHeaders && suffix !== '' && main.group !== null && hop.group === main.group + suffix
}
