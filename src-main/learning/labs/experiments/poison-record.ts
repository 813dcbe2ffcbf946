// An experiment of the labs. The user predicts the answer to `question` by picking one of the `choices`. `run` then performs a variant
// on a real cluster and reports each step, with a picture of the records. `conclude` says which choice came true.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { logEntries } from './on-brokers.ts'
import {
  accept,
  setUpShareGroup,
  inFlight,
  nextRecord,
  orderAt,
  sharedTopic,
  shareGroupPicture,
  startShareMember,
  reportDelivery,
} from './share-group.ts'

const deadLetterTopic = 'dlq.orders'
/** The topic gets two records, which the texts call Order 1 and Order 2. */
const poisonOffset = 0
const healthyOffset = 1
/** More than any limit that brokers allow by default. */
const deliveriesMax = 12
const deadLetterConfigs = {
  'errors.deadletterqueue.topic.name': deadLetterTopic,
  'errors.deadletterqueue.copy.record.enable': 'true',
}
const deadLetterSetting = `errors.deadletterqueue.topic.name is ${deadLetterTopic}, and errors.deadletterqueue.copy.record.enable=true.`

interface Settings {
  /** How Ada acknowledges the poison record. */
  readonly answer: 'release' | 'reject'
  /** The configs of the share group. */
  readonly group: Readonly<Record<string, string>>
}

interface Outcome {
  readonly deliveries: number
  readonly isGivenUp: boolean
  readonly deadLetters: number
}

export const poisonRecord = experiment({
  name: 'poison-record',
  area: 'queues',
  title: 'What if a record always fails?',
  question: 'Ada is a member of a share group. Order 1 is a poison record: processing it always fails. What happens to it?',
  choices: {
    'for-ever': 'It is redelivered forever',
    dropped: 'It is dropped',
    letter: 'It goes to a dead-letter topic',
  },
  actors: ['Ada', 'Broker', 'Dead letters'],
  variants: [
    {
      title: 'Kafka’s defaults',
      setting: 'Ada releases an order that fails. share.delivery.count.limit is 5, and the share group has no dead-letter topic.',
      why: 'When its delivery count reached the limit, the broker archived the order. It is still in its topic, but no member of this share group gets it again, and none is notified.',
      settings: { answer: 'release', group: {} },
    },
    {
      title: 'A limit of 3, and a dead-letter topic',
      setting: `Ada releases an order that fails. share.delivery.count.limit is 3, ${deadLetterSetting} The defaults are 5, no topic and false.`,
      why: 'The broker wrote a dead-letter record for the archived order. Its headers give the order’s position and the cause. The key and value are copied only if that is enabled.',
      settings: { answer: 'release', group: { ...deadLetterConfigs, 'share.delivery.count.limit': '3' } },
    },
    {
      title: 'Ada rejects it',
      setting: `Ada rejects an order that fails. ${deadLetterSetting} The defaults are no topic and false.`,
      why: 'A rejected record is archived immediately. Reject what can never work, such as a record that cannot be read, and release what may work next time.',
      settings: { answer: 'reject', group: deadLetterConfigs },
    },
  ],
  why: 'In a consumer group, a record that always fails blocks its partition until the application skips it. In a share group the broker limits the number of deliveries.',
  basis: ['SH-02', 'SH-04', 'SH-07', 'SH-14', 'KIP-932', 'KIP-1191'],

  async run(stage: Stage, { answer, group }: Settings): Promise<Outcome> {
    const configs = { 'errors.deadletterqueue.group.enable': 'true' }
    await stage.admin.createTopics([{ name: deadLetterTopic, numPartitions: 1, replicationFactor: 1, configs }])
    await setUpShareGroup(stage, group)
    const producer = stage.producer({ 'linger.ms': 0 })
    for (const offset of [poisonOffset, healthyOffset]) await producer.send({ topic: sharedTopic, value: orderAt(offset) })
    const recordsPerPoll = 1
    const ada = startShareMember(stage, 'Ada', recordsPerPoll)
    let deliveries = 0
    // A released record is delivered before new ones, so the next order only arrives once this one has been dropped.
    let record = await nextRecord(stage, ada)
    for (; record.offset === poisonOffset && deliveries < deliveriesMax; record = await nextRecord(stage, ada)) {
      deliveries = record.deliveryCount
      await reportDelivery(stage, ada, [record], drawRecords)
      await record.acknowledge(answer)
      await stage.report({ actor: 'Ada', to: 'Broker', text: `Ada fails, and ${answer}s it`, tone: 'bad' }, () =>
        drawRecords(stage),
      )
      await reportIfDropped(stage)
    }
    await reportDelivery(stage, ada, [record], drawRecords)
    await accept(stage, ada, record, drawRecords)
    const isGivenUp = (await inFlight(stage)).dropped.length > 0
    return { deliveries, isGivenUp, deadLetters: (await logEntries(stage, deadLetterTopic)).length }
  },

  conclude({ deliveries, isGivenUp, deadLetters }) {
    const deliveriesText = `${deliveries} ${deliveries === 1 ? 'delivery' : 'deliveries'}`
    if (!isGivenUp) return { choice: 'for-ever', text: `Order 1 is still redelivered after ${deliveriesText}.` }
    if (deadLetters === 0)
      return { choice: 'dropped', text: `Order 1 was archived after ${deliveriesText}, without a dead-letter record.` }
    return { choice: 'letter', text: `Order 1 was archived after ${deliveriesText}, and is in ${deadLetterTopic}.` }
  },
})

/** If the broker has archived the poison record, reports that, and then the dead-letter record if one is written. */
async function reportIfDropped(stage: Stage): Promise<void> {
  // `inFlight` fetches the state of the share partition from its leader.
  const fetchDroppedRecord = async () => (await inFlight(stage)).dropped[0]
  const cause = (await fetchDroppedRecord())?.cause
  if (cause === undefined) return
  const text = `Order 1 is archived: ${cause === 'rejected' ? 'it was rejected' : 'it has reached the limit'}`
  stage.report({ actor: 'Broker', text, tone: 'bad' })
  const deadLetterState = await waitFor(stage, 'the dead letter', async () => {
    const state = (await fetchDroppedRecord())?.deadLetter
    return state === 'waiting' ? undefined : state
  })
  if (deadLetterState !== 'written') return
  // Draws a tile for order 1 on the dead-letter topic's line of the diagram.
  const stored = { actors: ['Dead letters'], record: '1' }
  await stage.report({ actor: 'Broker', to: 'Dead letters', text: 'A dead-letter record is written', stored }, () =>
    drawRecords(stage),
  )
}

/** Draws the orders and the dead-letter records. An order's colour is its offset. */
async function drawRecords(stage: Stage): Promise<Picture> {
  const [orders, deadLetterEntries] = await Promise.all([shareGroupPicture(stage), logEntries(stage, deadLetterTopic)])
  return [
    ...orders,
    {
      label: deadLetterTopic,
      tiles: deadLetterEntries.map(({ value, record }) => ({ text: value, colour: poisonOffset, record })),
    },
  ]
}
