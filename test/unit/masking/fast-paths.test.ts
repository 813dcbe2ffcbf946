import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { replaceDateText } from '../../../src-main/masking/pseudonyms/date-text.ts'
import { Keyring } from '../../../src-main/masking/pseudonyms/keyed.ts'
import { PseudonymCache } from '../../../src-main/masking/pseudonyms/pseudonym-cache.ts'
import { Splices } from '../../../src-main/masking/formats/splices.ts'
import type { TopicMasker } from '../../../src-main/masking/topic-masker.ts'
import type { RecordParts } from '../../../src-main/masking/topic-parts.ts'
import { bulk } from '../../helpers/project/bulk.ts'
import { maskAll, maskerOf, recordOf, rulesOf, runs, secret, surveyOf, textOf, topicOf } from './masked.ts'

const timeMs = Date.UTC(2026, 2, 9)

/** Few, so that they repeat within a record and between records. */
const values = fc.constantFrom<unknown>(
  'PAID',
  'Zorq',
  'ZORQ',
  'x-zorq-1',
  'Ada Zorq',
  'to Ada Zorq',
  'Ada%20Zorq',
  'Zoë',
  'a"b',
  'abc',
  '--',
  '',
  'true',
  'ada@example.org',
  btoa('Dear Ada Zorq'),
  '{"id":"Zorq"}',
  '2026-03-09',
  '2026-03-09T10:15:30Z',
  '4711',
  '0',
  4_711,
  123_456,
  0,
  12.5,
  timeMs,
  true,
  null,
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
    ...recordOf(JSON.stringify({ ...value, dash: '--' }), key, { trace }),
    timestampMs: isLater ? timeMs + 400 * 86_400_000 : timeMs,
  }))

const withTimeSchema = JSON.stringify({
  schema: { type: 'struct', fields: [{ field: 'ref', type: 'int64', name: 'org.apache.kafka.connect.data.Timestamp' }] },
  payload: { ref: timeMs },
})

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
        const [fast, slow] = [false, true].map(isPreview => {
          const masker = maskerOf(rules, [topic])
          Object.assign(masker.topics.get('t') as TopicMasker, { isPreview })
          return { records: maskAll(masker, topic).map(show), summary: masker.summarize() }
        })
        expect(fast).toEqual(slow)
      }),
      // Shrinking sixty records would take minutes.
      { numRuns: bulk(1, 5), endOnFailure: true },
    )
  })

  it.each([
    ['is an event time only near the timestamp of its record', `{"seen":${timeMs},"day":"2026-03-09"}`],
    ['is a time only where a schema says so', withTimeSchema],
  ])('do not get the cached pseudonym of an equal value that %s', (_what, json) => {
    const far = { ...recordOf(json.replace('org.apache.kafka.connect.data.Timestamp', 'other')), timestampMs: 0 }
    const near = { ...recordOf(json), timestampMs: timeMs }
    const maskLast = (records: readonly RecordParts[]) => {
      const topic = topicOf('t', 1, records)
      return textOf(maskAll(maskerOf(['anonymize'], [topic]), topic).at(-1)?.value)
    }
    expect(maskLast([far, far, near])).toBe(maskLast([near]))
  })

  it('are surveyed as if each had been decoded', () => {
    const survey = (spell: (json: string) => string) => {
      const records = Array.from({ length: 10_300 }, (_, at) => {
        const value = { id: `C-${at}`, day: `2026-03-0${at % 9}`, status: at < 10_200 ? 'NEW' : 'LATE', code: String(at % 50) }
        return recordOf(spell(JSON.stringify(value)))
      })
      const { tree, safeFields: safe } = surveyOf(topicOf('t', 1, records), rulesOf(['anonymize', 'keep-safe']))
      return Array.from(tree.root.descendants(), node => ({ ...node.stats, isKept: safe?.isSafeValue(node, 'LATE') }))
    }
    const escape = (json: string) => json.replace(/(?<=:")./g, first => `\\u00${first.charCodeAt(0).toString(16)}`)
    expect(survey(json => json)).toEqual(survey(escape))
  })
})

it('shifts each ISO time by its own day and shift', () => {
  const key = new Keyring(secret).domain('field')
  const day = fc.integer({ min: 0, max: 2 })
  fc.assert(
    fc.property(day, fc.constantFrom(-35, -700), (days, shiftDays) => {
      const format = (offsetDays: number) => new Date(timeMs + 4_711 + offsetDays * 86_400_000).toISOString()
      expect(replaceDateText(format(days), key, false, shiftDays)).toBe(format(days + shiftDays))
    }),
  )
})

it('caches pseudonyms like a Map, except for long texts and broken Unicode', () => {
  const anyText = fc.oneof(
    fc.array(fc.nat(0x10ffff)).map(codePoints => String.fromCodePoint(...codePoints)),
    fc.array(fc.constantFrom('a', 'b'), { maxLength: 6 }).map(letters => letters.join('')),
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

it('does not confuse texts whose hashes collide', () => {
  const cache = new PseudonymCache()
  const texts = Array.from({ length: 150_000 }, (_, at) => (Math.imul(at, 0x9e3779b1) >>> 0).toString(36).padStart(7, '0'))
  for (const original of texts) cache.set(original, original)
  expect(texts.filter(original => cache.get(original) !== original)).toEqual([])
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
