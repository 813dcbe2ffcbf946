// A lab experiment: the user predicts whether a second consumer stops the lag from growing, and then runs each variant on a practice
// cluster. The `stage` gives a run its clients and shows its progress. A "worker" is a group member with a simulated processing time.
import { setTimeout as pause } from 'node:timers/promises'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { isSettled, joinLabGroup, type LabMember } from './members.ts'

const topic = 'orders'
const orderCount = 24
const arrivesEveryMs = 120
/** One and a half times the interval between two orders: working on one order at a time falls behind, and two at a time keeps up. */
const workMs = 180
/** The step of the simulated clock. The working time and the interval between orders are multiples of it. */
const tickMs = 60
/** The number of orders between two progress reports. */
const ordersPerReport = 6
/** A final lag of at least this much counts as growing. Two workers always have one or two orders in progress. */
const growingLagMin = 6

interface Settings {
  readonly partitions: number
  readonly members: number
  /** Orders that each member works on at the same time. */
  readonly atOnce: number
}

export const growingLag = experiment({
  name: 'growing-lag',
  area: 'consumers',
  title: 'What reduces lag?',
  question:
    'Orders arrive faster than one consumer can process them. You start a second consumer in the same group. Does the lag stop growing?',
  choices: { yes: 'Yes, two consumers keep up', no: 'No, it grows as before' },
  actors: ['Customers', 'Ada', 'Ben'],
  variants: [
    {
      title: '1 partition, 2 consumers',
      setting: `The topic has one partition, which is Kafka’s default. An order arrives every ${arrivesEveryMs} ms, and takes ${workMs} ms.`,
      why: 'A partition is assigned to only one member, so the second consumer was idle.',
      settings: { partitions: 1, members: 2, atOnce: 1 },
    },
    {
      title: '2 partitions, 2 consumers',
      setting: `The topic has two partitions. An order arrives every ${arrivesEveryMs} ms, and takes ${workMs} ms.`,
      why: 'Each consumer had a partition, so both could work.',
      settings: { partitions: 2, members: 2, atOnce: 1 },
    },
    {
      title: '1 consumer, 2 orders at a time',
      setting: `One consumer processes two orders concurrently. One arrives every ${arrivesEveryMs} ms, and takes ${workMs} ms.`,
      why: 'The consumer took two orders with each poll, processed them concurrently, and committed when both were done, so that none is lost if it fails. Orders of a partition are then no longer processed in sequence: if that matters, give all orders of a key to the same thread.',
      settings: { partitions: 1, members: 1, atOnce: 2 },
    },
  ],
  why: 'In a consumer group, another member helps only if there is a partition for it. A share group (KIP-932) has no such limit, and does not preserve ordering.',
  // The sources of the claims above.
  basis: ['SH-01', 'KIP-932', 'KafkaConsumer'],

  async run(stage: Stage, { partitions, members, atOnce }: Settings): Promise<readonly [arrived: number, done: number]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 1 }])
    const workers = ['Ada', 'Ben'].slice(0, members).map(name => startWorker(stage, name, atOnce))
    const group = workers.map(({ member }) => member)
    // `waitFor` polls until the callback returns something other than undefined.
    await waitFor(stage, 'the partition assignment', () => isSettled(group, partitions) || undefined)
    const arrived: Order[] = []
    const producer = stage.producer({ 'linger.ms': 0 })
    for (let atMs = 0; atMs < orderCount * arrivesEveryMs; atMs += tickMs) {
      if (atMs % arrivesEveryMs === 0) {
        const order = { value: String(arrived.length + 1), partition: (arrived.length + 1) % partitions }
        const { offset } = await producer.send({ topic, ...order })
        arrived.push({ ...order, offset })
      }
      // The simulated clock stops while a consumer waits for its broker, so that a busy machine shows the same result.
      await waitFor(stage, 'the next orders', () => workers.every(worker => !worker.isFetching(arrived)) || undefined)
      await pause(tickMs)
      for (const worker of workers) worker.tick()
      const isReportDue = (atMs + tickMs) % (ordersPerReport * arrivesEveryMs) === 0
      if (isReportDue) reportProgress(stage, arrived, workers)
    }
    return [arrived.length, workers.flatMap(({ done }) => done).length]
  },

  conclude([arrived, done]) {
    const lag = arrived - done
    const text = `${arrived} orders have arrived, and ${done} are done: the lag is ${lag}.`
    return { choice: lag < growingLagMin ? 'yes' : 'no', text }
  },
})

interface Order {
  readonly value: string
  readonly partition: number
  readonly offset: number
}

interface Worker {
  readonly member: LabMember
  readonly done: readonly string[]
  /** Whether the worker is idle although one of these orders is waiting for it. */
  isFetching(arrived: readonly Order[]): boolean
  /** Advances its work by `tickMs`. */
  tick(): void
}

function startWorker(stage: Stage, name: string, atOnce: number): Worker {
  const done: string[] = []
  // The orders in progress. `tick` counts down `leftMs` and then calls `finish`, which lets the consumer commit and poll again.
  let work: { readonly orders: readonly string[]; leftMs: number; finish(): void } | undefined
  const properties = { 'max.poll.records': atOnce, 'enable.auto.commit': false }
  const member = joinLabGroup(stage, name, topic, properties, async records => {
    if (records.length === 0) return
    await new Promise<void>(finish => (work = { orders: records.map(({ value }) => value ?? ''), leftMs: workMs, finish }))
    await member.consumer.commitSync()
  })
  const isWaitingForWorker = ({ value, partition }: Order) => member.partitions().includes(partition) && !done.includes(value)
  return {
    member,
    done,
    isFetching: arrived => work === undefined && arrived.some(isWaitingForWorker),
    tick() {
      if (work === undefined) return
      work.leftMs -= tickMs
      if (work.leftMs > 0) return
      done.push(...work.orders)
      work.finish()
      work = undefined
    },
  }
}

function reportProgress(stage: Stage, arrived: readonly Order[], workers: readonly Worker[]): void {
  const finished = workers.flatMap(({ done }) => done)
  const waiting = arrived.map(({ value }) => value).filter(order => !finished.includes(order))
  // Each order is drawn as a tile.
  const waitingColour = 1
  const doneColour = 2
  const toTiles = (values: readonly string[], colour: number) =>
    arrived
      .filter(({ value }) => values.includes(value))
      .map(({ value, partition, offset }) => ({ text: value, colour, position: { topic, partition, offset } }))
  const picture: Picture = [
    { label: 'Lag', note: String(waiting.length), tiles: toTiles(waiting, waitingColour) },
    ...workers.map(({ member, done }) => ({ label: `${member.name} processed`, tiles: toTiles(done, doneColour) })),
  ]
  stage.report({ actor: 'Customers', text: `${arrived.length} orders have arrived: the lag is ${waiting.length}`, picture })
}
