// `kafka-streams-groups.sh`, for Kafka Streams applications on the streams protocol (KIP-1071). Its messages are those of Kafka's tool.
// `given` has the values of the options. *Internal topics* are the repartition and changelog topics that Kafka Streams creates.
import { type DescribedStreamsGroup, streamsGroupOf } from '../../../../broker-core/client/admin/streams-group.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { descriptionStatus } from '../../../../broker-core/kafka/protocol/streams-group-parts.ts'
import { defineCommand, type CommandContext, chosenAction, withAllTopics } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import {
  deleteGroupsOfType,
  selectView,
  groupOptions,
  listGroupsOfType,
  selectGroupsOfType,
  printGroups,
  quoted,
} from './group-tables.ts'
import { deleteOffsetsAndPrint, partitionsWithOffsets, parsePartitions, resetGroups } from './groups-reset.ts'
import { flag, repeatableOption } from '../../shell/options.ts'
import { resetOptions, resetTarget } from './reset-target.ts'
import { formatStreamsTable } from './streams-tables.ts'
import { deleteStreamsInternalTopics, fetchCommittedInputPartitions, listStreamsInternalTopics } from './streams-topics.ts'
import { fetchInferredTopology } from '../../../admin/groups/topology/fetch-topology.ts'
import { formatInferredTopology, formatTopology } from './topology-text.ts'

const options = {
  ...groupOptions,
  topology: flag('with --describe: the sources, processors, stores and sinks of the application'),
  delete: flag('delete groups without members'),
  'reset-offsets': flag('plan new offsets, and with --execute commit them; the group must have no members'),
  'delete-offsets': flag('delete the committed offsets of input topics'),
  'input-topic': repeatableOption(
    'TOPIC:0,1',
    'with --reset-offsets and --delete-offsets: an input topic, or some of its partitions',
  ),
  'all-input-topics': flag('all input topics for which the group has committed offsets'),
  ...resetOptions,
  'delete-internal-topic': repeatableOption(
    'TOPIC',
    'with --reset-offsets --execute: also delete this internal topic of the group',
  ),
  'delete-all-internal-topics': flag('with --delete, or --reset-offsets --execute: also delete all its internal topics'),
}

type StreamsContext = CommandContext<typeof options>

const actions = {
  list: (context: StreamsContext) => printGroups('streams', context),
  describe,
  delete: deleteStreamsGroups,
  'reset-offsets': resetStreamsOffsets,
  'delete-offsets': deleteStreamsOffsets,
}

export const streamsGroups = defineCommand({
  summary: 'Lists, describes and deletes streams groups, and resets or deletes their offsets.',
  options,
  examples: ['--describe --group shop --members'],
  errorPrefix: 'Error: Executing streams group command failed due to ',
  async run(context) {
    const action = chosenAction(actions, context.given, '--list, --describe, --delete, --reset-offsets, or --delete-offsets.')
    if (context.given.topology && action !== 'describe') throw new UsageFailure('Option [topology] needs [describe]')
    await actions[action](context)
  },
})

const describeStreamsGroup = (
  client: KafkaClient,
  groupId: string,
  { includeTopologyDescription = false } = {},
): Promise<DescribedStreamsGroup> =>
  client
    .retry(() => streamsGroupOf(client, groupId, { includeTopologyDescription }))
    .catch((error: unknown) => {
      if (!(error instanceof KafkaClientError) || error.code !== 'UNSUPPORTED_VERSION') throw error
      throw new CommandFailure(
        'Streams groups need Kafka 4.2 or later, with streams.version 1. consumer-groups shows Kafka Streams applications on the classic protocol.',
      )
    })

function requireGroups({ given }: StreamsContext, action: string): void {
  if (given.group.length === 0 && !given['all-groups'])
    throw new UsageFailure(`Option [${action}] takes one of these options: [all-groups], [group]`)
}

async function resetStreamsOffsets(context: StreamsContext): Promise<void> {
  const { given } = context
  validateResetOptions(context)
  const target = resetTarget(given, Date.now())
  const client = await context.connect(withAllTopics)
  const groups = await selectGroupsOfType(client, 'streams', given)
  // The topics to delete are selected first, so that a wrong topic name fails the command before any offset has changed.
  const topicsToDeleteByGroup = new Map<string, readonly string[]>()
  for (const groupId of groups) {
    const group = await describeStreamsGroup(client, groupId)
    topicsToDeleteByGroup.set(groupId, selectTopicsToDelete(group, context))
  }
  const partitionsOf = (groupId: string) => selectPartitionsToReset(client, groupId, context)
  const groupsWithNewOffsets = await resetGroups(client, { groups, partitionsOf, namesWidth: 30 }, target, context)
  for (const groupId of groupsWithNewOffsets) await deleteStreamsInternalTopics(client, topicsToDeleteByGroup.get(groupId) ?? [])
}

function validateResetOptions(context: StreamsContext): void {
  const { given } = context
  if (given.execute && given['dry-run'])
    throw new UsageFailure('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  if (!given.execute && !given['dry-run'])
    throw new UsageFailure('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  requireGroups(context, 'reset-offsets')
  if (!given.execute && (given['delete-all-internal-topics'] || given['delete-internal-topic'].length > 0))
    throw new UsageFailure('Internal topics are deleted only with [execute]')
  if (given['from-file'] === undefined && given['input-topic'].length === 0 && !given['all-input-topics'])
    throw new UsageFailure('One of the reset scopes should be defined: --all-input-topics, --input-topic.')
}

function selectTopicsToDelete(group: DescribedStreamsGroup, { given }: StreamsContext): readonly string[] {
  const internalTopics = listStreamsInternalTopics(group)
  if (given['delete-all-internal-topics']) return internalTopics
  const unknownTopic = given['delete-internal-topic'].find(name => !internalTopics.includes(name))
  if (unknownTopic === undefined) return given['delete-internal-topic']
  throw new CommandFailure(
    `${unknownTopic} is not an internal topic of the group '${group.groupId}'. It has: ${internalTopics.join(', ') || 'none'}`,
  )
}

/** If the group has no committed offset in one of the requested partitions, this prints an error, and nothing of the group is reset. */
async function selectPartitionsToReset(
  client: KafkaClient,
  groupId: string,
  { given, io }: StreamsContext,
): Promise<readonly TopicPartition[]> {
  if (given['all-input-topics']) return fetchCommittedInputPartitions(client, await describeStreamsGroup(client, groupId))
  const requestedPartitions = parsePartitions(client, given['input-topic'])
  const committedPartitions = await partitionsWithOffsets(client, groupId)
  const hasCommit = ({ topic, partition }: TopicPartition) =>
    committedPartitions.some(it => it.topic === topic && it.partition === partition)
  if (requestedPartitions.every(hasCommit)) return requestedPartitions
  io.printError(`Error: One or more topics are not part of the group '${groupId}'.`)
  return []
}

async function deleteStreamsOffsets(context: StreamsContext): Promise<void> {
  const { given } = context
  if (given.group.length !== 1 || (given['input-topic'].length === 0 && !given['all-input-topics']))
    throw new UsageFailure('Option [delete-offsets] takes one [group], and [input-topic] or [all-input-topics]')
  const client = await context.connect(withAllTopics)
  const partitionsOf = async (groupId: string) => {
    // The group is described even with `--input-topic`, because that rejects a group of another type.
    const group = await describeStreamsGroup(client, groupId)
    return given['all-input-topics']
      ? fetchCommittedInputPartitions(client, group)
      : parsePartitions(client, given['input-topic'])
  }
  await deleteOffsetsAndPrint(client, { groups: given.group, partitionsOf }, context)
}

async function deleteStreamsGroups(context: StreamsContext): Promise<void> {
  const { given, io } = context
  requireGroups(context, 'delete')
  if (given['delete-internal-topic'].length > 0 || given['input-topic'].length > 0 || given['all-input-topics'])
    throw new UsageFailure('Option [delete] takes no topics, except with [delete-all-internal-topics]')
  const client = await context.connect()
  const requestedGroups = await selectGroupsOfType(client, 'streams', given)
  // The topology names the internal topics, and is deleted with the group. So the groups are described first.
  const descriptions = given['delete-all-internal-topics'] ? await describeExistingGroups(client, requestedGroups) : []
  const deletedGroupIds = await deleteGroupsOfType(client, 'streams', requestedGroups, io)
  const groupsWithTopicsToDelete = descriptions.filter(
    it => deletedGroupIds.includes(it.groupId) && listStreamsInternalTopics(it).length > 0,
  )
  await deleteStreamsInternalTopics(client, groupsWithTopicsToDelete.flatMap(listStreamsInternalTopics))
  if (groupsWithTopicsToDelete.length > 0)
    await io.write(
      `Deletion of associated internal topics of the streams groups (${quoted(groupsWithTopicsToDelete.map(it => it.groupId))}) was successful.\n`,
    )
}

async function describeExistingGroups(client: KafkaClient, groupIds: readonly string[]): Promise<DescribedStreamsGroup[]> {
  const existingGroups = (await listGroupsOfType(client, 'streams')).filter(it => groupIds.includes(it.groupId))
  return await Promise.all(existingGroups.map(it => describeStreamsGroup(client, it.groupId)))
}

async function describe(context: StreamsContext): Promise<void> {
  const { given, io } = context
  if (given.topology) return describeTopologies(context)
  const view = selectView(given)
  const client = await context.connect()
  for (const groupId of await selectGroupsOfType(client, 'streams', given)) {
    const group = await describeStreamsGroup(client, groupId)
    if (group.members.length === 0) io.printError(`Streams group '${groupId}' has no active members.`)
    // Without members, the tables of members and offsets would be empty.
    const hasTable = view === 'state' || group.members.length > 0
    if (given.json) await io.write(`${JSON.stringify(group, null, 2)}\n`)
    else if (hasTable) await io.write(await formatStreamsTable(client, group, view, given.verbose))
  }
}

/** `--describe --topology`. Groups without a topology description are reported at the end, so that the others are still printed. */
async function describeTopologies(context: StreamsContext): Promise<void> {
  const { given, io } = context
  // `selectView` also returns `offsets` if no option selects a view.
  const hasViewOption = selectView(given) !== 'offsets' || given.offsets
  if (hasViewOption)
    throw new UsageFailure('Option [describe] takes at most one of these options: [members], [offsets], [state], [topology]')
  const client = await context.connect()
  const failures: string[] = []
  for (const groupId of await selectGroupsOfType(client, 'streams', given)) {
    const source = await fetchTopologySource(client, groupId, context)
    if (source.protocol === 'classic') await printClassicTopology(groupId, source.topology, io)
    else if (source.group.topologyDescription === null) failures.push(explainMissingTopology(source.group))
    else
      await io.write(given.json ? `${JSON.stringify(source.group, null, 2)}\n` : formatTopology(source.group.topologyDescription))
  }
  if (failures.length > 0) throw new CommandFailure(failures.join('\n'))
}

type ClassicTopology = Parameters<typeof formatInferredTopology>[0]

type TopologySource =
  | { readonly protocol: 'streams'; readonly group: DescribedStreamsGroup }
  | { readonly protocol: 'classic'; readonly topology: ClassicTopology }

async function fetchTopologySource(client: KafkaClient, groupId: string, { given, io }: StreamsContext): Promise<TopologySource> {
  try {
    return { protocol: 'streams', group: await describeStreamsGroup(client, groupId, { includeTopologyDescription: true }) }
  } catch (error) {
    // An application on the classic protocol is not a streams group, but its topology can be inferred. That has no JSON format.
    if (given.json) throw error
    const topology = await fetchInferredTopology(client, groupId, io.signal).catch(() => undefined)
    if (topology === undefined) throw error
    return { protocol: 'classic', topology }
  }
}

async function printClassicTopology(groupId: string, topology: ClassicTopology, io: StreamsContext['io']): Promise<void> {
  io.printError(
    `Group '${groupId}' uses the classic protocol, so its topology is inferred. The Topology tab can also show its outputs.`,
  )
  await io.write(formatInferredTopology(topology))
}

const explainMissingTopology = ({ groupId, topologyDescriptionStatus }: DescribedStreamsGroup): string =>
  topologyDescriptionStatus === descriptionStatus.error
    ? `The broker could not read the topology description of streams group '${groupId}'.`
    : `Streams group '${groupId}' has no topology description. That needs Kafka Streams 4.4 or later, and a plug-in on the brokers of Apache Kafka.`
