import type { LocalSchema } from '../../../src-main/contract/views/app.ts'
import { hasGlueHeader } from '../../../src-main/contract/decoders.ts'
import { otherEncodings, type OtherEncoding } from '../../../src-main/contract/text/decode-text.ts'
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
  readonly topic: string
  readonly name: 'key' | 'value'
  readonly part: DecodedPart | null
  readonly choice: DecoderChoice
}

/** Loads all bytes of a record and builds a draft for resending it. */
export async function loadDraft(record: RecordId, detail: RecordDetail, choices: DecoderChoices): Promise<ProduceDraft> {
  if (choices.key === 'connect' || choices.value === 'connect') {
    // What `connect` shows cannot be encoded again, so the record is edited in its underlying format.
    const key = withoutConnect(choices.key)
    const value = withoutConnect(choices.value)
    const plain = await bridge.call('records.detail', { ...record, keyDecoder: key, valueDecoder: value })
    return await loadDraft(record, plain, { key, value })
  }
  const [bytes, schemas] = await Promise.all([readRecordBytes(record, detail), localSchemas()])
  return recordDraft(bytes, detail, choices, schemas)
}

const withoutConnect = (choice: DecoderChoice): DecoderChoice => (choice === 'connect' ? 'auto' : choice)

/** Builds the draft of a whole record. Parts that the user does not edit are sent byte for byte. */
export function recordDraft(
  bytes: KeyValueHeaders,
  detail: Pick<RecordDetail, 'topic' | 'partition' | 'key' | 'value'>,
  choices: DecoderChoices,
  schemas: readonly LocalSchema[],
): ProduceDraft {
  const draftOf = (name: 'key' | 'value') =>
    resendDraft(bytes[name], { topic: detail.topic, name, part: detail[name], choice: choices[name] }, schemas)
  return {
    partition: detail.partition,
    key: draftOf('key'),
    value: draftOf('value'),
    headers: bytes.headers.map(({ name, value }) => ({ name, value: value === null ? null : draftText(value) })),
  }
}

/** A draft for changing a record and sending it again: the exact bytes, and a form that is easier to edit. */
export function resendDraft(bytes: Uint8Array | null, read: ReadPart, schemas: readonly LocalSchema[]): DraftText | null {
  if (bytes === null) return null
  const exact = draftText(bytes)
  // The decoded text omits a byte order mark and the AWS Glue header, and only a custom decoder could restore them.
  const losesPrefix = (hasByteOrderMark(bytes) || hasGlueHeader(bytes)) && !read.choice.startsWith('custom:')
  const edited = losesPrefix ? undefined : editedText(read, schemas)
  return edited === undefined ? exact : { ...exact, edited }
}

const hasByteOrderMark = ([first, second]: Uint8Array): boolean =>
  (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)

/** Undefined if the decoded text cannot be encoded again without loss. */
function editedText({ topic, name, part, choice }: ReadPart, schemas: readonly LocalSchema[]): EditedText | undefined {
  if (part === null || part.text === null || part.truncated || choice.includes('>')) return undefined
  if (choice.startsWith('custom:')) return customText(part, part.text)
  const { decoder, text, reason } = part
  switch (decoder) {
    case 'json':
      // Schema Registry JSON is prefixed with a schema id, which only the `registry` encoding writes.
      return isRegistered(reason) ? registryText(part, text) : reason.startsWith('JSON ') ? undefined : { encoding: 'json', text }
    case 'msgpack':
    case 'cbor':
    case 'uuid':
    case 'int32':
    case 'int64':
    case 'float32':
    case 'float64':
      return { encoding: decoder, text }
    case 'avro':
    case 'protobuf': {
      if (isRegistered(reason)) return registryText(part, text)
      const schema = choice.startsWith('schema:')
        ? choice.slice('schema:'.length)
        : schemas.find(known => known.topic === topic && known.part === name)?.name
      // A prefix in front of the value would be lost.
      return schema === undefined || reason.includes(', after ') ? undefined : { encoding: 'schema', text, schema }
    }
    default:
      return otherEncodings.some(encoding => encoding === decoder) ? { encoding: decoder as OtherEncoding, text } : undefined
  }
}

/** `encode` takes JSON, so a string that `decode` returned gets quotes. */
const customText = ({ encoder, decoder }: DecodedPart, text: string): EditedText | undefined =>
  encoder === undefined
    ? undefined
    : { encoding: 'custom', schema: encoder, text: decoder === 'json' ? text : JSON.stringify(text) }

/** Uses the subject that the record was produced with, if known. Otherwise the form looks up the default subject. */
const registryText = ({ schema, message }: DecodedPart, text: string): EditedText => ({
  encoding: 'registry',
  text,
  ...(schema === undefined ? {} : { subject: schema.subject }),
  ...(message === undefined ? {} : { message }),
})

const isRegistered = (reason: string): boolean => / framed with .* of the registry(: |$)/.test(reason)

/** The current schemas of the schema folder. */
async function localSchemas(): Promise<readonly LocalSchema[]> {
  const abort = new AbortController()
  try {
    for await (const { schemas } of bridge.stream('schemas.watch', undefined, abort.signal)) return schemas
    return []
  } finally {
    abort.abort()
  }
}
