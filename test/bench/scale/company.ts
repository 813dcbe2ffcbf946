// The cluster and the schema registry of the `scale` benchmark, and the oracle for what the app says about them.
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import type { RequestOf } from '../../../broker-core/kafka/protocol/api.ts'
import type { offsetFetch } from '../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import type { Lag } from '../../../src-main/contract/lag.ts'
import type { ClusterModel, GroupSpec } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { companyCluster } from '../../helpers/clusters/large-cluster/company-cluster.ts'
import { type ReceivedRequest, startLargeCluster } from '../../helpers/clusters/large-cluster/large-cluster.ts'
import type { Permissions } from '../../helpers/clusters/large-cluster/responder.ts'
import { startRegistry } from './registry.ts'

interface CompanyOptions {
  readonly scale: number
  readonly conditions: readonly string[]
  readonly isNearby: boolean
}

/** A topic and a group to open. The group's lag is constant, so its page can be checked. */
interface Visit {
  readonly topic: string
  readonly group: string
  readonly lag: number
}

/** A reported lag may be off by what is produced in this time, since committed and end offsets are read one after the other. */
const toleranceMs = 10_000

export async function startCompany({ scale, conditions, isNearby }: CompanyOptions) {
  const spec = companyCluster(scale, {
    hasGroupOnEveryTopic: conditions.includes('every-topic'),
    hasRebalanceStorm: conditions.includes('rebalances'),
  })
  const cluster = await startLargeCluster(nodeEnv({}), {
    ...spec,
    link: isNearby ? undefined : { roundTripMs: 50, megabitsPerSecond: 10 },
    slowBroker: conditions.includes('slow-broker') ? { id: 2, delayMs: 2_000 } : undefined,
    throttleMs: conditions.includes('quota') ? 500 : undefined,
  })
  const { model } = cluster
  const visits = pickVisits(model)
  const permissions = conditions.includes('few-topics') ? permitFewTopics(model, visits) : undefined
  const groups = permissions?.groups ?? [...model.groups.keys()]
  let polls = 0
  cluster.conditions.permissions = permissions
  cluster.conditions.onRequest = request => void (polls += Number(fetchesOffsets(request, groups[0])))
  const subjects = spec.topics.map(topic => `${topic.name}-value`)
  return {
    description: { bootstrap: cluster.bootstrap, registry: await startRegistry(subjects, cluster), visits },
    readCounters: () => ({
      polls,
      requests: cluster.traffic().requests,
      sentBytes: cluster.uplink.bytes,
      receivedBytes: cluster.downlink.bytes,
      byApi: Object.fromEntries(cluster.trafficByApi),
      failures: cluster.failures.map(String),
    }),
    checkLags: (reported: readonly (readonly [string, Lag])[]) => checkLags(model, groups, new Map(reported)),
  }
}

function fetchesOffsets({ api, body }: ReceivedRequest, group: string | undefined): boolean {
  return api === 'OffsetFetch' && (body as RequestOf<typeof offsetFetch>).groups.some(({ groupId }) => groupId === group)
}

const computeRate = (model: ClusterModel, group: GroupSpec): number =>
  model.listTopics(group).reduce((sum, topic) => sum + topic.partitions * (topic.recordsPerSecond ?? 0), 0)

/** Takes them from the end of the lists. A lag of four digits is unlikely to appear on the page by chance. */
function pickVisits(model: ClusterModel): Visit[] {
  const topics = [...model.topics.values()].filter(topic => topic.recordsPerSecond !== undefined && topic.partitions === 12)
  const groups = [...model.groups.values()].filter(
    group => computeRate(model, group) === 0 && model.computeLag(group.name).lag > 999,
  )
  return groups.slice(-2).map(({ name }, index) => ({
    topic: topics.at(-1 - index)?.name ?? '',
    group: name,
    lag: model.computeLag(name).lag,
  }))
}

function permitFewTopics(model: ClusterModel, visits: readonly Visit[]): Permissions {
  const visited = visits.flatMap(({ topic, group }) => [topic, ...(model.groups.get(group)?.topics ?? [])])
  const topics = [...[...model.topics.keys()].slice(0, 10), ...visited]
  const groups = [...model.groups.values()].filter(group => group.topics.every(topic => topics.includes(topic)))
  return { topics, groups: groups.map(group => group.name) }
}

/** Compares the lags only once all are known, so that the check does not delay the brokers' responses before that. */
function checkLags(model: ClusterModel, groups: readonly string[], reported: ReadonlyMap<string, Lag>) {
  const unknown = groups.filter(group => reported.get(group)?.kind !== 'exact').length
  const wrong = (unknown > 0 ? [] : groups).flatMap(group => {
    const lag = reported.get(group)
    if (lag?.kind !== 'exact' || wasLagEver(model, group, lag.records)) return []
    return [`${group}: ${lag.records} instead of ${model.computeLag(group).lag}`]
  })
  return { total: groups.length, unknown, wrong }
}

/** A figure may be old, but it must have been true. On idle topics it must be exact. */
function wasLagEver(model: ClusterModel, name: string, records: number): boolean {
  const group = model.groups.get(name)
  const tolerance = group === undefined ? 0 : (computeRate(model, group) * toleranceMs) / 1_000
  for (let atMs = model.elapsedMs(); atMs > -toleranceMs; atMs -= toleranceMs / 2)
    if (Math.abs(model.computeLag(name, atMs).lag - records) <= tolerance) return true
  return false
}
