// Creates readable pseudonyms for names, addresses and prose. `Ada Lovelace` may become `Kamiron Tevilas`, and `12 Baker Street`
// may become `87 Dolameth Lane`. Two values may get the same words, so these pseudonyms are not for ids.
// All choices use `key.random`, which derives bytes from the masking secret and the text. So equal texts get equal pseudonyms.
// Unusual characters, such as accents and quotes, may be what makes a consumer fail. So the pseudonym gets one example of each
// kind that the original has. `sampleUnusualCharacters` returns them: `'é` for `Zoë O'Brién`.
import type { PseudonymKind } from '../../contract/views/masking.ts'
import { sampleUnusualCharacters } from './character-classes.ts'
import type { DomainKey } from './keyed.ts'

const syllables = 'ba be da do fa fe ga ha jo ka ki la le li lo ma me mi mo na ne no pa ra re ri ro sa so ta te vi'.split(' ')
const firstSyllables = syllables.map(syllable => syllable.charAt(0).toUpperCase() + syllable.slice(1))
const endings = ['', 'n', 'l', 's', 'r', 'th', 'ck', 'm']
const streetTypes = ['Street', 'Road', 'Lane', 'Way']
const fillerWords = 'lorem ipsum dolor sit amet elit sed do tempor ut labore et magna aliqua enim ad'.split(' ')

/** Enough for the choices in a name or an address. */
const randomByteCount = 32
/** The length of the shortest filler word, with its space. */
const fillerWordCharsMin = 3

const fourLettersPattern = /\p{L}{4}/u
/** Matches three words in a row, from the last two letters of the first to the first two letters of the third. */
const threeWordsPattern = /\p{L}{2} \S+ \p{L}{2}/u

/** `kind` is what the field is meant to hold. Returns undefined if words do not suit the text, as for a postcode or an order number. */
export function inventWords(text: string, kind: PseudonymKind, key: DomainKey): string | undefined {
  if (kind === 'address' && /\d/.test(text)) {
    // An address with digits but without a long word is a postcode or a house number.
    return fourLettersPattern.test(text) ? inventStreetAddress(text, key) : undefined
  }
  if (kind === 'name' || kind === 'address') return inventName(text, key)
  // Three words count as prose in a field of any kind. The alternative, masking letter by letter, would reveal the length of each word.
  return kind === 'text' || threeWordsPattern.test(text) ? inventProse(text, key) : undefined
}

/** Uses one pseudorandom byte for each choice. */
class WordPicker {
  readonly #random: Buffer
  #usedBytes = 0

  constructor(random: Buffer) {
    this.#random = random
  }

  pick(choices: readonly string[]): string {
    const byte = this.#random[this.#usedBytes] as number
    this.#usedBytes += 1
    return choices[byte % choices.length] as string
  }

  /** `unusualCharacters` follow the first syllable. */
  inventWord(unusualCharacters = ''): string {
    return this.pick(firstSyllables) + unusualCharacters + this.pick(syllables) + this.pick(syllables) + this.pick(endings)
  }
}

function inventName(text: string, key: DomainKey): string {
  const picker = new WordPicker(key.random(text, randomByteCount))
  const firstName = picker.inventWord(sampleUnusualCharacters(text))
  return text.includes(' ') ? `${firstName} ${picker.inventWord()}` : firstName
}

function inventStreetAddress(text: string, key: DomainKey): string {
  const random = key.random(text, randomByteCount)
  const picker = new WordPicker(random)
  // The picker uses the bytes from the start, so the last one is free for a number from 1 to 256.
  const houseNumber = 1 + (random[randomByteCount - 1] as number)
  return `${houseNumber} ${picker.inventWord(sampleUnusualCharacters(text))} ${picker.pick(streetTypes)}`
}

/** Returns filler text of the same length. */
function inventProse(text: string, key: DomainKey): string {
  const wordsMax = Math.ceil(text.length / fillerWordCharsMin)
  const picker = new WordPicker(key.random(text, wordsMax))
  let filler = ''
  while (filler.length < text.length) filler += `${picker.pick(fillerWords)} `
  const unusualCharacters = sampleUnusualCharacters(text)
  const words = filler.slice(0, text.length - unusualCharacters.length)
  // The unusual characters follow the first letter, and a trailing space becomes a full stop.
  return (words.slice(0, 1) + unusualCharacters + words.slice(1)).replace(/ $/, '.')
}
