import { alterReassignments } from '../../../../broker-core/client/admin/reassignments.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, kafkaClient } from './on-brokers.ts'

const topic = 'orders'
const partitionCount = 6
const newcomer = 4

interface Loads {
  /** Partitions on the new broker at the end. */
  readonly taken: number
  readonly isRetired: boolean
}

type Afterwards = 'nothing' | 'moves' | 'retires'

export const newBroker = experiment({
  name: 'new-broker',
  area: 'replication',
  title: 'What does a new broker take over?',
  question: 'Three busy brokers share six partitions. You start a fourth one. How many partitions does it take over?',
  choices: { none: 'None', some: 'One or two, for its share' },
  actors: ['Admin', 'Broker 1', 'Broker 2', 'Broker 3', 'Broker 4'],
  variants: [
    {
      title: 'It joins',
      setting: 'No partitions are reassigned.',
      why: 'Partitions stay where they are until somebody moves them. Moving copies a lot of data, so Kafka never does it automatically.',
      settings: { afterwards: 'nothing' },
    },
    {
      title: 'Partitions are moved to it',
      setting: 'An administrator reassigns two partitions.',
      why: 'A reassignment lists the target replicas of each partition. The new broker copied the two partitions, and then led them.',
      settings: { afterwards: 'moves' },
    },
    {
      title: 'It is decommissioned',
      setting: 'An administrator moves two partitions to the new broker, and away again before it stops.',
      why: 'The partitions were moved away first, so nothing was missing when the broker stopped.',
      settings: { afterwards: 'retires' },
    },
  ],
  why: 'A new broker gets replicas only of topics and partitions that are created from then on.',
  basis: ['LEAD-09', 'KIP-455'],

  async run(stage: Stage, { afterwards }: { readonly afterwards: Afterwards }): Promise<Loads> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitionCount, replicationFactor: 1 }])
    await stage.report({ actor: 'Admin', text: 'Three brokers share six partitions' }, () => picture(stage))
    await stage.brokers.members.add(newcomer)
    await stage.report({ actor: brokerName(newcomer), text: 'Broker 4 has joined', isDown: false }, () => picture(stage))
    if (afterwards !== 'nothing') await move(stage, [0, 1], [newcomer, newcomer], 'Partitions 0 and 1 move to broker 4')
    if (afterwards !== 'retires') return { taken: await countOn(stage, newcomer), isRetired: false }
    await move(stage, [0, 1], [1, 2], 'Both move away again')
    stage.signal.throwIfAborted()
    await stage.brokers.broker(newcomer).stop(5_000)
    await stage.report(
      {
        actor: brokerName(newcomer),
        text: 'Broker 4 stops, and nothing is missing',
        isDown: true,
      },
      () => picture(stage),
    )
    return { taken: await countOn(stage, newcomer), isRetired: true }
  },

  conclude({ taken, isRetired }) {
    const end = isRetired ? ' It was decommissioned, and every partition has its leader.' : ''
    const text = `Broker 4 has ${taken === 0 ? 'no partitions' : `${taken} partitions`} in the end.${end}`
    return { choice: taken === 0 ? 'none' : 'some', text }
  },
})

async function leaders(stage: Stage): Promise<readonly number[]> {
  const [described] = await stage.admin.describeTopics([topic])
  return (described?.partitions ?? []).map(({ leader }) => leader)
}

const countOn = async (stage: Stage, brokerId: number): Promise<number> =>
  (await leaders(stage)).filter(leader => leader === brokerId).length

async function move(stage: Stage, partitions: readonly number[], to: readonly number[], text: string): Promise<void> {
  const changes = partitions.map((partition, index) => ({ topic, partition, replicas: [to[index] ?? newcomer] }))
  await alterReassignments(kafkaClient(stage), changes)
  await waitFor(stage, 'the end of the move', async () => {
    const now = await leaders(stage)
    return partitions.every((partition, index) => now[partition] === to[index]) ? true : undefined
  })
  await stage.report({ actor: 'Admin', to: brokerName(newcomer), text, tone: 'good' }, () => picture(stage))
}

async function picture(stage: Stage): Promise<Picture> {
  const now = await leaders(stage)
  return stage.brokers.view.value.brokers.map(({ brokerId, state }) => ({
    label: brokerName(brokerId),
    isDown: state !== 'running',
    tiles: now.flatMap((leader, partition) => (leader === brokerId ? [{ text: `P${partition}`, colour: partition }] : [])),
  }))
}
