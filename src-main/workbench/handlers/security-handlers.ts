import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Handlers } from '../../base/calls/handlers.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { LocalSecurity } from '../../contract/views/local-cluster.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { type ClusterShape, securedBootstrapOf } from '../../local-cluster/cluster-shape.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import { mishapOf, permissionsOf } from '../local/permissions.ts'
import { securedExample } from '../local/secured-clients.ts'

export type SecurityHandlers = Pick<
  Handlers,
  `local.${'security' | 'secure' | 'closePlain' | 'rehearse' | 'clientSettings' | 'permissions' | 'learnPermissions'}`
>

interface SecuritySources {
  /** Throws if there is no local cluster. */
  readonly host: () => ClusterHost
  readonly known: ClusterHost | undefined
  /** Refuses while another change of the local cluster runs. */
  readonly once: <T>(what: string, action: () => Promise<T>) => Promise<T>
  readonly reconnect: () => Promise<void>
}

/** Handlers for TLS, users and permissions of the local cluster. */
export function securityHandlers({ host, known, once, reconnect }: SecuritySources): SecurityHandlers {
  const secured = () => viewOf(host().shape) ?? notSecured()
  const permissions = async (learning?: readonly string[]) =>
    permissionsOf(await host().permissions(learning), { security: host().shape.security, rehearsal: host().rehearsal() })
  return {
    'local.security': () => Promise.resolve(viewOf(known?.shape)),
    'local.secure': ({ names }) =>
      once('the cluster is being secured', async () => {
        const wrong = names.find(name => !isHostName(name))
        if (wrong !== undefined) throw badInput(`${JSON.stringify(wrong)} is neither a host name nor an address`)
        await host().secure({ names })
        return secured()
      }),
    'local.closePlain': ({ isClosed }) =>
      once('the plain listener is being changed', async () => {
        if (secured().isPlainClosed !== isClosed) await host().secure({ isPlainClosed: isClosed }).finally(reconnect)
        return secured()
      }),
    'local.rehearse': ({ mishap }) =>
      once('a rehearsal is being prepared', async () => {
        secured()
        const principal = mishap?.kind === 'removed-permission' ? mishap.permission.principal : undefined
        if (principal === 'User:ANONYMOUS' || principal === `User:${host().shape.security?.own.name}`)
          throw badInput(`the brokers themselves work as ${principal}: choose another user`)
        await host().rehearse(mishap && mishapOf(mishap))
        return null
      }),
    async 'local.clientSettings'({ client, user }) {
      const { clientFolder } = secured()
      if (client !== 'java' && client !== 'librdkafka') return { text: securedExample(host().shape, client, user) }
      const name = `${user === 'administrator' ? 'admin.' : ''}${client}.properties`
      return { text: await readFile(join(clientFolder, name), 'utf8') }
    },
    'local.permissions': () => permissions(),
    async 'local.learnPermissions'({ principals }) {
      secured()
      return await permissions(principals)
    },
  }
}

function notSecured(): never {
  throw refused('the local cluster is not secured, so there are no users', 'Secure it first.')
}

function viewOf(shape: ClusterShape | undefined): LocalSecurity | null {
  const bootstrap = shape && securedBootstrapOf(shape)
  if (shape?.security === undefined || bootstrap === undefined) return null
  const { administrator, application, clientFolder, isPlainClosed, names } = shape.security
  return { bootstrap, clientFolder, names, isPlainClosed, application: application.name, administrator: administrator.name }
}
