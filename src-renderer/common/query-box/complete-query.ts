// Suggests completions in the query box, from the fields and values of the records that are loaded. With `|` as the caret:
// - `cus|` suggests a field: `customer.city:`.
// - `customer.city:L|` suggests a value: `Lyon`.
// - `js: value.to|` suggests a path in a script: `value.total`.
// The parser splits a query into tokens: `city:Lyon paid` is a `field`, an `operator`, a `value` and a `word`.
// The poison term, `is:poison`, finds records that break the topic's format. It is suggested although it is not a field.
import { type ParsedQuery, parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { poisonTerm } from '../../../src-main/shared/query/query-node.ts'
import { formatOperand, normalizeField } from '../../../src-main/shared/query/query-text.ts'
import { everyElement, formatPath } from '../../../src-main/contract/fields/field-path.ts'
import { isSchemaTypeField, type RecordField } from '../../../src-main/contract/fields/record-field.ts'
import type { KnownField, KnownFields } from './known-fields.ts'

export interface Suggestion {
  readonly label: string
  /** A field's most frequent value. */
  readonly example?: string | undefined
  /** The whole query once the suggestion is accepted, and the position of the caret in it. */
  readonly text: string
  readonly caret: number
  /** Called in place of changing the query. */
  readonly run?: () => void
}

const suggestionsMax = 50
/** A path is searched for in this many characters at the end of a script. */
const scriptPathCharsMax = 200
/** Matches a path at the end of a script, such as `value.lines[0].s`. */
const pathAtEnd = /[\w$.[\]]*$/
/** The value part of `is:poison`. */
const poisonValue = poisonTerm.slice('is:'.length)

type Token = ParsedQuery['tokens'][number]

interface Completion {
  /** The query's text on either side of the caret. */
  readonly before: string
  readonly after: string
  readonly caret: number
  readonly knownFields: KnownFields
  /** Whether to suggest fields even if nothing is typed yet, as for Ctrl+Space. */
  readonly listsAll: boolean
}

/** Suggests what may replace the field or value that ends at the caret. Between terms, it suggests fields only if `listsAll` is set. */
export function completeQuery(text: string, caret: number, knownFields: KnownFields, listsAll = false): Suggestion[] {
  const before = text.slice(0, caret)
  const after = text.slice(caret)
  const isInsideTerm = /^[^\s)]/.test(after)
  if (isInsideTerm) return []
  const completion = { before, after, caret, knownFields, listsAll }
  const { tokens, error } = parseQuery(before)
  const lastToken = tokens.at(-1)
  if (lastToken === undefined) return completeField(completion, caret)
  if (lastToken.kind === 'script') return completeScript(completion, lastToken)
  if (isTypingValue(completion, lastToken, error)) {
    const fieldToken = tokens.findLast(token => token.kind === 'field')
    return completeValue(completion, fieldToken, findValueStart(before, lastToken))
  }
  const isTypingWord = lastToken.kind === 'word' && lastToken.to === caret
  return completeField(completion, isTypingWord ? lastToken.from : caret)
}

/** True for `city:|`, `city:Ly|` and `city:"Ly|`. */
function isTypingValue({ before, caret }: Completion, lastToken: Token, error: ParsedQuery['error']): boolean {
  if (lastToken.kind === 'value') return lastToken.to === caret
  if (lastToken.kind !== 'operator') return false
  // An unclosed quote does not become a token. The parser reports an error that reaches to the caret instead.
  const isInOpenQuotes = before[lastToken.to] === '"' && error?.to === caret
  return lastToken.to === caret || isInOpenQuotes
}

function completeScript(completion: Completion, script: Token): Suggestion[] {
  const { before, caret, knownFields, listsAll } = completion
  const scriptEnd = before.slice(script.from).slice(-scriptPathCharsMax)
  const typedPath = pathAtEnd.exec(scriptEnd)?.[0] ?? ''
  if (typedPath === '' && !listsAll) return []
  return findScriptNames(typedPath, knownFields).map(name => replaceTyped(completion, caret - typedPath.length, name))
}

/** Returns where the value at the caret begins. In a list such as `partition:0,3`, that is after the last comma. */
function findValueStart(before: string, lastToken: Token): number {
  if (lastToken.kind === 'operator') return lastToken.to
  // A comma after a quote may be part of the quoted text, so it doesn't count.
  const earlierValues = /^[^"']*,/.exec(before.slice(lastToken.from))?.[0] ?? ''
  return lastToken.from + earlierValues.length
}

function completeValue(completion: Completion, fieldToken: Token | undefined, from: number): Suggestion[] {
  const { before, knownFields } = completion
  const field = knownFields.get(normalizeField(before.slice(fieldToken?.from, fieldToken?.to)))
  const typedText = before.slice(from)
  const operands = findValues(field, typedText.replace(/^"/, '')).map(formatOperand)
  // For `is:p|`, `poison` is suggested as if it were a value of the field `is`.
  const mayBePoisonTerm = fieldToken !== undefined && poisonTerm.startsWith(before.slice(fieldToken.from).toLowerCase())
  if (mayBePoisonTerm) operands.push(poisonValue)
  return [...new Set(operands)]
    .filter(operand => operand !== typedText)
    .map(operand => replaceTyped(completion, from, operand, { suffix: ' ' }))
}

function completeField(completion: Completion, from: number): Suggestion[] {
  const { before, caret, knownFields, listsAll } = completion
  if (from === caret && !listsAll) return []
  const typedText = before.slice(from)
  const fields = findFields(typedText, knownFields).map(name => ({
    ...replaceTyped(completion, from, name, { suffix: ':' }),
    example: findValues(knownFields.get(name))[0],
  }))
  const mayBePoisonTerm = [poisonTerm, poisonValue].some(term => term.startsWith(typedText.toLowerCase()))
  return mayBePoisonTerm ? [...fields, replaceTyped(completion, from, poisonTerm, { suffix: ' ' })] : fields
}

/** Builds the suggestion that replaces the text between `from` and the caret. A suffix ' ' is added only at the query's end. */
function replaceTyped({ before, after }: Completion, from: number, label: string, { suffix = '' } = {}): Suggestion {
  const omitsSuffix = suffix === ' ' && after !== ''
  const head = before.slice(0, from) + label + (omitsSuffix ? '' : suffix)
  return { label, text: head + after, caret: head.length }
}

/** Lists the fields that match the typed text. Fields with values, such as `customer.city`, come before objects such as `customer`. */
function findFields(typedText: string, knownFields: KnownFields): string[] {
  // A query may say `headers.id` or `header.id`, but the known fields have only the second form.
  const searchText = typedText.toLowerCase().replace(/^headers\./, 'header.')
  const matchingFields = [...knownFields].filter(([name, { field }]) => matchesField(searchText, name.toLowerCase(), field))
  const hasValues = ({ counts }: KnownField) => counts.size > 0
  return matchingFields
    .toSorted(([, a], [, b]) => Number(hasValues(b)) - Number(hasValues(a)))
    .slice(0, suggestionsMax)
    .map(([name]) => name)
}

/** Matches the start of any step of a path, so that `city` finds `customer.city`. The prefix `value.` is optional. */
function matchesField(searchText: string, name: string, field: RecordField): boolean {
  // Puts a dot before every step, including quoted ones such as `["first name"]`, and the first of `[schema.id]`.
  const dottedPath = `.${name.replaceAll(/\["|^\[/g, '.')}`
  if (dottedPath.includes(`.${searchText}`) || name.startsWith(searchText)) return true
  // The names of the fields in a record's value are stored without `value.`.
  return field.root === 'value' && searchText.startsWith('value.') && `value.${name}`.startsWith(searchText)
}

/** Lists the field's values that start with the prefix, the most frequent first. */
function findValues(field: KnownField | undefined, prefix = ''): string[] {
  const lowerPrefix = prefix.toLowerCase()
  const hasNamespaces = field !== undefined && isSchemaTypeField(field.field)
  const matches = (value: string) => value.startsWith(lowerPrefix) || (hasNamespaces && value.includes(`.${lowerPrefix}`))
  return [...(field?.counts ?? [])]
    .filter(([value]) => matches(value.toLowerCase()))
    .toSorted(([, countA], [, countB]) => countB - countA)
    .slice(0, suggestionsMax)
    .map(([value]) => value)
}

function findScriptNames(typedText: string, knownFields: KnownFields): string[] {
  const names = [...knownFields.values()].flatMap(({ field }) => formatScriptName(field) ?? [])
  return names.filter(name => name.startsWith(typedText) && name !== typedText).slice(0, suggestionsMax)
}

/** Returns the JavaScript that reads a field, such as `value.lines[0].sku` for `lines[*].sku`. Undefined if scripts cannot read it. */
function formatScriptName(field: RecordField): string | undefined {
  if (field.root === 'header') return formatPath(['headers', field.name])
  const isInKeyOrValue = 'steps' in field
  if (isInKeyOrValue) return formatPath([field.root, ...field.steps.map(step => (step === everyElement ? 0 : step))])
  return ['partition', 'offset', 'timestamp'].find(name => name === field.root)
}
