// A brief is a cluster's status in a few words with a colour (`tone`), such as "2 of 3 brokers" as a warning.
// `local` is the state of the app's own local cluster, whose brokers are known even if they are down. A remote cluster has none.
import { plural } from '../../shared/text/numbers.ts'
import type { ClusterFigures, ClusterStatus } from '../../contract/views/cluster.ts'
import type { Diagnosis, ClusterBrief } from '../../contract/views/findings.ts'
import type { ClusterState, LocalState } from './cluster-state.ts'
import { detectLostQuorum } from './cluster-findings.ts'
import { listDownBrokers, countUnhealthyPartitions } from './partitions.ts'

type BrokerCounts = Pick<ClusterStatus, 'brokersUp' | 'brokersTotal'>

interface Counts extends BrokerCounts, Pick<ClusterStatus, 'reachable'> {
  readonly health: ReturnType<typeof countUnhealthyPartitions>
}

/** Returns undefined until the cluster has either responded or failed to. */
export function clusterBrief(cluster: ClusterState): ClusterBrief | undefined {
  const { brokers, failure, local } = cluster
  if (brokers === null && failure === null) return undefined
  const health = countUnhealthyPartitions(cluster)
  return summarizeHealth({ reachable: failure === null, ...countListedBrokers(cluster), health }, local ?? undefined)
}

function countListedBrokers(cluster: ClusterState): BrokerCounts {
  const { brokers, local } = cluster
  // All local brokers count as up here. `countDownBrokers` finds the stopped ones by their state.
  if (local !== null) return { brokersUp: local.brokers.length, brokersTotal: local.brokers.length }
  const brokersUp = brokers === null ? 0 : brokers.length
  return { brokersUp, brokersTotal: brokersUp + listDownBrokers(cluster).length }
}

/** The metadata shows a change only after a while, whereas the state of a local broker is known at once. The higher count wins. */
function countDownBrokers({ brokersTotal, brokersUp }: BrokerCounts, local: LocalState | undefined) {
  const missingFromMetadata = brokersTotal - brokersUp
  const localBrokers = local?.brokers ?? []
  const notRunningLocally = localBrokers.filter(it => it.state !== 'running').length
  return { down: Math.max(missingFromMetadata, notRunningLocally), total: Math.max(brokersTotal, localBrokers.length) }
}

/** Names the most important problem of the brokers and replicas. The tone is 'bad' if clients cannot produce or consume. */
function summarizeHealth({ brokersTotal, brokersUp, health, reachable }: Counts, local: LocalState | undefined): ClusterBrief {
  if (local !== undefined && detectLostQuorum(local) !== undefined) return { tone: 'bad', text: 'no controller' }
  if (!reachable) return { tone: 'bad', text: 'not reachable' }
  const { down, total } = countDownBrokers({ brokersTotal, brokersUp }, local)
  const areClientsAffected = health.offline > 0 || health.underMinIsr > 0
  const tone = areClientsAffected ? 'bad' : 'warn'
  // Brokers that are down are named first, because they explain the problems of the partitions.
  if (down > 0) return { tone, text: `${total - down} of ${plural(total, 'broker')}` }
  if (health.offline > 0) return { tone, text: `${plural(health.offline, 'partition')} without a leader` }
  if (health.underMinIsr > 0) return { tone, text: `${plural(health.underMinIsr, 'partition')} with too few replicas` }
  if (health.underReplicated > 0) return { tone, text: `${plural(health.underReplicated, 'partition')} out of sync` }
  return { tone: 'good', text: plural(total, 'broker') }
}

interface ListedCluster {
  readonly figures: Pick<ClusterFigures, 'brokersUp' | 'brokersTotal' | 'health' | 'topicCount'>
  readonly local: LocalState | undefined
  /** Undefined until a page of the cluster has been opened. */
  readonly diagnosis: Pick<Diagnosis, 'verdict' | 'brief'> | undefined
}

/** The status for the list of all clusters. */
export function buildListBrief({ diagnosis, figures, local }: ListedCluster): ClusterBrief {
  const brief = diagnosis?.brief ?? summarizeHealth({ ...figures, reachable: true }, local)
  if (brief.tone !== 'good') return brief
  // The brokers and replicas are healthy, but the diagnosis may have found another problem, for example in a consumer group.
  const { tone, main: verdictText = '' } = diagnosis?.verdict ?? {}
  if (tone === 'bad' || tone === 'warn') return { tone, text: verdictText.replace(/\.$/, '') }
  // A cluster omits the topics that the user may not describe.
  if (local === undefined && figures.topicCount === 0)
    return { tone: 'good', text: 'Reachable, but no topics are visible', seesNothing: true }
  return { tone: 'good', text: verdictText === 'All good.' ? 'All good' : 'All replicas in sync' }
}
