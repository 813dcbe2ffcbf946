// Handlers for the TLS, users and permissions of the local cluster. Securing the cluster adds a SASL listener, with one user for
// applications and one for administrators. The plaintext listener stays open until it is closed separately.
// `host()` returns the object that runs the brokers, and its `shape` is their configuration. `runExclusively` allows one change at a time.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Handlers } from '../../base/calls/handlers.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { LocalSecurity } from '../../contract/views/local-cluster.ts'
import { securedBootstrapOf, type ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import { toLocalPermissions } from '../../admin/brokers/permissions.ts'
import { securedExample, withoutPassword } from '../../admin/brokers/secured-clients.ts'
import type { ApiContext } from '../workbench.ts'

type SecurityHandlers = Pick<
  Handlers,
  | `local.${'security' | 'secure' | 'closePlain' | 'clientSettings' | 'permissions' | 'learnPermissions'}`
  | `local.${'open' | 'close'}ToContainers`
>

export function localClusterSecurityHandlers(context: ApiContext): SecurityHandlers {
  const { requireHost: host, runExclusively } = context
  const requireSecurity = () => toSecurityView(host().shape) ?? throwNotSecured()
  return {
    'local.security': () => Promise.resolve(toSecurityView(context.host?.shape)),
    // `names` are the host names and addresses for the brokers' certificate.
    'local.secure': ({ names }) =>
      runExclusively('the cluster is being secured', async () => {
        const invalidName = names.find(name => !isHostName(name))
        if (invalidName !== undefined) throw badInput(`${JSON.stringify(invalidName)} is neither a host name nor an address`)
        await host().secure({ names })
        return requireSecurity()
      }),
    'local.closePlain': ({ isClosed }) =>
      runExclusively('the plaintext listener is being changed', async () => {
        if (requireSecurity().isPlainClosed !== isClosed) await host().secure({ isPlainClosed: isClosed })
        return requireSecurity()
      }),
    async 'local.openToContainers'({ address }) {
      await runExclusively('the listener for containers is being opened', () => host().containers.open(address ?? true))
      return null
    },
    async 'local.closeToContainers'() {
      await runExclusively('the listener for containers is being closed', () => host().containers.close())
      return null
    },
    // Returns the settings with which a client library connects. Java and librdkafka have ready-made files in the client folder.
    async 'local.clientSettings'({ client, user, hidesPassword }) {
      const { clientFolder } = requireSecurity()
      if (client !== 'java' && client !== 'librdkafka') return { text: securedExample(host().shape, client, user, hidesPassword) }
      const name = `${user === 'administrator' ? 'admin.' : ''}${client}.properties`
      const text = await readFile(join(clientFolder, name), 'utf8')
      return { text: hidesPassword ? withoutPassword(text) : text }
    },
    'local.permissions': () => readPermissions(context),
    async 'local.learnPermissions'({ principals }) {
      requireSecurity()
      return await readPermissions(context, principals)
    },
  }
}

/**
 * Reports which permissions the users have needed. If `learningPrincipals` is given, those users are allowed everything from now on, so
 * that their needs can be recorded.
 */
async function readPermissions({ requireHost: host, workbench }: ApiContext, learningPrincipals?: readonly string[]) {
  return toLocalPermissions(await host().permissions(learningPrincipals), {
    security: host().shape.security,
    injected: host().injectedFault(),
    isOwnClientId: (await workbench()).clusters.isOwnClientId,
  })
}

function throwNotSecured(): never {
  throw refused('the local cluster is not secured, so there are no users', 'Secure it first.')
}

/** Returns null if there is no local cluster, or it is not secured. */
function toSecurityView(shape: ClusterShape | undefined): LocalSecurity | null {
  const bootstrap = shape && securedBootstrapOf(shape)
  if (shape?.security === undefined || bootstrap === undefined) return null
  const { administrator, application, clientFolder, isPlainClosed, listener, names } = shape.security
  const view = { bootstrap, clientFolder, names, isPlainClosed, application: application.name, administrator: administrator.name }
  return listener.protocol === 'SASL_SSL' ? view : { ...view, isUnencrypted: true }
}
