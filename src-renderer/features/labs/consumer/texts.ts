import type { TimedConsumerLabEvent, LabMemberView, RebalanceEffects } from '../../../../src-main/contract/views/lab-consumer.ts'
import type { labCommits } from '../../../../src-main/contract/limits.ts'
import { plural } from '../../../../src-main/shared/text/numbers.ts'

export const labMemberName = (member: number): string => `m${member}`

/** Kafka's defaults for the two timeouts that the lab shortens. Both are documented in the group rules and in ConsumerConfig. */
const defaults = { session: 'Kafka’s default is 45 s.', poll: 'Kafka’s default is 5 minutes.' }

const seconds = (ms: number): string => `${ms < 10_000 ? (ms / 1_000).toFixed(1).replace('.0', '') : Math.round(ms / 1_000)} s`

/** Shorter gaps are invisible in the strips. */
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
  gap: seconds,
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

  actions: {
    pause: ['Pause', 'Stops polling, but keeps sending heartbeats'],
    resume: ['Resume', 'Resumes polling'],
    slow: ['Slow', 'Each record takes ten times as long'],
    fast: ['Fast', 'Back to full speed'],
    stop: ['Stop', 'Shuts down cleanly and leaves the group'],
    kill: ['Kill', 'Crashes without leaving the group'],
    start: ['Restart', 'With the same name'],
  },
  generation: { classic: (of: number) => `generation ${of}`, consumer: (of: number) => `epoch ${of}` },
  actionsOf: (member: number) => `Actions for ${labMemberName(member)}`,
  again: 'Restart',
  ended: {
    hidden: 'The lab was stopped because this page was not visible.',
    by: (reason: string) => `The lab ended. ${reason}`,
  },
} as const

/** Returns the status line below a member's name. */
export function describeMemberState({ state, isSlow, partitions, givenUpAtMs }: LabMemberView, nowMs: number): string {
  const left = Math.ceil(((givenUpAtMs ?? nowMs) - nowMs) / 1_000)
  switch (state) {
    case 'joining':
      return 'joining'
    case 'stopping':
      return 'finishing its work'
    case 'paused':
      return left > 0 ? `paused · leaves in ${left} s` : 'paused · has left'
    case 'stopped':
      return left > 0 ? `stopped · kept for ${left} s` : 'stopped'
    case 'killed':
      return left > 0 ? `killed · expires in ${left} s` : 'killed'
    case 'running':
      if (partitions.length === 0) return 'idle'
      return isSlow ? 'slow' : 'consuming'
  }
}

/** Describes one event and its cause. */
export function describeEvent(news: TimedConsumerLabEvent): string {
  if (news.kind === 'shared') return describeRebalance(news)
  if (news.kind === 'repeated')
    return `${plural(news.records, 'record')} processed again: ${news.records === 1 ? 'it was' : 'they were'} not committed yet.`
  if (news.kind === 'missed')
    return `${plural(news.records, 'record')} skipped: committed before ${news.records === 1 ? 'it was' : 'they were'} processed.`
  if (news.kind === 'late')
    return `${plural(news.records, 'skipped record')} processed after all, by a member that had lost the partition.`
  const name = labMemberName(news.member)
  switch (news.kind) {
    case 'joined':
      return `${name} joined the group.`
    case 'left':
      return `${name} left the group, which reassigns its partitions immediately.`
    case 'killed':
      return `${name} was killed. The group does not know yet: it waits ${seconds(news.limitMs)} for a heartbeat. ${defaults.session}`
    case 'stoppedForNow':
      return `${name} stopped. It is a static member, so the group keeps its partitions for ${seconds(news.limitMs)}. ${defaults.session}`
    case 'noticed':
      return `The group removed ${name} after ${seconds(news.afterMs)}, when its session timed out.`
    case 'returned':
      return `${name} restarted.`
    case 'paused':
      return `${name} stopped polling. It still sends heartbeats, so it keeps its partitions for ${seconds(news.limitMs)}. ${defaults.poll}`
    case 'absent':
      return `${name} had not polled for ${seconds(news.limitMs)}, so it left the group.`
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

function describeRebalance({ isFirst, moved, unread, interrupted, gapMs, pauseMs, idle }: RebalanceEffects): string {
  const rest = idle === 0 ? '' : ` ${plural(idle, 'member')} got no partition: each partition has only one owner.`
  if (isFirst) return `The partitions were assigned.${rest}`
  if (moved === 0)
    return `Nothing moved: ${plural(interrupted, 'partition')} stopped for ${seconds(pauseMs)}, and resumed with the same member.${rest}`
  const which = moved === 1 ? 'it' : unread === moved ? 'them' : `${unread} of them`
  const gap = unread === 0 ? '' : `, and no member consumed ${which} for ${seconds(gapMs)}`
  const pause = pauseMs < noticeableMs ? 'less than 0.1 s' : seconds(pauseMs)
  const others =
    interrupted === 0
      ? 'The others were consumed without interruption.'
      : `${interrupted} more stopped for ${pause}, although they kept their owner.`
  return `${plural(moved, 'partition')} moved${gap}. ${others}${rest}`
}
