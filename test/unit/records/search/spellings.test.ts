import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { RecordToWrite } from '../../../../broker-core/kafka/records/batch-writer.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { type ChosenDecoder, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { needleSearch } from '../../../../src-main/records/search/screens/needle-search.ts'
import { asciiFolds, foldCase, foldPattern } from '../../../../src-main/shared/text/fold-case.ts'
import { createRowTest } from '../../../../src-main/shared/text/text-search.ts'
import { searchBatch, withoutFieldSample } from './search-batch.ts'
import { sampleCases } from '../../../helpers/project/bulk.ts'

const hex = (digits: string) => Buffer.from(digits, 'hex')
const avro = (type: unknown): RegisteredSchema => ({
  type: 'AVRO',
  schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'f', type }] }),
  references: [],
})
const protobuf: RegisteredSchema = { type: 'PROTOBUF', schema: 'syntax = "proto3"; message R { bytes f = 1; }', references: [] }

function openDecoding(source?: RegisteredSchema | ChosenDecoder) {
  const schemas = typeof source === 'object' ? { get: () => source, load: () => Promise.resolve() } : undefined
  return newDecoding({ topic: 't', key: 'auto', value: typeof source === 'string' ? source : 'auto', schemas })
}

/** No record is sampled, so a match must pass the screens. */
async function find(text: string, records: readonly Partial<RecordToWrite>[], decoding = openDecoding()) {
  await decoding.prepare(records.map(({ key = null, value = null }) => ({ key, value, headers: [] })))
  const filter = new CountingFilter({ kind: 'query', text }, decoding, [])
  return (await searchBatch(records, withoutFieldSample(filter), { sampledRecords: 0 })).offsets
}

describe('bytes in hex', () => {
  const id = 'fbff2f3577b34da6a3ce929d0e0e4736'
  // Its Base64 starts with the same five characters.
  const otherId = 'fbff2f3477b34da6a3ce929d0e0e4736'
  const spellings = [id, id.toUpperCase(), `0x${id}`, 'fbff2f35-77b3-4da6-a3ce-929d0e0e4736']
  const after = (prefix: string) => (digits: string) => ({ value: hex(prefix + digits) })
  const json = (digits: string) => JSON.stringify({ f: hex(digits).toString('base64') })
  const formats: [string, string, (digits: string) => Partial<RecordToWrite>, (RegisteredSchema | ChosenDecoder)?][] = [
    ['Protobuf', 'f', after('0000000001000a10'), protobuf],
    ['Avro bytes', 'f', after('000000000120'), avro('bytes')],
    ['Avro fixed', 'f', after('0000000001'), avro({ type: 'fixed', name: 'F', size: 16 })],
    ['an Avro UUID', 'f', after('0000000001'), avro({ type: 'fixed', name: 'F', size: 16, logicalType: 'uuid' })],
    ['MessagePack', 'f', after('81a166c410')],
    ['compressed CBOR', 'f', digits => ({ value: gzipSync(hex(`a1616650${digits}`)) }), 'gunzip>cbor'],
    ['BSON', 'f', digits => ({ value: hex(`1d0000000566001000000000${digits}00`) })],
    ['JSON', 'f', digits => ({ value: Buffer.from(json(digits)) })],
    ['JSON with escapes', 'f', digits => ({ value: Buffer.from(json(digits).replace('/', '\\/')) })],
    ['a header', 'header.h', digits => ({ headers: [{ key: 'h', value: hex(digits) }] })],
    ['a key', 'key', digits => ({ key: hex(digits) })],
    ['a raw value', 'value', after(''), 'hex'],
  ]

  it.each(sampleCases(formats, 3))('are found in %s', async (...[, field, encode, source]) => {
    const records = [otherId, id].map(encode)
    const decoding = openDecoding(source)
    const operands = [...spellings, `00f067aa0ba902b7,${id}`, 'fbff2f35*', `*${id}*`]
    for (const query of [...spellings, ...operands.map(it => `${field}:${it}`), `${field}=${id.toUpperCase()}`])
      expect(await find(query, records, decoding), query).toEqual([1])
    for (const query of [`-${id}`, `${field}!=${id}`]) expect(await find(query, records, decoding), query).toEqual([0])

    const preview = (bytes?: Uint8Array | null) => (bytes ? decoding.preview('value', bytes) : null)
    const rows = records.map(
      ({ key, value, headers = [] }): Partial<RecordRow> => ({
        key: preview(key),
        value: preview(value),
        headers: headers.map(it => ({ name: it.key, value: preview(it.value) })),
        control: null,
      }),
    )
    expect((rows as RecordRow[]).map(createRowTest({ text: id }))).toEqual([false, true])
  })

  it.each(['', '=='])('are found in URL-safe Base64 with the padding %j', async padding => {
    const records = [otherId, id].map(digits => ({
      value: Buffer.from(`{"f":"${hex(digits).toString('base64url')}${padding}"}`),
    }))
    for (const query of [id, `f:${id}`]) expect(await find(query, records), query).toEqual([1])
  })

  it('are found inside of other bytes, and where they are shown as a number', async () => {
    const records = [`0000${id}01`, '00f067aa0ba902b7'].map(digits => ({ headers: [{ key: 'h', value: hex(digits) }] }))
    expect(await find(id, records)).toEqual([0])
    expect(await find(`header.h:${id}`, records)).toEqual([])
    expect(await find('00f067aa0ba902b7 header.h:00f067aa0ba902b7', records)).toEqual([1])
    expect(await find(id, [{ value: gzipSync(hex(`00${id}`)) }], openDecoding('gunzip>hex'))).toEqual([0])
  })

  it('add no matches to words and numbers', async () => {
    const records = ['022026', '02cafe', '0110', '0420260131', '081000000000000042'].map(after('0000000001000a'))
    const decoding = openDecoding(protobuf)
    for (const query of ['2026', 'cafe', 'f:cafe', 'f:10', 'f:20260131', '1000000000000042'])
      expect(await find(query, records, decoding), query).toEqual([])
    expect(await find('f:0xCAFE,1000000000000042', records, decoding)).toEqual([1, 4])
    expect(await find('key:0000000000000042', [{ key: hex('0000000000000042') }])).toEqual([])
  })
})

describe('ignoring case', () => {
  const escapeJson = (json: string) => json.replaceAll(/[^ -~]/g, it => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`)
  function encodeJson(text: string) {
    const json = JSON.stringify({ padding: 0, f: text })
    return [json, escapeJson(json)].map(it => ({ value: Buffer.from(it) }))
  }
  const decoding = openDecoding(avro('string'))

  it.each([
    ['izmir', 'İzmir'],
    ['izmir', 'I\u0307ZMI\u0307R'],
    ['İZMİR', 'izmir'],
    ['DIYARBAKIR', 'Diyarbakır'],
    ['strasse', 'Straße'],
    ['STRAẞE', 'strasse'],
    ['massstab', 'MAẞSTAB'],
    ['οδοσ', 'ΟΔΟΣ'],
    ['kelvin', '\u212Aelvin'],
    ['10µs', '10μſ'],
  ])('%s finds %s with every kind of term', async (typed, stored) => {
    const bytes = Buffer.from(stored)
    const records = [...encodeJson(stored), { value: Buffer.of(0, 0, 0, 0, 1, bytes.length * 2, ...bytes) }, ...encodeJson('ıß')]
    const start = typed.slice(0, -1)
    for (const query of [typed, `f:${typed}`, `f:${start}*`, `/${typed}/`, `f:/^${typed}$/`, `f LIKE '${start}_'`])
      expect(await find(query, records, decoding), query).toEqual([0, 1, 2])
    expect(await find(`f=${typed}`, records, decoding)).toEqual([])
  })

  it('treats each letter like its capital, and lists all that become ASCII', () => {
    const letters = Array.from({ length: 0x2200 }, (_, index) => String.fromCharCode(0x80 + index))
    expect(letters.filter(it => it.toUpperCase().length === 1 && foldCase(it) !== foldCase(it.toUpperCase()))).toEqual([])
    const folds = letters.map(it => [it, foldCase(`i${it}`).slice(1)] as const).filter(([, it]) => /^[a-z]*$/.test(it))
    expect(Object.fromEntries(folds)).toEqual(asciiFolds)
  })

  it('leaves the syntax of a regular expression alone', () => {
    const source = String.raw`(?<miss>[iß\]i])\k<miss>\ss\p{Script=Latin}ss?(?i:a)\cI`
    expect(foldPattern(source)).toBe(source)
  })

  it('never loses a match to a screen', async () => {
    const stored = fc.string({ unit: fc.constantFrom('s', 'I', 'x', ...Object.keys(asciiFolds)), maxLength: 5 })
    const typed = fc.string({ unit: fc.constantFrom('s', 'i', 'x', 'k'), minLength: 2, maxLength: 3 })
    const property = fc.asyncProperty(fc.array(stored, { minLength: 30, maxLength: 30 }), typed, async (texts, word) => {
      const expected = texts.flatMap((text, index) => (foldCase(text).includes(word) ? [index * 2, index * 2 + 1] : []))
      expect(await find(word, texts.flatMap(encodeJson), decoding)).toEqual(expected)
    })
    await fc.assert(property, { numRuns: 40 })
  })

  it('still rules out German and Turkish text', () => {
    const search = needleSearch({ bytes: Buffer.from('paris'), caseSensitive: false })
    expect(search(Buffer.from('Straße İzmir Diyarbakır'))(0)).toBe(Infinity)
  })
})
