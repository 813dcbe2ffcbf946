import { convertDefault } from './avro-default.ts'
import { parseExactJson, abbreviateJson, type ExactJson } from '../../json/exact-json.ts'
import { uuidPattern } from './avro-logical.ts'
import { AvroOutput } from './avro-output.ts'
import { parsePlainScalar, parseLogicalScalar, type AvroScalar } from './avro-scalars.ts'
import { branchName, type AvroField, type AvroRecord, type AvroType, type AvroUnion } from './avro-type.ts'
import { findScalarBranch } from './avro-union.ts'
import { formatErrorPath, SchemaMismatch } from '../decoder.ts'

const depthMax = 500
/** Bounds the work for one JSON text. Trying union branches and filling in nested defaults can write far more values than the text has. */
const writesMin = 100_000
const writesPerCharMax = 10
/** Trying a branch that does not fit counts as this many writes, because creating its error takes time. */
const failedBranchWrites = 100

/** Encodes JSON in the form that `readAvro` returns; logical types may also have plain values. Throws DecodeError that names the field. */
export const writeAvro = (type: AvroType, text: string): Uint8Array => writeText(type, text).out.written()

/** Describes the first string of the logical type `uuid` that is not one. Such strings can be encoded. Throws like `writeAvro`. */
export const findInvalidUuid = (type: AvroType, text: string): string | undefined => writeText(type, text).invalidUuid

function writeText(type: AvroType, text: string): Writer {
  try {
    const writer: Writer = { out: new AvroOutput(), path: [], writesLeft: writesMin + text.length * writesPerCharMax }
    write(type, parseExactJson(text), writer)
    return writer
  } catch (error) {
    throw new SchemaMismatch('Avro', (error as Error).message)
  }
}

interface Writer {
  readonly out: AvroOutput
  /** The path to the current value, as names and indexes. */
  readonly path: (string | number)[]
  writesLeft: number
  invalidUuid?: string | undefined
}

function write(type: AvroType, json: ExactJson, writer: Writer): void {
  writer.writesLeft -= 1
  if (writer.writesLeft < 0) throw new LimitExceeded('too many types of the schema fit it')
  if (writer.path.length > depthMax) throw new LimitExceeded(`it is nested more than ${depthMax} levels deep`)
  switch (type.kind) {
    case 'record':
      return writeRecord(type, json, writer)
    case 'union':
      return writeUnion(type, json, writer)
    case 'array':
      if (!Array.isArray(json)) throw typeMismatch(json, type, writer)
      return writeItems((json as readonly ExactJson[]).entries(), json.length, type.items, writer)
    case 'map':
      if (!(json instanceof Map)) throw typeMismatch(json, type, writer)
      return writeItems(json.entries(), json.size, type.values, writer)
    default:
      return writeScalar(type, parseScalar(type, json, writer), writer.out)
  }
}

/** Aborts the encoding, instead of trying another branch. */
class LimitExceeded extends Error {}

function parseScalar(type: AvroType, json: ExactJson, writer: Writer): AvroScalar {
  const plain = parsePlainScalar(type, json)
  const isUuidType = type.kind === 'string' && type.attributes['logicalType'] === 'uuid'
  if (isUuidType && typeof plain === 'string' && !uuidPattern.test(plain)) {
    const text = `${abbreviateJson(json)} is not a UUID such as 3f2504e0-4f89-41d3-9a0c-0305e82c3301`
    writer.invalidUuid ??= problem(text, writer).message
  }
  if (plain !== undefined) return plain
  try {
    const readable = parseLogicalScalar(type, json)
    if (readable !== undefined) return readable
  } catch (error) {
    throw problem(`${abbreviateJson(json)} ${(error as Error).message}`, writer)
  }
  throw typeMismatch(json, type, writer)
}

function writeScalar(type: AvroType, value: AvroScalar, out: AvroOutput): void {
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
  }
}

function writeRecord({ name, fields }: AvroRecord, json: ExactJson, writer: Writer): void {
  if (!(json instanceof Map)) throw problem(`${abbreviateJson(json)} does not fit the type ${name}`, writer)
  // A field that the schema does not have would be lost silently.
  if (fields.filter(field => json.has(field.name)).length < json.size) {
    const unknown = [...json.keys()].find(key => !fields.some(field => field.name === key))
    if (unknown !== undefined) throw problem(`there is no field ${JSON.stringify(unknown)}`, writer)
  }
  for (const field of fields) {
    writer.path.push(field.name)
    const given = json.get(field.name)
    if (given === undefined) writeDefault(field, writer)
    else write(field.type, given, writer)
    writer.path.pop()
  }
}

function writeDefault({ type, fallback }: AvroField, writer: Writer): void {
  if (fallback === undefined) throw new TypeMismatch(`field ${formatErrorPath(writer.path)} is missing`)
  const json = convertDefault(type, fallback)
  if (json === undefined)
    throw new TypeMismatch(
      `field ${formatErrorPath(writer.path)} is missing, and its default ${JSON.stringify(fallback)} has the wrong type`,
    )
  write(type, json, writer)
}

function writeItems(items: Iterable<readonly [string | number, ExactJson]>, count: number, type: AvroType, writer: Writer): void {
  if (count > 0) writer.out.long(count)
  for (const [key, value] of items) {
    writer.path.push(key)
    if (typeof key === 'string') writer.out.text(key)
    write(type, value, writer)
    writer.path.pop()
  }
  writer.out.long(0)
}

function writeUnion({ branches }: AvroUnion, json: ExactJson, writer: Writer): void {
  if (!Array.isArray(json) && !(json instanceof Map)) {
    const index = findScalarBranch(branches, json) ?? onlyBranch(branches)
    if (index === undefined) throw noBranch(branches, json, writer)
    return writeBranch(branches, index, json, writer)
  }
  if (tryWriteNamedBranch(branches, json, writer)) return
  const kinds = Array.isArray(json) ? ['array'] : ['record', 'map']
  const candidates = branches.flatMap((branch, index) => (kinds.includes(branch.kind) ? [index] : []))
  // If only one branch is possible, its own error message is the most specific.
  if (candidates.length === 1) return writeBranch(branches, candidates[0] as number, json, writer)
  if (!candidates.some(index => tryWriteBranch(branches, index, json, writer))) throw noBranch(branches, json, writer)
}

/** A value may have the name of its branch, as in Avro's own JSON: `{"long": 5}`. Returns false if it has none, or does not fit. */
function tryWriteNamedBranch(branches: readonly AvroType[], json: ExactJson, writer: Writer): boolean {
  if (!(json instanceof Map) || json.size !== 1) return false
  const [name, value] = [...json][0] as [string, ExactJson]
  const index = branches.findIndex(branch => branchName(branch) === name)
  return index >= 0 && tryWriteBranch(branches, index, value, writer)
}

/** Returns the index of the only non-null branch, if there is exactly one. */
function onlyBranch(branches: readonly AvroType[]): number | undefined {
  const others = branches.flatMap((branch, index) => (branch.kind === 'null' ? [] : [index]))
  return others.length === 1 ? others[0] : undefined
}

function writeBranch(branches: readonly AvroType[], index: number, json: ExactJson, writer: Writer): void {
  writer.out.long(index)
  write(branches[index] as AvroType, json, writer)
}

/** Returns false, and rolls the output back, if the value does not match the branch. */
function tryWriteBranch(branches: readonly AvroType[], index: number, json: ExactJson, writer: Writer): boolean {
  const length = writer.out.length
  const depth = writer.path.length
  const { invalidUuid } = writer
  try {
    writeBranch(branches, index, json, writer)
    return true
  } catch (error) {
    if (!(error instanceof TypeMismatch)) throw error
    writer.writesLeft -= failedBranchWrites
    writer.out.length = length
    writer.path.length = depth
    writer.invalidUuid = invalidUuid
    return false
  }
}

/** Thrown when a value does not fit its type. */
class TypeMismatch extends Error {}

const typeMismatch = (json: ExactJson, type: AvroType, writer: Writer): TypeMismatch =>
  problem(`${abbreviateJson(json)} does not fit the type ${branchName(type)}`, writer)

const noBranch = (branches: readonly AvroType[], json: ExactJson, writer: Writer): TypeMismatch =>
  problem(`${abbreviateJson(json)} fits none of the types ${branches.map(branchName).join(', ')}`, writer)

const problem = (text: string, { path }: Writer): TypeMismatch =>
  new TypeMismatch(path.length === 0 ? text : `field ${formatErrorPath(path)}: ${text}`)
