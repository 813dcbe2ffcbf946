// Reads the topic configs that a slice includes, from a cluster or from the metadata log of a log directory.
// A slice is a selection of a cluster's records, which is saved together with the configs of their topics.
import { describeConfigs, type ConfigValue } from '../../../broker-core/client/admin/configs.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { plainReason, reasonOf } from '../../base/failures.ts'
import { findMetadataLog } from '../../log-files/metadata/find-metadata-log.ts'
import { storedTopicSettings } from '../../storage-inspection/forecast/stored-settings.ts'
import type { SliceContext } from './slice-source.ts'

export type TopicConfigValues = Record<string, string>

/** Configs that affect applications, and are therefore included even if the topic inherits them from its brokers. */
const clientVisibleSettings: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'compression.type',
  'max.message.bytes',
  'message.timestamp.type',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
])

function isIncluded({ name, source, isSensitive }: ConfigValue): boolean {
  if (isSensitive || source === 'default') return false
  const isSetOnTopic = source === 'topic'
  return isSetOnTopic || clientVisibleSettings.has(name)
}

/** Reads the configs of each topic. If the cluster returns an error, the slice goes on without them, and the user gets a note. */
export async function readTopicSettings(
  context: SliceContext,
  topics: readonly string[],
): Promise<ReadonlyMap<string, TopicConfigValues>> {
  const { client, directory, signal, note } = context
  if (directory !== null) return readStoredSettings(context, directory, topics)
  const resources = topics.map(name => ({ type: 'topic', name }) as const)
  const results = await describeConfigs(client, resources, { signal }).catch((error: unknown) => {
    if (signal.aborted || !(error instanceof KafkaClientError)) throw error
    note(`The settings of the topics are not in the slice: ${reasonOf(error)}.`)
    return []
  })
  return new Map(
    results.map(({ resource, error, configs }) => {
      if (error !== 'NONE') note(`The settings of ${resource.name} are not in the slice: ${plainReason(error)}.`)
      const entries = configs.filter(isIncluded).flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const]))
      return [resource.name, Object.fromEntries(entries)]
    }),
  )
}

function readStoredSettings(
  { note }: SliceContext,
  directory: string,
  topics: readonly string[],
): ReadonlyMap<string, TopicConfigValues> {
  const metadataLog = findMetadataLog(directory)
  if (metadataLog === undefined) note('The settings of the topics are not in the slice: the directory has no metadata log.')
  const findSettings = storedTopicSettings(metadataLog)
  return new Map(topics.map(topic => [topic, findSettings(topic)]))
}
