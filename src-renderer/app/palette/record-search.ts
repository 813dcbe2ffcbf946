import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { findInAllTopicsLabel, searchAllTopics, toValueQuery } from '../../common/records/find-in-all-topics.ts'
import { texts } from '../texts.ts'
import type { Action } from './palette-actions.ts'
import type { PaletteSection } from './palette-sections.ts'
import type { SeekActions } from '../../common/seek/use-seek-actions.ts'
import { isNamedBy, looksLikeId } from './word-match.ts'

/** A URL, a URN or Base64, which a query would read as a condition. */
const falseCondition = /^(?!key\b|value\b|headers?\b)[\w+.-]+:(?:\/\/|[^\s:]*:)\S*$|=$/

/** Text with a condition, such as `key:C-1004`, is a query. Anything else is searched for as it is. */
function isQuery(text: string): boolean {
  const { error, script, tokens } = parseQuery(text)
  return error === null && script === null && tokens.some(({ kind }) => kind === 'field') && !falseCondition.test(text)
}

function buildSearchAction(connection: string, text: string): Action {
  const label = findInAllTopicsLabel
  if (isQuery(text)) return { label, hint: 'as a query', run: () => searchAllTopics({ connection }, text) }
  return { label, hint: 'in keys, values and headers', run: () => searchAllTopics({ connection }, toValueQuery(text)) }
}

/** An id can look like a time, as `1799399698031` does, so the search comes first for it. */
function listRecordActions(connection: string, text: string, { records, alternatives, time }: SeekActions): Action[] {
  const search = buildSearchAction(connection, text)
  if (time === undefined) return [...records, search, ...alternatives]
  return /^[\w-]{6,}$/.test(text) && !/^\d{4}-\d\d-\d\d$/.test(text) ? [...records, search, time] : [...records, time, search]
}

/**
 * Adds the records that the text names, the search for it, and below them the manual. They come first, where Enter selects them, unless
 * the text is the name of something else.
 */
export function addRecordSearch(
  matches: readonly PaletteSection[],
  manual: PaletteSection,
  { connection, text, seek }: { readonly connection: string | null; readonly text: string; readonly seek: SeekActions },
): readonly PaletteSection[] {
  if (connection === null || text.trim() === '') return [...matches, manual]
  const records: PaletteSection = ['Records', listRecordActions(connection, text.trim(), seek)]
  if (seek.namesPosition) return [records, manual, ...matches]
  // A page's buttons can quote its records, as the top values of a field do.
  const candidates = looksLikeId(text) ? matches.filter(([heading]) => heading !== texts.palette.onThisPage) : matches
  const isName = candidates.some(([, actions]) => actions.some(action => action.isSearch !== true && isNamedBy(action, text)))
  return isName ? [...matches, records, manual] : [records, manual, ...matches]
}
