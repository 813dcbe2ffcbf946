// The timeline of the Transactions page. A *span* is one transaction, from its start to its end. A *lane* is a row of the chart with the
// spans of one transactional id. A *blocker* is an open transaction that holds back the last stable offset of some partitions, and
// thereby blocks read_committed consumers. One blocker at a time is featured at the top.
import { useMemo, useState, type ReactNode } from 'react'
import { Pause, Play } from 'lucide-react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { TransactionList, TransactionRow } from '../../../src-main/contract/views/transactions.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { TimeAxis } from '../../charts/axes.tsx'
import type { TimeRange } from '../../charts/series.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { Grow } from '../../widgets/layout/layout.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { EmptyState, FailureText, Skeleton, useNow } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { noSpans, appendSteps, type CachedSpans, addListedTransactions, type TransactionSpan } from './transaction-spans.ts'
import { HeldLanes } from './held-lanes.tsx'
import { HeldPartitionList, BlockerHead, OtherBlockers } from './blocker-list.tsx'
import type { BlockingTransaction } from './blocking-transactions.ts'
import { buildLanes, type Lane } from './lane-bars.ts'
import { TransactionLane } from './lanes.tsx'
import { SpanPanel } from './span-panel.tsx'
import { texts } from './texts.ts'
import styles from './transactions.module.css'

const words = texts.timeline
type Seconds = keyof typeof words.spans

/** How often the timeline advances. */
const tickMs = 500
/** If the view opens on a transaction that is older than this, it is paused at that time instead of showing the present. */
const pastAfterMs = 60_000
/** A paused view ends this long after the transaction that it shows. */
const marginMs = 30_000

/** Selects a transaction by its key, or as a transactional id's latest one at some time. */
export type TransactionSelection = { readonly key: string } | { readonly transactionalId: string; readonly atMs: number }

interface TransactionsViewProps {
  readonly connection: string
  readonly list: TransactionList
  readonly blockers: readonly BlockingTransaction[]
  /** The selected transaction, or null for none. Until the user has made a choice, it is undefined, and the featured blocker is shown. */
  readonly choice: TransactionSelection | null | undefined
  readonly onChoose: (choice: TransactionSelection | null) => void
  readonly onAbort: (blocker: BlockingTransaction) => void
  /** The table, rendered below the chart. */
  readonly children: ReactNode
}

/** Shows which transactions block which consumers, each transactional id's timeline, and the selected transaction step by step. */
export function TransactionsView({ connection, list, blockers, choice, onChoose, onAbort, children }: TransactionsViewProps) {
  const { asOfMs, transactions } = list
  const [blockerKey, setBlockerKey] = useState<string | null>(null)
  const blocker = blockers.find(it => it.key === blockerKey) ?? blockers[0]
  const period = usePeriod(connection, transactions, choice ?? null, blocker?.row?.startedAtMs ?? null)
  const { range } = period
  const streamed = useTransactionSpans(connection, period.readFromMs)
  const spans = useMemo(() => addListedTransactions(streamed.spans, transactions), [streamed.spans, transactions])
  const isBlocker = (span: TransactionSpan | undefined) =>
    span?.endedAtMs === null && span.transactionalId === blocker?.transactionalId
  // Look it up on every render, because an open transaction keeps changing.
  const selected = choice === undefined ? spans.findLast(isBlocker) : findChosenSpan(spans, choice)
  const { lanes, hidden } = buildLanes(spans, range, selected?.transactionalId ?? blocker?.transactionalId ?? null)
  const renderLane = (lane: Lane) => (
    <TransactionLane
      key={lane.id}
      lane={lane}
      range={range}
      selectedKey={selected?.key ?? null}
      onSelect={key => onChoose({ key })}
    />
  )
  const showBlocker = ({ key, transactionalId }: BlockingTransaction) => {
    setBlockerKey(key)
    onChoose(transactionalId === null ? null : { transactionalId, atMs: asOfMs })
  }
  return (
    <>
      {blocker === undefined ? (
        <NothingBlockedHead spans={spans} range={range} isComplete={list.missing.length === 0} />
      ) : (
        <BlockerHead connection={connection} blocker={blocker} asOfMs={asOfMs} onAbort={onAbort} />
      )}
      <div className={styles.body}>
        <div className={styles.main}>
          <section className={styles.picture} aria-label={words.title}>
            <PeriodTools {...period} />
            <div>
              {lanes.filter(lane => lane.id === blocker?.transactionalId).map(renderLane)}
              {blocker !== undefined && <HeldLanes connection={connection} blocker={blocker} range={range} asOfMs={asOfMs} />}
              {lanes.filter(lane => lane.id !== blocker?.transactionalId).map(renderLane)}
              <LaneAxis range={range} isPaused={period.isPaused} />
            </div>
            <LaneNotes {...streamed} hidden={hidden} range={range} isEmpty={lanes.length === 0 && blocker === undefined} />
            {blocker !== undefined && blocker.held.length > 0 && <HeldPartitionList connection={connection} blocker={blocker} />}
            <OtherBlockers
              connection={connection}
              asOfMs={asOfMs}
              onAbort={onAbort}
              blockers={blockers.filter(it => it !== blocker)}
              onShow={showBlocker}
            />
          </section>
          {children}
        </div>
        {selected !== undefined && (
          <SpanPanel
            key={`${selected.key} ${selected.endedAtMs}`}
            connection={connection}
            span={selected}
            blocker={isBlocker(selected) ? blocker : undefined}
            nowMs={range.toMs}
            onClose={() => onChoose(null)}
          />
        )}
      </div>
    </>
  )
}

function LaneAxis({ range, isPaused }: { readonly range: TimeRange; readonly isPaused: boolean }) {
  return (
    <div className={styles.axis}>
      <TimeAxis range={range} />
      {!isPaused && <b>{words.now}</b>}
    </div>
  )
}

function NothingBlockedHead({
  spans,
  range,
  isComplete,
}: Pick<SpansState, 'spans'> & { readonly range: TimeRange; readonly isComplete: boolean }) {
  const ended = spans.filter(({ endedAtMs }) => endedAtMs !== null && endedAtMs >= range.fromMs && endedAtMs <= range.toMs)
  const committed = ended.filter(({ outcome }) => outcome === 'committed').length
  const { noneBlocked, partlyKnown, endedCounts } = texts.blocking
  return (
    <PageHead
      tone="good"
      isTitle
      main={isComplete ? noneBlocked : partlyKnown}
      rest={endedCounts(committed, ended.length - committed)}
    />
  )
}

/** Manages the visible period. Until the user picks a length, it is the shortest one that reaches back to `sinceMs`. */
function usePeriod(
  connection: string,
  listed: readonly TransactionRow[],
  choice: TransactionSelection | null,
  sinceMs: number | null,
) {
  const isLogDirectory = useConnection(connection)?.kind === 'directory'
  // Null if the view opens on the present.
  const [initialEndMs] = useState(() => findEndForChoice(choice) ?? (isLogDirectory ? findEndAfterLatest(listed) : null))
  const [openedAtMs] = useState(() => initialEndMs ?? Date.now())
  const [pausedAtMs, setPausedAtMs] = useState<number | null>(initialEndMs)
  const [chosenSeconds, setSeconds] = useState<Seconds | null>(null)
  const nowMs = useNow(tickMs)
  const toMs = pausedAtMs ?? nowMs
  const neededMs = toMs - (sinceMs ?? toMs)
  const fittingSeconds = (['120', '600'] as const).find(it => Number(it) * 1_000 > neededMs) ?? '3600'
  const seconds = chosenSeconds ?? fittingSeconds
  const lengthMs = Number(seconds) * 1_000
  return {
    seconds,
    setSeconds,
    range: { fromMs: toMs - lengthMs, toMs },
    readFromMs: openedAtMs - lengthMs,
    isPaused: pausedAtMs !== null,
    togglePause: () => setPausedAtMs(pausedAtMs === null ? nowMs : null),
  }
}

const PeriodTools = ({ seconds, setSeconds, isPaused, togglePause }: ReturnType<typeof usePeriod>) => (
  <div className={styles.tools}>
    <Legend />
    <Grow />
    <Segmented label={words.span} value={seconds} onChange={setSeconds} options={lengthOptions} />
    <IconButton label={isPaused ? words.resume : words.pause} onClick={togglePause}>
      {isPaused ? <Play aria-hidden /> : <Pause aria-hidden />}
    </IconButton>
  </div>
)

/** Explains what the lanes omit, and why. `hidden` is the number of lanes that don't fit. */
function LaneNotes(props: SpansState & { readonly hidden: number; readonly range: TimeRange; readonly isEmpty: boolean }) {
  const { failure, isLoaded, droppedUntilMs, hidden, range, isEmpty } = props
  const timeZone = useTimeZone()
  return (
    <>
      {failure !== undefined && (
        <p className="muted">
          {words.onlyOpen} <FailureText failure={failure} />
        </p>
      )}
      {!isLoaded && failure === undefined && isEmpty && <Skeleton lines={3} />}
      {isLoaded && isEmpty && <EmptyState title={words.none}>{words.noneHint}</EmptyState>}
      {hidden > 0 && <p className="muted">{words.more(hidden)}</p>}
      {droppedUntilMs !== null && droppedUntilMs > range.fromMs && (
        <p className="muted">{words.dropped(formatTime(droppedUntilMs, timeZone, 'time'))}</p>
      )}
    </>
  )
}

/** Returns the end of the period that shows a past transaction, such as a linked one, or null to show the present. */
const findEndForChoice = (choice: TransactionSelection | null): number | null =>
  choice !== null && 'atMs' in choice && Date.now() - choice.atMs > pastAfterMs ? choice.atMs + marginMs : null

/** Returns a time shortly after the latest transaction began, because an opened log directory has no current activity. */
function findEndAfterLatest(listed: readonly TransactionRow[]): number | null {
  const latestMs = listed.reduce((latest, { startedAtMs }) => Math.max(latest, startedAtMs ?? 0), 0)
  return latestMs === 0 ? null : latestMs + marginMs
}

const Legend = () => (
  <ul className={styles.legend} aria-hidden>
    {(['open', 'committed', 'aborted', 'ending'] as const).map(kind => (
      <li key={kind}>
        <span className={styles.sample} data-outcome={kind} />
        {words.legend[kind]}
      </li>
    ))}
  </ul>
)

function findChosenSpan(spans: readonly TransactionSpan[], choice: TransactionSelection | null): TransactionSpan | undefined {
  if (choice === null) return undefined
  if ('key' in choice) return spans.find(span => span.key === choice.key)
  return spans.findLast(span => span.transactionalId === choice.transactionalId && span.startedAtMs <= choice.atMs)
}

const lengthOptions = (Object.keys(words.spans) as Seconds[])
  .sort((a, b) => Number(a) - Number(b))
  .map(value => ({ value, label: words.spans[value] }))

interface SpansState {
  /** Ordered by start time. */
  readonly spans: readonly TransactionSpan[]
  /** Transactions up to this time were dropped to save memory. Null if none was. */
  readonly droppedUntilMs: number | null
  readonly isLoaded: boolean
  readonly failure: Failure | undefined
}

/** Streams the transactions that were open at `fromMs` or later. */
function useTransactionSpans(connection: string, fromMs: number): SpansState {
  const [cached, setCached] = useState<CachedSpans | undefined>(undefined)
  const { failure } = useStream(
    'transactions.steps',
    { connection, fromMs },
    steps => setCached((before = noSpans) => (steps.length === 0 ? before : appendSteps(before, steps))),
    () => setCached(undefined),
  )
  const { byKey, droppedUntilMs } = cached ?? noSpans
  const spans = useMemo(() => [...byKey.values()].sort((a, b) => a.startedAtMs - b.startedAtMs), [byKey])
  return { spans, droppedUntilMs, isLoaded: cached !== undefined, failure }
}
