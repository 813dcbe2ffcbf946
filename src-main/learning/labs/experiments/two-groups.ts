// A lab experiment that runs on real brokers. `run` reports its steps to the `stage`, which shows each received order as a tile, and
// `conclude` picks the correct one of the `choices`.
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture, PictureTile } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'
import { joinLabGroup } from './members.ts'

const topic = 'orders'
const orders = ['1', '2', '3', '4'] as const
const programs = ['Billing', 'Shipping'] as const

type Program = (typeof programs)[number]
type Received = ReadonlyMap<Program, readonly string[]>

/** Orders alternate between the two partitions. */
function toTile(text: string): PictureTile {
  const index = Number(text) - 1
  return { text, colour: index, position: { topic, partition: index % 2, offset: Math.floor(index / 2) } }
}

export const twoGroups = experiment({
  name: 'two-groups',
  area: 'logs',
  title: 'Can two applications read one topic?',
  question: 'Billing and Shipping both read the orders topic, which holds four orders. How many does each of them get?',
  choices: { all: 'All four', half: 'Some of them: together they get four', none: 'The first gets four, the second none' },
  actors: ['Customers', ...programs],
  variants: [
    {
      title: 'Each has its own group',
      setting: 'The applications have group.id=billing and group.id=shipping.',
      why: 'Each group has its own committed offsets. Consuming removes nothing from the log, so any number of groups can read the same records.',
      settings: { groups: ['billing', 'shipping'] },
    },
    {
      title: 'Both are in one group',
      setting: 'Both applications have group.id=orders, by mistake. The topic has two partitions.',
      why: 'Members of one group share the partitions. Each application got the orders of one partition, and missed the others.',
      settings: { groups: ['orders', 'orders'] },
    },
  ],
  why: 'The group.id decides: consumers with the same id share the partitions, and each group receives all records.',
  basis: ['GRP-04', 'OFF-03', 'KafkaConsumer'],

  async run(stage: Stage, { groups }: { readonly groups: readonly [string, string] }): Promise<Received> {
    await stage.admin.createTopics([{ name: topic, numPartitions: 2, replicationFactor: 1 }])
    const received = new Map<Program, readonly string[]>(programs.map(program => [program, []]))
    const picture = (): Picture => [...received].map(([label, values]) => ({ label, tiles: values.map(toTile) }))
    const members = programs.map((program, index) =>
      joinLabGroup(stage, program, topic, { 'group.id': groups[index] ?? '' }, records => {
        const values = records.map(({ value }) => value ?? '')
        if (values.length === 0) return
        received.set(program, [...(received.get(program) ?? []), ...values])
        stage.report({ actor: program, text: `${program} gets ${values.join(' and ')}`, tone: 'good', picture: picture() })
      }),
    )
    const partitionsPerMember = groups[0] === groups[1] ? 1 : 2
    // `waitFor` polls until its callback returns anything but undefined.
    await waitFor(
      stage,
      'the partitions',
      () => members.every(member => member.partitions().length === partitionsPerMember) || undefined,
    )
    const producer = stage.producer({ 'linger.ms': 0 })
    for (const [index, value] of orders.entries()) {
      await producer.send({ topic, partition: index % 2, value })
      stage.report({ actor: 'Customers', text: `Order ${value}` })
    }
    // With separate groups, each order is delivered twice.
    const expectedDeliveries = orders.length * partitionsPerMember
    await waitFor(stage, 'all orders', () => [...received.values()].flat().length === expectedDeliveries || undefined)
    return received
  },

  conclude(received) {
    const counts = [...received].map(([program, values]) => `${program} got ${values.length}`)
    const fewestReceived = Math.min(...[...received.values()].map(values => values.length))
    return {
      choice: fewestReceived === orders.length ? 'all' : fewestReceived === 0 ? 'none' : 'half',
      text: `Of ${orders.length} orders, ${counts.join(' and ')}.`,
    }
  },
})
