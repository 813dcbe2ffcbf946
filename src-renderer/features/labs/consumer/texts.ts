// UI text for the consumer lab, in which the user adds, pauses and kills the members of a real group, and watches it rebalance.
import type { TimedConsumerLabEvent, LabMemberView, RebalanceEffects } from '../../../../src-main/contract/views/lab-consumer.ts'
import type { labCommits } from '../../../../src-main/contract/limits.ts'
import { plural } from '../../../../src-main/shared/text/numbers.ts'

export const labMemberName = (member: number): string => `m${member}`

/** The lab shortens session.timeout.ms and max.poll.interval.ms, so the texts that mention them add Kafka's default. */
const defaultNotes = { session: 'Kafka’s default is 45 s.', poll: 'Kafka’s default is 5 minutes.' }

const formatSeconds = (ms: number): string =>
  `${ms < 10_000 ? (ms / 1_000).toFixed(1).replace('.0', '') : Math.round(ms / 1_000)} s`

/** A partition that is unassigned for less time than this shows no gap in the assignment history. */
const noticeableMs = 100

export const texts = {
  title: 'Consumer lab',
  answers: 'How are partitions assigned, and what happens when a member joins, leaves or crashes?',

  protocol: 'Protocol',
  protocols: { classic: 'Classic protocol', consumer: 'Consumer protocol (KIP-848)' },
  assignor: 'Assignor',
  isStatic: 'Static members',
  partitions: 'Partitions',
  partitionCount: (count: number) => plural(count, 'partition'),
  members: 'Initial members',
  memberCount: (count: number) => `Start with ${plural(count, 'member')}`,
  add: 'Add a member',

  starting: 'The brokers are starting…',
  joining: 'The members are joining their group…',
  nobody: 'The group has no members. Add one.',
  group: 'Consumer group',
  unread: 'Unassigned',
  topic: 'Assignment history',
  lag: 'Lag',
  allBehind: 'Total lag',
  gap: formatSeconds,
  now: 'now',
  minuteAgo: '1 min ago',
  strip: (partition: number, lag: number, member: number | null) =>
    `Partition ${partition}: ${member === null ? 'unassigned' : `assigned to ${labMemberName(member)}`}, lag ${lag}`,

  commits: 'Commit offsets',
  commit: {
    automatic: 'automatically, every 5 s',
    after: 'after processing',
    asynchronous: 'after processing, asynchronously',
    before: 'before processing',
    none: 'never',
  } satisfies Record<(typeof labCommits)[number], string>,
  repeated: 'Repeated',
  missed: 'Skipped',
  history: 'Earlier events',

  /** Each action has a label and a hint. */
  actions: {
    pause: ['Pause', 'Stops polling, but keeps sending heartbeats'],
    resume: ['Resume', 'Resumes polling'],
    slow: ['Slow', 'Each record takes ten times as long'],
    fast: ['Fast', 'Back to full speed'],
    stop: ['Stop', 'Shuts down cleanly and leaves the group'],
    kill: ['Kill', 'Crashes without leaving the group'],
    start: ['Restart', 'With the same name'],
  },
  generation: { classic: (generation: number) => `generation ${generation}`, consumer: (epoch: number) => `epoch ${epoch}` },
  actionsOf: (member: number) => `Actions for ${labMemberName(member)}`,
  again: 'Restart',
  ended: {
    hidden: 'The lab was stopped because this page was not visible.',
    by: (reason: string) => `The lab ended. ${reason}`,
  },
} as const

/** Returns the status line below a member's name. */
export function describeMemberState({ state, isSlow, partitions, givenUpAtMs }: LabMemberView, nowMs: number): string {
  // The time until the group removes a member that has stopped taking part.
  const secondsLeft = Math.ceil(((givenUpAtMs ?? nowMs) - nowMs) / 1_000)
  switch (state) {
    case 'joining':
      return 'joining'
    case 'stopping':
      return 'finishing its work'
    case 'paused':
      return secondsLeft > 0 ? `paused · leaves in ${secondsLeft} s` : 'paused · has left'
    case 'stopped':
      return secondsLeft > 0 ? `stopped · kept for ${secondsLeft} s` : 'stopped'
    case 'killed':
      return secondsLeft > 0 ? `killed · expires in ${secondsLeft} s` : 'killed'
    case 'running':
      if (partitions.length === 0) return 'idle'
      return isSlow ? 'slow' : 'consuming'
  }
}

/** Describes one event and its cause. */
export function describeEvent(event: TimedConsumerLabEvent): string {
  if (event.kind === 'shared') return describeRebalance(event)
  if (event.kind === 'repeated')
    return `${plural(event.records, 'record')} processed again: ${event.records === 1 ? 'it was' : 'they were'} not committed yet.`
  if (event.kind === 'missed')
    return `${plural(event.records, 'record')} skipped: committed before ${event.records === 1 ? 'it was' : 'they were'} processed.`
  if (event.kind === 'late')
    return `${plural(event.records, 'skipped record')} processed after all, by a member that had lost the partition.`
  const name = labMemberName(event.member)
  switch (event.kind) {
    case 'joined':
      return `${name} joined the group.`
    case 'left':
      return `${name} left the group, which reassigns its partitions immediately.`
    case 'killed':
      return `${name} was killed. The group does not know yet: it waits ${formatSeconds(event.limitMs)} for a heartbeat. ${defaultNotes.session}`
    case 'stoppedForNow':
      return `${name} stopped. It is a static member, so the group keeps its partitions for ${formatSeconds(event.limitMs)}. ${defaultNotes.session}`
    case 'noticed':
      return `The group removed ${name} after ${formatSeconds(event.afterMs)}, when its session timed out.`
    case 'returned':
      return `${name} restarted.`
    case 'paused':
      return `${name} stopped polling. It still sends heartbeats, so it keeps its partitions for ${formatSeconds(event.limitMs)}. ${defaultNotes.poll}`
    case 'absent':
      return `${name} had not polled for ${formatSeconds(event.limitMs)}, so it left the group.`
    case 'resumed':
      return `${name} resumed polling.`
    case 'slowed':
      return `${name} is now slower. Watch the lag of its partitions.`
    case 'hastened':
      return `${name} is back at full speed.`
    case 'commitRefused':
      return `${name} could not commit: its partitions had been reassigned.`
  }
}

/**
 * The counts are of partitions, except `idle`, which counts members. `moved` partitions got another owner, and `unread` of those were
 * noticeably unassigned, for up to `gapMs`. `interrupted` partitions returned to the same owner, after up to `pauseMs`.
 */
function describeRebalance({ isFirst, moved, unread, interrupted, gapMs, pauseMs, idle }: RebalanceEffects): string {
  const idleNote = idle === 0 ? '' : ` ${plural(idle, 'member')} got no partition: each partition has only one owner.`
  if (isFirst) return `The partitions were assigned.${idleNote}`
  if (moved === 0)
    return `Nothing moved: ${plural(interrupted, 'partition')} stopped for ${formatSeconds(pauseMs)}, and resumed with the same member.${idleNote}`
  const unreadPartitionsText = moved === 1 ? 'it' : unread === moved ? 'them' : `${unread} of them`
  const gapNote = unread === 0 ? '' : `, and no member consumed ${unreadPartitionsText} for ${formatSeconds(gapMs)}`
  const pauseText = pauseMs < noticeableMs ? 'less than 0.1 s' : formatSeconds(pauseMs)
  const othersNote =
    interrupted === 0
      ? 'The others were consumed without interruption.'
      : `${interrupted} more stopped for ${pauseText}, although they kept their owner.`
  return `${plural(moved, 'partition')} moved${gapNote}. ${othersNote}${idleNote}`
}
