// Decides whether a key or value (a "part" of a record) is a poison pill: not in the format that its topic usually has, so that
// consumers probably fail on it. The usual format comes from a sample of the topic.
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
const decodersKeepingUsualFormat: ReadonlySet<string> = new Set(['auto', 'hex', 'avro', 'protobuf'])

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
    checkFormat: (...checked) => checkPart(choice, decoding, usualFormats, checked),
  }
}

function checkPart(
  choice: DecodingChoice,
  decoding: PartDecoding,
  usualFormats: UsualFormats,
  checked: CheckedPart,
): FormatVerdict {
  const [part, bytes, { headers }] = checked
  if (bytes.length === 0 || hasInternalDecoder(choice.topic)) return undefined
  const chosenDecoder = choice[part]
  if (!decodersKeepingUsualFormat.has(chosenDecoder)) return checkChosenDecoder(choice, decoding, checked)
  if (isWrappedByStreams(choice, decoding, checked)) return undefined
  const cachedDecoder = decoding.shortcuts[part].findEnvelope(bytes, headers)?.decoder
  const schemaCheck = checkFramedPart(choice, checked, cachedDecoder)
  const verdict = checkUsualFormat(usualFormats[part], schemaCheck, checked)
  const hasSchemaId = schemaCheck !== undefined
  if (hasSchemaId || toPoison(verdict) !== undefined) return verdict
  // If the user chose Avro or Protobuf, that decoder must also be able to read bytes that name no schema.
  const mustBeDecodable = chosenDecoder === 'avro' || chosenDecoder === 'protobuf'
  return mustBeDecodable ? (checkChosenDecoder(choice, decoding, checked) ?? verdict) : verdict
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

function classifyPart(choice: DecodingChoice, decoding: PartDecoding, checked: CheckedPart): PartClass {
  const [part, bytes] = checked
  if (isWrappedByStreams(choice, decoding, checked)) return { kind: 'other' }
  const schemaCheck = checkFramedPart(choice, checked)
  if (schemaCheck === undefined) return { kind: classifyWithoutSchemaId(bytes) }
  // `unchecked` means that the schema exists, but our validator could not judge the part.
  if (schemaCheck.state === 'valid' || schemaCheck.state === 'unchecked') {
    const subject = schemaCheck.schema.registeredAs?.subject
    return { kind: 'framed', type: schemaCheck.schema.type, subject: subject === `${choice.topic}-${part}` ? subject : undefined }
  }
  // If the schema could not be loaded, the part may well be valid. Otherwise, it violates its schema or has an id that the registry lacks.
  const isUnknown = schemaCheck.state === 'unavailable' && isSchemaIdLikelyReal(schemaCheck, checked)
  return isUnknown ? { kind: 'unknown', reason: schemaCheck.problem } : { kind: 'broken-framed' }
}

/** Enough to tell whether a text starts like JSON. */
const jsonStartBytes = 64

/**
 * Only a syntax error in text that starts like `{"` counts as broken JSON. JSON that is followed by more text may be a log line,
 * and JSON that is not UTF-8 may be normal for its topic, so both are `other`.
 */
function classifyWithoutSchemaId(bytes: Uint8Array): 'json' | 'broken-json' | 'other' {
  const firstByte = bytes[afterSpace(bytes, startOfText(bytes))]
  if (firstByte !== openBrace && firstByte !== openBracket) return 'other'
  const error = findJsonError(bytes, { allowsLines: true })
  if (error === undefined) return 'json'
  if (error.kind !== 'syntax') return 'other'
  const start = String.fromCharCode(...bytes.subarray(0, jsonStartBytes))
  return startsLikeJson(start) ? 'broken-json' : 'other'
}

/** Numbers and other binary data may start like a schema id, especially in keys. */
const isSchemaIdLikelyReal = ({ isCertain }: FramedPart, [part, bytes]: CheckedPart): boolean =>
  isCertain || (part === 'value' && !hasNumberSize(bytes))

/** `schemaCheck` is the result of checking the part against the schema that it names. It is undefined if the part has no schema id. */
function checkUsualFormat(usualFormat: UsualFormat, schemaCheck: FramedPart | undefined, checked: CheckedPart): FormatVerdict {
  const [part] = checked
  const jsonPoison = usualFormat.kind === 'json' ? findJsonPoison(schemaCheck, checked) : undefined
  if (jsonPoison !== undefined) return { poison: jsonPoison }
  if (schemaCheck !== undefined) return checkPartWithSchemaId(usualFormat, schemaCheck, checked)
  if (usualFormat.kind === 'framed')
    return { poison: { problem: 'has no schema id, at byte 0 or in the headers', basis: describeUsualSchema(usualFormat, part) } }
  return usualFormat.kind === 'unknown' ? { unknown: usualFormat.reason } : undefined
}

/** For a topic that usually has plain JSON. */
function findJsonPoison(schemaCheck: FramedPart | undefined, [part, bytes]: CheckedPart): Poison | undefined {
  const jsonError = findJsonError(bytes, { allowsLines: true })
  if (jsonError === undefined) return undefined
  const basis = `Most sampled ${part}s of this topic are JSON.`
  if (schemaCheck?.state === 'valid') return { problem: 'starts with a schema id, so it is not plain JSON', basis }
  const { message, charIndex } = describeJsonError(bytes, jsonError)
  return { problem: `is not valid JSON ${message}`, basis, charIndex }
}

function checkPartWithSchemaId(usualFormat: UsualFormat, schemaCheck: FramedPart, checked: CheckedPart): FormatVerdict {
  if (schemaCheck.state === 'valid') return undefined
  const isIdLikely = isSchemaIdLikelyReal(schemaCheck, checked)
  const isIdExpected = usualFormat.kind === 'framed' || (usualFormat.kind === 'partly-framed' && isIdLikely)
  const poison = findSchemaPoison(schemaCheck, isIdExpected)
  if (poison !== undefined) return { poison }
  if (usualFormat.kind === 'unknown') return { unknown: usualFormat.reason }
  // A mismatch that is not poison means that the bytes start like a schema id only by chance.
  if (schemaCheck.state === 'mismatch') return undefined
  // The part could not be validated, which matters only if it really has a schema.
  return isIdExpected || isIdLikely ? { unknown: schemaCheck.problem } : undefined
}

/** `isIdExpected` is true if the topic's sample suggests that this part has a schema id. */
function findSchemaPoison(schemaCheck: FramedPart, isIdExpected: boolean): Poison | undefined {
  if (schemaCheck.state === 'mismatch' && (isIdExpected || schemaCheck.isCertain))
    return { problem: `does not match ${schemaCheck.name}: ${schemaCheck.problem}`, basis: 'The record names this schema.' }
  // A missing id is poison only if the registry has the ids of other records. Otherwise, it is more likely the wrong registry.
  if (schemaCheck.state === 'missing' && isIdExpected)
    return {
      problem: `has an unknown schema id: ${schemaCheck.problem}`,
      basis: 'The registry has the schemas of other sampled records.',
    }
  return undefined
}

const typeTitles = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON' } as const

function describeUsualSchema({ type, subject }: Extract<UsualFormat, { kind: 'framed' }>, part: 'key' | 'value'): string {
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
