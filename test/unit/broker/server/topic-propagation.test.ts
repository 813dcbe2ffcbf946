import { expect, it } from 'vitest'
import { withTopicPropagation } from '../../../../broker-core/broker/cluster/topic-propagation.ts'
import { handler, type RequestContext } from '../../../../broker-core/broker/server/handler.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'
import { ControllerWorld } from '../controller/controller-world.ts'

it.each([
  ['lags', {}, 20],
  ['is down', {}, 10],
  ['is paused', {}, 1_000],
  ['is paused', { timeoutMs: 100 }, 50],
  ['is paused', { timeoutMs: 0 }, 0],
  ['is paused', { validateOnly: true }, 0],
])('META-05: if another broker %s, CreateTopics with %o responds after %i ms', async (peer, request, expectedMs) => {
  const time = new ManualTime()
  const startMs = time.monotonicMs()
  const elapsedMs = () => time.monotonicMs() - startMs
  const world = new ControllerWorld().join(1, 2)
  time.after(10, () => void world.topic('t', [[1, 2]]))
  async function ask(): Promise<never> {
    if (peer === 'is down') throw new Error('connection refused')
    if (peer === 'is paused') await new Promise(() => {})
    return { finalizedFeaturesEpoch: world.image.offset - (elapsedMs() < 20 ? 1 : 0) } as never
  }
  const whenAtLeast = () => new Promise<boolean>(resolve => time.after(10, () => resolve(true)))
  const forwarded = handler(createTopics, () => ({ topics: [{ name: 't', errorCode: 0 }] }) as never)
  const parts = { nodeId: 1, metadata: { image: () => world.image, whenAtLeast }, peers: { ask }, clock: time, timers: time }
  const body = { topics: [], timeoutMs: 30_000, validateOnly: false, ...request }
  const responded = Promise.resolve(withTopicPropagation(forwarded, parts).handle(body, {} as RequestContext)).then(elapsedMs)
  await time.settle()
  await time.advance(2_000)
  expect(await responded).toBe(expectedMs)
})
