import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { toFailure } from '../../base/failures.ts'
import type { Failure } from '../../contract/failure.ts'
import { findOfflineCoordinators, offsetsTopic } from '../groups/offline-coordinators.ts'
import type { PollingBudget } from './polling-budget.ts'
import type { ListedGroups, Probe } from './probe.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'

/** Until a listing has been complete, this many further ones ignore the budget, because whole brokers' groups are missing. */
const freeRetriesMax = 3

/** Keeps the list of groups up to date, and knows why it may not be. */
export class GroupLister {
  readonly #probe: Probe
  readonly #groups: TrackedGroups
  readonly #budget: PollingBudget
  #isRunning = false
  #freeRetries = freeRetriesMax
  /** Why the last listing failed altogether. */
  failure: Failure | null = null
  /** The coordinators that were missing from the last listing, with the reasons. */
  silent: ReadonlyMap<number, string> = new Map()

  constructor(probe: Probe, groups: TrackedGroups, budget: PollingBudget) {
    this.#probe = probe
    this.#groups = groups
    this.#budget = budget
  }

  /** `metadata` is requested at the same time. Rejects only if that fails, or if the signal aborts. */
  async list(metadata: Promise<ClusterMetadata>, signal: AbortSignal, onFirst?: () => void): Promise<void> {
    const listed = await this.#probe.groups(signal).catch((error: unknown) => {
      signal.throwIfAborted()
      return toFailure(error)
    })
    if ('code' in listed) {
      this.failure = listed
      return
    }
    // With thousands of topics, the first metadata takes much longer. No group can be lost yet, so it need not be awaited.
    if (this.#groups.all.length === 0) {
      this.#groups.applyListing(listed)
      onFirst?.()
    }
    const cluster = await metadata
    let listing = withOfflineCoordinators(listed, cluster)
    // A coordinator may have resigned after the metadata was read. Its groups would then count as deleted.
    if (this.#groups.findMissing(listing).length > 0) {
      const current = cluster.topics.has(offsetsTopic) ? [offsetsTopic] : []
      const refreshed = await this.#probe.metadata(signal, { isLimited: this.#budget.isLimited, current })
      listing = withOfflineCoordinators(listing, refreshed)
    }
    this.#groups.applyListing(listing)
    this.failure = null
    this.silent = listing.silent
    if (listing.silent.size === 0) this.#freeRetries = 0
  }

  /** Starts a listing if the budget allows it and none is running. */
  listInBackground(cluster: ClusterMetadata, signal: AbortSignal): void {
    if (this.#isRunning) return
    if (this.#freeRetries > 0) this.#budget.forgive('listing')
    if (this.#budget.available('listing') < 0) return
    this.#freeRetries -= 1
    this.#isRunning = true
    void this.list(Promise.resolve(cluster), signal)
      // The polls report a cluster that cannot be reached.
      .catch(() => undefined)
      .finally(() => (this.#isRunning = false))
  }
}

function withOfflineCoordinators({ groups, silent }: ListedGroups, cluster: ClusterMetadata): ListedGroups {
  const offline = Array.from(findOfflineCoordinators(cluster), ([brokerId, state]) => [brokerId, `it ${state}`] as const)
  return { groups, silent: new Map([...offline, ...silent]) }
}
