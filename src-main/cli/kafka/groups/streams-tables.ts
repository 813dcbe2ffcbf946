// The tables of `streams-groups --describe`, with the columns and widths of Kafka's tool. `missingCell` is the text of a cell without a
// value.
import { committedOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { offsetRanges } from '../../../../broker-core/client/admin/offsets.ts'
import {
  partitionsOfTasks,
  type DescribedStreamsGroup,
  type StreamsTasks,
} from '../../../../broker-core/client/admin/streams-group.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { missingCell, widthOf } from '../../shell/columns.ts'
import { table, type TextColumn } from './group-tables.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'

/** Returns the table that `--offsets`, `--members` or `--state` selects. */
export async function formatStreamsTable(
  client: KafkaClient,
  group: DescribedStreamsGroup,
  view: 'offsets' | 'members' | 'state',
  isVerbose: boolean,
): Promise<string> {
  if (view === 'offsets') return await formatOffsets(client, group, isVerbose)
  if (view === 'members') return formatMembers(group, isVerbose)
  return await formatState(client, group, isVerbose)
}

/** Has a row for each partition of the members' tasks. */
async function formatOffsets(client: KafkaClient, group: DescribedStreamsGroup, isVerbose: boolean): Promise<string> {
  const ranges = await offsetRanges(client, sortPartitions(group.members.flatMap(it => partitionsOfTasks(group, it.assignment))))
  const committed = (await committedOffsets(client, group.groupId)).filter(it => it.offset >= 0)
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([group.groupId]) },
    { title: 'TOPIC', width: widthOf(ranges.map(it => it.topic)) },
    { title: 'PARTITION', width: 10 },
    { title: 'CURRENT-OFFSET', width: 15, isVerboseOnly: true },
    { title: 'LEADER-EPOCH', width: 15, isVerboseOnly: true },
    { title: 'LOG-END-OFFSET', width: 15, isVerboseOnly: true },
    { title: 'OFFSET-LAG' },
  ]
  const rows = ranges.map(({ topic, partition, startOffset, endOffset }) => {
    const { offset, leaderEpoch = -1 } = committed.find(it => it.topic === topic && it.partition === partition) ?? {}
    // Without a committed offset, all records count as lag.
    const lag = endOffset - (offset ?? startOffset)
    return [group.groupId, topic, partition, offset ?? missingCell, leaderEpoch < 0 ? missingCell : leaderEpoch, endOffset, lag]
  })
  return table(columns, rows, isVerbose)
}

function formatMembers(group: DescribedStreamsGroup, isVerbose: boolean): string {
  const { groupId, members, assignmentEpoch, topology } = group
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([groupId]) },
    { title: 'TARGET-ASSIGNMENT-EPOCH', width: 25, isVerboseOnly: true },
    // Kafka's tool prints no space after this column.
    { title: 'TOPOLOGY-EPOCH', width: 14, isVerboseOnly: true },
    { title: 'MEMBER', width: widthOf(members.map(it => it.memberId)) },
    { title: 'MEMBER-PROTOCOL', width: 15, isVerboseOnly: true },
    { title: 'MEMBER-EPOCH', width: 15, isVerboseOnly: true },
    { title: 'PROCESS', width: widthOf(members.map(it => it.processId)) },
    { title: 'CLIENT-ID', width: widthOf(members.map(it => it.clientId)) },
    { title: 'ASSIGNMENTS' },
  ]
  const rows = members.map(it => [
    groupId,
    assignmentEpoch,
    topology?.epoch ?? missingCell,
    it.memberId,
    it.isClassic ? 'classic' : 'streams',
    it.memberEpoch,
    it.processId,
    it.clientId,
    formatTasks('', it.assignment) + (isVerbose ? formatTasks('TARGET-', it.targetAssignment) : ''),
  ])
  return table(columns, rows, isVerbose)
}

/** Returns, for example, `ACTIVE: 0:[0,1]; STANDBY: 0:[2]; `. */
const formatTasks = (prefix: string, { activeTasks, standbyTasks, warmupTasks }: StreamsTasks): string =>
  Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .map(([kind, tasks]) => `${prefix}${kind}: ${tasks.map(it => `${it.subtopologyId}:[${it.partitions.join()}]; `).join('')}`)
    .join('')

async function formatState(client: KafkaClient, group: DescribedStreamsGroup, isVerbose: boolean): Promise<string> {
  const { groupId, groupState, groupEpoch, assignmentEpoch, members } = group
  const node = client.cluster().brokers.get(await client.coordinator('group', groupId))
  const coordinator = `${node?.host}:${node?.port} (${node?.nodeId})`
  const columns: readonly TextColumn[] = [
    { title: 'GROUP', width: widthOf([groupId]) },
    { title: 'COORDINATOR (ID)', width: widthOf([coordinator], 25) },
    { title: 'STATE', width: 25 },
    { title: 'GROUP-EPOCH', width: 15, isVerboseOnly: true },
    { title: 'TARGET-ASSIGNMENT-EPOCH', width: 25, isVerboseOnly: true },
    { title: '#MEMBERS' },
  ]
  return table(columns, [[groupId, coordinator, groupState, groupEpoch, assignmentEpoch, members.length]], isVerbose)
}
