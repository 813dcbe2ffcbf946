// Resolves parsed .proto files into the types with which values are read and written. A *feature* is an option of Protobuf Editions,
// such as `features.field_presence`, which replaces what `syntax` used to decide.
import { builtinProtos } from './proto-builtin.ts'
import {
  scalars,
  scalarWireType,
  type ScalarType,
  type WireType,
  parseProto,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoScope,
} from './proto-source.ts'
import { defaultText } from './protobuf-scalars.ts'

const varintWire = 0
const lengthDelimitedWire = 2
const groupWire = 3

/** The feature as set on the field, or else in the nearest enclosing scope. */
function findFeature({ options, scope }: ProtoField, name: string): string | undefined {
  const key = `features.${name}`
  let found = options.get(key)
  for (let at: ProtoScope | undefined = scope; found === undefined && at !== undefined; at = at.outer) found = at.options.get(key)
  return found
}

/** Repeated numbers are packed, except in proto2 and where an option says otherwise. */
function isPacked({ syntax }: ProtoFile, field: ProtoField): boolean {
  const packedOption = field.options.get('packed')
  if (packedOption !== undefined) return packedOption === 'true'
  return syntax !== 'proto2' && findFeature(field, 'repeated_field_encoding') !== 'EXPANDED'
}

/** Whether a reader can tell an unset scalar from one set to its default. Without presence, defaults are not written. */
function fieldHasPresence({ syntax }: ProtoFile, field: ProtoField): boolean {
  if (field.label !== undefined || field.oneof !== undefined) return true
  return syntax === 'editions' ? findFeature(field, 'field_presence') !== 'IMPLICIT' : syntax === 'proto2'
}

/** Protobuf's JSON mapping uses lowerCamelCase. */
function jsonNameOf({ options }: ProtoField, name: string): string {
  const explicitName = options.get('json_name')
  if (explicitName !== undefined) return explicitName
  const isExtension = name.startsWith('[')
  return isExtension ? name : name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())
}

export interface EnumType {
  readonly kind: 'enum'
  readonly fullName: string
  /** If several names have the same number, the first one. */
  readonly names: ReadonlyMap<number, string>
  readonly numbers: ReadonlyMap<string, number>
}

/** A type that no known file defines. */
interface MissingType {
  readonly kind: 'missing'
  readonly name: string
}

export interface FieldType {
  /** For an extension, its full name in brackets. */
  readonly name: string
  /** The name as a JSON string. */
  readonly key: string
  readonly number: number
  readonly type: ScalarType | EnumType | MessageType | MissingType
  /** Set only for a map. */
  readonly keyType: ScalarType | undefined
  readonly isRepeated: boolean
  readonly isRequired: boolean
  /** True when repeated numbers share one tag. */
  readonly isPacked: boolean
  /** The wire type of a single value. */
  readonly wireType: WireType
  readonly oneof: string | undefined
  readonly jsonName: string
  /**
   * The JSON to show when the field is absent from the bytes. Undefined for a field with presence, where absence means unset. Other
   * fields may have been set to this default.
   */
  readonly implied: string | undefined
}

function formatElementType(type: FieldType['type']): string {
  if (typeof type === 'string') return type
  return type.kind === 'missing' ? type.name : type.fullName
}

/** Formats a field's type as in a .proto file: `repeated shop.Line`. */
export function fieldTypeName({ type, keyType, isRepeated }: FieldType): string {
  const name = formatElementType(type)
  return keyType === undefined ? `${isRepeated ? 'repeated ' : ''}${name}` : `map<${keyType}, ${name}>`
}

/** A file with its import path, or its path in the schema folder. */
export interface KnownProto {
  readonly path: string
  readonly file: ProtoFile
}

/** A parsed message or enum, with the file that it comes from. Only a message has `messages`, its nested ones. */
interface Definition {
  readonly from: KnownProto
  readonly declaration: ProtoMessage | ProtoEnum
}

/** A message type for reading and writing values. Its fields are resolved when they are first used. */
export class MessageType {
  readonly kind = 'message'
  readonly fullName: string
  /** Resolves names in the message's file, its imports and all other known files. */
  readonly types: ProtoTypes
  readonly #makeFields: () => readonly FieldType[]
  #fields: readonly FieldType[] | undefined
  #sorted: readonly FieldType[] | undefined
  #byNumber: ReadonlyMap<number, FieldType> | undefined
  #byName: ReadonlyMap<string, FieldType> | undefined

  constructor(fullName: string, types: ProtoTypes, makeFields: () => readonly FieldType[]) {
    this.fullName = fullName
    this.types = types
    this.#makeFields = makeFields
  }

  get fields(): readonly FieldType[] {
    return (this.#fields ??= this.#makeFields())
  }

  /** In the order in which serializers write them. */
  get byNumber(): readonly FieldType[] {
    return (this.#sorted ??= this.fields.toSorted((left, right) => left.number - right.number))
  }

  numbered(number: number): FieldType | undefined {
    this.#byNumber ??= new Map(this.fields.map(field => [field.number, field]))
    return this.#byNumber.get(number)
  }

  /** Finds a field by its name in the file, or by its name in Protobuf's JSON mapping. */
  named(name: string): FieldType | undefined {
    this.#byName ??= new Map([
      ...this.fields.map(field => [field.jsonName, field] as const),
      ...this.fields.map(field => [field.name, field] as const),
    ])
    return this.#byName.get(name)
  }
}

/**
 * All messages and enums of a set of files and of the standard imports. A name is resolved in its own file and that file's imports, as
 * the language requires, and then in all other files, because imports are often missing or have wrong paths.
 */
export class ProtoTypes {
  readonly #files: readonly KnownProto[]
  readonly #definitions = new Map<string, Definition[]>()
  readonly #byFileName = new Map<string, KnownProto[]>()
  readonly #created = new Map<ProtoMessage | ProtoEnum, MessageType | EnumType>()
  readonly #visible = new Map<KnownProto, ReadonlySet<KnownProto>>()
  readonly #elsewhere: ((fullName: string) => MessageType | undefined) | undefined
  #extensions: ReadonlyMap<string, readonly FieldType[]> | undefined

  /** `elsewhere` finds messages of additional files by full name. It is not used to resolve the types of fields. */
  constructor(files: readonly KnownProto[], elsewhere?: (fullName: string) => MessageType | undefined) {
    this.#files = files
    this.#elsewhere = elsewhere
    for (const file of files) {
      const name = fileNameOf(file.path)
      this.#byFileName.set(name, [...(this.#byFileName.get(name) ?? []), file])
    }
    for (const from of [...files, ...builtinFiles()]) {
      const add = (declaration: ProtoMessage | ProtoEnum) => {
        const namesakes = this.#definitions.get(declaration.fullName)
        if (namesakes === undefined) this.#definitions.set(declaration.fullName, [{ from, declaration }])
        else namesakes.push({ from, declaration })
        if ('messages' in declaration) declaration.messages.forEach(add)
      }
      from.file.messages.forEach(add)
      from.file.enums.forEach(add)
    }
  }

  /** Finds a message by its full name. */
  message(fullName: string): MessageType | undefined {
    const found = this.#definitions.get(fullName)?.find(({ declaration }) => 'messages' in declaration)
    return found === undefined ? this.#elsewhere?.(fullName) : this.messageOf(found.from, found.declaration as ProtoMessage)
  }

  messageOf(from: KnownProto, declaration: ProtoMessage): MessageType {
    return this.#typeOf({ from, declaration }) as MessageType
  }

  /** Describes the fields of a file whose types are missing, and names the imports to look for. `predicate` follows a field's name. */
  missingIn(from: KnownProto, predicate = 'is shown as bytes, because no file defines its type'): string[] {
    const missingImports = from.file.imports.filter(path => this.#findImport(path, from.path) === undefined && !isBuiltin(path))
    const hint = missingImports.length === 0 ? '' : `; missing: ${missingImports.map(path => `import "${path}"`).join(', ')}`
    const problems: string[] = []
    const visit = (message: ProtoMessage) => {
      for (const { name, type } of this.messageOf(from, message).fields)
        if (typeof type === 'object' && type.kind === 'missing')
          problems.push(`${message.fullName}.${name} ${predicate} ${type.name}${hint}`)
      message.messages.forEach(visit)
    }
    from.file.messages.forEach(visit)
    return problems
  }

  #typeOf({ from, declaration }: Definition): MessageType | EnumType {
    const cached = this.#created.get(declaration)
    if (cached !== undefined) return cached
    const created =
      'messages' in declaration
        ? new MessageType(declaration.fullName, this, () => this.#fieldsOf(from, declaration))
        : enumType(declaration)
    this.#created.set(declaration, created)
    return created
  }

  #fieldsOf(from: KnownProto, message: ProtoMessage): readonly FieldType[] {
    this.#extensions ??= this.#allExtensions()
    return [
      ...message.fields.map(field => this.#createField(from, field, field.name)),
      ...(this.#extensions.get(message.fullName) ?? []),
    ]
  }

  #allExtensions(): ReadonlyMap<string, readonly FieldType[]> {
    const extensions = new Map<string, FieldType[]>()
    for (const from of this.#files)
      for (const { of: extendee, field } of from.file.extensions) {
        const extended = this.#find(from, field.scope, extendee)?.declaration.fullName ?? extendee
        const { fullName } = field.scope
        const scopePrefix = fullName === '' ? '' : `${fullName}.`
        const type = this.#createField(from, field, `[${scopePrefix}${field.name}]`)
        extensions.set(extended, [...(extensions.get(extended) ?? []), type])
      }
    return extensions
  }

  #createField(from: KnownProto, field: ProtoField, name: string): FieldType {
    const { number, keyType, label, oneof } = field
    const type = this.#resolveFieldType(from, field)
    const isMessage = typeof type === 'object' && type.kind === 'message'
    const isMissing = typeof type === 'object' && type.kind === 'missing'
    const isGroup =
      field.isGroup || (isMessage && keyType === undefined && findFeature(field, 'message_encoding') === 'DELIMITED')
    const wireType = isGroup ? groupWire : findWireType(type)
    const isRepeated = label === 'repeated'
    const isExtension = name.startsWith('[')
    const hasPresence = isMessage || isMissing || fieldHasPresence(from.file, field)
    const emptyText = formatAbsentValue(type, { isRepeated, isMap: keyType !== undefined, hasPresence })
    return {
      name,
      key: JSON.stringify(name),
      number,
      type,
      keyType: keyType as ScalarType | undefined,
      isRepeated,
      isRequired: label === 'required' || findFeature(field, 'field_presence') === 'LEGACY_REQUIRED',
      isPacked:
        isRepeated && !isMissing && wireType !== lengthDelimitedWire && wireType !== groupWire && isPacked(from.file, field),
      wireType,
      oneof,
      jsonName: jsonNameOf(field, name),
      implied: isExtension ? undefined : emptyText,
    }
  }

  #resolveFieldType(from: KnownProto, { type, scope }: ProtoField): FieldType['type'] {
    if (scalars.has(type)) return type as ScalarType
    const found = this.#find(from, scope, type)
    return found === undefined ? { kind: 'missing', name: type.replace(/^\./, '') } : this.#typeOf(found)
  }

  /** Resolves a name from the innermost scope outwards. */
  #find(from: KnownProto, scope: ProtoScope, name: string): Definition | undefined {
    const candidates = name.startsWith('.') ? [name.slice(1)] : [...enclosing(scope.fullName)].map(candidate => candidate + name)
    const visible = this.#visibleFrom(from)
    for (const candidate of candidates) {
      const found = this.#definitions.get(candidate)
      const visibleDefinition = found?.find(it => it.from === from) ?? found?.find(it => visible.has(it.from))
      if (visibleDefinition !== undefined) return visibleDefinition
    }
    for (const candidate of candidates) {
      const found = this.#definitions.get(candidate)?.[0]
      if (found !== undefined) return found
    }
    return undefined
  }

  /** All files that a file imports, directly or indirectly. */
  #visibleFrom(from: KnownProto): ReadonlySet<KnownProto> {
    const cached = this.#visible.get(from)
    if (cached !== undefined) return cached
    const visible = new Set([from])
    // The loop also visits files that are added to the set on the way.
    for (const { path: importer, file } of visible)
      for (const path of file.imports) {
        const imported = this.#findImport(path, importer)
        if (imported !== undefined) visible.add(imported)
      }
    this.#visible.set(from, visible)
    return visible
  }

  #findImport(path: string, importer: string): KnownProto | undefined {
    const sameName = this.#byFileName.get(fileNameOf(path)) ?? []
    return sameName.find(it => it.path === path) ?? sameName.find(it => isSamePath(it.path, path, importer))
  }
}

/** An enum is a varint, and a missing type is assumed to be one. */
function findWireType(type: FieldType['type']): WireType {
  if (typeof type === 'string') return scalarWireType(type)
  return type.kind === 'message' ? lengthDelimitedWire : varintWire
}

/** Returns the JSON of a field that is absent from the bytes, or undefined if that means that it is unset. */
function formatAbsentValue(
  type: FieldType['type'],
  { isRepeated, isMap, hasPresence }: Record<'isRepeated' | 'isMap' | 'hasPresence', boolean>,
): string | undefined {
  if (isRepeated) return '[]'
  if (isMap) return '{}'
  return hasPresence ? undefined : defaultText(type)
}

const fileNameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

const isBuiltin = (path: string): boolean => /^(google\/(protobuf|type|rpc)|confluent)\//.test(path)

/** Import paths may start in a folder above or below the chosen one. */
const isSamePath = (path: string, imported: string, importer: string): boolean =>
  path !== importer && (path.endsWith(`/${imported}`) || imported.endsWith(`/${path}`))

let builtin: readonly KnownProto[] | undefined
const builtinFiles = (): readonly KnownProto[] => (builtin ??= builtinProtos.map(text => ({ path: '', file: parseProto(text) })))

/** For `a.b`: `a.b.`, `a.` and an empty prefix. */
function* enclosing(scope: string): Generator<string> {
  for (let at = scope.length; at > 0; at = scope.lastIndexOf('.', at - 1)) yield `${scope.slice(0, at)}.`
  yield ''
}

function enumType({ fullName, values }: ProtoEnum): EnumType {
  const names = new Map<number, string>()
  for (const [name, number] of values) if (!names.has(number)) names.set(number, name)
  return { kind: 'enum', fullName, names, numbers: new Map(values) }
}
