// A schema id only has a meaning in its own registry. This checks the ids of records that keep them on their way to another topic.
import { hasPlausibleId } from '../../../formats/decoders/schemas/find-decoders.ts'
import type { Framing } from '../../../formats/decoders/schemas/framings.ts'
import { isNumberSize, type RecordPart } from '../../../formats/decoders/schemas/schema-ids.ts'
import { matchesSchema } from '../../../formats/decoders/schemas/schema-match.ts'
import { isSchema, type RegisteredSchema, type SchemaLookup, type Schemas } from '../../../formats/decoders/schemas/schemas.ts'
import { removeContext } from '../../../formats/decoders/schemas/subject-relation.ts'
import { isJson, minifyJson } from '../../../shared/json/json-scanner.ts'
import { oncePer } from '../../../base/once.ts'
import { type Steps, waitFor } from '../../../base/steps.ts'
import type { WrittenBytes } from './part-format.ts'
import { Rejection } from './rejection.ts'
import { findUsedFraming, type TopicUsage } from './topic-usage.ts'

/** Where the bytes of transferred records come from. */
export interface WriteOrigin {
  /** The topic of a copy or bundle. A file's records are judged by their schemas alone. */
  readonly topic?: string
  /** The registry to which the records' schema ids refer. Undefined if it is unknown, as for a file. */
  readonly schemas: Schemas | undefined
  /** True if the write registers the schemas in the target's registry, and replaces the ids. */
  readonly translatesIds?: boolean | undefined
  /** If the registry is unknown, also rejects the ids that seem right for the target. */
  readonly requiresProof?: boolean | undefined
  /** Masking changes values after their serializer has applied the schema's rules. */
  readonly isMasked?: boolean | undefined
}

interface FramedPart {
  readonly part: RecordPart
  readonly bytes: Uint8Array
  readonly framing: Framing
  /** What the id means in the target's registry. */
  readonly inTarget: RegisteredSchema | 'missing'
}

/** Rejects a part whose id means another schema in the target's registry, or none. An unavailable registry proves nothing. */
export function* checkSchemaId(
  usage: TopicUsage,
  origin: WriteOrigin,
  part: RecordPart,
  record: WrittenBytes,
): Steps<Rejection | undefined> {
  const bytes = record[part]
  const framing = findUsedFraming(usage.origin, part, record)
  // A GUID names the same schema in every registry.
  if (bytes === null || framing === undefined || framing.id.kind === 'guid') return undefined
  if (!framing.isInHeaders && !hasPlausibleId(bytes)) return undefined
  const sourceOrigin = { topic: origin.topic ?? usage.target.topic, schemas: origin.schemas }
  const inSource = yield* lookUp(origin.schemas, findUsedFraming(sourceOrigin, part, record))
  // The bytes only start like an id, or they were poison in the source too.
  if (inSource === 'missing') return undefined
  const isOwnSchema = isSchema(inSource) && findSubjectTopic(inSource) === origin.topic
  if (!framing.isInHeaders && isNumberSize(bytes.length) && !isOwnSchema && (part === 'key' || isSchema(inSource)))
    return undefined
  const hint = origin.requiresProof === true ? 'Give the source a schema registry, or copy without schemas.' : undefined
  const inTarget = yield* lookUp(usage.origin.schemas, framing)
  if (inTarget !== 'missing' && !isSchema(inTarget)) {
    // No response of the registry could have been a proof, so its outage must not let the id through.
    const isUnproven = origin.requiresProof === true && (framing.isInHeaders || (part === 'value' && !isNumberSize(bytes.length)))
    const reason = `the ${part} has a schema id, but the source’s registry is not known, and the target’s is unavailable`
    return isUnproven ? new Rejection('foreign-schema-id', reason, { part, hint }) : undefined
  }
  const framed = { part, bytes, framing, inTarget }
  const problem = isSchema(inSource) ? compareSchemas(framed, inSource) : yield* judgeUnknownId(framed, origin, usage)
  if (problem === undefined) return undefined
  return new Rejection('foreign-schema-id', `the ${part}’s schema id does not mean the same schema in the target’s registry`, {
    part,
    problem: `the ${part} has schema ID ${framing.id.value}, which ${problem}`,
    hint,
  })
}

export function* lookUp(schemas: Schemas | undefined, framing: Framing | undefined): Steps<SchemaLookup> {
  if (schemas === undefined || framing === undefined) return undefined
  if (schemas.get(framing.schema) === undefined) yield* waitFor(schemas.load([framing.schema]))
  return schemas.get(framing.schema)
}

const missingProblem = 'the target’s registry does not have, so consumers there could not read it'
const describeOwner = ({ registeredAs }: RegisteredSchema): string =>
  `belongs to ${registeredAs?.subject ?? 'a schema'} in the target’s registry`

function compareSchemas({ bytes, framing, inTarget }: FramedPart, inSource: RegisteredSchema): string | undefined {
  if (inTarget !== 'missing' && getCanonicalForm(inTarget).text === getCanonicalForm(inSource).text) return undefined
  if (!matchesSchema({ bytes, framing, schema: inSource })) return undefined
  if (inTarget === 'missing') return missingProblem
  return `${describeOwner(inTarget)}, and is another schema than in the source’s, so consumers there would misread it`
}

const getCanonicalForm = oncePer(({ type, schema, references }: RegisteredSchema) => {
  const texts = [type, schema, ...references.map(it => it.schema)]
  return { text: texts.map(it => (isJson(it) ? minifyJson(it) : it.replaceAll(/\s+/g, ' ').trim())).join() }
})

/** Without the source's schema, the evidence is whether the target's schema decodes the bytes, and whether the topic uses it. */
function* judgeUnknownId(framed: FramedPart, origin: WriteOrigin, usage: TopicUsage): Steps<string | undefined> {
  const { part, bytes, framing, inTarget } = framed
  // Apicurio has two kinds of ids, and a record does not say which one it uses.
  if (usage.origin.schemas?.hasGlobalIds === true) return undefined
  const { windows, hasEstablishedFormat, mostFrequent, expected } = yield* waitFor(usage.describe(part))
  if (inTarget === 'missing' || !matchesSchema({ bytes, framing, schema: inTarget })) {
    const isBinaryTopic = hasEstablishedFormat && mostFrequent?.kind === 'binary' && expected.kind === 'any'
    const mayBeOtherData = !framing.isInHeaders && (isBinaryTopic || part === 'key' || isNumberSize(bytes.length))
    if (mayBeOtherData) return undefined
    return inTarget === 'missing' ? missingProblem : `${describeOwner(inTarget)}, and that schema cannot decode it`
  }
  const subject = inTarget.registeredAs?.subject
  const sampled = windows.flat()
  if (
    !sampled.some(it => it.envelope?.subject === subject) &&
    belongsToOtherTopic(inTarget, [origin.topic, usage.target.topic])
  ) {
    if (origin.topic !== undefined)
      return `${describeOwner(inTarget)}, so consumers would misread it unless the records come from that subject’s topic`
    if (sampled.length > 0 && expected.kind !== 'partly-framed')
      return `${describeOwner(inTarget)}, which the topic’s records do not use`
  }
  return origin.requiresProof === true ? `${describeOwner(inTarget)}, but may mean another schema in the source’s` : undefined
}

const findSubjectTopic = ({ registeredAs }: RegisteredSchema): string | undefined =>
  /^(.+)-(?:key|value)$/.exec(removeContext(registeredAs?.subject ?? ''))?.[1]

const toSegments = (topic: string): string => `.${topic.replaceAll(/[^a-z\d]/gi, '.')}.`

/** Mirrors and dead-letter topics have their origin in their name, so `orders-value` may belong to `prod.orders` or `orders.DLT`. */
function belongsToOtherTopic(schema: RegisteredSchema, topics: readonly (string | undefined)[]): boolean {
  const owner = findSubjectTopic(schema)
  return owner !== undefined && !toSegments(topics.join()).includes(toSegments(owner))
}
