import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeLogDirs } from '../../../kafka/protocol/messages/35-describe-log-dirs.ts'
import { handler, type Handler } from '../handler.ts'

interface DescribeLogDirsDeps {
  /** Reads the state of each directory. It is passed in, because handlers do not depend on the storage layer. */
  directories(): readonly LogDirectoryReport[]
}

export interface LogDirectoryReport {
  readonly path: string
  readonly isOffline: boolean
  /** A cordoned directory gets no new replicas (KIP-1066). */
  readonly isCordoned: boolean
  /** The size of the directory's volume; undefined if it is unknown. */
  readonly space: { readonly totalBytes: number; readonly freeBytes: number } | undefined
  readonly replicas: readonly ReplicaSize[]
}

export interface ReplicaSize {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** How far its log end offset is behind the high watermark. For a future replica, how far it is behind the current one. */
  readonly offsetLag: number
  /** True for the copy of a replica that is being moved to this directory (REPL-18). */
  readonly isFuture: boolean
}

type Request = RequestOf<typeof describeLogDirs>
type Result = ResponseOf<typeof describeLogDirs>['results'][number]

/** Handles DescribeLogDirs v1-5 (META-10). */
export function describeLogDirsHandler(deps: DescribeLogDirsDeps): Handler<typeof describeLogDirs> {
  return handler(describeLogDirs, request => {
    const isRequested = createReplicaFilter(request)
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      results: deps.directories().map(directory => describeDirectory(directory, isRequested)),
    }
  })
}

/** A request whose `topics` is null asks for all replicas. */
function createReplicaFilter(request: Request): (replica: ReplicaSize) => boolean {
  if (request.topics === null) return () => true
  const requestedPartitions = new Map(request.topics.map(({ topic, partitions }) => [topic, new Set(partitions)]))
  return replica => requestedPartitions.get(replica.topic)?.has(replica.partition) === true
}

function describeDirectory(directory: LogDirectoryReport, isRequested: (replica: ReplicaSize) => boolean): Result {
  const partitionsByTopic = new Map<string, Result['topics'][number]['partitions'][number][]>()
  for (const replica of directory.isOffline ? [] : directory.replicas) {
    if (!isRequested(replica)) continue
    const partitions = partitionsByTopic.get(replica.topic) ?? []
    partitionsByTopic.set(replica.topic, partitions)
    const { partition, sizeBytes, offsetLag, isFuture } = replica
    partitions.push({ partitionIndex: partition, partitionSize: sizeBytes, offsetLag, isFutureKey: isFuture })
  }
  return {
    errorCode: errorCode(directory.isOffline ? 'KAFKA_STORAGE_ERROR' : 'NONE'),
    logDir: directory.path,
    topics: [...partitionsByTopic].map(([name, partitions]) => ({ name, partitions })),
    totalBytes: directory.space?.totalBytes ?? -1,
    usableBytes: directory.space?.freeBytes ?? -1,
    isCordoned: directory.isCordoned,
  }
}
