// A key or value (a "part") that cannot be masked is replaced by a placeholder, which is filler of the same length. A placeholder keeps the
// schema id at the start of the part, so that a consumer fails on it as it did on the original. This file decides, for one topic, how many
// bytes are such an id. They must not be private data that only looks like one.
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { DecodingChoice } from '../../formats/decoders/decoding.ts'
import { findSchemaDecoders } from '../../formats/decoders/schemas/find-decoders.ts'
import { measurePrefix } from '../../formats/decoders/schemas/framings.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { createPlaceholder } from './placeholders.ts'

/** Binary data can begin like a schema id by chance. If a topic seems to have more unknown ids than this, they are assumed to be data. */
const unknownSchemaIdsMax = 8
const longBytes = 8

type RecordData = Pick<LogRecord, 'key' | 'value' | 'headers'>

export class PartPlaceholders {
  /** The topic's name and the sources of its schemas. */
  readonly #decodingChoice: DecodingChoice
  /** The prefixes of values that look like schema ids, but for which no schema was found. */
  readonly #unknownSchemaIds = new Set<string>()

  constructor(decodingChoice: DecodingChoice) {
    this.#decodingChoice = decodingChoice
  }

  /** Remembers the value's prefix, if it looks like a schema id. */
  noteValueWithoutSchema(value: Buffer): void {
    // Values of 8 bytes are skipped, because a small long begins with zeros, just like a schema id prefix.
    if (value.length === longBytes) return
    const prefixBytes = this.#measurePrefix(value)
    if (prefixBytes > 0 && this.#unknownSchemaIds.size <= unknownSchemaIdsMax)
      this.#unknownSchemaIds.add(value.toString('hex', 0, prefixBytes))
  }

  /** Returns undefined for a key without a schema, which the caller replaces in another way. */
  create(part: 'key' | 'value', bytes: Buffer, record: RecordData): Uint8Array | undefined {
    const placeholder = this.#createForKnownSchema(part, bytes, record)
    if (placeholder !== undefined) return placeholder
    if (part === 'key') return undefined
    // The value may begin with the id of an unknown schema. The placeholder keeps that prefix, unless it is probably data.
    const mayHaveSchemaId = this.#unknownSchemaIds.size <= unknownSchemaIdsMax
    const prefixBytes = mayHaveSchemaId ? this.#measurePrefix(bytes) : 0
    return createPlaceholder(bytes, prefixBytes)
  }

  /** Returns undefined if no schema is found. */
  #createForKnownSchema(part: 'key' | 'value', bytes: Buffer, record: RecordData): Uint8Array | undefined {
    for (const decoder of findSchemaDecoders(this.#decodingChoice, part, bytes, record))
      try {
        // A decoder that has the schema can tell the part's layout: its format, and the `start` of its data after the schema id.
        const layout = decoder.layout?.(bytes)
        if (layout === undefined) continue
        // The filler for JSON keeps the punctuation, so it fails like the original. For a binary format, fillers are tried until the
        // decoder rejects one.
        const decoderThatMustFail = layout.format === 'json' || layout.format === 'avro-json' ? undefined : decoder
        return createPlaceholder(bytes, layout.start, decoderThatMustFail)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
      }
    return undefined
  }

  /** Returns the size of what looks like a schema registry's prefix (a magic byte and an id), or 0 if there is none. */
  #measurePrefix(bytes: Uint8Array): number {
    return measurePrefix(bytes, this.#decodingChoice.schemas?.hasGlobalIds === true)
  }
}
