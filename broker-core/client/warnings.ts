import type { Clock } from '../kafka/env/clock.ts'
import type { ClientErrorCode, KafkaClientError } from './client-error.ts'

/** Receives warnings. The console is one, and so are most logging libraries. */
export interface Logger {
  warn(message: string): void
}

/** Logs the error if it is worth a warning. */
export type Warn = (error: KafkaClientError) => void

/** Transient errors that are normal while brokers, leaders and members come and go. They are never logged. */
const routineErrors: ReadonlySet<ClientErrorCode> = new Set<ClientErrorCode>([
  ...(['CANCELLED', 'CLOSED', 'NETWORK_EXCEPTION', 'BROKER_NOT_AVAILABLE', 'NOT_CONTROLLER'] as const),
  ...(['NOT_LEADER_OR_FOLLOWER', 'LEADER_NOT_AVAILABLE', 'FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'] as const),
  ...(['REPLICA_NOT_AVAILABLE', 'OFFSET_NOT_AVAILABLE', 'UNKNOWN_TOPIC_ID', 'INCONSISTENT_TOPIC_ID'] as const),
  ...(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS', 'REBALANCE_IN_PROGRESS'] as const),
  ...(['STALE_MEMBER_EPOCH', 'UNSTABLE_OFFSET_COMMIT', 'CONCURRENT_TRANSACTIONS'] as const),
])

/** A topic is reported only once it has been missing for this long, because it may be in the process of being created. */
const missingTopicGraceMs = 900
/** Limits both the number of warnings, and the number of missing topics that are tracked. */
const entriesMax = 100

/** Returns a function that logs each error code once, and each missing topic once. `name` identifies the client in the messages. */
export function warnings(logger: Logger | null, name: string, clock: Pick<Clock, 'monotonicMs'>): Warn {
  if (logger === null) return () => {}
  const loggedKeys = new Set<string>()
  const missingSinceMs = new Map<string, number>()
  return error => {
    const { code, context } = error
    const isMissingTopic = code === 'UNKNOWN_TOPIC_OR_PARTITION'
    const key = isMissingTopic ? `${code} ${context.topic}` : code
    if (routineErrors.has(code) || loggedKeys.has(key) || loggedKeys.size >= entriesMax) return
    if (isMissingTopic) {
      const sinceMs = missingSinceMs.get(key)
      if (sinceMs === undefined && missingSinceMs.size < entriesMax) missingSinceMs.set(key, clock.monotonicMs())
      if (sinceMs === undefined || clock.monotonicMs() - sinceMs < missingTopicGraceMs) return
    }
    loggedKeys.add(key)
    const errorText = error.retriable ? `${error.message}: trying again` : error.message
    const text = isMissingTopic ? `there is no topic ${context.topic}: waiting for it` : errorText
    logger.warn(`${name}: ${text}`)
  }
}
