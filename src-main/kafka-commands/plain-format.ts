import type { RecordCursor } from '../../broker-core/kafka/records/record-reader.ts'
import type { OutputBuffer } from './output-buffer.ts'
import type { PrintRecord } from './record-format.ts'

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
 * `general` prints records that come without their batch.
 */
export function plainFormat(
  { printsKey, printsValue, keySeparator, lineSeparator, nullLiteral }: PlainFormat,
  general: PrintRecord,
): PrintRecord {
  if (!printsKey && !printsValue) return () => {}
  const betweenBytes = keySeparator.length + lineSeparator.length + 2 * nullLiteral.length
  let opened: RecordCursor | undefined
  const open = (cursor: RecordCursor, output: OutputBuffer): void => {
    // Limit the number of records that the broker claims to what can fit into the batch.
    const count = Math.min(cursor.recordCount, Math.floor(cursor.bytes.length / recordBytesMin))
    output.openSource(cursor.bytes, count * betweenBytes)
    opened = cursor
  }
  const addPart = (at: number, length: number, output: OutputBuffer): void => {
    if (length < 0) output.add(nullLiteral)
    else output.addFromSource(at, length)
  }
  return (record, output) => {
    const { cursor } = record
    if (cursor === undefined) return general(record, output)
    if (cursor !== opened) open(cursor, output)
    if (printsKey) {
      addPart(cursor.keyAt, cursor.keyLength, output)
      output.add(printsValue ? keySeparator : lineSeparator)
    }
    if (!printsValue) return
    addPart(cursor.valueAt, cursor.valueLength, output)
    output.add(lineSeparator)
  }
}
