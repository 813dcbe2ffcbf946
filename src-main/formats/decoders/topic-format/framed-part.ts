import { formatCount } from '../../../shared/text/numbers.ts'
import type { RecordContext } from '../../log-record.ts'
import { readGlueVersion } from '../aws-glue.ts'
import { DecodeError, type Decoder, type SchemaCheck, SchemaMismatch } from '../decoder.ts'
import { extraDecoders, detectFraming, hasPlausibleId, type TopicSchemas } from '../schemas/find-decoders.ts'
import { glueKey } from '../schemas/schema-keys.ts'
import { isSchema, type RegisteredSchema, type SchemaLookup } from '../schemas/schemas.ts'

/** A key or value that seems to name a schema, checked against that schema. */
export type FramedPart = {
  /** False if other data might start with the same bytes by chance. */
  readonly isCertain: boolean
} & (
  | { readonly state: 'valid'; readonly schema: RegisteredSchema }
  | { readonly state: 'unchecked'; readonly schema: RegisteredSchema; readonly problem: string }
  | { readonly state: 'mismatch'; readonly schema: RegisteredSchema; readonly problem: string; readonly name: string }
  /** `missing`: the registry doesn't have the id. `unavailable`: it could not be queried. */
  | { readonly state: 'missing' | 'unavailable'; readonly problem: string }
)

/** The key or value that is being checked. */
export type CheckedPart = readonly [part: 'key' | 'value', bytes: Uint8Array, context: RecordContext]

interface NamedSchema {
  readonly name: string
  readonly found: SchemaLookup
  readonly isCertain: boolean
}

/** Returns undefined for bytes without a schema id. The record must have been prepared. `shared` is the decoder of its known envelope. */
export function checkFramedPart(sources: TopicSchemas, checked: CheckedPart, shared?: Decoder): FramedPart | undefined {
  const [part, bytes] = checked
  const named = findNamedSchema(sources, ...checked)
  if (named === undefined) return undefined
  const { name, found, isCertain } = named
  if (found === 'missing') return { state: 'missing', isCertain, problem: `the registry has no ${name}` }
  if (!isSchema(found)) return { state: 'unavailable', isCertain, problem: found?.problem ?? `${name} could not be fetched` }
  const [decoder] = extraDecoders(sources, ...checked)
  if (decoder === undefined || decoder.name === 'hex') return { state: 'unavailable', isCertain, problem: `${name} is invalid` }
  const { registeredAs } = found
  const isOfTopic = part === 'value' && registeredAs?.subject === `${sources.topic}-value` && !hasNumberSize(bytes)
  const about = { schema: found, isCertain: isCertain || isOfTopic }
  const check = checkAgainstSchema(decoder, bytes, shared?.compact ?? decoder.compact)
  if (check === undefined) return { ...about, state: 'valid' }
  if ('unchecked' in check) return { ...about, state: 'unchecked', problem: check.unchecked }
  const title = registeredAs === undefined ? name : `${registeredAs.subject} version ${registeredAs.version}`
  return { ...about, state: 'mismatch', name: title, problem: check.misfit }
}

/** Integers and UUIDs may start with a zero byte. */
export const hasNumberSize = ({ length }: Uint8Array): boolean => length === 8 || length === 16

function findNamedSchema(sources: TopicSchemas, ...[part, bytes, context]: CheckedPart): NamedSchema | undefined {
  const { topic, schemas, glue } = sources
  const version = readGlueVersion(bytes)
  const unconfigured = (problem: string) => ({ problem, isRegistered: false })
  if (version !== undefined) {
    const found = glue === undefined ? unconfigured('AWS Glue is not configured') : glue.get(glueKey(version, topic))
    return { name: `schema version ${version}`, found, isCertain: true }
  }
  const framing = detectFraming(sources, part, bytes, context)
  if (framing !== undefined) return { name: framing.name, found: schemas?.get(framing.schema), isCertain: framing.isInHeaders }
  if (!hasPlausibleId(bytes)) return undefined
  return { name: 'its schema', found: unconfigured('no schema registry is configured'), isCertain: false }
}

function checkAgainstSchema(decoder: Decoder, bytes: Uint8Array, compact: Decoder['compact']): SchemaCheck {
  try {
    // Only decodes to see whether that throws.
    if (compact === undefined) decoder.decodeStart?.(bytes, 1)
    else compact(bytes)
    // Glue's decoder for JSON doesn't parse it for the compact form.
    if (decoder.name === 'json' && decoder.decodeStart === undefined) decoder.decode(bytes)
    return decoder.check?.(bytes)
  } catch (error) {
    if (!(error instanceof DecodeError)) return { unchecked: (error as Error).message }
    if (!(error instanceof SchemaMismatch)) return { misfit: error.message }
    // Without a layout, the payload may be compressed, so a position in it is not a position in the record.
    const { detail, unreadBytes } = error
    const isLocated = unreadBytes !== undefined && decoder.layout !== undefined
    return { misfit: isLocated ? `at byte ${formatCount(bytes.length - unreadBytes)}, ${detail}` : detail }
  }
}
