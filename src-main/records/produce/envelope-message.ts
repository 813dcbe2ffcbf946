// A Protobuf schema can define several message types, so a record's "envelope" (the prefix or headers that name its schema) also says
// which one the record contains. This file sets that type, and updates the header in which Apicurio names the type's Java class.
// Example: an earlier record is a `shop.Placed` of the class `com.shop.Orders$Placed`, and the user chooses `shop.Paid` for the new one
// → the new envelope has the message `shop.Paid` and the class `com.shop.Orders$Paid`.
import { type Envelope, envelopeHeaders } from '../../contract/envelope.ts'
import { toSimpleName } from '../../formats/decoders/schemas/write-envelope.ts'

/**
 * Returns the envelope with its message type set. `template` is the existing envelope on which this one is modelled, and its message
 * applies if none has been chosen. Avro and JSON Schema have no message types, so their envelopes get none.
 */
export function withProtobufMessage(
  envelope: Envelope,
  template: Envelope,
  chosenMessage: Envelope['message'],
  part: 'key' | 'value',
): Envelope {
  // A template without a subject is assumed to have the envelope's subject.
  const isSameSubject = (template.subject ?? envelope.subject) === envelope.subject
  const templateMessage = isSameSubject ? template.message : undefined
  // A chosen message may only have a name. The template's also has the message indexes, which Confluent's format writes instead of a name.
  const keepsTemplateMessage = chosenMessage === undefined || chosenMessage.name === templateMessage?.name
  const message = keepsTemplateMessage ? templateMessage : chosenMessage
  const headers = envelope.headers?.flatMap(header => {
    if (header.name !== envelopeHeaders[part].javaClass) return [header]
    // The header was copied from the template. The Java class for another subject is unknown, so the header is then dropped.
    if (!isSameSubject) return []
    if (templateMessage === undefined || message === undefined) return [header]
    return [{ ...header, text: renameJavaClass(header.text, templateMessage.name, message.name) }]
  })
  return { ...envelope, message, headers }
}

/** `outer` is the package and any enclosing classes, as in `com.shop.Orders$`. */
const javaClassName = /^(?<outer>.*[.$])?(?<simple>.*)$/

/** Turns `com.shop.Orders$Placed` into `com.shop.Orders$Paid`. A class that is not named after `oldMessage` stays as it is. */
function renameJavaClass(className: string, oldMessage: string, newMessage: string): string {
  const { outer = '', simple } = javaClassName.exec(className)?.groups ?? {}
  return simple === toSimpleName(oldMessage) ? outer + toSimpleName(newMessage) : className
}
