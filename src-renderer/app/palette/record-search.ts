import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { findInAllTopicsLabel, searchAllTopics, toValueQuery } from '../../common/records/find-in-all-topics.ts'
import { texts as commonTexts } from '../../common/texts.ts'
import { positionName } from '../../common/topics/partition-name.ts'
import { openRecordHistory, parsePosition } from '../../navigation/record-history.ts'
import { texts } from '../texts.ts'
import type { Action } from './palette-actions.ts'
import type { PaletteSection } from './palette-sections.ts'
import { isNamedBy, looksLikeId } from './word-match.ts'

/** A URL, a URN or Base64, which a query would read as a condition. */
const falseCondition = /^(?!key\b|value\b|headers?\b)[\w+.-]+:(?:\/\/|[^\s:]*:)\S*$|=$/

/** Text with a condition, such as `key:C-1004`, is a query. Anything else is searched for as it is. */
function isQuery(text: string): boolean {
  const { error, script, tokens } = parseQuery(text)
  return error === null && script === null && tokens.some(({ kind }) => kind === 'field') && !falseCondition.test(text)
}

function buildRecordAction(connection: string, text: string): Action {
  const position = parsePosition(text)
  if (position !== undefined)
    return { label: commonTexts.recordHistory, hint: positionName(position), run: () => openRecordHistory(connection, position) }
  const label = findInAllTopicsLabel
  if (isQuery(text)) return { label, hint: 'as a query', run: () => searchAllTopics({ connection }, text) }
  return { label, hint: 'in keys, values and headers', run: () => searchAllTopics({ connection }, toValueQuery(text)) }
}

/** Adds the search for records, and below it the manual. They come first, where Enter selects the search, if the text names nothing. */
export function addRecordSearch(
  matches: readonly PaletteSection[],
  manual: PaletteSection,
  connection: string | null,
  text: string,
): readonly PaletteSection[] {
  if (connection === null || text.trim() === '') return [...matches, manual]
  const records: PaletteSection = ['Records', [buildRecordAction(connection, text.trim())]]
  // A page's buttons can quote its records, as the top values of a field do.
  const isData = looksLikeId(text) || parsePosition(text) !== undefined
  const candidates = isData ? matches.filter(([heading]) => heading !== texts.palette.onThisPage) : matches
  const isName = candidates.some(([, actions]) => actions.some(action => action.isSearch !== true && isNamedBy(action, text)))
  return isName ? [...matches, records, manual] : [records, manual, ...matches]
}
