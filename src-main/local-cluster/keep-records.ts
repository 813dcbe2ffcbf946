// Seeds, imports and restored snapshots must outlast Kafka's default retention on a persistent cluster. One rule covers them all: their
// topic gets `retention.ms=-1`, unless someone has chosen its retention, on the topic or for the brokers.
import { alterConfigs, type ConfigValue, describeConfigs } from '../../broker-core/client/admin/configs.ts'
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { listTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { toClientError } from '../base/failures.ts'
import { isInternal } from '../base/internal-topics.ts'
import { mapConcurrently } from '../base/scheduling/async.ts'
import { plural } from '../shared/text/numbers.ts'
import { waitForMetadataSync } from './metadata-sync.ts'

export const unlimitedRetention = { name: 'retention.ms', value: '-1' } as const

const namesShownMax = 5

const findConfig = (configs: readonly ConfigValue[], name: string) => configs.find(it => it.name === name)

/** Whether this is the override that the rule sets, and it hides no retention that was chosen for the brokers. */
export const isKeptByRule = ({ name, value, synonyms }: ConfigValue): boolean =>
  name === unlimitedRetention.name &&
  value === unlimitedRetention.value &&
  synonyms.every(it => it.source === 'topic' || it.source === 'default')

export async function listExpiringByDefault(client: KafkaClient, topics: readonly string[]): Promise<string[]> {
  const resources = topics.map(name => ({ type: 'topic', name }) as const)
  const described = await describeConfigs(client, resources, { names: [unlimitedRetention.name, 'cleanup.policy'] })
  return described.flatMap(({ resource: { name }, error, message, configs }) => {
    if (error !== 'NONE') throw toClientError(error, message ?? 'its configs could not be read', { topic: name })
    const isDeleting = findConfig(configs, 'cleanup.policy')?.value?.includes('delete') === true
    return isDeleting && findConfig(configs, unlimitedRetention.name)?.source === 'default' ? [name] : []
  })
}

/** Applies the rule, and returns the sentence that announces it, if any topic has changed. */
export async function keepRecords(
  client: KafkaClient,
  topics: readonly string[],
  kind: 'seed' | 'imported' | 'restored',
): Promise<string | undefined> {
  const expiring = await listExpiringByDefault(client, topics)
  if (expiring.length === 0) return undefined
  await mapConcurrently(expiring, 16, async name => {
    const { error, message } = await alterConfigs(client, { type: 'topic', name }, [{ ...unlimitedRetention, operation: 'set' }])
    if (error !== 'NONE') throw toClientError(error, message ?? 'its retention could not be set', { topic: name })
  })
  await waitForMetadataSync(client)
  const otherCount = expiring.length - namesShownMax
  const names = `${expiring.slice(0, namesShownMax).join(', ')}${otherCount > 0 ? ` and ${plural(otherCount, 'other topic')}` : ''}`
  return `Set retention.ms=-1 on ${names}, so that the ${kind} records do not expire after seven days.`
}

/** A partition whose offsets are unavailable counts as having records. */
export async function listTopicsWithRecords(client: KafkaClient): Promise<string[]> {
  const topics = (await listTopics(client)).filter(it => !isInternal(it))
  const partitions = topics.flatMap(({ name, partitions }) => partitions.map(it => ({ topic: name, ...it })))
  const led = partitions.filter(it => it.leaderId >= 0)
  const ranges = await offsetRanges(client, led, { isolation: 'read_uncommitted', includesUnreplicated: true })
  const filled = [...ranges.filter(it => it.endOffset > it.startOffset), ...partitions.filter(it => it.leaderId < 0)]
  return [...new Set(filled.map(it => it.topic))].sort()
}
