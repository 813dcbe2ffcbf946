// An interactive lab about idempotence. A producer sends three payments, and an injected fault drops the response for the second, so the
// producer retries. The learner predicts how often that payment is stored. `stage.report` shows each step in the lab's sequence diagram.
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { logEntries, storedRecords } from './on-brokers.ts'

const topic = 'payments'
const payments = ['Payment 1', 'Payment 2', 'Payment 3'] as const
/** The broker stores this payment, but its acknowledgement is lost. */
const affectedPayment = payments[1]

export const lostAcknowledgement = experiment({
  name: 'lost-acknowledgement',
  area: 'delivery',
  title: 'Does a retry store a record twice?',
  question:
    'The broker stores a payment, but its acknowledgement is lost on the way. How many copies of the payment end up in the log?',
  choices: { never: 'None', once: 'One', twice: 'Two' },
  actors: ['Producer', 'Broker'],
  variants: [
    {
      title: 'With idempotence',
      setting: 'The producer has enable.idempotence=true, the default since Kafka 3.0.',
      why: 'Each batch carries the id of its producer and a sequence number. The broker sees that it has already stored this sequence number: it acknowledges the batch again and stores nothing.',
      settings: { isIdempotent: true },
    },
    {
      title: 'Without idempotence',
      setting: 'The producer has enable.idempotence=false. The default is true.',
      why: 'Without sequence numbers the broker treats the repeated payment as a new one, and stores it again.',
      settings: { isIdempotent: false },
    },
  ],
  why: 'The producer cannot know whether the payment or only the acknowledgement was lost, so it sends the payment again.',
  // The sources for these texts: a rule in docs/rules, and two KIPs.
  basis: ['IDEM-03', 'KIP-98', 'KIP-679'],

  async run(stage: Stage, { isIdempotent }: { readonly isIdempotent: boolean }): Promise<readonly string[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 1 }])
    const producer = stage.producer({ 'linger.ms': 0, 'enable.idempotence': isIdempotent })
    // The loop below updates this, so that the observer knows which payment a request is for.
    let currentSend = { payment: '', attempts: 0 }
    producer.observe(event => {
      if (event.type === 'batchRetried' && event.error.code === 'NETWORK_EXCEPTION')
        stage.report({ actor: 'Broker', to: 'Producer', text: 'The acknowledgement is lost', tone: 'bad', isLost: true })
      if (event.type !== 'requestSent') return
      currentSend.attempts += 1
      const { payment, attempts } = currentSend
      const isRetry = attempts > 1
      const retryTone = isRetry ? ({ tone: 'warn' } as const) : {}
      stage.report({ actor: 'Producer', to: 'Broker', text: isRetry ? `${payment} again` : payment, ...retryTone })
    })
    for (const payment of payments) {
      currentSend = { payment, attempts: 0 }
      if (payment === affectedPayment) await stage.brokers.faults.add({ topic, api: 'Produce', lose: 'response', count: 1 })
      await producer.send({ topic, value: payment })
      await stage.report({ actor: 'Broker', to: 'Producer', text: 'Acknowledged', tone: 'good' }, () => drawLog(stage))
    }
    return (await storedRecords(stage, topic)).map(({ value }) => value)
  },

  /** Returns which of the `choices` came true. */
  conclude(stored) {
    const count = stored.filter(value => value === affectedPayment).length
    const found = `${affectedPayment} is in the log ${formatCopies(count)}`
    const sent = `${payments.length} payments were sent, and ${stored.length} are stored.`
    return { choice: toChoice(count), text: `${found}: ${sent}` }
  },
})

function formatCopies(count: number): string {
  if (count === 1) return 'once'
  return count === 2 ? 'twice' : `${count} times`
}

function toChoice(count: number): 'never' | 'once' | 'twice' {
  if (count === 0) return 'never'
  return count === 1 ? 'once' : 'twice'
}

/** Draws the log with one tile per record, and marks the duplicates. */
async function drawLog(stage: Stage): Promise<Picture> {
  const entries = await logEntries(stage, topic)
  const isDuplicate = (value: string, index: number) => entries.slice(0, index).some(earlier => earlier.value === value)
  const tiles = entries.map(({ value, record }, index) => ({
    text: value,
    colour: payments.findIndex(payment => payment === value),
    record,
    ...(isDuplicate(value, index) ? ({ tone: 'bad', note: 'again' } as const) : {}),
  }))
  return [{ label: 'Log', tiles }]
}
