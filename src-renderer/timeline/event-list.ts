// Turns cluster events into the items that the timeline's axis draws. A response for a period lists only its newest events, but counts
// all of them in a histogram per kind, whose buckets are called steps. Events that are not listed are drawn from those counts.
import type { TimelineEvent, ShownKind, TimelineWindow } from '../../src-main/contract/views/timeline.ts'
import type { TimeRange } from '../charts/series.ts'
import { shownKind } from '../common/monitoring/timeline-kinds.ts'
import type { AxisItem } from './track-marks.ts'

/** The most events that are kept. Beyond that, the oldest are dropped. */
export const eventsMax = 20_000

/** Merges events in time order. An event with a known id replaces the earlier version. */
export function withEvents(events: readonly TimelineEvent[], newEvents: readonly TimelineEvent[]): readonly TimelineEvent[] {
  if (newEvents.length === 0) return events
  const byId = new Map(events.map(event => [event.id, event]))
  for (const event of newEvents) byId.set(event.id, event)
  return [...byId.values()].sort((a, b) => a.atMs - b.atMs || a.id - b.id).slice(-eventsMax)
}

/** An event that is still going on (`isOpen`) has no end. */
export const eventEndMs = ({ atMs, untilMs, isOpen }: TimelineEvent): number =>
  isOpen ? Number.POSITIVE_INFINITY : (untilMs ?? atMs)

export const itemOf = (event: TimelineEvent): AxisItem => ({
  kind: shownKind(event),
  atMs: event.atMs,
  endMs: eventEndMs(event),
  level: event.level,
  count: Math.max(1, event.count),
  event,
})

/** The response for a period, together with that period's bounds. */
export interface LoadedPeriod extends TimeRange {
  readonly response: TimelineWindow
}

/** Returns the time after which all events are loaded. It is Infinity if the period has events, but none of them is listed. */
export function completeFromMs({ response: { events, total }, fromMs }: LoadedPeriod): number {
  const areAllListed = total <= events.length
  if (areAllListed) return fromMs
  const [oldestListed] = events
  return oldestListed?.atMs ?? Number.POSITIVE_INFINITY
}

/**
 * Returns the step that contains a time. With 10 steps from 0 s to 100 s, 25 s is in step 2, and times from 100 s on count as step 9.
 * Undefined if the time is before the period, or if there are no steps.
 */
function findStep(atMs: number, { fromMs, toMs }: TimeRange, stepCount: number): number | undefined {
  const elapsedShare = (atMs - fromMs) / (toMs - fromMs)
  const step = Math.min(stepCount - 1, Math.floor(elapsedShare * stepCount))
  return step >= 0 ? step : undefined
}

const findMiddleOfStepMs = (step: number, { fromMs, toMs }: TimeRange, stepCount: number): number =>
  fromMs + ((step + 0.5) / stepCount) * (toMs - fromMs)

/** Returns placeholders for the events that are not loaded: one count per kind and step, positioned in the middle of the step. */
function listPlaceholders(period: LoadedPeriod): AxisItem[] {
  const { response } = period
  // Start with the counts of all events, and subtract each listed event from its step.
  const unlistedCountsByKind = new Map(Object.entries(response.counts).map(([kind, counts]) => [kind, [...counts]]))
  for (const { kind, atMs } of response.events) {
    const counts = unlistedCountsByKind.get(kind) ?? []
    const step = findStep(atMs, period, counts.length)
    if (step !== undefined) counts[step] = (counts[step] ?? 0) - 1
  }
  const items: AxisItem[] = []
  for (const [kind, counts] of unlistedCountsByKind) {
    for (const [step, count] of counts.entries()) {
      const atMs = findMiddleOfStepMs(step, period, counts.length)
      if (count > 0) items.push({ kind: kind as ShownKind, atMs, endMs: atMs, level: 'info', count, event: null })
    }
  }
  return items
}

/**
 * Returns all items to draw, in time order. `events` are the newest events, and `whole` is the response for the whole timeline. Older
 * events come from `part`, the response for an earlier period, if one has been loaded. The rest are represented by placeholders.
 */
export function axisItems(
  events: readonly TimelineEvent[],
  whole: LoadedPeriod,
  part: LoadedPeriod | undefined,
): readonly AxisItem[] {
  const newest = events.map(itemOf)
  const allLoadedFromMs = completeFromMs(whole)
  const areAllLoaded = allLoadedFromMs <= whole.fromMs
  if (areAllLoaded) return newest
  const placeholders = listPlaceholders(whole)
  if (part === undefined) return sortByTime([...placeholders, ...newest])
  const knownIds = new Set(events.map(({ id }) => id))
  // Within its own period, `part` replaces the placeholders of the whole timeline with its events and its own placeholders.
  const placeholdersOutsidePart = placeholders.filter(({ atMs }) => atMs < part.fromMs || atMs >= part.toMs)
  // From `allLoadedFromMs` on, `newest` has every event, so placeholders would count them twice.
  const placeholdersInPart = listPlaceholders(part).filter(({ atMs }) => atMs < allLoadedFromMs)
  const older = part.response.events.filter(({ id }) => !knownIds.has(id)).map(itemOf)
  return sortByTime([...placeholdersOutsidePart, ...placeholdersInPart, ...older, ...newest])
}

const sortByTime = (items: readonly AxisItem[]): readonly AxisItem[] => items.toSorted((a, b) => a.atMs - b.atMs)
