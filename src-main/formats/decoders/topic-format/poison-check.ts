// Decides whether a key or value (a "part" of a record) is a poison pill: not in the format that its topic usually has, so that
// consumers probably fail on it. The usual format comes from a sample of the topic. A part is "framed" if it has a schema id.
// Example: most sampled values are JSON, so the value `{"id":` is poison, with the problem "is not valid JSON …" and the basis
// "Most sampled values of this topic are JSON." Rows, the inspector, queries and writes all use this check.
import { customNameOf, findDecoderInfo } from '../../../contract/decoders.ts'
import type { Poison } from '../../../contract/views/records.ts'
import { describeJsonError, findJsonError, startOfText } from '../../json/json-error.ts'
import { afterSpace, openBrace, openBracket } from '../../json/json-bytes.ts'
import { DecodeError } from '../decoder.ts'
import type { DecodingChoice, PartDecoding } from '../decoding.ts'
import type { RecordContext } from '../../log-record.ts'
import { hasInternalDecoder } from '../internal-topics.ts'
import { isOuterJoinStore } from '../streams/guess-layout.ts'
import { startsLikeJson } from '../text.ts'
import { type CheckedPart, checkFramedPart, type FramedPart, hasNumberSize } from './framed-part.ts'
import { createTopicFormat, type TopicFormat } from './topic-format.ts'
import { findUsualFormat, type PartClass, type UsualFormat } from './usual-format.ts'
import { notSampled, type SpreadSample, type UsualFormats } from './usual-format-cache.ts'

export interface PoisonCheck {
  /** Samples the topic, unless its formats are known. Never rejects. */
  loadUsualFormats(): Promise<UsualFormats>
  /** Checks a key or value of a prepared record. Until `loadUsualFormats` has resolved, most verdicts are unknown. */
  checkFormat(part: 'key' | 'value', bytes: Uint8Array, context: RecordContext): FormatVerdict
  /** Classifies a key or value of a prepared record on its own, without regard to the topic's usual format. */
  classify(part: 'key' | 'value', bytes: Uint8Array, context: RecordContext): PartClass
}

/** `unknown` says why the part could not be checked. Undefined if nothing is wrong. */
export type FormatVerdict = { readonly poison: Poison } | { readonly unknown: string } | undefined

export const toPoison = (verdict: FormatVerdict): Poison | undefined =>
  verdict !== undefined && 'poison' in verdict ? verdict.poison : undefined

type CreateDecoding = (choice: DecodingChoice, format: TopicFormat) => PartDecoding

/** These choices say how to show the bytes, or leave the schema to each record. So the topic's usual format still applies. */
const choicesWithoutSchema: ReadonlySet<string> = new Set(['auto', 'hex', 'avro', 'protobuf'])

export function addPoisonCheck(
  choice: DecodingChoice,
  format: TopicFormat,
  createDecoding: CreateDecoding,
): PartDecoding & PoisonCheck {
  const decoding = createDecoding(choice, format)
  let usualFormats = notSampled
  return {
    ...decoding,
    async loadUsualFormats() {
      usualFormats = await format.usual.load(windows => decideFormats(choice, windows, createDecoding))
      return usualFormats
    },
    classify: (...checked) => classifyPart(choice, decoding, checked),
    checkFormat(...checked) {
      const [part, bytes, { headers }] = checked
      if (bytes.length === 0 || hasInternalDecoder(choice.topic)) return undefined
      const hasChosenFormat = !choicesWithoutSchema.has(choice[part])
      if (hasChosenFormat) return checkChosenDecoder(choice, decoding, checked)
      if (isWrappedByStreams(choice, decoding, checked)) return undefined
      const knownEnvelope = decoding.shortcuts[part].findEnvelope(bytes, headers)
      const framedPart = checkFramedPart(choice, checked, knownEnvelope?.decoder)
      const verdict = checkUsualFormat(usualFormats[part], framedPart, checked)
      if (toPoison(verdict) !== undefined || framedPart !== undefined) return verdict
      if (choice[part] === 'auto' || choice[part] === 'hex') return verdict
      // The user chose Avro or Protobuf, and the bytes name no schema, so that decoder must be able to read them.
      return checkChosenDecoder(choice, decoding, checked) ?? verdict
    },
  }
}

/** Kafka Streams adds bytes of its own, which break every other format. */
function isWrappedByStreams({ topic }: DecodingChoice, decoding: PartDecoding, [part, bytes, context]: CheckedPart): boolean {
  try {
    // Only a wrapped key has several forms. Decoding its inner key may throw, which also shows that it is wrapped.
    return part === 'key' ? decoding.listKeyForms(bytes, context) !== undefined : isOuterJoinStore(topic)
  } catch (error) {
    if (error instanceof DecodeError) return true
    throw error
  }
}

/**
 * Finds the usual formats from `windows`, which are runs of records from several positions in the topic. The sample has its own
 * decoding, so that it doesn't change how the records in view are shown.
 */
async function decideFormats(viewChoice: DecodingChoice, windows: SpreadSample['windows'], createDecoding: CreateDecoding) {
  const choice = { ...viewChoice, key: 'auto', value: 'auto' } as const
  const decoding = createDecoding(choice, createTopicFormat())
  await decoding.prepare(windows.flat())
  const classifyAll = (part: 'key' | 'value') =>
    windows.map(records =>
      records.flatMap(record => {
        const bytes = record[part]
        return bytes === null || bytes.length === 0 ? [] : classifyPart(choice, decoding, [part, bytes, record])
      }),
    )
  return { key: findUsualFormat('key', classifyAll('key')), value: findUsualFormat('value', classifyAll('value')) }
}

/**
 * A framed part is `valid`, a `mismatch` of its schema, or `unchecked` if it could not be validated. Without a schema, it is `missing` if
 * the registry lacks the id, and `unavailable` if the schema could not be loaded.
 */
function classifyPart(choice: DecodingChoice, decoding: PartDecoding, checked: CheckedPart): PartClass {
  const [part, bytes] = checked
  if (isWrappedByStreams(choice, decoding, checked)) return { kind: 'other' }
  const framedPart = checkFramedPart(choice, checked)
  if (framedPart === undefined) return { kind: classifyUnframed(bytes) }
  if (framedPart.state === 'valid' || framedPart.state === 'unchecked') {
    const subject = framedPart.schema.registeredAs?.subject
    return { kind: 'framed', type: framedPart.schema.type, subject: subject === `${choice.topic}-${part}` ? subject : undefined }
  }
  const isUnknown = framedPart.state === 'unavailable' && mayNeedSchema(framedPart, checked)
  return isUnknown ? { kind: 'unknown', reason: framedPart.problem } : { kind: 'broken-framed' }
}

/** Enough to tell whether a text starts like JSON. */
const jsonStartBytes = 64

/**
 * Only a syntax error in text that starts like `{"` counts as broken JSON. JSON that is followed by more text may be a log line,
 * and JSON that is not UTF-8 may be normal for its topic, so both are `other`.
 */
function classifyUnframed(bytes: Uint8Array): 'json' | 'broken-json' | 'other' {
  const firstByte = bytes[afterSpace(bytes, startOfText(bytes))]
  if (firstByte !== openBrace && firstByte !== openBracket) return 'other'
  const error = findJsonError(bytes, { allowsLines: true })
  if (error === undefined) return 'json'
  if (error.kind !== 'syntax') return 'other'
  const start = String.fromCharCode(...bytes.subarray(0, jsonStartBytes))
  return startsLikeJson(start) ? 'broken-json' : 'other'
}

/** Whether the schema id is probably real. Numbers and other binary data may start like one, especially in keys. */
const mayNeedSchema = ({ isCertain }: FramedPart, [part, bytes]: CheckedPart): boolean =>
  isCertain || (part === 'value' && !hasNumberSize(bytes))

function checkUsualFormat(usualFormat: UsualFormat, framedPart: FramedPart | undefined, checked: CheckedPart): FormatVerdict {
  const [part, bytes] = checked
  const jsonError = usualFormat.kind === 'json' ? findJsonError(bytes, { allowsLines: true }) : undefined
  if (jsonError !== undefined) {
    const basis = `Most sampled ${part}s of this topic are JSON.`
    if (framedPart?.state === 'valid') return { poison: { problem: 'starts with a schema id, so it is not plain JSON', basis } }
    const { message, charIndex } = describeJsonError(bytes, jsonError)
    return { poison: { problem: `is not valid JSON ${message}`, basis, charIndex } }
  }
  if (framedPart !== undefined) return checkFramed(usualFormat, framedPart, checked)
  if (usualFormat.kind === 'framed')
    return { poison: { problem: 'has no schema id, at byte 0 or in the headers', basis: describeFramed(usualFormat, part) } }
  return usualFormat.kind === 'unknown' ? { unknown: usualFormat.reason } : undefined
}

function checkFramed(usualFormat: UsualFormat, framedPart: FramedPart, checked: CheckedPart): FormatVerdict {
  if (framedPart.state === 'valid') return undefined
  const expectsSchemaId =
    usualFormat.kind === 'framed' || (usualFormat.kind === 'partly-framed' && mayNeedSchema(framedPart, checked))
  if (framedPart.state === 'mismatch' && (expectsSchemaId || framedPart.isCertain))
    return {
      poison: { problem: `does not match ${framedPart.name}: ${framedPart.problem}`, basis: 'The record names this schema.' },
    }
  // A missing id is poison only if the registry has the ids of other records. Otherwise, it is more likely the wrong registry.
  if (framedPart.state === 'missing' && expectsSchemaId) {
    const basis = 'The registry has the schemas of other sampled records.'
    return { poison: { problem: `has an unknown schema id: ${framedPart.problem}`, basis } }
  }
  if (usualFormat.kind === 'unknown') return { unknown: usualFormat.reason }
  const isUnknown = framedPart.state !== 'mismatch' && (expectsSchemaId || mayNeedSchema(framedPart, checked))
  return isUnknown ? { unknown: framedPart.problem } : undefined
}

const typeTitles = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON' } as const

function describeFramed({ type, subject }: Extract<UsualFormat, { kind: 'framed' }>, part: 'key' | 'value'): string {
  return subject === undefined
    ? `Most sampled ${part}s of this topic are ${typeTitles[type]} with a schema id.`
    : `Other ${part}s of this topic are ${typeTitles[type]} with a schema of its subject, ${subject}.`
}

function checkChosenDecoder(choice: DecodingChoice, decoding: PartDecoding, [part, bytes, context]: CheckedPart): FormatVerdict {
  // `failure`: the bytes cannot be decoded. `misfit`: they violate the schema. `unchecked`: they could not be validated.
  const { failure, misfit, unchecked } = decoding.whole(part, bytes, context)
  const problem = failure ?? misfit
  if (problem === undefined) return unchecked === undefined ? undefined : { unknown: unchecked }
  const chosenDecoder = choice[part]
  // The `subject` decoder also fails when the registry is down, so its failure proves nothing.
  // A decoder may be the last step of a chain, as in `base64>subject`.
  const usesSubjectDecoder = /(?:^|>)subject$/.test(chosenDecoder)
  if (usesSubjectDecoder) return { unknown: problem }
  const record = { key: context.key, value: null, headers: context.headers, [part]: bytes }
  const unknownReason = findDecoderProblem(choice, chosenDecoder) ?? decoding.findSchemaProblem(part, record)
  if (unknownReason !== undefined) return { unknown: unknownReason }
  const basis = `The ${part} decoder is set to ${findDecoderInfo(chosenDecoder)?.title ?? chosenDecoder}.`
  return { poison: { problem: `${failure === null ? 'does not match its schema' : 'cannot be decoded'}: ${problem}`, basis } }
}

/** A decoder that is missing or doesn't load fails on every record, which says nothing about them. */
function findDecoderProblem({ custom, local }: DecodingChoice, chosenDecoder: string): string | undefined {
  const schemaName = /(?:^|>)schema:(?<name>.*)$/.exec(chosenDecoder)?.groups?.name
  if (schemaName !== undefined)
    return local?.named(schemaName) === undefined ? `the schema folder has no schema ${schemaName}` : undefined
  const customName = customNameOf(chosenDecoder)
  if (customName === undefined) return undefined
  try {
    return custom?.(customName).load() === undefined ? `there is no decoder ${customName}` : undefined
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}
