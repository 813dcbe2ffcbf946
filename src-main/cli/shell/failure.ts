import type { ClientErrorCode, ErrorContext, Outcome } from '../../../broker-core/client/client-error.ts'
import { missingPermission } from '../../base/missing-permission.ts'

/** Returns an extra line that names the missing permission, which the error of Kafka's tool does not. Empty for other errors. */
export function permissionNotes(code: ClientErrorCode, request: ErrorContext): readonly string[] {
  const permission = missingPermission(code, request)
  return permission === undefined ? [] : [`This user lacks the permission ${permission}.`]
}

/** Throws the cluster's error for an operation, if there is one. With `request`, an authorization error names the missing permission. */
export function expectDone(outcome: Outcome | undefined, request: ErrorContext = {}): void {
  if (outcome === undefined) throw new CommandFailure('the cluster did not respond')
  const defaultStatus = undefined
  if (outcome.error !== 'NONE') throw new CommandFailure(outcome.message, defaultStatus, permissionNotes(outcome.error, request))
}

/** Throws if the user may not describe the topic, which would otherwise be reported as missing. */
export function expectVisible(topic: string, topicMetadata: Pick<Outcome, 'error'> | undefined): void {
  if (topicMetadata?.error === 'TOPIC_AUTHORIZATION_FAILED')
    expectDone({ error: topicMetadata.error, message: 'Topic authorization failed.' }, { api: 'Metadata', topic })
}

/** Ends a command with a one-line error. */
export class CommandFailure extends Error {
  override readonly name: string = 'CommandFailure'
  /** The exit status. If undefined, the command's default applies. */
  readonly status: number | undefined
  /** Printed after the error, each on a line of its own. */
  readonly notes: readonly string[]

  constructor(message: string, status?: number, notes: readonly string[] = []) {
    super(message)
    this.status = status
    this.notes = notes
  }
}

/** The command could not connect to the cluster. */
export class ConnectFailure extends CommandFailure {}

/** A file that the user has named could not be read. */
export class FileFailure extends CommandFailure {
  readonly reason: string

  constructor(path: string, reason: string) {
    super(`cannot read ${path}: ${reason}`)
    this.reason = reason
  }
}

/** A mistake on the command line. The error also mentions `--help`. */
export class UsageFailure extends CommandFailure {
  override readonly name = 'UsageFailure'
}
