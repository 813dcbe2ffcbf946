import { expect, it } from 'vitest'
import type { FakeConsumer } from '../../../helpers/fakes/fake-consumer.ts'
import { at, setUp, type Stage } from './history-stage.ts'

/** A successor receives and commits offset 10. */
function restart({ connect, explain }: Stage) {
  connect().join().resume(10).fetch(10, at(10, 1)).fetch(11).commit(11)
  const position = { partition: 0, offset: 10, leaderEpoch: null }
  return explain({ position, log: { highWatermark: 11, lastStableOffset: 11 }, group: { committedOffset: 11 } }).headline
}

function catchUp({ member, pass }: Stage): FakeConsumer {
  const consumer = member().fetch(1, at(1, 9)).commit(10)
  pass(3_000)
  return consumer.beat()
}

it.each<[string, (consumer: FakeConsumer, stage: Stage) => unknown, string, string]>([
  ['leaves at once', it => it.leave().close(), 'info', 'Fetched, possibly more than once.'],
  [
    'first waits for its other long polls',
    (it, { pass }) => [pass(7_000), it.leave().close()],
    'info',
    'Fetched more than once.',
  ],
  ['fetches again, and leaves without a commit', it => it.fetch(11).leave().close(), 'warn', 'Delivered more than once.'],
  [
    'is busy for longer than a long poll',
    (it, { pass }) => [pass(12_000), it.leave().close()],
    'warn',
    'Delivered more than once.',
  ],
  ['crashes', it => it.close(), 'warn', 'Delivered, possibly more than once.'],
])('judges a record that completes the long poll of a consumer that then %s', (_, stop, tone, main) => {
  const stage = setUp()
  const consumer = catchUp(stage)
  const respond = consumer.ask(10)
  stage.send(at(10, 1), 10)
  respond([at(10, 1)])
  stop(consumer, stage)
  const headline = restart(stage)
  expect(headline).toMatchObject({ tone, main })
  expect(headline.rest).not.toContain('waited')
})

it('blames the eviction, not a crash, if a long poll completes just after it', () => {
  const stage = setUp()
  const consumer = catchUp(stage)
  const respond = consumer.ask(10)
  consumer.leave('consumer poll timeout has expired.')
  stage.pass(300)
  stage.send(at(10, 1), 10)
  respond([at(10, 1)])
  stage.pass(4_000)
  consumer.close()
  expect(restart(stage).rest).toContain('max.poll.interval.ms')
})

it('does not suspect the record before the last long poll', () => {
  const stage = setUp()
  stage.member().fetch(1, at(1, 5)).commit(6).fetch(6, at(6, 1)).leave().close()
  expect(stage.explain().headline.tone).toBe('good')
})

it('says how long a record waited for a rebalance', () => {
  const stage = setUp()
  catchUp(stage).close()
  stage.send(at(10, 1), 10)
  stage.pass(23_000)
  expect(restart(stage)).toMatchObject({ tone: 'good', rest: expect.stringContaining('waited 26 s for a rebalance') })
})

it('does not call the first start of a group a rebalance', () => {
  const stage = setUp()
  stage.send(at(10, 1), 10)
  expect(restart(stage).rest).toBe('billing received it once, and has committed it.')
})
