/** Returns the `count` items with the highest scores, highest first, without sorting all. Items with a score of 0 or less are left out. */
export function takeHighest<T>(items: Iterable<T>, count: number, score: (item: T) => number): T[] {
  let kept: { readonly item: T; readonly score: number }[] = []
  let lowest = 0
  // Trimming only now and then keeps the cost of sorting low.
  const trimAtLength = 2 * count + 16
  const trim = () => {
    kept = kept.sort((a, b) => (a.score === b.score ? 0 : b.score - a.score)).slice(0, count)
  }
  for (const item of items) {
    const value = score(item)
    if (value <= lowest) continue
    kept.push({ item, score: value })
    if (kept.length < trimAtLength) continue
    trim()
    lowest = kept.at(-1)?.score ?? Number.POSITIVE_INFINITY
  }
  trim()
  return kept.map(it => it.item)
}
