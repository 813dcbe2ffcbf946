// An interactive lab about zombie fencing. One producer hangs in an open transaction while a second one makes the same payment, and the
// learner predicts whose payment counts. Each variant is run against real brokers. `stage.report` shows a step in the lab's sequence
// diagram, optionally with a picture of the log at that moment.
import type { Producer } from '../../../../broker-core/client/node/index.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { logEntries, markerTile, errorCodeOf, storedRecords } from './on-brokers.ts'

const topic = 'payments'
type Application = 'First' | 'Second'

interface Result {
  /** The payments that read_committed consumers see. Each is the name of the application that produced it. */
  readonly visible: readonly string[]
  /** The error code that the first producer got after it woke up; null if its payment was accepted. */
  readonly errorCode: string | null
}

export const zombie = experiment({
  name: 'zombie-producer',
  area: 'transactions',
  title: 'What stops a zombie?',
  question:
    'An application hangs in the middle of a payment, and a second one takes over its work. Then the first one wakes up and continues. Whose payment counts?',
  choices: { both: 'Both: it is paid twice', second: 'Only the second one’s', first: 'Only the first one’s' },
  actors: ['First', 'Coordinator', 'Second'],
  variants: [
    {
      title: 'The same transactional.id',
      setting:
        'Both applications have transactional.id=paying, and consumers use isolation.level=read_committed. By default there is no transactional.id, and consumers use read_uncommitted.',
      why: 'The coordinator knows from the transactional.id that the second application replaces the first. It aborts what the first left open and bumps the epoch. What the first sends now carries the old epoch and is rejected.',
      settings: { isSame: true },
    },
    {
      title: 'Two transactional.ids',
      setting: 'The applications have the ids paying and paying-2, and consumers use isolation.level=read_committed.',
      why: 'With two ids the coordinator cannot know that both applications do the same work. It accepts both.',
      settings: { isSame: false },
    },
  ],
  why: 'An application that hangs does not know that it was replaced. Only the brokers can stop it.',
  // The sources for these texts: two rules in docs/rules, and a KIP.
  basis: ['TXN-02', 'TXN-05', 'KIP-98'],

  async run(stage: Stage, { isSame }: { readonly isSame: boolean }): Promise<Result> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 1 }])
    const first = await producePaymentInOpenTransaction(stage, 'First', 'paying')
    stage.report({ actor: 'First', text: 'The first application hangs', tone: 'bad' })
    const second = await producePaymentInOpenTransaction(stage, 'Second', isSame ? 'paying' : 'paying-2')
    await second.commitTransaction()
    await stage.report({ actor: 'Second', to: 'Coordinator', text: 'Commits', tone: 'good' }, () => drawLog(stage))
    stage.report({ actor: 'First', text: 'The first application wakes up', tone: 'warn' })
    stage.report({ actor: 'First', to: 'Coordinator', text: 'Commits too' })
    const errorCode = await errorCodeOf(first.commitTransaction())
    const response = errorCode === null ? ({ text: 'Done', tone: 'good' } as const) : ({ text: errorCode, tone: 'bad' } as const)
    await stage.report({ actor: 'Coordinator', to: 'First', ...response }, () => drawLog(stage))
    return { visible: await readCommittedPayments(stage), errorCode }
  },

  /** Returns which of the `choices` came true. */
  conclude({ visible, errorCode }) {
    const commitOutcome =
      errorCode === null ? 'Both applications could commit' : `The first application was fenced with ${errorCode}`
    const text = `${commitOutcome}, and consumers see ${visible.length === 1 ? 'one payment' : `${visible.length} payments`}.`
    if (visible.length > 1) return { choice: 'both', text }
    return { choice: visible[0] === 'Second' ? 'second' : 'first', text }
  },
})

async function producePaymentInOpenTransaction(
  stage: Stage,
  application: Application,
  transactionalId: string,
): Promise<Producer<string, string>> {
  const producer = stage.producer({ 'linger.ms': 0, 'transactional.id': transactionalId })
  await producer.initTransactions()
  stage.report({ actor: application, to: 'Coordinator', text: `transactional.id=${transactionalId}` })
  producer.beginTransaction()
  await producer.send({ topic, value: application })
  await stage.report({ actor: application, text: 'Produces the payment' }, () => drawLog(stage))
  return producer
}

const readCommittedPayments = async (stage: Stage): Promise<readonly string[]> =>
  (await storedRecords(stage, topic, 'read_committed')).map(({ value }) => value)

const noteByTransactionState = {
  open: 'not committed yet',
  aborted: 'aborted',
  committed: 'committed',
  none: '',
  unknown: '',
} as const

/** Draws the log with one tile for each record or transaction marker. */
const drawLog = async (stage: Stage): Promise<Picture> => [
  {
    label: 'Payments',
    tiles: (await logEntries(stage, topic)).map(entry => {
      const { value, record } = entry
      if (record.isMarker) return markerTile(entry)
      const tone = record.transaction === 'committed' ? ({ tone: 'good' } as const) : {}
      return { text: value, colour: value === 'First' ? 0 : 1, note: noteByTransactionState[record.transaction], record, ...tone }
    }),
  },
]
