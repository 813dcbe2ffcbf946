import { type FocusEvent, useRef } from 'react'
import { Check, CircleAlert, CornerDownLeft, Search as SearchIcon, X } from 'lucide-react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../../widgets/button.tsx'
import { classes } from '../../../widgets/classes.ts'
import { formatCount } from '../../../../src-main/contract/text/numbers.ts'
import { useScreenKeys } from '../../../widgets/keys.ts'
import type { MenuEntry } from '../../../widgets/menu.tsx'
import type { ReadContext } from '../reading/read-context.ts'
import { draftProblem, emptyDraft, draftToFilter, filterText, type FilterDraft } from './filter-draft.ts'
import { FilterFields, KindChoice } from './filter-fields.tsx'
import { useSavedMenu } from './saved-menu.tsx'
import { cancelScan, scanKey } from './scan-runs.ts'
import { countMatches, progressOf, totals } from './scan-state.ts'
import { canSearch, isText, narrowingText, type Search, searchFor, withOptions, withTyped } from './search.ts'
import { hitsChoices, useSearchOptions, type Searching } from './use-search.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'

const words = texts.scan

export interface SearchFieldProps {
  readonly context: ReadContext
  readonly searching: Searching
  /** While the user types, a filter that cannot be applied to the loaded rows is tested against this record. */
  readonly selected: RecordRow | null
  /** The rows before and after narrowing. */
  readonly loaded: readonly RecordRow[]
  readonly rows: readonly RecordRow[]
}

/** Typing narrows the loaded rows, and Enter searches the topic from the position. */
export function SearchField(props: SearchFieldProps) {
  const { context, searching, selected, loaded } = props
  const { search, setSearch, submit, scan } = searching
  const { draft } = search
  const inputs = useRef<HTMLDivElement>(null)
  const input = () => inputs.current?.querySelector<HTMLInputElement>('input, textarea')
  // Return the focus to the input after a choice in the menu, which would otherwise leave it on the menu's button.
  const isChosen = useRef(false)
  const choose = (next: Search) => {
    isChosen.current = true
    setSearch(next)
  }
  const onFocus = ({ target, currentTarget }: FocusEvent) => {
    if (!isChosen.current || !currentTarget.contains(target)) return
    isChosen.current = false
    input()?.focus()
  }
  const clear = () => setSearch(searchFor({ ...emptyDraft, kind: draft.kind }))
  useScreenKeys([{ key: '/', label: words.name, run: () => input()?.select() }])
  const problem = draftProblem(draft)
  const saved = useSavedMenu(scanKey(context.connection, context.topic), draft, submit)
  const more = [...useHitsEntries({ ...searching, setSearch: choose }), ...saved.entries]
  return (
    <>
      <form
        role="search"
        aria-label={words.name}
        className={classes(styles.box, styles.field, problem !== undefined && styles.broken)}
        onFocus={onFocus}
        onSubmit={event => {
          event.preventDefault()
          submit(draft)
        }}
      >
        <SearchIcon aria-hidden className={styles.glass} />
        <div className={styles.inputs} ref={inputs}>
          <FilterFields
            draft={draft}
            onChange={next => setSearch(withTyped(search, next))}
            onSubmit={() => submit(draft)}
            onEscape={clear}
            sample={selected ?? loaded[0] ?? null}
          />
        </div>
        {problem !== undefined && <Problem text={problem} />}
        {scan === null && !isText(draft) && canSearch(draft) && selected !== null && (
          <TestMark context={context} draft={draft} row={selected} />
        )}
        <Count {...props} />
        <Action {...searching} />
        <KindChoice draft={draft} onChange={next => choose(withOptions(search, next))} more={more} />
        {(searching.submittedFilter !== null || draftToFilter(draft) !== null) && (
          <IconButton label={words.clear} className={classes(styles.inside, styles.clear)} onClick={clear}>
            <X aria-hidden />
          </IconButton>
        )}
        {/* Without it, Enter does nothing in a form with two fields. */}
        <button type="submit" hidden />
      </form>
      {saved.dialog}
    </>
  )
}

function useHitsEntries({ search, setSearch, scan }: Searching): MenuEntry[] {
  const [options, setOptions] = useSearchOptions()
  const limits = hitsChoices.map(hitsMax => ({
    kind: 'check' as const,
    label: words.hits(hitsMax),
    checked: options.hitsMax === hitsMax,
    run: () => setOptions({ ...options, hitsMax }),
  }))
  return [
    { kind: 'group', label: words.stopAfter, entries: limits },
    {
      label: words.narrowHits,
      disabledReason: scan === null ? words.noHitsYet : undefined,
      run: () => setSearch({ ...search, draft: emptyDraft, isWithinHits: true }),
    },
  ]
}

function Action({ scan, search: { draft }, submittedFilter }: Searching) {
  if (scan?.isRunning === true)
    return (
      <Button key="stop" className={styles.action} onClick={() => cancelScan(scan.key)}>
        {words.stop}
      </Button>
    )
  if (submittedFilter !== null || !canSearch(draft)) return null
  return (
    <Button key="start" className={styles.action} title={words.startHint} submits>
      {words.start} <CornerDownLeft aria-hidden />
    </Button>
  )
}

function Count({ searching: { search, scan }, rows, loaded }: SearchFieldProps) {
  const isNarrowed = narrowingText(search).trim() !== ''
  if (scan === null) return isNarrowed && <Figure count={rows.length} unit={words.ofLoaded(loaded.length)} rest="" />
  const { state, request } = scan
  if (isNarrowed || search.isWithinHits)
    return (
      <Figure
        count={countMatches({ rows })}
        unit={words.ofHits(countMatches(state))}
        rest={words.hitsFor(filterText(request.filter))}
      />
    )
  // Before the first report, and after an error that came before it, nothing is known.
  if (state.remaining === null && state.rows.length === 0) return null
  const rest = words.among(totals(state).scanned, progressOf(state) === 1)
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

const Problem = ({ text }: { readonly text: string }) => (
  <span className={classes(styles.test, 'bad')} role="alert" title={text}>
    <CircleAlert aria-hidden />
    <span className="cut">{text}</span>
  </span>
)

/** Shows whether the filter matches the selected row, once the user stops typing. */
function TestMark({
  context,
  draft,
  row,
}: {
  readonly context: ReadContext
  readonly draft: FilterDraft
  readonly row: RecordRow
}) {
  const { connection, topic, keyDecoder, valueDecoder } = context
  const filter = draftToFilter(draft, useTimeZone())
  const record = { connection, topic, keyDecoder, valueDecoder, partition: row.partition, offset: row.offset }
  const input = useDebounced(filter === null ? null : { ...record, filter }, 250)
  const { data: isMatch, failure } = useCall('records.testFilter', input)
  if (input !== null && failure !== undefined) return <Problem text={failure.message} />
  if (input === null || isMatch === undefined) return null
  const text = isMatch ? words.matches : words.matchesNot
  return (
    <span className={styles.test} role="status" title={text}>
      <span className={classes(styles.among, 'faint')}>{text}</span>
      {isMatch ? <Check aria-label={text} className="good" /> : <X aria-label={text} />}
    </span>
  )
}
