import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  fitView,
  panView,
  revealItem,
  layoutStripPieces,
  wholeView,
  zoomView,
} from '../../../../src-renderer/features/storage/map/strip-layout.ts'
import type { StripItem } from '../../../../src-renderer/features/storage/map/strip-layout.ts'
import { rangeBetween } from '../../../../src-renderer/charts/axis-range.ts'

/** Builds items of these sizes, end to end. */
function itemsOf(sizes: readonly number[], toneOf = (index: number) => String(index % 2)): StripItem[] {
  let next = 0
  return sizes.map((size, index) => {
    const start = next
    next += size
    return { start, size, tone: toneOf(index) }
  })
}

describe('a strip', () => {
  it('is drawn to scale', () => {
    const items = itemsOf([100, 300, 600])
    const pieces = layoutStripPieces(items, wholeView(items), 500)
    expect(pieces.map(({ first, last, x, width }) => [first, last, x, width])).toEqual([
      [0, 0, 0, 50],
      [1, 1, 50, 150],
      [2, 2, 200, 300],
    ])
  })

  it('draws every item exactly once, with no more pieces than fit', () => {
    const sizes = fc.array(fc.nat(10_000), { minLength: 1, maxLength: 3_000 })
    fc.assert(
      fc.property(sizes, fc.integer({ min: 50, max: 2_000 }), (some, widthPx) => {
        const items = itemsOf(some)
        const pieces = layoutStripPieces(items, wholeView(items), widthPx)
        expect(
          pieces.flatMap(({ first, last }) => [first, last + 1]).filter((at, index, all) => index === 0 || at !== all[index - 1]),
        ).toEqual([0, ...pieces.map(({ last }) => last + 1)])
        expect(pieces.at(-1)?.last).toBe(items.length - 1)
        expect(pieces.length).toBeLessThanOrEqual(widthPx / 4 + 1)
      }),
    )
  })

  it('gives merged items the tone with the most bytes', () => {
    const items = itemsOf([1, 1, 5, 10_000], index => ['a', 'a', 'b', 'c'][index] ?? '')
    expect(layoutStripPieces(items, wholeView(items), 100).map(({ tone }) => tone)).toEqual(['c'])
    expect(layoutStripPieces(items, { from: 0, to: 8 }, 8).map(({ tone }) => tone)).toEqual(['b', 'c'])
  })

  it('identifies the item that fills a piece, even when a tiny neighbor is merged into it', () => {
    const items = itemsOf([1, 10_000, 4_000, 4_000])
    expect(layoutStripPieces(items, { from: 0, to: 18_001 }, 1_000).map(({ main }) => main)).toEqual([1, 2, 3])
    expect(layoutStripPieces(itemsOf([10, 10]), { from: 0, to: 20 }, 4).map(({ main }) => main)).toEqual([undefined])
  })

  it('draws only the visible range', () => {
    const items = itemsOf([100, 100, 100, 100])
    const pieces = layoutStripPieces(items, { from: 150, to: 250 }, 100)
    expect(pieces.map(({ first, x, width }) => [first, x, width])).toEqual([
      [1, -50, 100],
      [2, 50, 100],
    ])
  })
})

describe('the visible range', () => {
  const whole = { from: 0, to: 1_000 }

  it('zooms around a byte that keeps its position', () => {
    expect(zoomView(whole, whole, 0.5, 200)).toEqual({ from: 100, to: 600 })
    expect(zoomView({ from: 100, to: 600 }, whole, 100)).toEqual(whole)
  })

  it('never leaves the strip', () => {
    expect(panView({ from: 100, to: 300 }, whole, -500)).toEqual({ from: 0, to: 200 })
    expect(panView({ from: 100, to: 300 }, whole, 5_000)).toEqual({ from: 800, to: 1_000 })
  })

  it('moves as little as possible to show an item', () => {
    const view = { from: 400, to: 600 }
    expect(revealItem(view, whole, { start: 450, size: 50, tone: '' })).toBe(view)
    expect(revealItem(view, whole, { start: 650, size: 50, tone: '' })).toEqual({ from: 500, to: 700 })
    expect(revealItem(view, whole, { start: 100, size: 50, tone: '' })).toEqual({ from: 100, to: 300 })
    expect(revealItem(view, whole, { start: 100, size: 500, tone: '' })).toEqual({ from: 100, to: 600 })
  })

  it('zooms to an item and keeps room around it', () => {
    expect(fitView({ start: 400, size: 100 }, whole, 0.5)).toEqual({ from: 350, to: 550 })
    expect(fitView({ start: 0, size: 100 }, whole, 0.5)).toEqual({ from: 0, to: 200 })
  })

  it('animates between two views by the same factor in each step, around a byte that keeps its position', () => {
    const [first, last] = [
      { from: 0, to: 1_024 },
      { from: 192, to: 448 },
    ]
    expect(rangeBetween(first, last, 0)).toEqual(first)
    expect(rangeBetween(first, last, 1)).toEqual(last)
    const middle = rangeBetween(first, last, 0.5)
    expect(middle.to - middle.from).toBeCloseTo(512)
    const fixed = 256
    const shareOf = ({ from, to }: typeof first) => (fixed - from) / (to - from)
    expect(shareOf(middle)).toBeCloseTo(shareOf(first))
    expect(shareOf(last)).toBeCloseTo(shareOf(first))
    expect(rangeBetween(first, { from: 100, to: 1_124 }, 0.5)).toEqual({ from: 50, to: 1_074 })
  })
})
