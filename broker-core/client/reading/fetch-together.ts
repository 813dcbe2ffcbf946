// Combines single-partition fetches of one topic that start at the same time into a few Fetch requests per leader. That is faster, because
// a broker handles the requests of a connection one after the other. Whenever combining does not work out, the caller is told to send a
// request of its own.
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import type { CancelSignal } from '../cancel.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, type FetchPosition, fetchPartitions } from './fetch-partitions.ts'

/** Fetches committed records of one partition. Resolves with undefined if the caller has to send its own request. Never rejects. */
export type FetchTogether = (
  leaderId: number,
  position: FetchPosition,
  signal: CancelSignal | undefined,
) => Promise<FetchedPartition | undefined>

interface PendingFetch {
  readonly position: FetchPosition
  readonly resolve: (fetched: FetchedPartition | undefined) => void
}

/**
 * Fetches are combined only for at least this many partitions, because combining can cost a second request. If a batch exceeds its
 * partition's size limit, the broker returns it only for the first partition of a request. The others must then be fetched again.
 */
const partitionsMin = 8
const responseBytesMax = 8_388_608

type FetchesByLeader = Map<number, PendingFetch[]>

export function fetchTogether(client: KafkaClient): FetchTogether {
  // Only fetches with the same cancel signal can share a request.
  const pendingBySignal = new Map<CancelSignal | undefined, FetchesByLeader>()

  function startCollecting(signal: CancelSignal | undefined): FetchesByLeader {
    const byLeader: FetchesByLeader = new Map()
    pendingBySignal.set(signal, byLeader)
    void sendCollected(signal, byLeader)
    return byLeader
  }

  async function sendCollected(signal: CancelSignal | undefined, byLeader: FetchesByLeader): Promise<void> {
    // Wait for one microtask. Callers that started together run in lockstep, so by then all of them have added their fetch.
    await Promise.resolve()
    pendingBySignal.delete(signal)
    for (const [leaderId, fetches] of byLeader)
      for (const requestFetches of splitIntoRequests(fetches)) void send(client, leaderId, requestFetches, signal)
  }

  return (leaderId, position, signal) =>
    new Promise(resolve => {
      const byLeader = pendingBySignal.get(signal) ?? startCollecting(signal)
      const fetches = byLeader.get(leaderId) ?? []
      fetches.push({ position, resolve })
      byLeader.set(leaderId, fetches)
    })
}

/** A request may contain each partition only once, and the size limits of its partitions must fit into one response. */
function splitIntoRequests(fetches: readonly PendingFetch[]): (readonly PendingFetch[])[] {
  const requests: { readonly partitions: Map<number, PendingFetch>; bytes: number }[] = []
  for (const pendingFetch of fetches) {
    const { partition, bytesMax } = pendingFetch.position
    let request = requests.find(it => !it.partitions.has(partition) && it.bytes + bytesMax <= responseBytesMax)
    if (request === undefined) {
      request = { partitions: new Map(), bytes: 0 }
      requests.push(request)
    }
    request.partitions.set(partition, pendingFetch)
    request.bytes += bytesMax
  }
  return requests.map(({ partitions }) => [...partitions.values()])
}

async function send(
  client: KafkaClient,
  leaderId: number,
  fetches: readonly PendingFetch[],
  signal: CancelSignal | undefined,
): Promise<void> {
  const options = {
    isolation: 'read_committed',
    waitMs: 0,
    bytesMax: responseBytesMax,
    ...(signal === undefined ? {} : { signal }),
  } as const
  const positions = fetches.map(({ position }) => position)
  // With too few partitions, or after an error, there are no responses, so each caller sends its own request.
  const responses =
    fetches.length < partitionsMin ? [] : await fetchPartitions(client, leaderId, positions, options).catch(() => [])
  const byPartition = new Map(responses.map(response => [response.partition, response]))
  for (const { position, resolve } of fetches) {
    const fetched = byPartition.get(position.partition)
    resolve(fetched !== undefined && isComplete(fetched, position) ? fetched : undefined)
  }
}

/** Whether a request for this partition alone would have returned the same: at least one whole batch, or nothing at the end. */
function isComplete({ error, records, lastStableOffset }: FetchedPartition, { offset }: FetchPosition): boolean {
  if (error !== 'NONE') return false
  if (records.length === 0) return offset >= lastStableOffset
  // `batchEnd` returns -1 if the first batch is cut off.
  return batchEnd(records, 0) !== -1
}
