// Reads Protobuf values whose schema is known, and finds out which message of a registered schema a value is.
//
// In the Confluent wire format, "message indexes" between the schema id and the message say which message it is: `[1, 0]` is the first
// message nested in the second message of the file. Indexes can be ambiguous, because some serializers also count the message that
// Google's compiler generates for each `map<…>` field, and Java's serializer does not.
import { DecodeError, describeDecodeError, SchemaMismatch, formatErrorPath } from '../decoder.ts'
import { parseProto, type ProtoFile, type ProtoMessage } from './proto-source.ts'
import { ProtoTypes, type KnownProto, type MessageType, fieldTypeName } from './proto-types.ts'
import { ProtobufBytes, classifyEncoding } from './protobuf-bytes.ts'
import { ProtobufOutput } from './protobuf-output.ts'
import { ProtobufReader } from './protobuf-reader.ts'
import type { ReferencedSchema } from '../schemas/schema-references.ts'
import type { ProtobufMessage } from '../../../contract/envelope.ts'

const depthMax = 50
const lengthDelimitedWireType = 2
const wireTypeDescriptions: ReadonlyMap<number, string> = new Map([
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
  const checkMessage = (message: MessageType, to: number, parentPath: readonly string[]): void =>
    reader.forEachField(to, tag => {
      const field = message.numbered(tag.number)
      if (field === undefined || mismatch !== undefined) return
      const namedType = typeof field.type === 'object' ? field.type : undefined
      if (namedType?.kind === 'missing') return
      const encoding = classifyEncoding(field, tag.wireType)
      if (encoding === 'mismatch') {
        const actualType = wireTypeDescriptions.get(tag.wireType) ?? 'something else'
        mismatch = `${formatErrorPath([...parentPath, field.name])}: expected ${fieldTypeName(field)}, found ${actualType}`
        return
      }
      if (namedType?.kind !== 'message') return
      const path = [...parentPath, field.name]
      const isNestedMessage = encoding === 'single' && tag.wireType === lengthDelimitedWireType
      if (isNestedMessage && path.length < depthMax) reader.within(tag, end => checkMessage(namedType, end, path))
    })
  checkMessage(type, bytes.length, [])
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
  at(indexes: readonly number[], value?: Uint8Array): MessageType
  /** Says which messages a value may be, if `at` cannot know. Throws DecodeError. */
  describeAmbiguity(indexes: readonly number[], value: Uint8Array): string | undefined
  /** Whether the indexes can mean several messages. */
  isAmbiguous(indexes: readonly number[]): boolean
  /** False if `describeAmbiguity` never returns anything. */
  readonly hasAmbiguousIndexes: boolean
  /** Finds a message by name. `path` is the given indexes if they can mean it, or else those of Java clients. Throws DecodeError. */
  named(message: ProtobufMessage): { readonly type: MessageType; readonly path: readonly number[] }
}

/** Parses a registered schema and its references. Message indexes count only the messages of `source`. Throws DecodeError. */
export function registeredMessages(
  source: string,
  references: readonly ReferencedSchema[],
  findExternalMessage?: FindMessage,
): RegisteredMessages {
  const mainProto: KnownProto = { path: '', file: parseOrThrow(source, 'not a Protobuf schema') }
  const importedProtos = references.map(({ name, schema }) => ({
    path: name,
    file: parseOrThrow(schema, `reference ${JSON.stringify(name)}`),
  }))
  const types = new ProtoTypes([mainProto, ...importedProtos], findExternalMessage)
  /** Lists the messages that the indexes can mean. Among several, it prefers those that define all fields of the value. */
  const listCandidates = (indexes: readonly number[], value: Uint8Array | undefined): readonly MessageType[] => {
    const candidates = messagesAt(mainProto.file, indexes).map(message => types.messageOf(mainProto, message))
    const fittingCandidates =
      value === undefined || candidates.length < 2 ? candidates : candidates.filter(type => hasOnlyKnownFields(type, value))
    return fittingCandidates.length === 0 ? candidates : fittingCandidates
  }
  return {
    hasAmbiguousIndexes: listMessages(mainProto.file).some(({ message }) => message.indexMin < message.indexMax),
    isAmbiguous: indexes => messagesAt(mainProto.file, indexes).length > 1,
    at(indexes, value) {
      const [first] = listCandidates(indexes, value)
      if (first !== undefined) return first
      // No serializer writes a negative index, so the bytes that were read as indexes are probably the start of the message.
      if (indexes.some(index => index < 0))
        throw new DecodeError('the message indexes after the schema id are invalid; the producer may have left them out')
      throw new DecodeError(`the schema has no message with the index ${indexes.join('.')}`)
    },
    describeAmbiguity(indexes, value) {
      const [shownName, ...otherNames] = listCandidates(indexes, value).map(({ fullName }) => fullName)
      if (otherNames.length === 0) return undefined
      return `A message is shown as ${shownName} but may be ${otherNames.join(' or ')}, because serializers number nested messages differently.`
    },
    named({ name, indexes }) {
      const match = listMessages(mainProto.file).find(({ message }) => message.fullName === name)
      if (match === undefined) throw new DecodeError(`the schema has no message ${name}`)
      const areIndexesValid = indexes !== undefined && messagesAt(mainProto.file, indexes).includes(match.message)
      return { type: types.messageOf(mainProto, match.message), path: areIndexesValid ? indexes : match.path }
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

const listMessages = (
  { messages }: Pick<ProtoMessage, 'messages'>,
  parentPath: readonly number[] = [],
): readonly IndexedMessage[] =>
  messages.flatMap(message => {
    const path = [...parentPath, message.index]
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
  let matches: readonly ProtoMessage[] = []
  for (const index of path) {
    matches = parents.flatMap(({ messages }) =>
      messages
        .filter(({ indexMin, indexMax }) => indexMin <= index && index <= indexMax)
        .sort((a, b) => Math.abs(a.index - index) - Math.abs(b.index - index)),
    )
    parents = matches
  }
  return matches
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
    // Zigzag encodes negative numbers as odd ones. All of them are invalid here, so -1 stands for any of them.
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
  const isFirstMessage = path.length === 1 && path[0] === 0
  const numbers = isFirstMessage ? [0] : [path.length, ...path]
  // Zigzag encoding doubles a number that is not negative.
  for (const number of numbers) out.varint(number * 2)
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
    if (field === undefined) return false
    // A length-delimited value is accepted for any field, because maps and packed lists are encoded that way.
    if (tag.wireType !== lengthDelimitedWireType && tag.wireType !== field.wireType) return false
    reader.pass(tag)
  }
  return true
}
