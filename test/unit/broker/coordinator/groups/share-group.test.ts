import { describe, expect, it } from 'vitest'
import { shareGround, Worker } from './share-ground.ts'

const all = ['orders-0', 'orders-1', 'orders-2']

describe('members of a share group', () => {
  it('SH-01 SH-10 get their partitions in the answer to their join', async () => {
    const at = await shareGround()
    const worker = new Worker(at)
    expect(await worker.beat()).toMatchObject({ error: 'NONE', heartbeatIntervalMs: 5_000 })
    expect(worker.partitions).toEqual(all)
    expect([...at.store.states.keys()]).toEqual(all)
    expect(await worker.beat()).toMatchObject({ error: 'NONE', assignment: null })
  })
})
