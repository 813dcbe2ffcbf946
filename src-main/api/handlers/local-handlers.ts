import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { Handlers, HandlersOf } from '../../base/calls/handlers.ts'
import { badInput, refused } from '../../base/failures.ts'
import { watched } from '../../base/scheduling/watch.ts'
import type { LocalSecurity, RetireProgress, LocalClusterView } from '../../contract/views/local-cluster.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { securedBootstrapOf, type ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { findSecurityFault } from '../../../broker-core/traffic/faults/fault-list.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import { validateSecurityFault } from '../../chaos/faults/cluster-faults.ts'
import { localConnection } from '../../connections/connections.ts'
import { measureDataDirectory } from '../../admin/brokers/data-size.ts'
import { emptyBroker, retireBroker } from '../../admin/brokers/remove-broker.ts'
import { toSecurityFault, toLocalPermissions } from '../../admin/brokers/permissions.ts'
import { securedExample, withoutPassword } from '../../admin/brokers/secured-clients.ts'
import { describeLocalProperties, settingsAfter } from '../../admin/brokers/server-properties.ts'
import { asBadInput } from './fault-handlers.ts'
import type { ApiContext } from '../workbench.ts'

/** A broker that is stopped hands its partitions over first, which takes a moment. */
const stopBrokerWithinMs = 10_000
const delaysEveryMs = 2_000

/** Starting and stopping brokers does not open the workbench, so a test cluster does without it. */
export function localHandlers(context: ApiContext): HandlersOf<'local'> {
  const { requireHost: host, runExclusively, workbench } = context
  return {
    ...securityHandlers(context),
    ...brokerHandlers(host),
    'local.watch': (_input, { signal }) => watchLocal(context.host, signal),
    'local.dataSize': (_input, { signal }) =>
      context.host === undefined ? Promise.resolve(null) : measureDataDirectory(context.host.shape.dataDirectory, signal),
    async 'local.addBroker'({ brokerId }) {
      const { connections } = await workbench()
      const view = await host().members.add(brokerId)
      connections.localMoved(host().bootstrap)
      return view
    },
    'local.retireBroker': (request, { signal }) =>
      streamProgress(request.brokerId, report =>
        runExclusively(`broker ${request.brokerId} is being retired`, async () => {
          const { clusters, connections, throttles } = await workbench()
          await retireBroker({ host: host(), client: clusters.client(localConnection), throttles, report }, request, signal)
          connections.localMoved(host().bootstrap)
        }),
      ),
    'local.emptyBroker': ({ brokerId }, { signal }) =>
      runExclusively(
        `broker ${brokerId} is being emptied`,
        async () => await emptyBroker(host(), (await workbench()).clusters.client(localConnection), brokerId, signal),
      ),
    'local.properties': () => Promise.resolve(context.host === undefined ? null : describeLocalProperties(context.host)),
    'local.setProperties': async ({ set, reset }) => {
      host().setProperties(settingsAfter(host().shape, set, reset))
      return null
    },
    'local.reset': ({ confirm }) =>
      runExclusively('the data directory is being reset', async () => {
        if (confirm !== host().shape.dataDirectory)
          throw badInput('confirm must be the path of the data directory', 'Nothing was deleted.')
        // A reset cannot be cancelled, because a half-deleted cluster is useless.
        await host().reset()
        return null
      }),
  }
}

type BrokerHandlers = Pick<Handlers, `local.${'start' | 'stop' | 'startBroker' | 'stopBroker' | 'killBroker' | 'restartBroker'}`>

function brokerHandlers(host: () => ClusterHost): BrokerHandlers {
  return {
    async 'local.start'() {
      await host().start()
      return null
    },
    async 'local.stop'() {
      await host().stop()
      return null
    },
    async 'local.startBroker'({ brokerId }) {
      await host().broker(brokerId).start()
      return null
    },
    async 'local.stopBroker'({ brokerId }) {
      await host().broker(brokerId).stop(stopBrokerWithinMs)
      return null
    },
    async 'local.killBroker'({ brokerId }) {
      await host().broker(brokerId).kill()
      return null
    },
    async 'local.restartBroker'({ brokerId }) {
      await host().restartBroker(brokerId)
      return null
    },
  }
}

const noCluster: LocalClusterView = {
  state: 'stopped',
  bootstrap: '',
  dataDirectory: '',
  brokers: [],
  readyAfterMs: null,
  failure: null,
  hasOtherClients: false,
}

/** Measures the delay of every broker's event loop while the UI is watching. */
async function* watchLocal(host: ClusterHost | undefined, signal: AbortSignal): AsyncGenerator<LocalClusterView, void> {
  if (host === undefined) {
    yield noCluster
    return
  }
  const timer = setInterval(() => void host.measureDelays(), delaysEveryMs)
  try {
    yield* host.view.read(signal)
  } finally {
    clearInterval(timer)
  }
}

/**
 * Yields the current progress, then every change, and ends with the work. The work continues even if nobody reads the progress.
 */
async function* streamProgress(
  brokerId: number,
  work: (report: (progress: RetireProgress) => void) => Promise<void>,
): AsyncGenerator<RetireProgress, void> {
  const first: RetireProgress = { brokerId, phase: 'planning', doneBytes: null, totalBytes: null, partitionsLeft: 0 }
  const progress = watched(first)
  const over = new AbortController()
  const worked = work(progress.set).finally(() => over.abort())
  worked.catch(() => undefined)
  try {
    let last: RetireProgress | undefined
    for await (const item of progress.read(over.signal)) {
      last = item
      yield item
    }
    await worked
    if (last !== progress.value) yield progress.value
  } finally {
    await worked.catch(() => undefined)
  }
}

type SecurityHandlers = Pick<
  Handlers,
  `local.${'security' | 'secure' | 'closePlain' | 'rehearse' | 'clientSettings' | 'permissions' | 'learnPermissions'}`
>

/** Handlers for TLS, users and permissions of the local cluster. */
function securityHandlers({ requireHost: host, host: known, runExclusively, workbench }: ApiContext): SecurityHandlers {
  const secured = () => viewOf(host().shape) ?? notSecured()
  const permissions = async (learning?: readonly string[]) =>
    toLocalPermissions(await host().permissions(learning), {
      security: host().shape.security,
      injected: host().injectedFault(),
      isOwnClientId: (await workbench()).clusters.isOwnClientId,
    })
  return {
    'local.security': () => Promise.resolve(viewOf(known?.shape)),
    'local.secure': ({ names }) =>
      runExclusively('the cluster is being secured', async () => {
        const wrong = names.find(name => !isHostName(name))
        if (wrong !== undefined) throw badInput(`${JSON.stringify(wrong)} is neither a host name nor an address`)
        await host().secure({ names })
        return secured()
      }),
    'local.closePlain': ({ isClosed }) =>
      runExclusively('the plaintext listener is being changed', async () => {
        if (secured().isPlainClosed !== isClosed) await host().secure({ isPlainClosed: isClosed })
        return secured()
      }),
    'local.rehearse': ({ mishap }) =>
      runExclusively('a fault is being prepared', async () => {
        secured()
        await replaceSecurityFault(host(), mishap && { ...toSecurityFault(mishap), for: '1h' }).catch(asBadInput)
        return null
      }),
    async 'local.clientSettings'({ client, user, hidesPassword }) {
      const { clientFolder } = secured()
      if (client !== 'java' && client !== 'librdkafka') return { text: securedExample(host().shape, client, user, hidesPassword) }
      const name = `${user === 'administrator' ? 'admin.' : ''}${client}.properties`
      const text = await readFile(join(clientFolder, name), 'utf8')
      return { text: hidesPassword ? withoutPassword(text) : text }
    },
    'local.permissions': () => permissions(),
    async 'local.learnPermissions'({ principals }) {
      secured()
      return await permissions(principals)
    },
  }
}

/** If the new fault is rejected, the old one stays active. Both change in one step, so that no client can connect in between. */
async function replaceSecurityFault({ faults, shape }: ClusterHost, next: Fault | null): Promise<void> {
  if (next !== null) validateSecurityFault(validateFault(next).fault, shape.security)
  const old = findSecurityFault(faults)
  await Promise.all([old && faults.remove(old.id), next && faults.add(next)])
}

function notSecured(): never {
  throw refused('the local cluster is not secured, so there are no users', 'Secure it first.')
}

function viewOf(shape: ClusterShape | undefined): LocalSecurity | null {
  const bootstrap = shape && securedBootstrapOf(shape)
  if (shape?.security === undefined || bootstrap === undefined) return null
  const { administrator, application, clientFolder, isPlainClosed, listener, names } = shape.security
  const view = { bootstrap, clientFolder, names, isPlainClosed, application: application.name, administrator: administrator.name }
  return listener.protocol === 'SASL_SSL' ? view : { ...view, isUnencrypted: true }
}
