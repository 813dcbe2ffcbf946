import { isJson, minifyJson, parseString, splitChildren } from '../../../../../src-main/shared/json/json-scanner.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'

/** The top-level fields of a row's JSON value, by name. */
export interface TopLevelFields {
  /** The strings, numbers and booleans. Numbers stay text, to avoid rounding. */
  readonly scalars: ReadonlyMap<string, { readonly text: string; readonly isNumber: boolean }>
  /** The nulls, objects and arrays, as JSON. */
  readonly nonScalars: ReadonlyMap<string, string>
}

/**
 * Caches the parsed fields, which take as much memory as their rows. The live view keeps rows long after it has shown them, so
 * the whole cache is discarded regularly.
 */
let fieldsCache = new WeakMap<RecordRow, TopLevelFields | null>()
let cacheExpiresAtMs = 0
const cacheLifetimeMs = 30_000

/** Returns null if the value is not a JSON object. */
export function readTopLevelFields(row: RecordRow): TopLevelFields | null {
  const cachedFields = fieldsCache.get(row)
  if (cachedFields !== undefined) return cachedFields
  const { value } = row
  // `poison` says how a value breaks its topic's format. It has a `charIndex` if that is a JSON syntax error.
  const hasSyntaxError = value?.poison?.charIndex !== undefined
  const isReadable = value !== null && row.damage === undefined && !hasSyntaxError
  const fields = isReadable ? parseFields(value.text, value.truncated) : null
  if (performance.now() > cacheExpiresAtMs) {
    fieldsCache = new WeakMap()
    cacheExpiresAtMs = performance.now() + cacheLifetimeMs
  }
  fieldsCache.set(row, fields)
  return fields
}

function parseFields(text: string, isTruncated: boolean): TopLevelFields | null {
  const startsLikeObject = /^\s*\{/.test(text)
  if (!startsLikeObject) return null
  // A truncated preview is incomplete JSON, but its first fields can still be read.
  if (!isTruncated && !isJson(text)) return null
  const scalars = new Map<string, { text: string; isNumber: boolean }>()
  const nonScalars = new Map<string, string>()
  for (const [name, value] of splitChildren(text)) {
    const isNumberOrBoolean = /^(?:-?\d|true$|false$)/.test(value)
    const scalarText = isNumberOrBoolean ? value : parseString(value)
    if (scalarText !== undefined) scalars.set(name, { text: scalarText, isNumber: /^[-\d]/.test(value) })
    else if (isJson(value)) nonScalars.set(name, minifyJson(value))
  }
  return { scalars, nonScalars }
}
