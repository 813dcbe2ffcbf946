import { z } from 'zod'
import type { HttpAddress } from '../http/http-address.ts'
import { isApicurio, registryClient, type RegistryClient } from './client.ts'
import { HttpError } from '../http/http-error.ts'
import { readIdOfGuid, schemaReader, versionsResponse, contextPrefix } from './schema-reader.ts'
import {
  globalIdIn,
  idIn,
  idKey,
  isEitherId,
  isGuidKey,
  pathIn,
  hasContexts,
  isLatestKey,
  keyInContext,
  subjectIn,
  type SchemaKey,
  stripSchemaId,
  versionsPath,
} from '../../formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema, Schemas, SchemaLookup, SchemaProblem } from '../../formats/decoders/schemas/schemas.ts'
import { readByEitherId, readByGlobalId } from './apicurio.ts'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { SubjectVersion } from '../../contract/views/registry.ts'
import { fetchSubjectNames, fetchWholeList } from './paged-list.ts'

/** Finds a subject that contains the schema, preferably the one named after the topic. Undefined if the registry reports none. */
async function findSubject(client: RegistryClient, key: SchemaKey, usual: string): Promise<SubjectVersion | undefined> {
  try {
    const path = versionsPath(isGuidKey(key) ? idKey(await readIdOfGuid(client, key), usual) : key)
    return path === undefined ? undefined : chooseSubject(await fetchWholeList(client, path, versionsResponse), usual)
  } catch {
    return undefined
  }
}

/** Prefers the newest version, because a schema may be registered more than once. */
export function chooseSubject(found: readonly SubjectVersion[], usual: string): SubjectVersion | undefined {
  const bare = (subject: string) => subject.slice(contextPrefix(subject).length)
  const newest = found.toSorted((a, b) => b.version - a.version)
  return newest.find(it => it.subject === usual) ?? newest.find(it => bare(it.subject) === bare(usual)) ?? newest[0]
}

/** The schemas of a registry with Confluent's or Apicurio's API. */
export function registrySchemas(address: HttpAddress, nowMs = (): number => performance.now()): Schemas {
  const client = registryClient(address)
  const reader = schemaReader(client)
  const contexts = createContextLookup(client, nowMs)
  const readInAnyContext = async (key: SchemaKey): Promise<RegisteredSchema> => {
    const readNamed = async (own: SchemaKey): Promise<RegisteredSchema> => {
      const found = await reader.read(pathIn(own))
      return { ...found, registeredAs: found.registeredAs ?? (await findSubject(client, own, subjectIn(key))) }
    }
    try {
      return await readNamed(key)
    } catch (error) {
      if (!(error instanceof HttpError) || error.kind !== 'missing' || !hasContexts(key)) throw error
      return await readFromFirstContext(await contexts(), context => readNamed(keyInContext(key, context)), error)
    }
  }
  const read = (key: SchemaKey): Promise<RegisteredSchema> => {
    const subject = subjectIn(key)
    const globalId = globalIdIn(key)
    if (!isEitherId(key)) return globalId === undefined ? readInAnyContext(key) : readByGlobalId(client, globalId, subject)
    const id = globalId ?? idIn(key) ?? 0
    return readByEitherId(
      kind => (kind === 'global-id' ? readByGlobalId(client, id, subject) : readInAnyContext(idKey(id, subject))),
      globalId === undefined ? 'content-id' : 'global-id',
      subject,
    )
  }
  return { ...schemaStore(read, nowMs), hasGlobalIds: isApicurio(address) }
}

async function readFromFirstContext<T>(
  contexts: readonly string[],
  read: (context: string) => Promise<T>,
  missing: Error,
): Promise<T> {
  for (const context of contexts) {
    try {
      return await read(context)
    } catch (error) {
      if (!(error instanceof HttpError) || error.kind !== 'missing') throw error
    }
  }
  throw missing
}

const contextsMax = 5
const contextsForMs = 60_000

/** Returns the contexts other than the default one, which is called `.`. Empty if the registry does not support contexts. */
function createContextLookup(client: RegistryClient, nowMs: () => number): () => Promise<readonly string[]> {
  let known: { readonly names: Promise<readonly string[]>; readonly untilMs: number } | undefined
  const request = async (): Promise<readonly string[]> => {
    try {
      const names = await fetchWholeList(client, '/contexts', z.array(z.string().max(1_000)))
      // Some registries put colons around the names, as in a subject.
      const bare = names.map(name => name.replaceAll(':', ''))
      return bare.filter(name => name !== '.' && name.startsWith('.')).slice(0, contextsMax)
    } catch {
      return []
    }
  }
  return () => {
    if (known === undefined || known.untilMs <= nowMs()) known = { names: request(), untilMs: nowMs() + contextsForMs }
    return known.names
  }
}

/** The newest version of a subject, which producers write with, unless another is named. */
export const latestSchema = (
  address: HttpAddress,
  subject: string,
  version?: number,
): Promise<RegisteredSchema & { readonly id: number }> =>
  schemaReader(registryClient(address)).version(subject, version ?? 'latest')

/** The sorted names of the subjects, for suggestions. */
export const registrySubjects = async (address: HttpAddress): Promise<readonly string[]> =>
  (await fetchSubjectNames(registryClient(address))).items.toSorted()

const schemasMax = 2_000
const missingMax = 10_000
/** The time after which an unknown id is requested again, because its schema may have been registered since. */
const missingForMs = 10_000
/** The time after which a schema that failed to load for any other reason is requested again. */
const refusedForMs = 30_000
/** The time after which the latest version of a subject is requested again. */
const latestForMs = 10_000
/** The initial backoff when a registry does not respond. It doubles, up to the maximum, until the registry responds. */
const outageMinMs = 5_000
const outageMaxMs = 60_000
const concurrentRequestsMax = 20

interface CacheEntry {
  readonly result: Exclude<SchemaLookup, undefined>
  readonly untilMs: number
}

/**
 * Caches schemas. Many values only appear to start with an id, because numbers often start with a zero byte. So unknown ids are cached
 * too, and lookups for them are rate-limited.
 */
export function schemaStore(read: (key: SchemaKey) => Promise<RegisteredSchema>, nowMs: () => number): Schemas {
  const schemas = new Map<SchemaKey, CacheEntry>()
  const missing = new Map<SchemaKey, CacheEntry>()
  const inFlight = new Map<SchemaKey, Promise<void>>()
  const budgets = createLookupBudgets(nowMs)
  let outage: { readonly problem: SchemaProblem; readonly untilMs: number; readonly backoffMs: number } | undefined
  const isInOutage = () => outage !== undefined && outage.untilMs > nowMs()
  const findFresh = (key: SchemaKey) => {
    const found = schemas.get(key) ?? missing.get(key)
    return found !== undefined && found.untilMs > nowMs() ? found.result : undefined
  }
  /** Concurrent requests that fail during one backoff double it only once. */
  const nextBackoffMs = (): number => {
    if (outage === undefined) return outageMinMs
    return isInOutage() ? outage.backoffMs : Math.min(outageMaxMs, outage.backoffMs * 2)
  }
  const recordFailure = (key: SchemaKey, error: unknown) => {
    const kind = error instanceof HttpError ? error.kind : undefined
    const problem = { problem: (error as Error).message, isRegistered: kind === undefined }
    if (kind === 'outage') {
      const backoffMs = nextBackoffMs()
      outage = { problem, untilMs: nowMs() + backoffMs, backoffMs }
      return
    }
    schemas.delete(key)
    if (kind !== undefined) budgets.spend(stripSchemaId(key))
    const entry: CacheEntry =
      kind === 'missing'
        ? { result: 'missing', untilMs: nowMs() + missingForMs }
        : { result: problem, untilMs: nowMs() + refusedForMs }
    setNewest(missing, key, entry, missingMax)
  }
  const loadOne = async (key: SchemaKey): Promise<void> => {
    try {
      const result = await read(key)
      const lifetimeMs = isLatestKey(key) ? latestForMs : Infinity
      setNewest(schemas, key, { result, untilMs: nowMs() + lifetimeMs }, schemasMax)
      missing.delete(key)
      outage = undefined
    } catch (error) {
      recordFailure(key, error)
    }
  }
  const loadShared = (key: SchemaKey): Promise<void> => {
    const loading = inFlight.get(key) ?? loadOne(key).finally(() => inFlight.delete(key))
    inFlight.set(key, loading)
    return loading
  }
  return {
    get: key => findFresh(key) ?? schemas.get(key)?.result ?? outage?.problem,
    async load(keys) {
      const pending = mostFrequentFirst(keys, key => findFresh(key) === undefined)
      while (pending.length > 0 && !isInOutage()) {
        // After an outage, a single request tests whether the registry is back.
        const batch = budgets.takeAffordable(pending, outage === undefined ? concurrentRequestsMax : 1)
        if (batch.length === 0) return
        await Promise.all(batch.map(loadShared))
      }
    },
  }
}

/** Real ids appear in many records, while values that only look like ids differ from record to record. */
function mostFrequentFirst(keys: Iterable<SchemaKey>, isPending: (key: SchemaKey) => boolean): SchemaKey[] {
  const counts = new Map<SchemaKey, number>()
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1)
  return [...counts]
    .filter(([key]) => isPending(key))
    .sort(([, left], [, right]) => right - left)
    .map(([key]) => key)
}

/** The initial budget of failed requests, for the keys and for the values of each topic. */
const failedLookupsMax = 5
/** One more failed request is allowed after each such interval. */
const failedLookupEveryMs = 15_000
const familiesMax = 10_000

/**
 * Limits requests for schemas that turn out not to exist. Without a limit, a topic whose keys are binary ids would cause a
 * request for every record. Successful requests are not counted, however many schemas a topic uses.
 */
function createLookupBudgets(nowMs: () => number) {
  const budgets = new Map<string, { left: number; asOfMs: number }>()
  const remainingBudget = (family: string): number => {
    const budget = budgets.get(family)
    return budget === undefined
      ? failedLookupsMax
      : Math.min(failedLookupsMax, budget.left + (nowMs() - budget.asOfMs) / failedLookupEveryMs)
  }
  return {
    /** Removes the keys that may be requested now from `pending` and returns them, at most `countMax`. */
    takeAffordable(pending: SchemaKey[], countMax: number): SchemaKey[] {
      const taken = new Map<string, number>()
      const now: SchemaKey[] = []
      for (let at = 0; at < pending.length && now.length < countMax; ) {
        const key = pending[at] as SchemaKey
        const family = stripSchemaId(key)
        const count = (taken.get(family) ?? 0) + 1
        if (count > remainingBudget(family)) {
          at += 1
          continue
        }
        taken.set(family, count)
        now.push(key)
        pending.splice(at, 1)
      }
      return now
    },
    spend(family: string): void {
      setNewest(budgets, family, { left: remainingBudget(family) - 1, asOfMs: nowMs() }, familiesMax)
    },
  }
}
