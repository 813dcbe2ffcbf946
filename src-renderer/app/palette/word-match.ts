import type { ActionName } from './action-texts.ts'

const skippedLettersRank = 50

/**
 * Ranks how well a name matches the lower-case words of a search (lower is better), or returns undefined if it does not match. Every word must occur in the
 * name or its description, in any order. A single word may also skip letters, such as `ordrs`.
 */
export function matchRank(name: string, words: readonly string[], about = ''): number | undefined {
  const title = name.toLowerCase()
  if (words.length === 0) return 0
  if (title === (words.length === 1 ? words[0] : words.join(' '))) return 0
  let rank = 1
  for (const word of words) {
    const next = rankOfWord(title, about, word)
    if (next === undefined) return words.length === 1 && hasLetters(title, word) ? skippedLettersRank : undefined
    rank += next
  }
  return rank
}

type Group<Item> = readonly [heading: string, items: readonly Item[]]

/** Filters and sorts the items by rank. The group with the best match comes first, because Enter selects the first item. */
export function bestFirst<Item extends ActionName>(groups: readonly Group<Item>[], text: string): Group<Item>[] {
  const words = wordsOf(text)
  const rankItem = ({ label, hint, aliases }: Item) => {
    const rank = matchRank(label, words, hint) ?? Infinity
    return aliases?.reduce((best, alias) => Math.min(best, aliasRank(alias, words) ?? Infinity), rank) ?? rank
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

/** The rank of a word that an action's own text has to supply, worse than any match in the name. */
const notInNameRank = 10

/**
 * Returns the `count` names whose actions are most likely to match, in their original order, so that the others' actions need not be built.
 * `actions` are those of an empty name: a word that is not in them must be in the name.
 */
export function narrowNames(
  names: readonly string[],
  actions: readonly ActionName[],
  text: string,
  count: number,
): readonly string[] {
  if (names.length <= count) return names
  const actionText = actions.map(({ label, hint }) => `${label} ${hint}`.toLowerCase()).join(' ')
  const words = wordsOf(text).map(word => ({ word, fallback: actionText.includes(word) ? notInNameRank : Infinity }))
  const rankName = (title: string) =>
    words.reduce((sum, { word, fallback }) => sum + (title === word ? -1 : (rankOfWord(title, '', word) ?? fallback)), 0)
  const ranked = names
    .map((name, index) => ({ name, index, rank: rankName(name.toLowerCase()) }))
    .filter(({ rank }) => rank < Infinity)
  // The first name may be the open item, which wins among equal matches.
  const best = new Set([...ranked.slice(0, 1), ...ranked.sort((a, b) => a.rank - b.rank).slice(0, count)])
  return [...best].sort((a, b) => a.index - b.index).map(({ name }) => name)
}

/** Moves the open item to the front, where it wins among equal matches, unless the text names an item. */
export function preferOpen(names: readonly string[], open: string | undefined, text: string): readonly string[] {
  const words = wordsOf(text)
  if (open === undefined || !names.includes(open) || names.some(name => words.includes(name.toLowerCase()))) return names
  return [open, ...names.filter(name => name !== open)]
}

/** An alias ranks just below an equally good label. It is not shown, so a match that skips letters would only be confusing. */
function aliasRank(alias: string, words: readonly string[]): number | undefined {
  const rank = matchRank(alias, words)
  return rank === undefined || rank === skippedLettersRank ? undefined : rank + 0.5
}

const wordsOf = (text: string): string[] => text.toLowerCase().split(/\s+/).filter(Boolean)

function rankOfWord(title: string, about: string, word: string): number | undefined {
  const at = title.indexOf(word)
  if (at === 0) return 0
  if (at > 0) return /[\p{L}\p{N}]/u.test(title[at - 1] ?? '') ? 3 : 1
  return about.toLowerCase().includes(word) ? 5 : undefined
}

/** Whether the name has all letters of the word, in this order. */
function hasLetters(name: string, word: string): boolean {
  let at = 0
  for (const letter of word) {
    at = name.indexOf(letter, at) + 1
    if (at === 0) return false
  }
  return true
}
