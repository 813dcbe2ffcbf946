// Models of what masking promises: which values it replaces, and that keys keep their partitions and joins.
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { javaHash, maskAll, maskerOf, recordOf, rulesOf, textOf, topicOf } from './masked.ts'

function maskValues(rules: readonly string[], values: readonly unknown[], key: Uint8Array | null = null): unknown[] {
  const topic = topicOf(
    't',
    1,
    values.map(value => recordOf(JSON.stringify(value), key)),
  )
  return maskAll(maskerOf(rules, [topic]), topic).map(({ value }) => JSON.parse(textOf(value) ?? ''))
}

it('masks a field exactly if its innermost rule does, and prefers masking if two rules disagree', () => {
  const names = ['order', 'item'] as const
  const original = { order: { order: 'Qwfp', item: 'Zxcv' }, item: { order: 'Hjkl', item: 'Mnbt' } }
  const anyPath = fc.array(fc.constantFrom(...names, '*'), { maxLength: 2 })
  const anyRules = fc.array(fc.record({ path: anyPath, isKept: fc.boolean(), isUpperCase: fc.boolean() }), { maxLength: 4 })
  fc.assert(
    fc.property(anyRules, fc.boolean(), (rules, anonymizes) => {
      fc.pre(anonymizes || rules.some(it => !it.isKept))
      const written = rules.map(({ path, isKept, isUpperCase }) => {
        const field = ['value', ...path.map(name => (isUpperCase ? name.toUpperCase() : name))].join('.')
        return isKept ? `keep ${field}` : field
      })
      // The second record takes the fast path.
      for (const masked of maskValues(anonymizes ? ['anonymize', ...written] : written, [original, original]))
        for (const [outer, inner] of names.flatMap(name => names.map(other => [name, other] as const))) {
          const matching = rules.filter(({ path }) => path.every((name, at) => name === '*' || name === [outer, inner][at]))
          const innermost = matching.filter(rule => matching.every(other => other.path.length <= rule.path.length))
          const isMasked = matching.length === 0 ? anonymizes : innermost.some(it => !it.isKept)
          // A wildcard also replaces names, so the field is found by its position.
          const object = Object.values(masked as typeof original)[names.indexOf(outer)]
          const value = Object.values(object ?? {})[names.indexOf(inner)]
          expect(value !== original[outer][inner], `${outer}.${inner}`).toBe(isMasked)
        }
    }),
    { numRuns: 150 },
  )
})

const encodings = {
  text: { encode: String, decode: String },
  URL: { encode: encodeURIComponent, decode: decodeURIComponent },
  form: {
    encode: (text: string) => String(new URLSearchParams({ q: text })),
    decode: (text: string) => new URLSearchParams(text).get('q') ?? '',
  },
  'URL in a URL': {
    encode: (text: string) => encodeURIComponent(encodeURIComponent(text)),
    decode: (text: string) => decodeURIComponent(decodeURIComponent(text)),
  },
  'every byte escaped': {
    encode: (text: string) => Buffer.from(text).toString('hex').replaceAll(/../g, '%$&'),
    decode: decodeURIComponent,
  },
  'JSON with only letters and digits': {
    encode: (text: string) => text.replaceAll(/\W/g, it => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`),
    decode: (text: string) => JSON.parse(`"${text}"`) as string,
  },
  JSON: {
    encode: (text: string) => JSON.stringify(text).slice(1, -1),
    decode: (text: string) => JSON.parse(`"${text}"`) as string,
  },
  Base64: {
    encode: (text: string) => Buffer.from(text).toString('base64'),
    decode: (text: string) => Buffer.from(text, 'base64').toString(),
  },
}
const secrets = [
  'Ada',
  'King',
  'Ann King',
  "Ann O'King",
  'Ada.L@mail.example',
  '40518200',
  '山田',
  'Zoë "Z" Müller',
  'ada+x@mail.example',
  'CORP\\nina',
  '50%20off',
  'Ada 🙂 King',
]

/** Masks records whose kept field quotes a masked one, and lists the cases in which decoding the kept field reveals the value. */
function findLeaks(quote: (secret: string) => string, quotedSecrets = secrets): string[] {
  const leaks: string[] = []
  for (const rules of [['value.email'], ['anonymize', 'keep value.error']])
    for (const secret of quotedSecrets)
      for (const [name, { encode, decode }] of Object.entries(encodings)) {
        const value = { email: secret, error: encode(quote(secret)) }
        // The second record takes the fast path.
        const errors = (maskValues(rules, [value, value]) as (typeof value)[]).map(it => decode(it.error).toLowerCase())
        if (errors.some(it => it.includes(secret.toLowerCase()))) leaks.push(`${rules.join()}: ${secret} as ${name}`)
      }
  return leaks
}

it('leaves no masked value readable in a kept field that quotes it', () => {
  expect(findLeaks(secret => `no account for user-${secret}!`)).toEqual([])
  expect(findLeaks(secret => `user-${secret.replaceAll(/[a-z]/g, it => it.toUpperCase())}-unknown`)).toEqual([])
})

it('also finds a short value or a number after an escaped character', () => {
  expect(findLeaks(secret => `no account for ${secret}`, ['Ada', '40518200'])).toEqual([])
  expect(findLeaks(secret => `no account for\n${secret}`, ['Ada'])).toEqual([])
})

it('also finds an escaped value whose accented letters are in another case', () => {
  expect(findLeaks(secret => `user-${secret.toUpperCase()}!`, ['Zoë Müller'])).toEqual([])
  expect(findLeaks(() => 'user-Zoë Öz!', ['zoë öz'])).toEqual([])
})

it.each(Object.entries(encodings))('changes nothing else in kept text, as %s', (_, { encode, decode }) => {
  const [masked] = maskValues(['value.email'], [{ email: 'Ana', error: encode('🙂 mañana, Ana: é') }]) as Record<string, string>[]
  expect(decode(masked?.['error'] ?? '')).toBe(`🙂 mañana, ${masked?.['email']}: é`)
})

it('keeps only harmless words that the user has named, if a kept field may quote a key that cannot be decoded', () => {
  const key = Uint8Array.of(0xff, 0, 1, 0xfe, 2)
  const harmless = ['PAID', 'x'.repeat(99)]
  const quotations = ['Ada King', 'name=Ada', '"Ada"', 'ada@mail.example', 'x'.repeat(100)]
  for (const isNamed of [false, true]) {
    const values = [...harmless, ...quotations, ...harmless, ...quotations].map(error => ({ error }))
    const masked = maskValues(isNamed ? ['key.id', 'keep value.error'] : ['key.id'], values, key) as typeof values
    const kept = values.map(it => it.error).filter((error, at) => masked[at]?.error === error)
    expect(kept).toEqual(isNamed ? [...harmless, ...harmless] : [])
  }
})

it('keeps the keys of joined topics distinct, joined and in their partitions', () => {
  const keyFormats = { text: (id: string) => id, JSON: (id: string) => `{"id":"${id}"}` }
  const anyTopic = fc.record({
    partitionCount: fc.constantFrom(1, 2, 3, 4, 6),
    hash: fc.constantFrom('murmur2', 'crc32'),
    format: fc.constantFrom('text', 'JSON'),
  })
  const hashes = { murmur2: javaHash, crc32: (key: Uint8Array) => crc32(key) }
  const ids = Array.from({ length: 16 }, (_, index) => `3f2b8c1e-9d4a-4c7b-a1e2-${String(index * 7_919).padStart(12, '0')}`)
  fc.assert(
    fc.property(fc.tuple(anyTopic, anyTopic), shapes => {
      const topics = shapes.map(({ partitionCount, hash, format }, at) => {
        const records = ids.map(id => recordOf(null, keyFormats[format](id)))
        return topicOf(`t${at}`, partitionCount, records, hashes[hash])
      })
      const masker = maskerOf(rulesOf(['key'], 'customer'), topics)
      const [first, second] = shapes.map(({ partitionCount, hash, format }, at) => {
        const keys = maskAll(masker, topics[at]!).map(it => it.key!)
        expect(keys.map(key => hashes[hash](key) % partitionCount)).toEqual(topics[at]!.sample.map(it => it.partition))
        return keys.map(key => (format === 'JSON' ? JSON.parse(textOf(key)!).id : textOf(key)))
      })
      expect(second).toEqual(first)
      expect(new Set([...ids, ...first!]).size).toBe(2 * ids.length)
    }),
    { numRuns: 150 },
  )
})
