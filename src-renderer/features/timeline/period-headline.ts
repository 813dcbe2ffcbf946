// Builds the sentence that summarizes the visible period of the timeline. It names the worst problem, or else the event after which the
// lag grew most, or else just counts the events.
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'
import type { TimeRange } from '../../charts/series.ts'
import { applyFirstRule, type SentenceRule, type Sentence } from '../../common/monitoring/sentence.ts'
import { severity, type AxisItem } from '../../timeline/track-marks.ts'
import { nearbyWindowMs } from './nearby-events.ts'
import { findLagGrowth, type LagPoints } from './lag-points.ts'
import { texts } from './texts.ts'

const words = texts.sentence

interface PeriodContext {
  readonly events: readonly TimelineEvent[]
  /** The number of further events that are counted but not loaded. */
  readonly counted: number
  readonly lag: LagPoints
  /** All items of the timeline, including those after the period, which may have resolved a problem. */
  readonly all: readonly AxisItem[]
}

/** Lag always fluctuates a little. Growth is notable only if the lag reaches this many records and this multiple of its earlier value. */
const growthMin = { records: 100, factor: 3 }
/** Only this many of the newest events are compared with the lag. */
const candidatesMax = 100
/** These events are so frequent that one precedes every peak, so they are not offered as an explanation. */
const routineKinds: readonly TimelineEvent['kind'][] = ['retention', 'compaction', 'transaction']

function findNotableGrowthAfter({ atMs }: TimelineEvent, lag: LagPoints) {
  const growth = findLagGrowth(lag, { atMs, withinMs: nearbyWindowMs })
  return growth !== null && growth.highest >= Math.max(growthMin.records, growth.before * growthMin.factor) ? growth : null
}

// Election events differ only in their text, such as "orders-3: no leader" or "4 partitions with a leader again".
const leaderLostText = /: no leader$|without a leader$/
const leaderBackText = /: leader none → |leads again|leader again|with a leader that may lack/

/** Returns when the partitions that lost their leader in this event all had one again, or undefined if some still have none. */
function findLeaderBackAtMs(leaderLoss: TimelineEvent, allItems: readonly AxisItem[]): number | undefined {
  let leaderlessCount = leaderLoss.count
  for (const { event } of allItems) {
    if (event === null || event.kind !== 'election' || event.atMs < leaderLoss.atMs || !leaderBackText.test(event.text)) continue
    if (mayShareAPartition(leaderLoss, event)) leaderlessCount -= event.count
    if (leaderlessCount <= 0) return event.atMs
  }
  return undefined
}

const listTopics = ({ topic, topics }: TimelineEvent): readonly string[] => (topic === null ? topics : [topic])

/** Whether two events could concern the same partition. An event for several partitions names only their topics. */
const mayShareAPartition = (a: TimelineEvent, b: TimelineEvent): boolean =>
  listTopics(a).some(topic => listTopics(b).includes(topic)) &&
  (a.partition === null || b.partition === null || a.partition === b.partition)

interface Problem {
  readonly event: TimelineEvent
  readonly text: string
  readonly isOngoing: boolean
}

/** Describes a problem for the headline. A leader loss is stored as an instant, but lasts until a later event resolves it. */
function describeProblem(event: TimelineEvent, allItems: readonly AxisItem[]): Problem {
  const isLeaderLost = event.kind === 'election' && leaderLostText.test(event.text)
  const backAtMs = isLeaderLost ? findLeaderBackAtMs(event, allItems) : undefined
  const text = backAtMs === undefined ? event.text : words.lasted(event.text, backAtMs - event.atMs)
  const isOngoing = event.isOpen || (isLeaderLost && backAtMs === undefined)
  return { event, text, isOngoing }
}

/** Sorts the worst problem last. An ongoing problem is worse than any that has ended, and otherwise the severity decides. */
function compareProblems(a: Problem, b: Problem): number {
  if (a.isOngoing !== b.isOngoing) return a.isOngoing ? 1 : -1
  return severity[a.event.level] - severity[b.event.level]
}

/** The first rule that returns a sentence wins. A sentence has a `main` statement, and the details in `rest`. */
const headlineRules = {
  problem: ({ events, lag, all: allItems }) => {
    const problems = events.filter(({ level }) => level !== 'info')
    const elections = allItems.filter(({ kind }) => kind === 'election')
    // The events are in order of time, so the newest of equally bad problems ends up last.
    const worst = problems
      .map(event => describeProblem(event, elections))
      .sort(compareProblems)
      .at(-1)
    if (worst === undefined) return undefined
    const growth = findNotableGrowthAfter(worst.event, lag)
    const others = problems.length > 1 ? words.otherProblems(problems.length - 1) : ''
    return { tone: 'warn', main: `${worst.text}.`, rest: growth === null ? others : words.lagGrew(growth.before, growth.highest) }
  },
  'lag grew': ({ events, lag }) => {
    const candidates = events.filter(({ kind }) => !routineKinds.includes(kind)).slice(-candidatesMax)
    const eventsWithGrowth = candidates.flatMap(event => {
      const growth = findNotableGrowthAfter(event, lag)
      return growth === null ? [] : [{ event, ...growth }]
    })
    const highestPeak = eventsWithGrowth.sort((a, b) => a.highest - b.highest).at(-1)
    return (
      highestPeak && {
        tone: 'muted',
        main: `${highestPeak.event.text}.`,
        rest: words.lagGrew(highestPeak.before, highestPeak.highest),
      }
    )
  },
  events: ({ events, counted: unloadedCount }) =>
    events.length + unloadedCount === 0
      ? undefined
      : {
          tone: 'muted',
          main: words.events(events.length + unloadedCount),
          rest: unloadedCount === 0 ? words.noProblem(events.length) : '',
        },
} as const satisfies Readonly<Record<string, SentenceRule<PeriodContext>>>

/** Builds the headline for a period. It reports what followed an event, without claiming that the event caused it. */
export function describePeriod(items: readonly AxisItem[], { fromMs, toMs }: TimeRange, lag: LagPoints): Sentence {
  const visible = items.filter(({ atMs, endMs }) => atMs <= toMs && endMs >= fromMs)
  const events = visible.flatMap(({ event }) => event ?? [])
  const unloadedCount = visible.reduce((sum, { event, count }) => sum + (event === null ? count : 0), 0)
  const context = { events, counted: unloadedCount, lag, all: items }
  return applyFirstRule<PeriodContext>(headlineRules, context) ?? { tone: 'muted', main: words.quiet, rest: '' }
}
