// Chooses the labels on the timeline. A *mark* is a point or bar that stands for one or more overlapping *items*. An item is an event,
// or, if its `event` is null, just a count of events that are not loaded. A *problem* is an event with the level warning or error.
import type { TimelineEvent } from '../../src-main/contract/views/timeline.ts'
import { shownKind, timelineKinds } from '../common/monitoring/timeline-kinds.ts'
import { texts } from './texts.ts'
import { severity, type AxisItem, type TrackMark, type MarkBox } from './track-marks.ts'

/** A mark's label: the text of its only event, the number of events if they are of one kind, or otherwise the main event. */
export function markText({ items, kind, count }: Pick<TrackMark, 'items' | 'kind' | 'count'>): string {
  const onlyEvent = items.length === 1 ? items[0]?.event : null
  if (onlyEvent !== null && onlyEvent !== undefined) return onlyEvent.text
  if (kind !== null) return texts.several[kind](count)
  const mainEvent = mainItem(items).event
  const total = items.reduce((sum, item) => sum + (item.event === null ? item.count : 1), 0)
  return mainEvent === null ? texts.events(total) : texts.withOthers(mainEvent.text, total - 1)
}

/** The most severe item. Of several problems, the one whose kind usually causes the others; otherwise the newest. */
export const mainItem = (items: readonly AxisItem[]): AxisItem =>
  items.reduce((main, item) => (compareImportance(item, main) > 0 ? item : main))

/** Positive if `one` is more important than `other`. */
function compareImportance(one: AxisItem, other: AxisItem): number {
  if (one.level !== other.level) return severity[one.level] - severity[other.level]
  const areProblemsOfDifferentKinds = one.level !== 'info' && one.kind !== other.kind
  // `timelineKinds` lists causes before their effects, so the earlier kind is the more important one.
  if (areProblemsOfDifferentKinds) return timelineKinds.indexOf(other.kind) - timelineKinds.indexOf(one.kind)
  return one.atMs - other.atMs
}

/** Summarizes a list of events: the text of a single event, or otherwise a count. */
export function eventsText(events: readonly TimelineEvent[]): string {
  const [first] = events
  if (first === undefined || events.length === 1) return first?.text ?? ''
  if (events.some(event => shownKind(event) !== shownKind(first))) return texts.events(events.length)
  return texts.several[shownKind(first)](events.reduce((sum, { count }) => sum + count, 0))
}

/** A problem that ended longer ago than this no longer outranks newer events. */
const problemMattersMs = 300_000
/** These rank lowest, because they happen all the time, and one of them would always be the newest. */
const routineKinds: readonly AxisItem['kind'][] = ['retention', 'compaction', 'transaction']
/** Events this soon after a broker problem are usually its consequence, so the broker problem counts as the newer event. */
const brokerEffectsMs = 30_000
/** The space between a mark and its label. */
const gapPx = 5

const urgency = { routine: 0, ordinary: 1, recentWarning: 2, recentError: 3, ongoingWarning: 4, ongoingError: 5 } as const

const isCurrentProblem = ({ level, endMs }: AxisItem, nowMs: number): boolean => {
  const hasEndedLongAgo = nowMs - endMs > problemMattersMs
  return level !== 'info' && !hasEndedLongAgo
}

function rateUrgency(item: AxisItem, nowMs: number): number {
  if (!isCurrentProblem(item, nowMs)) return routineKinds.includes(item.kind) ? urgency.routine : urgency.ordinary
  const isOngoing = item.endMs === Number.POSITIVE_INFINITY
  if (isOngoing) return item.level === 'error' ? urgency.ongoingError : urgency.ongoingWarning
  return item.level === 'error' ? urgency.recentError : urgency.recentWarning
}

/** Picks the event to label: an ongoing problem, else a recent one (the most severe first), else the newest event. */
export function pickMainEvent(items: readonly AxisItem[], nowMs: number): TimelineEvent | undefined {
  const getSortTimeMs = (item: AxisItem): number => {
    const isBrokerProblem = item.kind === 'broker' && isCurrentProblem(item, nowMs)
    return isBrokerProblem ? item.atMs + brokerEffectsMs : item.atMs
  }
  const sortedItems = items.toSorted(
    (a, b) => rateUrgency(a, nowMs) - rateUrgency(b, nowMs) || getSortTimeMs(a) - getSortTimeMs(b),
  )
  return sortedItems.findLast(it => it.event !== null)?.event ?? undefined
}

/**
 * Labels only this event's mark, on the side that has room, covering other marks if necessary. A box is a mark's position in pixels.
 * `textPx` is the width of the event's text, and `widthPx` that of the timeline.
 */
export function withOneLabel(boxes: readonly MarkBox[], event: TimelineEvent, textPx: number, widthPx: number): MarkBox[] {
  return boxes.map(box => {
    if (!box.mark.items.some(it => it.event === event)) return { ...box, label: null }
    // On the right, a label starts after a point, but inside a bar.
    const rightX = box.x + (box.mark.isBar ? 0 : box.widthPx) + gapPx
    const leftSpacePx = box.x - gapPx
    const rightSpacePx = widthPx - rightX
    const labelPx = Math.min(textPx, Math.max(leftSpacePx, rightSpacePx))
    const x = leftSpacePx >= labelPx ? leftSpacePx - labelPx : rightX
    return { ...box, label: { x, widthPx: labelPx, text: event.text, textPx } }
  })
}
