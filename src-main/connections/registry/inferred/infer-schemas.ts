// Infers an Avro schema and a JSON schema from sample values. All values are first merged into one *shape*, a tree that counts which
// types occur at each position. Both schemas are then derived from that shape.
import type { InferredSchemas } from '../../../contract/views/registry.ts'
import { parseExactJson, type ExactJson, LongNumber } from '../../../formats/json/exact-json.ts'

/** Creates schemas that match all of the JSON texts. Undefined if none of them is JSON. */
export function inferSchemas(texts: Iterable<string>, topic: string): InferredSchemas | undefined {
  const parseResults = [...texts].map(tryParseJson)
  const values = parseResults.filter(value => value !== undefined)
  if (values.length === 0) return undefined
  const shape = newShape()
  const isConnect = values.every(isConnectEnvelope)
  for (const value of values) addValue(shape, isConnect ? getPayload(value) : value)
  // For example, the topic `shop.orders-v2` gives the name `Order`.
  const topicWithoutVersion = topic.replace(/[._-]v?\d+$/i, '')
  const lastSegment = topicWithoutVersion.replace(/^.*\./, '')
  const name = toSingular(toRecordName(lastSegment))
  const formatSchema = (schema: unknown) => `${JSON.stringify(schema, null, 2)}\n`
  return {
    avro: formatSchema(toAvroSchema(shape, name)),
    json: formatSchema(toJsonSchema(shape, name)),
    values: values.length,
    others: parseResults.length - values.length,
  }
}

function tryParseJson(text: string): ExactJson | undefined {
  try {
    return parseExactJson(text)
  } catch {
    return undefined
  }
}

/** Kafka Connect can store the schema with each value. With a registry, only the payload remains. */
const isConnectEnvelope = (value: ExactJson): boolean =>
  value instanceof Map && value.size === 2 && value.has('schema') && value.has('payload')

const getPayload = (value: ExactJson): ExactJson => (value as ReadonlyMap<string, ExactJson>).get('payload') ?? null

/** The names that Avro allows. */
const avroName = /^[A-Za-z_]\w*$/

type Avro = string | Readonly<Record<string, unknown>> | readonly Avro[]

/** Creates an Avro schema that all values match. Numbers are always `long` or `double`, because later values may be larger. */
const toAvroSchema = (shape: Shape, name: string): Avro => toAvroType(shape, name, new Set())

/** Returns a union if the values had several types. Null comes first, so that it can be the default. */
function toAvroType(shape: Shape, name: string, usedNames: Set<string>): Avro {
  const types: Avro[] = []
  if (shape.nulls > 0) types.push('null')
  if (shape.booleans > 0) types.push('boolean')
  // In a union of both, the type of a whole number would be ambiguous.
  if (shape.doubles > 0) types.push('double')
  else if (shape.integers > 0) types.push('long')
  if (shape.texts > 0) types.push(toAvroTextType(shape))
  if (shape.arrays > 0) types.push({ type: 'array', items: toAvroItemType(shape, name, usedNames) })
  if (shape.objects > 0) types.push(toAvroObjectType(shape, name, usedNames))
  const [first = 'null'] = types
  return types.length > 1 ? types : first
}

function toAvroTextType({ form, integers, doubles }: Shape): Avro {
  // In a union with numbers, the type of a timestamp would be ambiguous, because it is stored as a number, too.
  const hasNoNumbers = integers + doubles === 0
  if (form === 'uuid') return { type: 'string', logicalType: 'uuid' }
  if (form === 'date' && hasNoNumbers) return { type: 'int', logicalType: 'date' }
  if (form === 'instant' && hasNoNumbers) return { type: 'long', logicalType: 'timestamp-millis' }
  return form === 'exact-instant' && hasNoNumbers ? { type: 'long', logicalType: 'timestamp-micros' } : 'string'
}

/** If all arrays were empty, their item type is unknown, and strings are assumed. */
const toAvroItemType = ({ items }: Shape, name: string, usedNames: Set<string>): Avro =>
  items === undefined ? 'string' : toAvroType(items, toSingular(name), usedNames)

function toAvroObjectType(shape: Shape, name: string, usedNames: Set<string>): Avro {
  if (isMap(shape) || [...shape.members.keys()].some(member => !avroName.test(member)))
    return { type: 'map', values: toAvroType(mergeMemberShapes(shape), toSingular(name), usedNames) }
  const uniqueName = reserveUniqueName(name, usedNames)
  const fields = [...shape.members].map(([member, memberShape]) => toAvroField(member, memberShape, shape.objects, usedNames))
  return { type: 'record', name: uniqueName, fields }
}

/** Makes a field optional if it was missing or null in any of the `parentCount` objects. */
function toAvroField(name: string, shape: Shape, parentCount: number, usedNames: Set<string>): object {
  const type = toAvroType(shape, toRecordName(name), usedNames)
  const isOptional = shape.nulls > 0 || shape.count < parentCount
  if (!isOptional) return { name, type }
  const branches: readonly Avro[] = Array.isArray(type) ? type : [type]
  const nonNullTypes = branches.filter(it => it !== 'null')
  return { name, type: nonNullTypes.length === 0 ? 'null' : ['null', ...nonNullTypes], default: null }
}

/** Returns a name that no other record has, because Avro identifies types by name. */
function reserveUniqueName(name: string, usedNames: Set<string>): string {
  let uniqueName = name
  for (let number = 2; usedNames.has(uniqueName); number += 1) uniqueName = `${name}${number}`
  usedNames.add(uniqueName)
  return uniqueName
}

/** Converts `shipping_address` to `ShippingAddress`. */
function toRecordName(name: string): string {
  const words = name.split(/[^A-Za-z0-9]+/).filter(word => word !== '')
  const joined = words.map(word => word[0]?.toUpperCase() + word.slice(1)).join('')
  if (joined === '') return 'Value'
  return /^\d/.test(joined) ? `_${joined}` : joined
}

/** Converts `Lines` to `Line`, but keeps `Address`. */
function toSingular(name: string): string {
  if (/ies$/.test(name)) return name.replace(/ies$/, 'y')
  return /(ss|us|is)$/.test(name) ? name : name.replace(/(?<=..)s$/, '')
}

/** A JSON schema, or one of its subschemas. */
type Node = Readonly<Record<string, unknown>>

/** Creates a JSON schema that all values match. Properties that every object had are required. Others are allowed. */
const toJsonSchema = (shape: Shape, title: string): Node => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  title,
  ...toNode(shape),
})

function toNode(shape: Shape): Node {
  const nodes = [
    ...scalarNodes(shape),
    ...(shape.arrays > 0 ? [arrayNode(shape)] : []),
    ...(shape.objects > 0 ? [objectNode(shape)] : []),
  ]
  const [first] = nodes
  if (first === undefined) return {}
  // Types without further keywords can share one `type` list.
  const areOthersPlain = nodes.slice(1).every(node => Object.keys(node).length === 1)
  if (areOthersPlain) return nodes.length === 1 ? first : { ...first, type: nodes.map(node => node['type']) }
  const nodesWithKeywords = nodes.filter(node => Object.keys(node).length > 1)
  if (nodesWithKeywords.length > 1) return { anyOf: nodes }
  return { ...nodesWithKeywords[0], type: nodes.map(node => node['type']) }
}

function scalarNodes(shape: Shape): Node[] {
  const formats: Readonly<Record<string, string>> = {
    date: 'date',
    instant: 'date-time',
    'exact-instant': 'date-time',
    uuid: 'uuid',
  }
  const format = formats[shape.form ?? '']
  return [
    ...(shape.nulls > 0 ? [{ type: 'null' }] : []),
    ...(shape.booleans > 0 ? [{ type: 'boolean' }] : []),
    ...(shape.doubles + shape.integers > 0 ? [{ type: shape.doubles > 0 ? 'number' : 'integer' }] : []),
    ...(shape.texts > 0 ? [{ type: 'string', ...(format === undefined ? {} : { format }) }] : []),
  ]
}

const arrayNode = ({ items }: Shape): Node => ({ type: 'array', ...(items === undefined ? {} : { items: toNode(items) }) })

function objectNode(shape: Shape): Node {
  if (isMap(shape)) return { type: 'object', additionalProperties: toNode(mergeMemberShapes(shape)) }
  const members = [...shape.members]
  const required = members.filter(([, member]) => member.count === shape.objects).map(([name]) => name)
  return {
    type: 'object',
    ...(members.length === 0 ? {} : { properties: Object.fromEntries(members.map(([name, member]) => [name, toNode(member)])) }),
    ...(required.length === 0 ? {} : { required }),
  }
}

/** The common structure of the values so far. Each type is counted separately, because a field may have several. */
interface Shape {
  count: number
  nulls: number
  booleans: number
  /** Whole numbers that fit into 64 bits. */
  integers: number
  /** Numbers with a decimal point or an exponent, or too large for 64 bits. */
  doubles: number
  texts: number
  /** The form that all texts share; `plain` as soon as one differs. */
  form: TextForm | undefined
  objects: number
  readonly members: Map<string, Shape>
  arrays: number
  items: Shape | undefined
}

/** Deeper parts are ignored. */
const depthMax = 40
/** The maximum number of names per object. Further names are ignored, but an object with so many counts as a map anyway. */
const membersMax = 1_000

const newShape = (): Shape => ({
  count: 0,
  nulls: 0,
  booleans: 0,
  integers: 0,
  doubles: 0,
  texts: 0,
  form: undefined,
  objects: 0,
  members: new Map<string, Shape>(),
  arrays: 0,
  items: undefined,
})

/** Adds a value to the shape. */
function addValue(shape: Shape, json: ExactJson, depth = 0): void {
  shape.count += 1
  if (json === null) shape.nulls += 1
  else if (typeof json === 'boolean') shape.booleans += 1
  else if (typeof json === 'string') addText(shape, json)
  else if (typeof json === 'number' || json instanceof LongNumber) addNumber(shape, json)
  else if (json instanceof Map) addObject(shape, json as ReadonlyMap<string, ExactJson>, depth)
  else addArray(shape, json as readonly ExactJson[], depth)
}

function addText(shape: Shape, text: string): void {
  const form = detectTextForm(text)
  shape.form = shape.texts === 0 || shape.form === form ? form : 'plain'
  shape.texts += 1
}

const longMax = 2n ** 63n

function addNumber(shape: Shape, json: number | LongNumber): void {
  const text = json instanceof LongNumber ? json.text : String(json)
  const isLong = /^-?\d{1,19}$/.test(text) && BigInt(text) < longMax && BigInt(text) >= -longMax
  if (isLong) shape.integers += 1
  else shape.doubles += 1
}

function addObject(shape: Shape, json: ReadonlyMap<string, ExactJson>, depth: number): void {
  shape.objects += 1
  if (depth >= depthMax) return
  for (const [name, value] of json) {
    const known = shape.members.get(name)
    if (known === undefined && shape.members.size >= membersMax) continue
    const member = known ?? newShape()
    shape.members.set(name, member)
    addValue(member, value, depth + 1)
  }
}

function addArray(shape: Shape, json: readonly ExactJson[], depth: number): void {
  shape.arrays += 1
  if (depth >= depthMax) return
  for (const item of json) {
    shape.items ??= newShape()
    addValue(shape.items, item, depth + 1)
  }
}

/** An object is a map if it has at least this many different names, and on average each is in less than this share of the objects. */
const mapNamesMin = 20
const mapPresenceMax = 0.2

/** True if the names are data, such as ids or days, and not field names. The object is then a map with values of one type. */
function isMap({ objects, members }: Shape): boolean {
  if (members.size === 0) return false
  const names = [...members.keys()]
  if (names.every(name => /^\d+$/.test(name) || detectTextForm(name) !== 'plain')) return true
  const occurrences = [...members.values()].reduce((sum, member) => sum + member.count, 0)
  return members.size >= mapNamesMin && occurrences / (members.size * objects) < mapPresenceMax
}

/** Merges the shapes of all members into one. */
function mergeMemberShapes({ members }: Shape): Shape {
  const merged = newShape()
  for (const member of members.values()) merge(merged, member)
  return merged
}

function merge(into: Shape, other: Shape): void {
  if (other.texts > 0) into.form = into.texts === 0 || into.form === other.form ? other.form : 'plain'
  for (const count of ['count', 'nulls', 'booleans', 'integers', 'doubles', 'texts', 'objects', 'arrays'] as const)
    into[count] += other[count]
  for (const [name, member] of other.members) {
    const known = into.members.get(name) ?? newShape()
    into.members.set(name, known)
    merge(known, member)
  }
  if (other.items !== undefined) {
    into.items ??= newShape()
    merge(into.items, other.items)
  }
}

/** The kinds of text that schemas have a name for. */
type TextForm = 'date' | 'instant' | 'exact-instant' | 'uuid' | 'plain'

const forms: readonly (readonly [TextForm, RegExp])[] = [
  ['date', /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/],
  ['instant', /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,3})?(Z|[+-]\d\d:\d\d)$/],
  // More precise than milliseconds.
  ['exact-instant', /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{4,6}(Z|[+-]\d\d:\d\d)$/],
  ['uuid', /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/i],
]
/** Longer texts have none of these forms. */
const charsMax = 40

const detectTextForm = (text: string): TextForm =>
  text.length > charsMax ? 'plain' : (forms.find(([, pattern]) => pattern.test(text))?.[0] ?? 'plain')
