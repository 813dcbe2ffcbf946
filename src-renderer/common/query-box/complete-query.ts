import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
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

/** Suggests what may replace the field or value that ends at the caret. Between terms, only if `listsAll`. */
export function completeQuery(text: string, caret: number, known: KnownFields, listsAll = false): Suggestion[] {
  const before = text.slice(0, caret)
  const after = text.slice(caret)
  if (/^[^\s)]/.test(after)) return []
  const replace = (from: number, label: string, suffix: string): Suggestion => {
    const head = before.slice(0, from) + label + (suffix === ' ' && after !== '' ? '' : suffix)
    return { label, text: head + after, caret: head.length }
  }
  const { tokens, error } = parseQuery(before)
  const last = tokens.at(-1)
  const isAtToken = last?.to === caret
  if (last?.kind === 'script') {
    const typed = /[\w$.[\]]*$/.exec(before.slice(last.from).slice(-200))?.[0] ?? ''
    return typed === '' && !listsAll ? [] : findScriptNames(typed, known).map(it => replace(caret - typed.length, it, ''))
  }
  const isInQuotes = last?.kind === 'operator' && before[last.to] === '"' && error?.to === caret
  if (last !== undefined && (isInQuotes || (isAtToken && (last.kind === 'operator' || last.kind === 'value')))) {
    const subject = tokens.findLast(token => token.kind === 'field')
    const field = known.get(normalizeField(before.slice(subject?.from, subject?.to)))
    const from = last.kind === 'operator' ? last.to : last.from + (/^[^"']*,/.exec(before.slice(last.from))?.[0].length ?? 0)
    const typed = before.slice(from)
    const operands = findValues(typed.replace(/^"/, ''), field).map(formatOperand)
    if (subject !== undefined && poisonTerm.startsWith(before.slice(subject.from).toLowerCase())) operands.push(poisonLabel)
    return [...new Set(operands)].filter(operand => operand !== typed).map(operand => replace(from, operand, ' '))
  }
  const from = isAtToken && last.kind === 'word' ? last.from : caret
  if (from === caret && !listsAll) return []
  const typed = before.slice(from)
  const fields = findFields(typed, known).map(name => ({
    ...replace(from, name, ':'),
    example: findValues('', known.get(name))[0],
  }))
  const isPoison = [poisonTerm, poisonLabel].some(it => it.startsWith(typed.toLowerCase()))
  return isPoison ? [...fields, replace(from, poisonTerm, ' ')] : fields
}

/** Matches the start of any step of a path, so that `city` finds `customer.city`. Fields with values come before their parents. */
function findFields(typed: string, known: KnownFields): string[] {
  const wanted = typed.toLowerCase().replace(/^headers\./, 'header.')
  const matches = (name: string, { field }: KnownField) =>
    `.${name.replaceAll('["', '.')}`.includes(`.${wanted}`) ||
    name.startsWith(wanted) ||
    (field.root === 'value' && `value.${name}`.startsWith(wanted) && wanted.startsWith('value.'))
  const found = [...known].filter(([name, field]) => matches(name.toLowerCase(), field))
  const rank = ([, { counts }]: [string, KnownField]) => (counts.size > 0 ? 0 : 1)
  return found
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, suggestionsMax)
    .map(([name]) => name)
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
