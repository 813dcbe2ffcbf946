import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../../../broker-core/kafka/model/acls.ts'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { ListenerKind } from '../../../../broker-core/kafka/protocol/api.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { createPartitions } from '../../../../broker-core/kafka/protocol/messages/37-create-partitions.ts'
import { describeQuorum } from '../../../../broker-core/kafka/protocol/messages/55-describe-quorum.ts'
import { consumerGroupHeartbeat } from '../../../../broker-core/kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { consumerGroupDescribe } from '../../../../broker-core/kafka/protocol/messages/69-consumer-group-describe.ts'
import { shareGroupHeartbeat } from '../../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import type { SaslCredentials } from '../../../../broker-core/kafka/wire/sasl-client.ts'
import { eventually } from '../../waiting/eventually.ts'
import { type Caller, connect, directCaller, forwardingCaller, inEnvelope, type Listeners, passwordSignIn } from './callers.ts'
import { comparable, errorCodesIn } from './comparable.ts'
import { addAcls, prepare, type Prepared } from './prepare.ts'
import { ask, type PlayedRequest, requests, topics } from './requests.ts'
import { sharedTopics, shareGroupId, shareMemberRequests, shareOffsetRequests } from './share-group-requests.ts'
import { clusterRequests, hiddenTopicRequests, nodeRequests, tokenRequests } from './special-requests.ts'
import { users } from './users.ts'

/** By request, then by user. */
export type Answers = Record<string, Record<string, unknown>>

const quorumOf = ask('', describeQuorum, 1, { topics: [] })

/** The requests for the APIs of one kind of listener. */
export function requestsFor(listener: ListenerKind, prepared: Prepared): readonly PlayedRequest[] {
  const envelopes = [inEnvelope(quorumOf, 'admin'), inEnvelope(quorumOf, null)].map(it => ({ ...it, isOnlyTried: true }))
  const all = [...requests, ...hiddenTopicRequests(prepared), ...tokenRequests(prepared), ...clusterRequests]
  return [...all, ...nodeRequests, ...envelopes]
    .filter(({ api }) => api.listeners.includes(listener))
    .map(it => (listener === 'controller' && it.api.name === 'Fetch' ? { ...it, isOnlyTried: true } : it))
}

const refusals = new Set(['CLUSTER_AUTHORIZATION_FAILED', 'PRINCIPAL_DESERIALIZATION_FAILURE'])

function summaryOf(played: PlayedRequest, answer: unknown): unknown {
  if (played.isOnlyTried !== true || typeof answer === 'string') return comparable(answer)
  return (
    errorCodesIn(answer)
      .map(errorName)
      .find(name => refusals.has(name)) ?? 'passed'
  )
}

class Table {
  readonly answers: Answers = {}

  note(row: string, user: string, answer: unknown): void {
    this.answers[row] = { ...this.answers[row], [user]: answer }
  }

  async play(place: string, user: string, caller: Caller, played: readonly PlayedRequest[]): Promise<void> {
    for (const one of played) this.note(`${place}: ${one.name}`, user, summaryOf(one, await caller.send(one)))
    caller.close()
  }
}

const byToken = 'writer with a token'

function signIns({ token }: Prepared): readonly (readonly [user: string, sasl: SaslCredentials])[] {
  const password = Buffer.from(token.hmac).toString('base64')
  const withToken = { mechanism: 'SCRAM-SHA-256', username: token.tokenId, password, isToken: true } as const
  return [...users.map(name => [name, passwordSignIn(name)] as const), [byToken, withToken]]
}

/** Every user sends every request to the broker, to the controller, and in an envelope to the controller. */
export async function playEverything(listeners: Listeners): Promise<Answers> {
  const { controller, secured } = listeners
  const prepared = await prepare(listeners)
  const table = new Table()
  const [ofBroker, ofController] = [requestsFor('broker', prepared), requestsFor('controller', prepared)]
  for (const [user, sasl] of signIns(prepared)) await table.play('broker', user, directCaller(secured, sasl), ofBroker)
  for (const [user, sasl] of signIns(prepared)) await table.play('controller', user, directCaller(controller, sasl), ofController)
  for (const user of users) await table.play('envelope', user, forwardingCaller(controller, user), ofController)
  await table.play('envelope', byToken, forwardingCaller(controller, 'writer', true), ofController)
  await playSubscriptions(table, listeners, prepared)
  await playDeletions(table, listeners)
  return table.answers
}

const joining = {
  ...consumerGroupHeartbeat.request.zero,
  memberId: 'bWVtYmVyLW9mLXRoZS10YQ',
  rebalanceTimeoutMs: 60_000,
  topicPartitions: [],
}

/**
 * A member that subscribes to a pattern. Each call sends heartbeats until it gets an assignment, and resolves with the names of its
 * topics, or with the error.
 */
export function patternMember(caller: Caller, groupId: string, { idOf }: Prepared): () => Promise<unknown> {
  let memberEpoch = 0
  const heartbeatOnce = async () => {
    const unchanged = { ...consumerGroupHeartbeat.request.zero, memberId: joining.memberId }
    const fields = memberEpoch === 0 ? { ...joining, subscribedTopicRegex: '(orders|secret).*' } : unchanged
    const played = ask('', consumerGroupHeartbeat, 1, { ...fields, groupId, memberEpoch })
    const answer = (await caller.send(played)) as typeof consumerGroupHeartbeat.response.zero
    if (answer.errorCode !== 0) return errorName(answer.errorCode)
    memberEpoch = answer.memberEpoch
    const assigned = topics.filter(name => answer.assignment?.topicPartitions.some(({ topicId }) => topicId === idOf(name)))
    return assigned.length === 0 ? undefined : assigned
  }
  return () => eventually(heartbeatOnce, `${groupId} has an assignment`)
}

async function playSubscriptions(table: Table, { plain, secured }: Listeners, prepared: Prepared): Promise<void> {
  for (const user of ['admin', 'reader', 'almost', 'viewer', 'nobody']) {
    const caller = directCaller(secured, passwordSignIn(user))
    table.note('broker: topics assigned for a pattern', user, await patternMember(caller, `pattern-${user}`, prepared)())
    caller.close()
  }
  const connection = await connect(plain)
  await connection.call(consumerGroupHeartbeat, 1, {
    ...joining,
    groupId: 'pattern-none',
    subscribedTopicNames: ['secret-missing'],
  })
  connection.close()
  for (const user of users) {
    const asking = await connect(secured, passwordSignIn(user))
    const groupIds = ['pattern-admin', 'pattern-reader', 'pattern-none']
    const { groups } = await asking.call(consumerGroupDescribe, 1, { groupIds, includeAuthorizedOperations: false })
    for (const { errorCode: code, groupId, groupState, members } of groups)
      table.note(`broker: ConsumerGroupDescribe of ${groupId}`, user, [errorName(code), groupState !== '', members.length])
    asking.close()
  }
}

/** Each user tries to delete topics of its own, by name and by id. `almost` may delete those that it may not describe. */
async function playDeletions(table: Table, { plain, secured }: Listeners): Promise<void> {
  const connection = await connect(plain)
  const deleters = ['nobody', 'viewer', 'almost']
  const names = deleters.flatMap(user => [`secret-1-${user}`, `secret-2-${user}`])
  const wanted = names.map(name => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }))
  const created = await connection.call(createTopics, 7, { topics: wanted, timeoutMs: 10_000, validateOnly: false })
  connection.close()
  for (const user of deleters) {
    const topicId = created.topics.find(({ name }) => name === `secret-2-${user}`)?.topicId ?? zeroUuid
    const both = [
      { name: `secret-1-${user}`, topicId: zeroUuid },
      { name: null, topicId },
    ]
    const played = ask('that exist', deleteTopics, 6, { topics: both, topicNames: [], timeoutMs: 10_000 })
    await table.play('broker', user, directCaller(secured, passwordSignIn(user)), [played])
  }
}

/** Every user asks about a share group while it has a member, and changes its offsets afterwards. */
export async function playShareGroups(listeners: Listeners): Promise<Answers> {
  await prepare(listeners)
  const table = new Table()
  const playAll = async (played: readonly PlayedRequest[]) => {
    for (const user of users) await table.play('broker', user, directCaller(listeners.secured, passwordSignIn(user)), played)
  }
  const connection = await connect(listeners.plain)
  const member = { groupId: shareGroupId, memberId: 'worker', rackId: null, subscribedTopicNames: sharedTopics }
  const beat = (memberEpoch: number) => connection.call(shareGroupHeartbeat, 1, { ...member, memberEpoch })
  await eventually(async () => (await beat(0)).assignment?.topicPartitions[1], 'the member has both topics')
  await playAll(shareMemberRequests)
  await beat(-1)
  connection.close()
  await playAll(shareOffsetRequests)
  return table.answers
}

const missingTopics = ['orders-later', 'new-later'].map(name => ({ name, topicId: zeroUuid }))

/** For a node without topic auto-creation, whose controller listener requires no authentication. */
export async function playWithoutCreation(listeners: Listeners): Promise<Answers> {
  const prepared = await prepare(listeners)
  const table = new Table()
  const missing = ask('of missing topics', metadata, 12, {
    ...metadata.request.zero,
    topics: missingTopics,
    allowAutoTopicCreation: true,
  })
  const aboutTokens = requestsFor('controller', prepared).filter(({ api }) => /^(Create|Renew|Expire)Delegation/.test(api.name))
  for (const [user, sasl] of signIns(prepared))
    await table.play('broker', user, directCaller(listeners.secured, sasl), [missing, ...aboutTokens])
  await table.play('controller', 'ANONYMOUS', directCaller(listeners.controller), aboutTokens)
  return table.answers
}

const ipv6Hosts = { long: '0:0:0:0:0:0:0:1', short: '::1', other: '0:0:0:0:0:0:0:2', ipv4: '127.0.0.1' }

/** For a node whose secured listener is on `::1`. Metadata is checked by the broker, CreatePartitions by the controller. */
export async function playIpv6Hosts({ plain, secured }: Listeners): Promise<Answers> {
  const acl = (resourceName: string, host: string, permissionType: number) => ({
    resourceType: aclResource.topic,
    resourceName,
    resourcePatternType: aclPattern.literal,
    principal: 'User:nobody',
    host,
    operation: aclOperation.all,
    permissionType,
  })
  const acls = Object.entries(ipv6Hosts).flatMap(([form, host]) => [
    acl(`allow-${form}`, host, aclPermission.allow),
    acl(`deny-${form}`, host, aclPermission.deny),
    acl(`deny-${form}`, '*', aclPermission.allow),
  ])
  const connection = await connect(plain)
  await addAcls(connection, acls)
  connection.close()
  const played = [...new Set(acls.map(it => it.resourceName)), 'without-acls'].flatMap(name => [
    ask(`of ${name}`, metadata, 12, {
      ...metadata.request.zero,
      topics: [{ name, topicId: zeroUuid }],
      allowAutoTopicCreation: false,
    }),
    ask(`of ${name}`, createPartitions, 3, {
      topics: [{ name, count: 2, assignments: null }],
      timeoutMs: 5000,
      validateOnly: true,
    }),
  ])
  const table = new Table()
  await table.play('broker', 'nobody', directCaller(secured, passwordSignIn('nobody')), played)
  return table.answers
}
