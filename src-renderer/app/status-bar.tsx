import type { ReactNode } from 'react'
import type { ClusterStatus } from '../../src-main/contract/views/cluster.ts'
import { useClusterState, useClusterStatus, useStatusSubscription } from '../common/cluster/cluster-state.ts'
import { useConnection } from '../common/cluster/connections.ts'
import { useDiagnosisSubscription, useHasNoController } from '../common/monitoring/diagnosis.ts'
import { SamplingNote } from '../common/monitoring/sampling-note.tsx'
import { isOn, outdatedAfterMs, useFaults } from '../common/faults/fault-state.ts'
import { useLocalState } from '../common/cluster/local-cluster.ts'
import { setPreferences, usePreferences } from '../preferences/preferences.ts'
import { useTasks } from '../tasks/tasks.ts'
import { formatBytes, formatCount, formatDuration } from '../../src-main/shared/text/numbers.ts'
import { useNow } from '../widgets/display/states.tsx'
import { TimeZoneSelect } from '../widgets/controls/time-zone-select.tsx'
import { useLink } from '../bridge/bridge.ts'
import { useCurrentConnection } from './current-connection.ts'
import { texts } from './texts.ts'
import styles from './app.module.css'

const words = texts.status

export function StatusBar() {
  const connection = useCurrentConnection()
  useStatusSubscription(connection)
  useDiagnosisSubscription(connection)
  const isUp = useLink(state => state.isUp)
  const timeZone = usePreferences(state => state.preferences.timeZone)
  return (
    <footer className={styles.status} aria-label={words.label}>
      {isUp ? <ClusterState connection={connection} /> : <span className="bad">● {words.workbenchLost}</span>}
      <span className="grow" />
      <Tasks />
      <TimeZoneSelect
        value={timeZone}
        onChange={next => setPreferences({ timeZone: next })}
        className={styles.statusButton}
        isPlain
      />
      <Memory connection={connection} />
    </footer>
  )
}

/** Shows the cluster's metrics while it is running, and its state otherwise. */
function ClusterState({ connection }: { readonly connection: string | null }) {
  const state = useLocalState(connection)
  const isDirectory = useConnection(connection ?? '')?.kind === 'directory'
  if (isDirectory) return <span>{texts.filesOnly}</span>
  return state === 'stopped' || state === 'stopping' || state === 'starting' ? (
    <span>○ {words.states[state]}</span>
  ) : (
    <ClusterFigures connection={connection} />
  )
}

function ClusterFigures({ connection }: { readonly connection: string | null }) {
  const { data } = useClusterStatus(connection)
  const { tone, text } = useClusterState(connection)
  const name = useConnection(connection ?? '')?.name
  const hasNoController = useHasNoController(connection)
  if (data === undefined) return <span>{name === undefined ? '' : words.connecting(name)}</span>
  return (
    <>
      {tone !== 'good' && text !== '' && (
        <span>
          <span className={tone} aria-hidden>
            ●
          </span>{' '}
          {text}
        </span>
      )}
      {hasNoController ? null : data.reachable ? (
        <>
          <Rates status={data} />
          <SamplingNote connection={data.connection} />
        </>
      ) : (
        <span className="warn cut">
          {data.asOfMs > 0 && <LastSeen atMs={data.asOfMs} />}
          {data.failure?.message}
        </span>
      )}
    </>
  )
}

function Rates({ status }: { readonly status: ClusterStatus }) {
  const hasFaults = useFaults(status.connection).faults?.some(isOn) === true
  const rates = (
    <>
      <span>{words.written(formatCount(status.recordsInPerSecond))}</span>
      <span title={words.readHint}>{words.read(formatCount(status.recordsReadPerSecond))}</span>
    </>
  )
  return hasFaults ? <WhileFresh asOfMs={status.asOfMs}>{rates}</WhileFresh> : rates
}

function WhileFresh({ asOfMs, children }: { readonly asOfMs: number; readonly children: ReactNode }) {
  const ageMs = useNow(1_000) - asOfMs
  return ageMs > outdatedAfterMs ? <span className="warn cut">● {words.heldUp(formatDuration(ageMs))}</span> : children
}

function LastSeen({ atMs }: { readonly atMs: number }) {
  const nowMs = useNow(1_000)
  return words.lastSeen(formatDuration(Math.max(0, nowMs - atMs)))
}

function Tasks() {
  const tasks = useTasks(state => state.tasks)
  return tasks.map(task => (
    <span key={task.id} className="accent" role="status">
      {task.title}
      {task.fraction !== null && ` · ${Math.floor(task.fraction * 100)}%`}
      {task.detail !== '' && ` · ${task.detail}`}{' '}
      <button type="button" className={styles.statusButton} aria-label={words.cancel(task.title)} onClick={task.cancel}>
        ✕
      </button>
    </span>
  ))
}

function Memory({ connection }: { readonly connection: string | null }) {
  const { data } = useClusterStatus(connection)
  return data === undefined ? null : <span title={words.memory}>{formatBytes(data.memoryBytes)}</span>
}
