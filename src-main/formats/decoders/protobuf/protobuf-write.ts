// Encodes JSON text as a Protobuf message. Besides the fields of the schema, it accepts what the decoder shows for other fields:
// - A field that the schema lacks is named by its number and has an *untyped* value, whose form tells the wire type: `"7": 150` (varint),
//   `"7": "0x0102"` (length-delimited), `"7": {"$fixed32": 5}`, `"7": {"$fixed64": 5}` or `"7": {"$group": "0x0801"}`.
// - A field whose type no file defines is `{"$missing": "shop.Address", "value": <untyped value>}`.
// The `write…` functions append to `out`. `out.sized` appends bytes with a length prefix, and `out.raw` appends them without one.
// In the parsed input (`ExactJson`), an object is a Map, and a number that JavaScript would alter is a `LongNumber` with its text.
import { parseExactJson, abbreviateJson, type ExactJson, LongNumber } from '../../json/exact-json.ts'
import { DecodeError, SchemaMismatch } from '../decoder.ts'
import { expandWellKnown } from './well-known-write.ts'
import { ProtobufOutput } from './protobuf-output.ts'
import { nullValueName, parseProtobufBytes } from './protobuf-scalars.ts'
import { scalarWireType, type ScalarType } from './proto-source.ts'
import type { EnumType, FieldType, MessageType } from './proto-types.ts'

const depthMax = 100
const wireTypes = { lengthDelimited: 2, startGroup: 3, endGroup: 4 } as const
/** A map is encoded as repeated entry messages with these two field numbers. */
const entryFieldNumbers = { key: 1, value: 2 } as const

/**
 * Fields may have their name from the .proto file or from Protobuf's JSON mapping, 64-bit integers keep all digits, and bytes may be
 * Base64 or `"0x…"`. Like Protobuf's own serializers, it writes the fields in the order of their numbers, and unknown fields last.
 * Throws a DecodeError that names the field.
 */
export function writeProtobuf(type: MessageType, text: string): Uint8Array {
  const out = new ProtobufOutput()
  writeMessage(out, type, parseExactJson(text), { path: '', depth: 0 })
  return out.written()
}

interface FieldContext {
  /** Names the field in errors, such as `lines[2].price`. Empty for the top-level message. */
  readonly path: string
  readonly depth: number
}

/** Adds the name of the field to errors of `work`, unless they already name one. */
function withFieldPath<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (error instanceof DecodeError) throw error
    return fail(path, (error as Error).message)
  }
}

function fail(path: string, problem: string): never {
  throw new SchemaMismatch('Protobuf', path === '' ? problem : `field ${path}: ${problem}`)
}

function writeMessage(out: ProtobufOutput, type: MessageType, json: ExactJson, { path, depth }: FieldContext): void {
  if (depth > depthMax) fail(path, 'nested too deeply')
  const encodeNested = (nestedType: MessageType, value: ExactJson) => encodeMessage(nestedType, value, { path, depth: depth + 1 })
  // Well-known types have JSON forms of their own. For example, a Timestamp is a string, which expands to `seconds` and `nanos`.
  const fields = withFieldPath(path, () => expandWellKnown(type, json, encodeNested))
  if (!(fields instanceof Map)) return fail(path, `${abbreviateJson(json)} is not an object`)
  const writtenFields = new Set<FieldType>()
  for (const [name, value] of sortByFieldNumber(type, fields as ReadonlyMap<string, ExactJson>)) {
    const field = type.named(name)
    const context = { path: joinPath(path, name), depth }
    if (field === undefined) {
      writeUnknown(out, type, name, value, context.path)
      continue
    }
    const isUnset = value === null && !acceptsNull(field)
    if (isUnset) continue
    checkOneof(writtenFields, field, context.path)
    writtenFields.add(field)
    writeField(out, field, value, context)
  }
  const missingField = type.fields.find(field => field.isRequired && !writtenFields.has(field))
  if (missingField !== undefined) fail(joinPath(path, missingField.name), 'required, but missing')
}

const joinPath = (path: string, name: string): string => (path === '' ? name : `${path}.${name}`)

/** Fields that the schema lacks come last, and keep their order. */
function sortByFieldNumber(type: MessageType, fields: ReadonlyMap<string, ExactJson>): [string, ExactJson][] {
  const findNumber = (name: string) => type.named(name)?.number ?? Number.POSITIVE_INFINITY
  return [...fields].sort(([leftName], [rightName]) => compareNumbers(findNumber(leftName), findNumber(rightName)))
}

/** Equal numbers are tested first, because the difference of two infinities is NaN. */
const compareNumbers = (left: number, right: number): number => (left === right ? 0 : left - right)

function encodeMessage(type: MessageType, json: ExactJson, context: FieldContext): Uint8Array {
  const out = new ProtobufOutput()
  writeMessage(out, type, json, context)
  return out.written()
}

/** Whether JSON's null is a value of the field, as for `NullValue` and `Value`. For all other fields, null means that they are unset. */
function acceptsNull({ type, isRepeated, keyType }: FieldType): boolean {
  const isListOrMap = isRepeated || keyType !== undefined
  if (isListOrMap || typeof type === 'string' || type.kind === 'missing') return false
  return type.fullName === nullValueName || type.fullName === 'google.protobuf.Value'
}

/** Rejects two fields of the same oneof, because a reader would keep only the last. */
function checkOneof(writtenFields: ReadonlySet<FieldType>, field: FieldType, path: string): void {
  if (field.oneof === undefined) return
  const conflictingField = [...writtenFields].find(it => it.oneof === field.oneof)
  if (conflictingField !== undefined)
    fail(path, `only one field of "${field.oneof}" can be set, and ${conflictingField.name} already is`)
}

/** Writes a field that the schema lacks. Its name in the JSON must be a field number. */
function writeUnknown(out: ProtobufOutput, type: MessageType, name: string, json: ExactJson, path: string): void {
  const isFieldNumber = /^[1-9]\d{0,8}$/.test(name)
  if (!isFieldNumber) return fail(path, `${type.fullName.split('.').at(-1)} has no such field`)
  return withFieldPath(path, () => writeUntypedField(out, Number(name), json))
}

function writeField(out: ProtobufOutput, field: FieldType, json: ExactJson, context: FieldContext): void {
  if (field.keyType !== undefined) return writeMapEntries(out, field, field.keyType, json, context)
  if (!field.isRepeated) {
    const hasImplicitDefault = field.implied !== undefined
    return hasImplicitDefault ? writeUnlessDefault(out, field, json, context) : writeValue(out, field, json, context)
  }
  if (!Array.isArray(json)) return fail(context.path, `${abbreviateJson(json)} is not a list`)
  const items = json as readonly ExactJson[]
  if (field.isPacked) return writePacked(out, field, items, context)
  for (const [index, item] of items.entries()) writeValue(out, field, item, elementContext(context, index))
}

/** A plain field of proto3 is omitted if it has its default value, which readers fill in. */
function writeUnlessDefault(out: ProtobufOutput, field: FieldType, json: ExactJson, context: FieldContext): void {
  const value = new ProtobufOutput()
  writeUntagged(value, field, json, context)
  const bytes = value.written()
  // Every default value (0, false, the empty string) is encoded as bytes that are all 0x00.
  if (bytes.every(byte => byte === 0)) return
  out.tag(field.number, field.wireType)
  out.raw(bytes)
}

const elementContext = ({ path, depth }: FieldContext, index: number): FieldContext => ({ path: `${path}[${index}]`, depth })

function writePacked(out: ProtobufOutput, field: FieldType, json: readonly ExactJson[], context: FieldContext): void {
  if (json.length === 0) return
  const packed = new ProtobufOutput()
  for (const [index, item] of json.entries()) writeUntagged(packed, field, item, elementContext(context, index))
  out.tag(field.number, wireTypes.lengthDelimited)
  out.sized(packed.written())
}

function writeMapEntries(
  out: ProtobufOutput,
  field: FieldType,
  keyType: ScalarType,
  json: ExactJson,
  { path, depth }: FieldContext,
): void {
  for (const [key, value] of listEntries(json, path)) {
    const entry = new ProtobufOutput()
    const context = { path: `${path}[${abbreviateJson(key)}]`, depth }
    entry.tag(entryFieldNumbers.key, scalarWireType(keyType))
    withFieldPath(context.path, () => writeScalar(entry, keyType, keyType === 'bool' ? parseBoolKey(key) : key))
    writeValue(entry, { ...field, number: entryFieldNumbers.value }, value, context)
    out.tag(field.number, wireTypes.lengthDelimited)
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

/** The keys of a JSON object are always strings, even for a `map<bool, …>`. Any other key is returned as it is. */
function parseBoolKey(key: ExactJson): ExactJson {
  if (key === 'true') return true
  return key === 'false' ? false : key
}

/** Writes a field with its tag. */
function writeValue(out: ProtobufOutput, field: FieldType, json: ExactJson, context: FieldContext): void {
  const { type, number, wireType } = field
  if (typeof type === 'object' && type.kind === 'missing')
    return writeFieldOfMissingType(out, number, type.name, json, context.path)
  out.tag(number, wireType)
  writeUntagged(out, field, json, context)
  if (wireType === wireTypes.startGroup) out.tag(number, wireTypes.endGroup)
}

function writeUntagged(out: ProtobufOutput, { type, wireType }: FieldType, json: ExactJson, { path, depth }: FieldContext): void {
  if (typeof type === 'string') return withFieldPath(path, () => writeScalar(out, type, json))
  if (type.kind === 'enum') return withFieldPath(path, () => writeInteger(out, 'int32', BigInt(parseEnumNumber(type, json))))
  if (type.kind === 'missing') return fail(path, `no file defines its type ${type.name}`)
  const bytes = encodeMessage(type, json, { path, depth: depth + 1 })
  // A group is delimited by its tags, whereas any other message gets a length prefix.
  return wireType === wireTypes.startGroup ? out.raw(bytes) : out.sized(bytes)
}

/** Accepts only `{"$missing": …, "value": …}`, because nothing else can be encoded without the definition of the type. */
function writeFieldOfMissingType(out: ProtobufOutput, number: number, name: string, json: ExactJson, path: string): void {
  const value = json instanceof Map && json.has('$missing') ? (json as ReadonlyMap<string, ExactJson>).get('value') : undefined
  if (value === undefined) return fail(path, `no file defines its type ${name}`)
  return withFieldPath(path, () => writeUntypedField(out, number, value))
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

/** In a plain varint, a negative number is written as its two's complement in 64 bits. */
function writeInteger(out: ProtobufOutput, type: ScalarType, value: bigint): void {
  if (type.includes('fixed')) out.fixed(value, type.endsWith('32') ? 4 : 8)
  else if (type.startsWith('sint')) out.varint(toZigzag(value))
  else out.varint(BigInt.asUintN(64, value))
}

const toZigzag = (value: bigint): bigint => (value < 0n ? -value * 2n - 1n : value * 2n)

function parseInteger(type: ScalarType, json: ExactJson): bigint {
  const number = toInteger(json)
  if (number === undefined) throw new Error(`${abbreviateJson(json)} is not a whole number`)
  const bits = type.endsWith('32') ? 32 : 64
  const isUnsigned = type.startsWith('u') || type.startsWith('fixed')
  const fits = isUnsigned ? BigInt.asUintN(bits, number) === number : BigInt.asIntN(bits, number) === number
  if (!fits) throw new Error(`${number} does not fit into ${type}`)
  return number
}

/** Returns the text of a number, or undefined for any other value. Protobuf's JSON mapping accepts every number in quotes too. */
function findNumberText(json: ExactJson): string | undefined {
  if (typeof json === 'string') return /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(json) ? json : undefined
  if (json instanceof LongNumber) return json.text
  return typeof json === 'number' ? String(json) : undefined
}

/** Accepts `5.0` and `1e3` too. */
function toInteger(json: ExactJson): bigint | undefined {
  const text = findNumberText(json)
  if (text === undefined) return undefined
  if (/^-?\d{1,30}$/.test(text)) return BigInt(text)
  const number = Number(text)
  return Number.isSafeInteger(number) ? BigInt(number) : undefined
}

function toFloat(json: ExactJson, type: 'float' | 'double'): number {
  if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json)
  const text = findNumberText(json)
  if (text === undefined) throw new Error(`${abbreviateJson(json)} is not a number`)
  // The text of -0 is "0", which would lose the sign.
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
function parseEnumNumber({ numbers, fullName }: EnumType, json: ExactJson): number {
  if (json === null && fullName === nullValueName) return 0
  const number = typeof json === 'string' ? numbers.get(json) : json
  if (typeof number === 'number' && Number.isInteger(number) && number >= -(2 ** 31) && number < 2 ** 31) return number
  const exampleNames = [...numbers.keys()].slice(0, 10).join(', ')
  throw new Error(`${abbreviateJson(json)} is not a value of ${fullName.split('.').at(-1)}: ${exampleNames}`)
}

/** Splits `{"$fixed32": 5}` into the marker `$fixed32` and the content 5. Only an object with exactly one member has a marker. */
function splitMarker(json: ExactJson): { readonly marker?: string; readonly content: ExactJson } {
  if (!(json instanceof Map) || json.size !== 1) return { content: json }
  const [marker, content] = [...json][0] as [string, ExactJson]
  return { marker, content }
}

/** Writes a field without a known type. A list stands for a field that occurs several times. */
function writeUntypedField(out: ProtobufOutput, number: number, json: ExactJson): void {
  const values = Array.isArray(json) ? (json as readonly ExactJson[]) : [json]
  for (const value of values) writeUntypedValue(out, number, value)
}

/** Writes one value with its tag. The form of the JSON tells the wire type. */
function writeUntypedValue(out: ProtobufOutput, number: number, json: ExactJson): void {
  const writeAs = (type: ScalarType, value: ExactJson) => {
    out.tag(number, scalarWireType(type))
    writeScalar(out, type, value)
  }
  const { marker, content } = splitMarker(json)
  if (marker === '$fixed64') return writeAs('fixed64', content)
  if (marker === '$fixed32') return writeAs('fixed32', content)
  if (marker !== '$group') return writeAs(typeof json === 'string' ? 'bytes' : 'uint64', json)
  out.tag(number, wireTypes.startGroup)
  out.raw(parseBytes(content))
  out.tag(number, wireTypes.endGroup)
}
