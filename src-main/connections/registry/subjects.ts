// Reads subjects, their versions and their compatibility levels from a Schema Registry's REST API.
import { z } from 'zod'
import type {
  SubjectResult,
  SubjectDetail,
  SubjectSummary,
  SubjectList,
  VersionName,
  SchemaReferrer,
  SchemaVersion,
} from '../../contract/views/registry.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { RegistryClient } from './client.ts'
import { HttpError } from '../http/http-error.ts'
import { parseResponse, schemaResponse, versionsResponse, inContextOf } from './schema-reader.ts'
import { messageNames } from '../../formats/decoders/protobuf/protobuf-typed.ts'
import { fetchPagedList, fetchSubjectNames, fetchWholeList } from './paged-list.ts'

const versionResponse = schemaResponse.extend({
  id: z.number().int(),
  version: z.number().int(),
})

/** Reads one version of a subject, even if it is deleted. Throws HttpError. */
export async function schemaVersion(
  client: RegistryClient,
  { subject, version }: { readonly subject: string; readonly version: number },
  signal: AbortSignal,
): Promise<SchemaVersion> {
  const text = await client.request(`${subjectPath(subject)}/versions/${version}?deleted=true`, { signal })
  const { schema, schemaType, references, id } = parseResponse(text, versionResponse)
  // A reference is relative to the schema context of the subject, such as `:.shop:`.
  const qualifiedReferences = references.map(reference => ({ ...reference, subject: inContextOf(subject, reference.subject) }))
  return { subject, version, id, type: schemaType ?? 'AVRO', schema, references: qualifiedReferences }
}

/** Keeps all fields of the registry's response. Throws HttpError. */
export async function fetchLatestVersion(
  client: RegistryClient,
  subject: string,
  signal: AbortSignal,
): Promise<Record<string, unknown>> {
  return parseResponse(await client.request(`${subjectPath(subject)}/versions/latest`, { signal }), z.looseObject({}))
}

/** Lists the Protobuf message types of a version, by default the newest. Throws HttpError. */
export async function subjectMessages(
  client: RegistryClient,
  subject: string,
  version: number | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const text = await client.request(`${subjectPath(subject)}/versions/${version ?? 'latest'}`, { signal })
  const { schema, schemaType } = parseResponse(text, versionResponse)
  return schemaType === 'PROTOBUF' ? messageNames(schema) : []
}

const idsResponse = z.array(z.number().int())
const referrersMax = 100

/** Finds the schemas that refer to a version, and where the first `referrersMax` of them are registered. Throws HttpError. */
export async function findReferrers(
  client: RegistryClient,
  { subject, version }: { readonly subject: string; readonly version: number },
  signal: AbortSignal,
): Promise<readonly SchemaReferrer[]> {
  const path = `${subjectPath(subject)}/versions/${version}/referencedby`
  const referrerIds = await fetchWholeList(client, path, idsResponse, signal).catch(returnEmptyIfMissing)
  const referrersById = await mapConcurrently(
    referrerIds.slice(0, referrersMax),
    registryConcurrencyMax,
    async (id): Promise<readonly SchemaReferrer[]> => {
      try {
        const registrations = await fetchWholeList(client, `/schemas/ids/${id}/versions`, versionsResponse, signal)
        return registrations.map(registration => ({ id, ...registration }))
      } catch {
        return [{ id, subject: null, version: null }]
      }
    },
  )
  return [...referrersById.flat(), ...referrerIds.slice(referrersMax).map(id => ({ id, subject: null, version: null }))]
}

/** A deleted version has no referrers. Some registries report it as missing instead. */
function returnEmptyIfMissing(error: unknown): readonly number[] {
  if (error instanceof HttpError && error.kind === 'missing') return []
  throw error
}

const namesResponse = z.array(z.string())
const versionNumbersResponse = z.array(z.number().int())
/** Confluent's registry uses one name for the level when it is set, and another when it is read. */
const levelResponse = z.looseObject({ compatibilityLevel: z.string().optional(), compatibility: z.string().optional() })
const idAndTypeResponse = z.object({
  id: z.number().int(),
  schemaType: z
    .enum(['AVRO', 'PROTOBUF', 'JSON'])
    .nullish()
    .transform(type => type ?? 'AVRO'),
})

/** Concurrent requests hide the latency of a distant registry. The limit avoids overloading a shared one. */
export const registryConcurrencyMax = 6

export const subjectPath = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`

/** Lists the subjects, without a request for each of them. Throws HttpError. */
export async function subjectList(
  client: RegistryClient,
  { withDeleted, signal }: { readonly withDeleted: boolean; readonly signal: AbortSignal },
): Promise<Omit<SubjectList, 'url'>> {
  // What could not be read, and why.
  const missing: string[] = []
  const [undeleted, includingDeleted, registryLevel] = await Promise.all([
    fetchSubjectNames(client, signal),
    withDeleted ? fetchPagedList(client, '/subjects?deleted=true', namesResponse, signal) : undefined,
    fetchRegistryLevel(client, signal).catch((error: Error) => {
      missing.push(`compatibility (${error.message})`)
      return null
    }),
  ])
  // `cut` is set if a list was too long to be read completely.
  const truncation = undeleted.cut ?? includingDeleted?.cut ?? null
  if (truncation !== null) missing.push(`subjects (${truncation})`)
  const undeletedSet = new Set(undeleted.items)
  // A subject that is not in a partial list may still exist.
  const deleted = undeleted.cut === null ? (includingDeleted?.items ?? []).filter(subject => !undeletedSet.has(subject)) : []
  const subjects = [
    ...undeleted.items.map(subject => ({ subject, isDeleted: false })),
    ...deleted.map(subject => ({ subject, isDeleted: true })),
  ]
  return {
    subjects: subjects.sort((a, b) => (a.subject < b.subject ? -1 : 1)),
    level: registryLevel,
    missing,
    ...(truncation !== null && { truncation }),
  }
}

/** Summarizes subjects, a few at a time. Never rejects, so that one unreadable subject does not hide the others. */
export const summarizeSubjects = (
  client: RegistryClient,
  subjects: readonly string[],
  signal: AbortSignal,
): Promise<readonly SubjectResult[]> =>
  mapConcurrently(subjects, registryConcurrencyMax, async subject => {
    try {
      return await summarizeSubject(client, subject, signal)
    } catch (error) {
      return { subject, problem: (error as Error).message }
    }
  })

async function summarizeSubject(client: RegistryClient, subject: string, signal: AbortSignal): Promise<SubjectSummary> {
  const undeleted = await fetchVersions(client, subject, { isWithDeleted: false, signal })
  const versions = undeleted.length > 0 ? undeleted : await fetchVersions(client, subject, { isWithDeleted: true, signal })
  const [{ schemaType: type, id }, subjectLevel] = await Promise.all([
    client
      .request(`${subjectPath(subject)}/versions/${versions.at(-1) ?? 'latest'}?deleted=true`, { signal })
      .then(text => parseResponse(text, idAndTypeResponse)),
    fetchLevel(client, subject, signal),
  ])
  return { subject, versions, type, id, level: subjectLevel }
}

/** Reads the versions and compatibility level of a subject. Throws HttpError. */
export async function subjectDetail(client: RegistryClient, subject: string, signal: AbortSignal): Promise<SubjectDetail> {
  const [versions, subjectLevel, registryLevel] = await Promise.all([
    fetchAllVersions(client, subject, signal),
    fetchLevel(client, subject, signal),
    fetchRegistryLevel(client, signal).catch(() => null),
  ])
  if (versions.length === 0) throw new HttpError('missing', `the registry has no subject ${subject}`)
  return { subject, versions, level: subjectLevel, registryLevel }
}

/** Returns a subject's versions in ascending order, including soft-deleted ones. Throws HttpError. */
export async function fetchAllVersions(client: RegistryClient, subject: string, signal: AbortSignal): Promise<VersionName[]> {
  const [undeleted, includingDeleted] = await Promise.all([
    fetchVersions(client, subject, { isWithDeleted: false, signal }),
    fetchVersions(client, subject, { isWithDeleted: true, signal }),
  ])
  const undeletedSet = new Set(undeleted)
  return [...new Set([...undeleted, ...includingDeleted])]
    .sort((a, b) => a - b)
    .map(version => ({ version, isDeleted: !undeletedSet.has(version) }))
}

/** Returns the version numbers of a subject. If there are none to list, registries respond with an error, which becomes an empty list. */
async function fetchVersions(
  client: RegistryClient,
  subject: string,
  { isWithDeleted, signal }: { readonly isWithDeleted: boolean; readonly signal: AbortSignal },
): Promise<readonly number[]> {
  try {
    return await fetchWholeList(
      client,
      `${subjectPath(subject)}/versions${isWithDeleted ? '?deleted=true' : ''}`,
      versionNumbersResponse,
      signal,
    )
  } catch (error) {
    if (error instanceof HttpError && error.kind === 'missing') return []
    throw error
  }
}

const fetchRegistryLevel = (client: RegistryClient, signal: AbortSignal) => fetchLevel(client, null, signal)

const fetchLevel = async (client: RegistryClient, subject: string | null, signal: AbortSignal) =>
  (await fetchOwnConfig(client, subject, signal)).level

export interface OwnConfig {
  /** Null if the compatibility level is inherited. */
  readonly level: string | null
  /** The settings that are stored with the level, such as `normalize`. */
  readonly others: Readonly<Record<string, unknown>>
}

/** Reads the config of a subject, a context or the registry (null), without what it inherits. Throws HttpError. */
export async function fetchOwnConfig(client: RegistryClient, subject: string | null, signal: AbortSignal): Promise<OwnConfig> {
  if (subject === null) return await fetchConfig(client, '/config', signal)
  const path = `/config/${encodeURIComponent(subject)}`
  try {
    const config = await fetchConfig(client, path, signal)
    if (config.level !== 'NONE') return config
    // Apicurio also reports NONE for a subject that inherits its level.
    const applied = await fetchConfig(client, `${path}?defaultToGlobal=true`, signal)
    return applied.level === 'NONE' ? config : { ...config, level: null }
  } catch (error) {
    if (error instanceof HttpError && error.kind === 'missing') return { level: null, others: {} }
    throw error
  }
}

async function fetchConfig(client: RegistryClient, path: string, signal: AbortSignal): Promise<OwnConfig> {
  const { compatibilityLevel, compatibility, ...others } = parseResponse(await client.request(path, { signal }), levelResponse)
  return {
    level: compatibilityLevel ?? compatibility ?? null,
    others: Object.fromEntries(Object.entries(others).filter(([, value]) => value !== null)),
  }
}
