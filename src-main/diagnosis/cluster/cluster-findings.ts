// Finds problems of the cluster as a whole: outages, a lost quorum, lost records, failed connectors.
import { checkAccess } from './access.ts'
import { type ClusterState, type LocalState } from './cluster-state.ts'
import { checkDiskSpace } from './disk-space.ts'
import { findLostRecords } from './lost-records.ts'
import { findPartitionProblems, listDownBrokers } from './partitions.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { asSentence, distinct } from '../wording.ts'
import { formatList } from '../../shared/text/lists.ts'

const restartAdvice = 'Remove the cause. The brokers then restart automatically.'
const aboutCluster = { kind: 'cluster' } as const

/** Finds what is wrong with a cluster, causes first. Groups and clients are diagnosed separately. */
export function checkCluster(cluster: ClusterState): Draft[] {
  const outage = detectOutage(cluster)
  // The disk is measured directly, so that is known even if no broker responds.
  const diskSpace = checkDiskSpace(cluster.local?.disk)
  if (outage !== undefined) return [outage, ...diskSpace]
  if (!isRunning(cluster)) return diskSpace
  const lostRecords = cluster.local === null ? [] : findLostRecords(cluster.local)
  return [
    ...lostRecords,
    ...diskSpace,
    ...findPartitionProblems(cluster),
    ...checkLeftoverThrottles(cluster),
    ...checkAccess(cluster),
    ...cluster.connectors.flatMap(checkConnector),
  ]
}

function checkLeftoverThrottles(cluster: ClusterState): Draft[] {
  const { leftoverThrottles: leftovers, brokers } = cluster
  if (leftovers.length === 0) return []
  // A broker that is neither listed nor has any replicas may have been removed for good.
  const knownBrokers = new Set([...(brokers ?? []), ...listDownBrokers(cluster)])
  const isInUse = leftovers.some(it => it.type === 'topic' || knownBrokers.has(Number(it.name)))
  return [
    {
      id: 'throttle-remains',
      isHint: !isInUse,
      harmless: 'It only slows down replicas that are catching up.',
      sentence: `A replication throttle remains on ${formatList(leftovers.map(it => `${it.type} ${it.name}`))}.`,
      evidence: `The reassignment has ended, but Brokerbench could not remove its throttle: ${formatList(distinct(leftovers.map(it => it.reason)))}.`,
      cure: 'Allow changes on this connection, and start any broker that is down. Brokerbench then restores the previous settings.',
      about: aboutCluster,
    },
  ]
}

/** A remote cluster is assumed to be running. */
export const isRunning = ({ local }: ClusterState): boolean => local === null || local.brokers.some(it => it.state === 'running')

/** Detects an outage, which makes everything else that is known about the cluster stale. */
export function detectOutage(cluster: ClusterState): Draft | undefined {
  const { failure: connectionFailure, local } = cluster
  if (local !== null) {
    const lostQuorum = detectLostQuorum(local)
    if (lostQuorum !== undefined) return withPendingRestart(lostQuorum, local)
    if (local.state === 'failed') return describeFailure(local)
    // A cluster that is stopped, starting or stopping is expected to be unreachable.
    if (local.state !== 'running') return undefined
  }
  return connectionFailure === null ? undefined : describeUnreachable(connectionFailure)
}

function describeUnreachable(failure: string): Draft {
  const cure = 'Check that its brokers are running, and that the address and credentials of the connection are correct.'
  return {
    id: 'unreachable',
    harm: Harm.fromState('unavailable', [{ failure }]),
    sentence: 'The cluster cannot be reached.',
    evidence: failure,
    cure,
    about: aboutCluster,
  }
}

/**
 * A lost quorum normally advises starting the voters. That does not help if a voter has failed and is waiting for its automatic restart.
 * In that case, this adds the failure to the evidence, and advises removing its cause.
 */
function withPendingRestart(finding: Draft, { brokers, failure }: LocalState): Draft {
  if (failure === null) return finding
  const isVoterAwaitingRestart = brokers.some(it => it.isVoter && it.restart === 'pending')
  if (!isVoterAwaitingRestart) return finding
  return { ...finding, evidence: `${finding.evidence} ${asSentence(failure)}`, cure: restartAdvice }
}

function describeFailure(local: LocalState): Draft {
  // `restart` is set only for a broker that failed after it had started.
  const wasRunning = local.brokers.some(it => it.restart !== undefined)
  const isRestarting = local.brokers.some(it => it.restart === 'pending')
  return {
    id: 'cluster-failed',
    harm: Harm.fromState('unavailable', [local]),
    sentence: wasRunning ? 'The cluster has stopped.' : 'The cluster did not start.',
    evidence: local.failure === null ? '' : asSentence(local.failure),
    cure: isRestarting ? restartAdvice : 'Remove the cause, then start it again.',
    about: aboutCluster,
  }
}

/** A controller needs a majority of the voters. Starting voters count as up, or every start would raise this finding. */
export function detectLostQuorum({ brokers }: Pick<LocalState, 'brokers'>): Draft | undefined {
  const voters = brokers.filter(it => it.isVoter)
  const downVoterIds = voters.filter(it => it.state === 'stopped' || it.state === 'failed').map(it => it.brokerId)
  const majority = Math.floor(voters.length / 2) + 1
  const upVoterCount = voters.length - downVoterIds.length
  const missingVoters = majority - upVoterCount
  const isAnyBrokerUp = brokers.some(it => it.state === 'running' || it.state === 'starting')
  const lacksMajority = voters.length > 0 && missingVoters > 0
  // If no broker is up, the cluster has stopped as a whole, which is reported separately.
  return lacksMajority && isAnyBrokerUp ? describeLostQuorum(voters, downVoterIds, missingVoters) : undefined
}

function describeLostQuorum(voters: LocalState['brokers'], downVoterIds: readonly number[], missingVoters: number): Draft {
  const someVoters = `${downVoterIds.length} of ${voters.length} voters ${downVoterIds.length === 1 ? 'is' : 'are'}`
  const subjectText = downVoterIds.length === voters.length ? 'every voter is' : someVoters
  const startSeveral = `Start ${missingVoters === 1 ? 'one' : missingVoters} of the brokers ${formatList(downVoterIds)}.`
  return {
    id: 'no-controller',
    harm: Harm.fromState('unavailable', voters),
    sentence: `No controller: ${subjectText} down.`,
    evidence: `No leader can change until ${missingVoters === 1 ? 'one is' : `${missingVoters} are`} back.`,
    cure: downVoterIds.length === 1 ? `Start broker ${downVoterIds[0]}.` : startSeveral,
    about: aboutCluster,
  }
}

function checkConnector({ cause, name, state, tasks }: ClusterState['connectors'][number]): Draft[] {
  const failedTasks = tasks.filter(it => it.state === 'FAILED')
  const hasConnectorFailed = state === 'FAILED'
  if (!hasConnectorFailed && failedTasks.length === 0) return []
  const tasksSentence =
    failedTasks.length === 1
      ? `Task ${failedTasks[0]?.task} of the connector ${name} has failed.`
      : `${failedTasks.length} of ${tasks.length} tasks of the connector ${name} have failed.`
  return [
    {
      id: hasConnectorFailed ? 'connector-failed' : 'task-failed',
      harm: Harm.fromState('unavailable', hasConnectorFailed ? [{ name }] : failedTasks),
      sentence: hasConnectorFailed ? `The connector ${name} has failed.` : tasksSentence,
      evidence: cause ?? failedTasks[0]?.cause ?? '',
      cure: 'Remove the cause, then restart it: Kafka Connect does not restart it automatically.',
      about: { kind: 'connector', connector: name },
    },
  ]
}
