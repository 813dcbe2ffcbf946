// The rules for moving a replica between the log directories of one broker. The broker copies the log to a future log in the target
// directory, and swaps the two once the copy has caught up.

import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

/** The situation in which a request to move a replica arrives. Directories are paths. */
export interface MoveRequest {
  /** The requested directory. */
  readonly target: string
  /** `log.dirs` as configured. */
  readonly configured: readonly string[]
  readonly online: readonly string[]
  /** KIP-1066: directories that take no new replicas. */
  readonly cordoned: readonly string[]
  readonly replica: 'absent' | 'offline' | 'online'
  /** The directory of the replica, when it is online. */
  readonly current: string | undefined
  /** The target directory of an ongoing move, if there is one. */
  readonly future: string | undefined
  /** Whether the directory name of the future log, which has a suffix, would exceed 255 characters. */
  readonly isNameTooLong: boolean
}

export interface MoveDecision {
  readonly error: KafkaErrorName
  /** Whether a running move to another directory is cancelled. */
  readonly cancelsOngoingMove: boolean
  /** `begin` starts the copy. `remember` stores the target, so that a replica that is created later goes there. */
  readonly action: 'nothing' | 'remember' | 'begin'
}

const reject = (error: KafkaErrorName): MoveDecision => ({ error, cancelsOngoingMove: false, action: 'nothing' })

/** REPL-18, META-10: what AlterReplicaLogDirs does with one partition, with the same errors as Kafka. */
export function decideMove(request: MoveRequest): MoveDecision {
  const { current, future, target } = request
  if (request.isNameTooLong) return reject('INVALID_TOPIC_EXCEPTION')
  if (!request.configured.includes(target)) return reject('LOG_DIR_NOT_FOUND')
  if (!request.online.includes(target) || request.replica === 'offline') return reject('KAFKA_STORAGE_ERROR')
  const isNewTarget = target !== current && target !== future
  if (isNewTarget && request.cordoned.includes(target)) return reject('INVALID_REPLICA_ASSIGNMENT')
  if (request.replica === 'absent') return { error: 'REPLICA_NOT_AVAILABLE', cancelsOngoingMove: false, action: 'remember' }
  const cancelsOngoingMove = future !== undefined && future !== target
  if (!isNewTarget) return { error: 'NONE', cancelsOngoingMove, action: 'nothing' }
  // No move begins while any directory is offline, because that directory might contain a newer copy of the replica.
  const hasOfflineDirectory = request.online.length < request.configured.length
  if (hasOfflineDirectory) return { error: 'KAFKA_STORAGE_ERROR', cancelsOngoingMove, action: 'nothing' }
  return { error: 'NONE', cancelsOngoingMove, action: 'begin' }
}

type MoveStep = 'copy' | 'ask-controller' | 'wait' | 'swap'

interface MoveProgress {
  /** The future log has all records of the current log. */
  readonly isCaughtUp: boolean
  /** The broker has sent the target directory to the controller. */
  readonly isReported: boolean
  /** The metadata names the target directory for this replica. */
  readonly isInMetadata: boolean
}

/** KIP-858: the future log replaces the current one only once the metadata names its directory. Until then it is kept up to date. */
export function chooseMoveStep(move: MoveProgress): MoveStep {
  if (!move.isCaughtUp) return 'copy'
  if (!move.isReported) return 'ask-controller'
  return move.isInMetadata ? 'swap' : 'wait'
}
