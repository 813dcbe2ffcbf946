import type { Condition } from '../../shared/query/query-node.ts'
import { formatField } from '../../shared/fields/record-field.ts'
import { flattenQuery } from './query-terms.ts'
import type { WatchedQuery } from './query-watch.ts'
import { SampledValues } from './sampled-values.ts'
import type { TermDiagnosis } from './term-diagnosis.ts'

const alternatives = 'Terms next to each other must all match.'

/** For an empty result: finds neighbouring terms that were probably meant as alternatives, as in Lucene. */
export function diagnoseCombination(query: WatchedQuery): TermDiagnosis | undefined {
  const terms = flattenQuery(query.root)
  for (const [index, { term, isNegated }] of terms.entries()) {
    if (term.kind !== 'condition' || isNegated) continue
    const next = terms[index + 1]?.term
    const diagnosis = next?.kind === 'condition' ? joinConditions(query, term, next) : joinValues(query, term, index)
    if (diagnosis !== undefined) return diagnosis
  }
  return joinWords(query)
}

/** For `status:NEW status:PAID` and `status:(NEW, PAID)`. */
function joinConditions({ text: query }: WatchedQuery, first: Condition, second: Condition): TermDiagnosis | undefined {
  const namesValues = ({ test }: Condition) =>
    test.kind === 'match' || test.kind === 'any' || (test.kind === 'compare' && test.operator === '=')
  const between = query.slice(first.source.to, second.source.from)
  if (formatField(first.field) !== formatField(second.field) || ![first, second].every(namesValues)) return undefined
  if (!/^\s*(?:AND\s*)?$/i.test(between)) return undefined
  const isInGroup = first.source.from === first.source.operandFrom
  const summary = `No record has both values in ${formatField(first.field)}. ${alternatives}`
  const { from } = first.source
  if (isInGroup) {
    const to = query.indexOf(')', second.source.to)
    const operands = query.slice(from, to).match(/"(?:\\.|[^"\\])*"|'[^']*'|[^\s,]+/g) ?? []
    const text = operands.filter(operand => !/^(?:AND|OR)$/i.test(operand)).join(' OR ')
    return { summary, correction: { from, to, text, label: `${first.source.subject}(${text})` }, isSuspicious: true }
  }
  const text = `(${[first, second].map(({ source }) => query.slice(source.from, source.to)).join(' OR ')})`
  return { summary, correction: { from, to: second.source.to, text, label: text }, isSuspicious: true }
}

/** For `status:400 401 404`. */
function joinValues(query: WatchedQuery, condition: Condition, index: number): TermDiagnosis | undefined {
  const { source, field, test } = condition
  const values = new SampledValues(query.terms[index]?.values ?? new Map(), field, query.settings)
  const words = /^(?:,?(?: or)? [\p{L}\p{N}_.-]+(?=$|[\s,)]))+/u.exec(query.text.slice(source.to))?.[0] ?? ''
  const items = words.split(/[\s,]+/).filter(word => word !== '' && word !== 'or')
  const isValue = (item: string) => values.someMatch({ kind: 'match', pieces: [item] })
  if (
    !source.subject.trim().endsWith(':') ||
    test.kind === 'all' ||
    !isValue(items[0] ?? ',') ||
    items.some(it => /^[A-Z]{2,3}$/.test(it) && !isValue(it))
  )
    return undefined
  const text = `(${[query.text.slice(source.operandFrom, source.to).replace(/,$/, ''), ...items].join(' OR ')})`
  const correction = { from: source.operandFrom, to: source.to + words.length, text, label: source.subject + text }
  return { summary: `“${items[0]}” was searched in the whole record. ${alternatives}`, correction, isSuspicious: true }
}

function joinWords({ root, text: query, terms }: WatchedQuery): TermDiagnosis | undefined {
  if (root.kind !== 'words' || terms.length < 2 || /\bAND\b|[()\\]/.test(query) || !terms.every(it => it.hasMatched))
    return undefined
  const text = root.words.map(word => (/\s/.test(word) ? `"${word}"` : word)).join(' OR ')
  return {
    summary: `No record has all these words. ${alternatives}`,
    correction: { from: 0, to: query.length, text, label: text },
    isSuspicious: true,
  }
}
