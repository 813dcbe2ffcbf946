// A lab experiment that compares partition assignors. The user predicts one of the `choices`. `run` then lets one of four consumers leave,
// on a real cluster and with the `settings` of one variant, and reports each step to the `stage`, which shows it in the UI.
// `conclude` says which choice came true.
import type { ConsumerProperties } from '../../../../broker-core/client/node/index.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import { experiment, type Stage } from './experiment.ts'
import { isSettled, joinLabGroup, membersPicture } from './members.ts'

const topic = 'orders'
const partitionCount = 8
const names = ['Ada', 'Ben', 'Cleo', 'Dan'] as const
const leaverName = names[0]

type Strategy = NonNullable<ConsumerProperties['partition.assignment.strategy']>
/** The partitions of each member, by its name. */
type Assignment = ReadonlyMap<string, readonly number[]>

interface Change {
  readonly before: Assignment
  readonly after: Assignment
  /** The number of partitions that kept their owner, but were revoked during the rebalance. */
  readonly interrupted: number
}

export const assignorsCompared = experiment({
  name: 'assignors',
  area: 'consumers',
  title: 'Which partitions move when a consumer leaves?',
  question:
    'Four consumers share eight partitions, and one of them leaves. Its two partitions must be reassigned. Do the other six keep their owners?',
  choices: { stay: 'Yes, only those two are reassigned', move: 'No, others move as well' },
  actors: [...names, 'Group'],
  variants: [
    {
      title: 'range',
      setting: 'partition.assignment.strategy is range, Kafka’s default.',
      why: 'range assigns consecutive partitions to the members in sorted order. When one leaves, the ranges shift, so partitions move although their owner is still there, and its cached state is lost.',
      settings: { strategy: 'range' },
    },
    {
      title: 'roundrobin',
      setting: 'partition.assignment.strategy is roundrobin. The default is range.',
      why: 'roundrobin deals the partitions out to the members in sorted order. When one leaves, nearly all of them shift.',
      settings: { strategy: 'roundrobin' },
    },
    {
      title: 'sticky',
      setting: 'partition.assignment.strategy is sticky. The default is range.',
      why: 'sticky starts from the previous assignment and moves as few partitions as possible. But all members stop consuming until the rebalance is complete.',
      settings: { strategy: 'sticky' },
    },
    {
      title: 'cooperative-sticky',
      setting: 'partition.assignment.strategy is cooperative-sticky. The default is range, and a group can migrate to this one.',
      why: 'cooperative-sticky moves as little as sticky, and members continue to consume the partitions that they keep.',
      settings: { strategy: 'cooperative-sticky' },
    },
  ],
  why: 'The assignor decides which member gets which partition in each rebalance. With the newer consumer protocol (KIP-848) the brokers decide, and members keep consuming, as with cooperative-sticky.',
  // The rules in docs/rules and the Kafka documents that the explanations rely on.
  basis: ['CG-04', 'CG-05', 'KIP-54', 'KIP-429', 'KIP-848', 'ConsumerConfig'],

  async run(stage: Stage, { strategy }: { readonly strategy: Strategy }): Promise<Change> {
    await stage.admin.createTopics([{ name: topic, numPartitions: partitionCount, replicationFactor: 1 }])
    const members = names.map(name => joinLabGroup(stage, name, topic, { 'partition.assignment.strategy': strategy }))
    stage.report({ actor: 'Group', text: `Four members join, with ${strategy}` })
    const waitUntilBalanced = (groupMembers: typeof members) =>
      waitFor(stage, 'the partition assignment', () => {
        const partitionCounts = groupMembers.map(member => member.partitions().length)
        const isBalanced = Math.max(...partitionCounts) - Math.min(...partitionCounts) <= 1
        // `waitFor` keeps polling while this is undefined.
        return isSettled(groupMembers, partitionCount) && isBalanced ? true : undefined
      })
    const readAssignment = (groupMembers: typeof members): Assignment =>
      new Map(groupMembers.map(member => [member.name, member.partitions()]))
    await waitUntilBalanced(members)
    const before = readAssignment(members)
    stage.report({ actor: 'Group', text: 'Each has two partitions', picture: membersPicture(members) })
    const [leaver, ...others] = members
    const revokedPartitions = new Set<number>()
    for (const { consumer } of others)
      consumer.observe(event => {
        if (event.type === 'partitionsRevoked') for (const { partition } of event.partitions) revokedPartitions.add(partition)
      })
    await leaver?.leave()
    stage.report({
      actor: leaverName,
      to: 'Group',
      text: `${leaverName} leaves`,
      tone: 'warn',
      isDown: true,
      picture: membersPicture(members),
    })
    await waitUntilBalanced(others)
    const after = readAssignment(others)
    for (const name of names.slice(1)) {
      const partitionsBefore = before.get(name) ?? []
      const partitionsAfter = after.get(name) ?? []
      const gained = partitionsAfter.filter(partition => !partitionsBefore.includes(partition)).map(partition => `P${partition}`)
      const text = `${name} ${gained.length === 0 ? 'gets nothing new' : `gets ${gained.join(', ')}`}`
      stage.report({ actor: 'Group', to: name, text, picture: membersPicture(members) })
    }
    const kept = [...after].flatMap(([name, partitions]) => partitions.filter(it => before.get(name)?.includes(it) === true))
    return { before, after, interrupted: kept.filter(partition => revokedPartitions.has(partition)).length }
  },

  conclude({ before, after, interrupted }) {
    const leaverPartitions = before.get(leaverName) ?? []
    const moved = [...after].flatMap(([name, partitions]) =>
      partitions.filter(partition => !leaverPartitions.includes(partition) && before.get(name)?.includes(partition) !== true),
    )
    const pauseNote =
      interrupted === 0
        ? 'No other partition had to stop.'
        : `Consumption paused in ${interrupted} others, which kept their owner.`
    if (moved.length === 0)
      return { choice: 'stay', text: `Only ${leaverName}’s ${leaverPartitions.length} partitions have new owners. ${pauseNote}` }
    const text = `Besides ${leaverName}’s ${leaverPartitions.length} partitions, ${moved.length} more have moved. ${pauseNote}`
    return { choice: 'move', text }
  },
})
