import { useState, type CSSProperties } from 'react'
import { Zap } from 'lucide-react'
import { ClusterReplacedBanner } from '../common/cluster/cluster-replaced-banner.tsx'
import { useClusterStatus } from '../common/cluster/cluster-state.ts'
import { useConnection, connectionColour } from '../common/cluster/connections.ts'
import { useDiagnosisSelector } from '../common/monitoring/diagnosis.ts'
import { useLocalState } from '../common/cluster/local-cluster.ts'
import { FindingLink } from '../navigation/finding-link.tsx'
import { openPage, useTabs } from '../navigation/tabs.ts'
import { useTimeZone } from '../preferences/use-appearance.ts'
import { Button } from '../widgets/controls/button.tsx'
import { Banner } from '../widgets/display/states.tsx'
import { formatTime } from '../widgets/display/time.ts'
import { useCurrentConnection } from './current-connection.ts'
import { texts } from './texts.ts'
import { bridge, failureOf } from '../bridge/bridge.ts'
import { ConfirmDialog } from '../widgets/dialogs/confirm.tsx'
import { toast } from '../widgets/dialogs/toasts.ts'
import styles from './app.module.css'
import { endFaults, isOn, stopScenario, timeLeft, useFaults, useFaultSubscription } from '../common/faults/fault-state.ts'
import { useLatest } from '../bridge/use-stream.ts'

/** A banner shown while the cluster is unreachable, since the page keeps showing stale data. */
export function ConnectionLostBanner() {
  const id = useCurrentConnection()
  const connection = useConnection(id ?? '')
  const { data: status } = useClusterStatus(id)
  const state = useLocalState(id)
  const timeZone = useTimeZone()
  const isOverview = useTabs(tabs => tabs.tabs.find(tab => tab.id === tabs.activeId)?.route.kind === 'overview')
  const cause = useDiagnosisSelector(id, it => it?.verdict?.finding?.id)
  const sentence = useDiagnosisSelector(id, it => (cause === 'no-controller' ? it?.verdict?.main : undefined))
  const change = status?.failure?.clusterChange
  if (change !== undefined && connection?.kind === 'foreign')
    return <ClusterReplacedBanner key={id} connection={connection} change={change} />
  if (id !== null && sentence !== undefined)
    return isOverview ? null : (
      <Banner tone="bad" actions={<FindingLink connection={id} about={{ kind: 'cluster' }} isButton />}>
        <strong>{sentence}</strong> {texts.lost.lastAnswer}
      </Banner>
    )
  // Sampling also fails when a single broker is unresponsive. For the local cluster, the diagnosis distinguishes that from an outage.
  if (state !== undefined && cause !== 'unreachable') return null
  if (status === undefined || status.reachable || connection === undefined || connection.kind === 'directory') return null
  const why = status.failure?.message
  return (
    <Banner
      tone="bad"
      actions={
        connection.kind === 'foreign' && <Button onClick={() => openPage({ kind: 'connections' })}>{texts.lost.check}</Button>
      }
    >
      <strong>{status.asOfMs > 0 ? texts.lost.since(formatTime(status.asOfMs, timeZone, 'minute')) : texts.lost.never}</strong>{' '}
      {status.asOfMs > 0 && texts.lost.lastAnswer} {why}
    </Banner>
  )
}

/** A banner shown while a quota is delaying the app's requests, whichever page has sent them. */
export function QuotaBanner() {
  const connection = useCurrentConnection()
  const wait = useLatest('cluster.quotaWait', connection === null ? null : { connection }).data
  if (wait === undefined || wait === null) return null
  return (
    <Banner tone="warn">
      <strong>{texts.quota.throttled}</strong> {texts.quota.waiting(Math.ceil(wait.remainingMs / 1_000))}
    </Banner>
  )
}

/** The coloured band above the pages of every cluster except the local one. It names the cluster and shows whether it is read-only. */
export function ReadOnlyBand() {
  const connection = useConnection(useCurrentConnection() ?? '')
  const [isConfirming, setConfirming] = useState(false)
  if (connection === undefined || connection.kind === 'local') return null
  const { id, name, readOnly, bootstrap, kind } = connection
  const set = (next: boolean) => bridge.call('connections.update', { connection: id, readOnly: next })
  const lock = () =>
    void set(true).catch((error: unknown) =>
      toast({ level: 'error', title: texts.band.notLocked, detail: failureOf(error).message }),
    )
  return (
    <div className={styles.band} style={{ '--band': connectionColour(connection) } as CSSProperties}>
      <strong>{name}</strong>
      <span className="muted cut">
        {kind === 'directory' && texts.filesOnly}
        {kind === 'practice' && 'Temporary: deleted when the lab starts over or closes'}
        {kind === 'foreign' && name !== bootstrap.join(', ') && bootstrap.join(', ')}
      </span>
      <span className="grow" />
      <span>{readOnly ? texts.band.readOnly : texts.band.writable}</span>
      {kind === 'foreign' && readOnly && <Button onClick={() => setConfirming(true)}>{texts.band.allow}</Button>}
      {kind === 'foreign' && !readOnly && <Button onClick={lock}>{texts.band.lock}</Button>}
      <ConfirmDialog
        title={texts.band.question(name)}
        isOpen={isConfirming}
        onClose={() => setConfirming(false)}
        action={texts.band.action(name)}
        run={() => set(false)}
      >
        {texts.band.what(bootstrap.join(', '))}
      </ConfirmDialog>
    </div>
  )
}

/**
 * Shown on every page while a fault is active or a scenario is running, so that its effects are not mistaken for real problems. It sits
 * below the page, because faults start and end on their own, and the layout must not shift under the pointer.
 */
export function FaultBand() {
  const connection = useCurrentConnection()
  useFaultSubscription(connection)
  const { faults = [], run } = useFaults(connection)
  const on = faults.filter(isOn)
  const scenario = run?.phase === 'ended' ? undefined : run
  const page = scenario === undefined ? 'faults' : 'scenarios'
  const isPageOpen = useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route.kind === page)
  if (connection === null || (on.length === 0 && scenario === undefined)) return null
  const count = on.length === 1 ? 'Active fault:' : `${on.length} active faults:`
  const sentences = on.map(({ sentence }) => sentence).join(' ') || scenario?.title
  return (
    <section className={styles.faultBand} aria-label="Active faults">
      <Zap size={14} className="warn" aria-hidden />
      <span className="cut" role="status" title={sentences}>
        <strong>{on.length === 0 ? 'Running scenario:' : count}</strong> {sentences}
      </span>
      {on.length > 0 && <span className="muted">{timeLeft(Math.max(...on.map(({ leftMs }) => leftMs)))}</span>}
      <span className="grow" />
      {!isPageOpen && (
        <Button tone="quiet" onClick={() => openPage({ kind: page, connection })}>
          {scenario === undefined ? 'Show faults' : 'Show the scenario'}
        </Button>
      )}
      {scenario === undefined ? (
        <Button onClick={() => endFaults(connection)}>{on.length === 1 ? 'End the fault' : 'End all faults'}</Button>
      ) : (
        <Button onClick={stopScenario}>Stop the scenario</Button>
      )}
    </section>
  )
}
