// Makes a change, such as a deletion, visible in the UI soon. The UI shows what the connection's sampler has polled in the
// background, so without this a deleted topic would stay in the list until some later poll.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { inBackground } from '../../base/scheduling/time.ts'
import { mayBeLarge } from '../../sampling/topics/topic-details-cache.ts'

/** Runs `change`, which affects `topics`, and then triggers a poll. */
export async function changeTopicsAndPoll<T>(
  monitor: ConnectionMonitor,
  topics: readonly string[],
  change: (client: KafkaClient) => Promise<T>,
): Promise<T> {
  const { client, sampler, topicDetails } = monitor
  const result = await change(client)
  // The polls of a large cluster have a traffic budget, and rarely fetch all topics. They could miss the change for a long time.
  const isLargeCluster = sampler.budget.isLimited || mayBeLarge(client.cluster().topics)
  if (isLargeCluster) await refreshTopicMetadata(monitor, topics)
  // The sampler polls the topics that are on screen first.
  sampler.show({ topics, isListed: true })
  // The cached configs and sizes of the topics may be outdated now.
  topicDetails.expire()
  sampler.sampleNow()
  return result
}

export function pollGroupSoon({ sampler }: ConnectionMonitor, group: string): void {
  sampler.show({ groups: [group] })
  sampler.sampleNow()
}

const recheckDelaysMs = [1_000, 3_000, 10_000]

/**
 * Refreshes the topics' metadata now, and again after each of the delays. Once is not enough: the broker that responds may not know of
 * the change yet, or a slow response from before the change may overwrite the new metadata.
 */
async function refreshTopicMetadata({ client, sampler }: ConnectionMonitor, topics: readonly string[]): Promise<void> {
  const refresh = () => client.refresh(topics, { signal: sampler.stopped, timeoutMs: 3_000 }).catch(() => undefined)
  await refresh()
  const recheck = () => {
    if (!sampler.stopped.aborted) void refresh()
  }
  for (const delayMs of recheckDelaysMs) client.env.timers.after(delayMs, recheck, inBackground)
}
