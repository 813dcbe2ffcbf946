// The sample shop is a demo application that creates topics and produces orders. It keeps two files: `sample-shop.json` has the id of
// the latest topic of each name, and `sample-shop-history.json` has the earlier topics and the first unreserved order number.
import { join } from 'node:path'
import { z } from 'zod'
import { readJsonFile, writeJsonFile } from '../../settings/json-file.ts'

interface CreatedTopic {
  readonly name: string
  readonly topicId: string
}

/** What the shop remembers outside the cluster, so that restoring a snapshot does not reset it. */
export interface ShopStore {
  /** All topics that the shop has created. Only these are used and deleted, not others with the same names. */
  topics(): readonly CreatedTopic[]
  addTopics(created: readonly CreatedTopic[]): void
  /** Returns a number that no earlier order had. */
  nextOrder(): number
}

/** The latest topic ids by name. */
const topicsFile = z.record(z.string().max(249), z.string().max(64))
const historyFile = z.object({
  topics: z.array(z.object({ name: z.string(), topicId: z.string() })),
  unusedOrder: z.number().int().min(0),
})

/** Deleted topics are remembered too, because a snapshot can bring them back. */
const earlierTopicsMax = 2_000
/** Order numbers are reserved in blocks, so that the file is rarely written. */
const ordersPerBlock = 10_000

/** Without a folder, nothing outlives the process. */
export function openShopStore(folder: string | undefined, reportProblem: (problem: string) => void, nowMs: number): ShopStore {
  const read = <Content>(name: string, schema: z.ZodType<Content>, initial: Content) =>
    folder === undefined ? initial : readJsonFile(join(folder, name), schema, initial, reportProblem)
  const write = (name: string, content: object) => {
    if (folder !== undefined) writeJsonFile(join(folder, name), content)
  }
  let latestTopicIds = read('sample-shop.json', topicsFile, {})
  // Without the file, numbering starts from the clock, because earlier releases numbered their orders that way and stored no number.
  let history = read('sample-shop-history.json', historyFile, { topics: [], unusedOrder: Math.floor(nowMs / 1_000) % 1_000_000 })
  let nextOrderNumber = history.unusedOrder
  const listLatestTopics = () => Object.entries(latestTopicIds).map(([name, topicId]) => ({ name, topicId }))
  return {
    topics: () => [...history.topics, ...listLatestTopics()],
    addTopics(created) {
      const superseded = listLatestTopics().filter(({ name }) => created.some(it => it.name === name))
      history = { ...history, topics: [...history.topics, ...superseded].slice(-earlierTopicsMax) }
      latestTopicIds = { ...latestTopicIds, ...Object.fromEntries(created.map(it => [it.name, it.topicId])) }
      write('sample-shop-history.json', history)
      write('sample-shop.json', latestTopicIds)
    },
    nextOrder() {
      // When the reserved block is used up, reserve the next one.
      if (nextOrderNumber === history.unusedOrder) {
        history = { ...history, unusedOrder: nextOrderNumber + ordersPerBlock }
        try {
          write('sample-shop-history.json', history)
        } catch (error) {
          reportProblem(`the sample shop may repeat order ids after a restart: ${(error as Error).message}`)
        }
      }
      return nextOrderNumber++
    },
  }
}
