/** A user's program that compiles only if both entries of the package have their real types. */
export const typedProgram = `import { type Cluster, type ProduceInput, startCluster } from 'brokerbench'
  import { type AcknowledgeType, Consumer, deserializers, Producer, RecordDeserializationError, ShareConsumer } from 'brokerbench/client'
  const consumer = new Consumer({ 'bootstrap.servers': 'a:1', 'value.deserializer': deserializers.integer })
  export const sum = async (): Promise<number> => (await consumer.poll()).reduce((all, { value }) => all + (value ?? 0), 0)
  export const address = async (): Promise<string> => (await startCluster()).bootstrap
  const tagged: ProduceInput = { value: 'a', headers: { tag: ['x', 'y'] } }
  export const seed = (cluster: Cluster) => cluster.produce('orders', [tagged, { value: 'b', headers: [{ key: 'trace', value: '1' }] }, { value: 'c', headers: { trace: '1' } }])
  const worker = new ShareConsumer({ 'bootstrap.servers': 'a:1', 'group.id': 'g', 'value.deserializer': deserializers.integer })
  export const tries = async (): Promise<number[]> => (await worker.poll()).map(it => it.deliveryCount + (it.value ?? 0))
  export const end = (error: unknown, type: AcknowledgeType) => error instanceof RecordDeserializationError && worker.acknowledge(error.record, type)
  // @ts-expect-error -- because it is a setting of the group
  new ShareConsumer({ 'bootstrap.servers': 'a:1', 'group.id': 'g', 'auto.offset.reset': 'earliest' })
  // @ts-expect-error -- because linger.ms is a number
  new Producer({ 'bootstrap.servers': 'a:1', 'linger.ms': true })`
