import { afterEach, expect, it, vi } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { createSchemaEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { searchBatch } from './search-batch.ts'

const fields = [
  { name: 'total', type: 'int' },
  { name: 'status', type: { type: 'enum', name: 'Status', symbols: ['NEW', 'PAID'] } },
  { name: 'lines', type: { type: 'array', items: 'string' } },
]
const schema: RegisteredSchema = { type: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'R', fields }), references: [] }
const encoders = {
  Avro: createSchemaEncoder({ framing: 'confluent', id: { kind: 'id', value: '7' } }, schema, 'value').encode,
  JSON: (json: string) => Buffer.from(json),
}
type Format = keyof typeof encoders
const formats = ['Avro', 'JSON'] as const
const padding = Array.from({ length: 3_000 }, () => '"Lorem ipsum '.repeat(8))

/** `lastLine` is the content of a JSON string, so it may have escapes. */
const createOrder = (total: number, lastLine = '', status = 'NEW'): string =>
  JSON.stringify({ total, status, lines: [...padding, '$'] }).replace('$', lastLine)

async function findOffsets(format: Format, text: string, orders: readonly string[]): Promise<number[]> {
  const schemas = { get: () => schema, load: () => Promise.resolve(), hasGlobalIds: true }
  const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas })
  const records = orders.map(order => ({ key: null, value: encoders[format](order), headers: [] }))
  await decoding.prepare(records)
  const offsets: number[] = []
  const filter = new CountingFilter({ kind: 'query', text }, decoding, [])
  await searchBatch(records, filter, { take: record => void offsets.push(record.offset) })
  return offsets
}

afterEach(() => void vi.restoreAllMocks())

it.each(formats)('tests a condition on large %s values without folding their text', async format => {
  const orders = [createOrder(1), createOrder(6_000, '', 'PAID'), createOrder(2)]
  const { toLowerCase } = String.prototype
  let foldedValueCount = 0
  vi.spyOn(String.prototype, 'toLowerCase').mockImplementation(function (this: string) {
    if (this.length > 100_000) foldedValueCount += 1
    return toLowerCase.call(this)
  })
  expect(await findOffsets(format, 'total>5000', orders)).toEqual([1])
  expect(await findOffsets(format, '-total>5000', orders)).toEqual([0, 2])
  expect(await findOffsets(format, 'status:PAID', orders)).toEqual([1])
  expect(foldedValueCount).toBe(0)
})

it.each(formats)('still finds a condition or a word in the text of large %s values', async format => {
  const lastLines = ['', 'TOTAL>5000', String.raw`total\u003e5000`, 'total>500', 'Straße:7']
  const orders = [...lastLines.map(line => createOrder(1, line)), createOrder(1, '', 'PAID')]
  expect(await findOffsets(format, 'total>5000', orders)).toEqual([1, 2])
  expect(await findOffsets(format, '-total>5000', orders)).toEqual([0, 3, 4, 5])
  expect(await findOffsets(format, 'strasse:7', orders)).toEqual([4])
  expect(await findOffsets(format, 'paid', orders)).toEqual([5])
})

it('reports a large value that the chosen decoder rejects, instead of matching a negated word', async () => {
  const decoding = newDecoding({ topic: 't', key: 'auto', value: 'json' })
  const filter = new CountingFilter({ kind: 'query', text: '-absent' }, decoding, [])
  const take = vi.fn<() => void>()
  await searchBatch([{ value: Buffer.from(createOrder(1).slice(0, -1)) }], filter, { take })
  expect(take).not.toHaveBeenCalled()
  expect(filter.gaps()).toHaveLength(1)
})
