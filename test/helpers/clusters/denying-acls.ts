import { expect, onTestFinished } from 'vitest'
import { type AclBinding, addAcls } from '../../../broker-core/client/admin/acls.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { aclOperation, aclPattern, aclPermission, aclResource, clusterName } from '../../../broker-core/kafka/model/acls.ts'
import { standardAuthorizer } from '../../../broker-core/kafka/model/broker-configs/restricted.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

/** Server properties for an authorizer without super users. The brokers are then as anonymous as the test's clients. */
export const withOpenAuthorizer = { 'authorizer.class.name': standardAuthorizer, 'allow.everyone.if.no.acl.found': true }

/** An anonymous client that ends with the test. It has the client id of `reset()`, which must not earn it any privilege. */
export function anonymousClient({ bootstrap }: { readonly bootstrap: string }): KafkaClient {
  const client = createClient({ bootstrap, clientId: 'brokerbench' }, steadyEnv())
  onTestFinished(() => client.close())
  return client
}

const denyAll = (type: number): AclBinding => ({
  resource: { type, name: type === aclResource.cluster ? clusterName : '*', pattern: aclPattern.literal },
  principal: 'User:*',
  host: '*',
  operation: aclOperation.all,
  permission: aclPermission.deny,
})

/** Denies every operation on every resource to every user, including ClusterAction, which brokers need. */
export async function denyEverything(client: KafkaClient): Promise<void> {
  const { cluster, group, topic, transactionalId } = aclResource
  const outcomes = await addAcls(client, [cluster, group, topic, transactionalId].map(denyAll))
  expect(outcomes.filter(outcome => outcome.error !== 'NONE')).toEqual([])
}
