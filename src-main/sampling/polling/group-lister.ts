import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { toFailure } from '../../base/failures.ts'
import type { Failure } from '../../contract/failure.ts'
import { findOfflineCoordinators, offsetsTopic } from '../groups/offline-coordinators.ts'
import type { PollingBudget } from './polling-budget.ts'
import type { ListedGroups, Probe } from './probe.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'

/** While no listing has included all brokers, many groups are missing. So up to this many retries may ignore the traffic budget. */
const unbudgetedRetriesMax = 3

/** Keeps the list of groups up to date, and knows why it may not be. */
export class GroupLister {
  readonly #probe: Probe
  readonly #groups: TrackedGroups
  readonly #budget: PollingBudget
  #isRunning = false
  #unbudgetedRetriesLeft = unbudgetedRetriesMax
  /** Why the last listing failed altogether. */
  failure: Failure | null = null
  /** The coordinators that were missing from the last listing, with the reasons. */
  silent: ReadonlyMap<number, string> = new Map()

  constructor(probe: Probe, groups: TrackedGroups, budget: PollingBudget) {
    this.#probe = probe
    this.#groups = groups
    this.#budget = budget
  }

  /**
   * Sends ListGroups, and updates the groups. `metadata` is a request that runs at the same time. `onFirstGroups` is called if
   * no group was known before. Rejects only if a metadata request fails, or if the signal aborts.
   */
  async list(metadata: Promise<ClusterMetadata>, signal: AbortSignal, onFirstGroups?: () => void): Promise<void> {
    const response = await this.#probe.groups(signal).catch((error: unknown) => {
      signal.throwIfAborted()
      return toFailure(error)
    })
    const hasFailed = 'code' in response
    if (hasFailed) {
      this.failure = response
      return
    }
    // With thousands of topics, the first metadata takes much longer. It is only needed to tell whether a known group was
    // deleted, so the first groups are applied without waiting for it.
    if (this.#groups.all.length === 0) {
      this.#groups.applyListing(response)
      onFirstGroups?.()
    }
    const cluster = await metadata
    let listing = withOfflineCoordinators(response, cluster)
    // A coordinator may have resigned after the metadata was read. Its groups would then count as deleted.
    if (this.#groups.findMissing(listing).length > 0) {
      const topicsToRefresh = cluster.topics.has(offsetsTopic) ? [offsetsTopic] : []
      const refreshedCluster = await this.#probe.metadata(signal, { isLimited: this.#budget.isLimited, current: topicsToRefresh })
      listing = withOfflineCoordinators(listing, refreshedCluster)
    }
    this.#groups.applyListing(listing)
    this.failure = null
    this.silent = listing.silent
    if (listing.silent.size === 0) this.#unbudgetedRetriesLeft = 0
  }

  /** Starts a listing if the budget allows it and none is running. */
  listInBackground(cluster: ClusterMetadata, signal: AbortSignal): void {
    if (this.#isRunning) return
    if (this.#unbudgetedRetriesLeft > 0) this.#budget.forgive('listing')
    if (this.#budget.available('listing') < 0) return
    this.#unbudgetedRetriesLeft -= 1
    this.#isRunning = true
    void this.list(Promise.resolve(cluster), signal)
      // The polls report a cluster that cannot be reached.
      .catch(() => undefined)
      .finally(() => (this.#isRunning = false))
  }
}

/** Adds the coordinators that the metadata shows as offline to those that did not respond, so that their groups are kept. */
function withOfflineCoordinators({ groups, silent }: ListedGroups, cluster: ClusterMetadata): ListedGroups {
  const offline = Array.from(findOfflineCoordinators(cluster), ([brokerId, state]) => [brokerId, `it ${state}`] as const)
  return { groups, silent: new Map([...offline, ...silent]) }
}
