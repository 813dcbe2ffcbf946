import { dayMs, hourMs, minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import type { ReplicaForecast, SegmentForecast, TopicDeletion } from '../../../../src-main/contract/views/forecast.ts'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import type { Sentence } from '../../../common/monitoring/sentence.ts'
import type { StripItem } from '../map/strip-layout.ts'
import { texts } from './texts.ts'

const words = texts.topic

export interface RetentionContext {
  /** The current settings, overridden by the what-if settings. */
  readonly settings: Readonly<Record<string, string>>
  readonly triedNames: readonly string[]
  readonly deletion: TopicDeletion
  /** Whether some offsets have no record. */
  readonly hasGaps: boolean
}

/** Builds the headline: what the next retention check deletes in the whole topic, and which group has not consumed it. */
export function describeRetention({ settings, triedNames, deletion, hasGaps }: RetentionContext): Sentence {
  const [only] = triedNames.length === 1 && triedNames[0]?.startsWith('retention.') === true ? triedNames : []
  const tried = only === undefined ? words.theseSettings : readableValue(only, settings[only] ?? null)
  const isTried = triedNames.length > 0
  if (deletion.records === 0)
    return isTried
      ? { tone: 'muted', main: words.noneWith(tried), rest: deletion.laterRecords > 0 ? words.wholeSegments : '' }
      : { tone: 'muted', main: words.nothingDue, rest: describeWhyKept(settings) }
  const amount = words.amount(deletion.records, hasGaps)
  const [affected] = deletion.groups
  return {
    tone: affected === undefined ? 'muted' : 'warn',
    main: isTried ? words.wouldGo(tried, amount) : words.goes(amount),
    rest: affected === undefined ? words.nobodyLoses : words.unread(affected.group, affected.unreadRecords),
  }
}

function describeWhyKept(settings: RetentionContext['settings']): string {
  if (settings['cleanup.policy']?.includes('delete') !== true) return words.onlyCompacted
  const limit = settings['retention.ms'] ?? '-1'
  return limit === '-1' ? words.noAge : words.keptFor(readableValue('retention.ms', limit))
}

/** Places the segments on a time axis. Each extends from the end of the previous one to its newest record. */
export function layoutSegmentTimes({ segments, oldestMs }: ReplicaForecast, nowMs: number): StripItem[] {
  let start = Math.min(oldestMs ?? nowMs, nowMs)
  return segments.map((segment, index) => {
    // Producers set the timestamps, so they may be out of order or in the future.
    const end = segment.sizeBytes === 0 ? start : Math.max(start, Math.min(nowMs, segment.newestMs ?? nowMs))
    const item = { start, size: end - start, tone: chooseTone(segment, index === segments.length - 1) }
    start = end
    return item
  })
}

function chooseTone({ isDeleted, compaction }: SegmentForecast, isLast: boolean): string {
  if (isDeleted) return 'deleted'
  if (isLast) return 'active'
  return compaction === 'clean' ? 'compacted' : 'later'
}

const stepsMs = [dayMs, hourMs, 10 * minuteMs, minuteMs, 10_000]

/** Rounds a dragged limit to a value that a user would type, in steps that suit the length of the axis. */
export function roundLimit(limitMs: number, axisMs: number): string {
  const stepMs = stepsMs.find(ms => ms * 50 <= axisMs) ?? 1_000
  return readableValue('retention.ms', String(Math.max(1, Math.round(limitMs / stepMs)) * stepMs))
}
