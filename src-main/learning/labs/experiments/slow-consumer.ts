// A lab experiment about max.poll.interval.ms, with two consumers in one group, Ada and Ben. The learner predicts the outcome from
// `choices`, and then runs one of the `variants` on a real cluster. Each step is reported with a picture of who owns the partition.
import { setTimeout as pause } from 'node:timers/promises'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { joinLabGroup, membersPicture, type LabMember } from './members.ts'
import { errorCodeOf } from './on-brokers.ts'

const topic = 'orders'
/** Ada's processing time. It exceeds the first variant's max.poll.interval.ms, but is far below the second's. */
const workMs = 1_500

/** An order that a member has finished processing. */
interface FinishedOrder {
  readonly member: string
  readonly order: string
  /** The error code of the commit after the work; null if it succeeded. */
  readonly errorCode: string | null
}

/** The consumer group of one run. */
interface LabGroup {
  readonly stage: Stage
  readonly maxPollIntervalMs: number
  /** Ada, followed by Ben once he has joined. */
  readonly members: LabMember[]
  readonly finished: FinishedOrder[]
}

/** Marks Ada's partition in the picture while she still believes that she owns it. */
const unnoticedLossStyle = { tone: 'bad', note: 'gone, but Ada does not know yet' } as const

export const slowConsumer = experiment({
  name: 'max-poll-interval',
  area: 'consumers',
  title: 'What if a record takes too long?',
  question:
    'Ada processes an order for longer than max.poll.interval.ms allows. Ben is in the same group and is idle. What happens to the order?',
  choices: {
    once: 'Ada finishes it, and Ben continues with the next one',
    twice: 'Ben processes it as well',
    lost: 'Nobody finishes it',
  },
  actors: ['Ada', 'Group', 'Ben'],
  variants: [
    {
      title: 'max.poll.interval.ms=500',
      setting: 'max.poll.interval.ms is 500, and Ada takes longer. The default is 5 minutes. Both commit when an order is done.',
      why: 'Ada’s client left the group when the interval expired, and Ben got the partition. He began at the last committed offset, with the same order. Ada’s commit came too late and was rejected: in Java, a CommitFailedException. Only her next poll() tells her that the partition is gone. If processing is slow, fetch fewer records at a time with max.poll.records, or allow more time.',
      settings: { limitMs: 500 },
    },
    {
      title: 'max.poll.interval.ms=60000',
      setting: 'max.poll.interval.ms is 60,000, and Ada takes 1.5 seconds. The default is 5 minutes.',
      why: 'Ada polled again in time, so she kept the partition.',
      settings: { limitMs: 60_000 },
    },
  ],
  why: 'Heartbeats only prove that a consumer is alive; only poll() proves that it is making progress.',
  basis: ['GRP-08', 'KIP-62', 'KafkaConsumer', 'ConsumerRebalanceListener', 'CommitFailedException'],

  async run(stage: Stage, { limitMs }: { readonly limitMs: number }): Promise<readonly FinishedOrder[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 1 }])
    const group: LabGroup = { stage, maxPollIntervalMs: limitMs, members: [], finished: [] }
    const hasFinished = (name: string) => group.finished.some(({ member }) => member === name)
    const isTooLong = limitMs < workMs

    // Ada joins first, so that she gets the only partition. With the short limit, she works until Ben is done with the same order, so she
    // is sure to take too long.
    const doAdasWork = () => (isTooLong ? waitUntil(stage, 'Ben’s work', () => hasFinished('Ben')) : pause(workMs))
    const ada = joinGroup(group, 'Ada', doAdasWork)
    await waitUntil(stage, 'Ada’s partition', () => ownsPartition(ada))

    // Ben's work takes no time.
    const ben = joinGroup(group, 'Ben', async () => undefined)
    await waitUntil(stage, 'Ben in the group', () => ben.generation() > 0 && ownsPartition(ada))
    stage.report({ actor: 'Group', to: 'Ada', text: 'Ada has the only partition', picture: drawOwnership(group) })

    // These two events occur only if Ada takes too long.
    ben.consumer.observe(event => {
      if (event.type === 'partitionsAssigned' && event.partitions.length > 0)
        stage.report({
          actor: 'Group',
          to: 'Ben',
          text: 'Ada’s poll interval has expired: the partition goes to Ben',
          tone: 'warn',
        })
    })
    let hasAdaNoticedLoss = false
    ada.consumer.observe(event => {
      if (event.type !== 'partitionsLost') return
      hasAdaNoticedLoss = true
      stage.report({ actor: 'Group', to: 'Ada', text: 'Ada’s next poll() tells her that the partition is gone', tone: 'warn' })
    })

    await stage.producer({ 'linger.ms': 0 }).send({ topic, value: 'order 1' })
    await waitUntil(stage, 'the end of Ada’s work', () => hasFinished('Ada'))
    if (isTooLong) await waitUntil(stage, 'Ada’s next poll', () => hasAdaNoticedLoss)
    return group.finished
  },

  conclude(finished) {
    const names = finished.map(({ member }) => member)
    if (names.length === 0) return { choice: 'lost', text: 'Nobody has finished the order.' }
    if (names.length === 1) return { choice: 'once', text: `Only ${names[0] ?? ''} processed the order.` }
    const rejectedMembers = finished.filter(({ errorCode }) => errorCode !== null).map(({ member }) => member)
    const commits = rejectedMembers.length === 0 ? '' : ` The group rejected the commit of ${rejectedMembers.join(' and ')}.`
    return { choice: 'twice', text: `${names.join(' and ')} both processed the same order.${commits}` }
  },
})

/** Adds a member that polls in the background. It calls `work` for each order, commits, and reports each of these steps. */
function joinGroup(group: LabGroup, name: string, work: () => Promise<void>): LabMember {
  const { stage, maxPollIntervalMs } = group
  const properties = { 'max.poll.interval.ms': maxPollIntervalMs, 'max.poll.records': 1, 'enable.auto.commit': false }
  // The callback gets the records of each poll. It first runs after `joinLabGroup` has returned, so it can use `member`.
  const member = joinLabGroup(stage, name, topic, properties, async records => {
    for (const { value } of records) {
      const order = value ?? ''
      stage.report({ actor: name, text: `${name} starts ${order}`, picture: drawOwnership(group) })
      await work()
      stage.report({ actor: name, text: `${name} has finished ${order}`, tone: 'good', picture: drawOwnership(group) })
      const errorCode = await errorCodeOf(member.consumer.commitSync())
      const outcome = errorCode === null ? 'is accepted' : `is rejected: ${errorCode}`
      const tone = errorCode === null ? 'good' : 'bad'
      stage.report({ actor: 'Group', to: name, text: `${name}’s commit ${outcome}`, tone, picture: drawOwnership(group) })
      group.finished.push({ member: name, order, errorCode })
    }
  })
  group.members.push(member)
  return member
}

const ownsPartition = (member: LabMember): boolean => member.partitions().length === 1

/** Draws a row for each member, with a tile for the partition if the member believes that it owns it. */
function drawOwnership({ members }: LabGroup): Picture {
  const [, ben] = members
  const hasMovedToBen = ben !== undefined && ownsPartition(ben)
  return membersPicture(members).map(row =>
    row.label === 'Ada' && hasMovedToBen ? { ...row, tiles: row.tiles.map(tile => ({ ...tile, ...unnoticedLossStyle })) } : row,
  )
}

/** Checks the condition until it is true. After a timeout, throws an error that names `what` it was waiting for. */
async function waitUntil(stage: Stage, what: string, condition: () => boolean): Promise<void> {
  // `waitFor` keeps checking as long as it gets undefined.
  await waitFor(stage, what, () => (condition() ? true : undefined))
}
