import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Envelope } from '../../../../src-main/contract/envelope.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'
import { formatField } from '../../../../src-main/contract/fields/record-field.ts'
import { type Decoding, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { createSchemaEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { SampleValues } from '../../../../src-main/records/produce/samples/sample-values.ts'
import { createSampleGenerator } from '../../../../src-main/records/produce/samples/schema-sample.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { createFieldReader } from '../../../../src-main/records/search/record-field.ts'
import { createViewCells } from '../../../../src-main/transfer/export/view-cells.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { searchBatch, withoutFieldSample } from './search-batch.ts'

type Pick = <T>(items: readonly T[]) => T
const names = ['a', 'total', 'note', 'length', 'nil', 'Paid']

function createAvroType(pick: Pick, depth: number, id: string): unknown {
  const inner = (suffix: string) => createAvroType(pick, depth + 1, id + suffix)
  const record = () => ({
    type: 'record',
    name: id,
    fields: names.filter(() => pick([true, true, false])).map(name => ({ name, type: inner(name) })),
  })
  const scalars: (() => unknown)[] = [
    ...['null', 'boolean', 'int', 'long', 'float', 'double', 'string', 'string', 'bytes'].map(name => () => name),
    () => ({ type: 'enum', name: id, symbols: ['NEW', 'PAID'] }),
    () => ({ type: 'fixed', name: id, size: 16, logicalType: pick(['uuid', 'other']) }),
    () => ({ type: 'long', logicalType: 'timestamp-millis' }),
    () => ({ type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }),
    () => ['null', pick(['string', 'double', 'R'])],
    () => [pick(['string', 'long', 'boolean']), 'null'],
    () => ['int', pick(['long', 'double', 'string'])],
  ]
  const containers = [
    record,
    () => ({ type: 'array', items: inner('i') }),
    () => ({ type: 'map', values: inner('v') }),
    () => [pick(['null', { type: 'map', values: 'int' }]), record()],
  ]
  return depth === 0 ? record() : pick(depth < 3 && pick([true, false]) ? containers : scalars)()
}

function createProto(pick: Pick): string {
  const known = ['Timestamp', 'Duration', 'Any', 'Struct', 'BoolValue', 'StringValue'].map(name => `google.protobuf.${name}`)
  const types = [
    ...'string string bytes bool int32 int64 sint32 uint64 fixed32 float double E E Inner Inner Inner R'.split(' '),
    ...known,
  ]
  const declare = (name: string, index: number) => {
    const type = pick(types)
    const field = (prefix: string) => `${prefix} ${name} = ${index * 4 + 1};`
    return pick([
      field(type),
      field(type),
      field(`optional ${type}`),
      field(`repeated ${type}`),
      field(`map<string, ${type}>`),
      `oneof o${index} { ${field(type)} int32 x${index} = ${index * 4 + 2}; }`,
    ])
  }
  const fields = (count: number) => names.slice(0, count).map(declare).join(' ')
  return `syntax = "proto3"; message R { ${fields(5)} } message Inner { ${fields(2)} } enum E { NEW = 0; PAID = 1; }`
}

const envelopes: readonly Envelope[] = [
  { framing: 'confluent', id: { kind: 'id', value: '7' } },
  { framing: 'confluent-header', id: { kind: 'id', value: '7' } },
  { framing: 'apicurio', id: { kind: 'global-id', value: '7', sizeBytes: 8 } },
  { framing: 'apicurio-headers', id: { kind: 'global-id', value: '7', sizeBytes: 8 } },
  { framing: 'glue', id: { kind: 'glue-version', value: '4f0f1b2c-9d3e-4a5b-8c7d-0123456789ab' } },
]

/** Most changes leave a value valid, and put escapes, odd numbers, unknown fields or repetitions into it. */
function damage(value: Uint8Array, random: () => number, pick: Pick): Uint8Array {
  const at = Math.floor(random() * value.length)
  return pick([
    () => value.subarray(0, at),
    () => value.with(at, pick([0, 1, 0x0a, 0x5c, 0x7f, 0xff])),
    () => value.with(at, Math.floor(random() * 256)),
    () => Buffer.concat([value, value.subarray(at)]),
    () => Buffer.concat([value, Buffer.from(pick(['f801e807', 'fa0102beef', '0805', '0a00']), 'hex')]),
  ])()
}

function createCase(seed: number) {
  let state = seed
  const random = () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32
  const pick: Pick = items => items[Math.floor(random() * items.length)]!
  const schema: RegisteredSchema = pick([true, false])
    ? { type: 'AVRO', schema: JSON.stringify(createAvroType(pick, 0, 'R')), references: [] }
    : { type: 'PROTOBUF', schema: createProto(pick), references: [] }
  const { encode, headers = [] } = createSchemaEncoder(pick(envelopes), schema, 'value')
  const generator = createSampleGenerator(schema)
  const healthy = Array.from({ length: 6 }, () =>
    encode(generator.generate(new SampleValues({ nowMs: 1.7e12, contentRandom: random, shapeRandom: random }))),
  )
  const values = [...healthy, ...[...healthy, ...healthy].map(value => damage(value, random, pick))]
  const records = values.map(value => ({ key: null, value, headers }))
  return { random, pick, records, ...openDecodings(schema) }
}

function openDecodings(schema: RegisteredSchema) {
  const schemas = { get: () => schema, load: () => Promise.resolve(), hasGlobalIds: true }
  const open = (isPlain: boolean) => newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas, glue: schemas, isPlain })
  return { fast: open(false), plain: open(true) }
}

type Case = ReturnType<typeof createCase>

function tryDecode(decoding: Decoding, record: Case['records'][number]): string {
  try {
    return decoding.compact('value', record.value, record)
  } catch (error) {
    return `${(error as Error).name}: ${(error as Error).message}`
  }
}

/** Takes its fields and words from what the records show, so that many queries match. */
function createTerms({ random, pick, records, plain }: Case) {
  const texts = records.map(record => tryDecode(plain, record)).filter(text => text.startsWith('{'))
  const paths = texts.flatMap(text => listFieldPaths(text)).map(({ steps }) => formatField({ root: 'value', steps }))
  const words = texts.flatMap(text => text.match(/[\w.:+-]{2,}/g) ?? []).map(word => word.replaceAll(/^[:-]+|:$/g, '') || 'null')
  const field = () => pick([...paths, 'value.a']) + pick(['', '', '', '', '.length', '[0]', '[*]', '.*', '.a'])
  const word = () =>
    pick([...words, 'null'])
      .slice(pick([0, 0, 1]))
      .slice(0, 2 + Math.floor(random() * 12))
      .replace(/^[:-]+|:.*/, '') || 'n'
  const term = () =>
    pick([word, word, () => `${field()}:${word()}`, () => `${field()}>5`, () => `${field()}:*`, () => `-${field()}:*`])()
  return { field, query: () => pick([term, term, () => `${term()} ${term()}`, () => `${term()} OR ${term()}`])() }
}

async function search(
  { records }: { records: Case['records'] },
  decoding: Decoding,
  text: string | undefined,
  field: string,
  { isScreened = false } = {},
) {
  const filter = new CountingFilter(text === undefined ? null : { kind: 'query', text }, decoding, ['value'])
  const read = createFieldReader(field, filter.reader)
  const cells = createViewCells(['value', field], decoding, 'UTC')
  const values: unknown[] = []
  const take = (record: LogRecord) => {
    if (text === undefined) values.push(cells.whole(0, record))
    try {
      values.push([record.offset, ...read(0, record)])
    } catch (error) {
      values.push((error as Error).message)
    }
  }
  const batch = records.map(({ value, headers }) => ({ value, headers: headers.map(it => ({ key: it.name, value: it.value })) }))
  const { scanned } = await searchBatch(batch, isScreened ? withoutFieldSample(filter) : filter, { sampledRecords: 0, take })
  return { values, scanned, gaps: filter.gaps(), missing: filter.fieldWatch.hints().map(hint => hint.field) }
}

describe('reading Avro and Protobuf without decoding them', () => {
  it('finds, prints, reads and reports the same as the plain decoders', async () => {
    let walked = 0
    const property = fc.asyncProperty(fc.noBias(fc.nat()), async seed => {
      const given = createCase(seed)
      const { records, fast, plain } = given
      await Promise.all([fast.prepare(records), plain.prepare(records)])
      for (const record of records) {
        expect(tryDecode(fast, record)).toBe(tryDecode(plain, record))
        expect(fast.preview('value', record.value, record)).toEqual(plain.preview('value', record.value, record))
        expect(fast.checkFormat('value', record.value, record)).toEqual(plain.checkFormat('value', record.value, record))
      }
      const { field, query } = createTerms(given)
      for (const [index, text] of [undefined, undefined, ...Array.from({ length: 6 }, query)].entries()) {
        const path = field()
        const isScreened = index > 2
        const found = await search(given, fast, text, path, { isScreened })
        const expected = await search(given, plain, text, path)
        const { missing } = isScreened ? found : expected
        expect(found, `${text} with ${path}`).toEqual({ ...expected, missing })
      }
      const { reader } = new CountingFilter(null, fast, [])
      if (reader.value.read(records[0] as never)) walked += 1
    })
    await fc.assert(property, { seed: 79, numRuns: bulk(30, 200), endOnFailure: true })
    expect(walked).toBeGreaterThan(2)
  })

  it('prints backslashes and negative numbers like the plain decoder, and finds a path that is added later', async () => {
    const schema: RegisteredSchema = {
      type: 'PROTOBUF',
      schema: 'syntax = "proto3"; message R { int32 a = 1; string s = 2; }',
      references: [],
    }
    // Some serializers write a negative int32 in five bytes.
    const record = { key: null, value: Buffer.from('00000000070008ffffffff0f1203615c62', 'hex'), headers: [] }
    const { fast } = openDecodings(schema)
    await fast.prepare([record])
    expect(tryDecode(fast, record)).toBe(String.raw`{"a":-1,"s":"a\\b"}`)
    const { reader } = new CountingFilter(null, fast, [])
    expect(createFieldReader('value.a', reader)(0, record as never)).toEqual([-1])
    expect(createFieldReader('value.s', reader)(0, record as never)).toEqual([String.raw`"a\\b"`])
  })

  const proto: RegisteredSchema = {
    type: 'PROTOBUF',
    schema: `syntax = "proto3";
      message R { int32 a = 1; oneof o { int32 b = 2; int32 c = 3; } Inner m = 4; double d = 5; }
      message Inner { int32 x = 1; int32 y = 2; }`,
    references: [],
  }
  const avro: RegisteredSchema = {
    type: 'AVRO',
    schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'd', type: 'double' }] }),
    references: [],
  }
  const avroArray: RegisteredSchema = {
    ...avro,
    schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type: { type: 'array', items: 'int' } }] }),
  }
  const avroText: RegisteredSchema = {
    ...avro,
    schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 's', type: ['string', 'null'] }] }),
  }

  it.each([
    ['a word that starts in an escape and ends with its string', avroText, '000a780a6f7465', 'note', 'tote'],
    ['a word that starts in a long escape', avroText, '000678017a', 'u0001z', 'u0002z'],
    // Taking the block's size for its item would also give a valid array.
    ['the items of a block with a negative count', avroArray, '010204020a00', 'a[*]:2', 'a[*]:1'],
    ['the last value of a singular field', proto, '08010802', 'a:2', 'a:1'],
    ['the last member of a oneof', proto, '10011802', 'c:2', 'b:1'],
    ['both parts of a message', proto, '2202080122021002', 'm.x:1 m.y:2', 'm.x:0'],
    ['NaN in Protobuf', proto, '29000000000000f87f', 'NaN', 'Infinity'],
    ['Infinity in Protobuf', proto, '29000000000000f0ff', 'Infinity', 'NaN'],
    ['NaN in Avro', avro, '000000000000f87f', 'NaN', 'Infinity'],
    ['Infinity in Avro', avro, '000000000000f07f', 'Infinity', 'NaN'],
  ])('finds %s', async (_what, schema, hex, matching, other) => {
    const envelope = schema === proto ? '000000000700' : '0000000007'
    const records = [{ key: null, value: Buffer.from(envelope + hex, 'hex'), headers: [] }]
    const { fast } = openDecodings(schema)
    await fast.prepare(records)
    expect((await search({ records }, fast, matching, 'value.d')).values).toHaveLength(1)
    expect((await search({ records }, fast, other, 'value.d')).values).toEqual([])
  })
})
