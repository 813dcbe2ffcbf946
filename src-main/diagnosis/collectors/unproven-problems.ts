// In a large cluster, the sampler polls each consumer group only now and then. If the diagnosis finds nothing in so few samples, the group
// may still have a problem. This file names the problem that cannot be ruled out yet, and requests the data that will settle it.
// Example: a group has old unconsumed records, and has not committed in the 20 s since its first sample. It may be stalled, or it may
// commit only once a minute.
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import type { GroupProgress } from '../../sampling/progress/progress.ts'
import { recentRebalanceMs } from '../groups/rebalances.ts'
import { mayBeStalled } from './possible-stall.ts'
import { hasUnreadOffsets } from './suspect-groups.ts'

type Sampler = ConnectionMonitor['sampler']

/** `unread offsets` means that offsets are missing from the last sample, so that any problem is possible. */
type UnprovenProblem = 'unread offsets' | 'frequent rebalances' | 'stall'

/**
 * Returns undefined if the samples up to `asOfMs` are enough to call the group healthy.
 * `progress` is the history of the group's committed offsets, if it has been sampled.
 */
export function findUnprovenProblem(
  sampler: Sampler,
  group: SampledGroup,
  { progress, asOfMs }: { readonly progress: GroupProgress | undefined; readonly asOfMs: number },
): UnprovenProblem | undefined {
  const lagSample = sampler.group(group.group)?.now
  if (lagSample === undefined || progress === undefined || hasUnreadOffsets(lagSample)) return 'unread offsets'
  // The group is described too rarely to see every rebalance, so two recent ones may stand for many more.
  const secondLastRebalance = sampler.recentRebalances(group.group)?.at(-2)
  if (secondLastRebalance !== undefined && secondLastRebalance.atMs > asOfMs - recentRebalanceMs) return 'frequent rebalances'
  return mayBeStalled(group, lagSample, progress) ? 'stall' : undefined
}

/** Makes the sampler poll the group before its turn, if that can prove the problem or rule it out. */
export function requestProof(sampler: Sampler, group: string, problem: UnprovenProblem): void {
  if (problem === 'unread offsets') return
  if (problem === 'frequent rebalances') sampler.describeSoon(group)
  sampler.sampleSoon(group)
}
