// Explains why a key or value cannot be decoded with its schema, for example because the registry is down or lacks the id.
// Numbers and other binary data may start like a schema id, above all in keys. So an id that the registry doesn't have is reported only if
// the id is likely to be real, and no other format can read the bytes.
import { readGlueVersion } from '../glue/aws-glue.ts'
import type { ChosenDecoder, DecodingChoice, PartReader } from '../decoding.ts'
import type { RecordToDecode } from '../topic-format/guess.ts'
import { detectFraming, hasPlausibleId } from './find-decoders.ts'
import { glueKey } from './schema-keys.ts'
import { isSchema, type SchemaLookup } from './schemas.ts'

/**
 * Returns undefined if the schema is available, or if the bytes probably name none. The record's schemas must have been loaded before.
 * `choice.key` and `choice.value` are the decoders that the user has chosen. `choice.schemas` has what was loaded from the schema registry,
 * and `choice.glue` what was loaded from AWS Glue. Each is undefined if that registry is not configured.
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
  const reference = findSchemaReference(choice, part, bytes, record)
  const lookup = reference?.lookup
  if (isSchema(lookup)) return undefined
  const hasFetchFailed = typeof lookup === 'object'
  if (hasFetchFailed) return lookup.problem
  // There is no schema for these bytes. That is only a problem if they were meant to have one.
  const isValueWithPlausibleId = part === 'value' && hasPlausibleId(bytes)
  const isIdLikelyReal = reference?.isCertain === true || isValueWithPlausibleId
  const explanation = isIdLikelyReal ? explainAbsentSchema(choice, reference) : undefined
  return explanation !== undefined && reader.isUnreadable(storedBytes, record) ? explanation : undefined
}

function explainAbsentSchema(choice: DecodingChoice, reference: SchemaReference | undefined): string | undefined {
  if (reference === undefined) return choice.schemas === undefined ? 'no schema registry is configured' : undefined
  if (reference.lookup === 'missing') return `the registry has no ${reference.name}`
  // The schema was never requested, because loading stops requesting schemas after many failures.
  return 'too many earlier lookups have failed'
}

/** Whether the decoder, or the last one of a chain such as `base64>avro`, may need a registry. Others, such as `int64`, never do. */
const mayUseRegistry = (chosen: ChosenDecoder): boolean => /(?:^|>)(?:auto|avro|connect|protobuf|json|custom:[^>]+)$/.test(chosen)

interface SchemaReference {
  /** Completes the message "the registry has no …". */
  readonly name: string
  /** The schema, an object with the `problem` of fetching it, `missing`, or undefined if it was not requested. */
  readonly lookup: SchemaLookup
  /** True if the schema is named in a record header, or by Glue's prefix. Unlike a leading schema id, these hardly occur by chance. */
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
