// Turns the syntax tree of a search query into a flat list of terms, which is how the query's explanation shows it.
import type { Condition, QueryNode } from '../../shared/query/query-node.ts'

/**
 * The smallest part of a query for which the percentage of matching records is shown: a word, a regular expression, `is:poison`
 * (records that break their topic's format), or a condition on a field. `hasNeighbourWord` marks a word in a sequence of several.
 */
export type Term =
  | { readonly kind: 'word'; readonly word: string; readonly hasNeighbourWord: boolean }
  | Extract<QueryNode, { kind: 'regex' | 'poison' }>
  | Condition

export interface ListedTerm {
  readonly term: Term
  /** True if the term is inside an odd number of negations. */
  readonly isNegated: boolean
  /** The operators and parentheses before the term, such as `and not (`. */
  readonly before: string
  /** The closing parentheses after the term. */
  readonly after: string
}

/**
 * Lists the terms from left to right, with explicit operators and parentheses between them. For example, `a -(b OR c)` gives:
 *
 *     before      term   after
 *                 a
 *     and not (   b
 *     or          c      )
 */
export function flattenQuery(node: QueryNode, isNegated = false): ListedTerm[] {
  switch (node.kind) {
    case 'not': {
      const terms = flattenQuery(node.child, !isNegated)
      return prependOperator('not', terms.length > 1 ? parenthesize(terms) : terms)
    }
    case 'words':
      return node.words.map((word, index) => ({
        term: { kind: 'word', word, hasNeighbourWord: node.words.length > 1 },
        isNegated,
        before: index === 0 ? '' : 'and',
        after: '',
      }))
    case 'and':
    case 'or':
      return node.children.flatMap((child, index) => {
        const terms = flattenQuery(child, isNegated)
        const childTerms = terms.length > 1 && needsParentheses(child, node.kind) ? parenthesize(terms) : terms
        return index === 0 ? childTerms : prependOperator(node.kind, childTerms)
      })
    default:
      return [{ term: node, isNegated, before: '', after: '' }]
  }
}

/** A group needs parentheses if its operator differs from its parent's. A negation already has its own. */
function needsParentheses(child: QueryNode, parentOperator: 'and' | 'or'): boolean {
  const operator = child.kind === 'words' ? 'and' : child.kind
  return operator !== 'not' && operator !== parentOperator
}

const prependOperator = (operator: string, terms: readonly ListedTerm[]): ListedTerm[] =>
  terms.map((listed, index) => (index === 0 ? { ...listed, before: `${operator} ${listed.before}`.trim() } : listed))

const parenthesize = (terms: readonly ListedTerm[]): ListedTerm[] =>
  prependOperator('(', terms).map((listed, index) =>
    index === terms.length - 1 ? { ...listed, after: `${listed.after})` } : listed,
  )
