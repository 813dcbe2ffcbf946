/**
 * Shortens similar names, such as topics in the sidebar, so that they can still be told apart. Each name is split into parts at
 * its separators. The "siblings" of a part are the parts that follow the same prefix in any of the names. A part with different
 * siblings tells its name apart from others, so it is the last to be left out.
 * Example: in `shop.orders.eu.v1` and `shop.orders.us.v1`, the siblings after `shop.orders.` are `eu.` and `us.`. With little
 * room, the first name becomes `shop…eu.v1`.
 */

/** A name, split into the parts that shortening keeps, abbreviates or leaves out. */
export interface NameParts {
  readonly parts: readonly string[]
  /**
   * The parts to keep, most important first, each with its shortest distinct form. First come the parts that tell the name apart from
   * the others. Then come its last and its first part, since the cluster may have similar names that are not listed.
   */
  readonly keyParts: readonly { readonly index: number; readonly abbreviation: string }[]
}

// These three patterns match the positions at which a name is split.
const afterSeparators = /(?<=[._:/ -])(?![._:/ -])/u
const betweenCamelCaseWords = /(?<=\p{Ll})(?=\p{Lu})/u
/** Splits the `0000000003` of a Kafka Streams topic into its zeros and the `3`. */
const afterLeadingZeros = /(?<=000)(?=[1-9]|0\b)/u
const wordBoundary = new RegExp(`${afterSeparators.source}|${betweenCamelCaseWords.source}|${afterLeadingZeros.source}`, 'u')

const trailingSeparators = /[._:/ -]+$/
/** Matches up to 12 characters, with the separators after them. */
const pieceOfWord = /.{1,12}[._:/ -]*/gsu
/** Consecutive ellipses, with the separators before them. */
const ellipsisRun = /[._:/ -]*…+/g
const abbreviationLengthMin = 3

/** Splits a name into parts. A long word, such as a hash, is split further into pieces. */
const splitName = (name: string): string[] => name.split(wordBoundary).flatMap(word => word.match(pieceOfWord) ?? [])

/** One part of a name, compared with the names that begin alike. */
interface ComparedPart {
  readonly part: string
  readonly index: number
  /** The parts that follow the same prefix in any name, including this part. */
  readonly siblings: ReadonlySet<string>
  /** Whether the prefix before this part is itself a name, as for the `dlt` of `orders.dlt` if there is also `orders`. */
  readonly extendsOtherName: boolean
}

/** Finds the parts that distinguish each name from the others. */
export function compareNames(names: readonly string[]): ReadonlyMap<string, NameParts> {
  const partsByPrefix = new Map<string, Set<string>>()
  const allNames = new Set(names)
  /** Splits a name, and adds each part to the shared set of its siblings. */
  const compareParts = (name: string): ComparedPart[] => {
    const comparedParts: ComparedPart[] = []
    let prefix = ''
    for (const part of splitName(name)) {
      const siblings = partsByPrefix.get(prefix) ?? new Set()
      siblings.add(part)
      partsByPrefix.set(prefix, siblings)
      const extendsOtherName = allNames.has(prefix.replace(trailingSeparators, ''))
      comparedParts.push({ part, index: comparedParts.length, siblings, extendsOtherName })
      prefix += part
    }
    return comparedParts
  }
  // The sets of siblings are complete only after all names have been split.
  const comparedNames = names.map(name => ({ name, parts: compareParts(name) }))
  return new Map(comparedNames.map(({ name, parts }) => [name, selectKeyParts(parts)]))
}

/** Whether this part tells the name apart from another name with the same prefix. */
const isDistinguishing = ({ siblings, extendsOtherName }: ComparedPart): boolean => siblings.size > 1 || extendsOtherName

/** Orders the key parts by importance: the distinguishing ones from right to left, then the last part, then the first. */
function selectKeyParts(parts: readonly ComparedPart[]): NameParts {
  const distinguishingParts = parts.filter(isDistinguishing).reverse()
  const lastAndFirstPart = [...parts.slice(-1), ...parts.slice(0, 1)]
  const keyParts = [...new Set([...distinguishingParts, ...lastAndFirstPart])].map(({ part, index, siblings }) => {
    // Without a sibling to compare it with, the last part stays whole: it may differ from an unlisted name anywhere.
    const isLastPartWithoutSiblings = index === parts.length - 1 && siblings.size === 1
    return { index, abbreviation: isLastPartWithoutSiblings ? part : abbreviate(part, [...siblings]) }
  })
  return { parts: parts.map(({ part }) => part), keyParts }
}

/** Returns the shortest beginning of a part that no sibling shares, and that is still long enough to recognize. */
function abbreviate(part: string, siblings: readonly string[]): string {
  const characters = Array.from(part)
  // `billing`, `billing.` and `billing-` count as one word, since only the whole part would tell them apart.
  const normalize = (text: string) => text.replace(trailingSeparators, '')
  const similarSiblings = siblings.filter(other => other[0] === part[0] && normalize(other) !== normalize(part))
  // The ellipsis takes up one character, so an abbreviation must leave out at least two.
  for (let length = abbreviationLengthMin; length < characters.length - 1; length += 1) {
    const abbreviation = characters.slice(0, length).join('')
    if (!similarSiblings.some(other => other.startsWith(abbreviation))) return abbreviation
  }
  return part
}

/** Replaces text with `…` until the name fits. The distinguishing parts are kept first, then as much of both ends as there is room for. */
export function shortenToFit({ parts, keyParts }: NameParts, fits: (text: string) => boolean): string {
  const name = parts.join('')
  if (fits(name)) return name
  // Every part starts as an ellipsis, and is restored if there is room.
  const displayedParts = parts.map(() => '…')
  const format = () => displayedParts.join('').replaceAll(ellipsisRun, '…')
  /** Shows a part in full, or as `text` if that is given, unless the name would then no longer fit. Returns whether it is shown. */
  const tryToShow = (index: number, text = parts[index] ?? ''): boolean => {
    const previousText = displayedParts[index] ?? ''
    displayedParts[index] = text
    if (text === previousText || fits(format())) return true
    displayedParts[index] = previousText
    return false
  }
  // First restore the key parts in abbreviated form, and then in full.
  for (const { index, abbreviation } of keyParts) {
    const isWholePart = abbreviation === parts[index]
    tryToShow(index, isWholePart ? abbreviation : `${abbreviation}…`)
  }
  for (const { index } of keyParts) tryToShow(index)
  // Then restore the other parts, working inwards from both ends.
  let start = 0
  let end = parts.length - 1
  while (start <= end) {
    const isEndShown = tryToShow(end)
    const isStartShown = tryToShow(start)
    if (!isEndShown && !isStartShown) break
    if (isEndShown) end -= 1
    if (isStartShown) start += 1
  }
  // If nothing fits, the full name is better than a lone ellipsis.
  const shortenedName = format()
  return shortenedName === '…' ? name : shortenedName
}
