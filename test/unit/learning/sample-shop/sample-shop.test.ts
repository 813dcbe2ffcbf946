import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { serializePayment, shopEvents } from '../../../../src-main/learning/sample-shop/shop-records.ts'
import {
  createRateLimiter,
  nextFreeMs,
  waitMaxMs,
  isSecondAway,
} from '../../../../src-main/learning/sample-shop/shop-consumers.ts'
import { seededRandom } from '../../../../src-main/base/random.ts'
import { shopTopicNames, topicsOfGroups } from '../../../../src-main/learning/sample-shop/shop-topics.ts'
import { lateMs } from '../../../../src-main/diagnosis/cluster/verdicts.ts'

describe('the sample shop', () => {
  it('creates the same shop from the same seed, with a record for every topic, readable without settings', () => {
    const make = () => {
      const fraction = seededRandom(7)
      return Array.from({ length: 30 }, (_, number) => shopEvents(number, 1_700_000_000_000 + number, fraction))
    }
    const events = make()
    expect(events).toEqual(make())
    const records = events.flatMap(it => it.records)
    expect(new Set([...records.map(record => record.topic), 'payments'])).toEqual(new Set(shopTopicNames))
    const decoders = new Map(
      records.map(record => {
        const decoding = newDecoding({ topic: record.topic, key: 'auto', value: 'auto' })
        return [record.topic, record.value === null ? 'tombstone' : decoding.preview('value', record.value).decoder]
      }),
    )
    expect(Object.fromEntries(decoders)).toMatchObject({
      orders: 'json',
      'page-views': 'msgpack',
      'shop-log': 'text',
      shipments: 'json',
    })
  })

  it('takes a shipped order through six topics in sequence, even if its clicks are dropped', () => {
    const { records, payment } = shopEvents(3, 1_700_000_000_000, seededRandom(1))
    const steps = [
      ...records.filter(it => !it.isClick),
      { topic: 'payments', value: serializePayment(payment), timestamp: payment.atMs },
    ]
      .filter(({ value }) => Buffer.from(value ?? []).includes('A-1003'))
      .sort((a, b) => Number(a.timestamp) - Number(b.timestamp))
    expect(steps.map(it => it.topic)).toEqual(['orders', 'shop-log', 'payments', 'shipments', 'shop-emails', 'page-views'])
  })

  it('has a consumer for every topic', () => {
    expect(new Set(Object.values(topicsOfGroups).flat())).toEqual(new Set(shopTopicNames))
  })

  it('writes payments as Avro with their schema', () => {
    const { payment } = shopEvents(1, 1_700_000_000_000, seededRandom(1))
    const decoding = newDecoding({ topic: 'payments', key: 'auto', value: 'auto' })
    const value = serializePayment(payment)
    expect(decoding.preview('value', value).decoder).toBe('avro')
    expect(JSON.parse(decoding.compact('value', value))).toEqual({
      order: payment.order,
      amountCents: payment.amountCents,
      method: payment.method,
      at: '2023-11-14T22:13:20.014Z',
    })
  })

  it('consumes at its rate, saves up no capacity, and never waits long enough to delay a rebalance', () => {
    const at = (freeAtMs: number, atMs: number, records: number, perSecond: number) =>
      nextFreeMs(freeAtMs, atMs, { records, perSecond })
    expect(at(0, 1_000, 7, 7)).toBe(2_000)
    expect(at(1_500, 1_000, 7, 14)).toBe(2_000)
    expect(at(0, 1_000, 7, Number.POSITIVE_INFINITY)).toBe(1_000)
    expect([at(0, 1_000, 7_000, 7), at(0, 1_000, 1, 0)]).toEqual([1_000 + waitMaxMs, 1_000 + waitMaxMs])
  })

  it('does not delay a member that is leaving', async () => {
    const pace = createRateLimiter(() => 1)
    const waiting = pace.take(1_000)
    pace.end()
    await waiting
    await pace.take(1_000)
  })

  it('keeps up at first, and then loses a member too briefly and too rarely to count as a problem', () => {
    const seconds = Array.from({ length: 3_600 }, (_, second) => second)
    const changes = seconds.filter(second => isSecondAway(second * 1_000) !== isSecondAway((second - 1) * 1_000))
    const [leaves = 0, returns = 0, leavesAgain = 0] = changes
    expect(leaves).toBeGreaterThan(60)
    // Catching up takes a third of the time that the member was away.
    expect((returns - leaves) * 1_334).toBeLessThan(lateMs)
    expect(leavesAgain - returns).toBeGreaterThan(300)
  })
})
