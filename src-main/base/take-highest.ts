/** Returns the `count` items with the highest scores, highest first, without sorting all. Items with a score of 0 or less are left out. */
export function takeHighest<T>(items: Iterable<T>, count: number, score: (item: T) => number): T[] {
  let candidates: { readonly item: T; readonly score: number }[] = []
  let scoreToBeat = 0
  // Trimming only now and then keeps the cost of sorting low.
  const trimAtLength = 2 * count + 16
  const trim = () => {
    candidates = candidates.sort((a, b) => (a.score === b.score ? 0 : b.score - a.score)).slice(0, count)
  }
  for (const item of items) {
    const itemScore = score(item)
    if (itemScore <= scoreToBeat) continue
    candidates.push({ item, score: itemScore })
    if (candidates.length < trimAtLength) continue
    trim()
    scoreToBeat = candidates.at(-1)?.score ?? Number.POSITIVE_INFINITY
  }
  trim()
  return candidates.map(it => it.item)
}
