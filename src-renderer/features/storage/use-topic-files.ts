// Streams the sizes and segments of all replicas of a topic. Each message has only the replicas that changed, so this hook collects them.
import { useRef, useState } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ReplicaStorage } from '../../../src-main/contract/views/storage.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { buildReplicaRows, type ReplicaRow } from './map/topic-rows.ts'

export interface TopicFiles {
  /** One row per partition, with the leader first. A row has no replicas until its partition has been read. */
  readonly rows: readonly ReplicaRow[]
  /** Whether all partitions have been read. */
  readonly isComplete: boolean
  /** Why there are no files to show, or null if there are some. */
  readonly reason: string | null
}

/** `data` is undefined until the partition count is known. */
export function useTopicFiles(
  connection: string,
  topic: string,
): { readonly data: TopicFiles | undefined; readonly failure: Failure | undefined } {
  const replicas = useRef(new Map<string, ReplicaStorage>())
  const [data, setData] = useState<TopicFiles | undefined>(undefined)
  // A reopened stream sends all replicas again.
  const clearReplicas = () => replicas.current.clear()
  const { failure } = useStream(
    'storage.topic',
    { connection, topic },
    ({ replicas: changed, partitionCount, isComplete, reason }) => {
      for (const replica of changed) replicas.current.set(`${replica.partition} ${replica.brokerId}`, replica)
      setData({ rows: buildReplicaRows(partitionCount, replicas.current.values()), isComplete, reason })
    },
    clearReplicas,
  )
  return { data, failure }
}
