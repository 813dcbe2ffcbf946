// Lets the JSON of `browse --editable` pass through a tool such as jq, without a second copy of anything that an edit could remove.
// A number that the tool would round becomes `{"$number":"9007199254740993"}`. Any other stays a number, and if the tool would respell it,
// as 1.50 into 1.5, `decodedAs.spelling` has its pattern without digits: `#.##`.
import { crc32 } from 'node:zlib'
import { z } from 'zod'
import { forEachToken, minifyJson, parseString } from '../../shared/json/json-scanner.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import {
  isLarge,
  isPrintedDouble,
  mayBeFragile,
  normalizeNumber,
  numberLiteral,
  replaceLiterals,
  unquoteNumber,
} from './original-literals.ts'

const escapeHex = (char: string): string => char.charCodeAt(0).toString(16).padStart(4, '0')
const escapeLower = (char: string): string => `\\u${escapeHex(char)}`
const escapeUpper = (char: string): string => `\\u${escapeHex(char).toUpperCase()}`
const nonAscii = /[\u0080-\uffff]/g

/** How common serializers escape a string, given the token of `JSON.stringify`. */
const escapeStyles = {
  plain: (token: string) => token,
  python: (token: string) => token.replace(/[\u007f-\uffff]/g, escapeLower),
  jackson: (token: string) => token.replace(nonAscii, escapeUpper),
  php: (token: string) => token.replace(nonAscii, escapeLower).replaceAll('/', '\\/'),
  slashes: (token: string) => token.replaceAll('/', '\\/'),
  go: (token: string) => token.replace(/[<>&\u2028\u2029]/g, escapeLower),
  gson: (token: string) => token.replace(/[<>&='\u2028\u2029]/g, escapeLower),
  dotnet: (token: string) =>
    token.replace(/\\.|[<>&'+`\u007f-\uffff]/g, it => (it === '\\"' ? '\\u0022' : it.length === 1 ? escapeUpper(it) : it)),
}

type EscapeStyle = keyof typeof escapeStyles
const escapeStyleNames = Object.keys(escapeStyles) as EscapeStyle[]

const escapeStrings = (json: string, style: EscapeStyle): string =>
  minifyJson(json, undefined, token => (token[0] === '"' ? escapeStyles[style](JSON.stringify(JSON.parse(token))) : token))

/** Takes minified JSON. Returns undefined if its strings have no optional escapes. */
export function detectEscapes(json: string): Spelling['escapes'] {
  if (!/\\[u/]/.test(json)) return undefined
  const style = escapeStyleNames.find(name => escapeStrings(json, name) === json) ?? 'unknown'
  return style === 'plain' ? undefined : style
}

/** Whether a tool would lose data: jq keeps only the last of two members with one name, and replaces an unpaired surrogate. */
export function losesDataWhenParsed(json: string): boolean {
  const openObjects: Set<string | undefined>[] = []
  let previous = ''
  let losesData = false
  forEachToken(json, token => {
    if (token === '{') openObjects.push(new Set())
    else if (token === '}') openObjects.pop()
    else if (token === ':') {
      const name = parseString(previous)
      losesData = openObjects.at(-1)?.has(name) === true
      openObjects.at(-1)?.add(name)
    } else if (token.includes('\\u')) losesData = /\p{Surrogate}/u.test(parseString(token) ?? '')
    previous = token
    return !losesData
  })
  return losesData
}

const spellingSchema = z.object({
  /** For each field with a respelled number, its tag and the pattern of each of its numbers. A pattern is empty if none is needed. */
  numbers: z.array(z.tuple([z.number(), z.array(z.string())])).optional(),
  escapes: z.enum([...escapeStyleNames, 'unknown']).optional(),
})

/** Describes the value of a line. */
export type Spelling = z.infer<typeof spellingSchema>

/** Every tool that parses and prints the line respells this number, whereas a text editor leaves it alone. */
const probe = '"probe":1.0e0'

export const formatSpelling = (spelling: Spelling): string =>
  `{${probe}${JSON.stringify(spelling)
    .replace(/^\{(?=")/, '{,')
    .slice(1)}`

/** A name can be personal data, as in a map by email address. One byte finds a field again after an edit, but cannot identify it. */
const computeTag = (path: string): number => crc32(path) & 0xff

function findPattern(token: string): string {
  if (String(Number(token)) === token && !/e|^-?0\.0000/.test(token)) return ''
  const [, whole = '', fraction = '', letter = '', sign = '', exponent = ''] =
    /^-?(\d+)(\.\d+)?(?:([eE])([+-]?)(\d+))?$/.exec(token) ?? []
  const exponentWidth = exponent.startsWith('0') ? exponent.length : 1
  const pattern =
    letter === '' ? `0${fraction}` : `${whole}${fraction}${letter}${sign === '+' ? sign : ''}${'0'.repeat(exponentWidth)}`
  return pattern.replace(/\d/g, '#')
}

/** Returns the token as it is if the pattern cannot express its value, or has an exponent and cannot have come from this number. */
function applyPattern(token: string, pattern: string): string {
  const [, whole, fraction = '', letter, plus, exponentWidth = ''] = /^(#+)(?:\.(#+))?(?:([eE])(\+?)(#+))?$/.exec(pattern) ?? []
  const [, sign = '', digits = '', pointText = '1'] = /^(-?)0\.(\d+)e(-?\d{1,3})$/.exec(normalizeNumber(token)) ?? []
  if (whole === undefined) return token
  const exponent = letter === undefined ? 0 : Number(pointText) - whole.length
  const point = Number(pointText) - exponent
  const wholeLength = Math.max(point, 1)
  const padded = ('0'.repeat(wholeLength - point) + digits).padEnd(wholeLength + fraction.length, '0')
  const mantissa = `${sign}${padded.slice(0, wholeLength)}${padded.length > wholeLength ? '.' : ''}${padded.slice(wholeLength)}`
  const exponentDigits = String(Math.abs(exponent)).padStart(exponentWidth.length, '0')
  const spelled = letter === undefined ? mantissa : `${mantissa}${letter}${exponent < 0 ? '-' : plus}${exponentDigits}`
  if (letter !== undefined && findPattern(spelled) !== pattern) return token
  return numberLiteral.test(spelled) && normalizeNumber(spelled) === normalizeNumber(token) ? spelled : token
}

const hasExponent = (text: string): boolean => /e/i.test(text)

/** Even a large integer that a double prints unchanged needs protection, because adding 1 to it would have no effect. */
function needsProtection(token: string, pattern: string): boolean {
  return (isLarge(token) && !hasExponent(token)) || applyPattern(String(Number(token)), pattern) !== token
}

/** Takes an object or array that has no `$number` of its own. */
export function protectNumbers(json: string): { readonly json: string; readonly numbers?: Spelling['numbers'] } {
  if (!mayBeFragile.test(json)) return { json }
  const patternsByTag = new Map<number, string[]>()
  const protectedJson = replaceLiterals('.value', json, (path, token) => {
    if (!numberLiteral.test(token)) return undefined
    const pattern = findPattern(token)
    if (needsProtection(token, pattern)) return `{"$number":"${token}"}`
    const tag = computeTag(path)
    const patterns = patternsByTag.get(tag) ?? []
    patterns.push(pattern)
    patternsByTag.set(tag, patterns)
    return undefined
  })
  const numbers = [...patternsByTag].filter(([, patterns]) => patterns.some(it => it !== ''))
  return { json: protectedJson, numbers: numbers.length > 0 ? numbers : undefined }
}

export const numberMarker = '"$number"'

export const unquoteNumbers = (json: string): string =>
  json.includes(numberMarker)
    ? replaceLiterals('', json, (_path, text) => (text[0] === '{' ? unquoteNumber(text) : undefined))
    : json

/** Undoes what a tool has done to the JSON of the line's member `name`. Throws rather than let a number pass that may have been rounded. */
export function restoreSpelling(name: string, json: string, spellingJson: string): string {
  if (minifyJson(spellingJson).includes(probe)) return json
  const parsed = spellingSchema.safeParse(tryParseJson(spellingJson))
  if (!parsed.success) throw new Error('“decodedAs” is not valid. Print the record again')
  const { numbers = [], escapes = 'plain' } = name === 'value' ? parsed.data : {}
  if (escapes === 'unknown')
    throw new Error(
      'the escapes in the value’s strings cannot be restored. To write the same text without them, add del(.decodedAs.spelling.escapes) to the jq filter',
    )
  const takePattern = createPatternSource(`.${name}`, json, new Map(numbers))
  return replaceLiterals(`.${name}`, escapeStringsOutsideMarkers(json, escapes), (path, token) => {
    if (!numberLiteral.test(token)) return undefined
    const pattern = takePattern(path)
    const spelled = applyPattern(token, pattern)
    const staysFloat = hasExponent(pattern) && hasExponent(spelled)
    if (!staysFloat && isPrintedDouble(token))
      throw new Error(`${path} is ${token}, which may have been rounded. Write it with all its digits, as {"$number":"DIGITS"}`)
    return spelled
  })
}

/** The `+` of an exponent is escaped in one style, but a `$number` must stay recognizable. */
const escapeStringsOutsideMarkers = (json: string, style: EscapeStyle): string =>
  escapeStrings(json, style).replace(/(\{"\$number":"[-\d.]+[eE])\\u002B/g, '$1+')

/** The returned function gives the pattern of each plain number in turn. If an edit has changed their count, only a shared one applies. */
function createPatternSource(
  rootPath: string,
  json: string,
  patternsByTag: ReadonlyMap<number, string[]>,
): (path: string) => string {
  if (patternsByTag.size === 0) return () => ''
  const counts = new Map<number, number>()
  replaceLiterals(rootPath, json, (path, token) => {
    if (numberLiteral.test(token)) counts.set(computeTag(path), (counts.get(computeTag(path)) ?? 0) + 1)
    return undefined
  })
  const unused = new Map<number, string[]>()
  for (const [tag, patterns] of patternsByTag) {
    const count = counts.get(tag) ?? 0
    if (count === patterns.length || (count < patterns.length && new Set(patterns).size === 1))
      unused.set(tag, patterns.toReversed())
  }
  return path => unused.get(computeTag(path))?.pop() ?? ''
}
