// `consumer-groups --reset-offsets` and `--delete-offsets`. The tools for share groups and streams groups reuse parts of both.
// A reset plans the new offsets of each inactive group, commits them if `--execute` is given, and prints them.
// `given` holds the options from the command line, and a reset's `target` says where to move: to the earliest offset, a time, and so on.
import { describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { alterGroupOffsets, committedOffsets, deleteGroupOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { decodeText } from '../../../shared/text/decode-text.ts'
import type { ResetRow } from '../../../contract/views/resets.ts'
import { type ResetPartition, fetchResetPartitions, planResetRow } from '../../../admin/groups/reset-plan.ts'
import { formatRow, widthOf } from '../../shell/columns.ts'
import { type CommandContext, withAllTopics } from '../../shell/command.ts'
import { type ChangeOutcome, selectGroups, type GroupsContext } from './consumer-groups.ts'
import { CommandFailure, UsageFailure, expectDone, expectVisible, permissionNotes } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { readResetRows, type resetOptions, resetTarget, type ResetTarget } from './reset-target.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'
import type { groupOptions } from './group-tables.ts'

const partitionColumnWidth = 10
const statusColumnWidth = 15

interface NewOffset extends TopicPartition {
  readonly group: string
  readonly offset: number
}

type ResetContext = CommandContext<typeof resetOptions>

/** The groups and partitions that a command applies to. */
export interface GroupScope {
  readonly groups: readonly string[]
  /** The width of the group and topic columns. By default they fit their content. */
  readonly namesWidth?: number
  /** Fails instead of skipping an active group or moving one back. */
  readonly isForwardOnly?: boolean
  /** Called for a group whose change is rejected, if the command carries on. */
  readonly onRejected?: () => void
  /** Returns the partitions that the user has selected in this group. */
  partitionsOf(group: string): Promise<readonly TopicPartition[]>
}

/** `consumer-groups --reset-offsets`. */
export async function resetOffsets(context: GroupsContext): Promise<ChangeOutcome> {
  const { given } = context
  if (given.execute && given['dry-run']) throw new UsageFailure('Option [reset-offsets] only accepts one of [dry-run], [execute]')
  const target = resetTarget(given, Date.now())
  const hasScope = given.topic.length > 0 || given['all-topics']
  // `--from-file` needs no scope, because the file lists the partitions.
  if (target.kind !== 'file' && !hasScope)
    throw new UsageFailure('One of the reset scopes should be defined: --all-topics, --topic.')
  const client = await context.connect(withAllTopics)
  const partitionsOf = async (group: string) =>
    given['all-topics'] ? await partitionsWithOffsets(client, group) : parsePartitions(client, given.topic)
  let outcome: ChangeOutcome = 'done'
  const scope = { groups: await selectGroups(client, context), partitionsOf, onRejected: () => void (outcome = 'rejected') }
  await resetGroups(client, { ...scope, isForwardOnly: given['forward-only'] }, target, context)
  return outcome
}

/** Returns the partitions in which the group has a committed offset. For any other partition, the broker reports -1. */
export const partitionsWithOffsets = async (client: KafkaClient, group: string): Promise<readonly TopicPartition[]> =>
  (await committedOffsets(client, group)).filter(it => it.offset >= 0)

/** Parses `orders` or `orders:0,1`. */
export function parsePartitions(client: KafkaClient, topics: readonly string[]): readonly TopicPartition[] {
  return topics.flatMap(input => {
    const { topic = '', partitionList } = /^(?<topic>[^:]*)(?::(?<partitionList>[\d,]+))?$/.exec(input)?.groups ?? {}
    if (topic === '') throw new UsageFailure(`--topic ${input}: expected a value like orders or orders:0,1`)
    const topicMetadata = client.cluster().topics.get(topic)
    // Throws if the user is not authorized to see the topic.
    expectVisible(topic, topicMetadata)
    if (topicMetadata === undefined || topicMetadata.error !== 'NONE') throw new CommandFailure(`topic ${topic} does not exist`)
    const partitions =
      partitionList === undefined ? topicMetadata.partitions.map(it => it.partition) : partitionList.split(',').map(Number)
    return partitions.map(partition => ({ topic, partition }))
  })
}

/** Prints the new offsets, and commits them with `--execute`. Returns the groups that have new offsets. */
export async function resetGroups(
  client: KafkaClient,
  scope: GroupScope,
  target: ResetTarget,
  { given, io }: ResetContext,
): Promise<readonly string[]> {
  const offsetsByGroup = new Map<string, readonly NewOffset[]>()
  for (const group of scope.groups) {
    const state = await fetchGroupState(client, group)
    if (isInactive(state)) offsetsByGroup.set(group, await planGroupReset(client, group, scope, target, io))
    else if (scope.isForwardOnly) throw new CommandFailure(`group ${group} is ${state}: stop its consumers first`, 1)
    else {
      io.printError(explainActiveGroup(group, state))
      scope.onRejected?.()
    }
  }
  if (scope.isForwardOnly) for (const [group, offsets] of offsetsByGroup) await assertForward(client, group, offsets)
  const newOffsets = [...offsetsByGroup.values()].flat()
  if (given.execute) {
    for (const [group, offsets] of offsetsByGroup) await commitOffsets(client, group, offsets)
  } else if (!given['dry-run']) {
    io.printError('Nothing was changed: --execute commits these offsets, --dry-run only shows them without this line.')
  }
  await io.write(formatNewOffsets(newOffsets, scope, given))
  return [...new Set(newOffsets.map(it => it.group))]
}

async function assertForward(client: KafkaClient, group: string, newOffsets: readonly NewOffset[]): Promise<void> {
  for (const { topic, partition, offset } of await committedOffsets(client, group))
    if (newOffsets.some(it => it.topic === topic && it.partition === partition && it.offset < offset))
      throw new CommandFailure(
        `group ${group} is already at offset ${offset} of ${topic}-${partition}, so nothing was changed`,
        1,
      )
}

/** Only an inactive group is reset, because active members would overwrite the new offsets with their own commits. */
const isInactive = (state: string): boolean => state === 'Empty' || state === 'Dead'

const explainActiveGroup = (group: string, state: string): string =>
  `Error: Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.`

/** A group that does not exist counts as `Dead`. */
export async function fetchGroupState(client: KafkaClient, group: string): Promise<string> {
  try {
    return (await describeGroup(client, group)).state
  } catch (error) {
    if (error instanceof KafkaClientError && error.code === 'GROUP_ID_NOT_FOUND') return 'Dead'
    throw error
  }
}

async function planGroupReset(
  client: KafkaClient,
  group: string,
  scope: GroupScope,
  target: ResetTarget,
  io: CommandIo,
): Promise<readonly NewOffset[]> {
  if (target.kind === 'file') return await readOffsetsFromFile(client, { group, groups: scope.groups, path: target.path }, io)
  const [topicPartitions, committed] = await Promise.all([scope.partitionsOf(group), committedOffsets(client, group)])
  return await planOffsets(client, { group, topicPartitions: sortPartitions(topicPartitions), target, committed })
}

/** Returns the new offsets that a reset file specifies for `group`. `groups` are all groups of the command, which parsing depends on. */
export function readOffsetsFromFile(
  client: KafkaClient,
  { group, groups, path }: { readonly group: string; readonly groups: readonly string[]; readonly path: string },
  io: CommandIo,
): Promise<readonly NewOffset[]> {
  const rows = readResetRows(decodeText(io.readFile(path), path), path, groups).filter(it => it.group === group)
  return clampOffsets(client, rows)
}

/** A target such as the earliest offset or a time, from which the offset of each partition is computed. */
type ComputedTarget = Exclude<ResetTarget, { kind: 'file' }>

interface Reset {
  readonly group: string
  readonly topicPartitions: readonly TopicPartition[]
  readonly target: ComputedTarget
  readonly committed: readonly Omit<NewOffset, 'group'>[]
}

/** The new offsets, in the order of `topicPartitions`. */
export async function planOffsets(client: KafkaClient, reset: Reset): Promise<readonly NewOffset[]> {
  const { group, topicPartitions, target, committed } = reset
  const timestampMs = target.kind === 'time' ? target.timestampMs : undefined
  const partitions = await fetchResetPartitions(client, { topicPartitions, committed, timestampMs })
  return partitions.map(it => ({ group, topic: it.topic, partition: it.partition, offset: computeNewOffset(target, it) }))
}

/** Clamps the offsets from a file between the start and end of their partitions. That needs neither committed offsets nor a time. */
export async function clampOffsets(client: KafkaClient, rows: readonly NewOffset[]): Promise<readonly NewOffset[]> {
  const partitions = await fetchResetPartitions(client, { topicPartitions: rows, committed: [], timestampMs: undefined })
  return rows.map((requestedRow, index) => ({
    ...requestedRow,
    offset: computeNewOffset({ kind: 'offset', offset: requestedRow.offset }, partitions[index] as ResetPartition),
  }))
}

/** `planResetRow` computes the offset, as it does for the UI. Only `--shift-by` and `--to-current` have their own rules here. */
export function computeNewOffset(target: ComputedTarget, partitionState: ResetPartition): number {
  const { topic, partition, committed, endOffset } = partitionState
  if (target.kind === 'shift' && committed === null)
    throw new CommandFailure(`Cannot shift offset for partition ${topic}-${partition} since there is no current committed offset`)
  // `--to-current` keeps the committed offset, or uses the end of the log if there is none.
  const resolvedTarget = target.kind === 'current' ? ({ kind: 'offset', offset: committed ?? endOffset } as const) : target
  // `planResetRow` has no result for a partition that its target leaves out. The CLI's targets never leave one out.
  const { to: newOffset } = planResetRow(partitionState, resolvedTarget) as ResetRow
  return newOffset
}

async function commitOffsets(client: KafkaClient, group: string, offsets: readonly NewOffset[]): Promise<void> {
  if (offsets.length === 0) return
  for (const outcome of await alterGroupOffsets(client, group, offsets))
    expectDone(outcome, { api: 'OffsetCommit', group, topic: outcome.topic })
}

export function formatNewOffsets(
  newOffsets: readonly NewOffset[],
  { groups, namesWidth }: Omit<GroupScope, 'partitionsOf'>,
  given: Pick<ResetContext['given'], 'json' | 'export'>,
): string {
  if (given.json) return `${JSON.stringify(newOffsets, null, 2)}\n`
  if (given.export) {
    // The CSV that `--from-file` reads. It has a column for the group only if there are several.
    const cells = (it: NewOffset) => [...(groups.length > 1 ? [it.group] : []), it.topic, it.partition, it.offset]
    return newOffsets.map(it => `${cells(it).join(',')}\n`).join('')
  }
  return formatOffsetsTable(newOffsets, namesWidth)
}

function formatOffsetsTable(newOffsets: readonly NewOffset[], namesWidth?: number): string {
  const widths = [
    namesWidth ?? widthOf(newOffsets.map(it => it.group)),
    namesWidth ?? widthOf(newOffsets.map(it => it.topic)),
    partitionColumnWidth,
  ]
  const head = formatRow(['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], widths)
  return `\n${head}${newOffsets.map(it => formatRow([it.group, it.topic, it.partition, it.offset], widths)).join('')}`
}

/** `consumer-groups --delete-offsets`. */
export async function runDeleteOffsets(context: GroupsContext): Promise<ChangeOutcome> {
  const { given } = context
  if (given.topic.length === 0) throw new UsageFailure('Option [delete-offsets] takes the following option: [topic]')
  const client = await context.connect(withAllTopics)
  const partitionsOf = () => Promise.resolve(parsePartitions(client, given.topic))
  return await deleteOffsetsAndPrint(client, { groups: await selectGroups(client, context), partitionsOf }, context)
}

/** Prints the result for each partition. */
export async function deleteOffsetsAndPrint(
  client: KafkaClient,
  scope: GroupScope,
  { given, io }: CommandContext<typeof groupOptions>,
): Promise<ChangeOutcome> {
  let isRejected = false
  for (const group of scope.groups) {
    const outcomes = await deleteGroupOffsets(client, group, await scope.partitionsOf(group))
    if (given.json) await io.write(`${JSON.stringify(outcomes, null, 2)}\n`)
    else await printDeletionTable(group, outcomes, io)
    isRejected ||= outcomes.some(it => it.error !== 'NONE')
  }
  return isRejected ? 'rejected' : 'done'
}

type DeletionOutcomes = Awaited<ReturnType<typeof deleteGroupOffsets>>

async function printDeletionTable(group: string, outcomes: DeletionOutcomes, io: CommandIo): Promise<void> {
  const failedOutcomes = outcomes.filter(it => it.error !== 'NONE')
  if (failedOutcomes.length === 0) await io.write(`Request succeeded for deleting offsets from group ${group}.\n`)
  else io.printError('Error: Encountered some partition-level error, see the follow-up details.')
  const missingPermissions = failedOutcomes.flatMap(({ error, topic }) =>
    permissionNotes(error, { api: 'OffsetDelete', group, topic }),
  )
  for (const note of new Set(missingPermissions)) io.printError(note)
  const widths = [widthOf(outcomes.map(it => it.topic)), partitionColumnWidth, statusColumnWidth]
  const head = ['TOPIC', 'PARTITION', 'STATUS']
  const rows = outcomes.map(it => [it.topic, it.partition, it.error === 'NONE' ? 'Successful' : `Error: ${it.message}`])
  await io.write(`\n${[head, ...rows].map(cells => formatRow(cells, widths)).join('')}`)
}
