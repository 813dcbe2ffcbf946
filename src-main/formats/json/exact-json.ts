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
  const root: ExactJson[] = []
  const open: Container[] = [{ list: root }]
  forEachToken(text, token => {
    const inner = open.at(-1) as Container
    if (token === '}' || token === ']') open.pop()
    else if (token === '{' || token === '[') {
      const made: Container = token === '[' ? { list: [] } : { map: new Map(), key: undefined }
      put(inner, 'list' in made ? made.list : made.map)
      open.push(made)
    } else if (token !== ',' && token !== ':') put(inner, scalar(token))
    return true
  })
  return root[0] as ExactJson
}

type Container = { readonly list: ExactJson[] } | { readonly map: Map<string, ExactJson>; key: string | undefined }

/** Appends to an array or object. In an object, keys and values alternate. */
function put(inner: Container, value: ExactJson): void {
  if ('list' in inner) inner.list.push(value)
  else if (inner.key === undefined) inner.key = value as string
  else {
    inner.map.set(inner.key, value)
    inner.key = undefined
  }
}

function scalar(token: string): ExactJson {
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
  const text = textOf(json, 0)
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}

function textOf(json: ExactJson, depth: number): string {
  if (json instanceof LongNumber) return json.text
  if (typeof json !== 'object' || json === null) return JSON.stringify(json)
  if (depth > 5) return '…'
  if (json instanceof Map)
    return `{${[...json].slice(0, 10).map(([key, value]) => `${JSON.stringify(key)}:${textOf(value, depth + 1)}`)}}`
  return `[${(json as readonly ExactJson[]).slice(0, 10).map(value => textOf(value, depth + 1))}]`
}

/** Parses JSON. Integers that do not fit into a number exactly become bigints. Throws SyntaxError. */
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
  if (marked.length === text.length) return plain
  return JSON.parse(marked, (_name, value: unknown) =>
    typeof value === 'string' && value.startsWith(marker) ? revive(value.slice(marker.length)) : value,
  )
}
