import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { isSettled, joinLabGroup } from './members.ts'
import {
  accept,
  waitForMembers,
  setUpShareGroup,
  orderAt,
  sharedTopic,
  shareGroupPicture,
  startShareMember,
  reportDelivery,
} from './share-group.ts'
import type { AcquiredRecord, LabShareMember } from './share-group.ts'

const names = ['Ada', 'Ben', 'Cleo', 'Dan'] as const
const consumerNames = ['Eva', 'Finn', 'Gus', 'Hana'] as const
const offsets = [0, 1, 2, 3] as const

interface Settings {
  readonly isOneBatch: boolean
  readonly recordsMax?: number
}

/** Which member received which order. */
type Deliveries = readonly { readonly name: string; readonly offset: number }[]

export const fourWorkers = experiment({
  name: 'four-workers',
  area: 'queues',
  title: 'Can four members share one partition?',
  question:
    'Four orders arrive in one partition. A consumer group of four reads them, and so does a share group of four members. How many of the members get an order?',
  choices: { one: 'One', some: 'Two or three', four: 'All four' },
  actors: ['Broker', ...names, 'Consumer group'],
  variants: [
    {
      title: 'One order at a time',
      setting:
        'Each order is a batch of its own, and arrives while earlier ones are being processed. The members have Kafka’s defaults.',
      why: 'The broker gave each order to a member that was polling, and locked it so that no other member received it. A busy member does not poll.',
      settings: { isOneBatch: false },
    },
    {
      title: 'All in one batch',
      setting: 'The orders arrive in one batch. The members have share.acquire.mode=batch_optimized, the default.',
      why: 'In this mode the broker hands out whole batches, even beyond max.poll.records. So it is the producer’s batches that decide how finely the work is divided.',
      settings: { isOneBatch: true },
    },
    {
      title: 'One batch, record_limit',
      setting:
        'The orders arrive in one batch. The members have share.acquire.mode=record_limit and max.poll.records=2. The defaults are batch_optimized and 500.',
      why: 'In this mode no member gets more than max.poll.records, so two of them shared the batch.',
      settings: { isOneBatch: true, recordsMax: 2 },
    },
  ],
  why: 'A consumer group divides partitions, and a share group divides records. So more members help even with one partition. The price is ordering: nothing makes a member wait until an earlier order is done.',
  basis: ['GRP-09', 'SH-01', 'SH-02', 'SH-16', 'KIP-932', 'KIP-1206'],

  async run(stage: Stage, { isOneBatch, recordsMax }: Settings): Promise<{ workers: Deliveries; consumers: Deliveries }> {
    await setUpShareGroup(stage)
    const workers = names.map(name => startShareMember(stage, name, recordsMax))
    const [consumed] = await Promise.all([joinConsumers(stage), waitForMembers(stage, workers.length)])
    stage.report({ actor: 'Broker', text: '4 members and 1 consumer get the partition' })

    const producer = stage.producer({ 'linger.ms': 1_000 })
    const held: { readonly worker: LabShareMember; readonly job: AcquiredRecord }[] = []
    const taken = (): Deliveries => held.map(({ worker, job }) => ({ name: worker.name, offset: job.offset }))
    const picture = async (): Promise<Picture> => [
      ...(await shareGroupPicture(stage)),
      rowOf('Members', taken()),
      rowOf('Consumers', consumed()),
    ]
    const pollMember = async (worker: LabShareMember) => {
      const jobs = await worker.poll()
      held.push(...jobs.map(job => ({ worker, job })))
      if (jobs.length > 0) await reportDelivery(stage, worker, jobs, picture)
    }
    await producer.partitionsFor(sharedTopic)
    for (const batch of isOneBatch ? [offsets] : offsets.map(offset => [offset])) {
      const count = held.length + batch.length
      await Promise.all([...batch.map(offset => producer.send({ topic: sharedTopic, value: orderAt(offset) })), producer.flush()])
      await waitFor(stage, 'a member for each order', async () => {
        await Promise.all(workers.filter(worker => !held.some(it => it.worker === worker)).map(pollMember))
        return held.length >= count || undefined
      })
    }
    await waitFor(stage, 'the orders of the consumer group', () => consumed().length >= offsets.length || undefined)
    const text = `${namesIn(consumed()).join(' and ')} received orders ${consumed()
      .map(({ offset }) => offset + 1)
      .join(', ')}`
    await stage.report({ actor: 'Broker', to: 'Consumer group', text }, picture)
    // The worker that began last is done first.
    for (const worker of new Set(held.map(it => it.worker).toReversed()))
      for (const { job } of held.filter(it => it.worker === worker)) await accept(stage, worker, job, picture)
    return { workers: taken(), consumers: consumed() }
  },

  conclude({ workers, consumers }) {
    const count = namesIn(workers).length
    const text = `${count} of 4 members got orders, and ${namesIn(consumers).length} of 4 consumers.`
    return { choice: count === 1 ? 'one' : count === names.length ? 'four' : 'some', text }
  },
})

const namesIn = (deliveries: Deliveries): readonly string[] => [...new Set(deliveries.map(({ name }) => name))]

/** Resolves when the consumer group is stable, with a function that returns what its members have received. */
async function joinConsumers(stage: Stage): Promise<() => Deliveries> {
  let deliveries: Deliveries = []
  const members = consumerNames.map(name => {
    return joinLabGroup(stage, name, sharedTopic, { 'fetch.max.wait.ms': 100 }, records => {
      deliveries = [...deliveries, ...records.map(({ offset }) => ({ name, offset }))]
    })
  })
  await waitFor(stage, 'the consumer group', () => isSettled(members, 1) || undefined)
  return () => deliveries
}

const rowOf = (label: string, deliveries: Deliveries): Picture[number] => ({
  label,
  tiles: deliveries.map(({ name, offset }) => ({
    text: orderAt(offset),
    colour: offset,
    note: name,
    position: { topic: sharedTopic, partition: 0, offset },
  })),
})
