import { parseExactJson, abbreviateJson, type ExactJson, LongNumber } from '../../json/exact-json.ts'
import { DecodeError, SchemaMismatch } from '../decoder.ts'
import { expandWellKnown } from './well-known-write.ts'
import { ProtobufOutput } from './protobuf-output.ts'
import { nullValueName, parseProtobufBytes } from './protobuf-scalars.ts'
import { scalarWireType, type ScalarType } from './proto-source.ts'
import type { EnumType, FieldType, MessageType } from './proto-types.ts'

const depthMax = 100

/**
 * Encodes JSON in the form of the decoder or of Protobuf's JSON mapping: fields may have either name, 64-bit integers keep all digits, and bytes
 * may also be written as `"0x…"`. The bytes are those of Protobuf's own serializers: fields by number, unknown ones last. Throws DecodeError that
 * names the field.
 */
export function writeProtobuf(type: MessageType, text: string): Uint8Array {
  const out = new ProtobufOutput()
  writeMessage(out, type, parseExactJson(text), { path: '', depth: 0 })
  return out.written()
}

interface FieldContext {
  readonly path: string
  readonly depth: number
}

/** Adds the name of the field to errors of `work`, unless they already name one. */
function withFieldPath<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (error instanceof DecodeError) throw error
    throw new SchemaMismatch('Protobuf', `${path === '' ? '' : `field ${path}: `}${(error as Error).message}`)
  }
}

const fail = (path: string, problem: string): never =>
  withFieldPath(path, () => {
    throw new Error(problem)
  })

function writeMessage(out: ProtobufOutput, type: MessageType, json: ExactJson, { path, depth }: FieldContext): void {
  if (depth > depthMax) fail(path, 'nested too deeply')
  const writeInner = (inner: MessageType, value: ExactJson) => messageBytes(inner, value, { path, depth: depth + 1 })
  const fields = withFieldPath(path, () => expandWellKnown(type, json, writeInner))
  if (!(fields instanceof Map)) return fail(path, `${abbreviateJson(json)} is not an object`)
  const given = new Set<FieldType>()
  const findNumber = ([name]: readonly [string, ExactJson]) => type.named(name)?.number ?? Number.POSITIVE_INFINITY
  const inOrder = [...(fields as ReadonlyMap<string, ExactJson>)].sort((left, right) =>
    byNumber(findNumber(left), findNumber(right)),
  )
  for (const [name, value] of inOrder) {
    const field = type.named(name)
    const where = { path: path === '' ? name : `${path}.${name}`, depth }
    if (field === undefined) writeUnknown(out, type, name, value, where.path)
    else if (value !== null || takesNull(field)) {
      checkOneof(given, field, where.path)
      given.add(field)
      writeField(out, field, value, where)
    }
  }
  const missing = type.fields.find(field => field.isRequired && !given.has(field))
  if (missing !== undefined) fail(path === '' ? missing.name : `${path}.${missing.name}`, 'required, but missing')
}

/** Compares two numbers. Equal ones are tested first, because the difference of two infinities is NaN. */
const byNumber = (left: number, right: number): number => (left === right ? 0 : left - right)

function messageBytes(type: MessageType, json: ExactJson, where: FieldContext): Uint8Array {
  const inner = new ProtobufOutput()
  writeMessage(inner, type, json, where)
  return inner.written()
}

/** For all other types, null means that the field is unset. */
const takesNull = ({ type, isRepeated, keyType }: FieldType): boolean =>
  typeof type === 'object' &&
  'fullName' in type &&
  !isRepeated &&
  keyType === undefined &&
  (type.fullName === nullValueName || type.fullName === 'google.protobuf.Value')

/** Rejects two fields of the same oneof, because a reader would keep only the last. */
function checkOneof(given: ReadonlySet<FieldType>, field: FieldType, path: string): void {
  if (field.oneof === undefined) return
  const other = [...given].find(it => it.oneof === field.oneof)
  if (other !== undefined) fail(path, `only one field of "${field.oneof}" can be set, and ${other.name} already is`)
}

/** Unknown fields are named by their number. */
function writeUnknown(out: ProtobufOutput, type: MessageType, name: string, json: ExactJson, path: string): void {
  if (!/^[1-9]\d{0,8}$/.test(name)) return fail(path, `${type.fullName.split('.').at(-1)} has no such field`)
  return withFieldPath(path, () => writeRaw(out, Number(name), json))
}

function writeField(out: ProtobufOutput, field: FieldType, json: ExactJson, where: FieldContext): void {
  if (field.keyType !== undefined) writeEntries(out, field, field.keyType, json, where)
  else if (field.implied !== undefined && !field.isRepeated) writeUnlessDefault(out, field, json, where)
  else if (!field.isRepeated) writeValue(out, field, json, where)
  else if (!Array.isArray(json)) fail(where.path, `${abbreviateJson(json)} is not a list`)
  else if (field.isPacked) writePacked(out, field, json as readonly ExactJson[], where)
  else for (const [index, item] of (json as readonly ExactJson[]).entries()) writeValue(out, field, item, element(where, index))
}

/** A field without presence is omitted if it has its default value, which readers fill in. */
function writeUnlessDefault(out: ProtobufOutput, field: FieldType, json: ExactJson, where: FieldContext): void {
  const value = new ProtobufOutput()
  writeUntagged(value, field, json, where)
  const bytes = value.written()
  // Zero and the empty string are encoded as zero bytes.
  if (bytes.every(byte => byte === 0)) return
  out.tag(field.number, field.wireType)
  out.raw(bytes)
}

const element = ({ path, depth }: FieldContext, index: number): FieldContext => ({ path: `${path}[${index}]`, depth })

function writePacked(out: ProtobufOutput, field: FieldType, json: readonly ExactJson[], where: FieldContext): void {
  if (json.length === 0) return
  const packed = new ProtobufOutput()
  for (const [index, item] of json.entries()) writeUntagged(packed, field, item, element(where, index))
  out.tag(field.number, 2)
  out.sized(packed.written())
}

function writeEntries(
  out: ProtobufOutput,
  field: FieldType,
  keyType: ScalarType,
  json: ExactJson,
  { path, depth }: FieldContext,
): void {
  for (const [key, value] of listEntries(json, path)) {
    const entry = new ProtobufOutput()
    const where = { path: `${path}[${abbreviateJson(key)}]`, depth }
    entry.tag(1, scalarWireType(keyType))
    withFieldPath(where.path, () => writeScalar(entry, keyType, keyType === 'bool' ? parseBoolKey(key) : key))
    writeValue(entry, { ...field, number: 2 }, value, where)
    out.tag(field.number, 2)
    out.sized(entry.written())
  }
}

/** Also accepts `[{"key": …, "value": …}]`, which is how a schema with entry messages declares a map. */
function listEntries(json: ExactJson, path: string): Iterable<readonly [key: ExactJson, value: ExactJson]> {
  if (json instanceof Map) return json as ReadonlyMap<string, ExactJson>
  const isEntry = (it: ExactJson) => it instanceof Map && it.size === 2 && it.has('key') && it.has('value')
  if (!Array.isArray(json) || !json.every(isEntry)) return fail(path, `${abbreviateJson(json)} is not an object`)
  return json.map((entry: ReadonlyMap<string, ExactJson>) => [entry.get('key') ?? null, entry.get('value') ?? null])
}

const parseBoolKey = (key: ExactJson): ExactJson => (key === 'true' || key === 'false' ? key === 'true' : key)

/** Writes a field with its tag. */
function writeValue(out: ProtobufOutput, field: FieldType, json: ExactJson, where: FieldContext): void {
  const { type, number, wireType } = field
  if (typeof type === 'object' && type.kind === 'missing') return writeMissing(out, number, type.name, json, where.path)
  out.tag(number, wireType)
  writeUntagged(out, field, json, where)
  if (wireType === 3) out.tag(number, 4)
}

function writeUntagged(out: ProtobufOutput, { type, wireType }: FieldType, json: ExactJson, { path, depth }: FieldContext): void {
  if (typeof type === 'string') return withFieldPath(path, () => writeScalar(out, type, json))
  if (type.kind === 'enum') return withFieldPath(path, () => out.varint(BigInt.asUintN(64, BigInt(enumNumber(type, json)))))
  if (type.kind === 'missing') return fail(path, `no file defines its type ${type.name}`)
  const bytes = messageBytes(type, json, { path, depth: depth + 1 })
  return wireType === 3 ? out.raw(bytes) : out.sized(bytes)
}

/** Accepts only the form in which such a message is shown, because its schema is not known. */
function writeMissing(out: ProtobufOutput, number: number, name: string, json: ExactJson, path: string): void {
  const value = json instanceof Map && json.has('$missing') ? (json as ReadonlyMap<string, ExactJson>).get('value') : undefined
  if (value === undefined) return fail(path, `no file defines its type ${name}`)
  return withFieldPath(path, () => writeRaw(out, number, value))
}

/** Writes a value without a tag. Error messages are phrased to follow the field's name. */
function writeScalar(out: ProtobufOutput, type: ScalarType, json: ExactJson): void {
  switch (type) {
    case 'double':
    case 'float':
      return out.float(toFloat(json, type), type === 'float' ? 4 : 8)
    case 'bool':
      if (typeof json !== 'boolean') throw new Error(`${abbreviateJson(json)} is not true or false`)
      return out.varint(json ? 1 : 0)
    case 'string':
      if (typeof json !== 'string') throw new Error(`${abbreviateJson(json)} is not a string`)
      return out.sized(Buffer.from(json, 'utf8'))
    case 'bytes':
      return out.sized(parseBytes(json))
    default:
      return writeInteger(out, type, parseInteger(type, json))
  }
}

function writeInteger(out: ProtobufOutput, type: ScalarType, value: bigint): void {
  if (type.includes('fixed')) out.fixed(value, type.endsWith('32') ? 4 : 8)
  else if (type.startsWith('sint')) out.varint(value < 0n ? -value * 2n - 1n : value * 2n)
  else out.varint(BigInt.asUintN(64, value))
}

function parseInteger(type: ScalarType, json: ExactJson): bigint {
  const number = toInteger(json)
  if (number === undefined) throw new Error(`${abbreviateJson(json)} is not a whole number`)
  const bits = type.endsWith('32') ? 32 : 64
  const isUnsigned = type.startsWith('u') || type.startsWith('fixed')
  const fits = isUnsigned ? BigInt.asUintN(bits, number) === number : BigInt.asIntN(bits, number) === number
  if (!fits) throw new Error(`${number} does not fit into ${type}`)
  return number
}

/** Protobuf's JSON mapping accepts every number in quotes too. */
function findNumberText(json: ExactJson): string | undefined {
  if (typeof json === 'string') return /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(json) ? json : undefined
  if (json instanceof LongNumber) return json.text
  return typeof json === 'number' ? String(json) : undefined
}

/** Accepts `5.0` and `1e3` too. */
function toInteger(json: ExactJson): bigint | undefined {
  const text = findNumberText(json) ?? ''
  if (/^-?\d{1,30}$/.test(text)) return BigInt(text)
  const number = Number(text || Number.NaN)
  return Number.isSafeInteger(number) ? BigInt(number) : undefined
}

function toFloat(json: ExactJson, type: 'float' | 'double'): number {
  if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json)
  const text = findNumberText(json)
  if (text === undefined) throw new Error(`${abbreviateJson(json)} is not a number`)
  const number = Object.is(json, -0) ? -0 : Number(text)
  if (!Number.isFinite(type === 'float' ? Math.fround(number) : number)) throw new Error(`${text} does not fit into ${type}`)
  return number
}

function parseBytes(json: ExactJson): Buffer {
  const bytes = typeof json === 'string' ? parseProtobufBytes(json) : undefined
  if (bytes === undefined) throw new Error(`${abbreviateJson(json)} is not bytes: write them in Base64, or as "0x…"`)
  return bytes
}

/** Reads an enum value by name, or by a 32-bit number. */
function enumNumber({ numbers, fullName }: EnumType, json: ExactJson): number {
  if (json === null && fullName === nullValueName) return 0
  const number = typeof json === 'string' ? numbers.get(json) : json
  if (typeof number === 'number' && Number.isInteger(number) && number >= -(2 ** 31) && number < 2 ** 31) return number
  const some = [...numbers.keys()].slice(0, 10).join(', ')
  throw new Error(`${abbreviateJson(json)} is not a value of ${fullName.split('.').at(-1)}: ${some}`)
}

/** Takes apart `{"$fixed32": 5}`. A value that is not an object with one member has no form. */
function unwrapRaw(json: ExactJson): { readonly form?: string; readonly inner: ExactJson } {
  if (!(json instanceof Map) || json.size !== 1) return { inner: json }
  const [form, inner] = [...json][0] as [string, ExactJson]
  return { form, inner }
}

/** Writes unknown fields with their tags, from the form in which they are shown. A list is a field that occurs several times. */
function writeRaw(out: ProtobufOutput, number: number, json: ExactJson): void {
  for (const value of Array.isArray(json) ? (json as readonly ExactJson[]) : [json]) {
    const { form, inner } = unwrapRaw(value)
    if (form === '$fixed64' || form === '$fixed32') {
      out.tag(number, form === '$fixed64' ? 1 : 5)
      writeScalar(out, form === '$fixed64' ? 'fixed64' : 'fixed32', inner)
    } else if (form === '$group') {
      out.tag(number, 3)
      out.raw(parseBytes(inner))
      out.tag(number, 4)
    } else {
      out.tag(number, typeof value === 'string' ? 2 : 0)
      writeScalar(out, typeof value === 'string' ? 'bytes' : 'uint64', value)
    }
  }
}
