import type { ConnectionMonitor } from '../connection-monitor.ts'

/** Long enough for the next poll, which reads a group of ordinary size. */
const firstSampleWithinMs = 1_200

/** Waits briefly for the first sample of a group in a large cluster, which shows how many partitions it has. */
export async function waitForFirstSample({ client, sampler }: ConnectionMonitor, group: string): Promise<void> {
  const { clock } = client.env
  const endMs = clock.monotonicMs() + firstSampleWithinMs
  while (isAwaitingFirstSample({ sampler }, group) && clock.monotonicMs() < endMs)
    await sampler.nextRound(endMs - clock.monotonicMs())
}

/** Whether the group is still waiting for its first sample. That only happens in a large cluster, which is sampled piece by piece. */
export function isAwaitingFirstSample({ sampler }: Pick<ConnectionMonitor, 'sampler'>, group: string): boolean {
  const isLargeCluster = sampler.budget.isLimited
  if (!isLargeCluster) return false
  const hasLastPollSucceeded = sampler.now.value.failure === null
  if (!hasLastPollSucceeded) return false
  // The time is null if the sampler knows the group, but has not sampled it.
  const sampledAtMs = sampler.group(group)?.now.asOfMs
  return sampledAtMs === null
}
