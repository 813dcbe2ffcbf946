// Masking replaces sensitive text with a pseudonym. If a consumer fails on an emoji, an accent or a quote in the original, it should
// fail on the pseudonym too. So each non-ASCII character is replaced with one of the same class. There are five classes: emoji, and the
// four ranges in `letterClasses`. Symbols, such as punctuation, have no class and are kept as they are.
// Example: the id `Zoë` first gets an ASCII pseudonym such as `Kwb`. `restoreClasses` turns that into `Kwà`, because `b` is the
// second letter of the alphabet and `à` is the second letter of the class of `ë`.
import { letterA } from '../ascii.ts'

const alphabetSize = 26

/** 26 replacement letters for each range of code points: Latin-1, extended Latin, other two-byte UTF-8, and three-byte UTF-8. */
const letterClasses = [
  { highestCode: 0xff, letters: 'éàáâãäåæçèêëìíîïðñòóôõöøùú' },
  { highestCode: 0x36f, letters: 'łāăąćčďēėęěğīľńňőřśşšťūůźž' },
  { highestCode: 0x7ff, letters: 'дабвгежзиклмнопрстуфхцчшюя' },
  { highestCode: 0xffff, letters: '字一二三四五六七八九十山川田木水火土日月金人大小中上' },
]
/** The 256 codes from here on are all emoji. */
const firstEmoji = 0x1f400
const emojiCount = 256

/** Whether a character has no class: ASCII, punctuation, spaces, currency signs, invisible characters and broken Unicode. */
const isSymbol = (character: string): boolean => /[\p{ASCII}\p{P}\p{Z}\p{Sc}\p{Cc}\p{Cf}\p{Cs}\uFFFD]/u.test(character)

const isSurrogatePair = (character: string): boolean => character.length > 1

/** Returns the replacement with this index from the class of `character`. A symbol is returned unchanged. */
function pickFromClass(character: string, index: number): string {
  if (isSurrogatePair(character)) return String.fromCodePoint(firstEmoji + (index % emojiCount))
  if (isSymbol(character)) return character
  const letterClass = letterClasses.find(({ highestCode }) => character.charCodeAt(0) <= highestCode)
  return letterClass?.letters.charAt(index) ?? ''
}

/**
 * Gives an ASCII pseudonym the character classes of its original. Wherever `original` has a non-ASCII code unit, `pseudonym` has a
 * lower-case letter, which selects the replacement from the class.
 */
export function restoreClasses(original: string, pseudonym: string): string {
  const letterIndexAt = (at: number) => pseudonym.charCodeAt(at) - letterA
  const restoreCharacter = (character: string, at: number) => {
    const isAscii = character < '\u0080'
    if (isAscii) return pseudonym.charAt(at)
    // An emoji takes two code units, so the pseudonym has two letters for it. They are read as a number in base 26.
    const index = isSurrogatePair(character) ? letterIndexAt(at) * alphabetSize + letterIndexAt(at + 1) : letterIndexAt(at)
    const replacement = pickFromClass(character, index)
    const isUppercase = /\p{Lu}/u.test(character)
    return isUppercase ? replacement.toUpperCase() : replacement
  }
  // The pseudonym of a short id may be longer than its original, so that different ids stay distinct.
  const extraLetters = pseudonym.slice(original.length)
  return original.replace(/./gsu, restoreCharacter) + extraLetters
}

const oftenEscapedOrNotPrintableAscii = /["%&';<>\\|]|[^ -~]/gu

/**
 * Returns one character for each class of non-ASCII characters in a text, and each symbol that often needs escaping:
 * `Zoë O'Brién` gives `'é`. The result is sorted, so that it reveals neither positions nor counts.
 */
export function sampleUnusualCharacters(text: string): string {
  const unusualCharacters = text.match(oftenEscapedOrNotPrintableAscii)
  if (unusualCharacters === null) return ''
  const toFirstOfClass = (character: string) => pickFromClass(character, 0)
  const samples = new Set(unusualCharacters.map(toFirstOfClass))
  return [...samples].sort().join('')
}
