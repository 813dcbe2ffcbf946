import { resourceTypes } from '../../kafka/model/config-values.ts'
import type { CoordinatorMetadata, CoordinatorTopic, TopicsChange } from '../coordinator/ports.ts'
import type { MetadataDelta, MetadataView, TopicImage } from '../controller/image.ts'
import { dynamicConfigs } from '../controller/topic-settings.ts'

/** The part of this broker's metadata that coordinators need. */
export function coordinatorMetadata(view: MetadataView): CoordinatorMetadata {
  return {
    topic: name => toCoordinatorTopic(view.image().topicsByName.get(name)),
    topicById: topicId => toCoordinatorTopic(view.image().topicsById.get(topicId)),
    topicNames: () => view.image().topicsByName.keys(),
    partitionLeader: (topic, partition) => view.image().topicsByName.get(topic)?.partitions[partition]?.leader,
    partitionRacks(topic, partition) {
      const image = view.image()
      const replicas = image.topicsByName.get(topic)?.partitions[partition]?.replicas ?? []
      return replicas.flatMap(brokerId => image.brokers.get(brokerId)?.rack ?? [])
    },
    endpoint(nodeId, listener) {
      const broker = view.image().brokers.get(nodeId)
      return broker?.fenced === false ? broker.endpoints.find(endpoint => endpoint.listener === listener) : undefined
    },
    groupConfig: groupId => dynamicConfigs(view.image(), resourceTypes.group, groupId),
    featureLevel: name => view.image().features.get(name) ?? 0,
    watchTopics: listener => view.subscribe(delta => notifyOfTopicChanges(delta, listener)),
  }
}

function toCoordinatorTopic(topic: TopicImage | undefined): CoordinatorTopic | undefined {
  return topic && { name: topic.name, topicId: topic.topicId, partitionCount: topic.partitions.length }
}

/** Reports only what coordinators need: topics that were created or deleted, or that got more partitions. */
function notifyOfTopicChanges(
  { previous, next, changedTopicIds, deletedTopics }: MetadataDelta,
  listener: (change: TopicsChange) => void,
): void {
  const changed = new Set<string>()
  for (const topicId of changedTopicIds) {
    const topic = next.topicsById.get(topicId)
    if (topic === undefined) continue
    if (previous.topicsById.get(topicId)?.partitions.length !== topic.partitions.length) changed.add(topic.name)
  }
  const deleted = deletedTopics.flatMap(topic => toCoordinatorTopic(topic) ?? [])
  if (changed.size > 0 || deleted.length > 0) listener({ changed, deleted })
}
