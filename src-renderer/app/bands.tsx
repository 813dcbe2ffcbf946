// The banners and bands that the app shows around every page of a cluster. A connection's `kind` is `local` for the built-in cluster,
// `foreign` for a remote one, `directory` for an opened log directory, and `practice` for the temporary cluster of a lab.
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
  const connectionId = useCurrentConnection()
  const connection = useConnection(connectionId ?? '')
  const { data: status } = useClusterStatus(connectionId)
  // Undefined unless this is the local cluster.
  const localState = useLocalState(connectionId)
  const timeZone = useTimeZone()
  const isOverview = useTabs(tabs => tabs.tabs.find(tab => tab.id === tabs.activeId)?.route.kind === 'overview')
  const mainFindingId = useDiagnosisSelector(connectionId, it => it?.verdict?.finding?.id)
  const noControllerHeadline = useDiagnosisSelector(connectionId, it =>
    mainFindingId === 'no-controller' ? it?.verdict?.main : undefined,
  )
  // Set if the address now leads to a cluster with a different id.
  const clusterChange = status?.failure?.clusterChange
  if (clusterChange !== undefined && connection?.kind === 'foreign')
    return <ClusterReplacedBanner key={connectionId} connection={connection} change={clusterChange} />
  // The Overview page has the same headline, so it needs no banner.
  if (connectionId !== null && noControllerHeadline !== undefined)
    return isOverview ? null : (
      <Banner tone="bad" actions={<FindingLink connection={connectionId} about={{ kind: 'cluster' }} isButton />}>
        <strong>{noControllerHeadline}</strong> {texts.lost.lastAnswer}
      </Banner>
    )
  // Sampling also fails when a single broker is unresponsive. For the local cluster, the diagnosis distinguishes that from an outage.
  if (localState !== undefined && mainFindingId !== 'unreachable') return null
  if (status === undefined || status.reachable || connection === undefined || connection.kind === 'directory') return null
  const failureMessage = status.failure?.message
  const wasEverReached = status.asOfMs > 0
  return (
    <Banner
      tone="bad"
      actions={
        connection.kind === 'foreign' && <Button onClick={() => openPage({ kind: 'connections' })}>{texts.lost.check}</Button>
      }
    >
      <strong>{wasEverReached ? texts.lost.since(formatTime(status.asOfMs, timeZone, 'minute')) : texts.lost.never}</strong>{' '}
      {wasEverReached && texts.lost.lastAnswer} {failureMessage}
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
  const setReadOnly = (isReadOnly: boolean) => bridge.call('connections.update', { connection: id, readOnly: isReadOnly })
  const makeReadOnly = () =>
    void setReadOnly(true).catch((error: unknown) =>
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
      {kind === 'foreign' && !readOnly && <Button onClick={makeReadOnly}>{texts.band.lock}</Button>}
      <ConfirmDialog
        title={texts.band.question(name)}
        isOpen={isConfirming}
        onClose={() => setConfirming(false)}
        action={texts.band.action(name)}
        run={() => setReadOnly(false)}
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
  const activeFaults = faults.filter(isOn)
  const scenario = run?.phase === 'ended' ? undefined : run
  const page = scenario === undefined ? 'faults' : 'scenarios'
  const isPageOpen = useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route.kind === page)
  if (connection === null || (activeFaults.length === 0 && scenario === undefined)) return null
  const faultsHeading = activeFaults.length === 1 ? 'Active fault:' : `${activeFaults.length} active faults:`
  const sentences = activeFaults.map(({ sentence }) => sentence).join(' ') || scenario?.title
  return (
    <section className={styles.faultBand} aria-label="Active faults">
      <Zap size={14} className="warn" aria-hidden />
      <span className="cut" role="status" title={sentences}>
        <strong>{activeFaults.length === 0 ? 'Running scenario:' : faultsHeading}</strong> {sentences}
      </span>
      {activeFaults.length > 0 && (
        <span className="muted">{timeLeft(Math.max(...activeFaults.map(({ leftMs }) => leftMs)))}</span>
      )}
      <span className="grow" />
      {!isPageOpen && (
        <Button tone="quiet" onClick={() => openPage({ kind: page, connection })}>
          {scenario === undefined ? 'Show faults' : 'Show the scenario'}
        </Button>
      )}
      {scenario === undefined ? (
        <Button onClick={() => endFaults(connection)}>{activeFaults.length === 1 ? 'End the fault' : 'End all faults'}</Button>
      ) : (
        <Button onClick={stopScenario}>Stop the scenario</Button>
      )}
    </section>
  )
}
