// Fetches from a schema registry the schemas that a set of records uses, so that they can be stored or copied with the records.
// A `SchemaKey` identifies a schema by the path that fetches it, such as `/schemas/ids/5?subject=orders-value` or `/schemas/guids/…`.
import { z } from 'zod'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import {
  stripSchemaId,
  idKey,
  toRequestPath,
  subjectIn,
  versionsPath,
  type SchemaKey,
} from '../../formats/decoders/schemas/schema-keys.ts'
import { HttpError } from '../http/http-error.ts'
import type { RegistryClient } from './client.ts'
import { schemaResponse, versionsResponse, inContextOf, parseResponse, readIdOfGuid } from './schema-reader.ts'
import { fetchWholeList } from './paged-list.ts'

export interface FetchedSchemas {
  /** In dependency order: each schema follows those that it references. */
  readonly schemas: readonly SlicedSchema[]
  /** The numeric schema id of each key that was found, also if the key has a GUID. */
  readonly ids: ReadonlyMap<SchemaKey, number>
  /** `isMissing` means that the registry has no such schema: the record may just happen to start with bytes that look like an id. */
  readonly problems: readonly { readonly key: SchemaKey; readonly problem: string; readonly isMissing: boolean }[]
}

const schemaId = z.number().int().min(0).max(2_147_483_647)
const responseWithOptionalId = schemaResponse.extend({ id: schemaId.nullish() })
const referenceDepthMax = 100
/** Binary data can look like thousands of schema ids. After this many unknown ids for a subject, its other ids are not looked up. */
const missesMax = 20

/**
 * Fetches the schemas with their references and subjects, one request at a time. Registry errors are returned as `problems`, and only
 * an aborted `signal` rejects. After an outage, no further requests are sent.
 */
export async function schemasById(
  client: RegistryClient,
  keys: Iterable<SchemaKey>,
  signal: AbortSignal,
): Promise<FetchedSchemas> {
  const state: FetchState = { request: path => client.request(path, { signal }), schemas: new Map(), references: new Set() }
  const ids = new Map<SchemaKey, number>()
  const problems: FetchedSchemas['problems'][number][] = []
  const missCounts = new Map<string, number>()
  let outage: HttpError | undefined
  for (const key of keys) {
    // Without its id, a key is the same for all schemas of a subject.
    const subjectKey = stripSchemaId(key)
    const missCount = missCounts.get(subjectKey) ?? 0
    try {
      // These two errors skip the request. They are caught below, so that the key is reported like one whose request has failed.
      if (outage !== undefined) throw outage
      if (missCount >= missesMax) throw new HttpError('missing', 'too many others were unknown')
      ids.set(key, await fetchByKey(state, key))
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof HttpError)) throw error
      if (error.kind === 'outage') outage = error
      if (error.kind === 'missing') missCounts.set(subjectKey, missCount + 1)
      problems.push({ key, problem: error.message, isMissing: error.kind === 'missing' })
    }
  }
  return { schemas: [...state.schemas.values()], ids, problems }
}

/** The state of one `schemasById` call. The functions below add to `schemas` and `references`. */
interface FetchState {
  readonly request: (path: string) => Promise<string>
  readonly schemas: Map<number, SlicedSchema>
  /** The paths of the references that were fetched. */
  readonly references: Set<string>
}

/** Adds the key's schema to `state.schemas`, unless it is there already, and returns its id. */
async function fetchByKey(state: FetchState, key: SchemaKey): Promise<number> {
  if (!key.startsWith('/schemas/')) throw new HttpError('refused', "Apicurio's global ids are not supported")
  const idInKey = /^\/schemas\/ids\/(\d+)/.exec(key)?.[1]
  if (idInKey !== undefined && state.schemas.has(Number(idInKey))) return Number(idInKey)
  const response = parseResponse(await state.request(toRequestPath(key)), responseWithOptionalId)
  // If the key has a GUID instead of an id, the id is in the response, or else takes another request.
  const id = idInKey === undefined ? (response.id ?? (await readIdOfGuid(state, key))) : Number(idInKey)
  await addSchema(state, { ...response, id, subject: response.subject ?? subjectIn(key) })
  return id
}

type SchemaResponse = z.output<typeof schemaResponse> & { readonly id: number; readonly subject: string }

/** Adds a schema to `state.schemas`, after the schemas that it references. */
async function addSchema(state: FetchState, response: SchemaResponse, depth = 0): Promise<void> {
  if (depth > referenceDepthMax) throw new HttpError('refused', `its references are more than ${referenceDepthMax} levels deep`)
  const { schemas } = state
  // A reference is resolved in the registry context (namespace) of the schema that has it.
  const references = response.references.map(it => ({ ...it, subject: inContextOf(response.subject, it.subject) }))
  if (!schemas.has(response.id)) {
    for (const reference of references) await addReference(state, reference, depth + 1)
    const versions = await fetchVersions(state, response)
    schemas.set(response.id, {
      id: response.id,
      type: response.schemaType ?? 'AVRO',
      schema: response.schema,
      references,
      versions,
    })
  }
  addVersionIfUnlisted(state, response)
}

/**
 * `fetchVersions` does not return deleted versions, but another schema may still reference one. So if a response names its own subject and
 * version, as that for a reference does, they are added to the schema's list.
 */
function addVersionIfUnlisted({ schemas }: FetchState, { id, subject, version }: SchemaResponse): void {
  const listedVersions = schemas.get(id)?.versions
  if (!version || listedVersions === undefined) return
  const isListed = listedVersions.some(it => it.subject === subject && it.version === version)
  if (!isListed) listedVersions.push({ subject, version })
}

/** Fetches a referenced version, even a deleted one, and adds its schema with all that this references in turn. */
async function addReference(state: FetchState, { subject, version }: SlicedSchema['references'][number], depth: number) {
  const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`
  if (state.references.has(path)) return
  const response = parseResponse(await state.request(path), schemaResponse.extend({ id: schemaId }))
  await addSchema(state, { ...response, subject, version: response.version ?? version }, depth)
  state.references.add(path)
}

/** Returns the subjects and versions under which the schema is registered. */
async function fetchVersions({ request }: FetchState, response: SchemaResponse): Promise<SlicedSchema['versions']> {
  try {
    const path = versionsPath(idKey(response.id, response.subject)) ?? ''
    return (await fetchWholeList({ request }, path, versionsResponse)).filter(it => it.version >= 1)
  } catch (error) {
    // Not every registry supports this endpoint, or allows it for every user.
    if (error instanceof HttpError && error.kind !== 'outage') return []
    throw error
  }
}
