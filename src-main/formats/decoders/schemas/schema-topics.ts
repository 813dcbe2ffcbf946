// Matches the files of the schema folder to topics by their names. For example, `orders-value.avsc` is for the values of `orders`.
import type { LocalSchema } from '../../../contract/views/app.ts'
import type { Decoder } from '../decoder.ts'
import type { ProtoMessage } from '../protobuf/parsing/proto-source.ts'

type Part = 'key' | 'value'

/** The topic of a schema, as its file name suggests. */
export interface SchemaTopic {
  /** The file name without its extension. */
  readonly base: string
  readonly topic: string
  readonly part: Part
}

/**
 * `orders-value.avsc`, `orders.avsc` and `orders/value.avsc` are all for the values of the topic `orders`. A file that was downloaded
 * from a registry also has a `subject`, which is used if the file's name does not say whether it is for keys or values.
 */
export function inferTopic({ path, subject }: { readonly path: string; readonly subject?: string }): SchemaTopic {
  const segments = path.split('/')
  const base = (segments.at(-1) ?? path).replace(/\.[^.]*$/, '')
  const folder = segments.at(-2)
  if (folder !== undefined && (base === 'key' || base === 'value')) return { base, topic: folder, part: base }
  // Confluent's web interface names downloads like `schema-orders-value-v3.avsc`.
  const subjectInFileName = /^schema-(?<subject>.+-(?:key|value))-v\d+$/.exec(base)?.groups?.subject
  if (subjectInFileName !== undefined) return { ...parseSubject(subjectInFileName), base }
  const isNamedLikeSubject = /.-(key|value)$/.test(base)
  if (subject === undefined || isNamedLikeSubject) return parseSubject(base)
  // A subject may start with a context, as in `:.staging:orders-value`.
  const withoutContext = subject.replace(/^:[^:]*:/, '')
  return { ...parseSubject(withoutContext), base }
}

/** The subject `orders-value` is for the values of `orders`. */
function parseSubject(subject: string): SchemaTopic {
  const groups = /^(?<topic>.+)-(?<part>key|value)$/.exec(subject)?.groups
  return { base: subject, topic: groups?.topic ?? subject, part: groups?.part === 'key' ? 'key' : 'value' }
}

/**
 * Finds the schemas of a topic. An exact match of the name comes first. Otherwise, `Orders_Value.proto` matches `orders` too, and so does
 * `orders-shop.Order.avsc`, which combines the names of topic and record.
 */
export function createTopicLookup(
  schemas: readonly (LocalSchema & { readonly decoder: Decoder })[],
): (topic: string, part: Part) => Decoder | undefined {
  const byExactName = new Map<string, Decoder>()
  const byLooseName = new Map<string, Decoder>()
  for (const schema of schemas) {
    if (schema.topic === null) continue
    byExactName.set(`${schema.part ?? 'value'} ${schema.topic}`, schema.decoder)
    for (const { topic, part } of listLooseNames(schema.topic, schema.part ?? 'value', schema.name)) {
      const key = `${part} ${normalizeName(topic)}`
      if (!byLooseName.has(key)) byLooseName.set(key, schema.decoder)
    }
  }
  // This runs for every record of a search, so it returns early if no schema has a topic.
  return (topic, part) =>
    byLooseName.size === 0
      ? undefined
      : (byExactName.get(`${part} ${topic}`) ?? byLooseName.get(`${part} ${normalizeName(topic)}`))
}

/** A name that ends in `key` or `value`, as in `orders_value`, or in camel case, as in `ordersValue`. */
const separatedPart = /^(?<topic>.+)[._-](?<part>key|value)$/i
const camelCasePart = /^(?<topic>.*[a-z0-9])(?<part>Key|Value)$/

/**
 * Lists the topics and parts that a file name may mean: the name itself, the name without a suffix such as `_Value` or `Key`, and the
 * name without the record's name at its end.
 */
function* listLooseNames(topic: string, part: Part, recordName: string): Generator<Pick<SchemaTopic, 'topic' | 'part'>> {
  yield { topic, part }
  const match = separatedPart.exec(topic) ?? camelCasePart.exec(topic)
  if (match !== null) {
    const groups = match.groups as Record<'topic' | 'part', string>
    yield { topic: groups.topic, part: groups.part.toLowerCase() as Part }
  }
  const recordSuffix = `-${recordName}`
  if (topic.endsWith(recordSuffix)) yield { topic: topic.slice(0, -recordSuffix.length), part }
}

/** Ignores case and the separators between words. */
const normalizeName = (name: string): string => name.toLowerCase().replace(/[._-]/g, '')

/** Whether a message is named after the topic: `Order` matches `orders` and `shop.orders.v1`, and `OrderEvent` matches `order-events`. */
export function matchesTopic({ fullName }: ProtoMessage, topic: string): boolean {
  const messageName = normalizeName(fullName.slice(fullName.lastIndexOf('.') + 1))
  const withoutKeyOrValue = topic.replace(/[._-]?(key|value)$/i, '')
  const withoutVersion = withoutKeyOrValue.replace(/[._-]v?\d+$/i, '')
  const lastSegment = withoutVersion.split('.').at(-1) ?? withoutVersion
  const topicNames = [topic, withoutVersion, lastSegment].map(normalizeName)
  return topicNames.some(topicName => topicName === messageName || topicName === `${messageName}s`)
}
