// Normalizes a parsed .proto file, as a schema registry does before it compares schemas. Imports, fields, enum values and options are
// sorted, type names are fully qualified, and numbers get one spelling. Files that differ only in these respects become equal.
import { importKinds } from '../../decoders/protobuf/parsing/proto-document.ts'
import type {
  DocumentEnum,
  DocumentExtend,
  DocumentField,
  DocumentMessage,
  DocumentOneof,
  OptionValue,
  ProtoDocument,
  ProtoOption,
  Reserved,
} from '../../decoders/protobuf/parsing/proto-document.ts'

/** Returns the full name of a type, as seen from a scope. */
export type ResolveType = (name: string, scope: string) => string

export function normalizeDocument(document: ProtoDocument, resolve: ResolveType): ProtoDocument {
  const scope = document.package ?? ''
  const normalizer = new Normalizer(resolve)
  const listImportPaths = (kind: string) =>
    [...new Set(document.imports.filter(it => it.kind === kind).map(it => it.path))].sort()
  const [_keyword, syntaxVersion] = document.syntax ?? []
  return {
    ...document,
    // proto2 is the default, so it is left out.
    syntax: syntaxVersion === 'proto2' ? undefined : document.syntax,
    imports: importKinds.flatMap(kind => listImportPaths(kind).map(path => ({ kind, path }))),
    options: normalizeOptions(document.options),
    messages: document.messages.map(message => normalizer.normalizeMessage(message, scope)),
    enums: document.enums.map(normalizeEnum),
    extends: normalizer.mergeExtends(document.extends, scope),
    services: document.services.map(service => ({
      ...service,
      options: normalizeOptions(service.options),
      methods: service.methods.map(method => ({
        ...method,
        options: normalizeOptions(method.options),
        types: method.types.map(it => ({ ...it, type: resolve(it.type, scope) })),
      })),
    })),
  }
}

class Normalizer {
  readonly #resolve: ResolveType

  constructor(resolve: ResolveType) {
    this.#resolve = resolve
  }

  /** Messages keep their order, because serializers refer to them by index. */
  normalizeMessage(message: DocumentMessage, outerScope: string): DocumentMessage {
    const scope = outerScope === '' ? message.name : `${outerScope}.${message.name}`
    const oneofs = message.oneofs
      .filter(oneof => oneof.fields.length > 0)
      .map(oneof => ({ ...oneof, options: normalizeOptions(oneof.options), fields: this.#normalizeFields(oneof.fields, scope) }))
    return {
      ...message,
      reserved: normalizeReserved(message.reserved),
      options: normalizeOptions(message.options),
      fields: this.#normalizeFields(message.fields, scope),
      oneofs: oneofs.sort((a, b) => getFirstFieldNumber(a) - getFirstFieldNumber(b)),
      extensions: normalizeExtensionRanges(message.extensions),
      extends: this.mergeExtends(message.extends, scope),
      messages: message.messages.map(it => this.normalizeMessage(it, scope)),
      enums: message.enums.map(normalizeEnum),
    }
  }

  /** Merges the `extend` blocks that have the same extendee, which is the message that they extend. */
  mergeExtends(blocks: readonly DocumentExtend[], scope: string): readonly DocumentExtend[] {
    const fieldsByExtendee = new Map<string, DocumentField[]>()
    for (const block of blocks) {
      const extendee = this.#resolve(block.of, scope)
      fieldsByExtendee.set(extendee, [...(fieldsByExtendee.get(extendee) ?? []), ...block.fields])
    }
    return [...fieldsByExtendee].map(([extendee, fields]) => ({ of: extendee, fields: this.#normalizeFields(fields, scope) }))
  }

  /** A field with a `body` is a proto2 group. A group declares its type inline, so its type name needs no resolving. */
  #normalizeFields(fields: readonly DocumentField[], scope: string): readonly DocumentField[] {
    return fields
      .map(field => ({
        ...field,
        type: field.body === undefined ? this.#resolve(field.type, scope) : field.type,
        options: normalizeOptions(field.options),
        ...(field.body === undefined ? {} : { body: this.normalizeMessage(field.body, scope) }),
      }))
      .sort((a, b) => a.number - b.number)
  }
}

const getFirstFieldNumber = ({ fields }: DocumentOneof): number => fields[0]?.number ?? 0

/** Gives each range of an `extensions` statement a statement of its own, and sorts them. */
const normalizeExtensionRanges = (statements: DocumentMessage['extensions']): DocumentMessage['extensions'] =>
  statements
    .flatMap(({ numbers, options }) => numbers.map(range => ({ range, options })))
    .sort((a, b) => getRangeStart(a.range) - getRangeStart(b.range))
    .map(({ range, options }) => ({ numbers: [collapseRange(range)], options: normalizeOptions(options) }))

const normalizeEnum = ({ options, reserved, values, ...rest }: DocumentEnum): DocumentEnum => ({
  ...rest,
  options: normalizeOptions(options),
  reserved: normalizeReserved(reserved),
  values: values
    .map(value => ({ ...value, options: normalizeOptions(value.options) }))
    .sort((a, b) => a.number - b.number || (a.name < b.name ? -1 : 1)),
})

/**
 * A `reserved` statement lists numbers, names and ranges `[from, to]`. This gives each of them a statement of its own, and sorts numbers
 * before names. For example, `reserved 9, 2 to 4;` becomes `reserved 2 to 4; reserved 9;`.
 */
const normalizeReserved = (statements: readonly (readonly Reserved[])[]): Reserved[][] =>
  statements
    .flat()
    .map(collapseRange)
    .sort((a, b) => getRangeStart(a) - getRangeStart(b) || (String(a) < String(b) ? -1 : 1))
    .map(range => [range])

/** Turns the range `5 to 5` into the number `5`. Numbers and names stay as they are. */
function collapseRange(range: Reserved): Reserved {
  if (typeof range !== 'object') return range
  const [from, to] = range
  return from === to ? from : range
}

const int32Max = 2_147_483_647

/** A name counts as the highest number, so that it sorts last. */
function getRangeStart(range: Reserved): number {
  if (typeof range === 'string') return int32Max
  return typeof range === 'number' ? range : range[0]
}

/** Options sort by extension name: `shop.hint` for `(shop.hint).text`. */
const getSortKey = (name: string): string => /^\((?<extension>[^)]*)\)/.exec(name)?.groups?.['extension'] ?? name

function compareOptions(a: ProtoOption, b: ProtoOption): number {
  if (getSortKey(a.name) === getSortKey(b.name)) return 0
  return getSortKey(a.name) < getSortKey(b.name) ? -1 : 1
}

const normalizeOptions = (options: readonly ProtoOption[]): readonly ProtoOption[] =>
  options.map(({ name, value }) => ({ name, value: normalizeValue(value) })).sort(compareOptions)

/** An option's value is unquoted (`plain`), such as a number or an enum constant, or it is a list, a string (`text`) or a message. */
function normalizeValue(value: OptionValue): OptionValue {
  if (value.kind === 'plain') return { kind: 'plain', text: normalizeNumber(value.text) }
  if (value.kind === 'list') return { kind: 'list', items: value.items.map(normalizeValue) }
  if (value.kind === 'text') return value
  return { kind: 'members', members: normalizeMembers(value.members) }
}

/**
 * Sorts the fields of a message value, drops empty lists, and unwraps lists of one item. For example, `{ c: [], b: [2], a: 1 }` becomes
 * `{ a: 1, b: 2 }`.
 */
function normalizeMembers(members: ReadonlyMap<string, OptionValue>): Map<string, OptionValue> {
  const isEmptyList = (member: OptionValue) => member.kind === 'list' && member.items.length === 0
  const unwrapSingleItem = (member: OptionValue) =>
    member.kind === 'list' && member.items.length === 1 ? (member.items[0] as OptionValue) : member
  const sortedMembers = [...members].filter(([, member]) => !isEmptyList(member)).sort(([a], [b]) => (a < b ? -1 : 1))
  return new Map(sortedMembers.map(([name, member]) => [name, normalizeValue(unwrapSingleItem(member))]))
}

/** Normalizes `0x10` to 16 and 1.50 to 1.5. */
const normalizeNumber = (text: string): string =>
  /^-?\d/.test(text) && Number.isFinite(Number(text)) ? String(Number(text)) : text
