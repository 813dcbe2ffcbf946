// Forecasts what retention and compaction would remove from a log: with the topic's settings `now`, and with what-if settings that the user
// has `tried`. Forecasting a compaction *pass* means reading the log. A large log gets an estimate until the user starts *counting*.
import type { GroupLoss } from '../../../../src-main/contract/views/forecast.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatBytes, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { buildComparedRows, type ComparedForecast, type ComparedRow } from './compared-rows.ts'
import styles from './comparison.module.css'
import { texts } from './texts.ts'
import type { Forecasts, Pass, PassResult } from './use-forecasts.ts'

const words = texts.comparison

/** Compares what the next retention check and a compaction pass would remove under the current and the what-if settings. */
export function ForecastComparison({ forecasts }: { readonly forecasts: Forecasts }) {
  const { now, tried, pass, triedPass, counting } = forecasts
  if (now === null) return null
  const columns: ComparedForecast[] = [
    { forecast: now, pass: pass.result, estimate: pass.progress?.estimate },
    ...(tried === null ? [] : [{ forecast: tried, pass: triedPass.result, estimate: triedPass.progress?.estimate }]),
  ]
  const failure = forecasts.failure ?? pass.failure ?? triedPass.failure
  return (
    <div>
      <table className={styles.comparison} aria-label={words.title}>
        <thead>
          <tr>
            <th>{words.title}</th>
            <th className="number">{texts.lanes.now}</th>
            {tried !== null && <th className="number">{texts.lanes.tried}</th>}
          </tr>
        </thead>
        <tbody>
          {buildComparedRows(columns).map(row => (
            <Row key={row.key} row={row} />
          ))}
        </tbody>
      </table>
      {counting !== null && <PassProgress pass={pickSlowerPass(pass, triedPass)} counting={counting} />}
      {failure !== undefined && <FailureText failure={failure} />}
      <AffectedGroups groups={(tried ?? now).deletion.groups} pass={(tried === null ? pass : triedPass).result} />
    </div>
  )
}

/** The values are for the current settings and, at index 1, for the what-if settings. */
const Row = ({ row: { key, values, isWorse } }: { readonly row: ComparedRow }) => (
  <tr title={words.hints[key]}>
    <td>{words.rows[key]}</td>
    {values.map((value, index) => (
      <td key={`${index}`} className="number" data-worse={isWorse && index === 1}>
        {value}
      </td>
    ))}
  </tr>
)

interface AffectedGroupsProps {
  /** The groups that would lose unconsumed records to retention. */
  readonly groups: readonly GroupLoss[]
  /** An object once the forecast of the compaction is complete, unless there is nothing to compact. */
  readonly pass: PassResult
}

/** Lists the groups that would miss records. Compaction is listed separately, because it only removes a key's older values. */
const AffectedGroups = ({ groups, pass }: AffectedGroupsProps) => (
  <>
    {groups.length > 0 && <p className={styles.losers}>{words.groups(groups)}</p>}
    {typeof pass === 'object' && pass.groups.length > 0 && <p className={styles.misses}>{words.misses(pass.groups)}</p>}
  </>
)

/** Returns the pass with more bytes left to read. */
const pickSlowerPass = (one: Pass, other: Pass): Pass => (countUnreadBytes(other) > countUnreadBytes(one) ? other : one)

function countUnreadBytes({ result, progress }: Pass): number {
  if (result !== undefined) return 0
  return progress === undefined ? Infinity : progress.totalBytes - progress.readBytes
}

interface PassProgressProps {
  readonly pass: Pass
  readonly counting: NonNullable<Forecasts['counting']>
}

/** Shows the progress of reading a large log. An estimate from its first part appears immediately; an exact count runs on request. */
function PassProgress({ pass: { result, progress }, counting: { isCounting, start, cancel } }: PassProgressProps) {
  if (result !== undefined || (progress === undefined && !isCounting)) return null
  const { readBytes, totalBytes, tookMs = 0 } = progress ?? { readBytes: 0, totalBytes: 0 }
  const share = readBytes / Math.max(1, totalBytes)
  const leftMs = readBytes === 0 ? null : (tookMs * (totalBytes - readBytes)) / readBytes
  const timeLeftText = leftMs === null ? '' : formatDuration(Math.ceil(leftMs / 1_000) * 1_000)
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
