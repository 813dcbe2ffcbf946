import { X } from 'lucide-react'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../../widgets/button.tsx'
import { classes } from '../../../widgets/classes.ts'
import { formatBytes, formatDuration, formatRate } from '../../../widgets/format.ts'
import { Chip } from '../../../widgets/marks.tsx'
import { FailureText } from '../../../widgets/states.tsx'
import { formatTime } from '../../../widgets/time.ts'
import { ProgressBar } from '../../../widgets/progress-bar.tsx'
import { RangesPopover } from './ranges-popover.tsx'
import { isWholeTopic, overWholeTopic, rangeTitle } from './scan-range.ts'
import { clearScan, resumeScan, startScan } from './scan-runs.ts'
import type { ScanRun } from './scan-runs.ts'
import { canContinueScan, foundOf, progressOf, rateOf, rowsKeptMax, totals } from './scan-state.ts'
import type { ScanState } from './scan-state.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'

const words = texts.scanState

/** Shows the progress of a scan, and why it stopped. */
export function ScanStrip({ scanKey, run }: { readonly scanKey: string; readonly run: ScanRun }) {
  const { state, request } = run
  const { phase } = state
  const isRunning = phase.kind === 'running'
  const progress = progressOf(state)
  return (
    <div className={styles.strip} role="group" aria-label={words.name}>
      <ProgressBar
        name={words.progress}
        share={progress}
        className={classes(styles.progress, isRunning && progress === null && styles.unknown)}
      />
      <Figures state={state} />
      <span className="grow" />
      <Ending state={state} />
      <SearchedRange request={request} />
      {state.whole.length > 0 && <RangesPopover state={state} />}
      {canContinueScan(state) && (
        <Button className={styles.small} onClick={() => resumeScan(scanKey)}>
          {phase.kind === 'ended' && phase.reason === 'hits-reached' ? words.findMore : words.resume}
        </Button>
      )}
      <IconButton label={words.close} className={styles.small ?? ''} onClick={() => clearScan(scanKey)}>
        <X aria-hidden />
      </IconButton>
    </div>
  )
}

function Figures({ state }: { readonly state: ScanState }) {
  const all = totals(state)
  const [rate, progress] = [rateOf(state), progressOf(state)]
  const figures = [
    words.scanned(all.scanned),
    progress === null ? undefined : words.percent(progress),
    rate === null ? undefined : formatRate(rate),
    formatBytes(all.bytes),
    formatDuration(all.tookMs),
  ]
  return (
    <span className={classes(styles.figures, 'muted')}>
      {figures.filter(Boolean).join(' · ')}
      {all.undecodable > 0 && (
        <span className="warn" title={state.firstProblem ?? ''}>
          {' · '}
          {words.notDecoded(all.undecodable)}
          {state.firstProblem !== null && ` (${state.firstProblem})`}
        </span>
      )}
      {(all.damagedBatches ?? 0) > 0 && (
        <span className="bad" title={state.firstDamage}>
          {' · '}
          {words.damaged(all.damagedBatches ?? 0)}
        </span>
      )}
    </span>
  )
}

/** Says what was searched. If that is not the whole topic, offers to search the rest. */
function SearchedRange({ request }: { readonly request: ScanRun['request'] }) {
  const zone = useTimeZone()
  const title = rangeTitle(request, ms => formatTime(ms, zone))
  return (
    <>
      <span className={styles.searched} title={title}>
        <Chip>{title}</Chip>
      </span>
      {!isWholeTopic(request) && (
        <Button className={styles.small} onClick={() => startScan(overWholeTopic(request))}>
          {texts.scan.wholeTopic}
        </Button>
      )}
    </>
  )
}

function Ending({ state }: { readonly state: ScanState }) {
  const { phase } = state
  if (phase.kind === 'running') return <span role="status">{words.running}</span>
  if (phase.kind === 'failed') return <FailureText failure={phase.failure} />
  const isBad = phase.reason === 'filter-failed' || phase.reason === 'cluster-failed'
  return (
    <span
      role={isBad ? 'alert' : 'status'}
      className={classes(styles.ending, isBad ? 'bad' : 'muted')}
      title={phase.message ?? ''}
    >
      {endingText(state, phase)}
    </span>
  )
}

function endingText(state: ScanState, phase: Extract<ScanState['phase'], { kind: 'ended' }>): string {
  switch (phase.reason) {
    case 'range-done':
      return state.offsetsTotal === 0 ? words.nothing : phase.message === null ? words.done : words.doneBut(phase.message)
    case 'hits-reached':
      return state.rows.length >= rowsKeptMax ? words.limit(rowsKeptMax) : words.stoppedAt(foundOf(state) + state.lostRows)
    case 'cancelled':
      return words.cancelled
    case 'reloaded':
      return `${words.reloaded}${state.lostRows === 0 ? '' : words.lostRows(state.lostRows)}`
    case 'filter-failed':
      return words.stopped(phase.message ?? words.filterFailed)
    case 'cluster-failed':
      return words.stopped(phase.message ?? words.clusterFailed)
  }
}
