import { expect, it } from 'vitest'
import { BatchMemoryPool } from '../../../broker-core/client/producer/buffer-pool.ts'

it('gives the memory of one batch to the next that needs about as much', () => {
  const pool = new BatchMemoryPool()
  const first = pool.take(16_000)
  expect(first.length).toBeGreaterThanOrEqual(16_000)
  pool.give(first)
  expect(pool.take(15_500)).toBe(first)
  pool.give(first)
  expect(pool.take(40_000).length).toBeGreaterThanOrEqual(40_000)
  pool.give(first)
  expect(pool.take(100).length).toBeLessThan(5_000)
})

it('keeps a few megabytes at most', () => {
  const pool = new BatchMemoryPool()
  const some = Array.from({ length: 10 }, () => pool.take(1_000_000))
  for (const buffer of some) pool.give(buffer)
  const again = Array.from({ length: 10 }, () => pool.take(1_000_000))
  expect(again.filter(buffer => some.includes(buffer)).length).toBeLessThanOrEqual(4)
})
