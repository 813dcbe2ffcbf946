import { letterA } from '../ascii.ts'

/* A consumer may fail on an emoji, an accent or a quote. So a pseudonym has characters of the same classes as its original. */

/** 26 replacements for each range of codes. They have the same size in UTF-8 as their originals, and the first range is Latin-1. */
const letterClasses = [
  { highestCode: 0xff, letters: 'éàáâãäåæçèêëìíîïðñòóôõöøùú' },
  { highestCode: 0x36f, letters: 'łāăąćčďēėęěğīľńňőřśşšťūůźž' },
  { highestCode: 0x7ff, letters: 'дабвгежзиклмнопрстуфхцчшюя' },
  { highestCode: 0xffff, letters: '字一二三四五六七八九十山川田木水火土日月金人大小中上' },
]
/** The 256 codes from here on are all emoji. */
const firstEmoji = 0x1f400

/** Punctuation, spaces, currency signs, invisible characters and broken Unicode stay, as ASCII punctuation does. */
const isSymbol = (character: string): boolean => /[\p{ASCII}\p{P}\p{Z}\p{Sc}\p{Cc}\p{Cf}\p{Cs}\uFFFD]/u.test(character)

const isSurrogatePair = (character: string): boolean => character.length > 1

/** Different indexes below 26 give different characters. */
function pickFromClass(character: string, index: number): string {
  if (isSurrogatePair(character)) return String.fromCodePoint(firstEmoji + (index % 256))
  if (isSymbol(character)) return character
  const letterClass = letterClasses.find(({ highestCode }) => character.charCodeAt(0) <= highestCode)
  return letterClass?.letters.charAt(index) ?? ''
}

/** `pseudonym` has a lower-case ASCII letter wherever `original` has a code beyond ASCII. Those letters choose the new characters. */
export function restoreClasses(original: string, pseudonym: string): string {
  const indexAt = (at: number) => pseudonym.charCodeAt(at) - letterA
  const restore = (character: string, at: number) => {
    if (character < '\u0080') return pseudonym.charAt(at)
    const index = isSurrogatePair(character) ? indexAt(at) * 26 + indexAt(at + 1) : indexAt(at)
    const picked = pickFromClass(character, index)
    return /\p{Lu}/u.test(character) ? picked.toUpperCase() : picked
  }
  return original.replace(/./gsu, restore) + pseudonym.slice(original.length)
}

/** Returns one character of each unusual class in a text. They are sorted, so that they reveal neither positions nor counts. */
export function sampleClasses(text: string): string {
  const unusual = text.match(/["%&';<>\\|]|[^ -~]/gu)
  if (unusual === null) return ''
  const samples = new Set(unusual.map(character => pickFromClass(character, 0)))
  return [...samples].sort().join('')
}
