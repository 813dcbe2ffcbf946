import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { DecoderChoice, TopicDecoders } from '../../../common/decoders/decoder-choice.ts'
import type { InTopicSet, TopicSet } from '../../../../src-main/contract/topic-set.ts'
import { formatTopicSetTitle, type ListRoute, toTopicSetId } from '../../../navigation/topic-set.ts'
import type { MessagesShown, TopicStart } from '../../../navigation/topic-address.ts'

export type RecordStart = InputOf<'records.open'>['start']

/** Whether the list starts at a time or an offset, and not at an end of the topic. */
export const isSeek = ({ kind }: RecordStart): boolean => kind !== 'newest' && kind !== 'oldest'

/** What is read from one topic, and how it is decoded. */
export interface ReadContext {
  readonly connection: string
  readonly topic: string
  /** Null means all partitions. */
  readonly partitions: readonly number[] | null
  readonly isolation: 'read-committed' | 'read-uncommitted'
  readonly keyDecoder: DecoderChoice
  readonly valueDecoder: DecoderChoice
  readonly start: RecordStart
  /** The exclusive end time, or null if there is no end. */
  readonly untilMs: number | null
  /** Use `readsFromNewest`, which also knows the start `newest`. */
  readonly fromNewest?: boolean | undefined
}

interface TopicSetContext extends Pick<ReadContext, 'connection' | 'isolation' | 'start' | 'untilMs' | 'fromNewest'> {
  readonly topics: TopicSet
  readonly partitions: null
  /** Only for the topics whose decoders the user has chosen. */
  readonly decoders: readonly TopicDecoders[]
}

/** What the Messages view reads. */
export type ListContext = ReadContext | TopicSetContext

export type ListSource = Pick<ReadContext, 'connection' | 'topic'> | Pick<TopicSetContext, 'connection' | 'topics'>

/** The name under which a list's columns and recent searches are remembered. */
export const toListName = (source: ListSource): string =>
  'topics' in source ? toTopicSetId(source.topics).slice(0, 250) : source.topic

export const formatListTitle = (source: ListSource): string =>
  'topics' in source ? formatTopicSetTitle(source.topics) : source.topic

export const toListRoute = ({ connection, ...source }: ListSource, shown: MessagesShown, at?: TopicStart): ListRoute =>
  'topics' in source
    ? { kind: 'messages', connection, topics: source.topics, shown }
    : { kind: 'topic', connection, topic: source.topic, view: 'messages', ...(at && { at }), shown }

/** A list's topics as the tail takes them, which treats one topic as a set. */
export function toSetRequest(context: ListContext) {
  const { connection, isolation } = context
  if ('topics' in context) return { connection, isolation, topics: context.topics, decoders: context.decoders }
  const { topic, keyDecoder, valueDecoder, partitions } = context
  const topics: TopicSet = { kind: 'names', names: [topic] }
  const decoders = [{ topic, keyDecoder, valueDecoder }]
  return { connection, isolation, topics, decoders, partitions: partitions && [...partitions], isInSet: false }
}

/** Narrows a list's context to the topic of one of its rows. */
export function toRowContext(context: ListContext, { topic = '' }: InTopicSet): ReadContext {
  if (!('topics' in context)) return context
  const { topics: _topics, decoders, ...range } = context
  return { ...range, topic, keyDecoder: 'auto', valueDecoder: 'auto', ...decoders.find(it => it.topic === topic) }
}
