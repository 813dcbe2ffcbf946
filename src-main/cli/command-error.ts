// Turns the error that has ended a CLI command into lines on standard error and an exit status. A command that reproduces one of Kafka's
// tools can set the prefix of the message and the exit statuses, so that they match the tool's.
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { olderTutorialsHint } from '../../broker-core/kafka/model/zookeeper.ts'
import { toFailure } from '../base/failures.ts'
import { FailureError } from '../contract/failure.ts'
import { formatAllowWritesCommand, formatDataOption } from '../shared/wording/connection-commands.ts'
import { formatFailureCommand } from '../shared/wording/manual-links.ts'
import type { Command } from './shell/command.ts'
import { CommandFailure, ConnectFailure, UsageFailure, permissionNotes } from './shell/failure.ts'
import { OutputClosed } from '../base/process/output-closed.ts'
import type { CommandIo } from './shell/io.ts'

const unreachableCodes = new Set(['CONNECTION_FAILED', 'NOT_KAFKA', 'TIMED_OUT', 'REQUEST_TIMED_OUT'])

/** Prints the error to standard error, and returns the exit status. */
export function reportCommandError(
  name: string,
  command: Pick<Command, 'errorPrefix' | 'errorStatus' | 'usageStatus'>,
  error: unknown,
  io: CommandIo,
): number {
  const { errorPrefix: prefix = '', errorStatus = 1, usageStatus = 1 } = command
  // The reader of the output has had enough, as with `| head`.
  if (error instanceof OutputClosed) return 0
  if (error instanceof UsageFailure) {
    const pointsToManual = error.message.endsWith(olderTutorialsHint)
    io.printError(pointsToManual ? error.message : `${error.message} (brokerbench ${name} --help)`)
    return error.status ?? usageStatus
  }
  for (const line of formatError(name, prefix, error)) io.printError(line)
  // Scripts parse the error output, so only a terminal gets this line.
  const manualCommand = io.isTerminal ? findManualCommand(error) : undefined
  if (manualCommand !== undefined) io.printError(`See: ${manualCommand}`)
  if (!(error instanceof CommandFailure)) return errorStatus
  for (const note of error.notes) io.printError(note)
  return error.status ?? errorStatus
}

/** Says how to allow the write that a read-only connection has rejected. MCP does not, because that is not for an agent to decide. */
export function adviseOnReadOnly(
  error: unknown,
  command: Command,
  connection: string | undefined,
  data: string | undefined,
): unknown {
  const { code, message } = toFailure(error)
  if (code !== 'READ_ONLY') return error
  const notes =
    connection === undefined ? [] : [`To allow writes: ${formatAllowWritesCommand(connection)}${formatDataOption(data)}`]
  // Kafka has no such rejection, so a tool that exits with 0 after its errors must not do so here.
  return new CommandFailure(message, command.errorStatus || 1, notes)
}

function formatError(commandName: string, prefix: string, error: unknown): string[] {
  if (error instanceof KafkaClientError)
    return [`${prefix}${oneLine(describeClientError(error))}`, ...permissionNotes(error.code, error.context)]
  if (error instanceof CommandFailure || error instanceof FailureError) return [`${prefix}${oneLine(error.message)}`]
  return [`${commandName}: internal error: ${oneLine(error instanceof Error ? error.message : String(error))}`]
}

/** Returns the command that opens the manual at this error, if the manual covers it. */
function findManualCommand(error: unknown): string | undefined {
  if (error instanceof FailureError) return formatFailureCommand(error.failure)
  const isUnreachable = error instanceof ConnectFailure || (error instanceof KafkaClientError && unreachableCodes.has(error.code))
  return isUnreachable ? formatFailureCommand({ code: 'UNREACHABLE' }) : undefined
}

/** Returns the error message, and adds the topic, group or transactional id if the message does not name it. */
function describeClientError({ code, detail, context }: KafkaClientError): string {
  const { broker, group, partition, topic, transactionalId } = context
  const topicOrPartition = topic === undefined || partition === undefined ? topic : `${topic}-${partition}`
  const missingNames = [topicOrPartition, group, transactionalId].filter(name => name !== undefined && !detail.includes(name))
  if (missingNames.length > 0) return `${detail} (${missingNames.join(', ')})`
  // The broker matters to the user only if it could not be reached.
  const lacksUnreachableBroker = unreachableCodes.has(code) && broker !== undefined && !detail.includes(broker)
  return lacksUnreachableBroker ? `${detail} (${broker})` : detail
}

const oneLine = (text: string): string => text.trim().replace(/\s*\n\s*/g, ' ')
