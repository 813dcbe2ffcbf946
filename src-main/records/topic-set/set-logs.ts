import { listOffsets, type OffsetAnswer, type OffsetSpec } from '../../../broker-core/client/admin/offsets.ts'
import type { TopicSet } from '../../contract/topic-set.ts'
import type { SelectionSource } from '../search/record-selection.ts'
import { listTopicsInSet } from './list-topics.ts'

interface SetLog {
  readonly topic: string
  readonly partition: number
  readonly start: number
  readonly end: number
}

/** Measures a topic set by its offsets, without fetching a record. */
export interface SetLogs {
  /** The readable partitions that have records. */
  readonly logs: readonly SetLog[]
  /** The topics for which a lookup has failed so far. */
  readonly failedTopics: ReadonlySet<string>
  /** Responds in the order of `logs`. */
  lookUp(at: OffsetSpec): Promise<readonly OffsetAnswer[]>
  /** Returns each log's first offset at or after a time, or else its end. */
  findOffsetsAt(timestampMs: number): Promise<number[]>
}

const timeoutMs = 5_000

export async function lookUpSetLogs(set: TopicSet, { client, signal }: SelectionSource): Promise<SetLogs> {
  const names = await listTopicsInSet(client, set, signal)
  const { topics } = set.kind === 'names' ? await client.refresh(names, { signal }) : client.cluster()
  const failedTopics = new Set<string>()
  const partitions = names.flatMap(topic => {
    const all = topics.get(topic)?.partitions ?? []
    const online = all.filter(it => it.leaderId >= 0)
    if (online.length === 0 || online.length < all.length) failedTopics.add(topic)
    return online.map(({ partition }) => ({ topic, partition }))
  })
  const lookUp = (chosen: typeof partitions, at: OffsetSpec) =>
    listOffsets(
      client,
      chosen.map(({ topic, partition }) => ({ topic, partition, at })),
      { signal, timeoutMs },
    )
  const noteFailures = (responses: readonly OffsetAnswer[]) => {
    for (const { topic, error } of responses) if (error !== 'NONE') failedTopics.add(topic)
    return responses
  }

  const [starts, ends] = await Promise.all([
    lookUp(partitions, 'earliest').then(noteFailures),
    lookUp(partitions, 'latest').then(noteFailures),
  ])
  const logs = partitions
    .map((it, index) => ({ ...it, start: starts[index]?.offset ?? -1, end: ends[index]?.offset ?? -1 }))
    .filter(({ start, end }) => start >= 0 && start < end)
  return {
    logs,
    failedTopics,
    lookUp: at => lookUp(logs, at),
    async findOffsetsAt(timestampMs) {
      const responses = noteFailures(await lookUp(logs, { timestampMs }))
      return logs.map(({ end }, index) => {
        const offset = responses[index]?.offset ?? -1
        return offset < 0 ? end : Math.min(offset, end)
      })
    },
  }
}
