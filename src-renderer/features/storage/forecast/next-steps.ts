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
  readonly isLoss: boolean
}

/** This many segments are listed individually, and the rest are summarized. */
const singlesMax = 3

/** Lists the upcoming deletions in time order. */
export function listNextSteps(forecast: ReplicaForecast, asOfMs: number, checkEveryMs: number | null): NextStep[] {
  const times = forecastDeletionTimes(forecast, asOfMs)
  const later = forecast.segments
    .map((segment, index) => ({ segment, time: times[index] as DeletionTime }))
    .filter(({ segment, time }) => !segment.isDeleted && time.atMs !== null)
  const single = later.length <= singlesMax + 1 ? later : later.slice(0, singlesMax)
  const rest = later.slice(single.length)
  const valueOf = valuesIn(forecast)
  const why = (segment: SegmentForecast, isEstimate = false) => describeReason(isEstimate ? 'size' : segment.reason, valueOf)
  const unread = (last: SegmentForecast | undefined) => unreadText(forecast, last)
  const steps = [
    ...deletedStep(forecast, checkEveryMs, why).map(step => ({
      ...step,
      unread: unread(forecast.segments.findLast(it => it.isDeleted)),
    })),
    ...single.map(({ segment, time }) => ({
      key: String(segment.baseOffset),
      when: words.at(formatDuration((time.atMs ?? asOfMs) - asOfMs), time.isEstimate),
      what: words.segment(segment.baseOffset, segment.sizeBytes),
      why: why(segment, time.isEstimate),
      unread: unread(segment),
      isLoss: false,
    })),
    ...restStep(rest, asOfMs).map(step => ({ ...step, unread: unread(rest.at(-1)?.segment) })),
  ]
  // Repeating the same text would only distract from the times.
  return steps.map((step, index) => {
    const before = steps[index - 1]
    return { ...step, why: step.why === before?.why ? '' : step.why, unread: step.unread === before?.unread ? '' : step.unread }
  })
}

function unreadText({ readers = [], segments }: ReplicaForecast, last: SegmentForecast | undefined): string {
  // Every group lags a little in the active segment, and has time to catch up before it can be deleted.
  if (last === segments.at(-1) && last?.isDeleted !== true) return ''
  const behind = readers.filter(({ offset }) => offset < (last?.endOffset ?? 0)).map(({ group }) => group)
  return behind.length === 0 ? '' : words.unread(behind)
}

function deletedStep(
  { segments, deletion }: ReplicaForecast,
  checkEveryMs: number | null,
  why: (segment: SegmentForecast) => string,
): Omit<NextStep, 'unread'>[] {
  if (deletion.segments === 0) return []
  // Keep one segment per reason, because there can be thousands.
  const byReason = new Map(segments.filter(it => it.isDeleted).map(segment => [segment.reason, segment]))
  const reasons = new Set([...byReason.values()].map(segment => why(segment)))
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

function restStep(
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
  words.nothing(describeReason(forecast.segments[0]?.reason ?? 'empty', valuesIn(forecast)))

const valuesIn =
  ({ settings }: ReplicaForecast) =>
  (name: string): string =>
    readableValue(name, settings.find(it => it.name === name)?.value ?? null)

function describeReason(reason: DeletionReason, valueOf: (name: string) => string): string {
  switch (reason) {
    case 'age':
      return words.reasons.age(valueOf('retention.ms'))
    case 'size':
      return words.reasons.size(valueOf('retention.bytes'))
    case 'policy':
      return words.reasons.policy(valueOf('cleanup.policy'))
    default:
      return words.reasons[reason]
  }
}

/** Describes when the active segment rolls. */
export function describeRoll({ roll }: Pick<ReplicaForecast, 'roll'>, asOfMs: number): string {
  const { dueMs, fullMs, freeBytes } = roll
  const late = dueMs === null ? null : formatDuration(Math.max(0, dueMs - asOfMs))
  if (dueMs !== null && dueMs <= asOfMs) return words.rollsNow
  if (fullMs !== null && fullMs > asOfMs && (dueMs === null || fullMs < dueMs))
    return words.rollsFull(formatDuration(fullMs - asOfMs), freeBytes, late)
  return words.rolls(freeBytes, late)
}
