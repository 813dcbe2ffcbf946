// Chooses the subject of a copied schema in the target's registry. A subject binds its topic's producers, so the target's own use decides.
import { avroName } from '../../formats/decoders/avro/avro-type.ts'
import { messageNames } from '../../formats/decoders/protobuf/protobuf-typed.ts'
import type { RecordPart } from '../../formats/decoders/schemas/schema-ids.ts'
import { parseRegisteredAvro, type RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { isEventSubject, listEventSubjects } from '../../records/produce/write-check/choose-encoding.ts'
import type { TopicUsage } from '../../records/produce/write-check/topic-usage.ts'
import type { CandidateSchema } from './candidate-schemas.ts'
import { withoutContext } from './register-copied-schema.ts'

interface CopySource {
  readonly topic: string
  readonly sharesRegistry: boolean
}

export async function chooseTargetSubject(
  { part, subjects, built }: CandidateSchema,
  usage: TopicUsage,
  source: CopySource,
): Promise<string> {
  const { topic } = usage.target
  const [own, { windows }] = await Promise.all([usage.findSubject(part), usage.describe(part)])
  const sampled = windows.flat()
  const sampledSubjects = sampled.flatMap(it => it.envelope?.subject ?? []).map(withoutContext)
  if (own.latest !== undefined && (sampledSubjects.length === 0 || sampledSubjects.includes(own.name))) return own.name
  // Without permission to list the subjects, only the source shows a strategy.
  const usedSubjects = sampled.length === 0 && part === 'value' ? await listEventSubjects(usage).catch(() => []) : sampledSubjects
  const recordNames = built === undefined ? [] : listRecordNames(built)
  const usesEventSubjects = usedSubjects.some(it => isEventSubject(it, topic))
  const byRecordName = recordNames.map(name => (usesEventSubjects ? `${topic}-${name}` : name))
  const usedSubject = [...byRecordName, ...subjects.map(withoutContext)].find(it => usedSubjects.includes(it))
  const likeSource = targetSubject(subjects, part, source.topic, topic)
  if (usedSubject !== undefined) return usedSubject
  if (usesEventSubjects) return isEventSubject(likeSource, topic) ? likeSource : (byRecordName[0] ?? likeSource)
  if (sampled.length === 0) return likeSource
  // The target's records do without a subject of their own, so the schema stays where it is, or gets one that binds no topic.
  return (source.sharesRegistry ? subjects[0] : undefined) ?? byRecordName[0] ?? likeSource
}

/** Lists the names that the record name strategies can give a schema. */
function listRecordNames(registered: RegisteredSchema): readonly string[] {
  if (registered.type === 'PROTOBUF') return messageNames(registered.schema)
  const name: unknown =
    registered.type === 'AVRO'
      ? avroName(parseRegisteredAvro(registered))
      : (JSON.parse(registered.schema) as { title?: unknown }).title
  return typeof name === 'string' ? [name] : []
}

/**
 * Returns the subject that producers of the target topic would use, assuming the same subject name strategy as in the source.
 * For a copy from `orders` to `archive`:
 * - TopicNameStrategy: `orders-value` becomes `archive-value`.
 * - TopicRecordNameStrategy: `orders-shop.Order` becomes `archive-shop.Order`.
 * - RecordNameStrategy: `shop.Order` stays as it is.
 */
export function targetSubject(
  sourceSubjects: readonly string[],
  part: RecordPart,
  sourceTopic: string,
  targetTopic: string,
): string {
  // Removes the prefix of a registry context, such as `:.shop:`.
  const subjects = sourceSubjects.map(withoutContext)
  const subjectsWithRecordName = subjects.filter(subject => !/-(key|value)$/.test(subject))
  const [firstWithRecordName] = subjectsWithRecordName
  const usesTopicNameStrategy = subjects.includes(`${sourceTopic}-${part}`) || firstWithRecordName === undefined
  if (usesTopicNameStrategy) return `${targetTopic}-${part}`
  const topicRecordSubject = subjectsWithRecordName.find(subject => subject.startsWith(`${sourceTopic}-`))
  if (topicRecordSubject !== undefined) return `${targetTopic}${topicRecordSubject.slice(sourceTopic.length)}`
  // A record name has no hyphen, so anything up to a hyphen is the name of some other topic.
  return firstWithRecordName.replace(/^.*-/, `${targetTopic}-`)
}
