import type { InTopicSet } from './topic-set.ts'

/** What a result leaves out, and why. Every result that is read from a topic has one. Without gaps, the result is complete. */
export interface Coverage {
  readonly gaps: readonly Gap[]
}

export type GapReason =
  /** A partition has no leader, or its leader failed or did not respond. */
  | 'unreachable'
  | 'throttled'
  /** With read_committed, records after the last stable offset are not returned. */
  | 'open-transaction'
  /** Retention, a deletion or a truncation removed selected records. */
  | 'deleted'
  | 'damaged'
  /** Records were searched or shown as bytes, because their schema could not be fetched. */
  | 'schema'
  | 'undecodable'
  | 'filter-failed'
  /** A masked copy has left out records that it cannot mask. `detail` says why. */
  | 'unmaskable'
  /** Reading stopped early, or a list was truncated. `detail` is the whole message. */
  | 'limit'
  /** Consumer groups could not be listed or read. `detail` is the whole message. */
  | 'group'
  /** A whole topic could not be listed or read. `detail` is the whole message. */
  | 'topic'

export interface Gap extends InTopicSet {
  readonly reason: GapReason
  /** In ascending order. Empty if the gap is not specific to some partitions. */
  readonly partitions: readonly number[]
  /** The maximum number of affected records, or null if it is unknown. */
  readonly records: number | null
  /** The underlying error, or the first of them. */
  readonly detail: string | null
  /** A clause without a full stop: `partition 2 could not be read: it has no leader`. */
  readonly message: string
  /** Marks a `limit` that the request states, or the default of such a limit, as opposed to an interruption or an internal cap. */
  readonly isStated?: true
  /** Marks records that any consumer of a healthy topic would miss too: they have expired, or lie beyond the last stable offset. */
  readonly isRoutine?: true
  /** The offsets that an open transaction hides from a scan. `toOffset` is exclusive. */
  readonly hidden?: readonly { readonly partition: number; readonly fromOffset: number; readonly toOffset: number }[]
  /** What to do, as sentences, if the reason alone does not tell. */
  readonly advice?: string
}

export const fullCoverage: Coverage = { gaps: [] }

/** Whether the gap comes from a failed request, so that repeating the request may close it. */
export const isFailedRead = ({ reason }: Gap): boolean => reason === 'unreachable' || reason === 'throttled'

/** These records were read and are reported, but their own bytes are bad. */
const isPoisonGap = ({ reason }: Gap): boolean => reason === 'undecodable' || reason === 'filter-failed'

/** Returns the gaps that make a command or an MCP tool fail, because something that was selected is missing from its result. */
export const findFailingGaps = ({ gaps }: Coverage): Gap[] =>
  gaps.filter(gap => gap.isStated !== true && gap.isRoutine !== true && !isPoisonGap(gap))

/** Whether gaps with this reason have the same cause only if they also have the same `detail`. */
export const hasCauseInDetail = ({ reason }: Gap): boolean =>
  ['unreachable', 'open-transaction', 'unmaskable', 'limit', 'group', 'topic'].includes(reason)

const similarGapsMax = 3

/** Leaves out what differs between topics: the name at the end of a missing permission, and counts. */
function describeCause(gap: Gap, topic: string): string {
  const detail = hasCauseInDetail(gap) ? (gap.detail ?? '') : ''
  const general = detail.endsWith(` ${topic}`) ? detail.slice(0, -topic.length) : detail
  return `${gap.reason} ${gap.isRoutine} ${general.replaceAll(/[\d,]/g, '')}`
}

/** Returns the gaps' messages. A cause that affects many topics, such as a broker that is down, gets only one. */
export function listGaps({ gaps }: Coverage): string[] {
  const byCause = new Map<Gap | string, [Gap, ...Gap[]]>()
  for (const gap of gaps) {
    const cause = gap.topic === undefined ? gap : describeCause(gap, gap.topic)
    const similar = byCause.get(cause)
    if (similar === undefined) byCause.set(cause, [gap])
    else similar.push(gap)
  }
  return [...byCause.values()].flatMap(([first, ...others]) => {
    if (others.length < similarGapsMax) return [first, ...others].map(gap => gap.message)
    const names = others
      .slice(0, similarGapsMax)
      .map(gap => gap.topic)
      .join(', ')
    const unnamed = others.length - similarGapsMax
    return `${first.message} (also affected: ${names}${unnamed === 0 ? '' : ` and ${unnamed.toLocaleString('en-US')} more`})`
  })
}

export const listFailingGaps = (coverage: Coverage): string[] => listGaps({ gaps: findFailingGaps(coverage) })

export const listRoutineGaps = ({ gaps }: Coverage): string[] => listGaps({ gaps: gaps.filter(gap => gap.isRoutine) })

export const toSentence = (clause: string): string =>
  `${clause.slice(0, 1).toUpperCase()}${clause.slice(1)}${/[.?]$/.test(clause) ? '' : '.'}`
