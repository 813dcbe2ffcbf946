import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics, deleteTopics, listTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { RequestedTopic } from '../../app/serve-options.ts'
import { badInput, refused } from '../../base/failures.ts'
import { isInternal } from '../../base/internal-topics.ts'
import type { TopicDefinition } from '../../contract/views/test-cluster.ts'

/** Converts config values, which may be numbers or booleans, to strings. */
export const toTexts = (values: RequestedTopic['configs'] = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]))

export const toTopicToCreate = ({ name, partitions, replicationFactor, configs }: RequestedTopic): TopicToCreate => ({
  name,
  ...(partitions !== undefined && { partitions }),
  ...(replicationFactor !== undefined && { replicationFactor }),
  configs: toTexts(configs),
})

/** A running producer may auto-create a topic again after each deletion, so the attempts are limited. */
const attemptsMax = 20

/**
 * Creates the topics, and returns them with the cluster's defaults filled in. With `replace`, one that a running application has
 * auto-created in the meantime is deleted and created again.
 */
export async function createAll(
  client: KafkaClient,
  topics: readonly TopicToCreate[],
  ifExists: 'replace' | 'fail' = 'replace',
): Promise<readonly TopicToCreate[]> {
  const created: TopicToCreate[] = []
  let missing = topics
  for (let attempt = 1; missing.length > 0; attempt += 1) {
    const results = await createTopics(client, missing)
    for (const { name, partitions, replicationFactor } of results.filter(it => it.error === 'NONE'))
      created.push({ name, partitions, replicationFactor, configs: topics.find(it => it.name === name)?.configs ?? {} })
    const rejected = results.filter(it => it.error !== 'NONE')
    const existingNames = rejected.filter(it => it.error === 'TOPIC_ALREADY_EXISTS').map(it => it.name)
    const mayReplace = ifExists !== 'fail' && attempt !== attemptsMax
    const fatal = rejected.find(it => !(mayReplace && existingNames.includes(it.name)))
    if (fatal !== undefined) {
      const message = `could not create topic ${fatal.name}: ${fatal.message ?? fatal.error}`
      throw existingNames.includes(fatal.name) ? refused(message) : badInput(message)
    }
    if (existingNames.length > 0) await deleteTopics(client, existingNames)
    missing = missing.filter(topic => existingNames.includes(topic.name))
  }
  return created
}

/** Lists all topics except those of the coordinators and the schema registry. */
export const listApplicationTopics = async (client: KafkaClient, options?: RetryOptions): Promise<TopicMetadata[]> =>
  (await listTopics(client, options)).filter(it => !isInternal(it))

/** Returns what is needed to create the application's topics again. */
export async function describeAll(client: KafkaClient): Promise<TopicDefinition[]> {
  return await Promise.all(
    (await listApplicationTopics(client)).map(async ({ name, partitions }) => {
      const overrides = (await describeTopicConfigs(client, name)).filter(config => config.source === 'topic')
      const configs = Object.fromEntries(overrides.map(config => [config.name, config.value ?? '']))
      return { name, partitions: partitions.length, replicationFactor: partitions[0]?.replicas.length ?? 1, configs }
    }),
  )
}
