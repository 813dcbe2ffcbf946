// The parts that the commands `share-groups` and `streams-groups` share: their options, listing and deleting groups, and text tables.
import { deleteGroups, type GroupType, listGroups } from '../../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { formatRow, widthOf } from '../../shell/columns.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure, permissionNotes } from '../../shell/failure.ts'
import { flag, optionalText, repeatableOption, integer } from '../../shell/options.ts'

export const groupOptions = {
  list: flag('list the groups'),
  describe: flag('show offsets and lag, members, or the state of groups'),
  group: repeatableOption('GROUP', 'the group; may be given several times'),
  'all-groups': flag('all groups'),
  offsets: flag('with --describe: offsets and lag (default)'),
  members: flag('with --describe: the members'),
  state: optionalText(
    'STATE,…',
    "with --describe: the state; with --list: show each group's state, or only groups in these states",
  ),
  verbose: flag('with --describe: more columns'),
  timeout: integer('MS', 'accepted for compatibility, and ignored'),
}

type Context = CommandContext<typeof groupOptions>
/** The values that the user has given on the command line. */
type Options = Context['given']

export const listGroupsOfType = async (client: KafkaClient, type: GroupType) =>
  (await listGroups(client)).groups.filter(it => it.type === type)

export async function printGroups(type: GroupType, { given: options, io, connect }: Context): Promise<void> {
  // `--state Stable,Empty` gives `['stable', 'empty']`. This is null if --state is missing or has no value.
  const requestedStates = (options.state ?? '').toLowerCase().match(/\w+/g)
  const all = (await listGroupsOfType(await connect(), type)).map(({ groupId: group, state }) => ({ group, state }))
  const found = requestedStates === null ? all : all.filter(it => requestedStates.includes(it.state.toLowerCase()))
  if (options.json) return io.write(`${JSON.stringify(found, null, 2)}\n`)
  if (options.state === undefined) return io.write(found.map(it => `${it.group}\n`).join(''))
  const heading = { group: 'GROUP', state: 'STATE' }
  const widths = [widthOf(found.map(it => it.group))]
  await io.write([heading, ...found].map(it => formatRow([it.group, it.state], widths)).join(''))
}

export async function selectGroupsOfType(client: KafkaClient, type: GroupType, options: Options): Promise<readonly string[]> {
  return options['all-groups'] ? (await listGroupsOfType(client, type)).map(it => it.groupId) : [...new Set(options.group)].sort()
}

export const quoted = (names: readonly string[]): string => names.map(name => `'${name}'`).join(', ')

/**
 * The messages match those of Kafka's two tools, which differ in two details. `other` is the error for a group of another type, and `end`
 * is the punctuation after the list of deleted groups.
 */
const deletionWords = {
  share: { other: 'is not a share group', end: '' },
  streams: { other: 'does not exist or is not a streams group', end: '.' },
}

/** Prints the result for each group, and returns those that were deleted. */
export async function deleteGroupsOfType(
  client: KafkaClient,
  type: keyof typeof deletionWords,
  requestedIds: readonly string[],
  io: Context['io'],
): Promise<readonly string[]> {
  const idsOfType = (await listGroupsOfType(client, type)).map(it => it.groupId)
  const { other: wrongTypeText, end: fullStop } = deletionWords[type]
  // Only groups of the right type are sent, because the request would delete a group of any type.
  const outcomes = await deleteGroups(
    client,
    requestedIds.filter(it => idsOfType.includes(it)),
  )
  const wrongTypeFailures = requestedIds
    .filter(it => !idsOfType.includes(it))
    .map(groupId => ({ groupId, message: `Group '${groupId}' ${wrongTypeText}.` }))
  const failed = [...wrongTypeFailures, ...outcomes.filter(it => it.error !== 'NONE')]
  const deletedIds = outcomes.flatMap(it => (it.error === 'NONE' ? [it.groupId] : []))
  if (failed.length === 0) await io.write(`Deletion of requested ${type} groups (${quoted(deletedIds)}) was successful.\n`)
  else io.printError(`Error: Deletion of some ${type} groups failed:`)
  for (const { groupId, message } of failed) io.printError(`* Group '${groupId}' could not be deleted due to: ${message}`)
  for (const { error, groupId } of outcomes)
    for (const note of permissionNotes(error, { api: 'DeleteGroups', group: groupId })) io.printError(note)
  if (failed.length > 0 && deletedIds.length > 0)
    await io.write(`These ${type} groups were deleted successfully: ${quoted(deletedIds)}${fullStop}\n`)
  return deletedIds
}

/** Returns the view that `--describe` should print. */
export function selectView(options: Options): 'members' | 'state' | 'offsets' {
  if (options.group.length === 0 && !options['all-groups'])
    throw new UsageFailure('Option [describe] takes one of these options: [all-groups], [group]')
  if ([options.members, options.offsets, options.state !== undefined].filter(Boolean).length > 1)
    throw new UsageFailure('Option [describe] takes at most one of these options: [members], [offsets], [state]')
  if (options.members) return 'members'
  return options.state === undefined ? 'offsets' : 'state'
}

export interface TextColumn {
  readonly title: string
  /** Without a width, cells are not padded. */
  readonly width?: number
  readonly isVerboseOnly?: boolean
}

/** Formats a text table. Each row has a cell for every column, including those that only `--verbose` shows. */
export function table(
  columns: readonly TextColumn[],
  rows: readonly (readonly (string | number)[])[],
  isVerbose: boolean,
): string {
  const keepVisible = <T>(cells: readonly T[]) => cells.filter((_, index) => isVerbose || columns[index]?.isVerboseOnly !== true)
  const widths = keepVisible(columns).map(it => it.width ?? 0)
  return [columns.map(it => it.title), ...rows].map(cells => formatRow(keepVisible(cells), widths)).join('')
}
