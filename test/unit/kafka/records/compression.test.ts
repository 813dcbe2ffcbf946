import * as fc from 'fast-check'
import { gzipSync } from 'node:zlib'
import { compressSync } from 'snappy'
import { describe, expect, it } from 'vitest'
import { findZstdFrames, lz4OutputBound } from '../../../../broker-core/kafka/env/compressed-frames.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { packagedZstd } from '../../../../broker-core/kafka/env/node/codecs/zstd.ts'

const limit = 1 << 20
const text = new TextEncoder().encode('the same words again and again, '.repeat(9000))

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

  it('gzip members of other writers are read', () => {
    expect(nodeCompression.decompress('gzip', gzipSync(text, { level: 1 }), limit).length).toBe(text.length)
  })
})
