import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { compressFrameSync } from 'lz4-napi'
import { describe, expect, it } from 'vitest'
import { type Compression, CompressionError, type CompressionName } from '../../broker-core/kafka/env/codec.ts'
import { createCompression, nodeCompression } from '../../broker-core/kafka/env/node/codecs/compression.ts'
import { fallbackCodecs, fastestCodecs } from '../../broker-core/kafka/env/node/codecs/native-codecs.ts'
import { packagedZstd } from '../../broker-core/kafka/env/node/codecs/zstd.ts'

const native = createCompression(fastestCodecs, packagedZstd())
const fallback = createCompression(fallbackCodecs, packagedZstd(fallbackCodecs.zstd))
const limit = 1 << 20
const text = Buffer.from('the same words again and again, '.repeat(9000))
const noise = createHash('shake256', { outputLength: 70_000 }).digest()

/** Runs of repeated bytes, so that there are literals and matches of many lengths. */
const repetitive = fc
  .array(fc.tuple(fc.nat(300), fc.nat(600), fc.nat(40)), { maxLength: 12 })
  .map(runs => Buffer.concat(runs.flatMap(([at, size, times]) => Array<Buffer>(times).fill(noise.subarray(at, at + size)))))

/** Flips bits of one byte, or cuts the data off there. */
const damage = (packed: Uint8Array, from: number) =>
  fc
    .tuple(fc.integer({ min: from, max: packed.length - 1 }), fc.nat(255), fc.boolean())
    .map(([at, bits, isCut]) => (isCut ? packed.subarray(0, at + 1) : Uint8Array.from(packed).with(at, packed[at]! ^ bits)))

/** A digest of the result. Any failure must be a CompressionError. */
function tryDecompress(compression: Compression, codec: CompressionName, packed: Uint8Array): string {
  try {
    return digest(compression.decompress(codec, packed, limit))
  } catch (error) {
    expect(error).toBeInstanceOf(CompressionError)
    return 'rejected'
  }
}

const digest = (bytes: Uint8Array) => createHash('sha1').update(bytes).digest('hex')

describe.each([
  ['gzip', 'built-in', nodeCompression],
  ['snappy', 'native', native],
  ['snappy', 'fallback', fallback],
  ['lz4', 'native', native],
  ['lz4', 'fallback', fallback],
  ['zstd', 'default', nodeCompression],
  ['zstd', 'native', native],
  ['zstd', 'fallback', fallback],
] as const)('%s, %s', (codec, _, compression) => {
  it('DISK-02: reads what the native codec wrote, and the reverse', () => {
    fc.assert(
      fc.property(repetitive, plain => {
        expect(tryDecompress(native, codec, compression.compress(codec, plain))).toBe(digest(plain))
        expect(tryDecompress(compression, codec, native.compress(codec, plain))).toBe(digest(plain))
      }),
      { numRuns: 30, examples: [[Buffer.alloc(0)], [noise], [text], [Buffer.alloc(65_536)]] },
    )
  })

  it('makes repetitive data smaller', () => {
    expect(compression.compress(codec, text).length).toBeLessThan(text.length / 10)
  })

  it('refuses to decompress beyond the limit before allocating memory', () => {
    const packed = native.compress(codec, new Uint8Array(32 << 20))
    const before = process.memoryUsage().arrayBuffers
    expect(() => compression.decompress(codec, packed, limit)).toThrow(`decompresses to more than ${limit} bytes`)
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 << 20)
  })

  it('accepts exactly the limit', () => {
    const packed = compression.compress(codec, text)
    expect(compression.decompress(codec, packed, text.length).length).toBe(text.length)
    expect(() => compression.decompress(codec, packed, text.length - 1)).toThrow('decompresses to more than')
  })

  it('rejects the same damaged data as the native codec', () => {
    const packed = native.compress(codec, Buffer.concat([text.subarray(0, 900), noise.subarray(0, 20), text.subarray(0, 300)]))
    // The zstd decoders differ in the window sizes and trailing bytes that they tolerate, so its headers stay intact.
    fc.assert(
      fc.property(damage(packed, codec === 'zstd' ? 9 : 0), damaged => {
        expect(tryDecompress(compression, codec, damaged)).toBe(tryDecompress(native, codec, damaged))
      }),
      { numRuns: 200 },
    )
  })
})

describe('the fallback for lz4', () => {
  it('verifies the checksums of blocks and content', () => {
    for (const options of [{ blockChecksums: true }, { contentChecksum: true }]) {
      const packed = compressFrameSync(noise.subarray(0, 999), options)
      expect(tryDecompress(fallback, 'lz4', packed)).toBe(digest(noise.subarray(0, 999)))
      expect(() => fallback.decompress('lz4', packed.with(99, packed[99]! ^ 1), limit)).toThrow(/wrong \w+ checksum/)
    }
  })

  it('lets a match refer to an earlier block only if the blocks are linked', () => {
    // "abcd" uncompressed, then a match of 4 bytes at distance 4 and the literals "efghi".
    const blocks = ['0400008061626364', '09000000000400506566676869', '00000000'].join('')
    const [linked, independent] = ['4040c0', '604082'].map(descriptor => Buffer.from(`04224d18${descriptor}${blocks}`, 'hex'))
    for (const compression of [native, fallback]) {
      expect(tryDecompress(compression, 'lz4', linked!)).toBe(digest(Buffer.from('abcdabcdefghi')))
      expect(tryDecompress(compression, 'lz4', independent!)).toBe('rejected')
    }
  })
})

it.each([
  ['native', fastestCodecs],
  ['fallback', fallbackCodecs],
])('the %s CRC-32C is the Castagnoli checksum, unsigned, and continues from a seed', (_, codecs) => {
  const crc32c = codecs.crc32c()
  expect(crc32c(Buffer.from('123456789'))).toBe(0xe3069283)
  fc.assert(
    fc.property(repetitive, fc.nat(99), (bytes, at) => {
      expect(crc32c(bytes.subarray(at), crc32c(bytes.subarray(0, at)))).toBe(fastestCodecs.crc32c()(bytes))
    }),
    { numRuns: 30 },
  )
})
