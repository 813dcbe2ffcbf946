// Readable pseudonyms for names, addresses and prose. Two values may get the same words, so these are not for ids.
import type { PseudonymKind } from '../../../contract/views/masking.ts'
import { sampleClasses } from './character-classes.ts'
import type { DomainKey } from './keyed.ts'

const syllables = 'ba be da do fa fe ga ha jo ka ki la le li lo ma me mi mo na ne no pa ra re ri ro sa so ta te vi'.split(' ')
const firstSyllables = syllables.map(syllable => syllable.charAt(0).toUpperCase() + syllable.slice(1))
const endings = ['', 'n', 'l', 's', 'r', 'th', 'ck', 'm']
const streets = ['Street', 'Road', 'Lane', 'Way']
const fillers = 'lorem ipsum dolor sit amet elit sed do tempor ut labore et magna aliqua enim ad'.split(' ')

const threeWordsPattern = /\p{L}{2} \S+ \p{L}{2}/u

/** Returns undefined for a text that is no name, address or prose. */
export function inventWords(text: string, kind: PseudonymKind, key: DomainKey): string | undefined {
  if (kind === 'address' && /\d/.test(text)) {
    // An address with digits but without a long word is a postcode or a house number.
    return /\p{L}{4}/u.test(text) ? inventStreetAddress(text, key) : undefined
  }
  if (kind === 'name' || kind === 'address') return inventName(text, key)
  // The lengths of its words would give a sentence away, whatever its field is.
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
  const picker = new WordPicker(key.random(text, 32))
  const firstName = picker.inventWord(sampleClasses(text))
  return text.includes(' ') ? `${firstName} ${picker.inventWord()}` : firstName
}

function inventStreetAddress(text: string, key: DomainKey): string {
  const random = key.random(text, 32)
  const picker = new WordPicker(random)
  const houseNumber = 1 + (random[31] as number)
  return `${houseNumber} ${picker.inventWord(sampleClasses(text))} ${picker.pick(streets)}`
}

/** Returns filler text of the same length. */
function inventProse(text: string, key: DomainKey): string {
  // With its space, the shortest word has three characters.
  const picker = new WordPicker(key.random(text, Math.ceil(text.length / 3)))
  let filler = ''
  while (filler.length < text.length) filler += `${picker.pick(fillers)} `
  const unusualCharacters = sampleClasses(text)
  const words = filler.slice(0, text.length - unusualCharacters.length)
  return (words.slice(0, 1) + unusualCharacters + words.slice(1)).replace(/ $/, '.')
}
