import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compareBytes, compareText, prefixOrder } from '../../../../src-main/records/keys/compare-keys.ts'
import { KeyTable } from '../../../../src-main/records/keys/key-table.ts'

const character = fc.constantFrom('0', '1', '9', 'a', '-', '\u0000')
const keys = fc
  .tuple(fc.string({ unit: character, maxLength: 12 }), fc.array(fc.string({ unit: character, maxLength: 14 }), { minLength: 2 }))
  .map(([start, ends]) => ends.map(end => start + end))

it.each([
  ['text', true, compareText],
  ['bytes', false, compareBytes],
] as const)('key prefixes never contradict the full comparison of %s', (_, isText, compare) => {
  fc.assert(
    fc.property(keys, texts => {
      const table = new KeyTable({ keysMax: texts.length, keyBytesMax: 2 ** 20 }, 1)
      for (const text of texts) table.findOrAdd(0, new TextEncoder().encode(text), 0, text.length)
      const ids = Uint32Array.from({ length: table.count }, (_value, id) => id)
      const byStart = prefixOrder(table, ids, isText)
      for (const a of ids)
        for (const b of ids) {
          const request = Math.sign(byStart(a, b))
          if (request !== 0) expect(request).toBe(Math.sign(table.compareKeys(a, b, compare)))
        }
    }),
  )
})

it('comparing text is a total order', () => {
  const text = fc.string({ unit: character, maxLength: 6 }).map(it => new TextEncoder().encode(it))
  const compare = (a: Uint8Array, b: Uint8Array) => Math.sign(compareText(a, 0, a.length, b, 0, b.length))
  fc.assert(
    fc.property(text, text, text, (a, b, c) => {
      expect(compare(a, b)).toBe(-compare(b, a) + 0)
      if (compare(a, b) <= 0 && compare(b, c) <= 0) expect(compare(a, c)).toBeLessThanOrEqual(0)
    }),
  )
})
