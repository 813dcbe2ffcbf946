// What a list of several topics says below its rows.
import { useMemo } from 'react'
import { isFailedRead } from '../../../../src-main/contract/coverage.ts'
import { formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { NewRecordsButton } from '../scan/new-records.tsx'
import { resumeScan } from '../scan/scan-runs.ts'
import { canContinueScan, hasSearchedPlan, hasSkippedTopics, toScanCoverage } from '../scan/scan-state.ts'
import type { ScanResult } from '../scan/use-search.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import { type MatchWaits, summarizeMatches } from './match-waits.ts'
import styles from './topic-set.module.css'

export function SetSearchNotes({
  messages,
  scan,
  waits,
}: {
  readonly messages: Messages
  readonly scan: ScanResult
  readonly waits: MatchWaits
}) {
  const { rows } = messages
  const isPartial = scan.isRunning || (!hasSearchedPlan(scan.state) && !hasSkippedTopics(scan.state))
  const lacksTopics = toScanCoverage(scan.state).gaps.some(isFailedRead)
  const { headline, detail } = useMemo(
    () => summarizeMatches(rows, waits, { isPartial, lacksTopics }),
    [rows, waits, isPartial, lacksTopics],
  )
  return (
    rows.length > 0 && (
      <p className={styles.summary}>
        <b>{headline}</b> {detail}
      </p>
    )
  )
}

/** The footer of a list without a query. */
export function LoadedPages({ scan, shownCount }: { readonly scan: ScanResult; readonly shownCount: number }) {
  const { rows, state } = scan
  const { foot } = texts
  if (state.topicCount === undefined) return scan.isRunning && <span>{foot.loading}</span>
  const loaded =
    state.remaining?.length === 0 ? foot.all(rows.length) : foot.loaded(rows.length, `up to ${formatCount(state.offsetsTotal)}`)
  const parts = [
    shownCount < rows.length && foot.shown(shownCount),
    loaded,
    plural(state.topicCount, 'topic'),
    scan.isRunning && foot.loading,
  ]
  const text = parts.filter(Boolean).join(' · ')
  return (
    <>
      <span className="cut" role="status" title={text}>
        {text}
      </span>
      {canContinueScan(state) && (
        <Button onClick={() => resumeScan(scan.handle)}>{scan.isNewestFirst ? foot.loadEarlier : foot.loadLater}</Button>
      )}
      <NewRecordsButton scan={scan} />
    </>
  )
}
