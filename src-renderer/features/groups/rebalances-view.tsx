import { useMemo, useState } from 'react'
import { dayMs } from '../../../src-main/shared/time/time-units.ts'
import type { RebalanceEvent } from '../../../src-main/contract/views/groups.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { useTimelineEvents } from '../../timeline/use-timeline-events.ts'
import { formatCount, formatDuration, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { EmptyState, FailureState } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { formatMovedPartitions, formatMemberNames, formatGroupState } from './lag-text.ts'
import { texts } from './texts.ts'
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'

/** A group is described slightly later than the timestamp of its sampling round. */
const slackMs = 1_000

/**
 * Replaces sampled rebalance durations with the exact ones that local brokers report to the timeline. A row that matches several timeline
 * events, or none, keeps its sampled duration.
 */
export const applyMeasuredDurations = (
  rebalances: readonly RebalanceEvent[],
  timeline: readonly TimelineEvent[],
): readonly RebalanceEvent[] =>
  rebalances.map(rebalance => {
    const endOf = ({ atMs, untilMs }: TimelineEvent) => untilMs ?? atMs
    const within = (toMs: number) =>
      timeline.filter(it => endOf(it) > (rebalance.sinceMs ?? toMs - 3 * slackMs) && endOf(it) <= toMs)
    const before = within(rebalance.atMs)
    const [only, ...others] = before.length > 0 ? before : within(rebalance.atMs + slackMs)
    const isExact = only !== undefined && others.length === 0 && only.count === 1 && only.untilMs !== null
    return isExact ? { ...rebalance, unsettledMs: endOf(only) - only.atMs } : rebalance
  })

const words = texts.rebalances

/** Matches the main process's limit for all groups combined. Beyond it, the oldest events are dropped. */
const eventsMax = 2_000

const columns: readonly Column<RebalanceEvent>[] = [
  {
    id: 'time',
    title: words.time,
    widthPx: 160,
    mono: true,
    value: ({ atMs }) => atMs,
    render: ({ atMs }) => <Time atMs={atMs} />,
  },
  { id: 'reason', title: words.reason, widthPx: 250, grows: true, value: ({ reason }) => reason },
  {
    id: 'members',
    title: words.members,
    widthPx: 84,
    align: 'end',
    value: ({ membersAfter }) => membersAfter,
    render: ({ membersBefore, membersAfter }) => (membersBefore === null ? unknownText : `${membersBefore} → ${membersAfter}`),
  },
  {
    id: 'moved',
    title: words.moved,
    widthPx: 72,
    align: 'end',
    value: ({ movedTotal }) => movedTotal,
    hint: words.movedHint,
  },
  { id: 'where', title: words.fromTo, widthPx: 240, mono: true, value: formatMovedPartitions },
  {
    id: 'unsettled',
    title: words.duration,
    widthPx: 90,
    align: 'end',
    value: ({ unsettledMs }) => unsettledMs,
    render: ({ unsettledMs }) => (unsettledMs === null ? words.unknownDuration : formatDuration(unsettledMs)),
    hint: words.durationHint,
  },
  {
    id: 'epoch',
    title: words.epoch,
    hiddenAtFirst: true,
    widthPx: 66,
    align: 'end',
    value: ({ epoch }) => epoch,
    render: ({ epoch }) => formatCount(epoch),
  },
  { id: 'state', title: words.state, widthPx: 110, value: ({ state }) => (state === null ? null : formatGroupState(state)) },
  {
    id: 'joined',
    title: words.joined,
    widthPx: 150,
    mono: true,
    hiddenAtFirst: true,
    value: ({ joined }) => formatMemberNames(joined),
  },
  { id: 'left', title: words.left, widthPx: 150, mono: true, hiddenAtFirst: true, value: ({ left }) => formatMemberNames(left) },
]

function Time({ atMs }: { readonly atMs: number }) {
  return formatTime(atMs, useTimeZone()).slice(0, 19)
}

export interface Rebalances {
  readonly events: readonly RebalanceEvent[]
  readonly failure: ReturnType<typeof useStream>['failure']
}

/** Subscribes to a group's past and future rebalances. */
export function useRebalances(connection: string, group: string): Rebalances {
  const [events, setEvents] = useState<readonly RebalanceEvent[]>([])
  const { failure } = useStream(
    'groups.rebalances',
    { connection, group },
    item => setEvents(before => [...before, ...item].slice(-eventsMax)),
    () => setEvents([]),
  )
  return { events, failure }
}

/** Rebalances are detected about a second after they end, or later if there are many groups. */
const detectionDelayMaxMs = 30_000

function findRebalanceKey(events: readonly RebalanceEvent[], atMs: number | undefined): string | undefined {
  if (atMs === undefined) return undefined
  const distance = (event: RebalanceEvent) => Math.abs(event.atMs - atMs)
  const near = events.filter(event => distance(event) < detectionDelayMaxMs)
  return near.length === 0 ? undefined : String(near.reduce((best, one) => (distance(one) < distance(best) ? one : best)).id)
}

interface RebalancesViewProps extends Rebalances {
  readonly connection: string
  readonly group: string
  readonly atMs: number | undefined
}

const sizes = { max: eventsMax, steps: 1 } as const

export function RebalancesView({ connection, group, events, failure, atMs }: RebalancesViewProps) {
  const [period] = useState(() => ({ fromMs: 0, toMs: Date.now() + dayMs }))
  const timeline = useTimelineEvents({ connection, group, kinds: ['rebalance'] }, period, sizes).events
  const rows = useMemo(() => applyMeasuredDurations(events, timeline), [events, timeline])
  if (failure !== undefined && events.length === 0) return <FailureState failure={failure} />
  return (
    <DataTable
      name={words.name}
      rowNoun={words.rowNoun}
      rows={rows}
      columns={columns}
      rowKey={({ id }) => String(id)}
      storageKey="group-rebalances"
      highlightedKey={findRebalanceKey(events, atMs)}
      initialSorting={{ column: 'time', descending: true }}
      empty={<EmptyState title={words.none}>{words.noneHint}</EmptyState>}
    />
  )
}
