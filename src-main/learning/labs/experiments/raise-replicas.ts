// A lab experiment: the user predicts the answer to `question`, `run` tries out one variant on real brokers, and `conclude` says which
// of the `choices` came true. `stage.report` shows each step, optionally with a picture: a row per broker, with a tile per record.
import { alterReassignments } from '../../../../broker-core/client/admin/reassignments.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, kafkaClient, killBroker, partitionState, replicaTiles, storedRecords } from './on-brokers.ts'

const topic = 'orders'
const orders: readonly string[] = ['Order 1', 'Order 2', 'Order 3']

interface Outcome {
  /** The orders that can be read after the original broker has died; null if the partition has no leader. */
  readonly left: readonly string[] | null
}

export const raiseReplicas = experiment({
  name: 'raise-replication-factor',
  area: 'replication',
  title: 'Can a busy topic get more replicas?',
  question: 'A partition with three orders is on one broker only. You add two replicas, and then the broker dies. What is left?',
  choices: { all: 'All orders', nothing: 'None: new replicas only get new orders' },
  actors: ['Admin', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'Two replicas are added',
      setting: 'The topic begins with replication factor 1, which is also Kafka’s default.',
      why: 'The new replicas had copied all three orders and were in sync when the broker died, so one of them could take over.',
      settings: { raises: true },
    },
    {
      title: 'None is added',
      setting: 'The topic keeps replication factor 1, which is also Kafka’s default.',
      why: 'No other broker has the orders. The partition waits until its broker comes back; if its disk is lost, so are the orders.',
      settings: { raises: false },
    },
  ],
  why: 'The replication factor can be raised while a topic is in use, by a reassignment that names more brokers. A new replica copies the partition from its first record on. Once it has caught up, it is in sync and can take over.',
  // The sources for these texts.
  basis: ['LEAD-09', 'REPL-04', 'KIP-455'],

  async run(stage: Stage, { raises: addsReplicas }: { readonly raises: boolean }): Promise<Outcome> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 1 }])
    const { leader } = await partitionState(stage, topic)
    const brokerIds = [1, 2, 3]
    const drawPicture = async (): Promise<Picture> => {
      const state = await partitionState(stage, topic)
      return brokerIds.map(id => {
        const isDown = stage.brokers.broker(id).view.state !== 'running'
        const tiles = replicaTiles(stage, topic, id)
        return { label: brokerName(id), note: id === state.leader && !isDown ? 'leader' : '', isDown, tiles }
      })
    }
    const producer = stage.producer({ 'linger.ms': 0 })
    await Promise.all(orders.map(value => producer.send({ topic, value })))
    await stage.report({ actor: brokerName(leader), text: `Broker ${leader} alone has three orders` }, drawPicture)
    if (addsReplicas) {
      const replicas = [leader, ...brokerIds.filter(id => id !== leader)]
      await alterReassignments(kafkaClient(stage), [{ topic, partition: 0, replicas }])
      stage.report({ actor: 'Admin', to: brokerName(leader), text: 'Two replicas are added' })
      await waitFor(stage, 'new replicas in sync', async () =>
        (await partitionState(stage, topic)).isr.length === 3 ? true : undefined,
      )
      await stage.report({ actor: brokerName(leader), text: 'The new replicas have caught up', tone: 'good' }, drawPicture)
    }
    await killBroker(stage, leader, `Broker ${leader} dies`)
    const newLeader = await waitFor(stage, 'the controller’s decision', async () => {
      const state = await partitionState(stage, topic)
      return state.leader === leader ? undefined : state.leader
    })
    const hasNoLeader = newLeader < 0
    if (hasNoLeader) {
      await stage.report({ actor: 'Admin', text: 'The partition has no leader', tone: 'bad' }, drawPicture)
      return { left: null }
    }
    await stage.report({ actor: brokerName(newLeader), text: `Broker ${newLeader} takes over`, tone: 'good' }, drawPicture)
    return { left: (await storedRecords(stage, topic)).map(({ value }) => value) }
  },

  conclude({ left: readableOrders }) {
    if (readableOrders === null)
      return { choice: 'nothing', text: 'The partition has no leader: nothing can be read until its broker is back.' }
    const text = `${readableOrders.length} of ${orders.length} orders can be read from the new leader.`
    return { choice: readableOrders.length === orders.length ? 'all' : 'nothing', text }
  },
})
