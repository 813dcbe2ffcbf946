import { DecodeError, describeDecodeError, SchemaMismatch, formatErrorPath } from '../decoder.ts'
import { parseProto, type ProtoFile, type ProtoMessage } from './proto-source.ts'
import { ProtoTypes, type KnownProto, type MessageType, fieldTypeName } from './proto-types.ts'
import { ProtobufBytes, classifyEncoding } from './protobuf-bytes.ts'
import { ProtobufOutput } from './protobuf-output.ts'
import { ProtobufReader } from './protobuf-reader.ts'
import type { ReferencedSchema } from '../schemas/schema-references.ts'
import type { ProtobufMessage } from '../../../contract/envelope.ts'

const depthMax = 50
const wireTypes: ReadonlyMap<number, string> = new Map([
  [0, 'a whole number'],
  [1, 'eight bytes'],
  [2, 'a text, bytes or a message'],
  [3, 'a group'],
  [5, 'four bytes'],
])

/**
 * Describes the first field of a decodable value whose wire type does not match the schema. Consumers skip such a field, and see it as
 * missing. Unknown fields are not reported, since they are normal when schemas evolve.
 */
export function findWireTypeMismatch(type: MessageType, bytes: Uint8Array): string | undefined {
  const reader = new ProtobufBytes(bytes)
  let mismatch: string | undefined
  const check = (message: MessageType, to: number, parentPath: readonly string[]): void =>
    reader.forEachField(to, tag => {
      const field = message.numbered(tag.number)
      const inner = typeof field?.type === 'object' ? field.type : undefined
      if (field === undefined || inner?.kind === 'missing' || mismatch !== undefined) return
      const encoding = classifyEncoding(field, tag.wireType)
      if (encoding !== 'mismatch' && inner?.kind !== 'message') return
      const path = [...parentPath, field.name]
      if (encoding === 'mismatch') {
        const found = wireTypes.get(tag.wireType) ?? 'something else'
        mismatch = `${formatErrorPath(path)}: expected ${fieldTypeName(field)}, found ${found}`
      } else if (encoding === 'single' && inner?.kind === 'message' && tag.wireType === 2 && path.length < depthMax)
        reader.within(tag, end => check(inner, end, path))
    })
  check(type, bytes.length, [])
  return mismatch
}

/** Returns compact JSON, with the names of known fields and the numbers of unknown ones. Throws DecodeError. */
export function readProtobuf(type: MessageType, bytes: Uint8Array): string {
  const reader = new ProtobufReader(bytes)
  try {
    return reader.message(type, bytes.length, 0)
  } catch (error) {
    if (!(error instanceof DecodeError) || error.path === undefined) throw error
    throw new SchemaMismatch('Protobuf', describeDecodeError(error), Math.max(0, bytes.length - reader.at))
  }
}

/** Finds a message in other files by its full name, since an `Any` may contain any message. */
export type FindMessage = (fullName: string) => MessageType | undefined

/** The messages of a registered schema. */
export interface RegisteredMessages {
  /** Finds a message by its indexes. If they can mean several, `value` rules out those that lack its fields. Throws DecodeError. */
  at(path: readonly number[], value?: Uint8Array): MessageType
  /** Says which messages a value may be, if `at` cannot know. Throws DecodeError. */
  describeAmbiguity(path: readonly number[], value: Uint8Array): string | undefined
  /** Whether the indexes can mean several messages. */
  isAmbiguous(path: readonly number[]): boolean
  /** False if `describeAmbiguity` never returns anything. */
  readonly hasAmbiguousIndexes: boolean
  /** Finds a message by name, along with the indexes that Java clients write for it. Throws DecodeError. */
  named(message: ProtobufMessage): { readonly type: MessageType; readonly path: readonly number[] }
}

/** Message indexes refer to `source`, which may import the references. Throws DecodeError. */
export function registeredMessages(
  source: string,
  references: readonly ReferencedSchema[],
  elsewhere?: FindMessage,
): RegisteredMessages {
  const own: KnownProto = { path: '', file: parseOrThrow(source, 'not a Protobuf schema') }
  const imported = references.map(({ name, schema }) => ({
    path: name,
    file: parseOrThrow(schema, `reference ${JSON.stringify(name)}`),
  }))
  const types = new ProtoTypes([own, ...imported], elsewhere)
  const listCandidates = (path: readonly number[], value: Uint8Array | undefined): readonly MessageType[] => {
    const all = messagesAt(own.file, path).map(message => types.messageOf(own, message))
    const fitting = value === undefined || all.length < 2 ? all : all.filter(type => hasOnlyKnownFields(type, value))
    return fitting.length === 0 ? all : fitting
  }
  return {
    hasAmbiguousIndexes: listMessages(own.file).some(({ message }) => message.indexMin < message.indexMax),
    isAmbiguous: path => messagesAt(own.file, path).length > 1,
    at(path, value) {
      const [first] = listCandidates(path, value)
      if (first !== undefined) return first
      // No serializer writes a negative index, so these bytes are already the message.
      if (path.some(index => index < 0))
        throw new DecodeError('the message indexes after the schema id are invalid; the producer may have left them out')
      throw new DecodeError(`the schema has no message with the index ${path.join('.')}`)
    },
    describeAmbiguity(path, value) {
      const [shown, ...others] = listCandidates(path, value).map(({ fullName }) => fullName)
      if (others.length === 0) return undefined
      return `A message is shown as ${shown} but may be ${others.join(' or ')}, because serializers number nested messages differently.`
    },
    named({ name, indexes }) {
      const found = listMessages(own.file).find(({ message }) => message.fullName === name)
      if (found === undefined) throw new DecodeError(`the schema has no message ${name}`)
      const isSame = indexes !== undefined && messagesAt(own.file, indexes).includes(found.message)
      return { type: types.messageOf(own, found.message), path: isSame ? indexes : found.path }
    },
  }
}

/** All messages that a schema defines, each followed by those nested in it. Throws DecodeError. */
export const messageNames = (source: string): readonly string[] =>
  listMessages(parseOrThrow(source, 'not a Protobuf schema')).map(({ message }) => message.fullName)

interface IndexedMessage {
  readonly message: ProtoMessage
  readonly path: readonly number[]
}

const listMessages = ({ messages }: Pick<ProtoMessage, 'messages'>, above: readonly number[] = []): readonly IndexedMessage[] =>
  messages.flatMap(message => {
    const path = [...above, message.index]
    return [{ message, path }, ...listMessages(message, path)]
  })

function parseOrThrow(source: string, what: string): ProtoFile {
  try {
    return parseProto(source)
  } catch (error) {
    throw new DecodeError(`${what}: ${(error as Error).message}`)
  }
}

/**
 * The messages to which indexes of the Confluent wire format may refer; `[0]` is the first message of the file. There is only one if the
 * schema came from a descriptor. Beside `map<…>` fields there can be more, and the one that Java clients mean is listed first.
 */
export function messagesAt(file: ProtoFile, path: readonly number[]): readonly ProtoMessage[] {
  let parents: readonly Pick<ProtoMessage, 'messages'>[] = [file]
  let found: readonly ProtoMessage[] = []
  for (const index of path) {
    found = parents.flatMap(({ messages }) =>
      messages
        .filter(({ indexMin, indexMax }) => indexMin <= index && index <= indexMax)
        .sort((a, b) => Math.abs(a.index - index) - Math.abs(b.index - index)),
    )
    parents = found
  }
  return found
}

/** The indexes before a message, and the position at which the message begins. */
export interface MessageIndexes {
  readonly path: readonly number[]
  readonly size: number
}

const indexesMax = 100

/** Reads a count and that many indexes, all as zigzag varints; a single zero means the first message. Throws DecodeError. */
export function readMessageIndexes(bytes: Uint8Array): MessageIndexes {
  const reader = new ProtobufBytes(bytes)
  const readNumber = () => {
    const zigzag = Number(reader.unsigned())
    return zigzag % 2 === 0 ? zigzag / 2 : -1
  }
  const count = readNumber()
  if (count < 0 || count > indexesMax) throw new DecodeError('invalid message index')
  const path = count === 0 ? [0] : Array.from({ length: count }, readNumber)
  return { path, size: reader.at }
}

/** Encodes message indexes for the Confluent wire format. */
export function indexBytes(path: readonly number[]): Uint8Array {
  const out = new ProtobufOutput()
  const isFirst = path.length === 1 && path[0] === 0
  for (const number of isFirst ? [0] : [path.length, ...path]) out.varint(number * 2)
  return out.written()
}

/** Almost any bytes parse as unknown fields, so a match needs at least one known field. An empty value always matches. */
export function hasKnownField(type: MessageType, bytes: Uint8Array): boolean {
  const reader = new ProtobufBytes(bytes)
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    if (type.numbered(tag.number) !== undefined) return true
    reader.pass(tag)
  }
  return bytes.length === 0
}

function hasOnlyKnownFields(type: MessageType, bytes: Uint8Array): boolean {
  const reader = new ProtobufBytes(bytes)
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    const field = type.numbered(tag.number)
    if (field === undefined || (tag.wireType !== 2 && tag.wireType !== field.wireType)) return false
    reader.pass(tag)
  }
  return true
}
