import { useEffect, useMemo, useState } from 'react'
import * as z from 'zod/mini'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { ClusterOverview } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { useHasNoController } from '../../common/monitoring/diagnosis.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { openPage } from '../../navigation/tabs.ts'
import { RecentEventsStrip } from '../../timeline/recent-strip.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Page, Scroll } from '../../widgets/layout/layout.tsx'
import {
  EditConnectionContext,
  FailureState,
  MissingBanner,
  Skeleton,
  StaleBanner,
  useNow,
} from '../../widgets/display/states.tsx'
import { StorageBanner } from '../../widgets/display/storage-banner.tsx'
import { storageProblems } from '../../widgets/display/storage-problems.ts'
import { savedField } from '../../tab-state/tab-state.ts'
import { useTabPreference } from '../../preferences/use-tab-preference.ts'
import { buildBrokerRows, rememberAddresses } from './broker-rows.ts'
import { Brokers } from './brokers.tsx'
import { ClusterHead } from './cluster-head.tsx'
import { ConnectLine } from './connect-line.tsx'
import { ContainersBanner } from './containers.tsx'
import { DirectoryOverview } from './directory-overview.tsx'
import { FirstStepsCard } from './first-steps-card.tsx'
import { useFirstSteps } from './use-first-steps.ts'
import { FlowCard } from './flow-card.tsx'
import { LocalBanner } from './local-cluster.tsx'
import { LocalBrokers } from './local-brokers.tsx'
import { SampleShopCard } from './sample-shop.tsx'
import { currentRates, useRates } from '../../bridge/use-rates.ts'
import styles from './overview.module.css'
import { texts } from './texts.ts'
import { FeaturesCard } from './features-card.tsx'
import { QuorumCard } from './quorum-card.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { ClusterMenu } from './cluster-menu.tsx'
import { ProblemWatchButton } from '../../common/watches/watch-buttons.tsx'

const detailsField = savedField('overview.details', z.boolean(), false)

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
        {local?.containers !== undefined && <ContainersBanner access={local.containers} />}
        <StorageBanner troubles={storageProblems(overview, local)} />
        {/* After a failed refresh, the previous data stays on screen. */}
        {overview !== undefined && failure !== undefined && !isOutageExplained && (
          <StaleBanner asOfMs={state.asOfMs} failure={failure} onRetry={retry} />
        )}
        {/* A successful response may still be incomplete. `missing` lists what could not be loaded. */}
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
              <Cluster view={view} overview={overview} local={local} broker={broker} isStale={failure !== undefined} />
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
  /** Whether the last refresh has failed. */
  readonly isStale: boolean
  /** The broker to highlight, when opened from a link. */
  readonly broker: number | undefined
}

/** The cards of a cluster. The brokers of the local cluster are listed even without an `overview`. */
function Cluster({ view, overview, local, isStale, broker }: ClusterProps) {
  const samples = useRates(view.id)
  const nowMs = useNow(5_000)
  const addresses = useAddresses(overview?.brokers)
  const hasNoController = useHasNoController(view.id)
  // Without a controller, the last rates are not shown as current.
  const rates = useMemo(() => (hasNoController ? [] : currentRates(samples, nowMs)), [hasNoController, samples, nowMs])
  const rows = useMemo(
    () => buildBrokerRows({ overview: hasNoController ? withoutController(overview) : overview, local, rates, addresses }),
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
          <ProblemWatchButton connection={view.id} />
          <ClusterMenu view={view} overview={overview} local={local} />
        </ClusterHead>
        {view.kind === 'local' ? (
          <LocalStart connection={view.id} bootstrap={bootstrap} isStopped={isStopped} />
        ) : (
          <div className={styles.lines}>
            <ConnectLine key={bootstrap} connection={view.id} bootstrap={bootstrap} hasCodeLinks />
            {/* A remote cluster may be shared with other people. */}
            <SampleShopCard connection={view.id} isOffered={false} />
          </div>
        )}
      </StableHeight>
      {/* The rates would be stale while the cluster is stopped. */}
      {!isStopped && <FlowCard connection={view.id} samples={samples} isCurrent={rates.length > 0} />}
      {local === undefined ? (
        <Brokers rows={rows} samples={samples} highlighted={broker} />
      ) : (
        <LocalBrokers rows={rows} samples={samples} local={local} overview={overview} highlighted={broker} />
      )}
      <RecentEventsStrip connection={view.id} isCard />
      {overview !== undefined && !isStopped && <ClusterDetails overview={overview} isStale={isStale} />}
    </>
  )
}

interface LocalStartProps {
  readonly connection: string
  readonly bootstrap: string
  readonly isStopped: boolean
}

/** Offers the sample shop and client code once each: in the checklist while that is shown, and otherwise in the lines below it. */
function LocalStart({ connection, bootstrap, isStopped }: LocalStartProps) {
  const shop = useLatest('sampleShop.watch', { connection }).data
  const steps = useFirstSteps(connection, shop)
  const hasChecklist = !isStopped && steps?.isShown === true
  return (
    <>
      {!isStopped && <FirstStepsCard connection={connection} shop={shop} steps={steps} />}
      <div className={styles.lines}>
        <ConnectLine key={bootstrap} connection={connection} bootstrap={bootstrap} hasCodeLinks={!hasChecklist} />
        <SampleShopCard connection={connection} isOffered={!hasChecklist && steps?.hasOwnTopics === false} />
      </div>
    </>
  )
}

/** The metadata may still name the last controller after it is gone. An id of -1 means that there is none. */
const withoutController = (overview: ClusterOverview | undefined): ClusterOverview | undefined =>
  overview && { ...overview, controllerId: -1 }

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
      {/* The button below is shown for every failure. */}
      <EditConnectionContext value={null}>
        <FailureState failure={failure} onRetry={retry} />
      </EditConnectionContext>
      {isForeign && <Button onClick={() => openPage({ kind: 'connections' })}>{texts.cluster.editConnection}</Button>}
    </div>
  )
}

/** The quorum and feature levels. They are rarely needed, so they stay collapsed until the user expands them. */
function ClusterDetails({ overview, isStale }: { readonly overview: ClusterOverview; readonly isStale: boolean }) {
  const [isOpen, setOpen] = useTabPreference(detailsField)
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
