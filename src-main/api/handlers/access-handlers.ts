import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import { toFailure } from '../../base/failures.ts'
import type { Handlers, HandlersOf } from '../../base/calls/handlers.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { listQuotas, listAclViews, listScramUsers } from '../../admin/access/access-control.ts'
import { listTokens, createToken, expireToken, renewToken, fetchTokenHmac } from '../../admin/access/delegation-tokens.ts'
import { evaluateAcls, operationsByResource } from '../../admin/access/acl-verdicts.ts'
import { fetchAuthorizerSettings } from '../../admin/access/authorizer-settings.ts'
import type { ClusterUser } from '../../local-cluster/security/client-files.ts'
import type { Clusters } from '../../connections/clusters.ts'
import { localConnection } from '../../connections/connections.ts'
import { asAdministrator } from '../../admin/brokers/secured-clients.ts'
import { isInternal } from '../../base/internal-topics.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import type { Workbench } from '../workbench.ts'

/** The handlers of the `access.*` calls whose name contains "token". */
type TokenHandlers = Pick<Handlers, Extract<keyof Handlers, `access.${string}${'token' | 'Token'}${string}`>>

/** For `catch`: makes the error of an unsupported API the result, and rethrows all others. */
function returnIfUnsupported(error: unknown) {
  if (isUnsupported(error)) return error
  throw error
}

/** ACLs, users, quotas and delegation tokens. */
export const accessHandlers = ({ clusters, host, monitors }: Workbench): HandlersOf<'access'> => ({
  ...tokenHandlers(clusters, host),
  async 'access.read'({ connection }, { signal }) {
    // A monitored connection has a client for repeated requests, which does not repeat those that ACLs have recently denied.
    const client = monitors.find(connection)?.polling ?? clusters.client(connection)
    const [rules, users] = await Promise.all([
      listAclViews(client, { signal }).catch(returnIfUnsupported),
      listScramUsers(client, { signal }),
    ])
    // The rules are the ACLs. They are 'hidden' if the user may not describe them, and null if the cluster has no authorizer.
    if (isUnsupported(rules))
      return { rules: null, rulesUnsupported: toFailure(rules).message, users, topics: [], operations: operationsByResource }
    if (rules === 'hidden') return { rules: null, areRulesHidden: true, users, topics: [], operations: operationsByResource }
    if (rules === null) return { rules, users, topics: [], operations: operationsByResource }
    const [{ topics }, { isOpenWithoutAcls }] = await Promise.all([
      fetchAllTopics(client, { signal }),
      fetchAuthorizerSettings(client, signal),
    ])
    return {
      rules,
      isOpenWithoutAcls,
      users,
      topics: [...topics.values()].flatMap(topic => (isInternal(topic) ? [] : [topic.name])).sort(),
      operations: operationsByResource,
    }
  },
  async 'access.forgetRefusals'() {
    monitors.forgetDenials()
    return null
  },
  'access.evaluate': async request => evaluateAcls(request),
  'access.quotas': ({ connection }, { signal }) => listQuotas(clusters.client(connection), { signal }),
})

/** The local cluster generates client config files with the passwords of two users. `secure` writes them again. */
export async function updateClientFiles(host: ClusterHost | undefined, connection: string, user: ClusterUser): Promise<void> {
  const security = connection === localConnection ? host?.shape.security : undefined
  if (user.name === security?.administrator.name || user.name === security?.application.name) await host?.secure({ user })
}

function tokenHandlers(clusters: Clusters, host: ClusterHost | undefined): TokenHandlers {
  /** Only authenticated users get tokens. The app does not authenticate to the local cluster, so it acts as the administrator there. */
  const withClient = <T>(connection: string, use: (client: KafkaClient) => Promise<T>): Promise<T> =>
    connection === localConnection && host?.shape.security !== undefined
      ? asAdministrator(host.shape, use)
      : use(clusters.client(connection))
  return {
    'access.tokens': ({ connection }, { signal }) => withClient(connection, client => listTokens(client, { signal })),
    'access.createToken': async ({ connection, ...request }, { signal }) => ({
      tokenId: await withClient(connection, client => createToken(client, request, { signal })),
    }),
    async 'access.renewToken'({ connection, ...request }, { signal }) {
      await withClient(connection, client => renewToken(client, request, { signal }))
      return null
    },
    async 'access.expireToken'({ connection, tokenId }, { signal }) {
      await withClient(connection, client => expireToken(client, tokenId, { signal }))
      return null
    },
    async 'access.tokenSecret'({ connection, tokenId }, { signal }) {
      const hmac = await withClient(connection, client => fetchTokenHmac(client, tokenId, { signal }))
      return { hmac: Buffer.from(hmac).toString('base64') }
    },
  }
}
