import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { GroupCommits } from './forecast-sources.ts'

const firstPollWithinMs = 5_000
/** A response lists every requested partition for each group, so for a larger topic it is cheaper to request all offsets of each group. */
const requestedPartitionsMax = 40

/**
 * Returns the offsets that groups have committed in a topic. They come from the sampler, which polls the cluster in the
 * background. Groups that it has not sampled yet are queried directly, so that the forecast misses no group that would lose records.
 */
export async function listTopicCommits(
  { client, sampler }: { readonly client: KafkaClient; readonly sampler: ClusterSampler },
  topic: string,
  signal: AbortSignal,
): Promise<GroupCommits[]> {
  const hasBeenPolled = sampler.now.value.asOfMs !== 0
  if (!hasBeenPolled) await sampler.nextRound(firstPollWithinMs)
  const { groups, cluster } = sampler.now.value
  const sampledCommits = sampler
    .groupsOf(topic)
    .map(({ group }) => ({ group, committed: sampler.group(group)?.now.lags.listTopic(topic) ?? [] }))
  const hasSample = (group: string) => (sampler.group(group)?.now.asOfMs ?? null) !== null
  const unsampledGroups = groups
    .filter(it => it.error === null && !hasSample(it.group))
    .map(({ group, type, coordinatorId }) => ({ groupId: group, type, coordinatorId }))
  const partitions = cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? []
  const options = { signal, timeoutMs: firstPollWithinMs, ...(partitions.length <= requestedPartitionsMax && { partitions }) }
  const results = await readOffsetsOfGroups(client, partitions.length === 0 ? [] : unsampledGroups, options)
  signal.throwIfAborted()
  return [...sampledCommits, ...toGroupCommits(results)]
}

/** Leaves out the groups whose offsets could not be read. */
export const toGroupCommits = (results: Awaited<ReturnType<typeof readOffsetsOfGroups>>): GroupCommits[] =>
  [...results].flatMap(([group, committed]) => (committed instanceof KafkaClientError ? [] : [{ group, committed }]))
