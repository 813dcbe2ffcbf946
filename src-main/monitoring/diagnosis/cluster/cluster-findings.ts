import { checkAccess } from './access.ts'
import { type ClusterState, type LocalState } from './cluster-state.ts'
import { findLostRecords } from './lost-records.ts'
import { findPartitionProblems } from './partitions.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { asSentence } from '../wording.ts'
import { formatList } from '../../../shared/text/lists.ts'

const restartAdvice = 'Remove the cause. The brokers then restart automatically.'
const about = { kind: 'cluster' } as const

/** Finds what is wrong with a cluster, causes first. Groups and clients are diagnosed separately. */
export function checkCluster(cluster: ClusterState): Draft[] {
  const outage = detectOutage(cluster)
  if (outage !== undefined) return [outage]
  if (!isRunning(cluster)) return []
  const lostRecords = cluster.local === null ? [] : findLostRecords(cluster.local)
  return [
    ...lostRecords,
    ...findPartitionProblems(cluster),
    ...checkAccess(cluster),
    ...cluster.connectors.flatMap(checkConnector),
  ]
}

/** A remote cluster is assumed to be running. */
export const isRunning = ({ local }: ClusterState): boolean => local === null || local.brokers.some(it => it.state === 'running')

/** Detects an outage, which makes everything else that is known about the cluster stale. */
export function detectOutage(cluster: ClusterState): Draft | undefined {
  const { failure, local } = cluster
  const quorum = local === null ? undefined : detectLostQuorum(local)
  if (local !== null && quorum !== undefined) return withPendingRestart(quorum, local)
  if (local?.state === 'failed') return describeFailure(local)
  if (failure === null || (local !== null && local.state !== 'running')) return undefined
  const cure = 'Check that its brokers are running, and that the address and credentials of the connection are correct.'
  return {
    id: 'unreachable',
    role: 'outage',
    harm: Harm.fromState('unavailable', [{ failure }]),
    sentence: 'The cluster cannot be reached.',
    evidence: failure,
    cure,
    about,
  }
}

/** Starting brokers does not help while the cause of their failure lasts. */
function withPendingRestart(finding: Draft, { brokers, failure }: LocalState): Draft {
  if (failure === null || !brokers.some(it => it.isVoter && it.restart === 'pending')) return finding
  return { ...finding, evidence: `${finding.evidence} ${asSentence(failure)}`, cure: restartAdvice }
}

function describeFailure(local: LocalState): Draft {
  const wasRunning = local.brokers.some(it => it.restart !== undefined)
  const isRestarting = local.brokers.some(it => it.restart === 'pending')
  return {
    id: 'cluster-failed',
    role: 'outage',
    harm: Harm.fromState('unavailable', [local]),
    sentence: wasRunning ? 'The cluster has stopped.' : 'The cluster did not start.',
    evidence: local.failure === null ? '' : asSentence(local.failure),
    cure: isRestarting ? restartAdvice : 'Remove the cause, then start it again.',
    about,
  }
}

/** A controller needs a majority of the voters. Starting voters count as up, or every start would raise this finding. */
export function detectLostQuorum({ brokers }: Pick<LocalState, 'brokers'>): Draft | undefined {
  const voters = brokers.filter(it => it.isVoter)
  const down = voters.filter(it => it.state === 'stopped' || it.state === 'failed').map(it => it.brokerId)
  const majority = Math.floor(voters.length / 2) + 1
  const needed = majority - (voters.length - down.length)
  const isAnyBrokerUp = brokers.some(it => it.state === 'running' || it.state === 'starting')
  if (voters.length === 0 || needed <= 0 || !isAnyBrokerUp) return undefined
  const someVoters = `${down.length} of ${voters.length} voters ${down.length === 1 ? 'is' : 'are'}`
  const count = down.length === voters.length ? 'every voter is' : someVoters
  const startSeveral = `Start ${needed === 1 ? 'one' : needed} of the brokers ${formatList(down)}.`
  return {
    id: 'no-controller',
    role: 'outage',
    harm: Harm.fromState('unavailable', voters),
    sentence: `No controller: ${count} down.`,
    evidence: `No leader can change until ${needed === 1 ? 'one is' : `${needed} are`} back.`,
    cure: down.length === 1 ? `Start broker ${down[0]}.` : startSeveral,
    about,
  }
}

function checkConnector({ cause, name, state, tasks }: ClusterState['connectors'][number]): Draft[] {
  const failed = tasks.filter(it => it.state === 'FAILED')
  if (state !== 'FAILED' && failed.length === 0) return []
  const isWhole = state === 'FAILED'
  const aboutTasks =
    failed.length === 1
      ? `Task ${failed[0]?.task} of the connector ${name} has failed.`
      : `${failed.length} of ${tasks.length} tasks of the connector ${name} have failed.`
  return [
    {
      id: isWhole ? 'connector-failed' : 'task-failed',
      harm: Harm.fromState('unavailable', isWhole ? [{ name }] : failed),
      sentence: isWhole ? `The connector ${name} has failed.` : aboutTasks,
      evidence: cause ?? failed[0]?.cause ?? '',
      cure: 'Remove the cause, then restart it: Kafka Connect does not restart it automatically.',
      about: { kind: 'connector', connector: name },
    },
  ]
}
