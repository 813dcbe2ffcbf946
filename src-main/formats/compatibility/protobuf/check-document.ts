import type { DocumentField, DocumentMessage, ProtoDocument } from '../../decoders/protobuf/proto-document.ts'

/** Refuses what the parser of Confluent's registry refuses, but the wire format would allow. */
export function checkDocument(document: ProtoDocument): void {
  checkNames(document.package ?? '', document)
  for (const message of document.messages) checkMessage(message, document.syntax?.[1] === 'proto3')
}

function checkMessage(message: DocumentMessage, isProto3: boolean): void {
  checkNames(message.name, message)
  for (const field of message.fields) {
    if (isProto3 && field.label === 'required') refuse(message, field, 'is required, which proto3 does not know')
    if (field.keyType !== undefined && field.label !== undefined)
      refuse(message, field, `is a map, which cannot be ${field.label}`)
  }
  for (const { name, fields } of message.oneofs)
    for (const field of fields)
      if (field.label !== undefined) refuse(message, field, `is a choice of ${name}, which cannot be ${field.label}`)
  for (const inner of message.messages) checkMessage(inner, isProto3)
}

function refuse({ name }: DocumentMessage, field: DocumentField, problem: string): never {
  throw new Error(`${name}.${field.name} ${problem}`)
}

function checkNames(scope: string, { messages, enums }: Pick<ProtoDocument, 'messages' | 'enums'>): void {
  const names = new Set<string>()
  for (const { name } of [...messages, ...enums]) {
    if (names.has(name)) throw new Error(`${scope === '' ? '' : `${scope}.`}${name} is defined twice`)
    names.add(name)
  }
}
