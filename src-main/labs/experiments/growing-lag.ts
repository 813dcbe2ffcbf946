import { setTimeout as pause } from 'node:timers/promises'
import type { Picture } from '../../contract/views/labs.ts'
import { experiment } from './experiment.ts'
import type { Stage } from './experiment.ts'
import { joinOnStage } from './members.ts'
import { until } from './on-brokers.ts'

const topic = 'orders'
const arrivals = 24
const arrivesEveryMs = 120
/** Half as long again as the time between two orders: one at a time cannot keep up, two at a time can. */
const workMs = 180
/** Orders between two steps. */
const perStep = 6
/** With this lag at the end, it is still growing. Two workers have one or two orders in hand. */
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
  title: 'What helps against lag?',
  question:
    'Orders arrive faster than one consumer can work. You start a second consumer in the same group. Does the lag stop growing?',
  choices: { yes: 'Yes, two can do it', no: 'No, it grows as before' },
  actors: ['Customers', 'Ada', 'Ben'],
  variants: [
    {
      title: '1 partition, 2 consumers',
      setting: `The topic has one partition, which is Kafka’s default. An order arrives every ${arrivesEveryMs} ms, and takes ${workMs} ms.`,
      why: 'The one partition had one reader, and the second consumer got nothing to do.',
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
      setting: `One consumer works on two orders at the same time. One arrives every ${arrivesEveryMs} ms, and takes ${workMs} ms.`,
      why: 'The consumer took two orders with each poll, worked on both at once, and committed when both were done, so that none is lost if it fails. Orders of a partition are then no longer done one after the other: if that matters, give all orders of a key to the same worker.',
      settings: { partitions: 1, members: 1, atOnce: 2 },
    },
  ],
  why: 'In a consumer group, another member helps only if there is a partition for it. A share group (KIP-932) has no such limit, and does not keep the order.',
  basis: ['SH-01', 'KIP-932', 'KafkaConsumer'],

  async run(stage: Stage, { partitions, members, atOnce }: Settings): Promise<readonly [arrived: number, done: number]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 1 }])
    const done = new Map<string, string[]>()
    const consumers = ['Ada', 'Ben'].slice(0, members).map(name => {
      const own: string[] = []
      done.set(name, own)
      const properties = { 'max.poll.records': atOnce, 'enable.auto.commit': false }
      const member = joinOnStage(stage, name, topic, properties, async records => {
        if (records.length === 0) return
        await pause(workMs)
        own.push(...records.map(({ value }) => value ?? ''))
        await member.consumer.commitSync()
      })
      return member
    })
    await until(stage, 'the partitions to be shared out', () => {
      const shares = consumers.map(member => member.partitions().length)
      const isShared = shares.reduce((sum, share) => sum + share, 0) === partitions
      return (isShared && consumers.every(member => member.generation() === consumers[0]?.generation())) || undefined
    })
    const arrived: string[] = []
    const producer = stage.producer({ 'linger.ms': 0 })
    const startMs = performance.now()
    while (arrived.length < arrivals) {
      stage.signal.throwIfAborted()
      arrived.push(String(arrived.length + 1))
      await producer.send({ topic, partition: arrived.length % partitions, value: arrived.at(-1) as string })
      await pause(Math.max(0, startMs + arrived.length * arrivesEveryMs - performance.now()))
      if (arrived.length % perStep === 0) tellProgress(stage, arrived, done)
    }
    return [arrived.length, [...done.values()].flat().length]
  },

  conclude([arrived, done]) {
    const lag = arrived - done
    const text = `${arrived} orders have arrived, and ${done} are done: the lag is ${lag}.`
    return { choice: lag < growingLagMin ? 'yes' : 'no', text }
  },
})

function tellProgress(stage: Stage, arrived: readonly string[], done: ReadonlyMap<string, readonly string[]>): void {
  const finished = [...done.values()].flat()
  const waiting = arrived.filter(order => !finished.includes(order))
  const picture: Picture = [
    { label: 'Lag', note: String(waiting.length), tiles: waiting.map(text => ({ text, colour: 1 })) },
    ...[...done].map(([name, orders]) => ({ label: `${name} has done`, tiles: orders.map(text => ({ text, colour: 2 })) })),
  ]
  stage.tell({ actor: 'Customers', text: `${arrived.length} orders have arrived: the lag is ${waiting.length}`, picture })
}
