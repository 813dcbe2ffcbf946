// A lab experiment: the user predicts the outcome, and then watches one of the `variants` run on real brokers. The run calls
// `stage.report` for each step that the UI shows, and `conclude` says which of the `choices` has come true.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import { experiment, type Stage } from './experiment.ts'
import { isSettled, joinLabGroup, membersPicture, type LabMember } from './members.ts'

const topic = 'orders'
const names = ['Ada', 'Ben', 'Cleo', 'Dan'] as const

interface MemberAssignment {
  readonly name: string
  readonly partitions: readonly number[]
}

export const idleConsumer = experiment({
  name: 'idle-consumer',
  area: 'consumers',
  title: 'What if there are more consumers than partitions?',
  question: 'A topic has three partitions, and three consumers read it as a group. A fourth one joins. What does it get?',
  choices: { nothing: 'Nothing', own: 'A partition of its own', shared: 'Half of a partition' },
  actors: [...names, 'Group'],
  variants: [
    {
      title: '3 partitions',
      setting: 'The consumers have the same group.id and Kafka’s default assignor, range.',
      why: 'All three partitions are assigned, so nothing is left for the fourth consumer. It is not useless: when another one leaves or dies, it can take over.',
      settings: { partitions: 3, leaves: false },
    },
    {
      title: '3 partitions, and one leaves',
      setting: 'The consumers have the same group.id and Kafka’s default assignor, range.',
      why: 'The idle consumer was assigned a partition as soon as another one left. The range assignor starts from scratch, so other partitions may have moved as well.',
      settings: { partitions: 3, leaves: true },
    },
    {
      title: '4 partitions',
      setting: 'The consumers have the same group.id and Kafka’s default assignor, range.',
      why: 'With four partitions there is one for each consumer.',
      settings: { partitions: 4, leaves: false },
    },
  ],
  why: 'In a consumer group each partition is assigned to exactly one member, which keeps its records in order. So a group has at most as many active members as there are partitions. Share groups (KIP-932) work like a queue: several members consume one partition, without ordering.',
  basis: ['GRP-09', 'SH-01', 'KIP-932', 'RangeAssignor'],

  async run(
    stage: Stage,
    { partitions, leaves }: { readonly partitions: number; readonly leaves: boolean },
  ): Promise<readonly MemberAssignment[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 1 }])
    let members: readonly LabMember[] = []
    // `waitFor` polls until the callback returns something other than undefined.
    const awaitRebalanceAndReport = async (text: string) => {
      await waitFor(stage, 'the partition assignment', () => isSettled(members, partitions) || undefined)
      stage.report({ actor: 'Group', text, picture: membersPicture(members) })
    }
    for (const name of names) {
      members = [...members, joinLabGroup(stage, name, topic)]
      stage.report({ actor: name, to: 'Group', text: `${name} joins` })
      await awaitRebalanceAndReport(
        `${partitions} partitions for ${members.length} ${members.length === 1 ? 'member' : 'members'}`,
      )
    }
    if (leaves) {
      const [first, ...others] = members
      await first?.leave()
      stage.report({ actor: names[0], to: 'Group', text: `${names[0]} leaves`, tone: 'warn', isDown: true })
      members = others
      await awaitRebalanceAndReport(`${partitions} partitions for ${others.length} members`)
    }
    return members.map(member => ({ name: member.name, partitions: member.partitions() }))
  },

  conclude(assignments) {
    const newestMember = assignments.at(-1)
    const [partition] = newestMember?.partitions ?? []
    if (newestMember === undefined || partition === undefined)
      return { choice: 'nothing', text: `${newestMember?.name ?? ''} is idle: every partition is already assigned.` }
    const isShared = assignments.some(other => other !== newestMember && other.partitions.includes(partition))
    if (isShared) return { choice: 'shared', text: `Partition ${partition} has two consumers.` }
    return { choice: 'own', text: `${newestMember.name} is the only owner of partition ${partition}.` }
  },
})
