// What a run leaves to be judged: the records in the logs, and the requests of the clients in the journal.
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { entryKinds, type JournalEntry, nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ScenarioFields } from '../record-fields.ts'

export interface LoggedRecord {
  readonly offset: number
  readonly checksum: number
  /** The checksum of its key alone; null without one. */
  readonly key: number | null
  /** `visible` to read_committed consumers. A `marker` ends a transaction. */
  readonly state: 'visible' | 'open' | 'aborted' | 'marker'
  /** Decoded only if outputs are linked to inputs by something other than a unique key. */
  readonly fields?: ScenarioFields | undefined
}

/** The records that a partition has received since the run began. */
export interface TopicLog extends TopicPartition {
  readonly replicas: readonly number[]
  readonly from: number
  readonly end: number
  readonly records: readonly LoggedRecord[]
}

export interface LocatedRecord {
  readonly log: TopicLog
  readonly record: LoggedRecord
}

/** Lists the records with this state, in one topic or in all. */
export const listLoggedRecords = (logs: readonly TopicLog[], state: LoggedRecord['state'], topic?: string): LocatedRecord[] =>
  logs
    .filter(log => topic === undefined || log.topic === topic)
    .flatMap(log => log.records.filter(it => it.state === state).map(record => ({ log, record })))

/** By `partitionName`. */
export type Offsets = ReadonlyMap<string, number>

export interface ClientEvent extends JournalEntry {
  /** The position in the journal, which orders events across brokers. */
  readonly order: number
  /** Within a transaction: the first attempt to commit it. */
  readonly commitAttempt: ClientEvent | undefined
  /** Within a transaction: the request that was seen to end it. */
  readonly end: ClientEvent | undefined
}

/** The journal of a run by kind of event, each oldest first. Except for `produced`, it has only the events of applications. */
export interface RunEvidence {
  readonly produced: readonly ClientEvent[]
  readonly fetched: readonly ClientEvent[]
  /** The commits that took effect. In a transaction, their order and time are those of its end. `count` is how far each advanced. */
  readonly commits: readonly ClientEvent[]
  readonly commitRequests: readonly ClientEvent[]
  readonly assignments: readonly ClientEvent[]
}

export const partitionKey = ({ topic, partition }: { readonly topic: number | string; readonly partition: number }): string =>
  `${typeof topic === 'string' ? nameHash(topic) : topic} ${partition}`

/** False for an event in a transaction that is aborted or still open. */
export const isCommitted = ({ producer, end }: ClientEvent): boolean => producer < 0 || end?.kind === entryKinds.commitTransaction

/** A fetch names no member, so an event is attributed to the partition's latest assignment, unless several groups have had one. */
export function findAssignment(event: ClientEvent, { assignments }: RunEvidence): ClientEvent | undefined {
  const earlier = assignments.filter(it => it.order < event.order && it.topic === event.topic && it.partition === event.partition)
  return earlier.every(it => it.group === earlier[0]?.group) ? earlier.at(-1) : undefined
}

/** `starts` has the end offsets before the run, by `partitionKey`. */
export function readRunEvidence(entries: readonly JournalEntry[], starts: ReadonlyMap<string, number>): RunEvidence {
  const events = linkTransactions(entries)
  const ofKind = (kind: number) => events.filter(it => it.kind === kind)
  const commitRequests = ofKind(entryKinds.commit)
  return {
    produced: ofKind(entryKinds.produce),
    fetched: ofKind(entryKinds.fetch),
    commits: findEffectiveCommits(commitRequests, starts),
    commitRequests,
    assignments: ofKind(entryKinds.assignment),
  }
}

function linkTransactions(entries: readonly JournalEntry[]): ClientEvent[] {
  const attempts = new Map<number, ClientEvent>()
  const ends = new Map<number, ClientEvent>()
  const newestFirst = entries.toReversed().map((entry, index) => {
    const { kind, producer, code } = entry
    const event = { ...entry, order: entries.length - index, commitAttempt: attempts.get(producer), end: ends.get(producer) }
    if (kind === entryKinds.commitTransaction) attempts.set(producer, event)
    if (code === 0 && (kind === entryKinds.commitTransaction || kind === entryKinds.abortTransaction)) ends.set(producer, event)
    return event
  })
  return newestFirst.toReversed()
}

function findEffectiveCommits(requests: readonly ClientEvent[], starts: ReadonlyMap<string, number>): ClientEvent[] {
  const highest = new Map<string, number>()
  return requests
    .filter(it => it.code === 0 && isCommitted(it))
    .map(it => ({ ...it, order: (it.end ?? it).order, atMs: (it.end ?? it).atMs }))
    .toSorted((a, b) => a.order - b.order)
    .flatMap(commit => {
      const key = `${commit.group} ${partitionKey(commit)}`
      const count = commit.offset - (highest.get(key) ?? starts.get(partitionKey(commit)) ?? 0)
      if (count <= 0) return []
      highest.set(key, commit.offset)
      return [{ ...commit, count }]
    })
}
