import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { GroupCommits } from './forecast-sources.ts'

const firstPollWithinMs = 5_000
/** A response lists every requested partition for each group, so for a larger topic it is cheaper to request all offsets of each group. */
const requestedPartitionsMax = 40

/** Returns the sampled offsets of a topic. Groups that the sampler has not reached yet are queried, so that no loss goes unmentioned. */
export async function listTopicCommits(
  { client, sampler }: { readonly client: KafkaClient; readonly sampler: ClusterSampler },
  topic: string,
  signal: AbortSignal,
): Promise<GroupCommits[]> {
  if (sampler.now.value.asOfMs === 0) await sampler.nextRound(firstPollWithinMs)
  const { groups, cluster } = sampler.now.value
  const sampled = sampler
    .groupsOf(topic)
    .map(({ group }) => ({ group, committed: sampler.group(group)?.now.lags.listTopic(topic) ?? [] }))
  const unsampled = groups
    .filter(it => it.error === null && (sampler.group(it.group)?.now.asOfMs ?? null) === null)
    .map(({ group, type, coordinatorId }) => ({ groupId: group, type, coordinatorId }))
  const partitions = cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? []
  const options = { signal, timeoutMs: firstPollWithinMs, ...(partitions.length <= requestedPartitionsMax && { partitions }) }
  const results = await readOffsetsOfGroups(client, partitions.length === 0 ? [] : unsampled, options)
  signal.throwIfAborted()
  return [...sampled, ...toGroupCommits(results)]
}

export const toGroupCommits = (results: Awaited<ReturnType<typeof readOffsetsOfGroups>>): GroupCommits[] =>
  [...results].flatMap(([group, committed]) => (committed instanceof KafkaClientError ? [] : [{ group, committed }]))
