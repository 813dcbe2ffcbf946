// Reads the fields that a query needs (its paths) straight from the bytes of a JSON object, without parsing it.
// Example: for the path `user.id`, walking {"user":{"id":7},"note":"…"} reports 7 to the scan and only skips over `note`.
// The `walk…` and `skip…` functions return the position after the value, or `failed`. The caller then uses the full parser.
// A `FieldScan` holds the input (`bytes`, up to `to`) and collects the values that are found. A `PathTree` merges all paths by prefix.
import {
  afterBlanks as skipWhitespace,
  afterMember as skipAnyValue,
  closeBrace,
  colon,
  comma,
  hasBytes,
  openBrace,
  quote,
  readShortestNumber,
} from '../json/json-bytes.ts'
import { namesOnlyMembers, type PathTree } from '../json/json-path.ts'
import { findQuoteOrEscape, skipCompactValue } from './compact-json.ts'
import type { FieldScan, FieldWalk } from './field-scan.ts'

const failed = -1
const notWanted = -1
/** `walkObject` detects duplicate names with a bit mask, which has room for this many wanted members. */
const membersMax = 30

/** A member of an object that the paths need. */
interface Member {
  readonly name: Uint8Array
  readonly path: PathTree
  /** The wanted members of its value. Undefined if the paths need the text of the whole value. */
  readonly members: readonly Member[] | undefined
}

/**
 * Follows paths through the bytes of a JSON object. It validates the rest too, so that truncated JSON has no members. Escaped and
 * duplicate names, deep nesting and wildcards at the root are left to the full parser.
 */
export function compileJsonWalk(paths: PathTree): FieldWalk {
  const members = compileMembers(paths)
  return (scan, from) => {
    const { bytes, to } = scan
    if (members === undefined || bytes[from] !== openBrace) return false
    const end = walkObject(scan, members, from)
    if (end === to) return true
    // `bytes` is the whole batch, so the walk may have run past the end of this value. Only white space may follow the object.
    return end !== failed && end < to && skipWhitespace(bytes, end) >= to
  }
}

/** Lists the wanted members of an object. Returns undefined if it must be read whole, as for a wildcard or too many members. */
function compileMembers(path: PathTree): readonly Member[] | undefined {
  if (!namesOnlyMembers(path) || path.children.size > membersMax) return undefined
  const namedChildren = [...path.children].flatMap(([name, child]) => (typeof name === 'string' ? [{ name, child }] : []))
  // Invalid UTF-8 and lone surrogates both become U+FFFD, so a name with that character cannot be compared by its bytes.
  if (namedChildren.some(({ name }) => Buffer.from(name).toString().includes('\uFFFD'))) return undefined
  return namedChildren.map(({ name, child }) => ({
    name: new TextEncoder().encode(name),
    path: child,
    members: compileMembers(child),
  }))
}

function walkObject(scan: FieldScan, members: readonly Member[], from: number): number {
  const { bytes, view, to } = scan
  let seenMemberBits = 0
  let at = skipWhitespace(bytes, from + 1)
  if (bytes[at] === closeBrace) return at + 1
  for (;;) {
    if (bytes[at] !== quote) return failed
    const nameEnd = findQuoteOrEscape(view, at + 1, to)
    if (bytes[nameEnd] !== quote) return failed
    const colonAt = skipWhitespace(bytes, nameEnd + 1)
    if (bytes[colonAt] !== colon) return failed
    const valueAt = skipWhitespace(bytes, colonAt + 1)
    const index = findWantedMember(members, bytes, at + 1, nameEnd)
    if (index !== notWanted) {
      const bit = 1 << index
      const isDuplicate = (seenMemberBits & bit) !== 0
      if (isDuplicate) return failed
      seenMemberBits |= bit
    }
    const end = index === notWanted ? skipValue(scan, valueAt) : walkMember(scan, members[index] as Member, valueAt)
    if (end === failed) return failed
    at = skipWhitespace(bytes, end)
    if (bytes[at] !== comma) return bytes[at] === closeBrace ? at + 1 : failed
    at = skipWhitespace(bytes, at + 1)
  }
}

/** Returns the index of the member whose name is in this range, or `notWanted`. */
function findWantedMember(members: readonly Member[], bytes: Uint8Array, nameFrom: number, nameTo: number): number {
  for (let index = members.length - 1; index >= 0; index -= 1)
    if (hasBytes(bytes, nameFrom, nameTo, (members[index] as Member).name)) return index
  return notWanted
}

function walkMember(scan: FieldScan, { path, members }: Member, from: number): number {
  const { bytes } = scan
  if (members !== undefined && bytes[from] === openBrace) return walkObject(scan, members, from)
  const to = skipValue(scan, from)
  if (to !== failed) scan.addValue(path, readShortestNumber(bytes, from, to) ?? scan.readJson(from, to))
  return to
}

/** Tries the fast path for compact JSON, and then the general one. */
function skipValue({ bytes, view, to }: FieldScan, from: number): number {
  const end = skipCompactValue(bytes, view, from, to)
  return end === failed ? skipAnyValue(bytes, from) : end
}
