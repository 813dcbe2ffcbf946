// Loads the raw bytes of a record's part (its key, its value or a header) for the hex dump. A part can have many megabytes, so it is
// loaded in chunks of 64 KiB, and only where it is needed: to show the bytes from 70,000 to 70,500, only chunk 1 is requested.
import { useEffect, useRef, useState, useCallback } from 'react'
import type { RecordId } from '../../common/records/compare-pair.ts'
import type { PartName } from '../../common/records/read-part.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'

const chunkBytes = 65_536
/** At most this many chunks (4 MiB) are cached. Beyond that, the oldest is dropped. */
const chunksMax = 64

/** The loaded chunks by index, in the order in which they were loaded. */
type Chunks = ReadonlyMap<number, Uint8Array>
const noChunks: Chunks = new Map()

interface ChunkCache {
  /** Identifies the record and the part that the chunks belong to. */
  readonly partId: string
  readonly chunks: Chunks
}

interface PartBytes {
  /** Returns the byte at an offset, or undefined if it is not loaded. */
  readonly readByte: (offset: number) => number | undefined
  /** After a failure, nothing more is requested until `retry` is called. */
  readonly failure: Failure | undefined
  readonly retry: () => void
}

/** Loads the bytes from `first` to `last` (inclusive), unless they are cached. */
export function usePartBytes(
  record: RecordId,
  part: PartName,
  range: { readonly first: number; readonly last: number },
): PartBytes {
  const partId = JSON.stringify([record, part])
  const [cache, setCache] = useState<ChunkCache>({ partId, chunks: noChunks })
  const [failure, setFailure] = useState<Failure | undefined>(undefined)
  const requestsInFlight = useRef(new Set<string>())
  const chunks = getChunksOfPart(cache, partId)
  const firstChunk = Math.floor(range.first / chunkBytes)
  const lastChunk = Math.floor(range.last / chunkBytes)

  const loadChunk = useCallback(
    async (index: number) => {
      const requestId = `${partId} ${index}`
      if (requestsInFlight.current.has(requestId)) return
      requestsInFlight.current.add(requestId)
      try {
        const { bytes } = await bridge.call('records.bytes', { ...record, part, from: index * chunkBytes, length: chunkBytes })
        setCache(before => ({ partId, chunks: withChunk(getChunksOfPart(before, partId), index, bytes) }))
        setFailure(undefined)
      } catch (error) {
        setFailure(failureOf(error))
      } finally {
        requestsInFlight.current.delete(requestId)
      }
    },
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- `partId` stands for record and part
    [partId],
  )
  useEffect(() => {
    const isRangeEmpty = range.last < 0
    if (isRangeEmpty || failure !== undefined) return
    for (let index = firstChunk; index <= lastChunk; index += 1) if (!chunks.has(index)) void loadChunk(index)
  }, [loadChunk, firstChunk, lastChunk, chunks, range.last, failure])

  const readByte = useCallback((offset: number) => chunks.get(Math.floor(offset / chunkBytes))?.[offset % chunkBytes], [chunks])
  const retry = useCallback(() => setFailure(undefined), [])
  return { readByte, failure, retry }
}

/** The cache may still hold the chunks of a part that was shown earlier. They are ignored. */
const getChunksOfPart = (cache: ChunkCache, partId: string): Chunks => (cache.partId === partId ? cache.chunks : noChunks)

/** Adds a chunk as the newest one, and drops the oldest if the cache is full. */
function withChunk(chunks: Chunks, index: number, bytes: Uint8Array): Chunks {
  const otherChunks = [...chunks].filter(([otherIndex]) => otherIndex !== index)
  return new Map([...otherChunks.slice(-(chunksMax - 1)), [index, bytes] as const])
}
