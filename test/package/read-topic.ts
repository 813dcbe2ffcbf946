import type { ClientProperties, SecurityProperties } from '../../broker-core/client/node/index.ts'
import { loadClient, type Installation } from '../helpers/releases/programs.ts'

/** Reads a whole topic without transactions, ordered by partition and offset. Bytes are returned as text in the given encoding. */
export async function readTopic(
  installation: Installation,
  connection: ClientProperties & SecurityProperties,
  topic: string,
  encoding: 'utf8' | 'hex' = 'utf8',
): Promise<object[]> {
  const { Admin, Consumer } = loadClient(installation)
  const admin = new Admin(connection)
  const consumer = new Consumer({ ...connection, 'auto.offset.reset': 'earliest', 'fetch.max.wait.ms': 50 })
  const decode = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString(encoding)
  try {
    const [description] = await admin.describeTopics([topic])
    const partitions = description?.partitions.map((_, partition) => ({ topic, partition })) ?? []
    const count = (await admin.listOffsets(partitions, 'latest')).reduce((sum, { offset }) => sum + offset, 0)
    consumer.assign(partitions)
    const records = []
    while (records.length < count) records.push(...(await consumer.poll()))
    return records
      .sort((a, b) => a.partition - b.partition || a.offset - b.offset)
      .map(({ partition, offset, timestamp, key, value, headers }) => ({
        partition,
        offset,
        timestamp,
        key: decode(key),
        value: decode(value),
        headers: headers.map(header => [header.key, decode(header.value)]),
      }))
  } finally {
    await Promise.all([consumer.close(), admin.close()])
  }
}
