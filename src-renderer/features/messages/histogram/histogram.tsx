import { memo, useEffect, useMemo, useState, type ReactNode } from 'react'
import { TriangleAlert } from 'lucide-react'
import { useCall } from '../../../bridge/use-call.ts'
import { useTopicSummary } from '../../../bridge/use-topics.ts'
import { recordsText } from '../../../common/topics/topic-amounts.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { ListWidth, ReportTimesInView, type TimesInView } from '../grid/list-frame.ts'
import { type ListContext, toListName } from '../reading/read-context.ts'
import type { ScanState } from '../scan/scan-state.ts'
import { HistogramBars, type HistogramBarsProps } from './bars.tsx'
import { buildBuckets, stepText } from './histogram-scale.ts'
import { texts as words } from './texts.ts'
import styles from './histogram.module.css'

const bucketsMax = 90
/** A refresh takes a few hundred requests, so it is infrequent. */
const refreshMs = 30_000
/** For a topic set, it can take thousands. */
const setRefreshMs = 300_000
/** The refresh interval while the list has records that the histogram has not counted yet. */
const catchUpMs = 5_000

/** `readRange` is the time range to which the user has limited the list. `onChoose` is called when the user selects bars as a new one. */
export interface WithHistogramProps extends Pick<HistogramBarsProps, 'readRange' | 'onChoose'> {
  readonly context: ListContext
  /** The search whose matches the list shows. */
  readonly search: ScanState | undefined
  readonly isActiveTab: boolean
  /** A cleared list has only rows in the order of their arrival, and so no histogram. */
  readonly isCleared: boolean
  /** A side panel hides the histogram, to leave room for the list. The counts are kept, because they are expensive to load. */
  readonly hasSidePanel: boolean
  /** The histogram waits until the first page of rows is loaded, so that its requests do not delay that page. */
  readonly isLoadingRows: boolean
  readonly children: ReactNode
}

/** The list of messages, and beside it the number of records over time. */
export function WithHistogram({ children, ...props }: WithHistogramProps) {
  const [listRef, widthPx] = useWidth()
  // The time range of the rows on screen, which the histogram highlights. The list reports it through the context `ReportTimesInView`.
  const [inView, setInView] = useState<TimesInView | null>(null)
  return (
    <div className={styles.frame}>
      <div className={styles.list} ref={listRef}>
        <ListWidth value={widthPx}>
          <ReportTimesInView value={setInView}>{children}</ReportTimesInView>
        </ListWidth>
      </div>
      {!props.isCleared && <Histogram {...props} inView={inView} />}
    </div>
  )
}

type HistogramProps = Omit<WithHistogramProps, 'children'> & Pick<HistogramBarsProps, 'inView'>

/** Memoized, because new rows render the list first, and only then change `inView`. */
const Histogram = memo(function Histogram(props: HistogramProps) {
  const { search, inView } = props
  const newestVisibleMs = inView?.toMs ?? 0
  const newestMatchMs = search?.rows.at(-1)?.timestampMs ?? 0
  const newestMs = Math.max(newestVisibleMs, newestMatchMs)
  const { data, failure } = useHistogram(props, newestMs)
  const buckets = useMemo(() => data && buildBuckets(data, search, newestMs), [data, search, newestMs])
  // The histogram is unavailable if the call has failed, or if the response gives a reason instead of counts.
  const unavailableReason = data === undefined ? failure?.message : data.reason
  const hasNoRecords = data?.total === 0 && unavailableReason === undefined
  if (props.hasSidePanel || hasNoRecords) return null
  if (data === undefined || buckets === undefined || unavailableReason !== undefined)
    return (
      <div className={styles.histogram} role="status" aria-label={words.name}>
        {unavailableReason !== undefined && <span className={styles.reason}>{words.unavailable(unavailableReason)}</span>}
      </div>
    )
  const missingPartitionsText = data.missing.length > 0 ? words.missing(data.missing) : null
  const warning = failure === undefined ? missingPartitionsText : words.outdated
  return (
    <div className={styles.histogram}>
      <div className={styles.head} title={recordsText({ ...data, records: data.total })}>
        {warning !== null && (
          <span className="warn" role="img" aria-label={warning} title={warning}>
            <TriangleAlert aria-hidden />
          </span>
        )}
        <span className={styles.step}>{stepText(data.bucketMs)}</span>
      </div>
      <HistogramBars axis={data} buckets={buckets} inView={inView} readRange={props.readRange} onChoose={props.onChoose} />
      {/* Automatic reads from a remote cluster have a download limit. If it was reached, the counts are marked as approximate. */}
      {data.isOverBudget === true && (
        <span className={styles.note} role="img" aria-label={words.overBudget} title={words.overBudget}>
          ≈<span className={styles.step}> {words.approximate}</span>
        </span>
      )}
    </div>
  )
})

/** Loads and refreshes the counts. `newestMs` is the latest timestamp among the visible rows and the search's matches. */
function useHistogram({ context, isActiveTab, isLoadingRows, hasSidePanel }: HistogramProps, newestMs: number) {
  const { connection } = context
  const isSet = 'topics' in context
  const partitions = context.partitions === null ? null : [...context.partitions]
  const [hasLoadedFirstPage, setHasLoadedFirstPage] = useState(false)
  if (!hasLoadedFirstPage && !isLoadingRows && !(isSet && hasSidePanel)) setHasLoadedFirstPage(true)
  const source = isSet ? { topics: context.topics } : { topic: context.topic, partitions, withOffsets: true }
  const input = { connection, ...source, buckets: bucketsMax, roundBuckets: true }
  // Nothing is requested while the input is null.
  const {
    data,
    failure,
    asOfMs: loadedAtMs,
    reload,
  } = useCall(
    isSet ? 'topicSet.histogram' : 'records.histogram',
    hasLoadedFirstPage ? input : null,
    isActiveTab ? { refreshMs: isSet ? setRefreshMs : refreshMs } : {},
  )
  const hasUncountedRecord = data !== undefined && newestMs >= data.toMs
  const uncountedRecordMs = isActiveTab && !isSet && hasUncountedRecord ? newestMs : null
  useCatchUp(uncountedRecordMs, loadedAtMs, reload)
  // The counts are differences of offsets. They are only upper bounds if the topic has gaps, for example from compaction.
  const hasGaps = useTopicSummary(connection, toListName(context))?.hasGaps ?? isSet
  const dataWithGaps = useMemo(() => data && { ...data, hasGaps }, [data, hasGaps])
  return { data: dataWithGaps, failure }
}

/** Reloads the counts early if the list has a record beyond the last bucket. `uncountedRecordMs` is that record's timestamp, or null. */
function useCatchUp(uncountedRecordMs: number | null, loadedAtMs: number, reload: () => unknown): void {
  // Each record causes at most one reload. A record with an invalid timestamp never gets a bucket, and would cause endless reloads.
  const [reloadedForMs, setReloadedForMs] = useState(0)
  const pendingRecordMs = uncountedRecordMs !== null && uncountedRecordMs > reloadedForMs ? uncountedRecordMs : null
  useEffect(() => {
    if (pendingRecordMs === null) return undefined
    const catchUp = () => {
      setReloadedForMs(pendingRecordMs)
      void reload()
    }
    const timer = setTimeout(catchUp, loadedAtMs + catchUpMs - Date.now())
    return () => clearTimeout(timer)
  }, [pendingRecordMs, loadedAtMs, reload])
}
