import type { ParsedOf } from '../../contract/contract.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { badInput } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { fieldPicker } from '../../formats/json/json-fields.ts'
import { sandboxedExpression } from './javascript-filter.ts'
import { exactValues, pathTree } from '../../formats/json/exact-fields.ts'
import { comparesExactly, comparesShown, losesDigits, needsText } from './exact-compare.ts'
import { compares, parsePath, valuesAt, type PathOperator } from '../../formats/json/json-path.ts'
import { requiredText } from './required-text.ts'
import { inShownText, isShown, type Place, type TextTest } from './shown-text.ts'
import { parseTime } from '../../contract/text/typed-time.ts'

export type Filter = ParsedOf<'records.scan'>['filter']

/** `matches` throws DecodeError, or what the user's expression throws. Callers count these records, and go on. */
export interface RecordFilter {
  matches(partition: number, record: LogRecord): boolean
  /** Bytes that show which batches have no match, so that these can be skipped. Undefined when there are no such bytes. */
  readonly needle: Needle | undefined
}

export interface Needle {
  /** Every matching record contains them, unless one of its `decodedParts` is not plain text. */
  readonly bytes: Uint8Array
  readonly caseSensitive: boolean
  /** The parts whose decoded text may match although their bytes do not. */
  readonly decodedParts: readonly Part[]
}

/** Throws BAD_INPUT for an invalid filter. */
export function recordFilter(filter: Filter, decoding: Decoding): RecordFilter {
  switch (filter.kind) {
    case 'text':
      return textFilter(filter, decoding)
    case 'regex':
      return regexFilter(filter, decoding)
    case 'exactKey':
      return exactKeyFilter(Buffer.from(filter.key, 'base64'))
    case 'header':
      return {
        needle: { bytes: utf8(filter.name), caseSensitive: true, decodedParts: [] },
        matches: (_partition, record) => hasHeader(record, filter, decoding),
      }
    case 'path':
      return pathFilter(filter, decoding)
    case 'javascript':
      return { needle: undefined, matches: sandboxedExpression(filter.expression, decoding) }
  }
}

/** An empty key has no bytes to search for. */
const exactKeyFilter = (key: Buffer): RecordFilter => ({
  needle: key.length === 0 ? undefined : { bytes: key, caseSensitive: true, decodedParts: [] },
  matches: (_partition, record) => record.key !== null && key.equals(record.key),
})

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)

function textFilter(filter: Extract<Filter, { kind: 'text' }>, decoding: Decoding): RecordFilter {
  const folded = textFolding(filter)
  const wanted = folded(filter.text)
  const test = (text: string) => (filter.isWhole === true ? folded(text) === wanted : folded(text).includes(wanted))
  const shown = { test, dependsOnLayout: filter.isWhole === true || layout.test(filter.text) }
  return { needle: textNeedle(filter), matches: inShownText(filter.in, decoding, shown) }
}

/** Removes the differences that nobody sees, or that the user does not care about. */
function textFolding({ text, caseSensitive }: Extract<Filter, { kind: 'text' }>): (text: string) => string {
  // An accent may be a character of its own, as in the file names of macOS.
  const composed = hasTwoForms(text) ? (given: string) => given.normalize('NFC') : (given: string) => given
  if (caseSensitive) return composed
  // The lower case of Σ depends on whether a word ends there.
  if (/[σς]/i.test(text)) return given => composed(given).toLowerCase().replaceAll('ς', 'σ')
  return given => composed(given).toLowerCase()
}

const hasTwoForms = (text: string): boolean => text.normalize('NFC') !== text.normalize('NFD')

/** White space, and what JSON may have white space around. */
const layout = /[\s{}[\],:"]/

const partsOf: Readonly<Record<Place, readonly Part[]>> = {
  key: ['key'],
  value: ['value'],
  headers: ['header'],
  any: ['key', 'value', 'header'],
}

/** The longest piece that has the same bytes in every layout. Letters beyond ASCII change their bytes with their case and their form. */
function textNeedle({ text, caseSensitive, in: where }: Extract<Filter, { kind: 'text' }>): Needle | undefined {
  const isExact = caseSensitive && !hasTwoForms(text)
  const pieces = isExact ? text.split(/[\s{}[\],:"\\]+/) : text.normalize('NFC').split(/[\s{}[\],:"\\\u0080-\uffff]+/)
  const longest = pieces.reduce((a, b) => (b.length > a.length ? b : a), '')
  return longest === '' ? undefined : { bytes: utf8(longest), caseSensitive, decodedParts: partsOf[where] }
}

function regexFilter(filter: Extract<Filter, { kind: 'regex' }>, decoding: Decoding): RecordFilter {
  const matches = inShownText(filter.in, decoding, regexTest(filter))
  return { needle: textNeedle({ ...filter, kind: 'text', text: requiredText(filter.pattern) }), matches }
}

function regexTest(filter: Extract<Filter, { kind: 'regex' }>): TextTest {
  try {
    const pattern = new RegExp(filter.pattern, filter.caseSensitive ? 'u' : 'iu')
    return { test: text => pattern.test(text), dependsOnLayout: !withoutLayout.test(filter.pattern) }
  } catch (error) {
    throw badInput(`pattern: ${(error as Error).message}`)
  }
}

/** Patterns of these parts match no white space, and nothing beside it: words, digits, escaped punctuation, groups and repetitions. */
const withoutLayout = /^(?:[\w|()*+?/@#%&=;<>~'-]|\\[dw./+*?()|-])+$/

function hasHeader(record: LogRecord, filter: Extract<Filter, { kind: 'header' }>, decoding: Decoding): boolean {
  const { name: wanted, value: text } = filter
  const shown = { test: (given: string) => text !== null && given.includes(text), dependsOnLayout: true }
  return record.headers.some(
    ({ name, value }) => name === wanted && (text === null || isShown('header', value, record, decoding, shown)),
  )
}

function pathFilter(filter: Extract<Filter, { kind: 'path' }>, decoding: Decoding): RecordFilter {
  const steps = parsePath(filter.path)
  const tree = pathTree([steps])
  const { operator, operand } = filter
  const isLongOperand = losesDigits(operand)
  const asTime = timeComparison(filter)
  const [first] = steps
  const picked = typeof first === 'string' ? fieldPicker([first]) : undefined
  const textOf = (value: Uint8Array, record: LogRecord) => withoutMark(decoding.compact('value', value, record))
  const valuesOf = (value: Uint8Array, record: LogRecord): unknown[] => {
    const fields = picked === undefined || decoding.isBinary('value', value, record) ? undefined : picked(value)
    if (fields === undefined) return valuesAt(jsonOf(textOf(value, record)), steps)
    const [field] = fields
    return field === undefined ? [] : valuesAt(typeof field === 'number' ? field : jsonOf(field), steps, 1)
  }
  return {
    needle: undefined,
    matches(_partition, record) {
      const { value } = record
      if (value === null) return false
      const values = valuesOf(value, record)
      if (asTime !== undefined) return values.some(found => asTime(found) ?? comparesShown(found, operator, operand))
      // Exact comparison is slow, and few values need it.
      if (isLongOperand || values.some(found => needsText(found, operator)))
        return (exactValues(textOf(value, record), tree, 1)[0] ?? []).some(token => comparesExactly(token, operator, operand))
      return values.some(found => comparesShown(found, operator, operand))
    },
  }
}

/** Removes a byte order mark, which JSON.parse would refuse. */
const withoutMark = (text: string): string => (text.charCodeAt(0) === 0xfeff ? text.slice(1) : text)

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new DecodeError('not JSON')
  }
}

interface TimeOperand {
  readonly operator: PathOperator
  readonly operand: string
  /** Applies to times without a time zone, on both sides. */
  readonly timeZone?: string | undefined
}

/**
 * Compares values with a time that the user typed. Both may have any form: ISO 8601, a date from a spreadsheet, a number since
 * 1970. Undefined if the operand is not a time; the comparison returns undefined for values that are not times. Throws BAD_INPUT
 * for an ambiguous date.
 */
function timeComparison({
  operator,
  operand,
  timeZone = 'UTC',
}: TimeOperand): ((value: unknown) => boolean | undefined) | undefined {
  if (operator === 'contains' || operator === 'exists' || operand.trim() === '' || !Number.isNaN(Number(operand)))
    return undefined
  const reading = { timeZone, nowMs: null }
  const wanted = parseTime(operand, reading)
  if ('problem' in wanted) {
    if (wanted.isUnclear === true && operator !== '=' && operator !== '!=') throw badInput(`operand: ${wanted.problem}`)
    return undefined
  }
  return value => {
    if (typeof value !== 'string' && typeof value !== 'number') return undefined
    const found = parseTime(String(value), reading)
    return 'problem' in found ? undefined : compares(found.timestampMs - wanted.timestampMs, operator, '0')
  }
}
