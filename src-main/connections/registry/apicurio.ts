// Reads schemas through Apicurio's own API, as far as versions 2 and 3 agree. Its Confluent-compatible API has no global ids.
import { z } from 'zod'
import type { SubjectVersion } from '../../contract/views/registry.ts'
import { decompileProto } from '../../formats/decoders/protobuf/proto-descriptor.ts'
import { type ReferencedSchema, resolveReferences } from '../../formats/decoders/schemas/schema-references.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { HttpError } from '../http/http-error.ts'
import type { RegistryClient } from './client.ts'
import { parseResponse } from './schema-reader.ts'

const api = 'apicurio'
const versionsMax = 1_000

const versionList = z.object({
  versions: z.array(z.object({ version: z.coerce.string(), globalId: z.number().int(), contentId: z.number().int() })),
})

/** Throws HttpError. */
async function listVersions(client: RegistryClient, artifact: string, group = 'default') {
  const path = `/groups/${encodeURIComponent(group)}/artifacts/${encodeURIComponent(artifact)}/versions?limit=${versionsMax}`
  return parseResponse(await client.request(path, { api }), versionList).versions
}

/** Throws HttpError. */
export async function findGlobalId(
  client: RegistryClient,
  { subject, version }: SubjectVersion,
  contentId: number,
): Promise<number> {
  const candidates = (await listVersions(client, subject)).filter(it => it.contentId === contentId)
  const found = candidates.find(it => it.version === String(version)) ?? candidates.at(-1)
  if (found === undefined) throw new HttpError('missing', `the registry reports no global id for version ${version}`)
  return found.globalId
}

/** Reads a schema by its global id. `subject` is that of the topic, and is named in the result if it has the schema. Throws HttpError. */
export async function readByGlobalId(client: RegistryClient, id: number, subject: string): Promise<RegisteredSchema> {
  const schema = await readContent(client, id, '?dereference=true')
  const type = inferSchemaType(schema)
  // Dereferencing inlines the references of Avro and JSON Schema, but not the imports of Protobuf.
  const hasImports = type === 'PROTOBUF' && /\bimport\b/.test(schema)
  const [references, versions] = await Promise.all([
    hasImports ? readImports(client, id) : [],
    listVersions(client, subject).catch(() => []),
  ])
  const index = versions.findIndex(it => it.globalId === id)
  const label = versions[index]?.version ?? ''
  const version = /^\d+$/.test(label) ? Number(label) : index + 1
  const registeredAs = index < 0 ? undefined : { subject, version }
  return { type, schema, references, registeredAs }
}

/** A dereferenced Protobuf schema arrives as a binary descriptor, which has control characters. */
async function readContent(client: RegistryClient, id: number, query = ''): Promise<string> {
  const bytes = Buffer.from(await client.request(`/ids/globalIds/${id}${query}`, { api, responseEncoding: 'latin1' }), 'latin1')
  const isDescriptor = bytes.some(byte => byte < 0x09 || (byte > 0x0d && byte < 0x20))
  return decompileProto(bytes.toString(isDescriptor ? 'base64' : 'utf8'))
}

const referenceList = z.array(
  z.object({ name: z.string(), groupId: z.string().nullish(), artifactId: z.string(), version: z.coerce.string() }),
)

/** Each reference gets its global id in place of a version number, because versions can have any name. */
async function readImports(client: RegistryClient, id: number): Promise<readonly ReferencedSchema[]> {
  const listReferences = async (globalId: number) => {
    const listed = parseResponse(await client.request(`/ids/globalIds/${globalId}/references`, { api }), referenceList)
    const references = []
    for (const { name, groupId, artifactId, version } of listed) {
      const found = (await listVersions(client, artifactId, groupId ?? undefined)).find(it => it.version === version)
      if (found !== undefined) references.push({ name, subject: artifactId, version: found.globalId })
    }
    return references
  }
  const direct = await listReferences(id).catch((error: unknown) => {
    if (isMissing(error)) return []
    throw error
  })
  return await resolveReferences(direct, async (_artifact, globalId) => ({
    schema: await readContent(client, globalId),
    references: await listReferences(globalId),
  }))
}

/**
 * An id in a prefix can be a content id or a global id, depending on the producer's settings. Prefers the one that belongs to the topic's
 * own artifact, and otherwise `usual`, the default for the size of the id. Throws HttpError.
 */
export async function readByEitherId(
  read: (kind: ApicurioIdKind) => Promise<RegisteredSchema>,
  usual: ApicurioIdKind,
  subject: string,
): Promise<RegisteredSchema> {
  const kinds = [usual, usual === 'content-id' ? 'global-id' : 'content-id'] as const
  const results = await Promise.allSettled(kinds.map(async idKind => ({ ...(await read(idKind)), idKind })))
  const error: unknown = results[0]?.status === 'rejected' ? results[0].reason : undefined
  const found = results.flatMap(it => (it.status === 'fulfilled' ? [it.value] : []))
  const own = found.filter(it => it.registeredAs?.subject === subject)
  const [chosen, rival] = own.length > 0 ? own : found
  // If the lookup of the usual kind has failed, a schema of another artifact may be the wrong one.
  const hasLookupFailed = error !== undefined && !isMissing(error)
  if (chosen === undefined || (hasLookupFailed && own.length === 0)) throw error
  return rival === undefined || rival.schema === chosen.schema ? chosen : { ...chosen, rival }
}

const isMissing = (error: unknown): boolean => error instanceof HttpError && error.kind === 'missing'

type ApicurioIdKind = NonNullable<RegisteredSchema['idKind']>

const avroTypes: ReadonlySet<unknown> = new Set(
  'null boolean int long float double bytes string record error enum array map fixed'.split(' '),
)

/** Apicurio responds with the text of a schema, but not with its type. */
function inferSchemaType(schema: string): RegisteredSchema['type'] {
  let value: unknown
  try {
    value = JSON.parse(schema)
  } catch {
    if (/\b(syntax|message|package|import|enum)\b/.test(schema)) return 'PROTOBUF'
    throw new HttpError('refused', 'it is not an Avro, Protobuf or JSON schema')
  }
  if (Array.isArray(value) || typeof value === 'string') return 'AVRO'
  const { type, $schema, properties } = (value ?? {}) as { type?: unknown; $schema?: unknown; properties?: unknown }
  if ($schema !== undefined || properties !== undefined) return 'JSON'
  return avroTypes.has(type) || typeof type === 'object' ? 'AVRO' : 'JSON'
}
