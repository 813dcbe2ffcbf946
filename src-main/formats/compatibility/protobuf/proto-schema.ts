// Reads and validates a Protobuf schema for the schema registry, and resolves its type names for the compatibility check.
import { type KnownProto, ProtoTypes } from '../../decoders/protobuf/parsing/proto-types.ts'
import { parseDocument } from '../../decoders/protobuf/parsing/parse-document.ts'
import type { ProtoDocument, DocumentField, DocumentMessage } from '../../decoders/protobuf/parsing/proto-document.ts'
import { parseProto, toProtoFile, type ProtoMessage } from '../../decoders/protobuf/parsing/proto-source.ts'

/** Rejects what the parser of Confluent's registry rejects, even though the wire format would allow it. */
export function checkDocument(document: ProtoDocument): void {
  checkUniqueNames(document.package ?? '', document)
  // `syntax` is a pair of the keyword and its value.
  for (const message of document.messages) checkMessage(message, document.syntax?.[1] === 'proto3')
}

function checkMessage(message: DocumentMessage, isProto3: boolean): void {
  checkUniqueNames(message.name, message)
  for (const field of message.fields) {
    if (isProto3 && field.label === 'required') reject(message, field, 'is required, which proto3 does not know')
    if (field.keyType !== undefined && field.label !== undefined)
      reject(message, field, `is a map, which cannot be ${field.label}`)
  }
  for (const { name, fields } of message.oneofs)
    for (const field of fields)
      if (field.label !== undefined) reject(message, field, `is a choice of ${name}, which cannot be ${field.label}`)
  for (const nestedMessage of message.messages) checkMessage(nestedMessage, isProto3)
}

function reject({ name }: DocumentMessage, field: DocumentField, problem: string): never {
  throw new Error(`${name}.${field.name} ${problem}`)
}

function checkUniqueNames(scope: string, { messages, enums }: Pick<ProtoDocument, 'messages' | 'enums'>): void {
  const names = new Set<string>()
  for (const { name } of [...messages, ...enums]) {
    if (names.has(name)) throw new Error(`${scope === '' ? '' : `${scope}.`}${name} is defined twice`)
    names.add(name)
  }
}

/** A .proto file together with its imports. */
export interface ProtoSchema {
  /** The syntax tree, as it is written. */
  readonly document: ProtoDocument
  /** The file's own declarations. Its `file.fullName` is the package. */
  readonly own: KnownProto
  /** Looks up the types of the file and its imports. */
  readonly types: ProtoTypes
}

/** Throws an Error that explains what is wrong with the file. */
export function readProtoSchema(
  text: string,
  references: readonly { readonly name: string; readonly schema: string }[] = [],
): ProtoSchema {
  const document = parseDocument(text)
  const own: KnownProto = { path: '', file: toProtoFile(document) }
  const imported = references.map(({ name, schema }) => ({ path: name, file: parseReference(name, schema) }))
  const types = new ProtoTypes([own, ...imported])
  // Each result is a message such as `Order.address has the unknown type Address`.
  const [missing] = types.missingIn(own, 'has the unknown type')
  if (missing !== undefined) throw new Error(missing)
  return { document, own, types }
}

function parseReference(name: string, schema: string): KnownProto['file'] {
  try {
    return parseProto(schema)
  } catch (error) {
    throw new Error(`reference ${JSON.stringify(name)}: ${(error as Error).message}`, { cause: error })
  }
}

/** Creates a resolver from a name in a scope to its full name with a leading dot. Scalar types and unknown names are unchanged. */
export function createTypeResolver({ own, types }: ProtoSchema): (name: string, scope: string) => string {
  const enums = new Set(own.file.enums.map(it => it.fullName))
  const fieldTypeNames = collectFieldTypes(own, types)
  return (name, scope) => {
    if (name.startsWith('.')) return name
    const parts = scope === '' ? [] : scope.split('.')
    // As in protoc, the innermost scope is tried first.
    for (let depth = parts.length; depth >= 0; depth -= 1) {
      const fullName = [...parts.slice(0, depth), name].join('.')
      if (enums.has(fullName) || fieldTypeNames.has(fullName) || types.message(fullName) !== undefined) return `.${fullName}`
    }
    return name
  }
}

/** Collects the full names of all field types, including imported enums. */
function collectFieldTypes(own: KnownProto, types: ProtoTypes): ReadonlySet<string> {
  const names = new Set<string>()
  const visit = (message: ProtoMessage): void => {
    for (const { type } of types.messageOf(own, message).fields)
      if (typeof type === 'object' && type.kind !== 'missing') names.add(type.fullName)
    message.messages.forEach(visit)
  }
  own.file.messages.forEach(visit)
  return names
}

/** Strips the file's package from a name, because packages are compared separately. */
export function nameInFile(fullName: string, { own }: ProtoSchema): string {
  const packagePrefix = own.file.fullName === '' ? '' : `${own.file.fullName}.`
  return fullName.startsWith(packagePrefix) ? fullName.slice(packagePrefix.length) : fullName
}
