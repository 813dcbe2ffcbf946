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
  /** The seed for hashing keys. */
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
  const topicKeys = await openKeys({
    client,
    request: { topic, partitions, isolation, at, since },
    filter: undefined,
    signal,
    seed,
  })
  if (topicKeys.keyRanges.unreadable !== null)
    throw refused(topicKeys.keyRanges.unreadable, 'Wait until the partition has a leader.')
  await topicKeys.read(() => request.onProgress(topicKeys))
  const hasTooManyKeys = topicKeys.counts.leftOut > 0
  if (hasTooManyKeys)
    throw refused(
      `the topic has more than ${keysMax.toLocaleString('en-US')} keys`,
      'Export single partitions one after another.',
    )
  // The table gives each key an id, counting from 0, and stores the offset of its newest record. `find` is negative for an unknown key.
  const { table } = topicKeys
  const isSelectedById = new Uint8Array(table.count)
  const allIds = Uint32Array.from({ length: table.count }, (_, id) => id)
  // The selection applies to decoded keys, so their format and schemas are loaded first.
  await prepareKeys(topicKeys, decoding)
  for (const id of filterKeys(topicKeys, allIds, request.keys, decoding).ids) isSelectedById[id] = 1
  return (partition, { key, offset }) => {
    const id = table.find(partition, key)
    return id >= 0 && table.offsets[id] === offset && isSelectedById[id] === 1
  }
}
