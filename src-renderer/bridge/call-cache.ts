// The results that all users of `useCall` share, and the events that outdate them.
import { notifyManager, type Query, QueryClient, timeoutManager, type ManagedTimerId } from '@tanstack/react-query'
import type { CallName } from '../../src-main/contract/contract.ts'
import type { Failure } from '../../src-main/contract/failure.ts'
import type { FinishedWrite } from '../../src-main/contract/messages.ts'
import { pauseAfterFailure } from './retry.ts'
import { isOutdatedBy, readConnectionId } from './write-effects.ts'

/** A failure is cached as a result, because TanStack Query clears a first error during each refetch, and the page would flicker. */
export interface CallResult {
  /** Increases with each request. */
  readonly serial: number
  readonly failure: Failure | undefined
  /** After a failure, this is the response to an earlier request. */
  readonly response: { readonly serial: number; readonly data: unknown; readonly asOfMs: number } | undefined
}

type CallQuery = Query<CallResult, Error, CallResult, readonly [name: CallName, input: unknown]>

/** Lets a dialog or the tab of a deleted topic close first. */
const refetchDelayMs = 50
const refetchGapMinMs = 500
/** A change of ACLs, users or quotas is acknowledged before it has reached every broker. */
const propagationDelayMs = 500

// The default is a timer, which is throttled in a background window.
notifyManager.setScheduler(callback => queueMicrotask(callback))

export const queryClient = new QueryClient({
  defaultOptions: {
    queries: {
      // The main process is reachable without a network.
      networkMode: 'always',
      // Results can hold megabytes of records, or secrets. They are neither compared nor kept once no component uses them.
      gcTime: 0,
      structuralSharing: false,
      // See `withRetries`.
      retry: false,
      refetchOnWindowFocus: false,
      refetchOnReconnect: false,
      refetchIntervalInBackground: true,
    },
  },
})

export const findQuery = (hash: string): CallQuery | undefined => queryClient.getQueryCache().get(hash)

const listQueries = () => queryClient.getQueryCache().getAll() as unknown as CallQuery[]

export const getPauseMs = (result: CallResult | undefined): number => (result?.failure ? pauseAfterFailure(result.failure) : 0)

const isPaused = ({ state }: CallQuery): boolean => Math.abs(Date.now() - state.dataUpdatedAt) < getPauseMs(state.data)

let refetchTimer: ManagedTimerId | undefined
let propagationTimer: ManagedTimerId | undefined
let isRefetchDue = false

function invalidate(queries: readonly CallQuery[]): void {
  for (const query of queries) {
    // A request that is under way may have read the earlier state.
    void query.cancel({ revert: true })
    query.invalidate()
  }
  if (queries.length === 0) return
  isRefetchDue = true
  refetchTimer ??= timeoutManager.setTimeout(refetchVisible, refetchDelayMs)
}

function refetchVisible(): void {
  refetchTimer = undefined
  if (!isRefetchDue) return
  isRefetchDue = false
  refetchTimer = timeoutManager.setTimeout(refetchVisible, refetchGapMinMs)
  void queryClient.refetchQueries({ type: 'active', predicate: query => query.state.isInvalidated }, { cancelRefetch: false })
}

export function invalidateAfterWrite(write: FinishedWrite): void {
  const listOutdated = () => listQueries().filter(query => isOutdatedBy(write, ...query.queryKey) && !isPaused(query))
  invalidate(listOutdated())
  if (!write.name.startsWith('access.')) return
  timeoutManager.clearTimeout(propagationTimer)
  const isAboutAccess = ({ queryKey: [name] }: CallQuery) => name.startsWith('access.') || name.startsWith('local.')
  propagationTimer = timeoutManager.setTimeout(() => invalidate(listOutdated().filter(isAboutAccess)), propagationDelayMs)
}

/** For calls that usually fail for the same reason, so that one Retry button serves them all. */
export function retryFailedCalls(names: readonly string[]): void {
  const failed = listQueries().filter(({ queryKey: [name], state }) => names.includes(name) && state.data?.failure !== undefined)
  invalidate(failed)
}

/** After a reconnect to the main process. The results stay on screen until new ones arrive. */
export function invalidateAll(): void {
  timeoutManager.clearTimeout(refetchTimer)
  timeoutManager.clearTimeout(propagationTimer)
  refetchTimer = undefined
  invalidate(listQueries())
}

/** Removes a connection's results at once, also from hidden tabs, because they may be those of another cluster or principal. */
export function discardResults(connection: string): void {
  const queries = listQueries().filter(({ queryKey: [, input] }) => readConnectionId(input) === connection)
  for (const query of queries) query.reset()
  invalidate(queries)
}
