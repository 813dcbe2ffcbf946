// The equivalent of `kafka-share-groups.sh`, with the same options and output. `given` holds the parsed command-line options.
import { describeGroup, type GroupDetails } from '../../../../broker-core/client/admin/describe-group.ts'
import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import { alterShareOffsets, deleteShareOffsets, shareOffsets } from '../../../../broker-core/client/admin/share-offsets.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { expectShareGroups } from '../../../../broker-core/client/share/share-membership.ts'
import { missingCell, widthOf } from '../../shell/columns.ts'
import { defineCommand, type CommandContext, chosenAction } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import {
  type TextColumn,
  deleteGroupsOfType,
  selectView,
  groupOptions,
  selectGroupsOfType,
  printGroups,
  table,
} from './group-tables.ts'
import { fetchGroupState, readOffsetsFromFile, formatNewOffsets, parsePartitions, planOffsets } from './groups-reset.ts'
import { flag, repeatableOption } from '../../shell/options.ts'
import { resetOptions, resetTarget, type ResetTarget } from './reset-target.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'

// Share groups have the same reset targets as consumer groups, except for these two.
const { 'shift-by': _shift, 'by-duration': _duration, ...targetOptions } = resetOptions

const options = {
  ...groupOptions,
  delete: flag('delete groups without members'),
  'reset-offsets': flag('set the start offsets of a group without members'),
  'delete-offsets': flag('delete the offsets of topics'),
  topic: repeatableOption('TOPIC:0,1', 'with --reset-offsets and --delete-offsets: a topic, or some of its partitions'),
  'all-topics': flag('all topics for which the group has offsets'),
  ...targetOptions,
  'to-current': flag("to the group's current start offset"),
  execute: flag('set the new offsets'),
}

type Context = CommandContext<typeof options>

const actions = {
  list: (context: Context) => printGroups('share', context),
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
}

export const shareGroups = defineCommand({
  summary: 'Lists and describes share groups, and resets or deletes their offsets.',
  options,
  examples: ['--describe --group workers'],
  async run(context) {
    const { given } = context
    const action = chosenAction(actions, given, '--list, --describe, --delete, --reset-offsets, --delete-offsets.')
    const allowsAllGroups = !action.endsWith('offsets')
    const hasSelectedGroups = given.group.length > 0 || (allowsAllGroups && given['all-groups'])
    if (action !== 'list' && !hasSelectedGroups)
      throw new UsageFailure(`Option [${action}] takes one of these options: ${allowsAllGroups ? '[all-groups], ' : ''}[group]`)
    await actions[action](context)
  },
})

/** Connects with the metadata of all topics. Throws if the cluster does not support share groups. */
async function connectForShareGroups({ connect }: Context): Promise<KafkaClient> {
  const client = await connect({ topics: null })
  await expectShareGroups(client)
  return client
}

async function describe(context: Context): Promise<void> {
  const { given, io } = context
  const view = selectView(given)
  const client = await connectForShareGroups(context)
  for (const groupId of await selectGroupsOfType(client, 'share', given)) {
    const group = await describeGroup(client, groupId)
    if (group.type !== 'share') throw new CommandFailure(`Group ${groupId} is not a share group.`)
    if (given.json) await io.write(`${JSON.stringify({ ...group, offsets: await shareOffsets(client, groupId) }, null, 2)}\n`)
    else if (view === 'offsets') await io.write(await formatOffsets(client, groupId, given.verbose))
    else {
      if (group.state === 'Empty') io.printError(`Share group '${groupId}' has no active members.`)
      await io.write(given.members ? formatMembers(group, given.verbose) : formatState(client, group, given.verbose))
    }
  }
}

async function formatOffsets(client: KafkaClient, groupId: string, isVerbose: boolean): Promise<string> {
  const offsets = sortPartitions(await shareOffsets(client, groupId))
  if (offsets.length === 0) return `\nShare group '${groupId}' has no offset information.\n`
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([groupId]) },
    { title: 'TOPIC', width: widthOf(offsets.map(it => it.topic)) },
    { title: 'PARTITION', width: 10 },
    { title: 'LEADER-EPOCH', width: 13, isVerboseOnly: true },
    { title: 'START-OFFSET', width: 13 },
    { title: 'LAG' },
  ]
  const rows = offsets.map(({ topic, partition, leaderEpoch, startOffset, lag }) => [
    groupId,
    topic,
    partition,
    // A negative number is unknown. Without a start offset, none of the three is shown.
    ...[leaderEpoch, startOffset, lag].map(number => (number < 0 || startOffset < 0 ? missingCell : number)),
  ])
  return `\n${table(columns, rows, isVerbose)}`
}

function formatState(client: KafkaClient, group: GroupDetails, isVerbose: boolean): string {
  const node = client.cluster().brokers.get(group.coordinatorId)
  const coordinator = `${node?.host}:${node?.port}  (${group.coordinatorId})`
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([group.groupId]) },
    { title: 'COORDINATOR (ID)', width: widthOf([coordinator], 25) },
    { title: 'STATE', width: 15 },
    { title: 'GROUP-EPOCH', width: 12, isVerboseOnly: true },
    { title: 'ASSIGNMENT-EPOCH', width: 17, isVerboseOnly: true },
    { title: '#MEMBERS' },
  ]
  const { groupId, state, groupEpoch, assignmentEpoch, members } = group
  return `\n${table(columns, [[groupId, coordinator, state, groupEpoch, assignmentEpoch, members.length]], isVerbose)}`
}

function formatMembers({ groupId, members }: GroupDetails, isVerbose: boolean): string {
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([groupId]) },
    { title: 'CONSUMER-ID', width: widthOf(members.map(it => it.memberId)) },
    { title: 'HOST', width: widthOf(members.map(it => it.host)) },
    { title: 'CLIENT-ID', width: widthOf(members.map(it => it.clientId)) },
    { title: '#PARTITIONS', width: 12 },
    { title: 'MEMBER-EPOCH', width: 13, isVerboseOnly: true },
    { title: 'ASSIGNMENT' },
  ]
  const rows = members
    .toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .map(({ memberId, host, clientId, assignment, memberEpoch }) => {
      const topics = groupByTopic(sortPartitions(assignment)).map(
        ([topic, partitions]) => `${topic}:${partitions.map(it => it.partition).join()}`,
      )
      return [groupId, memberId, host, clientId, assignment.length, memberEpoch, topics.join(';')]
    })
  return rows.length === 0 ? '' : `\n${table(columns, rows, isVerbose)}`
}

async function deleteGroups(context: Context): Promise<void> {
  const client = await connectForShareGroups(context)
  await deleteGroupsOfType(client, 'share', await selectGroupsOfType(client, 'share', context.given), context.io)
}

async function resetOffsets(context: Context): Promise<void> {
  const { given, io } = context
  const [group = ''] = given.group
  // Exactly one of the two flags is required.
  if (given.execute === given['dry-run'])
    throw new UsageFailure('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  if (given.topic.length === 0 && !given['all-topics'] && given['from-file'] === undefined)
    throw new UsageFailure('Option [reset-offsets] takes one of these options: [all-topics], [topic]')
  const target = resetTarget(given, Date.now())
  const client = await connectForShareGroups(context)
  if (!['Empty', 'Dead'].includes(await fetchGroupState(client, group)))
    throw new CommandFailure(`Share group '${group}' is not empty.`)
  const planned = await planNewOffsets(client, group, target, context)
  if (given.execute) await alterShareOffsets(client, group, planned)
  await io.write(formatNewOffsets(planned, { groups: [group] }, given))
}

async function planNewOffsets(client: KafkaClient, group: string, target: ResetTarget, { given, io }: Context) {
  if (target.kind === 'file') return readOffsetsFromFile(client, { group, groups: [group], path: target.path }, io)
  // The current start offsets tell which partitions `--all-topics` covers, and they are the targets of `--to-current`.
  const needsStartOffsets = given.topic.length === 0 || target.kind === 'current'
  const startOffsets = needsStartOffsets ? await shareOffsets(client, group) : []
  // `planOffsets` also serves consumer groups, so it takes the start offsets as committed offsets.
  const committed = startOffsets.flatMap(it => (it.startOffset < 0 ? [] : [{ ...it, offset: it.startOffset }]))
  const topicPartitions = given.topic.length > 0 ? parsePartitions(client, given.topic) : startOffsets
  return planOffsets(client, { group, topicPartitions: sortPartitions(topicPartitions), target, committed })
}

async function deleteOffsets(context: Context): Promise<void> {
  const { given, io } = context
  if (given.topic.length === 0) throw new UsageFailure('Option [delete-offsets] takes the following options: [group], [topic]')
  const outcomes = await deleteShareOffsets(await connectForShareGroups(context), given.group[0] ?? '', given.topic)
  const rows = outcomes
    .toSorted((a, b) => (a.topic < b.topic ? -1 : 1))
    .map(it => [it.topic, it.error === 'NONE' ? 'Successful' : `Error: ${it.message}`])
  const columns: readonly TextColumn[] = [
    { title: 'TOPIC', width: widthOf(given.topic) },
    { title: 'STATUS', width: 0 },
  ]
  const isVerbose = false
  await io.write(`\n${table(columns, rows, isVerbose)}`)
}
