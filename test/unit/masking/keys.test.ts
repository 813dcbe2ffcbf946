import { crc32 } from 'node:zlib'
import avro from 'avsc'
import { describe, expect, it } from 'vitest'
import { masking } from '../../../src-main/contract/masking.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import type { RecordParts } from '../../../src-main/masking/topic-parts.ts'
import { framed, javaHash, maskAll, maskerOf, recordOf, registryOf, secret, surveyOf, textOf, topicOf } from './masked.ts'
import { keyPartitioners } from '../../../broker-core/kafka/records/key-partitioners.ts'

const keyType = avro.Type.forSchema({ type: 'record', name: 'Key', fields: [{ name: 'id', type: 'long' }] })
const schemas = registryOf(['AVRO', JSON.stringify(keyType.schema())])
const ids = Array.from({ length: 24 }, (_, index) => (index % 2 === 1 ? index : 48_000 + index))

const customersIn = (records: readonly RecordParts[]) =>
  records.map(({ value }) => String(JSON.parse(textOf(value) ?? '').customer))

function int32(id: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(id)
  return bytes
}

type KeyKind = readonly [string, string, (id: number) => string | number, (customer: never) => string | Buffer]

const kinds: readonly KeyKind[] = [
  ['text', 'key', id => `C-${id}`, customer => customer],
  ['an email address', 'key', id => `info@shop${id}.example`, customer => customer],
  ['a name', 'key=name', id => `Ada L${id}`, customer => customer],
  ['a UUID', 'key', id => `3f2b8c1e-9d4a-4c7b-a1e2-${String(id).padStart(12, '0')}`, customer => customer],
  ['a long number', 'key', id => 40_518_200 + id, String],
  ['a name in another script', 'key', id => `山田${String.fromCodePoint(0x4e00 + (id % 5_000))}`, customer => customer],
  ['JSON', 'key.id', id => id, id => `{"id": ${id}}`],
  ['Avro', 'key.id', id => id, id => framed(1, keyType.toBuffer({ id }))],
  ['an int32, which may look like text', 'key', id => (id === 1 ? 0x41424344 : id), int32],
]

describe('masked keys', () => {
  it.each(kinds.flatMap(kind => [javaHash, crc32].map(hash => [kind[0], hash.name, kind, hash] as const)))(
    'as %s stay in their partition by %s, stay apart, and equal the value',
    (_name, _hash, [, rule, customerOf, keyOf], hash) => {
      const records = ids.map(customerOf).map(customer => recordOf(JSON.stringify({ customer }), keyOf(customer as never)))
      const topic = topicOf('t', 6, records, hash)
      const masker = maskerOf([rule, 'value.customer=phone'], [topic], schemas)
      const all = maskAll(masker, topic)
      expect(all.map(({ key }) => hash(key as Uint8Array) % 6)).toEqual(topic.sample.map(it => it.partition))
      expect(new Set(customersIn(all)).size).toBe(ids.length)
      expect(customersIn(all).filter((customer, at) => customer === customersIn(records)[at])).toEqual([])
      const keys = all.map(({ value }) => Buffer.from(keyOf(JSON.parse(textOf(value) ?? '').customer as never)))
      expect(all.map(({ key }) => Buffer.from(key as Uint8Array))).toEqual(keys)
      expect(masker.summarize().reports[0]?.warnings.join()).not.toContain('another partition')
    },
  )

  const value = (id: number) => `{"customer":${id}}`
  const keyed = (keyOf: (id: number) => string | Buffer) => ids.map(id => recordOf(value(id), keyOf(id)))

  it('stay in their partition by FNV-1a, and a resumed run keeps the choice of its first', () => {
    const { hash } = keyPartitioners.fnv1a
    const topic = topicOf(
      't',
      6,
      keyed(id => `C-${id}`),
      hash,
    )
    const rules = masking.parse({ rules: [{ field: 'key' }] })
    const masker = maskerOf(rules, [topic])
    expect(maskAll(masker, topic).map(({ key }) => hash(key as Uint8Array) % 6)).toEqual(topic.sample.map(it => it.partition))
    for (const partitioners of [masker.state().partitioners, undefined]) {
      const resumed = new Masker({
        masking: rules,
        secret,
        surveys: [surveyOf(topic, rules)],
        earlier: { ...masker.state(), partitioners },
      })
      expect(resumed.state().partitioners).toEqual(partitioners && [['t', 'fnv1a']])
    }
  })

  const orders = topicOf('orders', 4, keyed(String))
  const payments = topicOf(
    'payments',
    3,
    keyed(id => framed(1, keyType.toBuffer({ id }))),
    crc32,
  )
  const visits = topicOf(
    'visits',
    5,
    ids.map(id => recordOf(value(id))),
  )

  it('join across topics with other numbers of partitions, formats and hashes', () => {
    const masker = maskerOf(['key', 'value.customer'], [orders, payments, visits], schemas)
    const [inOrders = [], inPayments = [], inVisits = []] = [orders, payments, visits].map(topic => maskAll(masker, topic))
    expect(inOrders.map(({ key }) => textOf(key))).toEqual(customersIn(inVisits))
    expect(inPayments.map(({ key }) => String(keyType.fromBuffer(Buffer.from(key!).subarray(5)).id))).toEqual(
      customersIn(inVisits),
    )
    expect(inOrders.map(({ key }) => javaHash(key!) % 4)).toEqual(orders.sample.map(it => it.partition))
    expect(inPayments.map(({ key }) => crc32(key!) % 3)).toEqual(payments.sample.map(it => it.partition))
  })

  it('join across runs, if the rules give them the same domain', () => {
    const rules = masking.parse({
      rules: [
        { topic: 'orders', field: 'key', domain: 'customer' },
        { topic: 'visits', field: 'value.customer', domain: 'customer' },
      ],
    })
    const first = maskAll(maskerOf(rules, [orders]), orders)
    const surveys = {
      surveys: [surveyOf(visits, rules)],
      otherTopicSurveys: [
        surveyOf(
          topicOf(
            'orders',
            4,
            keyed(id => `${id + 500}`),
          ),
          rules,
        ),
      ],
    }
    const second = maskAll(new Masker({ masking: rules, secret, ...surveys }), visits)
    expect(customersIn(second)).toEqual(first.map(({ key }) => textOf(key)))
  })

  it('keep their joins if they have several fields, and say how many no longer hash to their partition', () => {
    const topic = topicOf(
      't',
      6,
      keyed(id => `{"shop":${id % 7},"id":${id}}`),
    )
    const masker = maskerOf(['key.id', 'value.customer'], [topic])
    const all = maskAll(masker, topic)
    const strays = all.filter(({ key }, at) => javaHash(key!) % 6 !== topic.sample[at]?.partition).length
    expect(all.map(({ key }) => String(JSON.parse(textOf(key) ?? '').id))).toEqual(customersIn(all))
    expect(masker.summarize().reports[0]?.warnings.join()).toContain(`${strays} masked keys of t would hash to another`)
  })
})
