import { formatEquals, formatOperand } from '../../../src-main/shared/query/query-text.ts'
import { formatField } from '../../../src-main/shared/fields/record-field.ts'
import { type FieldTreeNode, readNodeText, withAnyElement } from './field-nodes.ts'

/** Leaves room for other terms within the limit of a query. */
const termCharsMax = 2_000
const prefixChars = 200

/**
 * Returns a condition that the node's record meets: a value equals this one, a long text starts like this one, and an object or array
 * exists. Undefined if no query can name the field.
 */
export function formatNodeTerm(node: FieldTreeNode): string | undefined {
  if (node.field === null) return undefined
  const field = withAnyElement(node.field)
  const path = formatField(field)
  const isContainer = /^[{[]/.test(node.json)
  // A whole key, value or header is compared as it was written, which may differ from its formatted JSON.
  const isWholePart = !('steps' in field) || field.steps.length === 0
  const hasNoText = node.children !== null || (isContainer && (isWholePart || node.isCut))
  const text = hasNoText ? '' : isContainer ? node.json.replaceAll(/\s/g, '') : readNodeText(node)
  const exact = node.isCut || text.length > termCharsMax ? [] : [formatEquals(field, text)]
  const terms = hasNoText ? [`${path}:*`] : [...exact, `${path}:${formatOperand(takePrefix(text))}*`]
  return terms.find(term => term.length <= termCharsMax)
}

/** Drops the last character with its accents, because it may be incomplete, and would then be normalized differently. */
const takePrefix = (text: string): string =>
  text.slice(0, [...new Intl.Segmenter().segment(text.slice(0, prefixChars))].at(-1)?.index)
