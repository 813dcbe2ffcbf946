import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { PseudonymCache } from '../../../../src-main/transfer/masking/pseudonyms/pseudonym-cache.ts'
import { Splices } from '../../../../src-main/transfer/masking/splices.ts'
import type { TopicMasker } from '../../../../src-main/transfer/masking/topic-masker.ts'
import type { RecordParts } from '../../../../src-main/transfer/masking/topic-parts.ts'
import { maskAll, maskerOf, recordOf, rulesOf, runs, surveyOf, textOf, topicOf } from './masked.ts'

const timeMs = Date.UTC(2026, 2, 9)

/** Few, so that they repeat within a record and between records. */
const values = fc.constantFrom<unknown>(
  ...['PAID', 'Zorq', 'ZORQ', 'x-zorq-1', 'Ada Zorq', 'to Ada Zorq', 'Ada%20Zorq', 'Zoë', 'a"b', 'abc', '--', '', 'true'],
  ...['ada@example.org', btoa('Dear Ada Zorq'), '{"id":"Zorq"}', '2026-03-09', '2026-03-09T10:15:30Z', '4711', '0'],
  ...[4_711, 123_456, 0, 12.5, timeMs, true, null],
)
const text = values.map(String)
const record = fc
  .tuple(
    fc.record({ id: values, name: values, status: values, seen: values, tags: fc.array(values, { maxLength: 2 }) }),
    text,
    text,
    fc.boolean(),
  )
  .map(([value, key, trace, isLater]) => ({
    ...recordOf(JSON.stringify(value), key, { trace }),
    timestampMs: isLater ? timeMs + 400 * 86_400_000 : timeMs,
  }))

const show = ({ key, value, headers }: RecordParts) => [key, value, ...headers.map(it => it.value)].map(textOf)

describe('values in ASCII', () => {
  it.each([
    [['anonymize']],
    [['anonymize', 'keep-safe']],
    [['anonymize', 'keep value.status', 'keep key']],
    [['value.id', 'value.name', 'header.trace']],
    [['proposed']],
  ])('are masked and reported with %j as if each had been decoded', rules => {
    fc.assert(
      fc.property(fc.array(record, { minLength: 60, maxLength: 60 }), records => {
        const topic = topicOf('t', 2, records)
        const [fast, slow] = [false, true].map(describesFields => {
          const masker = maskerOf(rules, [topic])
          Object.assign(masker.topics.get('t') as TopicMasker, { describesFields })
          return { records: maskAll(masker, topic).map(show), summary: masker.summarize() }
        })
        expect(fast).toEqual(slow)
      }),
      { numRuns: 5 },
    )
  })

  it('are surveyed as if each had been decoded', () => {
    const survey = (spell: (json: string) => string) => {
      const records = Array.from({ length: 10_300 }, (_, at) => {
        const value = { id: `C-${at}`, day: `2026-03-0${at % 9}`, status: at < 10_200 ? 'NEW' : 'LATE', code: String(at % 50) }
        return recordOf(spell(JSON.stringify(value)))
      })
      const { tree, safe } = surveyOf(topicOf('t', 1, records), rulesOf(['anonymize', 'keep-safe']))
      return Array.from(tree.root.descendants(), node => ({ ...node.stats, isKept: safe?.keeps(node, 'LATE') }))
    }
    const escape = (json: string) => json.replace(/(?<=:")./g, first => `\\u00${first.charCodeAt(0).toString(16)}`)
    expect(survey(json => json)).toEqual(survey(escape))
  })
})

it('caches pseudonyms like a Map, except for long texts and broken Unicode', () => {
  const anyText = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.stringMatching(/^[ab]{0,6}$/),
    fc.constantFrom('é'.repeat(128), '\uD800', '\uFFFD'),
  )
  const isCacheable = (it: string) => Buffer.byteLength(it) <= 255 && Buffer.from(it).toString() === it
  fc.assert(
    fc.property(fc.array(fc.tuple(anyText, anyText), { maxLength: 100, size: 'max' }), pairs => {
      const cache = new PseudonymCache()
      const model = new Map<string, string>()
      for (const [original, pseudonym] of pairs) {
        expect(cache.get(original)).toBe(model.get(original))
        if (model.has(original)) continue
        cache.set(original, pseudonym)
        if (isCacheable(original) && isCacheable(pseudonym)) model.set(original, pseudonym)
      }
      expect([...model.keys()].map(it => cache.get(it))).toEqual([...model.values()])
    }),
    runs,
  )
})

it('keeps the results of splices apart, however they are nested and grow', () => {
  const step = fc.tuple(fc.nat(3), fc.constantFrom(0, 3, 200, 40_000, 300_000))
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: 'max' }), steps => {
      const open = new Map<number, { splices: Splices; pieces: string[] }>()
      const finished: (readonly [Buffer | undefined, string])[] = []
      for (const [index, [which, length]] of steps.entries()) {
        const { splices, pieces } = open.get(which) ?? { splices: new Splices(Buffer.from('...')), pieces: [] as string[] }
        open.set(which, { splices, pieces })
        const piece = String.fromCharCode(0x41 + index).repeat(length)
        splices.put(pieces.length, pieces.length + 1, piece)
        if (pieces.push(piece) < 2) continue
        finished.push([splices.result(), `${pieces.join('')}.`])
        open.delete(which)
      }
      expect(finished.filter(([result, expected]) => String(result) !== expected).length).toBe(0)
    }),
    runs,
  )
})
