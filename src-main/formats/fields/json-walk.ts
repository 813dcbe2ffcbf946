// Reads the fields that a query needs (its paths) straight from the bytes of a JSON object, without parsing it.
// Example: for the path `user.id`, walking {"user":{"id":7},"note":"…"} reports 7 to the scan and only skips over `note`.
// The `walk…` and `skip…` functions return the position after the value, or `failed`. The caller then uses the full parser.
import {
  afterBlanks,
  afterMember,
  afterScalar,
  backslash,
  closeBrace,
  closeBracket,
  colon,
  comma,
  hasBytes,
  openBrace,
  openBracket,
  quote,
  readShortestNumber,
} from '../json/json-bytes.ts'
import { namesOnlyMembers, type PathTree } from '../json/json-path.ts'
import type { FieldScan, FieldWalk } from './field-scan.ts'

const failed = -1
/** Each wanted member has one bit of a mask, to notice duplicate names. */
const membersMax = 30
/** Limits the nesting in `skipCompactValue`, which keeps one bit for each open bracket. */
const bracketStackMax = 1 << 28
const emptyBracketStack = 1

/** A member of an object that the paths need. */
interface Member {
  readonly name: Uint8Array
  readonly path: PathTree
  /** Undefined if the paths need the text of the whole value. */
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
    const end = members !== undefined && bytes[from] === openBrace ? walkObject(scan, members, from) : failed
    // `bytes` is the whole batch, so the walk may have run past the end of this value. Only white space may follow the object.
    return end === to || (end !== failed && end < to && afterBlanks(bytes, end) >= to)
  }
}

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
  let seenMembers = 0
  let at = afterBlanks(bytes, from + 1)
  if (bytes[at] === closeBrace) return at + 1
  for (;;) {
    if (bytes[at] !== quote) return failed
    const nameEnd = findPlainEnd(view, at + 1, to)
    if (bytes[nameEnd] !== quote) return failed
    const colonAt = afterBlanks(bytes, nameEnd + 1)
    if (bytes[colonAt] !== colon) return failed
    const valueAt = afterBlanks(bytes, colonAt + 1)
    // The index ends at -1 if no path needs this member.
    let index = members.length - 1
    while (index >= 0 && !hasBytes(bytes, at + 1, nameEnd, (members[index] as Member).name)) index -= 1
    const bit = index < 0 ? 0 : 1 << index
    const isDuplicate = (seenMembers & bit) !== 0
    if (isDuplicate) return failed
    seenMembers |= bit
    const end = index < 0 ? skipValue(scan, valueAt) : walkMember(scan, members[index] as Member, valueAt)
    if (end === failed) return failed
    at = afterBlanks(bytes, end)
    if (bytes[at] !== comma) return bytes[at] === closeBrace ? at + 1 : failed
    at = afterBlanks(bytes, at + 1)
  }
}

function walkMember(scan: FieldScan, { path, members }: Member, from: number): number {
  const { bytes } = scan
  if (members !== undefined && bytes[from] === openBrace) return walkObject(scan, members, from)
  const to = skipValue(scan, from)
  if (to !== failed) scan.emit(path, readShortestNumber(bytes, from, to) ?? scan.readJson(from, to))
  return to
}

/** Tries the fast path for compact JSON, and then the general one. */
function skipValue({ bytes, view, to }: FieldScan, from: number): number {
  const end = skipCompactValue(bytes, view, from, to)
  return end === failed ? afterMember(bytes, from) : end
}

/** Skips JSON as serializers write it: without white space and escapes. Returns `failed` for any other JSON, even if it is valid. */
function skipCompactValue(bytes: Uint8Array, view: DataView, from: number, to: number): number {
  // One bit per open bracket, after a leading 1: set for an object, clear for an array. Inside `{"a":[`, it is 0b110.
  let bracketStack = emptyBracketStack
  let needsName = false
  for (let at = from; at < to; ) {
    const first = bytes[at]
    if (first === quote) {
      at = findPlainEnd(view, at + 1, to) + 1
      if (at >= to || bytes[at - 1] !== quote) return failed
      if (needsName) {
        if (bytes[at] !== colon) return failed
        at += 1
        needsName = false
        continue
      }
    } else if (needsName || bracketStack >= bracketStackMax) return failed
    else if (first === openBrace || first === openBracket) {
      needsName = first === openBrace
      bracketStack = bracketStack * 2 + (needsName ? 1 : 0)
      at += 1
      continue
    } else {
      at = afterScalar(bytes, at)
      if (at === failed) return failed
    }
    // After a value, the objects and arrays around it may end too.
    while (bracketStack > emptyBracketStack && at < to && bytes[at] === (isInObject(bracketStack) ? closeBrace : closeBracket)) {
      bracketStack >>= 1
      at += 1
    }
    if (bracketStack === emptyBracketStack) return at
    if (at >= to || bytes[at] !== comma) return failed
    at += 1
    needsName = isInObject(bracketStack)
  }
  return failed
}

const isInObject = (bracketStack: number): boolean => (bracketStack & 1) === 1

/** Finds the next quote, backslash or control character, four bytes at a time. Returns `to` if there is none. */
function findPlainEnd(view: DataView, from: number, to: number): number {
  let at = from
  for (; at + 4 <= to; at += 4) {
    const fourBytes = view.getInt32(at, true)
    // Subtracting N from each byte sets the highest bit of the first byte that is below N.
    // XOR with 0x02 turns the quote (0x22) into 0x20 and keeps control characters below that, so "below 0x21" finds both.
    const quotesAndControls = (fourBytes ^ 0x0202_0202) - 0x2121_2121
    // XOR with 0x5c turns a backslash into 0, so "below 1" finds it.
    const backslashes = (fourBytes ^ 0x5c5c_5c5c) - 0x0101_0101
    // Non-ASCII bytes had their highest bit set all along, and don't count.
    const matches = (quotesAndControls | backslashes) & ~fourBytes & 0x8080_8080
    if (matches !== 0) {
      const lowestBitIndex = 31 - Math.clz32(matches & -matches)
      return at + (lowestBitIndex >> 3)
    }
  }
  for (; at < to; at += 1) {
    const byte = view.getUint8(at)
    if (byte < 0x20 || byte === quote || byte === backslash) return at
  }
  return to
}
