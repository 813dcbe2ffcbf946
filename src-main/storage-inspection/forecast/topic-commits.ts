// A storage forecast predicts which records retention and compaction will remove. To warn about groups that have not consumed those
// records yet, it needs the committed offsets of all groups.
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { GroupCommits } from './forecast-sources.ts'

const timeoutMs = 5_000
/**
 * A response lists every requested partition for every group, even those without a commit. For a topic with more partitions than this,
 * it is cheaper to request all offsets of each group.
 */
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
  // `sampler.now.value` is the latest sample of the cluster. Its timestamp is 0 until the first poll has finished.
  const hasPolled = sampler.now.value.asOfMs !== 0
  if (!hasPolled) await sampler.nextRound(timeoutMs)
  const sampledCommits = sampler
    .groupsOf(topic)
    .map(({ group }) => ({ group, committed: readSampledOffsets(sampler, group, topic) }))
  const partitions = sampler.now.value.cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? []
  const isTopicKnown = partitions.length > 0
  const groupsToQuery = isTopicKnown ? listUnsampledGroups(sampler) : []
  const partitionFilter = partitions.length <= requestedPartitionsMax ? { partitions } : {}
  const results = await readOffsetsOfGroups(client, groupsToQuery, { signal, timeoutMs, ...partitionFilter })
  signal.throwIfAborted()
  return [...sampledCommits, ...toGroupCommits(results)]
}

function readSampledOffsets(sampler: ClusterSampler, group: string, topic: string): GroupCommits['committed'] {
  const latestSample = sampler.group(group)?.now
  return latestSample?.lags.listTopic(topic) ?? []
}

/** Lists the groups that the sampler knows, but whose offsets it has not read yet. Groups with an error are left out. */
function listUnsampledGroups(sampler: ClusterSampler) {
  const hasSample = (group: string) => {
    const sampledAtMs = sampler.group(group)?.now.asOfMs
    return sampledAtMs !== undefined && sampledAtMs !== null
  }
  return sampler.now.value.groups
    .filter(({ error, group }) => error === null && !hasSample(group))
    .map(({ group, type, coordinatorId }) => ({ groupId: group, type, coordinatorId }))
}

/** Leaves out the groups whose offsets could not be read. */
export const toGroupCommits = (results: Awaited<ReturnType<typeof readOffsetsOfGroups>>): GroupCommits[] =>
  [...results].flatMap(([group, committed]) => (committed instanceof KafkaClientError ? [] : [{ group, committed }]))
