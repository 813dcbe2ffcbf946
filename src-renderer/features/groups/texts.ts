import { lagLinesMax } from '../../../src-main/contract/limits.ts'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'
import { formatLag } from '../../../src-main/shared/wording/lag-text.ts'
import type { Lag } from '../../../src-main/contract/lag.ts'

/** UI text for the group pages, in display order. */
export const texts = {
  /** The list of all groups. */
  groups: {
    page: 'Groups',
    rowNoun: 'group',
    emptyId: '(empty group ID)',
    newGroup: 'Set offsets for a new group…',
    refresh: 'Refresh',
    openByName: 'Open a group by ID…',
    open: 'Open group',
    groupId: 'Group ID',
    none: 'No consumer groups yet',
    noneHint:
      'A group appears when a consumer with a group ID joins or commits an offset. Start one, or start the sample shop on the Overview page.',
    noneVisible: 'No consumer groups to show',
    noneVisibleHint: 'The cluster has no groups, or this user lacks the Describe permission on them.',
    toOverview: 'Go to the Overview',
    reset: 'Reset offsets…',
    delete: 'Delete…',
    columns: {
      group: 'Group',
      recent: 'Last 15 min',
      recentHint: `Total lag across all partitions, for the ${lagLinesMax} groups with the highest lag`,
      recentOfTop: `Last 15 min (top ${lagLinesMax})`,
      finding: 'Finding',
      nothingFound: 'none',
      notChecked: 'not checked yet',
      updated: 'Updated',
      updatedHint: 'When the lag was last read. The visible rows are read first.',
      notRead: 'not yet',
      now: 'now',
      ago: (age: string) => `${age} ago`,
      state: 'State',
      type: 'Type',
      typeHint: 'classic: a member assigns the partitions; consumer: the broker does; share: members share single records',
      protocol: 'Protocol',
      members: 'Members',
      coordinator: 'Coordinator',
      topics: 'Topics',
      lag: 'Lag',
      lagHint: 'Total lag across all partitions',
      worst: 'Worst partition',
      lagInTime: 'Time lag',
      lagInTimeHint: 'Age of the oldest unconsumed record',
      trend: 'Trend',
      catchUp: 'Catches up in',
      catchUpHint: 'At the current rate',
    },
  },

  /** Lag trends. */
  trend: {
    caughtUp: 'caught up',
    steady: 'steady',
    growing: (rate: string) => `growing ${rate}`,
    shrinking: (rate: string) => `shrinking ${rate}`,
    pastEnd: 'past the end',
    noConsumer: 'no members',
    keepingUp: 'keeping up',
    never: 'not at this rate',
    notCommitted: 'no commits',
  },

  /** The header of one group's page. */
  group: {
    views: 'Group views',
    lag: 'Lag',
    members: 'Members',
    rebalances: 'Rebalances',
    offsets: 'Offsets',
    more: 'More',
    memberCount: (count: number) => plural(count, 'member'),
    coordinator: (brokerId: number) => `coordinator ${brokerId}`,
    epoch: (epoch: number) => `epoch ${epoch}`,
    assignor: (name: string) => `assignor ${name}`,
    protocol: (type: string) => `${type} protocol`,
    deleteOffsets: 'Delete offsets of a topic…',
    deleteGroup: 'Delete group…',
    noOffsets: 'This group has no committed offsets.',
  },

  /** For a group with so many partitions that each refresh loads only some of them. */
  abridged: {
    listed: (listedCount: number, totalCount: number, age: string) =>
      `Read ${age} ago. Only the ${formatCount(listedCount)} partitions with the highest lag are listed; the totals cover all ${formatCount(totalCount)}.`,
    whole: (partitions: number, age: string) => `All ${plural(partitions, 'partition')}, read ${age} ago.`,
    unread: 'Not read yet',
    unreadHint: 'The group’s offsets are being read. With tens of thousands of partitions, this can take a few minutes.',
    noMembers: 'The members have not been read yet',
  },

  /** The page that compares the lag of all groups. */
  lagPage: {
    page: 'Lag of all groups',
    title: 'Lag',
    others: (count: number) => `${plural(count, 'more group')} ${count === 1 ? 'needs' : 'need'} attention.`,
    layout: 'Layout',
    layouts: [
      { value: 'together', label: 'Combined' },
      { value: 'apart', label: 'Separate' },
    ],
    units: [
      { value: 'count', label: 'Records' },
      { value: 'time', label: 'Time' },
    ],
    chart: 'Lag of the selected groups',
    chartOf: (group: string) => `Lag of ${group}`,
    unitTexts: { count: 'records', time: 'oldest' },
    total: 'Total',
    totalNote: 'all groups',
    totalNotRebuilt: 'Total is drawn only where it was sampled.',
    unlisted: (count: number) => `${plural(count, 'more group')} on the Groups page`,
    deleted: 'deleted',
    waitingFor: (group: string) => `waiting for ${group}`,
    waitingForInput: 'waiting for input',
    fullScale: 'Show full scale',
    scaleFor: (group: string) => `Scale for ${group}`,
    byFetch: {
      title: 'Consumers without commits: lag by fetch position',
      hint: 'The records that have not been fetched yet. An application may have processed fewer than it has fetched.',
    },
    dragHint: 'Drag over a peak to see what happened.',
    overview: 'Visible range',
    groups: 'Groups in the chart',
    group: 'Group',
    currentLag: 'Current lag',
    show: (group: string) => `Show ${group}`,
  },

  /** The explanation of a range that the user selected in a chart. */
  explanation: {
    label: 'What happened',
    record: 'The record that waited longest',
    nextRecord: 'The group’s next record',
    openRecord: 'Open record',
    messagesAt: (time: string) => `Messages at ${time}`,
  },

  /** The records that a group had not consumed at the moment that the user clicked. */
  waiting: {
    hint: 'Click to open the records that were waiting',
    finding: 'Finding the waiting records…',
    title: (group: string, time: string) => `Records waiting for ${group} at ${time}`,
    none: (group: string, time: string) => `No records were waiting for ${group} at ${time}`,
    notFound: (group: string, time: string) => `Cannot show what was waiting for ${group} at ${time}`,
    choose: 'Several topics had lag. Choose one to open.',
    size: (records: number, partitions: number) => `${plural(records, 'record')} in ${plural(partitions, 'partition')}`,
  },

  pastEnd: {
    hint: 'The committed offset is past the end of the partition. A consumer that starts there follows its auto.offset.reset setting.',
    cell: (partition: string, records: number) => `${partition}: ${formatCount(records)} past the end`,
    banner: (partition: string, records: number) =>
      `The committed offset of ${partition} is ${plural(records, 'record')} past the end of the partition.`,
    others: (count: number) =>
      count === 1 ? 'One more partition is affected.' : `${formatCount(count)} more partitions are affected.`,
    bannerHint:
      'A consumer that starts there follows its auto.offset.reset setting: latest skips the existing records, earliest consumes everything again, none stops with an error. Reset the offsets to choose where it starts.',
  },

  /** The Lag view of one group. */
  lag: {
    records: 'Lag',
    countUnit: 'lag',
    oldest: 'Time lag',
    noTimeLag: 'none',
    noneWaiting: 'no records waiting',
    unknownAge: 'not known yet',
    rates: 'Consumed / produced',
    ratesNote: 'records/s',
    card: 'Lag',
    noSample: (reason: string) => `Lag is not being updated: ${reason}`,
    noHistory: (reason: string) => `Saved history is missing: ${reason}`,
    downsampled: 'This period shows the highest and lowest lag of each interval.',
    sparsePartitions: 'Partitions were stored less often than the total, so their lines can miss peaks.',
    omitted: (listedCount: number, totalCount: number) =>
      `The chart offers the ${formatCount(listedCount)} partitions with the highest lag. The total covers all ${formatCount(totalCount)}.`,
    countChart: 'Lag by partition, in records',
    timeChart: 'Age of the oldest unconsumed record',
    unit: 'Chart unit',
    units: [
      { value: 'count', label: 'Records' },
      { value: 'time', label: 'Time' },
    ],
    total: 'All partitions',
    rateChart: 'Produce and consume rates',
    commits: 'Commits:',
    commitsOf: (group: string) => `Commits of ${group}`,
    pictureTitle: (group: string) => `Lag of ${group}`,
    openRecord: 'Open next record',
    openRecordHint: (partition: string) => `The first record that the group has not committed in ${partition}`,
    stoppedAt: (position: string) => `The oldest waiting record is ${position}. If a consumer crashed, check that record first.`,
    openAt: (position: string) => `Open ${position}`,
    topKeys: 'Show top keys',
    topKeysHint: (partition: string) => `The most frequent keys of the records that are waiting in ${partition}`,
    whatToDo: 'What to do:',
    stuckRecords: 'Records that the group is stuck on',
    otherFindings: 'Other findings',
    showTransactions: 'Show transactions',
    export: 'Export lag history',
    downloadCsv: 'Download CSV',
    downloadJson: 'Download JSON',
    copyCsv: 'Copy as CSV',
    copyJson: 'Copy as JSON',
    copiedCsv: 'Copied the lag history as CSV',
    copiedJson: 'Copied the lag history as JSON',
    none: 'No committed offsets',
    noneHint:
      'Lag is the distance between the committed offset and the end of a partition. It is shown once the group commits an offset.',
    partition: (partition: number) => `Partition ${partition}`,
    oldestLine: 'Time lag',
  },

  partitions: {
    name: 'Group partitions',
    rows: 'Lag table',
    rowOptions: [
      { value: 'partitions', label: 'By partition' },
      { value: 'topics', label: 'By topic' },
    ],
    topicsName: 'Group topics',
    topicNoun: 'topic',
    rowNoun: 'partition',
    none: 'No partitions',
    noneHint: 'The group has no committed offsets, and its members have no partitions assigned.',
    topic: 'Topic',
    partition: 'Partition',
    recent: 'Last 5 min',
    member: 'Member',
    members: 'Members',
    committed: 'Committed',
    startOffset: 'Start offset',
    startOffsetHint: 'The share group’s start offset: all earlier records were accepted or dropped',
    start: 'Start',
    end: 'End',
    lag: 'Lag',
    age: 'Time lag',
    ageHint: 'Age of the next record to consume. A dash means that no record is waiting, or that it could not be read.',
    catchUp: 'Catches up in',
    catchUpHint: 'Based on the last 30 seconds',
  },

  members: {
    name: 'Members',
    rowNoun: 'member',
    clientId: 'Client ID',
    host: 'Host',
    rack: 'Rack',
    instanceId: 'Instance ID',
    instanceIdHint: 'group.instance.id of a static member, which can restart without a rebalance',
    partitions: 'Partitions',
    assigned: 'Assigned',
    memberId: 'Member ID',
    lag(lag: Lag) {
      if (lag.kind === 'unknown') return 'The lag is unknown.'
      return lag.records === 0 ? 'No lag.' : `Lag of ${formatLag(lag, 'sentence')}.`
    },
    seen: 'Last seen',
    seenHint: 'Heartbeats are visible only on the local cluster',
    noneAssigned: 'no partitions',
    // `noneShared` and `noneSharedHint` are for share groups.
    noneShared: 'none yet',
    noneSharedHint: 'No members are connected. The group keeps its start offsets until it is deleted.',
    more: (count: number) => `and ${formatCount(count)} more`,
    unlisted: (count: number, hasListed: boolean) =>
      hasListed ? `and ${plural(count, 'more partition')}` : plural(count, 'partition'),
    moreTopics: (count: number) => `and ${plural(count, 'more topic')}`,
    none: 'No members',
    noneHint: 'No consumer is connected. Committed offsets are kept until offsets.retention.minutes has passed.',
  },

  rebalances: {
    name: 'Rebalances',
    rowNoun: 'rebalance',
    time: 'Time',
    reason: 'What happened',
    members: 'Members',
    moved: 'Moved',
    cause: 'Cause',
    movedHint: 'Partitions with a new owner',
    fromTo: 'From → to',
    duration: 'Duration',
    durationHint:
      'Measured exactly on the local cluster. Other clusters are polled about once a second, so short rebalances have no duration.',
    unknownDuration: 'unknown',
    epoch: 'Epoch',
    state: 'State after',
    joined: 'Joined',
    left: 'Left',
    unassigned: 'unassigned',
    rebuiltRange: 'Rebuild unwatched events for',
    rebuilt: (summary: string) => `${summary} · rebuilt`,
    more: (names: string, count: number) => `${names} and ${formatCount(count)} more`,
    none: 'No rebalances yet',
    noneHint:
      'Joins, leaves and partition moves are recorded while the app is running. For earlier ones, choose a longer time range.',
  },

  offsets: {
    name: 'Committed offsets',
    metadata: 'Metadata',
    metadataHint: 'Text committed with the offset',
    export: 'Export offsets',
    download: 'Download as CSV',
    copy: 'Copy as CSV',
    copied: 'Copied the offsets as CSV',
    none: 'No committed offsets',
    noneHint: 'No member of this group has committed an offset.',
  },

  /** The app's sample application. */
  shop: {
    pause: 'Pause the shop’s consumers',
    resume: 'Resume the shop’s consumers',
    paused: 'The sample shop’s consumers are paused, so you can reset the offsets of this group. New orders keep arriving.',
  },

  deleteGroup: {
    title: 'Delete group',
    about: (group: string) => `The group “${group}” and its committed offsets will be deleted.`,
    done: (group: string) => `Deleted ${group}`,
  },

  deleteOffsets: {
    title: 'Delete offsets of a topic',
    action: 'Delete offsets',
    about: (group: string) => `The group “${group}” will lose its committed offsets for this topic:`,
    topic: 'Topic',
    done: (topic: string) => `Deleted offsets of ${topic}`,
  },
} as const
