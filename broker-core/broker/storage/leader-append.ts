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

interface JudgedLog {
  readonly producerStates: ProducerStates
  isRestored(offset: number): boolean
}

/** Checks what a leader was asked to append, without touching the log. Sets the append time if the topic requires it. */
export function judgeLeaderAppend(
  given: Uint8Array,
  options: LeaderAppend,
  config: LogConfig,
  rules: BatchRules,
  log: JudgedLog,
  env: StorageEnv,
): LeaderVerdict {
  const nowMs = env.clock.nowMs()
  if (options.origin !== 'client') {
    const rejection =
      options.origin === 'coordinator'
        ? markerRejection(given, options.transactionVersion ?? 0, log.producerStates, env)
        : undefined
    return rejection === undefined ? withAppendTime(given, options, config, nowMs, env) : { kind: 'rejected', rejection }
  }
  const summary = validateClientBatch(given, rules, {
    nowMs,
    crc32c: env.crc32c,
    compression: env.compression,
    produceVersion: options.produceVersion,
  })
  if ('error' in summary) return { kind: 'rejected', rejection: summary }
  const sequence = sequenceVerdict(given, options, log)
  if (sequence !== undefined) return sequence
  if (config.timestampType === 'CreateTime') correctMaxTimestamp(given, summary.maxTimestampMs, env)
  const bytes = needsRecompression(given, rules) ? recompress(given, summary, config, env) : given
  const rejection = sizeRejection(bytes.length, rules)
  return rejection === undefined ? withAppendTime(bytes, options, config, nowMs, env) : { kind: 'rejected', rejection }
}

/** PROD-15: retention and the time index rely on this field, which some clients leave at -1 or 0. */
function correctMaxTimestamp(bytes: Uint8Array, maxTimestampMs: number, env: StorageEnv): void {
  if (batchMaxTimestamp(bytes, 0) !== maxTimestampMs || batchIsLogAppendTime(bytes, 0))
    stampMaxTimestamp(bytes, 0, maxTimestampMs, env.crc32c)
}

function sequenceVerdict(bytes: Uint8Array, options: LeaderAppend, log: JudgedLog): LeaderVerdict | undefined {
  const producerId = batchProducerId(bytes, 0)
  if (producerId < 0) return undefined
  const mustStartAtZero = batchIsTransactional(bytes, 0) && (options.produceVersion ?? 0) >= transactionsV2ProduceVersion
  const entry = log.producerStates.get(producerId)
  const verdict = judgeSequence(entry, bytes, 0, mustStartAtZero)
  if (verdict.kind === 'append') return undefined
  if (verdict.kind === 'duplicate') return verdict
  // A restore has removed the batches in between, and a refusal would end a producer of librdkafka. A transaction must not go on
  // without them.
  const last = verdict.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' ? entry?.batches.at(-1) : undefined
  if (last !== undefined && !batchIsTransactional(bytes, 0) && log.isRestored(last.lastOffset)) return undefined
  return { kind: 'rejected', rejection: { error: verdict.error, message: verdict.message } }
}

/** TXN-12, as far as a partition can check it. */
function markerRejection(
  bytes: Uint8Array,
  transactionVersion: number,
  producers: ProducerStates,
  env: StorageEnv,
): BatchRejection | undefined {
  const marker = transactionMarkerIn(bytes, 0, env.compression)
  const entry = marker === undefined ? undefined : producers.get(marker.producerId)
  if (marker === undefined || entry === undefined) return undefined
  const mustBeHigher = transactionVersion >= 2 && entry.currentTransactionFirstOffset >= 0
  if (marker.producerEpoch < entry.producerEpoch || (mustBeHigher && marker.producerEpoch === entry.producerEpoch)) {
    return {
      error: 'INVALID_PRODUCER_EPOCH',
      message: `Marker epoch ${marker.producerEpoch} is too old for the producer's ${entry.producerEpoch}`,
    }
  }
  if (marker.coordinatorEpoch >= entry.coordinatorEpoch) return undefined
  return {
    error: 'TRANSACTION_COORDINATOR_FENCED',
    message: `Coordinator epoch ${marker.coordinatorEpoch} is older than ${entry.coordinatorEpoch}`,
  }
}

/** PROD-06. */
function recompress(bytes: Uint8Array, summary: RecordsSummary, config: LogConfig, env: StorageEnv): Uint8Array {
  assert(config.compression !== 'producer', 'the topic has a codec of its own')
  const convert = summary.hasSequentialOffsets ? recompressBatch : renumberBatch
  return convert(bytes, config.compression, config.compressionLevel, env)
}

/** PROD-05. */
function withAppendTime(
  bytes: Uint8Array,
  options: LeaderAppend,
  config: LogConfig,
  nowMs: number,
  env: StorageEnv,
): LeaderVerdict {
  if (config.timestampType !== 'LogAppendTime' || options.origin === 'raft') return { kind: 'append', bytes, logAppendTimeMs: -1 }
  for (let at = 0, end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    stampLogAppendTime(bytes, at, nowMs, env.crc32c)
  }
  return { kind: 'append', bytes, logAppendTimeMs: nowMs }
}

/** PROD-07: writes offsets from `firstOffset` on and the leader's epoch into the batches. Returns the last offset. */
export function stampBatches(bytes: Uint8Array, firstOffset: number, leaderEpoch: number): number {
  let next = firstOffset
  let at = 0
  for (let end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    stampOffsetAndEpoch(bytes, at, next, leaderEpoch)
    next += batchLastOffsetDelta(bytes, at) + 1
  }
  assert(at === bytes.length && next > firstOffset, 'a leader appends whole batches')
  return next - 1
}
