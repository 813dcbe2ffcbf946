import { topicConfigDefinitions } from '../../../broker-core/kafka/model/topic-configs.ts'
import { openMetadataHistory } from '../../log-files/metadata/metadata-history.ts'

/** Reads a topic's configs from the metadata log at this path: the topic's overrides, and the cluster's dynamic defaults. */
export const storedSettings = (metadataLog: string | undefined, topic: string): Record<string, string> =>
  storedTopicSettings(metadataLog)(topic)

/** Like `storedSettings`, but reads the log once for many topics. */
export function storedTopicSettings(metadataLog: string | undefined): (topic: string) => Record<string, string> {
  if (metadataLog === undefined) return () => ({})
  const history = openMetadataHistory(metadataLog).read()
  // Configs are keyed by resource type and name: `2:orders` is a topic, and `4:` holds the defaults for all brokers.
  const { configs } = history.imageBefore(history.endOffset)
  const brokerDefaults = configs.get('4:')
  const inheritedConfigs = topicConfigDefinitions.flatMap(({ name, brokerProperty }) => {
    const value = brokerProperty === null ? undefined : brokerDefaults?.get(brokerProperty)
    return value === undefined ? [] : [[name, value] as const]
  })
  return topic => Object.fromEntries([...inheritedConfigs, ...(configs.get(`2:${topic}`) ?? [])])
}
