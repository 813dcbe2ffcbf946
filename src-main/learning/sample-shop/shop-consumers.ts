// The consumers of the sample shop, a demo workload for the local cluster. They are real members of their groups. Most keep up with the
// orders, while the group `fulfilment` falls behind now and then, so that there is some lag to explore.
import { setTimeout as sleep } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { joinShopGroup, type LeaveMode, leaveWithinMs, type RateLimiter, type ShopMember } from './shop-member.ts'
import { type ShopNames, shareGroupTopic, topicsOfGroups } from './shop-topics.ts'
import { startLabelPrinter, type ShopShareGroup } from './shop-share-group.ts'

export interface ConsumerSources {
  /** Creates a separate client with this client id. */
  readonly serviceClient: (clientId: string) => KafkaClient
  /** Returns the actual names of the shop's topics and groups. */
  readonly names: ShopNames
  /** Undefined if the cluster doesn't support share groups. */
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
  const steadyMembers = [
    startMember(sources, 'billing-1', 'billing'),
    startMember(sources, 'billing-2', 'billing'),
    startMember(sources, 'dashboards-1', 'dashboards'),
    startMember(sources, 'shipping-mail-1', 'shipping-mail'),
  ]
  const labelPrinters = startLabelPrinters(sources)
  const fulfilment = startFulfilment(sources)
  return {
    async stop(mode) {
      await fulfilment.stopSchedule()
      const members = [...steadyMembers, ...fulfilment.listMembers()]
      await Promise.all([...members.map(it => it.leave(mode)), ...labelPrinters.map(it => it.leave(leaveWithinMs[mode]))])
    },
  }
}

/** Without `maxPerSecond`, the member consumes as fast as it can. */
function startMember(
  { failed, names, serviceClient }: ConsumerSources,
  clientId: string,
  group: keyof typeof topicsOfGroups,
  maxPerSecond?: () => number,
): ShopMember {
  return joinShopGroup({
    groupId: names.group(group),
    client: serviceClient(clientId),
    topics: topicsOfGroups[group].map(names.topic),
    assignor: group === 'billing' ? 'range' : 'cooperative-sticky',
    batchesFetches: group === 'dashboards' || group === 'shipping-mail',
    isSlow: maxPerSecond !== undefined,
    rateLimiter: createRateLimiter(maxPerSecond ?? (() => Number.POSITIVE_INFINITY)),
    failed,
  })
}

/** Starts the four members of the shop's share group, which pretend to print a label for each shipment. */
function startLabelPrinters({ failed, names, ordersPerSecond, shareGroup, serviceClient }: ConsumerSources) {
  if (shareGroup === undefined) return []
  const work = { groupId: shareGroup.group, topic: names.topic(shareGroupTopic), ordersPerSecond, failed }
  return [1, 2, 3, 4].map(number => startLabelPrinter({ ...work, client: serviceClient(`labels-${number}`) }))
}

// The group `fulfilment` keeps up as long as it has two members. On a fixed schedule, its second member is away, as in a deployment, and
// the first consumes only a third of the new orders. The resulting lag is too brief and too rare to be reported as a problem.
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

interface FulfilmentGroup {
  /** The members that have currently joined. */
  listMembers(): ShopMember[]
  /** After this has resolved, the second member no longer leaves or joins by itself. */
  stopSchedule(): Promise<void>
}

function startFulfilment(sources: ConsumerSources): FulfilmentGroup {
  const startMs = performance.now()
  let isAlone = false
  const ratePerMember = () => sources.ordersPerSecond() * (isAlone ? aloneRateFactor : togetherRateFactor / 2)
  const join = (clientId: string) => startMember(sources, clientId, 'fulfilment', ratePerMember)
  const firstMember = join('fulfilment-1')
  let secondMember: ShopMember | undefined = join('fulfilment-2')

  async function followSchedule(): Promise<void> {
    const shouldBeAlone = isSecondAway(performance.now() - startMs)
    if (shouldBeAlone === isAlone) return
    isAlone = shouldBeAlone
    const leavingMember = secondMember
    secondMember = isAlone ? undefined : join('fulfilment-2')
    await leavingMember?.leave('at once')
  }
  const schedule = repeat(followSchedule, checkEveryMs, sources.failed)

  return {
    listMembers: () => (secondMember === undefined ? [firstMember] : [firstMember, secondMember]),
    stopSchedule: schedule.stop,
  }
}

/** Repeats an action with a pause before each run. `stop` waits for a run that has already begun. */
function repeat(action: () => Promise<void>, pauseMs: number, failed: (error: unknown) => void): { stop(): Promise<void> } {
  const stopping = new AbortController()
  const { signal } = stopping
  const loop = async () => {
    while (!signal.aborted) {
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined)
      if (!signal.aborted) await action().catch(failed)
    }
  }
  const running = loop()
  return {
    async stop() {
      stopping.abort()
      await running
    },
  }
}

/** The longest time that a rate limiter makes a member wait between two polls. A member that waits longer would delay a rebalance. */
export const waitMaxMs = 2_000

/** Limits a member to `perSecond()` records per second. Unused capacity is not saved up. */
export function createRateLimiter(perSecond: () => number, nowMs: () => number = () => performance.now()): RateLimiter {
  // The time until which the records so far have used up the rate.
  let freeAtMs = 0
  const resolversByTimer = new Map<NodeJS.Timeout, () => void>()
  let hasEnded = false
  return {
    async take(records) {
      const atMs = nowMs()
      freeAtMs = nextFreeMs(freeAtMs, atMs, { records, perSecond: perSecond() })
      if (hasEnded || freeAtMs <= atMs) return
      await new Promise<void>(resolve => {
        const timer = setTimeout(() => {
          resolversByTimer.delete(timer)
          resolve()
        }, freeAtMs - atMs)
        resolversByTimer.set(timer, resolve)
      })
    },
    end() {
      hasEnded = true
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
