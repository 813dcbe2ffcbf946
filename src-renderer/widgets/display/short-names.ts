/** A name, split into the parts that shortening keeps, abbreviates or leaves out. */
export interface NameParts {
  readonly parts: readonly string[]
  /**
   * The parts to keep, most important first, with their shortest distinct form: those at which another name with the same beginning
   * ends or continues differently, then both ends, since the cluster may have similar names that are not listed.
   */
  readonly keyParts: readonly { readonly index: number; readonly abbreviation: string }[]
}

/** After separators, between the words of camelCase, and after the leading zeros of a number. */
const boundary = /(?<=[._:/ -])(?![._:/ -])|(?<=\p{Ll})(?=\p{Lu})|(?<=000)(?=[1-9]|0\b)/u

const trailingSeparators = /[._:/ -]+$/

/** A long run, such as a hash, is split into pieces. */
const splitName = (name: string): string[] => name.split(boundary).flatMap(word => word.match(/.{1,12}[._:/ -]*/gsu) ?? [])

/** Finds the parts that distinguish each name from the others. */
export function compareNames(names: readonly string[]): ReadonlyMap<string, NameParts> {
  const continuations = new Map<string, Set<string>>()
  const whole = new Set(names)
  const paths = names.map(name => {
    let prefix = ''
    const steps = splitName(name).map((part, index) => {
      const siblings = continuations.get(prefix) ?? new Set()
      continuations.set(prefix, siblings.add(part))
      const extendsOtherName = whole.has(prefix.replace(trailingSeparators, ''))
      prefix += part
      return { part, index, siblings, extendsOtherName }
    })
    return { name, steps }
  })
  return new Map(
    paths.map(({ name, steps }) => {
      const forks = steps.filter(step => step.siblings.size > 1 || step.extendsOtherName).reverse()
      const ends = [...steps.slice(-1), ...steps.slice(0, 1)]
      const keyParts = [...new Set([...forks, ...ends])].map(({ part, index, siblings }) => ({
        index,
        abbreviation: index === steps.length - 1 && siblings.size === 1 ? part : abbreviate(part, [...siblings]),
      }))
      return [name, { parts: steps.map(({ part }) => part), keyParts }]
    }),
  )
}

/** Returns the shortest beginning of a part that no sibling shares, and that is still long enough to recognize. */
function abbreviate(part: string, siblings: readonly string[]): string {
  const characters = Array.from(part)
  // `billing`, `billing.` and `billing-` count as one word, since only the whole part would tell them apart.
  const normalize = (text: string) => text.replace(trailingSeparators, '')
  const others = siblings.filter(other => other[0] === part[0] && normalize(other) !== normalize(part))
  // Leaving out less than two characters saves nothing.
  for (let length = 3; length < characters.length - 1; length += 1) {
    const start = characters.slice(0, length).join('')
    if (!others.some(other => other.startsWith(start))) return start
  }
  return part
}

/** Replaces text with `…` until the name fits. The distinguishing parts are kept first, then as much of both ends as there is room for. */
export function shortenToFit({ parts, keyParts }: NameParts, fits: (text: string) => boolean): string {
  const name = parts.join('')
  if (fits(name)) return name
  const shown = parts.map(() => '…')
  const format = () => shown.join('').replaceAll(/[._:/ -]*…+/g, '…')
  const show = (index: number, text = parts[index] ?? ''): boolean => {
    const before = shown[index] ?? ''
    shown[index] = text
    if (text === before || fits(format())) return true
    shown[index] = before
    return false
  }
  for (const { index, abbreviation } of keyParts) show(index, abbreviation === parts[index] ? abbreviation : `${abbreviation}…`)
  for (const { index } of keyParts) show(index)
  let start = 0
  let end = parts.length - 1
  while (start <= end) {
    const hasEnd = show(end)
    const hasStart = show(start)
    if (!hasEnd && !hasStart) break
    if (hasEnd) end -= 1
    if (hasStart) start += 1
  }
  return format() === '…' ? name : format()
}
