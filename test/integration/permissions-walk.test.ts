import { expect, it } from 'vitest'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../broker-core/kafka/model/acls.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, ListenerKind } from '../../broker-core/kafka/protocol/api.ts'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { listGroups } from '../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeAcls } from '../../broker-core/kafka/protocol/messages/29-describe-acls.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { saslAuthenticate } from '../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { describeClientQuotas } from '../../broker-core/kafka/protocol/messages/48-describe-client-quotas.ts'
import { describeUserScramCredentials } from '../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { streamsGroupHeartbeat } from '../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../broker-core/kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import { streamsGroupDescribe } from '../../broker-core/kafka/protocol/messages/89-streams-group-describe.ts'
import {
  type Caller,
  connect,
  directCaller,
  forwardingCaller,
  type Listeners,
  passwordSignIn,
  requestBytes,
} from '../helpers/checks/permissions/callers.ts'
import { errorCodesIn } from '../helpers/checks/permissions/comparable.ts'
import { patternMember, requestsFor } from '../helpers/checks/permissions/play.ts'
import { addAcls, prepare, type Prepared } from '../helpers/checks/permissions/prepare.ts'
import { ask, type PlayedRequest, topics } from '../helpers/checks/permissions/requests.ts'
import { startSecuredNode } from '../helpers/checks/permissions/secured-node.ts'
import { shareMemberRequests, shareOffsetRequests } from '../helpers/checks/permissions/share-group-requests.ts'
import { harmfulRequests } from '../helpers/checks/permissions/special-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'

/** APIs that need no permission, as in Kafka. Their lists must omit what the user may not see. */
const needsNoAcl = {
  broker: [/^DescribeCluster/, /^(Metadata|DescribeTopicPartitions) of all/, /^List(Groups|Transactions)$/],
  // In the table, `nobody` is the other user, so it asks for a token of its own in both requests.
  both: [/^CreateDelegationToken( for another)?$/, /^DescribeDelegationToken/],
}

/** A client needs these before it has a user. */
const beforeSignIn: readonly Api[] = [apiVersions, saslHandshake, saslAuthenticate]

/** The request without markers, and the one with an invalid cursor, get a response without any permission check. */
const asksNothing = [/^WriteTxnMarkers$/, /not among them$/]

const refusal = /AUTHORIZATION_FAILED$|^DELEGATION_TOKEN_OWNER_MISMATCH$/

const isRefused = (answer: unknown): boolean =>
  typeof answer === 'string'
    ? answer.startsWith('envelope refused')
    : errorCodesIn(answer).some(code => refusal.test(errorName(code)))

function inEveryVersion(played: PlayedRequest, [min, max]: readonly number[]): readonly PlayedRequest[] {
  const versions = Array.from({ length: (max ?? 0) - (min ?? 0) + 1 }, (_, at) => ({ ...played, version: (min ?? 0) + at }))
  return versions.filter(it => {
    try {
      return requestBytes(it).length > 0
    } catch {
      // The request has a field that this version lacks.
      return false
    }
  })
}

/** The cluster's names and ids that appear in the response but not in the request. */
function revealed({ request }: PlayedRequest, answer: unknown, { idOf, token }: Prepared): readonly string[] {
  const secrets = [...topics, ...topics.map(idOf), '__consumer_offsets', 'g1', 'g2', 'tx-1', 'User:reader', token.tokenId]
  const [asked, answered] = [JSON.stringify(request), JSON.stringify(answer) ?? '']
  return secrets.filter(secret => answered.includes(`"${secret}"`) && !asked.includes(`"${secret}"`))
}

async function servedAt(listeners: Listeners, kind: ListenerKind): Promise<ReadonlyMap<number, readonly number[]>> {
  const connection = await connect(kind === 'broker' ? listeners.secured : listeners.controller, passwordSignIn('nobody'))
  const { apiKeys } = await connection.call(apiVersions, 0, apiVersions.request.zero)
  connection.close()
  return new Map(apiKeys.map(({ apiKey, maxVersion, minVersion }) => [apiKey, [minVersion, maxVersion]]))
}

/** Sends a request for every served API, in every version. Returns what went wrong. */
async function walk(caller: Caller, kind: ListenerKind, listeners: Listeners, prepared: Prepared): Promise<readonly string[]> {
  const served = await servedAt(listeners, kind)
  const all = [
    ...requestsFor(kind, prepared),
    ...harmfulRequests(prepared),
    ...shareMemberRequests,
    ...shareOffsetRequests,
    ask('', streamsGroupHeartbeat, 0, { ...streamsGroupHeartbeat.request.zero, groupId: 'g1', memberId: 'gone', memberEpoch: 5 }),
    ask('', streamsGroupTopologyDescriptionUpdate, 0, { ...streamsGroupTopologyDescriptionUpdate.request.zero, groupId: 'g1' }),
    ask('', streamsGroupDescribe, 0, { ...streamsGroupDescribe.request.zero, groupIds: ['g1'] }),
  ].filter(({ api }) => served.has(api.key))
  const covered = new Set([...all.map(({ api }) => api), ...beforeSignIn].map(({ key }) => key))
  const problems = [...served.keys()].filter(key => !covered.has(key)).map(key => `there is no request for the API ${key}`)
  const open = [...asksNothing, ...needsNoAcl.both, ...(kind === 'broker' ? needsNoAcl.broker : [])]
  for (const played of all) {
    const answer = await caller.send(played)
    if (!isRefused(answer) && !open.some(name => name.test(played.name))) problems.push(`${played.name} is not refused`)
    for (const one of inEveryVersion(played, served.get(played.api.key) ?? []))
      for (const secret of revealed(one, await caller.send(one), prepared))
        problems.push(`${one.name} v${one.version} reveals ${secret}`)
  }
  caller.close()
  return problems
}

const anyAcl = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, principalFilter: null, hostFilter: null }
const ends = topics.map(name => ({ name, partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }] }))
const settings = [{ resourceType: 2, resourceName: 'orders', configurationKeys: ['retention.ms', 'segment.ms'] }]

const views: readonly PlayedRequest[] = [
  ask('', metadata, 12, { ...metadata.request.zero, topics: null }),
  ask('', listOffsets, 7, { ...listOffsets.request.zero, replicaId: -1, topics: ends }),
  ask('', listGroups, 4, listGroups.request.zero),
  ask('', describeAcls, 3, { ...anyAcl, operation: 1, permissionType: 1 }),
  ask('', describeConfigs, 4, { ...describeConfigs.request.zero, resources: settings }),
  ask('', describeClientQuotas, 1, { components: [], strict: false }),
  ask('', describeUserScramCredentials, 0, { users: null }),
]

/** What an administrator sees of the cluster, as one text for each view. */
async function stateOf({ plain }: Listeners): Promise<readonly string[]> {
  const caller = directCaller(plain)
  const state: string[] = []
  for (const view of views) state.push(JSON.stringify(await caller.send(view)))
  caller.close()
  return state
}

it('SEC-13, SEC-14: on every kind of listener, a user without ACLs changes nothing and learns nothing', async () => {
  const listeners = await startSecuredNode()
  const prepared = await prepare(listeners)
  const before = await stateOf(listeners)
  const nobody = passwordSignIn('nobody')
  expect({
    broker: await walk(directCaller(listeners.secured, nobody), 'broker', listeners, prepared),
    controller: await walk(directCaller(listeners.controller, nobody), 'controller', listeners, prepared),
    envelope: await walk(forwardingCaller(listeners.controller, 'nobody'), 'controller', listeners, prepared),
  }).toEqual({ broker: [], controller: [], envelope: [] })
  expect(await stateOf(listeners)).toEqual(before)

  // The same requests are not harmless: when a super user sends them, every view changes.
  const admin = directCaller(listeners.secured, passwordSignIn('admin'))
  for (const played of harmfulRequests(prepared)) await admin.send(played)
  admin.close()
  await eventually(
    async () => (await stateOf(listeners)).every((view, at) => view !== before[at]) || undefined,
    'all has changed',
  )
})

it('CG-10: a pattern matches a topic as soon as the member may describe it', async () => {
  const listeners = await startSecuredNode()
  const prepared = await prepare(listeners)
  const reader = directCaller(listeners.secured, passwordSignIn('reader'))
  const nextAssignment = patternMember(reader, 'pattern-reader', prepared)
  expect(await nextAssignment()).toEqual(['orders'])
  const connection = await connect(listeners.plain)
  await addAcls(connection, [
    {
      resourceType: aclResource.topic,
      resourceName: 'secret',
      resourcePatternType: aclPattern.literal,
      principal: 'User:reader',
      host: '*',
      operation: aclOperation.describe,
      permissionType: aclPermission.allow,
    },
  ])
  connection.close()
  expect(await nextAssignment()).toEqual(['orders', 'secret'])
  reader.close()
})
