import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { openRecords, type RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { framingOf, headerFraming } from '../../formats/decoders/schemas/framings.ts'
import type { SchemaKey } from '../../formats/decoders/schemas/schema-keys.ts'
import { isUnreadable } from './partition-slice.ts'

/** For the keys or the values of a topic. Beyond it, further schemas are not noted: binary data can look like any number of ids. */
const schemasMax = 5_000

/** The schemas that the keys or the values of one topic name. */
export class NamedSchemas {
  readonly subject: string
  readonly #part: 'key' | 'value'
  readonly #hasGlobalIds: boolean
  readonly #found = new Map<SchemaKey, { readonly name: string; records: number }>()
  #last: { readonly id: number; readonly found: { records: number } } | undefined

  constructor(topic: string, part: 'key' | 'value', hasGlobalIds: boolean) {
    this.subject = `${topic}-${part}`
    this.#part = part
    this.#hasGlobalIds = hasGlobalIds
  }

  get isFull(): boolean {
    return this.#found.size >= schemasMax
  }

  /** The most frequent first, with what users call them. */
  all(): (readonly [SchemaKey, name: string])[] {
    return [...this.#found].sort(([, a], [, b]) => b.records - a.records).map(([key, { name }]) => [key, name])
  }

  /** Runs for every record, so it allocates nothing while the id stays the same. */
  addBytes(bytes: Uint8Array, at: number, length: number): void {
    if (length < 5 || bytes[at] !== 0) return
    const id = getUint32(bytes, at + 1)
    if (id === this.#last?.id) this.#last.found.records += 1
    else if (id > 0 || this.#hasGlobalIds) {
      const found = this.#add(framingOf(bytes.subarray(at, at + length), this.subject, this.#hasGlobalIds))
      this.#last = found === undefined || id === 0 ? undefined : { id, found }
    }
  }

  addHeaders(cursor: RecordCursor): void {
    const headers = cursor.headers().map(({ key, value }) => ({ name: key, value }))
    this.#add(headerFraming(this.#part, headers, this.subject, this.#hasGlobalIds))
  }

  #add(framing: { readonly schema: SchemaKey; readonly name: string } | undefined) {
    if (framing === undefined) return undefined
    if (!this.#found.has(framing.schema) && !this.isFull) this.#found.set(framing.schema, { name: framing.name, records: 0 })
    const found = this.#found.get(framing.schema)
    if (found !== undefined) found.records += 1
    return found
  }
}

/** Notes the schemas that the records of a batch name. What cannot be read names none. */
export function addNamedSchemas(
  batch: Uint8Array,
  [keys, values]: readonly [NamedSchemas, NamedSchemas],
  compression: Compression,
) {
  try {
    const cursor = openRecords(batch, 0, compression)
    const { bytes } = cursor
    let mayNameInHeaders: boolean | undefined
    while (cursor.next()) {
      keys.addBytes(bytes, cursor.keyAt, cursor.keyLength)
      values.addBytes(bytes, cursor.valueAt, cursor.valueLength)
      if (cursor.headerCount === 0 || !(mayNameInHeaders ??= hasSchemaHeaderName(bytes))) continue
      keys.addHeaders(cursor)
      values.addHeaders(cursor)
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error
  }
}

/** Searching a whole batch is much faster than decoding the headers of each record. */
function hasSchemaHeaderName({ buffer, byteOffset, length }: Uint8Array): boolean {
  const bytes = Buffer.from(buffer, byteOffset, length)
  return bytes.includes('_schema_id') || bytes.includes('apicurio.')
}
