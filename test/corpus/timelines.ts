// Applications that keep their libraries' default timeouts. What the Overview shows about them is judged at every second.
import type { Application, Incident } from './application.ts'
import type { Programs } from './recorder/programs.ts'
import type { Session } from './recorder/session.ts'

type Program = readonly [program: keyof Programs, ...args: string[]]

const consumed = /^consumed/m
const secondsAfterRecovery = 60

/** Each half of the run starts with a burst of records, and a clean restart separates them. */
const restartedOnce = (name: string, program: Program, burst = 0): Application => ({
  name,
  async run(session) {
    await session.broker.createTopic('invoices')
    session.ordersPerSecond = 1
    for (const phase of ['first run', 'after the restart']) {
      session.startPhase(phase)
      const instance = session.start(...program)
      await instance.prints(consumed)
      await session.wait(20)
      await session.produceOrders(burst)
      await session.wait(125)
      if (phase === 'first run') await instance.stop()
    }
  },
})

export const quietApplications: readonly Application[] = [
  restartedOnce('quiet-kafkajs', ['kafkajs', 'quickStart']),
  restartedOnce('quiet-librdkafka', ['librdkafka', 'quick_start']),
  restartedOnce('quiet-kafka-python', ['kafkaPython', 'quick_start']),
  restartedOnce('quiet-aiokafka', ['aiokafka', 'quick_start']),
  restartedOnce('quiet-kafka-go', ['go', 'kafka-go']),
  restartedOnce('quiet-sink', ['librdkafka', 'commits_every_minute']),
  { ...restartedOnce('quiet-spring', ['defaultSpring']), needsJvm: true },
  { ...restartedOnce('quiet-java-bursts', ['defaultJava', 'steady-pace'], 700), needsJvm: true },
]

const slowBatches = (name: string, program: Program): Incident => ({
  name,
  cause: 'Two batches take 315 s each, which exceeds max.poll.interval.ms.',
  explainedBy: /^late-poll/,
  symptoms: ['member-stuck', 'group-behind'],
  onset: /slow batch/,
  evidence: { message: /expired|MAXPOLL/ },
  recovery: /committed/,
  async run(session) {
    await session.produceOrders(600)
    session.ordersPerSecond = 1
    const instance = session.start(...program)
    await instance.prints(/slow batch/)
    await session.wait(630)
    await instance.prints(/log: committed/)
    await session.wait(secondsAfterRecovery)
  },
})

const crashLoop = (name: string, program: string): Incident => ({
  name,
  cause: 'The consumer crashes on an invalid record, and is restarted after 45 s.',
  // The valid records of the other partitions are redelivered too, and must not be blamed.
  explainedBy: /^(poison|odd)-record: [^.]*(orders-0 @ \d+|another format)/,
  symptoms: ['member-gone', 'group-stopped'],
  onset: /crashed/,
  // A single crash says nothing about the record.
  evidence: { message: /crashed/, occurrence: 2 },
  recovery: /committed/,
  async run(session) {
    session.ordersPerSecond = 1
    const first = session.start('librdkafka', program)
    await first.prints(consumed)
    await session.wait(20)
    await session.produceInvalidOrder(0)
    for (let crashes = 0; crashes < 6; crashes += 1) {
      await (crashes === 0 ? first : session.start('librdkafka', program)).prints(/crashed/)
      await session.wait(45)
    }
    await session.start('librdkafka', 'skips_invalid_orders').prints(/committed/)
    await session.wait(secondsAfterRecovery)
  },
})

const oversized = {
  explainedBy: /^record-too-large|MESSAGE_TOO_LARGE/,
  onset: /rejected/,
  evidence: { message: /rejected/ },
  recovery: /produced/,
}

/** The size limit is scaled down, to keep the recording small. */
async function rejectReports(session: Session, program: string) {
  await session.broker.createTopic('reports', { 'max.message.bytes': '10000' })
  const instance = session.start('librdkafka', program)
  for (let count = 0; count < 4; count += 1) await instance.prints(/rejected/)
  return instance
}

export const incidents: readonly Incident[] = [
  { ...slowBatches('slow-batches-java', ['defaultJava', 'slow-batches']), needsJvm: true },
  slowBatches('slow-batches-librdkafka', ['librdkafka', 'slow_batches']),
  slowBatches('slow-batches-kafka-python', ['kafkaPython', 'slow_batches']),
  {
    name: 'slow-handler-kafkajs',
    cause: 'The handler takes 80 s three times, and sends no heartbeats meanwhile.',
    explainedBy: /^(blocked-heartbeat|member-silent): .*heartbeats and was removed/,
    symptoms: ['member-silent', 'member-stuck', 'group-behind'],
    onset: /slow handler/,
    evidence: { message: /no heartbeat/ },
    recovery: /committed/,
    async run(session) {
      session.ordersPerSecond = 1
      const instance = session.start('kafkajs', 'slowHandler')
      for (let count = 0; count < 3; count += 1) await instance.prints(/slow handler/)
      await instance.prints(/log: committed/)
      await session.wait(secondsAfterRecovery)
    },
  },
  {
    name: 'oversized-every-minute',
    cause: 'The only record of each minute is too large, until the records become smaller.',
    ...oversized,
    async run(session) {
      await (await rejectReports(session, 'oversized_reports')).prints(/produced/)
      await session.wait(130)
    },
  },
  {
    name: 'oversized-among-small',
    cause: 'One record a minute is too large while the others succeed, until the producer is restarted with compression.',
    ...oversized,
    async run(session) {
      const instance = await rejectReports(session, 'mixed_reports')
      await session.wait(40)
      await instance.stop()
      await session.start('librdkafka', 'compressed_reports').prints(/produced/)
      await session.wait(130)
    },
  },
  crashLoop('crash-loop', 'crashes'),
  crashLoop('crash-loop-with-close', 'closes_and_crashes'),
  {
    name: 'spring-drops-record',
    needsJvm: true,
    cause: 'The default error handler tries a record ten times, and then commits past it.',
    explainedBy: /^retried-then-committed/,
    symptoms: ['poison-record'],
    onset: /listener failed/,
    evidence: { message: /exhausted/ },
    async run(session) {
      await session.broker.createTopic('invoices')
      session.ordersPerSecond = 1
      const instance = session.start('defaultSpring')
      await instance.prints(consumed)
      await session.wait(15)
      await session.produceInvalidOrder(0)
      await instance.prints(/exhausted/)
      await session.wait(150)
    },
  },
  {
    name: 'missing-partition',
    needsJvm: true,
    cause: 'The producer names partition 7 of a topic with 3 partitions, so three sends block for max.block.ms.',
    explainedBy: /^unknown-partition/,
    onset: /sending/,
    evidence: { message: /TimeoutException/ },
    recovery: /produced/,
    async run(session) {
      const instance = session.start('defaultJava', 'missing-partition')
      await instance.prints(/TimeoutException/)
      await instance.prints(/produced/)
      await session.wait(secondsAfterRecovery)
    },
  },
  {
    name: 'paused-beside-backlog',
    cause: 'The consumer has paused orders-0, while it works through a backlog in the other partitions.',
    explainedBy: /^member-stuck(?!.*orders-[12]).*orders-0/,
    symptoms: ['group-behind'],
    onset: /paused/,
    // The healthy applications pause for 40 s.
    evidence: { message: /paused/, afterSeconds: 45 },
    recovery: /resumed/,
    async run(session) {
      const instance = session.start('librdkafka', 'pauses_one_partition')
      const produceToEach = (count: number) => Promise.all([0, 1, 2].map(it => session.produceOrders(count, it)))
      for (let second = 0; second < 300 + secondsAfterRecovery; second += 1) {
        await produceToEach(second >= 35 && second < 55 ? 4 : 1)
        await session.wait(1)
      }
      await instance.prints(/resumed/)
    },
  },
]
