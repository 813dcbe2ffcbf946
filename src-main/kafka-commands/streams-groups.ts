import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import {
  partitionsOfTasks,
  type StreamsGroup,
  streamsGroupOf,
  type StreamsTasks,
} from '../../broker-core/client/admin/streams-group.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { missing, widthOf } from './columns.ts'
import { command } from './command.ts'
import { CommandFailure, UsageFailure } from './failure.ts'
import { type TextColumn, describedPart, groupOptions, namedGroups, printGroups, table } from './group-tables.ts'
import { inOrder } from './groups-reset.ts'

export const streamsGroups = command({
  summary: 'Lists and describes streams groups.',
  options: groupOptions,
  example: '--describe --group shop --members',
  errorPrefix: 'Error: Executing streams group command failed due to ',
  removedOptions: {
    'reset-offsets': 'is not here: streams-application-reset sets offsets and deletes internal topics',
    'delete-offsets': 'is not here: consumer-groups --delete-offsets works for streams groups too',
    delete: 'is not here: consumer-groups --delete works for streams groups too',
  },
  async run(context) {
    const { given, io } = context
    if (given.list === given.describe) throw new UsageFailure('Command must include exactly one action: --list, --describe')
    if (given.list) return printGroups('streams', context)
    const part = describedPart(given)
    const client = await context.connect()
    for (const groupId of await namedGroups(client, 'streams', given)) {
      const group = await described(client, groupId)
      if (group.members.length === 0) io.complain(`Streams group '${groupId}' has no active members.`)
      if (given.json) await io.write(`${JSON.stringify(group, null, 2)}\n`)
      else if (part === 'state' || group.members.length > 0) await io.write(await tables[part](client, group, given.verbose))
    }
  },
})

const described = (client: KafkaClient, groupId: string): Promise<StreamsGroup> =>
  client
    .retry(() => streamsGroupOf(client, groupId))
    .catch((error: unknown) => {
      if (!(error instanceof KafkaClientError) || error.code !== 'UNSUPPORTED_VERSION') throw error
      throw new CommandFailure('This cluster has no streams groups. consumer-groups shows its Kafka Streams programs.')
    })

const tables = { offsets: offsetsTable, members: membersTable, state: stateTable }

async function offsetsTable(client: KafkaClient, group: StreamsGroup, isVerbose: boolean): Promise<string> {
  const ranges = await offsetRanges(client, inOrder(group.members.flatMap(it => partitionsOfTasks(group, it.assignment))))
  const committed = (await committedOffsets(client, group.groupId)).filter(it => it.offset >= 0)
  const columns: readonly TextColumn[] = [
    ['GROUP', widthOf([group.groupId])],
    ['TOPIC', widthOf(ranges.map(it => it.topic))],
    ['PARTITION', 10],
    ...['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'].map((name): TextColumn => [name, 15, 'verbose']),
    ['OFFSET-LAG', 0],
  ]
  const rows = ranges.map(({ topic, partition, startOffset, endOffset }) => {
    const { offset, leaderEpoch = -1 } = committed.find(it => it.topic === topic && it.partition === partition) ?? {}
    const lag = endOffset - (offset ?? startOffset)
    return [group.groupId, topic, partition, offset ?? missing, leaderEpoch < 0 ? missing : leaderEpoch, endOffset, lag]
  })
  return table(columns, rows, isVerbose)
}

function membersTable(_: KafkaClient, group: StreamsGroup, isVerbose: boolean): string {
  const { groupId, members, assignmentEpoch, topology } = group
  const columns: readonly TextColumn[] = [
    ['GROUP', widthOf([groupId])],
    ['TARGET-ASSIGNMENT-EPOCH', 25, 'verbose'],
    // Kafka's tool has no space behind this column.
    ['TOPOLOGY-EPOCH', 14, 'verbose'],
    ['MEMBER', widthOf(members.map(it => it.memberId))],
    ['MEMBER-PROTOCOL', 15, 'verbose'],
    ['MEMBER-EPOCH', 15, 'verbose'],
    ['PROCESS', widthOf(members.map(it => it.processId))],
    ['CLIENT-ID', widthOf(members.map(it => it.clientId))],
    ['ASSIGNMENTS', 0],
  ]
  const rows = members.map(it => [
    ...[groupId, assignmentEpoch, topology?.epoch ?? missing, it.memberId, it.isClassic ? 'classic' : 'streams'],
    ...[it.memberEpoch, it.processId, it.clientId],
    tasksText('', it.assignment) + (isVerbose ? tasksText('TARGET-', it.targetAssignment) : ''),
  ])
  return table(columns, rows, isVerbose)
}

const tasksText = (prefix: string, { activeTasks, standbyTasks, warmupTasks }: StreamsTasks): string =>
  Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .map(([kind, tasks]) => `${prefix}${kind}: ${tasks.map(it => `${it.subtopologyId}:[${it.partitions.join()}]; `).join('')}`)
    .join('')

async function stateTable(client: KafkaClient, group: StreamsGroup, isVerbose: boolean): Promise<string> {
  const { groupId, groupState, groupEpoch, assignmentEpoch, members } = group
  const node = client.cluster().brokers.get(await client.coordinator('group', groupId))
  const coordinator = `${node?.host}:${node?.port} (${node?.nodeId})`
  const columns: readonly TextColumn[] = [
    ['GROUP', widthOf([groupId])],
    ['COORDINATOR (ID)', widthOf([coordinator], 25)],
    ['STATE', 25],
    ['GROUP-EPOCH', 15, 'verbose'],
    ['TARGET-ASSIGNMENT-EPOCH', 25, 'verbose'],
    ['#MEMBERS', 0],
  ]
  return table(columns, [[groupId, coordinator, groupState, groupEpoch, assignmentEpoch, members.length]], isVerbose)
}
