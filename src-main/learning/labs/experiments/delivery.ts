// An interactive lab about delivery guarantees. An application consumes three payments and produces a bill for each. At the second
// payment, it crashes between producing the bill and committing the offset. The learner predicts how many bills that payment gets.
// `run` plays this out on real brokers, and `stage.report` shows each step in the lab's sequence diagram.
import { deserializers, type Consumer, type Producer } from '../../../../broker-core/client/node/index.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { logEntries, markerTile, storedRecords } from './on-brokers.ts'

const payments = ['1', '2', '3'] as const
/** The application crashes the first time it processes this payment. */
const crashingPayment = payments[1]

/** When the offset is committed: before or after the bill is written, or together with it in one transaction. */
type CommitTiming = 'before' | 'after' | 'together'

export const delivery = experiment({
  name: 'delivery',
  area: 'transactions',
  title: 'What is reprocessed after a crash?',
  question:
    'An application commits its offset, and writes the bill for a payment. It crashes in between and is restarted. How many bills are there for the payment?',
  choices: { none: 'None', one: 'One', two: 'Two' },
  actors: ['Group', 'Application', 'Bills'],
  variants: [
    {
      title: 'Commit, then write',
      setting: 'The application commits before processing: enable.auto.commit=false. By default poll() commits, every 5 seconds.',
      why: 'The group had already committed past the payment, so the application resumed with the next one: at most once.',
      settings: { commit: 'before' },
    },
    {
      title: 'Write, then commit',
      setting: 'The application commits after processing: enable.auto.commit=false. By default poll() commits, every 5 seconds.',
      why: 'The offset had not been committed yet, so the application received the payment again: at least once.',
      settings: { commit: 'after' },
    },
    {
      title: 'Both in one transaction',
      setting:
        'The application has a transactional.id, and consumers of the bills use isolation.level=read_committed. Neither is the default.',
      why: 'Bill and offset take effect together or not at all. The interrupted transaction is aborted, and consumers skip its bill: exactly once. This works for what is written to Kafka, not for an e-mail or a call to another service.',
      settings: { commit: 'together' },
    },
  ],
  why: 'For each partition a group stores one number: the offset at which to resume.',
  // The sources for these texts: rules in docs/rules, KIPs, and the Javadoc of Kafka's classes.
  basis: ['TXN-08', 'TXN-33', 'KIP-98', 'KafkaConsumer', 'ConsumerConfig'],

  async run(stage: Stage, { commit }: { readonly commit: CommitTiming }): Promise<readonly string[]> {
    const topics = ['payments', 'bills'].map(name => ({ name, numPartitions: 1, replicationFactor: 1 }))
    await stage.admin.createTopics(topics)
    const customer = stage.producer({ 'linger.ms': 0 })
    await Promise.all(payments.map(value => customer.send({ topic: 'payments', value })))
    const firstRun = await runApplication(stage, commit, { crashes: true })
    if (firstRun === 'crashed') {
      stage.report({ actor: 'Application', text: 'The application restarts', tone: 'good', isDown: false })
      await runApplication(stage, commit, { crashes: false })
    }
    return await readBills(stage)
  },

  conclude(billedPayments) {
    const count = billedPayments.filter(payment => payment === crashingPayment).length
    const describe = (billsText: string) => `Payment ${crashingPayment} has ${billsText}, and each other payment has one.`
    if (count === 0) return { choice: 'none', text: describe('no bill') }
    if (count === 1) return { choice: 'one', text: describe('one bill') }
    return { choice: 'two', text: describe(`${count} bills`) }
  },
})

const readBills = async (stage: Stage): Promise<readonly string[]> =>
  (await storedRecords(stage, 'bills', 'read_committed')).map(({ value }) => value)

/** Draws the topic with one tile per record. A bill is labelled with the state of its transaction, or as a duplicate. */
async function drawBills(stage: Stage): Promise<Picture> {
  const entries = await logEntries(stage, 'bills')
  const isFirst = (value: string, index: number) => entries.findIndex(entry => entry.value === value) === index
  const tiles = entries.map((entry, index) => {
    const { value, record } = entry
    if (record.isMarker) return markerTile(entry)
    const tile = { text: `Bill ${value}`, colour: Number(value), record }
    if (record.transaction !== 'none') return { ...tile, note: record.transaction }
    return isFirst(value, index) ? tile : ({ ...tile, tone: 'bad', note: 'again' } as const)
  })
  return [{ label: 'Bills', tiles }]
}

interface Clients {
  readonly consumer: Consumer<string, string>
  readonly producer: Producer<string, string>
}

async function runApplication(
  stage: Stage,
  commit: CommitTiming,
  { crashes }: { readonly crashes: boolean },
): Promise<'crashed' | 'done'> {
  const consumer = stage.consumer<string, string>({
    'group.id': 'billing',
    'enable.auto.commit': false,
    'max.poll.records': 1,
    'auto.offset.reset': 'earliest',
    'value.deserializer': deserializers.string,
  })
  const producer = stage.producer({ 'linger.ms': 0, ...(commit === 'together' ? { 'transactional.id': 'billing' } : {}) })
  if (commit === 'together') await producer.initTransactions()
  consumer.subscribe('payments')
  try {
    for (;;) {
      const [record] = await consumer.poll()
      if (record === undefined) continue
      const payment = record.value ?? ''
      const { firstStep, secondStep } = beginPayment(stage, { consumer, producer }, commit, payment)
      await firstStep()
      if (crashes && payment === crashingPayment) {
        stage.report({ actor: 'Application', text: 'The application crashes', tone: 'bad', isDown: true })
        return 'crashed'
      }
      await secondStep()
      if (payment === payments.at(-1)) return 'done'
    }
  } finally {
    await Promise.all([consumer.close(), producer.close()])
  }
}

/** Begins a transaction if the variant uses one, and returns the two steps of processing a payment in the variant's order. */
function beginPayment(stage: Stage, { consumer, producer }: Clients, commit: CommitTiming, payment: string) {
  const isTransactional = commit === 'together'
  const writeBill = async () => {
    await producer.send({ topic: 'bills', value: payment })
    const text = `Bill ${payment}${isTransactional ? ', not committed yet' : ''}`
    await stage.report({ actor: 'Application', to: 'Bills', text }, () => drawBills(stage))
  }
  const commitOffset = async () => {
    if (isTransactional) {
      const offsets = consumer.assignment().map(at => ({ ...at, offset: consumer.position(at) ?? 0 }))
      await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata())
      await producer.commitTransaction()
    } else await consumer.commitSync()
    const text = isTransactional ? `Bill and offset ${payment} are committed` : `Commit payment ${payment}`
    await stage.report({ actor: 'Application', to: 'Group', text }, () => drawBills(stage))
  }
  if (isTransactional) producer.beginTransaction()
  return commit === 'before'
    ? { firstStep: commitOffset, secondStep: writeBill }
    : { firstStep: writeBill, secondStep: commitOffset }
}
