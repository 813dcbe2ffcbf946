import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { type BatchToWrite, encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import type { SliceContents, SlicedTopic } from '../../../src-main/contract/slice-contents.ts'
import { createBundleWriter } from '../../../src-main/transfer/slices/bundle/bundle-writer.ts'

export const codecs = { compression: nodeCompression, crc32c }

/** Long before any retention. */
export const longAgoMs = Date.UTC(2020, 0, 1)

/** A batch as another cluster has it, with a high leader epoch. Each record has a header without a value. */
export const batchAt = (baseOffset: number, values: readonly (string | Uint8Array)[], rest: Partial<BatchToWrite> = {}) =>
  encodeBatch(
    {
      baseOffset,
      leaderEpoch: 77,
      records: values.map((value, index) => ({
        timestampMs: longAgoMs + baseOffset + index,
        key: Buffer.from('same key'),
        value: Buffer.from(value),
        headers: [{ key: 'flag', value: null }],
      })),
      ...rest,
    },
    codecs,
  )

export const topicOf = (name: string, spans: readonly [from: number, to: number][], settings = {}): SlicedTopic => ({
  name,
  settings,
  partitions: spans.map(([from, to]) => ({ from, to, records: to - from })),
})

export const contentsOf = (parts: Partial<SliceContents>): SliceContents => ({
  takenAtMs: longAgoMs,
  source: 'Production',
  topics: [],
  schemas: [],
  groups: [],
  masked: [],
  leftOut: [],
  ...parts,
})

export type Written = readonly [topic: string, partition: number, batches: readonly Uint8Array[]]

export async function writeBundle(path: string, parts: Partial<SliceContents>, written: readonly Written[]): Promise<string> {
  const writer = await createBundleWriter(path)
  for (const batches of written) await writer.write(...batches)
  await writer.finish(contentsOf(parts))
  return path
}
