import * as fc from 'fast-check'
import { gzipSync } from 'node:zlib'
import { compressSync } from 'snappy'
import { describe, expect, it } from 'vitest'
import { CompressionError, compressionNames } from '../../../../broker-core/kafka/env/codec.ts'
import { crc32c } from '../../../../broker-core/kafka/env/node/checksum.ts'
import { findZstdFrames, lz4OutputBound } from '../../../../broker-core/kafka/env/compressed-frames.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/compression.ts'
import { builtInZstd, packagedZstd } from '../../../../broker-core/kafka/env/node/zstd.ts'

const limit = 1 << 20
const codecs = compressionNames.filter(name => name !== 'none')
const text = new TextEncoder().encode('the same words again and again, '.repeat(9000))

describe.each(codecs)('compression: %s', codec => {
  it('DISK-02: returns the original bytes, whatever they are', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 5000 }), fc.integer({ min: 1, max: 40 }), (bytes, times) => {
        const plain = new Uint8Array(bytes.length * times)
        for (let i = 0; i < times; i++) plain.set(bytes, i * bytes.length)
        const packed = nodeCompression.compress(codec, plain)
        expect(Buffer.from(nodeCompression.decompress(codec, packed, limit)).equals(plain)).toBe(true)
      }),
      { numRuns: 60 },
    )
  })

  it('refuses to decompress beyond the limit before allocating memory', () => {
    const packed = nodeCompression.compress(codec, new Uint8Array(64 << 20))
    const before = process.memoryUsage().arrayBuffers
    expect(() => nodeCompression.decompress(codec, packed, limit)).toThrow(CompressionError)
    expect(() => nodeCompression.decompress(codec, packed, limit)).toThrow(`decompresses to more than ${limit} bytes`)
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 << 20)
  })

  it('accepts exactly the limit', () => {
    const packed = nodeCompression.compress(codec, text)
    expect(nodeCompression.decompress(codec, packed, text.length).length).toBe(text.length)
  })

  it('refuses damaged bytes only with CompressionError', () => {
    const packed = nodeCompression.compress(codec, text)
    fc.assert(
      fc.property(fc.nat(packed.length - 1), fc.integer({ min: 1, max: 255 }), fc.boolean(), (at, flip, cut) => {
        const damaged = cut ? packed.slice(0, at) : Uint8Array.from(packed)
        if (!cut) damaged[at] = damaged[at]! ^ flip
        try {
          nodeCompression.decompress(codec, damaged, limit)
        } catch (error) {
          expect(error).toBeInstanceOf(CompressionError)
        }
      }),
      { numRuns: 200 },
    )
  })
})

describe('framings', () => {
  it('DISK-02: snappy is written with the xerial framing; a bare block can be read too', () => {
    const packed = nodeCompression.compress('snappy', text)
    expect([...packed.subarray(0, 16)]).toEqual([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1])
    expect(Buffer.from(nodeCompression.decompress('snappy', compressSync(text), limit)).equals(text)).toBe(true)
  })

  it('DISK-02: lz4 frames have independent blocks, because Java readers accept no others', () => {
    const packed = nodeCompression.compress('lz4', text)
    expect([...packed.subarray(0, 4)]).toEqual([0x04, 0x22, 0x4d, 0x18])
    expect(packed[4]! & 0x20).toBe(0x20)
  })

  it('the size limits are never below the real size', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 3000 }), fc.integer({ min: 1, max: 200 }), (bytes, times) => {
        const plain = Buffer.concat(Array.from({ length: times }, () => bytes))
        expect(lz4OutputBound(nodeCompression.compress('lz4', plain))).toBeGreaterThanOrEqual(plain.length)
        expect(findZstdFrames(packagedZstd().compress(plain, 3)).frames[0]?.bound).toBeGreaterThanOrEqual(plain.length)
      }),
      { numRuns: 60 },
    )
  })

  it('both zstd implementations read each other (the runtime has one since Node 22.15)', () => {
    const builtIn = builtInZstd() ?? packagedZstd()
    const packaged = packagedZstd()
    expect(Buffer.from(packaged.decompress(builtIn.compress(text, 3), limit)).equals(text)).toBe(true)
    expect(Buffer.from(builtIn.decompress(packaged.compress(text, 3), limit)).equals(text)).toBe(true)
  })

  it('gzip members of other writers are read', () => {
    expect(nodeCompression.decompress('gzip', gzipSync(text, { level: 1 }), limit).length).toBe(text.length)
  })
})

describe('crc32c', () => {
  it('is the Castagnoli checksum, unsigned, and continues from a seed', () => {
    const bytes = new TextEncoder().encode('123456789')
    expect(crc32c(bytes)).toBe(0xe3069283)
    expect(crc32c(bytes.subarray(4), crc32c(bytes.subarray(0, 4)))).toBe(0xe3069283)
  })
})
