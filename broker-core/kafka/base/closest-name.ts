/** Returns the property that was probably meant, if any: both `groupId` and `group.ids` mean `group.id`. */
export function closestName(name: string, known: readonly string[]): string | undefined {
  const target = normalizeName(name)
  return findNearest(known, candidate => editDistance(target, normalizeName(candidate)), target.length / 4)
}

/** Keeps only letters and digits, in lower case. */
const normalizeName = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '')

/** Returns the command, option or other word that was probably meant, if any. It may also have been abbreviated. */
export function closest(typed: string, known: readonly string[]): string | undefined {
  const target = typed.toLowerCase()
  const completions = known.filter(name => target.length >= 3 && name.startsWith(target))
  return completions.length === 1
    ? completions[0]
    : findNearest(known, candidate => editDistance(target, candidate), typed.length / 3)
}

/** Returns the name with the smallest distance, unless that exceeds `distanceMax`. A distance of 1, a single typo, is always accepted. */
function findNearest(known: readonly string[], distanceTo: (name: string) => number, distanceMax: number): string | undefined {
  const [best] = known.map(name => ({ name, distance: distanceTo(name) })).sort((a, b) => a.distance - b.distance)
  return best !== undefined && best.distance <= Math.max(1, distanceMax) ? best.name : undefined
}

/** How many letters to insert, remove, replace or swap with their neighbour, to turn one text into the other. */
export function editDistance(a: string, b: string): number {
  // `rows[i][j]` is the distance between the first i letters of `a` and the first j letters of `b`.
  const rows = [Array.from({ length: b.length + 1 }, (_, column) => column)]
  for (let row = 1; row <= a.length; row++) {
    const previous = rows[row - 1] ?? []
    const current = [row]
    for (let column = 1; column <= b.length; column++) {
      const isSame = a[row - 1] === b[column - 1]
      const byRemoving = (previous[column] ?? 0) + 1
      const byInserting = (current[column - 1] ?? 0) + 1
      const byReplacing = (previous[column - 1] ?? 0) + (isSame ? 0 : 1)
      const distances = [byRemoving, byInserting, byReplacing]
      const isSwapped = a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1]
      if (isSwapped) distances.push((rows[row - 2]?.[column - 2] ?? Number.POSITIVE_INFINITY) + 1)
      current.push(Math.min(...distances))
    }
    rows.push(current)
  }
  return rows[a.length]?.[b.length] ?? 0
}
