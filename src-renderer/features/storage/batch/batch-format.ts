import type { BatchDetail, BatchView, BytesField } from '../../../../src-main/contract/views/storage.ts'
import { crcText } from '../../../common/records/bytes-text.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { batchTexts } from './batch-texts.ts'
import { texts } from '../texts.ts'

const words = batchTexts.batch

export type BatchKind = keyof typeof texts.segment.kinds

export function batchKind({ header, problem, outcome }: BatchView): BatchKind {
  if (header === null || problem !== undefined) return 'damaged'
  if (header.isControl) return 'control'
  if (outcome === 'aborted') return 'aborted'
  return header.isTransactional ? 'transactional' : 'data'
}

export const formatCodec = (codec: string): string => (codec === 'none' ? words.notCompressed : codec)

/** Formats the codec and compression ratio (uncompressed size divided by compressed size), for example `lz4 3.1×`. */
export function formatCompressionRatio({ codec, sizeBytes, uncompressedBytes }: BatchDetail, headerBytes: number): string {
  if (codec === 'none') return words.notCompressed
  if (uncompressedBytes === null) return codec
  return words.ratio(codec, (uncompressedBytes / Math.max(1, sizeBytes - headerBytes)).toFixed(1))
}

/** Formats a batch header field for display. */
export function formatHeaderField(batch: BatchDetail, { name, value }: BytesField, timeText: (ms: number) => string): string {
  if (value === null) return ''
  if (name === 'crc') return crcText(value)
  if (name === 'attributes') {
    const flags = batch.flags.map(flag => words.flags[flag])
    // "Not compressed" is only shown if there is nothing else to show.
    const showsCodec = batch.codec !== 'none' || flags.length === 0
    return (showsCodec ? [formatCodec(batch.codec), ...flags] : flags).join(', ')
  }
  if (name === 'baseTimestamp' || name === 'maxTimestamp') return timeText(value)
  // Without idempotence, the producer id, the producer epoch and the base sequence are -1.
  if (value === -1 && /^(producer|baseSequence)/.test(name)) return words.none
  return formatCount(value)
}
