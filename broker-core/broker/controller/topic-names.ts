import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { MetadataImage, TopicImage } from './image.ts'

/** Two topics collide if this gives both the same name. Names that differ only in `.` and `_` would share a metric, which Kafka forbids. */
export const foldedTopicName = (name: string): string => name.replaceAll('.', '_')

/** A metadata image is immutable and may have thousands of topics, so each image is indexed only once. */
const topicsByLowerCaseName = new WeakMap<MetadataImage, ReadonlyMap<string, readonly TopicImage[]>>()

/** Returns the topics whose names differ from `name` only in case. */
export function findCaseTwins(image: MetadataImage, name: string): TopicImage[] {
  const index = topicsByLowerCaseName.get(image) ?? groupedBy(image.topicsByName.values(), topic => topic.name.toLowerCase())
  topicsByLowerCaseName.set(image, index)
  return (index.get(name.toLowerCase()) ?? []).filter(topic => topic.name !== name)
}
