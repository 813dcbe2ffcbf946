import { randomBytes } from 'node:crypto'
import { replaceNumbers, forEachToken, parseString } from '../../shared/json/json-scanner.ts'

/** Parsed JSON that preserves what binary encoders need: every digit of a number, and the order of keys. */
export type ExactJson = null | boolean | string | number | LongNumber | readonly ExactJson[] | ReadonlyMap<string, ExactJson>

/** A number that JavaScript would alter, because it has too many digits or trailing zeros. */
export class LongNumber {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

/** Throws SyntaxError, as JSON.parse does. */
export function parseExactJson(text: string): ExactJson {
  // JSON.parse checks the text first, so that its error gives the position and the code below can assume valid JSON.
  JSON.parse(text)
  // The top-level value is collected in this array, so that every value has a container.
  const root: ExactJson[] = []
  // The objects and arrays that are not closed yet, innermost last.
  const openContainers: Container[] = [{ list: root }]
  forEachToken(text, token => {
    const parent = openContainers.at(-1) as Container
    if (token === '}' || token === ']') openContainers.pop()
    else if (token === '{' || token === '[') {
      const child: Container = token === '[' ? { list: [] } : { map: new Map(), key: undefined }
      addToContainer(parent, 'list' in child ? child.list : child.map)
      openContainers.push(child)
    } else if (token !== ',' && token !== ':') addToContainer(parent, parseScalar(token))
    return true
  })
  return root[0] as ExactJson
}

/** An array or object that is being filled. `key` is the key whose value comes next. */
type Container = { readonly list: ExactJson[] } | { readonly map: Map<string, ExactJson>; key: string | undefined }

/** Appends to an array or object. In an object, keys and values alternate. */
function addToContainer(container: Container, value: ExactJson): void {
  if ('list' in container) container.list.push(value)
  else if (container.key === undefined) container.key = value as string
  else {
    container.map.set(container.key, value)
    container.key = undefined
  }
}

function parseScalar(token: string): ExactJson {
  if (token[0] === '"') return parseString(token) as string
  if (token === 'null') return null
  if (token === 'true' || token === 'false') return token === 'true'
  const number = Number(token)
  // Beyond 2^53, a JavaScript number may differ from the text even if it is written with the same digits.
  const isExact = String(number) === token && (Number.isSafeInteger(number) || !Number.isInteger(number))
  return isExact ? number : new LongNumber(token)
}

/** Abbreviates a value for an error message. */
export function abbreviateJson(json: ExactJson): string {
  const text = formatShortened(json, /* depth */ 0)
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}

const shownDepthMax = 5
const shownItemsMax = 10

function formatShortened(json: ExactJson, depth: number): string {
  if (json instanceof LongNumber) return json.text
  if (typeof json !== 'object' || json === null) return JSON.stringify(json)
  if (depth > shownDepthMax) return '…'
  if (json instanceof Map) {
    const members = [...json]
      .slice(0, shownItemsMax)
      .map(([key, value]) => `${JSON.stringify(key)}:${formatShortened(value, depth + 1)}`)
    return `{${members.join(',')}}`
  }
  const items = (json as readonly ExactJson[]).slice(0, shownItemsMax).map(value => formatShortened(value, depth + 1))
  return `[${items.join(',')}]`
}

/** Parses JSON. Integers that a number cannot hold exactly, which have at least 16 digits, become bigints. Throws SyntaxError. */
export const parseWithBigInts = (text: string): unknown =>
  /\d{16}/.test(text) ? parseKeepingNumbers(text, isLongInteger, BigInt) : JSON.parse(text)

const isLongInteger = (token: string): boolean => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token))

const marker = `\u0000${randomBytes(12).toString('hex')}:`

/**
 * Parses JSON, but hands the text of each number for which `isKept` is true to `revive`. Such a number gets past `JSON.parse` as a
 * string that begins with a random marker. Throws SyntaxError.
 */
export function parseKeepingNumbers(
  text: string,
  isKept: (token: string) => boolean,
  revive: (token: string) => unknown,
): unknown {
  // Parse the original text first, so that an error names the right position.
  const plain: unknown = JSON.parse(text)
  const marked = replaceNumbers(text, token => (isKept(token) ? JSON.stringify(marker + token) : token))
  const hasKeptNumbers = marked.length !== text.length
  if (!hasKeptNumbers) return plain
  return JSON.parse(marked, (_name, value: unknown) =>
    typeof value === 'string' && value.startsWith(marker) ? revive(value.slice(marker.length)) : value,
  )
}
