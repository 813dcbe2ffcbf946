import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { recordRow } from '../../../../src-main/records/messages/record-row.ts'
import { rowColumns, wholeFields } from '../../../../src-main/records/messages/row-columns.ts'
import {
  takeFittingFields,
  createAutomaticField,
} from '../../../../src-renderer/features/messages/grid/columns/automatic-fields.ts'
import { emptyProfile, extendProfile } from '../../../../src-renderer/features/messages/grid/columns/column-profile.ts'
import { listValuePreview, listHeaderPreview } from '../../../../src-renderer/features/messages/grid/columns/field-previews.ts'
import { readCellText, readKeyText } from '../../../../src-renderer/features/messages/grid/columns/row-fields.ts'
import { firstVisibleIndex } from '../../../../src-renderer/features/messages/grid/highlight.tsx'
import { preview, row } from '../../../helpers/data/record-rows.ts'

const firstMs = Date.UTC(2026, 0, 1)
const decoding = newDecoding({ topic: 'events', key: 'auto', value: 'auto' })
const columns = rowColumns({ fields: [], batchFacts: false, outlines: true }, decoding)

interface Content {
  readonly key?: string
  readonly value: object
  readonly headers?: Record<string, string>
}

/** Builds the row as a worker does, so a long value has only a preview and an outline. */
const toRow = (offset: number, content: Content): RecordRow => recordRow(0, toRecord(offset, content), decoding, columns)

function toRecord(offset: number, { key, value, headers = {} }: Content) {
  return {
    offset,
    timestampMs: firstMs + offset * 60_000,
    timestampType: 'create',
    transaction: null,
    control: null,
    key: key === undefined ? null : Buffer.from(key),
    value: Buffer.from(JSON.stringify(value)),
    headers: Object.entries(headers).map(([name, text]) => ({ name, value: Buffer.from(text) })),
  } as const
}

const createRows = (create: (n: number) => Content, count = 12, from = 0) =>
  Array.from({ length: count }, (_, index) => toRow(from + index, create(from + index)))
const profile = (...lists: RecordRow[][]) => lists.reduce((earlier, rows) => extendProfile(earlier, rows), emptyProfile)
const listTitles = (...lists: RecordRow[][]) => profile(...lists).fields.flatMap(it => (it.redundancy === null ? [it.title] : []))

function describeValue(of: RecordRow, inColumns: string[] = [], { constants = {}, highlight = null as RegExp | null } = {}) {
  return listValuePreview(of, { inColumns, redundantFields: [], constants }, highlight)?.map(({ role, label, text, note }) =>
    role === 'operation' ? note : `${label} ${role === 'change' ? `${note} → ` : ''}${text}`,
  )
}

const hash = (n: number) => createHash('sha256').update(String(n)).digest('hex')
const toUuid = (n: number) => hash(n).replace(/(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
const toTime = (n: number) => new Date(firstMs + n * 60_000).toISOString()
const toOrder = (n: number) => ({
  orderId: `ORD-${n}`,
  currency: 'EUR',
  customer: { name: `customer ${n % 5}`, address: { city: `city ${n % 3}` } },
  status: n % 2 === 0 ? 'PLACED' : 'ON_HOLD',
  total: n + 0.5,
})
const toCloudEvent = (n: number, type = 'com.example.order.placed') => ({
  specversion: '1.0',
  id: toUuid(n),
  source: '/checkout',
  type,
  time: toTime(n),
  sequence: n,
  data: toOrder(n),
})
const withSchema = (payload: object) => ({ schema: { type: 'struct', name: 'x'.repeat(900) }, payload })
const orderTitles = ['city', 'customer.name', 'status', 'total']

describe('automatic columns', () => {
  it.each<[string, (n: number) => object]>([
    ['no envelope', toOrder],
    ['CloudEvents', toCloudEvent],
    ['Kafka Connect', n => withSchema(toOrder(n))],
    [
      'CloudEvents inside SNS',
      n => ({ Type: 'Notification', TopicArn: 'arn', seq: n, Message: JSON.stringify(toCloudEvent(n)) }),
    ],
    ['an unknown envelope', n => ({ version: 3, id: toUuid(n), etag: hash(n), at: toTime(n), body: toOrder(n) })],
    ['a batch of one', n => ({ Records: [toOrder(n)] })],
  ])('show the order in %s', (_, toValue) => {
    expect(listTitles(createRows(n => ({ key: `ORD-${n}`, value: toValue(n) }))).sort()).toEqual(orderTitles)
  })

  it('lead with the type of an event if it varies, in both modes of CloudEvents', () => {
    const toType = (n: number) => `com.example.commerce.order.${n % 2 === 0 ? 'placed' : 'cancelled'}`
    const structured = profile(createRows(n => ({ value: toCloudEvent(n, toType(n)) })))
    expect(structured.fields[0]).toMatchObject({ id: 'first type', sharedPrefix: 'com.example.' })
    const tracing = Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`x-trace-${index}`, 'on']))
    const binary = createRows(n => ({ value: toOrder(n), headers: { ...tracing, ce_id: String(n), ce_type: toType(n) } }))
    expect(profile(binary).fields[0]).toMatchObject({ id: 'auto header:ce_type', title: 'ce_type' })
  })

  it("lead with the first of MassTransit's types", () => {
    const toValue = (n: number) => ({
      messageId: toUuid(n),
      messageType: [`urn:message:T${n % 2}`, 'urn:message:Base'],
      message: { n },
    })
    expect(profile(createRows(n => ({ value: toValue(n) }))).fields.map(it => it.path)).toEqual(['messageType[0]', 'message.n'])
  })

  it('prefer a nested field that says what happened to plumbing at the top', () => {
    const toLog = (n: number) => ({
      xid: n,
      'smtp-id': `<${n}.queue.incoming@mail.example.com>`,
      bytes_read: n * 3,
      request: { remoteIP: `10.0.0.${n}`, method: n % 2 === 0 ? 'GET' : 'PUT', uri: `/cart/${n}`, host: `host-${n % 3}` },
      status: 200 + (n % 3),
    })
    expect(listTitles(createRows(n => ({ value: toLog(n) })))).toEqual(['method', 'uri', 'status', 'host'])
  })

  it('are never replaced in Live, where they wait for a field to vary', () => {
    const rows = createRows(n => ({ value: { v: 1, source: 'shop', status: `s${n}`, who: n < 3 ? 'a' : 'b' } }), 4)
    let live = emptyProfile
    const titles = rows.map((_, index) => {
      live = extendProfile(live, rows.slice(0, index + 1), 'live')
      return live.fields.map(it => it.title).join()
    })
    expect(titles).toEqual(['', 'status', 'status', 'status,who'])
  })

  it('put constants and opaque ids last', () => {
    const rows = createRows(n => ({ value: { id: toUuid(n), version: 1, level: n % 3, text: `line ${n}` } }))
    expect(listTitles(rows)).toEqual(['level', 'text', 'version', 'id'])
  })

  it('leave a sentence to a wider value column, unless the value is flat', () => {
    const toLog = (n: number) => ({ level: n % 2, message: `request ${n} has failed after three attempts` })
    const nested = profile(createRows(n => ({ value: { ...toLog(n), agent: { version: 7 } } })))
    expect([nested.fields.map(it => it.title), nested.needsWideValue]).toEqual([['level'], true])
    expect(listTitles(createRows(n => ({ value: toLog(n) })))).toEqual(['level', 'message'])
  })

  it('are only appended while the sample fills, and then stay as they are', () => {
    const toValue = (n: number) => ({
      early: { late: n < 100 ? 'same' : `${'long'.repeat(5)}${n}` },
      body: { a: n % 2, b: n < 3 ? 0 : n },
    })
    const rows = createRows(n => ({ value: toValue(n) }), 300)
    const growing = [1, 2, 10, 100].map(count => rows.slice(0, count))
    expect(growing.map((_, index) => listTitles(...growing.slice(0, index + 1)))).toEqual([
      [],
      ['body.a'],
      ['body.a', 'body.b'],
      ['body.a', 'body.b'],
    ])
    expect(profile(...growing, rows).fields).toEqual(profile(...growing).fields)
  })

  it('replace what the first record has suggested', () => {
    const rows = createRows(n => ({ value: { version: 1, body: { total: n } } }), 2)
    expect([listTitles(rows.slice(0, 1)), listTitles(rows.slice(0, 1), rows)]).toEqual([['version'], ['total']])
  })

  it('count a record once, however often it is loaded', () => {
    const load = () => createRows(() => ({ value: { id: 'A-1', body: { total: 1 } } }), 1)
    expect(listTitles(load(), load())).toEqual(['id'])
  })

  it('have none for text, or for the topics of a set', () => {
    expect(listTitles([row(0, 0, { value: preview('plain text') }), row(0, 1, { value: preview('[1,2]') })])).toEqual([])
    expect(listTitles(createRows(n => ({ value: toOrder(n) })).map(it => ({ ...it, topic: 'a' })))).toEqual([])
  })

  it('fit as many as leave room for the value', () => {
    const fields = [80, 200, 64].map(widthPx => ({ ...createAutomaticField('a', 'a'), widthPx }))
    expect([20, 150, 520].map(widthPx => takeFittingFields(fields, widthPx).length)).toEqual([0, 1, 3])
  })
})

describe('a change event', () => {
  const before = { id: 7, note: `${'x'.repeat(300)}a`, status: 'NEW', tags: ['a', 'b'], blob: 'large' }
  const after = { ...before, status: 'PAID' }
  const source = { table: 'orders', lsn: 5 }

  it.each<[string, object]>([
    ['Debezium', { before, after, source, op: 'u' }],
    ['Debezium with its schema', withSchema({ before, after, source, op: 'u' })],
    ['Debezium for MongoDB', { before: JSON.stringify(before), after: JSON.stringify(after), source, op: 'u' }],
    ['GoldenGate', { table: 'orders', op_type: 'U', op_ts: '', before, after }],
    ['Maxwell', { database: 'shop', table: 'orders', type: 'update', ts: 1, data: after, old: { status: 'NEW' } }],
    ['Canal', { data: [after], database: 'shop', old: [{ status: 'NEW' }], table: 'orders', ts: 1, type: 'UPDATE' }],
    ['MongoDB', { operationType: 'update', ns: {}, fullDocument: after, fullDocumentBeforeChange: before }],
  ])('of %s starts with its operation and its changes', (_, value) => {
    const [operation, ...fields] = describeValue(toRow(0, { value })) ?? []
    expect([operation, fields[0], fields.filter(it => it?.includes('→')).length]).toEqual(['update', 'status NEW → PAID', 1])
    expect(fields).toContain('id 7')
  })

  it.each<[string, object | null, object, string[]]>([
    ['beyond the shown text', before, { ...before, note: `${'x'.repeat(300)}b` }, ['note']],
    ['in the length of a list', before, { ...before, tags: ['a'] }, ['tags']],
    ['to null', before, { ...before, status: null }, ['status']],
    ['of the type', before, { ...before, id: '7' }, ['id']],
    ['in a column that was not sent', before, { ...before, blob: '__debezium_unavailable_value' }, []],
    ['without the earlier row', null, after, []],
  ])('finds a change %s only if it is one', (_, earlier, later, names) => {
    const fields = describeValue(toRow(0, { value: { before: earlier, after: later, source, op: 'u' } })) ?? []
    expect(fields.flatMap(it => (it?.includes('→') ? [it.split(' ')[0]] : []))).toEqual(names)
  })

  it('shows the deleted row, and a change even if its field has a column', () => {
    expect(describeValue(toRow(0, { value: { before: { id: 7 }, after: null, op: 'd' } }))?.slice(0, 2)).toEqual([
      'delete',
      'id 7',
    ])
    const update = toRow(0, { value: { before, after, op: 'u' } })
    expect(describeValue(update, ['op', 'after.status'])?.[0]).toBe('status NEW → PAID')
  })

  it('keeps its operation in a column, and its key without the schema', () => {
    const toKey = (n: number) => JSON.stringify({ schema: { type: 'struct' }, payload: { id: n } })
    const rows = createRows(n => ({
      key: toKey(n),
      value: withSchema({ before: null, after: { id: n, total: n * 2 + 1 }, op: 'c' }),
    }))
    expect([listTitles(rows), readKeyText(rows[3]!), readCellText(rows[3]!, 'payload.op')]).toEqual([
      ['op', 'total'],
      '{"id":3}',
      'c',
    ])
  })
})

describe('a preview', () => {
  const toContent = (n: number) => ({
    key: `ORD-${n}`,
    value: toCloudEvent(n),
    headers: { traceparent: `00-${hash(n).slice(0, 32)}-01`, service: 'checkout', attempt: String(n % 2) },
  })
  const rows = createRows(toContent)
  const { constants } = profile(rows)
  const order = rows[1]!

  it('leaves out what has a column, and puts constants, the key and metadata last', () => {
    expect(describeValue(order, ['data.status', 'data.customer'], { constants })?.slice(0, 6)).toEqual([
      'total 1.5',
      'source /checkout',
      'type com.example.order.placed',
      'currency EUR',
      'orderId ORD-1',
      'specversion 1.0',
    ])
    const options = { inColumns: [], redundantFields: [], constants }
    expect(listHeaderPreview(order, options, null).map(it => it.name)).toEqual(['attempt', 'service', 'traceparent'])
  })

  it('cuts the names of headers where they are alike', () => {
    const headers = { 'kafka_dlt-exception-fqcn': 'a', 'kafka_dlt-exception-message': 'b', ce_a: 'c', ce_b: 'd' }
    const names = listHeaderPreview(toRow(0, { value: {}, headers }), { inColumns: [], redundantFields: [], constants }, null)
    expect(names.map(it => it.name)).toEqual(['…fqcn', '…message', 'ce_a', 'ce_b'])
  })

  it('leads with an exception to a constant', () => {
    const unusual = toRow(1, { value: { ...toCloudEvent(1), data: { ...toOrder(1), orderId: null, currency: 'CHF' } } })
    expect(describeValue(unusual, [], { constants })?.[0]).toBe('currency CHF')
  })

  it('leads with the match of a search, and gives way to the raw text if no field shows that', () => {
    expect(describeValue(order, [], { highlight: /city 1/g })?.[0]).toBe('city city 1')
    expect(describeValue(order, [], { highlight: /"specversion":/g })).toBeUndefined()
  })

  it('shows a list of scalars as one field', () => {
    expect(describeValue(toRow(0, { value: { tags: ['a', 'b'], one: ['c'] } }))).toEqual(['one c', 'tags ["a","b"]'])
  })

  it('leads with the readings of a rare kind of record, however large they are', () => {
    const metrics = createRows(n => ({
      value: n % 4 === 0 ? { guest: 0, ts: 1_767_261_600 + n, free: 1_767_261_600 + n } : { load: n },
    }))
    expect(describeValue(metrics[0]!, [], profile(metrics))).toEqual(['free 1767261600', 'ts 1767261600', 'guest 0'])
  })

  it('puts a repeated text last', () => {
    const value = { alert: 'DiskFull', labels: { alert: 'DiskFull', node: 'db-1' } }
    expect(describeValue(toRow(0, { value }), ['alert'])).toEqual(['node db-1', 'labels.alert DiskFull'])
  })

  it("names the attributes of OpenTelemetry, and wal2json's columns", () => {
    const change = { action: 'U', table: 'orders', columns: [{ name: 'id', type: 'integer', value: 7 }] }
    expect(describeValue(toRow(0, { value: change }))).toEqual(['update', 'table orders', 'id 7'])
    const value = { resource: { attributes: [{ key: 'service.name', value: { stringValue: 'cart' } }] } }
    expect(describeValue(toRow(0, { value }))).toEqual(['service.name cart'])
  })
})

it.each([
  ['{"n":1541815603606036481}', false, '1541815603606036481'],
  ['{"a":{"n":1},"n":0.00000034}', false, '0.00000034'],
  ['{"a":"\\",}","n":10.50,"b":"cut', true, '10.50'],
  ['{"n":"K\\u00f6ln"}', false, 'Köln'],
  ['{"n":"a\\nb"}', false, 'a\nb'],
  [`{"n":"${'a'.repeat(300)}"}`, false, 'a'.repeat(300)],
  ['{"a":1,"n":123', true, '…'],
  ['{"a":1,"n":"12,3', true, '12,3…'],
  ['{"n":[1, 2]}', false, '[1,2]'],
  ['{"n":[1, 2', true, '…'],
  ['{"n":null}', false, 'null'],
  ['{"n":1,oops}', false, null],
])('shows the field of %s as it is written, or not at all', (text, truncated, shown) => {
  expect(readCellText(row(0, 0, { value: { ...preview(text), truncated } }), 'n')).toBe(shown)
})

it('gives an automatic column a path at which an export finds the same text, whatever the names', () => {
  const name = fc.constantFrom('a', '', '$', '*', 'a.b', 'header:x', 'key:x', '[topic]', '__proto__', 'say "hi"', 'größe', '0')
  const wrap = fc.array(name, { minLength: 1, maxLength: 3 })
  fc.assert(
    fc.property(wrap, fc.boolean(), (names, isLong) => {
      const toValue = (n: number) => ({
        ...(isLong && { padding: 'x'.repeat(500) }),
        ...names.reduceRight<object>((inner, step, index) => ({ [step]: index === names.length - 1 ? `v${n}` : inner }), {}),
      })
      const rows = createRows(n => ({ value: toValue(n) }), 3)
      const { path } = profile(rows).fields[0] ?? expect.unreachable()
      expect([readCellText(rows[1]!, path), ...wholeFields([path], decoding, toRecord(1, { value: toValue(1) }))]).toEqual([
        'v1',
        'v1',
      ])
    }),
  )
})

it('tells a field that a long value lacks from one that its outline has left out', () => {
  const wide = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`field${index}`, index]))
  const cells = [withSchema({ a: 1 }), withSchema(wide)].map(value => readCellText(toRow(0, { value }), 'payload.field99'))
  expect(cells).toEqual([null, '…'])
})

it('starts a cell shortly before a match that is far into the text', () => {
  const text = `${'x'.repeat(100)}Headphones`
  expect(text.slice(firstVisibleIndex(text, /head/i))).toBe('xxxxxxxxxxxxHeadphones')
  expect(firstVisibleIndex('Headphones', /head/i)).toBe(0)
  expect(firstVisibleIndex(text, /none/)).toBe(0)
  expect(firstVisibleIndex(text, null)).toBe(0)
})
