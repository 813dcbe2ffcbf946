import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import type { CancelSignal } from '../cancel.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, type FetchPosition, fetchPartitions } from './fetch-partitions.ts'

/**
 * Fetches committed records of one partition from its leader. Undefined if the caller has to send a request of its own, which also reports any
 * error.
 */
export type FetchTogether = (
  leaderId: number,
  position: FetchPosition,
  signal: CancelSignal | undefined,
) => Promise<FetchedPartition | undefined>

interface PendingFetch {
  readonly position: FetchPosition
  readonly resolve: (fetched: FetchedPartition | undefined) => void
}

/** A broker returns a batch beyond the size limit only for the first partition of a request. So a few partitions are faster one by one. */
const partitionsMin = 8
const responseBytesMax = 8_388_608

/** Joins the fetches from one topic that begin at the same time into few requests, since a broker answers those of a connection one after the other. */
export function fetchTogether(client: KafkaClient): FetchTogether {
  const pendingBySignal = new Map<CancelSignal | undefined, Map<number, PendingFetch[]>>()
  const sendAll = async (signal: CancelSignal | undefined, byLeader: ReadonlyMap<number, readonly PendingFetch[]>) => {
    // Callers that began together take the same steps, so all of them have added their fetch after one microtask.
    await Promise.resolve()
    pendingBySignal.delete(signal)
    for (const [leaderId, fetches] of byLeader)
      for (const requestFetches of splitIntoRequests(fetches)) void send(client, leaderId, requestFetches, signal)
  }
  return (leaderId, position, signal) =>
    new Promise(resolve => {
      const byLeader = pendingBySignal.get(signal) ?? new Map<number, PendingFetch[]>()
      // The first fetch schedules the requests.
      if (byLeader.size === 0) void sendAll(signal, byLeader)
      pendingBySignal.set(signal, byLeader)
      const fetches = byLeader.get(leaderId) ?? []
      byLeader.set(leaderId, fetches)
      fetches.push({ position, resolve })
    })
}

/** A request has a partition only once, and room for the limits of all its partitions. */
function splitIntoRequests(fetches: readonly PendingFetch[]): (readonly PendingFetch[])[] {
  const requests: { readonly partitions: Map<number, PendingFetch>; bytes: number }[] = []
  for (const pendingFetch of fetches) {
    const { partition, bytesMax } = pendingFetch.position
    let request = requests.find(it => !it.partitions.has(partition) && it.bytes + bytesMax <= responseBytesMax)
    if (request === undefined) requests.push((request = { partitions: new Map(), bytes: 0 }))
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
const isComplete = ({ error, records, lastStableOffset }: FetchedPartition, { offset }: FetchPosition): boolean =>
  error === 'NONE' && (records.length === 0 ? offset >= lastStableOffset : batchEnd(records, 0) !== -1)
