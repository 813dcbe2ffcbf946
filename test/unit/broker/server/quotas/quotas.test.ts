import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { quotaEntityKey, type QuotaImage } from '../../../../../broker-core/broker/controller/image.ts'
import type { ResponseOf } from '../../../../../broker-core/kafka/protocol/api.ts'
import { produce } from '../../../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import type { Dispatch } from '../../../../../broker-core/broker/server/dispatch.ts'
import { handler, type RequestContext } from '../../../../../broker-core/broker/server/handler.ts'
import { ClientQuotas } from '../../../../../broker-core/broker/server/quotas/client-quotas.ts'
import { ControllerMutations } from '../../../../../broker-core/broker/server/quotas/controller-mutations.ts'
import { rateWindow } from '../../../../../broker-core/broker/server/quotas/rate-window.ts'
import { Rate } from '../../../../../broker-core/broker/server/quotas/rate.ts'
import { Throttling } from '../../../../../broker-core/broker/server/quotas/throttling.ts'
import { TokenBucket } from '../../../../../broker-core/broker/server/quotas/token-bucket.ts'
import { createSimTime, simClock, simTimers } from '../../../../helpers/simulation/sim-clock.ts'
import { imageOf } from '../../../../helpers/data/metadata-images.ts'

describe('QUO-03: rates', () => {
  it('a new window counts as ten seconds, so that the first requests are not a burst', () => {
    const rate = new Rate()
    rate.record(1000, 0)
    expect(rate.perSecond(0)).toBe(100)
    expect(rate.throttleMs(100, 0)).toBe(0)
    expect(rate.throttleMs(50, 0)).toBe(10_000)
  })

  it('the delay for a tiny quota still fits into the int32 field of a response', () => {
    const rate = new Rate()
    rate.record(5_000_000, 0)
    const bucket = new TokenBucket()
    bucket.take(100, 0.00001, 0)
    expect([rate.throttleMs(1, 0), bucket.waitMs(0.00001, 0)]).toEqual([2 ** 31 - 1, 2 ** 31 - 1])
  })

  it('is forgotten after eleven seconds', () => {
    const rate = new Rate()
    rate.record(1000, 0)
    expect(rate.perSecond(10_999)).toBeGreaterThan(0)
    expect(rate.perSecond(11_000)).toBe(0)
  })

  it('the window is that of quota.window.num and quota.window.size.seconds', () => {
    const given = new Map([
      ['quota.window.num', '3'],
      ['quota.window.size.seconds', '2'],
    ])
    const window = rateWindow({ nodeId: 1, given, image: () => imageOf([]) }, '')
    const rate = new Rate('whole-window', window)
    rate.record(1000, 0)
    expect(rate.perSecond(0)).toBe(250)
    expect([rate.perSecond(5_999) > 0, rate.perSecond(6_000)]).toEqual([true, 0])
    expect(rateWindow({ nodeId: 1, given, image: () => imageOf([]) }, 'controller.')).toEqual({ samplesMax: 11, sampleMs: 1000 })
  })

  it('a client that waits as required stays near the quota: as in Kafka, whole samples expire, so it is at most twice', () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 5000 }), { minLength: 30, maxLength: 60 }), sizes => {
        const quota = 100
        const rate = new Rate()
        let nowMs = 0
        let total = 0
        for (const size of sizes) {
          rate.record(size, nowMs)
          total += size
          nowMs += rate.throttleMs(quota, nowMs)
        }
        // One window and one request may go ahead of it.
        expect(total).toBeLessThanOrEqual(2 * quota * (nowMs / 1000 + 11) + 5000)
      }),
    )
  })
})

const image = (quotas: readonly (readonly [entity: QuotaImage['entity'], key: string, value: number])[]) => {
  const map = new Map<string, QuotaImage>()
  for (const [entity, key, value] of quotas) map.set(quotaEntityKey(entity), { entity, values: new Map([[key, value]]) })
  return imageOf([], { quotas: map })
}
const user = (entityName: string | null) => ({ entityType: 'user', entityName })
const client = (entityName: string | null) => ({ entityType: 'client-id', entityName })

describe('QUO-02: the most specific quota applies', () => {
  const order: QuotaImage['entity'][] = [
    [user('u'), client('c')],
    [user('u'), client(null)],
    [user('u')],
    [user(null), client('c')],
    [user(null), client(null)],
    [user(null)],
    [client('c')],
    [client(null)],
  ]
  it.each(order.map((_, index) => [index]))('level %i takes precedence over all later ones', index => {
    const quotas = order.slice(index).map((entity, at) => [entity, 'producer_byte_rate', index + at + 1] as const)
    const found = new ClientQuotas(() => image(quotas)).windowBytes('producer_byte_rate', { user: 'u', clientId: 'c' })
    expect(found).toBe((index + 1) * 10)
  })

  it('other clients are not limited, and the two directions are separate', () => {
    const quotas = new ClientQuotas(() => image([[[user('u')], 'producer_byte_rate', 1]]))
    expect(quotas.windowBytes('producer_byte_rate', { user: 'other', clientId: 'c' })).toBe(Number.POSITIVE_INFINITY)
    expect(quotas.windowBytes('consumer_byte_rate', { user: 'u', clientId: 'c' })).toBe(Number.POSITIVE_INFINITY)
  })

  it('clients of one user share its rate; under a default each has its own', () => {
    const shared = new ClientQuotas(() => image([[[user('u')], 'producer_byte_rate', 10]]))
    expect(shared.record('producer_byte_rate', { user: 'u', clientId: 'a' }, 100, 0)).toBe(0)
    expect(shared.record('producer_byte_rate', { user: 'u', clientId: 'b' }, 100, 0)).toBeGreaterThan(0)
    const own = new ClientQuotas(() => image([[[client(null)], 'producer_byte_rate', 10]]))
    expect(own.record('producer_byte_rate', { user: 'u', clientId: 'a' }, 100, 0)).toBe(0)
    expect(own.record('producer_byte_rate', { user: 'u', clientId: 'b' }, 100, 0)).toBe(0)
  })
})

describe('QUO-04: throttling', () => {
  const time = createSimTime()
  const quotas = new ClientQuotas(() =>
    image([
      [[client('c')], 'producer_byte_rate', 10],
      [[client('d')], 'consumer_byte_rate', 10],
    ]),
  )
  const clock = simClock(time)
  const nowMs = () => clock.monotonicMs()
  const mutations = new ControllerMutations({ quotas, image: () => imageOf([]), partitionsDefault: 1, nowMs })
  const throttling = new Throttling({ quotas, mutations, clock, timers: simTimers(time, undefined) })
  const records = (sizeBytes: number) => ({ chunks: [new Uint8Array(sizeBytes)], sizeBytes })
  const context = (clientId: string, connectionId: number) =>
    ({ principal: 'User:ANONYMOUS', clientId, connectionId }) as RequestContext
  let maxBytes = 0
  const fetchRecords = ({ throttleFetch }: RequestContext): ResponseOf<typeof fetch> => ({
    ...fetch.response.zero,
    throttleTimeMs: throttleFetch?.(100) ?? 0,
  })
  const [produceHandler, fetchHandler] = throttling.handlers([
    handler(produce, () => produce.response.zero),
    handler(fetch, (request, caller) => {
      maxBytes = request.maxBytes
      return fetchRecords(caller)
    }),
  ])
  const produceBytes = async (sizeBytes: number, clientId = 'c', connectionId = 1) => {
    const topicData = [
      { name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitionData: [{ index: 0, records: records(sizeBytes) }] },
    ]
    const request = { ...produce.request.zero, acks: 1, topicData }
    return (await produceHandler?.handle(request, context(clientId, connectionId)))?.throttleTimeMs
  }

  it('a response above the quota contains the time to wait, and the connection is paused for so long', async () => {
    expect(await produceBytes(100)).toBe(0)
    expect(await produceBytes(100)).toBe(10_000)
    expect(await produceBytes(100_000, 'other', 2)).toBe(0)
    let handled = 0
    const dispatch: Dispatch = throttling.dispatch({ served: [], handle: () => void handled++ })
    const caller = (connectionId: number) => ({ connectionId, isClosed: () => false }) as Parameters<Dispatch['handle']>[1]
    void dispatch.handle(new Uint8Array(0), caller(1))
    void dispatch.handle(new Uint8Array(0), caller(2))
    await time.run(9_999)
    expect(handled).toBe(1)
    await time.run(2)
    expect(handled).toBe(2)
  })

  it('a fetch above the quota is throttled, and never requests more than could be sent', async () => {
    const ask = async (request: Partial<typeof fetch.request.zero> = {}) =>
      (await fetchHandler?.handle({ ...fetch.request.zero, maxBytes: 1_000_000, ...request }, context('d', 3))) as ResponseOf<
        typeof fetch
      >
    expect((await ask()).throttleTimeMs).toBe(0)
    expect(maxBytes).toBe(100)
    expect((await ask()).throttleTimeMs).toBeGreaterThan(0)
    const replica = await ask({ replicaState: { replicaId: 2, replicaEpoch: 1 } })
    expect([replica.throttleTimeMs, maxBytes]).toEqual([0, 1_000_000])
  })

  it('a fetch of a client that has used up its request time is throttled too, and does not count as bytes', async () => {
    let ms = 0
    const busy = { ...clock, monotonicMs: () => ms }
    const both = new ClientQuotas(() =>
      image([
        [[client('e')], 'request_percentage', 1],
        [[user('ANONYMOUS')], 'consumer_byte_rate', 1000],
      ]),
    )
    const [slow] = new Throttling({ quotas: both, mutations, clock: busy, timers: simTimers(time, undefined) }).handlers([
      handler(fetch, (_request, caller) => {
        ms += 500
        return fetchRecords(caller)
      }),
    ])
    const answer: ResponseOf<typeof fetch> = await slow?.handle({ ...fetch.request.zero, maxBytes: 1000 }, context('e', 4))
    expect(answer.throttleTimeMs).toBe(1000)
    expect(both.record('consumer_byte_rate', { user: 'ANONYMOUS', clientId: 'e' }, 10_000, ms)).toBe(0)
  })
})
