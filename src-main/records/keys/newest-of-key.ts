import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { refused } from '../../base/failures.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { filterKeys, prepareKeys } from './choose-keys.ts'
import { keysMax, openKeys, type TopicKeys } from './read-keys.ts'

export interface NewestOfKeyRequest {
  readonly client: KafkaClient
  readonly topic: string
  readonly partitions: ParsedOf<'keys.read'>['partitions']
  readonly isolation: ParsedOf<'keys.read'>['isolation']
  /** Selects the keys, and the point in time. */
  readonly keys: NonNullable<ParsedOf<'transfer.export'>['keys']>
  readonly decoding: Decoding
  readonly signal: AbortSignal
  readonly seed: number
  readonly onProgress: (keys: TopicKeys) => void
}

/**
 * Scans a topic once, and returns a predicate for whether a record is the newest of a selected key. An export then scans the topic again
 * and writes the matches in log order, instead of fetching them one by one.
 */
export async function createNewestOfKeyFilter(
  request: NewestOfKeyRequest,
): Promise<(partition: number, record: LogRecord) => boolean> {
  const { client, topic, partitions, isolation, signal, seed, decoding } = request
  const { at, since } = request.keys
  const keys = await openKeys({ client, request: { topic, partitions, isolation, at, since }, filter: undefined, signal, seed })
  if (keys.keyRanges.unreadable !== null) throw refused(keys.keyRanges.unreadable, 'Wait until the partition has a leader.')
  await keys.read(() => request.onProgress(keys))
  if (keys.counts.leftOut > 0)
    throw refused(
      `the topic has more than ${keysMax.toLocaleString('en-US')} keys`,
      'Export single partitions one after another.',
    )
  const { table } = keys
  const isChosen = new Uint8Array(table.count)
  const all = Uint32Array.from({ length: table.count }, (_, id) => id)
  await prepareKeys(keys, decoding)
  for (const id of filterKeys(keys, all, request.keys, decoding).ids) isChosen[id] = 1
  return (partition, { key, offset }) => {
    const id = table.find(partition, key)
    return id >= 0 && table.offsets[id] === offset && isChosen[id] === 1
  }
}
