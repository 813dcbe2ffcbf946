import type { Condition, QueryNode } from '../../shared/query/query-node.ts'

/** The smallest part of a query for which the share of matching records is shown. */
export type Term =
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

/** Lists the terms from left to right, with explicit operators and parentheses between them. */
export function flattenQuery(node: QueryNode, isNegated = false): ListedTerm[] {
  switch (node.kind) {
    case 'not': {
      const terms = flattenQuery(node.child, !isNegated)
      return enclose(terms.length > 1 ? enclose(terms, '(', ')') : terms, 'not', '')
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
        return enclose(needsParentheses ? enclose(terms, '(', ')') : terms, index === 0 ? '' : node.kind, '')
      })
    default:
      return [{ term: node, isNegated, before: '', after: '' }]
  }
}

const enclose = (terms: readonly ListedTerm[], before: string, after: string): ListedTerm[] =>
  terms.map((listed, index) => ({
    ...listed,
    before: index === 0 ? `${before} ${listed.before}`.trim() : listed.before,
    after: index === terms.length - 1 ? listed.after + after : listed.after,
  }))
