import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { fetchTogether } from '../../../broker-core/client/reading/fetch-together.ts'
import type { AnswerBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition, type KnownTopic } from '../../../broker-core/client/reading/read-partition.ts'
import { notFound } from '../../base/failures.ts'
import { recordsAtOnceMax, recordsOfBatch, type BatchReadOptions } from './batch-records.ts'
import { endOf, sizeOf, type LogRecord } from '../../formats/log-record.ts'
import { toIsolationLevel, type Isolation, type PartitionSource } from './partition-source.ts'

/** How long a page waits for a partition without a leader before it shows only the other partitions. */
const retryMs = 3_000

/** Reads the records of one topic from its leaders. Damaged ones are returned as records with `damage`. */
export function kafkaSource(client: KafkaClient, topic: string, isolation: Isolation): PartitionSource {
  const { compression } = client.env
  const known: KnownTopic = { id: undefined }
  const level = toIsolationLevel(isolation)
  const together = fetchTogether(client)
  return {
    async read(partition, offset, { bytesMax, recordsMax = recordsAtOnceMax, signal }) {
      const request = { topic, partition, offset, isolation: level, bytesMax, known, together, signal, timeoutMs: retryMs }
      const response = await readPartition(client, request).catch((error: unknown) => {
        const isRecreated = error instanceof KafkaClientError && error.code === 'INCONSISTENT_TOPIC_ID'
        throw isRecreated ? notFound(`${topic} has been deleted and recreated: open it again`) : error
      })
      const unpackedMax = bytesMax * unpackedPerByte
      const reading = { compression, from: response.fromOffset, atOnce: Math.min(recordsMax, recordsAtOnceMax) }
      const { records, nextOffset, unpacked } = recordsOf(response.batches, reading, unpackedMax)
      const { startOffset, endOffset, highWatermark, bytes } = response
      return {
        records: isolation === 'read-committed' ? records.filter(record => record.transaction === null) : records,
        nextOffset: nextOffset ?? response.nextOffset,
        startOffset,
        endOffset,
        highWatermark,
        // For highly compressed data, report the uncompressed size, so that the next fetch is smaller.
        bytes: unpacked > unpackedMax ? unpacked : bytes,
      }
    },
  }
}

/** Real data rarely compresses better than this; a decompression bomb expands to a thousand times its size. */
const unpackedPerByte = 64

interface Opened {
  readonly records: readonly LogRecord[]
  /** The offset at which the next read must continue, if not all records were decoded. */
  readonly nextOffset?: number
  /** The uncompressed size of the records. */
  readonly unpacked: number
}

/** Decodes batches until it has `atOnce` records or `unpackedMax` bytes, but always at least one batch. */
function recordsOf(
  batches: readonly AnswerBatch[],
  reading: BatchReadOptions & { readonly atOnce: number },
  unpackedMax: number,
): Opened {
  const records: LogRecord[] = []
  let unpacked = 0
  for (const batch of batches)
    for (const some of recordsOfBatch(batch, reading)) {
      for (const record of some) {
        records.push(record)
        unpacked += sizeOf(record)
      }
      if (records.length >= reading.atOnce || unpacked > unpackedMax)
        return { records, nextOffset: endOf(records.at(-1) as LogRecord), unpacked }
    }
  return { records, unpacked }
}
