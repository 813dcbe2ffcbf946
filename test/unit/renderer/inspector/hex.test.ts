import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  byteTarget,
  bytesPerRowIn,
  hexWindow,
  rowPx,
  scrollTopFor,
} from '../../../../src-renderer/features/inspector/hex/hex-layout.ts'
import {
  interpretBytes,
  decodeZigzag,
  formatSelectionForCopy,
} from '../../../../src-renderer/features/inspector/hex/hex-selection.tsx'

const viewport = 200
const rowLength = fc.constantFrom(384, 800).map(bytesPerRowIn)
const size = fc.integer({ min: 1, max: 2_000_000_000 })

describe('the rows of a hex view', () => {
  it('have fixed positions as long as all of them fit', () => {
    expect(hexWindow(1_600, 0, viewport)).toEqual({ contentPx: 1_800, firstRow: 0, rowCount: 13, topPx: 0 })
    expect(hexWindow(1_600, 45, viewport)).toMatchObject({ firstRow: 2, topPx: 36 })
    expect(hexWindow(10, 0, viewport)).toEqual({ contentPx: 18, firstRow: 0, rowCount: 1, topPx: 0 })
  })

  it('reach the first and the last byte of any size, within what browsers can draw', () => {
    fc.assert(
      fc.property(size, rowLength, (totalBytes, bytesPerRow) => {
        const { contentPx } = hexWindow(totalBytes, 0, viewport, bytesPerRow)
        expect(contentPx).toBeLessThanOrEqual(12_000_000)
        const end = hexWindow(totalBytes, Math.max(0, contentPx - viewport), viewport, bytesPerRow)
        const lastRow = Math.ceil(totalBytes / bytesPerRow) - 1
        expect(end.firstRow + end.rowCount - 1).toBe(lastRow)
        if (totalBytes > 200_000_000) expect(end.rowCount * rowPx).toBeLessThanOrEqual(viewport)
        expect(end.topPx + viewport).toBeGreaterThanOrEqual(contentPx - rowPx)
      }),
    )
  })

  it('are scrolled into view only if necessary', () => {
    fc.assert(
      fc.property(size, fc.nat(), rowLength, (totalBytes, seed, bytesPerRow) => {
        const at = seed % totalBytes
        const top = scrollTopFor(at, totalBytes, 0, viewport, bytesPerRow) ?? 0
        const { firstRow, rowCount } = hexWindow(totalBytes, top, viewport, bytesPerRow)
        const row = Math.floor(at / bytesPerRow)
        expect(row).toBeGreaterThanOrEqual(firstRow)
        expect(row).toBeLessThan(firstRow + rowCount)
      }),
    )
  })

  it.each([
    ['ArrowRight', false, 99, 99],
    ['ArrowDown', false, 3, 19],
    ['ArrowDown', false, 95, 95],
    ['ArrowUp', false, 5, 5],
    ['Home', false, 37, 32],
    ['End', false, 37, 47],
    ['End', false, 98, 99],
    ['Home', true, 37, 0],
    ['End', true, 37, 99],
    ['PageDown', false, 3, 35],
    ['x', false, 3, undefined],
  ])('%s (with modifier: %s) moves from %i to %s', (key, isFar, at, target) => {
    expect(byteTarget(key, isFar, at, 2, 100)).toBe(target)
  })
})

describe('selected bytes', () => {
  const values = (bytes: number[], textBytes: number, isLittleEndian = false) =>
    Object.fromEntries(interpretBytes(Uint8Array.from(bytes), textBytes, isLittleEndian).map(({ name, value }) => [name, value]))

  it('are shown as numbers in both byte orders, with all digits', () => {
    expect(values([0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff], 8)).toMatchObject({
      int8: '127',
      int16: '32767',
      uint32: '2147483647',
      int64: '9223372036854775807',
      'UTF-8': 'not UTF-8',
    })
    expect(values([1, 0, 0, 0], 4, true)).toMatchObject({ int16: '1', int32: '1' })
    expect(values([0x3f, 0xf8, 0, 0, 0, 0, 0, 0], 8)).toMatchObject({ float64: '1.5' })
  })

  it('are only shown as types that they are long enough for', () => {
    expect(Object.keys(values([0x41], 1))).toEqual(['int8', 'uint8', 'varint', 'UTF-8'])
    expect(values([0x41, 0x42, 0x43], 2)).toMatchObject({ 'UTF-8': '"AB"' })
  })

  it('are shown as a zigzag varint', () => {
    expect(['00', '01', '02', 'ac02', 'ffffffffffffffffff01', '80'].map(hex => decodeZigzag(Buffer.from(hex, 'hex')))).toEqual([
      '0',
      '-1',
      '1',
      '150',
      '-9223372036854775808',
      undefined,
    ])
  })

  it.each([
    { from: 3, to: 1, loadedBytes: 10, copiedBytes: 3, confirmation: 'Copied bytes as hex' },
    { from: 69_000, to: 69_001, loadedBytes: 70_000, copiedBytes: 2, confirmation: 'Copied bytes as hex' },
    { from: 0, to: 9, loadedBytes: 4, copiedBytes: 4, confirmation: 'Copied only the first 4 of 10 bytes as hex' },
    {
      from: 0,
      to: 69_999,
      loadedBytes: 70_000,
      copiedBytes: 65_536,
      confirmation: 'Copied only the first 65,536 of 70,000 bytes as hex',
    },
  ])('are copied with the confirmation "$confirmation"', ({ from, to, loadedBytes, copiedBytes, confirmation }) => {
    const copy = formatSelectionForCopy({ from, to }, offset => (offset < loadedBytes ? 0x7b : undefined))
    expect(copy).toEqual({ hex: Array(copiedBytes).fill('7b').join(' '), confirmation })
  })
})
