import { setTimeout as sleep } from 'node:timers/promises'
import { describeFeatures } from '../../../broker-core/client/admin/cluster.ts'
import { alterConfigs, type ConfigChange } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ShareRecord } from '../../../broker-core/client/share/acquired-records.ts'
import { ShareReader, type SharedRecords } from '../../../broker-core/client/share/share-reader.ts'
import { shareFetch } from '../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { closeQuietly } from '../../base/scheduling/async.ts'
import { isUnprintable } from './shop-records.ts'

/** The share group of the shop in one cluster. */
export interface ShopShareGroup {
  readonly group: string
  /** Undefined if the cluster does not support dead-letter topics. */
  readonly deadLetterTopic: string | undefined
}

const timeoutMs = 10_000

/** The level of `share.version`: 1 has share groups, and 2 adds dead-letter topics. */
export async function shareLevel(client: KafkaClient): Promise<number> {
  const { apis, finalized } = await describeFeatures(client, { to: 'any' }, { timeoutMs })
  return apis.some(it => it.key === shareFetch.key) ? (finalized.get('share.version') ?? 0) : 0
}

const settingsOf = (deadLetterTopic: string | undefined): Record<string, string> => ({
  'share.auto.offset.reset': 'earliest',
  ...(deadLetterTopic === undefined
    ? {}
    : { 'errors.deadletterqueue.topic.name': deadLetterTopic, 'errors.deadletterqueue.copy.record.enable': 'true' }),
})

/** Sets or removes the group's configs, which outlive it. Returns false if the cluster rejects the change. */
export async function configureShareGroup(
  client: KafkaClient,
  shareGroup: ShopShareGroup,
  operation: 'set' | 'remove',
): Promise<boolean> {
  const changes = Object.entries(settingsOf(shareGroup.deadLetterTopic)).map(
    ([name, value]): ConfigChange => ({ name, operation, value: operation === 'set' ? value : null }),
  )
  const outcome = await alterConfigs(client, { type: 'group', name: shareGroup.group }, changes, { timeoutMs }).catch(
    () => undefined,
  )
  return outcome?.error === 'NONE'
}

interface PrinterOptions {
  readonly client: KafkaClient
  readonly groupId: string
  readonly topic: string
  readonly ordersPerSecond: () => number
  readonly failed: (error: unknown) => void
}

/** The printer jams at the first attempt for one in this many labels. */
const jamEvery = 40
/** Long enough to watch a record being redelivered. */
const failingMs = 4_000
const labelMaxMs = 300
const pollMaxMs = 2_000
const rejoinAfterMs = 5_000
const fetching = { waitMs: 500, bytesMin: 1, bytesMax: 1_048_576, recordsMax: 200, isStrict: false, acknowledged: () => {} }

/** One member of the share group, which prints a label for each shipment. */
export function startLabelPrinter(options: PrinterOptions): { leave(withinMs: number): Promise<void> } {
  const { client, failed, groupId, topic } = options
  const leaving = new AbortController()
  const { signal } = leaving
  const pause = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined)

  async function print(consumer: ShareReader, fetched: readonly SharedRecords[]): Promise<void> {
    const jobs = fetched.flatMap(some => some.records.map(record => ({ some, record, isFailing: isUnprintable(record.value) })))
    // The busier the shop, the faster its printers, so that they always have work and always keep up.
    await pause(Math.min(pollMaxMs, jobs.length * Math.min(labelMaxMs, 5_000 / options.ordersPerSecond())))
    for (const { some, record } of jobs.filter(it => !it.isFailing)) some.acknowledge(record, jams(record) ? 'release' : 'accept')
    await consumer.commit()
    const failing = jobs.filter(it => it.isFailing)
    if (failing.length > 0) await pause(failingMs)
    for (const { some, record } of failing) some.acknowledge(record, 'release')
  }

  async function work(): Promise<void> {
    while (!signal.aborted) {
      const consumer = new ShareReader(client, { groupId, topics: [topic], rackId: null, ...fetching })
      try {
        while (!signal.aborted) await print(consumer, await consumer.poll(1_000, signal))
      } catch (error) {
        if (!signal.aborted) failed(error)
      }
      await consumer.close().catch(() => undefined)
      await pause(rejoinAfterMs)
    }
  }
  const working = work()

  return {
    async leave(withinMs) {
      leaving.abort()
      await Promise.race([working, sleep(withinMs, undefined, { ref: false })])
      await closeQuietly(client)
    },
  }
}

const jams = ({ offset, deliveryCount }: ShareRecord): boolean => deliveryCount === 1 && offset % jamEvery === jamEvery - 1
