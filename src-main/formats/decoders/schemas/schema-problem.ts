// Explains why a key or value cannot be decoded with its schema, for example because the registry is down or lacks the id.
// Numbers and other binary data may start like a schema id, above all in keys. So an id that the registry doesn't have is reported only if
// the id is likely to be real, and no other format can read the bytes.
import { readGlueVersion } from '../aws-glue.ts'
import type { ChosenDecoder, DecodingChoice, PartReader } from '../decoding.ts'
import type { RecordToDecode } from '../topic-format/guess.ts'
import { detectFraming, hasPlausibleId } from './find-decoders.ts'
import { glueKey } from './schema-keys.ts'
import { isSchema, type SchemaLookup } from './schemas.ts'

/**
 * Returns undefined if the schema is available, or if the bytes probably name none. `choice` has the chosen decoders for keys and values,
 * and the registries: `schemas` and AWS `glue`. The record's schemas must have been loaded from them.
 */
export function findSchemaProblem(
  choice: DecodingChoice,
  part: 'key' | 'value',
  reader: PartReader,
  record: RecordToDecode,
): string | undefined {
  const storedBytes = record[part]
  if (storedBytes === null || !mayUseRegistry(choice[part])) return undefined
  // `preprocess` applies the steps of a chain, such as the Base64 decoding in `base64>avro`.
  const bytes = reader.preprocess(storedBytes, record)
  if (bytes === undefined) return undefined
  const isValueWithPlausibleId = part === 'value' && hasPlausibleId(bytes)
  const hasNoOtherFormat = () => reader.isUnreadable(storedBytes, record)
  const reference = findSchemaReference(choice, part, bytes, record)
  if (reference === undefined) {
    const needsRegistry = choice.schemas === undefined && isValueWithPlausibleId && hasNoOtherFormat()
    return needsRegistry ? 'no schema registry is configured' : undefined
  }
  const { name, lookup, isCertain } = reference
  if (isSchema(lookup)) return undefined
  const hasFetchFailed = typeof lookup === 'object'
  if (hasFetchFailed) return lookup.problem
  const isIdLikelyReal = isCertain || isValueWithPlausibleId
  if (!isIdLikelyReal || !hasNoOtherFormat()) return undefined
  // If the schema is not `missing`, it was never requested, because loading skips ids after many failures.
  return lookup === 'missing' ? `the registry has no ${name}` : 'too many earlier lookups have failed'
}

/** Whether the decoder, or the last one of a chain such as `base64>avro`, may need a registry. Others, such as `int64`, never do. */
const mayUseRegistry = (chosen: ChosenDecoder): boolean => /(?:^|>)(?:auto|avro|connect|protobuf|json|custom:[^>]+)$/.test(chosen)

interface SchemaReference {
  /** Completes the message "the registry has no …". */
  readonly name: string
  /** The schema, an object with the `problem` of fetching it, `missing`, or undefined if it was not requested. */
  readonly lookup: SchemaLookup
  /** True for a record header or Glue's header. Unlike a leading schema id, these are unlikely to be a coincidence. */
  readonly isCertain: boolean
}

/** Returns the schema that the bytes or the record's headers name in a configured registry. AWS Glue takes precedence. */
function findSchemaReference(
  choice: DecodingChoice,
  part: 'key' | 'value',
  bytes: Uint8Array,
  record: RecordToDecode,
): SchemaReference | undefined {
  const { topic, schemas, glue } = choice
  // The framing is how the record names its schema, for example by a zero byte and an id before the payload.
  const framing = detectFraming(choice, part, bytes, record)
  const glueVersion = glue === undefined ? undefined : readGlueVersion(bytes)
  if (glueVersion !== undefined)
    return { name: framing?.name ?? 'such schema', lookup: glue?.get(glueKey(glueVersion, topic)), isCertain: true }
  return framing && { name: framing.name, lookup: schemas?.get(framing.schema), isCertain: framing.isInHeaders }
}
