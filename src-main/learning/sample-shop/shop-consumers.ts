// The consumers of the sample shop, a demo workload for the local cluster. They are real members of their groups. Most keep up with the
// orders, while the group `fulfilment` falls behind now and then, so that there is some lag to explore.
import { setTimeout as sleep } from 'node:timers/promises'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { AssignorName } from '../../../broker-core/client/consumer/assignors.ts'
import { KafkaConsumer } from '../../../broker-core/client/consumer/consumer.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { closeQuietly } from '../../base/scheduling/async.ts'
import { type ShopNames, shareGroupTopic, topicsOfGroups } from './shop-topics.ts'
import { startLabelPrinter, type ShopShareGroup } from './shop-share-group.ts'

/** The longest wait between two reads. A member that waits longer would delay a rebalance. */
export const waitMaxMs = 2_000

/** Limits the records per second. Unused capacity is not saved up. */
interface RateLimiter {
  /** Resolves when these records may count as read: immediately without a limit, and after `waitMaxMs` at the latest. */
  take(records: number): Promise<void>
  /** Resolves all pending `take` calls, and makes later ones return immediately. */
  end(): void
}

export function createRateLimiter(perSecond: () => number, nowMs: () => number = () => performance.now()): RateLimiter {
  // The time until which the records so far have used up the rate.
  let freeAtMs = 0
  const resolversByTimer = new Map<NodeJS.Timeout, () => void>()
  let isOver = false
  return {
    async take(records) {
      const atMs = nowMs()
      freeAtMs = nextFreeMs(freeAtMs, atMs, { records, perSecond: perSecond() })
      if (isOver || freeAtMs <= atMs) return
      await new Promise<void>(resolve => {
        const timer = setTimeout(() => {
          resolversByTimer.delete(timer)
          resolve()
        }, freeAtMs - atMs)
        resolversByTimer.set(timer, resolve)
      })
    },
    end() {
      isOver = true
      for (const [timer, resolve] of resolversByTimer) {
        clearTimeout(timer)
        resolve()
      }
      resolversByTimer.clear()
    },
  }
}

/** Returns when the next records may be consumed, if `records` arrive at `atMs` and earlier ones have used the rate until `freeAtMs`. */
export function nextFreeMs(
  freeAtMs: number,
  atMs: number,
  { records, perSecond }: { readonly records: number; readonly perSecond: number },
): number {
  const takesMs = perSecond === Number.POSITIVE_INFINITY ? 0 : (records / Math.max(0.01, perSecond)) * 1_000
  return Math.min(atMs + waitMaxMs, Math.max(freeAtMs, atMs) + takesMs)
}

/**
 * The group `fulfilment` keeps up with two members. Now and then one of them is away, as in a deployment, and the other consumes
 * only a third of the new orders. That causes a peak of lag to explore, but is too short and too rare to be reported as a
 * problem.
 */
const firstAwayMs = 90_000
const awayForMs = 30_000
const awayEveryMs = 360_000
/** The group's consume rate as a multiple of the order rate, with one member and with both. */
const aloneRateFactor = 0.35
const togetherRateFactor = 3
const checkEveryMs = 2_000

/** Whether the second member is away at this time after the consumers started. */
export const isSecondAway = (elapsedMs: number): boolean =>
  elapsedMs >= firstAwayMs && (elapsedMs - firstAwayMs) % awayEveryMs < awayForMs

export interface ConsumerSources {
  /** Creates a separate client with this client id. */
  readonly serviceClient: (clientId: string) => KafkaClient
  /** Returns the actual names of the shop's topics and groups. */
  readonly names: ShopNames
  readonly shareGroup: ShopShareGroup | undefined
  readonly ordersPerSecond: () => number
  /** Reports an error. */
  readonly failed: (error: unknown) => void
}

/** The consumers of the shop. */
export interface ShopConsumers {
  /** All members leave their groups. */
  stop(mode: LeaveMode): Promise<void>
}

export function startShopConsumers(sources: ConsumerSources): ShopConsumers {
  const { failed, names } = sources
  const join = (clientId: string, groupId: keyof typeof topicsOfGroups, perSecond: () => number) =>
    joinShopGroup({
      groupId: names.group(groupId),
      perSecond,
      failed,
      client: sources.serviceClient(clientId),
      topics: topicsOfGroups[groupId].map(names.topic),
      assignor: groupId === 'billing' ? 'range' : 'cooperative-sticky',
      batchesFetches: groupId === 'dashboards' || groupId === 'shipping-mail',
    })
  const steadyMembers = [
    join('billing-1', 'billing', unlimited),
    join('billing-2', 'billing', unlimited),
    join('dashboards-1', 'dashboards', unlimited),
    join('shipping-mail-1', 'shipping-mail', unlimited),
  ]
  const labelPrinters = startLabelPrinters(sources)
  const startMs = performance.now()
  let isAlone = false
  const perSecond = () => sources.ordersPerSecond() * (isAlone ? aloneRateFactor : togetherRateFactor / 2)
  const firstMember = join('fulfilment-1', 'fulfilment', perSecond)
  const joinSecond = () => join('fulfilment-2', 'fulfilment', perSecond)
  let secondMember: ShopMember | undefined = joinSecond()

  async function updateSecondMember(): Promise<void> {
    const shouldBeAlone = isSecondAway(performance.now() - startMs)
    if (shouldBeAlone === isAlone) return
    isAlone = shouldBeAlone
    const leaving = secondMember
    secondMember = isAlone ? undefined : joinSecond()
    await leaving?.leave('at once')
  }
  const secondMemberUpdates = repeat(updateSecondMember, checkEveryMs, failed)

  return {
    async stop(mode) {
      await secondMemberUpdates.stop()
      const members = [...steadyMembers, firstMember, secondMember]
      await Promise.all([...members.map(it => it?.leave(mode)), ...labelPrinters.map(it => it.leave(leaveWithinMs[mode]))])
    },
  }
}

/** Starts the four members of the shop's share group, which pretend to print a label for each shipment. */
function startLabelPrinters({ failed, names, ordersPerSecond, shareGroup, serviceClient }: ConsumerSources) {
  if (shareGroup === undefined) return []
  const work = { groupId: shareGroup.group, topic: names.topic(shareGroupTopic), ordersPerSecond, failed }
  return [1, 2, 3, 4].map(number => startLabelPrinter({ ...work, client: serviceClient(`labels-${number}`) }))
}

/** Repeats an action. Each run starts after the previous one has finished. */
function repeat(action: () => Promise<void>, everyMs: number, failed: (error: unknown) => void): { stop(): Promise<void> } {
  const stopping = new AbortController()
  let wake = () => {}
  const loop = async () => {
    while (!stopping.signal.aborted) {
      await new Promise<void>(resolve => {
        const timer = setTimeout(resolve, everyMs)
        wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
      if (!stopping.signal.aborted) await action().catch(failed)
    }
  }
  const running = loop()
  return {
    async stop() {
      stopping.abort()
      wake()
      await running
    },
  }
}

/** The rate of a member that consumes as fast as it can. */
const unlimited = (): number => Number.POSITIVE_INFINITY

const rejoinAfterMs = 5_000
/**
 * How long a member may take to leave. A shop that is being deleted waits only briefly (`at once`). A shop that pauses waits long enough
 * for its members to commit and leave (`in order`), so that its groups are empty afterwards.
 */
const leaveWithinMs = { 'at once': 2_000, 'in order': 15_000 } as const
/** Short, so that a member that could not leave disappears quickly. */
const sessionTimeoutMs = 10_000
/** Small, so that a slow member reads only a few records at a time and its lag changes in small steps. */
const slowFetchBytes = 4_096
const batchedFetchBytes = 65_536

type LeaveMode = keyof typeof leaveWithinMs

interface MemberOptions {
  /** A separate client, so that the group shows its client id. */
  readonly client: KafkaClient
  readonly groupId: string
  readonly topics: readonly string[]
  readonly assignor: AssignorName
  /** Whether it lets the broker collect records for half a second, which saves requests. */
  readonly batchesFetches: boolean
  readonly perSecond: () => number
  readonly failed: (error: unknown) => void
}

/** One consumer of the shop: a real group member that joins, consumes at its own rate, commits and leaves. */
interface ShopMember {
  /** Commits and leaves the group. If the cluster does not respond in time, the member disappears as if it had crashed. */
  leave(mode: LeaveMode): Promise<void>
}

function joinShopGroup(options: MemberOptions): ShopMember {
  const { client, failed, perSecond, topics } = options
  const rateLimiter = createRateLimiter(perSecond)
  const leaving = new AbortController()
  let consumer = newConsumer(options)

  async function consume(): Promise<void> {
    consumer.subscribe(topics, {
      onPartitionsAssigned: assigned => skipDeleted(consumer, client, assigned).catch(() => undefined),
    })
    while (!leaving.signal.aborted) {
      const polled = await consumer.pollBatches()
      if (polled === undefined) continue
      const nextOffset = (polled.batches.at(-1)?.lastOffset ?? -1) + 1
      await rateLimiter.take(Math.max(0, nextOffset - polled.fromOffset))
    }
  }

  async function consumeUntilLeaving(): Promise<void> {
    for (;;) {
      try {
        return await consume()
      } catch (error) {
        if (leaving.signal.aborted) return
        failed(error)
      }
      // The error was permanent, for example a deleted topic. Drop this consumer without a clean close, and join with a new one later.
      await consumer.abandon()
      await sleep(rejoinAfterMs, undefined, { signal: leaving.signal }).catch(() => undefined)
      if (leaving.signal.aborted) return
      consumer = newConsumer(options)
    }
  }
  const consuming = consumeUntilLeaving()

  return {
    async leave(mode) {
      leaving.abort()
      rateLimiter.end()
      consumer.wakeup()
      const closed = consuming.then(() => consumer.close()).catch(() => undefined)
      await Promise.race([closed, sleep(leaveWithinMs[mode], undefined, { ref: false })])
      await consumer.abandon()
      await closeQuietly(client)
    },
  }
}

/** Skips records that retention deleted while the shop was stopped. The diagnosis would report fetching them as a problem. */
async function skipDeleted(consumer: KafkaConsumer, client: KafkaClient, assigned: readonly TopicPartition[]): Promise<void> {
  if (assigned.length === 0) return
  const queries = assigned.map(({ topic, partition }) => ({ topic, partition, at: 'earliest' as const }))
  const starts = (await listOffsets(client, queries, { timeoutMs: 2_000 })).filter(it => it.error === 'NONE' && it.offset > 0)
  if (starts.length === 0) return
  const committed = await consumer.committed(starts)
  for (const [index, start] of starts.entries()) if ((committed[index] ?? 0) < start.offset) consumer.seek(start, start.offset)
}

function newConsumer({ assignor, client, failed, groupId, batchesFetches, perSecond }: MemberOptions): KafkaConsumer {
  const consumer = new KafkaConsumer(
    {
      'group.id': groupId,
      'partition.assignment.strategy': assignor,
      'auto.offset.reset': 'earliest',
      'isolation.level': 'read_committed',
      'auto.commit.interval.ms': 1_000,
      'session.timeout.ms': sessionTimeoutMs,
      ...(batchesFetches ? { 'fetch.min.bytes': batchedFetchBytes } : {}),
      ...(perSecond === unlimited ? {} : { 'max.partition.fetch.bytes': slowFetchBytes }),
    },
    client,
  )
  consumer.observe(event => event.type === 'trouble' && failed(event.error))
  return consumer
}
