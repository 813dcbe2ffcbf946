// Searches Avro bytes without decoding them, for the values at a query's field paths and for its search words (needles).
// The schema is compiled into a tree of `Step`s, which `walk` follows for each record. Example: for {id: long, note: string} and
// the path `id`, it reads `id` and skips `note`.
// The walk reports only those needles that the decoded JSON may contain although the bytes don't, as in field names or numbers.
// It gives up on a damaged or unusual value. The caller then uses the plain decoder, which builds the whole JSON text.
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
  giveUpPosition,
  walkDepthMax,
} from './field-scan.ts'
import type { Needles } from './needles.ts'

/** How a value is encoded. The scalars come first. */
const fixedSizeOp = 0
const varintOp = 1
const lengthPrefixedOp = 2
const enumOp = 3
const recordOp = 4
const unionOp = 5
const arrayOp = 6
const mapOp = 7

const isScalar = (step: Step): boolean => step.op < recordOp

/** What to do with a value of one type at one node of the paths. All steps have the same shape, which keeps the walk fast. */
class Step {
  readonly type: AvroType
  op = fixedSizeOp
  /** Only for `fixedSizeOp`. */
  sizeBytes = 0
  /** A record's fields, a union's branches, an array's element, or a map's value. */
  children: Step[] = []
  /** Only for `mapOp`. */
  mapKey: Step | undefined = undefined
  /** Set if the paths need this value as a whole. */
  path: PathTree | undefined = undefined
  /** The needles in the names and constants that the value always shows. Like all sets of needles, this is a bit mask. */
  certainNeedles = 0
  /** The needles in the name of each enum symbol or union branch. */
  certainNeedlesByIndex: number[] = []
  /** The needles for which the value's text must be checked. */
  possibleNeedles = 0
  /** Whether no path or needle concerns this scalar, or union of scalars. `trySkip` still checks strings for escapes. */
  isSkippable = false
  isString = false
  isDouble = false
  logical: NumberLogical | undefined = undefined
  /** The JSON of each enum symbol. */
  symbols: readonly string[] = []
  /** An upper bound for the text of a record's fields, or of one element. The walk gives up if the text would be too long. */
  charsMax = 0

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
    else if (type.kind === 'array') this.#compileArray(step, type.items, path)
    else if (type.kind === 'map') this.#compileMap(step, type.values, path)
    else {
      step.path = path
      this.#compileScalar(step)
    }
    step.isSkippable = path === undefined && isSkippable(step)
    return step
  }

  #compileArray(step: Step, elementType: AvroType, path: PathTree | undefined): void {
    // Either the path continues into each element, or it needs the array as a whole.
    const entersElements = path !== undefined && selectsEveryElement(path)
    step.op = arrayOp
    step.path = entersElements ? undefined : path
    step.charsMax = estimateChars(elementType)
    step.children = [this.compile(elementType, entersElements ? path.children.get(everyElement) : undefined)]
  }

  /** The walk does not follow paths into a map, so they need the map as a whole. */
  #compileMap(step: Step, valueType: AvroType, path: PathTree | undefined): void {
    step.op = mapOp
    step.path = path
    step.charsMax = estimateChars(valueType)
    step.children = [this.compile(valueType, undefined)]
    step.mapKey = this.compile(mapKeyType, undefined)
  }

  #compileRecord(step: Step, { fields }: AvroRecord, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && namesOnlyMembers(path) ? path : undefined
    // Of two fields with the same name, the last one counts.
    const lastFieldByName = new Map(fields.map(field => [field.name, field]))
    step.op = recordOp
    step.path = pathIntoFields === undefined ? path : undefined
    for (const field of fields) {
      step.certainNeedles |= this.#needles.findInName(field.name)
      step.charsMax += JSON.stringify(field.name).length + estimateChars(field.type)
      const isLastOfName = lastFieldByName.get(field.name) === field
      const fieldPath = isLastOfName ? pathIntoFields?.children.get(field.name) : undefined
      step.children.push(this.compile(field.type, fieldPath))
    }
  }

  #compileUnion(step: Step, type: AvroUnion, path: PathTree | undefined): void {
    const { predict } = createBranchNaming(type)
    // For each branch, whether the JSON shows its type name: 'never', 'always' or 'sometimes'.
    const namings = type.branches.map((_, index) => predict(index))
    // A path can be followed only if the schema alone tells whether it must go through a branch's name.
    const entersBranches =
      path !== undefined && namings.every(it => it === 'never' || (it === 'always' && namesOnlyMembers(path)))
    step.op = unionOp
    step.path = entersBranches ? undefined : path
    for (const [index, branch] of type.branches.entries()) {
      const name = namings[index] === 'never' ? undefined : branchName(branch)
      step.certainNeedlesByIndex.push(name === undefined ? 0 : this.#needles.findInName(name))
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
        step.certainNeedles = needles.findIn('null')
        return
      case 'boolean':
        step.sizeBytes = 1
        step.possibleNeedles = needles.findIn('true false')
        return
      case 'float':
      case 'double':
        step.isDouble = type.kind === 'double'
        step.sizeBytes = step.isDouble ? 8 : 4
        step.possibleNeedles = needles.selectInFloats()
        return
      case 'int':
      case 'long':
        step.op = varintOp
        step.logical = type.logical
        step.possibleNeedles = type.logical === undefined ? needles.selectInIntegers() : needles.selectInTimes()
        return
      case 'string':
        step.op = lengthPrefixedOp
        step.isString = true
        step.possibleNeedles = this.#escapeNeedles
        return
      case 'bytes':
      case 'fixed':
        step.op = type.kind === 'bytes' ? lengthPrefixedOp : fixedSizeOp
        step.sizeBytes = type.kind === 'bytes' ? 0 : Math.min(type.sizeBytes, giveUpPosition)
        step.possibleNeedles = needles.selectInHex() | (type.logical === undefined ? 0 : needles.select(decimalUuidOrDuration))
        return
      case 'enum':
        step.op = enumOp
        step.symbols = type.symbols.map(symbol => JSON.stringify(symbol))
        step.certainNeedlesByIndex = type.symbols.map(symbol => needles.findInName(symbol))
        return
      default:
    }
  }
}

function isSkippable(step: Step): boolean {
  const { op, certainNeedles, possibleNeedles, certainNeedlesByIndex, isString, children } = step
  const hasCertainNeedles = certainNeedles !== 0 || certainNeedlesByIndex.some(mask => mask !== 0)
  const needsText = possibleNeedles !== 0 && !isString
  if (hasCertainNeedles || needsText) return false
  return isScalar(step) || (op === unionOp && children.every(branch => branch.isSkippable && isScalar(branch)))
}

const mapKeyType: AvroType = { kind: 'string', attributes: {} }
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

// Avro writes integers, lengths and indexes in zigzag encoding: 0, -1, 1, -2 become 0, 1, 2, 3.
const isNegative = (zigzag: number): boolean => (zigzag & 1) === 1
const decodeNonNegative = (zigzag: number): number => zigzag >> 1
const decodeAbsolute = (zigzag: number): number => (zigzag + 1) >> 1

/** Returns the position after the value. Giving up returns `giveUpPosition`, which is beyond the end of any value. */
function walk(scan: FieldScan, step: Step, from: number, depth: number): number {
  const to = isScalar(step) ? skipScalar(scan, step, from) : walkContainer(scan, step, from, depth)
  if (to > scan.to) return giveUpPosition
  scan.foundNeedles |= step.certainNeedles
  if (step.op === enumOp) scan.foundNeedles |= step.certainNeedlesByIndex[decodeNonNegative(scan.readShortVarint(from))] as number
  if (step.path !== undefined) scan.emit(step.path, readToken(scan, step, from, to))
  const needlesToCheck = step.possibleNeedles & ~scan.foundNeedles
  if (needlesToCheck === 0) return to
  if (step.isString) scan.searchEscapes(scan.skipVarint(from), to, needlesToCheck)
  else scan.search(readToken(scan, step, from, to), needlesToCheck)
  return to
}

/** The fast path for skippable values. Leaves the scan unchanged, so that the caller can use `walk` if this gives up. */
function trySkip(bytes: Uint8Array, outerStep: Step, start: number, to: number): number {
  let step = outerStep
  let from = start
  if (step.op === unionOp) {
    const index = readTinyCount(bytes, from, to)
    if (index >= step.children.length) return giveUpPosition
    step = step.children[index] as Step
    from += 1
  }
  if (step.op === fixedSizeOp) return from + step.sizeBytes
  if (step.op === varintOp) return afterVarint(bytes, from, to)
  const lengthOrIndex = readTinyCount(bytes, from, to)
  if (step.op === enumOp) return lengthOrIndex < step.symbols.length ? from + 1 : giveUpPosition
  const end = from + 1 + lengthOrIndex
  if (end > to) return giveUpPosition
  return step.possibleNeedles !== 0 && hasControls(bytes, from + 1, end) ? giveUpPosition : end
}

const continuationAndSignBits = 0b1000_0001

/** Reads a number from 0 to 63, which takes one byte. Returns `giveUpPosition` for all others. */
function readTinyCount(bytes: Uint8Array, at: number, to: number): number {
  if (at >= to) return giveUpPosition
  const zigzag = bytes[at] as number
  return (zigzag & continuationAndSignBits) === 0 ? decodeNonNegative(zigzag) : giveUpPosition
}

function skipScalar(scan: FieldScan, step: Step, from: number): number {
  if (step.op === fixedSizeOp) return from + step.sizeBytes
  if (step.op === varintOp) return scan.skipVarint(from)
  // This is the length of a string or bytes, or the index of an enum symbol. Reading it moves `scan.at` behind it.
  const zigzag = scan.readShortVarint(from)
  if (isNegative(zigzag) || zigzag === giveUpPosition) return giveUpPosition
  if (step.op === lengthPrefixedOp) return scan.at + decodeNonNegative(zigzag)
  return decodeNonNegative(zigzag) < step.symbols.length ? scan.at : giveUpPosition
}

function walkContainer(scan: FieldScan, step: Step, from: number, depth: number): number {
  if (depth > walkDepthMax) return giveUpPosition
  if (step.op === recordOp) return walkRecord(scan, step, from, depth + 1)
  if (step.op !== unionOp) return walkBlocks(scan, step, from, depth + 1)
  const zigzag = scan.readShortVarint(from)
  const index = decodeNonNegative(zigzag)
  if (isNegative(zigzag) || index >= step.children.length) return giveUpPosition
  const branch = step.children[index] as Step
  scan.foundNeedles |= step.certainNeedlesByIndex[index] as number
  return walk(scan, branch, scan.at, depth)
}

function walkRecord(scan: FieldScan, { children, charsMax }: Step, from: number, depth: number): number {
  if (charsMax > scan.charsLeft) return giveUpPosition
  scan.charsLeft -= charsMax + children.length * depth * indentChars
  const { bytes, to } = scan
  let at = from
  for (let index = 0; index < children.length && at <= to; index += 1) {
    const field = children[index] as Step
    const end = field.isSkippable ? trySkip(bytes, field, at, to) : giveUpPosition
    at = end <= to ? end : walk(scan, field, at, depth)
  }
  return at
}

/** Walks an array or a map, which Avro writes in blocks that start with their count. */
function walkBlocks(scan: FieldScan, { op, children, mapKey, charsMax }: Step, from: number, depth: number): number {
  const element = children[0] as Step
  let at = from
  for (;;) {
    const zigzag = scan.readShortVarint(at)
    if (zigzag === 0) return scan.at
    // A negative count is followed by the size in bytes.
    at = isNegative(zigzag) ? scan.skipVarint(scan.at) : scan.at
    let count = decodeAbsolute(zigzag)
    const blockChars = count * (charsMax + depth * indentChars)
    if (count > scan.elementsLeft || blockChars > scan.charsLeft) return giveUpPosition
    scan.elementsLeft -= count
    scan.charsLeft -= blockChars
    for (; count > 0 && at <= scan.to; count -= 1) {
      // The key of a map entry comes before its value.
      if (op === mapOp) at = walk(scan, mapKey as Step, at, depth)
      const end = element.isSkippable ? trySkip(scan.bytes, element, at, scan.to) : giveUpPosition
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
  if (step.op === enumOp) return step.symbols[decodeNonNegative(scan.readShortVarint(from))] as string
  if (step.op === fixedSizeOp && step.type.kind === 'null') return 'null'
  if (step.op !== varintOp || to - from > exactVarintBytesMax)
    return avroReader(step.type)(new AvroCursor(scan.bytes.subarray(scan.from, scan.to), from - scan.from))
  const zigzag = scan.readVarint(from, to)
  // The number may exceed 32 bits, so it is divided instead of shifted.
  const value = isNegative(scan.bytes[from] as number) ? -(zigzag + 1) / 2 : zigzag / 2
  return step.logical?.show(value) ?? value
}
