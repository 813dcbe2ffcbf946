import { setTimeout as wait } from 'node:timers/promises'
import { describeFeatures } from '../../broker-core/client/admin/cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'

/**
 * Resolves when every broker has applied all metadata changes acknowledged so far. This works because one of the brokers is the active
 * controller, and a broker's feature epoch is the metadata log offset that it has applied.
 */
export async function waitForMetadataSync(client: KafkaClient): Promise<void> {
  const brokerIds = [...client.cluster().brokers.keys()]
  if (brokerIds.length === 1) return
  const fetchAppliedOffset = async (nodeId: number) => (await describeFeatures(client, { to: 'broker', nodeId })).finalizedEpoch
  const fetchAppliedOffsets = () => Promise.all(brokerIds.map(fetchAppliedOffset))
  const newestOffset = Math.max(...(await fetchAppliedOffsets()))
  await pollUntil(
    async () => Math.min(...(await fetchAppliedOffsets())) >= newestOffset,
    'not all brokers have caught up with the controller',
  )
}

const timeoutMs = 60_000

/** Polls until the condition is true. Rejects with `problem` after a minute. */
export async function pollUntil(isTrue: () => Promise<boolean>, problem: string): Promise<void> {
  const endMs = performance.now() + timeoutMs
  for (let pauseMs = 1; !(await isTrue()); pauseMs = Math.min(2 * pauseMs, 50)) {
    if (performance.now() > endMs) throw new Error(`${problem} within ${timeoutMs / 1000} s`)
    await wait(pauseMs)
  }
}
