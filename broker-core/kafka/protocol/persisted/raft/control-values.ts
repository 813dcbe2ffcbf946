import { Reader } from '../../../base/bytes/reader.ts'
import { Writer } from '../../../base/bytes/writer.ts'
import { type Message, messageLayout } from '../../message.ts'

/**
 * Encodes the value of a KRaft control record, such as a LeaderChangeMessage. Its version is its first field, so no version prefix is
 * written. The record's key, which holds its type, is encoded in records/control-records.ts.
 */
export function encodeControlValue<T extends { readonly version: number }>(schema: Message<T>, value: T): Uint8Array {
  const writer = new Writer()
  messageLayout(schema, value.version).write(writer, value)
  return writer.finishBytes()
}

/**
 * Decodes the value of a KRaft control record. An unknown version is read as the newest known one, because newer versions only add
 * tagged fields. Throws WireFormatError for malformed bytes.
 */
export function decodeControlValue<T extends { readonly version: number }>(schema: Message<T>, bytes: Uint8Array): T {
  const version = new Reader(bytes).int16()
  const newestKnownVersion = schema.versions[1]
  return messageLayout(schema, Math.min(version, newestKnownVersion)).read(new Reader(bytes))
}
