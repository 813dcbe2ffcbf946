// Where `lag` reads the groups: in the command's own process, or in the running app if only that has the connection's secrets.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { isDenial } from '../../../base/missing-permission.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import { type HistoryRequest, rebuildHistory } from '../../../sampling/past-lag/rebuild-history.ts'
import { findOfflineCoordinators } from '../../../sampling/groups/offline-coordinators.ts'
import type { CommandCluster } from '../../connection/command-cluster.ts'
import type { AppConnection } from '../../connection/resolve-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { isConsumerGroup, listConsumerGroups } from '../../kafka/groups/consumer-groups.ts'
import { describeGroupsInBatches } from '../../kafka/groups/read-groups.ts'
import { CommandFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { fetchLagsOfGroups, type GroupLags, toGroupLags } from './fetch-lags.ts'
import type { GroupHistory } from './read-history.ts'

type GroupResult = GroupLags | { readonly groupId: string; readonly error: Error }

interface ListedGroups {
  readonly ids: readonly string[]
  fetchLags(): Promise<readonly GroupResult[]>
}

type GroupReader = { readonly client: KafkaClient; readonly app?: never } | { readonly app: AppCalls; readonly client?: never }

export type GroupSource = GroupReader & {
  /** Lists the consumer groups, and those of `extraTypes`. */
  listGroups(extraTypes: readonly ('streams' | 'share')[]): Promise<ListedGroups>
  fetchLags(groups: readonly string[]): Promise<readonly GroupResult[]>
  listOfflineCoordinators(): Promise<Iterable<readonly [brokerId: number, stateText: string]>>
  rebuildHistory(request: HistoryRequest): Promise<GroupHistory>
}

export async function openGroupSource(cluster: CommandCluster): Promise<GroupSource> {
  const { secretsHolder } = cluster.resolved
  const { io } = cluster.context
  if (secretsHolder !== undefined) return createAppSource(connectToApp(secretsHolder), io.signal)
  return createClientSource(await cluster.connect(), io)
}

/** Reading `io.signal` takes over Ctrl-C, so only a request that can be cancelled does so. */
function createClientSource(client: KafkaClient, io: Pick<CommandIo, 'signal'>): GroupSource {
  async function fetchLags(groups: Parameters<typeof describeGroupsInBatches>[1]) {
    const results: GroupResult[] = []
    for await (const batch of describeGroupsInBatches(client, groups)) results.push(...(await fetchLagsOfGroups(client, batch)))
    return results
  }
  const allTopics = null
  return {
    client,
    async listGroups(extraTypes) {
      const groups = await listConsumerGroups(client, extraTypes)
      return { ids: groups.map(it => it.groupId), fetchLags: () => fetchLags(groups) }
    },
    fetchLags,
    listOfflineCoordinators: async () => findOfflineCoordinators(await client.refresh(allTopics)),
    rebuildHistory: request => rebuildHistory(client, request, io.signal),
  }
}

const concurrentGroupsMax = 16

function createAppSource(app: AppCalls, signal: AbortSignal): GroupSource {
  const { connection } = app
  const fetchLags = (groups: readonly string[]) =>
    mapConcurrently(groups, concurrentGroupsMax, groupId =>
      fetchDetailFromApp(app, groupId, signal).then(toGroupLags, (error: unknown) => {
        if (error instanceof FailureError && error.failure.kafkaError !== undefined) return { groupId, error }
        throw error
      }),
    )
  let offlineCoordinators: readonly (readonly [number, string])[] = []
  return {
    app,
    async listGroups(extraTypes) {
      const states = await app.call('groups.states', { connection, checksCoordinators: true }, { signal })
      const [failedBrokerId] = states.failedBrokerIds
      if (failedBrokerId !== undefined) throw new CommandFailure(`broker ${failedBrokerId} did not list its groups`)
      offlineCoordinators = states.offlineCoordinators ?? []
      const ids = states.groups.filter(it => isConsumerGroup(it, extraTypes)).map(it => it.group)
      return { ids, fetchLags: () => fetchLags(ids) }
    },
    fetchLags,
    listOfflineCoordinators: async () => offlineCoordinators,
    rebuildHistory: request => app.call('groups.rebuildHistory', { ...request, connection }, { signal }),
  }
}

export const fetchDetailFromApp = (app: AppCalls, group: string, signal: AbortSignal): Promise<GroupDetail> =>
  app.call('groups.detail', { connection: app.connection, group, skipsSampler: true }, { signal })

/** Like `isDenial`, but also for an error of the app. */
export const isGroupDenial = (error: unknown): boolean =>
  isDenial(error) || (error instanceof FailureError && error.failure.kafkaError?.endsWith('_AUTHORIZATION_FAILED') === true)

/** An app that has sampled for less than this knows no more than the command can find out. */
const samplerWarmUpMs = 10_000

/** Returns the observer if it knows more than the command can find out. On a remote cluster, that takes some sampling. */
export async function findWatchingApp(observer: AppConnection | undefined, signal: AbortSignal): Promise<AppCalls | undefined> {
  const app = observer && connectToApp(observer)
  if (app === undefined || app.connection === 'local') return app
  const request = { connection: app.connection, isPassive: true }
  const sampled = await app.call('findings.sampled', request, { signal }).catch(() => undefined)
  return (sampled?.durationMs ?? 0) >= samplerWarmUpMs ? app : undefined
}
