// A table of what retention and compaction would remove from a log. It has one column for the topic's current settings, and a second one
// if the user is trying out other ("what-if") settings.
// Each column has two sources. The forecast for retention is available at once. The forecast for a *pass*, which is one run of the log
// cleaner, requires reading the log. Of a large log, only the start is read for an estimate, until the user requests an exact count.
import { estimateRemainingMs, extrapolateMs, usePace, type WorkSample } from '../../../common/remaining-time.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatBytes, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { buildComparedRows, type ComparedForecast, type ComparedRow } from './compared-rows.ts'
import styles from './comparison.module.css'
import { texts } from './texts.ts'
import type { Forecasts, Pass } from './use-forecasts.ts'

const words = texts.comparison

/** Compares what the next retention check and a compaction pass would remove under the current and the what-if settings. */
export function ForecastComparison({ forecasts }: { readonly forecasts: Forecasts }) {
  // `counting` has the state and the controls of the exact count. It is null for a small log, which is always read in full.
  const { currentForecast, currentPass, whatIfForecast, whatIfPass, counting } = forecasts
  if (currentForecast === null) return null
  const currentColumn = toColumn(currentForecast, currentPass)
  const whatIfColumn = whatIfForecast === null ? undefined : toColumn(whatIfForecast, whatIfPass)
  const columns = whatIfColumn === undefined ? [currentColumn] : [currentColumn, whatIfColumn]
  const failure = forecasts.whatIfFailure ?? currentPass.failure ?? whatIfPass.failure
  return (
    <div>
      <table className={styles.comparison} aria-label={words.title}>
        <thead>
          <tr>
            <th>{words.title}</th>
            <th className="number">{texts.lanes.now}</th>
            {whatIfColumn !== undefined && <th className="number">{texts.lanes.tried}</th>}
          </tr>
        </thead>
        <tbody>
          {buildComparedRows(columns).map(row => (
            <Row key={row.key} row={row} />
          ))}
        </tbody>
      </table>
      {counting !== null && <PassProgress currentPass={currentPass} whatIfPass={whatIfPass} counting={counting} />}
      {failure !== undefined && <FailureText failure={failure} />}
      <AffectedGroups column={whatIfColumn ?? currentColumn} />
    </div>
  )
}

/** While the log is being read, a pass has only `progress`, which includes an estimate. Afterwards it has a `result`. */
const toColumn = (forecast: ComparedForecast['forecast'], { result, progress }: Pass): ComparedForecast => ({
  forecast,
  pass: result,
  estimate: progress?.estimate,
})

const whatIfColumnIndex = 1

/** A row has one value for each column. The what-if value is highlighted if it means that more data is lost. */
const Row = ({ row: { key, values, isWorse } }: { readonly row: ComparedRow }) => (
  <tr title={words.hints[key]}>
    <td>{words.rows[key]}</td>
    {values.map((value, index) => (
      <td key={`${index}`} className="number" data-worse={isWorse && index === whatIfColumnIndex}>
        {value}
      </td>
    ))}
  </tr>
)

/** Lists the groups that would miss records. Compaction is listed separately, because it only removes a key's older values. */
function AffectedGroups({ column: { forecast, pass } }: { readonly column: ComparedForecast }) {
  const groupsHitByRetention = forecast.deletion.groups
  // `pass` is undefined until the whole log has been read, and 'none' if there is nothing to compact.
  const groupsHitByCompaction = pass === undefined || pass === 'none' ? [] : pass.groups
  return (
    <>
      {groupsHitByRetention.length > 0 && <p className={styles.losers}>{words.groups(groupsHitByRetention)}</p>}
      {groupsHitByCompaction.length > 0 && <p className={styles.misses}>{words.misses(groupsHitByCompaction)}</p>}
    </>
  )
}

/** Both passes share one progress bar. It shows the one with more bytes left to read. */
const pickSlowerPass = (one: Pass, other: Pass): Pass => (countUnreadBytes(other) > countUnreadBytes(one) ? other : one)

function countUnreadBytes({ result, progress }: Pass): number {
  if (result !== undefined) return 0
  return progress === undefined ? Infinity : progress.totalBytes - progress.readBytes
}

const toWorkSample = ({ progress }: Pass): WorkSample => ({ done: progress?.readBytes ?? 0, tookMs: progress?.tookMs ?? 0 })

interface PassProgressProps {
  readonly currentPass: Pass
  readonly whatIfPass: Pass
  readonly counting: NonNullable<Forecasts['counting']>
}

/** Shows the progress of reading a large log. An estimate from its first part appears immediately; an exact count runs on request. */
function PassProgress({ currentPass, whatIfPass, counting: { isCounting, start, cancel } }: PassProgressProps) {
  const currentPace = usePace(toWorkSample(currentPass))
  const whatIfPace = usePace(toWorkSample(whatIfPass))
  const pass = pickSlowerPass(currentPass, whatIfPass)
  const { result, progress } = pass
  const isFinished = result !== undefined
  const isWaitingForEstimate = progress === undefined && !isCounting
  if (isFinished || isWaitingForEstimate) return null
  const { readBytes, totalBytes } = progress ?? { readBytes: 0, totalBytes: 0 }
  const share = readBytes / Math.max(1, totalBytes)
  const unreadBytes = totalBytes - readBytes
  // Until the exact count starts, the progress is that of the trial run over the log's first part.
  const trialLeftMs = readBytes === 0 ? null : extrapolateMs(toWorkSample(pass), unreadBytes)
  const leftMs = isCounting ? estimateRemainingMs(pass === currentPass ? currentPace : whatIfPace, unreadBytes) : trialLeftMs
  const timeLeftText = leftMs === null ? '' : formatDuration(leftMs)
  return (
    <div className={styles.counting}>
      <p className="muted" role="status">
        {isCounting
          ? texts.counting.running(share, timeLeftText)
          : texts.counting.estimated(formatBytes(readBytes), formatBytes(totalBytes))}
      </p>
      {isCounting && <ProgressBar name={texts.counting.name} share={share} className={styles.countingBar} />}
      <Button onClick={isCounting ? cancel : start} title={isCounting ? undefined : texts.counting.startHint}>
        {isCounting ? texts.counting.cancel : texts.counting.start(timeLeftText)}
      </Button>
    </div>
  )
}
