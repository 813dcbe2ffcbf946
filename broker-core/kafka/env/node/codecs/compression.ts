import { promisify } from 'node:util'
import { gunzip, gunzipSync, gzipSync } from 'node:zlib'
import { type Compression, type CompressionName, CompressionError, DecompressionLimitError } from '../../codec.ts'
import {
  isXerial,
  lz4BlockBytesMax,
  lz4OutputBound,
  snappyBlockBytes,
  xerialBlocks,
  xerialMagic,
} from '../../compressed-frames.ts'
import { type Codecs, fastestCodecs } from './native-codecs.ts'
import { builtInZstd, packagedZstd, type Zstd } from './zstd.ts'

const gzipDefaultLevel = -1
const zstdDefaultLevel = 3

/**
 * Kafka's four codecs, with a limit on the decompressed size. For gzip and snappy, the limit is enforced exactly.
 * The decoders of lz4 and zstd accept no limit, so it is checked twice. Before any memory is allocated, an upper bound of the size is
 * computed from the block headers. As that counts the last block as full, it may exceed the limit by one block. After decompression,
 * the real size is checked.
 *
 * `lz4` and `snappy` are functions that load their codec on first use.
 */
export function createCompression({ lz4, snappy }: Codecs, zstd: Zstd): Compression {
  const decompressors: Record<CompressionName, (bytes: Uint8Array, maxBytes: number) => Uint8Array> = {
    none: (bytes, maxBytes) => requireWithinLimit(bytes, maxBytes),
    gzip: (bytes, maxBytes) => gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes) }),
    snappy: (bytes, maxBytes) =>
      isXerial(bytes) ? xerialDecompress(snappy, bytes, maxBytes) : decompressRawSnappy(snappy, bytes, maxBytes),
    lz4(bytes, maxBytes) {
      if (lz4OutputBound(bytes) > maxBytes + lz4BlockBytesMax) throw new DecompressionLimitError(maxBytes)
      return requireWithinLimit(lz4().decompress(bytes), maxBytes)
    },
    zstd: (bytes, maxBytes) => requireWithinLimit(zstd.decompress(bytes, maxBytes), maxBytes),
  }
  return {
    compress(codec, bytes, level) {
      switch (codec) {
        case 'none':
          return bytes
        case 'gzip':
          return gzipSync(bytes, level === undefined || level === gzipDefaultLevel ? {} : { level })
        case 'snappy':
          return xerialCompress(snappy, bytes)
        case 'lz4':
          return lz4().compress(bytes)
        case 'zstd':
          return zstd.compress(bytes, level ?? zstdDefaultLevel)
      }
    },
    decompress(codec, bytes, maxBytes) {
      try {
        return decompressors[codec](bytes, maxBytes)
      } catch (cause) {
        if (cause instanceof CompressionError) throw cause
        // Node's own codecs report an exceeded limit with this code.
        if ((cause as { code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE') throw new DecompressionLimitError(maxBytes)
        throw new CompressionError(`${codec}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause })
      }
    },
  }
}

export const nodeCompression: Compression = createCompression(fastestCodecs, builtInZstd() ?? packagedZstd())

/** Each output chunk of a background gunzip costs a turn of the event loop, so the chunks are large enough for most batches. */
const gzipChunkBytes = 262_144

/**
 * Decompresses lz4 or gzip in Node's thread pool. Returns or resolves to undefined if that is not possible or fails, and the caller
 * then falls back to `decompress`. This is not part of `nodeCompression`, because the simulation tests use that and must not depend on
 * real threads.
 */
export const tryInBackground: NonNullable<Compression['tryInBackground']> = (codec, bytes, maxBytes) => {
  if (codec !== 'lz4' && codec !== 'gzip') return undefined
  const decompress = async () => {
    if (codec === 'gzip') return await promisify(gunzip)(bytes, { maxOutputLength: maxBytes, chunkSize: gzipChunkBytes })
    return lz4OutputBound(bytes) > maxBytes ? undefined : await fastestCodecs.lz4().decompressInBackground?.(bytes)
  }
  return decompress().catch(() => undefined)
}

function requireWithinLimit(bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (bytes.length > maxBytes) throw new DecompressionLimitError(maxBytes)
  return bytes
}

/** Kafka wraps snappy in the "xerial" framing: a header, then blocks with an int32 length. This is the Java client's block size. */
const xerialBlockBytes = 32 * 1024

function xerialCompress(snappy: Codecs['snappy'], bytes: Uint8Array): Uint8Array {
  const parts: Uint8Array[] = [xerialMagic]
  for (let position = 0; position < bytes.length; position += xerialBlockBytes) {
    const block = snappy().compress(bytes.subarray(position, position + xerialBlockBytes))
    const length = Buffer.alloc(4)
    length.writeInt32BE(block.length)
    parts.push(length, block)
  }
  return Buffer.concat(parts)
}

function xerialDecompress(snappy: Codecs['snappy'], bytes: Uint8Array, maxBytes: number): Uint8Array {
  const blocks = xerialBlocks(bytes)
  let totalBytes = 0
  for (const block of blocks) totalBytes += snappyBlockBytes(block)
  if (totalBytes > maxBytes) throw new DecompressionLimitError(maxBytes)
  const output = new Uint8Array(totalBytes)
  let position = 0
  for (const block of blocks) {
    const decompressedBlock = snappy().decompress(block)
    output.set(decompressedBlock, position)
    position += decompressedBlock.length
  }
  return output
}

function decompressRawSnappy(snappy: Codecs['snappy'], bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (snappyBlockBytes(bytes) > maxBytes) throw new DecompressionLimitError(maxBytes)
  return snappy().decompress(bytes)
}
