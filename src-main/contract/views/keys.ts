// A key table shows a topic the way compaction would leave it: one row for each key, with its newest record as of a chosen moment.
// It is built by scanning the topic, and can be compared with an earlier moment to show which keys have changed.
import type { z } from 'zod'
import type { keyChoice, moment } from '../calls/keys.ts'
import type { RecordRow } from './records.ts'
import type { DamageSummary, FieldHint, QueryExplanation } from './search.ts'
import type { Coverage } from '../coverage.ts'

/** A point in a topic's history: now, a time, or offsets. */
export type Moment = z.output<typeof moment>
/** `present` or `deleted` (by a tombstone). Compared with an earlier moment, a key can also be `added`, `changed` or `removed`. */
export type KeyState = z.output<typeof keyChoice>['states'][number]

/** The progress of building a key table. Sent several times a second; the stream stays open as long as the table is needed. */
export interface KeysProgress {
  /** The id of the table, for fetching its rows with `keys.page`. */
  readonly table: string
  readonly isDone: boolean
  /** When the scan began. The moment `now` refers to this time. */
  readonly asOfMs: number
  /** The number of distinct keys so far. */
  readonly keys: number
  readonly records: number
  /** Records with a null key. In each partition, they count as one key. */
  readonly withoutKey: number
  /** Records whose keys did not fit into the table. */
  readonly leftOut: number
  /** Records on which the filter failed. They do not match. */
  readonly undecodable: number
  /** Why the filter failed on the first of those records. */
  readonly firstProblem: string | null
  /** How the filter's query was understood. */
  readonly explanation: QueryExplanation
  readonly fieldHints?: readonly FieldHint[]
  readonly offsetsDone: number
  readonly offsetsTotal: number
  readonly bytes: number
  readonly tookMs: number
  readonly damaged?: DamageSummary
  /** The number of offsets before the log start offset. Keys that were only written there are unknown. */
  readonly offsetsDeleted: number
  /** Lists the partitions that are currently unreadable. Their keys are missing. */
  readonly unreadable: string | null
  /** What the result leaves out, and why. */
  readonly coverage: Coverage
}

/** A field that differs between two JSON values, with its source text in each. Null where the field is missing. */
export interface FieldChange {
  /** For example `address.city`. */
  readonly path: string
  readonly before: string | null
  readonly now: string | null
}

export interface KeyRow {
  /** The newest record of the key. */
  readonly record: RecordRow
  readonly state: KeyState
  /** How many records with this key the topic still has, up to the chosen moment. */
  readonly versions: number
  /** If the key was changed or removed since the earlier point in time: its newest record at that time. */
  readonly before: RecordRow | null
  /** The fields that differ between both records, at most 12; missing if their values are not JSON objects. */
  readonly changes?: readonly FieldChange[]
  /** Other partitions with the same key. */
  readonly otherPartitions: readonly number[]
  /** The record was deleted after the table was read, so its value is not known any more. */
  readonly isGone: boolean
}

export interface KeyPage {
  readonly rows: readonly KeyRow[]
  /** The number of selected keys. */
  readonly total: number
  /** The number of keys in each state that contain the request's search text. */
  readonly counts: Readonly<Record<KeyState, number>>
}
