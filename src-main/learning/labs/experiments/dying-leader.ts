// An interactive experiment that runs on real local brokers. The user predicts the outcome (`choices`), and `run` is then called with the
// `settings` of one variant. Each `stage.report` adds a step to the animation, optionally with a picture of the replicas' logs.
//
// The leader has to die while it has the only copy of order 2. The followers are therefore slowed down: they fetch at once only when a
// large record is waiting, and otherwise after 10 seconds. Orders 1 and 3 are large, and order 2 is small.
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
    const followers = replicas.filter(id => id !== leader)
    const { readPicture, waitForOrder2, describeSend } = observeReplicas(stage, replicas)
    const acknowledged: string[] = []
    const sendLargeOrder = async (key: string) => {
      await stage.producer({ 'linger.ms': 0 }).send({ topic, key, value: largeValue })
      acknowledged.push(key)
    }
    const reportSend = (send: SendStep) => stage.report(describeSend(send), () => readPicture(send.to))
    const reportOrder2Acknowledged = (brokerId: number) =>
      stage.report({ actor: brokerName(brokerId), to: 'Producer', text: 'Order 2 is acknowledged', tone: 'good' })

    // Order 1 reaches all replicas.
    await sendLargeOrder('Order 1')
    await reportSend({ text: 'Order 1 is stored and replicated', order: 1, to: leader, followers })

    // Order 2 reaches only the leader. Its send is not awaited yet, because with acks=all it ends only after the leader has died.
    const sendingOrder2 = stage
      .producer({ 'linger.ms': 0, acks, 'enable.idempotence': acks === 'all' })
      .send({ topic, key: 'Order 2', value: '' })
      .then(() => acknowledged.push('Order 2'))
    // If the run is cancelled, the send may fail without ever being awaited.
    sendingOrder2.catch(() => undefined)
    await waitForOrder2(leader, 'order 2 on the leader')
    await reportSend({ text: 'Order 2 reaches the leader', order: 2, to: leader })
    if (acks === 1) await sendingOrder2.then(() => reportOrder2Acknowledged(leader))

    // The leader dies, and a follower without order 2 takes over.
    await killBroker(stage, leader, `Broker ${leader} dies`)
    const newLeader = await waitForNewLeader(stage, leader)
    const remainingFollowers = followers.filter(id => id !== newLeader)
    await stage.report({ actor: brokerName(newLeader), text: `Broker ${newLeader} takes over` }, () => readPicture(newLeader))

    // With acks=all, the producer has had no acknowledgement, so it retries by itself. The retry has to arrive before order 3.
    const isOrder2Retried = acks === 'all'
    if (isOrder2Retried) {
      await waitForOrder2(newLeader, 'order 2 on the new leader')
      await reportSend({ text: 'Order 2 is sent again', order: 2, to: newLeader })
    }

    // The large order 3 makes the followers fetch. That also replicates a retried order 2, which is then acknowledged at last.
    const sendingOrder3 = sendLargeOrder('Order 3')
    const reportingOrder2 = sendingOrder2.then(() => {
      if (!isOrder2Retried) return
      for (const follower of remainingFollowers)
        stage.report({ ...describeSend({ text: 'Order 2 is replicated', order: 2, to: follower }), actor: brokerName(newLeader) })
      reportOrder2Acknowledged(newLeader)
    })
    await Promise.all([reportingOrder2, sendingOrder3])
    const stored = (await storedRecords(stage, topic)).map(record => record.key)
    await reportSend({ text: 'Order 3 is stored and replicated', order: 3, to: newLeader, followers: remainingFollowers })
    return { acknowledged, stored }
  },

  conclude({ acknowledged, stored }) {
    const missing = acknowledged.filter(order => !stored.includes(order))
    if (missing.length === 0) return { choice: 'kept', text: 'All orders are stored.' }
    return { choice: 'lost', text: `${missing.join(' and ')} is lost, and the producer got no error.` }
  },
})

/** `waitFor` polls until its callback returns something other than undefined. */
function waitForNewLeader(stage: Stage, deadLeader: number): Promise<number> {
  return waitFor(stage, 'a new leader', async () => {
    const { leader } = await partitionState(stage, topic)
    const hasNewLeader = leader >= 0 && leader !== deadLeader
    return hasNewLeader ? leader : undefined
  })
}

/** A step of the animation in which the producer sends an order to a broker. */
interface SendStep {
  readonly text: string
  /** The order's number. */
  readonly order: number
  /** The id of the broker that receives the order. */
  readonly to: number
  /** The brokers that replicate the order in the same step. */
  readonly followers?: readonly number[]
}

/** Orders 1 and 2 have the offsets 0 and 1. */
const logEndAfterOrder2 = 2

/** Reads what each replica of the partition actually contains. */
function observeReplicas(stage: Stage, replicas: readonly number[]) {
  const readLogEnd = replicaEnds(stage, topic)
  return {
    /** Waits until a broker has order 2. `what` describes the wait in the error after a timeout. */
    waitForOrder2: (brokerId: number, what: string) =>
      waitFor(stage, what, async () => ((await readLogEnd(brokerId)) === logEndAfterOrder2 ? true : undefined)),
    describeSend({ text, order, to, followers = [] }: SendStep): ExperimentStep {
      // A tile is one stored record in the picture of a log.
      const position = replicaTiles(stage, topic, to).find(tile => tile.text === `Order ${order}`)?.record
      const stored = { actors: [to, ...followers].map(brokerName), record: String(order), position }
      return { actor: 'Producer', to: brokerName(to), text, stored }
    },
    readPicture: async (leaderId: number): Promise<Picture> =>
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
