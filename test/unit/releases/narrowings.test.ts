import { expect, it } from 'vitest'
import { z } from 'zod'
import { narrowings, toInputSchema } from '../../helpers/releases/narrowed-inputs.ts'

const text = z.string()
const kinds = (limit: number) =>
  z.discriminatedUnion('kind', [z.object({ kind: z.literal('a') }), z.object({ kind: z.literal('b'), name: text.max(limit) })])

it.each<[string, z.ZodType, z.ZodType]>([
  ['a lost field', z.object({ a: text.optional() }), z.object({})],
  ['a newly required field', z.object({ a: text.optional() }), z.object({ a: text })],
  ['a lost value', z.enum(['a', 'b']), z.enum(['a'])],
  ['a lost null', text.nullable(), text],
  ['a new limit', z.array(text), z.array(text.min(1))],
  ['a lower limit in one member of a union', kinds(10), kinds(9)],
  ['whole numbers only', z.number(), z.int()],
  ['a new pattern', z.record(text, text), z.record(text, text.regex(/a/))],
])('%s is narrower, and the way back is not', (_name, wide, narrow) => {
  expect(narrowings(toInputSchema(wide), toInputSchema(narrow), ['input'])).toHaveLength(1)
  expect(narrowings(toInputSchema(narrow), toInputSchema(wide), ['input'])).toEqual([])
})

it('another default changes what old programs get', () => {
  expect(narrowings(toInputSchema(text.default('a')), toInputSchema(text.default('b')), ['input'])).toEqual([
    { path: ['input'], change: 'has another default' },
  ])
})
