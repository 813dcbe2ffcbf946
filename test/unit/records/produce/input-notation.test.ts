import { expect, it } from 'vitest'
import { seededRandom } from '../../../../src-main/base/random.ts'
import { readAvro } from '../../../../src-main/formats/decoders/avro/avro.ts'
import { writeUnambiguousAvro } from '../../../../src-main/formats/decoders/avro/avro-notation.ts'
import { parseAvroType } from '../../../../src-main/formats/decoders/avro/avro-schema.ts'
import { writeAvro } from '../../../../src-main/formats/decoders/avro/avro-write.ts'
import { InputNotation } from '../../../../src-main/records/produce/input-notation.ts'
import { Rejection } from '../../../../src-main/records/produce/write-check/rejection.ts'
import type { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'

const decimal = { type: 'bytes', logicalType: 'decimal', precision: 18, scale: 2 }
const fields = [
  { name: 'note', type: ['null', 'string'] },
  { name: 'amount', type: decimal },
  { name: 'added', type: 'int', default: 0 },
]
const schema = { type: 'record', name: 'Payment', fields }
const type = parseAvroType(schema)

function createEncoder(schemas: readonly object[]) {
  const loaded = schemas.map(it => ({ schema: { type: 'AVRO', schema: JSON.stringify(it), references: [] } }))
  return { loadCurrent: () => Promise.resolve(loaded), loadCandidates: () => loaded }
}

const check = { encoders: { key: createEncoder([]), value: createEncoder([schema]) } } as unknown as WriteCheck

/** Returns the amounts that would be written. A pipe shows each line only when its turn has come. */
async function readAmounts(lines: readonly object[], input: 'file' | 'pipe', isAvroJson?: boolean): Promise<unknown[]> {
  const notation = await InputNotation.open(check, { isAvroJson })
  const records = lines.map(line => ({ key: null, value: Buffer.from(JSON.stringify(line)) }))
  async function* batches() {
    yield await Promise.resolve(records.map(record => ({ record, bytes: 0 })))
  }
  if (input === 'file') await notation.survey({ batches }, { signal: new AbortController().signal })
  return records.map((record, index) => {
    notation.observe(record)
    const converted = notation.convert(record, index + 1)
    if (converted instanceof Rejection) return converted.problem
    return (JSON.parse(readAvro(type, writeUnambiguousAvro(type, converted.value.toString()))) as { amount: number }).amount
  })
}

const tagged = (amount: unknown) => ({ note: { string: 'n' }, amount })
const untagged = (amount: unknown) => ({ note: null, amount })

function printCents(cents: number): string {
  const bytes = Buffer.alloc(2)
  bytes.writeInt16BE(cents)
  return bytes.toString('latin1', cents >= -128 && cents < 128 ? 1 : 0)
}

it('never reads a tagged amount as another one', async () => {
  const random = seededRandom(153)
  const pickDigit = () => 0x30 + Math.floor(random() * 10)
  // Half of the amounts have bytes that read as a number.
  const pickCents = () => (random() < 0.5 ? pickDigit() * 256 + pickDigit() : Math.floor(random() * 40_000) - 20_000)
  const outcomes = new Set<string>()
  for (let round = 0; round < 120; round += 1) {
    const cents = Array.from({ length: 1 + (round % 3) }, pickCents)
    const lines = cents.map(it => tagged(printCents(it)))
    const expected = cents.map(it => it / 100)
    const input = round % 2 === 0 ? 'file' : 'pipe'
    const result = await readAmounts(lines, input).catch((error: Error) => /ambiguous notation/.test(error.message))
    expect([expected, true]).toContainEqual(result)
    expect(await readAmounts(lines, input, true)).toEqual(expected)
    outcomes.add(typeof result)
  }
  expect(outcomes.size).toBe(2)
})

it.each([
  ['a later line with a control character', [untagged('12'), untagged('\u0007Ï')], [125.94, 19.99]],
  ['bytes beside a tag', [tagged('2È')], [130]],
  ['no evidence', [untagged('12'), untagged('12.50')], [12, 12.5]],
  ['tags beside numbers', [tagged(12), untagged('13')], [12, 13]],
])('decides a file by %s', async (_, lines, amounts) => {
  expect(await readAmounts(lines, 'file')).toEqual(amounts)
})

it.each([
  ['file', [tagged('12')], 'line 1 has an ambiguous notation: "12" is 125.94'],
  ['file', [tagged('1.234')], 'has more than 2 decimal places'],
  ['file', [untagged('12'), untagged('n/a')], 'line 1 has an ambiguous notation'],
  ['file', [untagged(5), untagged('\u0001')], 'line 2 is in Avro’s JSON encoding'],
  ['file', [untagged(5), tagged('12')], 'line 2 has an ambiguous notation'],
  ['pipe', [untagged('12'), untagged('\u0001')], 'line 2 is in Avro’s JSON encoding'],
  ['pipe', [untagged('\u0001'), untagged(5)], 'line 2 is plain JSON'],
] as const)('rejects a %s with %j', async (input, lines, message) => {
  await expect(readAmounts(lines, input)).rejects.toThrow(message)
})

it('follows the user’s choice, without which the encoder rejects an ambiguous text', async () => {
  expect(await readAmounts([tagged('12')], 'file', false)).toEqual([12])
  expect(await readAmounts([tagged('12'), tagged('€')], 'file', true)).toEqual([
    125.94,
    expect.stringContaining('field amount (bytes): "€" does not fit'),
  ])
  expect(() => writeUnambiguousAvro(type, JSON.stringify(tagged('12')))).toThrow('can be read in two ways')
})

const row = { type: 'record', name: 'db.Value', fields: [{ name: 'id', type: 'int' }] }

it.each(['db.Value', 'Value'])('reads the branch %s, and names a wrong value in it', name => {
  const union = parseAvroType(['null', row])
  expect([...writeAvro(union, `{"${name}":{"id":1}}`)]).toEqual([2, 2])
  expect(() => writeAvro(union, `{"${name}":{"id":"x"}}`)).toThrow('field id: "x" does not fit')
})

it('prefers a map to a short name, and rejects a name that two branches share', () => {
  const withMap = parseAvroType([row, { type: 'map', values: 'db.Value' }])
  expect(writeAvro(withMap, '{"Value":{"id":1}}')[0]).toBe(2)
  expect(() => writeAvro(parseAvroType([row, { ...row, name: 'other.Value' }]), '{"Value":{"id":1}}')).toThrow('fits none')
})
