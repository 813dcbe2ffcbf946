// Compiles a `Screen`, a condition that every match of a search meets, into a fast check of a record's raw bytes.
// The bytes prove something only for a "plain" record, which looks the same when decoded. Any other record passes, unless it has a known
// Avro or Protobuf schema (an "envelope"), by which its fields are then read.
// For example, the search `status:PAID` needs a JSON member "status" with a matching value. Records that pass are then searched in full.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { afterScalar, afterSpace, backslash, colon, quote, readField } from '../../formats/json/json-bytes.ts'
import { frequentTextSearch, type Needle, needleSearch, type SegmentCache } from './needle-search.ts'
import { compilePlainRecordTest } from './plain-records.ts'
import { listFlattenedPaths } from './record-field.ts'
import type { RecordFields } from './record-fields.ts'
import type { MayMatch, MemberScreen, Screen } from './raw-screen.ts'

/** Called once per batch. Returns the test for its records. `segments` caches the batch as text, for all screens to share. */
export type ScreenCheck = (cursor: RecordCursor, segments: SegmentCache) => MayMatch

/** Returns undefined if no record can be ruled out. */
export function compileScreen(screen: Screen | undefined, fields: RecordFields): ScreenCheck | undefined {
  switch (screen?.kind) {
    case undefined:
      return undefined
    case 'needle':
      return compileNeedleCheck(screen, fields)
    case 'member':
      return compileMemberCheck(screen, fields)
    // A test of the partition, offset and timestamp.
    case 'position':
      return () => screen.test
    case 'every': {
      const checks = compileEach(screen.screens, fields)
      return checks.length === 0 ? undefined : combineChecks(checks, both)
    }
    case 'any': {
      const checks = compileEach(screen.screens, fields)
      // One alternative without a check lets every record pass.
      return checks.length < screen.screens.length ? undefined : combineChecks(checks, either)
    }
  }
}

const compileEach = (screens: readonly Screen[], fields: RecordFields): ScreenCheck[] =>
  screens.flatMap(it => compileScreen(it, fields) ?? [])

type CombineTests = (first: MayMatch, second: MayMatch) => MayMatch

const both: CombineTests = (first, second) => (partition, offset, timestampMs) =>
  first(partition, offset, timestampMs) && second(partition, offset, timestampMs)

const either: CombineTests = (first, second) => (partition, offset, timestampMs) =>
  first(partition, offset, timestampMs) || second(partition, offset, timestampMs)

const combineChecks =
  (checks: readonly ScreenCheck[], combine: CombineTests): ScreenCheck =>
  (cursor, segments) =>
    checks.map(check => check(cursor, segments)).reduce(combine)

/** Passes a record that contains the "needle", the bytes of a search text, or that is not plain. */
function compileNeedleCheck(needle: Needle, fields: RecordFields): ScreenCheck {
  const createSearch = needleSearch(needle)
  const createPlainTest = compilePlainRecordTest(needle, fields)
  const { isInHeaders = false } = needle
  return (cursor, segments) => {
    const search = createSearch(cursor.bytes, segments)
    const isPlain = createPlainTest(cursor)
    let foundAt = -1
    return () => {
      if (isInHeaders && cursor.headerCount === 0) return false
      const from = isInHeaders ? cursor.headersAt : cursor.start
      // `search` finds the next occurrence in the whole batch, so it need not run again until the cursor has passed that position.
      if (foundAt < from) foundAt = search(from)
      return foundAt < cursor.end || !isPlain()
    }
  }
}

const dot = '.'.charCodeAt(0)

/**
 * Passes a record whose JSON has the member with a passing value. It does not parse the JSON, but jumps from one occurrence of the name to
 * the next, so that nesting, order and duplicate names don't matter.
 */
function compileMemberCheck(screen: MemberScreen, fields: RecordFields): ScreenCheck {
  const name = Buffer.from(screen.name)
  const createPlainTest = compilePlainRecordTest(
    { bytes: name, caseSensitive: true, decodedParts: [screen.part], isJsonName: true },
    fields,
  )
  const createSearch = frequentTextSearch(name)
  const isKey = screen.part === 'key'
  const partFields = fields[screen.part]
  // For records in an envelope: `addPath` registers a path, and returns the slot that holds its values after a record has been read.
  const slots = [screen.steps, ...listFlattenedPaths(screen.steps)].map(steps => partFields.addPath(steps))
  const hasPassingValue = () => {
    for (const slot of slots) for (const value of partFields.getValues(slot)) if (screen.passes(value)) return true
    return false
  }
  return (cursor, segments) => {
    const { bytes } = cursor
    const search = createSearch(bytes, segments)
    const isPlain = createPlainTest(cursor)
    let foundAt = -1
    return () => {
      const from = isKey ? cursor.keyAt : cursor.valueAt
      const length = isKey ? cursor.keyLength : cursor.valueLength
      const isNull = length < 0
      if (isNull) return false
      if (partFields.findEnvelope(cursor) !== undefined) {
        const isReadable = partFields.readIfEnveloped(cursor)
        return !isReadable || hasPassingValue()
      }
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

/** Whether the name that ends at `nameEnd` may belong to a member whose value passes. An object or array as the value always passes. */
function mayPass(bytes: Uint8Array, nameEnd: number, { passes, needsDigits, endsPath }: MemberScreen): boolean {
  // A backslash may be the escaped closing quote of a name in JSON that is embedded in a string. Such a record must pass.
  if (bytes[nameEnd] !== quote) return bytes[nameEnd] === backslash
  const colonAt = afterSpace(bytes, nameEnd + 1)
  if (bytes[colonAt] !== colon) return false
  // If the path continues within the member, its value cannot be tested here.
  if (!endsPath) return true
  const from = afterSpace(bytes, colonAt + 1)
  const to = afterScalar(bytes, from)
  const isScalar = to >= 0
  const parsesNumbers = !needsDigits
  return !isScalar || passes(readField(bytes, from, to, parsesNumbers))
}
