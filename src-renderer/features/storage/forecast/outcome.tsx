import { X } from 'lucide-react'
import type { MaintainedReplica } from '../../../../src-main/contract/views/storage.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { IconButton } from '../../../widgets/controls/button.tsx'
import { formatBytes, formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { Status } from '../../../widgets/display/marks.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import type { FinishedTask } from './maintenance-buttons.tsx'
import { texts } from './texts.ts'
import styles from './comparison.module.css'

const words = texts.outcome

/** Shows each replica before and after a maintenance task that the user has run, such as compaction or retention. */
export function MaintenanceOutcome({ finished, onClose }: { readonly finished: FinishedTask; readonly onClose: () => void }) {
  const { task, run } = finished
  const timeZone = useTimeZone()
  return (
    <section className={styles.outcome} aria-label={words.title[task]} role="status">
      <div className={styles.outcomeHead}>
        <b>{words.title[task]}</b>
        <span className="muted">{formatTime(run.asOfMs, timeZone, 'time').slice(0, 8)}</span>
        <ForecastCheck finished={finished} />
        <span className="grow" />
        <IconButton label={words.close} onClick={onClose}>
          <X aria-hidden />
        </IconButton>
      </div>
      <table className={styles.comparison}>
        <thead>
          <tr>
            {words.columns.map((column, index) => (
              <th key={column} className={index === 0 ? undefined : 'number'}>
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {run.replicas.map(replica => (
            <ReplicaRow key={replica.brokerId} replica={replica} />
          ))}
        </tbody>
      </table>
    </section>
  )
}

/** Says whether the leader has removed as many records as were forecast. A replica's `done` is null if the task did not run there. */
function ForecastCheck({ finished: { run, forecastRecords } }: { readonly finished: FinishedTask }) {
  const leaderResult = run.replicas.find(it => it.isLeader)?.done ?? null
  if (forecastRecords === null || leaderResult === null) return null
  return leaderResult.removedRecords === forecastRecords ? (
    <Status tone="good">{words.asForecast}</Status>
  ) : (
    <span className="muted">{words.forecast(forecastRecords)}</span>
  )
}

function ReplicaRow({ replica: { brokerId, isLeader, done, problem } }: { readonly replica: MaintainedReplica }) {
  const name = words.broker(brokerId, isLeader)
  if (done === null)
    return (
      <tr>
        <td>{name}</td>
        <td colSpan={4} className="warn">
          {problem}
        </td>
      </tr>
    )
  const { before, after, removedBytes, removedRecords } = done
  return (
    <tr>
      <td>{name}</td>
      <Change before={formatCount(before.segments)} after={formatCount(after.segments)} />
      <Change before={formatBytes(before.sizeBytes)} after={formatBytes(after.sizeBytes)} />
      <Change before={formatCount(before.logStartOffset)} after={formatCount(after.logStartOffset)} />
      <td className="number">{removedBytes === 0 ? words.nothing : words.removed(removedRecords, removedBytes)}</td>
    </tr>
  )
}

const Change = ({ before, after }: { readonly before: string; readonly after: string }) => (
  <td className="number">
    {before === after ? (
      after
    ) : (
      <>
        <span className="muted">{before} →</span> <b>{after}</b>
      </>
    )}
  </td>
)
