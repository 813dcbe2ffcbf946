// Opens the local cluster, so that it can be started:
// 1. Locks the data directory, and finishes an interrupted reset or restore.
// 2. Works out the cluster's configuration (`ClusterShape`): ports, security and server properties. The ports are saved for the next run.
// 3. Formats the KRaft voters, if the directory is new.
// 4. Creates the `ClusterHost`, which starts and stops the brokers.
// The cluster's initial brokers are also its KRaft voters. *Added* brokers came later, and are not controllers.
// The settings are saved in `cluster.json` in the data directory. `directory.file` is its content, and `directory.remember` updates it.
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { brokerConfig } from '../../broker-core/broker/config/broker-config.ts'
import { formatDirectories, parseInitialControllers } from '../../broker-core/broker/cluster/format-directories.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { removePath } from '../base/files/file-operations.ts'
import { FailureError } from '../contract/failure.ts'
import { brokerFiles } from './cluster-members.ts'
import { nodeRestartEnv } from './brokers/broker-restart.ts'
import type { BrokerEvent, RunBroker } from './brokers/broker-runner.ts'
import type { CreateFaultInjector } from './fault-injector.ts'
import { clusterHost, type ClusterHost } from './cluster-host.ts'
import {
  brokerDirectory,
  freeBrokerId,
  listPorts,
  membersOf,
  nodeProperties,
  ownProperties,
  type AddedBroker,
  type ClusterShape,
} from './cluster-shape.ts'
import {
  DataDirectoryError,
  explainFullDisk,
  openDataDirectory,
  type DataDirectory,
  type DataDirectoryLock,
  newIdentity,
} from './data/data-directory.ts'
import { firstFormat, fitFirstFormat, formatForNewLevels, hasSecuredFormat } from './data/directory-format.ts'
import { repairBrokerDirectory } from './data/repair-broker-directory.ts'
import { serverPropertiesProblem, withStartableProperties } from './server-properties.ts'
import { secureDirectory, type SecuringParts } from './security/secure-directory.ts'
import { createUsers } from './security/cluster-users.ts'
import {
  anyFreePorts,
  chooseAddedPorts,
  chooseClientPorts,
  chooseControllerPorts,
  createPortReservations,
  type IsPortFree,
  type PortReservations,
} from './port-choice.ts'
import { realVolume, type Volume } from './snapshots/linked-copy.ts'
import { removeLeftovers } from './snapshots/saved-snapshots.ts'
import { finishEarlierRestore } from './snapshots/swap-brokers.ts'
import { removeLocalHistory } from './local-history.ts'

/** The reason why the cluster cannot be started, as one line for the user. */
class ClusterRefusal extends Error {
  override readonly name = 'ClusterRefusal'
}

export interface LocalClusterOptions {
  readonly dataDirectory: string
  /** The number of brokers that the user has asked for, if any. */
  readonly brokers: number | undefined
  /** The first client port. 0 means any free ports. Undefined prefers those of the last run. */
  readonly port: number | undefined
  readonly overrides: Readonly<Record<string, string>>
  /** Secures the cluster permanently. `names` are the host names that clients use for the brokers, besides localhost. */
  readonly security?: { readonly names: readonly string[] } | undefined
}

export interface LocalClusterEnv {
  readonly run: RunBroker
  readonly createFaultInjector: CreateFaultInjector
  /** Called when this many brokers are about to start, so that their threads can be preloaded. */
  readonly prepare?: (brokers: number) => void
  /** For tests. Defaults to the real file system. */
  readonly volume?: Volume | undefined
  /** Locks a data directory. Returns undefined if another process has the lock. */
  readonly lock: (path: string) => DataDirectoryLock | undefined
  readonly notice: (level: 'info' | 'warning', title: string, detail: string) => void
  readonly onEvent: (brokerId: number, event: BrokerEvent) => void
  readonly nowMs: () => number
}

export interface LocalCluster {
  readonly host: ClusterHost
  /** Stops the brokers, then releases the data directory. Safe to call again. */
  close(): Promise<void>
}

/** Reserves a port, so that no other Brokerbench on this machine chooses it. Returns false if the port is not free. */
type ReservePort = IsPortFree

const host = '127.0.0.1'
const ignoreWarning = () => undefined

/** Locks the data directory, chooses the ports and returns a cluster that can be started. Throws ClusterRefusal. */
export async function openLocalCluster(request: LocalClusterOptions, env: LocalClusterEnv): Promise<LocalCluster> {
  const reservedName = Object.keys(request.overrides).find(name => ownProperties.includes(name))
  if (reservedName !== undefined)
    throw new ClusterRefusal(`--override ${reservedName} is not allowed: Brokerbench sets it for each broker`)
  const directory = await openDirectory(request, env)
  const reservations = createPortReservations()
  const release = () => {
    reservations.release()
    directory.release()
  }
  try {
    // Deletes what interrupted snapshot operations have left behind.
    await removeLeftovers(directory.path)
    if (directory.file.isResetting) await finishReset(directory, env)
    const securityEnv: SecuringParts = {
      directory,
      isFree: reservations.reserve,
      nowMs: env.nowMs,
      warn: problem => env.notice('warning', 'Data directory', problem),
    }
    const unsecuredShape = await decideShape(request, directory, reservations, env)
    const shape = withCheckedProperties(await withSecurity(unsecuredShape, request, securityEnv), env)
    reservations.keepOnly(listPorts(shape))
    directory.remember({ ports: [...shape.ports], controllerPorts: [...shape.controllerPorts], added: [...shape.added] })
    if (!directory.file.isFormatted) formatVoters(shape, directory)
    const cluster: ClusterHost = clusterHost({
      shape,
      // Starts one broker, after repairing its log directory if necessary.
      run(properties, onEvent, onRecovery) {
        const repairWarning = repairBrokerDirectory(cluster.shape, Number(properties.get('node.id')))
        if (repairWarning !== undefined)
          onEvent({ level: 'warn', event: 'log-directory.repaired', fields: { repair: repairWarning } })
        return env.run(properties, onEvent, onRecovery, createFormatGuard(directory))
      },
      onEvent: env.onEvent,
      nowMs: env.nowMs,
      restartEnv: nodeRestartEnv(shape.dataDirectory),
      files: brokerFiles(shape.dataDirectory),
      remember: added => directory.remember({ added: [...added] }),
      freePort: shape => choosePortForNewBroker(shape, reservations.reserve),
      secure: (shape, change) => secureDirectory(shape, change, securityEnv),
      createUsers,
      renew: shape => resetShape(shape, directory),
      snapshotStore: () => openSnapshotStore(directory, reservations.reserve, env),
      prepare: env.prepare,
      createFaultInjector: env.createFaultInjector,
      saveProperties: shape => saveProperties(shape, directory),
    })
    return {
      host: cluster,
      async close() {
        await cluster.snapshots.settled()
        await cluster.stop()
        release()
      },
    }
  } catch (error) {
    release()
    throw explainFullDisk(error, directory.path) ?? error
  }
}

/** Locks the data directory and reads its `cluster.json`. */
async function openDirectory(request: LocalClusterOptions, env: LocalClusterEnv) {
  try {
    const onProblem = (problem: string) => env.notice('warning', 'Data directory', problem)
    await finishEarlierRestore(request.dataDirectory, env.lock, onProblem)
    return openDataDirectory(request.dataDirectory, { brokers: request.brokers }, env.lock, onProblem)
  } catch (error) {
    throw error instanceof DataDirectoryError ? new ClusterRefusal(error.message) : error
  }
}

async function openSnapshotStore(
  directory: DataDirectory,
  reservePort: ReservePort,
  { nowMs, volume = realVolume }: LocalClusterEnv,
) {
  const { SnapshotStore } = await import('./snapshots/snapshot-store.ts')
  return new SnapshotStore(directory, nowMs, volume, reservePort)
}

/**
 * Older releases of Brokerbench accept a data directory in the first format, but cannot handle newer feature levels. So before a broker
 * changes to such levels, it calls the returned function, which upgrades the format. Undefined if the format is already upgraded.
 */
function createFormatGuard(directory: DataDirectory): ((levels: ReadonlyMap<string, number>) => void) | undefined {
  if (directory.file.version !== firstFormat) return undefined
  return levels => {
    if (!fitFirstFormat(levels)) directory.remember(formatForNewLevels(directory.file))
  }
}

/** Chooses and reserves the ports of all nodes, and combines them with the saved settings. */
async function decideShape(
  request: LocalClusterOptions,
  directory: DataDirectory,
  reservations: PortReservations,
  env: LocalClusterEnv,
): Promise<ClusterShape> {
  const { clusterId, brokers: voterCount, ports: lastPorts, voterDirectoryIds } = directory.file
  const { overrides, dataDirectory } = request
  const wantsAnyPorts = request.port === 0
  const hasUserChosenPort = request.port !== undefined && !wantsAnyPorts
  // Unlike `reserve`, `reserveChosen` accepts a port that another program is using on IPv6.
  const reservePort = hasUserChosenPort ? reservations.reserveChosen : reservations.reserve
  const clientPorts = await decideClientPorts(request, lastPorts, voterCount, reservePort, env)
  const added = await decideAddedBrokers(request, directory, clientPorts, reservations.reserve, env)
  const takenPorts = [...clientPorts, ...added.map(broker => broker.port)]
  const reserveUnusedPort: ReservePort = async (address, port) => !takenPorts.includes(port) && (await reservePort(address, port))
  const controllerPorts = wantsAnyPorts
    ? await anyFreePorts(host, voterCount, reserveUnusedPort)
    : await decideControllerPorts(directory.file.controllerPorts, clientPorts, reserveUnusedPort)
  return {
    clusterId,
    host,
    ports: clientPorts,
    controllerPorts,
    voterDirectoryIds,
    added,
    dataDirectory,
    // The server properties that the user has chosen in the settings.
    chosen: directory.file.properties,
    overrides,
  }
}

async function decideClientPorts(
  request: LocalClusterOptions,
  lastPorts: readonly number[],
  count: number,
  reservePort: ReservePort,
  env: LocalClusterEnv,
) {
  const choice = await chooseClientPorts({ host, count, port: request.port, remembered: lastPorts }, reservePort)
  if (!choice.ok)
    throw new ClusterRefusal(
      `port ${choice.taken.join(', ')} on ${host} is already in use: stop the other program, or choose another port with --port`,
    )
  if (choice.movedFrom.length > 0)
    env.notice(
      'warning',
      'Ports moved',
      `port ${choice.movedFrom.join(', ')} is in use by another program, so the brokers listen on ${choice.ports.join(', ')}`,
    )
  return choice.ports
}

/** The brokers that were added in earlier runs, plus new ones until there are as many as `--brokers` asks for. */
async function decideAddedBrokers(
  request: LocalClusterOptions,
  { file }: DataDirectory,
  clientPorts: readonly number[],
  reservePort: ReservePort,
  env: LocalClusterEnv,
): Promise<AddedBroker[]> {
  const files = brokerFiles(request.dataDirectory)
  const voterCount = file.brokers
  const plannedBrokers: { brokerId: number; port: number | undefined }[] = [...file.added]
  const clusterWithOnlyVoters = { ports: clientPorts, added: [] }
  const isIdTaken = (id: number) => plannedBrokers.some(({ brokerId }) => brokerId === id) || files.has(id)
  // Each new broker gets the lowest id above those of the voters that is neither planned nor has files on disk.
  while (voterCount + plannedBrokers.length < (request.brokers ?? 0))
    plannedBrokers.push({ brokerId: freeBrokerId(clusterWithOnlyVoters, isIdTaken), port: undefined })
  const lastPorts = plannedBrokers.map(broker => broker.port)
  const newPorts = await chooseAddedPorts(host, clientPorts, lastPorts, reservePort)
  const added: AddedBroker[] = []
  for (const [index, { brokerId, port: lastPort }] of plannedBrokers.entries()) {
    const port = newPorts[index] as number
    if (lastPort !== undefined && lastPort !== port)
      env.notice('warning', 'Ports moved', `port ${lastPort} is in use, so broker ${brokerId} listens on ${port}`)
    added.push({ brokerId, port })
  }
  return added.sort((a, b) => a.brokerId - b.brokerId)
}

/** Prefers the controller ports of the last run, if all of them are free. */
async function decideControllerPorts(
  lastPorts: readonly number[],
  clientPorts: readonly number[],
  reserveUnusedPort: ReservePort,
) {
  const count = clientPorts.length
  const areFree = await Promise.all(lastPorts.map(port => reserveUnusedPort(host, port)))
  if (lastPorts.length === count && areFree.every(Boolean)) return lastPorts
  return await chooseControllerPorts(host, count, reserveUnusedPort, clientPorts[0] as number)
}

/** Adds the TLS and SASL settings if the user has asked for them now or in an earlier run: once secured, a cluster stays secured. */
async function withSecurity(shape: ClusterShape, request: LocalClusterOptions, parts: SecuringParts): Promise<ClusterShape> {
  const needsSecurity = request.security !== undefined || hasSecuredFormat(parts.directory.file)
  if (!needsSecurity) return shape
  return { ...shape, security: await secureDirectory(shape, request.security ?? {}, parts) }
}

async function finishReset(directory: DataDirectory, env: LocalClusterEnv): Promise<void> {
  removeLocalHistory(directory.path, problem => env.notice('warning', 'Data directory', problem))
  try {
    await resetDirectory(directory)
  } catch (error) {
    throw new ClusterRefusal(`an earlier reset of ${directory.path} could not be completed: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

/** Empties the data directory and formats it for the same brokers at the same ports. */
async function resetShape(shape: ClusterShape, directory: DataDirectory): Promise<ClusterShape> {
  await resetDirectory(directory)
  const { clusterId, voterDirectoryIds, added } = directory.file
  const newShape = { ...shape, clusterId, voterDirectoryIds, added }
  formatVoters(newShape, directory)
  return newShape
}

/** Saves the user's broker properties (`chosen`). Throws if no broker could start with them, which is checked for the first voter. */
function saveProperties(shape: ClusterShape, directory: DataDirectory): void {
  const badInput = (message: string) => new FailureError({ code: 'BAD_INPUT', message })
  const problem = serverPropertiesProblem(shape.chosen ?? {})
  if (problem !== undefined) throw badInput(problem)
  try {
    const firstVoterId = 1
    brokerConfig(nodeProperties(shape, firstVoterId), ignoreWarning)
  } catch (error) {
    throw badInput((error as Error).message)
  }
  directory.remember({ properties: { ...shape.chosen } })
}

/** Does what `kafka-storage format --initial-controllers` does on each voter. */
function formatVoters(shape: ClusterShape, directory: DataDirectory): void {
  const { clusterId, controllerPorts, dataDirectory, voterDirectoryIds = [] } = shape
  const controllerList = voterDirectoryIds.map((id, index) => `${index + 1}@${host}:${controllerPorts[index]}:${id}`).join(',')
  const initialControllers = parseInitialControllers(controllerList, 'CONTROLLER')
  for (const { id } of initialControllers) {
    // Skips a voter that was formatted before an interruption. If it belongs to another cluster, its broker will report that.
    if (existsSync(`${brokerDirectory(dataDirectory, id)}/meta.properties`)) continue
    const config = brokerConfig(nodeProperties(shape, id), ignoreWarning)
    formatDirectories(config, { clusterId, initialControllers }, nodeEnv({ logger: { write: () => undefined } }))
  }
  directory.remember({ isFormatted: true })
}

async function choosePortForNewBroker(shape: ClusterShape, reservePort: ReservePort): Promise<number> {
  const clientPorts = [...membersOf(shape).map(member => member.port), ...Object.values(shape.security?.ports ?? {})]
  const reserveUnusedPort: ReservePort = async (address, port) =>
    !shape.controllerPorts.includes(port) && (await reservePort(address, port))
  // The list has an entry for each broker that needs a port. The one new broker has no port from an earlier run.
  const lastPorts = [undefined]
  const [newPort] = await chooseAddedPorts(host, clientPorts, lastPorts, reserveUnusedPort)
  return newPort as number
}

/** Checks that brokers can start with the server properties. Reports warnings as notices, and throws ClusterRefusal for an error. */
function withCheckedProperties(shape: ClusterShape, env: LocalClusterEnv): ClusterShape {
  try {
    return withStartableProperties(shape, (title, detail) => env.notice('warning', title, detail))
  } catch (error) {
    throw new ClusterRefusal((error as Error).message, { cause: error })
  }
}

/**
 * Removes the files of every broker and creates a new identity for the cluster. No broker may be running. Throws the error of the
 * file system. A reset that was interrupted leaves no usable cluster, so `isResetting` stays set, even across restarts, until a
 * reset is complete.
 */
async function resetDirectory(directory: DataDirectory): Promise<void> {
  directory.remember({ isResetting: true })
  const names = (await readdir(directory.path)).filter(name => /^broker-\d+$/.test(name))
  for (const name of names) await removePath(join(directory.path, name), { recursive: true })
  directory.remember({ ...newIdentity(directory.file.brokers), ...formatForNewLevels(directory.file), isResetting: false })
}
