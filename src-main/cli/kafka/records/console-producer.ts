// The equivalent of Kafka's `kafka-console-producer.sh`. Each line is a value, optionally preceded by headers and a key.
// Lines are Latin-1 strings with one character per input byte, so that bytes that are not UTF-8 are produced unchanged. `lineOfText`
// converts ordinary text to that form, `textOfLine` converts it back, and `bytesOfLine` returns the original bytes.
import { findClusterReplacedError } from '../../../../broker-core/client/connections/cluster-guard.ts'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { producerProperties } from '../../connection/client-properties.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { inputLines, bytesOfLine, lineOfText, textOfLine } from '../../shell/input-lines.ts'
import { flag, optionalText, text, texts, integer } from '../../shell/options.ts'
import { connectionProperties, commandProperties } from '../../shell/properties.ts'
import { boundedSend, ensureTopic } from './sender.ts'

interface LineRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[]
}

interface LineFormat {
  readonly hasKey: boolean
  readonly hasHeaders: boolean
  readonly ignoresErrors: boolean
  readonly keySeparator: string
  readonly headersDelimiter: string
  readonly headersSeparator: string
  readonly headerKeySeparator: string
  readonly nullMarker: string | undefined
}

/**
 * Returns a function that converts a line into a record for `console-producer`. The properties are those of Kafka's
 * LineMessageReader.
 */
export function lineRecords(properties: ReadonlyMap<string, string>): (line: string, lineNumber: number) => LineRecord {
  const format = readLineFormat(properties)
  return (line, lineNumber) => parseLine(line, lineNumber, format)
}

function readLineFormat(properties: ReadonlyMap<string, string>): LineFormat {
  const isTrue = (name: string) => properties.get(name)?.trim().toLowerCase() === 'true'
  const readText = (name: string, fallback: string) => lineOfText(properties.get(name) ?? fallback)
  const format = {
    hasKey: isTrue('parse.key'),
    hasHeaders: isTrue('parse.headers'),
    ignoresErrors: isTrue('ignore.error'),
    keySeparator: readText('key.separator', '\t'),
    headersDelimiter: readText('headers.delimiter', '\t'),
    headersSeparator: readText('headers.separator', ','),
    headerKeySeparator: readText('headers.key.separator', ':'),
    nullMarker: properties.has('null.marker') ? readText('null.marker', '') : undefined,
  }
  if (format.headersDelimiter === format.headersSeparator)
    throw new CommandFailure('headers.delimiter and headers.separator may not be equal')
  if (format.headersSeparator === format.headerKeySeparator)
    throw new CommandFailure('headers.separator and headers.key.separator may not be equal')
  return format
}

function parseLine(line: string, lineNumber: number, format: LineFormat): LineRecord {
  const { hasKey, hasHeaders, headersDelimiter, keySeparator, nullMarker } = format
  // Returns the text up to the separator. Returns undefined if the part is not enabled, or if it is missing and errors are ignored.
  const readPart = (isEnabled: boolean, from: number, separator: string, name: string): string | undefined => {
    if (!isEnabled) return undefined
    const end = line.indexOf(separator, from)
    if (end >= 0) return line.slice(from, end)
    if (format.ignoresErrors) return undefined
    throw new CommandFailure(`No ${name} found on line number ${lineNumber}: '${textOfLine(line)}'`)
  }
  const headers = readPart(hasHeaders, 0, headersDelimiter, 'headers delimiter')
  const keyStart = headers === undefined ? 0 : headers.length + headersDelimiter.length
  const key = readPart(hasKey, keyStart, keySeparator, 'key separator')
  const value = line.slice(key === undefined ? keyStart : keyStart + key.length + keySeparator.length)
  return {
    key: key === undefined || key === nullMarker ? null : bytesOfLine(key),
    value: value === nullMarker ? null : bytesOfLine(value),
    headers: headers === undefined || headers === nullMarker ? [] : parseHeaders(headers, lineNumber, format),
  }
}

function parseHeaders(text: string, lineNumber: number, format: LineFormat): LineRecord['headers'] {
  const { headersSeparator, headerKeySeparator, nullMarker, ignoresErrors } = format
  // As with Java's `split`, trailing empty strings are dropped.
  const pairs = text.split(headersSeparator)
  while (pairs.length > 1 && pairs.at(-1) === '') pairs.pop()
  return pairs.map(pair => {
    const end = pair.indexOf(headerKeySeparator)
    if (end < 0) {
      if (ignoresErrors) return { key: textOfLine(pair), value: null }
      throw new CommandFailure(`No header key separator found in pair '${textOfLine(pair)}' on line number ${lineNumber}`)
    }
    const key = textOfLine(pair.slice(0, end))
    if (pair.slice(0, end) === nullMarker)
      throw new CommandFailure(`Header keys should not be equal to the null marker '${key}' as they can't be null`)
    const value = pair.slice(end + headerKeySeparator.length)
    return { key, value: value === nullMarker ? null : bytesOfLine(value) }
  })
}

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
const lineReaderClass = /(^|\.)LineMessageReader$/

const options = {
  topic: text('TOPIC', 'the topic to produce to'),
  'reader-property': texts(
    'NAME=VALUE',
    'parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, null.marker, ignore.error',
  ),
  property: texts('NAME=VALUE', 'the name of --reader-property before Kafka 4.2'),
  'reader-config': text('FILE', 'a file with such properties'),
  'command-property': texts('NAME=VALUE', 'a property of a Kafka producer: acks, compression.type, linger.ms, …'),
  'producer-property': texts('NAME=VALUE', 'the name of --command-property before Kafka 4.2'),
  'producer.config': text('FILE', 'the same as --command-config'),
  'compression-codec': optionalText('CODEC', `${codecs.join(', ')}; gzip without a value`),
  'request-required-acks': text('ACKS', 'all, 1 or 0'),
  sync: flag('wait for the acknowledgement of each record before sending the next'),
  'line-reader': text('CLASS', 'only the default, LineMessageReader'),
  'batch-size': integer('BYTES', 'the size at which a batch is sent'),
  'max-partition-memory-bytes': integer('BYTES', 'the same as --batch-size'),
  timeout: integer('MS', 'how long a batch may wait for more records'),
  'max-block-ms': integer('MS', 'how long a record may wait for memory'),
  'max-memory-bytes': integer('BYTES', 'the total size of buffered and in-flight records'),
  'message-send-max-retries': integer('COUNT', 'the maximum number of retries'),
  'metadata-expiry-ms': integer('MS', 'how often metadata is refreshed'),
  'request-timeout-ms': integer('MS', 'the timeout of one request'),
  'retry-backoff-ms': integer('MS', 'the backoff before a retry'),
  'socket-buffer-size': integer('BYTES', 'accepted for compatibility, and ignored'),
}

type Context = CommandContext<typeof options>

export const consoleProducer = command({
  summary: 'Sends each line of standard input as a record.',
  options,
  examples: ['--topic orders --reader-property parse.key=true --reader-property key.separator=:'],
  run,
})

async function run(context: Context): Promise<void> {
  const { given, io } = context
  const { topic } = given
  if (topic === undefined) throw new UsageFailure('Missing required argument "[topic]"')
  if (given['line-reader'] !== undefined && !lineReaderClass.test(given['line-reader']))
    throw new UsageFailure(`--line-reader ${given['line-reader']} is a Java class: only LineMessageReader is supported`)
  const givenProperties = collectProducerProperties(context)
  const { properties, options: connectOptions } = producerProperties(givenProperties, io)
  const toRecord = lineRecords(commandProperties(io, given['reader-config'], [...given.property, ...given['reader-property']]))
  const client = await context.connect({
    topics: [topic],
    properties: connectionProperties(givenProperties),
    options: connectOptions,
  })
  await ensureTopic(client, topic)
  const failureCountByMessage = new Map<string, number>()
  const producer = new KafkaProducer(properties, client)
  const send = boundedSend(producer)
  const clusterReplaced = new AbortController()
  const onDelivery = (error: Error | undefined): void => {
    if (error !== undefined) failureCountByMessage.set(error.message, (failureCountByMessage.get(error.message) ?? 0) + 1)
    // Failures are reported at the end of the input, which may never come. So stop reading if the address now leads to another cluster.
    if (findClusterReplacedError(error) !== undefined) clusterReplaced.abort()
  }
  let lineNumber = 0
  const prompt = async () => (io.isInteractive ? io.write('>') : undefined)
  try {
    await prompt()
    for await (const line of inputLines(io.input, AbortSignal.any([io.signal, clusterReplaced.signal]))) {
      await send({ topic, ...toRecord(line, ++lineNumber) }, onDelivery)
      if (given.sync) await producer.flush()
      await prompt()
    }
  } finally {
    await producer.close()
  }
  const [firstFailure] = failureCountByMessage
  const failedCount = [...failureCountByMessage.values()].reduce((sum, failureCount) => sum + failureCount, 0)
  if (firstFailure !== undefined)
    throw new CommandFailure(`${failedCount} of ${lineNumber} records were not acknowledged: ${firstFailure[0]}`)
}

/** A dedicated option, such as `--batch-size`, takes precedence over the same setting given as a property. */
function collectProducerProperties({ given, io }: Context): ReadonlyMap<string, string> {
  const file = given['command-config'] ?? given['producer.config']
  const properties = new Map(commandProperties(io, file, [...given['producer-property'], ...given['command-property']]))
  const codec = given['compression-codec'] === '' ? 'gzip' : given['compression-codec']
  if (codec !== undefined) properties.set('compression.type', codec)
  if (given['request-required-acks'] !== undefined) properties.set('acks', given['request-required-acks'])
  const numbers = {
    'batch.size': given['max-partition-memory-bytes'] ?? given['batch-size'],
    'linger.ms': given.timeout,
    'max.block.ms': given['max-block-ms'],
    'buffer.memory': given['max-memory-bytes'],
    retries: given['message-send-max-retries'],
    'metadata.max.age.ms': given['metadata-expiry-ms'],
    'request.timeout.ms': given['request-timeout-ms'],
    'retry.backoff.ms': given['retry-backoff-ms'],
  }
  for (const [name, number] of Object.entries(numbers)) if (number !== undefined) properties.set(name, String(number))
  return properties
}
