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

/** zstd of the runtime; undefined where it has none (Node 20, Electron with Node 20). */
export function builtInZstd(from: ZlibWithZstd = zlib as ZlibWithZstd): Zstd | undefined {
  const { zstdCompressSync, zstdDecompressSync, constants } = from
  if (zstdCompressSync === undefined || zstdDecompressSync === undefined) return undefined
  const levelName = constants.ZSTD_c_compressionLevel ?? 100
  return {
    compress: (bytes, level) => zstdCompressSync(bytes, { params: { [levelName]: level } }),
    // Node 22 stops after the first frame, and does not notice that a frame is cut off.
    decompress(bytes, maxBytes) {
      let leftBytes = maxBytes
      const parts = findZstdFrames(bytes).frames.map(frame => {
        const part = zstdDecompressSync(frame.bytes, { maxOutputLength: Math.max(1, leftBytes) })
        leftBytes -= part.length
        return part
      })
      return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
    },
  }
}

/** zstd of a package. Its decoder accepts no limit, so block sizes are added up first. */
export function packagedZstd(codec: () => ZstdCodec = fastestCodecs.zstd): Zstd {
  return {
    compress: (bytes, level) => codec().compress(bytes, level),
    decompress(bytes, maxBytes) {
      const bound = findZstdFrames(bytes).frames.reduce((sum, frame) => sum + frame.bound, 0)
      if (bound > maxBytes + zstdBlockBytesMax) throw new DecompressionLimitError(maxBytes)
      return codec().decompress(bytes, bound)
    },
  }
}

/** Compresses at the usual level, if possible in a thread of the runtime, so that this one can go on. */
export async function zstdInBackground(bytes: Uint8Array): Promise<Uint8Array> {
  const { zstdCompress } = zlib as ZlibWithZstd
  if (zstdCompress !== undefined) return await promisify(zstdCompress)(bytes)
  const codec = fastestCodecs.zstd()
  return await (codec.compressInBackground?.(bytes, 3) ?? codec.compress(bytes, 3))
}
