// Chooses the ports of the local cluster's brokers and controllers. The ports of the last run are preferred, so that clients can keep
// their configuration. Chosen ports are also reserved, so that another Brokerbench on this machine does not take them.
import { randomInt } from 'node:crypto'
import { createSocket, type Socket } from 'node:dgram'
import { connect, createServer } from 'node:net'
import { isFreeOnIpv6, loopback } from '../../broker-core/kafka/env/node/network/listen.ts'

export const defaultPort = 9092
const portMax = 65_535
/**
 * The first port that controllers use: above Kafka's usual ports, and below the range from which systems choose ports for outgoing
 * connections.
 */
const firstControllerPort = 29_092

export type IsPortFree = (host: string, port: number) => Promise<boolean>

export interface PortRequest {
  readonly host: string
  readonly count: number
  /** The first port, if the user chose one. No other port is substituted if it is taken. 0 means any free ports. */
  readonly port: number | undefined
  /** The ports of the last run with this data directory. */
  readonly remembered: readonly number[] | undefined
}

export type PortChoice =
  | {
      readonly ok: true
      readonly ports: readonly number[]
      /** Preferred ports that were in use, so that others were chosen. */
      readonly movedFrom: readonly number[]
    }
  | { readonly ok: false; readonly taken: readonly number[] }

/**
 * Chooses consecutive client ports: those that the user asked for, else those of the last run, else 9092 and following, else the
 * next free ones above.
 */
export async function chooseClientPorts(request: PortRequest, isFree: IsPortFree): Promise<PortChoice> {
  const { host, count } = request
  if (request.port === 0) return { ok: true, ports: await anyFreePorts(host, count, isFree), movedFrom: [] }
  if (request.port !== undefined) {
    const taken = await findTaken(host, listConsecutive(request.port, count), isFree)
    return taken.length === 0 ? { ok: true, ports: listConsecutive(request.port, count), movedFrom: [] } : { ok: false, taken }
  }
  const preferred = request.remembered?.length === count ? request.remembered : listConsecutive(defaultPort, count)
  const taken = await findTaken(host, preferred, isFree)
  if (taken.length === 0) return { ok: true, ports: preferred, movedFrom: [] }
  return { ok: true, ports: await findNextFreePorts(host, Math.max(...preferred) + 1, count, isFree), movedFrom: taken }
}

/**
 * The search for arbitrary ports starts in this range. It is below both the controller ports of other clusters and the system's ephemeral
 * ports, so that a broker's port is still free when the broker starts or restarts.
 */
const randomStartRange = { from: 10_000, to: 19_900 }

/** Starts at a random port, so that clusters that start at the same moment rarely choose the same ones. */
export async function anyFreePorts(host: string, count: number, isFree: IsPortFree): Promise<readonly number[]> {
  return await findNextFreePorts(host, randomInt(randomStartRange.from, randomStartRange.to), count, isFree)
}

/**
 * The range above `firstControllerPort` is divided into this many blocks. A cluster's first client port selects the block in which the
 * search for its controller ports starts. The number is a prime, so that client ports such as 9092 and 19092 select different blocks.
 */
const blockCount = 907
/** A block has room for the three controllers of a usual cluster. */
const portsPerBlock = 3

/**
 * Chooses controller ports: any free ones will do, since only brokers use them. Where the search starts depends on the first
 * client port, so that clusters that start at the same moment do not choose the same ones.
 */
export async function chooseControllerPorts(
  host: string,
  count: number,
  isFree: IsPortFree,
  clientPort: number,
): Promise<readonly number[]> {
  const searchStart = firstControllerPort + (clientPort % blockCount) * portsPerBlock
  return await findNextFreePorts(host, searchStart, count, isFree)
}

/**
 * Chooses a client port for each broker that was added to the cluster. `lastPorts` has one entry per broker: its port in the last
 * run, if any. That port is kept if it is free. Otherwise the broker gets the next free port above `fixedPorts` (the ports that
 * the cluster already uses) and above earlier choices.
 */
export async function chooseAddedPorts(
  host: string,
  fixedPorts: readonly number[],
  lastPorts: readonly (number | undefined)[],
  isFree: IsPortFree,
): Promise<readonly number[]> {
  const chosenPorts: number[] = []
  for (const lastPort of lastPorts) {
    const taken = [...fixedPorts, ...chosenPorts]
    const isAvailable: IsPortFree = async (address, port) => !taken.includes(port) && (await isFree(address, port))
    const isStillFree = lastPort !== undefined && (await isAvailable(host, lastPort))
    const ports = isStillFree ? [lastPort] : await findNextFreePorts(host, Math.max(0, ...taken) + 1, 1, isAvailable)
    chosenPorts.push(...ports)
  }
  return chosenPorts
}

const listConsecutive = (first: number, count: number): number[] => Array.from({ length: count }, (_, index) => first + index)

async function findTaken(host: string, ports: readonly number[], isFree: IsPortFree): Promise<number[]> {
  const free = await Promise.all(ports.map(port => (port > portMax ? false : isFree(host, port))))
  return ports.filter((_, index) => free[index] !== true)
}

async function findNextFreePorts(host: string, from: number, count: number, isFree: IsPortFree): Promise<number[]> {
  for (let first = from; first + count - 1 <= portMax; ) {
    const taken = await findTaken(host, listConsecutive(first, count), isFree)
    if (taken.length === 0) return listConsecutive(first, count)
    first = Math.max(...taken) + 1
  }
  throw new Error(`cannot find ${count} free ports from ${from} upward`)
}

/**
 * True if nothing answers at the port and we can listen on it. Listening alone proves nothing: some systems let a program listen
 * on one address of a port while another program listens on all addresses.
 */
export const isPortUsable: IsPortFree = async (host, port) =>
  !(await acceptsConnections(host, port)) && (await canListen(host, port))

/** A port that we choose must also be free on `::1`, or clients of `localhost` could reach another program. */
export const isPortFree: IsPortFree = async (host, port) => (await isPortUsable(host, port)) && (await isFreeOnIpv6(port))

export interface PortReservations {
  /** Like `isPortFree`, but also reserves the port, and fails if another cluster has reserved it. */
  readonly reserve: IsPortFree
  /** Like `reserve`, for a port that the user chose. That port does not have to be free on `::1`. */
  readonly reserveChosen: IsPortFree
  /** Releases all ports except these. */
  readonly keepOnly: (ports: readonly number[]) => void
  readonly release: () => void
}

/**
 * Keeps clusters that run side by side from taking the ports of each other's stopped or starting brokers. For example, a data
 * directory and its copy prefer the same ports, and their nodes would mistake each other for members of their own cluster.
 * To reserve a TCP port, this binds the UDP port with the same number. The system releases that even after a crash. A TCP
 * listener would not do, because it would accept the connections that a stopped broker must refuse.
 */
export function createPortReservations(): PortReservations {
  const sockets = new Map<number, Socket>()
  const bind = (port: number) =>
    new Promise<boolean>(resolve => {
      const socket = createSocket('udp4').unref()
      socket.on('error', (error: NodeJS.ErrnoException) => {
        socket.close()
        // Where UDP is not allowed at all, ports are used without a reservation.
        resolve(error.code !== 'EADDRINUSE')
      })
      socket.bind({ address: loopback, port, exclusive: true }, () => {
        sockets.set(port, socket)
        resolve(true)
      })
    })
  const reserveIf =
    (isFree: IsPortFree): IsPortFree =>
    async (host, port) => {
      const isReserved = sockets.has(port) || (await bind(port))
      return isReserved && (await isFree(host, port))
    }
  function keepOnly(ports: readonly number[]): void {
    for (const [port, socket] of sockets) {
      if (ports.includes(port)) continue
      socket.close()
      sockets.delete(port)
    }
  }
  return { reserve: reserveIf(isPortFree), reserveChosen: reserveIf(isPortUsable), keepOnly, release: () => keepOnly([]) }
}

function acceptsConnections(host: string, port: number): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect({ host, port, timeout: 500 })
    const done = (isAccepted: boolean) => {
      socket.destroy()
      resolve(isAccepted)
    }
    socket.once('connect', () => done(true))
    socket.once('error', () => done(false))
    // A timeout counts as a port in use. A busy process may run the timer before it handles a result that has already arrived, so
    // `setImmediate` lets that result win.
    socket.once('timeout', () => setImmediate(() => done(true)))
  })
}

function canListen(host: string, port: number): Promise<boolean> {
  return new Promise(resolve => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}
