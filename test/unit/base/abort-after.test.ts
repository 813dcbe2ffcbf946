import { getEventListeners } from 'node:events'
import { expect, it } from 'vitest'
import { abortAfter } from '../../../src-main/base/scheduling/abort-after.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

it('times out, and leaves nothing on its parent', () => {
  const time = new ManualTime()
  const parent = new AbortController().signal
  const signal = abortAfter(time, 1, parent)
  time.advanceSync(1)
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' })
  expect(getEventListeners(parent, 'abort')).toEqual([])
})

it('aborts with the reason of its parent, even if that has already aborted', () => {
  const time = new ManualTime()
  const parent = new AbortController()
  const earlier = abortAfter(time, 60_000, parent.signal)
  parent.abort('stopped')
  expect([earlier.reason, abortAfter(time, 60_000, parent.signal).reason]).toEqual(['stopped', 'stopped'])
})
