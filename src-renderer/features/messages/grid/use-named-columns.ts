import { useMemo, useState } from 'react'
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { listTerms } from '../../../../src-main/shared/query/query-node.ts'
import type { RecordField } from '../../../../src-main/shared/fields/record-field.ts'

const noColumns: readonly string[] = []

/** The ids of the columns that the query names. They stay until the box is emptied, because a term is often incomplete while it is edited. */
export function useNamedColumns(query: string): readonly string[] {
  const [named, setNamed] = useState(noColumns)
  const current = useMemo(() => listNamedColumns(query), [query])
  const added = current.filter(id => !named.includes(id))
  const extended = added.length === 0 ? named : [...named, ...added]
  const next = query.trim() === '' ? noColumns : extended
  if (next !== named) setNamed(next)
  return next
}

const listNamedColumns = (query: string): string[] =>
  listTerms(parseQuery(query).root).flatMap(({ term }) => (term.kind === 'condition' ? (findColumnId(term.field) ?? []) : []))

function findColumnId(field: RecordField): string | undefined {
  if (field.root === 'headerNames') return 'headers'
  if (field.root !== 'value') return field.root
  const [name] = field.steps
  return typeof name === 'string' ? `first ${name}` : undefined
}
