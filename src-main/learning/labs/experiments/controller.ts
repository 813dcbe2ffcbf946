// A lab experiment: the user predicts the answer to `question`, `run` tries it on real brokers, and `conclude` says which of the
// `choices` came true. `stage` provides the cluster, and `stage.report` adds a step to the timeline that the user sees.
import { describeQuorum } from '../../../../broker-core/client/admin/cluster.ts'
import { createTopics } from '../../../../broker-core/client/admin/topics.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { brokerName, errorCodeOf, kafkaClient, killBroker, partitionState } from './on-brokers.ts'

const brokerIds = [1, 2, 3] as const
/** No broker has this id. */
const noController = 0

interface Outcome {
  /** The error code of the write after the controller died; null if it was acknowledged. */
  readonly errorCode: string | null
  readonly controllers: readonly [before: number, after: number]
}

export const controller = experiment({
  name: 'controller',
  area: 'replication',
  title: 'What does the controller do?',
  question:
    'One broker is the active controller of the cluster. It dies. Can applications still write to partitions that other brokers lead?',
  choices: { writes: 'Yes, the controller is not involved', stops: 'No, nothing works without a controller' },
  actors: ['Application', 'Broker 1', 'Broker 2', 'Broker 3'],
  variants: [
    {
      title: 'The controller dies',
      setting: 'Three brokers are also the controllers, one of which is active. Large clusters have controllers of their own.',
      why: 'Records go straight to the leader of their partition. The other controllers elected a new active one, and only then could the new topic be created.',
      settings: {},
    },
  ],
  why: 'The active controller decides who leads each partition, and records topics, settings and brokers in the metadata log. The other controllers have a copy of that log, so one of them can take over. Before Kafka 4.0, ZooKeeper could elect the controller and store this metadata instead.',
  // The documented broker rules and KIPs on which the explanation is based.
  basis: ['LEAD-01', 'META-02', 'KIP-500', 'KIP-595'],

  async run(stage: Stage): Promise<Outcome> {
    const client = kafkaClient(stage)
    const findActiveController = async () => (await describeQuorum(client)).leaderId
    const firstController = await waitFor(stage, 'the active controller', findActiveController)
    const ordersLeader = brokerIds.find(id => id !== firstController) ?? firstController
    // A picture shows each broker with its roles.
    const drawBrokers = (activeController: number): Picture =>
      brokerIds.map(id => ({
        label: brokerName(id),
        isDown: stage.brokers.broker(id).view.state !== 'running',
        tiles: [
          ...(id === activeController ? [{ text: 'active controller', tone: 'good' } as const] : []),
          ...(id === ordersLeader ? [{ text: 'leads the orders', colour: 0 }] : []),
        ],
      }))
    await createTopics(client, [{ name: 'orders', assignments: [[ordersLeader]] }])
    await partitionState(stage, 'orders')
    const producer = stage.producer({ 'linger.ms': 0 })
    const produce = async (value: string, activeController: number) => {
      const errorCode = await errorCodeOf(producer.send({ topic: 'orders', value }))
      const tone = errorCode === null ? 'good' : 'bad'
      const text = errorCode === null ? `${value} is stored` : `${value} is rejected: ${errorCode}`
      stage.report({ actor: 'Application', to: brokerName(ordersLeader), text, tone, picture: drawBrokers(activeController) })
      return errorCode
    }
    await produce('Order 1', firstController)
    await killBroker(stage, firstController, `Broker ${firstController}, the active controller, dies`)
    const errorCode = await produce('Order 2', noController)
    stage.report({ actor: 'Application', text: 'Requests a new topic' })
    // `waitFor` repeats its callback until that returns something other than undefined.
    const topicCreation = waitFor(stage, 'the new topic', async () => {
      const [created] = await createTopics(client, [{ name: 'returns', partitions: 1, replicationFactor: 1 }]).catch(() => [])
      return created?.error === 'NONE' || created?.error === 'TOPIC_ALREADY_EXISTS' || undefined
    })
    const nextController = await waitFor(stage, 'another controller', async () => {
      const leader = await findActiveController().catch(() => firstController)
      return leader === firstController || leader < 0 ? undefined : leader
    })
    stage.report({
      actor: brokerName(nextController),
      text: `Broker ${nextController} is elected`,
      tone: 'warn',
      picture: drawBrokers(nextController),
    })
    await topicCreation
    stage.report({
      actor: brokerName(nextController),
      to: 'Application',
      text: 'The topic is created',
      tone: 'good',
      picture: drawBrokers(nextController),
    })
    return { errorCode, controllers: [firstController, nextController] }
  },

  conclude({ errorCode, controllers: [before, after] }) {
    const electionText = `Broker ${after} became the active controller after broker ${before}.`
    if (errorCode !== null) return { choice: 'stops', text: `The order was rejected. ${electionText}` }
    return { choice: 'writes', text: `The order was stored without a controller. ${electionText}` }
  },
})
