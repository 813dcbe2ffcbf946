import { Reader } from '../base/bytes/reader.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { Writer } from '../base/bytes/writer.ts'
import type { StructCodec } from './schema/struct.ts'
import type { Layout } from './schema/wire.ts'

/**
 * The schema of a versioned Kafka message that is neither a request nor a response. Such a message is stored in a log, like an offset
 * commit, or embedded in a byte field, like a consumer's subscription.
 */
export interface Message<T> {
  readonly name: string
  /** The number that identifies the type of the message, if it has one. */
  readonly key?: number
  /** The lowest and the highest supported version. */
  readonly versions: readonly [min: number, max: number]
  /** The first version with compact lengths and tagged fields (KIP-482). */
  readonly flexibleSince: number
  readonly body: StructCodec<T>
}

export type MessageOf<M> = M extends { readonly body: StructCodec<infer T> } ? T : never

/** Returns its argument unchanged. It only exists so that TypeScript infers `T` from the fields of `body`. */
export function message<T>(definition: Message<T>): Message<T> {
  return definition
}

/** Returns the reader and writer for one version. Throws WireFormatError for a version that the schema does not have. */
export function messageLayout<T>(definition: Message<T>, version: number): Layout<T> {
  if (version < definition.versions[0] || version > definition.versions[1])
    throw new WireFormatError(`${definition.name} has no version ${version}`)
  return definition.body.layout({ version, flexible: version >= definition.flexibleSince })
}

/** Encodes the version as an int16, followed by the message, as in coordinator records, control records and the consumer protocol. */
export function encodeVersioned<T>(definition: Message<T>, version: number, value: T): Uint8Array {
  const writer = new Writer()
  writer.int16(version)
  messageLayout(definition, version).write(writer, value)
  return writer.finishBytes()
}

/**
 * Reads what `encodeVersioned` wrote, and ignores bytes after it. A version newer than the schema is read as the newest known
 * one, because newer versions of these messages only add fields at the end. Throws WireFormatError.
 */
export function decodeVersioned<T>(definition: Message<T>, bytes: Uint8Array): T {
  const reader = new Reader(bytes)
  const storedVersion = reader.int16()
  const newestKnownVersion = definition.versions[1]
  return messageLayout(definition, Math.min(storedVersion, newestKnownVersion)).read(reader)
}
