// A Protobuf schema may define several messages. This file finds out which of them a value is. Serializers say so in four ways:
// - A name before the message (Apicurio), such as `Order` or `shop.Order`.
// - A name in a header (Apicurio).
// - Message indexes before the message or in a header (Confluent). `[1, 0]` is the first message nested in the file's second message.
// - Not at all, which means the first message of the file.
import type { Envelope } from '../../../contract/envelope.ts'
import { DecodeError } from '../decoder.ts'
import type { MessageType } from '../protobuf/parsing/proto-types.ts'
import { readMessageIndexes } from '../protobuf/message-indexes.ts'
import type { RegisteredMessages } from '../protobuf/protobuf-typed.ts'
import { type Framing, protobufTagMin, readMessageName } from './framings.ts'

export interface IdentifiedMessage {
  readonly naming: Envelope['messageNaming']
  readonly type: MessageType
  /** The payload without a leading name or indexes. */
  readonly messageBytes: Uint8Array
  /** The message indexes. Undefined if the message was identified by its name. */
  readonly path?: readonly number[]
}

const firstMessagePath: readonly number[] = [0]

/** `framing` is what the value's prefix or headers say about its schema. `payload` is the value without that prefix. Throws DecodeError. */
export function identifyMessage(messages: RegisteredMessages, framing: Framing, payload: Uint8Array): IdentifiedMessage {
  // Other bytes may look like a name by chance, so a leading name counts only if the schema has such a message.
  const leadingName = readMessageName(payload)
  const typeOfLeadingName = leadingName && findMessageByName(messages, leadingName.name)
  if (leadingName && typeOfLeadingName) {
    const naming = leadingName.name.includes('.') ? 'full-name' : 'name'
    return { type: typeOfLeadingName, messageBytes: leadingName.messageBytes, naming }
  }
  const { messageName: nameInHeader, messageIndexes: indexesInHeader } = framing
  if (nameInHeader !== undefined) {
    const type = findMessageByName(messages, nameInHeader)
    if (type === undefined) throw new DecodeError(`the schema has no message ${nameInHeader}`)
    return { type, messageBytes: payload, naming: 'header' }
  }
  if (!hasMessageIndexes(framing, payload))
    return { type: messages.findByIndexes(firstMessagePath), messageBytes: payload, path: firstMessagePath, naming: 'none' }
  const { path, size: indexesLength } = readMessageIndexes(indexesInHeader ?? payload)
  const messageBytes = indexesInHeader === undefined ? payload.subarray(indexesLength) : payload
  return { type: messages.findByIndexes(path, messageBytes), messageBytes, path, naming: 'indexes' }
}

function hasMessageIndexes({ kind, messageIndexes: indexesInHeader }: Framing, payload: Uint8Array): boolean {
  if (kind === 'apicurio-headers') {
    // The payload starts either with indexes or with the message. Indexes start with their count times 2, which is 0, 2, 4 or 6 in
    // practice. A message starts with a field's tag, which is at least 8.
    const firstByte = payload[0]
    return firstByte !== undefined && firstByte < protobufTagMin
  }
  // Confluent's header has the schema id, and may have indexes after it.
  if (indexesInHeader !== undefined) return indexesInHeader.length > 0
  // A schema id in a prefix is always followed by indexes.
  return true
}

/** Looks for the name in the package of the schema's first message, and then as a full name. */
function findMessageByName(messages: RegisteredMessages, name: string): MessageType | undefined {
  const { types: schemaTypes, fullName: firstMessageName } = messages.findByIndexes(firstMessagePath)
  // If the first message is `shop.Order`, the name `Item` becomes `shop.Item`.
  const nameInPackage = firstMessageName.replace(/[^.]*$/, name)
  return schemaTypes.message(nameInPackage) ?? schemaTypes.message(name)
}
