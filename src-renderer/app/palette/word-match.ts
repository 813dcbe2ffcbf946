import type { ActionName } from './action-texts.ts'

/** Ranks the palette's entries against the typed text. A lower rank is a better match. */

const skippedLettersRank = 50
const wordRanks = { startOfName: 0, startOfWord: 1, insideWord: 3, inDescription: 5 }

/**
 * Ranks how well a name matches the lower-case words of a search (lower is better), or returns undefined if it does not match. Every word must occur in the
 * name or its description, in any order. A single word may also skip letters, such as `ordrs`.
 */
export function matchRank(name: string, words: readonly string[], about = ''): number | undefined {
  const title = name.toLowerCase()
  if (words.length === 0) return 0
  const typedName = words.length === 1 ? words[0] : words.join(' ')
  if (title === typedName) return 0
  let rank = 1
  for (const word of words) {
    const next = rankWord(title, about, word)
    if (next === undefined) return words.length === 1 && hasLettersInOrder(title, word) ? skippedLettersRank : undefined
    rank += next
  }
  return rank
}

type Group<Item> = readonly [heading: string, items: readonly Item[]]

/** Filters and sorts the items by rank. The group with the best match comes first, because Enter selects the first item. */
export function bestFirst<Item extends ActionName>(groups: readonly Group<Item>[], text: string): Group<Item>[] {
  const words = splitWords(text)
  const rankItem = ({ label, hint, aliases }: Item) => {
    const rank = matchRank(label, words, hint) ?? Infinity
    return aliases?.reduce((best, alias) => Math.min(best, rankAlias(alias, words) ?? Infinity), rank) ?? rank
  }
  const ranked = (items: readonly Item[]) =>
    items
      .map(item => ({ item, rank: rankItem(item) }))
      .filter(({ rank }) => rank < Infinity)
      .sort((a, b) => a.rank - b.rank)
  return groups
    .map(([heading, items]) => ({ heading, found: ranked(items) }))
    .filter(({ found }) => found.length > 0)
    .toSorted((a, b) => (a.found[0]?.rank ?? 0) - (b.found[0]?.rank ?? 0))
    .map(({ heading, found }) => [heading, found.map(({ item }) => item)])
}

/** The rank of a word that occurs only in an action's text, such as `delete`. It is worse than any match in the name. */
const notInNameRank = 10
const wholeNameRank = -1

/**
 * Preselects about `count` topic or group names, in their original order, because building the actions of every name is too slow.
 * `actions` are the actions of an empty name. A word that does not occur in them must occur in the name.
 */
export function narrowNames(
  names: readonly string[],
  actions: readonly ActionName[],
  text: string,
  count: number,
): readonly string[] {
  if (names.length <= count) return names
  const actionText = actions.map(({ label, hint }) => `${label} ${hint}`.toLowerCase()).join(' ')
  const words = splitWords(text).map(word => ({ word, fallback: actionText.includes(word) ? notInNameRank : Infinity }))
  const rankName = (title: string) =>
    words.reduce((sum, { word, fallback }) => {
      if (title === word) return sum + wholeNameRank
      return sum + (rankWord(title, '', word) ?? fallback)
    }, 0)
  const ranked = names
    .map((name, index) => ({ name, index, rank: rankName(name.toLowerCase()) }))
    .filter(({ rank }) => rank < Infinity)
  // The first name may be the open item, which wins among equal matches.
  const first = ranked.slice(0, 1)
  const lowestRanked = ranked.sort((a, b) => a.rank - b.rank).slice(0, count)
  const best = new Set([...first, ...lowestRanked])
  return [...best].sort((a, b) => a.index - b.index).map(({ name }) => name)
}

/** Moves the open item to the front, where it wins among equal matches, unless the text names an item. */
export function preferOpen(names: readonly string[], open: string | undefined, text: string): readonly string[] {
  const words = splitWords(text)
  if (open === undefined || !names.includes(open) || names.some(name => words.includes(name.toLowerCase()))) return names
  return [open, ...names.filter(name => name !== open)]
}

/** An alias ranks just below an equally good label. It is not shown, so a match that skips letters would only be confusing. */
function rankAlias(alias: string, words: readonly string[]): number | undefined {
  const rank = matchRank(alias, words)
  return rank === undefined || rank === skippedLettersRank ? undefined : rank + 0.5
}

const splitWords = (text: string): string[] => text.toLowerCase().split(/\s+/).filter(Boolean)

function rankWord(title: string, about: string, word: string): number | undefined {
  const at = title.indexOf(word)
  if (at === 0) return wordRanks.startOfName
  if (at < 0) return about.toLowerCase().includes(word) ? wordRanks.inDescription : undefined
  const followsLetterOrDigit = /[\p{L}\p{N}]/u.test(title[at - 1] ?? '')
  return followsLetterOrDigit ? wordRanks.insideWord : wordRanks.startOfWord
}

/** Whether the name has all letters of the word, in this order. */
function hasLettersInOrder(name: string, word: string): boolean {
  let at = 0
  for (const letter of word) {
    at = name.indexOf(letter, at) + 1
    if (at === 0) return false
  }
  return true
}
