import { Popover } from 'radix-ui'
import type { ReactElement } from 'react'
import { Button } from '../../../widgets/controls/button.tsx'
import { classes } from '../../../widgets/classes.ts'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import { LateRecordsButton, NewRecordsButton } from './new-records.tsx'
import { isWholeTopic, rangeText } from './scan-range.ts'
import { resumeScan } from './scan-runs.ts'
import {
  canContinueScan,
  computePlannedProgress,
  progressText,
  totals,
  partitionRanges,
  computeRate,
  type ScannedRange,
  type ScanState,
  type ScanRun,
} from './scan-state.ts'
import type { ScanResult } from './use-search.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { formatBytes, formatCount, formatDuration, formatRate } from '../../../../src-main/shared/text/numbers.ts'
import { partitionColour, PartitionBadge } from '../../../widgets/display/marks.tsx'
import { texts as messageTexts } from '../texts.ts'
import { toPartitionId } from '../../../../src-main/contract/topic-set.ts'

const words = texts.scanState

/** Shows a search's progress and what remains, with buttons to continue it. */
export function SearchProgress({ scan, onWholeTopic }: { readonly scan: ScanResult; readonly onWholeTopic: () => void }) {
  const { state, request } = scan
  // A search, also called a scan, pauses when it has found its maximum number of matches.
  const isAtLimit = state.phase.kind === 'ended' && ['hits-reached', 'range-done'].includes(state.phase.reason)
  const text = progressText(state)
  return (
    <div className={styles.line} role="group" aria-label={words.name}>
      {scan.isRunning && <ProgressBar name={words.name} share={computePlannedProgress(state)} className={styles.progress} />}
      {canContinueScan(state) && (
        <Button onClick={() => resumeScan(scan.handle)}>
          {isAtLimit ? (scan.isNewestFirst ? words.older : words.newer) : words.resume}
        </Button>
      )}
      <SearchDetails scan={scan}>
        <button type="button" className={classes(styles.details, 'cut')} title={words.detailsHint(text)}>
          {text}
        </button>
      </SearchDetails>
      <NewRecordsButton scan={scan} />
      {!isWholeTopic(request) && (
        <Button onClick={onWholeTopic}>{'topics' in request ? words.wholeSet : words.wholeTopic}</Button>
      )}
    </div>
  )
}

/** Shows what was searched and how fast, with a progress bar for each partition. A click on `children` opens it. */
const SearchDetails = ({ scan, children }: { readonly scan: ScanResult; readonly children: ReactElement }) => (
  <Popover.Root>
    <Popover.Trigger asChild>{children}</Popover.Trigger>
    <Popover.Portal>
      <Popover.Content className={styles.popover} side="top" align="start" sideOffset={4} aria-label={words.details}>
        <SearchStatistics {...scan} />
        <PartitionRangeTable state={scan.state} />
        <LateRecordsButton scan={scan} />
      </Popover.Content>
    </Popover.Portal>
  </Popover.Root>
)

function SearchStatistics({ request, state }: ScanRun) {
  const { scanned, bytes, tookMs } = totals(state)
  const rate = computeRate(state)
  const figures = [words.scanned(scanned), rate !== null && formatRate(rate), formatBytes(bytes), formatDuration(tookMs)]
  // The figures are shown once the scan has reported what remains, which is null until then.
  return (
    <>
      <p>{words.range(rangeText(request, useTimeZone()))}</p>
      {state.remaining !== null && <p className="muted">{figures.filter(Boolean).join(' · ')}</p>}
    </>
  )
}

const setRangesListedMax = 200

function PartitionRangeTable({ state }: { readonly state: ScanState }) {
  const ranges = partitionRanges(state)
  if (ranges.length === 0) return null
  const listed = state.topicCount === undefined ? ranges : ranges.slice(0, setRangesListedMax)
  return (
    <table className={styles.ranges}>
      {listed.length < ranges.length && (
        <caption>
          The first {listed.length} of {formatCount(ranges.length)} partitions
        </caption>
      )}
      <thead>
        <tr>
          <th scope="col" aria-label={messageTexts.grid.partition} />
          <th scope="col">{words.offsets}</th>
          <th scope="col">{words.scannedColumn}</th>
          <th scope="col" className="number">
            {words.doneColumn}
          </th>
        </tr>
      </thead>
      <tbody>
        {listed.map(range => (
          <RangeRow key={toPartitionId(range)} range={range} />
        ))}
      </tbody>
    </table>
  )
}

/** Draws a bar for the offsets of a partition, and covers the ranges that are still to be searched (`open`). */
function RangeRow({ range }: { readonly range: ScannedRange }) {
  const size = Math.max(1, range.toOffset - range.fromOffset)
  const percent = (offsets: number) => `${(offsets / size) * 100}%`
  return (
    <tr>
      <td>
        {range.topic !== undefined && `${range.topic} `}
        <PartitionBadge partition={range.partition} />
      </td>
      <td className="mono">
        {formatCount(range.fromOffset)} – {formatCount(range.toOffset)}
      </td>
      <td>
        <div className={styles.track} style={{ background: partitionColour(range.partition) }}>
          {range.open.map(open => (
            <i
              key={open.fromOffset}
              style={{ left: percent(open.fromOffset - range.fromOffset), width: percent(open.toOffset - open.fromOffset) }}
            />
          ))}
        </div>
      </td>
      <td className="number mono">{words.percent(range.doneOffsets / size)}</td>
    </tr>
  )
}
