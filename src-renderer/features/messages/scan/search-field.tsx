import { useEffect, useRef } from 'react'
import { ChevronDown, CornerDownLeft } from 'lucide-react'
import { QueryBox } from '../../../common/query-box/query-box.tsx'
import { Button, IconButton } from '../../../widgets/controls/button.tsx'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { useScreenKeys } from '../../../widgets/input/keys.ts'
import { Menu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import type { Messages } from '../use-messages.ts'
import { isSameDraft } from '../../../common/query-box/query-draft.ts'
import { filterText } from './filter-draft.ts'
import { cancelScan, scanKey } from './scan-runs.ts'
import { countMatches, computeProgress, type ScanState, totals } from './scan-state.ts'
import { listRecentSearches, shortenLabel } from './search-history.ts'
import { useSearchHistory } from './search-storage.ts'
import { canSearch, withTyped } from './search.ts'
import { hitsChoices, useSearchOptions, type Searching } from './use-search.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'

const labels = texts.scan

interface SearchFieldProps {
  /** The state of the Messages view. */
  readonly messages: Messages
  /** Moves the focus to the rows. */
  readonly onArrowDown: () => void
}

/**
 * The search box of the Messages view. Typing filters the loaded rows, and Enter starts a scan, which searches the whole topic from the
 * chosen start. The `draft` is the query in the box, and `submitted` is the query of the current scan.
 */
export function SearchField({ messages, onArrowDown }: SearchFieldProps) {
  const { context, searching, loadedRows, opensWithUnsubmittedQuery } = messages
  const { search, setSearch, submit } = searching
  const { draft } = search
  const input = useRef<HTMLTextAreaElement>(null)
  useScreenKeys([{ key: '/', label: labels.name, run: () => input.current?.select() }])
  useEffect(() => {
    if (opensWithUnsubmittedQuery) input.current?.focus()
  }, [opensWithUnsubmittedQuery])
  const matchLimitEntry = useMatchLimitEntry()
  const [history] = useSearchHistory()
  const recentSearches = listRecentSearches(history, scanKey(context.connection, context.topic)).map(recentSearch => ({
    label: shortenLabel(recentSearch.text),
    run: () => submit(recentSearch),
  }))
  const recentEntries =
    recentSearches.length === 0 ? [] : [{ kind: 'group', label: labels.recent, entries: recentSearches } as const]
  return (
    <QueryBox
      label={labels.name}
      placeholder={labels.placeholder}
      value={draft}
      onChange={next => setSearch(withTyped(search, next))}
      onSubmit={() => submit(draft)}
      onClear={() => setSearch(withTyped(search, { ...draft, text: '' }))}
      onArrowDown={onArrowDown}
      rows={loadedRows}
      source={context}
      inputRef={input}
    >
      <MatchCount {...messages} />
      <SearchOrStopButton {...searching} />
      <Menu entries={[matchLimitEntry, ...recentEntries]} align="end">
        <IconButton label={labels.options}>
          <ChevronDown aria-hidden />
        </IconButton>
      </Menu>
    </QueryBox>
  )
}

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

function SearchOrStopButton({ scan, search: { draft, submitted }, submit }: Searching) {
  if (scan?.isRunning === true)
    return (
      <Button key="stop" className={styles.action} onClick={() => cancelScan(scan.key)}>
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

/** Shows how many records match the query in the box: among the loaded rows, among a search's matches, or in the topic. */
function MatchCount(messages: Messages) {
  const { scan, rows, loadedRows, unsubmittedText } = messages
  // Show no count while only a part of the typed query is applied, since it would seem to be the count for all of it.
  if (!isWholeQueryApplied(messages)) return null
  // `unsubmittedText` is what the user has typed but not submitted yet. It narrows the loaded rows down to `rows`.
  if (unsubmittedText === '') return scan !== null && renderScanCount(scan.state)
  if (scan === null) return <CountLabel count={rows.length} unit={labels.ofLoaded(loadedRows.length)} detail="" />
  return (
    <CountLabel
      count={countMatches({ rows })}
      unit={labels.ofHits(countMatches(scan.state))}
      detail={labels.hitsFor(filterText(scan.request.filter))}
    />
  )
}

function isWholeQueryApplied({ searching: { search }, scan, unsubmittedText, matching }: Messages): boolean {
  // In these states, the rows still belong to the previous query, or could not be filtered at all.
  if (matching.state === 'outdated' || matching.state === 'unfiltered') return false
  const showsScanResult = scan !== null && unsubmittedText === ''
  const appliedText = showsScanResult ? (search.submitted?.text ?? '') : unsubmittedText
  return appliedText === search.draft.text.trim()
}

function renderScanCount(state: ScanState) {
  // `remaining` is null until the scan first reports its progress.
  const hasNoResultYet = state.remaining === null && state.rows.length === 0
  if (hasNoResultYet) return null
  const isScanComplete = computeProgress(state) === 1
  const detail = labels.among(totals(state).scanned, isScanComplete)
  return <CountLabel count={countMatches(state)} unit={labels.found(countMatches(state), state.lostRows)} detail={detail} />
}

const CountLabel = ({ count, unit, detail }: { readonly count: number; readonly unit: string; readonly detail: string }) => (
  <span className={styles.count} title={`${formatCount(count)} ${unit} ${detail}`.trim()}>
    <span role="status">
      <b>{formatCount(count)}</b> {unit}
    </span>
    <span className={styles.among}> {detail}</span>
  </span>
)
