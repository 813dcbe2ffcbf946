import { type DecoderName, findDecoderInfo } from '../../../contract/decoders.ts'
import { describeEnvelope, type Envelope } from '../../../contract/envelope.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import type { PartClass } from '../../../formats/decoders/topic-format/usual-format.ts'
import type { LogRecord } from '../../../formats/log-record.ts'

export type WrittenBytes = Pick<LogRecord, 'key' | 'value' | 'headers'>

/** Adds to the class of a key or value what is needed to write another one like it: its envelope, or its binary format. */
export interface PartFormat {
  readonly class: PartClass['kind']
  /** `text` includes JSON. */
  readonly kind: 'envelope' | 'text' | 'binary'
  /** Equal for parts that the same deserializer can read. */
  readonly signature: string
  /** Completes "the value is…". */
  readonly label: string
  readonly decoder: DecoderName
  readonly envelope?: Envelope
  /** Why it does not match the schema of its envelope. */
  readonly problem?: string | undefined
}

const textFormats = /^(?:json|xml|text|utf-|windows-|iso-)/

/** The record must have been prepared. Undefined for null and empty parts, which fit every format. */
export function describePart(decoding: Decoding, part: 'key' | 'value', record: WrittenBytes): PartFormat | undefined {
  const bytes = record[part]
  if (bytes === null || bytes.length === 0) return undefined
  const { decoder, envelope, failure, misfit } = decoding.whole(part, bytes, record)
  const partClass = decoding.classify(part, bytes, record).kind
  const describe = (kind: PartFormat['kind'], label: string, signature: string = kind) => ({
    class: partClass,
    kind,
    signature,
    label,
    decoder,
  })
  if (envelope !== undefined)
    return { ...describe('envelope', describeEnvelope(envelope), toSignature(envelope)), envelope, problem: failure ?? misfit }
  if (partClass === 'json') return describe('text', 'plain JSON')
  if (partClass === 'unknown') return describe('binary', 'encoded with an unavailable schema', partClass)
  if (textFormats.test(decoder)) return describe('text', 'plain text')
  const title = decoder === 'hex' || failure !== null ? undefined : findDecoderInfo(decoder)?.title
  return describe('binary', title === undefined ? 'binary data' : `binary (${title})`, decoder)
}

/** The kind of id is left out, because a prefix does not always reveal it. */
function toSignature({ framing, id, format, messageNaming }: Envelope): string {
  const frame = framing === 'confluent' || framing === 'apicurio' ? `prefix ${id?.sizeBytes ?? 4}` : framing
  return `${frame} ${format} ${messageNaming?.endsWith('name') === true}`
}

/** Returns the first part of the most frequent format. */
export function findMostFrequent(formats: readonly PartFormat[]): PartFormat | undefined {
  const signatures = [...new Set(formats.map(it => it.signature))]
  const groups = signatures.map(signature => formats.filter(it => it.signature === signature))
  const [largest] = groups.sort((a, b) => b.length - a.length)
  return largest?.[0]
}
