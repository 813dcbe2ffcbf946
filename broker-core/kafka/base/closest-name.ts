/** A mistyped property may have one typo in this many letters. */
const propertyLettersPerTypo = 4
/** The same for a command, an option or another word. */
const wordLettersPerTypo = 3
const abbreviationLengthMin = 3

/** Returns the property that was probably meant, if any: both `groupId` and `group.ids` mean `group.id`. */
export function closestName(name: string, known: readonly string[]): string | undefined {
  const target = normalizeName(name)
  return findNearest(known, candidate => editDistance(target, normalizeName(candidate)), target.length / propertyLettersPerTypo)
}

/** Keeps only letters and digits, in lower case. */
const normalizeName = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '')

/** Returns the command, option or other word that was probably meant, if any. It may also have been abbreviated. */
export function closest(typed: string, known: readonly string[]): string | undefined {
  const target = typed.toLowerCase()
  const completions = known.filter(name => target.length >= abbreviationLengthMin && name.startsWith(target))
  return completions.length === 1
    ? completions[0]
    : findNearest(known, candidate => editDistance(target, candidate), typed.length / wordLettersPerTypo)
}

/** Returns the name with the smallest distance, unless that exceeds `distanceMax`. A distance of 1, a single typo, is always accepted. */
function findNearest(known: readonly string[], distanceTo: (name: string) => number, distanceMax: number): string | undefined {
  const [best] = known.map(name => ({ name, distance: distanceTo(name) })).sort((a, b) => a.distance - b.distance)
  return best !== undefined && best.distance <= Math.max(1, distanceMax) ? best.name : undefined
}

/** How many letters to insert, remove, replace or swap with their neighbour, to turn one text into the other. */
export function editDistance(a: string, b: string): number {
  // `rows[i][j]` is the distance between the first i letters of `a` and the first j letters of `b`. Each cell follows from earlier ones.
  // The first row and the first column compare with an empty text, so they count 0, 1, 2 and so on.
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)]
  const getDistance = (i: number, j: number): number => rows[i]![j]!
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    rows.push(row)
    for (let j = 1; j <= b.length; j++) {
      const isLastLetterSame = a[i - 1] === b[j - 1]
      const byRemoving = getDistance(i - 1, j) + 1
      const byInserting = getDistance(i, j - 1) + 1
      const byReplacing = getDistance(i - 1, j - 1) + (isLastLetterSame ? 0 : 1)
      const distances = [byRemoving, byInserting, byReplacing]
      // As in `group` and `gropu`.
      const areLastTwoSwapped = i >= 2 && j >= 2 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      if (areLastTwoSwapped) distances.push(getDistance(i - 2, j - 2) + 1)
      row.push(Math.min(...distances))
    }
  }
  return getDistance(a.length, b.length)
}
