import { describe, expect, it } from 'vitest'
import type { BatchWindow } from '../../../../src-main/contract/views/storage.ts'
import { getIndexTicks, partOfTick, findTickAt } from '../../../../src-renderer/features/storage/batch/index-entries.ts'
import { hitTest } from '../../../../src-renderer/features/storage/map/map-hit.ts'
import { mapRows } from '../../../../src-renderer/features/storage/map/map-layers.ts'

const header = { codec: 'none', recordCount: 10, maxTimestampMs: 0, producerId: -1, isTransactional: false, isControl: false }

/** Ten batches of 1,000 bytes and 10 records, in a segment that begins at byte 50,000 of the partition. */
const window: BatchWindow = {
  segmentBytes: 10_000,
  batches: Array.from({ length: 10 }, (_, index) => ({
    position: index * 1_000,
    sizeBytes: 1_000,
    baseOffset: 100 + index * 10,
    lastOffset: 109 + index * 10,
    header,
  })),
  offsetEntries: [
    { entry: 1, offset: 149, position: 4_000 },
    { entry: 2, offset: 189, position: 8_000 },
  ],
  timeEntries: [{ entry: 1, timestampMs: 77, offset: 149 }],
}
const loaded = [{ segment: 100, start: 50_000, window }]

describe('an index entry on the map', () => {
  it('points to its batch in the file', () => {
    const { offsets, times } = getIndexTicks(loaded)
    expect(offsets.map(({ batch }) => [batch.start, batch.size])).toEqual([
      [54_000, 1_000],
      [58_000, 1_000],
    ])
    // The time index entry has offset 149, which is in the batch at byte 4,000.
    expect(times.map(({ batch }) => batch.start)).toEqual([54_000])
    expect(offsets[1] && partOfTick(offsets[1], { partition: 3 })).toEqual({ partition: 3, segment: 100, batch: 8_000 })
  })

  it('is hit only near its pin', () => {
    const { offsets } = getIndexTicks(loaded)
    const toX = (byte: number) => (byte - 50_000) / 10
    expect(findTickAt(offsets, 403, toX)?.position).toBe(4_000)
    expect(findTickAt(offsets, 420, toX)).toBeUndefined()
  })

  it('highlights its batch on hover, and opens it on click', () => {
    const drawn = {
      layers: [],
      loaded,
      partition: { partition: 3 },
      view: { from: 50_000, to: 60_000 },
      widthPx: 1_000,
      timeText: (ms: number) => `${ms} ms`,
    }
    const hit = hitTest(drawn, { x: 401, y: mapRows.times.y + 2 })
    expect(hit).toMatchObject({ name: 'batches', part: { partition: 3, segment: 100, batch: 4_000 } })
    expect(hit?.lines[0]).toBe('77 ms → offset 149')
    expect(hitTest(drawn, { x: 801, y: mapRows.times.y + 2 })).toBeUndefined()
  })
})
