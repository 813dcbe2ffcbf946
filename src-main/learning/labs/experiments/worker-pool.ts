// A lab experiment: the user predicts the outcome, and then watches one of the `variants` run on real brokers. The run calls
// `stage.report` for each step that the UI shows, optionally with a `picture`: rows of tiles, here one tile per order.
// The threads are only simulated. Orders finish in sequence, except for the slow one, which the first run never finishes.
import { type Consumer, type ConsumerRecord, deserializers } from '../../../../broker-core/client/node/index.ts'
import type { Picture, PictureTile } from '../../../contract/views/labs.ts'
import { experiment, type Stage } from './experiment.ts'

const topic = 'orders'
const ordersByPartition: readonly (readonly string[])[] = [['1', '2', '3'], ['4']]
/** This order is still being processed when the application crashes. */
const slowOrder = '2'

type Design = 'naive-pool' | 'contiguous-pool' | 'consumer-per-thread'
type Order = ConsumerRecord<string, string>

export const workerPool = experiment({
  name: 'worker-pool',
  area: 'transactions',
  title: 'Can a commit overtake unfinished work?',
  question:
    'An application processes four orders on several threads, and commits whenever one is finished. It crashes while order 2 is still in progress, and is restarted. What happens to the orders?',
  choices: { lost: 'One is lost', twice: 'One is processed twice', once: 'Each is processed once' },
  actors: ['Group', 'Application', 'Threads'],
  variants: [
    {
      title: 'A naive pool',
      setting: 'One consumer hands its records to a worker pool, and commits the offset after each finished record.',
      why: 'Order 3 finished first, and its commit also covered order 2, so the application resumed after both. Auto-commit has the same flaw with a pool: it commits what was polled, not what is finished.',
      settings: { design: 'naive-pool' },
    },
    {
      title: 'A pool that commits contiguous offsets',
      setting:
        'One consumer hands its records to a worker pool, and commits each partition only up to its first unfinished record.',
      why: 'The committed offset stayed at order 2, so nothing was lost. Order 3 was delivered again although it was finished, so processing must be idempotent.',
      settings: { design: 'contiguous-pool' },
    },
    {
      title: 'A consumer per thread',
      setting: 'Each thread has its own consumer and partition, and processes one record at a time.',
      why: 'Records finish in offset order, so no commit can overtake one. But order 3 had to wait for order 2, and there cannot be more busy threads than partitions.',
      settings: { design: 'consumer-per-thread' },
    },
  ],
  why: 'A committed offset is one number per partition. It declares all earlier records finished, and cannot describe a gap.',
  basis: ['KafkaConsumer', 'ConsumerConfig'],

  async run(stage: Stage, { design }: { readonly design: Design }): Promise<readonly string[]> {
    await stage.admin.createTopics([{ name: topic, numPartitions: ordersByPartition.length, replicationFactor: 1 }])
    const producer = stage.producer({ 'linger.ms': 0 })
    await Promise.all(
      ordersByPartition.flatMap((orders, partition) => orders.map(value => producer.send({ topic, partition, value }))),
    )
    const application = new Application(stage, design)
    await application.run(slowOrder)
    stage.report({ actor: 'Application', text: `Crashes while order ${slowOrder} is in progress`, tone: 'bad', isDown: true })
    stage.report({ actor: 'Application', text: 'Restarts at the committed offsets', tone: 'good', isDown: false })
    await application.run()
    return application.finished
  },

  conclude(finished) {
    const lost = ordersByPartition.flat().find(order => !finished.includes(order))
    const repeated = finished.find((order, index) => finished.indexOf(order) !== index)
    if (lost !== undefined) return { choice: 'lost', text: `Order ${lost} was never finished.` }
    if (repeated !== undefined) return { choice: 'twice', text: `No order was lost, and order ${repeated} was processed twice.` }
    return { choice: 'once', text: 'Each order was processed once.' }
  },
})

class Application {
  /** The orders in the sequence in which they finished, including repeats. */
  readonly finished: string[] = []
  readonly #stage: Stage
  readonly #design: Design
  /** The committed offsets by partition. They are only used for the picture, since a restarted consumer fetches them from the broker. */
  readonly #committed = new Map<number, number>()

  constructor(stage: Stage, design: Design) {
    this.#stage = stage
    this.#design = design
  }

  /** Processes all remaining orders, except that `stuckOrder` never finishes. */
  async run(stuckOrder?: string): Promise<void> {
    const partitions = [...ordersByPartition.keys()]
    const assignments = this.#design === 'consumer-per-thread' ? partitions.map(it => [it]) : [partitions]
    for (const assignment of assignments) {
      const consumer = this.#stage.consumer<string, string>({
        'group.id': 'billing',
        'enable.auto.commit': false,
        'auto.offset.reset': 'earliest',
        'fetch.max.wait.ms': 100,
        'value.deserializer': deserializers.string,
      })
      await this.#process(consumer, await pollToEnd(consumer, assignment), stuckOrder)
      await consumer.close()
    }
  }

  async #process(consumer: Consumer<string, string>, orders: readonly Order[], stuckOrder: string | undefined): Promise<void> {
    if (orders.length === 0) return
    const text = `Order${orders.length === 1 ? '' : 's'} ${orders.map(it => it.value).join(', ')}`
    this.#stage.report({ actor: 'Application', to: 'Threads', text, picture: this.#draw() })
    const unfinished = new Set(orders)
    for (const order of orders) {
      if (order.value === stuckOrder) {
        this.#stage.report({ actor: 'Threads', text: `Order ${order.value} is slow`, tone: 'warn' })
        // A single thread is now blocked, whereas a pool continues with the next order.
        if (this.#design === 'consumer-per-thread') return
        continue
      }
      unfinished.delete(order)
      this.finished.push(order.value ?? '')
      this.#stage.report({ actor: 'Threads', to: 'Application', text: `Order ${order.value} is finished`, picture: this.#draw() })
      const earlierUnfinished = [...unfinished].find(it => it.partition === order.partition && it.offset < order.offset)
      if (earlierUnfinished === undefined || this.#design === 'naive-pool') await this.#commit(consumer, order, earlierUnfinished)
      else this.#stage.report({ actor: 'Application', text: `No commit until order ${earlierUnfinished.value} is finished` })
    }
  }

  async #commit(consumer: Consumer<string, string>, { partition, offset }: Order, overtaken: Order | undefined): Promise<void> {
    await consumer.commitSync([{ topic, partition, offset: offset + 1 }])
    this.#committed.set(partition, offset + 1)
    const text = `Commit P${partition} at ${offset + 1}${overtaken === undefined ? '' : `, past order ${overtaken.value}`}`
    this.#stage.report({ actor: 'Application', to: 'Group', text, ...(overtaken && { tone: 'bad' }), picture: this.#draw() })
  }

  #draw(): Picture {
    const partitions = ordersByPartition.map((orders, partition) => ({
      label: `P${partition}`,
      tiles: orders.map((order, offset) => {
        const isCommitted = offset < (this.#committed.get(partition) ?? 0)
        if (!isCommitted) return toTile(order)
        return this.finished.includes(order)
          ? { ...toTile(order), note: 'committed' }
          : ({ ...toTile(order), tone: 'bad', note: 'skipped' } as const)
      }),
    }))
    const finished = this.finished.map((order, index) =>
      this.finished.indexOf(order) === index ? toTile(order) : ({ ...toTile(order), tone: 'warn', note: 'again' } as const),
    )
    return [...partitions, { label: 'Finished', tiles: finished }]
  }
}

function toTile(order: string): PictureTile {
  const partition = ordersByPartition.findIndex(orders => orders.includes(order))
  const offset = ordersByPartition[partition]?.indexOf(order) ?? 0
  return { text: `Order ${order}`, colour: Number(order), position: { topic, partition, offset } }
}

/** Returns the orders from the group's committed offsets to the end of the partitions. */
async function pollToEnd(consumer: Consumer<string, string>, partitions: readonly number[]): Promise<Order[]> {
  consumer.assign(partitions.map(partition => ({ topic, partition })))
  const orders: Order[] = []
  const isAtEnd = (partition: number) => consumer.position({ topic, partition }) === ordersByPartition[partition]?.length
  while (!partitions.every(isAtEnd)) orders.push(...(await consumer.poll(100)))
  return orders.toSorted((a, b) => Number(a.value) - Number(b.value))
}
