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

const words = texts.scan

interface SearchFieldProps {
  readonly messages: Messages
  /** Moves the focus to the rows. */
  readonly onArrowDown: () => void
}

/**
 * The search box of the Messages view. Typing filters the loaded rows, and Enter searches the topic from the chosen start. The
 * `draft` is the query in the box, and `submitted` is the query of the current search.
 */
export function SearchField({ messages, onArrowDown }: SearchFieldProps) {
  const { context, searching, loadedRows, opensWithUnsubmittedQuery } = messages
  const { search, setSearch, submit } = searching
  const { draft } = search
  const input = useRef<HTMLTextAreaElement>(null)
  useScreenKeys([{ key: '/', label: words.name, run: () => input.current?.select() }])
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
    recentSearches.length === 0 ? [] : [{ kind: 'group', label: words.recent, entries: recentSearches } as const]
  return (
    <QueryBox
      label={words.name}
      placeholder={words.placeholder}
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
        <IconButton label={words.options}>
          <ChevronDown aria-hidden />
        </IconButton>
      </Menu>
    </QueryBox>
  )
}

function useMatchLimitEntry(): MenuEntry {
  const [options, setOptions] = useSearchOptions()
  const entries = hitsChoices.map(hitsMax => ({
    kind: 'check' as const,
    label: words.hits(hitsMax),
    checked: options.hitsMax === hitsMax,
    run: () => setOptions({ ...options, hitsMax }),
  }))
  return { kind: 'group', label: words.stopAfter, entries }
}

function SearchOrStopButton({ scan, search: { draft, submitted }, submit }: Searching) {
  if (scan?.isRunning === true)
    return (
      <Button key="stop" className={styles.action} onClick={() => cancelScan(scan.key)}>
        {words.stop}
      </Button>
    )
  const isAlreadySubmitted = submitted !== null && isSameDraft(draft, submitted)
  if (isAlreadySubmitted || !canSearch(draft)) return null
  return (
    <Button key="start" className={styles.action} title={words.startHint} onClick={() => submit(draft)}>
      {words.start} <CornerDownLeft aria-hidden />
    </Button>
  )
}

/** Shows how many records match the query in the box: among the loaded rows, among a search's matches, or in the topic. */
function MatchCount(messages: Messages) {
  const { scan, rows, loadedRows, unsubmittedText } = messages
  // Show no count while only a part of the typed query is applied, since it would seem to be the count for all of it.
  if (!isWholeQueryApplied(messages)) return null
  if (unsubmittedText === '') return scan !== null && renderScanCount(scan.state)
  if (scan === null) return <CountLabel count={rows.length} unit={words.ofLoaded(loadedRows.length)} detail="" />
  return (
    <CountLabel
      count={countMatches({ rows })}
      unit={words.ofHits(countMatches(scan.state))}
      detail={words.hitsFor(filterText(scan.request.filter))}
    />
  )
}

function isWholeQueryApplied({ searching: { search }, scan, unsubmittedText, matching }: Messages): boolean {
  if (matching.state === 'outdated' || matching.state === 'unfiltered') return false
  const showsScanResult = scan !== null && unsubmittedText === ''
  const appliedText = showsScanResult ? (search.submitted?.text ?? '') : unsubmittedText
  return appliedText === search.draft.text.trim()
}

function renderScanCount(state: ScanState) {
  // Before the first report, and after an error that came before it, nothing is known.
  if (state.remaining === null && state.rows.length === 0) return null
  const isScanComplete = computeProgress(state) === 1
  const detail = words.among(totals(state).scanned, isScanComplete)
  return <CountLabel count={countMatches(state)} unit={words.found(countMatches(state), state.lostRows)} detail={detail} />
}

const CountLabel = ({ count, unit, detail }: { readonly count: number; readonly unit: string; readonly detail: string }) => (
  <span className={styles.count} title={`${formatCount(count)} ${unit} ${detail}`.trim()}>
    <span role="status">
      <b>{formatCount(count)}</b> {unit}
    </span>
    <span className={styles.among}> {detail}</span>
  </span>
)
