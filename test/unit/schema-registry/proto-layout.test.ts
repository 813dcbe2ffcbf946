import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { formatDocument } from '../../../src-main/formats/compatibility/protobuf/document-text.ts'
import { parseDocument } from '../../../src-main/formats/decoders/protobuf/parsing/parse-document.ts'
import { ProtoTokens } from '../../../src-main/formats/decoders/protobuf/parsing/proto-tokens.ts'
import { pickOne, seededRandom, randomWholeNumber } from '../../../src-main/base/random.ts'

const file = join(import.meta.dirname, '..', '..', 'fixtures', 'schema-registry', 'order.proto')
const stored = (text: string): string => formatDocument(parseDocument(text))

function tokensOf(text: string): readonly string[] {
  const tokens = new ProtoTokens(text)
  const list: string[] = []
  while (tokens.peek() !== '') list.push(tokens.take())
  return list
}
const tokens = tokensOf(readFileSync(file, 'utf8'))
const seeds = Array.from({ length: 40 }, (_, seed) => seed)

it.each(seeds)('stores the same text regardless of whitespace and comments (seed %i)', seed => {
  const random = seededRandom(seed)
  const between = () => pickOne(random, [' ', '\n', '\r\n\t', ' // "a" { \n', '/* ; } */', ' /**/ '])
  expect(stored(tokens.map(token => token + between()).join(''))).toBe(stored(tokens.join(' ')))
})

it.each(seeds)('rejects a damaged file or stores a text that is stable (seed %i)', seed => {
  const random = seededRandom(seed)
  const damaged = [...tokens]
  for (let changes = randomWholeNumber(random, 1, 4); changes > 0; changes -= 1)
    damaged.splice(
      randomWholeNumber(random, 0, damaged.length - 1),
      randomWholeNumber(random, 0, 2),
      pickOne(random, [...tokens, '"', '[', '<']),
    )
  const text = damaged.join(' ')
  let kept: string
  try {
    kept = stored(text)
  } catch (error) {
    expect((error as Error).message).toMatch(/^line \d+: /)
    return
  }
  expect(stored(kept)).toBe(kept)
})
