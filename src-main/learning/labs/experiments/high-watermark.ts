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

interface Ends {
  /** Orders that a consumer got. */
  readonly read: readonly string[]
  /** Log end of the first leader: `leaderHad` before its failure, `leaderHas` at the end. */
  readonly leaderHad: number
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

  async run(stage: Stage, { fails }: { readonly fails: boolean }): Promise<Ends> {
    await slowDownFollowers(stage)
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 3 }])
    const { leader: first, replicas } = await partitionState(stage, topic)
    const logEnd = replicaEnds(stage, topic)
    const readable = async () => (await storedRecords(stage, topic)).map(({ key }) => key)
    const picture = async (leader: number): Promise<Picture> => {
      const watermark = (await readable()).length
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
    await stage.report({ actor: 'Clients', to: brokerName(first), text: 'Order 1 is replicated to all' }, () => picture(first))
    const producer = stage.producer({ 'linger.ms': 0, acks: 1, 'enable.idempotence': false })
    for (const key of orders.slice(1)) {
      await producer.send({ topic, key, value: '' })
      await stage.report({ actor: 'Clients', to: brokerName(first), text: `${key}, on the leader only` }, () => picture(first))
    }
    const leaderHad = await logEnd(first)
    const read = await readable()
    stage.report({ actor: brokerName(first), to: 'Clients', text: `A consumer gets ${read.length} of ${leaderHad}` })
    if (fails) await failAndReturn(stage, first, picture, logEnd)
    return { read, leaderHad, leaderHas: await logEnd(first) }
  },

  conclude({ read, leaderHad, leaderHas }) {
    const cut = leaderHas < leaderHad ? ` Its log had ${leaderHad} orders before it died, and has ${leaderHas} now.` : ''
    const text = `The high watermark was ${read.length}, and the leader’s log end ${leaderHad}.${cut}`
    return { choice: read.length === leaderHad ? 'three' : 'one', text }
  },
})

async function failAndReturn(
  stage: Stage,
  first: number,
  picture: (leader: number) => Promise<Picture>,
  logEnd: (brokerId: number) => Promise<number>,
): Promise<void> {
  await killBroker(stage, first, `Broker ${first} dies`)
  const next = await waitFor(stage, 'a new leader', async () => {
    const { leader } = await partitionState(stage, topic)
    return leader === first || leader < 0 ? undefined : leader
  })
  await stage.report({ actor: brokerName(next), text: `Broker ${next} takes over` }, () => picture(next))
  await restartBroker(stage, first, `Broker ${first} comes back`)
  const end = await logEnd(next)
  await waitFor(stage, 'the same log on both', async () => ((await logEnd(first)) === end ? true : undefined))
  const text = `Broker ${first} truncates its log to match broker ${next}`
  await stage.report({ actor: brokerName(next), to: brokerName(first), text, tone: 'warn' }, () => picture(next))
}
