import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isJson } from '../../../src-main/shared/json/json-scanner.ts'
import { proposeFields } from '../../../src-main/masking/preview-masking.ts'
import type { RecordParts } from '../../../src-main/masking/topic-parts.ts'
import {
  framed,
  masked,
  maskAll,
  maskedValue,
  maskerOf,
  recordOf,
  registryOf,
  rulesOf,
  runs,
  surveyOf,
  textOf,
  topicOf,
} from './masked.ts'

const pseudonym = String(maskedValue(['value'], 'Ada1815'))

describe('masking JSON', () => {
  /** `§` marks where the original is, and where its pseudonym has to be. All else keeps its bytes. */
  const spliced: readonly (readonly [string, string])[] = [
    ['value.a', '\uFEFF{ "n" : 12345678901234567890.10 ,\n"s":"\\u00e9\\"}é", "a" : "§" , "b":[{"a":"Bob"}]}'],
    ['value.a', '{"a":"§","\\u0061":"§","A":"§","ab":"Bob"}'],
    ['value.first_name', '{"firstName":"§"}'],
    ['value.gro\u0308ße', '{"größe":"§"}'],
    ['value.items[].note', '{"items":[{"note":"§"},null,{"note":null},[{"note":["§"]}],{"sku":1}]}'],
    ['value.a.b', '{"a.b":"§","a":{"b":"§","c":"Bob"},"a.b.c":"§"}'],
    ['value.by.*.who', '{"by":{"x.y":{"who":"§","what":"Bob"}}}'],
    ['value.a', '{"a":{"b":["§",{"c":"§"}],"d":"","§":null,"Straße":"§"},"e":"Bob"}'],
    ['value.a.b', '{"a":"{\\"b\\": \\"§\\",\\"c\\":1.0}"}'],
    ['value.a', '{"schema":{"type":"struct","name":"Bob"},"payload":{"a":"§"}}'],
    ['value.payload.a', '{"payload":{"a":"§"},"schema":null}'],
    ['value', '{"schema":{"type":"string"},"payload":"§"}'],
    ['value', '{"schema":{"type":"§"},"payload":"§"}'],
    ['value', '{"schema":"§","payload":"§"}'],
    ['value.a', '{"payload":{"a":"Bob"},"a":"§"}'],
    ['value', '"§"'],
  ]
  it.each(spliced)('replaces %s in %s', (field, text) => {
    expect(String(maskedValue([`${field}=id`], text.replaceAll('§', 'Ada1815')))).toBe(text.replaceAll('§', pseudonym))
  })

  it('keeps the framing of a JSON schema', () => {
    const schemas = registryOf(['JSON', '{}'])
    expect(maskedValue(['value.a'], framed(1, '{"a":"Ada1815"}'), schemas)).toEqual(framed(1, `{"a":"${pseudonym}"}`))
  })

  it('changes one member of any document, and only that', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), fc.nat(2), (before, after, indent) => {
        const text = (inside: string) => JSON.stringify({ before, secret: inside, after }, null, indent)
        expect(String(maskedValue(['value.secret'], text('Ada1815')))).toBe(text(pseudonym))
        expect(() => JSON.parse(String(maskedValue(['value'], text('x'))))).not.toThrow()
      }),
      runs,
    )
  })

  it('reads what JSON.parse reads, and nothing with other brackets, commas or quotes', () => {
    const isRead = (text: string) => typeof masked(['value.secret'], recordOf(text)) !== 'string'
    const pieces = fc.array(fc.constantFrom('{', '}', '[', ']', ',', ':', '"a"', '"', '"a":', ' 1 ', 'null', ' '), {
      maxLength: 6,
    })
    fc.assert(
      fc.property(fc.jsonValue(), value => isRead(JSON.stringify({ value }, null, 1))),
      runs,
    )
    fc.assert(
      fc.property(pieces, some => isRead(`{"x":${some.join('')}}`) === isJson(`{"x":${some.join('')}}`)),
      { numRuns: runs.numRuns * 10 },
    )
  })

  const refused: readonly (readonly [string | Uint8Array, string])[] = [
    ['{"a":{"b":"Ada"}', 'is not valid JSON'],
    ['{"a":{"b":"Ada"}} "Ada"', 'is not valid JSON'],
    ['a.b=Ada', 'is text without fields'],
    ['{"a":"b: Ada"}', 'has a single value where a rule expects fields'],
    ['{"a":"{\\"b\\":\\"Ada"}', 'has a single value where a rule expects fields'],
    ['{"a":[1815]}', 'has a single value where a rule expects fields'],
    [`{"a":${'['.repeat(5_000)}${']'.repeat(5_000)}}`, 'is nested more than 200 levels deep'],
    [Buffer.from('{"a":{"b":"Ada"}}', 'utf16le'), 'is not valid JSON'],
    ['{"x":"5" tall","a":{"b":"Ada"}}', 'is not valid JSON'],
    [Uint8Array.of(0xc1, 0xa1, 0x61, 0xa1, 0x41), 'is binary, and has no known schema'],
    [framed(9, 'Ada'), 'is binary, and no registry gave its schema'],
  ]
  it.each(refused)('replaces what it cannot be sure of (%#)', (value, reason) => {
    expect(masked(['value.a.b'], recordOf(value), registryOf())).toBe(`the value ${reason}`)
  })

  it('masks headers, keeps null, and keeps undecodable parts that no rule applies to', () => {
    const binary = Uint8Array.of(0xff, 0, 1)
    const headers = { 'User-Id': 'Ada1815', none: null, ctx: '{"who":"Ada1815"}', other: binary }
    const result = masked(['header.user-id', 'header.none', 'header.ctx.who', 'key'], recordOf(binary, null, headers))
    expect(result).toEqual(recordOf(binary, null, { ...headers, 'User-Id': pseudonym, ctx: `{"who":"${pseudonym}"}` }))
    const { headers: all } = masked(['header.*'], recordOf(null, null, headers)) as RecordParts
    expect(all.at(-1)?.value).toHaveLength(3)
    expect([...(all.at(-1)?.value ?? [])]).not.toEqual([...binary])
    expect(textOf((masked(['key'], recordOf(null, 'Ada1815')) as RecordParts).key)).toBe(pseudonym)
  })

  it('names the rules that match nothing, and does not list them as masked', () => {
    const topic = topicOf('t', 1, [recordOf('{"email":"a@b.c","phone":null}')])
    const masker = maskerOf(['value.emial', 'value.email', 'value.phone', 'keep value.fone'], [topic])
    maskAll(masker, topic)
    expect(masker.findUnmatched().map(it => it.field)).toEqual(['value.emial', 'value.fone'])
    expect(masker.summarize().masked).toEqual(['value.email'])
  })
})

describe('proposals', () => {
  it('find private fields by name, by content, and in keys that repeat them', () => {
    const value = (index: number) => ({
      customer: `C-${index}`,
      buyer: { firstName: 'Ada', birth_date: '1815-12-10', reach: 'ada@shop.example' },
      lines: [{ name: 'Teapot', note: 'gift', price: 12.5 }],
      paid: '4111 1111 1111 1111',
      from: '10.0.0.1',
      visits: { 'ada@shop.example': 3 },
      hasEmail: true,
      placedAt: 1_767_225_600_000 + index,
    })
    const records = [1, 2, 3].map(index =>
      recordOf(JSON.stringify(value(index)), `C-${index}`, { authorization: 'x', trace: 'y' }),
    )
    const topic = topicOf('t', 1, [...records, recordOf(Uint8Array.of(0xff))])
    const { fields, unread } = proposeFields(surveyOf(topic, rulesOf(['proposed'])))
    expect(fields.map(it => `${it.field} ${it.privateBecause === null ? '-' : it.as}`)).toEqual([
      'key id',
      'value.customer id',
      'value.buyer.firstName name',
      'value.buyer.birth_date date',
      'value.buyer.reach email',
      'value.lines[].name -',
      'value.lines[].note text',
      'value.lines[].price -',
      'value.paid number',
      'value.from id',
      'value.visits email',
      'value.visits.* -',
      'value.hasEmail -',
      'value.placedAt -',
      'header.authorization id',
      'header.trace -',
    ])
    expect(fields[0]).toMatchObject({ examples: ['C-1', 'C-2', 'C-3'], records: 3, privateBecause: 'it repeats value.customer' })
    expect(unread).toEqual([{ reason: 'the value is binary, and has no known schema', records: 1 }])
  })
})
