// An interactive experiment that runs on real local brokers. The user predicts the outcome (`choices`), and `run` is then called with the
// `settings` of one variant. Each `stage.report` adds a step to the animation, optionally with a picture of the replicas' logs.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { ExperimentStep, Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import {
  brokerName,
  killBroker,
  largeValue,
  partitionState,
  replicaEnds,
  replicaTiles,
  slowDownFollowers,
  storedRecords,
} from './on-brokers.ts'

const topic = 'orders'

interface Orders {
  /** Orders that the producer believes to be stored. */
  readonly acknowledged: readonly string[]
  readonly stored: readonly string[]
}

export const dyingLeader = experiment({
  name: 'dying-leader',
  area: 'replication',
  title: 'What does acks=1 lose?',
  question:
    'The leader of a partition dies right after it has received an order, before any follower has replicated it. Is the order lost?',
  choices: { lost: 'It is lost', kept: 'It is still there' },
  actors: ['Producer', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'acks=all',
      setting:
        'The producer has acks=all, the default since Kafka 3.0. Followers are slowed down, so that the leader dies first.',
      why: 'The leader acknowledges only when all in-sync replicas have the order. The producer had no acknowledgement when the leader died, so it sent the order again, to the new leader.',
      settings: { acks: 'all' },
    },
    {
      title: 'acks=1',
      setting: 'The producer has acks=1. The default is all. Followers are slowed down, so that the leader dies first.',
      why: 'The leader acknowledges as soon as it has the order itself. Then it died, and a follower without the order took over. The producer gets no error.',
      settings: { acks: 1 },
    },
    {
      title: 'acks=0',
      setting: 'The producer has acks=0. The default is all. Followers are slowed down, so that the leader dies first.',
      why: 'The producer does not wait for a response, so it cannot notice that anything is lost.',
      settings: { acks: 0 },
    },
  ],
  why: 'When a leader dies, an in-sync replica takes over with the records that it has. Unreplicated records are lost.',
  // The rules and KIPs that back these explanations.
  basis: ['PROD-09', 'LEAD-01', 'REPL-13', 'KIP-679'],

  async run(stage: Stage, { acks }: { readonly acks: 0 | 1 | 'all' }): Promise<Orders> {
    await slowDownFollowers(stage)
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 3 }])
    const { leader, replicas } = await partitionState(stage, topic)
    const { picture: readPicture, reaches: waitForOrder2, sent: describeSend } = observeReplicas(stage, replicas)
    const acknowledged: string[] = []
    // The slowed followers replicate a large record immediately, but a small one only after 10 seconds.
    const sendLarge = async (key: string) => {
      await stage.producer({ 'linger.ms': 0 }).send({ topic, key, value: largeValue })
      acknowledged.push(key)
    }
    const reportAcknowledged = (brokerId: number) =>
      stage.report({ actor: brokerName(brokerId), to: 'Producer', text: 'Order 2 is acknowledged', tone: 'good' })

    await sendLarge('Order 1')
    const followers = replicas.filter(id => id !== leader)
    await stage.report(describeSend('Order 1 is stored and replicated', '1', leader, followers), () => readPicture(leader))

    const sendingOrder2 = stage
      .producer({ 'linger.ms': 0, acks, 'enable.idempotence': acks === 'all' })
      .send({ topic, key: 'Order 2', value: '' })
      .then(() => acknowledged.push('Order 2'))
    await waitForOrder2(leader, 'order 2 on the leader')
    await stage.report(describeSend('Order 2 reaches the leader', '2', leader), () => readPicture(leader))
    if (acks === 1) await sendingOrder2.then(() => reportAcknowledged(leader))

    await killBroker(stage, leader, `Broker ${leader} dies`)
    const successor = await waitFor(stage, 'a new leader', async () => {
      const state = await partitionState(stage, topic)
      return state.leader === leader || state.leader < 0 ? undefined : state.leader
    })
    const remainingFollowers = followers.filter(id => id !== successor)
    await stage.report({ actor: brokerName(successor), text: `Broker ${successor} takes over` }, () => readPicture(successor))
    // Followers copy the small order 2 promptly only when the large order 3 follows it, so order 2 has to be on the leader first.
    if (acks === 'all') {
      await waitForOrder2(successor, 'order 2 on the new leader')
      await stage.report(describeSend('Order 2 is sent again', '2', successor), () => readPicture(successor))
    }
    const sendingOrder3 = sendLarge('Order 3')
    const reportingOrder2 = sendingOrder2.then(() => {
      if (acks !== 'all') return
      for (const id of remainingFollowers)
        stage.report({ ...describeSend('Order 2 is replicated', '2', id), actor: brokerName(successor) })
      reportAcknowledged(successor)
    })
    await Promise.all([reportingOrder2, sendingOrder3])
    const stored = (await storedRecords(stage, topic)).map(record => record.key)
    await stage.report(describeSend('Order 3 is stored and replicated', '3', successor, remainingFollowers), () =>
      readPicture(successor),
    )
    return { acknowledged, stored }
  },

  conclude({ acknowledged, stored }) {
    const missing = acknowledged.filter(order => !stored.includes(order))
    if (missing.length === 0) return { choice: 'kept', text: 'All orders are stored.' }
    return { choice: 'lost', text: `${missing.join(' and ')} is lost, and the producer got no error.` }
  },
})

/** Reads what each replica of the partition actually contains. */
function observeReplicas(stage: Stage, replicas: readonly number[]) {
  const readLogEnd = replicaEnds(stage, topic)
  return {
    /** Waits until a broker has the second order. */
    reaches: (brokerId: number, what: string) =>
      waitFor(stage, what, async () => ((await readLogEnd(brokerId)) === 2 ? true : undefined)),
    /** Builds the step for an order that goes from the producer to a broker, and on to its followers. `record` is the order's number. */
    sent(text: string, record: string, to: number, followers: readonly number[] = []): ExperimentStep {
      // A tile is one stored record in the picture of a log.
      const position = replicaTiles(stage, topic, to).find(tile => tile.text === `Order ${record}`)?.record
      const stored = { actors: [to, ...followers].map(brokerName), record, position }
      return { actor: 'Producer', to: brokerName(to), text, stored }
    },
    picture: async (leaderId: number): Promise<Picture> =>
      replicas
        .toSorted((a, b) => a - b)
        .map(id => ({
          label: brokerName(id),
          ...(id === leaderId ? { note: 'leader' } : {}),
          isDown: stage.brokers.broker(id).view.state !== 'running',
          tiles: replicaTiles(stage, topic, id),
        })),
  }
}
