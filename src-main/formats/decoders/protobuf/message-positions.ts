// Confluent's wire format identifies a Protobuf message by a path of indexes, such as "the second message in the first message".
// This file computes the index of each message among its siblings. Clients count differently. Take this message:
//
//   message A { map<string, int32> m = 1; message B {} }
//
// B has index 0 for Java clients. It has index 1 for clients that use Google's compiler, which generates an entry message for the map.
import { inFileOrder, type Definitions, type DocumentField, type DocumentMessage } from './parsing/proto-document.ts'

/**
 * The position of a message among its siblings. All four numbers are equal, unless the parent has `map<…>` fields or groups.
 * A group is proto2's way to declare a field and its message type at once.
 */
export interface MessagePosition {
  /** Counts the messages that the text declares, as Java clients do. */
  readonly index: number
  /** Counts as Google's compiler does, which also generates a message for every `map<…>` field. */
  readonly compiledIndex: number
  /**
   * A registry reorders the declarations, so the producer's file may have had its groups and maps elsewhere, and the producer may write
   * another index. The index is lowest if all groups came after this message.
   */
  readonly indexMin: number
  /** The index that a producer writes is highest if all maps came before this message. */
  readonly indexMax: number
}

/** A message or group, and its position among its siblings. */
export interface PositionedMessage {
  readonly message: DocumentMessage
  readonly position: MessagePosition
}

/**
 * Lists the messages and groups of one file or message, in the order of the text. For a message, `ownFields` are its fields, including
 * those in oneofs. A file has none.
 */
export function listMessagePositions(
  definitions: Definitions,
  ownFields: readonly DocumentField[] = [],
): readonly PositionedMessage[] {
  const fields = [...ownFields, ...definitions.extends.flatMap(extend => extend.fields)]
  const mapFields = fields.filter(field => field.keyType !== undefined)
  // Only a group has a body, which is its message type.
  const groups = fields.flatMap(field => field.body ?? [])
  // Google's compiler generates one message for each of these.
  const compiledOrder = inFileOrder([...definitions.messages, ...groups, ...mapFields])
  const declaredMessages = compiledOrder.flatMap((part, compiledIndex) =>
    isMapField(part) ? [] : [{ message: part, compiledIndex }],
  )
  return declaredMessages.map(({ message, compiledIndex }, index) => ({
    message,
    position: { index, compiledIndex, indexMin: Math.max(0, index - groups.length), indexMax: index + mapFields.length },
  }))
}

const isMapField = (part: DocumentMessage | DocumentField): part is DocumentField => 'keyType' in part
