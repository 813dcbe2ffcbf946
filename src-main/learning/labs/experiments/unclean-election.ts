// A lab experiment: the user predicts the answer to `question`, and `run` then tries it on a practice cluster, once for each variant.
// `stage` provides that cluster. Each `stage.report` shows the user one step, optionally with a picture of the replicas.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, killBroker, partitionState, replicaTiles, restartBroker, storedRecords } from './on-brokers.ts'

const topic = 'orders'
const orders = ['Order 1', 'Order 2'] as const

interface Outcome {
  /** The values in the partition before the old leader came back. Null if the partition had no leader then. */
  readonly before: readonly string[] | null
  /** The values in the partition once both replicas were in sync again. */
  readonly afterwards: readonly string[]
}

export const uncleanElection = experiment({
  name: 'unclean-election',
  area: 'replication',
  title: 'What if only an out-of-sync replica is left?',
  question:
    'A follower was down while order 2 arrived. Now the leader dies, and only that follower comes back. Does it take over?',
  choices: { waits: 'No, the partition waits for the old leader', lost: 'Yes, and order 2 is lost' },
  actors: ['Controller', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'unclean.leader.election.enable=false',
      setting: 'unclean.leader.election.enable is false, the default.',
      why: 'The follower was not in sync, so it may not lead. The partition was offline until the old leader came back, and then nothing was missing.',
      settings: { isUnclean: false },
    },
    {
      title: 'unclean.leader.election.enable=true',
      setting: 'The topic has unclean.leader.election.enable=true. The default is false.',
      why: 'The follower took over with what it had. When the old leader came back, it had to truncate order 2, although that had been acknowledged.',
      settings: { isUnclean: true },
    },
  ],
  why: 'When no in-sync replica is left, you must choose: wait and lose nothing, or stay available and lose the records that the new leader lacks.',
  // The sources of the texts above: rules in docs/rules, and a class of Apache Kafka.
  basis: ['LEAD-01', 'LEAD-03', 'REPL-13', 'TopicConfig'],

  async run(stage: Stage, { isUnclean }: { readonly isUnclean: boolean }): Promise<Outcome> {
    const configs = { 'unclean.leader.election.enable': String(isUnclean) }
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 2, configs }])
    const { leader, replicas } = await partitionState(stage, topic)
    const follower = replicas.find(id => id !== leader) ?? leader
    const drawReplicas = async (): Promise<Picture> => {
      const state = await partitionState(stage, topic)
      return replicas
        .toSorted((a, b) => a - b)
        .map(id => {
          const isLeading = id === state.leader
          // The picture shows one tile for each record in the replica's log.
          const tiles = replicaTiles(stage, topic, id)
          const note = isLeading ? 'leader' : state.isr.includes(id) ? 'in sync' : 'not in sync'
          return { label: brokerName(id), note, isDown: stage.brokers.broker(id).view.state !== 'running', tiles }
        })
    }

    // Let the follower miss order 2.
    const producer = stage.producer({ 'linger.ms': 0 })
    await producer.send({ topic, value: orders[0] })
    stage.report({ actor: brokerName(leader), to: brokerName(follower), text: 'Order 1 is replicated' })
    await killBroker(stage, follower, `Broker ${follower} dies`)
    await producer.send({ topic, value: orders[1] })
    await stage.report({ actor: brokerName(leader), text: 'Order 2 is stored and acknowledged', tone: 'good' }, drawReplicas)

    // Leave only the out-of-sync follower running.
    await killBroker(stage, leader, `Broker ${leader} dies`)
    await restartBroker(stage, follower, `Broker ${follower} comes back`)
    // `waitFor` polls until its callback returns something other than undefined.
    const newLeader = await waitFor(stage, 'the controller’s decision', async () => {
      const state = await partitionState(stage, topic)
      return state.leader === leader ? undefined : state.leader
    })
    const isOffline = newLeader < 0
    const text = isOffline ? 'The partition has no leader' : `Broker ${newLeader} takes over`
    await stage.report({ actor: 'Controller', text, tone: isOffline ? 'warn' : 'bad' }, drawReplicas)
    const readValues = async () => (await storedRecords(stage, topic)).map(({ value }) => value)
    const before = isOffline ? null : await readValues()

    // Bring the old leader back, and check which orders have survived.
    await restartBroker(stage, leader, `Broker ${leader} comes back`)
    await waitFor(stage, 'both replicas in sync', async () => {
      const state = await partitionState(stage, topic)
      return (state.leader >= 0 && state.isr.length === replicas.length) || undefined
    })
    const afterwards = await readValues()
    const isComplete = afterwards.length === orders.length
    const verdict = isComplete ? 'Nothing is missing' : 'Order 2 is gone'
    await stage.report({ actor: brokerName(leader), text: verdict, tone: isComplete ? 'good' : 'bad' }, drawReplicas)
    return { before, afterwards }
  },

  conclude({ before, afterwards }) {
    const summary = `${afterwards.length} of ${orders.length} acknowledged orders are left`
    if (before === null) return { choice: 'waits', text: `The partition had no leader until the old one was back. ${summary}.` }
    return { choice: 'lost', text: `The follower took over immediately. ${summary}.` }
  },
})
