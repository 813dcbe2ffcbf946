// Fast paths for scans: most records have the same envelope as an earlier one, or are plain text, so their format need not be detected.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { FormatHint } from '../../contract/views/records.ts'
import { openBrace } from '../json/json-bytes.ts'
import type { LogHeader, RecordContext } from '../log-record.ts'
import { decodeCompact, decodeFormatted, decodePreview } from './decode.ts'
import { DecodeError, type Decoder, type SharedDecoding } from './decoder.ts'
import type { PartReader } from './decoding.ts'
import type { KnownEnvelope, KnownEnvelopes } from './schemas/known-envelopes.ts'
import { isUtf8Range } from './text.ts'
import type { SampledFormat } from './topic-format/topic-format.ts'

/** Tells the format of a key or value from what `prepare` has learned, without detecting it again. */
export interface PartShortcuts {
  findEnvelope(bytes: Uint8Array, headers: readonly LogHeader[]): KnownEnvelope | undefined
  /** Takes the range of the part of the record at the cursor. Throws CorruptRecords. */
  findEnvelopeInBatch(cursor: RecordCursor, from: number, to: number): KnownEnvelope | undefined
  /** True only for text that `prepare` could learn nothing from. Throws CorruptRecords. */
  isTextInBatch(cursor: RecordCursor, from: number, to: number): boolean
}

export const noShortcuts: PartShortcuts = {
  findEnvelope: () => undefined,
  findEnvelopeInBatch: () => undefined,
  isTextInBatch: () => false,
}

/** `isDetected` is false if the user has chosen a decoder, or the schema folder has one for the topic. */
export function createShortcuts(envelopes: KnownEnvelopes, format: SampledFormat, isDetected: () => boolean): PartShortcuts {
  let batch: { readonly bytes: Uint8Array; readonly view: DataView; readonly isDetected: boolean } | undefined
  return {
    findEnvelope: (bytes, headers) => envelopes.find(bytes, headers),
    findEnvelopeInBatch: (cursor, from, to) => envelopes.findInBatch(cursor, from, to),
    isTextInBatch(cursor, from, to) {
      const { bytes } = cursor
      if (batch?.bytes !== bytes)
        batch = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), isDetected: isDetected() }
      if (!batch.isDetected || !format.ignoresText(to - from) || envelopes.hasHeaders(cursor)) return false
      return bytes[from] === openBrace ? isUtf8Range(batch.view, bytes, from, to) : isPrintable(bytes, from, to)
    },
  }
}

function isPrintable(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if ((bytes[at] as number) < 0x20 || (bytes[at] as number) > 0x7e) return false
  return true
}

/** Turns the shortcuts off while the bytes are wrapped in something else. */
export const unlessWrapped = (shortcuts: PartShortcuts, isWrapped: () => boolean): PartShortcuts => ({
  findEnvelope: (bytes, headers) => (isWrapped() ? undefined : shortcuts.findEnvelope(bytes, headers)),
  findEnvelopeInBatch: (cursor, from, to) => (isWrapped() ? undefined : shortcuts.findEnvelopeInBatch(cursor, from, to)),
  isTextInBatch: (cursor, from, to) => !isWrapped() && shortcuts.isTextInBatch(cursor, from, to),
})

/** Returns how to read all values with this one's envelope. Undefined if there is no such way, or if the value is malformed. */
export function tryToShare(decoder: Decoder | undefined, bytes: Uint8Array): SharedDecoding | undefined {
  try {
    return decoder?.share?.(bytes)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/** A row shows only the start of larger values, and detects their format anew. */
const sharedPreviewBytesMax = 2_048
const noHeaders: readonly LogHeader[] = []

/** Decodes the text of values in known envelopes without resolving their framing, schema and message again. */
export function withEnvelopes(
  reader: PartReader,
  envelopes: KnownEnvelopes,
  isDetected: boolean,
  findHint: () => FormatHint | undefined,
): PartReader {
  const find = (bytes: Uint8Array, context: RecordContext | undefined) => envelopes.find(bytes, context?.headers ?? noHeaders)
  // If a value of a number's size doesn't match its schema, it is shown as that number.
  const findDecoder = (bytes: Uint8Array, context: RecordContext | undefined) =>
    bytes.length === 8 || bytes.length === 16 ? undefined : find(bytes, context)?.decoder
  return {
    ...reader,
    isBinary: (bytes, context) => find(bytes, context) !== undefined || reader.isBinary(bytes, context),
    isUnreadable(bytes, context) {
      const hasKnownDecoder = bytes.length <= sharedPreviewBytesMax && findDecoder(bytes, context) !== undefined
      return !hasKnownDecoder && reader.isUnreadable(bytes, context)
    },
    compact(bytes, context) {
      const decoder = findDecoder(bytes, context)
      return decoder === undefined ? reader.compact(bytes, context) : decodeCompact(bytes, decoder)
    },
    text(bytes, context) {
      const decoder = findDecoder(bytes, context)
      return decoder === undefined ? reader.text(bytes, context) : decodeFormatted(bytes, decoder)
    },
    preview(bytes, context) {
      const decoder = bytes.length > sharedPreviewBytesMax ? undefined : findDecoder(bytes, context)
      if (decoder === undefined) return reader.preview(bytes, context)
      const preview = decodePreview(bytes, isDetected ? 'auto' : decoder, [decoder])
      const hint = findHint()
      return hint === undefined ? preview : { ...preview, hint }
    },
  }
}
