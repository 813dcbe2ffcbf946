// Writes the text of a replica's retention forecast: which segments will be deleted next, when and why, and when the active one rolls.
import type { DeletionReason, ReplicaForecast, SegmentForecast } from '../../../../src-main/contract/views/forecast.ts'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { forecastDeletionTimes, type DeletionTime } from './deletion-times.ts'
import { texts } from './texts.ts'

const words = texts.steps

/** One line of the forecast: which segments are deleted, when, and why. */
export interface NextStep {
  readonly key: string
  readonly when: string
  readonly what: string
  /** Empty if it would repeat the previous line. */
  readonly why: string
  /** The groups that have not consumed all of these segments. Empty if there are none, or if it would repeat the previous line. */
  readonly unread: string
  /** Whether the next retention check already deletes these segments. */
  readonly isLoss: boolean
}

/** This many segments are listed individually, and the rest are summarized. */
const listedSegmentsMax = 3

/**
 * Lists the upcoming deletions in time order: one line for all segments that the next retention check deletes (`isDeleted`), a line for
 * each of the next few, and one line for the rest. `checkEveryMs` is the interval of the retention checks, or null if it is unknown.
 */
export function listNextSteps(forecast: ReplicaForecast, asOfMs: number, checkEveryMs: number | null): NextStep[] {
  const times = forecastDeletionTimes(forecast, asOfMs)
  const laterDeletions = forecast.segments
    .map((segment, index) => ({ segment, time: times[index] as DeletionTime }))
    .filter(({ segment, time }) => !segment.isDeleted && time.atMs !== null)
  // A summary of only one segment would save no line.
  const listedDeletions =
    laterDeletions.length <= listedSegmentsMax + 1 ? laterDeletions : laterDeletions.slice(0, listedSegmentsMax)
  const remainingDeletions = laterDeletions.slice(listedDeletions.length)
  const formatConfig = createConfigFormatter(forecast)
  // A time is an estimate if it comes from retention.bytes and the recent produce rate.
  const explainDeletion = (segment: SegmentForecast, isEstimate = false) =>
    describeReason(isEstimate ? 'size' : segment.reason, formatConfig)
  const describeUnreadUpTo = (last: SegmentForecast | undefined) => describeUnread(forecast, last)
  const steps = [
    ...summarizeNextCheck(forecast, checkEveryMs, explainDeletion).map(step => ({
      ...step,
      unread: describeUnreadUpTo(forecast.segments.findLast(it => it.isDeleted)),
    })),
    ...listedDeletions.map(({ segment, time }) => ({
      key: String(segment.baseOffset),
      when: words.at(formatDuration((time.atMs ?? asOfMs) - asOfMs), time.isEstimate),
      what: words.segment(segment.baseOffset, segment.sizeBytes),
      why: explainDeletion(segment, time.isEstimate),
      unread: describeUnreadUpTo(segment),
      isLoss: false,
    })),
    ...summarizeRest(remainingDeletions, asOfMs).map(step => ({
      ...step,
      unread: describeUnreadUpTo(remainingDeletions.at(-1)?.segment),
    })),
  ]
  // Repeating the same text would only distract from the times.
  return steps.map((step, index) => {
    const previous = steps[index - 1]
    return {
      ...step,
      why: step.why === previous?.why ? '' : step.why,
      unread: step.unread === previous?.unread ? '' : step.unread,
    }
  })
}

/** Names the groups whose committed offset is before the end of the segment `last`. */
function describeUnread(
  { readers: committedOffsets = [], segments }: ReplicaForecast,
  last: SegmentForecast | undefined,
): string {
  // Every group lags a little in the active segment, and has time to catch up before it can be deleted.
  if (last === segments.at(-1) && last?.isDeleted !== true) return ''
  const laggingGroups = committedOffsets.filter(({ offset }) => offset < (last?.endOffset ?? 0)).map(({ group }) => group)
  return laggingGroups.length === 0 ? '' : words.unread(laggingGroups)
}

function summarizeNextCheck(
  { segments, deletion }: ReplicaForecast,
  checkEveryMs: number | null,
  explainDeletion: (segment: SegmentForecast) => string,
): Omit<NextStep, 'unread'>[] {
  if (deletion.segments === 0) return []
  // Keep one segment per reason, because there can be thousands.
  const byReason = new Map(segments.filter(it => it.isDeleted).map(segment => [segment.reason, segment]))
  const reasons = new Set([...byReason.values()].map(segment => explainDeletion(segment)))
  return [
    {
      key: 'deleted',
      when: checkEveryMs === null ? words.nextCheck : words.within(formatDuration(checkEveryMs)),
      what: words.several(deletion.segments, deletion.records, deletion.bytes),
      why: [...reasons].join(words.or),
      isLoss: true,
    },
  ]
}

function summarizeRest(
  rest: readonly { readonly segment: SegmentForecast; readonly time: DeletionTime }[],
  asOfMs: number,
): Omit<NextStep, 'unread'>[] {
  const last = rest.at(-1)
  if (last === undefined) return []
  const bytes = rest.reduce((sum, { segment }) => sum + segment.sizeBytes, 0)
  const when = words.until(formatDuration((last.time.atMs ?? asOfMs) - asOfMs), last.time.isEstimate)
  return [{ key: 'rest', when, what: words.more(rest.length, bytes), why: '', isLoss: false }]
}

/** Explains why nothing will be deleted. */
export const describeWhyKept = (forecast: ReplicaForecast): string =>
  words.nothing(describeReason(forecast.segments[0]?.reason ?? 'empty', createConfigFormatter(forecast)))

/** Returns a function that formats the value of a topic config, such as `retention.ms`. */
const createConfigFormatter =
  ({ settings }: ReplicaForecast) =>
  (name: string): string =>
    readableValue(name, settings.find(it => it.name === name)?.value ?? null)

function describeReason(reason: DeletionReason, formatConfig: (name: string) => string): string {
  switch (reason) {
    case 'age':
      return words.reasons.age(formatConfig('retention.ms'))
    case 'size':
      return words.reasons.size(formatConfig('retention.bytes'))
    case 'policy':
      return words.reasons.policy(formatConfig('cleanup.policy'))
    default:
      return words.reasons[reason]
  }
}

/** Describes when the active segment rolls: when it is full or too old, whichever comes first. */
export function describeRoll({ roll }: Pick<ReplicaForecast, 'roll'>, asOfMs: number): string {
  const { dueMs: tooOldAtMs, fullMs: fullAtMs, freeBytes } = roll
  const timeLeftByAge = tooOldAtMs === null ? null : formatDuration(Math.max(0, tooOldAtMs - asOfMs))
  if (tooOldAtMs !== null && tooOldAtMs <= asOfMs) return words.rollsNow
  const fillsUpFirst = fullAtMs !== null && fullAtMs > asOfMs && (tooOldAtMs === null || fullAtMs < tooOldAtMs)
  if (fillsUpFirst) return words.rollsFull(formatDuration(fullAtMs - asOfMs), freeBytes, timeLeftByAge)
  return words.rolls(freeBytes, timeLeftByAge)
}
