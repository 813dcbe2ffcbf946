// The rules for moving a replica between the log directories of one broker. The broker copies its log to a *future* log in the target
// directory, and swaps the two once the copy has caught up. Ids such as REPL-18 refer to docs/rules.

import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

/** The situation in which a request to move a replica arrives. Directories are paths. */
export interface MoveRequest {
  readonly target: string
  /** `log.dirs` as configured. */
  readonly configured: readonly string[]
  readonly online: readonly string[]
  /** KIP-1066: directories that take no new replicas. */
  readonly cordoned: readonly string[]
  readonly replica: 'absent' | 'offline' | 'online'
  /** The directory of the replica, when it is online. */
  readonly current: string | undefined
  /** The directory to which it is being moved. */
  readonly future: string | undefined
  /** Directory names have at most 255 characters, and the name of the copy is longer than that of the log. */
  readonly isNameTooLong: boolean
}

export interface MoveVerdict {
  readonly error: KafkaErrorName
  /** Whether a running move to another directory is cancelled. */
  readonly givesUp: boolean
  /** `begin` starts the copy. `remember` stores the target, so that a replica that is created later goes there. */
  readonly action: 'nothing' | 'remember' | 'begin'
}

const reject = (error: KafkaErrorName): MoveVerdict => ({ error, givesUp: false, action: 'nothing' })

/** REPL-18, META-10: what AlterReplicaLogDirs does with one partition, with the same errors as Kafka. */
export function judgeMove(request: MoveRequest): MoveVerdict {
  const { current, future, target } = request
  if (request.isNameTooLong) return reject('INVALID_TOPIC_EXCEPTION')
  if (!request.configured.includes(target)) return reject('LOG_DIR_NOT_FOUND')
  if (!request.online.includes(target) || request.replica === 'offline') return reject('KAFKA_STORAGE_ERROR')
  const isNewTarget = target !== current && target !== future
  if (isNewTarget && request.cordoned.includes(target)) return reject('INVALID_REPLICA_ASSIGNMENT')
  if (request.replica === 'absent') return { error: 'REPLICA_NOT_AVAILABLE', givesUp: false, action: 'remember' }
  const givesUp = future !== undefined && future !== target
  if (!isNewTarget) return { error: 'NONE', givesUp, action: 'nothing' }
  // An offline directory might contain a newer copy.
  const hasOfflineDirectory = request.online.length < request.configured.length
  if (hasOfflineDirectory) return { error: 'KAFKA_STORAGE_ERROR', givesUp, action: 'nothing' }
  return { error: 'NONE', givesUp, action: 'begin' }
}

type MoveStep = 'copy' | 'ask-controller' | 'wait' | 'swap'

/**
 * KIP-858: before the copy replaces the log, the controller must have recorded the new directory. Until then the copy is kept up
 * to date. `isReported` means that the controller has been told of the directory, and `isOnRecord` that it has recorded it.
 */
export function nextOfMove(move: { isCaughtUp: boolean; isReported: boolean; isOnRecord: boolean }): MoveStep {
  if (!move.isCaughtUp) return 'copy'
  if (!move.isReported) return 'ask-controller'
  return move.isOnRecord ? 'swap' : 'wait'
}
