// Opens the schema registry of the app's local cluster, either on the port that the user chose or on a free one. This happens before the
// brokers start, so that the UI knows the address from the beginning. The registry's code is only imported if a registry is wanted.
import type { Network } from '../../broker-core/kafka/env/network.ts'
import type { LocalCluster } from '../local-cluster/open-local-cluster.ts'
import { registryAccess } from '../local-cluster/security/registry-access.ts'
import { describePortError } from '../base/process/listen-on-loopback.ts'
import type { Notices } from '../base/notices.ts'
import { idLedgerPath } from '../settings/directories.ts'
import type { LocalRegistry } from './local-registry.ts'

export interface AppRegistryOptions {
  /** The port that the user chose for the schema registry. */
  readonly registryPort?: number | undefined
  /** Without `registryPort`, a schema registry starts on the first of these ports that is free, or on its project's port. */
  readonly registryPorts?: readonly number[]
  /** For the container image: a wildcard address on which the registry listens instead of loopback. */
  readonly registryHost?: string | undefined
  /** The network on which the registry at `registryPort` reaches the brokers. Default: Node's. */
  readonly registryNetwork?: Network
}

/** Whether there is a registry whose port neither the options nor the settings have fixed. */
export const hasAutomaticRegistryPort = ({ registryPort, registryPorts = [] }: AppRegistryOptions): boolean =>
  registryPort === undefined && registryPorts.length > 1

function listPortsToTry(options: AppRegistryOptions, { servicePorts }: LocalCluster): readonly number[] {
  if (servicePorts !== undefined && hasAutomaticRegistryPort(options)) return [servicePorts.registry]
  return options.registryPort === undefined ? (options.registryPorts ?? []) : [options.registryPort]
}

/** Returns undefined if the app runs without a registry. `cluster` is undefined if the app shows another cluster or a log directory. */
export async function openAppRegistry(
  options: AppRegistryOptions,
  cluster: LocalCluster | undefined,
  notices: Notices,
): Promise<LocalRegistry | undefined> {
  const { registryPort, registryHost, registryNetwork } = options
  if (registryPort === undefined)
    return cluster && (await openRegistryOnFreePort(listPortsToTry(options, cluster), cluster, notices, registryHost))
  if (cluster === undefined) throw new Error('--registry-port needs a local cluster, and none is started beside another one')
  return await openRegistryOnChosenPort(registryPort, cluster, notices, { host: registryHost, network: registryNetwork })
}

/** For a cluster that the user has left stopped: takes no port until a broker starts. Resolves to undefined if the signal aborts first. */
export async function openRegistryAtStart(
  options: AppRegistryOptions,
  cluster: LocalCluster,
  notices: Notices,
  signal: AbortSignal,
): Promise<LocalRegistry | undefined> {
  const ports = listPortsToTry(options, cluster)
  for await (const { state } of cluster.host.view.read(signal))
    if (state !== 'stopped') return await openRegistryOnFreePort(ports, cluster, notices, options.registryHost)
  return undefined
}

/** If the registry cannot be opened, the app does not start, so the cluster is closed before the error is thrown. */
async function openRegistryOnChosenPort(
  port: number,
  cluster: LocalCluster,
  notices: Notices,
  options: { readonly host: string | undefined; readonly network: Network | undefined },
): Promise<LocalRegistry> {
  try {
    const { openLocalRegistry } = await import('./local-registry.ts')
    // The registry watches the cluster's state (`host.view`) to find the brokers.
    return await openLocalRegistry(port, cluster.host.view, { ...registryOptions(cluster, notices), ...options })
  } catch (error) {
    await cluster.close()
    const problem = describePortError(error, port)
    throw problem === undefined ? error : new Error(`${problem}: choose another with --registry-port`, { cause: error })
  }
}

/** Uses the first of these ports that is free. If all are in use, the app runs without a registry and shows a warning. */
async function openRegistryOnFreePort(
  ports: readonly number[],
  cluster: LocalCluster,
  notices: Notices,
  host: string | undefined,
): Promise<LocalRegistry | undefined> {
  if (ports.length === 0) return undefined
  const { openLocalRegistryAt } = await import('./local-registry.ts')
  const registry = await openLocalRegistryAt(ports, cluster.host.view, { ...registryOptions(cluster, notices), host })
  const portsText = ports.length === 1 ? `port ${ports[0]} is` : `ports ${ports[0]} to ${ports.at(-1)} are`
  if (registry === undefined) notices.add('warning', 'Schema registry', `It was not started, because ${portsText} in use.`)
  return registry
}

/** The registry shares the cluster's security settings and injected faults. It records its error responses for the diagnosis. */
const registryOptions = ({ host }: LocalCluster, notices: Notices) => ({
  ...registryAccess(host),
  containers: host.containers,
  idLedgerPath: idLedgerPath(host.shape.dataDirectory),
  warn: (problem: string) => notices.add('warning', 'Schema registry', problem, 'local'),
  fault: host.faults.forRegistry(),
  errors: host.traffic.registry,
})
