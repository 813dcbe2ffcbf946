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

const registered = schemaResponse.extend({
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
  const { schema, schemaType, references, id } = parseResponse(text, registered)
  const own = references.map(reference => ({ ...reference, subject: inContextOf(subject, reference.subject) }))
  return { subject, version, id, type: schemaType ?? 'AVRO', schema, references: own }
}

/** The messages that the newest schema of a subject defines. Throws HttpError. */
export async function subjectMessages(client: RegistryClient, subject: string, signal: AbortSignal): Promise<readonly string[]> {
  const text = await client.request(`${subjectPath(subject)}/versions/latest`, { signal })
  const { schema, schemaType } = parseResponse(text, registered)
  return schemaType === 'PROTOBUF' ? messageNames(schema) : []
}

const ids = z.array(z.number().int())
const referrersMax = 100

/** Finds the schemas that refer to a version, and where the first `referrersMax` of them are registered. Throws HttpError. */
export async function findReferrers(
  client: RegistryClient,
  { subject, version }: { readonly subject: string; readonly version: number },
  signal: AbortSignal,
): Promise<readonly SchemaReferrer[]> {
  const path = `${subjectPath(subject)}/versions/${version}/referencedby`
  const found = await fetchWholeList(client, path, ids, signal).catch(noneIfMissing)
  const each = await mapConcurrently(
    found.slice(0, referrersMax),
    registryConcurrencyMax,
    async (id): Promise<readonly SchemaReferrer[]> => {
      try {
        const where = await fetchWholeList(client, `/schemas/ids/${id}/versions`, versionsResponse, signal)
        return where.map(place => ({ id, ...place }))
      } catch {
        return [{ id, subject: null, version: null }]
      }
    },
  )
  return [...each.flat(), ...found.slice(referrersMax).map(id => ({ id, subject: null, version: null }))]
}

/** A deleted version has no referrers. Some registries report it as missing instead. */
function noneIfMissing(error: unknown): readonly number[] {
  if (error instanceof HttpError && error.kind === 'missing') return []
  throw error
}

const names = z.array(z.string())
const numbers = z.array(z.number().int())
/** Confluent's registry uses one name for the level when it is set, and another when it is read. */
const level = z.object({ compatibilityLevel: z.string().optional(), compatibility: z.string().optional() })
const newest = z.object({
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
  const missing: string[] = []
  const [present, all, registryLevel] = await Promise.all([
    fetchSubjectNames(client, signal),
    withDeleted ? fetchPagedList(client, '/subjects?deleted=true', names, signal) : undefined,
    levelOf(client, null, signal).catch((error: Error) => {
      missing.push(`compatibility (${error.message})`)
      return null
    }),
  ])
  const cut = present.cut ?? all?.cut ?? null
  if (cut !== null) missing.push(`subjects (${cut})`)
  const known = new Set(present.items)
  // A subject that is not in a partial list may still exist.
  const deleted = present.cut === null ? (all?.items ?? []).filter(subject => !known.has(subject)) : []
  const subjects = [
    ...present.items.map(subject => ({ subject, isDeleted: false })),
    ...deleted.map(subject => ({ subject, isDeleted: true })),
  ]
  return { subjects: subjects.sort((a, b) => (a.subject < b.subject ? -1 : 1)), level: registryLevel, missing }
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
  const present = await versionsOf(client, subject, { isWithDeleted: false, signal })
  const versions = present.length > 0 ? present : await versionsOf(client, subject, { isWithDeleted: true, signal })
  const [{ schemaType: type, id }, own] = await Promise.all([
    client
      .request(`${subjectPath(subject)}/versions/${versions.at(-1) ?? 'latest'}?deleted=true`, { signal })
      .then(text => parseResponse(text, newest)),
    levelOf(client, subject, signal),
  ])
  return { subject, versions, type, id, level: own }
}

/** Reads the versions and compatibility level of a subject. Throws HttpError. */
export async function subjectDetail(client: RegistryClient, subject: string, signal: AbortSignal): Promise<SubjectDetail> {
  const [present, all, own, registryLevel] = await Promise.all([
    versionsOf(client, subject, { isWithDeleted: false, signal }),
    versionsOf(client, subject, { isWithDeleted: true, signal }),
    levelOf(client, subject, signal),
    levelOf(client, null, signal).catch(() => null),
  ])
  const known = new Set(present)
  const versions = [...new Set([...present, ...all])]
    .sort((a, b) => a - b)
    .map((version): VersionName => ({ version, isDeleted: !known.has(version) }))
  if (versions.length === 0) throw new HttpError('missing', `the registry has no subject ${subject}`)
  return { subject, versions, level: own, registryLevel }
}

/**
 * The versions of a subject. Empty if there are none, or only deleted ones that were not requested. Registries report that as an
 * error.
 */
async function versionsOf(
  client: RegistryClient,
  subject: string,
  { isWithDeleted, signal }: { readonly isWithDeleted: boolean; readonly signal: AbortSignal },
): Promise<readonly number[]> {
  try {
    return await fetchWholeList(
      client,
      `${subjectPath(subject)}/versions${isWithDeleted ? '?deleted=true' : ''}`,
      numbers,
      signal,
    )
  } catch (error) {
    if (error instanceof HttpError && error.kind === 'missing') return []
    throw error
  }
}

/** The compatibility level of a subject, or of the registry (null). Returns null if the subject has none of its own. */
async function levelOf(client: RegistryClient, subject: string | null, signal: AbortSignal): Promise<string | null> {
  try {
    const text = await client.request(subject === null ? '/config' : `/config/${encodeURIComponent(subject)}`, { signal })
    const response = parseResponse(text, level)
    return response.compatibilityLevel ?? response.compatibility ?? null
  } catch (error) {
    if (subject !== null && error instanceof HttpError && error.kind === 'missing') return null
    throw error
  }
}
