// Arranges the records that match a search across topics, such as for a trace id, into a chain of causes. Each record is one step.
// A "span" is a distributed tracing span from a record's headers (as in OpenTelemetry). Its `parentId` names the span that caused it.
import type { TracedRecord } from '../../../src-main/contract/views/search.ts'

/** A record that the search found, with the record that caused it. */
export interface MatchStep {
  readonly key: string
  readonly record: TracedRecord
  /** The index of the step that caused this one. Null for the first. */
  readonly causeIndex: number | null
  /** True if a header names the cause. Otherwise it is assumed to be the latest earlier record of another span. */
  readonly isCauseFromHeader: boolean
  /** The time from the cause to this record. */
  readonly tookMs: number
}

const stepKey = ({ topic, row }: TracedRecord): string => `${topic} ${row.partition} ${row.offset}`

/** Orders the records by time and links each to its cause. A record that was found twice is included once. */
export function buildMatchSteps(records: readonly TracedRecord[]): readonly MatchStep[] {
  const unique = [...new Map(records.map(record => [stepKey(record), record])).values()]
  const ordered = unique.toSorted((a, b) => a.row.timestampMs - b.row.timestampMs || a.row.offset - b.row.offset)
  /** The index of the latest step of each span so far. */
  const latestIndexBySpan = new Map<string, number>()
  return ordered.map((record, index) => {
    const { span, row } = record
    const parentId = span?.parentId ?? null
    const parentIndex = parentId === null ? undefined : latestIndexBySpan.get(parentId)
    const causeIndex = parentIndex ?? findLatestOtherSpan(ordered, index)
    if (span !== null) latestIndexBySpan.set(span.id, index)
    const cause = causeIndex === null ? undefined : ordered[causeIndex]
    return {
      key: stepKey(record),
      record,
      causeIndex,
      isCauseFromHeader: parentIndex !== undefined,
      tookMs: cause === undefined ? 0 : row.timestampMs - cause.row.timestampMs,
    }
  })
}

/** Returns the index of the latest earlier record of another span. Records of the same span did not cause each other. */
function findLatestOtherSpan(ordered: readonly TracedRecord[], index: number): number | null {
  const spanId = ordered[index]?.span?.id
  for (let earlier = index - 1; earlier >= 0; earlier -= 1) {
    const isSameSpan = spanId !== undefined && ordered[earlier]?.span?.id === spanId
    if (!isSameSpan) return earlier
  }
  return null
}

/** The step that took longest. Null if none took any time. */
export function findSlowestStep(steps: readonly MatchStep[]): MatchStep | null {
  return steps.reduce<MatchStep | null>((slowest, step) => (step.tookMs > (slowest?.tookMs ?? 0) ? step : slowest), null)
}
