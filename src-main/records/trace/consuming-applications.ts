// Lists the applications that consume a topic, and the topics to which each of them may pass its records.
// Example: the Kafka Streams application `billing` consumes `orders`, and produces to three topics. `invoices` is its output. Records only
// pass through `billing-by-customer-repartition`, so that topic is listed separately. `billing-totals-changelog` is ignored.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ApplicationMap } from '../../contract/views/applications.ts'

export interface ConsumingApplication {
  /** The application's name. For Kafka Streams, that is its group id. */
  readonly consumer: string
  readonly outputs: readonly string[]
  readonly repartitions: readonly string[]
}

/** Each of the map's `uses` says that one application consumes (`reads`) or produces to (`writes`) one topic. */
export function listConsumingApplications(
  { applications, uses }: Pick<ApplicationMap, 'applications' | 'uses'>,
  sourceTopic: string,
): ConsumingApplication[] {
  const usesByApplication = groupedBy(uses, use => use.application)
  return applications.flatMap(({ id, name: consumer }) => {
    const ownUses = usesByApplication.get(id) ?? []
    if (!ownUses.some(use => use.does === 'reads' && use.topic === sourceTopic)) return []
    const producedTopics = ownUses.filter(use => use.does === 'writes').map(use => use.topic)
    // A repartition topic counts even if it is only known to be consumed: the application may have produced to it unobserved.
    const usedTopics = [...new Set(ownUses.map(use => use.topic))].filter(topic => topic !== sourceTopic)
    return {
      consumer,
      outputs: producedTopics.filter(topic => classifyTopic(topic, consumer) === 'external'),
      repartitions: usedTopics.filter(topic => classifyTopic(topic, consumer) === 'repartition'),
    }
  })
}

/**
 * The internal topics of Kafka Streams start with its group id, and end with one of these suffixes. The two `subscription` topics belong
 * to foreign-key joins, and count as repartition topics here.
 */
const internalTopicSuffix = /-(?<kind>changelog|repartition|subscription-registration-topic|subscription-response-topic)$/i

function classifyTopic(topic: string, groupId: string): 'external' | 'changelog' | 'repartition' {
  const kind = topic.startsWith(`${groupId}-`) ? internalTopicSuffix.exec(topic)?.groups?.kind : undefined
  if (kind === undefined) return 'external'
  return kind === 'changelog' ? 'changelog' : 'repartition'
}
