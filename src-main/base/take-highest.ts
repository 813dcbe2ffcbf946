/** Returns the `count` items with the highest scores, highest first, without sorting all. Items with a score of 0 or less are left out. */
export function takeHighest<T>(items: Iterable<T>, count: number, score: (item: T) => number): T[] {
  let candidates: { readonly item: T; readonly score: number }[] = []
  let scoreToBeat = 0
  // Candidates pile up to this length, and are then cut back to the best `count`. Sorting after every item would be too slow.
  const trimAtLength = 2 * count + 16
  const trim = () => {
    // Equal scores are checked first, because subtracting two infinite scores gives NaN.
    candidates = candidates.sort((a, b) => (a.score === b.score ? 0 : b.score - a.score)).slice(0, count)
  }
  for (const item of items) {
    const itemScore = score(item)
    if (itemScore <= scoreToBeat) continue
    candidates.push({ item, score: itemScore })
    if (candidates.length < trimAtLength) continue
    trim()
    // From now on, an item has to beat the weakest candidate. If `count` is 0, there is none, and no item qualifies.
    scoreToBeat = candidates.at(-1)?.score ?? Number.POSITIVE_INFINITY
  }
  trim()
  return candidates.map(it => it.item)
}
