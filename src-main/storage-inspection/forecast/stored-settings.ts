import { topicConfigs as definitions } from '../../../broker-core/kafka/model/topic-configs.ts'
import { openMetadataHistory } from '../../log-files/metadata/metadata-history.ts'

/**
 * Reads a topic's configs from a metadata log: its overrides, and the cluster's dynamic defaults. The log keys configs by resource:
 * `2:orders` is a topic, and `4:` the default for all brokers.
 */
export const storedSettings = (metadataLog: string | undefined, topic: string): Record<string, string> =>
  storedTopicSettings(metadataLog)(topic)

/** Like `storedSettings`, but reads the log once for many topics. */
export function storedTopicSettings(metadataLog: string | undefined): (topic: string) => Record<string, string> {
  if (metadataLog === undefined) return () => ({})
  const history = openMetadataHistory(metadataLog).read()
  const { configs } = history.imageBefore(history.endOffset)
  const ofCluster = configs.get('4:')
  const inherited = definitions.flatMap(({ name, brokerProperty }) => {
    const value = brokerProperty === null ? undefined : ofCluster?.get(brokerProperty)
    return value === undefined ? [] : [[name, value] as const]
  })
  return topic => Object.fromEntries([...inherited, ...(configs.get(`2:${topic}`) ?? [])])
}
