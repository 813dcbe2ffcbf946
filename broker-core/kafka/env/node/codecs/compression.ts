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

/**
 * Kafka's four codecs (DISK-02). The decoders of lz4 and zstd accept no limit. Therefore the block headers are added up
 * first, and a stream that could exceed the limit is refused before memory is allocated. The last block counts as full, so one
 * more block is allowed and the result is measured. gzip and snappy are limited exactly.
 */
export function createCompression({ lz4, snappy }: Codecs, zstd: Zstd): Compression {
  const decompressors: Record<CompressionName, (bytes: Uint8Array, maxBytes: number) => Uint8Array> = {
    none: (bytes, maxBytes) => refuseBeyond(bytes, maxBytes),
    gzip: (bytes, maxBytes) => gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes) }),
    snappy: (bytes, maxBytes) =>
      isXerial(bytes) ? xerialDecompress(snappy, bytes, maxBytes) : snappyBlock(snappy, bytes, maxBytes),
    lz4(bytes, maxBytes) {
      if (lz4OutputBound(bytes) > maxBytes + lz4BlockBytesMax) throw new DecompressionLimitError(maxBytes)
      return refuseBeyond(lz4().decompress(bytes), maxBytes)
    },
    zstd: (bytes, maxBytes) => refuseBeyond(zstd.decompress(bytes, maxBytes), maxBytes),
  }
  return {
    compress(codec, bytes, level) {
      switch (codec) {
        case 'none':
          return bytes
        case 'gzip':
          return gzipSync(bytes, level === undefined || level === -1 ? {} : { level })
        case 'snappy':
          return xerialCompress(snappy, bytes)
        case 'lz4':
          return lz4().compress(bytes)
        case 'zstd':
          return zstd.compress(bytes, level ?? 3)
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

/** Each piece of gzip's output waits for the event loop, so most batches should need only one. */
const gzipPieceBytes = 262_144

/** Not part of `nodeCompression`, because a simulation uses that too and must not wait for real threads. */
export const tryInBackground: NonNullable<Compression['tryInBackground']> = (codec, bytes, maxBytes) => {
  if (codec !== 'lz4' && codec !== 'gzip') return undefined
  const decompress = async () => {
    if (codec === 'gzip') return await promisify(gunzip)(bytes, { maxOutputLength: maxBytes, chunkSize: gzipPieceBytes })
    return lz4OutputBound(bytes) > maxBytes ? undefined : await fastestCodecs.lz4().decompressInBackground?.(bytes)
  }
  return decompress().catch(() => undefined)
}

function refuseBeyond(bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (bytes.length > maxBytes) throw new DecompressionLimitError(maxBytes)
  return bytes
}

/** Block size of the Java client; readers accept any. */
const xerialBlockBytes = 32 * 1024

function xerialCompress(snappy: Codecs['snappy'], bytes: Uint8Array): Uint8Array {
  const parts: Uint8Array[] = [xerialMagic]
  for (let at = 0; at < bytes.length; at += xerialBlockBytes) {
    const block = snappy().compress(bytes.subarray(at, at + xerialBlockBytes))
    const length = Buffer.alloc(4)
    length.writeInt32BE(block.length)
    parts.push(length, block)
  }
  return Buffer.concat(parts)
}

function xerialDecompress(snappy: Codecs['snappy'], bytes: Uint8Array, maxBytes: number): Uint8Array {
  const blocks = xerialBlocks(bytes)
  let total = 0
  for (const block of blocks) total += snappyBlockBytes(block)
  if (total > maxBytes) throw new DecompressionLimitError(maxBytes)
  const whole = new Uint8Array(total)
  let at = 0
  for (const block of blocks) {
    const plain = snappy().decompress(block)
    whole.set(plain, at)
    at += plain.length
  }
  return whole
}

function snappyBlock(snappy: Codecs['snappy'], bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (snappyBlockBytes(bytes) > maxBytes) throw new DecompressionLimitError(maxBytes)
  return snappy().decompress(bytes)
}
