export interface SubjectTopic {
  readonly topic: string
  /** Null if the subject is named after the topic and a record type, which may be used for keys or values. */
  readonly part: 'key' | 'value' | null
}

/** Removes the Schema Registry context from a subject: `:.shop:orders-value` becomes `orders-value`. */
const removeContext = (subject: string): string => (subject.startsWith(':') ? subject.replace(/^:[^:]*:/, '') : subject)

/**
 * Finds the topic of a subject by Confluent's naming strategies: `orders-value` (TopicNameStrategy) or `orders-shop.Order`
 * (TopicRecordNameStrategy). A subject that is named only after its record has no topic.
 */
export function topicOfSubject(subject: string, hasTopic: (name: string) => boolean): SubjectTopic | undefined {
  const bare = removeContext(subject)
  // Record names contain no hyphen, but topic names may.
  const lastHyphen = bare.lastIndexOf('-')
  const topic = bare.slice(0, Math.max(0, lastHyphen))
  const suffix = bare.slice(lastHyphen + 1)
  if (topic === '' || !hasTopic(topic)) return undefined
  if (suffix === 'key' || suffix === 'value') return { topic, part: suffix }
  return recordName.test(suffix) ? { topic, part: null } : undefined
}

const recordName = /^[\p{L}_][\p{L}\p{N}_.]*$/u
