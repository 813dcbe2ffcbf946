// Resolves parsed .proto files into the types with which values are read and written.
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

/** Returns an option of Protobuf Editions, such as `features.field_presence`, from the field or else the nearest enclosing scope. */
function findFeature({ options, scope }: ProtoField, name: string): string | undefined {
  const key = `features.${name}`
  let found = options.get(key)
  for (let at: ProtoScope | undefined = scope; found === undefined && at !== undefined; at = at.outer) found = at.options.get(key)
  return found
}

/** Repeated numbers are packed, except in proto2 and where an option says otherwise. */
function usesPackedEncoding({ syntax }: ProtoFile, field: ProtoField): boolean {
  const packedOption = field.options.get('packed')
  if (packedOption !== undefined) return packedOption === 'true'
  return syntax !== 'proto2' && findFeature(field, 'repeated_field_encoding') !== 'EXPANDED'
}

/** Whether a reader can tell an unset scalar from one set to its default. Without presence, defaults are not written. */
function scalarHasPresence({ syntax }: ProtoFile, field: ProtoField): boolean {
  if (field.label !== undefined || field.oneof !== undefined) return true
  return syntax === 'editions' ? findFeature(field, 'field_presence') !== 'IMPLICIT' : syntax === 'proto2'
}

/** Protobuf's JSON mapping names fields in this way by default. */
const toLowerCamelCase = (name: string): string => name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())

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

const isMessage = (declaration: ProtoMessage | ProtoEnum): declaration is ProtoMessage => 'messages' in declaration

/** A parsed message or enum, with the file that it comes from. */
interface Definition {
  readonly source: KnownProto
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
  #sortedFields: readonly FieldType[] | undefined
  #fieldsByNumber: ReadonlyMap<number, FieldType> | undefined
  #fieldsByName: ReadonlyMap<string, FieldType> | undefined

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
    return (this.#sortedFields ??= this.fields.toSorted((left, right) => left.number - right.number))
  }

  numbered(number: number): FieldType | undefined {
    this.#fieldsByNumber ??= new Map(this.fields.map(field => [field.number, field]))
    return this.#fieldsByNumber.get(number)
  }

  /** Finds a field by its name in the file, or by its name in Protobuf's JSON mapping. */
  named(name: string): FieldType | undefined {
    this.#fieldsByName ??= new Map([
      ...this.fields.map(field => [field.jsonName, field] as const),
      ...this.fields.map(field => [field.name, field] as const),
    ])
    return this.#fieldsByName.get(name)
  }
}

/**
 * All messages and enums of a set of files and of the standard imports. A name is resolved in its own file and that file's imports, as
 * the language requires, and then in all other files, because imports are often missing or have wrong paths.
 */
export class ProtoTypes {
  readonly #files: readonly KnownProto[]
  readonly #definitionsByFullName = new Map<string, Definition[]>()
  readonly #byFileName = new Map<string, KnownProto[]>()
  readonly #typeCache = new Map<ProtoMessage | ProtoEnum, MessageType | EnumType>()
  readonly #importedFilesCache = new Map<KnownProto, ReadonlySet<KnownProto>>()
  readonly #findExternalMessage: ((fullName: string) => MessageType | undefined) | undefined
  /** By the full name of the extended message. */
  #extensions: ReadonlyMap<string, readonly FieldType[]> | undefined

  /** `findExternalMessage` finds messages of additional files by full name. It is not used to resolve the types of fields. */
  constructor(files: readonly KnownProto[], findExternalMessage?: (fullName: string) => MessageType | undefined) {
    this.#files = files
    this.#findExternalMessage = findExternalMessage
    for (const file of files) {
      const name = fileNameOf(file.path)
      this.#byFileName.set(name, [...(this.#byFileName.get(name) ?? []), file])
    }
    for (const source of [...files, ...builtinFiles()]) {
      const add = (declaration: ProtoMessage | ProtoEnum) => {
        const namesakes = this.#definitionsByFullName.get(declaration.fullName)
        if (namesakes === undefined) this.#definitionsByFullName.set(declaration.fullName, [{ source, declaration }])
        else namesakes.push({ source, declaration })
        if (isMessage(declaration)) declaration.messages.forEach(add)
      }
      source.file.messages.forEach(add)
      source.file.enums.forEach(add)
    }
  }

  /** Finds a message by its full name. */
  message(fullName: string): MessageType | undefined {
    const found = this.#definitionsByFullName.get(fullName)?.find(({ declaration }) => isMessage(declaration))
    return found === undefined
      ? this.#findExternalMessage?.(fullName)
      : this.messageOf(found.source, found.declaration as ProtoMessage)
  }

  messageOf(source: KnownProto, declaration: ProtoMessage): MessageType {
    return this.#resolveType({ source, declaration }) as MessageType
  }

  /** Describes the fields of a file whose types are missing, and names the imports to look for. `wording` goes between field and type. */
  missingIn(source: KnownProto, wording = 'is shown as bytes, because no file defines its type'): string[] {
    const missingImports = source.file.imports.filter(
      path => this.#findImport(path, source.path) === undefined && !isBuiltin(path),
    )
    const hint = missingImports.length === 0 ? '' : `; missing: ${missingImports.map(path => `import "${path}"`).join(', ')}`
    const problems: string[] = []
    const visit = (message: ProtoMessage) => {
      for (const { name, type } of this.messageOf(source, message).fields)
        if (typeof type === 'object' && type.kind === 'missing')
          problems.push(`${message.fullName}.${name} ${wording} ${type.name}${hint}`)
      message.messages.forEach(visit)
    }
    source.file.messages.forEach(visit)
    return problems
  }

  #resolveType({ source, declaration }: Definition): MessageType | EnumType {
    const cached = this.#typeCache.get(declaration)
    if (cached !== undefined) return cached
    const created = isMessage(declaration)
      ? new MessageType(declaration.fullName, this, () => this.#createFields(source, declaration))
      : createEnumType(declaration)
    this.#typeCache.set(declaration, created)
    return created
  }

  #createFields(source: KnownProto, message: ProtoMessage): readonly FieldType[] {
    this.#extensions ??= this.#collectExtensions()
    return [...message.fields.map(field => this.#createField(source, field)), ...(this.#extensions.get(message.fullName) ?? [])]
  }

  #collectExtensions(): ReadonlyMap<string, readonly FieldType[]> {
    const extensions = new Map<string, FieldType[]>()
    for (const source of this.#files)
      for (const { of: extendee, field } of source.file.extensions) {
        const extended = this.#findDefinition(source, field.scope, extendee)?.declaration.fullName ?? extendee
        const type = this.#createExtension(source, field)
        extensions.set(extended, [...(extensions.get(extended) ?? []), type])
      }
    return extensions
  }

  #createField(source: KnownProto, field: ProtoField): FieldType {
    const { name, number, keyType, label, oneof } = field
    const type = this.#resolveFieldType(source, field)
    const wireType = isGroupEncoded(field, type) ? groupWire : findWireType(type)
    const isRepeated = label === 'repeated'
    return {
      name,
      key: JSON.stringify(name),
      number,
      type,
      keyType: keyType as ScalarType | undefined,
      isRepeated,
      isRequired: label === 'required' || findFeature(field, 'field_presence') === 'LEGACY_REQUIRED',
      isPacked: isRepeated && isPackable(type, wireType) && usesPackedEncoding(source.file, field),
      wireType,
      oneof,
      jsonName: field.options.get('json_name') ?? toLowerCamelCase(name),
      implied: formatAbsentValue(source.file, field, type),
    }
  }

  /** An extension is named like `[shop.note]`, in JSON too. It is not shown when it is absent. */
  #createExtension(source: KnownProto, field: ProtoField): FieldType {
    const { fullName: scopeName } = field.scope
    const name = scopeName === '' ? `[${field.name}]` : `[${scopeName}.${field.name}]`
    const jsonName = field.options.get('json_name') ?? name
    return { ...this.#createField(source, field), name, key: JSON.stringify(name), jsonName, implied: undefined }
  }

  #resolveFieldType(source: KnownProto, { type, scope }: ProtoField): FieldType['type'] {
    if (scalars.has(type)) return type as ScalarType
    const found = this.#findDefinition(source, scope, type)
    return found === undefined ? { kind: 'missing', name: type.replace(/^\./, '') } : this.#resolveType(found)
  }

  /** Resolves a name from the innermost scope outwards. */
  #findDefinition(source: KnownProto, scope: ProtoScope, name: string): Definition | undefined {
    const candidates = name.startsWith('.')
      ? [name.slice(1)]
      : [...listScopePrefixes(scope.fullName)].map(candidate => candidate + name)
    const visible = this.#listImportedFiles(source)
    for (const candidate of candidates) {
      const found = this.#definitionsByFullName.get(candidate)
      const visibleDefinition = found?.find(it => it.source === source) ?? found?.find(it => visible.has(it.source))
      if (visibleDefinition !== undefined) return visibleDefinition
    }
    for (const candidate of candidates) {
      const found = this.#definitionsByFullName.get(candidate)?.[0]
      if (found !== undefined) return found
    }
    return undefined
  }

  /** All files that a file imports, directly or indirectly. */
  #listImportedFiles(source: KnownProto): ReadonlySet<KnownProto> {
    const cached = this.#importedFilesCache.get(source)
    if (cached !== undefined) return cached
    const visible = new Set([source])
    // The loop also visits files that are added to the set on the way.
    for (const { path: importer, file } of visible)
      for (const path of file.imports) {
        const imported = this.#findImport(path, importer)
        if (imported !== undefined) visible.add(imported)
      }
    this.#importedFilesCache.set(source, visible)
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

const hasKind = (type: FieldType['type'], kind: 'message' | 'missing'): boolean => typeof type === 'object' && type.kind === kind

/** Whether the value is between a start tag and an end tag: a `group` of proto2, or a delimited message of Editions. */
function isGroupEncoded(field: ProtoField, type: FieldType['type']): boolean {
  if (field.isGroup) return true
  const isMap = field.keyType !== undefined
  return hasKind(type, 'message') && !isMap && findFeature(field, 'message_encoding') === 'DELIMITED'
}

/** Only numbers, booleans and enums can be packed. A missing type may be a message. */
const isPackable = (type: FieldType['type'], wireType: WireType): boolean =>
  !hasKind(type, 'missing') && wireType !== lengthDelimitedWire && wireType !== groupWire

/** Returns the JSON of a field that is absent from the bytes, or undefined if that means that it is unset. */
function formatAbsentValue(file: ProtoFile, field: ProtoField, type: FieldType['type']): string | undefined {
  if (field.label === 'repeated') return '[]'
  if (field.keyType !== undefined) return '{}'
  const hasPresence = hasKind(type, 'message') || hasKind(type, 'missing') || scalarHasPresence(file, field)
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
function* listScopePrefixes(scope: string): Generator<string> {
  for (let at = scope.length; at > 0; at = scope.lastIndexOf('.', at - 1)) yield `${scope.slice(0, at)}.`
  yield ''
}

function createEnumType({ fullName, values }: ProtoEnum): EnumType {
  const names = new Map<number, string>()
  for (const [name, number] of values) if (!names.has(number)) names.set(number, name)
  return { kind: 'enum', fullName, names, numbers: new Map(values) }
}
