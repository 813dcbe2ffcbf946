import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { PathStep } from '../../shared/fields/field-path.ts'
import type { RecordField } from '../../shared/fields/record-field.ts'
import { afterScalar, afterSpace, backslash, colon, quote, readField } from '../../formats/json/json-bytes.ts'
import { frequentSearch, type Needle, needleSearch, type Pieces } from './needle-search.ts'
import { plainRecords } from './plain-records.ts'
import { listFlattenedPaths } from './record-field.ts'
import type { RecordFields } from './record-fields.ts'

/**
 * A condition that every matching record meets, and that can be checked in the raw bytes of a batch. That is much faster than materializing
 * and decoding each record. It only rules records out: those that pass are still given to the filter.
 */
export type Screen =
  | ({ readonly kind: 'needle' } & Needle)
  | MemberScreen
  | { readonly kind: 'position'; readonly test: MayMatch }
  | { readonly kind: 'every' | 'any'; readonly screens: readonly Screen[] }

/** Somewhere in the part, a JSON member with this name has an object, an array or a value that passes. In a known envelope, the path itself is read. */
interface MemberScreen {
  readonly kind: 'member'
  readonly part: 'key' | 'value'
  readonly steps: readonly PathStep[]
  readonly name: string
  /** False if the path continues after the name. */
  readonly isLast: boolean
  readonly passes: (value: string | number) => boolean
  readonly needsDigits: boolean
}

/** Reports whether the record at the cursor may match. */
type MayMatch = (partition: number, offset: number, timestampMs: number) => boolean

/** Called once per batch. Returns the test for its records. */
export type ScreenCheck = (cursor: RecordCursor, pieces: Pieces) => MayMatch

const needleLength = (screen: Screen): number => (screen.kind === 'needle' ? screen.bytes.length : 0)

/** Needles come first, because they are cheapest, and the longest is the most selective. */
export function everyScreen(given: readonly (Screen | undefined)[]): Screen | undefined {
  const screens = given.filter(it => it !== undefined).sort((a, b) => needleLength(b) - needleLength(a))
  return screens.length > 1 ? { kind: 'every', screens } : screens[0]
}

/** An undefined screen passes every record, so the result is then undefined too. */
export function anyScreen(given: readonly (Screen | undefined)[]): Screen | undefined {
  const screens = given.filter(it => it !== undefined)
  if (screens.length < given.length) return undefined
  return screens.length === 1 ? screens[0] : { kind: 'any', screens }
}

/** Names that JSON writers don't escape, and that cannot be an index or the length of an array. */
const verbatimName = /^(?!\d+$|length$)[ !#-.0-[\]-~]+$/

/** Returns the screen for records in which some value of the field passes. */
export function fieldScreen(field: RecordField, passes: MemberScreen['passes'], needsDigits: boolean): Screen | undefined {
  switch (field.root) {
    case 'key':
    case 'value': {
      const at = field.steps.findLastIndex(step => typeof step === 'string' && verbatimName.test(step))
      const name = field.steps[at]
      if (typeof name !== 'string') return undefined
      return {
        kind: 'member',
        part: field.root,
        steps: field.steps,
        name,
        isLast: at === field.steps.length - 1,
        needsDigits,
        passes,
      }
    }
    case 'header':
      if (typeof field.name !== 'string' || field.name === '' || field.name.includes('\uFFFD')) return undefined
      return { kind: 'needle', bytes: Buffer.from(field.name), caseSensitive: true, decodedParts: [], isInHeaders: true }
    case 'partition':
      return { kind: 'position', test: partition => passes(partition) }
    case 'offset':
      return { kind: 'position', test: (_, offset) => passes(offset) }
    case 'timestamp':
      return { kind: 'position', test: (_partition, _offset, timestampMs) => passes(timestampMs) }
    default:
      return undefined
  }
}

/** Returns undefined if no record can be ruled out. */
export function compileScreen(screen: Screen | undefined, fields: RecordFields): ScreenCheck | undefined {
  switch (screen?.kind) {
    case undefined:
      return undefined
    case 'needle':
      return checkNeedle(screen, fields)
    case 'member':
      return checkMember(screen, fields)
    case 'position':
      return () => screen.test
    case 'every':
    case 'any': {
      const checks = screen.screens.flatMap(it => compileScreen(it, fields) ?? [])
      const isAny = screen.kind === 'any'
      // One alternative without a check lets every record pass.
      const passesAll = isAny ? checks.length < screen.screens.length : checks.length === 0
      return passesAll ? undefined : combineChecks(checks, isAny)
    }
  }
}

const combineChecks =
  (checks: readonly ScreenCheck[], isAny: boolean): ScreenCheck =>
  (cursor, pieces) => {
    const tests = checks.map(check => check(cursor, pieces))
    return tests.reduce((first, second) =>
      isAny
        ? (partition, offset, timestampMs) => first(partition, offset, timestampMs) || second(partition, offset, timestampMs)
        : (partition, offset, timestampMs) => first(partition, offset, timestampMs) && second(partition, offset, timestampMs),
    )
  }

function checkNeedle(needle: Needle, fields: RecordFields): ScreenCheck {
  const searchIn = needleSearch(needle)
  const plainIn = plainRecords(needle, fields)
  const { isInHeaders = false } = needle
  return (cursor, pieces) => {
    const search = searchIn(cursor.bytes, pieces)
    const isPlain = plainIn(cursor)
    let foundAt = -1
    return () => {
      if (isInHeaders && cursor.headerCount === 0) return false
      const from = isInHeaders ? cursor.headersAt : cursor.start
      if (foundAt < from) foundAt = search(from)
      return foundAt < cursor.end || !isPlain()
    }
  }
}

const dot = 0x2e

/** Jumps from one occurrence of the name to the next, so that nesting, order and duplicate names don't matter. */
function checkMember(screen: MemberScreen, fields: RecordFields): ScreenCheck {
  const name = Buffer.from(screen.name)
  const plainIn = plainRecords({ bytes: name, caseSensitive: true, decodedParts: [screen.part], isName: true }, fields)
  const searchIn = frequentSearch(name)
  const isKey = screen.part === 'key'
  const part = fields[screen.part]
  const slots = [screen.steps, ...listFlattenedPaths(screen.steps)].map(steps => part.addPath(steps))
  const hasPassingValue = () => {
    for (const slot of slots) for (const value of part.getValues(slot)) if (screen.passes(value)) return true
    return false
  }
  return (cursor, pieces) => {
    const { bytes } = cursor
    const find = searchIn(bytes, pieces)
    const isPlain = plainIn(cursor)
    let foundAt = -1
    return () => {
      const from = isKey ? cursor.keyAt : cursor.valueAt
      const length = isKey ? cursor.keyLength : cursor.valueLength
      if (length < 0) return false
      if (part.findEnvelope(cursor) !== undefined) return !part.readEnveloped(cursor) || hasPassingValue()
      if (foundAt < from) foundAt = find(from)
      for (; foundAt < from + length; foundAt = find(foundAt + 1)) {
        // After a dot, it may be the last part of a flattened name such as "http.status".
        const startsName = bytes[foundAt - 1] === quote || bytes[foundAt - 1] === dot
        if (startsName && mayPass(bytes, foundAt + name.length, screen)) return true
      }
      return !isPlain()
    }
  }
}

/** Whether the name that ends here may be that of a member whose value passes. */
function mayPass(bytes: Uint8Array, nameEnd: number, { passes, needsDigits, isLast }: MemberScreen): boolean {
  // In JSON inside a string, the closing quote is escaped.
  if (bytes[nameEnd] !== quote) return bytes[nameEnd] === backslash
  const colonAt = afterSpace(bytes, nameEnd + 1)
  if (bytes[colonAt] !== colon) return false
  if (!isLast) return true
  const from = afterSpace(bytes, colonAt + 1)
  const to = afterScalar(bytes, from)
  return to < 0 || passes(readField(bytes, from, to, !needsDigits))
}
