// When the user selects events on the cluster's timeline, finds the events around them, which may be their causes or effects.
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'
import { shownKind, timelineKinds } from '../../common/monitoring/timeline-kinds.ts'

/** Causes and effects are usually this close together: a killed broker is detected after nine seconds, and groups rebalance after that. */
export const nearbyWindowMs = 30_000
/** Similar events within this interval are merged into one line, if there are at least `mergedEventsMin` of them. */
const mergeWindowMs = 2_000
const mergedEventsMin = 3

/** One event, or several similar ones at the same time. */
export interface NearbyEvents {
  readonly events: readonly [TimelineEvent, ...TimelineEvent[]]
  /** The time since the first selected event. Negative for earlier events. */
  readonly afterMs: number
}

/** Lists the other events near the selected ones, in time order. For equal times, typical causes come before their effects. */
export function findNearbyEvents(
  allEvents: readonly TimelineEvent[],
  selectedEvents: readonly TimelineEvent[],
): readonly NearbyEvents[] {
  const selectedIds = new Set(selectedEvents.map(({ id }) => id))
  const fromMs = selectedEvents[0]?.atMs ?? 0
  const toMs = selectedEvents.at(-1)?.atMs ?? 0
  const groups: [TimelineEvent, ...TimelineEvent[]][] = []
  for (const event of allEvents) {
    if (selectedIds.has(event.id) || event.atMs < fromMs - nearbyWindowMs || event.atMs > toMs + nearbyWindowMs) continue
    const similar = groups.find(([first]) => isSimilar(first, event))
    if (similar === undefined) groups.push([event])
    else similar.push(event)
  }
  return groups
    .flatMap(group => (group.length < mergedEventsMin ? group.map((event): NearbyEvents['events'] => [event]) : [group]))
    .map(events => ({ events, afterMs: events[0].atMs - fromMs }))
    .sort((a, b) => a.afterMs - b.afterMs || kindOrder(a) - kindOrder(b))
}

const isSimilar = (a: TimelineEvent, b: TimelineEvent): boolean =>
  shownKind(a) === shownKind(b) && a.level === b.level && b.atMs - a.atMs <= mergeWindowMs

/** `timelineKinds` lists typical causes before their effects. */
const kindOrder = ({ events }: NearbyEvents): number => timelineKinds.indexOf(shownKind(events[0]))
