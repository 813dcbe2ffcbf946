import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { streamEmitted } from '../../../src-main/base/calls/emitted.ts'
import { searchCalls } from '../../../src-main/contract/calls/search.ts'
import type { Finding, PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { ClusterHost } from '../../../src-main/local-cluster/cluster-host.ts'
import type { ConnectionFindings } from '../../../src-main/diagnosis/collectors/connection-findings.ts'
import { collectEvidence } from '../../../src-main/monitoring/record-history/collect-evidence.ts'
import { buildRecordHistory } from '../../../src-main/monitoring/record-history/build-history.ts'
import { scan } from '../../../src-main/records/search/scan-loop.ts'
import { fetchAllTopics } from '../../../src-main/sampling/topics/all-topics.ts'
import type { ClusterSampler } from '../../../src-main/sampling/cluster-sampler.ts'
import { findDeadLetters } from '../../../src-main/transfer/dead-letters/find-dead-letters.ts'
import type { ProcessingLog } from '../processing-log.ts'
import type { ClusterState } from '../recording.ts'

/** What had really happened at a marked moment of a recording, and what the product said about it. */
export interface Checkpoint {
  readonly name: string
  readonly truth: ProcessingLog
  /** The records that a problem-level finding names. */
  readonly blamed: readonly PartitionPosition[]
  /** One for each record of `orders`. */
  readonly histories: readonly ExplainedRecord[]
}

export interface ExplainedRecord extends PartitionPosition {
  readonly headline: RecordHistory['headline']
  readonly groups: readonly Pick<RecordHistory['groups'][number], 'group' | 'outcome'>[]
}

interface ReplayedApp {
  readonly client: KafkaClient
  readonly sampler: ClusterSampler
  readonly host: ClusterHost
  readonly findings: ConnectionFindings
  readonly nowMs: () => number
}

const orders = 'orders'

/** Passes the same sources as the handler of `records.explain`, except for the timeline, which only explains deletions. */
async function readHistory({ topic, partition, offset }: PartitionPosition, app: ReplayedApp): Promise<RecordHistory> {
  const { client, sampler, host, findings, nowMs } = app
  const record = { kind: 'offset', partition, offset }
  const decoding = newDecoding({ topic, key: 'auto', value: 'auto' })
  const evidence = await collectEvidence(searchCalls['records.explain'].input.parse({ connection: 'local', topic, record }), {
    client,
    signal: new AbortController().signal,
    sampler,
    nowMs,
    traffic: { source: 'requests', history: (...query) => host.traffic.history(...query) },
    scan: (request, stop) => streamEmitted(stop, (emit, signal) => scan({ client, decoding, request, signal, emit })),
    diagnose: group => findings.ofGroup(group),
    listFindings: () => findings.now(),
    findDeadLetters: async (origin, signal) => findDeadLetters(client, await fetchAllTopics(client, { signal }), origin, signal),
  })
  return buildRecordHistory(evidence)
}

export async function explainRecords(positions: readonly PartitionPosition[], app: ReplayedApp): Promise<ExplainedRecord[]> {
  const explained: ExplainedRecord[] = []
  for (const position of positions) {
    const { headline, groups } = await readHistory(position, app)
    explained.push({ ...position, headline, groups })
  }
  return explained
}

export const listOrders = ({ endOffsets }: ClusterState): PartitionPosition[] =>
  (endOffsets.topics.find(it => it.name === orders)?.partitions ?? []).flatMap(({ partitionIndex: partition, offset: length }) =>
    Array.from({ length }, (_, offset) => ({ topic: orders, partition, offset })),
  )

export const listBlamedRecords = (findings: readonly Finding[]): PartitionPosition[] =>
  findings.flatMap(({ level, about }) => (level === 'problem' && 'records' in about ? (about.records ?? []) : []))

export const listCommits = ({ committedOffsets }: ClusterState): ProcessingLog['commits'] =>
  committedOffsets.groups.flatMap(({ groupId: group, topics }) =>
    (topics.find(it => it.name === orders)?.partitions ?? []).map(it => ({
      group,
      partition: it.partitionIndex,
      offset: it.committedOffset,
    })),
  )
