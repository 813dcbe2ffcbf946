import type { ProtoPlace, ProtoTokens } from './proto-tokens.ts'

/** A value of an option, as written: a text, a word or number, members with names, or a list. */
export type OptionValue =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'plain'; readonly text: string }
  | { readonly kind: 'members'; readonly members: ReadonlyMap<string, OptionValue> }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }

export interface ProtoOption {
  /** As written, such as `deprecated` or `(shop.hint).text`. */
  readonly name: string
  readonly value: OptionValue
}

/** A number, two numbers with everything between them, or the name of a field. */
export type Reserved = number | readonly [from: number, to: number] | string

interface Placed {
  readonly place: ProtoPlace
}

export interface DocumentField extends Placed {
  readonly label: 'optional' | 'required' | 'repeated' | undefined
  /** For a map, the type of its values. */
  readonly type: string
  /** Only a map has one. */
  readonly keyType: string | undefined
  readonly name: string
  readonly number: number
  readonly options: readonly ProtoOption[]
  /** Of a group, which is a field and a message in one. */
  readonly body?: DocumentMessage
}

export interface DocumentOneof extends Placed {
  readonly name: string
  readonly options: readonly ProtoOption[]
  readonly fields: readonly DocumentField[]
}

export interface DocumentEnum extends Placed {
  readonly name: string
  readonly options: readonly ProtoOption[]
  readonly reserved: readonly (readonly Reserved[])[]
  readonly values: readonly Pick<DocumentField, 'name' | 'number' | 'options'>[]
}

export interface DocumentExtend {
  readonly of: string
  readonly fields: readonly DocumentField[]
}

/** What a file and a message can both contain. */
export interface Definitions {
  readonly options: readonly ProtoOption[]
  readonly messages: readonly DocumentMessage[]
  readonly enums: readonly DocumentEnum[]
  readonly extends: readonly DocumentExtend[]
}

export interface DocumentMessage extends Definitions, Placed {
  readonly name: string
  readonly reserved: readonly (readonly Reserved[])[]
  readonly fields: readonly DocumentField[]
  readonly oneofs: readonly DocumentOneof[]
  readonly extensions: readonly { readonly numbers: readonly Reserved[]; readonly options: readonly ProtoOption[] }[]
}

export interface DocumentService {
  readonly name: string
  readonly options: readonly ProtoOption[]
  readonly methods: readonly {
    readonly name: string
    readonly options: readonly ProtoOption[]
    /** The request and the response. */
    readonly types: readonly { readonly isStream: boolean; readonly type: string }[]
  }[]
}

/** A .proto file with everything but its comments and layout. */
export interface ProtoDocument extends Definitions {
  /** The keyword `syntax` or `edition` with its value. */
  readonly syntax: readonly [keyword: string, value: string] | undefined
  readonly package: string | undefined
  readonly imports: readonly { readonly kind: string; readonly path: string }[]
  readonly services: readonly DocumentService[]
}

/** The highest number that a field can have. */
export const numberMax = 536_870_911

/** As a file has it: `repeated string`, `map<string, Item>`. */
export function declaredType({ label, type, keyType }: DocumentField): string {
  return `${label === undefined ? '' : `${label} `}${keyType === undefined ? type : `map<${keyType}, ${type}>`}`
}

export const inFileOrder = <T extends Placed>(parts: readonly T[]): readonly T[] =>
  parts.toSorted((a, b) => a.place.from - b.place.from)

/** A name with dots, which may have spaces around them. */
export function dottedName(tokens: ProtoTokens, what: string): string {
  let name = tokens.skip('.') ? '.' : ''
  name += tokens.word(what)
  while (tokens.skip('.')) name += `.${tokens.word(what)}`
  return name
}
