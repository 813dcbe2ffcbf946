// The evidence by which a run of a failure scenario is judged: the records in the logs, and the clients' requests.
// The brokers write those requests to a journal, with one entry for each produced record, fetch, commit and so on. The journal contains
// only numbers, so an entry's `topic` and `group` are hashes of the names.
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
  /** The record's decoded fields. They are only set if its key is not enough to tell which output record belongs to which input. */
  readonly fields?: ScenarioFields | undefined
}

/** The records that a partition has received since the run began. */
export interface TopicLog extends TopicPartition {
  readonly replicas: readonly number[]
  /** The partition's end offset when the run began, and when the log was read. */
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

/** Returns the record that the log now has at the offset which a produce attempt was given. */
export const findStoredRecord = (attempt: ClientEvent, logs: readonly TopicLog[]): LoggedRecord | undefined =>
  logs.find(it => hashedPartitionKey(it) === hashedPartitionKey(attempt))?.records.find(it => it.offset === attempt.offset)

/** One offset for each partition, by a name such as `orders-0`. */
export type Offsets = ReadonlyMap<string, number>

/** One thing that a client did: an attempt to produce a record, a fetch, a commit, the end of a transaction or an assignment. */
export interface ClientEvent extends JournalEntry {
  /** The position in the journal, which orders events across brokers. */
  readonly order: number
  /** For an event in a transaction: the producer's next request to commit, even if that failed. */
  readonly commitAttempt: ClientEvent | undefined
  /** For an event in a transaction: the producer's next successful commit or abort. Undefined if there is none. */
  readonly end: ClientEvent | undefined
}

/** The journal of a run by kind of event, each oldest first. Only `produced` includes Brokerbench's own requests. */
export interface RequestHistory {
  readonly produced: readonly ClientEvent[]
  readonly fetched: readonly ClientEvent[]
  /**
   * The commits that raised a group's offset; `count` says by how much. A commit within a transaction has the `order` and the time of the
   * request that ended the transaction.
   */
  readonly commits: readonly ClientEvent[]
  /** All commit requests, including those that failed or changed nothing. */
  readonly commitRequests: readonly ClientEvent[]
  readonly assignments: readonly ClientEvent[]
}

/** Returns the same key for a partition, whether its topic is given by name or by hash. */
export const hashedPartitionKey = ({
  topic,
  partition,
}: {
  readonly topic: number | string
  readonly partition: number
}): string => `${typeof topic === 'string' ? nameHash(topic) : topic} ${partition}`

/** False for a request of Brokerbench itself, such as one that produces the scenario's input. */
export const isFromApplication = ({ isApplication }: JournalEntry): boolean => isApplication === 1

/** `producer` encodes the producer id and epoch within a transaction, and is -1 otherwise. */
export const isTransactional = ({ producer }: JournalEntry): boolean => producer >= 0

/** False for a request that got an error code, or no response. */
export const hasSucceeded = ({ code }: JournalEntry): boolean => code === 0

/** False for an event in a transaction that is aborted or still open. */
export const isCommitted = (event: ClientEvent): boolean =>
  !isTransactional(event) || event.end?.kind === entryKinds.commitTransaction

/**
 * Finds the assignment of the member that sent a request. A fetch does not name its member, so this is the partition's latest assignment
 * before the request. Returns undefined if several groups consume the partition, because the request could then be from any of them.
 */
export function findAssignment(event: ClientEvent, { assignments }: RequestHistory): ClientEvent | undefined {
  const earlierAssignments = assignments.filter(
    it => it.order < event.order && it.topic === event.topic && it.partition === event.partition,
  )
  return earlierAssignments.every(it => it.group === earlierAssignments[0]?.group) ? earlierAssignments.at(-1) : undefined
}

/** `startOffsets` has the end offsets before the run, by `partitionKey`. */
export function readRequestHistory(entries: readonly JournalEntry[], startOffsets: ReadonlyMap<string, number>): RequestHistory {
  const events = linkTransactions(entries)
  const listEventsOfKind = (kind: number) => events.filter(it => it.kind === kind)
  const commitRequests = listEventsOfKind(entryKinds.commit)
  return {
    produced: listEventsOfKind(entryKinds.produce),
    fetched: listEventsOfKind(entryKinds.fetch),
    commits: findEffectiveCommits(commitRequests, startOffsets),
    commitRequests,
    assignments: listEventsOfKind(entryKinds.assignment),
  }
}

/**
 * Adds `order`, `commitAttempt` and `end` to each entry. The last two lie in the entry's future, so the journal is read backwards, while
 * two maps keep each producer's nearest later commit attempt and transaction end.
 */
function linkTransactions(entries: readonly JournalEntry[]): ClientEvent[] {
  const nextCommitAttempts = new Map<number, ClientEvent>()
  const nextTransactionEnds = new Map<number, ClientEvent>()
  const newestFirst = entries.toReversed().map((entry, index) => {
    const { kind, producer } = entry
    const event = {
      ...entry,
      order: entries.length - index,
      commitAttempt: nextCommitAttempts.get(producer),
      end: nextTransactionEnds.get(producer),
    }
    const isCommitAttempt = kind === entryKinds.commitTransaction
    const isEndRequest = isCommitAttempt || kind === entryKinds.abortTransaction
    if (isCommitAttempt) nextCommitAttempts.set(producer, event)
    if (isEndRequest && hasSucceeded(entry)) nextTransactionEnds.set(producer, event)
    return event
  })
  return newestFirst.toReversed()
}

/** Keeps the successful commits that raise a group's offset. */
function findEffectiveCommits(requests: readonly ClientEvent[], startOffsets: ReadonlyMap<string, number>): ClientEvent[] {
  const highestCommits = new Map<string, number>()
  const successfulCommits = requests.filter(it => hasSucceeded(it) && isCommitted(it)).map(moveToTransactionEnd)
  const effectiveCommits: ClientEvent[] = []
  for (const commit of successfulCommits.toSorted((a, b) => a.order - b.order)) {
    const groupPartition = `${commit.group} ${hashedPartitionKey(commit)}`
    const previousOffset = highestCommits.get(groupPartition) ?? startOffsets.get(hashedPartitionKey(commit)) ?? 0
    if (commit.offset <= previousOffset) continue
    highestCommits.set(groupPartition, commit.offset)
    effectiveCommits.push({ ...commit, count: commit.offset - previousOffset })
  }
  return effectiveCommits
}

/** A commit within a transaction takes effect only when the transaction ends. Any other commit keeps its own order and time. */
function moveToTransactionEnd(commit: ClientEvent): ClientEvent {
  const { order, atMs } = commit.end ?? commit
  return { ...commit, order, atMs }
}
