// Finds the literals that JSON tools change: jq 1.6 turns 9007199254740993 into 9007199254740992, and 1.10 into 1.1.
// In the lines of 0.8.0, `decodedAs.originals` lists each of them as `[path, text, copy]`, as in `[".value.total","1.10",1.10]`.
// No tool changes the text, whereas the copy goes through the same changes as the literal. So a literal that equals its copy is unedited.
// A path has no array indexes, so that elements can be added, removed and sorted.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { forEachToken, isJson, minifyJson, parseString, splitChildren, valueEnd } from '../../shared/json/json-scanner.ts'

export interface Original {
  readonly path: string
  readonly text: string
}

const headerPath = '.headers[][]'
/** The bytes of a key or header identify something, so its spaces and escapes matter too. */
const isKeptWhole = (path: string): boolean => path === '.key' || path === headerPath

const numberSource = String.raw`-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?`
export const numberLiteral = new RegExp(`^${numberSource}$`)
/** How a user writes a number that no tool can round. */
const quotedNumber = new RegExp(String.raw`\{\s*"\$number"\s*:\s*"(${numberSource})"\s*\}`, 'y')
/** Saves most documents from being tokenized. It matches all that have a fragile literal, and a few others. */
export const mayBeFragile = /(?:^|[:,[])\s*(?:-?(?:[\d.]{16}|[\d.]+[eE]|0\.0000)|(?:-?\d+\.\d*0|-0)\s*[,\]}])|"\$number"/

/** Matches all documents with a number beyond 2^53, and a few others. */
export const mayHaveLargeNumber = /(?:^|[:,[])\s*-?(?:\d{16}|[\d.]+[eE])/

export const isLarge = (token: string): boolean => Math.abs(Number(token)) > Number.MAX_SAFE_INTEGER

export const unquoteNumber = (quoted: string): string =>
  (JSON.parse(quoted) as { $number: string }).$number.replace(/^(-?)0+(?=\d)/, '$1')

interface ReturnedOriginal extends Original {
  /** Minified. */
  readonly copy: string
  readonly isRewritten: boolean
}

/** Restores the unedited literals of one line. Throws rather than let a number pass that may have been rounded. */
export class OriginalLiterals {
  readonly #all: readonly ReturnedOriginal[]
  /** By path and copy. */
  readonly #groups: ReadonlyMap<string, { readonly unused: ReturnedOriginal[]; readonly isAmbiguous: boolean }>
  /** The literals that are not restored, because they are new or were not at risk. */
  readonly #others: Original[] = []

  constructor(originalsJson: string) {
    this.#all = [...splitChildren(originalsJson).values()].map(parseOriginal)
    const groups = [...groupedBy(this.#all, it => `${it.path} ${it.copy}`)]
    this.#groups = new Map(
      groups.map(([id, group]) => [
        id,
        { unused: group.toReversed(), isAmbiguous: new Set(group.map(it => normalizeNumber(it.text))).size > 1 },
      ]),
    )
  }

  /** Takes the JSON of the line's member `name`. */
  restore(name: string, json: string): string {
    if (this.#all.length === 0 && !mayBeFragile.test(json)) return json
    return replaceLiterals(
      `.${name}`,
      json,
      (path, text) => this.#restoreLiteral(path, text),
      (path, text) => {
        const group = this.#groups.get(`${path} ${minifyJson(text)}`)
        const original = group?.isAmbiguous === false ? group.unused.pop() : undefined
        return original?.isRewritten ? original.text : undefined
      },
    )
  }

  #restoreLiteral(path: string, text: string): string | undefined {
    const isQuoted = text[0] === '{'
    const group = this.#groups.get(`${path} ${isQuoted ? minifyJson(text) : text}`)
    if (group?.isAmbiguous)
      throw new Error(
        `different numbers in ${path} have all been rounded to ${text}. Edit with a tool that keeps all digits, such as jq 1.7`,
      )
    const original = group?.unused.pop()
    if (original !== undefined) return original.text
    if (isQuoted) return unquoteNumber(text)
    this.#others.push({ path, text })
    return undefined
  }

  /** Call it after the last `restore`. */
  assertNoneRounded(): void {
    const numbers = this.#all.filter(it => numberLiteral.test(it.text))
    const unused = new Set([...this.#groups.values()].flatMap(it => it.unused))
    const rounded = numbers.filter(it => it.isRewritten && normalizeNumber(it.copy) !== normalizeNumber(it.text))
    // A rounded fraction may be as common as 1, so it only counts if it has left its own path.
    const roundedByCopy = new Map(rounded.filter(it => isLarge(it.text) || unused.has(it)).map(it => [it.copy, it.text]))
    const exactTexts = new Set(numbers.map(it => it.text))
    for (const { path, text } of this.#others) {
      const isString = text[0] === '"'
      const candidates = isString ? (text.match(/\d[\d.]*e\+\d+|\d{16,}/g) ?? []).flatMap(it => [it, `-${it}`]) : [text]
      const original = candidates.map(it => roundedByCopy.get(it)).find(it => it !== undefined)
      if (original !== undefined)
        throw new Error(
          `${path} has a rounded form of ${original}. Write it as ${isString ? 'text with all its digits' : `{"$number":"${original}"}`}`,
        )
      if (!isString && !exactTexts.has(text) && isPrintedDouble(text))
        throw new Error(`${path} is ${text}, which may have been rounded. Write it with all its digits, as {"$number":"DIGITS"}`)
    }
  }
}

/** Returns the first number that looks rounded. For JSON without originals, where nothing can tell whether it was. */
export function findRoundedNumber(path: string, json: string): Original | undefined {
  let found: Original | undefined
  replaceLiterals(path, json, (literalPath, text) => {
    if (isRoundedInteger(text)) found ??= { path: literalPath, text }
    return undefined
  })
  return found
}

/** Whether the JSON has a large integer that no double would print. It cannot have passed through a tool that rounds. */
export function hasUnroundedInteger(json: string): boolean {
  let isFound = false
  forEachToken(json, token => {
    isFound ||= /^-?\d{16,}$/.test(token) && isLarge(token) && !isPrintedDouble(token)
    return !isFound
  })
  return isFound
}

function parseOriginal(json: string): ReturnedOriginal {
  const [pathJson = '', textJson = '', copy] = splitChildren(json).values()
  const path = parseString(pathJson)
  const text = parseString(textJson)
  if (path === undefined || text === undefined || copy === undefined || !isJson(text))
    throw new Error('“decodedAs” is not valid. Print or export the record again')
  return { path, text, copy: minifyJson(copy), isRewritten: copy !== text }
}

/** Whether a large number is what a tool prints after rounding. Any other has digits that no double would give, so it is exact. */
export function isPrintedDouble(token: string): boolean {
  const double = Number(token)
  if (!isLarge(token) || !Number.isFinite(double)) return false
  return [String(double), double.toPrecision(17), String(BigInt(double))].map(normalizeNumber).includes(normalizeNumber(token))
}

/** Whether an integer has exactly the 16 or 17 digits that a double prints. One with fewer, such as 1767225600123000000, is just round. */
const isRoundedInteger = (token: string): boolean => /^-?\d{15,16}[1-9]0*$/.test(token) && isPrintedDouble(token)

/** Gives equal numbers the same text. Anything else is returned as it is. */
export function normalizeNumber(token: string): string {
  const [, sign, whole, fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(token) ?? []
  if (whole === undefined) return token
  const digits = (whole + fraction).replace(/^0+/, '')
  const significant = digits.slice(0, digits.split('').findLastIndex(it => it !== '0') + 1)
  return significant === '' ? '0' : `${sign}0.${significant}e${Number(exponent) + digits.length - fraction.length}`
}

type Replace = (path: string, text: string) => string | undefined

/** Offers each scalar and each `{"$number": …}` of valid JSON to `replace`, and each object or array that is kept whole to `replaceWhole`. */
export function replaceLiterals(rootPath: string, json: string, replace: Replace, replaceWhole?: Replace): string {
  const open: { readonly path: string; readonly isObject: boolean }[] = []
  let path = rootPath
  let expectsName = false
  let result = ''
  let copiedTo = 0
  let skippedTo = 0
  const offer = (from: number, to: number, findReplacement: Replace | undefined): boolean => {
    const replacement = findReplacement?.(path, json.slice(from, to))
    if (replacement === undefined) return false
    result += json.slice(copiedTo, from) + replacement
    copiedTo = skippedTo = to
    return true
  }
  forEachToken(json, (token, at) => {
    if (at < skippedTo || token === ':') return true
    if (token === '{' || token === '[') {
      if (replaceWhole !== undefined && isKeptWhole(path) && offer(at, valueEnd(json, at), replaceWhole)) return true
      quotedNumber.lastIndex = at
      if (quotedNumber.test(json)) {
        skippedTo = quotedNumber.lastIndex
        offer(at, skippedTo, replace)
        return true
      }
      expectsName = token === '{'
      open.push({ path, isObject: expectsName })
      if (!expectsName) path += '[]'
    } else if (token === '}' || token === ']') path = open.pop()?.path ?? rootPath
    else if (token === ',') expectsName = open.at(-1)?.isObject === true
    else if (expectsName) {
      path = `${open.at(-1)?.path}.${parseString(token)}`
      expectsName = false
    } else offer(at, at + token.length, replace)
    return true
  })
  return result + json.slice(copiedTo)
}
