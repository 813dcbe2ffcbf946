import { expect, it } from 'vitest'
import { EstimatedPass } from '../../../../src-main/storage-inspection/forecast/compaction-estimate.ts'

const bytesEach = 100
const sizes = (clean: number, dirty: number) => ({ cleanBytes: clean * bytesEach, dirtyBytes: dirty * bytesEach })

/** Keys that are not random, but come in no visible order. */
const keyAt = (index: number, keys: number): number => (index * 7_919 + Math.floor(index / keys) * 104_729) % keys

/** A pass that has read the first records of a dirty part. */
function readDirty(records: number, read: number, keyOf: (index: number) => number) {
  let readBytes = 0
  const pass = new EstimatedPass(sizes(0, records), () => readBytes)
  const seen = new Set<number>()
  for (let index = 0; index < read; index += 1) {
    seen.add(keyOf(index))
    pass.takeKeys(1, seen.size)
    readBytes += bytesEach
  }
  return { pass, seen }
}

it('has no estimate before the first record', () => {
  expect(new EstimatedPass(sizes(0, 10), () => 0).estimate()).toBeUndefined()
})

it('gives bounds that contain the true value, and converge as more is read', () => {
  const keysOf = {
    'few keys': (index: number) => keyAt(index, 500),
    'new keys all the time': (index: number) => Math.floor(index / 4),
  }
  for (const [name, keyOf] of Object.entries(keysOf)) {
    const truth = 100_000 - readDirty(100_000, 100_000, keyOf).seen.size
    const widths = [1_000, 10_000, 100_000].map(read => {
      const { least, most } = readDirty(100_000, read, keyOf).pass.estimate()!.removedRecords
      expect(least, `${name} after ${read}`).toBeLessThanOrEqual(truth)
      expect(most, `${name} after ${read}`).toBeGreaterThanOrEqual(truth)
      return most - least
    })
    expect(widths).toEqual(widths.toSorted((a, b) => b - a))
    expect(widths.at(-1)).toBe(0)
  }
})

it('cannot tell what is removed from the compacted part until it has been read', () => {
  let readBytes = 0
  const pass = new EstimatedPass(sizes(100, 50), () => readBytes)
  pass.takeKeys(50, 40)
  readBytes = 50 * bytesEach
  expect(pass.estimate()).toEqual({
    removedRecords: { least: 10, most: 50 },
    keptRecords: { least: 100, most: 140 },
    savedBytes: { least: 1_000, most: 5_000 },
  })
  pass.startFiltering()
  readBytes += 90 * bytesEach
  for (let removed = 0; removed < 25; removed += 1) pass.removeClean()
  expect(pass.estimate()?.removedRecords).toEqual({ least: 35, most: 45 })
  readBytes += 60 * bytesEach
  expect(pass.estimate()?.removedRecords).toEqual({ least: 35, most: 35 })
})

it('leaves out what the cleaner has no memory for', () => {
  let readBytes = 0
  const pass = new EstimatedPass(sizes(0, 1_000), () => readBytes)
  pass.takeKeys(200, 150)
  readBytes = 200 * bytesEach
  pass.startFiltering()
  expect(pass.estimate()).toMatchObject({ removedRecords: { least: 50, most: 50 }, keptRecords: { least: 150, most: 150 } })
})
