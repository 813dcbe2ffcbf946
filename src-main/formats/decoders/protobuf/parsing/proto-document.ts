// The syntax tree of a .proto file, which keeps its declarations as they are written.
import type { ProtoRange, ProtoTokens } from './proto-tokens.ts'

/** An option's value: a string (`text`), an identifier or number (`plain`), a message literal (`members`), or a list. */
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

/** A field number, an inclusive range of numbers, or a field name. */
export type Reserved = number | readonly [from: number, to: number] | string

/** A declaration with its position in the file's text. */
interface Ranged {
  readonly range: ProtoRange
}

export interface DocumentField extends Ranged {
  readonly label: 'optional' | 'required' | 'repeated' | undefined
  /** For a map, the type of its values. */
  readonly type: string
  /** Set only for a map. */
  readonly keyType: string | undefined
  readonly name: string
  readonly number: number
  readonly options: readonly ProtoOption[]
  /** Set only for a group, which declares a field and a message at once. */
  readonly body?: DocumentMessage
}

export interface DocumentOneof extends Ranged {
  readonly name: string
  readonly options: readonly ProtoOption[]
  readonly fields: readonly DocumentField[]
}

/** Whether other files may use a message or an enum. Since edition 2024. */
export type Visibility = 'export' | 'local'

export interface DocumentEnum extends Ranged {
  readonly name: string
  readonly visibility?: Visibility | undefined
  readonly options: readonly ProtoOption[]
  /** One list for each `reserved` statement. */
  readonly reserved: readonly (readonly Reserved[])[]
  readonly values: readonly Pick<DocumentField, 'name' | 'number' | 'options'>[]
}

export interface DocumentExtend {
  /** The name of the message that is extended. */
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

export interface DocumentMessage extends Definitions, Ranged {
  readonly name: string
  readonly visibility?: Visibility | undefined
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

/** The words that may follow `import`, in the order in which a file lists them. The empty string stands for a plain import. */
export const importKinds = ['', 'public', 'weak', 'option'] as const

/** The highest number that a field can have. */
export const numberMax = 536_870_911

/** Formats a field's type as declared: `repeated string`, `map<string, Item>`. */
export function declaredType({ label, type, keyType }: DocumentField): string {
  const typeText = keyType === undefined ? type : `map<${keyType}, ${type}>`
  return label === undefined ? typeText : `${label} ${typeText}`
}

export const inFileOrder = <T extends Ranged>(parts: readonly T[]): readonly T[] =>
  parts.toSorted((a, b) => a.range.from - b.range.from)

/** Parses a name such as `.shop.Order`, which may have spaces around its dots. `expected` describes it in the error if it is missing. */
export function parseDottedName(tokens: ProtoTokens, expected: string): string {
  let name = tokens.skip('.') ? '.' : ''
  name += tokens.word(expected)
  while (tokens.skip('.')) name += `.${tokens.word(expected)}`
  return name
}
