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

interface Waiting {
  readonly position: FetchPosition
  readonly resolve: (fetched: FetchedPartition | undefined) => void
}

/** A broker returns a batch beyond the size limit only for the first partition of a request. So a few partitions are faster one by one. */
const partitionsMin = 8
const answerBytesMax = 8_388_608

/** Joins the fetches from one topic that begin at the same time into few requests, since a broker answers those of a connection one after the other. */
export function fetchTogether(client: KafkaClient): FetchTogether {
  const gathering = new Map<CancelSignal | undefined, Map<number, Waiting[]>>()
  const sendAll = async (signal: CancelSignal | undefined, byLeader: ReadonlyMap<number, readonly Waiting[]>) => {
    // Callers that began together take the same steps, so all of them have arrived after this one.
    await Promise.resolve()
    gathering.delete(signal)
    for (const [leaderId, waiting] of byLeader) for (const some of requestsOf(waiting)) void send(client, leaderId, some, signal)
  }
  return (leaderId, position, signal) =>
    new Promise(resolve => {
      const byLeader = gathering.get(signal) ?? new Map<number, Waiting[]>()
      if (byLeader.size === 0) void sendAll(signal, byLeader)
      gathering.set(signal, byLeader)
      const waiting = byLeader.get(leaderId) ?? []
      byLeader.set(leaderId, waiting)
      waiting.push({ position, resolve })
    })
}

/** A request has a partition only once, and room for the limits of all its partitions. */
function requestsOf(waiting: readonly Waiting[]): (readonly Waiting[])[] {
  const requests: { readonly partitions: Map<number, Waiting>; bytes: number }[] = []
  for (const one of waiting) {
    const { partition, bytesMax } = one.position
    let request = requests.find(it => !it.partitions.has(partition) && it.bytes + bytesMax <= answerBytesMax)
    if (request === undefined) requests.push((request = { partitions: new Map(), bytes: 0 }))
    request.partitions.set(partition, one)
    request.bytes += bytesMax
  }
  return requests.map(({ partitions }) => [...partitions.values()])
}

async function send(
  client: KafkaClient,
  leaderId: number,
  waiting: readonly Waiting[],
  signal: CancelSignal | undefined,
): Promise<void> {
  const options = {
    isolation: 'read_committed',
    waitMs: 0,
    bytesMax: answerBytesMax,
    ...(signal === undefined ? {} : { signal }),
  } as const
  const positions = waiting.map(({ position }) => position)
  const answers =
    waiting.length < partitionsMin ? [] : await fetchPartitions(client, leaderId, positions, options).catch(() => [])
  const byPartition = new Map(answers.map(answer => [answer.partition, answer]))
  for (const { position, resolve } of waiting) {
    const fetched = byPartition.get(position.partition)
    resolve(fetched !== undefined && isComplete(fetched, position) ? fetched : undefined)
  }
}

/** Whether it is what a request for this partition alone would have returned. */
const isComplete = ({ error, records, lastStableOffset }: FetchedPartition, { offset }: FetchPosition): boolean =>
  error === 'NONE' && (records.length === 0 ? offset >= lastStableOffset : batchEnd(records, 0) !== -1)
