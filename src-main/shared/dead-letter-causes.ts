// Groups the records of a dead-letter topic by their cause, and counts their replays, for the UI, the CLI and MCP.
import {
  type DeadLetterCause,
  type DeadLetterRow,
  type LeftOut,
  otherCauses,
  type ReplayedRecords,
} from '../contract/views/dead-letters.ts'
import { simpleClassName } from './text/stack-trace.ts'

/** Maps the id of each replayed record to its replay. */
export type ReplaysById = ReadonlyMap<string, ReplayedRecords>

export const indexReplays = (entries: readonly ReplayedRecords[]): ReplaysById =>
  new Map(entries.flatMap(entry => entry.letters.map(recordId => [recordId, entry] as const)))

export interface CauseGroup<Row = DeadLetterRow> extends DeadLetterCause {
  /** Newest first. */
  readonly records: readonly Row[]
  /** How many of the records were replayed. */
  readonly replayedCount: number
  /** How many replays were never acknowledged, and so may or may not have arrived. */
  readonly unconfirmedCount: number
}

/** Groups dead-letter records by cause, the most frequent cause first. */
export function groupByCause<Row extends Pick<DeadLetterRow, 'id' | 'cause' | 'atMs' | 'offset'>>(
  causes: readonly DeadLetterCause[],
  records: readonly Row[],
  replaysById: ReplaysById,
): CauseGroup<Row>[] {
  const byCause = new Map<string, Row[]>(causes.map(({ id }) => [id, []]))
  for (const record of records) byCause.get(record.cause)?.push(record)
  const groups = causes.map(cause => {
    const newestFirst = (byCause.get(cause.id) ?? []).sort((a, b) => b.atMs - a.atMs || b.offset - a.offset)
    const countReplays = (state: string) => newestFirst.filter(({ id }) => replaysById.get(id)?.state === state).length
    return { ...cause, records: newestFirst, replayedCount: countReplays('sent'), unconfirmedCount: countReplays('perhaps') }
  })
  return groups.sort((a, b) => b.records.length - a.records.length)
}

/** Nothing says that these records have failed: any topic can be read as a dead-letter topic. */
export const isUnrecognized = ({ writer }: DeadLetterCause): boolean => writer === 'Unknown'

export const formatFailure = ({ exception, message }: Pick<DeadLetterCause, 'exception' | 'message'>): string =>
  [simpleClassName(exception), message].filter(Boolean).join(': ') || 'Unknown cause'

export function formatCause(cause: DeadLetterCause): string {
  if (cause.id === otherCauses) return 'All other causes'
  return isUnrecognized(cause) ? 'No known failure headers' : formatFailure(cause)
}

/** Each completes "3 records will be skipped: …". */
export const skipReasons: Readonly<Record<LeftOut, string>> = {
  sent: 'already replayed',
  perhaps: 'an earlier replay was never acknowledged, and may have succeeded',
  elsewhere: 'already in the topic, replayed from another computer or sent back by hand',
  'same-original': 'another dead-letter record of the same original was replayed, or is replayed instead',
  ambiguous: 'a record with the same key and headers was sent back by hand, and it matches several dead-letter records',
  rejected: 'rejected by the write check',
  superseded: 'the topic is compacted, and has a newer value for the key',
  'letter-gone': 'no longer in this topic',
  'original-gone': 'there is no payload, and the original was not found',
  'no-origin': 'the original topic is unknown',
  'no-topic': 'the original topic does not exist',
  'no-partition': 'the original partition does not exist',
  internal: 'the original topic is internal',
  'same-topic': 'the original topic is this dead-letter topic',
}
