import { promisify } from 'node:util'
import * as zlib from 'node:zlib'
import { DecompressionLimitError } from '../../codec.ts'
import { findZstdFrames, zstdBlockBytesMax } from '../../compressed-frames.ts'
import { fastestCodecs, type ZstdCodec } from './native-codecs.ts'

export interface Zstd {
  compress(bytes: Uint8Array, level: number): Uint8Array
  decompress(bytes: Uint8Array, maxBytes: number): Uint8Array
}

/** Part of `node:zlib` since Node 22.15, and missing in the types for Node 20. */
interface ZlibWithZstd {
  readonly zstdCompressSync?: (bytes: Uint8Array, options: object) => Uint8Array
  readonly zstdCompress?: (bytes: Uint8Array, done: (error: Error | null, packed: Uint8Array) => void) => void
  readonly zstdDecompressSync?: (bytes: Uint8Array, options: object) => Uint8Array
  readonly constants: { readonly ZSTD_c_compressionLevel?: number }
}

/** Returns the zstd codec of `node:zlib`, or undefined if the runtime has none, as in Node 20. */
export function builtInZstd(zlibModule: ZlibWithZstd = zlib as ZlibWithZstd): Zstd | undefined {
  const { zstdCompressSync, zstdDecompressSync, constants } = zlibModule
  if (zstdCompressSync === undefined || zstdDecompressSync === undefined) return undefined
  const levelParameterId = constants.ZSTD_c_compressionLevel ?? 100
  return {
    compress: (bytes, level) => zstdCompressSync(bytes, { params: { [levelParameterId]: level } }),
    // The input is split into frames here, because Node 22 stops after the first frame, and does not notice a truncated one.
    decompress(bytes, maxBytes) {
      let remainingBytes = maxBytes
      const parts = findZstdFrames(bytes).frames.map(frame => {
        const part = zstdDecompressSync(frame.bytes, { maxOutputLength: Math.max(1, remainingBytes) })
        remainingBytes -= part.length
        return part
      })
      return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
    },
  }
}

/** Returns the zstd codec of an npm package. It cannot limit its output, so an upper bound for that size is checked beforehand. */
export function packagedZstd(codec: () => ZstdCodec = fastestCodecs.zstd): Zstd {
  return {
    compress: (bytes, level) => codec().compress(bytes, level),
    decompress(bytes, maxBytes) {
      const outputBytesMax = findZstdFrames(bytes).frames.reduce((sum, frame) => sum + frame.bound, 0)
      // The bound counts each compressed block as full, although the last one rarely is. So one block is allowed on top of the limit.
      if (outputBytesMax > maxBytes + zstdBlockBytesMax) throw new DecompressionLimitError(maxBytes)
      return codec().decompress(bytes, outputBytesMax)
    },
  }
}

/** Compresses at zstd's default level, 3. If possible, it does so in a background thread, so that the calling thread is not blocked. */
export async function zstdInBackground(bytes: Uint8Array): Promise<Uint8Array> {
  const { zstdCompress } = zlib as ZlibWithZstd
  if (zstdCompress !== undefined) return await promisify(zstdCompress)(bytes)
  const codec = fastestCodecs.zstd()
  return await (codec.compressInBackground?.(bytes, 3) ?? codec.compress(bytes, 3))
}
