// The only place that loads the native checksum and codecs. Each has a fallback, because a binary can be missing for a platform, lack a
// library such as the Visual C++ runtime, or be blocked by a policy.
import { createRequire } from 'node:module'
import type * as Crc32 from '@node-rs/crc32'
import type * as NodeZstd from '@toondepauw/node-zstd'
import { snappyCompressor, snappyUncompressor } from 'hysnappy'
import type * as Lz4 from 'lz4-napi'
import type * as Snappy from 'snappy'
import type { Crc32c } from '../../codec.ts'
import { snappyBlockBytes } from '../../compressed-frames.ts'
import { compressLz4, decompressLz4 } from '../../lz4-frames.ts'
import { warnOfFallback } from './fallback-warning.ts'
import { loadWasmZstd } from './wasm-zstd.ts'

const requireModule = createRequire(import.meta.url)

/** A codec does not limit the size of what it decompresses. Its caller has to. */
interface Codec {
  compress(bytes: Uint8Array): Uint8Array
  decompress(bytes: Uint8Array): Uint8Array
  decompressInBackground?(bytes: Uint8Array): Promise<Uint8Array>
}

export interface ZstdCodec {
  compress(bytes: Uint8Array, level: number): Uint8Array
  compressInBackground?(bytes: Uint8Array, level: number): Promise<Uint8Array>
  /** The result has at most `boundBytes`, unless the data is damaged. */
  decompress(bytes: Uint8Array, boundBytes: number): Uint8Array
}

/** Each function loads its module on first use. That costs a thread about 20 ms of CPU time, and most brokers need only one codec. */
export interface Codecs {
  readonly crc32c: () => Crc32c
  /** Works on raw Snappy blocks, without framing. */
  readonly snappy: () => Codec
  /** Works on the LZ4 frame format. */
  readonly lz4: () => Codec
  readonly zstd: () => ZstdCodec
}

export const fallbackCodecs: Codecs = {
  crc32c: once(() => {
    const { buf } = requireModule('crc-32/crc32c') as { buf: Crc32c }
    // The package returns a signed integer.
    return (bytes, seed) => buf(bytes, seed) >>> 0
  }),
  snappy: once(() => {
    const uncompress = snappyUncompressor()
    return { compress: snappyCompressor(), decompress: bytes => uncompress(bytes, snappyBlockBytes(bytes)) }
  }),
  lz4: () => ({ compress: compressLz4, decompress: decompressLz4 }),
  zstd: once(() => loadWasmZstd(requireModule)),
}

export const fastestCodecs: Codecs = {
  crc32c: preferNative('@node-rs/crc32', fallbackCodecs.crc32c, ({ crc32c }: typeof Crc32) => crc32c),
  snappy: preferNative('snappy', fallbackCodecs.snappy, (snappy: typeof Snappy) => ({
    compress: bytes => snappy.compressSync(bytes),
    decompress: bytes => snappy.uncompressSync(bytes) as Buffer,
  })),
  lz4: preferNative('lz4-napi', fallbackCodecs.lz4, (lz4: typeof Lz4) => ({
    compress: bytes => lz4.compressFrameSync(asBuffer(bytes)),
    decompress: bytes => lz4.decompressFrameSync(asBuffer(bytes)),
    decompressInBackground: bytes => lz4.decompressFrame(bytes),
  })),
  zstd: preferNative('@toondepauw/node-zstd', fallbackCodecs.zstd, adaptNativeZstd),
}

function adaptNativeZstd({ Decoder, Encoder }: typeof NodeZstd): ZstdCodec {
  const decoder = once(() => new Decoder())
  const encoders = new Map<number, NodeZstd.Encoder>()
  return {
    compress(bytes, level) {
      let encoder = encoders.get(level)
      if (encoder === undefined) encoders.set(level, (encoder = new Encoder(level)))
      return encoder.encodeSync(asBuffer(bytes))
    },
    compressInBackground: (bytes, level) => new Encoder(level).encode(asBuffer(bytes)),
    decompress: bytes => decoder().decodeSync(asBuffer(bytes)),
  }
}

/** Returns a function that loads the package `name` once and passes it to `adapt`, or uses the fallback if that fails. */
function preferNative<T>(name: string, fallback: () => T, adapt: (module: never) => NoInfer<T>): () => T {
  return once(() => {
    try {
      return adapt(requireModule(name) as never)
    } catch {
      // The error is not shown, because these packages blame every failure to load on a bug in npm, which would mislead.
      warnOfFallback(name)
      return fallback()
    }
  })
}

function once<T>(create: () => T): () => T {
  let created: T | undefined
  return () => (created ??= create())
}

/** The native packages take Buffers; this is a view, not a copy. */
const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
