// An interactive lab that compares a share group with a consumer group: each has four members, and reads four orders from one partition.
// The learner predicts how many share group members get an order. `run` plays this out on real brokers, and `stage.report` shows each
// step in the lab's sequence diagram, together with a picture of who has received which order.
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

const shareMemberNames = ['Ada', 'Ben', 'Cleo', 'Dan'] as const
const consumerNames = ['Eva', 'Finn', 'Gus', 'Hana'] as const
const offsets = [0, 1, 2, 3] as const
const partitionCount = 1

interface Settings {
  readonly isOneBatch: boolean
  /** If set, the members use `share.acquire.mode=record_limit`, with this `max.poll.records`. */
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
  actors: ['Broker', ...shareMemberNames, 'Consumer group'],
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
  // The sources for these texts: rules in docs/rules, and KIPs.
  basis: ['GRP-09', 'SH-01', 'SH-02', 'SH-16', 'KIP-932', 'KIP-1206'],

  async run(stage: Stage, { isOneBatch, recordsMax }: Settings): Promise<{ workers: Deliveries; consumers: Deliveries }> {
    await setUpShareGroup(stage)
    const shareMembers = shareMemberNames.map(name => startShareMember(stage, name, recordsMax))
    const [listConsumerDeliveries] = await Promise.all([joinConsumers(stage), waitForMembers(stage, shareMembers.length)])
    stage.report({ actor: 'Broker', text: '4 members and 1 consumer get the partition' })

    const producer = stage.producer({ 'linger.ms': 1_000 })
    // The records that the members have acquired. None is acknowledged until all orders have been delivered.
    const acquired: { readonly member: LabShareMember; readonly record: AcquiredRecord }[] = []
    const listShareDeliveries = (): Deliveries =>
      acquired.map(({ member, record }) => ({ name: member.name, offset: record.offset }))
    const drawPicture = async (): Promise<Picture> => [
      ...(await shareGroupPicture(stage)),
      drawRow('Members', listShareDeliveries()),
      drawRow('Consumers', listConsumerDeliveries()),
    ]
    const pollMember = async (member: LabShareMember) => {
      const records = await member.poll()
      acquired.push(...records.map(record => ({ member, record })))
      if (records.length > 0) await reportDelivery(stage, member, records, drawPicture)
    }
    await producer.partitionsFor(sharedTopic)
    for (const batch of isOneBatch ? [offsets] : offsets.map(offset => [offset])) {
      const expectedCount = acquired.length + batch.length
      await Promise.all([...batch.map(offset => producer.send({ topic: sharedTopic, value: orderAt(offset) })), producer.flush()])
      // `waitFor` repeats its callback for as long as that returns undefined.
      await waitFor(stage, 'a member for each order', async () => {
        const idleMembers = shareMembers.filter(member => !acquired.some(it => it.member === member))
        await Promise.all(idleMembers.map(pollMember))
        return acquired.length >= expectedCount || undefined
      })
    }
    await waitFor(stage, 'the orders of the consumer group', () => listConsumerDeliveries().length >= offsets.length || undefined)
    const orderNumbers = listConsumerDeliveries().map(({ offset }) => offset + 1)
    const text = `${listReceivers(listConsumerDeliveries()).join(' and ')} received orders ${orderNumbers.join(', ')}`
    await stage.report({ actor: 'Broker', to: 'Consumer group', text }, drawPicture)
    // The members accept their records in reverse order, to show that a share group does not keep the order.
    for (const member of new Set(acquired.map(it => it.member).toReversed()))
      for (const { record } of acquired.filter(it => it.member === member)) await accept(stage, member, record, drawPicture)
    return { workers: listShareDeliveries(), consumers: listConsumerDeliveries() }
  },

  conclude({ workers, consumers }) {
    const count = listReceivers(workers).length
    const text = `${count} of 4 members got orders, and ${listReceivers(consumers).length} of 4 consumers.`
    return { choice: count === 1 ? 'one' : count === shareMemberNames.length ? 'four' : 'some', text }
  },
})

const listReceivers = (deliveries: Deliveries): readonly string[] => [...new Set(deliveries.map(({ name }) => name))]

/** Resolves when the consumer group is stable, with a function that returns what its members have received. */
async function joinConsumers(stage: Stage): Promise<() => Deliveries> {
  let deliveries: Deliveries = []
  const members = consumerNames.map(name => {
    return joinLabGroup(stage, name, sharedTopic, { 'fetch.max.wait.ms': 100 }, records => {
      deliveries = [...deliveries, ...records.map(({ offset }) => ({ name, offset }))]
    })
  })
  await waitFor(stage, 'the consumer group', () => isSettled(members, partitionCount) || undefined)
  return () => deliveries
}

/** Draws one row of the picture, with a tile for each delivered order. */
const drawRow = (label: string, deliveries: Deliveries): Picture[number] => ({
  label,
  tiles: deliveries.map(({ name, offset }) => ({
    text: orderAt(offset),
    colour: offset,
    note: name,
    position: { topic: sharedTopic, partition: 0, offset },
  })),
})
