import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { IsolationLevel, OffsetSpec } from '../admin/offsets.ts'
import { Canceller } from '../canceller.ts'
import { type StartPosition, resetPositions } from './start-positions.ts'
import type { KafkaClient } from '../kafka-client.ts'

/** Rejects with the error of the first partition without an answer. */
export function offsetsAt(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  isolation: IsolationLevel,
): Promise<readonly StartPosition[]> {
  const { signal } = new Canceller()
  return client.retry(() => resetPositions(client, { offsetReset: at, isolation, signal }, partitions))
}
