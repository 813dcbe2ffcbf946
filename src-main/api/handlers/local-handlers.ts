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
const delayMeasurementIntervalMs = 2_000

/**
 * Handles the calls that control the local cluster. `host()` returns the object that runs its brokers, or throws if there is none. Its
 * `shape` is the cluster's configuration. `workbench()` opens the app's connections and clients on first use, which starting and stopping
 * brokers avoids for the sake of test clusters. `runExclusively` rejects, with its text as the reason, other changes until it is done.
 */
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
      // The bootstrap addresses of the local connection now include the new broker.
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
  const timer = setInterval(() => void host.measureDelays(), delayMeasurementIntervalMs)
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
  const initialProgress: RetireProgress = { brokerId, phase: 'planning', doneBytes: null, totalBytes: null, partitionsLeft: 0 }
  // `progress.read` yields the current value, and then the newest one after each change.
  const progress = watched(initialProgress)
  const workEnded = new AbortController()
  const workDone = work(progress.set).finally(() => workEnded.abort())
  // Prevents an unhandled rejection. The error is thrown below, after the progress.
  workDone.catch(() => undefined)
  try {
    let lastYielded: RetireProgress | undefined
    for await (const item of progress.read(workEnded.signal)) {
      lastYielded = item
      yield item
    }
    await workDone
    // The final change may have come together with the end of the work.
    if (lastYielded !== progress.value) yield progress.value
  } finally {
    await workDone.catch(() => undefined)
  }
}

type SecurityHandlers = Pick<
  Handlers,
  `local.${'security' | 'secure' | 'closePlain' | 'rehearse' | 'clientSettings' | 'permissions' | 'learnPermissions'}`
>

/** Handlers for TLS, users and permissions of the local cluster. */
function securityHandlers({ requireHost: host, host: optionalHost, runExclusively, workbench }: ApiContext): SecurityHandlers {
  const requireSecurity = () => toSecurityView(host().shape) ?? throwNotSecured()
  // Reports which permissions users have needed. The users in `learning` are allowed everything from now on, to record their needs.
  const readPermissions = async (learning?: readonly string[]) =>
    toLocalPermissions(await host().permissions(learning), {
      security: host().shape.security,
      injected: host().injectedFault(),
      isOwnClientId: (await workbench()).clusters.isOwnClientId,
    })
  return {
    'local.security': () => Promise.resolve(toSecurityView(optionalHost?.shape)),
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
    // Injects a security fault (`mishap`), or ends it if that is null.
    'local.rehearse': ({ mishap }) =>
      runExclusively('a fault is being prepared', async () => {
        requireSecurity()
        await replaceSecurityFault(host(), mishap && { ...toSecurityFault(mishap), for: '1h' }).catch(asBadInput)
        return null
      }),
    async 'local.clientSettings'({ client, user, hidesPassword }) {
      const { clientFolder } = requireSecurity()
      if (client !== 'java' && client !== 'librdkafka') return { text: securedExample(host().shape, client, user, hidesPassword) }
      const name = `${user === 'administrator' ? 'admin.' : ''}${client}.properties`
      const text = await readFile(join(clientFolder, name), 'utf8')
      return { text: hidesPassword ? withoutPassword(text) : text }
    },
    'local.permissions': () => readPermissions(),
    async 'local.learnPermissions'({ principals }) {
      requireSecurity()
      return await readPermissions(principals)
    },
  }
}

/** If the new fault is rejected, the old one stays active. Both change in one step, so that no client can connect in between. */
async function replaceSecurityFault({ faults, shape }: ClusterHost, next: Fault | null): Promise<void> {
  if (next !== null) validateSecurityFault(validateFault(next).fault, shape.security)
  const old = findSecurityFault(faults)
  await Promise.all([old && faults.remove(old.id), next && faults.add(next)])
}

function throwNotSecured(): never {
  throw refused('the local cluster is not secured, so there are no users', 'Secure it first.')
}

function toSecurityView(shape: ClusterShape | undefined): LocalSecurity | null {
  const bootstrap = shape && securedBootstrapOf(shape)
  if (shape?.security === undefined || bootstrap === undefined) return null
  const { administrator, application, clientFolder, isPlainClosed, listener, names } = shape.security
  const view = { bootstrap, clientFolder, names, isPlainClosed, application: application.name, administrator: administrator.name }
  return listener.protocol === 'SASL_SSL' ? view : { ...view, isUnencrypted: true }
}
