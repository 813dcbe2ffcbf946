// An experiment that shows that consumers read only up to the high watermark. The user predicts the answer to `question`, and `run` then
// plays it out on real brokers. Each `stage.report` adds a step to the diagram on screen, optionally with a picture of the replicas.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import {
  brokerName,
  killBroker,
  largeValue,
  partitionState,
  replicaEnds,
  replicaTiles,
  slowDownFollowers,
  restartBroker,
  storedRecords,
} from './on-brokers.ts'

const topic = 'orders'
const orders: readonly string[] = ['Order 1', 'Order 2', 'Order 3']

interface Measurements {
  /** The orders that a consumer could read. */
  readonly read: readonly string[]
  /** The log end offset of the first leader, after all orders were produced. */
  readonly leaderHad: number
  /** The log end offset of the same broker at the end of the run. It is lower if the broker has truncated its log. */
  readonly leaderHas: number
}

export const highWatermark = experiment({
  name: 'high-watermark',
  area: 'replication',
  title: 'Which records can a consumer see?',
  question: 'The leader has three orders, and its followers have replicated one so far. How many does a consumer get?',
  choices: { three: 'All three', one: 'One' },
  actors: ['Clients', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'The leader stays up',
      setting:
        'Orders 2 and 3 are sent with acks=1, so that the producer does not wait for the followers. The default is all. Followers are slowed down.',
      why: 'The leader had three orders, but its followers only one. The high watermark was 1, so the consumer got one order.',
      settings: { fails: false },
    },
    {
      title: 'The leader dies and restarts',
      setting:
        'Orders 2 and 3 are sent with acks=1, so that the producer does not wait for the followers. The default is all. Followers are slowed down.',
      why: 'The old leader comes back as a follower. It truncates the records that the new leader does not have, and replicates from there. No consumer had seen the truncated orders.',
      settings: { fails: true },
    },
  ],
  why: 'The log end is the offset of the next record, and each replica has its own. The high watermark is the offset up to which all in-sync replicas have the records. Consumers read no further, so a clean leader election never removes what they have read.',
  basis: ['FETCH-01', 'REPL-07', 'REPL-13'],

  async run(stage: Stage, { fails }: { readonly fails: boolean }): Promise<Measurements> {
    // From now on, followers replicate a large record at once, but small ones only after 10 seconds.
    await slowDownFollowers(stage)
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 3 }])
    const { leader: firstLeader, replicas } = await partitionState(stage, topic)
    const fetchLogEnd = replicaEnds(stage, topic)
    const listReadableOrders = async () => (await storedRecords(stage, topic)).map(({ key }) => key)
    // The picture has a row for each replica, with a tile for each of its records.
    const drawReplicas = async (leader: number): Promise<Picture> => {
      const watermark = (await listReadableOrders()).length
      return replicas
        .toSorted((a, b) => a - b)
        .map(id => {
          const isDown = stage.brokers.broker(id).view.state !== 'running'
          const tiles = replicaTiles(stage, topic, id).map(tile =>
            isDown || tile.record.offset < watermark ? tile : ({ ...tile, tone: 'warn', note: 'not readable yet' } as const),
          )
          return { label: brokerName(id), note: id === leader ? 'leader' : '', isDown, tiles }
        })
    }

    await stage.producer({ 'linger.ms': 0 }).send({ topic, key: orders[0] ?? '', value: largeValue })
    await stage.report({ actor: 'Clients', to: brokerName(firstLeader), text: 'Order 1 is replicated to all' }, () =>
      drawReplicas(firstLeader),
    )
    const producer = stage.producer({ 'linger.ms': 0, acks: 1, 'enable.idempotence': false })
    for (const key of orders.slice(1)) {
      await producer.send({ topic, key, value: '' })
      await stage.report({ actor: 'Clients', to: brokerName(firstLeader), text: `${key}, on the leader only` }, () =>
        drawReplicas(firstLeader),
      )
    }
    const leaderHad = await fetchLogEnd(firstLeader)
    const readOrders = await listReadableOrders()
    stage.report({ actor: brokerName(firstLeader), to: 'Clients', text: `A consumer gets ${readOrders.length} of ${leaderHad}` })
    if (fails) await killAndRestartLeader(stage, firstLeader, drawReplicas, fetchLogEnd)
    return { read: readOrders, leaderHad, leaderHas: await fetchLogEnd(firstLeader) }
  },

  conclude({ read: readOrders, leaderHad: endBefore, leaderHas: endAfter }) {
    const truncationText = endAfter < endBefore ? ` Its log had ${endBefore} orders before it died, and has ${endAfter} now.` : ''
    const text = `The high watermark was ${readOrders.length}, and the leader’s log end ${endBefore}.${truncationText}`
    return { choice: readOrders.length === endBefore ? 'three' : 'one', text }
  },
})

async function killAndRestartLeader(
  stage: Stage,
  firstLeader: number,
  drawReplicas: (leader: number) => Promise<Picture>,
  fetchLogEnd: (brokerId: number) => Promise<number>,
): Promise<void> {
  await killBroker(stage, firstLeader, `Broker ${firstLeader} dies`)
  const newLeader = await waitFor(stage, 'a new leader', async () => {
    const { leader } = await partitionState(stage, topic)
    return leader === firstLeader || leader < 0 ? undefined : leader
  })
  await stage.report({ actor: brokerName(newLeader), text: `Broker ${newLeader} takes over` }, () => drawReplicas(newLeader))
  await restartBroker(stage, firstLeader, `Broker ${firstLeader} comes back`)
  const newLeaderEnd = await fetchLogEnd(newLeader)
  await waitFor(stage, 'the same log on both', async () => ((await fetchLogEnd(firstLeader)) === newLeaderEnd ? true : undefined))
  const text = `Broker ${firstLeader} truncates its log to match broker ${newLeader}`
  await stage.report({ actor: brokerName(newLeader), to: brokerName(firstLeader), text, tone: 'warn' }, () =>
    drawReplicas(newLeader),
  )
}
