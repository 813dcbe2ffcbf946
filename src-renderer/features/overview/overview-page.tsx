import { useEffect, useMemo, useState } from 'react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { ClusterOverview } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroups } from '../../bridge/use-groups.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { useConnection, useReadOnlyReason } from '../../common/cluster/connections.ts'
import { useHasNoController } from '../../common/monitoring/diagnosis.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { recordsText, sumRecordCounts } from '../../common/topics/topic-amounts.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { openPage } from '../../navigation/tabs.ts'
import { RecentStrip } from '../../timeline/recent-strip.tsx'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Page, Scroll } from '../../widgets/layout/layout.tsx'
import { FailureState, MissingBanner, Skeleton, StaleBanner, useNow } from '../../widgets/display/states.tsx'
import { StorageBanner } from '../../widgets/display/storage-banner.tsx'
import { storageProblems } from '../../widgets/display/storage-problems.ts'
import { buildBrokerRows, rememberAddresses } from './broker-rows.ts'
import { Brokers } from './brokers.tsx'
import { ClusterHead } from './cluster-head.tsx'
import { ConnectLine } from './connect-line.tsx'
import { DirectoryOverview } from './directory-overview.tsx'
import { FirstStepsCard } from './first-steps-card.tsx'
import { FlowCard } from './flow-card.tsx'
import { LocalBanner, runningCount, useStartCluster } from './local-cluster.tsx'
import { LocalBrokers } from './local-brokers.tsx'
import { SampleShopCard } from './sample-shop.tsx'
import { currentRates, useRates } from '../../bridge/use-rates.ts'
import styles from './overview.module.css'
import { texts } from './texts.ts'
import { texts as brokerTexts } from './broker-texts.ts'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { FeaturesCard } from './features-card.tsx'
import { QuorumCard } from './quorum-card.tsx'
import { Ellipsis } from 'lucide-react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { copyText } from '../../widgets/input/clipboard.ts'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'

const refreshMs = 2_000

/** A cluster at a glance: its health, its throughput, and its brokers. */
export function OverviewPage({ connection, broker }: { readonly connection: string; readonly broker?: number | undefined }) {
  const view = useConnection(connection)
  // The state of the built-in cluster and its broker processes. Undefined for any other connection.
  const local = useLocalOf(connection)
  const state = useCall('cluster.overview', { connection }, { refreshMs })
  const { data: overview, failure, reload } = state
  // Reload as soon as a local broker starts or stops, instead of waiting for the next refresh.
  const brokerStates = local?.brokers.map(broker => broker.state).join(' ')
  useEffect(() => void reload(), [brokerStates, reload])
  const retry = () => void reload()
  // While the local cluster is not running or has no controller, its banner or headline explains why there is no data.
  const hasNoController = useHasNoController(connection)
  const isOutageExplained = hasNoController || (local !== undefined && local.state !== 'running')
  return (
    <Page label={texts.title}>
      <StableHeight>
        {local !== undefined && <LocalBanner local={local} />}
        <StorageBanner troubles={storageProblems(overview, local)} />
        {overview !== undefined && failure !== undefined && !isOutageExplained && (
          <StaleBanner asOfMs={state.asOfMs} failure={failure} onRetry={retry} />
        )}
        {overview !== undefined && failure === undefined && !hasNoController && (
          <MissingBanner missing={overview.missing} onRetry={retry} />
        )}
      </StableHeight>
      <Scroll>
        {view !== undefined && (
          <div className={styles.page}>
            {overview === undefined && !isOutageExplained && (
              <OverviewPlaceholder failure={failure} isForeign={view.kind === 'foreign'} retry={retry} />
            )}
            {/* A `directory` connection reads the files of a stopped broker. */}
            {overview !== undefined && view.kind === 'directory' && <DirectoryOverview overview={overview} />}
            {view.kind !== 'directory' && (
              <Cluster
                view={view}
                overview={overview}
                local={local}
                broker={broker}
                isStale={failure !== undefined}
                reload={retry}
              />
            )}
          </div>
        )}
      </Scroll>
    </Page>
  )
}

interface ClusterProps {
  readonly view: ConnectionView
  readonly overview: ClusterOverview | undefined
  readonly local: LocalClusterView | undefined
  /** Whether a banner already says that the data is stale. */
  readonly isStale: boolean
  /** The broker to highlight, when opened from a link. */
  readonly broker: number | undefined
  readonly reload: () => void
}

function Cluster({ view, overview, local, isStale, broker, reload }: ClusterProps) {
  const samples = useRates(view.id)
  const nowMs = useNow(5_000)
  const addresses = useAddresses(overview?.brokers)
  const hasNoController = useHasNoController(view.id)
  const rates = useMemo(() => (hasNoController ? [] : currentRates(samples, nowMs)), [hasNoController, samples, nowMs])
  const rows = useMemo(
    () =>
      buildBrokerRows({
        // The metadata may still name the last controller. An id of -1 means that there is none.
        overview: overview && hasNoController ? { ...overview, controllerId: -1 } : overview,
        local,
        rates,
        addresses,
      }),
    [overview, hasNoController, local, rates, addresses],
  )
  const isStopped = local?.state === 'stopped'
  // `onlySecured` is the address of the secured listener, if applications must use it.
  const bootstrap = local?.onlySecured ?? view.bootstrap.join(',')
  if (rows.length === 0) return null
  return (
    <>
      <StableHeight>
        <ClusterHead connection={view.id}>
          <ClusterMenu view={view} overview={overview} local={local} reload={reload} />
        </ClusterHead>
        {view.kind === 'local' && !isStopped && <FirstStepsCard connection={view.id} />}
      </StableHeight>
      {/* The rates would be stale while the cluster is stopped. */}
      {!isStopped && <FlowCard connection={view.id} samples={samples} isCurrent={rates.length > 0} />}
      {local === undefined ? (
        <Brokers rows={rows} samples={samples} highlighted={broker} />
      ) : (
        <LocalBrokers rows={rows} samples={samples} local={local} overview={overview} highlighted={broker} />
      )}
      <RecentStrip connection={view.id} isCard />
      <div className={styles.lines}>
        <ConnectLine key={bootstrap} connection={view.id} bootstrap={bootstrap} />
        <SampleShopCard connection={view.id} />
      </div>
      {overview !== undefined && !isStopped && <ClusterDetails overview={overview} isStale={isStale} />}
    </>
  )
}

type BrokerList = Parameters<typeof rememberAddresses>[1]

/** Remembers each broker's address by its id, so that it can still be shown after the broker has left the metadata. */
function useAddresses(brokers: BrokerList | undefined): ReadonlyMap<number, string> {
  const [known, setKnown] = useState<ReadonlyMap<number, string>>(new Map())
  useEffect(() => {
    if (brokers !== undefined) setKnown(before => rememberAddresses(before, brokers))
  }, [brokers])
  return known
}

interface OverviewPlaceholderProps {
  readonly failure: Failure | undefined
  /** Whether this is a remote cluster, whose connection settings the user can edit. */
  readonly isForeign: boolean
  readonly retry: () => void
}

/** Shown until the first response: a skeleton, or the reason why the cluster is unreachable. */
function OverviewPlaceholder({ failure, isForeign, retry }: OverviewPlaceholderProps) {
  if (failure === undefined) return <Skeleton lines={8} />
  return (
    <div className={styles.unknown}>
      <FailureState failure={failure} onRetry={retry} />
      {isForeign && <Button onClick={() => openPage({ kind: 'connections' })}>{texts.cluster.editConnection}</Button>}
    </div>
  )
}

/** The quorum and feature levels. They are rarely needed, so they stay collapsed until the user expands them. */
function ClusterDetails({ overview, isStale }: { readonly overview: ClusterOverview; readonly isStale: boolean }) {
  const [isOpen, setOpen] = useRemembered('overview.details', false, isBoolean)
  return (
    <details className={styles.details} open={isOpen} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{texts.details}</summary>
      {isOpen && (
        <div className={styles.halves}>
          <QuorumCard quorum={overview.quorum} />
          <FeaturesCard connection={overview.connection} isStale={isStale} />
        </div>
      )}
    </details>
  )
}

const healthTexts = texts.health

interface ClusterMenuProps {
  readonly view: ConnectionView
  readonly overview: ClusterOverview | undefined
  readonly local: LocalClusterView | undefined
  readonly reload: () => void
}

/** The menu of cluster-wide actions. */
function ClusterMenu({ view, overview, local, reload }: ClusterMenuProps) {
  const [isConfirming, setConfirming] = useState(false)
  const route = { kind: 'overview', connection: view.id } as const
  // These actions can also be triggered from outside this page.
  usePageAction(route, 'stop-cluster', () => setConfirming(true))
  usePageAction(route, 'elect-leaders', () => void rebalanceLeaders(view.id).then(reload))
  const { isBusy, start } = useStartCluster()
  const readOnlyReason = useReadOnlyReason(view.id)
  const downBrokerCount = local === undefined || local.state === 'stopped' ? 0 : local.brokers.length - runningCount(local)
  const isTransitioning = local?.state === 'starting' || local?.state === 'stopping'
  const notPreferredCount = overview?.health.notPreferred ?? 0
  const clusterId = overview?.clusterId ?? null
  const entries: MenuEntry[] = [
    {
      label: healthTexts.rebalance,
      hint: notPreferredCount === 0 ? '' : healthTexts.notPreferred(notPreferredCount),
      disabledReason: readOnlyReason ?? (notPreferredCount === 0 ? healthTexts.allPreferred : undefined),
      run: () => void rebalanceLeaders(view.id).then(reload),
    },
    ...(clusterId === null
      ? []
      : [{ label: texts.copyClusterId, hint: clusterId, run: () => void copyText(clusterId, texts.clusterIdCopied) }]),
    ...(local === undefined || local.state === 'stopped'
      ? []
      : [
          { kind: 'separator' as const },
          {
            label: texts.cluster.stop,
            ...(local.readyAfterMs === null ? {} : { hint: texts.cluster.readyIn(formatDuration(local.readyAfterMs)) }),
            disabledReason: isTransitioning ? brokerTexts.members.clusterIs(local.state) : undefined,
            run: () => setConfirming(true),
          },
        ]),
  ]
  return (
    <>
      {downBrokerCount > 0 && (
        <Button disabled={isBusy || isTransitioning} onClick={() => void start()}>
          {texts.cluster.startRest(downBrokerCount)}
        </Button>
      )}
      <Menu entries={entries} align="end">
        <IconButton label={texts.cluster.more}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
      {isConfirming && <StopClusterDialog connection={view.id} onClose={() => setConfirming(false)} />}
    </>
  )
}

/** Runs a preferred leader election, and reports the result in a toast. */
async function rebalanceLeaders(connection: string): Promise<void> {
  try {
    const outcomes = await bridge.call('topics.electLeaders', { connection })
    const failed = outcomes.filter(outcome => outcome.error !== null)
    const done = outcomes.length - failed.length
    if (failed.length === 0) toast({ level: 'info', title: healthTexts.rebalanced(done), detail: '' })
    else {
      const reasons = failed.slice(0, 5).map(({ name, error, message }) => `${name}: ${message ?? error}`)
      toast({ level: 'warning', title: healthTexts.rebalancedPartly(done, failed.length), detail: reasons.join('; ') })
    }
  } catch (error) {
    toast({ level: 'error', title: healthTexts.notRebalanced, detail: failureOf(error).message })
  }
}

/** Confirms stopping the cluster, and says what stays on disk and which clients will be disconnected. */
function StopClusterDialog({ connection, onClose }: { readonly connection: string; readonly onClose: () => void }) {
  const topics = useTopicSummaries(connection)?.filter(topic => !topic.internal) ?? []
  const groups = useGroups(connection)?.groups ?? []
  const shop = useLatest('sampleShop.watch', { connection }).data
  const consumers = groups.reduce((sum, group) => sum + (group.memberCount ?? 0), 0)
  return (
    <ConfirmDialog
      title={texts.cluster.stopTitle}
      isOpen
      onClose={onClose}
      action={texts.cluster.stop}
      run={() => bridge.call('local.stop', undefined)}
    >
      {[
        texts.cluster.staysOnDisk(topics.length, recordsText(sumRecordCounts(topics))),
        texts.cluster.disconnects(consumers),
        ...(shop?.state === 'running' ? [texts.cluster.shopPauses] : []),
      ].join(' ')}
    </ConfirmDialog>
  )
}
