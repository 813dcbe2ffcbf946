// Avro's JSON encoding, which console consumers print, and Apicurio's serializer writes with `apicurio.registry.avro.encoding=JSON`. It
// wraps each non-null union value in the name of its branch, writes bytes as Latin-1, and ignores logical types. Values are converted to
// and from the binary encoding, so that both are shown, searched and masked alike.
import { abbreviateJson, LongNumber, parseExactJson } from '../../json/exact-json.ts'
import { isJsonText, openBrace, openBracket, quote, skipSpace } from '../../json/json-bytes.ts'
import { describeJsonError, findJsonError } from '../../json/json-error.ts'
import { type JsonTreeNode, parseJsonTree } from '../../json/json-tree.ts'
import { DecodeError, describeDecodeError, prependStep, SchemaMismatch } from '../decoder.ts'
import { shortestFloat32, toBuffer } from '../value-text.ts'
import { avroReader, readAvro } from './avro.ts'
import { AvroCursor } from './avro-cursor.ts'
import { AvroOutput } from './avro-output.ts'
import { type AvroScalar, parsePlainScalar } from './avro-scalars.ts'
import { type AvroRecord, type AvroType, type AvroUnion, branchName, findBranchByShortName } from './avro-type.ts'
import { writeAvro, writeAvroScalar } from './avro-write.ts'

const closeBrace = 0x7d

/** A quick test that allocates nothing. A number on its own never passes, because digits are valid binary numbers too. */
export function mayBeAvroJson(type: AvroType, bytes: Uint8Array, from: number, to: number): boolean {
  const first = bytes[from]
  if (first === quote) return (type.kind === 'string' || type.kind === 'enum') && bytes[to - 1] === quote
  if (first === openBracket) return type.kind === 'array'
  if (first !== openBrace || (type.kind !== 'record' && type.kind !== 'map' && type.kind !== 'union')) return false
  const next = bytes[skipSpace(bytes, from + 1)]
  return next === quote || next === closeBrace
}

/** Whether a payload is meant as JSON, even if it is malformed. Some are valid in both encodings: `{"` is also the numbers -62 and 17. */
export function isAvroJson(type: AvroType, payload: Uint8Array, { isFromApicurio = false } = {}): boolean {
  if (!mayBeAvroJson(type, payload, 0, payload.length)) return false
  if (type.kind === 'record' && startsWithFieldName(type, payload)) return true
  if (isFromApicurio && isJsonText(payload)) return true
  try {
    readAvro(type, payload)
    return false
  } catch {
    return true
  }
}

function startsWithFieldName({ fields }: AvroRecord, payload: Uint8Array): boolean {
  const from = skipSpace(payload, 1) + 1
  const name = toBuffer(payload).toString('utf8', from, Math.max(from, payload.indexOf(quote, from)))
  return fields.some(field => field.name === name)
}

/** Throws SchemaMismatch. Unknown and repeated names are rejected, because their values would be neither shown nor masked. */
export function avroJsonToBinary(type: AvroType, payload: Uint8Array): Uint8Array {
  const jsonError = findJsonError(payload)
  if (jsonError !== undefined) throw new SchemaMismatch('Avro', `not JSON ${describeJsonError(payload, jsonError).message}`)
  const root = parseJsonTree(new TextDecoder().decode(payload))
  if (root === undefined) throw new SchemaMismatch('Avro', 'it is nested too deeply')
  const out = new AvroOutput()
  try {
    write(type, root, { out })
  } catch (error) {
    throw new SchemaMismatch('Avro', `read as JSON, ${describeDecodeError(error as Error)}`)
  }
  return out.written()
}

/** The text that another tool has printed, and its parts that may show whether it is in this encoding. */
export interface PrintedAvro {
  readonly text: string
  hasTaggedUnion: boolean
  readonly byteStrings: { readonly type: AvroType; readonly text: string }[]
}

/**
 * Like `avroJsonToBinary`, for a tool's output. That may come from an older schema, so a missing field gets its default, and a branch may
 * be named without its namespace. Throws DecodeError, whose message has the faulty value.
 */
export function parsePrintedAvro(type: AvroType, text: string): PrintedAvro & { readonly binary: Uint8Array } {
  const root = parseJsonTree(text)
  if (root === undefined) throw new DecodeError('it is not JSON')
  const out = new AvroOutput()
  const printed: PrintedAvro = { text, hasTaggedUnion: false, byteStrings: [] }
  write(type, root, { out, printed })
  return { ...printed, binary: out.written() }
}

interface Writer {
  readonly out: AvroOutput
  /** Missing for a record's payload, whose values may have to be masked, and so must not appear in errors. */
  readonly printed?: PrintedAvro
}

const describeValue = ({ from, to }: JsonTreeNode, { printed }: Writer): string =>
  printed === undefined ? 'the value' : abbreviateJson(parseExactJson(printed.text.slice(from, to)))

function write(type: AvroType, node: JsonTreeNode, writer: Writer): void {
  if (type.kind === 'union') return writeUnion(type, node, writer)
  if (type.kind === 'record') return writeRecord(type, readMembers(node), writer)
  if (type.kind === 'map') return writeBlock(type.values, [...readMembers(node)], writer)
  if (type.kind === 'array' && node.kind === 'array') return writeBlock(type.items, [...node.items.entries()], writer)
  const scalar = parseScalar(type, node)
  if (scalar === undefined) throw new DecodeError(`${describeValue(node, writer)} does not fit its type`)
  if (node.kind === 'string' && Buffer.isBuffer(scalar)) writer.printed?.byteStrings.push({ type, text: node.value })
  writeAvroScalar(type, scalar, writer.out)
}

function readMembers(node: JsonTreeNode): Map<string, JsonTreeNode> {
  if (node.kind !== 'object') throw new DecodeError('expected an object')
  const members = new Map(node.members.map(it => [it.name, it.value]))
  if (members.size < node.members.length) throw new DecodeError('a name occurs twice')
  return members
}

function writeChild(step: string | number, type: AvroType, node: JsonTreeNode | undefined, writer: Writer): void {
  try {
    // Defaults apply only to fields that the producer's schema lacks.
    if (node === undefined) throw new DecodeError('the value is missing')
    write(type, node, writer)
  } catch (error) {
    throw prependStep(error, step, branchName(type))
  }
}

function writeRecord(record: AvroRecord, members: Map<string, JsonTreeNode>, writer: Writer): void {
  for (const field of record.fields) {
    const { name, type } = field
    const usesDefault = writer.printed !== undefined && !members.has(name) && field.fallback !== undefined
    if (usesDefault) writer.out.bytes(writeAvro({ ...record, fields: [field] }, '{}'))
    else writeChild(name, type, members.get(name), writer)
    members.delete(name)
  }
  const [unknownName] = members.keys()
  if (unknownName !== undefined) throw new DecodeError(`there is no field ${JSON.stringify(unknownName)}`)
}

function writeBlock(type: AvroType, entries: readonly (readonly [string | number, JsonTreeNode])[], writer: Writer): void {
  if (entries.length > 0) writer.out.long(entries.length)
  for (const [step, node] of entries) {
    if (typeof step === 'string') writer.out.text(step)
    writeChild(step, type, node, writer)
  }
  writer.out.long(0)
}

function writeUnion(union: AvroUnion, node: JsonTreeNode, writer: Writer): void {
  const { branches } = union
  const member = node.kind === 'object' && node.members.length === 1 ? node.members[0] : undefined
  const name = node.kind === 'word' && node.value === 'null' ? 'null' : member?.name
  let index = branches.findIndex(branch => branchName(branch) === name)
  if (index < 0 && writer.printed !== undefined) index = findBranchByShortName(branches, name)
  const branch = branches[index]
  if (branch === undefined)
    throw new DecodeError(`${describeValue(node, writer)} must name one of the types ${branches.map(branchName).join(', ')}`)
  if (member !== undefined && writer.printed !== undefined) writer.printed.hasTaggedUnion = true
  writer.out.long(index)
  write(branch, member?.value ?? node, writer)
}

function parseScalar(type: AvroType, node: JsonTreeNode): AvroScalar | undefined {
  if (node.kind === 'word')
    return parsePlainScalar(
      type,
      /^[-\d]/.test(node.value) ? new LongNumber(node.value) : (JSON.parse(node.value) as boolean | null),
    )
  if (node.kind !== 'string') return undefined
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return parsePlainScalar(type, node.value)
  const bytes = Buffer.from(node.value, 'latin1')
  const hasRightSize = type.kind === 'bytes' || bytes.length === type.sizeBytes
  return hasRightSize && bytes.toString('latin1') === node.value ? bytes : undefined
}

/** Takes a valid binary value. Spells numbers and escapes as Java's encoder does, so that a key keeps its bytes and its partition. */
export const binaryToAvroJson = (type: AvroType, binary: Uint8Array): Uint8Array =>
  Buffer.from(print(type, new AvroCursor(binary)))

function print(type: AvroType, cursor: AvroCursor): string {
  switch (type.kind) {
    case 'record':
      return `{${type.fields.map(field => `${printString(field.name)}:${print(field.type, cursor)}`).join(',')}}`
    case 'array':
      return `[${printBlocks(cursor, () => print(type.items, cursor))}]`
    case 'map':
      return `{${printBlocks(cursor, () => `${printString(cursor.string())}:${print(type.values, cursor)}`)}}`
    case 'union': {
      const branch = type.branches[cursor.index(type.branches.length, 'branch')] as AvroType
      return branch.kind === 'null' ? 'null' : `{${printString(branchName(branch))}:${print(branch, cursor)}}`
    }
    default:
      return printScalar(type, cursor)
  }
}

function printScalar(type: AvroType, cursor: AvroCursor): string {
  switch (type.kind) {
    case 'int':
    case 'long':
      return String(cursor.long())
    case 'float':
      return printFloat(cursor.bytes.readFloatLE(cursor.skip(4)), shortestFloat32)
    case 'double':
      return printFloat(cursor.bytes.readDoubleLE(cursor.skip(8)))
    case 'string':
      return printString(cursor.string())
    case 'bytes':
    case 'fixed': {
      const from = type.kind === 'bytes' ? cursor.sized() : cursor.skip(type.sizeBytes)
      return printString(cursor.bytes.toString('latin1', from, cursor.at))
    }
    default:
      return avroReader(type)(cursor)
  }
}

function printBlocks(cursor: AvroCursor, printItem: () => string): string {
  const items: string[] = []
  for (let count = cursor.block(); count > 0; count = cursor.block())
    for (let index = 0; index < count; index += 1) items.push(printItem())
  return items.join(',')
}

const escapeOrSurrogate = /\\u.{4}|\\.|[\ud800-\udfff]/g

const printString = (text: string): string =>
  JSON.stringify(text).replace(escapeOrSurrogate, token => {
    if (token.startsWith('\\')) return token.slice(0, 2) + token.slice(2).toUpperCase()
    return `\\u${token.charCodeAt(0).toString(16).toUpperCase()}`
  })

/** For example `1.0`, `1.5E10` or `"NaN"`. */
function printFloat(exact: number, shorten = (value: number) => value): string {
  if (!Number.isFinite(exact)) return `"${exact}"`
  if (exact === 0) return Object.is(exact, -0) ? '-0.0' : '0.0'
  const value = shorten(exact)
  const text = Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7 ? String(value) : value.toExponential().replace(/e\+?/, 'E')
  return text.includes('.') ? text : text.replace(/\d+/, '$&.0')
}
