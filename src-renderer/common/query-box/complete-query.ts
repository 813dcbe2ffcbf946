import { type ParsedQuery, parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { poisonTerm } from '../../../src-main/shared/query/query-node.ts'
import { formatOperand, normalizeField } from '../../../src-main/shared/query/query-text.ts'
import { everyElement, formatPath } from '../../../src-main/shared/fields/field-path.ts'
import type { RecordField } from '../../../src-main/shared/fields/record-field.ts'
import type { KnownField, KnownFields } from './known-fields.ts'

export interface Suggestion {
  readonly label: string
  /** A field's most frequent value. */
  readonly example?: string | undefined
  /** The whole query once the suggestion is accepted, and the position of the caret in it. */
  readonly text: string
  readonly caret: number
}

const suggestionsMax = 50
const poisonLabel = poisonTerm.slice('is:'.length)

type Token = ParsedQuery['tokens'][number]

interface Completion {
  /** The query's text on either side of the caret. */
  readonly before: string
  readonly after: string
  readonly caret: number
  readonly known: KnownFields
  readonly listsAll: boolean
}

/** Suggests what may replace the field or value that ends at the caret. Between terms, it suggests fields only if `listsAll` is set. */
export function completeQuery(text: string, caret: number, known: KnownFields, listsAll = false): Suggestion[] {
  const before = text.slice(0, caret)
  const after = text.slice(caret)
  const isInsideTerm = /^[^\s)]/.test(after)
  if (isInsideTerm) return []
  const completion = { before, after, caret, known, listsAll }
  const { tokens, error } = parseQuery(before)
  const last = tokens.at(-1)
  if (last === undefined) return completeField(completion, caret)
  if (last.kind === 'script') return completeScript(completion, last)
  const isAtToken = last.to === caret
  const isAtValue = isAtToken && (last.kind === 'operator' || last.kind === 'value')
  const isInOpenQuotes = last.kind === 'operator' && before[last.to] === '"' && error?.to === caret
  if (isAtValue || isInOpenQuotes) {
    const fieldToken = tokens.findLast(token => token.kind === 'field')
    return completeValue(completion, fieldToken, findValueStart(before, last))
  }
  const isAtWord = isAtToken && last.kind === 'word'
  return completeField(completion, isAtWord ? last.from : caret)
}

function completeScript(completion: Completion, script: Token): Suggestion[] {
  const { before, caret, known, listsAll } = completion
  const scriptEnd = before.slice(script.from).slice(-200)
  const typedPath = /[\w$.[\]]*$/.exec(scriptEnd)?.[0] ?? ''
  if (typedPath === '' && !listsAll) return []
  return findScriptNames(typedPath, known).map(name => replaceTyped(completion, caret - typedPath.length, name, ''))
}

/** Returns where the value at the caret begins. In a list such as `partition:0,3`, that is after the last comma. */
function findValueStart(before: string, last: Token): number {
  if (last.kind === 'operator') return last.to
  const earlierValues = /^[^"']*,/.exec(before.slice(last.from))?.[0] ?? ''
  return last.from + earlierValues.length
}

function completeValue(completion: Completion, fieldToken: Token | undefined, from: number): Suggestion[] {
  const { before, known } = completion
  const field = known.get(normalizeField(before.slice(fieldToken?.from, fieldToken?.to)))
  const typed = before.slice(from)
  const operands = findValues(typed.replace(/^"/, ''), field).map(formatOperand)
  const mayBePoisonTerm = fieldToken !== undefined && poisonTerm.startsWith(before.slice(fieldToken.from).toLowerCase())
  if (mayBePoisonTerm) operands.push(poisonLabel)
  return [...new Set(operands)].filter(operand => operand !== typed).map(operand => replaceTyped(completion, from, operand, ' '))
}

function completeField(completion: Completion, from: number): Suggestion[] {
  const { before, caret, known, listsAll } = completion
  if (from === caret && !listsAll) return []
  const typed = before.slice(from)
  const fields = findFields(typed, known).map(name => ({
    ...replaceTyped(completion, from, name, ':'),
    example: findValues('', known.get(name))[0],
  }))
  const mayBePoisonTerm = [poisonTerm, poisonLabel].some(term => term.startsWith(typed.toLowerCase()))
  return mayBePoisonTerm ? [...fields, replaceTyped(completion, from, poisonTerm, ' ')] : fields
}

/** Builds the suggestion that replaces the text between `from` and the caret. A space is appended only at the end of the query. */
function replaceTyped({ before, after }: Completion, from: number, label: string, suffix: string): Suggestion {
  const omitsSuffix = suffix === ' ' && after !== ''
  const head = before.slice(0, from) + label + (omitsSuffix ? '' : suffix)
  return { label, text: head + after, caret: head.length }
}

/** Lists the fields that match the typed text. Fields with values come before their parents. */
function findFields(typed: string, known: KnownFields): string[] {
  const wanted = typed.toLowerCase().replace(/^headers\./, 'header.')
  const found = [...known].filter(([name, { field }]) => matchesField(wanted, name.toLowerCase(), field))
  const rank = ({ counts }: KnownField) => (counts.size > 0 ? 0 : 1)
  return found
    .toSorted(([, a], [, b]) => rank(a) - rank(b))
    .slice(0, suggestionsMax)
    .map(([name]) => name)
}

/** Matches the start of any step of a path, so that `city` finds `customer.city`. The prefix `value.` is optional. */
function matchesField(wanted: string, name: string, field: RecordField): boolean {
  const dottedPath = `.${name.replaceAll('["', '.')}`
  if (dottedPath.includes(`.${wanted}`) || name.startsWith(wanted)) return true
  return field.root === 'value' && wanted.startsWith('value.') && `value.${name}`.startsWith(wanted)
}

/** The most frequent values come first. */
function findValues(typed: string, field: KnownField | undefined): string[] {
  return [...(field?.counts ?? [])]
    .filter(([value]) => value.toLowerCase().startsWith(typed.toLowerCase()))
    .toSorted((a, b) => b[1] - a[1])
    .slice(0, suggestionsMax)
    .map(([value]) => value)
}

function findScriptNames(typed: string, known: KnownFields): string[] {
  const names = [...known.values()].flatMap(({ field }) => formatScriptName(field) ?? [])
  return names.filter(name => name.startsWith(typed) && name !== typed).slice(0, suggestionsMax)
}

/** Returns the JavaScript for a field, if an expression can read it. */
function formatScriptName(field: RecordField): string | undefined {
  if (field.root === 'header') return formatPath(['headers', field.name])
  if ('steps' in field) return formatPath([field.root, ...field.steps.map(step => (step === everyElement ? 0 : step))])
  return ['partition', 'offset', 'timestamp'].find(name => name === field.root)
}
