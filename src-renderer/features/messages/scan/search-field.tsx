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
import { countMatches, computeProgress, totals } from './scan-state.ts'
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

/** Typing narrows the loaded rows, and Enter searches the topic from the position. */
export function SearchField({ messages, onArrowDown }: SearchFieldProps) {
  const { context, searching, loaded, opensWaiting } = messages
  const { search, setSearch, submit } = searching
  const { draft } = search
  const input = useRef<HTMLTextAreaElement>(null)
  useScreenKeys([{ key: '/', label: words.name, run: () => input.current?.select() }])
  useEffect(() => {
    if (opensWaiting) input.current?.focus()
  }, [opensWaiting])
  const limits = useHitsEntry()
  const [history] = useSearchHistory()
  const recent = listRecentSearches(history, scanKey(context.connection, context.topic)).map(one => ({
    label: shortenLabel(one.text),
    run: () => submit(one),
  }))
  const recentEntries = recent.length === 0 ? [] : [{ kind: 'group', label: words.recent, entries: recent } as const]
  return (
    <QueryBox
      label={words.name}
      placeholder={words.placeholder}
      value={draft}
      onChange={next => setSearch(withTyped(search, next))}
      onSubmit={() => submit(draft)}
      onClear={() => setSearch(withTyped(search, { ...draft, text: '' }))}
      onArrowDown={onArrowDown}
      rows={loaded}
      source={context}
      inputRef={input}
    >
      <Count {...messages} />
      <Action {...searching} />
      <Menu entries={[limits, ...recentEntries]} align="end">
        <IconButton label={words.options}>
          <ChevronDown aria-hidden />
        </IconButton>
      </Menu>
    </QueryBox>
  )
}

function useHitsEntry(): MenuEntry {
  const [options, setOptions] = useSearchOptions()
  const entries = hitsChoices.map(hitsMax => ({
    kind: 'check' as const,
    label: words.hits(hitsMax),
    checked: options.hitsMax === hitsMax,
    run: () => setOptions({ ...options, hitsMax }),
  }))
  return { kind: 'group', label: words.stopAfter, entries }
}

function Action({ scan, search: { draft, submitted }, submit }: Searching) {
  if (scan?.isRunning === true)
    return (
      <Button key="stop" className={styles.action} onClick={() => cancelScan(scan.key)}>
        {words.stop}
      </Button>
    )
  if ((submitted !== null && isSameDraft(draft, submitted)) || !canSearch(draft)) return null
  return (
    <Button key="start" className={styles.action} title={words.startHint} onClick={() => submit(draft)}>
      {words.start} <CornerDownLeft aria-hidden />
    </Button>
  )
}

/** Shows how many records match the query in the box. */
function Count({ searching: { search, scan }, rows, loaded, filter, matching }: Messages) {
  const { draft, submitted } = search
  const isNarrowed = filter !== ''
  const appliedText = isNarrowed || scan === null ? filter : (submitted?.text ?? '')
  // Show no count while only a part of the typed query is applied, since it would seem to be the count for all of it.
  if (appliedText !== draft.text.trim() || matching.state === 'waiting' || matching.state === 'skipped') return null
  if (scan === null) return isNarrowed && <Figure count={rows.length} unit={words.ofLoaded(loaded.length)} rest="" />
  const { state, request } = scan
  if (isNarrowed)
    return (
      <Figure
        count={countMatches({ rows })}
        unit={words.ofHits(countMatches(state))}
        rest={words.hitsFor(filterText(request.filter))}
      />
    )
  // Before the first report, and after an error that came before it, nothing is known.
  if (state.remaining === null && state.rows.length === 0) return null
  const rest = words.among(totals(state).scanned, computeProgress(state) === 1)
  return <Figure count={countMatches(state)} unit={words.found(countMatches(state), state.lostRows)} rest={rest} />
}

const Figure = ({ count, unit, rest }: { readonly count: number; readonly unit: string; readonly rest: string }) => (
  <span className={styles.count} title={`${formatCount(count)} ${unit} ${rest}`.trim()}>
    <span role="status">
      <b>{formatCount(count)}</b> {unit}
    </span>
    <span className={styles.among}> {rest}</span>
  </span>
)
