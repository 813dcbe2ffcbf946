// Limits how much Brokerbench downloads from a remote cluster for background work, which the user did not ask for.
import { orCancelled } from '../../../broker-core/client/cancel.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { batchEnd } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { FailureError } from '../../contract/failure.ts'
import { BatchCache, type FetchRequest, type SendFetch, withFetch } from './cache/batch-cache.ts'

/**
 * The budget is 5 MB per topic and period: 3.5 MB for the main process, and 1.5 MB for the worker thread, which counts separately.
 * In the main process, the histogram and monitoring share one counter. The histogram's lower limit keeps it from starving monitoring.
 */
const limitBytes = { histogram: 2_500_000, monitoring: 3_500_000, worker: 1_500_000 }
type Purpose = keyof typeof limitBytes
const periodMs = 600_000
/** A broker returns the first batch even if it exceeds `maxBytes`, so any response may be this large: about `message.max.bytes`. */
const unknownBatchBytes = 1_000_000

export class BudgetExhausted extends FailureError {
  constructor() {
    super({
      code: 'REFUSED',
      reason: 'DOWNLOAD_LIMIT',
      message: 'the limit for automatic downloads from this topic has been reached',
      retriable: true,
    })
  }
}

/** What has been fetched from one topic in the current period, which began at `sinceMs`. */
interface TopicUsage {
  sinceMs: number
  spentBytes: number
  /** The size of the largest batch that a response has started with. */
  batchBytesMax: number
  /** The requests in flight, with the most that each is expected to return. */
  readonly pending: Map<Promise<unknown>, number>
}

/**
 * Returns a function that creates a client for each kind of background work. The clients share a cache of batches and their byte counts.
 * A Fetch request that might exceed the client's limit throws BudgetExhausted.
 */
export function createBackgroundClients(client: KafkaClient): (purpose: Purpose) => KafkaClient {
  const cache = new BatchCache(client)
  const usageByTopic = new Map<string, TopicUsage>()
  const getUsage = (topic: string): TopicUsage => {
    const nowMs = client.env.clock.monotonicMs()
    const usage = usageByTopic.get(topic) ?? { sinceMs: nowMs, spentBytes: 0, batchBytesMax: 0, pending: new Map() }
    usageByTopic.set(topic, usage)
    if (nowMs - usage.sinceMs >= periodMs) Object.assign(usage, { sinceMs: nowMs, spentBytes: 0, batchBytesMax: 0 })
    return usage
  }
  return purpose => cache.wrap(withFetch(client, limitFetches(client, getUsage, purpose)))
}

/** Monitoring counts each partition of `__consumer_offsets` as a topic, because each holds the past of different groups. */
function toUsageKey({ topics: [first] }: FetchRequest, purpose: Purpose): string {
  const isGroupPast = purpose === 'monitoring' && first?.topic === '__consumer_offsets'
  return isGroupPast ? `${first.topic} ${first.partitions[0]?.partition}` : (first?.topic ?? '')
}

function limitFetches(client: KafkaClient, getUsage: (topic: string) => TopicUsage, purpose: Purpose): SendFetch {
  const bytesMax = limitBytes[purpose]
  return async (request, to, options) => {
    const usage = getUsage(toUsageKey(request, purpose))
    const { pending } = usage
    const bytesLeft = () => [...pending.values()].reduce((left, bytes) => left - bytes, bytesMax - usage.spentBytes)
    // While the requests in flight might leave too little for one more batch, wait for the next of them to finish.
    while (pending.size > 0 && bytesLeft() < Math.max(unknownBatchBytes, usage.batchBytesMax))
      await orCancelled(Promise.allSettled([Promise.race(pending.keys())]), options?.signal)
    if (bytesLeft() <= usage.batchBytesMax) throw new BudgetExhausted()
    const requestedBytes = request.topics.flatMap(it => it.partitions).reduce((sum, it) => sum + it.partitionMaxBytes, 0)
    const maxBytes = Math.min(request.maxBytes, requestedBytes, bytesLeft())
    const sent = client.send(fetch, { ...request, maxBytes }, to, options)
    pending.set(sent, Math.max(maxBytes, unknownBatchBytes, usage.batchBytesMax))
    try {
      const response = await sent
      for (const records of response.responses.flatMap(it => it.partitions).flatMap(it => it.records?.chunks ?? [])) {
        usage.spentBytes += records.length
        const firstBatchBytes = batchEnd(records, 0)
        usage.batchBytesMax = Math.max(usage.batchBytesMax, firstBatchBytes)
      }
      return response
    } catch (error) {
      // The response to a cancelled request is still downloaded. Its size is unknown, so it counts as one batch.
      if (options?.signal?.aborted === true) usage.spentBytes += usage.batchBytesMax
      throw error
    } finally {
      pending.delete(sent)
    }
  }
}
