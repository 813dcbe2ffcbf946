// "Screens" make a search fast by ruling out records from their raw bytes, before they are decoded. There are three basic kinds:
// - `needle`: the record must contain certain bytes;
// - `member`: its JSON must have a member with a certain name, whose value passes a test;
// - `position`: its partition, offset and timestamp must pass a test.
// Example: for `total>100`, the screen finds each `"total":` in the bytes and tests the number after it.
// The bytes prove something only for a "plain" record, which looks the same when decoded. Any other record passes, unless it has a known
// Avro or Protobuf schema (an "envelope"), by which the field is then read.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { PathStep } from '../../shared/fields/field-path.ts'
import type { RecordField } from '../../shared/fields/record-field.ts'
import { afterScalar, afterSpace, backslash, colon, quote, readField } from '../../formats/json/json-bytes.ts'
import { frequentSearch, type Needle, needleSearch, type Pieces } from './needle-search.ts'
import { compilePlainRecordTest } from './plain-records.ts'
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

/** Requires a JSON member with this name, at any depth, whose value passes the test or is an object or array. */
interface MemberScreen {
  readonly kind: 'member'
  readonly part: 'key' | 'value'
  /** The field's whole path, which is used for a record in an envelope. */
  readonly steps: readonly PathStep[]
  readonly name: string
  /** False if the path continues after the name. */
  readonly isLast: boolean
  readonly passes: (value: string | number) => boolean
  /** Whether `passes` needs a number as it is written, such as `1.50`, instead of its value. */
  readonly needsDigits: boolean
}

/** Reports whether the record at the cursor may match. */
type MayMatch = (partition: number, offset: number, timestampMs: number) => boolean

/** Called once per batch. Returns the test for its records. `pieces` caches the batch as text, for all screens to share. */
export type ScreenCheck = (cursor: RecordCursor, pieces: Pieces) => MayMatch

const needleLength = (screen: Screen): number => (screen.kind === 'needle' ? screen.bytes.length : 0)

/** Combines screens with AND. Needles are checked first, because they are cheapest, and the longest is the most selective. */
export function everyScreen(optionalScreens: readonly (Screen | undefined)[]): Screen | undefined {
  const screens = optionalScreens.filter(it => it !== undefined).sort((a, b) => needleLength(b) - needleLength(a))
  return screens.length > 1 ? { kind: 'every', screens } : screens[0]
}

/** Combines screens with OR. An undefined screen passes every record, so the result is then undefined too. */
export function anyScreen(optionalScreens: readonly (Screen | undefined)[]): Screen | undefined {
  const screens = optionalScreens.filter(it => it !== undefined)
  if (screens.length < optionalScreens.length) return undefined
  return screens.length === 1 ? screens[0] : { kind: 'any', screens }
}

/** Names that JSON writers don't escape, and that cannot be an index or the length of an array. */
const verbatimName = /^(?!\d+$|length$)[ !#-.0-[\]-~]+$/

/** Returns the screen for records in which some value of the field passes. */
export function fieldScreen(
  field: RecordField,
  passes: MemberScreen['passes'],
  { needsDigits }: Pick<MemberScreen, 'needsDigits'>,
): Screen | undefined {
  switch (field.root) {
    case 'key':
    case 'value': {
      // Search for the last name in the path that is certain to appear in the bytes.
      const nameIndex = field.steps.findLastIndex(step => typeof step === 'string' && verbatimName.test(step))
      const name = field.steps[nameIndex]
      if (typeof name !== 'string') return undefined
      return {
        kind: 'member',
        part: field.root,
        steps: field.steps,
        name,
        isLast: nameIndex === field.steps.length - 1,
        needsDigits,
        passes,
      }
    }
    case 'header':
      // U+FFFD stands for invalid UTF-8 in a decoded name, and is not in the bytes.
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
      return compileNeedleCheck(screen, fields)
    case 'member':
      return compileMemberCheck(screen, fields)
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

function compileNeedleCheck(needle: Needle, fields: RecordFields): ScreenCheck {
  const createSearch = needleSearch(needle)
  const createPlainTest = compilePlainRecordTest(needle, fields)
  const { isInHeaders = false } = needle
  return (cursor, pieces) => {
    const search = createSearch(cursor.bytes, pieces)
    const isPlain = createPlainTest(cursor)
    let foundAt = -1
    return () => {
      if (isInHeaders && cursor.headerCount === 0) return false
      const from = isInHeaders ? cursor.headersAt : cursor.start
      // One search covers the whole batch, so its result stays valid for all records before that position.
      if (foundAt < from) foundAt = search(from)
      return foundAt < cursor.end || !isPlain()
    }
  }
}

const dot = '.'.charCodeAt(0)

/** Jumps from one occurrence of the name to the next, so that nesting, order and duplicate names don't matter. */
function compileMemberCheck(screen: MemberScreen, fields: RecordFields): ScreenCheck {
  const name = Buffer.from(screen.name)
  const createPlainTest = compilePlainRecordTest(
    { bytes: name, caseSensitive: true, decodedParts: [screen.part], isName: true },
    fields,
  )
  const createSearch = frequentSearch(name)
  const isKey = screen.part === 'key'
  const partFields = fields[screen.part]
  // For records in an envelope: the field reader returns the values of each path by its slot.
  const slots = [screen.steps, ...listFlattenedPaths(screen.steps)].map(steps => partFields.addPath(steps))
  const hasPassingValue = () => {
    for (const slot of slots) for (const value of partFields.getValues(slot)) if (screen.passes(value)) return true
    return false
  }
  return (cursor, pieces) => {
    const { bytes } = cursor
    const search = createSearch(bytes, pieces)
    const isPlain = createPlainTest(cursor)
    let foundAt = -1
    return () => {
      const from = isKey ? cursor.keyAt : cursor.valueAt
      const length = isKey ? cursor.keyLength : cursor.valueLength
      if (length < 0) return false
      if (partFields.findEnvelope(cursor) !== undefined) return !partFields.readIfEnveloped(cursor) || hasPassingValue()
      if (foundAt < from) foundAt = search(from)
      for (; foundAt < from + length; foundAt = search(foundAt + 1)) {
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
  // A backslash may be the escaped closing quote of a name in JSON that is embedded in a string. Such a record must pass.
  if (bytes[nameEnd] !== quote) return bytes[nameEnd] === backslash
  const colonAt = afterSpace(bytes, nameEnd + 1)
  if (bytes[colonAt] !== colon) return false
  if (!isLast) return true
  const from = afterSpace(bytes, colonAt + 1)
  const to = afterScalar(bytes, from)
  const isScalar = to >= 0
  const parsesNumbers = !needsDigits
  return !isScalar || passes(readField(bytes, from, to, parsesNumbers))
}
