// An experiment for learners: the user predicts the answer to a question, and then watches it play out on real brokers. `run` reports each
// step to the `stage`, which shows it, optionally with a picture of the cluster. `conclude` says which choice has come true.
import { electLeaders } from '../../../../broker-core/client/admin/reassignments.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, kafkaClient, killBroker, partitionState, restartBroker } from './on-brokers.ts'

const topic = 'orders'

interface Leaders {
  /** In the order in which the partition lists them. */
  readonly replicas: readonly number[]
  /** The successive leaders during the run. */
  readonly leaders: readonly number[]
}

export const leaderOrder = experiment({
  name: 'leader-order',
  area: 'replication',
  title: 'Which replica becomes the next leader?',
  question:
    'The first broker in the replica list leads, dies, and comes back as a follower. Then the second one, which leads now, dies. Who takes over?',
  choices: { first: 'The first in the list', third: 'The third, as the next in turn' },
  actors: ['Controller', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'The second dies',
      setting:
        'All replicas are in sync. Kafka gives leadership back to the first in the list every 5 minutes; this run is too short for that.',
      why: 'The first in the list was alive and in sync again, so it took over, although the third had been waiting for longer.',
      settings: { isBalanced: false },
    },
    {
      title: 'Leaders are balanced instead',
      setting: 'An administrator triggers a preferred leader election. Kafka also does this automatically every 5 minutes.',
      why: 'The first in the list is the preferred leader: it gets the partition back when leaders are balanced.',
      settings: { isBalanced: true },
    },
  ],
  why: 'The controller goes through the replica list from the start, and takes the first replica that is alive and in sync. The replicas do not take turns. So the order of the list spreads the leaders over the brokers.',
  // The rules of Kafka's behaviour that this experiment demonstrates.
  basis: ['LEAD-01', 'LEAD-02'],

  async run(stage: Stage, { isBalanced }: { readonly isBalanced: boolean }): Promise<Leaders> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 1, replicationFactor: 3 }])
    const { replicas } = await partitionState(stage, topic)
    const [first = 0, second = 0] = replicas
    const leaders: number[] = []
    const drawReplicas = async (): Promise<Picture> => {
      const { leader, isr } = await partitionState(stage, topic)
      const describeReplica = (id: number) => {
        if (id === leader) return { tone: 'good', note: 'leader' } as const
        return { note: isr.includes(id) ? 'in sync' : 'dead' }
      }
      return [
        { label: 'Replica list', tiles: replicas.map(id => ({ text: brokerName(id), colour: id, ...describeReplica(id) })) },
      ]
    }
    const awaitAndReportNewLeader = async (previousLeader: number) => {
      // `waitFor` polls until its callback returns something other than undefined.
      const leader = await waitFor(stage, 'a new leader', async () => {
        const state = await partitionState(stage, topic)
        return state.leader === previousLeader || state.leader < 0 ? undefined : state.leader
      })
      leaders.push(leader)
      await stage.report(
        {
          actor: 'Controller',
          to: brokerName(leader),
          text: `Broker ${leader} is the new leader`,
          tone: 'good',
        },
        drawReplicas,
      )
    }
    leaders.push(first)
    await stage.report({ actor: 'Controller', to: brokerName(first), text: `Broker ${first} leads` }, drawReplicas)
    await killBroker(stage, first, `Broker ${first} dies`)
    await awaitAndReportNewLeader(first)
    await restartBroker(stage, first, `Broker ${first} comes back`)
    await waitFor(stage, 'all replicas in sync', async () => {
      const { isr } = await partitionState(stage, topic)
      return isr.length === replicas.length ? true : undefined
    })
    await stage.report({ actor: brokerName(first), text: `Broker ${first} is in sync again` }, drawReplicas)
    if (isBalanced) {
      await electLeaders(kafkaClient(stage), [{ topic, partition: 0 }])
      stage.report({ actor: 'Controller', text: 'Preferred leaders are elected' })
    } else await killBroker(stage, second, `Broker ${second} dies`)
    await awaitAndReportNewLeader(second)
    return { replicas, leaders }
  },

  conclude({ replicas, leaders }) {
    const text = `The list is ${replicas.join(', ')}. Leaders were ${leaders.join(', then ')}.`
    return { choice: leaders.at(-1) === replicas[0] ? 'first' : 'third', text }
  },
})
