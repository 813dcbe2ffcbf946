import { QueryHints } from '../../../common/query-box/query-hints.tsx'
import { toSentence } from '../../../../src-main/contract/coverage.ts'
import { Banner, StaleBanner } from '../../../widgets/display/states.tsx'
import { OpenRangesButton } from '../live/live-dividers.tsx'
import { startScan } from '../scan/scan-runs.ts'
import { toScanCoverage, describeScanFailure } from '../scan/scan-state.ts'
import type { ScanResult } from '../scan/use-search.ts'
import type { Messages } from '../use-messages.ts'
import { PlanNotes } from '../topic-set/plan-notes.tsx'
import { texts } from '../texts.ts'
import type { Pager } from '../reading/use-session.ts'
import { CoverageNotice } from '../../../common/records/coverage-notice.tsx'
import { createGap, toCoverage } from '../../../../src-main/shared/gaps.ts'
import type { Gap } from '../../../../src-main/contract/coverage.ts'
import { texts as commonTexts } from '../../../common/texts.ts'
import { formatSeekPosition } from '../../../../src-main/shared/seek/seek-target.ts'
import { openRecordHistory } from '../../../navigation/record-history.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { findAbsentOffset } from '../reading/absent-offset.ts'
import { hasTruncatedPreview } from './use-matching-rows.ts'
import { KeyRejection } from '../../../common/record-history/key-rejection.tsx'

/**
 * Shows banners below the message table, for example that there are no records at the requested time, or that loading more
 * failed. A search (a "scan"), the live view and normal reading each have their own banners. A "gap" is a part of the topic that the
 * rows do not cover, such as an unreachable partition. The "coverage" lists the gaps.
 */
export const NoteLine = ({ messages }: { readonly messages: Messages }) => (
  <>
    {!messages.isCleared && <StoredRowsNotes messages={messages} />}
    <OpenEndNotes messages={messages} />
  </>
)

function OpenEndNotes({ messages }: { readonly messages: Messages }) {
  const { live, openEnd, context } = messages
  const { coverage, thinnedRanges, problem } = live?.received ?? { ...openEnd, problem: null }
  const openAll = (
    <OpenRangesButton context={context} ranges={thinnedRanges} label={texts.live.openAll} title={texts.live.openAllHint} />
  )
  return (
    <>
      {problem !== null && <Banner tone="bad">{problem}</Banner>}
      <CoverageNotice
        connection={context.connection}
        coverage={toCoverage(coverage.gaps, live === null ? [] : listPreviewGaps(messages))}
        actions={thinnedRanges.length > 0 && openAll}
      />
    </>
  )
}

function StoredRowsNotes({ messages }: { readonly messages: Messages }) {
  // `pager` loads the pages for normal reading. Its `session` is the main process's state for reading the topic from one start position.
  const { pager, scan: activeSearch, reading, context, earlier } = messages
  const { connection } = context
  // The open end starts before any open transaction, and reports it for as long as it lasts.
  const isRelevant = (gap: Gap) => messages.liveStart === null || gap.reason !== 'open-transaction'
  if (activeSearch !== null)
    return (
      <>
        <ScanNotes scan={activeSearch} isRelevant={isRelevant} />
        <PlanNotes scan={activeSearch} />
        {'topic' in context && !activeSearch.isRunning && (
          <KeyRejection connection={connection} topic={context.topic} query={messages.searching.search.submitted?.text ?? ''} />
        )}
      </>
    )
  const hasRows = pager.window.rows.length > 0
  // The note of an empty result is its title, unless earlier records take that place. It is outdated once records have arrived.
  const showsNote = hasRows ? pager.session?.recordsAtMost !== 0 : (earlier?.pager ?? null) !== null
  // An empty change keeps the reading options, but restarts the reading.
  const readAgain = () => reading.change({})
  return (
    <>
      <CoverageNotice connection={connection} coverage={{ gaps: pager.coverage.gaps.filter(isRelevant) }} onRetry={readAgain} />
      {pager.failure !== null && hasRows && <StaleBanner asOfMs={pager.asOfMs} failure={pager.failure} onRetry={pager.retry} />}
      <StartNote messages={messages} note={showsNote ? findSessionNote(pager) : null} />
      {earlier?.isFull === true && earlier.pager?.window.atStart === false && (
        <Banner tone="info">{texts.ends.earlierLimit(earlier.pager.window.rows.length)}</Banner>
      )}
    </>
  )
}

/** Returns the session's note about its start position, such as that there are no records at that time. */
function findSessionNote({ session, coverage }: Pager): string | null {
  const note = session?.note ?? null
  const repeatsCoverageNotice = coverage.gaps.some(({ reason }) => reason === 'unreachable' || reason === 'limit')
  return note === null || repeatsCoverageNotice ? null : toSentence(note)
}

/** Shows the session's note. If the user asked to start at an offset that has no record, a button opens the history of that offset. */
function StartNote({ messages, note }: { readonly messages: Messages; readonly note: string | null }) {
  const { context, reading, pager } = messages
  const absentOffset = pager.session && findAbsentOffset(reading.choice, pager.session.partitions, pager.window)
  if (absentOffset === null || 'topics' in context) return note !== null && <Banner tone="info">{note}</Banner>
  const record = { topic: context.topic, ...absentOffset }
  const historyButton = <Button onClick={() => openRecordHistory(context.connection, record)}>{commonTexts.recordHistory}</Button>
  return (
    <Banner tone="info" actions={historyButton}>
      {note ?? texts.grid.absent(formatSeekPosition(record))}
    </Banner>
  )
}

/**
 * Shows hints about the search query. Until the query is submitted, it only filters the rows that are already loaded. `matching` is the
 * result of that filtering. Its state is `unfiltered` if the filtering has failed, which a banner then says.
 */
export const QueryNotes = ({ explanation, matching, startAt, searching: { search, submit } }: Messages) => (
  <>
    <QueryHints
      explanation={explanation}
      isOutdated={matching.isExplanationOutdated}
      isOfLoadedRows={matching.explanation !== undefined}
      query={search.draft}
      onFix={submit}
      onWidenRange={() => startAt('newest')}
    />
    {matching.state === 'unfiltered' && <Banner tone="info">{texts.empty.notFiltered}</Banner>}
  </>
)

/** A row has only a preview of a long key or value. If the query filters those previews, it may miss matches, which counts as a gap. */
const listPreviewGaps = ({ matching, loadedRows }: Messages): Gap[] =>
  matching.usesPreviews && loadedRows.some(hasTruncatedPreview) ? [createGap('limit', { detail: texts.live.previewsOnly })] : []

function ScanNotes({ scan, isRelevant }: { readonly scan: ScanResult; readonly isRelevant: (gap: Gap) => boolean }) {
  const { handle, state, request } = scan
  const failure = describeScanFailure(state)
  // The pages that have not been loaded yet are no gap.
  const gaps = toScanCoverage(state).gaps.filter(
    gap => request.filter !== null || gap.reason !== 'limit' || gap.topic !== undefined,
  )
  return (
    <>
      {failure !== null && <Banner tone="bad">{failure}</Banner>}
      <CoverageNotice
        connection={request.connection}
        coverage={{ gaps: gaps.filter(isRelevant) }}
        onRetry={() => startScan(handle, request)}
      />
    </>
  )
}
