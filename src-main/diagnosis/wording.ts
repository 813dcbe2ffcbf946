// Helpers for the sentences of the diagnosis.
import { formatDuration, plural } from '../shared/text/numbers.ts'

const headlineCharsMax = 80
const shortenedWordMin = 12

/** The name if there is only one, and otherwise the count: `orders-1`, or `5 partitions`. */
export const nameOrCount = (names: readonly string[], noun: string): string =>
  names.length === 1 ? (names[0] ?? '') : plural(names.length, noun)

/** `1 partition has`, or `2 partitions have`. */
export const countWithVerb = (count: number, noun: string, one: string, many: string): string =>
  `${plural(count, noun)} ${count === 1 ? one : many}`

export const formatTimes = (count: number): string => (count === 1 ? 'once' : plural(count, 'time'))
export const formatPercent = (share: number): string => `${Math.floor(share * 100)}%`
/** Rounds to whole seconds, since nothing here is measured more precisely. */
export const formatSeconds = (ms: number): string => formatDuration(Math.max(1, Math.round(ms / 1_000)) * 1_000)
export const joinSentences = (...parts: readonly (string | false | undefined)[]): string => parts.filter(Boolean).join(' ')
/** Capitalizes a phrase and adds a full stop. The phrase must not begin with a name. */
export const asSentence = (phrase: string): string => phrase.replace(/^./, first => first.toUpperCase()).replace(/\.?$/, '.')
export const distinct = (names: readonly (string | null | undefined)[]): string[] =>
  [...new Set(names)].filter(it => typeof it === 'string').sort()

/** Unicode bidirectional controls. In the name of a group or a client, they would reverse the rest of the sentence. */
export const stripBidiControls = (text: string): string => text.replace(/[\u202A-\u202E\u2066-\u2069]/g, '')

function shortenInMiddle(word: string, length: number): string {
  if (word.length <= length) return word
  const headLength = Math.ceil(length / 2)
  const tailLength = Math.floor(length / 2) - 1
  return `${word.slice(0, headLength)}…${word.slice(-tailLength)}`
}

/** Fits a headline into 80 characters by shortening its longest words, which are names, in the middle. */
export function fitHeadline(text: string): string {
  if (text.length <= headlineCharsMax) return text
  const words = text.split(' ')
  for (let length = headlineCharsMax; length >= shortenedWordMin; length -= 2) {
    const fitted = words.map(word => shortenInMiddle(word, length)).join(' ')
    if (fitted.length <= headlineCharsMax) return fitted
  }
  return `${text.slice(0, headlineCharsMax - 1)}…`
}

/** Whether a text contains a name, and not just as part of a longer word. */
export function mentions(text: string, name: string): boolean {
  if (name === '') return true
  // The name occurs between each part and the next.
  const parts = text.split(name)
  return parts.some((textAfter, index) => {
    if (index === 0) return false
    const adjacentChars = `${parts[index - 1]?.slice(-1)}${textAfter.slice(0, 1)}`
    return !/\w/.test(adjacentChars)
  })
}
