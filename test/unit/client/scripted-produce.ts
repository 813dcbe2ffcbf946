import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import type { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { readBatchHeader } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { env } from '../../helpers/system/loopback.ts'
import type { ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

/** A batch as the broker received it. */
export interface Appended {
  readonly nodeId: number
  readonly values: readonly string[]
  readonly header: ReturnType<typeof readBatchHeader>
  readonly bytes: Uint8Array
}

/** The broker's response to a batch, perhaps with the new leader of the partition. */
export type Verdict = KafkaErrorName | { readonly error: KafkaErrorName; readonly leaderId: number; readonly leaderEpoch: number }

export function batchIn(body: RequestOf<typeof produce>, nodeId: number): Appended {
  const bytes = body.topicData[0]?.partitionData[0]?.records?.chunks[0] ?? new Uint8Array(0)
  const values = [...recordsOf(bytes, env.compression)].map(it => new TextDecoder().decode(it.value ?? new Uint8Array(0)))
  return { nodeId, values, header: readBatchHeader(bytes), bytes }
}

export function verdictReply(cluster: ScriptedCluster, verdict: Verdict, baseOffset: number): ResponseOf<typeof produce> {
  const error = typeof verdict === 'string' ? verdict : verdict.error
  const currentLeader = typeof verdict === 'string' ? { leaderId: -1, leaderEpoch: -1 } : verdict
  const partition = {
    index: 0,
    errorCode: errorCode(error),
    baseOffset: error === 'NONE' ? baseOffset : -1,
    logAppendTimeMs: -1,
    logStartOffset: 0,
    recordErrors: [],
    errorMessage: null,
    currentLeader,
  }
  const nodeEndpoints = cluster.servers.map((it, index) => ({ nodeId: index + 1, host: '127.0.0.1', port: it.port, rack: null }))
  return {
    throttleTimeMs: 0,
    responses: [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitionResponses: [partition] }],
    nodeEndpoints: typeof verdict === 'string' ? [] : nodeEndpoints,
  }
}
