import { keyedBelow, ringAfter, type DerivedKey, type DeriveKey, type Halves } from './keyed.ts'

const digits = '0123456789'
const lower = 'abcdefghijklmnopqrstuvwxyz'
const upper = lower.toUpperCase()

/** What may stand at each place of a text. An alphabet of one character keeps it. */
export interface Shape {
  readonly characters: readonly string[]
  readonly alphabets: readonly string[]
  /** How many texts have it. */
  readonly size: number
}

/** Yields the possible stand-ins of one value, in an order that depends on the secret. */
export type Candidates = () => string

export const uuidPattern = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
/** So long that a text with other letters never gets such a stand-in by chance. */
const longHexPattern = /^(?=.*[a-f])(?:[:-]*[\da-f]){24,}$/i

export function shapeOf(text: string, isHex: boolean): Shape {
  const characters = Array.from(text)
  const isUuid = text.length === 36 && uuidPattern.test(text)
  const alphabets =
    isHex || isUuid || (text.length < 200 && longHexPattern.test(text)) ? hexAlphabets(text, isUuid) : plainAlphabets(characters)
  return { characters, alphabets, size: alphabets.reduce((size, alphabet) => size * (alphabet.length || 1), 1) }
}

/** A UUID keeps its version and its variant. */
function hexAlphabets(text: string, isUuid: boolean): string[] {
  const hex = /[A-F]/.test(text) ? '0123456789ABCDEF' : '0123456789abcdef'
  return Array.from(text, (character, at) => {
    if (character === '-' || character === ':' || (isUuid && at === 14)) return character
    return isUuid && at === 19 && hex.slice(8, 12).includes(character) ? hex.slice(8, 12) : hex
  })
}

/** A number does not get or lose a zero in front, so that it stays a number. */
function plainAlphabets(characters: readonly string[]): string[] {
  const alphabets = characters.map(alphabetOf)
  const first = characters[0] === '-' || characters[0] === '+' ? 1 : 0
  if (alphabets[first] === digits && (first === 1 || alphabets[1] === digits))
    alphabets[first] = characters[first] === '0' ? '0' : digits.slice(1)
  return alphabets
}

function alphabetOf(character: string): string {
  const code = character.charCodeAt(0)
  if (code >= 0x80 || (code >= 0x61 && code <= 0x7a)) return lower
  if (code >= 0x41 && code <= 0x5a) return upper
  return code >= 0x30 && code <= 0x39 ? digits : character
}

/** Shapes with more texts than this need no ring: among a billion values, two get the same stand-in with a chance of 1 in 10,000. */
const ringSizeMax = 2 ** 72

/** `keyOfShape` is `derive` with a memory, since many values have the same shape. */
export const sameShape = (shape: Shape, derive: DeriveKey, keyOfShape: DeriveKey): Candidates =>
  shape.size <= ringSizeMax ? onRing(shape, keyOfShape) : drawn(shape.alphabets, derive(`text ${shape.characters.join('')}`))

function onRing({ characters, alphabets, size }: Shape, keyOfShape: DeriveKey): Candidates {
  const sizes: [number, number] = [1, 1]
  const start: [number, number] = [0, 0]
  let name = 'shape '
  let split = 0
  for (let at = 0; at < alphabets.length; at += 1) {
    const alphabet = alphabets[at] as string
    const index = alphabet.indexOf(characters[at] as string)
    // A character outside of ASCII has no place in an alphabet, and chooses another ring instead.
    name += index < 0 ? characters[at] : alphabet[0]! + alphabet[alphabet.length - 1]!
    if (split === at && sizes[0] ** 2 * alphabet.length <= size) split += 1
    const half = at < split ? 0 : 1
    sizes[half] *= alphabet.length
    start[half] = start[half] * alphabet.length + Math.max(0, index)
  }
  const next = ringAfter(keyOfShape(name), sizes, start)
  return () => spelt(alphabets, split, next())
}

function spelt(alphabets: readonly string[], split: number, halves: Halves): string {
  let text = ''
  for (let at = alphabets.length - 1, number = halves[1]; at >= 0; at -= 1) {
    if (at === split - 1) number = halves[0]
    const alphabet = alphabets[at] as string
    const above = Math.floor(number / alphabet.length)
    text = alphabet[number - above * alphabet.length] + text
    number = above
  }
  return text
}

/** The end that is drawn again for each candidate has at least this many texts. */
const endSizeMin = 2 ** 24

/** Draws a character from each alphabet. */
export function drawn(alphabets: readonly string[], key: DerivedKey): Candidates {
  let draws = 0
  const draw = (from: number, to: number): string => {
    let text = ''
    for (let at = from, number = 0, left = 0; at < to; at += 1, left -= 1) {
      // Six characters use at most 29 of the 31 bits.
      if (left === 0) [number, left] = [keyedBelow(key, draws++, 0, 2 ** 31), 6]
      const alphabet = alphabets[at] as string
      text += alphabet[number % alphabet.length]
      number = (number / alphabet.length) | 0
    }
    return text
  }
  let split = alphabets.length
  for (let size = 1; split > 0 && size < endSizeMin; split -= 1) size *= (alphabets[split - 1] as string).length
  const front = draw(0, split)
  return () => front + draw(split, alphabets.length)
}

const emailAlphabets: readonly string[] = Array.from({ length: 16 }, () => lower)

/** RFC 2606 reserves the domain, so that no mail reaches anybody. */
export function emails(key: DerivedKey): Candidates {
  const next = drawn(emailAlphabets, key)
  return () => `${next()}@example.invalid`
}
