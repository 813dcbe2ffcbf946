// A lab experiment: the user predicts the answer to `question`, `run` tries out one variant on real brokers, and `conclude` says which
// of the `choices` came true. `stage.report` shows each step, optionally with a picture: a row per broker, with a tile per record.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import {
  logEntries,
  brokerName,
  errorCodeOf,
  killBroker,
  partitionState,
  replicaTiles,
  restartBroker,
  storedRecords,
} from './on-brokers.ts'

const topic = 'orders'

const orders = ['Order 1', 'Order 2'] as const

/** Marks a tile whose record is at or above the high watermark. */
const notReadable = { tone: 'warn', note: 'not readable yet' } as const

interface Settings {
  readonly replicas: number
  /** The topic's `min.insync.replicas`. */
  readonly min: number
  readonly acks: 1 | 'all'
}

interface Result {
  /** The error code with which the leader rejected the second order; null if it accepted it. */
  readonly errorCode: string | null
  /** The size of the ISR after the follower has died. */
  readonly inSync: number
  readonly min: number
  /** Whether a consumer got the second order before the dead replica came back. */
  readonly isReadable: boolean
}

export const minInsync = experiment({
  name: 'min-insync-replicas',
  area: 'replication',
  title: 'What if too few replicas are in sync?',
  question: 'min.insync.replicas is 2 for a partition with two replicas. One replica dies. Does the leader still accept orders?',
  choices: { takes: 'Yes, the leader is alive', refuses: 'No, it rejects them' },
  actors: ['Producer', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: '2 replicas, 2 must be in sync',
      setting:
        'The producer has acks=all, the default. min.insync.replicas is 2; the default is 1. To show the error immediately, the producer does not retry. By default it does, for 2 minutes.',
      why: 'Only one replica was in sync, so the leader rejected the order. When min.insync.replicas equals the replication factor, a single failure blocks all writes.',
      settings: { replicas: 2, min: 2, acks: 'all' },
    },
    {
      title: '2 replicas, 1 is enough',
      setting: 'The producer has acks=all, and min.insync.replicas is 1. Both are the defaults.',
      why: 'acks=all waits for all replicas that are in sync, and that was the leader alone. If its disk fails now, the order is lost.',
      settings: { replicas: 2, min: 1, acks: 'all' },
    },
    {
      title: '3 replicas, 2 must be in sync',
      setting:
        'The producer has acks=all, the default. min.insync.replicas is 2, and the topic has three replicas. The defaults are 1 and 1.',
      why: 'Two replicas were left, which is enough. That is why three replicas with min.insync.replicas=2 are the usual choice: one may fail, and every acknowledged order is on two brokers.',
      settings: { replicas: 3, min: 2, acks: 'all' },
    },
    {
      title: 'acks=1',
      setting: 'The producer has acks=1. The default is all. min.insync.replicas is 2, and the topic has two replicas.',
      why: 'The limit is checked only for acks=all, so the leader accepted the order. But the high watermark does not advance while too few replicas are in sync. Consumers got the order only when the second replica was back.',
      settings: { replicas: 2, min: 2, acks: 1 },
    },
  ],
  why: 'acks=all waits for the replicas that are in sync, however few they are. min.insync.replicas sets the minimum.',
  // The sources for these texts.
  basis: ['PROD-08', 'PROD-09', 'REPL-07', 'KIP-966'],

  async run(stage: Stage, { replicas, min, acks }: Settings): Promise<Result> {
    const configs = { 'min.insync.replicas': String(min) }
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: replicas, configs }])
    const { leader, replicas: replicaIds } = await partitionState(stage, topic)
    const follower = replicaIds.find(id => id !== leader) ?? leader
    const drawPicture = async (): Promise<Picture> => {
      const [{ isr }, readableRecords] = await Promise.all([partitionState(stage, topic), logEntries(stage, topic)])
      return replicaIds
        .toSorted((a, b) => a - b)
        .map(id => ({
          label: brokerName(id),
          note: id === leader ? 'leader' : isr.includes(id) ? 'in sync' : '',
          isDown: !isr.includes(id),
          tiles: replicaTiles(stage, topic, id).map(tile =>
            tile.record.offset < readableRecords.length ? tile : { ...tile, ...notReadable },
          ),
        }))
    }

    await stage.producer({ 'linger.ms': 0 }).send({ topic, value: orders[0] })
    await stage.report({ actor: 'Producer', to: brokerName(leader), text: 'Order 1 is stored', tone: 'good' }, drawPicture)
    await killBroker(stage, follower, `Broker ${follower} dies`)
    const inSync = await waitFor(stage, 'fewer replicas in sync', async () => {
      const { isr } = await partitionState(stage, topic)
      return isr.includes(follower) ? undefined : isr.length
    })
    await stage.report(
      {
        actor: brokerName(leader),
        text: `${inSync} of ${replicas} replicas in sync`,
        tone: 'warn',
      },
      drawPicture,
    )

    stage.report({ actor: 'Producer', to: brokerName(leader), text: orders[1] })
    const producer = stage.producer({ 'linger.ms': 0, retries: 0, acks, 'enable.idempotence': false })
    const errorCode = await errorCodeOf(producer.send({ topic, value: orders[1] }))
    const response =
      errorCode === null ? ({ text: 'Order 2 is stored', tone: 'good' } as const) : ({ text: errorCode, tone: 'bad' } as const)
    await stage.report({ actor: brokerName(leader), to: 'Producer', ...response }, drawPicture)
    const canReadBothOrders = async () => (await storedRecords(stage, topic)).length === orders.length
    const result = { errorCode, inSync, min, isReadable: await canReadBothOrders() }
    if (errorCode === null && !result.isReadable) {
      await restartBroker(stage, follower, `Broker ${follower} comes back`)
      await waitFor(stage, 'order 2 to be readable', async () => (await canReadBothOrders()) || undefined)
      await stage.report({ actor: brokerName(leader), text: 'Consumers get order 2 now', tone: 'good' }, drawPicture)
    }
    return result
  },

  conclude({ errorCode, inSync, min, isReadable }) {
    const state = `${inSync} ${inSync === 1 ? 'replica was' : 'replicas were'} in sync, and the minimum is ${min}`
    if (errorCode !== null) return { choice: 'refuses', text: `The leader rejected the order: ${state}.` }
    const delayNote = isReadable ? '' : ' But no consumer got it until the other replica was back.'
    return { choice: 'takes', text: `The leader accepted the order: ${state}.${delayNote}` }
  },
})
