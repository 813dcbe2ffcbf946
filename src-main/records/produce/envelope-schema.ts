// Reads the schema for a new key or value from a registry, together with the "envelope" that will name that schema in the record.
// An envelope has a framing (such as Confluent's prefix or Apicurio's headers) and an id, whose kind depends on the registry.
// Example: version 3 of `orders-value` has the id 42 → its schema, and { framing: 'confluent', id: { kind: 'id', value: '42' }, … }.
import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { findGlobalId } from '../../connections/registry/apicurio.ts'
import { registryClient } from '../../connections/registry/client.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { schemaReader, type VersionedSchema } from '../../connections/registry/schema-reader.ts'
import type { Envelope, EnvelopeId } from '../../contract/envelope.ts'
import { globalIdKey, glueKey, guidKey, idKey, versionKey } from '../../formats/decoders/schemas/schema-keys.ts'
import { isSchema, type RegisteredSchema, type Schemas } from '../../formats/decoders/schemas/schemas.ts'

/** The registries of a connection. It may have a schema registry, AWS Glue, both or neither. */
export interface RegistrySources {
  readonly registry: HttpAddress | null
  readonly glue?: Schemas | undefined
}

interface ChosenSchema {
  readonly envelope: Envelope
  readonly schema: RegisteredSchema
}

/** Reads the schema that an envelope names. The envelope must have an `id`, which is whatever its framing uses to name a schema. */
export async function readSchemaById(
  envelope: Envelope,
  { topic, part }: { readonly topic: string; readonly part: 'key' | 'value' },
  registries: RegistrySources,
): Promise<ChosenSchema> {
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

/** Reads a version of a subject, and builds an envelope for it that has the same framing as `template`, an existing envelope. */
export async function readSchemaVersion(
  template: Envelope,
  { subject, version }: { readonly subject: string; readonly version: number | 'latest' },
  registries: RegistrySources,
): Promise<ChosenSchema> {
  const registry = requireRegistry(registries)
  // A Glue schema can only be chosen by the id that an existing record has, which `readSchemaById` handles.
  if (template.framing === 'glue') throw new Error('of AWS Glue, only versions that recent records use can be written')
  const schema = await schemaReader(registryClient(registry)).version(subject, version)
  // The template's headers, and how it names a Protobuf message type, only fit another schema of the same format.
  const isSameFormat = template.format === schema.type
  // A `bare` record does not name its schema, so its envelope has no id.
  const id = template.framing === 'bare' ? undefined : await findEnvelopeId(schema, template.id, subject, registry)
  const envelope: Envelope = {
    framing: template.framing,
    id,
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

function requireRegistry({ registry }: RegistrySources): HttpAddress {
  if (registry === null) throw badInput('the connection has no schema registry', 'Add one in the connection settings.')
  return registry
}
