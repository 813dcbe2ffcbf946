// A coordinator changes its state before it appends the records, so it must know in advance whether its log would reject them.
// This file predicts fencing errors, and translates the log's errors into those that a coordinator may return to clients.
// A fact is one entry of the coordinator's log: a record, or the marker that ends a transaction. Only the facts of a transaction have
// a `producer`.

import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { FactLog } from '../ports.ts'
import type { FactBatches } from './fact-batches.ts'
import type { PersistedFact, PersistedMarker } from './machine.ts'

/**
 * Returns the error that the log would give if this fact comes from a fenced producer or coordinator. Markers in `unwrittenBatches` count
 * as written, because they will reach the log first.
 */
export function findFencingError(fact: PersistedFact, unwrittenBatches: FactBatches, log: FactLog): KafkaErrorName | undefined {
  const pendingMarker = fact.producer && unwrittenBatches.markerOf(fact.producer.producerId)
  const pendingMarkerError = pendingMarker && findMarkerFencingError(fact, pendingMarker)
  return pendingMarkerError ?? findLogFencingError(fact, log)
}

/** Checks a fact against the producer and coordinator epochs that the log already knows. */
function findLogFencingError(fact: PersistedFact, log: FactLog): KafkaErrorName | undefined {
  if (fact.kind === 'marker') {
    const markerWithProducerFields = { ...fact.producer, ...fact }
    return log.markerRefusal(markerWithProducerFields)
  }
  const hasOutdatedEpoch = fact.producer !== undefined && log.isZombie(fact.producer)
  return hasOutdatedEpoch ? 'INVALID_PRODUCER_EPOCH' : undefined
}

/** The error that the log would give for this fact once `pendingMarker` is written. */
function findMarkerFencingError(fact: PersistedFact, pendingMarker: PersistedMarker): KafkaErrorName | undefined {
  const epoch = fact.producer?.producerEpoch ?? 0
  if (epoch < pendingMarker.producer.producerEpoch) return 'INVALID_PRODUCER_EPOCH'
  const isFromOlderCoordinator = fact.kind === 'marker' && fact.coordinatorEpoch < pendingMarker.coordinatorEpoch
  return isFromOlderCoordinator ? 'TRANSACTION_COORDINATOR_FENCED' : undefined
}

/** The coordinator error for an error of its log, as in Kafka. */
export function asCoordinatorError(error: KafkaErrorName): KafkaErrorName {
  switch (error) {
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND':
    case 'REQUEST_TIMED_OUT':
      return 'COORDINATOR_NOT_AVAILABLE'
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'FENCED_LEADER_EPOCH':
    case 'KAFKA_STORAGE_ERROR':
      return 'NOT_COORDINATOR'
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
    case 'INVALID_FETCH_SIZE':
      return 'UNKNOWN_SERVER_ERROR'
    default:
      return error
  }
}
