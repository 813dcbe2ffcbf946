// Decides the ports of all nodes when the local cluster is opened. The initial brokers are also KRaft *voters*, so each needs a client
// port and a controller port. Brokers that were *added* later need only a client port. Unless the user has chosen ports, those of the
// last run are kept where possible, so that clients can keep their configuration.
import { brokerFiles } from './cluster-members.ts'
import { type AddedBroker, type ClusterShape, freeBrokerId, membersOf } from './cluster-shape.ts'
import type { ClusterFile, DataDirectory } from './data/data-directory.ts'
import { toContainerPort } from './extra-listeners.ts'
import {
  anyFreePorts,
  chooseAddedPorts,
  chooseClientPorts,
  chooseControllerPorts,
  type IsPortFree,
  type PortReservations,
} from './port-choice.ts'
import { type ServicePortRequests, chooseProjectPorts, type ServicePorts } from './project-ports.ts'

export const localBrokerAddress = '127.0.0.1'

interface PortOptions {
  /** The total number of brokers that the user has asked for, if any. */
  readonly brokers: number | undefined
  /** The first client port. 0 means any free ports. Undefined prefers those of the last run. */
  readonly port: number | undefined
  /** Set for a project, whose services get their ports together with the brokers. */
  readonly servicePortRequests?: ServicePortRequests | undefined
}

type PortPlan =
  | {
      readonly ok: true
      /** The client ports of the voters. */
      readonly clientPorts: readonly number[]
      readonly controllerPorts: readonly number[]
      readonly added: readonly AddedBroker[]
      /** Only a project has these. */
      readonly servicePorts: ServicePorts | undefined
    }
  /** Some of the ports that the user has chosen are in use. */
  | { readonly ok: false; readonly taken: readonly number[] }

/** Reserves a port, so that no other Brokerbench on this machine chooses it. Returns false if the port is not free. */
type ReservePort = IsPortFree

/** `directory.file` has the brokers and ports of the last run. `warn` is called if a preferred client port is in use. */
export async function planClusterPorts(
  options: PortOptions,
  directory: DataDirectory,
  reservations: PortReservations,
  warn: (detail: string) => void,
): Promise<PortPlan> {
  const { file, servicePorts } = await applyProjectPorts(options, directory.file, reservations.reserve, warn)
  const { brokers: voterCount, ports: lastPorts, controllerPorts: lastControllerPorts } = file
  const wantsAnyPorts = options.port === 0
  const hasUserChosenPort = options.port !== undefined && !wantsAnyPorts
  // Unlike `reserve`, `reserveChosen` accepts a port that another program is using on IPv6.
  const reservePort = hasUserChosenPort ? reservations.reserveChosen : reservations.reserve

  const request = { host: localBrokerAddress, count: voterCount, port: options.port, remembered: lastPorts }
  const choice = await chooseClientPorts(request, reservePort)
  if (!choice.ok) return choice
  const { ports: clientPorts, movedFrom } = choice
  if (movedFrom.length > 0)
    warn(`port ${movedFrom.join(', ')} is in use by another program, so the brokers listen on ${clientPorts.join(', ')}`)

  const plannedBrokers = planAddedBrokers(options.brokers ?? 0, { file, path: directory.path }, clientPorts)
  const added = await assignAddedPorts(plannedBrokers, clientPorts, reservations.reserve, warn)

  const reserveUnusedPort = skipPorts([...clientPorts, ...added.map(broker => broker.port)], reservePort)
  const controllerPorts = wantsAnyPorts
    ? await anyFreePorts(localBrokerAddress, voterCount, reserveUnusedPort)
    : await decideControllerPorts(lastControllerPorts, clientPorts, reserveUnusedPort)
  return { ok: true, clientPorts, controllerPorts, added, servicePorts }
}

/** Reserves a project's ports. Returns `file` with the brokers on these ports, so that the other steps keep them. */
async function applyProjectPorts(
  { port, servicePortRequests }: PortOptions,
  file: ClusterFile,
  reservePort: ReservePort,
  warn: (detail: string) => void,
): Promise<{ readonly file: ClusterFile; readonly servicePorts?: ServicePorts }> {
  if (servicePortRequests === undefined) return { file }
  const request = {
    host: localBrokerAddress,
    brokerCount: file.brokers + file.added.length,
    port,
    services: servicePortRequests,
    lastBrokerPorts: [...file.ports, ...file.added.map(broker => broker.port)],
    lastServicePorts: file.servicePorts,
  }
  const { brokers, warning, ...servicePorts } = await chooseProjectPorts(request, reservePort)
  if (warning !== undefined) warn(warning)
  if (port !== undefined) return { file, servicePorts }
  const added = file.added.map(({ brokerId }, index) => ({ brokerId, port: brokers[file.brokers + index] as number }))
  return { file: { ...file, ports: brokers.slice(0, file.brokers), added }, servicePorts }
}

/** Wraps `reservePort`, so that it rejects these ports. The cluster has already assigned them, but nothing may be listening there yet. */
const skipPorts =
  (assignedPorts: readonly number[], reservePort: ReservePort): ReservePort =>
  async (address, port) =>
    !assignedPorts.includes(port) && (await reservePort(address, port))

interface PlannedBroker {
  readonly brokerId: number
  /** Its port in the last run. Undefined for a new broker. */
  readonly lastPort: number | undefined
}

/** Returns the brokers that were added in earlier runs, plus new ones until the cluster has at least `brokersMin` brokers. */
function planAddedBrokers(
  brokersMin: number,
  { file, path }: Pick<DataDirectory, 'file' | 'path'>,
  clientPorts: readonly number[],
): PlannedBroker[] {
  const files = brokerFiles(path)
  const voterCount = file.brokers
  const plannedBrokers: PlannedBroker[] = file.added.map(({ brokerId, port }) => ({ brokerId, lastPort: port }))
  const clusterWithOnlyVoters = { ports: clientPorts, added: [] }
  const isIdTaken = (id: number) => plannedBrokers.some(({ brokerId }) => brokerId === id) || files.has(id)
  // Each new broker gets the lowest id above those of the voters that is neither planned nor has files on disk.
  while (voterCount + plannedBrokers.length < brokersMin)
    plannedBrokers.push({ brokerId: freeBrokerId(clusterWithOnlyVoters, isIdTaken), lastPort: undefined })
  return plannedBrokers
}

async function assignAddedPorts(
  plannedBrokers: readonly PlannedBroker[],
  clientPorts: readonly number[],
  reservePort: ReservePort,
  warn: (detail: string) => void,
): Promise<AddedBroker[]> {
  const lastPorts = plannedBrokers.map(broker => broker.lastPort)
  const newPorts = await chooseAddedPorts(localBrokerAddress, clientPorts, lastPorts, reservePort)
  const added: AddedBroker[] = []
  for (const [index, { brokerId, lastPort }] of plannedBrokers.entries()) {
    const port = newPorts[index] as number
    if (lastPort !== undefined && lastPort !== port) warn(`port ${lastPort} is in use, so broker ${brokerId} listens on ${port}`)
    added.push({ brokerId, port })
  }
  return added.sort((a, b) => a.brokerId - b.brokerId)
}

/** Prefers the controller ports of the last run, if all of them are free. */
async function decideControllerPorts(
  lastPorts: readonly number[],
  clientPorts: readonly number[],
  reserveUnusedPort: ReservePort,
): Promise<readonly number[]> {
  const count = clientPorts.length
  const areFree = await Promise.all(lastPorts.map(port => reserveUnusedPort(localBrokerAddress, port)))
  if (lastPorts.length === count && areFree.every(Boolean)) return lastPorts
  return await chooseControllerPorts(localBrokerAddress, count, reserveUnusedPort, clientPorts[0] as number)
}

/** Chooses the client port of a broker that is added to the running cluster. `shape` is the cluster's current configuration. */
export async function choosePortForNewBroker(shape: ClusterShape, reservePort: ReservePort): Promise<number> {
  const clientPorts = [...membersOf(shape).map(member => member.port), ...Object.values(shape.security?.ports ?? {})]
  const reserveUnusedPort = skipPorts(shape.controllerPorts, reservePort)
  const { containers } = shape
  const reserveBrokerPorts: ReservePort = async (address, port) =>
    (await reserveUnusedPort(address, port)) &&
    (containers === undefined || (await reserveUnusedPort(containers.address, toContainerPort(port))))
  // The list has an entry for each broker that needs a port. The one new broker has no port from an earlier run.
  const lastPorts = [undefined]
  const [newPort] = await chooseAddedPorts(localBrokerAddress, clientPorts, lastPorts, reserveBrokerPorts)
  return newPort as number
}
