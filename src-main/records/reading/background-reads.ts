import { orCancelled } from '../../../broker-core/client/cancel.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { batchEnd } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { FailureError } from '../../contract/failure.ts'
import { BatchCache, type SendFetch, withFetch } from './batch-cache.ts'

/**
 * Work that the user did not ask for may fetch 5 MB per topic and period from another cluster. The main process and the shared worker each
 * count their own share. The histogram stops before the main process's share is used up, so that it cannot starve the diagnosis.
 */
const limitBytes = { histogram: 2_500_000, monitoring: 3_500_000, worker: 1_500_000 }
const periodMs = 600_000
/** A broker returns the first batch whatever its size. This is about the default of `message.max.bytes`. */
const unknownBatchBytes = 1_000_000

export class BudgetExhausted extends FailureError {
  constructor() {
    super({ code: 'REFUSED', message: 'the limit for automatic downloads from this topic has been reached', retriable: true })
  }
}

interface Account {
  sinceMs: number
  spentBytes: number
  batchBytesMax: number
  /** The requests in flight, with the most that each is expected to return. */
  readonly pending: Map<Promise<unknown>, number>
}

/**
 * Returns the clients for work that the user did not ask for. They share their batches and their budget, and a Fetch request that might
 * exceed it throws BudgetExhausted.
 */
export function createBackgroundClients(client: KafkaClient): (purpose: keyof typeof limitBytes) => KafkaClient {
  const cache = new BatchCache(client)
  const accounts = new Map<string, Account>()
  const accountOf = (topic: string): Account => {
    const nowMs = client.env.clock.monotonicMs()
    const account = accounts.get(topic) ?? { sinceMs: nowMs, spentBytes: 0, batchBytesMax: 0, pending: new Map() }
    accounts.set(topic, account)
    if (nowMs - account.sinceMs >= periodMs) Object.assign(account, { sinceMs: nowMs, spentBytes: 0, batchBytesMax: 0 })
    return account
  }
  return purpose => cache.wrap(withFetch(client, limitFetches(client, accountOf, limitBytes[purpose])))
}

function limitFetches(client: KafkaClient, accountOf: (topic: string) => Account, bytesMax: number): SendFetch {
  return async (request, to, options) => {
    const account = accountOf(request.topics[0]?.topic ?? '')
    const { pending } = account
    const bytesLeft = () => [...pending.values()].reduce((left, bytes) => left - bytes, bytesMax - account.spentBytes)
    while (pending.size > 0 && bytesLeft() < Math.max(unknownBatchBytes, account.batchBytesMax))
      await orCancelled(Promise.allSettled([Promise.race(pending.keys())]), options?.signal)
    if (bytesLeft() <= account.batchBytesMax) throw new BudgetExhausted()
    const requested = request.topics.flatMap(it => it.partitions).reduce((sum, it) => sum + it.partitionMaxBytes, 0)
    const maxBytes = Math.min(request.maxBytes, requested, bytesLeft())
    const sent = client.send(fetch, { ...request, maxBytes }, to, options)
    pending.set(sent, Math.max(maxBytes, unknownBatchBytes, account.batchBytesMax))
    try {
      const response = await sent
      for (const records of response.responses.flatMap(it => it.partitions).flatMap(it => it.records?.chunks ?? [])) {
        account.spentBytes += records.length
        account.batchBytesMax = Math.max(account.batchBytesMax, batchEnd(records, 0))
      }
      return response
    } catch (error) {
      // The response to a cancelled request still arrives.
      if (options?.signal?.aborted === true) account.spentBytes += account.batchBytesMax
      throw error
    } finally {
      pending.delete(sent)
    }
  }
}
