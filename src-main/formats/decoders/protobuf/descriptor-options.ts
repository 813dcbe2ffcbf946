// Writes the options of a compiled .proto file as source text. For example, `{ deprecated: true }` becomes the statement
// `option deprecated = true;` in a file, message or enum, and ` [deprecated = true]` after a field or an enum value.
import { type DescriptorOptions, type FieldDescriptor, findDescriptorMessage } from './file-descriptor.ts'

/** `optionsMessageName` is the message of Google's `descriptor.proto` that declares these options, such as `FileOptions`. */
export const formatOptionStatements = (optionsMessageName: string, options: DescriptorOptions | undefined): readonly string[] =>
  formatAssignments(optionsMessageName, options).map(text => `option ${text};`)

export const formatEnumValueOptions = (options: DescriptorOptions | undefined): string =>
  joinInBrackets(formatAssignments('EnumValueOptions', options))

/** In source text, a field's default and its JSON name are options too, as in ` [default = 5, deprecated = true]`. */
export function formatFieldOptions(field: FieldDescriptor): string {
  const { name, json_name: jsonName, default_value: value, type = '' } = field
  const hasCustomJsonName = jsonName !== undefined && jsonName !== toCamelCase(name)
  return joinInBrackets([
    ...(value === undefined ? [] : [`default = ${formatDefault(value, type)}`]),
    ...(hasCustomJsonName ? [`json_name = ${JSON.stringify(jsonName)}`] : []),
    ...formatAssignments('FieldOptions', field.options),
  ])
}

const joinInBrackets = (options: readonly string[]): string => (options.length === 0 ? '' : ` [${options.join(', ')}]`)

const toCamelCase = (name: string): string => name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())

/** The descriptor stores the default of a bytes field already escaped, and that of a string field unescaped. */
function formatDefault(value: string, type: string): string {
  if (type === 'TYPE_BYTES') return `"${value}"`
  return type === 'TYPE_STRING' ? JSON.stringify(value) : value
}

/**
 * Formats each option as `name = value`, and nested ones as `features.field_presence = IMPLICIT`. Strings need quotes and enum names don't,
 * but both are strings in JSON. So each option's type is looked up in the built-in message, such as `FieldOptions`.
 */
function formatAssignments(optionsMessageName: string, options: DescriptorOptions = {}, namePrefix = ''): readonly string[] {
  const message = findDescriptorMessage(optionsMessageName)
  return Object.entries(options).flatMap(([name, value]) => {
    const optionType = message.named(name)?.type
    if (optionType === undefined || Array.isArray(value)) return []
    if (typeof optionType === 'object' && optionType.kind === 'message')
      return formatAssignments(
        optionType.fullName.replace('google.protobuf.', ''),
        value as DescriptorOptions,
        `${namePrefix}${name}.`,
      )
    return [`${namePrefix}${name} = ${optionType === 'string' ? JSON.stringify(value) : String(value)}`]
  })
}
