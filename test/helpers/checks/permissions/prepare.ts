import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import type { Api, RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { initProducerId } from '../../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { describeAcls } from '../../../../broker-core/kafka/protocol/messages/29-describe-acls.ts'
import { createAcls } from '../../../../broker-core/kafka/protocol/messages/30-create-acls.ts'
import { createDelegationToken } from '../../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { describeDelegationToken } from '../../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import type { OutboundConnection } from '../../../../broker-core/kafka/wire/outbound-connection.ts'
import { eventually } from '../../waiting/eventually.ts'
import { connect, type Listeners, passwordSignIn } from './callers.ts'
import { topics } from './requests.ts'
import { creations } from './users.ts'

/** What differs from one cluster to the next. */
export interface Prepared {
  readonly idOf: (topic: string) => string
  /** It belongs to `writer`. `reader` and `renewer` may renew it. */
  readonly token: { readonly tokenId: string; readonly hmac: Uint8Array }
}

async function untilReady<A extends Api>(
  connection: OutboundConnection,
  api: A,
  version: number,
  request: RequestOf<A>,
  isReady: (response: ResponseOf<A>) => boolean,
): Promise<void> {
  await eventually(async () => {
    const response: ResponseOf<A> = await connection.call(api, version, request)
    if (isReady(response)) return true
    throw new Error(JSON.stringify(response))
  }, `${api.name} succeeds`)
}

async function createTopicsAndGroups(connection: OutboundConnection): Promise<void> {
  const wanted = topics.map(name => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }))
  await connection.call(createTopics, 5, { topics: wanted, timeoutMs: 10_000, validateOnly: false })
  const keys = ['g1', 'g2']
  await untilReady(
    connection,
    findCoordinator,
    4,
    { ...findCoordinator.request.zero, coordinatorKeys: keys },
    ({ coordinators }) => coordinators.every(({ errorCode }) => errorCode === 0),
  )
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedLeaderEpoch: -1, committedMetadata: '' }]
  const committed = topics.map(name => ({ name, topicId: zeroUuid, partitions }))
  for (const groupId of keys)
    await untilReady(
      connection,
      offsetCommit,
      8,
      { ...offsetCommit.request.zero, groupId, generationIdOrMemberEpoch: -1, topics: committed },
      response => response.topics.every(topic => topic.partitions.every(({ errorCode }) => errorCode === 0)),
    )
  const ofTransaction = { ...findCoordinator.request.zero, keyType: 1, coordinatorKeys: ['tx-1'] }
  await untilReady(connection, findCoordinator, 4, ofTransaction, ({ coordinators }) =>
    coordinators.every(({ errorCode }) => errorCode === 0),
  )
  const transaction = { ...initProducerId.request.zero, transactionalId: 'tx-1', transactionTimeoutMs: 60_000 }
  await untilReady(connection, initProducerId, 4, transaction, ({ errorCode }) => errorCode === 0)
}

/** Resolves when the broker knows the ACLs. */
export async function addAcls(connection: OutboundConnection, added: typeof creations): Promise<void> {
  await connection.call(createAcls, 3, { creations: added })
  const anyAcl = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }
  const filter = { ...anyAcl, resourceNameFilter: null, principalFilter: null, hostFilter: null }
  await untilReady(connection, describeAcls, 3, filter, ({ resources }) =>
    added.every(({ principal, resourceName }) =>
      resources.some(it => it.resourceName === resourceName && it.acls.some(acl => acl.principal === principal)),
    ),
  )
}

async function createToken({ secured }: Listeners): Promise<Prepared['token']> {
  const connection = await connect(secured, passwordSignIn('writer'))
  const renewers = ['reader', 'renewer'].map(principalName => ({ principalType: 'User', principalName }))
  const token = await connection.call(createDelegationToken, 3, {
    ...createDelegationToken.request.zero,
    renewers,
    maxLifetimeMs: -1,
  })
  await untilReady(connection, describeDelegationToken, 3, { owners: null }, ({ tokens }) => tokens.length > 0)
  connection.close()
  return token
}

/** Creates topics, offsets of two groups, a transactional id, the ACLs of the users, and a delegation token. */
export async function prepare(listeners: Listeners): Promise<Prepared> {
  const connection = await connect(listeners.plain)
  await createTopicsAndGroups(connection)
  await addAcls(connection, creations)
  const known = await connection.call(metadata, 12, { ...metadata.request.zero, topics: null })
  connection.close()
  const idOf = (topic: string) => known.topics.find(({ name }) => name === topic)?.topicId ?? zeroUuid
  return { idOf, token: await createToken(listeners) }
}
