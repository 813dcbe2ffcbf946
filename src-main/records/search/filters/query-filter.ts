// Compiles a search query, such as `status:PAID -city:Berlin timeout`, into a predicate over records. The query is parsed into a tree of
// `and`, `or` and `not` nodes. Its leaves are the "terms": words, regular expressions, and conditions on a field.
import { badInput } from '../../../base/failures.ts'
import type { ParsedOf } from '../../../contract/contract.ts'
import { parseQuery } from '../../../shared/query/parse-query.ts'
import type { QueryNode } from '../../../shared/query/query-node.ts'
import { createQueryFailure } from '../../../shared/query/query-text.ts'
import { type QueryWatch, WatchedQuery } from '../../query-explanation/query-watch.ts'
import { allOf, anyOf, negate, type RecordFilter } from './combine-filters.ts'
import { compileCondition, compileWords, type ConditionSettings } from './condition-filter.ts'
import type { FieldWatch } from '../field-watch.ts'
import { poisonFilter } from './poison-filter.ts'
import { createConditionReader } from '../record-field.ts'
import type { RecordFields } from '../record-fields.ts'
import { regexFilter } from './text-filter.ts'

type QueryFilter = Extract<ParsedOf<'records.scan'>['filter'], { kind: 'query' }>

/** These observe a search in order to explain its result. Every compiled query and condition is registered with them. */
export interface SearchWatches {
  /** Notices the fields that a query names, but that no record has. */
  readonly fieldWatch: FieldWatch
  /** Notices which terms of a query have matches. */
  readonly queryWatch: QueryWatch
}

interface QueryContext extends ConditionSettings {
  readonly fieldWatch: FieldWatch
  readonly watchedQuery: WatchedQuery
}

/** Throws BAD_INPUT for an invalid query. */
export function compileQueryFilter(filter: QueryFilter, fields: RecordFields, watches: SearchWatches): RecordFilter {
  const { caseSensitive = false, timeZone = 'UTC', nowMs = Date.now() } = filter
  const settings = { caseSensitive, timeZone, nowMs }
  const root = parseFilterText(filter.text)
  // If a part of the query looks like another tool's syntax, the explanation checks whether records contain it as plain text.
  const compilePhrase = (phrase: string) => allOf(compileWords([phrase], { ...settings, fields }))
  const watchedQuery = new WatchedQuery(filter.text, root, settings, compilePhrase)
  // Register the query, and collect the records' field names for its explanation.
  watches.queryWatch.queries.push(watchedQuery)
  watches.fieldWatch.collectNames()
  return compileNode(root, { ...settings, decoding: fields.decoding, fields, fieldWatch: watches.fieldWatch, watchedQuery })
}

/** A query may come from a URL, so it must not contain code. What the user types after `js:` arrives as a `javascript` filter instead. */
function parseFilterText(text: string): QueryNode {
  const { root, script, error } = parseQuery(text)
  if (error !== null) throw createQueryFailure(text, error)
  if (script !== null) throw badInput('this query cannot contain js:; pass JavaScript as a filter of its own')
  if (root === null) throw badInput('the query is empty')
  return root
}

/** Compiles a node of the query's syntax tree. `watchedQuery.track` wraps each term, so that the explanation can report on it. */
function compileNode(node: QueryNode, context: QueryContext): RecordFilter {
  const { watchedQuery, fields, fieldWatch } = context
  switch (node.kind) {
    case 'and':
      return allOf(node.children.map(child => compileNode(child, context)))
    case 'or':
      return anyOf(node.children.map(child => compileNode(child, context)))
    case 'not':
      return negate(compileNode(node.child, context))
    case 'words':
      return allOf(compileWords(node.words, context).map(word => watchedQuery.track(word)))
    case 'regex':
      return watchedQuery.track(regexFilter(node.pattern, { in: 'any', caseSensitive: context.caseSensitive }, fields))
    case 'poison':
      // `is:poison` finds the records that don't have the topic's usual format.
      // The user may also mean it as an ordinary condition on a field named `is`, so the filter accepts both meanings.
      // That field is not added to `fieldWatch`, because a hint that no record has it would be misleading.
      return watchedQuery.track(poisonFilter(context.decoding, compileCondition(node.condition, context).filter))
    case 'condition': {
      // `urn:order:7` looks like a condition on the field `urn`, but may be meant as text. `filter` accepts both meanings.
      const { filter, literalFilter: plainTextFilter } = compileCondition(node, context)
      // If no record has either the field or the text, the watch reports the field as missing.
      fieldWatch.add(node.field, plainTextFilter)
      // An ambiguity is an operand with two readings, such as `1,500` as a list or as one number.
      if (node.ambiguity !== undefined) fieldWatch.addAmbiguity(node.field, node.ambiguity)
      return watchedQuery.track(filter, createConditionReader(node.field, fields))
    }
  }
}
