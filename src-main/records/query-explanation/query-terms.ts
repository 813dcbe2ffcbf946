import type { Condition, QueryNode } from '../../shared/query/query-node.ts'

/** The smallest part of a query for which the share of matching records is shown. */
export type Term =
  /** `isInText` is true if the word is next to another word. */
  | { readonly kind: 'word'; readonly word: string; readonly isInText: boolean }
  | Extract<QueryNode, { kind: 'regex' | 'poison' }>
  | Condition

export interface ListedTerm {
  readonly term: Term
  readonly isNegated: boolean
  /** The operators and parentheses around the term, such as `and not (`. */
  readonly before: string
  readonly after: string
}

/**
 * Lists the terms from left to right, with explicit operators and parentheses between them. For `a -(b OR c)`, these are `a`, then `b`
 * with `and not (` before it, then `c` with `or` before it and `)` after it.
 */
export function flattenQuery(node: QueryNode, isNegated = false): ListedTerm[] {
  switch (node.kind) {
    case 'not': {
      const terms = flattenQuery(node.child, !isNegated)
      return prependOperator('not', terms.length > 1 ? parenthesize(terms) : terms)
    }
    case 'words':
      return node.words.map((word, index) => ({
        term: { kind: 'word', word, isInText: node.words.length > 1 },
        isNegated,
        before: index === 0 ? '' : 'and',
        after: '',
      }))
    case 'and':
    case 'or':
      return node.children.flatMap((child, index) => {
        const terms = flattenQuery(child, isNegated)
        const childOperator = child.kind === 'words' ? 'and' : child.kind
        const needsParentheses = terms.length > 1 && childOperator !== 'not' && childOperator !== node.kind
        const childTerms = needsParentheses ? parenthesize(terms) : terms
        return index === 0 ? childTerms : prependOperator(node.kind, childTerms)
      })
    default:
      return [{ term: node, isNegated, before: '', after: '' }]
  }
}

const prependOperator = (operator: string, terms: readonly ListedTerm[]): ListedTerm[] =>
  terms.map((listed, index) => (index === 0 ? { ...listed, before: `${operator} ${listed.before}`.trim() } : listed))

const parenthesize = (terms: readonly ListedTerm[]): ListedTerm[] =>
  prependOperator('(', terms).map((listed, index) =>
    index === terms.length - 1 ? { ...listed, after: `${listed.after})` } : listed,
  )
