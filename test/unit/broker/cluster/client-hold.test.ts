import { expect, it } from 'vitest'
import {
  ClientHold,
  clusterWaitMs,
  setupClientId,
  waitForCluster,
} from '../../../../broker-core/broker/cluster/listeners/client-hold.ts'
import type { RequestOrigin } from '../../../../broker-core/broker/server/dispatch.ts'
import type { Timers } from '../../../../broker-core/kafka/env/clock.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'

const frameFrom = (clientId: string, apiKey = 18) =>
  Uint8Array.of(0, apiKey, 0, 0, 0, 0, 0, 1, 0, clientId.length, ...Buffer.from(clientId))
const connect = (isClosed = false) => ({ isClosed: () => isClosed }) as RequestOrigin

function heldDispatch() {
  const handled: Uint8Array[] = []
  const time = new ManualTime()
  const hold = new ClientHold(time)
  return { time, handled, hold, dispatch: hold.wrap({ served: [], handle: frame => void handled.push(frame) }) }
}

it('handles the requests of clients after the release, unless they have disconnected', async () => {
  const { dispatch, handled, hold } = heldDispatch()
  const replies = [dispatch.handle(frameFrom('app'), connect()), dispatch.handle(frameFrom('gone'), connect(true))]
  expect(handled).toEqual([])
  hold.finishStart()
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

const [produce, fetch, metadata, heartbeat, shareFetch] = [0, 1, 3, 12, 78] as const

it.each([
  ['fetches', [produce, metadata, heartbeat], [fetch, shareFetch], []],
  ['all', [heartbeat], [produce, fetch, metadata, shareFetch], ['app']],
] as const)('holds %s, and then handles the requests in order', async (scope, passing, held, producers) => {
  const { dispatch, handled, hold, time } = heldDispatch()
  hold.finishStart()
  hold.setScope(scope)
  for (const key of [produce, fetch, metadata, heartbeat, shareFetch]) void dispatch.handle(frameFrom('app', key), connect())
  hold.setScope(scope)
  await time.settle()
  expect(handled.splice(0).map(frame => frame[1])).toEqual(passing)
  expect(hold.setScope('none')).toEqual(producers)
  await time.settle()
  expect(handled.map(frame => frame[1])).toEqual(held)
})

it('lets internal connections, the registry and followers pass a hold', () => {
  const { dispatch, handled, hold } = heldDispatch()
  hold.finishStart()
  hold.setScope('all')
  void dispatch.handle(frameFrom('app', fetch), { ...connect(), isInternal: true })
  void dispatch.handle(frameFrom('schema-registry', fetch), connect())
  expect(handled).toHaveLength(2)
  expect(hold.waitForAdmission({ clientId: 'broker-2-fetcher-0' })).toBeUndefined()
  expect(hold.waitForAdmission({ clientId: 'app' })).toBeInstanceOf(Promise)
})

it.each([2_000, 60_000])('does not count a hold of %i ms against a session', heldMs => {
  const { hold, time } = heldDispatch()
  const expired: string[] = []
  const timers = hold.pauseDuringHolds(time)
  timers.after(6_000, () => expired.push('silent'))
  const renew = timers.after(6_000, () => expired.push('alive'))
  time.advanceSync(3_000)
  hold.setScope('all')
  time.advanceSync(heldMs)
  hold.setScope('none')
  time.advanceSync(2_999)
  expect(expired).toEqual([])
  renew()
  time.advanceSync(3_001)
  expect(expired).toEqual(['silent'])
})
