// Up to 0.2.0, the search box was a form with one mode for each kind of search, such as `{ kind: 'text', text: 'paid', place: 'value' }`.
// This file rewrites such forms as queries.
import { tryParsePath } from '../../../src-main/contract/fields/field-path.ts'
import { formatField } from '../../../src-main/contract/fields/record-field.ts'
import { isObject } from '../../../src-main/shared/json/is-object.ts'
import { tryParseJson } from '../../../src-main/shared/json/try-parse-json.ts'
import { addTerm, formatOperand, formatWord, type QueryDraft } from '../../../src-main/shared/query/query-text.ts'
import { splitWords } from '../../../src-main/shared/text/text-search.ts'
import { activeSearch, type Search, searchFor } from '../../features/messages/scan/search.ts'

/** A query cannot start with `)`. So a search without an equivalent stays readable and shows an error, instead of finding other records. */
const markInvalid = (advice: string, text: string): string => `) ${advice}: ${text}`

/** `headers` has the names of the headers, and `header.*` their values. */
const scopeFields = new Map([
  ['key', ['key']],
  ['value', ['value']],
  ['headers', ['headers', 'header.*']],
])

const formatContains = (text: string): string => `*${formatOperand(text)}*`

/** Returns null if the value is an empty form, or no form. */
export function formToQuery(form: unknown): QueryDraft | null {
  if (!isObject(form)) return null
  const read = (name: string): string => (typeof form[name] === 'string' ? form[name] : '')
  const toDraft = (text: string, caseSensitive = form.caseSensitive === true) => (text === '' ? null : { text, caseSensitive })
  const text = read('text')
  const fields = scopeFields.get(form.kind === 'key' ? 'key' : read('place'))
  const inScope = (operand: string): string | undefined => {
    const terms = fields?.map(field => `${field}:${operand}`).join(' OR ')
    return fields?.length === 2 ? `(${terms})` : terms
  }
  switch (form.kind ?? 'text') {
    case 'text':
    case 'key': {
      if (form.kind === 'key' && form.isWhole === true) return toDraft(text && `key:${formatOperand(text)}`)
      const terms = splitWords(text).map(word => inScope(formatContains(word)) ?? formatWord(word))
      return toDraft(terms.join(' '))
    }
    case 'regex': {
      // Escape sequences are matched too, so that a slash that is already escaped stays as it is.
      const literal = `/${text.replaceAll(/\\.|\//gs, match => (match === '/' ? '\\/' : match))}/`
      return toDraft(text && (inScope(literal) ?? literal))
    }
    case 'header': {
      const name = read('headerName').trim()
      const value = read('headerValue')
      if (value === '') return toDraft(name && `headers=${formatOperand(name)}`, false)
      return toDraft(name && `${formatField({ root: 'header', name })}:${formatContains(value)}`, true)
    }
    case 'path':
      return read('path').trim() === '' ? null : comparisonToQuery(read('path').trim(), read('operator'), read('operand'))
    case 'javascript':
      return toDraft(read('expression').trim() && `js: ${read('expression').trim()}`, false)
    default:
      return null
  }
}

const operators = ['=', '!=', '<', '<=', '>', '>=', 'contains', 'exists']
/** Matches a path, an operator and a value, as in `total > 700`, `status == "paid"` or `name contains Ann`. */
const comparison = /^([^<>=!]+?)\s*(<=|>=|!=|={1,3}|<|>|\scontains\s)\s*(.+)$/

/** The path, operator and operand had a field each, but users could also type the whole comparison into the path field. */
function comparisonToQuery(pathField: string, operatorField: string, operandField: string): QueryDraft {
  const [, path = pathField, sign = operatorField, value] = (operandField === '' && comparison.exec(pathField)) || []
  const operator = operators.find(it => it === sign.trim()) ?? '='
  const operand = value?.replace(/^(["'])(.*)\1$/, '$2') ?? operandField
  const steps = tryParsePath(path.trim())
  if (typeof steps === 'number' || steps.length === 0)
    return { text: markInvalid('correct the path', `${path} ${operator} ${operand}`.trim()), caseSensitive: false }
  // These paths are relative to the record's value. In `value.id`, `value` may mean the value itself or a field in it, so both are tried.
  const paths = steps[0] === 'value' && steps.length > 1 ? [steps.slice(1), steps] : [steps]
  const acceptsAnyValue = operator === 'exists' || (operator === 'contains' && operand === '')
  const terms = paths.flatMap(pathSteps => {
    const field = formatField({ root: 'value', steps: pathSteps })
    // In a query, `field:*` does not match null, so that needs a term of its own.
    if (acceptsAnyValue) return [`${field}:*`, `${field}=null`]
    return operator === 'contains' ? `${field}:${formatContains(operand)}` : `${field}${operator}${formatOperand(operand)}`
  })
  return { text: terms.join(' OR '), caseSensitive: operator === 'contains' }
}

/** Reads a form from a URL, where it is plain text or JSON. No release put code or a regular expression there, so those are ignored. */
export function urlFormToQuery(text: string | undefined): QueryDraft | null {
  const form = text?.startsWith('{') === true ? tryParseJson(text) : { text }
  return isObject(form) && (form.kind === 'regex' || form.kind === 'javascript') ? null : formToQuery(form)
}

/** Up to 0.7.0, a submitted form could apply in addition to the search box. This moves it into the box. */
export function mergeForm(urlForm: string | undefined, search: Search): Search {
  const form = urlFormToQuery(urlForm)
  if (form === null) return search
  const { draft } = search
  const submitted = activeSearch(search)
  const nowMs = submitted?.nowMs ?? Date.now()
  if (draft.text.trim() === '') return searchFor(form, nowMs)
  // Adding an empty term only puts parentheses around an OR.
  const prependForm = (text = '') => `${addTerm(form.text, '')} ${addTerm(text, '')}`.trim()
  // Each had a setting of its own, but a query has only one.
  if (form.caseSensitive !== draft.caseSensitive)
    return { draft: { ...draft, text: markInvalid('check Match case', prependForm(draft.text)) }, submitted: null }
  return {
    ...searchFor({ ...draft, text: prependForm(submitted?.text) }, nowMs),
    draft: { ...draft, text: prependForm(draft.text) },
  }
}
