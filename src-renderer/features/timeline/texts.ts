import { formatCount, formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'

export const texts = {
  title: 'Timeline',

  filter: {
    name: 'Filter',
    text: 'Filter by text',
    textPlaceholder: 'Filter events…',
    choose: 'Event filters',
    everything: 'All events',
    topic: 'Topic',
    anyTopic: 'Any topic',
    group: 'Group',
    anyGroup: 'Any group',
    broker: 'Broker',
    anyBroker: 'Any broker',
    brokerId: (brokerId: number | string) => `Broker ${brokerId}`,
    choice: (what: string, chosen: string) => `${what}: ${chosen}`,
    search: 'Search…',
    nothing: 'Nothing found.',
    kinds: 'Event types',
    allKinds: 'All types',
    someKinds: (count: number) => plural(count, 'type'),
    problems: 'Problems only',
    partition: (partition: number) => `Partition ${partition}`,
    transaction: (id: string) => `Transaction ${id}`,
    remove: (what: string) => `Remove filter: ${what}`,
  },

  /** The headline that summarizes the visible period. */
  sentence: {
    quiet: 'No events were recorded in this period.',
    events: (count: number) => `${plural(count, 'event')} in this period.`,
    noProblem: (count: number) => (count === 1 ? 'It is not a problem.' : 'None of them is a problem.'),
    lagGrew: (before: number, highest: number) => `Then lag grew from ${formatCount(before)} to ${formatCount(highest)}.`,
    lasted: (text: string, ms: number) => `${text} for ${formatDuration(ms)}`,
    otherProblems: (count: number) => `${plural(count, 'more problem')} in this period.`,
    stored: (count: number) => `${plural(count, 'event')} stored`,
  },

  /** The controls that choose the period. */
  range: {
    live: 'Live',
    liveHint: 'Follow new events',
    pause: 'Stop following new events',
    zoomIn: 'Zoom in',
    zoomOut: 'Zoom out',
  },

  /** The chart that shows the events along the time axis. */
  stage: {
    name: 'Events over time',
    role: 'timeline',
    onlyKind: (kind: string) => `Show only: ${kind}`,
    allKinds: 'Show all types',
    more: (count: number) => `${formatCount(count)} more`,
  },

  list: {
    name: 'Events',
    rowNoun: 'event',
    kind: 'Type',
    what: 'What happened',
    why: 'Cause',
    lasted: 'Duration',
    none: 'No events were recorded in this period.',
  },

  /** The card with the details of the selected event. */
  event: {
    name: 'Event',
    show: 'Show on the axis',
    close: 'Close',
    because: (reason: string) => `Cause: ${reason}`,
    lasted: (duration: string) => `took ${duration}`,
    between: 'Between',
    and: 'and',
    subjects: { topic: 'Topic', group: 'Group', broker: 'Broker', transaction: 'Transaction', record: 'First record' },
    around: 'Around that time',
    earlier: (count: number) => `${formatCount(count)} earlier…`,
    alone: 'No other listed event is within 30 seconds.',
    more: (events: string) => `${events} more`,
    after: (ms: number) => (ms === 0 ? 'immediately' : ms < 0 ? formatDuration(ms) : `+${formatDuration(ms)}`),
    lagGrew: (before: number, highest: number) => `Lag grew from ${formatCount(before)} to ${formatCount(highest)}`,
  },

  empty: {
    title: 'No events were recorded',
    detail:
      'Elections, rebalances, restarts and changes appear here as they happen, with the lag of your groups on the same axis.',
    filtered: 'No recorded event matches the filter',
    showAll: 'Show all events',
  },
  unwatched: {
    note: 'Events are recorded only while connected, but a group’s lag, rebalances and resets can be rebuilt.',
    openLag: 'Open Lag',
    openGroup: 'Open the group',
  },
  /** The note for a remote cluster. */
  foreign: 'This cluster is polled, so times are approximate. It does not report retention, compaction or disk events.',
  /** An event that was merged from many may not list all its topics or groups, so the filter cannot tell whether it matches. */
  uncertain: (count: number) =>
    `The filter hides ${plural(count, 'merged event')} about many topics or groups, which may include this one.`,
  unreachable: (reason: string) => `The cluster is not responding, so new events may be missing: ${reason}`,
} as const
