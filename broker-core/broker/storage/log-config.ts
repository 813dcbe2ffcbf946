import { topicConfigBoolean, topicConfigList, topicConfigNumber, topicConfigText } from '../../kafka/model/topic-configs.ts'
import type { CompressionName } from '../../kafka/env/codec.ts'
import type { LogConfigInput } from './partition-log.ts'

/** The topic configurations that affect storage, parsed. Long.MAX_VALUE means no limit. */
export interface LogConfig {
  readonly compact: boolean
  readonly delete: boolean
  /** `producer` keeps the compression that the producer has used. */
  readonly compression: CompressionName | 'producer'
  /** Undefined means the codec's default level. */
  readonly compressionLevel: number | undefined
  readonly deleteRetentionMs: number
  readonly fileDeleteDelayMs: number
  readonly flushMessages: number
  readonly flushMs: number
  readonly indexIntervalBytes: number
  readonly maxCompactionLagMs: number
  readonly maxMessageBytes: number
  readonly decompressedRecordBytesMax: number
  readonly timestampAfterMaxMs: number
  readonly timestampBeforeMaxMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly minCleanableDirtyRatio: number
  readonly minCompactionLagMs: number
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly segmentJitterMs: number
  readonly segmentMs: number
  readonly preallocate: boolean
  readonly allowsUncleanElection: boolean
}

export function parseLogConfig(input: LogConfigInput): LogConfig {
  const readNumber = (name: string) => topicConfigNumber(input, name)
  const policies = topicConfigList(input, 'cleanup.policy')
  const compression = parseCompression(topicConfigText(input, 'compression.type'))
  return {
    compact: policies.includes('compact'),
    delete: policies.includes('delete'),
    compression,
    compressionLevel: readCompressionLevel(compression, readNumber),
    deleteRetentionMs: readNumber('delete.retention.ms'),
    fileDeleteDelayMs: readNumber('file.delete.delay.ms'),
    flushMessages: readNumber('flush.messages'),
    flushMs: readNumber('flush.ms'),
    indexIntervalBytes: readNumber('index.interval.bytes'),
    maxCompactionLagMs: readNumber('max.compaction.lag.ms'),
    maxMessageBytes: readNumber('max.message.bytes'),
    decompressedRecordBytesMax: readNumber('max.decompressed.message.bytes'),
    timestampAfterMaxMs: readNumber('message.timestamp.after.max.ms'),
    timestampBeforeMaxMs: readNumber('message.timestamp.before.max.ms'),
    timestampType: topicConfigText(input, 'message.timestamp.type') === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
    minCleanableDirtyRatio: readNumber('min.cleanable.dirty.ratio'),
    minCompactionLagMs: readNumber('min.compaction.lag.ms'),
    retentionBytes: readNumber('retention.bytes'),
    retentionMs: readNumber('retention.ms'),
    segmentBytes: readNumber('internal.segment.bytes' in input ? 'internal.segment.bytes' : 'segment.bytes'),
    segmentIndexBytes: readNumber('segment.index.bytes'),
    segmentJitterMs: readNumber('segment.jitter.ms'),
    segmentMs: readNumber('segment.ms'),
    preallocate: topicConfigBoolean(input, 'preallocate'),
    allowsUncleanElection: topicConfigBoolean(input, 'unclean.leader.election.enable'),
  }
}

const parseCompression = (name: string): LogConfig['compression'] =>
  name === 'uncompressed' ? 'none' : (name as LogConfig['compression'])

function readCompressionLevel(compression: LogConfig['compression'], readNumber: (name: string) => number): number | undefined {
  if (compression === 'gzip') {
    const level = readNumber('compression.gzip.level')
    return level === -1 ? undefined : level
  }
  return compression === 'zstd' ? readNumber('compression.zstd.level') : undefined
}
