import { setTimeout } from 'node:timers/promises'
import type { AssignorName } from '../../../broker-core/client/consumer/assignors.ts'
import { KafkaConsumer } from '../../../broker-core/client/consumer/consumer.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { closeQuietly } from '../../base/close-quietly.ts'
import { newPace } from './shop-pace.ts'

/** The rate of a member that reads as fast as it can. */
export const unlimited = (): number => Number.POSITIVE_INFINITY

const rejoinAfterMs = 5_000
/**
 * A shop that is deleted waits only briefly. A shop that pauses waits long enough to commit and leave, so that its groups are
 * empty afterwards.
 */
const leaveWithinMs = { 'at once': 2_000, 'in order': 15_000 } as const
/** Short, so that a member that could not leave disappears quickly. */
const sessionTimeoutMs = 10_000
/** Small, so that a slow member reads only a few records at a time and its lag changes in small steps. */
const slowFetchBytes = 4_096

export type LeaveMode = keyof typeof leaveWithinMs

export interface MemberOptions {
  /** A separate client, so that the group shows its client id. */
  readonly client: KafkaClient
  readonly groupId: string
  readonly topics: readonly string[]
  readonly assignor: AssignorName
  readonly perSecond: () => number
  readonly failed: (error: unknown) => void
}

/** One consumer of the shop: a real group member that joins, reads at its own rate, commits and leaves. */
export interface ShopMember {
  /** Commits and leaves the group. If the cluster does not answer in time, the member disappears as if it had crashed. */
  leave(mode: LeaveMode): Promise<void>
}

export function joinShopGroup(options: MemberOptions): ShopMember {
  const { client, failed, perSecond, topics } = options
  const pace = newPace(perSecond)
  const leaving = new AbortController()
  let consumer = newConsumer(options)

  async function readOn(): Promise<void> {
    consumer.subscribe(topics)
    while (!leaving.signal.aborted) {
      const polled = await consumer.pollBatches()
      if (polled !== undefined) await pace.take(Math.max(0, (polled.batches.at(-1)?.lastOffset ?? -1) + 1 - polled.fromOffset))
    }
  }

  async function read(): Promise<void> {
    for (;;) {
      try {
        return await readOn()
      } catch (error) {
        if (leaving.signal.aborted) return
        failed(error)
      }
      // The error was permanent, for example a deleted topic. Another consumer joins later.
      await consumer.abandon()
      await setTimeout(rejoinAfterMs, undefined, { signal: leaving.signal }).catch(() => undefined)
      if (leaving.signal.aborted) return
      consumer = newConsumer(options)
    }
  }
  const reading = read()

  return {
    async leave(mode) {
      leaving.abort()
      pace.end()
      consumer.wakeup()
      const left = reading.then(() => consumer.close()).catch(() => undefined)
      await Promise.race([left, setTimeout(leaveWithinMs[mode], undefined, { ref: false })])
      await consumer.abandon()
      await closeQuietly(client)
    },
  }
}

function newConsumer({ assignor, client, failed, groupId, perSecond }: MemberOptions): KafkaConsumer {
  const consumer = new KafkaConsumer(
    {
      'group.id': groupId,
      'partition.assignment.strategy': assignor,
      'auto.offset.reset': 'earliest',
      'isolation.level': 'read_committed',
      'auto.commit.interval.ms': 1_000,
      'session.timeout.ms': sessionTimeoutMs,
      ...(perSecond === unlimited ? {} : { 'max.partition.fetch.bytes': slowFetchBytes }),
    },
    client,
  )
  consumer.observe(event => event.type === 'trouble' && failed(event.error))
  return consumer
}
