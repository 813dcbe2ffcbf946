// Chooses the ports of a project's brokers, schema registry and workbench together. An application that reached the brokers of one
// project and the registry of another would produce records with the wrong schema ids. So the ports come in *blocks*: the first has
// 9092, 8081 and 9080, the second 9192, 8181 and 9180, and so on. A project leaves its block only if a broker's port is taken.
// A service whose port is taken moves alone, to the next free one. Every move is permanent, or the order in which two projects start
// would decide which registry is where.
import {
  defaultPort,
  findNextFreePorts,
  findTaken,
  type IsPortFree,
  listConsecutive,
  startSearchDeadline,
} from './port-choice.ts'

export interface ServicePorts {
  readonly registry: number
  readonly ui: number
}

export const defaultServicePorts: ServicePorts = { registry: 8081, ui: 9080 }

/** `automatic` if the service will listen and the user has not chosen its port. Otherwise, the chosen port, if there is one. */
export type ServicePortRequests = Readonly<Record<keyof ServicePorts, 'automatic' | number | undefined>>

interface ProjectPorts extends ServicePorts {
  /** Empty if the user has chosen the brokers' ports. */
  readonly brokers: readonly number[]
}

export interface ProjectPortRequest {
  readonly host: string
  readonly brokerCount: number
  /** The first broker's port, if the user has chosen one. 0 means any free ports. */
  readonly port: number | undefined
  readonly services: ServicePortRequests
  readonly lastBrokerPorts: readonly number[]
  /** Undefined for a new project, and for one from 0.5.0. */
  readonly lastServicePorts: ServicePorts | undefined
}

interface ProjectPortChoice extends ProjectPorts {
  /** Set if a port differs from that of the last run, or from the default. */
  readonly warning: string | undefined
}

const serviceNames = ['registry', 'ui'] as const

const blockStep = 100
/** The listeners for containers begin 10,000 above the first block. */
const blockCount = 100

export async function chooseProjectPorts(request: ProjectPortRequest, isFree: IsPortFree): Promise<ProjectPortChoice> {
  const { host, services } = request
  const expected = findExpectedPorts(request)
  const toChoice = (chosen: ProjectPorts, taken: readonly number[]): ProjectPortChoice => ({
    ...chosen,
    warning: describePorts({ from: expected, to: chosen, taken }, request),
  })
  const taken = await findTaken(host, expected.brokers, isFree)
  if (taken.length > 0) return toChoice(await findFreeBlock(request, isFree), taken)
  const ports = { ...expected, ...findPreferredServicePorts(request) }
  const isUnassignedAndFree: IsPortFree = async (address, port) =>
    ![...ports.brokers, ports.registry, ports.ui, services.registry, services.ui].includes(port) && (await isFree(address, port))
  for (const name of serviceNames) {
    // Choosing the default once is how a user undoes a move.
    if (services[name] === defaultServicePorts[name]) ports[name] = defaultServicePorts[name]
    if (services[name] !== 'automatic' || (await isFree(host, ports[name]))) continue
    taken.push(ports[name])
    const [port] = await findNextFreePorts(host, ports[name] + 1, 1, isUnassignedAndFree)
    ports[name] = port as number
  }
  return toChoice(ports, taken)
}

function toBlock(index: number, { port, brokerCount }: ProjectPortRequest): ProjectPorts {
  const offset = index * blockStep
  return {
    brokers: port === undefined ? listConsecutive(defaultPort + offset, brokerCount) : [],
    registry: defaultServicePorts.registry + offset,
    ui: defaultServicePorts.ui + offset,
  }
}

/** Returns the ports with which the user's applications are probably configured. */
function findExpectedPorts(request: ProjectPortRequest): ProjectPorts {
  const { port, brokerCount, lastBrokerPorts, lastServicePorts } = request
  const keepsBrokers = port === undefined && lastBrokerPorts.length === brokerCount
  return { ...toBlock(0, request), ...lastServicePorts, ...(keepsBrokers && { brokers: lastBrokerPorts }) }
}

/** Release 0.5.0 moved a second project to the next free ports, such as 9093 and 8082, and tried this many for the registry. */
const earlierRegistryPortCount = 9

function findPreferredServicePorts({ port, lastBrokerPorts, lastServicePorts }: ProjectPortRequest): ServicePorts {
  const [lastPort = defaultPort] = lastBrokerPorts
  // With a newly chosen port, the project gets what a new clone would get.
  if (port !== undefined && port !== 0 && port !== lastPort) return defaultServicePorts
  if (lastServicePorts !== undefined) return lastServicePorts
  // A project that 0.5.0 has moved leaves 8081 to the one on 9092.
  const offset = lastPort - defaultPort
  const wasMoved = port === undefined && offset > 0 && offset < earlierRegistryPortCount
  return { ...defaultServicePorts, registry: defaultServicePorts.registry + (wasMoved ? offset : 0) }
}

/** Skips the first block, because applications that use the default ports were probably meant for another cluster. */
async function findFreeBlock(request: ProjectPortRequest, isFree: IsPortFree): Promise<ProjectPorts> {
  const hasTimeLeft = startSearchDeadline()
  for (let index = 1; index < blockCount && hasTimeLeft(); index++) {
    const block = toBlock(index, request)
    // Services are checked only if the brokers' ports are free. A check reserves its port, and another project may be starting there.
    if ((await findTaken(request.host, block.brokers, isFree)).length > 0) continue
    const servicePorts = serviceNames.filter(name => request.services[name] === 'automatic').map(name => block[name])
    if ((await findTaken(request.host, servicePorts, isFree)).length === 0) return block
  }
  throw new Error(`cannot find free ports for the project: ${howToChoose}`)
}

const howToChoose = 'set port, registryPort and uiPort in its file'

interface Move {
  readonly from: ProjectPorts
  readonly to: ProjectPorts
  readonly taken: readonly number[]
}

function describePorts({ from, to, taken }: Move, request: ProjectPortRequest): string | undefined {
  const defaults = toBlock(0, request)
  const moves = listDifferences(from, to, request.services)
  const nonDefaults = listDifferences(
    { ...defaults, brokers: defaults.brokers.slice(0, 1) },
    { ...to, brokers: to.brokers.slice(0, 1) },
    request.services,
  )
  if (moves.length + nonDefaults.length === 0) return undefined
  const takenPorts = taken.length === 1 ? `port ${taken[0]} is` : `ports ${taken.join(', ')} are`
  const cause = taken.length === 0 ? '' : `${takenPorts} in use by another program, so `
  const subject = moves.length === 0 ? 'this project' : `${cause}from now on this project`
  const summary = `${subject} uses ${(moves.length === 0 ? nonDefaults : moves).map(it => it.text).join('; ')}`
  if (nonDefaults.length === 0) return `${summary}. To choose other ports, ${howToChoose}`
  return `${summary}. To return to the defaults, run brokerbench down, then: brokerbench up ${nonDefaults.map(it => it.undoFlag).join(' ')}`
}

/** Leaves out the ports that the user has chosen. */
function listDifferences(
  from: ProjectPorts,
  to: ProjectPorts,
  services: ServicePortRequests,
): { text: string; undoFlag: string }[] {
  const describe = (name: string, flag: string, before: string | number, after: string | number) =>
    before === after ? [] : [{ text: `${after} instead of ${before} for the ${name}`, undoFlag: `--${flag} ${before}` }]
  return [
    ...describe('brokers', 'port', from.brokers.join(', '), to.brokers.join(', ')),
    ...(services.registry === 'automatic' ? describe('schema registry', 'registry-port', from.registry, to.registry) : []),
    ...(services.ui === 'automatic' ? describe('workbench', 'ui-port', from.ui, to.ui) : []),
  ]
}
