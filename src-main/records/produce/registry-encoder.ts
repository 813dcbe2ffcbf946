// Builds the encoder for a key or value whose schema is in a registry. An "envelope" is what a serializer adds to name the schema: its
// framing (such as Confluent's prefix or Apicurio's headers), the schema id and, for Protobuf, the message type.
// The new envelope is modelled on a "template": the envelope in the request, or else that of one of the topic's recent records.
// Example: the user chooses version 3 of `orders-value`, and recent records name their schema by a GUID in a header. The new record
// then gets such a header too, with the GUID of version 3.
import { badInput } from '../../base/failures.ts'
import type { Envelope } from '../../contract/envelope.ts'
import { FailureError } from '../../contract/failure.ts'
import { createSchemaEncoder, type PartEncoder, registeredMessage } from '../../formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import type { TypedPart } from './encode-record.ts'
import { withProtobufMessage } from './envelope-message.ts'
import { readSchemaById, readSchemaVersion, type RegistrySources } from './envelope-schema.ts'

export interface RegistryEncoder extends PartEncoder {
  readonly schema: RegisteredSchema
}

interface EncodingTarget {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** Newest first. */
  readonly recentEnvelopes: readonly Envelope[]
}

/** Never registers a schema. Throws BAD_INPUT, or REFUSED if the schema has data contract rules, which Brokerbench cannot execute. */
export async function loadRegistryEncoder(
  request: TypedPart,
  target: EncodingTarget,
  registries: RegistrySources,
): Promise<RegistryEncoder> {
  if (request.envelope === undefined && request.subject === undefined)
    throw badInput(`${target.part}: choose a subject of the schema registry`)
  const template = request.envelope ?? chooseTemplate(request, target.recentEnvelopes)
  const subject = request.subject ?? template.subject ?? `${target.topic}-${target.part}`
  try {
    const { envelope, schema } = isLookedUpById(request, template)
      ? await readSchemaById(template, target, registries)
      : await readSchemaVersion(template, { subject, version: chooseVersion(request, template) }, registries)
    const message = chooseMessage(request, schema)
    const completeEnvelope = withProtobufMessage(envelope, template, message, target.part)
    return { ...createSchemaEncoder(completeEnvelope, schema, target.part), schema }
  } catch (error) {
    if (error instanceof FailureError) throw error
    const schemaLabel = request.version === undefined ? 'the schema' : `version ${request.version}`
    throw badInput(`cannot get ${schemaLabel} of subject ${JSON.stringify(subject)}: ${(error as Error).message}`)
  }
}

/**
 * Prefers the envelope of a record with the same subject, version and message, whose headers and message indexes then apply too.
 * Otherwise takes any envelope with a registry's framing, and Confluent's as the last resort.
 */
function chooseTemplate({ subject, version, message }: TypedPart, recentEnvelopes: readonly Envelope[]): Envelope {
  const withSameSubject = recentEnvelopes.filter(it => it.subject === subject)
  const withSameVersion = withSameSubject.filter(it => version === undefined || it.version === version)
  const closestEnvelope =
    withSameVersion.find(it => it.message?.name === message?.name) ?? withSameVersion[0] ?? withSameSubject[0]
  // Avro's single-object encoding has only a fingerprint of the schema, and a `bare` record does not name its schema at all.
  const hasRegistryFraming = ({ framing }: Envelope) => framing !== 'single-object' && framing !== 'bare'
  return closestEnvelope ?? recentEnvelopes.find(hasRegistryFraming) ?? { framing: 'confluent' }
}

/** Whether the request leaves the template's subject and version as they are. */
function keepsTemplateSchema({ subject, version }: TypedPart, template: Envelope): boolean {
  const isSameSubject = subject === undefined || subject === template.subject
  const isSameVersion = version === undefined || version === template.version
  return isSameSubject && isSameVersion
}

/** Whether to read the schema by the template's id, instead of by subject and version. */
function isLookedUpById(request: TypedPart, template: Envelope): boolean {
  if (template.id === undefined || !keepsTemplateSchema(request, template)) return false
  // An envelope in the request asks for exactly that schema. AWS Glue schemas cannot be looked up in any other way.
  return request.envelope !== undefined || template.framing === 'glue'
}

/** Returns the version that the request names. Otherwise, the version in its envelope applies, unless it names another subject. */
function chooseVersion(request: TypedPart, template: Envelope): number | 'latest' {
  const envelopeVersion = keepsTemplateSchema(request, template) ? request.envelope?.version : undefined
  return request.version ?? envelopeVersion ?? 'latest'
}

/** Returns the Protobuf message type to write. If the request has neither a message nor an envelope, it is the schema's first message. */
function chooseMessage({ message, envelope }: TypedPart, schema: RegisteredSchema): Envelope['message'] {
  const needsDefault = message === undefined && envelope === undefined && schema.type === 'PROTOBUF'
  return needsDefault ? { name: registeredMessage(schema).type.fullName } : message
}
