import { importKinds } from '../../decoders/protobuf/proto-document.ts'
import type {
  DocumentEnum,
  DocumentExtend,
  DocumentField,
  DocumentMessage,
  OptionValue,
  ProtoDocument,
  ProtoOption,
  Reserved,
} from '../../decoders/protobuf/proto-document.ts'

/** Returns the full name of a type, as seen from a scope. */
export type ResolveType = (name: string, scope: string) => string

/** Normalizes a file, so that files which differ only in declaration order or in the spelling of names and numbers become equal. */
export function normalizeDocument(document: ProtoDocument, resolve: ResolveType): ProtoDocument {
  const scope = document.package ?? ''
  const normalizer = new Normalizer(resolve)
  const listImportPaths = (kind: string) =>
    [...new Set(document.imports.filter(it => it.kind === kind).map(it => it.path))].sort()
  return {
    ...document,
    // `syntax` is a keyword with its value, such as ['syntax', 'proto3']. proto2 is the default, so it is left out.
    syntax: document.syntax?.[1] === 'proto2' ? undefined : document.syntax,
    imports: importKinds.flatMap(kind => listImportPaths(kind).map(path => ({ kind, path }))),
    options: normalizeOptions(document.options),
    messages: document.messages.map(message => normalizer.message(message, scope)),
    enums: document.enums.map(normalizeEnum),
    extends: normalizer.extends(document.extends, scope),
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
  message(message: DocumentMessage, outerScope: string): DocumentMessage {
    const scope = outerScope === '' ? message.name : `${outerScope}.${message.name}`
    const oneofs = message.oneofs
      .filter(oneof => oneof.fields.length > 0)
      .map(oneof => ({ ...oneof, options: normalizeOptions(oneof.options), fields: this.#fields(oneof.fields, scope) }))
    return {
      ...message,
      reserved: normalizeReserved(message.reserved),
      options: normalizeOptions(message.options),
      fields: this.#fields(message.fields, scope),
      oneofs: oneofs.sort((a, b) => (a.fields[0]?.number ?? 0) - (b.fields[0]?.number ?? 0)),
      extensions: message.extensions
        .flatMap(({ numbers, options }) =>
          numbers.map(it => ({ numbers: normalizeRanges([it]), options: normalizeOptions(options) })),
        )
        .sort((a, b) => getRangeStart(a.numbers[0] ?? 0) - getRangeStart(b.numbers[0] ?? 0)),
      extends: this.extends(message.extends, scope),
      messages: message.messages.map(it => this.message(it, scope)),
      enums: message.enums.map(normalizeEnum),
    }
  }

  /** Merges the `extend` blocks that extend the same message, their extendee. */
  extends(blocks: readonly DocumentExtend[], scope: string): readonly DocumentExtend[] {
    const fieldsByExtendee = new Map<string, DocumentField[]>()
    for (const block of blocks) {
      const extendee = this.#resolve(block.of, scope)
      fieldsByExtendee.set(extendee, [...(fieldsByExtendee.get(extendee) ?? []), ...block.fields])
    }
    return [...fieldsByExtendee].map(([extendee, fields]) => ({ of: extendee, fields: this.#fields(fields, scope) }))
  }

  /** Only a proto2 group has a `body`. It declares its own type, which needs no resolving. */
  #fields(fields: readonly DocumentField[], scope: string): readonly DocumentField[] {
    return fields
      .map(field => ({
        ...field,
        type: field.body === undefined ? this.#resolve(field.type, scope) : field.type,
        options: normalizeOptions(field.options),
        ...(field.body === undefined ? {} : { body: this.message(field.body, scope) }),
      }))
      .sort((a, b) => a.number - b.number)
  }
}

const normalizeEnum = ({ options, reserved, values, ...rest }: DocumentEnum): DocumentEnum => ({
  ...rest,
  options: normalizeOptions(options),
  reserved: normalizeReserved(reserved),
  values: values
    .map(value => ({ ...value, options: normalizeOptions(value.options) }))
    .sort((a, b) => a.number - b.number || (a.name < b.name ? -1 : 1)),
})

/** Gives each reserved number, range or name a statement of its own. */
const normalizeReserved = (statements: readonly (readonly Reserved[])[]): Reserved[][] =>
  normalizeRanges(statements.flat()).map(range => [range])

/** Collapses ranges of one number, and sorts numbers before names. */
const normalizeRanges = (reserved: readonly Reserved[]): readonly Reserved[] =>
  reserved
    .map(it => (Array.isArray(it) && it[0] === it[1] ? (it[0] as number) : it))
    .sort((a, b) => getRangeStart(a) - getRangeStart(b) || (String(a) < String(b) ? -1 : 1))

const int32Max = 2_147_483_647

/** A name counts as the highest number, so that it sorts last. */
function getRangeStart(range: Reserved): number {
  if (typeof range === 'string') return int32Max
  return typeof range === 'number' ? range : range[0]
}

/** Options sort by extension name: `shop.hint` for `(shop.hint).text`. */
const sortKey = (name: string): string => /^\((?<extension>[^)]*)\)/.exec(name)?.groups?.['extension'] ?? name

function compareOptions(a: ProtoOption, b: ProtoOption): number {
  if (sortKey(a.name) === sortKey(b.name)) return 0
  return sortKey(a.name) < sortKey(b.name) ? -1 : 1
}

const normalizeOptions = (options: readonly ProtoOption[]): readonly ProtoOption[] =>
  options.map(({ name, value }) => ({ name, value: normalizeValue(value) })).sort(compareOptions)

function normalizeValue(value: OptionValue): OptionValue {
  if (value.kind === 'plain') return { kind: 'plain', text: normalizeNumber(value.text) }
  if (value.kind === 'list') return { kind: 'list', items: value.items.map(normalizeValue) }
  if (value.kind === 'text') return value
  // In a message value, an empty list is the same as no member, and a list of one item is the same as that item.
  const members = [...value.members].filter(([, member]) => member.kind !== 'list' || member.items.length > 0)
  const unwrapSingleItem = (member: OptionValue) =>
    member.kind === 'list' && member.items.length === 1 ? (member.items[0] as OptionValue) : member
  return {
    kind: 'members',
    members: new Map(
      members.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, member]) => [name, normalizeValue(unwrapSingleItem(member))]),
    ),
  }
}

/** Normalizes `0x10` to 16 and 1.50 to 1.5. */
const normalizeNumber = (text: string): string =>
  /^-?\d/.test(text) && Number.isFinite(Number(text)) ? String(Number(text)) : text
