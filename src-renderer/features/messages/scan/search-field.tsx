import { memo, type RefObject, useEffect, useRef, useState } from 'react'
import { flushSync } from 'react-dom'
import { ChevronDown, CornerDownLeft } from 'lucide-react'
import { QueryBox } from '../../../common/query-box/query-box.tsx'
import { Button, IconButton } from '../../../widgets/controls/button.tsx'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { useCommands } from '../../../widgets/input/commands.ts'
import { Menu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import type { Messages } from '../use-messages.ts'
import { isSameDraft } from '../../../common/query-box/query-draft.ts'
import { filterText } from './filter-draft.ts'
import { cancelScan } from './scan-runs.ts'
import { countMatches, computePlannedProgress, hasSkippedTopics, type ScanState, totals } from './scan-state.ts'
import { listRecentSearches, shortenLabel, toTopicKey, useSearchHistory } from './search-history.ts'
import { canSearch, mustWaitForEnter } from './search.ts'
import { usePasteOffers } from './use-paste-offers.ts'
import { hitsChoices, useSearchOptions, type Searching } from './use-search.ts'
import { type FollowDraft, useTypedDraft } from './use-typed-draft.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'
import { useIsFocusedTab } from '../../../bridge/active.ts'
import { toListName } from '../reading/read-context.ts'

const labels = texts.scan

interface SearchFieldProps {
  /** The state of the Messages view. */
  readonly messages: Messages
  readonly followDraft: FollowDraft
  /** Moves the focus to the rows. */
  readonly onArrowDown: () => void
}

/**
 * The search box of the Messages view. Typing filters the loaded rows, and Enter starts a scan, which searches the whole topic from the
 * chosen start. The `draft` is the query in the box, and `submitted` is the query of the current scan.
 */
export function SearchField({ messages, followDraft, onArrowDown }: SearchFieldProps) {
  const { context, searching, loadedRows } = messages
  const { search, submit } = searching
  const { draft, type, apply, flush, onBlur } = useTypedDraft(searching, followDraft)
  const latest = useLatestValue({ onArrowDown, submit })
  const moveToRows = () => {
    // The rows must be those of the typed text.
    flushSync(flush)
    latest.current.onArrowDown()
  }
  const clear = () => apply({ ...draft, text: '' })
  const pasted = usePasteOffers(context, { search: () => submit(draft), clear })
  const isSet = 'topics' in context
  const input = useRef<HTMLTextAreaElement>(null)
  useCommands({ find: () => input.current?.select() })
  const isFocusedTab = useIsFocusedTab()
  const [opensWithUnsubmittedQuery] = useState(() => isFocusedTab && search.submitted === null && mustWaitForEnter(draft.text))
  useEffect(() => {
    if (opensWithUnsubmittedQuery) input.current?.focus()
  }, [opensWithUnsubmittedQuery])
  return (
    <QueryBox
      label={isSet ? 'Search these topics' : labels.name}
      placeholder={isSet ? 'Search for an ID, words or field:value' : labels.placeholder}
      value={draft}
      onChange={apply}
      onType={next => {
        pasted.onEdit()
        type(next)
      }}
      onPaste={pasted.onPaste}
      offers={pasted.offers}
      onBlur={onBlur}
      onSubmit={() => submit(draft)}
      onClear={clear}
      onArrowDown={moveToRows}
      rows={loadedRows}
      source={isSet ? undefined : context}
      inputRef={input}
    >
      {isSameDraft(draft, search.draft) && <MatchCount {...messages} />}
      <SearchOrStopButton {...searching} draft={draft} />
      <SearchOptions topicKey={toTopicKey(context.connection, toListName(context))} actions={latest} />
    </QueryBox>
  )
}

interface SearchOptionsProps {
  readonly topicKey: string
  /** A stable ref, so that typing does not render the menu. */
  readonly actions: RefObject<Pick<Searching, 'submit'>>
}

const SearchOptions = memo(function SearchOptions({ topicKey, actions }: SearchOptionsProps) {
  const matchLimitEntry = useMatchLimitEntry()
  const [history] = useSearchHistory()
  const recentSearches = listRecentSearches(history, topicKey).map(recentSearch => ({
    label: shortenLabel(recentSearch.text),
    run: () => actions.current.submit(recentSearch),
  }))
  const recentEntries =
    recentSearches.length === 0 ? [] : [{ kind: 'group', label: labels.recent, entries: recentSearches } as const]
  return (
    <Menu entries={[matchLimitEntry, ...recentEntries]} align="end">
      <IconButton label={labels.options}>
        <ChevronDown aria-hidden />
      </IconButton>
    </Menu>
  )
})

/** Returns the menu group in which the user chooses after how many matches a scan stops. */
function useMatchLimitEntry(): MenuEntry {
  const [options, setOptions] = useSearchOptions()
  const entries = hitsChoices.map(hitsMax => ({
    kind: 'check' as const,
    label: labels.hits(hitsMax),
    checked: options.hitsMax === hitsMax,
    run: () => setOptions({ ...options, hitsMax }),
  }))
  return { kind: 'group', label: labels.stopAfter, entries }
}

function SearchOrStopButton({ scan, search: { submitted }, submit, draft }: Searching & { readonly draft: QueryDraft }) {
  if (scan?.isRunning === true)
    return (
      <Button key="stop" className={styles.action} onClick={() => cancelScan(scan.handle)}>
        {labels.stop}
      </Button>
    )
  const isAlreadySubmitted = submitted !== null && isSameDraft(draft, submitted)
  if (isAlreadySubmitted || !canSearch(draft)) return null
  return (
    <Button key="start" className={styles.action} title={labels.startHint} onClick={() => submit(draft)}>
      {labels.start} <CornerDownLeft aria-hidden />
    </Button>
  )
}

/**
 * Shows how many records match the query in the box. There are three cases:
 * - The query has been submitted: the count is that of its scan.
 * - The user is typing, and there is no scan: the count is that of the loaded rows that match.
 * - The user is adding text after a scan: the count is that of the scan's matches that also match the added text.
 */
function MatchCount(messages: Messages) {
  const { rows: matchingRows, loadedRows, unsubmittedText } = messages
  const { scan } = messages.searching
  if (!isWholeQueryApplied(messages)) return null
  // Live and muting make the list differ from the scan's own matches.
  const differsFromScan = messages.liveStart !== null || messages.reading.muted.length > 0
  if (unsubmittedText === '' && scan !== null && differsFromScan)
    return <CountLabel count={countMatches({ rows: loadedRows })} unit={labels.found} detail="" />
  if (unsubmittedText === '') return scan !== null && renderScanCount(scan.state)
  if (!scan?.request.filter) return <CountLabel count={matchingRows.length} unit={labels.ofLoaded(loadedRows.length)} detail="" />
  return (
    <CountLabel
      count={countMatches({ rows: matchingRows })}
      unit={labels.ofHits(countMatches({ rows: loadedRows }))}
      detail={labels.hitsFor(filterText(scan.request.filter))}
    />
  )
}

/**
 * An unfinished term is not applied while the user types: of `city:Lagos total>`, only `city:Lagos` is. A count would then be
 * misleading, because it would seem to be for the whole query.
 */
function isWholeQueryApplied({ searching: { search, scan }, unsubmittedText, matching: rowFiltering }: Messages): boolean {
  // `outdated` rows still belong to the previous query. `unfiltered` rows could not be filtered at all.
  if (rowFiltering.state === 'outdated' || rowFiltering.state === 'unfiltered') return false
  const showsScanResult = scan !== null && unsubmittedText === ''
  const appliedText = showsScanResult ? (search.submitted?.text ?? '') : unsubmittedText
  return appliedText === search.draft.text.trim()
}

function renderScanCount(state: ScanState) {
  const hasReportedProgress = state.remaining !== null
  if (!hasReportedProgress && state.rows.length === 0) return null
  const isScanComplete = computePlannedProgress(state) === 1 || hasSkippedTopics(state)
  const detail = labels.among(totals(state).scanned, isScanComplete)
  return <CountLabel count={countMatches(state)} unit={labels.found} detail={detail} />
}

const CountLabel = ({ count, unit, detail }: { readonly count: number; readonly unit: string; readonly detail: string }) => (
  <span className={styles.count} title={`${formatCount(count)} ${unit} ${detail}`.trim()}>
    <span role="status">
      <b>{formatCount(count)}</b> {unit}
    </span>
    <span className={styles.among}> {detail}</span>
  </span>
)
