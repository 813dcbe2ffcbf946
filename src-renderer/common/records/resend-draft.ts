// Builds the draft with which the Produce page sends an existing record again. A key or value always has its exact bytes in the
// draft. If its decoded text can be encoded again, as with Avro shown as JSON, the draft also has that text, as `edited`.
// An envelope describes how a value refers to its schema, for example by a schema id in its first bytes.
import type { Envelope } from '../../../src-main/contract/envelope.ts'
import { hasGlueHeader } from '../../../src-main/contract/decoders.ts'
import { otherEncodings } from '../../../src-main/shared/text/decode-text.ts'
import type { DecodedPart, RecordDetail } from '../../../src-main/contract/views/records.ts'
import { bridge } from '../../bridge/bridge.ts'
import { draftText } from './bytes-text.ts'
import type { RecordId } from './compare-pair.ts'
import type { DecoderChoice, DecoderChoices } from '../decoders/decoder-choice.ts'
import type { DraftText, EditedText, ProduceDraft } from './produce-draft.ts'
import { readRecordBytes } from './read-part.ts'
import type { KeyValueHeaders } from './record-envelope.ts'

/** A decoded key or value, and the decoder that was chosen for it. */
export interface ReadPart {
  readonly part: DecodedPart | null
  readonly choice: DecoderChoice
}

/** Loads all bytes of a record and builds a draft for resending it. */
export async function loadDraft(record: RecordId, detail: RecordDetail, choices: DecoderChoices): Promise<ProduceDraft> {
  // `connect` is the decoder that unwraps Kafka Connect's records.
  if (choices.key === 'connect' || choices.value === 'connect') {
    // What `connect` shows cannot be encoded again, so the record is edited in its underlying format.
    const key = withoutConnect(choices.key)
    const value = withoutConnect(choices.value)
    const underlyingDetail = await bridge.call('records.detail', { ...record, keyDecoder: key, valueDecoder: value })
    return await loadDraft(record, underlyingDetail, { key, value })
  }
  return recordDraft(await readRecordBytes(record, detail), detail, choices)
}

const withoutConnect = (choice: DecoderChoice): DecoderChoice => (choice === 'connect' ? 'auto' : choice)

/** Builds the draft of a whole record. Parts that the user does not edit are sent byte for byte. */
export function recordDraft(
  bytes: KeyValueHeaders,
  detail: Pick<RecordDetail, 'partition' | 'key' | 'value'>,
  choices: DecoderChoices,
): ProduceDraft {
  const draftPart = (name: 'key' | 'value') => resendDraft(bytes[name], { part: detail[name], choice: choices[name] })
  return {
    partition: detail.partition,
    key: draftPart('key'),
    value: draftPart('value'),
    headers: bytes.headers.map(({ name, value }) => ({ name, value: value === null ? null : draftText(value) })),
  }
}

/** A draft for changing a record and sending it again: the exact bytes, and a form that is easier to edit. */
export function resendDraft(bytes: Uint8Array | null, { part, choice }: ReadPart): DraftText | null {
  if (bytes === null) return null
  const exactDraft = draftText(bytes)
  const textOrReason = part === null ? undefined : findEditedText(bytes, part, choice)
  if (typeof textOrReason === 'object') return { ...exactDraft, edited: textOrReason }
  const needsReason = textOrReason !== undefined && exactDraft.encoding === 'base64'
  return needsReason ? { ...exactDraft, whyBytes: textOrReason } : exactDraft
}

/** Whether the bytes start with UTF-16's byte order mark, in either byte order. */
const hasByteOrderMark = ([first, second]: Uint8Array): boolean =>
  (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)

const encodableFormats = ['json', 'msgpack', 'cbor', 'uuid', 'int32', 'int64', 'float32', 'float64', ...otherEncodings] as const

/**
 * Returns the decoded text in an editable form, or the reason why it cannot be encoded again without loss. Undefined if the user already
 * sees the bytes themselves, as text or hex.
 */
function findEditedText(bytes: Uint8Array, part: DecodedPart, choice: DecoderChoice): EditedText | string | undefined {
  const { decoder, text, envelope, encoder } = part
  if (text === null) return 'it could not be decoded'
  if (part.truncated) return 'its text is too long'
  // A chain of decoders is written with `>` between its steps.
  const isDecoderChain = choice.includes('>')
  if (isDecoderChain) return 'the steps of its decoder cannot be reversed'
  if (choice.startsWith('custom:')) {
    if (encoder === undefined) return 'its decoder cannot encode it'
    // `encode` takes JSON, so a string that `decode` returned gets quotes.
    return {
      encoding: 'custom',
      schema: encoder,
      text: decoder === 'json' ? text : JSON.stringify(text),
      ...(envelope && { envelope }),
    }
  }
  if (envelope !== undefined)
    return envelope.format === undefined ? 'its schema is not available' : toEnvelopeText(envelope, text)
  if (hasGlueHeader(bytes)) return 'its schema is not available'
  if (hasByteOrderMark(bytes)) return 'its byte order mark would be lost'
  const encoding = encodableFormats.find(it => it === decoder)
  if (encoding !== undefined) return { encoding, text }
  return ['hex', 'text', 'xml', 'empty'].includes(decoder) ? undefined : 'Brokerbench cannot write its format'
}

function toEnvelopeText(envelope: Envelope, text: string): EditedText {
  const { localSchema, subject, message } = envelope
  if (localSchema !== undefined) return { encoding: 'schema', text, schema: localSchema, envelope }
  return { encoding: 'registry', text, envelope, ...(subject !== undefined && { subject }), ...(message && { message }) }
}
