import type { MetadataState } from '../../../src-main/contract/views/metadata.ts'
import { valuesIn } from '../clients/kafka-dump.ts'

interface DumpedRecord {
  readonly offset: number
  readonly epoch: number
  readonly atMs: number
  /** Kafka's name in capitals, such as `TOPIC_RECORD`. */
  readonly type: string
  readonly data: Readonly<Record<string, unknown>>
}

/** The records as Kafka's dump tool decodes them. It leaves out fields with their default value. */
export function dumpedRecords(lines: readonly string[]): DumpedRecord[] {
  let epoch = -1
  return lines.flatMap(line => {
    const { offset, CreateTime, partitionLeaderEpoch } = valuesIn(line)
    if (partitionLeaderEpoch !== undefined) epoch = Number(partitionLeaderEpoch)
    const payload = / payload: (\{.*\})$/.exec(line)?.[1]
    if (payload === undefined) return []
    const { type, data } = JSON.parse(payload) as Pick<DumpedRecord, 'type' | 'data'>
    return type === 'NO_OP_RECORD' ? [] : [{ offset: Number(offset), epoch, atMs: Number(CreateTime), type, data }]
  })
}

/** Replays the records before an offset with a naive model, and returns a line for each partition. */
export function partitionsBefore(records: readonly DumpedRecord[], offset: number): string[] {
  const names = new Map<unknown, unknown>()
  const partitions = new Map<string, Record<string, unknown>>()
  for (const { type, data } of records.filter(it => it.offset < offset)) {
    const key = `${names.get(data.topicId)}-${data.partitionId}`
    if (type === 'TOPIC_RECORD') names.set(data.topicId, data.name)
    if (type === 'REMOVE_TOPIC_RECORD')
      for (const [name, it] of partitions) if (it.topicId === data.topicId) partitions.delete(name)
    if (type === 'PARTITION_RECORD') partitions.set(key, { ...data })
    if (type !== 'PARTITION_CHANGE_RECORD') continue
    const before = partitions.get(key) ?? {}
    const epoch = Number(before.leaderEpoch) + ('leader' in data ? 1 : 0)
    partitions.set(key, { ...before, ...data, leaderEpoch: epoch })
  }
  const list = (ids: unknown) => (ids as readonly number[]).join(', ') || 'none'
  const lines = [...partitions].map(([name, it]) => {
    const leader = it.leader === -1 ? 'none' : it.leader
    return `${name} leader ${leader} · replicas ${list(it.replicas)} · in sync ${list(it.isr)} · epoch ${it.leaderEpoch}`
  })
  return lines.sort()
}

/** The same lines, from what the workbench shows. */
export const shownPartitions = ({ sections }: MetadataState): string[] =>
  (sections.find(it => it.kind === 'topics')?.items ?? [])
    .flatMap(({ name, facts }) => facts.slice(1).map(([part, text]) => `${name}-${part.replace('partition ', '')} ${text}`))
    .sort()
