// Creates the two SCRAM users of a secured local cluster: an administrator, and a user for the application under development.
import { pbkdf2, randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import { setupClientId } from '../../../broker-core/broker/cluster/listeners/client-hold.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../../broker-core/kafka/model/acls.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { createAcls } from '../../../broker-core/kafka/protocol/messages/30-create-acls.ts'
import { describeUserScramCredentials } from '../../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentials } from '../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { openConnection, type OutboundConnection } from '../../../broker-core/kafka/wire/outbound-connection.ts'
import type { ClusterSecurity } from './cluster-security.ts'
import type { ClusterUser } from './client-files.ts'
import { localSaslCredentials } from './secured-properties.ts'

/** SCRAM-SHA-256 and SCRAM-SHA-512, each with its code in Kafka's protocol and the size of its hash. */
const scramMechanisms = [
  { mechanism: 1, hash: 'sha256', bytes: 32 },
  { mechanism: 2, hash: 'sha512', bytes: 64 },
] as const
const iterations = 4096
const timeoutMs = 10_000
const pollMs = 5
const apiVersions = { createAcls: 3, alterCredentials: 0, describeCredentials: 0 }

/** The application user may do everything on these resource types, so that it works right away. Its ACLs can be narrowed later. */
const applicationResources = [aclResource.topic, aclResource.group, aclResource.transactionalId]

/**
 * Creates the missing users, and the application user's ACLs. The passwords and ACLs of existing users are left unchanged. Resolves when
 * all of these brokers know the users, because many clients give up after one failed authentication.
 */
export async function createUsers(brokers: readonly Endpoint[], security: ClusterSecurity): Promise<void> {
  const { administrator, application } = security
  const [firstBroker] = brokers
  if (firstBroker === undefined) return
  const createdUsers = await withConnection(firstBroker, security, async connection => {
    const missingUsers = await findUnknownUsers([administrator, application], connection)
    // Create the users last, so that a broker that knows them also knows their ACLs.
    if (missingUsers.includes(application)) {
      const response = await connection.call(createAcls, apiVersions.createAcls, { creations: listApplicationAcls(application) })
      throwFirstError(response.results)
    }
    const upsertions = (await Promise.all(missingUsers.map(deriveCredentials))).flat()
    if (missingUsers.length > 0) {
      const response = await connection.call(alterUserScramCredentials, apiVersions.alterCredentials, {
        deletions: [],
        upsertions,
      })
      throwFirstError(response.results)
    }
    return missingUsers
  })
  if (createdUsers.length > 0)
    await Promise.all(brokers.map(broker => withConnection(broker, security, it => waitUntilKnown(createdUsers, it))))
}

async function withConnection<T>(
  broker: Endpoint,
  security: ClusterSecurity,
  use: (connection: OutboundConnection) => Promise<T>,
) {
  const sasl = localSaslCredentials(security)
  const options = { clientId: setupClientId, requestTimeoutMs: timeoutMs, ...(sasl === undefined ? {} : { sasl }) }
  const connection = await openConnection(broker, options, nodeEnv({ logger: { write: () => undefined } }))
  try {
    return await use(connection)
  } finally {
    connection.close()
  }
}

async function findUnknownUsers(users: readonly ClusterUser[], connection: OutboundConnection): Promise<readonly ClusterUser[]> {
  const { results } = await connection.call(describeUserScramCredentials, apiVersions.describeCredentials, { users: null })
  return users.filter(({ name }) => !results.some(({ user }) => user === name))
}

/** Waits until the broker knows these users. A timeout is not an error, because a lagging broker catches up later. */
async function waitUntilKnown(users: readonly ClusterUser[], connection: OutboundConnection): Promise<void> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += pollMs) {
    const unknownUsers = await findUnknownUsers(users, connection)
    if (unknownUsers.length === 0) return
    await wait(pollMs)
  }
}

async function deriveCredentials({ name, password }: ClusterUser) {
  return await Promise.all(
    scramMechanisms.map(async ({ bytes, hash, mechanism }) => {
      const salt = randomBytes(24)
      const saltedPassword = await promisify(pbkdf2)(password, salt, iterations, bytes, hash)
      return { name, mechanism, iterations, salt, saltedPassword }
    }),
  )
}

const listApplicationAcls = ({ name }: ClusterUser) =>
  applicationResources.map(resourceType => ({
    resourceType,
    resourceName: '*',
    resourcePatternType: aclPattern.literal,
    principal: `User:${name}`,
    host: '*',
    operation: aclOperation.all,
    permissionType: aclPermission.allow,
  }))

function throwFirstError(results: readonly { readonly errorCode: number; readonly errorMessage: string | null }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined) throw new Error(failed.errorMessage ?? errorName(failed.errorCode))
}
