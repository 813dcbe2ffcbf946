import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { alterReplicaLogDirs } from '../../../kafka/protocol/messages/34-alter-replica-log-dirs.ts'
import { handler, type Handler } from '../handler.ts'

interface AlterReplicaLogDirsDeps {
  /** Starts moving a replica to the log directory `path`. An ongoing move of that replica to another directory is cancelled. */
  move(path: string, topic: string, partition: number): KafkaErrorName
}

/** AlterReplicaLogDirs v1-2 (REPL-18, KIP-113). The response does not wait for the move; DescribeLogDirs shows its progress. */
export function alterReplicaLogDirsHandler(deps: AlterReplicaLogDirsDeps): Handler<typeof alterReplicaLogDirs> {
  return handler(alterReplicaLogDirs, request => {
    const byTopic = new Map<string, { partitionIndex: number; errorCode: number }[]>()
    for (const { path, topics } of request.dirs) {
      for (const { name, partitions } of topics) {
        const results = byTopic.get(name) ?? []
        byTopic.set(name, results)
        for (const partition of partitions) {
          results.push({ partitionIndex: partition, errorCode: errorCode(deps.move(path, name, partition)) })
        }
      }
    }
    return { throttleTimeMs: 0, results: [...byTopic].map(([topicName, partitions]) => ({ topicName, partitions })) }
  })
}
