import avsc from 'avsc'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { parseField } from '../../../../src-main/contract/fields/record-field.ts'
import { idIn, versionKey } from '../../../../src-main/formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema, Schemas } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { mergeExplanations, withoutValues } from '../../../../src-main/shared/query/explanation.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { changes, createOrder, createVersion, type Has, type Pick } from './evolving-topics.ts'
import { searchBatch } from './search-batch.ts'

type Records = Parameters<typeof searchBatch>[0]
const firstId = 101
const firstBatchSize = 50

function createTopic({ hasLatest = true } = {}) {
  const registered: RegisteredSchema[] = []
  const findLatest = (key: string) => registered.findLast(it => versionKey(it.registeredAs?.subject ?? '', 'latest') === key)
  const schemas: Schemas = {
    load: async () => undefined,
    get: key => registered[(idIn(key) ?? 0) - firstId] ?? (hasLatest ? findLatest(key) : undefined) ?? 'missing',
  }
  const createDecoding = () => newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas })
  function register(type: RegisteredSchema['type'], schema: string, subject = 't-value') {
    const version = registered.filter(it => it.registeredAs?.subject === subject).length + 1
    const prefix = Buffer.of(0, 0, 0, 0, firstId + registered.length)
    registered.push({ type, schema, references: [], registeredAs: { subject, version } })
    return (payload: Uint8Array) => Buffer.concat([prefix, payload])
  }
  return {
    register,
    createDecoding,
    registerAvro(schema: object, subject?: string) {
      const frame = register('AVRO', JSON.stringify(schema), subject)
      const type = avsc.Type.forSchema(schema as avsc.Schema)
      return (value: object) => ({ value: frame(type.toBuffer(value)) })
    },
    async search(records: Records, text: string) {
      const filter = new CountingFilter({ kind: 'query', text }, createDecoding(), [])
      // Screens rule out records only after a first batch has settled the field names.
      const { offsets } = await searchBatch(records.slice(0, firstBatchSize), filter)
      if (records.length > firstBatchSize) {
        const rest = await searchBatch(records.slice(firstBatchSize), filter, { sampledRecords: 1 })
        offsets.push(...rest.offsets.map(it => it + firstBatchSize))
      }
      const { explanation } = filter.explain({ isDone: true, hasTimeRange: false })
      const messages = explanation.hints.map(it => it.message)
      return { offsets, scanned: records.length, explanation, messages, hint: explanation.hints.find(it => it.kind === 'schema') }
    },
  }
}

const operands = {
  total: ['0', '50'],
  level: ['0', '3'],
  currency: ['EUR', 'USD', '""'],
  coupon: ['SAVE', 'null'],
  customer: ['C-1', 'C-2'],
  'address.city': ['Lyon', 'Rome'],
  'address.country': ['DE', 'FR', '""'],
  'lines[*].unit': ['piece', 'kg', '""'],
  'lines[1].unit': ['piece', 'kg'],
  status: ['OTHER', 'DONE', 'PAID', 'NEW'],
  history: ['OTHER', 'DONE', 'PAID', 'NEW'],
  tags: ['red', 'blue'],
  'tags.length': ['0', '1'],
  'meta.rank': ['0', '3', '9'],
}

function createQuery(pick: Pick, spell: (field: string) => string, depth = 2): string {
  if (depth > 0 && pick([true, false])) {
    const [left, right] = [0, 1].map(() => createQuery(pick, spell, depth - 1))
    return pick([`${left} ${right}`, `${left} OR ${right}`, `-(${left} or ${right})`, `(${left}) AND NOT ${right}`])
  }
  const [field, values] = pick(Object.entries(operands))
  const [a, b] = [0, 1].map(() => pick(values))
  const ranges = values.includes('0') ? [`:${a}..60`, `<=${a}`, `:(${a} OR >${b})`] : [':/E/', ':*e*']
  const tests = [`:${a}`, `:${a}`, ` = ${a}`, `!=${a}`, `:${a},${b}`, `:(${a} OR ${b})`, ':*', ' IS NULL', ...ranges]
  return pick(['', '', '-']) + spell(field) + pick(tests)
}

it.for(['AVRO', 'PROTOBUF', 'JSON'] as const)(
  'a query on evolving %s finds what a consumer with the newest schema does, or its correction does',
  async format => {
    for (const numbers of fc.sample(fc.infiniteStream(fc.noBias(fc.nat())), bulk(1, 10))) {
      const pick: Pick = items => items[(numbers.next().value as number) % items.length] as never
      const topic = createTopic()
      const part = pick(['value', 'value', 'key'] as const)
      const writtenVersions = pick([[1, 2, 3], [1, 2, 3], [1, 3], [1, 2], [1], [3]])
      const records = pick([['Order'], ['Order', 'Refund']]).flatMap(name => {
        const arrivals = new Map(changes.map(change => [change, pick([1, 2, 3])]))
        const versions = [1, 2, 3].map(number => {
          const has: Has = change => (arrivals.get(change) as number) <= number
          const version = createVersion[format](has, name)
          return { number, has, version, frame: topic.register(format, version.schema, name) }
        })
        return versions
          .filter(it => writtenVersions.includes(it.number))
          .flatMap(({ has, version, frame }) =>
            Array.from({ length: bulk(4, 10) }, () => {
              const bytes = Buffer.from(version.write(createOrder(has, pick, format)))
              const read = JSON.stringify(versions[2]?.version.read(bytes, version.schema))
              return { written: { [part]: frame(bytes) }, read: { [part]: Buffer.from(read) } }
            }),
          )
      })
      const search = (form: 'written' | 'read', text: string) =>
        topic.search(
          records.map(it => it[form]),
          text,
        )
      const spell = (field: string) =>
        (part === 'key' ? 'key.' : '') +
        (format === 'JSON' ? field.replace('address', 'addr').replace('customer', 'cust') : field)
      // JSON of the newest version can still leave out a property with a default.
      const isHealthy = writtenVersions[0] === 3 && format !== 'JSON'
      for (let left = bulk(3, 10); left > 0; left -= 1) {
        const query = createQuery(pick, spell)
        const expected = await search('read', query)
        const typed = await search('written', query)
        const corrected = typed.hint?.fix?.corrected ?? query
        const { offsets, hint } = corrected === query ? typed : await search('written', corrected)
        expect({ offsets, hint: hint?.message }, `${query} → ${corrected}`).toEqual({ offsets: expected.offsets })
        expect(isHealthy ? typed.hint : undefined).toBeUndefined()
      }
    }
  },
)

const record = (name: string, ...fields: object[]) => ({
  type: 'record',
  name,
  fields: fields.map(it => ({ type: 'string', ...it })),
})
const currency = { name: 'currency', default: 'EUR' }

function createOrders(options?: { hasLatest: boolean }) {
  const topic = createTopic(options)
  const customer = { name: 'customer', aliases: ['cust'] }
  const since = { name: 'since', type: { type: 'int', logicalType: 'date' }, default: 0 }
  const order = { cust: 'C-4', customer: 'C-4', fax: '1', shop: 'a', currency: 'USD' }
  return {
    ...topic,
    first: topic.registerAvro(record('Order', { name: 'cust' }, { name: 'fax' }))(order),
    second: topic.registerAvro(record('Order', customer, { name: 'shop' }))(order),
    third: topic.registerAvro(record('Order', customer, { name: 'shop' }, currency, since))(order),
  }
}

describe('the hint about schema versions', () => {
  const { search, createDecoding, first, second, third } = createOrders()
  const old = '2 records have version 1 of Order (schema id 101), where'

  it.for([
    [
      'currency:EUR',
      `${old} currency is not defined. A consumer of version 3 reads a missing currency as EUR. Did you mean currency:EUR OR [schema.id]:101?`,
    ],
    ['-customer:C-4', `${old} customer is named cust. Did you mean -(customer:C-4 OR [schema.id]:101 cust:C-4)?`],
    [
      'cust:C-4',
      '1 record has version 3 of Order (schema id 103), where cust is named customer. Did you mean cust:C-4 OR [schema.id]:103 customer:C-4?',
    ],
    ['fax:1', `${old} fax still exists, unlike in version 3.`],
    ['fax:1 OR shop:a', `${old} fax still exists, unlike in version 3, and shop is not defined.`],
    ['shop:a', `${old} shop is not defined.`],
    ['since<2000-01-01', expect.stringContaining('reads a missing since as 1970-01-01.') as string],
    ['[schema.version]:1 currency:EUR', expect.stringContaining(old) as string],
    ['[schema.id]:103 currency:USDD', expect.stringContaining('Did you mean currency:USD?') as string],
    ['currency:USD'],
    ['currency:EUR OR [schema.id] IN (101, 102)'],
    ['currency:EUR OR [schema.version]<3'],
    ['customer:C-4 OR cust:C-4'],
    ['[schema.version]:3 customer:C-4'],
    ['[schema.version]:1 fax:1'],
  ])('for %s', async ([query = '', ...messages]) => {
    expect((await search([first, first, third], query)).messages).toEqual(messages)
  })

  it.for(['currency:EUR', 'partition:1 currency:EUR'])('counts rare old records that %s rules out', async query => {
    const count = bulk(1_000, 100_000)
    const records = Array.from({ length: count }, (_, index) => (index === 0 || index === count - 7 ? first : third))
    expect((await search(records.with(count - 3, second), query)).hint?.summary).toMatch(/^3 records have versions 1 and 2 /)
  })

  it('uses the newest version in the registry, or else the newest in the scan', async () => {
    expect((await search([first, first], 'currency:EUR')).messages).toEqual([expect.stringContaining(old)])
    expect((await search([first], 'currency:EUR OR [schema.id]:101')).messages).toEqual([])
    expect((await createOrders({ hasLatest: false }).search([first, first, third], 'currency:EUR')).hint?.summary).toContain(old)
  })

  it('selects consecutive ids as a range', async () => {
    const topic = createOrders()
    topic.registerAvro(record('Order', { name: 'unit', default: 'kg' }))
    const records = [topic.first, topic.second, topic.third]
    const corrected = 'unit:kg OR [schema.id]:101..103'
    expect((await topic.search(records, 'unit:kg')).hint?.fix?.corrected).toBe(corrected)
    expect(await topic.search(records, corrected)).toMatchObject({ offsets: [0, 1, 2], messages: [] })
  })

  it('is the same for a scan in parts', async () => {
    const parts = [[third], [second, first], [first], [third]]
    const results = await Promise.all(parts.map(records => search(records, 'currency:EUR')))
    const merged = results.reduce((earlier, later) => ({ ...later, ...mergeExplanations(earlier, later) }))
    expect(merged.explanation.hints).toEqual([(await search(parts.flat(), 'currency:EUR')).hint])
  })

  it('reveals no default under masking', async () => {
    const { explanation } = await search([first, third], 'currency:*')
    expect([explanation, withoutValues(explanation)].map(it => JSON.stringify(it).includes('EUR'))).toEqual([true, false])
  })

  it('covers the field of a statistic, whose records are read in place', async () => {
    const filter = new CountingFilter(null, createDecoding(), ['value'], [parseField('customer')])
    for (const records of [
      [first, third],
      [first, third],
    ])
      await searchBatch(records, filter, { sampledRecords: 0, take: () => undefined })
    const { hints } = filter.explain({ isDone: true, hasTimeRange: false }).explanation
    expect(hints).toMatchObject([{ message: `${old} customer is named cust.`, fix: null }])
  })
})

it('a JSON default gets a hint only once a record has left its property out', async () => {
  const { register, search } = createTopic()
  const frame = register('JSON', '{"properties":{"currency":{"default":"EUR"}}}')
  const complete = Array.from({ length: bulk(60, 3_000) }, () => ({ value: frame(Buffer.from('{"currency":"EUR"}')) }))
  expect((await search([...complete, { value: null }], 'currency:EUR')).messages).toEqual([])
  const { hint } = await search([...complete, { value: frame(Buffer.from('{}')) }], 'currency:EUR')
  expect(hint?.summary).toContain('currency can be left out')
})

it('a correction follows Protobuf names that were swapped, and leaves out the other messages of the file', async () => {
  const { register, search } = createTopic()
  const toSchema = (fields: string) => `syntax = "proto3"; message Order { ${fields} } message Refund { int32 a = 1; }`
  const frame = register('PROTOBUF', toSchema('int32 a = 1; int32 b = 2;'))
  register('PROTOBUF', toSchema('int32 b = 1; int32 a = 2;'))
  const records = ['0008071001', '0008011007', '02020807'].map(hex => ({ value: frame(Buffer.from(hex, 'hex')) }))
  const { hint } = await search(records, 'b:7')
  expect(await search(records, hint?.fix?.corrected ?? '')).toMatchObject({ offsets: [0], messages: [] })
})

const [card, cash] = ['Card', 'Cash'].map(name => record(name, { name: 'id' }))

it.for([
  ['paid.*:EUR', card, record('Card', { name: 'id' }, currency), { id: 'a' }],
  ['paid.id:a', ['null', card], ['null', card, cash], { Card: { id: 'a' } }],
] as const)('the correction of %s finds both versions', async ([query, before, after, paid]) => {
  const { registerAvro, search } = createTopic()
  const records = [
    registerAvro(record('Order', { name: 'paid', type: before }))({ paid: { id: 'a' } }),
    registerAvro(record('Order', { name: 'paid', type: after }))({ paid }),
  ]
  const { offsets, hint } = await search(records, query)
  expect(offsets).toHaveLength(1)
  expect(await search(records, hint?.fix?.corrected ?? query)).toMatchObject({ offsets: [0, 1], messages: [] })
})

describe('several event types', () => {
  const { registerAvro, search } = createTopic()
  const types = [record('shop.OrderCancelled', { name: 'id' }), record('shop.OrderPaid', { name: 'id' }, currency)]
  const records = types.map(type => registerAvro(type)({ id: 'a' }))

  it('are not taken for versions of each other, even in one subject', async () => {
    expect((await search(records, 'currency:EUR')).messages).toEqual([])
  })

  it('can be found through a word that names one', async () => {
    const { hints } = (await search(records, 'ordercancelled')).explanation
    expect(hints.map(it => it.fix?.corrected)).toEqual(['[schema.type]:OrderCancelled'])
    expect(await search(records, '[schema.type]:OrderCancelled')).toMatchObject({ offsets: [0], messages: [] })
  })

  it.for([
    ['eventType:OrderPaid', '[schema.type]:OrderPaid'],
    ['[Schema.Type]:OrderPaid', '[schema.type]:OrderPaid'],
    ['0000000000001234', '0x0000000000001234'],
  ])('get a correction for %s', async ([query = '', corrected]) => {
    expect((await search(records, query)).explanation.hints.map(it => it.fix?.corrected)).toEqual([corrected])
  })

  it('evolve separately as the branches of a union', async () => {
    const write = registerAvro([record('Paid', { name: 'id' }), record('Sent', { name: 'id' })], 'union')
    registerAvro([record('Paid', { name: 'id' }, currency), record('Sent', { name: 'id' })], 'union')
    const events = [write({ Sent: { id: 'abc' } }), write({ Paid: { id: 'abc' } })]
    const { hint } = await search(events, 'Paid.currency:EUR')
    expect(await search(events, hint?.fix?.corrected ?? '')).toMatchObject({ offsets: [1], messages: [] })
  })
})
