import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { MetadataImage, TopicImage } from './image.ts'

/** META-05: why a topic cannot have this name, in Kafka's words; undefined when it can. */
export function topicNameProblem(name: string): string | undefined {
  const prefix = 'Topic name is invalid: '
  if (name === '') return `${prefix}the empty string is not allowed`
  if (name === '.' || name === '..') return `${prefix}'${name}' is not allowed`
  if (name.length > 249) return `${prefix}the length of '${name}' is longer than the max allowed length 249`
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `${prefix}'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  }
  return undefined
}

/** Names that differ only in `.` and `_` would share a metric, so Kafka allows only one of them. */
export const foldedTopicName = (name: string): string => name.replaceAll('.', '_')

const topicsByLowerCaseName = new WeakMap<MetadataImage, ReadonlyMap<string, readonly TopicImage[]>>()

/** Returns the topics whose names differ from `name` only in case. Each image is indexed once, because it may have thousands. */
export function findCaseTwins(image: MetadataImage, name: string): TopicImage[] {
  const index = topicsByLowerCaseName.get(image) ?? groupedBy(image.topicsByName.values(), topic => topic.name.toLowerCase())
  topicsByLowerCaseName.set(image, index)
  return (index.get(name.toLowerCase()) ?? []).filter(topic => topic.name !== name)
}
