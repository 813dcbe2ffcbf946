import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { decodersInMenu } from '../../../../src-main/contract/decoders.ts'
import { type Part, newDecoding, type SchemaSources } from '../../../../src-main/formats/decoders/decoding.ts'
import { writeEncodedText } from '../../../../src-main/formats/decoders/encoded-text.ts'
import { writeCbor, writeMessagePack } from '../../../../src-main/formats/decoders/typed-json-write.ts'
import { readSchemas } from '../../../../src-main/formats/decoders/schemas/local-schemas.ts'
import type { RegisteredSchema, Schemas } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { rowColumns, wholeFields } from '../../../../src-main/records/messages/row-columns.ts'
import { recordRow } from '../../../../src-main/records/messages/record-row.ts'
import { encodeTypedRecord } from '../../../../src-main/records/produce/encode-record.ts'
import { loadRequestEncoders } from '../../../../src-main/records/produce/part-encoders.ts'
import { LineBuffer } from '../../../../src-main/transfer/export/line-buffer.ts'
import { writeRecordLine } from '../../../../src-main/transfer/export/record-line.ts'
import type { DecoderChoice } from '../../../../src-renderer/common/decoders/decoder-choice.ts'
import { recordDraft } from '../../../../src-renderer/common/records/resend-draft.ts'
import { readCellText } from '../../../../src-renderer/features/messages/grid/columns/row-fields.ts'
import { sameKeyQuery, loadFullRows } from '../../../../src-renderer/features/messages/grid/full-rows.ts'
import { draftToFilter } from '../../../../src-renderer/common/query-box/query-draft.ts'
import { filter } from '../../../../src-main/contract/calls/search.ts'
import { recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'
import {
  emptyProduceForm,
  formFromRecord,
  applyDraft,
  recordInput,
} from '../../../../src-renderer/features/produce/produce-form.ts'
import { decoderOfFiles } from '../../../helpers/data/decoder-files.ts'
import { glueFramed } from '../../../helpers/fakes/fake-glue.ts'

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
const choices: readonly DecoderChoice[] = ['auto', ...decodersInMenu, 'skip-1>auto', 'base64>json']

/** The preview of a row ends before, within or after the id. */
const order = fc
  .tuple(fc.oneof(fc.nat(20), fc.integer({ min: 360, max: 400 })), fc.bigInt(2n ** 53n, 2n ** 63n - 1n))
  .map(([length, id]) => ({ id: String(id), json: `{"note":"${'x'.repeat(length)}","id":${id}}` }))

const writers = {
  json: (json: string) => utf8(`${json.replaceAll(':', ': ')}\n`),
  msgpack: writeMessagePack,
  cbor: writeCbor,
  'utf-16le': (json: string) => writeEncodedText('utf-16le', json),
  'base64>json': (json: string) => utf8(btoa(json)),
} as const

const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 20 }),
  fc.constantFrom(4, 8, 16).chain(length => fc.uint8Array({ minLength: length, maxLength: length })),
  fc.string({ unit: 'binary' }).map(utf8),
  fc.constantFrom('{"shop": 7, "id": 12}', '{"city":"K\\u00f6ln"}', '\uFEFF{"a":1.0}\r\n', ' <a/> ').map(utf8),
  fc.tuple(order, fc.constantFrom(...Object.values(writers))).map(([{ json }, write]) => Uint8Array.from(write(json))),
)
const part = fc.option(anyBytes, { nil: null })
const parts = fc.record({
  key: part,
  value: part,
  headers: fc.array(fc.record({ name: fc.string(), value: part }), { maxLength: 10 }),
})

/** A record as the main process shows it with this decoder. */
function shown(bytes: Pick<LogRecord, 'key' | 'value' | 'headers'>, choice: DecoderChoice, sources: SchemaSources = {}) {
  const record: LogRecord = { ...bytes, offset: 0, timestampMs: 0, timestampType: 'create', transaction: null, control: null }
  const decoding = newDecoding({ topic: 't', key: choice, value: choice, ...sources })
  const whole = (name: Part, some: Uint8Array | null) => (some === null ? null : decoding.whole(name, some, record))
  const headers = record.headers.map(({ name, value }) => ({ name, value: whole('header', value) }))
  const detail = { topic: 't', partition: 0, key: whole('key', record.key), value: whole('value', record.value), headers }
  return { record, decoding, detail }
}

/** Sends the record again, as it is or with a new value. */
function expectExactResend(
  bytes: Pick<LogRecord, 'key' | 'value' | 'headers'>,
  isEdited: boolean,
  choice: DecoderChoice,
  sources: SchemaSources = {},
): void {
  const draft = recordDraft(bytes, shown(bytes, choice, sources).detail, { key: choice, value: choice })
  for (const form of [formFromRecord(draft), applyDraft(emptyProduceForm, draft)]) {
    const value = isEdited ? ({ ...form.value, encoding: 'text', text: 'new', isNull: false } as const) : form.value
    const sent = encodeTypedRecord(recordInput({ ...form, value }))
    const expected = {
      key: bytes.key,
      value: isEdited ? utf8('new') : bytes.value,
      headers: bytes.headers.map(header => ({ key: header.name, value: header.value })),
    }
    // `toEqual` is slow on bytes.
    if (!isDeepStrictEqual(sent, expected)) expect(sent).toEqual(expected)
  }
}

const runs = { numRuns: 3 }

it.each(choices)('resends unedited parts byte for byte, with the decoder %s', choice => {
  fc.assert(
    fc.property(parts, fc.boolean(), (bytes, isEdited) => expectExactResend(bytes, isEdited, choice)),
    runs,
  )
})

const avro = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'
const proto = 'syntax = "proto3"; message Order { int64 id = 1; }'
const having = (type: RegisteredSchema['type'], schema: string): Schemas => {
  const registered = { type, schema, references: [], registeredAs: { subject: 't-value', version: 1 } }
  return { get: () => registered, load: () => Promise.resolve() }
}
const folderWith = (extension: string, text: string) => ({
  local: readSchemas(['key', 'value'].map(name => ({ path: `t-${name}.${extension}`, text }))),
})
/** Its `encode` is deliberately not the inverse of its `decode`. */
const lossy = () => {
  const { decoder } = decoderOfFiles({
    'lossy.mjs': `export const decode = ([id]) => (id % 2 ? String(id) : { id })
      export const encode = value => 'encoded ' + JSON.stringify(value)`,
  })
  return { custom: () => decoder }
}

// Values that can be read, but that an encoder would write differently: a padded varint, a repeated field, JSON with spaces.
const paddedAvro = (id: number) => Uint8Array.of(0x80 | (id * 2), 0)
const repeatedField = (id: number) => Uint8Array.of(0x08, 1, 0x08, id)
const spacedJson = (id: number) => utf8(`{ "id": ${id}.0 }`)
const withId = (...rest: readonly number[]) => Uint8Array.of(0, 0, 0, 0, 1, ...rest)

it.each<[string, DecoderChoice, () => SchemaSources, (id: number) => Uint8Array]>([
  ['Avro of a registry', 'auto', () => ({ schemas: having('AVRO', avro) }), id => withId(...paddedAvro(id))],
  ['Protobuf of a registry', 'auto', () => ({ schemas: having('PROTOBUF', proto) }), id => withId(0, ...repeatedField(id))],
  ['JSON of a registry', 'auto', () => ({ schemas: having('JSON', '{}') }), id => withId(...spacedJson(id))],
  ['Avro of AWS Glue', 'auto', () => ({ glue: having('AVRO', avro) }), id => glueFramed(5, paddedAvro(id))],
  ['JSON of AWS Glue', 'auto', () => ({ glue: having('JSON', '{}') }), id => glueFramed(0, spacedJson(id))],
  ['Avro of the folder', 'auto', () => folderWith('avsc', avro), paddedAvro],
  ['a chosen schema', 'schema:Order', () => ({ local: readSchemas([{ path: 'a.proto', text: proto }]) }), repeatedField],
  ['a custom decoder', 'custom:lossy', lossy, id => Uint8Array.of(id, 0xff)],
  ['a chain with a custom decoder', 'skip-1>custom:lossy', lossy, id => Uint8Array.of(0xff, id)],
])('resends unedited parts byte for byte, with %s', (_, choice, sourcesOf, write) => {
  const sources = sourcesOf()
  const property = fc.property(parts, fc.integer({ min: 10, max: 63 }), fc.boolean(), (others, id, isEdited) => {
    const readable = { ...others, key: write(id), value: write(id) }
    expect(shown(readable, choice, sources).detail.value?.text).toMatch(new RegExp(`^(\\{\\s+"id": )?${id}`))
    for (const bytes of [readable, others]) expectExactResend(bytes, isEdited, choice, sources)
  })
  fc.assert(property, runs)
})

it("passes an edited value to its custom decoder's `encode`, as the type that `decode` returned", async () => {
  const [sources, choice] = [lossy(), 'custom:lossy' as const]
  const bytes = { key: Uint8Array.of(1), value: Uint8Array.of(2), headers: [] }
  const form = formFromRecord(recordDraft(bytes, shown(bytes, choice, sources).detail, { key: choice, value: choice }))
  const edit = (field: typeof form.key) => ({ ...field, text: field.text.replace(/\d/, '7') })
  const input = { ...recordInput({ ...form, key: edit(form.key), value: edit(form.value) }), topic: 't' }
  const sent = encodeTypedRecord(input, await loadRequestEncoders(input, { ...sources, local: undefined, registry: null }))
  expect(sent).toMatchObject({ key: utf8('encoded "7"'), value: utf8('encoded {"id":7}') })
})

it.each(['auto', 'json'] as const)('does not offer a value of AWS Glue in a form that would lose its header (%s)', choice => {
  const bytes = { key: null, value: glueFramed(0, spacedJson(1)), headers: [] }
  expect(recordDraft(bytes, shown(bytes, choice).detail, { key: choice, value: choice }).value?.edited).toBeUndefined()
})

it.each(['json', 'msgpack', 'cbor', 'base64>json'] as const)(
  'keeps every digit in columns, copies and exports of %s',
  async choice => {
    const property = fc.asyncProperty(order, async ({ id, json }) => {
      const headers = Array.from({ length: 9 }, (_, at) => ({ name: `h${at}`, value: utf8(json) }))
      const { record, decoding, detail } = shown({ key: null, value: writers[choice](json), headers }, choice)
      const row = recordRow(0, record, decoding)
      expect(row.value?.truncated === true ? [id, '…'] : [id]).toContain(readCellText(row, 'id'))

      const reader = {
        detail: () => Promise.resolve(detail),
        text: () => Promise.reject(new Error('the detail has the whole text')),
      }
      const [copied = row] = await loadFullRows([row], reader)
      expect([copied.value?.text, readCellText(copied, 'id'), copied.headers[8]?.value?.text]).toEqual([json, id, json])

      for (const format of ['jsonl', 'csv'] as const) {
        const line = new LineBuffer(4_096)
        writeRecordLine(line, format, 0, { ...record, headers: [] }, decoding)
        expect(line.take().toString()).toContain(id)
      }
    })
    await fc.assert(property, { numRuns: 5 })
  },
)

const unread = () => Promise.reject(new Error('the detail has the whole text'))

it('copies the full value of a truncated cell', async () => {
  const note = `${'n'.repeat(250)}\n end`
  const parts = { key: null, value: utf8(JSON.stringify({ note })), headers: [{ name: 'h', value: utf8('h'.repeat(300)) }] }
  const { record, decoding, detail } = shown(parts, 'auto')
  const fields = ['note', 'header:h', 'missing']
  const row = recordRow(0, record, decoding, rowColumns({ fields, batchFacts: false }, decoding))
  expect([row.value?.truncated, row.fields[0]?.length]).toEqual([false, 200])
  const reader = { detail: () => Promise.resolve({ ...detail, fields: wholeFields(fields, decoding, record) }), text: unread }
  expect((await loadFullRows([row], reader))[0]?.fields).toEqual([note, 'h'.repeat(300), null])
})

it.each([
  ['a\nb', null],
  ['{"note":"a\\nb"}', 'a\nb'],
])('copies %j with its line break', async (value, note) => {
  const { record, decoding, detail } = shown({ key: null, value: utf8(value), headers: [] }, 'auto')
  const fields = ['note']
  const row = recordRow(0, record, decoding, rowColumns({ fields, batchFacts: false }, decoding))
  const reader = { detail: () => Promise.resolve({ ...detail, fields: wholeFields(fields, decoding, record) }), text: unread }
  expect(await loadFullRows([row], reader)).toMatchObject([{ value: { text: value }, fields: [note] }])
})

it('searches for the full text of a long key, and rejects one that exceeds the search limit', async () => {
  const filterFor = (key: string) => {
    const { record, decoding, detail } = shown({ key: utf8(key), value: null, headers: [] }, 'auto')
    return sameKeyQuery(recordRow(0, record, decoding), { detail: () => Promise.resolve(detail), text: unread })
  }
  for (const key of ['C-1', `${'k-'.repeat(300)}1`, `{"tenant":"${'t'.repeat(500)}","id":9007199254740993}`])
    expect((await filterFor(key)).text).toBe(`key:${key.startsWith('{') ? JSON.stringify(key) : key}`)
  await expect(filterFor('k-'.repeat(6_000))).rejects.toThrow('too long')
})

it('finds the same key through the search field, but not longer keys with that prefix', async () => {
  const keys = ['C-1', 'C-10', '{"shop": 7, "id": 1}', '{"shop": 7, "id": 10}']
  const all = keys.map(key => shown({ key: utf8(key), value: null, headers: [] }, 'auto'))
  for (const { record, decoding } of all) {
    const wanted = await sameKeyQuery(recordRow(0, record, decoding), { detail: unread, text: unread })
    const found = recordFilter(filter.parse(draftToFilter(wanted)), decoding)
    expect(all.map(it => it.record).filter(it => found?.matches(0, it))).toEqual([record])
  }
})
