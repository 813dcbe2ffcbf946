import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import { deleteGroups as deleteGroupsApi } from '../../kafka/protocol/messages/42-delete-groups.ts'
import { leaveGroup } from '../../kafka/protocol/messages/13-leave-group.ts'
import { describeGroups } from '../../kafka/protocol/messages/15-describe-groups.ts'
import { listGroups as listGroupsApi } from '../../kafka/protocol/messages/16-list-groups.ts'
import { type Outcome, KafkaClientError, outcomeOf, throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'

/** The type of a group. `consumer` is the protocol of KIP-848; `unknown` is a type that is newer than this client. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams' | 'unknown'

export interface ListedGroup {
  readonly groupId: string
  readonly type: GroupType
  /** `consumer` for groups of consumers. Empty for groups that have only committed offsets. */
  readonly protocolType: string
  /** `Stable`, `Empty`, `PreparingRebalance`, `Dead`, and so on. Empty if the broker does not report it. */
  readonly state: string
  /** The broker that listed the group. */
  readonly coordinatorId: number
}

export interface GroupListing {
  /** Sorted by id. */
  readonly groups: readonly ListedGroup[]
  /** Brokers that did not respond, so their groups are missing. */
  readonly silentBrokers: readonly { readonly brokerId: number; readonly error: KafkaClientError }[]
}

/** Lists all groups by asking every broker for those that it coordinates. Throws only if none responds. */
export async function listGroups(client: KafkaClient, options: RetryOptions = {}): Promise<GroupListing> {
  const { brokers } = await client.refresh([], options)
  const listings = await Promise.all([...brokers.keys()].map(brokerId => listGroupsAtBroker(client, brokerId, options)))
  const silentBrokers = listings.flatMap(it => ('error' in it ? [it] : []))
  if (silentBrokers.length === listings.length && silentBrokers[0] !== undefined) throw silentBrokers[0].error
  const groups = listings.flatMap(it => ('groups' in it ? it.groups : []))
  return { groups: deduplicateAndSort(groups), silentBrokers }
}

type BrokerListing = { readonly groups: readonly ListedGroup[] } | GroupListing['silentBrokers'][number]

/** Lists the groups that one broker coordinates, or returns its error. Retries while the broker is still loading groups. */
async function listGroupsAtBroker(client: KafkaClient, brokerId: number, options: RetryOptions): Promise<BrokerListing> {
  try {
    const groups = await client.retry(
      async () => {
        // A request with only default values has no filters.
        const body = listGroupsApi.request.zero
        const reply = await client.send(listGroupsApi, body, { to: 'broker', nodeId: brokerId }, signalOf(options))
        throwOnError(reply.errorCode, { api: listGroupsApi.name, broker: `broker ${brokerId}` })
        return reply.groups.map(it => ({
          groupId: it.groupId,
          type: parseGroupType(it.groupType),
          protocolType: it.protocolType,
          state: it.groupState,
          coordinatorId: brokerId,
        }))
      },
      { timeoutMs: 5_000, ...options },
    )
    return { groups: await addMissingStates(client, brokerId, groups, options) }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || ['CANCELLED', 'CLOSED'].includes(error.code)) throw error
    return { brokerId, error }
  }
}

const groupsPerDescribeMax = 500

/** Before Kafka 2.6 (KIP-518), only DescribeGroups reports the state. It stays empty if the user may not describe the group. */
async function addMissingStates(
  client: KafkaClient,
  nodeId: number,
  groups: readonly ListedGroup[],
  options: RetryOptions,
): Promise<readonly ListedGroup[]> {
  const ids = groups.filter(group => group.state === '').map(group => group.groupId)
  const states = new Map<string, string>()
  for (let at = 0; at < ids.length; at += groupsPerDescribeMax) {
    const body = { groups: ids.slice(at, at + groupsPerDescribeMax), includeAuthorizedOperations: false }
    const reply = await client.send(describeGroups, body, { to: 'broker', nodeId }, signalOf(options)).catch(() => undefined)
    if (reply === undefined) break
    for (const group of reply.groups) if (group.errorCode === 0) states.set(group.groupId, group.groupState)
  }
  return states.size === 0 ? groups : groups.map(group => ({ ...group, state: states.get(group.groupId) ?? group.state }))
}

const groupTypes: readonly GroupType[] = ['classic', 'consumer', 'share', 'streams']

/** Depending on their version, brokers write `Classic` or `classic`. Those that report no type have only classic groups. */
const parseGroupType = (text: string): GroupType =>
  text === '' ? 'classic' : (groupTypes.find(type => type === text.toLowerCase()) ?? 'unknown')

/** While a coordinator moves, two brokers may list the same group. Either entry will do. */
function deduplicateAndSort(groups: readonly ListedGroup[]): readonly ListedGroup[] {
  const byId = new Map(groups.map(group => [group.groupId, group]))
  return [...byId.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
}

/** Deletes groups without members, including their offsets. Returns one result per group. */
export function deleteGroups(
  client: KafkaClient,
  groupIds: readonly string[],
  options: RetryOptions = {},
): Promise<readonly (Outcome & { readonly groupId: string })[]> {
  return Promise.all(
    groupIds.map(async groupId => {
      const result = await client.retry(async () => {
        const destination = { to: 'coordinator', of: 'group', key: groupId } as const
        const reply = await client.send(deleteGroupsApi, { groupsNames: [groupId] }, destination, signalOf(options))
        const groupResult = reply.results[0]
        throwIfCoordinatorMoved(groupResult?.errorCode ?? -1, groupId)
        return groupResult
      }, options)
      return { groupId, ...outcomeOf(result?.errorCode ?? -1, result?.errorMessage) }
    }),
  )
}

/** Removes members from their group at once. Those that are still running join again; those that have left are no error. */
export function removeMembers(
  client: KafkaClient,
  groupId: string,
  removed: readonly { readonly memberId: string; readonly instanceId: string | null }[],
): Promise<void> {
  const reason = 'member was removed by an admin'
  const members = removed.map(({ memberId, instanceId }) => ({ memberId, groupInstanceId: instanceId, reason }))
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const reply = await client.send(leaveGroup, { groupId, memberId: '', members }, destination, { versionMin: 3 })
    for (const { errorCode } of [reply, ...reply.members])
      if (errorName(errorCode) !== 'UNKNOWN_MEMBER_ID') throwOnError(errorCode, { api: leaveGroup.name, group: groupId })
  })
}

const coordinatorErrors: ReadonlySet<KafkaErrorName> = new Set([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
])

/** Throws if the coordinator has moved or is not ready, so that the caller's retry loop tries again. Other errors are ignored. */
export function throwIfCoordinatorMoved(code: number, group: string): void {
  const error = errorName(code)
  if (coordinatorErrors.has(error)) throw new KafkaClientError(error, { group })
}
