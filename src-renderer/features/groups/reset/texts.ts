import { formatBytes, formatCount, formatDuration, plural } from '../../../../src-main/shared/text/numbers.ts'

function describeCommitted(committed: number | undefined, offset: number): string {
  if (committed === undefined) return 'no committed offset'
  if (committed === offset) return 'at this record'
  return committed < offset ? 'before this record' : 'past this record'
}

/** UI text for resetting offsets, in the order of the workflow. */
export const texts = {
  newGroup: {
    title: 'Set offsets for a new group',
    about: 'The group does not have to exist yet. Its first consumer starts at the offsets you set here.',
    id: 'Group ID',
    idHint: 'The group.id that its consumers use',
    exists: 'This group already exists. Its offsets will be reset.',
    next: 'Choose offsets…',
  },

  /**
   * For skipping one record, or replaying from it. Counts are upper bounds, because transaction markers, aborted records and compacted
   * records also have offsets.
   */
  record: {
    title: {
      skip: (position: string) => `Skip ${position}`,
      replay: (position: string) => `Replay from ${position}`,
    },
    apply: { skip: 'Skip', replay: 'Replay' },
    value: 'Value',
    group: 'Group',
    groupHint: (committed: number | undefined, offset: number, isShare: boolean) =>
      `${isShare ? 'share group, ' : ''}${describeCommitted(committed, offset)}`,
    chooseGroup: 'Choose a group to see a preview.',
    noGroups: 'No group that you may describe has committed offsets for this topic.',
    suspected: 'The group keeps restarting from this record, but may be failing on a later one. Check the application’s log.',
    skips: (earlier: number) =>
      earlier === 0
        ? 'Only this record will be skipped. Other partitions do not change.'
        : `This also skips up to ${plural(earlier, 'earlier record')} that the group has not committed. Other partitions do not change.`,
    replays: (later: number) =>
      `${later === 0 ? 'Only this record' : `This record and up to ${plural(later, 'later record')}`} will be consumed again. Other partitions do not change.`,
    replaysAborted: (later: number) =>
      `This record was aborted, so it will be consumed again only with read_uncommitted.${later === 0 ? '' : ` With either isolation level, up to ${plural(later, 'later record')} will be consumed again.`} Other partitions do not change.`,
    transaction: {
      aborted: 'This record was aborted, so consumers with read_committed never receive it.',
      open: 'This record’s transaction is still open. Consumers with read_committed cannot get past it until it ends, even after a reset.',
    },
    noCommit: (offset: number, skippedCount: number) =>
      `The group has no committed offset in this partition. It will start at offset ${formatCount(offset)}${skippedCount === 0 ? '' : `, and skip up to ${plural(skippedCount, 'record')}`}.`,
    alreadyPast:
      'Nothing to skip: the group has already committed past this record. If a consumer is still retrying it, restart that consumer.',
    notReached: 'Nothing to replay: the group has not committed past this record yet.',
    gone: 'This record is no longer in the partition.',
  },

  /** For resetting the offsets of a whole group. */
  reset: {
    title: (group: string) => `Reset offsets of ${group}`,
    shareTitle: (group: string) => `Reset the start offsets of ${group}`,
    shareNote:
      'In-flight state is discarded. Every record from the new start offset onwards is delivered, even if it was already accepted.',
    what: 'Reset',
    scope: 'Scope',
    scopes: { all: 'All committed offsets', topics: 'Selected topics', partitions: 'Selected partitions' },
    selected: (count: number) => `${formatCount(count)} selected`,
    scopeSize: (partitions: number, topics: number) => `${plural(partitions, 'partition')} of ${plural(topics, 'topic')}`,
    topics: 'Topics to reset',
    findTopic: 'Find a topic',
    loadingTopics: 'Loading topics…',
    findPartition: 'Find a topic or partition',
    noPartition: 'No partition matches this text.',
    allPartitions: 'all partitions',
    noTopic: 'No topic name contains this text.',
    partitions: 'Partitions to reset',
    partitionOf: (topic: string) => `of ${topic}`,
    to: 'to',
    target: 'Target',
    choose: 'Choose…',
    targets: {
      earliest: 'Earliest',
      latest: 'Latest',
      offset: 'Offset',
      time: 'Time',
      duration: 'Time before now',
      'committed-at': 'Where this group was at…',
      shift: 'Shift by',
      offsets: 'From a file',
    },
    fields: { offset: 'Offset', time: 'Time', duration: 'How long before now', shift: 'Records' },
    lines: 'Offsets, one per line: topic,partition,offset',
    linesHint: 'As exported from the Offsets tab of a group, or by kafka-consumer-groups',
    chooseFile: 'Choose a file…',
    file: 'Offsets file',
    fileTooLarge: (name: string) => `${name} is larger than 16 MB`,

    timeHint:
      'The first record produced at or after this time. Earlier records are skipped, even if the group had not consumed them.',
    committedAtHint:
      'The offsets that the group had committed at this time. Records that were still waiting then are consumed too.',
    download: (bytes: number) => `Download up to ${formatBytes(bytes)}`,

    toEarliest: 'the oldest record that still exists',
    toLatest: 'the end: only new records will be consumed',
    toOffset: 'this offset in every selected partition',
    toShift: (records: number) => `${records < 0 ? 'replay' : 'skip'} ${plural(Math.abs(records), 'record')} per partition`,
    toDuration: (ms: number, time: string) => `${formatDuration(ms)} before now, currently ${time}`,
    // `totalLine` is the number of the file's line that only sums up the others, if there is one.
    toOffsets: (partitions: number, totalLine: number | null) =>
      `offsets of ${plural(partitions, 'partition')}${totalLine === null ? '' : `; line ${totalLine} is a total and is ignored`}`,
    badOffset: 'Enter an offset: a whole number, 0 or greater.',
    badShift: 'Enter a number of records: -100 moves back, 100 moves forward.',
    shiftTooFar: 'This number is too large.',
    badDuration: 'Enter a duration: 15m, 1h 30m, 2d or PT15M.',
    durationTooLong: 'The limit is 100 years.',

    badLine: (line: number, problem: string) => `Line ${line}: ${problem}`,
    lineShape: 'expected topic,partition,offset',
    notTopic: (text: string) => `“${text}” is not a topic name`,
    notPartition: (text: string) => `“${text}” is not a partition number`,
    notOffset: (text: string) => `“${text}” is not an offset`,
    repeated: (topic: string, partition: number, line: number) => `${topic}, partition ${partition} is already on line ${line}`,
    tooManyLines: 'The limit is 100,000 lines',
    noLine: 'No line has a topic, a partition and an offset',
    noLineOfGroup: (group: string, otherGroups: string) => `The file has no offsets of ${group}, only of ${otherGroups}`,

    blocked: 'The group is active, so its offsets cannot be reset.',
    blockedWhy: 'Its members would overwrite the new offsets with their next commit.',
    stop: (members: number) => `Stop ${plural(members, 'member')}: `,
    onHost: (host: string) => ` on ${host}`,
    moreMembers: (count: number) => ` and ${formatCount(count)} more`,
    unblocked: 'You can apply the reset once all members have left. A crashed member leaves when its session times out.',

    plan: 'Plan',
    planTable: 'Reset plan',
    planHint: 'Choose what to reset and the new position to see a preview here. Nothing changes until you click Apply.',
    planning: 'Calculating the new offsets…',
    planAgain: 'Refresh the plan',
    nothingChanges: 'No offset will change.',
    changes: (count: number, all: number) => `${formatCount(count)} of ${plural(all, 'partition')} will change.`,
    now: 'Now',
    next: 'New',
    change: 'Change',
    lagAfter: 'Lag after',
    nextRecord: 'Next record',
    nextRecordHint: 'Timestamp of the record that will be consumed next',
    atEnd: 'end',
    note: 'Note',
    none: 'none',
    noPartitions: 'No partitions',
    nothingToReset: 'The group has no committed offsets to reset.',

    apply: (partitions: number) => (partitions === 0 ? 'Apply' : `Apply to ${plural(partitions, 'partition')}`),
    incomplete: 'Choose what to reset and the new position.',
    alreadyThere: 'All partitions are already at this position.',
    done: 'Offsets reset',
  },
} as const
