// Finds and filters the topic entries ("parts") of decoded requests and responses, so that an injected fault can affect only some topics.
import { resolveTopicName, type TopicNames } from '../exchange.ts'

/** The entry for one topic in a request or response. APIs and versions identify the topic in different ways. */
export type TopicPart = string | { readonly name?: string | null; readonly topic?: string; readonly topicId?: string }

export type Body = Readonly<Record<string, unknown>>

/** The names of the fields that hold an API's list of topics. A request's field can differ between versions. */
interface TopicLists {
  readonly request: readonly string[]
  readonly response: string
}

const usualTopicLists: TopicLists = { request: ['topics'], response: 'topics' }

/** The fields that list topics, for each API in which a fault can select a topic. */
export const topicFieldsByApi: Readonly<Record<string, TopicLists | undefined>> = {
  Produce: { request: ['topicData'], response: 'responses' },
  Fetch: { request: ['topics'], response: 'responses' },
  ListOffsets: usualTopicLists,
  Metadata: usualTopicLists,
  OffsetCommit: usualTopicLists,
  OffsetFetch: usualTopicLists,
  CreateTopics: usualTopicLists,
  DeleteTopics: { request: ['topics', 'topicNames'], response: 'responses' },
  DeleteRecords: usualTopicLists,
  OffsetForLeaderEpoch: usualTopicLists,
  AddPartitionsToTxn: { request: ['v3AndBelowTopics'], response: 'resultsByTopicV3AndBelow' },
  TxnOffsetCommit: usualTopicLists,
  CreatePartitions: { request: ['topics'], response: 'results' },
  ShareFetch: { request: ['topics'], response: 'responses' },
  ShareAcknowledge: { request: ['topics'], response: 'responses' },
}

/** Returns the name of the topic. If the entry has only a topic id, the name is looked up in `names`. */
export const nameOfPart = (part: TopicPart, names: TopicNames): string | undefined =>
  typeof part === 'string' ? part : resolveTopicName(part.name ?? part.topic ?? '', part.topicId ?? '', names)

/** Returns the topic entries of a message. Newer versions of OffsetFetch nest them in `groups`. */
export const partsOf = (body: Body, fields: readonly string[]): TopicPart[] =>
  [body, ...((body['groups'] ?? []) as Body[])].flatMap(bodyOrGroup =>
    fields.flatMap(field => (bodyOrGroup[field] ?? []) as TopicPart[]),
  )

/** Returns a copy of the body whose topic lists (`fields`) have only the entries that `isKept` accepts. */
export const withOnly = (body: Body, fields: readonly string[], isKept: (part: TopicPart) => boolean): Body => ({
  ...body,
  ...Object.fromEntries(fields.map(field => [field, (body[field] as TopicPart[]).filter(isKept)])),
})
