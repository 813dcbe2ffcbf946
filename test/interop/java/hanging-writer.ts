import { connectCluster } from '../../../broker-core/client/connect-cluster.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import {
  fetchEndOffsets,
  createUnannouncedProducer,
  openTransaction,
  writeUnannounced,
} from '../../helpers/clients/unannounced-writes.ts'

export interface LeftHanging {
  readonly producerId: number
  readonly producerEpoch: number
  ends(): ReturnType<typeof fetchEndOffsets>
  close(): Promise<void>
}

/**
 * Leaves a hanging transaction from offset 0 on, and a committed one after it. Brokers must have stopped verifying, or do so
 * soon.
 */
export async function leaveHanging(bootstrap: string, at: TopicPartition): Promise<LeftHanging> {
  const client = await connectCluster({ bootstrap, clientId: 'hanging' }, nodeEnv({ logger: { write: () => {} } }))
  const producer = await createUnannouncedProducer(client, 'forgetful')
  await eventually(
    async () => ((await writeUnannounced(client, at, producer, 'hangs')) === 'NONE' ? true : undefined),
    'verification is off',
  )
  const committed = await openTransaction(client, at, 'committed', 'careful')
  await committed.commitTransaction()
  await committed.close()
  return { ...producer, ends: () => fetchEndOffsets(client, at), close: () => client.close() }
}
