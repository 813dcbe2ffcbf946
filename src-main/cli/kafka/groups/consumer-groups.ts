// The counterpart of `kafka-consumer-groups.sh`, with the same options and output. `given` holds the options from the command line.
import { deleteGroups, type ListedGroup, listGroups } from '../../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { toFailure } from '../../../base/failures.ts'
import { reportCommandError } from '../../command-error.ts'
import { formatRow, widthOf, capitalized } from '../../shell/columns.ts'
import { defineCommand, type CommandContext, chosenAction } from '../../shell/command.ts'
import { CommandFailure, UsageFailure, permissionNotes } from '../../shell/failure.ts'
import { flag, optionalText, text, repeatableOption, integer } from '../../shell/options.ts'
import { resetOptions } from './reset-target.ts'

const options = {
  list: flag('list the groups'),
  describe: flag('show offsets and lag, members, or the state of groups'),
  'reset-offsets': flag('plan new offsets, and with --execute commit them; the group must have no members'),
  'delete-offsets': flag('delete the committed offsets of topics'),
  delete: flag('delete groups without members'),
  'validate-regex': text('PATTERN', 'check a pattern of topic names for consumers'),
  group: repeatableOption('GROUP', 'the group; may be given several times'),
  'all-groups': flag('all groups'),
  offsets: flag('with --describe: offsets and lag (default)'),
  members: flag('with --describe: the members'),
  state: optionalText(
    'STATE,…',
    "with --describe: the state; with --list: show each group's state, or only groups in these states",
  ),
  type: optionalText('TYPE,…', "with --list: show each group's type, or only groups of these types"),
  verbose: flag('with --describe: more columns'),
  topic: repeatableOption('TOPIC:0,1', 'with --reset-offsets and --delete-offsets: a topic, or some of its partitions'),
  'all-topics': flag('all topics for which the group has committed offsets'),
  ...resetOptions,
  'forward-only': flag('with --reset-offsets: fail with status 1 if a group is active, or would move back'),
  timeout: integer('MS', 'accepted for compatibility, and ignored'),
}

export type ChangeOutcome = 'done' | 'rejected'

export type GroupsContext = CommandContext<typeof options>

const errorPrefix = 'Error: Executing consumer group command failed due to '

/** An action that changes groups resolves to `rejected` if it has printed a rejection and carried on. */
const actions = {
  list: printGroupList,
  describe: async (context: GroupsContext) => (await import('./groups-describe.ts')).printGroupDescriptions(context),
  delete: deleteGroupsAndPrint,
  'reset-offsets': async (context: GroupsContext) => (await import('./groups-reset.ts')).resetOffsets(context),
  'delete-offsets': async (context: GroupsContext) => (await import('./groups-reset.ts')).runDeleteOffsets(context),
  'validate-regex': validateRegex,
}

export const consumerGroups = defineCommand({
  summary: 'Lists and describes consumer groups, and resets or deletes their offsets.',
  options,
  examples: ['--describe --group billing'],
  errorPrefix,
  // Kafka's tool also exits with 0 after an error.
  errorStatus: 0,
  async run(context) {
    const { given } = context
    const action = chosenAction(
      actions,
      given,
      '--list, --describe, --delete, --reset-offsets, --delete-offsets, --validate-regex',
    )
    const needsGroups = action !== 'list' && action !== 'validate-regex'
    if (needsGroups && given.group.length === 0 && !given['all-groups'])
      throw new UsageFailure(`Option [${action}] takes one of these options: [all-groups], [group]`)
    const isChange = action === 'delete' || action === 'delete-offsets' || (action === 'reset-offsets' && given.execute)
    const reportsRejection = isChange && context.io.isKafkaScript !== true
    try {
      const outcome = await actions[action](context)
      return reportsRejection && outcome === 'rejected' ? 1 : 0
    } catch (error) {
      // The caller adds its advice to the rejection of a read-only connection.
      if (!reportsRejection || toFailure(error).code === 'READ_ONLY') throw error
      return reportCommandError('consumer-groups', { errorPrefix }, error, context.io)
    }
  },
})

/** Lists groups of consumers, without classic groups of other protocols, such as Kafka Connect's. */
export async function listConsumerGroups(client: KafkaClient): Promise<readonly ListedGroup[]> {
  const { groups, silentBrokers } = await listGroups(client)
  const [silentBroker] = silentBrokers
  if (silentBroker !== undefined)
    throw new CommandFailure(`broker ${silentBroker.brokerId} did not list its groups: ${silentBroker.error.detail}`)
  return groups.filter(it => it.type === 'consumer' || isClassicConsumerGroup(it))
}

/** Older brokers report no group type. The protocol type is empty for a group that only commits offsets. */
const isClassicConsumerGroup = ({ type, protocolType }: ListedGroup): boolean =>
  (type === 'classic' || type === 'unknown') && ['', 'consumer'].includes(protocolType)

/** The groups selected with `--group` or `--all-groups`. */
export async function selectGroups(client: KafkaClient, { given }: GroupsContext): Promise<readonly string[]> {
  return given['all-groups'] ? (await listConsumerGroups(client)).map(it => it.groupId) : [...new Set(given.group)].sort()
}

const states = ['Empty', 'Stable', 'PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling', 'Dead']
const types = ['Classic', 'Consumer']

async function printGroupList(context: GroupsContext): Promise<void> {
  const { given, io } = context
  const requestedStates = parseChoices(given.state, states, 'state')
  const requestedTypes = parseChoices(given.type, types, 'type')
  const client = await context.connect()
  const allGroups = await listConsumerGroups(client)
  const matchingGroups = allGroups.filter(
    it =>
      (requestedStates?.includes(it.state.toLowerCase()) ?? true) && (requestedTypes?.includes(it.type.toLowerCase()) ?? true),
  )
  if (given.json) {
    const rows = matchingGroups.map(({ groupId, type, state, coordinatorId }) => ({
      group: groupId,
      type,
      state,
      coordinator: coordinatorId,
    }))
    return io.write(`${JSON.stringify(rows, null, 2)}\n`)
  }
  const columns = [
    ...(given.type === undefined ? [] : [{ name: 'TYPE', cell: (it: ListedGroup) => capitalized(it.type) }]),
    ...(given.state === undefined ? [] : [{ name: 'STATE', cell: (it: ListedGroup) => it.state }]),
  ]
  if (columns.length === 0) return io.write(matchingGroups.map(it => `${it.groupId}\n`).join(''))
  const widths = [widthOf(matchingGroups.map(it => it.groupId)) + 10, 20, 20]
  const head = formatRow(['GROUP', ...columns.map(it => it.name)], widths)
  await io.write(
    head + matchingGroups.map(it => formatRow([it.groupId, ...columns.map(column => column.cell(it))], widths)).join(''),
  )
}

/** Parses a comma-separated list such as `Stable,Empty` into lower-case words. Returns undefined for no list, which selects everything. */
function parseChoices(input: string | undefined, known: readonly string[], optionName: string): readonly string[] | undefined {
  if (input === undefined || input === '') return undefined
  const words = input.split(',').map(word => word.trim().toLowerCase())
  const validWords = known.map(word => word.toLowerCase())
  if (words.some(word => !validWords.includes(word)))
    throw new UsageFailure(`Invalid ${optionName} list '${input}'. Valid ${optionName}s are: ${known.join(', ')}`)
  return words
}

async function deleteGroupsAndPrint(context: GroupsContext): Promise<ChangeOutcome> {
  const { io } = context
  const client = await context.connect()
  const outcomes = await deleteGroups(
    client,
    context.given['all-groups'] ? await selectGroups(client, context) : context.given.group,
  )
  const failed = outcomes.filter(it => it.error !== 'NONE')
  const deletedNames = outcomes.filter(it => it.error === 'NONE').map(it => `'${it.groupId}'`)
  if (failed.length === 0) {
    await io.write(`Deletion of requested consumer groups (${deletedNames.join(', ')}) was successful.\n`)
    return 'done'
  }
  if (deletedNames.length > 0) await io.write(`These consumer groups were deleted successfully: ${deletedNames.join(', ')}\n`)
  io.printError('Error: Deletion of some consumer groups failed:')
  for (const { groupId, message } of failed) io.printError(`* Group '${groupId}' could not be deleted due to: ${message}`)
  for (const { error, groupId } of outcomes)
    for (const note of permissionNotes(error, { api: 'DeleteGroups', group: groupId })) io.printError(note)
  return 'rejected'
}

async function validateRegex({ given, io }: GroupsContext): Promise<void> {
  const pattern = given['validate-regex'] ?? ''
  try {
    RegExp(pattern).test('')
  } catch (error) {
    const reason = (error as Error).message.replace(/^Invalid regular expression: .*: /, '')
    return io.write(`The regular expression \`${pattern}\` is invalid: ${reason}.\n`)
  }
  await io.write(`The regular expression \`${pattern}\` is valid.\n`)
}
