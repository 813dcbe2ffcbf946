import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeLogDirs } from '../../../kafka/protocol/messages/35-describe-log-dirs.ts'
import { handler, type Handler } from '../handler.ts'

interface DescribeLogDirsDeps {
  /** Reads the state of each directory. A port, because handlers do not use storage. */
  directories(): readonly LogDirectoryReport[]
}

export interface LogDirectoryReport {
  readonly path: string
  readonly isOffline: boolean
  /** KIP-1066. */
  readonly isCordoned: boolean
  /** Of the volume; undefined when it is unknown. */
  readonly space: { readonly totalBytes: number; readonly freeBytes: number } | undefined
  readonly replicas: readonly ReplicaSize[]
}

export interface ReplicaSize {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** How many offsets its log end is behind the high watermark, or a copy behind its log. */
  readonly offsetLag: number
  /** REPL-18: it is being moved to this directory. */
  readonly isFuture: boolean
}

type Request = RequestOf<typeof describeLogDirs>
type Result = ResponseOf<typeof describeLogDirs>['results'][number]

/** DescribeLogDirs v1-5: META-10. */
export function describeLogDirsHandler(deps: DescribeLogDirsDeps): Handler<typeof describeLogDirs> {
  return handler(describeLogDirs, request => {
    const isWanted = wantedBy(request)
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      results: deps.directories().map(directory => resultOf(directory, isWanted)),
    }
  })
}

/** Null: everything. */
function wantedBy(request: Request): (replica: ReplicaSize) => boolean {
  if (request.topics === null) return () => true
  const wanted = new Map(request.topics.map(({ topic, partitions }) => [topic, new Set(partitions)]))
  return replica => wanted.get(replica.topic)?.has(replica.partition) === true
}

function resultOf(directory: LogDirectoryReport, isWanted: (replica: ReplicaSize) => boolean): Result {
  const byTopic = new Map<string, Result['topics'][number]['partitions'][number][]>()
  for (const replica of directory.isOffline ? [] : directory.replicas) {
    if (!isWanted(replica)) continue
    const partitions = byTopic.get(replica.topic) ?? []
    byTopic.set(replica.topic, partitions)
    const { partition, sizeBytes, offsetLag, isFuture } = replica
    partitions.push({ partitionIndex: partition, partitionSize: sizeBytes, offsetLag, isFutureKey: isFuture })
  }
  return {
    errorCode: errorCode(directory.isOffline ? 'KAFKA_STORAGE_ERROR' : 'NONE'),
    logDir: directory.path,
    topics: [...byTopic].map(([name, partitions]) => ({ name, partitions })),
    totalBytes: directory.space?.totalBytes ?? -1,
    usableBytes: directory.space?.freeBytes ?? -1,
    isCordoned: directory.isCordoned,
  }
}
