import { batchHeaderBytes, batchSizeBytes } from './batch-header.ts'

/** The bytes of a batch that are needed to read its size. */
const sizePrefixBytes = 12

/**
 * Returns the position after the batch that starts at `at`, or -1 if that batch is incomplete or its length is invalid. The records of
 * a fetch may end in a partial batch, which consumers ignore.
 */
export function batchEnd(bytes: Uint8Array, at: number, limit = bytes.length): number {
  if (at + sizePrefixBytes > limit) return -1
  const size = batchSizeBytes(bytes, at)
  if (size < batchHeaderBytes || at + size > limit) return -1
  return at + size
}

/** Positions of all whole batches in order. Loops on the hot path use `batchEnd` instead. */
export function* batchStarts(bytes: Uint8Array): Generator<number> {
  for (let at = 0, end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) yield at
}

/** Yields each complete batch, without copying its bytes. */
export function* batchesIn(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0, end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) yield bytes.subarray(at, end)
}

/** Returns the size of `bytes` without a partial batch at the end. */
export function wholeBatchesBytes(bytes: Uint8Array): number {
  let at = 0
  for (let end = batchEnd(bytes, 0); end !== -1; end = batchEnd(bytes, at)) at = end
  return at
}
