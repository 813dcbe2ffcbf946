// Finds the clusters that Brokerbench is running on this computer. Each has a file `running.json` in its data directory. For example,
// `-b localhost:9092` leads to the directory whose `running.json` lists the port 9092.
import { readdirSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import type { ConnectionView } from '../../contract/views/app.ts'
import { temporaryClusterPrefix } from '../../settings/directories.ts'
import type { CommandIo } from '../shell/io.ts'
import { NotRunningFailure, pingControlSocket, readRunningFile, startClusterAdvice, undefinedOnError } from './control-client.ts'
import { clusterFolder, defaultFolder } from './default-folder.ts'
import { hasPort, type RunningApp } from './resolve-cluster.ts'
import { clusterRunningIn } from './running-cluster.ts'

/** An app that hangs must not hold up a command that may not need it. */
const savedConnectionsTimeoutMs = 5_000

/** Rejects unless the app responds. A killed one leaves its `running.json` behind, and another program may have its ports by now. */
export async function readRunningApp(folder: string, timeoutMs?: number): Promise<RunningApp> {
  const file = readRunningFile(folder)
  await pingControlSocket(folder, file, timeoutMs)
  const { brokerPorts, registryUrl, version, clusterId, isStopped } = file
  return { folder, brokerPorts, registryUrl, version, clusterId, isStopped }
}

/** Finds the app that has the user's saved connections. Only the same version is asked for them. */
export async function findAppWithConnections(io: CommandIo): Promise<RunningApp | undefined> {
  const app = await readRunningApp(resolve(defaultFolder(io)), savedConnectionsTimeoutMs).catch(() => undefined)
  if (app?.version !== io.version) return app
  const received = new AbortController()
  let views: readonly ConnectionView[] = []
  const onItem = (item: readonly ConnectionView[]) => {
    views = item
    received.abort()
  }
  const signal = AbortSignal.any([received.signal, AbortSignal.timeout(savedConnectionsTimeoutMs)])
  // The stream ends only when it is cancelled.
  await clusterRunningIn(app.folder, startClusterAdvice)
    .run('connections.watch', {}, { signal, onItem })
    .catch(() => undefined)
  return { ...app, connections: new Map(views.map(view => [view.id, { hasSecrets: hasSecrets(view), keychain: view.keychain }])) }
}

/** No command uses Kafka Connect. */
const hasSecrets = ({ secretsKept: { where: _where, ...kept } }: ConnectionView): boolean =>
  Object.entries(kept).some(([name, isKept]) => isKept !== false && !name.startsWith('connect'))

/**
 * Looks in the default and temporary directories, which needs neither credentials nor a running broker. A generated `configFile` leads to
 * its data directory too, because its user is not authorized to ask the brokers for that.
 */
export function findAppsInUsualFolders(
  addresses: readonly Endpoint[],
  io: CommandIo,
  configFile?: string,
): Promise<RunningApp[]> {
  const temporaryNames = undefinedOnError(() => readdirSync(tmpdir()))?.filter(name => name.startsWith(temporaryClusterPrefix))
  const ownFolders = [undefinedOnError(() => clusterFolder(io)) ?? defaultFolder(io), defaultFolder(io)]
  // Any user can create a temporary directory that claims a port.
  const temporaryFolders = (temporaryNames ?? []).map(name => join(tmpdir(), name))
  // Generated files are in `security/clients`.
  const configFolders = configFile === undefined ? [] : [resolve(configFile, '..', '..', '..')]
  const otherFolders = [...temporaryFolders, ...configFolders].filter(isOwnedByUser)
  return findAppsWithPort([...new Set([...ownFolders, ...otherFolders])], addresses)
}

/** Asks the bootstrap brokers for their log directory, whose parent is the data directory if the cluster is ours. */
export async function findAppsOfBrokers(client: KafkaClient): Promise<RunningApp[]> {
  const { bootstrap } = client.settings
  const brokers = [...client.cluster().brokers.values()].filter(broker => bootstrap.some(it => it.port === broker.port))
  // With an empty list of topics, a response has only the directories, without their partitions.
  const responses = brokers.map(({ nodeId }) => describeLogDirectories(client, { brokerIds: [nodeId], topics: [] }))
  const [logDirectory] = await Promise.any(responses).catch(() => [])
  return logDirectory === undefined ? [] : await findAppsWithPort([dirname(logDirectory.path)], bootstrap)
}

async function findAppsWithPort(folders: readonly string[], addresses: readonly Endpoint[]): Promise<RunningApp[]> {
  const candidates = folders.filter(folder => undefinedOnError(() => hasPort(readRunningFile(folder), addresses)))
  const apps = await Promise.all(candidates.map(folder => readRunningApp(resolve(folder)).catch(() => undefined)))
  return apps.filter(app => app !== undefined)
}

/**
 * Rejects if brokers answer at the local cluster's ports although no process is using its data directory. They then belong to a copy of
 * that directory, which has the same cluster id.
 */
export async function requireLocalClusterStarted(io: CommandIo): Promise<void> {
  const folder = resolve(clusterFolder(io))
  try {
    await readRunningApp(folder)
  } catch (error) {
    if (!(error instanceof NotRunningFailure)) return
    // The app may be starting, or lack its control socket.
    const { isDirectoryInUse } = await import('../own/project/project-process.ts')
    if (!isDirectoryInUse(folder)) throw error
  }
}

export const isOwnedByUser = (folder: string): boolean =>
  process.getuid === undefined || undefinedOnError(() => statSync(folder).uid) === process.getuid()
