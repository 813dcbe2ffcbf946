import { plural } from '../../../shared/text/numbers.ts'
import type { ClusterFigures, ClusterStatus } from '../../../contract/views/cluster.ts'
import type { Diagnosis, ClusterBrief } from '../../../contract/views/findings.ts'
import type { ClusterState, LocalState } from './cluster-state.ts'
import { detectLostQuorum } from './cluster-findings.ts'
import { listDownBrokers, countUnhealthyPartitions } from './partitions.ts'

interface Counts extends Pick<ClusterStatus, 'reachable' | 'brokersUp' | 'brokersTotal'> {
  readonly health: ReturnType<typeof countUnhealthyPartitions>
}

export function clusterBrief(cluster: ClusterState): ClusterBrief | undefined {
  const { brokers, failure, local } = cluster
  if (brokers === null && failure === null) return undefined
  const brokersUp = local?.brokers.length ?? brokers?.length ?? 0
  const brokersTotal = local === null ? brokersUp + listDownBrokers(cluster).length : brokersUp
  return briefOf(
    { reachable: failure === null, brokersUp, brokersTotal, health: countUnhealthyPartitions(cluster) },
    local ?? undefined,
  )
}

/** Summarizes brokers and replicas, in the colour of the corresponding finding. Red means that clients cannot produce or consume. */
function briefOf({ brokersTotal, brokersUp, health, reachable }: Counts, local: LocalState | undefined): ClusterBrief {
  if (local !== undefined && detectLostQuorum(local) !== undefined) return { tone: 'bad', text: 'no controller' }
  if (!reachable) return { tone: 'bad', text: 'not reachable' }
  // The state of local brokers is known immediately, and that of remote brokers from the metadata.
  const total = Math.max(brokersTotal, local?.brokers.length ?? 0)
  const down = Math.max(local?.brokers.filter(it => it.state !== 'running').length ?? 0, brokersTotal - brokersUp)
  const tone = health.offline + health.underMinIsr > 0 ? 'bad' : 'warn'
  // Brokers that are down explain the problems of the partitions.
  if (down > 0) return { tone, text: `${total - down} of ${plural(total, 'broker')}` }
  if (health.offline > 0) return { tone, text: `${plural(health.offline, 'partition')} without a leader` }
  if (health.underMinIsr > 0) return { tone, text: `${plural(health.underMinIsr, 'partition')} with too few replicas` }
  if (health.underReplicated > 0) return { tone, text: `${plural(health.underReplicated, 'partition')} out of sync` }
  return { tone: 'good', text: plural(total, 'broker') }
}

interface Listed {
  readonly figures: Pick<ClusterFigures, 'brokersUp' | 'brokersTotal' | 'health' | 'topicCount'>
  readonly local: LocalState | undefined
  /** Undefined until a page of the cluster has been opened. */
  readonly diagnosis: Pick<Diagnosis, 'verdict' | 'brief'> | undefined
}

/** The status for the list of all clusters. */
export function listedBrief({ diagnosis, figures, local }: Listed): ClusterBrief {
  const brief = diagnosis?.brief ?? briefOf({ ...figures, reachable: true }, local)
  if (brief.tone !== 'good') return brief
  const { tone, main = '' } = diagnosis?.verdict ?? {}
  if (tone === 'bad' || tone === 'warn') return { tone, text: main.replace(/\.$/, '') }
  // A cluster omits the topics that the user may not describe.
  if (local === undefined && figures.topicCount === 0)
    return { tone: 'good', text: 'Reachable, but no topics are visible', seesNothing: true }
  return { tone: 'good', text: main === 'All good.' ? 'All good' : 'All replicas in sync' }
}
