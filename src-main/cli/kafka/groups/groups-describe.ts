import type { GroupDescription } from '../../../../broker-core/client/admin/describe-group.ts'
import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { missing, row, widthOf } from '../../shell/columns.ts'
import { listConsumerGroups, selectGroups, type GroupsContext } from './consumer-groups.ts'
import { describeGroupsInBatches, type GroupOffset, readGroupOffsets } from './read-groups.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'

/** `consumer-groups --describe`: prints a table for each group. */
export async function printGroupDescriptions(context: GroupsContext): Promise<void> {
  const { given, io } = context
  // `--state` takes an optional value, so it is an empty string if it is given alone.
  const selectedViews = [given.offsets, given.members, given.state !== undefined].filter(Boolean)
  if (selectedViews.length > 1)
    throw new UsageFailure('Option [describe] takes at most one of these options: [members], [offsets], [state]')
  if (given.state !== undefined && given.state !== '')
    throw new UsageFailure('Option [describe] does not take a value for [state]')
  const client = await context.connect()
  const jsonGroups: unknown[] = []
  const groups = given['all-groups'] ? await listConsumerGroups(client) : await selectGroups(client, context)
  const needsOffsets = !given.members && given.state === undefined
  for await (const batch of describeGroupsInBatches(client, groups)) {
    const results = needsOffsets
      ? await readGroupOffsets(client, batch)
      : batch.map(it => ('error' in it ? it : { group: it, offsets: [] }))
    for (const result of results) {
      if ('error' in result) throw result.error
      const { group, offsets } = result
      if (group.state !== 'Stable' && !given.json) printState(group, context)
      if (given.json) jsonGroups.push({ ...group, offsets })
      else if (group.state !== 'Dead') await io.write(`\n${formatTable(group, offsets, client, given)}`)
    }
  }
  if (given.json) await io.write(`${JSON.stringify(jsonGroups, null, 2)}\n`)
}

function printState({ groupId, state }: GroupDescription, { io }: GroupsContext): void {
  if (state === 'Empty') io.printError(`Consumer group '${groupId}' has no active members.`)
  else if (state === 'Dead') io.printError(`Error: Consumer group '${groupId}' does not exist.`)
  else io.printError(`Warning: Consumer group '${groupId}' is rebalancing.`)
}

function formatTable(
  group: GroupDescription,
  offsets: readonly GroupOffset[],
  client: KafkaClient,
  given: GroupsContext['given'],
): string {
  if (given.members) return formatMembersTable(group, given.verbose)
  if (given.state !== undefined) return formatStateTable(group, client, given.verbose)
  return formatOffsetsTable(group, offsets, given.verbose)
}

const formatCell = (value: string | number | null): string => (value === null || value === '' ? missing : String(value))

// In the tables below, the numbers in `widths` are the column widths of Kafka's own tool, and `missing` is its placeholder for no value.

function formatOffsetsTable({ groupId, members }: GroupDescription, offsets: readonly GroupOffset[], isVerbose: boolean): string {
  const memberIds = members.map(it => it.memberId)
  const widths = [widthOf([groupId]), widthOf(offsets.map(it => it.topic)), 10, ...(isVerbose ? [15] : []), 15, 15, 15]
  widths.push(widthOf(memberIds), widthOf(members.map(it => it.host)))
  const epochHeader = isVerbose ? ['LEADER-EPOCH'] : []
  const headers = [
    'GROUP',
    'TOPIC',
    'PARTITION',
    ...epochHeader,
    'CURRENT-OFFSET',
    'LOG-END-OFFSET',
    'LAG',
    'CONSUMER-ID',
    'HOST',
    'CLIENT-ID',
  ]
  const rows = offsets.map(it => [
    groupId,
    it.topic,
    it.partition,
    ...(isVerbose ? [formatCell(it.leaderEpoch)] : []),
    formatCell(it.committed),
    formatCell(it.end),
    formatCell(it.lag),
    it.member?.memberId ?? missing,
    it.member?.host ?? missing,
    it.member?.clientId ?? missing,
  ])
  const idleMembers = members.filter(it => it.assignment.length === 0)
  // A member without partitions has no values in the columns from TOPIC to LAG.
  const partitionColumnCount = isVerbose ? 6 : 5
  const idleRows = idleMembers.map(it => [
    groupId,
    ...Array.from({ length: partitionColumnCount }, () => missing),
    it.memberId,
    it.host,
    it.clientId,
  ])
  return [headers, ...rows, ...idleRows].map(cells => row(cells, widths)).join('')
}

export function formatMembersTable({ groupId, members, type, assignmentEpoch }: GroupDescription, isVerbose: boolean): string {
  const widths = [
    widthOf([groupId]),
    widthOf(members.map(it => it.memberId)),
    widthOf(members.map(it => it.host)),
    widthOf(members.map(it => it.clientId)),
    15,
  ]
  const formatEpoch = (epoch: number) => (type === 'classic' ? missing : String(epoch))
  const verboseHeaders = isVerbose ? ['CURRENT-EPOCH', 'CURRENT-ASSIGNMENT', 'TARGET-EPOCH', 'TARGET-ASSIGNMENT'] : []
  const headers = ['GROUP', 'CONSUMER-ID', 'HOST', 'CLIENT-ID', '#PARTITIONS', ...verboseHeaders]
  const rows = members.map(it => [
    groupId,
    it.memberId,
    it.host,
    it.clientId,
    it.assignment.length,
    ...(isVerbose
      ? [
          formatEpoch(it.memberEpoch),
          formatAssignment(it.assignment),
          formatEpoch(assignmentEpoch),
          formatAssignment(it.targetAssignment),
        ]
      : []),
  ])
  const verboseWidths = [15, 20, 15, 20]
  const allWidths = [...widths, ...verboseWidths]
  return [headers, ...rows].map(cells => row(cells, allWidths)).join('')
}

/** Returns, for example, `orders:0,1;payments:2`. */
function formatAssignment(assignment: readonly TopicPartition[] | null): string {
  const topics = groupByTopic(sortPartitions(assignment ?? []))
  return topics.length === 0
    ? missing
    : topics.map(([topic, partitions]) => `${topic}:${partitions.map(it => it.partition).join(',')}`).join(';')
}

function formatStateTable(group: GroupDescription, client: KafkaClient, isVerbose: boolean): string {
  const node = client.cluster().brokers.get(group.coordinatorId)
  const coordinator = node === undefined ? missing : `${node.host}:${node.port}  (${node.nodeId})`
  const formatEpoch = (value: number) => (value < 0 ? missing : value)
  const widths = [widthOf([group.groupId]), 25, 20, 20, ...(isVerbose ? [15, 25] : [])]
  const verboseHeaders = isVerbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []
  const verboseCells = isVerbose ? [formatEpoch(group.groupEpoch), formatEpoch(group.assignmentEpoch)] : []
  return (
    row(['GROUP', 'COORDINATOR (ID)', 'ASSIGNMENT-STRATEGY', 'STATE', ...verboseHeaders, '#MEMBERS'], widths) +
    row([group.groupId, coordinator, formatCell(group.assignor), group.state, ...verboseCells, group.members.length], widths)
  )
}
