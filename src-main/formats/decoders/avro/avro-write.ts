// Encodes JSON text in Avro's binary encoding. For a record with the fields `id: long` and `note: ["null", "string"]`, the text
// `{"id": 1, "note": "a"}` gives the bytes 02 (the id), 02 (the second branch of the union) and 02 61 (the string).
//
// Each type of a schema is compiled once, into a `Write` function. It gets a JSON value as its node in a `JsonIndex`.
//
// A union value need not name its branch. If an object or array could belong to several branches, the encoder tries them in order, and
// rolls the output back after each one that does not fit.
import { oncePer } from '../../../base/once.ts'
import { convertDefault } from './avro-default.ts'
import { abbreviateJson, type ExactJson } from '../../json/exact-json.ts'
import { JsonIndex } from '../../json/json-index.ts'
import { uuidPattern } from './avro-logical.ts'
import { AvroOutput } from './avro-output.ts'
import { parsePlainScalar, parseLogicalScalar, type AvroScalar } from './avro-scalars.ts'
import {
  branchName,
  findBranchByShortName,
  shortNameOf,
  type AvroArray,
  type AvroField,
  type AvroMap,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
} from './avro-type.ts'
import { findScalarBranch } from './avro-union.ts'
import type { CopyBytes } from '../byte-output.ts'
import { formatErrorPath, SchemaMismatch } from '../decoder.ts'

const depthMax = 500
/**
 * Trying union branches and filling in nested defaults can take exponential time. So the calls of `write` for one JSON text are limited to
 * `baseWritesMax`, plus `writesPerCharMax` for each character of the text.
 */
const baseWritesMax = 100_000
const writesPerCharMax = 10
/** Trying a branch that does not fit counts as this many writes, because creating its error takes time. */
const failedBranchWrites = 100

/**
 * Accepts JSON in the form that `readAvro` returns. A logical type may also be given as its underlying value, such as a timestamp as a
 * number. Throws SchemaMismatch, whose message names the field.
 */
export const writeAvro = (type: AvroType, text: string, onDoubt?: () => void, copy?: CopyBytes): Uint8Array =>
  encodeJsonText(type, text).out.written(onDoubt, copy)

/**
 * Returns a message about the first `uuid` field whose string is not a valid UUID. `writeAvro` accepts such a string, because it can be
 * encoded like any other. Throws the same errors as `writeAvro`.
 */
export const findInvalidUuid = (type: AvroType, text: string): string | undefined => encodeJsonText(type, text).invalidUuidMessage

/** One index and one output serve all texts, which is safe because encoding is synchronous. */
const sharedIndex = new JsonIndex()
const sharedOutput = new AvroOutput()

function encodeJsonText(type: AvroType, text: string): Writer {
  sharedOutput.clear()
  try {
    const writer: Writer = {
      json: sharedIndex,
      out: sharedOutput,
      path: [],
      writesLeft: baseWritesMax + text.length * writesPerCharMax,
    }
    write(compile(type), sharedIndex.read(text), writer)
    return writer
  } catch (error) {
    throw new SchemaMismatch('Avro', error instanceof TypeMismatch ? error.describe() : (error as Error).message)
  } finally {
    sharedIndex.clear()
  }
}

/** The state of encoding one JSON text. The `Write` functions append to `out` and update the other fields. */
interface Writer {
  readonly json: JsonIndex
  readonly out: AvroOutput
  /** The path to the current value, as names and indexes. */
  readonly path: (string | number)[]
  /** How many more calls of `write` are allowed. */
  writesLeft: number
  /** The result for `findInvalidUuid`. */
  invalidUuidMessage?: string | undefined
}

/** Thrown when a value does not fit its type. Within a union, the next branch is then tried, so the message is only created on demand. */
class TypeMismatch extends Error {
  readonly describe: () => string
  constructor(describe: () => string) {
    super()
    this.describe = describe
  }
}

/** Aborts the whole encoding. No other branch is tried. */
class LimitExceeded extends Error {}

const prefixPath = (path: Writer['path'], text: string): string =>
  path.length === 0 ? text : `field ${formatErrorPath(path)}: ${text}`

/** Creates an error whose message has the path of the current field, the value and its `problem`. */
function valueMismatch(node: number, problem: string, writer: Writer): TypeMismatch {
  const path = [...writer.path]
  return new TypeMismatch(() => prefixPath(path, `${abbreviateJson(writer.json.toValue(node))} ${problem}`))
}

const typeMismatch = (node: number, type: AvroType, writer: Writer): TypeMismatch =>
  valueMismatch(node, `does not fit the type ${branchName(type)}`, writer)

function createMismatch(message: string): TypeMismatch {
  return new TypeMismatch(() => message)
}

type Write = (node: number, writer: Writer) => void

function write(writeType: Write, node: number, writer: Writer): void {
  writer.writesLeft -= 1
  if (writer.writesLeft < 0) throw new LimitExceeded('too many types of the schema fit it')
  if (writer.path.length > depthMax) throw new LimitExceeded(`it is nested more than ${depthMax} levels deep`)
  // The decoder also counts an empty array or map as a level.
  if (writer.path.length === depthMax) writer.out.isDoubtful = true
  writeType(node, writer)
}

const compile: (type: AvroType) => Write = oncePer((type: AvroType) => {
  switch (type.kind) {
    case 'record':
      return compileRecord(type)
    case 'union':
      return compileUnion(type)
    case 'array':
    case 'map':
      return compileCollection(type)
    case 'string':
      return compileString(type)
    default:
      return (node, writer) => writeAvroScalar(type, parseScalar(type, node, writer), writer.out)
  }
})

/** A string that is not the UUID that its type demands is accepted, but noted in the writer. */
function compileString(type: Exclude<AvroType, AvroUnion>): Write {
  const isUuid = type.attributes['logicalType'] === 'uuid'
  return (node, writer) => {
    const { json, out } = writer
    if (!isUuid && json.isPlainString(node)) return out.text(json.text, json.stringFrom(node), json.stringTo(node))
    const value = json.toScalar(node)
    if (typeof value !== 'string') throw typeMismatch(node, type, writer)
    if (isUuid && !uuidPattern.test(value)) {
      writer.invalidUuidMessage ??= valueMismatch(
        node,
        'is not a UUID such as 3f2504e0-4f89-41d3-9a0c-0305e82c3301',
        writer,
      ).describe()
      out.isDoubtful = true
    }
    out.text(value)
  }
}

/** Parses a plain value, such as the number 0, or else a value in the notation of the logical type, such as "1970-01-01" for a date. */
function parseScalar(type: AvroType, node: number, writer: Writer): AvroScalar {
  const value = type.kind === 'double' || type.kind === 'float' ? writer.json.toRoundedScalar(node) : writer.json.toScalar(node)
  if (value === undefined) throw typeMismatch(node, type, writer)
  const plainValue = parsePlainScalar(type, value)
  if (plainValue !== undefined) return plainValue
  try {
    const logicalValue = parseLogicalScalar(type, value)
    if (logicalValue !== undefined) return logicalValue
  } catch (error) {
    throw valueMismatch(node, (error as Error).message, writer)
  }
  throw typeMismatch(node, type, writer)
}

/** `value` must have the JavaScript type that belongs to `type`. An enum's value is the index of its symbol. */
export function writeAvroScalar(type: AvroType, value: AvroScalar, out: AvroOutput): void {
  switch (type.kind) {
    case 'boolean':
      return out.byte(value === true ? 1 : 0)
    case 'int':
    case 'long':
    case 'enum':
      return out.long(value as number | bigint)
    case 'float':
      return out.float(value as number)
    case 'double':
      return out.double(value as number)
    case 'string':
      return out.text(value as string)
    case 'bytes':
      out.long((value as Buffer).length)
      return out.bytes(value as Buffer)
    case 'fixed':
      return out.bytes(value as Buffer)
    default:
    // A null takes no bytes.
  }
}

interface CompiledField {
  readonly name: string
  readonly writeValue: Write
  /** For a field that the JSON leaves out. */
  readonly writeDefault: (writer: Writer) => void
}

function compileRecord(type: AvroRecord): Write {
  const names = type.fields.map(it => it.name)
  const indexesByName = new Map(names.map((name, index) => [name, index]))
  // A registry may accept a schema that repeats a name. Both fields then get the member's value.
  const valueIndexes = names.map(name => indexesByName.get(name) as number)
  const isNameUnique = indexesByName.size === names.length
  let fields: readonly CompiledField[] | undefined

  /** Returns the node of each field's value. */
  function findValues(node: number, { json, path }: Writer): (number | undefined)[] {
    const values = names.map((): number | undefined => undefined)
    let index = -1
    for (let name = json.firstChild(node), end = json.next(node); name < end; name = json.next(json.next(name))) {
      // Members are usually in the order of the schema.
      const isNextField = isNameUnique && index + 1 < names.length && json.equalsString(name, names[index + 1] as string)
      index = isNextField ? index + 1 : (indexesByName.get(json.toScalar(name) as string) ?? -1)
      // A key that is not a field of the schema is rejected, because its value would be lost silently.
      if (index < 0) throw createMismatch(prefixPath(path, `there is no field ${JSON.stringify(json.toScalar(name))}`))
      values[index] = json.next(name)
    }
    return values
  }

  return (node, writer) => {
    if (!writer.json.isObject(node)) throw typeMismatch(node, type, writer)
    const values = findValues(node, writer)
    // Compiled on first use, because a record may be recursive.
    fields ??= type.fields.map(compileField)
    for (let index = 0; index < fields.length; index += 1) {
      const { name, writeValue, writeDefault } = fields[index] as CompiledField
      const value = values[valueIndexes[index] as number]
      writer.path.push(name)
      if (value === undefined) writeDefault(writer)
      else write(writeValue, value, writer)
      writer.path.pop()
    }
  }
}

function compileField({ name, type, fallback: defaultValue }: AvroField): CompiledField {
  const writeValue = compile(type)
  let defaultJson: ExactJson | undefined
  function writeDefault(writer: Writer): void {
    if (defaultValue === undefined) throw createMismatch(`field ${formatErrorPath(writer.path)} is missing`)
    if (defaultJson === undefined) defaultJson = convertDefault(type, defaultValue)
    if (defaultJson === undefined)
      throw createMismatch(
        `field ${formatErrorPath(writer.path)} is missing, and its default ${JSON.stringify(defaultValue)} has the wrong type`,
      )
    write(writeValue, writer.json.append(defaultJson), writer)
  }
  return { name, writeValue, writeDefault }
}

/** An array (whose keys are indexes) or a map (whose keys are strings) is written as one block: the count, the items, and a closing 0. */
function compileCollection(type: AvroArray | AvroMap): Write {
  const isArray = type.kind === 'array'
  const writeItem = compile(isArray ? type.items : type.values)
  return (node, writer) => {
    const { json, out, path } = writer
    if (isArray ? !json.isArray(node) : !json.isObject(node)) throw typeMismatch(node, type, writer)
    const items = isArray ? json.listItems(node) : json.listMembers(node)
    const count = Array.isArray(items) ? items.length : items.size
    if (count > 0) out.long(count)
    const itemsFrom = out.length
    for (const [key, item] of items.entries()) {
      path.push(key)
      if (typeof key === 'string') out.text(key)
      write(writeItem, item, writer)
      path.pop()
    }
    // The decoder limits the number of items that take no bytes.
    if (out.length - itemsFrom < count) out.isDoubtful = true
    out.long(0)
  }
}

/** A union value is written as the index of its branch, followed by the value. */
function compileUnion({ branches }: AvroUnion): Write {
  const branchWriters = branches.map((branch, index): Write => {
    const writeValue = compile(branch)
    return (node, writer) => {
      writer.out.long(index)
      write(writeValue, node, writer)
    }
  })
  const selectWriters = (isSelected: (branch: AvroType) => boolean) =>
    branchWriters.filter((_, index) => isSelected(branches[index] as AvroType))
  const nonNullWriters = selectWriters(it => it.kind !== 'null')
  const arrayWriters = selectWriters(it => it.kind === 'array')
  const objectWriters = selectWriters(it => it.kind === 'record' || it.kind === 'map')
  const branchNames = branches.map(branchName)
  const indexesByName = new Map([
    ...branchNames.map(shortNameOf).map(name => [name, findBranchByShortName(branches, name)] as const),
    ...branchNames.map((name, index) => [name, index] as const),
  ])
  const fitsNoBranch = `fits none of the types ${branchNames.join(', ')}`
  const hasMap = branches.some(it => it.kind === 'map')
  const fieldNames = new Set(branches.flatMap(it => (it.kind === 'record' ? it.fields.map(field => field.name) : [])))

  /** An object may name its branch, as in `{"long": 5}`, or be the value of a record or map. */
  function writeObject(node: number, writer: Writer): void {
    const { json } = writer
    const nameNode = json.firstChild(node)
    const name = nameNode < json.next(node) ? (json.toScalar(nameNode) as string) : ''
    const index = indexesByName.get(name) ?? -1
    const values = index < 0 ? [] : [...json.listMembers(node).values()]
    const [value] = values
    if (value === undefined || values.length > 1) return writeFirstFitting(objectWriters, node, writer)
    const writeBranch = branchWriters[index] as Write
    // A short name comes last, because we show a map with such a key without naming its branch.
    const isFullName = branchNames[index] === name
    if (!fieldNames.has(name) && !hasMap) return writeBranch(value, writer)
    if (isFullName && tryWrite(writeBranch, value, writer)) return
    if (objectWriters.some(it => tryWrite(it, node, writer))) return
    // Unless the name is also that of a field, the fault is in the value.
    if (!fieldNames.has(name)) return writeBranch(value, writer)
    if (isFullName || !tryWrite(writeBranch, value, writer)) writeFirstFitting(objectWriters, node, writer)
  }

  /** For a JSON array or object that does not name its branch. */
  function writeFirstFitting(candidates: readonly Write[], node: number, writer: Writer): void {
    // If only one branch is possible, its own error message is the most specific.
    if (candidates.length === 1) return (candidates[0] as Write)(node, writer)
    if (!candidates.some(it => tryWrite(it, node, writer))) throw valueMismatch(node, fitsNoBranch, writer)
  }

  return (node, writer) => {
    const { json } = writer
    if (json.isArray(node)) return writeFirstFitting(arrayWriters, node, writer)
    if (json.isObject(node)) return writeObject(node, writer)
    const index = findScalarBranch(branches, json.toScalar(node) as ExactJson)
    if (index !== undefined) return (branchWriters[index] as Write)(node, writer)
    // A union such as ["null", "long"] still tries its one non-null branch, whose error message is more specific.
    if (nonNullWriters.length !== 1) throw valueMismatch(node, fitsNoBranch, writer)
    return (nonNullWriters[0] as Write)(node, writer)
  }
}

/** Returns false, and rolls the output back, if the value does not match the branch. */
function tryWrite(writeBranch: Write, node: number, writer: Writer): boolean {
  const outLengthBefore = writer.out.length
  const pathLengthBefore = writer.path.length
  const uuidMessageBefore = writer.invalidUuidMessage
  try {
    writeBranch(node, writer)
    return true
  } catch (error) {
    if (!(error instanceof TypeMismatch)) throw error
    writer.writesLeft -= failedBranchWrites
    writer.out.length = outLengthBefore
    writer.path.length = pathLengthBefore
    writer.invalidUuidMessage = uuidMessageBefore
    return false
  }
}
