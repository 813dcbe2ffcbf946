import { z } from 'zod'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import {
  stripSchemaId,
  idKey,
  pathIn,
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
  /** The id of each key that was found. A key can also be a GUID. */
  readonly ids: ReadonlyMap<SchemaKey, number>
  /** `isMissing` means that the registry has no such schema, so the bytes may only look like an id. */
  readonly problems: readonly { readonly key: SchemaKey; readonly problem: string; readonly isMissing: boolean }[]
}

const id = z.number().int().min(0).max(2_147_483_647)
const maybeWithId = schemaResponse.extend({ id: id.nullish() })
const depthMax = 100
/** Binary keys can look like thousands of ids. After this many unknown ones in a topic's keys or values, the rest are not looked up. */
const missesMax = 20

/**
 * Fetches the schemas that records refer to (`Framing.schema`), with their references and subjects, one request at a time. Rejects only
 * when `signal` aborts. After an outage, no further requests are sent.
 */
export async function schemasById(
  client: RegistryClient,
  keys: Iterable<SchemaKey>,
  signal: AbortSignal,
): Promise<FetchedSchemas> {
  const fetching: Fetching = { request: path => client.request(path, { signal }), schemas: new Map(), references: new Set() }
  const ids = new Map<SchemaKey, number>()
  const problems: FetchedSchemas['problems'][number][] = []
  const misses = new Map<string, number>()
  let outage: Error | undefined
  for (const key of keys) {
    try {
      if (outage !== undefined) throw outage
      if ((misses.get(stripSchemaId(key)) ?? 0) >= missesMax) throw new HttpError('missing', 'too many others were unknown')
      ids.set(key, await fetchNamed(fetching, key))
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof HttpError)) throw error
      if (error.kind === 'outage') outage = error
      if (error.kind === 'missing') misses.set(stripSchemaId(key), (misses.get(stripSchemaId(key)) ?? 0) + 1)
      problems.push({ key, problem: error.message, isMissing: error.kind === 'missing' })
    }
  }
  return { schemas: [...fetching.schemas.values()], ids, problems }
}

interface Fetching {
  readonly request: (path: string) => Promise<string>
  readonly schemas: Map<number, SlicedSchema>
  /** The paths of the references that were fetched. */
  readonly references: Set<string>
}

async function fetchNamed(fetching: Fetching, key: SchemaKey): Promise<number> {
  if (!key.startsWith('/schemas/')) throw new HttpError('refused', "Apicurio's global ids are not supported")
  const inKey = /^\/schemas\/ids\/(\d+)/.exec(key)?.[1]
  if (inKey !== undefined && fetching.schemas.has(Number(inKey))) return Number(inKey)
  const response = parseResponse(await fetching.request(pathIn(key)), maybeWithId)
  const found = inKey === undefined ? (response.id ?? (await readIdOfGuid(fetching, key))) : Number(inKey)
  await add(fetching, { ...response, id: found, subject: response.subject ?? subjectIn(key) }, 0)
  return found
}

type SchemaResponse = z.output<typeof schemaResponse> & { readonly id: number; readonly subject: string }

async function add(fetching: Fetching, response: SchemaResponse, depth: number): Promise<void> {
  if (depth > depthMax) throw new HttpError('refused', `its references are more than ${depthMax} levels deep`)
  const { schemas } = fetching
  const references = response.references.map(it => ({ ...it, subject: inContextOf(response.subject, it.subject) }))
  if (!schemas.has(response.id)) {
    for (const reference of references) await addReference(fetching, reference, depth + 1)
    const versions = await versionsOf(fetching, response)
    schemas.set(response.id, {
      id: response.id,
      type: response.schemaType ?? 'AVRO',
      schema: response.schema,
      references,
      versions,
    })
  }
  // A version that was deleted is not listed, but others may still refer to it.
  const { subject, version } = response
  const known = schemas.get(response.id)?.versions
  if (version && known?.some(it => it.subject === subject && it.version === version) === false) known.push({ subject, version })
}

async function addReference(fetching: Fetching, { subject, version }: SlicedSchema['references'][number], depth: number) {
  const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`
  if (fetching.references.has(path)) return
  const response = parseResponse(await fetching.request(path), schemaResponse.extend({ id }))
  await add(fetching, { ...response, subject, version: response.version ?? version }, depth)
  fetching.references.add(path)
}

async function versionsOf({ request }: Fetching, response: SchemaResponse): Promise<SlicedSchema['versions']> {
  try {
    const path = versionsPath(idKey(response.id, response.subject)) ?? ''
    return (await fetchWholeList({ request }, path, versionsResponse)).filter(it => it.version >= 1)
  } catch (error) {
    // Not every registry supports this endpoint, or allows it for every user.
    if (error instanceof HttpError && error.kind !== 'outage') return []
    throw error
  }
}
