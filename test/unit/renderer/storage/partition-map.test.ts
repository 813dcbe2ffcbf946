import { describe, expect, it } from 'vitest'
import type { BatchDetail, BatchView, BatchWindow } from '../../../../src-main/contract/views/storage.ts'
import { computeByteTicks } from '../../../../src-renderer/features/storage/batch/byte-ticks.ts'
import {
  selectAfterZoom,
  viewOfPart,
  firstChildPart,
  adjacentPart,
  parentPart,
  pathToPart,
} from '../../../../src-renderer/features/storage/map/map-selection.ts'
import { computeSeekPath, viewOfSeek } from '../../../../src-renderer/features/storage/map/seek-path.ts'
import {
  buildBatchLayer,
  layoutItems,
  buildRecordLayer,
  buildSegmentLayer,
} from '../../../../src-renderer/features/storage/map/map-layers.ts'
import { loadVisibleBatches } from '../../../../src-renderer/features/storage/use-batches.ts'
import { firstRecordToLoad, itemToOpen } from '../../../../src-renderer/features/storage/map/use-map-layers.ts'

/** Two segments of 10,000 bytes, with batches of 1,000 bytes and 10 records each. */
const partition = { partition: 3 }
const segments = [0, 100].map(baseOffset => ({ baseOffset, sizeBytes: 10_000, modifiedMs: 0, state: 'sealed' as const }))
const items = layoutItems(
  0,
  segments.map(({ sizeBytes }) => ({ size: sizeBytes, tone: 'sealed' })),
)
const whole = { from: 0, to: 20_000 }
const header = { codec: 'none', recordCount: 10, maxTimestampMs: 0, producerId: -1, isTransactional: false, isControl: false }

function windowAt(segment: number, at: number, count: number): BatchWindow {
  const first = Math.floor(at / 1_000)
  const batches = Array.from({ length: Math.min(count, 10 - first) }, (_, index): BatchView => {
    const baseOffset = segment + (first + index) * 10
    return { position: (first + index) * 1_000, sizeBytes: 1_000, baseOffset, lastOffset: baseOffset + 9, header }
  })
  return { segmentBytes: 10_000, batches, offsetEntries: [], timeEntries: [] }
}

const detail = {
  position: 2_000,
  sizeBytes: 1_000,
  header: '00'.repeat(61),
  fields: [],
  crc: { stored: 0, computed: 0 },
  codec: 'none',
  flags: [],
  lastSequence: -1,
  uncompressedBytes: 939,
  recordCount: 2,
  problem: null,
  records: [61, 500].map((at, index) => ({
    index,
    at,
    offset: 120 + index,
    timestampMs: 0,
    sizeBytes: index === 0 ? 439 : 500,
    keyBytes: 3,
    valueBytes: 10,
    headerCount: 0,
  })),
} satisfies BatchDetail

const layers = [
  buildSegmentLayer({ segments } as never, items, partition),
  buildBatchLayer({ segment: 0, start: 0, window: windowAt(0, 0, 10) }, partition),
  buildBatchLayer({ segment: 100, start: 10_000, window: windowAt(100, 0, 10) }, partition),
  buildRecordLayer({ segment: 100, start: 12_000, detail }, partition),
]
const batch = { ...partition, segment: 100, batch: 2_000 }

describe('records on the map', () => {
  it('follow the header, at their positions in the file', () => {
    expect(layers[3]?.items.map(({ start, size }) => [start, size])).toEqual([
      [12_000, 61],
      [12_061, 439],
      [12_500, 500],
    ])
  })

  it('divide a compressed batch in proportion to their uncompressed sizes', () => {
    const packed = {
      ...detail,
      codec: 'lz4',
      uncompressedBytes: 1_878,
      records: detail.records.map(it => ({ ...it, at: it.at - 61 })),
    }
    const { items: drawn } = buildRecordLayer({ segment: 100, start: 12_000, detail: packed }, partition)
    expect(drawn.map(({ start, size }) => [start, size])).toEqual([
      [12_000, 61],
      [12_061, 219.5],
      [12_280.5, 250],
    ])
  })
})

describe('the selection', () => {
  it('follows the zoom into what fills the view, and out again when it is too small to see', () => {
    expect(selectAfterZoom(layers, partition, { from: 10_500, to: 14_000 })).toEqual({ ...partition, segment: 100 })
    expect(selectAfterZoom(layers, partition, { from: 12_100, to: 12_900 })).toEqual(batch)
    expect(selectAfterZoom(layers, partition, { from: 12_550, to: 12_900 })).toEqual({ ...batch, record: 1 })
    expect(selectAfterZoom(layers, batch, whole)).toEqual(batch)
    expect(selectAfterZoom(layers, batch, { from: 0, to: 1_000_000 })).toEqual(partition)
    expect(selectAfterZoom(layers, batch, { from: 0, to: 5_000 })).toEqual({ ...partition, segment: 0 })
  })

  it('moves within its level, into the selected part and out of it', () => {
    expect(adjacentPart(layers, batch, 1)).toEqual({ ...batch, batch: 3_000 })
    expect(adjacentPart(layers, { ...partition, segment: 0, batch: 9_000 }, 1)).toEqual({ ...batch, batch: 0 })
    expect(adjacentPart(layers, batch, Number.POSITIVE_INFINITY)).toEqual({ ...batch, batch: 9_000 })
    expect(firstChildPart(layers, partition)).toEqual({ ...partition, segment: 0 })
    expect(firstChildPart(layers, { ...partition, segment: 100 })).toEqual({ ...batch, batch: 0 })
    expect(firstChildPart(layers, batch)).toEqual({ ...batch, record: 0 })
    expect(parentPart({ ...batch, record: 0 })).toEqual(batch)
    expect(pathToPart(batch)).toEqual([partition, { ...partition, segment: 100 }, batch])
  })
})

describe('zooming to a part', () => {
  it('shows it with its surroundings', () => {
    expect(viewOfPart(layers, partition, whole)).toEqual({ view: whole, isFinal: true, part: partition })
    expect(viewOfPart(layers, { ...partition, segment: 100 }, whole).view).toEqual({ from: 10_000, to: 20_000 })
    expect(viewOfPart(layers, batch, whole)).toEqual({ view: { from: 11_250, to: 13_750 }, isFinal: true, part: batch })
  })

  it('zooms close to a part that is not loaded, and to the whole partition if its segment is gone', () => {
    expect(viewOfPart(layers.slice(0, 1), batch, { from: 0, to: 1e9 }).isFinal).toBe(false)
    expect(viewOfPart(layers, { ...batch, segment: 7 }, whole)).toEqual({ view: whole, isFinal: true, part: partition })
  })
})

describe('a lookup on the map', () => {
  const found = {
    segmentCount: 2,
    segment: 100,
    furtherSegments: 0,
    timeIndex: null,
    problem: null,
    scannedBytes: 1_000,
    scannedBatches: 2,
    record: null,
    offsetIndex: { count: 5, comparisons: 3, entry: 1, offset: 119, position: 1_000 },
    batch: { position: 2_000, sizeBytes: 1_000, baseOffset: 120, lastOffset: 129, header },
  }

  it('spans from the index entry to the batch, and is shown in full', () => {
    const path = computeSeekPath(layers, partition, found)
    expect(path).toMatchObject({ from: 11_000, to: 12_000, end: 13_000 })
    expect(viewOfSeek(path, { ...batch, record: 4 }, whole)?.view).toEqual({ from: 10_750, to: 13_250 })
  })

  it('releases the view when something else is selected, and disappears with its segment', () => {
    expect(viewOfSeek(computeSeekPath(layers, partition, found), { ...batch, batch: 5_000 }, whole)).toBeUndefined()
    expect(computeSeekPath(layers, partition, { ...found, segment: 7 })).toBeUndefined()
  })
})

describe('the map loads', () => {
  it('the batches of all visible segments', async () => {
    const asked: (readonly [segment: number, at: number])[] = []
    const { loaded } = await loadVisibleBatches(segments, items, { from: 8_500, to: 12_000 }, async (segment, at) => {
      asked.push([segment, at])
      return windowAt(segment, at, 500)
    })
    expect(asked).toEqual([
      [0, 8_500],
      [100, 0],
    ])
    expect(loaded.flatMap(({ window }) => window.batches).length).toBe(12)
  })

  it('only an estimated count if there are too many batches to draw', async () => {
    const large = layoutItems(0, [{ size: 1_000_000_000, tone: 'sealed' }])
    let calls = 0
    const { loaded, estimate } = await loadVisibleBatches(
      [{ baseOffset: 0 }],
      large,
      { from: 0, to: 1_000_000_000 },
      async () => {
        calls += 1
        const batches = Array.from({ length: 500 }, (_, index) => ({
          position: index * 10_000,
          sizeBytes: 10_000,
          baseOffset: index,
          lastOffset: index,
          header,
        }))
        return { segmentBytes: 1_000_000_000, batches, offsetEntries: [], timeEntries: [] }
      },
    )
    expect({ loaded, estimate, calls }).toEqual({ loaded: [], estimate: 100_000, calls: 1 })
  })

  it('the contents of the selected item, or of a wide one in the center', () => {
    const screen = { view: { from: 0, to: 1_000 }, widthPx: 1_000 }
    const [first, second] = [
      { start: 0, size: 400, isSelected: false },
      { start: 400, size: 600, isSelected: false },
    ]
    expect(itemToOpen([first, second], screen)).toBe(second)
    const selected = { ...first, isSelected: true }
    expect(itemToOpen([selected, second], screen)).toBe(selected)
    expect(itemToOpen([selected, second], { ...screen, widthPx: 100 })).toBeUndefined()
  })

  it('the visible records of a large batch, or those around the selected one', () => {
    const large = { start: 0, size: 100_000, recordCount: 1_000 }
    expect(firstRecordToLoad({ ...large, recordCount: 200 }, undefined, { from: 90_000, to: 91_000 })).toBe(0)
    expect(firstRecordToLoad(large, undefined, { from: 49_000, to: 51_000 })).toBe(400)
    expect(firstRecordToLoad(large, 999, { from: 0, to: 100_000 })).toBe(800)
  })
})

describe('the scale', () => {
  it('has round positions, with enough digits to distinguish them', () => {
    const texts = (from: number, to: number, zero = 0) => computeByteTicks({ from, to }, 550, zero).map(({ text }) => text)
    expect(texts(0, 10_000_000)).toEqual(['0', '2 MB', '4 MB', '6 MB', '8 MB', '10 MB'])
    expect(texts(1_200_000, 1_700_000)).toEqual(['1.2 MB', '1.3 MB', '1.4 MB', '1.5 MB', '1.6 MB', '1.7 MB'])
    expect(texts(1_000_000, 1_000_050)).toEqual(['1,000,000', '1,000,010', '1,000,020', '1,000,030', '1,000,040', '1,000,050'])
    expect(texts(1_000_000, 1_000_050, 1_000_000)[1]).toBe('10')
    expect(texts(17_456_000_000, 17_465_000_000)[1]).toBe('17.458 GB')
  })
})
