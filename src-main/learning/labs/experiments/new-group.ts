// A lab experiment that shows where a consumer group starts to read. The user predicts the answer by picking one of the `choices`. `run`
// then plays one of the `variants` on real brokers and reports its steps to the `stage`, and `conclude` names the correct choice.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { joinLabGroup } from './members.ts'

const topic = 'orders'
const existingOrders = ['1', '2', '3'] as const
const lateOrder = '4'

interface Settings {
  readonly reset: 'latest' | 'earliest'
  /** Offset that the group committed earlier. */
  readonly committed: number | null
}

export const newGroup = experiment({
  name: 'new-group',
  area: 'logs',
  title: 'Where does a new group start?',
  question:
    'A topic has orders 1 to 3. A new application starts to consume it, and then order 4 arrives. Which orders does it get?',
  choices: { all: 'All four', new: 'Only order 4', rest: 'Orders 3 and 4' },
  actors: ['Customers', 'Log', 'Application'],
  variants: [
    {
      title: 'auto.offset.reset=latest',
      setting: 'The application has a new group.id and auto.offset.reset=latest, the default.',
      why: 'The group had no committed offset, so the application began at the end of the log. Many people miss their first records this way.',
      settings: { reset: 'latest', committed: null },
    },
    {
      title: 'auto.offset.reset=earliest',
      setting: 'The application has a new group.id and auto.offset.reset=earliest. The default is latest.',
      why: 'The group had no committed offset, so the application began with the oldest record that the log still has.',
      settings: { reset: 'earliest', committed: null },
    },
    {
      title: 'The group has committed offsets',
      setting:
        'The group has already read orders 1 and 2, and committed its offset. auto.offset.reset is earliest. The default is latest.',
      why: 'There was a committed offset, so the application resumed from there. auto.offset.reset did not matter.',
      settings: { reset: 'earliest', committed: 2 },
    },
  ],
  why: 'auto.offset.reset applies only if the group has no valid committed offset for a partition. To read old records again, reset the offsets of the group while its applications are stopped.',
  basis: ['OFF-01', 'OFF-03', 'ConsumerConfig'],

  async run(stage: Stage, { reset, committed }: Settings): Promise<readonly string[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 1 }])
    const producer = stage.producer({ 'linger.ms': 0 })
    const log: string[] = []
    const received: string[] = []
    // A picture has rows of tiles, one tile for each record. Order n is at offset n - 1.
    const toTiles = (values: readonly string[]) =>
      values.map(text => ({ text, colour: Number(text) - 1, position: { topic, partition: 0, offset: Number(text) - 1 } }))
    const drawPicture = (): Picture => [
      { label: 'Log', tiles: toTiles(log) },
      { label: 'Application', tiles: toTiles(received) },
    ]
    const produceOrder = async (value: string) => {
      await producer.send({ topic, value })
      log.push(value)
      stage.report({ actor: 'Customers', to: 'Log', text: `Order ${value}`, picture: drawPicture() })
    }
    for (const value of existingOrders) await produceOrder(value)
    if (committed !== null) await commitGroupOffset(stage, committed)
    const properties = { 'auto.offset.reset': reset, 'enable.auto.commit': false }
    const member = joinLabGroup(stage, 'Application', topic, properties, records => {
      for (const { value } of records) {
        received.push(value ?? '')
        stage.report({
          actor: 'Log',
          to: 'Application',
          text: `Receives order ${value ?? ''}`,
          tone: 'good',
          picture: drawPicture(),
        })
      }
    })
    const topicPartition = { topic, partition: 0 }
    const startOffset = await waitFor(stage, 'the start of reading', () =>
      member.partitions().length === 1 ? member.consumer.position(topicPartition) : undefined,
    )
    stage.report({
      actor: 'Application',
      text: `Starts at offset ${Math.min(startOffset, existingOrders.length)}`,
      picture: drawPicture(),
    })
    await produceOrder(lateOrder)
    await waitFor(stage, 'order 4', () => received.includes(lateOrder) || undefined)
    return received
  },

  conclude(received) {
    const text = `The application got ${received.length === 1 ? 'order' : 'orders'} ${received.join(', ')}.`
    return { choice: received.length === 1 ? 'new' : received.length === 2 ? 'rest' : 'all', text }
  },
})

/** Commits an offset for the group that the application will join, as if it had consumed before. */
async function commitGroupOffset(stage: Stage, offset: number): Promise<void> {
  const consumer = stage.consumer({ 'group.id': 'lab', 'enable.auto.commit': false })
  await consumer.commitSync([{ topic, partition: 0, offset }])
  await consumer.close()
}
