import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { javaDouble } from '../../shell/java-compat.ts'
import type { OutputBuffer } from '../../shell/output-buffer.ts'

export interface PrintedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Share consumers do not print it. */
  readonly leaderEpoch: number | undefined
  /** Only records of share groups have one. */
  readonly deliveryCount?: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly timestampMs: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  headers(): ReturnType<RecordCursor['headers']>
  /** A cursor at this record, with the positions of its parts in the batch. Missing if the batch is not printed in order. */
  readonly cursor?: RecordCursor
}

export type PrintRecord = (record: PrintedRecord, output: OutputBuffer) => void

/** Formats records like Kafka's DefaultMessageFormatter, with the same properties. Without a deserializer, bytes are printed as is. */
export function defaultFormat(properties: ReadonlyMap<string, string>): PrintRecord {
  const isOn = (name: string) => {
    const isOnByDefault = name === 'print.value'
    return (properties.get(name)?.trim().toLowerCase() ?? String(isOnByDefault)) === 'true'
  }
  const readBytes = (name: string, fallback: string) => Buffer.from(properties.get(name) ?? fallback)
  const keySeparator = readBytes('key.separator', '\t')
  const lineSeparator = readBytes('line.separator', '\n')
  const headersSeparator = readBytes('headers.separator', ',')
  const nullLiteral = readBytes('null.literal', 'null')
  const createPartPrinter = (partName: 'key' | 'value' | 'headers') => {
    const deserializer = findDeserializer(properties.get(`${partName}.deserializer`))
    return (part: Uint8Array | null, output: OutputBuffer) =>
      output.add(part === null ? nullLiteral : (deserializer?.(part) ?? part))
  }
  const addKey = createPartPrinter('key')
  const addValue = createPartPrinter('value')
  const addHeader = createPartPrinter('headers')

  const columns: PrintRecord[] = []
  const addColumnIf = (name: string, print: PrintRecord) => isOn(name) && columns.push(print)
  addColumnIf('print.timestamp', (it, output) => output.addText(`${it.timestampType}:${it.timestampMs}`))
  addColumnIf('print.partition', (it, output) => output.addText(`Partition:${it.partition}`))
  addColumnIf('print.offset', (it, output) => output.addText(`Offset:${it.offset}`))
  addColumnIf('print.delivery', (it, output) => output.addText(`Delivery:${it.deliveryCount ?? 'NOT_PRESENT'}`))
  addColumnIf('print.epoch', (it, output) => output.addText(`Epoch:${it.leaderEpoch ?? 'NOT_PRESENT'}`))
  addColumnIf('print.headers', (it, output) => {
    const headers = it.headers()
    if (headers.length === 0) output.addText('NO_HEADERS')
    for (const [index, { key, value }] of headers.entries()) {
      if (index > 0) output.add(headersSeparator)
      output.addText(`${key}:`)
      addHeader(value, output)
    }
  })
  addColumnIf('print.key', (it, output) => addKey(it.key, output))
  addColumnIf('print.value', (it, output) => addValue(it.value, output))
  const printColumns: PrintRecord = (record, output) => {
    for (const [index, print] of columns.entries()) {
      print(record, output)
      output.add(index === columns.length - 1 ? lineSeparator : keySeparator)
    }
  }
  const isPlain =
    ['timestamp', 'partition', 'offset', 'delivery', 'epoch', 'headers'].every(name => !isOn(`print.${name}`)) &&
    ['key', 'value'].every(part => findDeserializer(properties.get(`${part}.deserializer`)) === undefined)
  const prints = { printsKey: isOn('print.key'), printsValue: isOn('print.value') }
  return isPlain ? plainFormat({ ...prints, keySeparator, lineSeparator, nullLiteral }, printColumns) : printColumns
}

/** Converts a key, value or header to the text that Kafka would print. */
type Deserializer = (bytes: Uint8Array) => Uint8Array

const toDataView = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

const numberDeserializer =
  (name: string, length: number, read: (data: DataView) => number | bigint): Deserializer =>
  bytes => {
    if (bytes.length !== length) throw new CommandFailure(`Size of data received by ${name} is not ${length}`)
    return Buffer.from(String(read(toDataView(bytes))))
  }

/** Undefined stands for a deserializer whose output is the bytes themselves. */
const deserializers: Readonly<Record<string, Deserializer | undefined>> = {
  ByteArrayDeserializer: undefined,
  BytesDeserializer: undefined,
  ByteBufferDeserializer: undefined,
  StringDeserializer: undefined,
  IntegerDeserializer: numberDeserializer('IntegerDeserializer', 4, data => data.getInt32(0)),
  LongDeserializer: numberDeserializer('LongDeserializer', 8, data => data.getBigInt64(0)),
  ShortDeserializer: numberDeserializer('ShortDeserializer', 2, data => data.getInt16(0)),
  FloatDeserializer: bytes => Buffer.from(javaDouble(toDataView(bytes).getFloat32(0))),
  DoubleDeserializer: bytes => Buffer.from(javaDouble(toDataView(bytes).getFloat64(0))),
  BooleanDeserializer: bytes => Buffer.from(String(bytes[0] === 1)),
  VoidDeserializer: () => Buffer.from('null'),
  UUIDDeserializer: undefined,
}

/** Finds a deserializer by the name of Kafka's class, with or without its package. */
function findDeserializer(className: string | undefined): Deserializer | undefined {
  if (className === undefined) return undefined
  const name = className.split('.').at(-1) ?? ''
  if (Object.hasOwn(deserializers, name)) return deserializers[name]
  // The message names a few of the deserializers as examples.
  throw new UsageFailure(
    `the deserializer ${className} is a Java class: ${Object.keys(deserializers).slice(3, 8).join(', ')} and similar ones are supported; \`browse\` decodes by schema`,
  )
}

interface PlainFormat {
  readonly printsKey: boolean
  readonly printsValue: boolean
  readonly keySeparator: Uint8Array
  readonly lineSeparator: Uint8Array
  readonly nullLiteral: Uint8Array
}

/** The smallest size of a record: length, attributes, two deltas, two lengths and the number of headers. */
const recordBytesMin = 7

/**
 * Prints keys and values unchanged, which is the most common case. It only copies bytes and creates no object per record.
 * `printColumns` prints records that come without their batch.
 */
function plainFormat(
  { printsKey, printsValue, keySeparator, lineSeparator, nullLiteral }: PlainFormat,
  printColumns: PrintRecord,
): PrintRecord {
  if (!printsKey && !printsValue) return () => {}
  // The most bytes that are printed for a record in addition to its key and value.
  const extraBytesPerRecord = keySeparator.length + lineSeparator.length + 2 * nullLiteral.length
  let openCursor: RecordCursor | undefined
  /** Copies a whole batch into the output buffer, so that `addFromSource` can then take keys and values from there by position. */
  const openBatch = (cursor: RecordCursor, output: OutputBuffer): void => {
    // Limit the number of records that the broker claims to what can fit into the batch.
    const count = Math.min(cursor.recordCount, Math.floor(cursor.bytes.length / recordBytesMin))
    output.openSource(cursor.bytes, count * extraBytesPerRecord)
    openCursor = cursor
  }
  // A negative length stands for null.
  const addPart = (at: number, length: number, output: OutputBuffer): void => {
    if (length < 0) output.add(nullLiteral)
    else output.addFromSource(at, length)
  }
  return (record, output) => {
    const { cursor } = record
    if (cursor === undefined) return printColumns(record, output)
    if (cursor !== openCursor) openBatch(cursor, output)
    if (printsKey) {
      addPart(cursor.keyAt, cursor.keyLength, output)
      output.add(printsValue ? keySeparator : lineSeparator)
    }
    if (!printsValue) return
    addPart(cursor.valueAt, cursor.valueLength, output)
    output.add(lineSeparator)
  }
}
