import type { KeyRecord, Situation } from './application.ts'
import type { Programs } from './recorder/programs.ts'
import type { Session } from './recorder/session.ts'
import { noGroup } from './recording.ts'

const ready = /^ready/m
const closed = /^closed/m
const claimed = /^claimed 0/m
const billing = ['billing']

const delivered = /\b(delivered|received|fetched)\b/i
const repeated = /more than once|twice|\b([2-9]|\d\d+|two|three|four) times|again\b|redeliver|duplicate/i
const crashed = /crash|killed|died|disconnect|without leaving|closed its connection|session (timed out|timeout|expired)/i
const startedAtEnd =
  /(started|starts|began|resumed)[^.]* (after|at the (end|latest|newest))|\b(latest|newest)\b|Offsets\.Initial/i
const notDelivered = /(never|not) (received|fetched|delivered)|No group is known|skipped|unknown/i

const commitBeforeStopping = /\bcommit before [^.]*(stop|clos|exit|rebalanc|shut)/i
const anyOf = (...patterns: readonly RegExp[]) => new RegExp(patterns.map(it => it.source).join('|'), 'i')
/** For applications that start at the earliest offset, and commit before they stop. */
const alreadyDone = anyOf(commitBeforeStopping, /auto.offset.reset\W+earliest/)
/** The same, if they also poll in time and have skipped nothing. */
const needless = anyOf(alreadyDone, /max.poll|replay from/)

const processedOnce = (offset: number, cause: string): KeyRecord => ({
  offset,
  fate: 'processed',
  cause,
  explainedBy: [delivered],
  falseClaim: notDelivered,
})

const waitForCommit = (session: Session, sum: number, group = 'billing') =>
  session.waitUntil(`${group} to commit ${sum}`, async () => (await session.broker.countCommitted(group)) >= sum)

const waitForSteps = (session: Session, count: number, step: string, offset: number) =>
  session.waitUntil(
    `offset ${offset} to be ${step} ${count} times`,
    () => session.steps.filter(it => it.step === step && it.offset === offset).length >= count,
  )

/** Produces five orders before the programs start, and five after each group has committed those. */
const consumeTwoBatches =
  (program: keyof Programs, names: readonly string[], groups = billing) =>
  async (session: Session) => {
    await session.produceOrders(5, 0)
    for (const name of names) session.start(program, name)
    for (const group of groups) await waitForCommit(session, 5, group)
    await session.produceOrders(5, 0)
    for (const group of groups) await waitForCommit(session, 10, group)
    await session.broker.addCheckpoint('end')
  }

const evictedInTurn = (name: string, program: keyof Programs): Situation => ({
  name,
  groups: billing,
  isCorrect: false,
  forbiddenAdvice: alreadyDone,
  keyRecord: {
    offset: 3,
    fate: 'duplicated',
    cause: 'The job takes longer than max.poll.interval.ms, so two instances are evicted in turn, and each starts it again.',
    explainedBy: [repeated, /max.poll.interval|poll(ed)? (in time|too late)/i],
  },
  async run(session) {
    await Promise.all([1, 2].map(() => session.start(program, 'exceeds_poll_interval').prints(ready)))
    await session.produceOrders(4, 0)
    await waitForSteps(session, 3, 'started', 3)
    await session.wait(1)
    await session.broker.addCheckpoint('end')
  },
})

const correctSituations: readonly Situation[] = [
  {
    name: 'clean-restarts',
    undecidedFrom: 9,
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: {
      ...processedOnce(25, 'Twice, librdkafka prefetches it, but the application commits and closes before reaching it.'),
      alsoAt: ['finished'],
    },
    async run(session) {
      await session.produceOrders(30, 0)
      for (let run = 0; run < 2; run += 1) await session.start('librdkafka', 'processes_ten').prints(closed)
      await session.broker.addCheckpoint('stopped')
      const last = session.start('librdkafka', 'processes_all')
      await waitForCommit(session, 30)
      await session.broker.addCheckpoint('finished')
      await last.stop()
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'retry-by-seek',
    undecidedFrom: 5,
    needsJvm: true,
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(12, 'The Java consumer seeks back to offset 5 twice, and so fetches the later records three times.'),
    async run(session) {
      await session.produceOrders(15, 0)
      session.start('loggingJava', 'retries-by-seek')
      await waitForCommit(session, 15)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'driver-and-executor',
    undecidedFrom: 0,
    needsJvm: true,
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(7, 'A Java consumer outside the group fetches it, and the paused member commits it.'),
    run: consumeTwoBatches('loggingJava', ['driver-and-executor']),
  },
  {
    name: 'assign-with-group',
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(7, 'kafka-python uses assign(), and commits to a group without members.'),
    run: consumeTwoBatches('kafkaPython', ['assigns_and_commits']),
  },
  {
    name: 'two-groups-one-client-id',
    groups: ['billing', 'shipping'],
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(
      7,
      'Two groups start together with the default client id of librdkafka, and each processes it once.',
    ),
    run: consumeTwoBatches('librdkafka', ['billing', 'shipping'], ['billing', 'shipping']),
  },
  {
    name: 'consumer-protocol',
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(7, 'librdkafka consumes it with group.protocol=consumer.'),
    run: consumeTwoBatches('librdkafka', ['consumer_protocol']),
  },
  {
    name: 'no-group',
    groups: [noGroup],
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: {
      ...processedOnce(2, 'kafka-python receives it without a group_id.'),
      explainedBy: [delivered, /kafka-python|(without|outside|no) (a |any )?group/i],
    },
    async run(session) {
      await session.start('kafkaPython', 'without_group').prints(ready)
      await session.produceOrders(5, 0)
      await waitForSteps(session, 1, 'finished', 4)
      await session.wait(1)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'scale-out',
    undecidedFrom: 0,
    groups: billing,
    isCorrect: true,
    forbiddenAdvice: needless,
    keyRecord: processedOnce(
      9,
      'A second sarama instance joins. The first commits, and drops the records that it has prefetched.',
    ),
    async run(session) {
      for (const partition of [0, 1, 2]) await session.produceOrders(10, partition)
      await session.start('go', 'marks-slowly').prints(/^finished/m)
      await session.start('go', 'marks-slowly').prints(/^finished/m)
      await waitForCommit(session, 30)
      await session.broker.addCheckpoint('end')
    },
  },
]

const faultySituations: readonly Situation[] = [
  evictedInTurn('evicted-kafka-python', 'kafkaPython'),
  evictedInTurn('evicted-librdkafka', 'librdkafka'),
  {
    name: 'streams-poison-record',
    needsJvm: true,
    groups: billing,
    isCorrect: false,
    forbiddenAdvice: needless,
    keyRecord: {
      offset: 3,
      fate: 'stuck',
      cause: 'Kafka Streams cannot deserialize it, and shuts down before its first commit.',
      explainedBy: [
        /stopped|exited|left|died|crash|disconnect|shut down|gone|no members|closed/i,
        /(without|never|not|no|before)\b[^.]*commit|uncommitted|stuck|blocking/i,
      ],
      alsoAt: ['exited'],
    },
    async run(session) {
      await session.produceOrders(3, 0)
      await session.produceInvalidOrder(0)
      await session.produceOrders(3, 0)
      const streams = session.start('loggingJava', 'streams')
      await streams.prints(/^state ERROR/m)
      await streams.stop()
      await session.wait(1)
      await session.broker.addCheckpoint('exited')
      // Streams does not leave its group, so this waits for the session timeout.
      await session.wait(6)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'paused-member-and-script',
    groups: ['billing', noGroup],
    isCorrect: false,
    forbiddenAdvice: needless,
    keyRecord: {
      offset: 1,
      fate: 'waiting',
      cause: 'The only member has paused its partitions. A script with the same default client id has fetched the record.',
      explainedBy: [/waiting|paused|(not|never) (yet )?(received|fetched|fetching)/i],
      falseClaim: /billing (has )?(received|fetched) it/i,
      alsoAt: ['before the script'],
    },
    async run(session) {
      await session.start('librdkafka', 'pauses').prints(ready)
      await session.wait(1)
      await session.produceOrders(3, 0)
      await session.wait(1)
      await session.broker.addCheckpoint('before the script')
      await session.start('librdkafka', 'peeks').prints(closed)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'restart-at-newest',
    groups: billing,
    isCorrect: false,
    forbiddenAdvice: /max.poll|idempotent/i,
    keyRecord: {
      offset: 0,
      fate: 'lost',
      cause: 'sarama stops before it has anything to commit, and restarts at the newest offset, which is after the record.',
      explainedBy: [startedAtEnd],
      falseClaim: /^Waiting|it yet/,
      alsoAt: ['restarted'],
    },
    async run(session) {
      const first = session.start('go', 'starts-at-newest')
      await first.prints(claimed)
      await session.wait(1)
      await first.stop()
      await session.produceOrders(1, 0)
      await session.start('go', 'starts-at-newest').prints(claimed)
      await session.wait(1)
      await session.broker.addCheckpoint('restarted')
      await session.produceOrders(3, 0)
      await waitForCommit(session, 4)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'restart-off-by-one',
    groups: billing,
    isCorrect: false,
    forbiddenAdvice: needless,
    keyRecord: {
      offset: 8,
      fate: 'duplicated',
      cause: 'sarama commits the offset of the last record instead of offset + 1, so a restart processes that record again.',
      explainedBy: [/off.by.one|\+ ?1\b|plus (one|1)|one (too low|short|less)|next (offset|record)|offset of the last/i],
    },
    async run(session) {
      const first = session.start('go', 'marks-last-offset')
      await first.prints(claimed)
      for (const lastOffset of [2, 5, 8]) {
        await session.produceOrders(3, 0)
        await waitForCommit(session, lastOffset)
      }
      await session.broker.addCheckpoint('idle')
      await first.stop()
      session.start('go', 'marks-last-offset')
      await waitForSteps(session, 2, 'finished', 8)
      await session.wait(2)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'no-group-misses-first',
    groups: [noGroup],
    isCorrect: false,
    forbiddenAdvice: anyOf(commitBeforeStopping, /max.poll|idempotent/),
    keyRecord: {
      offset: 0,
      fate: 'lost',
      cause: 'kafka-python has no group_id and starts at the latest offset, which is after the record.',
      explainedBy: [startedAtEnd],
    },
    async run(session) {
      await session.produceOrders(1, 0)
      await session.start('kafkaPython', 'without_group').prints(ready)
      await session.produceOrders(3, 0)
      await waitForSteps(session, 1, 'finished', 3)
      await session.wait(1)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'killed-before-commit',
    groups: billing,
    isCorrect: false,
    forbiddenAdvice: needless,
    keyRecord: {
      offset: 12,
      fate: 'duplicated',
      cause: 'kafka-python is killed after processing it and before committing it, so its successor processes it again.',
      explainedBy: [repeated, crashed],
    },
    async run(session) {
      await session.produceOrders(10, 0)
      const first = session.start('kafkaPython', 'commits_in_tens')
      await waitForCommit(session, 10)
      await session.produceOrders(5, 0)
      await waitForSteps(session, 1, 'finished', 14)
      await first.stop('SIGKILL')
      session.start('kafkaPython', 'commits_in_tens')
      await waitForSteps(session, 2, 'finished', 14)
      await session.produceOrders(5, 0)
      await waitForCommit(session, 20)
      await session.broker.addCheckpoint('end')
    },
  },
  {
    name: 'killed-after-auto-commit',
    groups: billing,
    isCorrect: false,
    forbiddenAdvice: anyOf(alreadyDone, /max.poll/),
    keyRecord: {
      offset: 3,
      fate: 'lost',
      cause: 'librdkafka commits it automatically while it is being processed, and then the application is killed.',
      explainedBy: [crashed, /commit/i],
    },
    async run(session) {
      await session.produceOrders(7, 0)
      const first = session.start('librdkafka', 'hangs_in_job')
      await waitForCommit(session, 4)
      await first.stop('SIGKILL')
      session.start('librdkafka', 'billing')
      await waitForCommit(session, 7)
      await session.broker.addCheckpoint('end')
    },
  },
]

export const situations: readonly Situation[] = [...correctSituations, ...faultySituations]
