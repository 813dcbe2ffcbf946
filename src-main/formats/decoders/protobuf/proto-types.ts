// Resolves parsed .proto files into the types with which values are read and written. `ProtoTypes` indexes all messages and enums by their
// full names. A message's fields are resolved on first use: each type name is looked up, and the rules of the file's syntax (proto2,
// proto3 or editions) decide how the field is encoded. Those rules are in `field-rules.ts`.
import { findWireType, formatAbsentValue, isPackedField, isRequiredField } from './field-rules.ts'
import { builtinProtos } from './proto-builtin.ts'
import {
  scalars,
  type ScalarType,
  type WireType,
  parseProto,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoScope,
} from './proto-source.ts'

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
  /** The name in quotes, ready to be written as the key of a JSON member. */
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
   * The default value as JSON, which is shown when the field is absent from the bytes, since serializers omit defaults. Undefined for a
   * field with explicit presence, such as an `optional` one, where absence means that it is unset.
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
    for (const source of [...files, ...builtinFiles()])
      for (const declaration of [...source.file.messages, ...source.file.enums]) this.#addDefinition(source, declaration)
  }

  /** Indexes an enum, or a message with its nested messages. Several files may define the same name. */
  #addDefinition(source: KnownProto, declaration: ProtoMessage | ProtoEnum): void {
    const definitions = this.#definitionsByFullName.get(declaration.fullName) ?? []
    definitions.push({ source, declaration })
    this.#definitionsByFullName.set(declaration.fullName, definitions)
    if (isMessage(declaration)) for (const nestedMessage of declaration.messages) this.#addDefinition(source, nestedMessage)
  }

  /** Finds a message by its full name. */
  message(fullName: string): MessageType | undefined {
    const found = this.#definitionsByFullName.get(fullName)?.find(({ declaration }) => isMessage(declaration))
    return found === undefined
      ? this.#findExternalMessage?.(fullName)
      : this.messageOf(found.source, found.declaration as ProtoMessage)
  }

  /** Returns the type for a message that `source` declares. */
  messageOf(source: KnownProto, declaration: ProtoMessage): MessageType {
    return this.#resolveType({ source, declaration }) as MessageType
  }

  /**
   * Returns a warning for each field of a file whose type is not defined anywhere. It has the form
   * `shop.Order.address <wording> shop.Address; missing: import "address.proto"`.
   */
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
    return {
      name,
      key: JSON.stringify(name),
      number,
      type,
      keyType: keyType as ScalarType | undefined,
      isRepeated: label === 'repeated',
      isRequired: isRequiredField(field),
      isPacked: isPackedField(source.file, field, type),
      wireType: findWireType(field, type),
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

  /** Resolves a name from the innermost scope outwards: first in the file and its imports, and then in any file. */
  #findDefinition(source: KnownProto, scope: ProtoScope, name: string): Definition | undefined {
    const definitionsByScope = listPossibleFullNames(scope, name).map(it => this.#definitionsByFullName.get(it) ?? [])
    const importedFiles = this.#listImportedFiles(source)
    for (const definitions of definitionsByScope) {
      const inOwnFile = definitions.find(it => it.source === source)
      const visibleDefinition = inOwnFile ?? definitions.find(it => importedFiles.has(it.source))
      if (visibleDefinition !== undefined) return visibleDefinition
    }
    return definitionsByScope.flat()[0]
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

/** Protobuf's JSON mapping names fields in this way by default. */
const toLowerCamelCase = (name: string): string => name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())

const fileNameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

const isBuiltin = (path: string): boolean => /^(google\/(protobuf|type|rpc)|confluent)\//.test(path)

/**
 * Whether a file can be the target of an import. The schema folder may be above or below the root of the import paths, so one path need
 * only end with the other. A file never imports itself.
 */
const isSamePath = (path: string, imported: string, importer: string): boolean =>
  path !== importer && (path.endsWith(`/${imported}`) || imported.endsWith(`/${path}`))

let builtin: readonly KnownProto[] | undefined
const builtinFiles = (): readonly KnownProto[] => (builtin ??= builtinProtos.map(text => ({ path: '', file: parseProto(text) })))

/** In the scope `a.b`, the name `C` may mean `a.b.C`, `a.C` or `C`. A leading dot makes a name absolute. */
function listPossibleFullNames({ fullName: scopeName }: ProtoScope, name: string): string[] {
  if (name.startsWith('.')) return [name.slice(1)]
  const fullNames: string[] = []
  for (let end = scopeName.length; end > 0; end = scopeName.lastIndexOf('.', end - 1))
    fullNames.push(`${scopeName.slice(0, end)}.${name}`)
  return [...fullNames, name]
}

function createEnumType({ fullName, values }: ProtoEnum): EnumType {
  const names = new Map<number, string>()
  for (const [name, number] of values) if (!names.has(number)) names.set(number, name)
  return { kind: 'enum', fullName, names, numbers: new Map(values) }
}
