// Finds field values and search words in Avro bytes without decoding them. The schema is compiled into a tree of `Step`s, which
// `walk` follows for each record. Example: for {id: long, note: string} and the path `id`, it reads `id` and skips `note`.
// - A path is a field that the query needs. A needle is a search word; sets of needles are bit masks.
// - The walk reports needles that the decoded JSON may contain although the bytes don't, as in field names or numbers.
// - A value is quiet if no path or needle concerns it, so that it is only skipped.
// - For a damaged or unusual value, the walk returns the position `unsure`, which is beyond every value. The caller then uses the
//   plain decoder, which builds the whole text.
import { everyElement } from '../../shared/fields/field-path.ts'
import { avroReader } from '../decoders/avro/avro.ts'
import { AvroCursor } from '../decoders/avro/avro-cursor.ts'
import type { NumberLogical } from '../decoders/avro/avro-logical.ts'
import { type AvroRecord, type AvroType, type AvroUnion, branchName } from '../decoders/avro/avro-type.ts'
import { createBranchNaming } from '../decoders/avro/avro-union.ts'
import { toNumberToken } from '../decoders/value-text.ts'
import { type JsonToken, namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import {
  afterVarint,
  CompiledTypes,
  type FieldScan,
  type FieldWalk,
  hasControls,
  indentChars,
  memberChars,
  readDouble,
  unsure,
  walkDepthMax,
} from './field-scan.ts'
import type { Needles } from './needles.ts'

/** How a value is encoded. `sizedOp` is a length followed by bytes. Those from `recordOp` on contain other values. */
const fixedOp = 0
const varintOp = 1
const sizedOp = 2
const enumOp = 3
const recordOp = 4
const unionOp = 5
const arrayOp = 6
const mapOp = 7

/** What to do with a value of one type at one node of the paths. All steps have the same shape, which keeps the walk fast. */
class Step {
  readonly type: AvroType
  op = fixedOp
  /** For `fixedOp`, the size in bytes. For `enumOp`, the number of symbols. */
  size = 0
  /** A record's fields, a union's branches, an array's element, or a map's value and key. */
  children: Step[] = []
  /** Set if the paths need this value as a whole. */
  path: PathTree | undefined = undefined
  /** The needles in the names and constants that the value always shows. */
  fixedNeedles = 0
  /** The needles in the name of each enum symbol or union branch. */
  fixedNeedlesByIndex: number[] = []
  /** The needles for which the value's text must be checked. */
  possibleNeedles = 0
  /** Whether it is enough to skip a scalar, or a union of scalars. A string with `possibleNeedles` must also have no escapes. */
  isQuiet = false
  isString = false
  isDouble = false
  logical: NumberLogical | undefined = undefined
  symbols: readonly string[] = []
  /** An upper bound for the text of a record's fields, or of one element. The walk gives up if the text would be too long. */
  chars = 0

  constructor(type: AvroType) {
    this.type = type
  }
}

/** Compiles paths and needles against a schema. The result is a table, because a schema must never become code. */
export function compileAvroWalk(type: AvroType, paths: PathTree, needles: Needles): FieldWalk {
  const root = new AvroCompiler(needles).compile(type, paths)
  return (scan, from) => walk(scan, root, from, 0) === scan.to
}

class AvroCompiler {
  readonly #needles: Needles
  readonly #escapeNeedles: number
  readonly #steps = new CompiledTypes<AvroType, Step>()

  constructor(needles: Needles) {
    this.#needles = needles
    this.#escapeNeedles = needles.selectInEscapes()
  }

  compile(type: AvroType, path: PathTree | undefined): Step {
    const cachedStep = this.#steps.get(type, path)
    if (cachedStep !== undefined) return cachedStep
    const step = new Step(type)
    this.#steps.set(type, path, step)
    if (type.kind === 'record') this.#compileRecord(step, type, path)
    else if (type.kind === 'union') this.#compileUnion(step, type, path)
    else if (type.kind === 'array') {
      // Either the path continues into each element, or it needs the array as a whole.
      const entersElements = path !== undefined && selectsEveryElement(path)
      step.op = arrayOp
      step.path = entersElements ? undefined : path
      step.chars = estimateChars(type.items)
      step.children = [this.compile(type.items, entersElements ? path.children.get(everyElement) : undefined)]
    } else if (type.kind === 'map') {
      step.op = mapOp
      step.path = path
      step.chars = estimateChars(type.values)
      step.children = [this.compile(type.values, undefined), this.compile(mapKey, undefined)]
    } else {
      step.path = path
      this.#compileScalar(step)
    }
    step.isQuiet = path === undefined && isQuiet(step)
    return step
  }

  #compileRecord(step: Step, { fields }: AvroRecord, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && namesOnlyMembers(path) ? path : undefined
    // Of two fields with the same name, the last one counts.
    const lastFieldByName = new Map(fields.map(field => [field.name, field]))
    step.op = recordOp
    step.path = pathIntoFields === undefined ? path : undefined
    for (const field of fields) {
      step.fixedNeedles |= this.#needles.findInName(field.name)
      step.chars += JSON.stringify(field.name).length + estimateChars(field.type)
      const isLastOfName = lastFieldByName.get(field.name) === field
      const fieldPath = isLastOfName ? pathIntoFields?.children.get(field.name) : undefined
      step.children.push(this.compile(field.type, fieldPath))
    }
  }

  #compileUnion(step: Step, type: AvroUnion, path: PathTree | undefined): void {
    const { predict } = createBranchNaming(type)
    // For each branch, whether the JSON shows its type name: 'never', 'always' or 'sometimes'.
    const namings = type.branches.map((_, index) => predict(index))
    const entersBranches =
      path !== undefined && namings.every(it => it === 'never' || (it === 'always' && namesOnlyMembers(path)))
    step.op = unionOp
    step.path = entersBranches ? undefined : path
    for (const [index, branch] of type.branches.entries()) {
      const name = namings[index] === 'never' ? undefined : branchName(branch)
      step.fixedNeedlesByIndex.push(name === undefined ? 0 : this.#needles.findInName(name))
      // A branch that is shown with its name, as in `{"long": 5}`, adds a step to the path.
      const branchPath = name === undefined ? path : path?.children.get(name)
      step.children.push(this.compile(branch, entersBranches ? branchPath : undefined))
    }
  }

  #compileScalar(step: Step): void {
    const { type } = step
    const needles = this.#needles
    switch (type.kind) {
      case 'null':
        step.fixedNeedles = needles.findIn('null')
        return
      case 'boolean':
        step.size = 1
        step.possibleNeedles = needles.findIn('true false')
        return
      case 'float':
      case 'double':
        step.isDouble = type.kind === 'double'
        step.size = step.isDouble ? 8 : 4
        step.possibleNeedles = needles.selectInFloats()
        return
      case 'int':
      case 'long':
        step.op = varintOp
        step.logical = type.logical
        step.possibleNeedles = type.logical === undefined ? needles.selectInIntegers() : needles.selectInTimes()
        return
      case 'string':
        step.op = sizedOp
        step.isString = true
        step.possibleNeedles = this.#escapeNeedles
        return
      case 'bytes':
      case 'fixed':
        step.op = type.kind === 'bytes' ? sizedOp : fixedOp
        step.size = type.kind === 'bytes' ? 0 : Math.min(type.sizeBytes, unsure)
        step.possibleNeedles = needles.selectInHex() | (type.logical === undefined ? 0 : needles.select(decimalUuidOrDuration))
        return
      case 'enum':
        step.op = enumOp
        step.size = type.symbols.length
        step.symbols = type.symbols.map(symbol => JSON.stringify(symbol))
        step.fixedNeedlesByIndex = type.symbols.map(symbol => needles.findInName(symbol))
        return
      default:
    }
  }
}

function isQuiet({ op, fixedNeedles, possibleNeedles, fixedNeedlesByIndex, isString, children }: Step): boolean {
  const hasFixedNeedles = fixedNeedles !== 0 || fixedNeedlesByIndex.some(mask => mask !== 0)
  const needsText = possibleNeedles !== 0 && !isString
  if (hasFixedNeedles || needsText) return false
  return op < recordOp || (op === unionOp && children.every(branch => branch.isQuiet && branch.op < recordOp))
}

const mapKey: AvroType = { kind: 'string', attributes: {} }
/** Matches the needles that could occur in the text of a decimal, a UUID or a duration. */
const decimalUuidOrDuration = /^[\da-fpymths.+-]+$/

/** An upper bound for the text of a value that comes neither from its bytes nor from its fields or elements. */
function estimateChars(type: AvroType): number {
  const findMax = (counts: readonly number[]) => counts.reduce((a, b) => Math.max(a, b), 0)
  // A branch may be shown with its name, inside a pair of braces.
  if (type.kind === 'union')
    return findMax(type.branches.map(it => JSON.stringify(branchName(it)).length + 2 + estimateChars(it)))
  if (type.kind === 'enum') return memberChars + findMax(type.symbols.map(symbol => JSON.stringify(symbol).length))
  if ((type.kind !== 'bytes' && type.kind !== 'fixed') || type.logical === undefined) return memberChars
  const { logicalType, scale } = type.attributes
  const fractionDigitsMax = logicalType === 'big-decimal' ? 1_000 : Math.max(0, Number(scale) || 0)
  return memberChars + fractionDigitsMax
}

// Avro writes integers, lengths and indexes in zigzag encoding: 0, -1, 1, -2 become 0, 1, 2, 3. So below, `zigzag & 1` is the
// sign, and `zigzag >> 1` is the value of a number that is not negative.

/** Returns the position after the value. It is beyond the end of the scan if the value is damaged or unusual. */
function walk(scan: FieldScan, step: Step, from: number, depth: number): number {
  const to = step.op < recordOp ? skipScalar(scan, step, from) : walkContainer(scan, step, from, depth)
  if (to > scan.to) return unsure
  scan.foundNeedles |= step.fixedNeedles
  if (step.op === enumOp) scan.foundNeedles |= step.fixedNeedlesByIndex[scan.readShortVarint(from) >> 1] as number
  if (step.path !== undefined) scan.emit(step.path, readToken(scan, step, from, to))
  const needlesToCheck = step.possibleNeedles & ~scan.foundNeedles
  if (needlesToCheck === 0) return to
  if (step.isString) scan.searchEscapes(scan.skipVarint(from), to, needlesToCheck)
  else scan.search(readToken(scan, step, from, to), needlesToCheck)
  return to
}

/** Skips a quiet value without changing the scan. Returns `unsure` for anything unusual, and the caller then uses `walk`. */
function skipQuiet(bytes: Uint8Array, outerStep: Step, start: number, to: number): number {
  let step = outerStep
  let from = start
  if (step.op === unionOp) {
    const index = readTinyCount(bytes, from, to)
    if (index >= step.children.length) return unsure
    step = step.children[index] as Step
    from += 1
  }
  if (step.op === fixedOp) return from + step.size
  if (step.op === varintOp) return afterVarint(bytes, from, to)
  const lengthOrIndex = readTinyCount(bytes, from, to)
  if (step.op === enumOp) return lengthOrIndex < step.size ? from + 1 : unsure
  const end = from + 1 + lengthOrIndex
  if (end > to) return unsure
  return step.possibleNeedles !== 0 && hasControls(bytes, from + 1, end) ? unsure : end
}

const continuationAndSignBits = 0b1000_0001

/** Reads a number from 0 to 63, which takes one byte. Returns `unsure` for all others. */
function readTinyCount(bytes: Uint8Array, at: number, to: number): number {
  if (at >= to) return unsure
  const zigzag = bytes[at] as number
  return (zigzag & continuationAndSignBits) === 0 ? zigzag >> 1 : unsure
}

function skipScalar(scan: FieldScan, step: Step, from: number): number {
  if (step.op === fixedOp) return from + step.size
  if (step.op === varintOp) return scan.skipVarint(from)
  // This is the length of a string or bytes, or the index of an enum symbol. Reading it moves `scan.at` behind it.
  const zigzag = scan.readShortVarint(from)
  if ((zigzag & 1) === 1 || zigzag === unsure) return unsure
  if (step.op === sizedOp) return scan.at + (zigzag >> 1)
  return zigzag >> 1 < step.size ? scan.at : unsure
}

function walkContainer(scan: FieldScan, step: Step, from: number, depth: number): number {
  if (depth > walkDepthMax) return unsure
  if (step.op === recordOp) return walkRecord(scan, step, from, depth + 1)
  if (step.op !== unionOp) return walkBlocks(scan, step, from, depth + 1)
  const zigzag = scan.readShortVarint(from)
  const index = zigzag >> 1
  if ((zigzag & 1) === 1 || index >= step.children.length) return unsure
  const branch = step.children[index] as Step
  scan.foundNeedles |= step.fixedNeedlesByIndex[index] as number
  return walk(scan, branch, scan.at, depth)
}

function walkRecord(scan: FieldScan, { children, chars }: Step, from: number, depth: number): number {
  if (chars > scan.charsLeft) return unsure
  scan.charsLeft -= chars + children.length * depth * indentChars
  const { bytes, to } = scan
  let at = from
  for (let index = 0; index < children.length && at <= to; index += 1) {
    const field = children[index] as Step
    const end = field.isQuiet ? skipQuiet(bytes, field, at, to) : unsure
    at = end <= to ? end : walk(scan, field, at, depth)
  }
  return at
}

/** Walks an array or a map, which Avro writes in blocks that start with their count. */
function walkBlocks(scan: FieldScan, { op, children, chars }: Step, from: number, depth: number): number {
  const element = children[0] as Step
  let at = from
  for (;;) {
    const zigzag = scan.readShortVarint(at)
    if (zigzag === 0) return scan.at
    // A negative count is followed by the size in bytes.
    at = (zigzag & 1) === 1 ? scan.skipVarint(scan.at) : scan.at
    // The absolute value of the count.
    let count = (zigzag + 1) >> 1
    const blockChars = count * (chars + depth * indentChars)
    if (count > scan.elementsLeft || blockChars > scan.charsLeft) return unsure
    scan.elementsLeft -= count
    scan.charsLeft -= blockChars
    for (; count > 0 && at <= scan.to; count -= 1) {
      // The key of a map entry comes before its value.
      if (op === mapOp) at = walk(scan, children[1] as Step, at, depth)
      const end = element.isQuiet ? skipQuiet(scan.bytes, element, at, scan.to) : unsure
      at = end <= scan.to ? end : walk(scan, element, at, depth)
    }
  }
}

/** A longer varint may not fit into a double. */
const exactVarintBytesMax = 7

/** Reads the most common scalars itself, and leaves all other values to the plain decoder. */
function readToken(scan: FieldScan, step: Step, from: number, to: number): JsonToken {
  if (step.isString) return scan.readString(scan.skipVarint(from), to)
  if (step.isDouble) return toNumberToken(readDouble(scan.bytes, from))
  if (step.op === enumOp) return step.symbols[scan.readShortVarint(from) >> 1] as string
  if (step.op === fixedOp && step.type.kind === 'null') return 'null'
  if (step.op !== varintOp || to - from > exactVarintBytesMax)
    return avroReader(step.type)(new AvroCursor(scan.bytes.subarray(scan.from, scan.to), from - scan.from))
  const zigzag = scan.readVarint(from, to)
  const value = ((scan.bytes[from] as number) & 1) === 0 ? zigzag / 2 : -(zigzag + 1) / 2
  return step.logical?.show(value) ?? value
}
