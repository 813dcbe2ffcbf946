// The cache in front of a schema registry. A `SchemaKey` has a schema's id and the subject that is named after the record's topic.
// An outage is a period in which the registry does not respond; no request is sent until its backoff has passed.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { isLatestKey, type SchemaKey, stripSchemaId } from '../../formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema, Schemas, SchemaLookup, SchemaProblem } from '../../formats/decoders/schemas/schemas.ts'
import { HttpError } from '../http/http-error.ts'

const schemasMax = 2_000
const failuresMax = 10_000
/** The time after which an unknown id is requested again, because its schema may have been registered since. */
const missingForMs = 10_000
/** The time after which a schema that failed to load for any other reason is requested again. */
const failedForMs = 30_000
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
  /** The schemas that do not exist or could not be loaded. */
  const failures = new Map<SchemaKey, CacheEntry>()
  const inFlight = new Map<SchemaKey, Promise<void>>()
  const budgets = createLookupBudgets(nowMs)
  let outage: { readonly problem: SchemaProblem; readonly untilMs: number; readonly backoffMs: number } | undefined
  const isInOutage = () => outage !== undefined && outage.untilMs > nowMs()
  const findFresh = (key: SchemaKey) => {
    const entry = schemas.get(key) ?? failures.get(key)
    return entry !== undefined && entry.untilMs > nowMs() ? entry.result : undefined
  }
  /** Concurrent requests that fail during one backoff double it only once. */
  const nextBackoffMs = (): number => {
    if (outage === undefined) return outageMinMs
    return isInOutage() ? outage.backoffMs : Math.min(outageMaxMs, outage.backoffMs * 2)
  }
  const recordOutage = (problem: SchemaProblem) => {
    const backoffMs = nextBackoffMs()
    outage = { problem, untilMs: nowMs() + backoffMs, backoffMs }
  }
  const cacheFailure = (key: SchemaKey, result: CacheEntry['result'], lifetimeMs: number) => {
    schemas.delete(key)
    setNewest(failures, key, { result, untilMs: nowMs() + lifetimeMs }, failuresMax)
  }
  const recordFailure = (key: SchemaKey, error: unknown): void => {
    const { message } = error as Error
    // An error that is not an HttpError means that the registry has returned the schema, but it could not be parsed.
    if (!(error instanceof HttpError)) return cacheFailure(key, { problem: message, isRegistered: true }, failedForMs)
    const problem = { problem: message, isRegistered: false }
    if (error.kind === 'outage') return recordOutage(problem)
    budgets.spend(stripSchemaId(key))
    if (error.kind === 'missing') cacheFailure(key, 'missing', missingForMs)
    else cacheFailure(key, problem, failedForMs)
  }
  const loadOne = async (key: SchemaKey): Promise<void> => {
    try {
      const result = await read(key)
      const lifetimeMs = isLatestKey(key) ? latestForMs : Infinity
      setNewest(schemas, key, { result, untilMs: nowMs() + lifetimeMs }, schemasMax)
      failures.delete(key)
      outage = undefined
    } catch (error) {
      recordFailure(key, error)
    }
  }
  /** Concurrent callers share one request for each schema. */
  const loadShared = (key: SchemaKey): Promise<void> => {
    const loading = inFlight.get(key) ?? loadOne(key).finally(() => inFlight.delete(key))
    inFlight.set(key, loading)
    return loading
  }
  return {
    // An expired schema is still better than none, for example while the registry is down.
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
    .sort(([, count], [, otherCount]) => otherCount - count)
    .map(([key]) => key)
}

/** The initial budget of failed requests, for the keys and for the values of each topic. */
const failedLookupsMax = 5
/** One more failed request is allowed after each such interval. */
const failedLookupEveryMs = 15_000
const scopesMax = 10_000

/**
 * Limits requests for schemas that turn out not to exist. Without a limit, a topic whose keys are binary ids would cause a
 * request for every record. Successful requests are not counted, however many schemas a topic uses.
 * Each scope has its own budget. A scope is a `SchemaKey` without its id, so it stands for the keys or the values of one topic.
 */
function createLookupBudgets(nowMs: () => number) {
  const budgets = new Map<string, { left: number; asOfMs: number }>()
  const remainingBudget = (scope: string): number => {
    const budget = budgets.get(scope)
    return budget === undefined
      ? failedLookupsMax
      : Math.min(failedLookupsMax, budget.left + (nowMs() - budget.asOfMs) / failedLookupEveryMs)
  }
  return {
    /** Removes the keys that may be requested now from `pending` and returns them, at most `countMax`. */
    takeAffordable(pending: SchemaKey[], countMax: number): SchemaKey[] {
      const takenByScope = new Map<string, number>()
      const affordableKeys: SchemaKey[] = []
      for (let index = 0; index < pending.length && affordableKeys.length < countMax; ) {
        const key = pending[index] as SchemaKey
        const scope = stripSchemaId(key)
        const count = (takenByScope.get(scope) ?? 0) + 1
        if (count > remainingBudget(scope)) {
          index += 1
          continue
        }
        takenByScope.set(scope, count)
        affordableKeys.push(key)
        pending.splice(index, 1)
      }
      return affordableKeys
    },
    spend(scope: string): void {
      setNewest(budgets, scope, { left: remainingBudget(scope) - 1, asOfMs: nowMs() }, scopesMax)
    },
  }
}
