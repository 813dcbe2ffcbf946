// Decides whether a key or value is poison: not in the format that its topic usually has, so that consumers probably fail on it.
// Rows, the inspector, queries and writes all use this check.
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

export function addPoisonCheck(choice: DecodingChoice, format: TopicFormat, create: CreateDecoding): PartDecoding & PoisonCheck {
  const decoding = create(choice, format)
  let usual = notSampled
  return {
    ...decoding,
    async loadUsualFormats() {
      usual = await format.usual.load(windows => decideFormats(choice, windows, create))
      return usual
    },
    classify: (...checked) => classifyPart(choice, decoding, checked),
    checkFormat(...checked) {
      const [part, bytes, { headers }] = checked
      if (bytes.length === 0 || hasInternalDecoder(choice.topic)) return undefined
      if (!choicesWithoutSchema.has(choice[part])) return checkChosenDecoder(choice, decoding, checked)
      if (isWrappedByStreams(choice, decoding, checked)) return undefined
      const knownEnvelope = decoding.shortcuts[part].findEnvelope(bytes, headers)
      const framed = checkFramedPart(choice, checked, knownEnvelope?.decoder)
      const verdict = checkUsualFormat(usual[part], framed, checked)
      if (toPoison(verdict) !== undefined || framed !== undefined) return verdict
      if (choice[part] === 'auto' || choice[part] === 'hex') return verdict
      // The user chose Avro or Protobuf, and the bytes name no schema, so that decoder must be able to read them.
      return checkChosenDecoder(choice, decoding, checked) ?? verdict
    },
  }
}

/** Kafka Streams adds bytes of its own, which break every other format. */
function isWrappedByStreams({ topic }: DecodingChoice, decoding: PartDecoding, [part, bytes, context]: CheckedPart): boolean {
  try {
    return part === 'key' ? decoding.listKeyForms(bytes, context) !== undefined : isOuterJoinStore(topic)
  } catch (error) {
    if (error instanceof DecodeError) return true
    throw error
  }
}

/** The sample has its own decoding, so that it doesn't change how the records in view are shown. */
async function decideFormats(given: DecodingChoice, windows: SpreadSample['windows'], create: CreateDecoding) {
  const choice = { ...given, key: 'auto', value: 'auto' } as const
  const decoding = create(choice, createTopicFormat())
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
  const framed = checkFramedPart(choice, checked)
  if (framed === undefined) return { kind: classifyUnframed(bytes) }
  if (framed.state === 'valid' || framed.state === 'unchecked') {
    const name = framed.schema.registeredAs?.subject
    return { kind: 'framed', type: framed.schema.type, subject: name === `${choice.topic}-${part}` ? name : undefined }
  }
  const isUnknown = framed.state === 'unavailable' && mayNeedSchema(framed, checked)
  return isUnknown ? { kind: 'unknown', reason: framed.problem } : { kind: 'broken-framed' }
}

/** Log lines may start with a JSON value, and a whole topic may have another encoding. Neither suggests that it should be JSON. */
function classifyUnframed(bytes: Uint8Array): 'json' | 'broken-json' | 'other' {
  const first = bytes[afterSpace(bytes, startOfText(bytes))]
  if (first !== openBrace && first !== openBracket) return 'other'
  const error = findJsonError(bytes, { allowsLines: true })
  if (error === undefined) return 'json'
  if (error.kind !== 'syntax') return 'other'
  const start = String.fromCharCode(...bytes.subarray(0, 64))
  return startsLikeJson(start) ? 'broken-json' : 'other'
}

/** Numbers and other binary data may start like a schema id, above all in keys. */
const mayNeedSchema = ({ isCertain }: FramedPart, [part, bytes]: CheckedPart): boolean =>
  isCertain || (part === 'value' && !hasNumberSize(bytes))

function checkUsualFormat(usual: UsualFormat, framed: FramedPart | undefined, checked: CheckedPart): FormatVerdict {
  const [part, bytes] = checked
  const error = usual.kind === 'json' ? findJsonError(bytes, { allowsLines: true }) : undefined
  if (error !== undefined) {
    const basis = `Most sampled ${part}s of this topic are JSON.`
    if (framed?.state === 'valid') return { poison: { problem: 'starts with a schema id, so it is not plain JSON', basis } }
    const { message, charIndex } = describeJsonError(bytes, error)
    return { poison: { problem: `is not valid JSON ${message}`, basis, charIndex } }
  }
  if (framed !== undefined) return checkFramed(usual, framed, checked)
  if (usual.kind === 'framed')
    return { poison: { problem: 'has no schema id, at byte 0 or in the headers', basis: describeFramed(usual, part) } }
  return usual.kind === 'unknown' ? { unknown: usual.reason } : undefined
}

function checkFramed(usual: UsualFormat, framed: FramedPart, checked: CheckedPart): FormatVerdict {
  if (framed.state === 'valid') return undefined
  const isExpected = usual.kind === 'framed' || (usual.kind === 'partly-framed' && mayNeedSchema(framed, checked))
  if (framed.state === 'mismatch' && (isExpected || framed.isCertain))
    return { poison: { problem: `does not match ${framed.name}: ${framed.problem}`, basis: 'The record names this schema.' } }
  // A missing id is poison only if the registry has the ids of other records. Otherwise, it is more likely the wrong registry.
  if (framed.state === 'missing' && isExpected) {
    const basis = 'The registry has the schemas of other sampled records.'
    return { poison: { problem: `has an unknown schema id: ${framed.problem}`, basis } }
  }
  if (usual.kind === 'unknown') return { unknown: usual.reason }
  const isUnknown = framed.state !== 'mismatch' && (isExpected || mayNeedSchema(framed, checked))
  return isUnknown ? { unknown: framed.problem } : undefined
}

const typeTitles = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON' } as const

function describeFramed({ type, subject }: Extract<UsualFormat, { kind: 'framed' }>, part: 'key' | 'value'): string {
  return subject === undefined
    ? `Most sampled ${part}s of this topic are ${typeTitles[type]} with a schema id.`
    : `Other ${part}s of this topic are ${typeTitles[type]} with a schema of its subject, ${subject}.`
}

function checkChosenDecoder(choice: DecodingChoice, decoding: PartDecoding, [part, bytes, context]: CheckedPart): FormatVerdict {
  const { failure, misfit, unchecked } = decoding.whole(part, bytes, context)
  const problem = failure ?? misfit
  if (problem === undefined) return unchecked === undefined ? undefined : { unknown: unchecked }
  const chosen = choice[part]
  // The `subject` decoder also fails when the registry is down, so its failure proves nothing.
  if (/(?:^|>)subject$/.test(chosen)) return { unknown: problem }
  const record = { key: context.key, value: null, headers: context.headers, [part]: bytes }
  const unknown = findDecoderProblem(choice, chosen) ?? decoding.findSchemaProblem(part, record)
  if (unknown !== undefined) return { unknown }
  const basis = `The ${part} decoder is set to ${findDecoderInfo(chosen)?.title ?? chosen}.`
  return { poison: { problem: `${failure === null ? 'does not match its schema' : 'cannot be decoded'}: ${problem}`, basis } }
}

/** A decoder that is missing or doesn't load fails on every record, which says nothing about them. */
function findDecoderProblem({ custom, local }: DecodingChoice, chosen: string): string | undefined {
  const schema = /(?:^|>)schema:(?<name>.*)$/.exec(chosen)?.groups?.name
  if (schema !== undefined) return local?.named(schema) === undefined ? `the schema folder has no schema ${schema}` : undefined
  const name = customNameOf(chosen)
  if (name === undefined) return undefined
  try {
    return custom?.(name).load() === undefined ? `there is no decoder ${name}` : undefined
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}
