import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { findGlobalId } from '../../connections/registry/apicurio.ts'
import { registryClient } from '../../connections/registry/client.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { schemaReader, type VersionedSchema } from '../../connections/registry/schema-reader.ts'
import { type Envelope, envelopeHeaders, type EnvelopeId } from '../../contract/envelope.ts'
import { FailureError } from '../../contract/failure.ts'
import { globalIdKey, glueKey, guidKey, idKey, versionKey } from '../../formats/decoders/schemas/schema-keys.ts'
import {
  createSchemaEncoder,
  isSchema,
  type PartEncoder,
  registeredMessage,
  type RegisteredSchema,
  type Schemas,
} from '../../formats/decoders/schemas/schemas.ts'
import { toSimpleName } from '../../formats/decoders/schemas/write-envelope.ts'
import type { TypedPart } from './encode-record.ts'

export interface RegistryEncoder extends PartEncoder {
  readonly schema: RegisteredSchema
}

interface EncodedPart {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** The envelopes of the topic's recent records, newest first. */
  readonly usual: readonly Envelope[]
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
export async function loadRegistryEncoder(typed: TypedPart, at: EncodedPart, registries: Registries): Promise<RegistryEncoder> {
  const template = typed.envelope ?? chooseTemplate(typed, at.usual)
  const subject = typed.subject ?? template.subject ?? `${at.topic}-${at.part}`
  if (typed.envelope === undefined && typed.subject === undefined)
    throw badInput(`${at.part}: choose a subject of the schema registry`)
  const isSameSubject = typed.subject === undefined || typed.subject === template.subject
  const isSameVersion = typed.version === undefined || typed.version === template.version
  const isSameSchema = isSameSubject && isSameVersion
  // Glue is only ever searched by the id of a version.
  const prefersId = typed.envelope !== undefined || template.framing === 'glue'
  const isLookedUpById = isSameSchema && template.id !== undefined && prefersId
  const envelopeVersion = isSameSchema ? typed.envelope?.version : undefined
  const version = typed.version ?? envelopeVersion ?? 'latest'
  try {
    const { envelope, schema } = isLookedUpById
      ? await readById(template, at, registries)
      : await readVersion(template, { subject, version }, requireRegistry(registries))
    const message = chooseMessage(typed, schema)
    return { ...createSchemaEncoder(withMessage(envelope, template, message, at.part), schema, at.part), schema }
  } catch (error) {
    if (error instanceof FailureError) throw error
    const which = typed.version === undefined ? 'the schema' : `version ${typed.version}`
    throw badInput(`cannot get ${which} of subject ${JSON.stringify(subject)}: ${(error as Error).message}`)
  }
}

function requireRegistry({ registry }: Registries): HttpAddress {
  if (registry === null) throw badInput('the connection has no schema registry', 'Add one in the connection settings.')
  return registry
}

/** Prefers a record of the same subject, version and message, whose headers and indexes then apply too. */
function chooseTemplate({ subject, version, message }: TypedPart, usual: readonly Envelope[]): Envelope {
  const ofSubject = usual.filter(it => it.subject === subject)
  const ofVersion = ofSubject.filter(it => version === undefined || it.version === version)
  const found = ofVersion.find(it => it.message?.name === message?.name) ?? ofVersion[0] ?? ofSubject[0]
  return found ?? usual.find(it => it.framing !== 'single-object' && it.framing !== 'bare') ?? { framing: 'confluent' }
}

/** An id still resolves after its version has been deleted. */
async function readById(envelope: Envelope, { topic, part }: EncodedPart, registries: Registries): Promise<ChosenSchema> {
  const { kind, value } = envelope.id as EnvelopeId
  const subject = envelope.subject ?? `${topic}-${part}`
  const store = kind === 'glue-version' ? registries.glue : registrySchemas(requireRegistry(registries))
  if (store === undefined) throw badInput('the connection has no AWS Glue region', 'Add one in the connection settings.')
  const keys: Partial<Record<EnvelopeId['kind'], string>> = {
    'glue-version': glueKey(value, topic),
    guid: guidKey(value, subject),
    version: versionKey(subject, Number(value)),
    'global-id': globalIdKey(Number(value), subject),
  }
  const key = keys[kind] ?? idKey(Number(value), subject)
  await store.load([key])
  const found = store.get(key)
  if (isSchema(found)) return { envelope, schema: found }
  throw new Error(typeof found === 'object' ? found.problem : `the registry has no schema ${value}`)
}

async function readVersion(
  template: Envelope,
  { subject, version }: { readonly subject: string; readonly version: number | 'latest' },
  registry: HttpAddress,
): Promise<ChosenSchema> {
  if (template.framing === 'glue') throw new Error('of AWS Glue, only versions that recent records use can be written')
  const schema = await schemaReader(registryClient(registry)).version(subject, version)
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

/** Returns the schema's id of the same kind as `like`. A header can hold an id if the registry has no GUIDs. */
async function findEnvelopeId(
  schema: VersionedSchema,
  like: EnvelopeId | undefined,
  subject: string,
  registry: HttpAddress,
): Promise<EnvelopeId> {
  if (like?.kind === 'guid' && schema.guid !== undefined) return { kind: 'guid', value: schema.guid }
  if (like?.kind === 'version') return { kind: 'version', value: String(schema.registeredAs?.version) }
  if (like?.kind === 'content-id') return { ...like, value: String(schema.id) }
  if (like?.kind !== 'global-id') return { kind: 'id', value: String(schema.id) }
  const version = schema.registeredAs ?? { subject, version: 0 }
  return { ...like, value: String(await findGlobalId(registryClient(registry), version, schema.id)) }
}

/** Without an envelope, the default is the schema's first message, as for samples. The topic's records decide only the framing. */
function chooseMessage({ message, envelope }: TypedPart, schema: RegisteredSchema): Envelope['message'] {
  if (message !== undefined || envelope !== undefined || schema.type !== 'PROTOBUF') return message
  return { name: registeredMessage(schema).type.fullName }
}

/** `outer` is the package and any enclosing classes, as in `com.shop.Orders$`. */
const javaClassName = /^(?<outer>.*[.$])?(?<simple>.*)$/

/** Apicurio's header with the Java class must follow the message, and does not apply to another subject. */
function withMessage(envelope: Envelope, template: Envelope, chosen: Envelope['message'], part: 'key' | 'value'): Envelope {
  const isSameSubject = (template.subject ?? envelope.subject) === envelope.subject
  const before = isSameSubject ? template.message : undefined
  const message = chosen === undefined || chosen.name === before?.name ? before : chosen
  const headers = envelope.headers?.flatMap(header => {
    if (header.name !== envelopeHeaders[part].javaClass) return [header]
    if (!isSameSubject) return []
    const className = javaClassName.exec(header.text)?.groups
    const outer = className?.outer ?? ''
    const isOfMessage = before !== undefined && message !== undefined && className?.simple === toSimpleName(before.name)
    return [isOfMessage ? { ...header, text: outer + toSimpleName(message.name) } : header]
  })
  return { ...envelope, message, headers }
}
