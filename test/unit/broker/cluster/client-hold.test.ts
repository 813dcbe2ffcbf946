import { expect, it } from 'vitest'
import {
  ClientHold,
  clusterWaitMs,
  setupClientId,
  waitForCluster,
} from '../../../../broker-core/broker/cluster/listeners/client-hold.ts'
import type { RequestOrigin } from '../../../../broker-core/broker/server/dispatch.ts'
import type { Timers } from '../../../../broker-core/kafka/env/clock.ts'

const frameFrom = (clientId: string) => Uint8Array.of(0, 18, 0, 0, 0, 0, 0, 1, 0, clientId.length, ...Buffer.from(clientId))
const connect = (isClosed = false) => ({ isClosed: () => isClosed }) as RequestOrigin

function heldDispatch() {
  const handled: Uint8Array[] = []
  const hold = new ClientHold()
  return { handled, hold, dispatch: hold.wrap({ served: [], handle: frame => void handled.push(frame) }) }
}

it('handles the requests of clients after the release, unless they have disconnected', async () => {
  const { dispatch, handled, hold } = heldDispatch()
  const replies = [dispatch.handle(frameFrom('app'), connect()), dispatch.handle(frameFrom('gone'), connect(true))]
  expect(handled).toEqual([])
  hold.release()
  for (const reply of replies) await reply
  expect(handled).toEqual([frameFrom('app')])
})

it.each(['broker-2-fetcher-0', setupClientId])('does not hold %s, nor its SASL tokens without a header', clientId => {
  const { dispatch, handled } = heldDispatch()
  const caller = connect()
  const frames = [frameFrom(clientId), Uint8Array.of(1)]
  for (const frame of frames) void dispatch.handle(frame, caller)
  expect(handled).toEqual(frames)
})

it('stops waiting for brokers that take too long', async () => {
  const callbacks = new Map<number, () => void>()
  const after: Timers['after'] = (delayMs, callback) => {
    callbacks.set(delayMs, callback)
    return () => {}
  }
  const waiting = waitForCluster(new Promise(() => {}), { whenAtLeast: () => Promise.resolve(true) }, { after } as Timers)
  callbacks.get(clusterWaitMs)?.()
  await expect(waiting).resolves.toBeUndefined()
})
