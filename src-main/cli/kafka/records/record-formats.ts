import { UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { type ParsedArguments, text, repeatableOption } from '../../shell/options.ts'
import { commandProperties } from '../../shell/properties.ts'
import { defaultFormat, type PrintRecord } from './record-format.ts'
import { decodeGroupRecord } from '../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { decodeTransactionRecord } from '../../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import { recordJson } from './record-json.ts'

/** The options with which console consumers choose how records are printed. */
export const formatOptions = {
  'formatter-property': repeatableOption(
    'NAME=VALUE',
    'print.key, print.timestamp, print.partition, print.offset, print.delivery, print.epoch, print.headers, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer',
  ),
  property: repeatableOption('NAME=VALUE', 'the name of --formatter-property before Kafka 4.2'),
  'formatter-config': text('FILE', 'a file with such properties'),
  formatter: text('CLASS', "one of Kafka's formatters, such as those of internal topics"),
  'key-deserializer': text('CLASS', 'StringDeserializer, LongDeserializer, …'),
  'value-deserializer': text('CLASS', 'like --key-deserializer, for values'),
}

/** Returns the function that prints each record. `given` holds the values of `formatOptions` from the command line. */
export function selectFormat(given: ParsedArguments<typeof formatOptions>['given'], io: CommandIo): PrintRecord {
  const properties = new Map(
    commandProperties(io, given['formatter-config'], [...given.property, ...given['formatter-property']]),
  )
  for (const part of ['key', 'value'] as const) {
    const deserializer = given[`${part}-deserializer`]
    if (deserializer !== undefined) properties.set(`${part}.deserializer`, deserializer)
  }
  return recordFormatOf(given.formatter, properties)
}

/** Finds a formatter by the name of Kafka's class, with or without its package. */
export function recordFormatOf(className: string | undefined, properties: ReadonlyMap<string, string>): PrintRecord {
  const name = className?.split(/[.$]/).at(-1) ?? 'DefaultMessageFormatter'
  if (name === 'DefaultMessageFormatter' || name === 'LoggingMessageFormatter') return defaultFormat(properties)
  if (name === 'NoOpMessageFormatter') return () => {}
  const internalFormat = Object.hasOwn(internalFormats, name) ? internalFormats[name] : undefined
  if (internalFormat !== undefined) return internalFormat
  throw new UsageFailure(
    `--formatter ${className} is a Java class: only DefaultMessageFormatter, NoOpMessageFormatter and ${Object.keys(internalFormats).join(', ')} are supported`,
  )
}

interface InternalRecord {
  readonly key: unknown
  readonly value: unknown
}

/** In internal topics, a key starts with the record type, and a value with its version. */
const readLeadingInt16 = (bytes: Uint8Array): number => Buffer.from(bytes).readInt16BE(0)

/** Creates a formatter that prints a line of JSON for each record whose type is one of `types`, and skips the other records. */
const createJsonFormatter =
  (types: readonly number[], decode: (key: Uint8Array, value: Uint8Array | null) => InternalRecord | undefined): PrintRecord =>
  ({ key, value }, output) => {
    if (key === null || key.length < 2 || !types.includes(readLeadingInt16(key))) return
    const record = decode(key, value)
    if (record === undefined) return
    const valueJson = value === null ? 'null' : `{"version":${readLeadingInt16(value)},"data":${recordJson(record.value)}}`
    output.addText(`{"key":{"type":${readLeadingInt16(key)},"data":${recordJson(record.key)}},"value":${valueJson}}\n`)
  }

/**
 * Kafka's formatters for its internal topics, by class name. In `__consumer_offsets`, the record types 0 and 1 are offset commits, and 2
 * is group metadata. In `__transaction_state`, 0 is the state of a transaction.
 */
const internalFormats: Readonly<Record<string, PrintRecord>> = {
  OffsetsMessageFormatter: createJsonFormatter([0, 1], decodeGroupRecord),
  GroupMetadataMessageFormatter: createJsonFormatter([2], decodeGroupRecord),
  TransactionLogMessageFormatter: createJsonFormatter([0], decodeTransactionRecord),
}
