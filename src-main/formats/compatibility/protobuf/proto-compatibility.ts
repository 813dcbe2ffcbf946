import type { ProtoMessage, ScalarType } from '../../decoders/protobuf/parsing/proto-source.ts'
import { fieldTypeName, type FieldType, type MessageType } from '../../decoders/protobuf/parsing/proto-types.ts'
import type { Problem } from '../problem.ts'
import { nameInFile, type ProtoSchema } from './proto-schema.ts'

/** Scalar types in the same group are wire-compatible for values that both can hold. */
const wireGroups: Readonly<Record<ScalarType, string>> = {
  int32: 'varint',
  int64: 'varint',
  uint32: 'varint',
  uint64: 'varint',
  bool: 'varint',
  sint32: 'zigzag',
  sint64: 'zigzag',
  fixed32: 'fixed32',
  sfixed32: 'fixed32',
  fixed64: 'fixed64',
  sfixed64: 'fixed64',
  string: 'text',
  bytes: 'text',
  float: 'float',
  double: 'double',
}

/**
 * Lists why `reader` cannot read messages written with `writer`, following Protobuf's rules for updating a message type. The texts treat
 * the writer as the old schema. A schema's `own.file` is its .proto file without the imports, and that file's `fullName` is its package.
 */
export const findProtoProblems = (reader: ProtoSchema, writer: ProtoSchema): readonly Problem[] => {
  const comparison = new Comparison(reader, writer)
  const readerPackage = reader.own.file.fullName
  const writerPackage = writer.own.file.fullName
  const packageProblems =
    readerPackage === writerPackage
      ? []
      : [
          createProblem(
            'PACKAGE_CHANGED',
            '',
            `the package was ${formatPackage(writerPackage)}, now it is ${formatPackage(readerPackage)}`,
          ),
        ]
  return [...packageProblems, ...comparison.messages(reader.own.file.messages, writer.own.file.messages)]
}

const formatPackage = (name: string): string => (name === '' ? 'not set' : name)

class Comparison {
  readonly #reader: ProtoSchema
  readonly #writer: ProtoSchema
  /** The pairs of message types that have been compared, so that recursive types don't loop. */
  readonly #comparedPairs = new Set<string>()

  constructor(reader: ProtoSchema, writer: ProtoSchema) {
    this.#reader = reader
    this.#writer = writer
  }

  /** Matches messages by name and compares them, including their nested messages. */
  messages(readers: readonly ProtoMessage[], writers: readonly ProtoMessage[]): readonly Problem[] {
    const byName = new Map(readers.map(message => [nameInFile(message.fullName, this.#reader), message]))
    return writers.flatMap(message => {
      const name = nameInFile(message.fullName, this.#writer)
      const readerMessage = byName.get(name)
      if (readerMessage === undefined)
        return [createProblem('MESSAGE_REMOVED', name, `the message ${name} was removed or renamed`)]
      const readerType = this.#reader.types.messageOf(this.#reader.own, readerMessage)
      const writerType = this.#writer.types.messageOf(this.#writer.own, message)
      return [...this.#compareFields(readerType, writerType), ...this.messages(readerMessage.messages, message.messages)]
    })
  }

  #compareFields(reader: MessageType, writer: MessageType): readonly Problem[] {
    const key = `${reader.fullName}\n${writer.fullName}`
    if (this.#comparedPairs.has(key)) return []
    this.#comparedPairs.add(key)
    const path = nameInFile(reader.fullName, this.#reader)
    return [
      ...writer.fields.flatMap(field => this.#compareField(reader, field, path)),
      ...reader.fields
        .filter(field => field.isRequired && writer.numbered(field.number)?.isRequired !== true)
        .map(field =>
          createProblem(
            'REQUIRED_FIELD_ADDED',
            fieldPath(path, field),
            `${field.name} is required, but was not there in all data`,
          ),
        ),
      ...findOneofMoves(reader, writer, path),
    ]
  }

  #compareField(reader: MessageType, writerField: FieldType, path: string): readonly Problem[] {
    const readerField = reader.numbered(writerField.number)
    const problemPath = fieldPath(path, writerField)
    const { oneof } = writerField
    // This is a problem only if the oneof still exists without the field.
    const hasLeftOneof = oneof !== undefined && readerField?.oneof !== oneof && reader.fields.some(field => field.oneof === oneof)
    if (hasLeftOneof)
      return [createProblem('ONEOF_FIELD_REMOVED', problemPath, `${writerField.name} was removed from the oneof ${oneof}`)]
    if (readerField !== undefined) return this.#compareTypes(readerField, writerField, problemPath)
    return writerField.isRequired
      ? [createProblem('REQUIRED_FIELD_REMOVED', problemPath, `the required field ${writerField.name} was removed`)]
      : []
  }

  #compareTypes(readerField: FieldType, writerField: FieldType, path: string): readonly Problem[] {
    const changeText = `${readerField.name} was ${fieldTypeName(writerField)}, now it is ${fieldTypeName(readerField)}`
    // Only map fields have a `keyType`.
    if ((readerField.keyType === undefined) !== (writerField.keyType === undefined))
      return [createProblem('FIELD_KIND_CHANGED', path, changeText)]
    if (
      readerField.keyType !== undefined &&
      writerField.keyType !== undefined &&
      wireGroups[readerField.keyType] !== wireGroups[writerField.keyType]
    )
      return [createProblem('FIELD_SCALAR_KIND_CHANGED', path, changeText)]
    const rule = this.#findViolatedRule(readerField.type, writerField.type)
    if (rule !== undefined) return [createProblem(rule, path, changeText)]
    // Repeated numbers are packed, so unlike strings and messages, they cannot change between single and repeated.
    if (readerField.isRepeated !== writerField.isRepeated && readerField.keyType === undefined && isNumeric(readerField))
      return [createProblem('FIELD_NUMERIC_LABEL_CHANGED', path, changeText)]
    if (!isMessage(readerField.type) || !isMessage(writerField.type)) return []
    return this.#compareFields(readerField.type, writerField.type)
  }

  /** Returns the name of the rule that a change of type violates, if any. A scalar type is a string, and any other type is an object. */
  #findViolatedRule(readerType: FieldType['type'], writerType: FieldType['type']): string | undefined {
    if (typeof readerType === 'string' && typeof writerType === 'string')
      return wireGroups[readerType] === wireGroups[writerType] ? undefined : 'FIELD_SCALAR_KIND_CHANGED'
    // An enum is encoded as a number.
    const [readerGroup, writerGroup] = [readerType, writerType].map(type =>
      typeof type === 'string' ? wireGroups[type] : toWireGroup(type),
    )
    if (readerGroup !== writerGroup) return 'FIELD_KIND_CHANGED'
    if (!isMessage(readerType) || !isMessage(writerType)) return undefined
    const hasSameName = nameInFile(readerType.fullName, this.#reader) === nameInFile(writerType.fullName, this.#writer)
    return hasSameName ? undefined : 'FIELD_NAMED_TYPE_CHANGED'
  }
}

/** A single field may move into a new oneof. If several move, or the oneof already exists, old data could have more than one member set. */
function findOneofMoves(reader: MessageType, writer: MessageType, path: string): readonly Problem[] {
  const oneofs = new Set(reader.fields.flatMap(field => field.oneof ?? []))
  return [...oneofs].flatMap(oneof => {
    const writerFields = reader.fields
      .filter(field => field.oneof === oneof)
      .flatMap(field => writer.numbered(field.number) ?? [])
    const movedFields = writerFields.filter(field => field.oneof === undefined)
    const names = movedFields.map(field => field.name).join(', ')
    const problemPath = `${path}.${oneof}`
    if (movedFields.length > 1)
      return [createProblem('MULTIPLE_FIELDS_MOVED_TO_ONEOF', problemPath, `${names} were moved into the oneof ${oneof}`)]
    return movedFields.length === 1 && writerFields.length > 1
      ? [createProblem('FIELD_MOVED_TO_EXISTING_ONEOF', problemPath, `${names} was moved into the oneof ${oneof}`)]
      : []
  })
}

const createProblem = (rule: string, path: string, text: string): Problem => ({ rule, path: `#/${path}`, text })
const fieldPath = (path: string, field: FieldType): string => `${path}/${field.number}`

const isMessage = (type: FieldType['type']): type is MessageType => typeof type === 'object' && type.kind === 'message'
const toWireGroup = ({ kind }: Exclude<FieldType['type'], string>): string => (kind === 'enum' ? 'varint' : 'message')
const isNumeric = ({ type }: FieldType): boolean =>
  typeof type === 'string' ? wireGroups[type] !== 'text' : type.kind === 'enum'
