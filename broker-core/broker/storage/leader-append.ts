// Checks the batches that a partition's leader is about to append, and stamps them with timestamps, offsets and the leader epoch. Batches
// are changed in place. The functions that read a batch take its bytes and its start position, which is 0 for the first or only batch.
import { assert } from '../../kafka/base/assert.ts'
import {
  batchIsLogAppendTime,
  batchIsTransactional,
  batchLastOffsetDelta,
  batchMaxTimestamp,
  batchProducerId,
  stampLogAppendTime,
  stampMaxTimestamp,
  stampOffsetAndEpoch,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import { recompressBatch, renumberBatch } from '../../kafka/records/batch-recompression.ts'
import {
  type BatchRejection,
  type BatchRules,
  needsRecompression,
  type RecordsSummary,
  sizeRejection,
  validateClientBatch,
} from '../../kafka/records/batch-validation.ts'
import type { LogConfig } from './log-config.ts'
import type { StorageEnv } from './directory/log-directory-port.ts'
import { transactionMarkerIn } from './producers/log-producers.ts'
import type { LeaderAppend } from './partition-log.ts'
import { judgeSequence, type ProducerStates, type RememberedBatch } from './producers/producer-state.ts'

/** `logAppendTimeMs` is -1 unless the batches were stamped with the append time. */
type LeaderVerdict =
  | { readonly kind: 'append'; readonly bytes: Uint8Array; readonly logAppendTimeMs: number }
  | { readonly kind: 'duplicate'; readonly batch: RememberedBatch }
  | { readonly kind: 'rejected'; readonly rejection: BatchRejection }

/** From this version of Produce on, the first sequence of a transactional producer must be 0 (IDEM-07, transactions v2). */
const transactionsV2ProduceVersion = 12

export const batchRulesOf = (config: LogConfig): BatchRules => ({
  maxMessageBytes: config.maxMessageBytes,
  decompressedRecordBytesMax: config.decompressedRecordBytesMax,
  segmentBytesMax: config.segmentBytes,
  compacted: config.compact,
  compression: config.compression,
  timestampType: config.timestampType,
  timestampBeforeMaxMs: config.timestampBeforeMaxMs,
  timestampAfterMaxMs: config.timestampAfterMaxMs,
})

interface TargetLog {
  readonly producerStates: ProducerStates
  /** Whether the record at this offset was written before the local cluster was restored from a snapshot. */
  isRestored(offset: number): boolean
}

/** Checks what a leader was asked to append, without touching the log. Sets the append time if the topic requires it. */
export function judgeLeaderAppend(
  receivedBytes: Uint8Array,
  options: LeaderAppend,
  config: LogConfig,
  rules: BatchRules,
  log: TargetLog,
  env: StorageEnv,
): LeaderVerdict {
  const nowMs = env.clock.nowMs()
  // The brokers create the batches of all other origins themselves. Only the epochs of a coordinator's transaction marker are checked.
  if (options.origin !== 'client') {
    const isFromCoordinator = options.origin === 'coordinator'
    const markerRejection = isFromCoordinator
      ? checkMarkerEpochs(receivedBytes, options.transactionVersion ?? 0, log.producerStates, env)
      : undefined
    if (markerRejection !== undefined) return { kind: 'rejected', rejection: markerRejection }
    return acceptWithAppendTime(receivedBytes, options, config, nowMs, env)
  }
  const summary = validateClientBatch(receivedBytes, rules, {
    nowMs,
    crc32c: env.crc32c,
    compression: env.compression,
    produceVersion: options.produceVersion,
  })
  if ('error' in summary) return { kind: 'rejected', rejection: summary }
  const sequenceVerdict = checkSequence(receivedBytes, options, log)
  if (sequenceVerdict !== undefined) return sequenceVerdict
  if (config.timestampType === 'CreateTime') correctMaxTimestamp(receivedBytes, summary.maxTimestampMs, env)
  const bytes = needsRecompression(receivedBytes, rules) ? recompress(receivedBytes, summary, config, env) : receivedBytes
  // Recompression may have made the batch larger.
  const rejection = sizeRejection(bytes.length, rules)
  return rejection === undefined ? acceptWithAppendTime(bytes, options, config, nowMs, env) : { kind: 'rejected', rejection }
}

/**
 * For a topic with CreateTime, corrects the batch's max timestamp, which some clients leave at -1 or 0. Retention and the time index rely
 * on it (PROD-15). Stamping also resets the batch's timestamp type, in case the client has set it to LogAppendTime.
 */
function correctMaxTimestamp(bytes: Uint8Array, maxTimestampMs: number, env: StorageEnv): void {
  if (batchMaxTimestamp(bytes, 0) !== maxTimestampMs || batchIsLogAppendTime(bytes, 0))
    stampMaxTimestamp(bytes, 0, maxTimestampMs, env.crc32c)
}

/** Checks the sequence number of an idempotent producer's batch. Returns undefined if the batch may be appended. */
function checkSequence(bytes: Uint8Array, options: LeaderAppend, log: TargetLog): LeaderVerdict | undefined {
  const producerId = batchProducerId(bytes, 0)
  if (producerId < 0) return undefined
  const mustStartAtZero = batchIsTransactional(bytes, 0) && (options.produceVersion ?? 0) >= transactionsV2ProduceVersion
  const producerState = log.producerStates.get(producerId)
  const verdict = judgeSequence(producerState, bytes, 0, mustStartAtZero)
  if (verdict.kind === 'append') return undefined
  if (verdict.kind === 'duplicate') return verdict
  // Restoring the local cluster from a snapshot removes a producer's newer batches, which leaves a gap in its sequence. That gap is
  // accepted, because the error would be fatal to a librdkafka producer. A transaction, however, must not continue without its batches.
  const batchBeforeGap = verdict.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' ? producerState?.batches.at(-1) : undefined
  const isAcceptableGap =
    batchBeforeGap !== undefined && !batchIsTransactional(bytes, 0) && log.isRestored(batchBeforeGap.lastOffset)
  if (isAcceptableGap) return undefined
  return { kind: 'rejected', rejection: { error: verdict.error, message: verdict.message } }
}

/** Rejects a transaction marker with an outdated producer epoch or coordinator epoch (TXN-12). */
function checkMarkerEpochs(
  bytes: Uint8Array,
  transactionVersion: number,
  producers: ProducerStates,
  env: StorageEnv,
): BatchRejection | undefined {
  const marker = transactionMarkerIn(bytes, 0, env.compression)
  const producerState = marker === undefined ? undefined : producers.get(marker.producerId)
  if (marker === undefined || producerState === undefined) return undefined
  // With transactions v2, the marker that ends an open transaction must bump the producer epoch.
  const hasOpenTransaction = producerState.currentTransactionFirstOffset >= 0
  const needsHigherEpoch = transactionVersion >= 2 && hasOpenTransaction
  const producerEpochMin = needsHigherEpoch ? producerState.producerEpoch + 1 : producerState.producerEpoch
  if (marker.producerEpoch < producerEpochMin) {
    return {
      error: 'INVALID_PRODUCER_EPOCH',
      message: `Marker epoch ${marker.producerEpoch} is too old for the producer's ${producerState.producerEpoch}`,
    }
  }
  if (marker.coordinatorEpoch >= producerState.coordinatorEpoch) return undefined
  return {
    error: 'TRANSACTION_COORDINATOR_FENCED',
    message: `Coordinator epoch ${marker.coordinatorEpoch} is older than ${producerState.coordinatorEpoch}`,
  }
}

/** Converts a batch to the topic's codec. If its records are not numbered consecutively, they are also renumbered (PROD-06). */
function recompress(bytes: Uint8Array, summary: RecordsSummary, config: LogConfig, env: StorageEnv): Uint8Array {
  assert(config.compression !== 'producer', 'the topic has a codec of its own')
  const convert = summary.hasSequentialOffsets ? recompressBatch : renumberBatch
  return convert(bytes, config.compression, config.compressionLevel, env)
}

/** Accepts the batches. With LogAppendTime, it stamps them with the current time (PROD-05), unless they are for the KRaft log. */
function acceptWithAppendTime(
  bytes: Uint8Array,
  options: LeaderAppend,
  config: LogConfig,
  nowMs: number,
  env: StorageEnv,
): LeaderVerdict {
  if (config.timestampType !== 'LogAppendTime' || options.origin === 'raft') return { kind: 'append', bytes, logAppendTimeMs: -1 }
  // `batchEnd` returns -1 when no further batch follows.
  for (let at = 0, end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    stampLogAppendTime(bytes, at, nowMs, env.crc32c)
  }
  return { kind: 'append', bytes, logAppendTimeMs: nowMs }
}

/** PROD-07: writes offsets from `firstOffset` on and the leader's epoch into the batches. Returns the last offset. */
export function stampBatches(bytes: Uint8Array, firstOffset: number, leaderEpoch: number): number {
  let nextOffset = firstOffset
  let at = 0
  for (let end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    stampOffsetAndEpoch(bytes, at, nextOffset, leaderEpoch)
    nextOffset += batchLastOffsetDelta(bytes, at) + 1
  }
  assert(at === bytes.length && nextOffset > firstOffset, 'a leader appends whole batches')
  return nextOffset - 1
}
