// An interactive lab about partitioning by key. Three customers each place two orders, the topic may get more partitions, and each
// places a third order. The learner predicts whether customers change partition. `run` plays this out on real brokers, and
// `stage.report` shows each step in the lab's sequence diagram.
import type { Picture } from '../../../contract/views/labs.ts'
import { waitForMetadataSync } from '../../../local-cluster/metadata-sync.ts'
import { experiment, type Stage } from './experiment.ts'
import { kafkaClient } from './on-brokers.ts'

const topic = 'orders'
const initialPartitions = 2
/** With three or four partitions, the hash sends two of these keys to another partition, but not Ben's. */
const customers = ['Ada', 'Ben', 'Cleo'] as const

interface Order {
  readonly customer: string
  /** Counts the customer's orders, from 1. */
  readonly number: number
  readonly partition: number
}

export const sameKey = experiment({
  name: 'same-key',
  area: 'logs',
  title: 'Which partition gets a record?',
  question:
    'The key of an order is its customer, so that each customer’s orders are in one partition. What if partitions are added?',
  choices: {
    stay: 'Each customer stays in one partition',
    move: 'Some customers move to another partition',
  },
  actors: ['Producer', 'Partition 0', 'Partition 1', 'Partition 2', 'Partition 3'],
  variants: [
    {
      title: 'Add a third partition',
      setting: 'The topic grows from two partitions to three. The producer has Kafka’s default partitioner.',
      why: 'Many keys now map to a different partition. Earlier records stay where they are, so some customers now have orders in two partitions, and nothing keeps these in order.',
      settings: { partitions: 3 },
    },
    {
      title: 'Add two partitions',
      setting: 'The topic grows from two partitions to four. The producer has Kafka’s default partitioner.',
      why: 'With twice as many partitions, about half of the keys move. Earlier records stay where they are, so these customers’ records are no longer in order.',
      settings: { partitions: 4 },
    },
    {
      title: 'Add none',
      setting: 'The topic keeps its two partitions. The producer has Kafka’s default partitioner.',
      why: 'As long as the number of partitions stays the same, so does the partition of each key.',
      settings: { partitions: 2 },
    },
  ],
  why: 'The producer divides a hash of the key by the number of partitions, and the remainder is the partition. If the order of a key matters, create enough partitions at the start, or copy the records to a new topic. Clients that use another hash, as librdkafka does by default, choose other partitions for the same keys.',
  // The sources for these texts: rules in docs/rules, and the Javadoc of a Kafka class.
  basis: ['INT-04', 'META-07', 'BuiltInPartitioner'],

  async run(stage: Stage, { partitions }: { readonly partitions: number }): Promise<readonly Order[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: initialPartitions, replicationFactor: 1 }])
    const orders: Order[] = []
    for (const number of [1, 2]) await produceOrders(stage, initialPartitions, orders, number)
    if (partitions > initialPartitions) {
      await stage.admin.createPartitions(topic, partitions)
      // The next producer may get its metadata from any broker, and would cache the old partition count from a lagging one.
      // So this refreshes the list of brokers (`[]` requests no topics), and waits until all of them have the new metadata.
      await kafkaClient(stage).refresh([])
      await waitForMetadataSync(kafkaClient(stage))
      stage.report({
        actor: 'Producer',
        text: `The topic has ${partitions} partitions now`,
        tone: 'warn',
        picture: drawPartitions(orders, partitions),
      })
    }
    const lastOrderNumber = 3
    await produceOrders(stage, partitions, orders, lastOrderNumber)
    return orders
  },

  conclude(orders) {
    const moved = customers.filter(customer => new Set(listPartitions(orders, customer)).size > 1)
    if (moved.length === 0) return { choice: 'stay', text: 'All orders of a customer are in one partition.' }
    return { choice: 'move', text: `${moved.join(' and ')} now ${moved.length === 1 ? 'has' : 'have'} orders in two partitions.` }
  },
})

const listPartitions = (orders: readonly Order[], customer: string): readonly number[] =>
  orders.filter(order => order.customer === customer).map(({ partition }) => partition)

/**
 * Produces one order for each customer, and appends these to `orders`. It uses a new producer each time, since a running one only
 * discovers new partitions every `metadata.max.age.ms`.
 */
async function produceOrders(stage: Stage, partitions: number, orders: Order[], number: number): Promise<void> {
  const producer = stage.producer({ 'linger.ms': 0 })
  for (const customer of customers) {
    const { partition } = await producer.send({ topic, key: customer, value: `order ${number}` })
    const isMoved = listPartitions(orders, customer).some(earlier => earlier !== partition)
    orders.push({ customer, number, partition })
    stage.report({
      actor: 'Producer',
      to: `Partition ${partition}`,
      text: `${customer}’s order ${number} goes to partition ${partition}`,
      picture: drawPartitions(orders, partitions),
      ...(isMoved ? { tone: 'warn' } : {}),
    })
  }
}

const drawPartitions = (orders: readonly Order[], partitions: number): Picture =>
  Array.from({ length: partitions }, (_, partition) => ({
    label: `Partition ${partition}`,
    tiles: orders
      .filter(order => order.partition === partition)
      .map(({ customer, number }, offset) => ({
        text: `${customer} ${number}`,
        colour: customers.findIndex(name => name === customer),
        position: { topic, partition, offset },
      })),
  }))
