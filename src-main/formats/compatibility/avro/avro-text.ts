import { numberTextOf, parseJson, withSortedNames, writeJson } from '../json-text.ts'
import { namespaceOf, shortNameOf, type AvroField, type AvroNamed, type AvroType } from '../../decoders/avro/avro-type.ts'

interface FormatState {
  /** The namespace of the enclosing type. Names within it are written without their namespace. */
  readonly namespace: string
  /** The names of the types that are already defined, in this text or in a referenced schema. Later uses write only the name. */
  readonly defined: Set<string>
  /** If true, schemas get the same text if they differ only in the order of attributes and aliases, or in how they write numbers. */
  readonly isNormalized: boolean
}

/** Writes a schema in the same order as Avro's Java library, because other registries store that text and clients compare it. */
export const formatAvroSchema = (type: AvroType, referenced: Iterable<string> = [], isNormalized = false): string =>
  writeJson(typeToJson(type, { namespace: '', defined: new Set(referenced), isNormalized }))

function typeToJson(type: AvroType, state: FormatState): unknown {
  switch (type.kind) {
    case 'union':
      return type.branches.map(branch => typeToJson(branch, state))
    case 'array':
      return { type: 'array', items: typeToJson(type.items, state), ...formatAttributes(type, state) }
    case 'map':
      return { type: 'map', values: typeToJson(type.values, state), ...formatAttributes(type, state) }
    case 'record':
    case 'enum':
    case 'fixed':
      return state.defined.has(type.name) ? toRelativeName(type.name, state.namespace) : definitionToJson(type, state)
    default:
      return Object.keys(type.attributes).length === 0 ? type.kind : { type: type.kind, ...formatAttributes(type, state) }
  }
}

const toRelativeName = (name: string, namespace: string): string => (namespaceOf(name) === namespace ? shortNameOf(name) : name)

type WithAttributes = Pick<AvroField, 'attributes'>
const formatAttributes = ({ attributes }: WithAttributes, { isNormalized }: FormatState): object =>
  isNormalized ? (withSortedNames(attributes) as object) : attributes

function formatAliases(aliases: readonly string[], { isNormalized }: FormatState): readonly string[] | undefined {
  if (aliases.length === 0) return undefined
  return isNormalized ? [...new Set(aliases)].sort() : aliases
}

/** Writes the full definition of a named type. Undefined properties are left out of the text. `fallback` is Avro's `default`. */
function definitionToJson(type: AvroNamed, state: FormatState): unknown {
  state.defined.add(type.name)
  const namespace = namespaceOf(type.name)
  const stateInsideType = { ...state, namespace }
  return {
    type: type.kind === 'record' && type.isError && !state.isNormalized ? 'error' : type.kind,
    name: shortNameOf(type.name),
    namespace: namespace === state.namespace ? undefined : namespace,
    doc: type.doc === '' && state.isNormalized ? undefined : type.doc,
    ...(type.kind === 'record' ? { fields: type.fields.map(field => fieldToJson(field, stateInsideType)) } : {}),
    ...(type.kind === 'enum' ? { symbols: type.symbols, default: type.fallback } : {}),
    ...(type.kind === 'fixed' ? { size: type.sizeBytes } : {}),
    ...formatAttributes(type, state),
    aliases: formatAliases(
      type.aliases.map(alias => toRelativeName(alias, namespace)),
      state,
    ),
  }
}

const isDefaultOrder = (order: unknown): boolean => order === undefined || /^ascending$/i.test(String(order))

const fieldToJson = (field: AvroField, state: FormatState): unknown => ({
  name: field.name,
  type: typeToJson(field.type, state),
  doc: field.doc,
  default: state.isNormalized ? normalizeDefault(field) : field.fallback,
  order: isDefaultOrder(field.order) ? undefined : String(field.order).toLowerCase(),
  aliases: formatAliases(field.aliases, state),
  ...formatAttributes(field, state),
})

/** Java writes an integer default of a float or double field as `1.0`. */
function normalizeDefault({ type, fallback: defaultValue }: AvroField): unknown {
  const numberText = numberTextOf(defaultValue)
  const isFloatingPointField = type.kind === 'double' || type.kind === 'float'
  const isInteger = numberText !== undefined && /^-?\d+$/.test(numberText)
  return isFloatingPointField && isInteger ? parseJson(`${numberText}.0`) : defaultValue
}
