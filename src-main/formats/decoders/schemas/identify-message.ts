// A Protobuf schema may define several messages. This file finds out which of them a value is. Serializers say so in four ways:
// - A name before the message (Apicurio), such as `Order` or `shop.Order`.
// - A name in a header (Apicurio).
// - Message indexes before the message or in a header (Confluent). `[1, 0]` is the first message nested in the file's second message.
// - Not at all, which means the first message of the file.
import type { Envelope } from '../../../contract/envelope.ts'
import { DecodeError } from '../decoder.ts'
import type { MessageType } from '../protobuf/proto-types.ts'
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

/** `payload` is the value without its schema id. Throws DecodeError. */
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
  const { path, size } = readMessageIndexes(indexesInHeader ?? payload)
  const messageBytes = indexesInHeader === undefined ? payload.subarray(size) : payload
  return { type: messages.findByIndexes(path, messageBytes), messageBytes, path, naming: 'indexes' }
}

function hasMessageIndexes({ kind, messageIndexes: indexesInHeader }: Framing, payload: Uint8Array): boolean {
  if (kind === 'apicurio-headers') {
    // The payload may or may not start with indexes. They start with their count, doubled, which in practice is less than any tag.
    const firstByte = payload[0]
    return firstByte !== undefined && firstByte < protobufTagMin
  }
  // A schema id in a prefix is always followed by indexes. Confluent's header may end after the id.
  return indexesInHeader === undefined || indexesInHeader.length > 0
}

/** Looks for the name in the package of the schema's first message, and then as a full name. */
function findMessageByName(messages: RegisteredMessages, name: string): MessageType | undefined {
  const { types, fullName } = messages.findByIndexes(firstMessagePath)
  const nameInPackage = fullName.replace(/[^.]*$/, name)
  return types.message(nameInPackage) ?? types.message(name)
}
