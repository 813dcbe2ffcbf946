import { describe, expect, it } from 'vitest'
import { BufferPool } from '../../../../broker-core/kafka/base/bytes/buffer-pool.ts'

describe('buffer pool', () => {
  it('lends a buffer again only after it came back, and once however often it came back', () => {
    const pool = new BufferPool()
    const first = pool.take(100_000)
    expect([first.length, pool.take(100_000).buffer === first.buffer]).toEqual([100_000, false])
    pool.giveBack(first.subarray(0, 50_000))
    pool.giveBack(first)
    expect([70_000, 70_000].map(size => pool.take(size).buffer === first.buffer)).toEqual([true, false])
  })

  it('never lends memory that belongs to somebody else', () => {
    const pool = new BufferPool()
    const foreign = new Uint8Array(65_536)
    pool.giveBack(foreign)
    expect(pool.take(65_536).buffer === foreign.buffer).toBe(false)
  })

  it('holds 16 MiB of spare buffers at most', () => {
    const pool = new BufferPool()
    const takeAll = () => Array.from({ length: 20 }, () => pool.take(1 << 20))
    const taken = takeAll()
    for (const bytes of taken) pool.giveBack(bytes)
    expect(takeAll().filter(bytes => taken.some(it => it.buffer === bytes.buffer))).toHaveLength(16)
  })
})
