// Parses the headers that frameworks such as Spring or Kafka Connect add to a record when they move it to a dead-letter topic.
// A record can fail several times, for example in `orders` and then in `orders-retry`. Each failure is called a hop, and adds its own
// topic, partition and offset headers. The origin is the hop to whose topic the record is replayed: `orders` in this example.
import { topicName } from '../../contract/calls/common.ts'
import type { CustomHeaders, DeadLetterOrigin, DeadLetterFormat } from '../../contract/views/dead-letters.ts'
import type { LogHeader, LogRecord } from '../../formats/log-record.ts'
import { findHops, findSpringOriginHop, type Hop, type HopHeaderNames, readHeaderText } from './failure-hops.ts'

/** The parsed error headers of a dead-letter record. They are untrusted input. */
export interface DeadLetter {
  /** The framework that added the headers. */
  readonly writer: DeadLetterFormat
  readonly origin: DeadLetterOrigin
  /**
   * Whether `origin` may describe another record. This happens with Spring's retry topics, where Spring keeps any origin headers that a
   * record already has. An application may have copied those headers from a record that it consumed.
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

/** A replay adds this header to the record that it produces. Its value identifies the dead-letter record. */
export const replayHeader = 'brokerbench.dead-letter'
const replayHeaderBytesLimit = 300

/** The value of `replayHeader`. */
export const replayHeaderValue = (topic: string, id: string): string => `${topic}:${id}`

/** Returns the dead-letter record that a record was replayed from, if it was. */
export function parseReplayHeader(headers: readonly LogHeader[]): { readonly topic: string; readonly id: string } | undefined {
  const header = headers.findLast(({ name }) => name === replayHeader)
  if ((header?.value?.length ?? 0) >= replayHeaderBytesLimit) return undefined
  const [, topic, id] = /^([^:]+):(.+)$/.exec(readHeaderText(header) ?? '') ?? []
  return topic === undefined || id === undefined ? undefined : { topic, id }
}

/** The header names that one framework uses. Where several are listed, the first one present is used. */
interface HeaderFormat extends HopHeaderNames {
  /** The name of the framework. */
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
    originPrefix: `${prefix}original-`,
    isBinary: true,
    groupOrConnector: [`${prefix}original-consumer-group`, 'kafka_dlt-original-consumer-group'],
    exception: listExceptionHeaders('cause-fqcn', 'fqcn'),
    message: listExceptionHeaders('message'),
    trace: listExceptionHeaders('stacktrace'),
    facts: {},
    errorHeaders: /^(kafka_(dlt-|original-|exception-|key-exception-|deliveryAttempt$)|retry_topic-|springDeserializerException)/,
  }
}

const springRetryTopics = createSpringFormat('kafka_')

/** `prefix` is `dead-letter-` for the failure strategy `dead-letter-queue`, and `delayed-retry-` for `delayed-retry-topic`. */
const createSmallRyeFormat = (prefix: string): HeaderFormat => ({
  writer: 'SmallRye',
  originPrefix: prefix,
  isBinary: false,
  groupOrConnector: [],
  exception: [`${prefix}cause-class-name`, `${prefix}exception-class-name`],
  message: [`${prefix}cause`, `${prefix}reason`],
  trace: [],
  facts: {},
  errorHeaders:
    /^(dead-letter-(topic|partition|offset|reason|cause|(exception|cause)-class-name)$|delayed-retry-|deserialization-failure-)/,
})

const smallRyeRetryTopics = createSmallRyeFormat('delayed-retry-')

const headerFormats: readonly HeaderFormat[] = [
  createSpringFormat('kafka_dlt-'),
  springRetryTopics,
  {
    writer: 'Spring Cloud Stream',
    originPrefix: 'x-original-',
    isBinary: true,
    groupOrConnector: [],
    exception: ['x-exception-fqcn'],
    message: ['x-exception-message'],
    trace: ['x-exception-stacktrace'],
    facts: {},
    errorHeaders: /^x-(original-(topic|partition|offset|timestamp(-type)?)|exception-(fqcn|message|stacktrace))$/,
  },
  {
    writer: 'Kafka Connect',
    originPrefix: '__connect.errors.',
    isBinary: false,
    groupOrConnector: ['__connect.errors.connector.name'],
    exception: ['__connect.errors.exception.class.name'],
    message: ['__connect.errors.exception.message'],
    trace: ['__connect.errors.exception.stacktrace'],
    facts: { Task: '__connect.errors.task.id', Stage: '__connect.errors.stage' },
    errorHeaders: /^__connect\.errors\./,
  },
  {
    writer: 'Kafka Streams',
    originPrefix: '__streams.errors.',
    isBinary: false,
    groupOrConnector: [],
    exception: ['__streams.errors.exception'],
    message: ['__streams.errors.message'],
    trace: ['__streams.errors.stacktrace'],
    facts: {},
    errorHeaders: /^__streams\.errors\./,
  },
  createSmallRyeFormat('dead-letter-'),
  smallRyeRetryTopics,
  {
    writer: 'Share group',
    originPrefix: '__dlq.errors.',
    isBinary: false,
    groupOrConnector: ['__dlq.errors.group'],
    exception: [],
    message: ['__dlq.errors.message'],
    trace: [],
    facts: { Deliveries: '__dlq.errors.delivery.count' },
    errorHeaders: /^__dlq\.errors\./,
  },
]

/** A format is recognized by the name of its topic header, such as `kafka_dlt-original-topic`. */
const formatsByTopicHeader = new Map(headerFormats.map(format => [`${format.originPrefix}topic`, format]))
const displayedCharsMax = 300

/** Returns undefined if the record has no error headers. If it failed several times, the exception is that of the last failure. */
export function parseDeadLetter(headers: readonly LogHeader[], custom?: CustomHeaders): DeadLetter | undefined {
  if (!headers.some(({ name }) => formatsByTopicHeader.has(name))) return custom && parseCustomHeaders(headers, custom)
  const hops = findHops(headers, formatsByTopicHeader)
  // SmallRye puts its headers before the record's own, so its latest failure comes first.
  if (hops[0]?.format.writer === 'SmallRye') hops.reverse()
  const { format } = hops.at(-1) as Hop<HeaderFormat>
  const exceptionHeaders = format.writer === 'SmallRye' ? omitEarlierSmallRyeFailures(headers, format) : headers
  const originIndex = findOriginHop(format, hops, headers)
  const originHop = hops[originIndex] as Hop<HeaderFormat>
  return {
    writer: format.writer,
    origin: parseOrigin(originHop),
    mayInheritOrigin: format === springRetryTopics,
    reader: readHeaderText(originHop.groupOrConnector)?.slice(0, displayedCharsMax) ?? null,
    exception: readLastHeader(exceptionHeaders, format.exception) ?? '',
    message: readLastHeader(exceptionHeaders, format.message) ?? '',
    trace: readLastHeader(headers, format.trace),
    facts: () => listDetails(headers, format, hops, originIndex),
    isErrorHeader: name => name === replayHeader || format.errorHeaders.test(name),
  }
}

/** Returns the index of the last hop that is not in a retry topic. */
function findOriginHop(format: HeaderFormat, hops: readonly Hop<HeaderFormat>[], headers: readonly LogHeader[]): number {
  if (format.writer === 'Spring') return findSpringOriginHop(hops, headers)
  if (format !== smallRyeRetryTopics) return hops.length - 1
  // SmallRye reads a retry topic's delay from the end of its name, as in `orders_retry_10000`. The first hop is never a retry.
  return hops.findLastIndex((hop, index) => index === 0 || !/_\d+$/.test(readHeaderText(hop.topic) ?? ''))
}

function omitEarlierSmallRyeFailures(headers: readonly LogHeader[], { originPrefix }: HeaderFormat): readonly LogHeader[] {
  const [, secondStart] = headers.flatMap(({ name }, index) => (name === `${originPrefix}exception-class-name` ? [index] : []))
  return headers.slice(0, secondStart)
}

/** SmallRye dead-letters a key or value that it could not deserialize as null, and keeps the bytes in a header. */
export function restorePayload({ writer }: DeadLetter, record: LogRecord): LogRecord {
  if (writer !== 'SmallRye') return record
  const read = (suffix: string) =>
    record.headers.findLast(({ name }) => name === `deserialization-failure-${suffix}`)?.value ?? null
  const isKeyFailure = read('key') !== null
  return {
    ...record,
    key: record.key ?? read('key-data') ?? (isKeyFailure ? read('data') : null),
    value: record.value ?? read('value-data') ?? (isKeyFailure ? null : read('data')),
  }
}

/** Stands for the failure of a record that has no known failure headers. */
export const unknownFailure: DeadLetter = {
  writer: 'Unknown',
  origin: { topic: null, partition: null, offset: null },
  mayInheritOrigin: false,
  reader: null,
  exception: '',
  message: '',
  trace: null,
  facts: () => [],
  isErrorHeader: name => name === replayHeader,
}

function parseCustomHeaders(headers: readonly LogHeader[], names: CustomHeaders): DeadLetter | undefined {
  const find = (name: string | null) => headers.findLast(header => header.name === name)
  if (find(names.topic) === undefined && find(names.error) === undefined) return undefined
  const parseNumber = (header: LogHeader | undefined) =>
    parseDigits(header) ?? parseBigEndian(header, 4) ?? parseBigEndian(header, 8)
  const error = readHeaderText(find(names.error)) ?? ''
  return {
    ...unknownFailure,
    writer: 'Custom',
    origin: {
      topic: topicName.safeParse(readHeaderText(find(names.topic))).data ?? null,
      partition: parseNumber(find(names.partition)),
      offset: parseNumber(find(names.offset)),
    },
    message: error,
    trace: error.includes('\n') ? error : null,
    isErrorHeader: name => name === replayHeader || Object.values(names).includes(name),
  }
}

/** Picks the first of the names that is present, and reads the last header with that name. Returns null if no name is present. */
function readLastHeader(headers: readonly LogHeader[], names: readonly string[]): string | null {
  const lastHeaders = names.map(name => headers.findLast(header => header.name === name))
  return readHeaderText(lastHeaders.find(header => header !== undefined))
}

function parseOrigin({ format, topic, partition, offset }: Hop<HeaderFormat>): DeadLetterOrigin {
  const parseNumber = (header: LogHeader | undefined, bytes: number) =>
    format.isBinary ? parseBigEndian(header, bytes) : parseDigits(header)
  return {
    topic: topicName.safeParse(readHeaderText(topic)).data ?? null,
    partition: parseNumber(partition, 4),
    offset: parseNumber(offset, 8),
  }
}

/** Returns null unless the header is a non-negative integer of exactly this many bytes. */
function parseBigEndian(header: LogHeader | undefined, bytes: number): number | null {
  const value = header?.value ?? null
  if (value === null || value.length !== bytes) return null
  const isNegative = (value[0] ?? 0) > 127
  if (isNegative) return null
  const number = value.reduce((sum, byte) => sum * 256 + byte, 0)
  return Number.isSafeInteger(number) ? number : null
}

function parseDigits(header: LogHeader | undefined): number | null {
  const text = readHeaderText(header) ?? ''
  return /^\d{1,15}$/.test(text) ? Number(text) : null
}

/** Returns the title and text of each detail that the headers have, for display. */
function listDetails(
  headers: readonly LogHeader[],
  format: HeaderFormat,
  hops: readonly Hop<HeaderFormat>[],
  originIndex: number,
): [string, string][] {
  const topics = hops.map(hop => readHeaderText(hop.topic) ?? '')
  const facts: [string, string][] = [
    ['Earlier failures', topics.slice(0, originIndex).join(', ')],
    ['Then failed in', topics.slice(originIndex + 1).join(', ')],
    ['Failed part', headers.some(({ name }) => /^kafka_(dlt-)?key-exception-/.test(name)) ? 'The key' : ''],
    ...Object.entries(format.facts).map(([title, name]): [string, string] => [title, readLastHeader(headers, [name]) ?? '']),
  ]
  return facts.filter(([, text]) => text !== '').map(([name, text]) => [name, text.slice(0, displayedCharsMax)])
}
