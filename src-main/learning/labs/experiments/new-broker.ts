// An experiment of the labs. The user predicts the answer to `question` by picking one of the `choices`. `run` then performs a variant
// on a real cluster and reports each step, with a picture of the brokers. `conclude` says which choice came true.
import { alterReassignments } from '../../../../broker-core/client/admin/reassignments.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, kafkaClient } from './on-brokers.ts'

const topic = 'orders'
const partitionCount = 6
const newBrokerId = 4
const stopTimeoutMs = 5_000

interface Outcome {
  /** The number of partitions that the new broker has taken over in the end. */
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

  async run(stage: Stage, { afterwards }: { readonly afterwards: Afterwards }): Promise<Outcome> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitionCount, replicationFactor: 1 }])
    await stage.report({ actor: 'Admin', text: 'Three brokers share six partitions' }, () => drawBrokers(stage))
    await stage.brokers.members.add(newBrokerId)
    await stage.report({ actor: brokerName(newBrokerId), text: 'Broker 4 has joined', isDown: false }, () => drawBrokers(stage))
    if (afterwards !== 'nothing')
      await reassign(stage, { partitions: [0, 1], toBrokers: [newBrokerId, newBrokerId] }, 'Partitions 0 and 1 move to broker 4')
    if (afterwards !== 'retires') return { taken: await countPartitionsOn(stage, newBrokerId), isRetired: false }
    await reassign(stage, { partitions: [0, 1], toBrokers: [1, 2] }, 'Both move away again')
    stage.signal.throwIfAborted()
    await stage.brokers.broker(newBrokerId).stop(stopTimeoutMs)
    await stage.report(
      {
        actor: brokerName(newBrokerId),
        text: 'Broker 4 stops, and nothing is missing',
        isDown: true,
      },
      () => drawBrokers(stage),
    )
    return { taken: await countPartitionsOn(stage, newBrokerId), isRetired: true }
  },

  conclude({ taken: partitionsOnNewBroker, isRetired }) {
    const retirementNote = isRetired ? ' It was decommissioned, and every partition has its leader.' : ''
    const text = `Broker 4 has ${partitionsOnNewBroker === 0 ? 'no partitions' : `${partitionsOnNewBroker} partitions`} in the end.${retirementNote}`
    return { choice: partitionsOnNewBroker === 0 ? 'none' : 'some', text }
  },
})

/** Returns the leader of each partition, which is also its only replica. */
async function readLeaders(stage: Stage): Promise<readonly number[]> {
  const [description] = await stage.admin.describeTopics([topic])
  return (description?.partitions ?? []).map(({ leader }) => leader)
}

const countPartitionsOn = async (stage: Stage, brokerId: number): Promise<number> =>
  (await readLeaders(stage)).filter(leader => leader === brokerId).length

/** Each partition moves to the broker at the same index. */
interface Reassignment {
  readonly partitions: readonly number[]
  readonly toBrokers: readonly number[]
}

/** Waits until the reassignment is complete, and then reports it with `text`. */
async function reassign(stage: Stage, { partitions, toBrokers }: Reassignment, text: string): Promise<void> {
  const changes = partitions.map((partition, index) => ({ topic, partition, replicas: [toBrokers[index] ?? newBrokerId] }))
  await alterReassignments(kafkaClient(stage), changes)
  await waitFor(stage, 'the end of the move', async () => {
    const leaders = await readLeaders(stage)
    return partitions.every((partition, index) => leaders[partition] === toBrokers[index]) ? true : undefined
  })
  await stage.report({ actor: 'Admin', to: brokerName(newBrokerId), text, tone: 'good' }, () => drawBrokers(stage))
}

/** Draws each broker with a tile for each of its partitions. */
async function drawBrokers(stage: Stage): Promise<Picture> {
  const leaders = await readLeaders(stage)
  return stage.brokers.view.value.brokers.map(({ brokerId, state }) => ({
    label: brokerName(brokerId),
    isDown: state !== 'running',
    tiles: leaders.flatMap((leader, partition) => (leader === brokerId ? [{ text: `P${partition}`, colour: partition }] : [])),
  }))
}
