import { useRef, useState } from 'react'
import type { ReplicaStorage } from '../../../src-main/contract/views/topic-storage.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { replicaRows } from './topic-rows.ts'
import type { ReplicaRow } from './topic-rows.ts'

export interface TopicFiles {
  /** One for each partition, without replicas as long as those have not been read. */
  readonly rows: readonly ReplicaRow[]
  readonly isComplete: boolean
  /** Why there are no files to show. */
  readonly reason: string | null
}

/** The files of all partitions, as they are read. Undefined until the number of partitions is known. */
export function useTopicStorage(
  connection: string,
  topic: string,
): { readonly data: TopicFiles | undefined; readonly failure: Failure | undefined } {
  const replicas = useRef(new Map<string, ReplicaStorage>())
  const [data, setData] = useState<TopicFiles | undefined>(undefined)
  const { failure } = useStream(
    'storage.topic',
    { connection, topic },
    ({ replicas: changed, partitionCount, isComplete, reason }) => {
      for (const replica of changed) replicas.current.set(`${replica.partition} ${replica.brokerId}`, replica)
      setData({ rows: replicaRows(partitionCount, replicas.current.values()), isComplete, reason })
    },
    () => replicas.current.clear(),
  )
  return { data, failure }
}
