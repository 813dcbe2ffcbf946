// The responses of the calls for dead-letter topics. A scan reads such a topic and groups its records by the cause of their failure, which
// their headers describe. A replay then sends the selected records back to be processed again.
import type { DamageSummary, FieldHint, QueryExplanation } from './search.ts'
import type { Coverage } from '../coverage.ts'
import type { KeyPartitioning } from '../partitioners.ts'

/** `Custom`: the user has named the headers. `Unknown`: the record has no known failure headers, and so no cause or origin. */
export type DeadLetterFormat =
  | 'Spring'
  | 'Spring Cloud Stream'
  | 'Kafka Connect'
  | 'Kafka Streams'
  | 'Share group'
  | 'SmallRye'
  | 'Custom'
  | 'Unknown'

/** The names of the headers in which an application describes a failure. Null if it writes no such header. */
export interface CustomHeaders {
  readonly topic: string | null
  readonly error: string | null
  readonly partition: string | null
  readonly offset: string | null
}

export interface TopicHeaders {
  /** Null until the user has named them. */
  readonly custom: CustomHeaders | null
  /** The headers of the topic's newest records, each with a truncated value. */
  readonly seen: readonly { readonly name: string; readonly example: string }[]
}

/** Where a record failed, according to the dead letter's headers. Fields that they don't provide are null. */
export interface DeadLetterOrigin {
  readonly topic: string | null
  readonly partition: number | null
  readonly offset: number | null
}

/** A failure shared by dead letters with the same error, application and topic. */
export interface DeadLetterCause {
  readonly id: string
  /** The framework that wrote the dead letters, as told by their headers. */
  readonly writer: DeadLetterFormat
  /** The class of the innermost exception. Empty if there is none. */
  readonly exception: string
  /** Its message, with `…` in place of numbers and ids. */
  readonly message: string
  readonly topic: string | null
  /** The consumer group or connector that failed. */
  readonly reader: string | null
}

/** What a record's failure headers say, for its row and its details. */
export interface DeadLetterSummary extends Pick<DeadLetterCause, 'writer' | 'exception' | 'reader'> {
  /** As in `DeadLetterRow`. */
  readonly id: string
  /** The first line of the innermost exception's message, truncated. */
  readonly message: string
  readonly origin: DeadLetterOrigin
  /** As in `DeadLetterRow`, but never set for a share group, which drops the replay header. */
  readonly replayOf?: string
}

/** The id of the catch-all cause, used once the list of causes is full. */
export const otherCauses = 'others'

export interface DeadLetterRow {
  /** `partition:offset:checksum`. Another record at the same offset has another id. */
  readonly id: string
  readonly partition: number
  readonly offset: number
  readonly atMs: number
  /** The id of its `DeadLetterCause`. */
  readonly cause: string
  /** The id that earlier releases gave that cause, if it was another. */
  readonly formerCause?: string
  readonly origin: DeadLetterOrigin
  /** The key and value, truncated. */
  readonly key: string | null
  readonly value: string | null
  /** Set if the record that failed was itself a replay: the id of the dead letter that was replayed. */
  readonly replayOf?: string
}

/** The next chunk of a scan, with the causes and dead letters found since the previous chunk. */
export interface DeadLetterChunk {
  readonly causes: readonly DeadLetterCause[]
  readonly letters: readonly DeadLetterRow[]
  /** The scan's progress is `offsetsDone / offsetsTotal`. */
  readonly offsetsDone: number
  readonly offsetsTotal: number
  /** Only set in the last chunk. */
  readonly end?: DeadLetterScanEnd
}

export interface DeadLetterScanEnd {
  /** The number of records without failure headers. They are listed too, under a cause whose `writer` is `Unknown`. */
  readonly others: number
  readonly damaged: DamageSummary | null
  /** A sentence that names the partitions that are currently unreadable. Null if there are none. */
  readonly unreadable: string | null
  /** The records that the scan has missed, and why. */
  readonly coverage: Coverage
  /** How the search query was understood. */
  readonly explanation: QueryExplanation
  readonly fieldHints?: readonly FieldHint[]
  /** The number of older offsets that were not scanned. */
  readonly olderOffsets: number
  /** To scan those too, pass these positions as the option `before` of the next scan. */
  readonly older: readonly { readonly partition: number; readonly offset: number }[]
}

export interface DeadLetterDetail {
  readonly message: string
  /** The stack trace. */
  readonly trace: string | null
  /** Further details from the headers, such as a connector's task and stage. */
  readonly facts: readonly (readonly [name: string, text: string])[]
  /**
   * The state of the "original", the record that failed:
   * - `same`: it has the same key and value as the dead letter.
   * - `there`: it exists, but differs.
   * - `gone`: it was deleted, or its offset now holds another record.
   */
  readonly original: 'same' | 'there' | 'gone' | 'unknown'
  /** Whether a replay sends the dead letter or the original. Null if the dead letter lacks the payload and the original is unreadable. */
  readonly sends: 'letter' | 'original' | null
  /** The names of the headers that a replay strips. */
  readonly errorHeaders: readonly string[]
}

/** `perhaps`: the record was sent, but the cluster has not responded. */
export type ReplayState = 'sent' | 'perhaps'

export interface ReplayedRecords {
  readonly state: ReplayState
  readonly atMs: number
  /** The topic that they were sent to. */
  readonly to: string
  /** The ids of the dead letters. */
  readonly letters: readonly string[]
}

/** Why a dead letter is not replayed. */
export type LeftOut =
  /** It was replayed before, or may have been. */
  | ReplayState
  /** The target already has it, but it was not replayed from this computer. */
  | 'elsewhere'
  /** Another dead-letter record stands for the same original, and was replayed or is selected too. */
  | 'same-original'
  /** A record that was sent back by hand matches both this one and another. The option `again` treats it as `perhaps`. */
  | 'ambiguous'
  /** It is no longer in the dead-letter topic. */
  | 'letter-gone'
  /** It has no payload, and the record that failed no longer exists. */
  | 'original-gone'
  /** The target is compacted, and has a newer record with its key. The option `overwrite` replays it anyway. */
  | 'superseded'
  /** Its headers do not name the original topic. */
  | 'no-origin'
  /** The original topic does not exist. */
  | 'no-topic'
  /** The original partition does not exist. */
  | 'no-partition'
  /** The original topic is internal. */
  | 'internal'
  /** The original topic is the dead-letter topic itself. */
  | 'same-topic'
  /** The write check has rejected it. A plan lists such records under `rejected` instead. */
  | 'rejected'

/** What a replay would do, for the user to confirm. */
export interface ReplayPlan {
  /** How many dead letters go to each topic. */
  readonly targets: readonly { readonly topic: string; readonly letters: number }[]
  /** The number of dead letters that are skipped, by reason. */
  readonly leftOut: Readonly<Partial<Record<LeftOut, number>>>
  /** The reason for each dead letter that is skipped or rejected. */
  readonly reasonsById: Readonly<Record<string, LeftOut>>
  /** The number of a share group's dead letters that are replayed without headers. Only the original had those, and it is gone. */
  readonly withoutHeaders: number
  /** For each target that could not be fully checked for duplicates, the reason. */
  readonly unchecked: readonly string[]
  /** The records that the write check rejects, by target and cause. `problem` is that of the first one. */
  readonly rejected: readonly {
    readonly topic: string
    readonly letters: number
    readonly problem: string
    readonly hint?: string | undefined
    readonly canConfirm: boolean
  }[]
  /** A target's format, such as Avro, if some records are encoded in it. */
  readonly encodeAs?: string
  readonly partitioning?: KeyPartitioning
  /** How many records replace a newer value of their key. Only counted for a user. */
  readonly overwrites?: number
  /** The id of each target topic. */
  readonly targetIds: readonly (readonly [topic: string, id: string | null])[]
  /** Identifies the records, their targets, and those among them that replace a newer value. */
  readonly fingerprint: string
}

export interface ReplayProgress extends Pick<ReplayPlan, 'leftOut'> {
  readonly sent: number
}
