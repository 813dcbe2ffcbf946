export interface SubjectTopic {
  readonly topic: string
  /** Null if the subject is named after the topic and a record type, which may be used for keys or values. */
  readonly part: 'key' | 'value' | null
}

/** The name without its context. */
const bareSubject = (subject: string): string => (subject.startsWith(':') ? subject.replace(/^:[^:]*:/, '') : subject)

/**
 * Finds the topic of a subject by Confluent's naming strategies: `orders-value` (TopicNameStrategy) or `orders-shop.Order`
 * (TopicRecordNameStrategy). A subject that is named only after its record has no topic.
 */
export function topicOfSubject(subject: string, hasTopic: (name: string) => boolean): SubjectTopic | undefined {
  const bare = bareSubject(subject)
  // Record names contain no hyphen, but topic names may.
  const at = bare.lastIndexOf('-')
  const topic = bare.slice(0, Math.max(0, at))
  const rest = bare.slice(at + 1)
  if (topic === '' || !hasTopic(topic)) return undefined
  if (rest === 'key' || rest === 'value') return { topic, part: rest }
  return recordName.test(rest) ? { topic, part: null } : undefined
}

const recordName = /^[\p{L}_][\p{L}\p{N}_.]*$/u
