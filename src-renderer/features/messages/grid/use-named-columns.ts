import { useMemo, useState } from 'react'
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { listTerms } from '../../../../src-main/shared/query/query-node.ts'
import type { RecordField } from '../../../../src-main/shared/fields/record-field.ts'

const noColumns: readonly string[] = []

/** The ids of the columns that the query names. They stay until the box is emptied, because a term is often incomplete while it is edited. */
export function useNamedColumns(query: string): readonly string[] {
  const [previousIds, setPreviousIds] = useState(noColumns)
  const idsInQuery = useMemo(() => listNamedColumns(query), [query])
  const addedIds = idsInQuery.filter(id => !previousIds.includes(id))
  const extendedIds = addedIds.length === 0 ? previousIds : [...previousIds, ...addedIds]
  const nextIds = query.trim() === '' ? noColumns : extendedIds
  if (nextIds !== previousIds) setPreviousIds(nextIds)
  return nextIds
}

const listNamedColumns = (query: string): string[] =>
  listTerms(parseQuery(query).root).flatMap(({ term }) => (term.kind === 'condition' ? (findColumnId(term.field) ?? []) : []))

function findColumnId(field: RecordField): string | undefined {
  if (field.root === 'headerNames') return 'headers'
  if (field.root !== 'value') return field.root
  const [name] = field.steps
  // The automatic column for a top-level field has an id such as `first total`.
  return typeof name === 'string' ? `first ${name}` : undefined
}
