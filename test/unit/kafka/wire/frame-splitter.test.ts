import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createFrameSplitter, type FrameSplitter } from '../../../../broker-core/kafka/wire/frame-splitter.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

const push = (splitter: FrameSplitter, bytes: Uint8Array): Uint8Array[] => {
  const frames: Uint8Array[] = []
  splitter.push(bytes, frame => frames.push(frame))
  return frames
}
const framed = (content: Uint8Array): Uint8Array => {
  const bytes = new Uint8Array(4 + content.length)
  new DataView(bytes.buffer).setInt32(0, content.length)
  bytes.set(content, 4)
  return bytes
}
const joined = (parts: readonly Uint8Array[]): Uint8Array => Uint8Array.from(parts.flatMap(part => [...part]))
const sizeField = (size: number): Uint8Array => {
  const bytes = new Uint8Array(4)
  new DataView(bytes.buffer).setInt32(0, size)
  return bytes
}

describe('frame splitter', () => {
  it('WIRE-01: returns the same frames however the stream is cut, and keeps nothing of the bytes that it borrowed', () => {
    fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 9000 }), { maxLength: 6 }),
        fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 1, maxLength: 10 }),
        (contents, cuts) => {
          const stream = joined(contents.map(framed))
          const splitter = createFrameSplitter()
          const seen: Uint8Array[] = []
          for (let at = 0, turn = 0; at < stream.length; turn++) {
            const end = at + (cuts[turn % cuts.length] ?? 1)
            seen.push(...push(splitter, stream.subarray(at, end)))
            stream.fill(0xee, at, end)
            at = end
          }
          expect(seen.map(frame => [...frame])).toEqual(contents.map(content => [...content]))
          expect(splitter.heldBytes()).toBe(0)
        },
      ),
    )
  })

  it('WIRE-01: asks for memory as bytes arrive, and at once only for a frame like an earlier one', () => {
    const sizes: number[] = []
    const splitter = createFrameSplitter(undefined, sizeBytes => new Uint8Array(sizes[sizes.push(sizeBytes) - 1] ?? 0))
    const stream = framed(new Uint8Array(1000))
    for (const end of [4, 104, 1004]) push(splitter, stream.subarray(splitter.heldBytes(), end))
    expect(sizes.splice(0)).toEqual([200, 1000])
    for (const end of [5, 1004]) push(splitter, stream.subarray(splitter.heldBytes(), end))
    push(splitter, joined([sizeField(100_000_000), Uint8Array.of(1)]))
    expect(sizes).toEqual([1000, 2000])
  })

  it('WIRE-01: a negative size and one beyond the limit are refused, the limit itself is not', () => {
    expect(() => push(createFrameSplitter(100), sizeField(-1))).toThrow('a frame of -1 bytes')
    expect(() => push(createFrameSplitter(100), sizeField(101))).toThrow('a frame of 101 bytes')
    expect(() => push(createFrameSplitter(), sizeField(100 * 1024 * 1024 + 1))).toThrow('the limit is 104857600')
    expect(push(createFrameSplitter(100), sizeField(100))).toEqual([])
  })

  it('memory depends on received bytes, not on the claimed size', () => {
    const splitters = Array.from({ length: 1000 }, () => {
      const splitter = createFrameSplitter()
      push(splitter, sizeField(100 * 1024 * 1024))
      push(splitter, Uint8Array.of(1))
      return splitter
    })
    expect(splitters.reduce((sum, splitter) => sum + splitter.heldBytes(), 0)).toBe(5000)
    const before = process.memoryUsage().arrayBuffers
    const sizeBytes = bulk(100_000, 1_000_000)
    const trickled = createFrameSplitter()
    push(trickled, sizeField(sizeBytes))
    for (let sent = 0; sent < sizeBytes - 1; sent++) push(trickled, Uint8Array.of(7))
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(40 * sizeBytes)
    const [frame] = push(trickled, Uint8Array.of(7))
    expect(frame?.length).toBe(sizeBytes)
    expect(frame?.every(byte => byte === 7)).toBe(true)
  })

  it('frames before an invalid one are returned', () => {
    const seen: Uint8Array[] = []
    const stream = joined([framed(Uint8Array.of(1)), sizeField(-1)])
    expect(() => createFrameSplitter().push(stream, frame => seen.push(frame))).toThrow('a frame of -1 bytes')
    expect(seen).toEqual([Uint8Array.of(1)])
  })

  it('an empty frame is a frame, also when it ends the chunk', () => {
    expect(push(createFrameSplitter(), sizeField(0))).toEqual([new Uint8Array(0)])
  })
})
