import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { PseudonymKind } from '../../../src-main/contract/views/masking.ts'
import { Pseudonyms } from '../../../src-main/masking/pseudonyms/pseudonyms.ts'
import type { LeafType } from '../../../src-main/masking/pseudonyms/domain.ts'
import { secret } from './masked.ts'

const createPseudonyms = (key: string, name = 'field') => {
  const pseudonyms = new Pseudonyms(key, new Map())
  return (text: string, type: LeafType, kind: PseudonymKind) =>
    pseudonyms.get(text, type, { name, kind, mustBeUnique: kind === 'id' || kind === 'number' })
}
const pseudonym = createPseudonyms(secret)

describe('pseudonyms', () => {
  it.each<[string, LeafType, PseudonymKind, string]>([
    ['ada@example.org', 'text', 'email', 'ssdxlnxtmhkwiye@example.invalid'],
    ['Ada Lovelace', 'text', 'name', 'Berilal Rodokan'],
    ['4711', 'number', 'number', '4141'],
    ['123456789', 'number', 'number', '792641894'],
    ['12.50', 'number', 'number', '44.93'],
    ['AB-12-CD-34', 'text', 'id', 'MY-28-OX-85'],
    ['3f2b8c1e-9d4a-4f6b-8a7c-1e2d3c4b5a69', 'text', 'id', '0a88dc6f-2df8-42ae-9ffd-41d405e177c2'],
    ['1984-03-09T10:15:30Z', 'text', 'date', '1985-08-25T14:19:50Z'],
    ['word '.repeat(100), 'text', 'text', 'magna ipsum amet tempor do lor'],
  ])('are those of release 6bd4add3 in case %#', (text, type, kind, end) => {
    expect(pseudonym(text, type, kind).slice(-end.length)).toBe(end)
  })

  it.each([1_000, 40_518_200])('from %i on are distinct, and unrelated to those of another domain', first => {
    const numbers = Array.from({ length: 300 }, (_, step) => String(first + step))
    const other = createPseudonyms(secret, 'other')
    const own = numbers.map(text => pseudonym(text, 'number', 'id'))
    expect(new Set(own).size).toBe(numbers.length)
    expect(numbers.filter((text, at) => other(text, 'number', 'id') === own[at]).length).toBeLessThan(3)
  })

  const shapes: readonly (readonly [PseudonymKind, LeafType, string, RegExp])[] = [
    ['id', 'text', 'C-1044', /^[A-Z]-\d{4}$/],
    ['id', 'text', '3f2b8c1e-9d4a-4c7b-a1e2-5f6a7b8c9d0e', /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/],
    ['id', 'text', '507F1F77BCF86CD799439011', /^[\dA-F]{24}$/],
    ['id', 'text', '192.168.1.10', /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)\.?){4}$/],
    ['id', 'text', 'Jörg', /^[A-Z][à-ú][a-z]{10}$/],
    ['id', 'text', 'Ж山🔔 €1', /^[А-Я]\p{Script=Han}\p{Emoji_Presentation} €\d[a-z]{5}$/u],
    ['name', 'text', "Zoë O'Brien", /^[A-Z][a-z]'é[a-z]+ [A-Z][a-z]+$/],
    ['text', 'text', 'Привет, это Ада\n🔔', /^[a-z]\nд🐀[a-z .]{13}$/u],
    ['email', 'text', 'ada@shop.example', /^[a-z]{15}@example\.invalid$/],
    ['phone', 'text', '+44 (20) 7946-0958', /^\+[1-9]\d \(\d\d\) \d{4}-\d{4}$/],
    ['phone', 'text', '030 123456', /^0\d\d \d{6}$/],
    ['number', 'number', '-447.90', /^-[1-9]\d\d\.\d\d$/],
    ['number', 'number', '1.25e-7', /^\d\.\d\de-7$/],
    ['name', 'text', 'Ada King Lovelace', /^[A-Z][a-z]+ [A-Z][a-z]+$/],
    ['name', 'number', '1815', /^[1-9]\d{3}$/],
    ['address', 'text', '14 Mill Lane', /^\d+ [A-Z][a-z]+ (?:Street|Road|Lane|Way)$/],
    ['address', 'text', 'LS1 4AP', /^[A-Z]{2}\d \d[A-Z]{2}$/],
    ['date', 'text', '1984-03-09T10:15:00Z', /^198[1-6]-[01]\d-[0-3]\dT[012]\d:[0-5]\d:[0-5]\dZ$/],
    ['id', 'text', '2026-03-10T00:00:00.000+01:00', /^202\d-[01]\d-[0-3]\dT00:00:00\.000\+01:00$/],
    ['id', 'text', '23:59', /^[012]\d:[0-5]\d$/],
    ['id', 'text', '29.02.1984', /^[0-3]\d\.[01]\d\.198\d$/],
    ['id', 'text', '12/31/1984', /^[01]\d\/[0-3]\d\/198\d$/],
    [
      'id',
      'text',
      'Fri, 09 Mar 1984 10:15:00 GMT',
      /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun), [0-3]\d [JFMASOND][a-z]{2} 198\d [\d:]{8} GMT$/,
    ],
    ['id', 'text', 'PT15M', /^PT\d\dM$/],
    ['id', 'text', 'https://shop.example/a%20b', /^https:\/\/[a-z]{4}\.[a-z]{7}\/[a-z]-\d\d[a-z]$/],
    ['id', 'text', '00:1a:2b:3c:4d:5e', /^(?:[\da-f]{2}:?){6}$/],
    ['number', 'number', '89.999999', /^[1-8]\d\.\d{6}$/],
    ['number', 'number', '-179.5', /^-1[0-7]\d\.\d$/],
    ['date', 'number', '19840309', /^198[1-6][01]\d[0-3]\d$/],
    ['date', 'text', '9999-12-31', /^999\d-/],
    ['text', 'text', 'Ring twice, Ada is deaf', /^[a-z .]{23}$/],
  ]
  it.each(shapes)('keep the shape as %s of the %s %s', (kind, type, text, shape) => {
    expect(pseudonym(text, type, kind)).toMatch(shape)
    expect(pseudonym(text, type, kind)).not.toBe(text)
    expect(createPseudonyms(secret)(text, type, kind)).toBe(pseudonym(text, type, kind))
    expect(createPseudonyms(`${secret} again`)(text, type, kind)).not.toBe(pseudonym(text, type, kind))
  })

  it.each(['0', '-0.0', '0.00', '0000-00-00', '00000000-0000-0000-0000-000000000000', ' ', '-'])('leave "%s" as it is', text => {
    for (const kind of ['id', 'name', 'text', 'date'] as const) expect(pseudonym(text, 'text', kind)).toBe(text)
  })

  it('keep the sign within a range', () => {
    const pseudonyms = new Pseudonyms(secret, new Map())
    const latitude = { name: 'lat', kind: 'number', mustBeUnique: false, range: [-89, 89] } as const
    for (let value = -89; value <= 89; value += 1)
      expect(Math.sign(Number(pseudonyms.get(String(value), 'number', latitude)))).toBe(Math.sign(value))
  })

  it('stay what they were, since people keep masked data', () => {
    const values = ['C-1044', '1044', 'ada@shop.example', '3f2b8c1e-9d4a-4c7b-a1e2-5f6a7b8c9d0e']
    expect([...values.map(text => pseudonym(text, 'text', 'id')), pseudonym('Ada L', 'text', 'name')]).toMatchInlineSnapshot(`
      [
        "E-9372",
        "9372",
        "udjztdrkbdbfqvn@example.invalid",
        "13896497-eca2-4d86-b6e2-d591b246ebc7",
        "Hakanol Pamemor",
      ]
    `)
  })

  it('never merge short values, keep only zero, and do not merely count on', () => {
    const numbers = Array.from({ length: 1_000 }, (_, number) => String(number))
    const others = numbers.map(text => pseudonym(text, 'number', 'number'))
    expect(others.toSorted()).toEqual(numbers.toSorted())
    expect(others.filter((other, at) => other === numbers[at])).toEqual(['0'])
    expect(new Set(others.slice(0, 10).map((other, at) => (Number(other) + 10 - at) % 10)).size).toBeGreaterThan(2)
  })

  it('keep an integer within its type, and are the same for a number and its text', () => {
    const edges = [7n, 8n, 15n, 16n, 31n, 32n, 53n, 63n, 64n].map(bits => 2n ** bits)
    const near = fc.tuple(fc.constantFrom(...edges), fc.bigInt(-99n, 99n), fc.constantFrom(1n, -1n))
    fc.assert(
      fc.property(near, ([edge, by, sign]) => {
        const number = sign * edge + by
        const other = BigInt(pseudonym(String(number), 'number', 'number'))
        for (const bits of [8, 16, 32, 64]) {
          expect(BigInt.asIntN(bits, other) === other).toBe(BigInt.asIntN(bits, number) === number)
          expect(BigInt.asUintN(bits, other) === other).toBe(BigInt.asUintN(bits, number) === number)
        }
        expect(pseudonym(String(number), 'text', 'id')).toBe(String(other))
      }),
    )
  })

  it('move a day to the same other one, however it is written', () => {
    const day = Date.parse(pseudonym('1969-07-20', 'text', 'date')) / 86_400_000
    expect(pseudonym('-165', 'days', 'date')).toBe(String(day))
    expect(Math.floor(Number(pseudonym(String(-165 * 86_400_000 + 5), 'millis', 'id')) / 86_400_000)).toBe(day)
    expect(pseudonym(String(-165 * 86_400_000), 'number', 'date')).toBe(String(day * 86_400_000))
  })
})
