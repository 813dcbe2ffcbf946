// The sample shop is a demo application. This part shows a share group: its members are label printers, which consume shipments. Now and
// then a printer jams and releases a record, and some records can never be printed, so that the user can watch redeliveries.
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

const buildGroupConfigs = (deadLetterTopic: string | undefined): Record<string, string> => ({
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
  const changes = Object.entries(buildGroupConfigs(shareGroup.deadLetterTopic)).map(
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
/** An unprintable record is held this long before it is released, so that the user can watch it being redelivered. */
const unprintableHoldMs = 4_000
/** The limits for the simulated printing time of one label, and of all labels of one poll. */
const labelMaxMs = 300
const pollMaxMs = 2_000
const rejoinAfterMs = 5_000
const fetchOptions = { waitMs: 500, bytesMin: 1, bytesMax: 1_048_576, recordsMax: 200, isStrict: false, acknowledged: () => {} }

/** One member of the share group, which prints a label for each shipment. */
export function startLabelPrinter(options: PrinterOptions): { leave(withinMs: number): Promise<void> } {
  const { client, failed: onError, groupId, topic } = options
  const leaving = new AbortController()
  const { signal } = leaving
  const pause = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined)

  async function print(consumer: ShareReader, fetched: readonly SharedRecords[]): Promise<void> {
    const jobs = fetched.flatMap(fetchedPartition =>
      fetchedPartition.records.map(record => ({ fetchedPartition, record, isFailing: isUnprintable(record.value) })),
    )
    // The busier the shop, the faster its printers, so that they always have work and always keep up.
    const labelMs = Math.min(labelMaxMs, 5_000 / options.ordersPerSecond())
    await pause(Math.min(pollMaxMs, jobs.length * labelMs))
    for (const { fetchedPartition, record } of jobs.filter(it => !it.isFailing))
      fetchedPartition.acknowledge(record, isJammed(record) ? 'release' : 'accept')
    await consumer.commit()
    const failingJobs = jobs.filter(it => it.isFailing)
    if (failingJobs.length > 0) await pause(unprintableHoldMs)
    for (const { fetchedPartition, record } of failingJobs) fetchedPartition.acknowledge(record, 'release')
  }

  async function work(): Promise<void> {
    while (!signal.aborted) {
      const consumer = new ShareReader(client, { groupId, topics: [topic], rackId: null, ...fetchOptions })
      try {
        while (!signal.aborted) await print(consumer, await consumer.poll(1_000, signal))
      } catch (error) {
        if (!signal.aborted) onError(error)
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

const isJammed = ({ offset, deliveryCount }: ShareRecord): boolean => deliveryCount === 1 && offset % jamEvery === jamEvery - 1
