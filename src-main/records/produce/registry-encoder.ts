// Builds the encoder for a key or value whose schema is in a registry. An "envelope" is what a serializer adds to name the schema: its
// framing (such as Confluent's prefix or Apicurio's headers), the schema id and, for Protobuf, the message type.
// The new envelope is modelled on a "template": the envelope in the request, or else that of one of the topic's recent records.
// Example: the user chooses version 3 of `orders-value`, and recent records name their schema by a GUID in a header. The new record
// then gets such a header too, with the GUID of version 3.
import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { findGlobalId } from '../../connections/registry/apicurio.ts'
import { registryClient } from '../../connections/registry/client.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { schemaReader, type VersionedSchema } from '../../connections/registry/schema-reader.ts'
import { type Envelope, envelopeHeaders, type EnvelopeId } from '../../contract/envelope.ts'
import { FailureError } from '../../contract/failure.ts'
import { globalIdKey, glueKey, guidKey, idKey, versionKey } from '../../formats/decoders/schemas/schema-keys.ts'
import { createSchemaEncoder, type PartEncoder, registeredMessage } from '../../formats/decoders/schemas/schema-encoders.ts'
import { isSchema, type RegisteredSchema, type Schemas } from '../../formats/decoders/schemas/schemas.ts'
import { toSimpleName } from '../../formats/decoders/schemas/write-envelope.ts'
import type { TypedPart } from './encode-record.ts'

export interface RegistryEncoder extends PartEncoder {
  readonly schema: RegisteredSchema
}

interface EncodingTarget {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** Newest first. */
  readonly recentEnvelopes: readonly Envelope[]
}

interface Registries {
  readonly registry: HttpAddress | null
  readonly glue?: Schemas | undefined
}

interface ChosenSchema {
  readonly envelope: Envelope
  readonly schema: RegisteredSchema
}

/** Only reads from the registry. Throws BAD_INPUT, and REFUSED for a schema with rules. */
export async function loadRegistryEncoder(
  request: TypedPart,
  target: EncodingTarget,
  registries: Registries,
): Promise<RegistryEncoder> {
  const template = request.envelope ?? chooseTemplate(request, target.recentEnvelopes)
  const subject = request.subject ?? template.subject ?? `${target.topic}-${target.part}`
  if (request.envelope === undefined && request.subject === undefined)
    throw badInput(`${target.part}: choose a subject of the schema registry`)
  try {
    const { envelope, schema } = isLookedUpById(request, template)
      ? await readById(template, target, registries)
      : await readVersion(template, { subject, version: chooseVersion(request, template) }, requireRegistry(registries))
    const message = chooseMessage(request, schema)
    const completeEnvelope = withMessage(envelope, template, message, target.part)
    return { ...createSchemaEncoder(completeEnvelope, schema, target.part), schema }
  } catch (error) {
    if (error instanceof FailureError) throw error
    const schemaLabel = request.version === undefined ? 'the schema' : `version ${request.version}`
    throw badInput(`cannot get ${schemaLabel} of subject ${JSON.stringify(subject)}: ${(error as Error).message}`)
  }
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

/** The version in the request's envelope does not apply to another subject. */
function chooseVersion(request: TypedPart, template: Envelope): number | 'latest' {
  const envelopeVersion = keepsTemplateSchema(request, template) ? request.envelope?.version : undefined
  return request.version ?? envelopeVersion ?? 'latest'
}

function requireRegistry({ registry }: Registries): HttpAddress {
  if (registry === null) throw badInput('the connection has no schema registry', 'Add one in the connection settings.')
  return registry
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

/** Reads the schema with the envelope's id. Unlike a version number, an id still resolves after its version has been deleted. */
async function readById(envelope: Envelope, { topic, part }: EncodingTarget, registries: Registries): Promise<ChosenSchema> {
  const { kind, value } = envelope.id as EnvelopeId
  const subject = envelope.subject ?? `${topic}-${part}`
  const store = kind === 'glue-version' ? registries.glue : registrySchemas(requireRegistry(registries))
  if (store === undefined) throw badInput('the connection has no AWS Glue region', 'Add one in the connection settings.')
  // The store caches each schema under a key that is derived from its id.
  const keysByIdKind: Partial<Record<EnvelopeId['kind'], string>> = {
    'glue-version': glueKey(value, topic),
    guid: guidKey(value, subject),
    version: versionKey(subject, Number(value)),
    'global-id': globalIdKey(Number(value), subject),
  }
  const key = keysByIdKind[kind] ?? idKey(Number(value), subject)
  await store.load([key])
  const schemaOrProblem = store.get(key)
  if (isSchema(schemaOrProblem)) return { envelope, schema: schemaOrProblem }
  throw new Error(typeof schemaOrProblem === 'object' ? schemaOrProblem.problem : `the registry has no schema ${value}`)
}

/** Reads a version of a subject, and builds an envelope for it with the template's framing. */
async function readVersion(
  template: Envelope,
  { subject, version }: { readonly subject: string; readonly version: number | 'latest' },
  registry: HttpAddress,
): Promise<ChosenSchema> {
  if (template.framing === 'glue') throw new Error('of AWS Glue, only versions that recent records use can be written')
  const schema = await schemaReader(registryClient(registry)).version(subject, version)
  // The template's headers and its way of naming messages are specific to Avro, Protobuf or JSON Schema.
  const isSameFormat = template.format === schema.type
  const envelope: Envelope = {
    framing: template.framing,
    id: template.framing === 'bare' ? undefined : await findEnvelopeId(schema, template.id, subject, registry),
    subject,
    version: schema.registeredAs?.version,
    ...(isSameFormat && { messageNaming: template.messageNaming, headers: template.headers }),
  }
  return { envelope, schema }
}

/** Returns the schema's id of the same kind as the template's id. Falls back to the plain schema id, as when the registry has no GUIDs. */
async function findEnvelopeId(
  schema: VersionedSchema,
  templateId: EnvelopeId | undefined,
  subject: string,
  registry: HttpAddress,
): Promise<EnvelopeId> {
  if (templateId?.kind === 'guid' && schema.guid !== undefined) return { kind: 'guid', value: schema.guid }
  if (templateId?.kind === 'version') return { kind: 'version', value: String(schema.registeredAs?.version) }
  // Apicurio has two kinds of id. Its content id is the plain schema id, while the global id has to be looked up.
  if (templateId?.kind === 'content-id') return { ...templateId, value: String(schema.id) }
  if (templateId?.kind === 'global-id') {
    // Without a known version, any version of the subject that has this schema will do.
    const unknownVersion = 0
    const preferredVersion = schema.registeredAs ?? { subject, version: unknownVersion }
    return { ...templateId, value: String(await findGlobalId(registryClient(registry), preferredVersion, schema.id)) }
  }
  return { kind: 'id', value: String(schema.id) }
}

/** Returns the Protobuf message type to write. If the request has neither a message nor an envelope, it is the schema's first message. */
function chooseMessage({ message, envelope }: TypedPart, schema: RegisteredSchema): Envelope['message'] {
  const needsDefault = message === undefined && envelope === undefined && schema.type === 'PROTOBUF'
  return needsDefault ? { name: registeredMessage(schema).type.fullName } : message
}

/** Sets the envelope's Protobuf message type, and updates Apicurio's header that names the message's Java class. */
function withMessage(
  envelope: Envelope,
  template: Envelope,
  chosenMessage: Envelope['message'],
  part: 'key' | 'value',
): Envelope {
  // A template without a subject is assumed to be for the same one.
  const isSameSubject = (template.subject ?? envelope.subject) === envelope.subject
  const templateMessage = isSameSubject ? template.message : undefined
  // The template's message is preferred if it fits, because it has the message indexes, which Confluent's format writes instead of a name.
  const keepsTemplateMessage = chosenMessage === undefined || chosenMessage.name === templateMessage?.name
  const message = keepsTemplateMessage ? templateMessage : chosenMessage
  const headers = envelope.headers?.flatMap(header => {
    if (header.name !== envelopeHeaders[part].javaClass) return [header]
    // The class for another subject is unknown, so the header is dropped.
    if (!isSameSubject) return []
    if (templateMessage === undefined || message === undefined) return [header]
    return [{ ...header, text: renameJavaClass(header.text, templateMessage.name, message.name) }]
  })
  return { ...envelope, message, headers }
}

/** `outer` is the package and any enclosing classes, as in `com.shop.Orders$`. */
const javaClassName = /^(?<outer>.*[.$])?(?<simple>.*)$/

/** Turns `com.shop.Orders$Placed` into `com.shop.Orders$Paid`. A class that is not named after `oldMessage` stays as it is. */
function renameJavaClass(className: string, oldMessage: string, newMessage: string): string {
  const { outer = '', simple } = javaClassName.exec(className)?.groups ?? {}
  return simple === toSimpleName(oldMessage) ? outer + toSimpleName(newMessage) : className
}
