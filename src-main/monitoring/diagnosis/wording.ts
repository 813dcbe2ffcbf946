import { formatDuration, plural } from '../../shared/text/numbers.ts'

const headlineMax = 80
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

/** Fits a headline into 80 characters by shortening its longest words, which are names, in the middle. */
export function fitHeadline(text: string): string {
  if (text.length <= headlineMax) return text
  const words = text.split(' ')
  const shorten = (word: string, length: number) =>
    word.length <= length ? word : `${word.slice(0, Math.ceil(length / 2))}…${word.slice(1 - Math.floor(length / 2))}`
  for (let length = headlineMax; length >= shortenedWordMin; length -= 2) {
    const fitted = words.map(word => shorten(word, length)).join(' ')
    if (fitted.length <= headlineMax) return fitted
  }
  return `${text.slice(0, headlineMax - 1)}…`
}

/** Whether a text contains a name, and not just as part of a longer word. */
export function mentions(text: string, name: string): boolean {
  const parts = name === '' ? ['', ''] : text.split(name)
  return parts.some((after, index) => index > 0 && !/\w/.test(`${parts[index - 1]?.slice(-1)}${after.slice(0, 1)}`))
}
