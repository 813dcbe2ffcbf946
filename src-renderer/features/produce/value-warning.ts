import type { TypedField } from '../../../src-main/shared/fields/value-types.ts'
import type { UsualTypes } from '../../../src-main/contract/views/records.ts'
import { type FieldSpan, fieldSpans } from './json-spans.ts'
import { jsonProblem } from './validate-form.ts'
import type { PartField } from './part-field.ts'
import { texts } from './texts.ts'

/** Matches the start of JSON, but not that of a log line such as `[INFO] …`. */
const beginsLikeJson = /^\s*(\{|\[\s*[{["])/
/** Longer values are not checked, because the check runs on every keystroke. */
const charsMax = 262_144

/** A field whose type differs from the usual one. */
export interface TypeMismatch {
  /** Where its value begins in the text. */
  readonly at: number
  readonly remark: string
  /** The whole text with the value converted to the usual type, if the conversion is unambiguous. */
  readonly fix: { readonly label: string; readonly text: string } | undefined
}

interface ValueWarning {
  readonly main: string
  readonly rest: string
  readonly note: string
  readonly mismatch?: TypeMismatch
}

/** A warning about a value that can be sent but looks wrong. There is none for values with a schema, because the schema checks them. */
export function valueWarning({ encoding, text, isNull }: PartField, usual: UsualTypes | undefined): ValueWarning | undefined {
  const isChecked = ['text', 'json', 'msgpack', 'cbor'].includes(encoding)
  if (isNull || !isChecked || text.length > charsMax || !beginsLikeJson.test(text)) return undefined
  const problem = jsonProblem(text)
  if (problem !== undefined) return encoding === 'text' ? texts.warnings.brokenJson(problem) : undefined
  const types = new Map(usual?.fields.map(({ path, type }) => [path, type]))
  for (const field of fieldSpans(text)) {
    const usualType = types.get(field.path) ?? field.type
    if (usualType === field.type) continue
    const words = texts.warnings.otherType({ ...field, usualType, records: usual?.records ?? 0 })
    return { ...words, mismatch: describeMismatch(text, field, usualType) }
  }
  return undefined
}

function describeMismatch(text: string, { from, to, type }: FieldSpan, usualType: TypedField['type']): TypeMismatch {
  const value = convertValue(text.slice(from, to), type, usualType)
  const fix =
    value === undefined
      ? undefined
      : { label: texts.warnings.makeIt(usualType), text: text.slice(0, from) + value + text.slice(to) }
  return { at: from, remark: texts.warnings.usually(usualType, value), fix }
}

const jsonNumber = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i

/** Converts a value to the usual type textually, so that no digits are lost. */
function convertValue(token: string, type: TypedField['type'], usualType: TypedField['type']): string | undefined {
  if (usualType === 'string') return type === 'number' || type === 'boolean' ? `"${token}"` : undefined
  if (type !== 'string') return undefined
  const content = token.slice(1, -1).trim()
  if (usualType === 'boolean') return /^(true|false)$/i.test(content) ? content.toLowerCase() : undefined
  // Before three digits, a comma may also separate thousands.
  const number = content.replace(/,(?=\d{1,2}$)/, '.')
  return usualType === 'number' && jsonNumber.test(number) ? number : undefined
}
