// Reads Protobuf values whose schema is known, and finds out which message of a registered schema a value is.
//
// In the Confluent wire format, "message indexes" between the schema id and the message say which message it is: `[1, 0]` is the first
// message nested in the second message of the file. Indexes can be ambiguous, because some serializers also count the message that
// Google's compiler generates for each `map<…>` field, and Java's serializer does not. So each parsed message has its `index` as
// Java counts it, and the range from `indexMin` to `indexMax` that other serializers may write for it.
import { DecodeError, describeDecodeError, SchemaMismatch } from '../decoder.ts'
import { parseProto, type ProtoFile, type ProtoMessage } from './parsing/proto-source.ts'
import { ProtoTypes, type KnownProto, type MessageType } from './parsing/proto-types.ts'
import { hasOnlyKnownFields } from './parsing/field-checks.ts'
import { ProtobufReader } from './protobuf-reader.ts'
import type { ReferencedSchema } from '../schemas/schema-references.ts'
import type { ProtobufMessage } from '../../../contract/envelope.ts'

/** Returns compact JSON, with the names of known fields and the numbers of unknown ones. Throws DecodeError. */
export function readProtobuf(type: MessageType, bytes: Uint8Array): string {
  const reader = new ProtobufReader(bytes)
  try {
    const depth = 0
    return reader.message(type, bytes.length, depth)
  } catch (error) {
    // An error with a `path` names a field that could not be read. Only such an error is reported as a mismatch with the schema.
    if (!(error instanceof DecodeError) || error.path === undefined) throw error
    const unreadBytes = Math.max(0, bytes.length - reader.at)
    throw new SchemaMismatch('Protobuf', describeDecodeError(error), unreadBytes)
  }
}

/** Finds a message in other files by its full name, since an `Any` may contain any message. */
export type FindMessage = (fullName: string) => MessageType | undefined

/** The messages of a registered schema. */
export interface RegisteredMessages {
  /** Finds a message by its indexes. If they can mean several, `value` rules out those that lack its fields. Throws DecodeError. */
  findByIndexes(indexes: readonly number[], value?: Uint8Array): MessageType
  /** Returns a warning that names the possible messages, if `findByIndexes` has to guess. Throws DecodeError. */
  describeAmbiguity(indexes: readonly number[], value: Uint8Array): string | undefined
  /** Whether the indexes can mean several messages. */
  isAmbiguous(indexes: readonly number[]): boolean
  /** Whether any indexes of this schema can mean several messages. If not, callers can skip `describeAmbiguity`. */
  readonly hasAmbiguousIndexes: boolean
  /**
   * Finds a message by name, and returns the indexes to write for it as `path`. The caller's `message.indexes` are kept if they can mean
   * that message. Otherwise, it is numbered as Java clients do. Throws DecodeError.
   */
  findByName(message: ProtobufMessage): { readonly type: MessageType; readonly path: readonly number[] }
}

/** Parses a registered schema and its references. Message indexes count only the messages of `source`. Throws DecodeError. */
export function parseRegisteredMessages(
  source: string,
  references: readonly ReferencedSchema[],
  findExternalMessage?: FindMessage,
): RegisteredMessages {
  // Only imported files have a path.
  const mainProto: KnownProto = { path: '', file: parseOrThrow(source, 'not a Protobuf schema') }
  const importedProtos = references.map(({ name, schema }) => ({
    path: name,
    file: parseOrThrow(schema, `reference ${JSON.stringify(name)}`),
  }))
  const types = new ProtoTypes([mainProto, ...importedProtos], findExternalMessage)
  /** Lists the messages that the indexes can mean. Among several, it prefers those that define all fields of the value. */
  const listCandidates = (indexes: readonly number[], value: Uint8Array | undefined): readonly MessageType[] => {
    const candidates = messagesAt(mainProto.file, indexes).map(message => types.messageOf(mainProto, message))
    if (value === undefined || candidates.length < 2) return candidates
    const fittingCandidates = candidates.filter(type => hasOnlyKnownFields(type, value))
    return fittingCandidates.length === 0 ? candidates : fittingCandidates
  }
  return {
    hasAmbiguousIndexes: listMessages(mainProto.file).some(({ message }) => message.indexMin < message.indexMax),
    isAmbiguous: indexes => messagesAt(mainProto.file, indexes).length > 1,
    findByIndexes(indexes, value) {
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
    findByName({ name, indexes }) {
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
  /** Its message indexes, as Java clients write them. */
  readonly path: readonly number[]
}

/** Lists the messages of a file or a message, each followed by those nested in it. */
const listMessages = (
  { messages }: Pick<ProtoMessage, 'messages'>,
  parentPath: readonly number[] = [],
): readonly IndexedMessage[] =>
  messages.flatMap(message => {
    const path = [...parentPath, message.index]
    return [{ message, path }, ...listMessages(message, path)]
  })

function parseOrThrow(source: string, errorPrefix: string): ProtoFile {
  try {
    return parseProto(source)
  } catch (error) {
    throw new DecodeError(`${errorPrefix}: ${(error as Error).message}`)
  }
}

/**
 * Lists the messages that a path of message indexes can mean, descending one level of nesting for each index. There can be several if the
 * schema has `map<…>` fields or groups. The one that Java clients mean is listed first.
 */
export function messagesAt(file: ProtoFile, path: readonly number[]): readonly ProtoMessage[] {
  let parents: readonly Pick<ProtoMessage, 'messages'>[] = [file]
  let matches: readonly ProtoMessage[] = []
  for (const index of path) {
    matches = parents.flatMap(parent => matchIndex(parent.messages, index))
    parents = matches
  }
  return matches
}

/** Lists the siblings for which some serializer may write this index, sorted by how close it is to their index in Java clients. */
function matchIndex(siblings: readonly ProtoMessage[], writtenIndex: number): readonly ProtoMessage[] {
  const measureDistance = (message: ProtoMessage) => Math.abs(message.index - writtenIndex)
  return siblings
    .filter(({ indexMin, indexMax }) => indexMin <= writtenIndex && writtenIndex <= indexMax)
    .sort((a, b) => measureDistance(a) - measureDistance(b))
}
