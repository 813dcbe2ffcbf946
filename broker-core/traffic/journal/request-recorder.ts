// Gives the code that records one request its access to the journal of a failure scenario. All fields of a journal entry are numbers, so
// names are stored as their hashes. A request is recorded in two steps. Example: when an OffsetCommit arrives, `add` stores an entry for
// each partition and returns its row. When the response is ready, `journal.answer(row, …)` fills in the error code.
import type { Env } from '../../kafka/env/env.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { resolveTopicName, type TopicNames } from '../exchange.ts'
import type { StreamsTopologies } from '../groups/heartbeats.ts'
import { emptyEntry, type Journal, type JournalEntry } from './journal.ts'

/** The first step: adds the entries for a request of one API. The result has the second step. */
export type EntryWriter<A extends Api> = (request: RequestOf<A>, recorder: RequestRecorder) => RequestEntries<ResponseOf<A>>

export interface RequestEntries<Response> {
  /** The event by which a scenario can choose this request as the moment for a fault. Undefined if no scenario can wait for it. */
  readonly event?: 'produce' | 'commit' | 'fetch' | 'transaction-end' | undefined
  /** True for a commit that advances no offset. */
  readonly isRepeatedCommit?: boolean
  recordResponse(response: Response): ResponseEffect
}

export interface ResponseEffect {
  /** True if at least a part of the request has succeeded. A fetch must have delivered records. */
  readonly tookEffect: boolean
  /** True if a ShareFetch has acquired records. Its `event` does not tell, because it can be a commit and a fetch at once. */
  readonly hasAcquiredRecords?: boolean
}

/** The same for all requests of one broker. */
export interface BrokerJournal {
  readonly brokerId: number
  readonly env: Pick<Env, 'clock' | 'compression'>
  readonly journal: Journal
  /** The offsets that this broker has stored during the run, by group, topic and partition. */
  readonly committedOffsets: Map<string, number>
}

/** Resolves the ids in requests: those of topics, and those of the subtopologies of streams groups. */
export interface JournalLookups {
  readonly topicNames: TopicNames
  readonly topologies?: StreamsTopologies | undefined
}

export interface RequestRecorder extends BrokerJournal, Pick<JournalLookups, 'topologies'> {
  /** The hashes that `internTopic` has returned so far. */
  readonly seenTopics: readonly number[]
  /** Returns the hash of a topic, given its name, or '' and its id. Undefined for unknown and internal topics. */
  internTopic(name: string, topicId: string): number | undefined
  /** Adds an entry with the current time, and returns its row. */
  add(entry: Partial<JournalEntry>): number
}

/** The values of an entry's fields where they don't apply. */
export const absentEntryValues = { name: 0, producer: -1, key: -1 } as const

/** `isApplication` is false for a request of Brokerbench's own clients. */
export function createRequestRecorder(broker: BrokerJournal, lookups: JournalLookups, isApplication: boolean): RequestRecorder {
  const { brokerId, env, journal } = broker
  const common = { ...emptyEntry, isApplication: Number(isApplication), broker: brokerId }
  const seenTopics: number[] = []
  return {
    ...broker,
    topologies: lookups.topologies,
    seenTopics,
    internTopic(name, topicId) {
      const topic = resolveTopicName(name, topicId, lookups.topicNames)
      if (topic === undefined || topic.startsWith('_')) return undefined
      const hash = journal.intern(topic)
      seenTopics.push(hash)
      return hash
    },
    add: entry => journal.add({ ...common, ...entry, atMs: env.clock.nowMs() }),
  }
}

interface TopicReference {
  readonly name: string
  readonly topicId: string
}

/** Finds the result for a topic in a response. Newer API versions identify a topic by its id, and leave its name empty. */
export function findResultOfTopic<Result extends TopicReference>(
  results: readonly Result[],
  { name, topicId }: TopicReference,
): Result | undefined {
  return results.find(it => (name === '' ? it.topicId === topicId : it.name === name))
}
