// Lists the encodings in which a text could be written to a topic, as its key or value. They come from a sample of the topic's records and
// from its subject in the registry, and are grouped into tiers: an encoding is tried only if none in an earlier tier fits the text.
// Example: for a topic whose subject is at version 3, the tiers are [the sampled schemas and version 3], [version 2] and [version 1].
import type { Envelope } from '../../../contract/envelope.ts'
import type { PartEncoding } from '../../../contract/views/records.ts'
import type { RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { messageNames } from '../../../formats/decoders/protobuf/protobuf-typed.ts'
import type { PartUsage, TopicUsage } from './topic-usage.ts'

const olderVersionsMax = 10
/** The binary encodings that need no schema. */
export const schemalessEncodings = ['msgpack', 'cbor', 'int32', 'int64', 'uuid'] as const

type LoadSchema = (encoding: PartEncoding) => Promise<{ readonly schema: RegisteredSchema | undefined }>

/** The first tier has every type that the topic is known to have. Each further tier has an older version of its subject. */
export async function listEncodingTiers(
  topicUsage: TopicUsage,
  part: 'key' | 'value',
  loadSchema: LoadSchema,
): Promise<PartEncoding[][]> {
  const usage = await topicUsage.describe(part)
  // `mostFrequent` is a sampled key or value in the most frequent format. It is undefined for an empty topic.
  const { mostFrequent, isMostlyText, hasEstablishedFormat } = usage
  // A topic with enough plain text records needs no encoding.
  if (isMostlyText && hasEstablishedFormat) return []
  const sampledEncodings = await listSampledEncodings(topicUsage, part)
  const schemalessEncoding = schemalessEncodings.find(it => it === mostFrequent?.decoder)
  if (sampledEncodings.length === 0 && schemalessEncoding !== undefined) return [[{ encoding: schemalessEncoding }]]
  const knownEncodings = [...sampledEncodings, ...(await listOtherMessages(sampledEncodings, loadSchema))]
  const { name: subject, latest } = await topicUsage.findSubject(part)
  if (latest === undefined) return [knownEncodings]
  const usesSubject = sampledEncodings.some(it => it.subject === subject)
  if (!usesSubject && !mayStartUsingSubject(usage, latest)) return [knownEncodings]
  const [latestTier = [], ...olderTiers] = listSubjectTiers(subject, latest)
  return [[...knownEncodings, ...latestTier], ...olderTiers]
}

/** Returns one encoding for each distinct schema and message among all sampled records. */
async function listSampledEncodings(topicUsage: TopicUsage, part: 'key' | 'value'): Promise<PartEncoding[]> {
  // The sample consists of windows of consecutive records. An envelope says which schema a record names, and in which way.
  const recordsPerWindow = Number.POSITIVE_INFINITY
  const envelopes = await topicUsage.listEnvelopes(part, 'auto', recordsPerWindow)
  const withSchema = envelopes.filter(it => it.format !== undefined)
  return keepFirstOfEach(withSchema, it => JSON.stringify([it.id, it.version, it.localSchema, it.message])).map(toEncoding)
}

/** Returns encodings for the other message types of the sampled Protobuf schemas, because rare events may be missing from the sample. */
async function listOtherMessages(sampledEncodings: readonly PartEncoding[], loadSchema: LoadSchema): Promise<PartEncoding[]> {
  const protobufEncodings = sampledEncodings.filter(it => it.encoding === 'registry' && it.envelope?.format === 'PROTOBUF')
  const otherEncodings: PartEncoding[] = []
  for (const encoding of keepFirstOfEach(protobufEncodings, it => it.subject ?? it.envelope?.id?.value)) {
    // A schema that cannot be loaded is reported later, when a text is encoded with it.
    const loaded = await loadSchema(encoding).catch(() => undefined)
    if (loaded?.schema === undefined) continue
    for (const name of messageNames(loaded.schema.schema))
      if (!sampledEncodings.some(it => it.message?.name === name)) otherEncodings.push({ ...encoding, message: { name } })
  }
  return otherEncodings
}

/** A topic that is empty, or has only a few text records, may be about to get records with its subject's schema. */
function mayStartUsingSubject({ mostFrequent, isMostlyText, expected }: PartUsage, latest: RegisteredSchema): boolean {
  const isEmpty = mostFrequent === undefined
  // A topic with plain JSON and a JSON Schema subject may be meant to have no schema ids.
  const isPlainJsonSubject = expected.kind === 'json' && latest.type === 'JSON'
  return isEmpty || (isMostlyText && !isPlainJsonSubject)
}

/** Returns one tier for the latest version of a subject, and one for each older version. A Protobuf tier has an encoding per message. */
function listSubjectTiers(subject: string, latest: RegisteredSchema): PartEncoding[][] {
  // Other formats have no message types, so their tiers have a single encoding without one.
  const messages = latest.type === 'PROTOBUF' ? messageNames(latest.schema).map(name => ({ name })) : [undefined]
  const latestVersion = latest.registeredAs?.version ?? 1
  const olderCount = Math.min(latestVersion - 1, olderVersionsMax)
  const olderVersions = Array.from({ length: olderCount }, (_, index) => latestVersion - 1 - index)
  const listEncodings = (version?: number) =>
    messages.map((message): PartEncoding => ({ encoding: 'registry', subject, version, message }))
  // An encoding without a version means the latest one.
  return [listEncodings(), ...olderVersions.map(listEncodings)]
}

function keepFirstOfEach<Item>(items: readonly Item[], toKey: (item: Item) => unknown): Item[] {
  const keys = items.map(toKey)
  return items.filter((_item, index) => keys.indexOf(keys[index]) === index)
}

export function toEncoding(envelope: Envelope): PartEncoding {
  const { localSchema, subject, message } = envelope
  return localSchema === undefined
    ? { encoding: 'registry', envelope, subject, message }
    : { encoding: 'schema', envelope, schema: `schema:${localSchema}` }
}
