import { describe, expect, it } from 'vitest'
import { type WorkerLost, watchWorker } from '../../../../src-main/api/workers/worker-watch.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'
import { FakeWorker } from './fake-worker.ts'

const limits = { pingEveryMs: 500, stuckAfterMs: 3_000, startWithinMs: 30_000 }

function newWatch(isBusy = () => true, perCore = () => 1) {
  const worker = new FakeWorker()
  const lost: WorkerLost[] = []
  const time = new ManualTime()
  const stop = watchWorker(worker, error => lost.push(error), { timers: time, limits: { ...limits, perCore }, isBusy })
  return { worker, lost, stop, time }
}

describe('watching a worker', () => {
  it('gives it time to load, then reports it as lost if it does not respond', () => {
    const { worker, lost, time } = newWatch()
    time.advanceSync(30_000)
    worker.send({ kind: 'pong' })
    time.advanceSync(3_000)
    expect(lost).toEqual([])
    time.advanceSync(500)
    expect(lost).toMatchObject([{ isStuck: true, message: 'its process did not respond for 3 s' }])
    expect(worker.messageListeners.size + worker.goneListeners.size).toBe(0)
  })

  it('gives it the time that it announced for one step, and no more afterwards', () => {
    const { worker, lost, time } = newWatch()
    worker.send({ kind: 'busy', forMs: 20_000 })
    time.advanceSync(23_000)
    expect(lost).toEqual([])
    worker.send({ kind: 'pong' })
    time.advanceSync(3_500)
    expect(lost).toHaveLength(1)
  })

  it('gives it more time when it shares its core with other processes', () => {
    const { worker, lost, time } = newWatch(undefined, () => 4)
    worker.send({ kind: 'pong' })
    time.advanceSync(12_000)
    expect(lost).toEqual([])
    time.advanceSync(500)
    expect(lost).toMatchObject([{ message: 'its process did not respond for 12 s' }])
  })

  it('sends no pings while no call is pending', () => {
    const { worker, lost, time } = newWatch(() => false)
    worker.send({ kind: 'pong' })
    time.advanceSync(600_000)
    expect([lost, worker.messages]).toEqual([[], []])
  })
})
