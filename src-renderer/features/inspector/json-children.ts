// Splits a JSON object or array into its direct children, without parsing them. `{"id": 7, "tags": ["a"]}` has the children `id`, with
// the text `7`, and `tags`, with the text `["a"]`. So numbers keep all their digits, and large values stay cheap.
// The text may be *cut*: only the start of a large value was loaded, so the JSON ends early, as in `{"name": "Ad`.
import { forEachChild, isJson, parseString, skipWhitespace, valueEnd } from '../../../src-main/shared/json/json-scanner.ts'

interface JsonText {
  readonly json: string
  readonly isCut: boolean
}

/** A member of an object, with its name, or an element of an array, with its index. */
export interface ScannedJsonChild extends JsonText {
  readonly nameOrIndex: string | number
}

interface JsonChildren {
  readonly kind: 'object' | 'array'
  readonly count: number
  readonly read: (index: number) => ScannedJsonChild
}

/** Returns null if the value has no children: it is empty, or it is not an object or an array. */
export function scanJsonChildren({ json, isCut }: JsonText): JsonChildren | null {
  const text = isCut ? json : unwrapEmbeddedJson(json)
  const from = skipWhitespace(text, 0)
  if (text[from] !== '{' && text[from] !== '[') return null
  const { names, starts } = findValueStarts(text, from, isCut)
  if (starts.length === 0) return null
  return {
    kind: text[from] === '{' ? 'object' : 'array',
    count: starts.length,
    read: index => {
      const start = starts[index] ?? 0
      const end = valueEnd(text, start)
      return { nameOrIndex: names[index] ?? index, json: text.slice(start, end), isCut: isCut && end >= text.length }
    },
  }
}

/** Matches a JSON string whose content starts like an object or an array. Only the start of a value is tested. */
const embeddedJsonStart = /^"(?:\s|\\[nrt])*[{[]/
const testedCharsMax = 200

/** Returns the JSON inside a string such as `"{\"id\": 1}"`, so that it can be split too. Any other JSON is returned as it is. */
function unwrapEmbeddedJson(json: string): string {
  if (!embeddedJsonStart.test(json.slice(0, testedCharsMax))) return json
  const content = parseString(json)
  return content !== undefined && isJson(content) ? content : json
}

/** Finds where the value of each child of the object or array at `from` starts. `names` is empty for an array. */
function findValueStarts(text: string, from: number, isCut: boolean): { names: string[]; starts: number[] } {
  const itemStarts: number[] = []
  // As in JSON.parse and in queries, the last member with a name wins.
  const memberStarts = new Map<string, number>()
  // The callback must return the end of each value, where the scanner continues.
  forEachChild(text, from, (nameOrIndex, valueStart) => {
    const end = valueEnd(text, valueStart)
    // A number or literal at the cut is left out, because its first digits would look like another number.
    const isCutLiteral = isCut && end >= text.length && !/["{[]/.test(text.charAt(valueStart))
    if (isCutLiteral) return end
    if (typeof nameOrIndex === 'string') memberStarts.set(nameOrIndex, valueStart)
    else itemStarts[nameOrIndex] = valueStart
    return end
  })
  const isObject = text[from] === '{'
  return { names: [...memberStarts.keys()], starts: isObject ? [...memberStarts.values()] : itemStarts }
}
