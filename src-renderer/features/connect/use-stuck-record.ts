import { useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { ConnectorDetail } from '../../../src-main/contract/views/connect.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import type { TopicDetail } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { sinkOffset } from './offset-text.ts'
import type { SinkOffset } from './offset-text.ts'

/** Records of each partition. A task commits only now and then, so the record may be well after its offset. */
const searchedMax = 100_000
const notJson = `typeof value === 'string' && (() => { try { JSON.parse(value); return false } catch { return true } })()`

/**
 * The record at which a sink stopped because its value is not JSON. The worker does not name it, so it is searched after the offsets of the
 * connector. Undefined for other failures, for sinks of several topics, and if nothing is found.
 */
export function useStuckRecord(
  connection: string,
  detail: ConnectorDetail,
  trace: string,
): (RecordRow & { readonly topic: string }) | undefined {
  const topics = detail.topics.length > 0 ? detail.topics : detail.activeTopics
  const topic = topics.length === 1 && /JsonConverter[\s\S]*Json(Parse|EOF)Exception/.test(trace) ? topics[0] : undefined
  const partitions = useCall('topics.detail', topic === undefined ? null : { connection, topic }).data
  const offsets = useCall('connect.offsets', topic === undefined ? null : { connection, connector: detail.name }).data
  const [found, setFound] = useState<RecordRow | undefined>()
  const scan =
    partitions &&
    offsets &&
    scanOf(
      connection,
      partitions,
      offsets.flatMap(it => sinkOffset(it) ?? []),
    )
  useStream('records.scan', scan ?? null, item => item.kind === 'hits' && setFound(item.rows[0]))
  return topic === undefined || found === undefined ? undefined : { ...found, topic }
}

function scanOf(connection: string, { name, partitions }: TopicDetail, offsets: readonly SinkOffset[]): InputOf<'records.scan'> {
  const ranges = partitions.flatMap(({ partition, startOffset, endOffset }) => {
    const committed = offsets.find(it => it.topic === name && it.partition === partition)?.offset ?? 0
    const fromOffset = Math.max(committed, startOffset ?? 0)
    const toOffset = Math.min(fromOffset + searchedMax, endOffset ?? 0)
    return fromOffset < toOffset ? [{ partition, fromOffset, toOffset }] : []
  })
  const filter = { kind: 'javascript', expression: notJson } as const
  return { connection, topic: name, ranges, filter, valueDecoder: 'text', isolation: 'read-uncommitted', hitsMax: 1 }
}
