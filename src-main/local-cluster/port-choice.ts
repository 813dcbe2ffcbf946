// Chooses the ports of the local cluster's brokers and controllers. The ports of the last run are preferred, so that clients can keep
// their configuration. Chosen ports are also reserved, so that another Brokerbench on this machine does not take them.
// Example: a cluster of three brokers prefers 9092 to 9094. If one of those is in use, it gets 9095 to 9097.
import { randomInt } from 'node:crypto'
import { createSocket, type Socket } from 'node:dgram'
import { connect, createServer } from 'node:net'
import { isFreeOnIpv6, loopback } from '../../broker-core/kafka/env/node/network/listen.ts'
import { describePortError } from '../base/process/listen-on-loopback.ts'
import { plural } from '../shared/text/numbers.ts'

export const defaultPort = 9092
const portMax = 65_535

/** The check that all searches use. Callers may pass one that also reserves the port: see `PortReservations`. */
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
  /** Some of the ports that the user chose are in use. */
  | { readonly ok: false; readonly taken: readonly number[] }

/**
 * Chooses consecutive client ports: those that the user asked for, else those of the last run, else 9092 and following, else the
 * next free ones above.
 */
export async function chooseClientPorts(request: PortRequest, isFree: IsPortFree): Promise<PortChoice> {
  const { host, count } = request
  if (request.port === 0) return { ok: true, ports: await anyFreePorts(host, count, isFree), movedFrom: [] }
  if (request.port !== undefined) {
    const requested = listConsecutive(request.port, count)
    const taken = await findTaken(host, requested, isFree)
    return taken.length === 0 ? { ok: true, ports: requested, movedFrom: [] } : { ok: false, taken }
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
 * The first port that controllers use: above Kafka's usual ports, and below the range from which systems choose ports for outgoing
 * connections.
 */
const firstControllerPort = 29_092
/** A block has room for the three controllers of a usual cluster. */
const portsPerBlock = 3
/** A prime, so that client ports such as 9092 and 19092 select different blocks. */
const blockCount = 907

/**
 * Chooses controller ports. Any free ones will do, since only brokers use them, but clusters that start at the same moment should not
 * try the same ones. So the controllers' range is divided into blocks, and a cluster's first client port selects the block in which its
 * search starts.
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
    const assignedPorts = [...fixedPorts, ...chosenPorts]
    const isUnassignedAndFree: IsPortFree = async (address, port) =>
      !assignedPorts.includes(port) && (await isFree(address, port))
    const keepsLastPort = lastPort !== undefined && (await isUnassignedAndFree(host, lastPort))
    if (keepsLastPort) chosenPorts.push(lastPort)
    else chosenPorts.push(...(await findNextFreePorts(host, Math.max(0, ...assignedPorts) + 1, 1, isUnassignedAndFree)))
  }
  return chosenPorts
}

export const listConsecutive = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index)

export async function findTaken(host: string, ports: readonly number[], isFree: IsPortFree): Promise<number[]> {
  const free = await Promise.all(ports.map(port => (port > portMax ? false : isFree(host, port))))
  return ports.filter((_, index) => free[index] !== true)
}

const searchTimeoutMs = 5_000

/** Starts a search for ports, and returns whether it may still continue. */
export function startSearchDeadline(nowMs: () => number = () => performance.now()): () => boolean {
  const deadlineMs = nowMs() + searchTimeoutMs
  return () => nowMs() < deadlineMs
}

/** Returns the first `count` consecutive free ports at or above `from`. */
export async function findNextFreePorts(
  host: string,
  from: number,
  count: number,
  isFree: IsPortFree,
  hasTimeLeft = startSearchDeadline(),
): Promise<number[]> {
  let first = from
  while (first + count - 1 <= portMax && hasTimeLeft()) {
    const ports = listConsecutive(first, count)
    const taken = await findTaken(host, ports, isFree)
    if (taken.length === 0) return ports
    first = Math.max(...taken) + 1
  }
  const last = Math.min(Math.max(first - 1, from), portMax)
  throw new Error(
    `cannot find ${plural(count, 'free port')} on ${host} between ${from} and ${last}: choose others with --port, or check whether a VPN or a firewall is holding them`,
  )
}

/**
 * True if nothing accepts a connection at the port and we can listen on it. Listening alone proves nothing: some systems let a program listen
 * on one address of a port while another program listens on all addresses.
 */
export const isPortUsable: IsPortFree = async (host, port) =>
  !(await acceptsConnections(host, port)) && (await canListen(host, port))

/** The kernel accepts a local connection at once, however busy the listening program is. */
const localConnectTimeoutMs = 100

function acceptsConnections(host: string, port: number): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect({ host, port, timeout: localConnectTimeoutMs })
    const done = (isAccepted: boolean) => {
      socket.destroy()
      resolve(isAccepted)
    }
    socket.once('connect', () => done(true))
    socket.once('error', () => done(false))
    // A timeout proves nothing: with WSL's mirrored networking, closed ports never refuse. A busy process may run the timer before it
    // handles a result that has already arrived, so `setImmediate` lets that result win.
    socket.once('timeout', () => setImmediate(() => done(false)))
  })
}

function canListen(host: string, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', error => {
      if (describePortError(error, port) !== undefined) resolve(false)
      else reject(new Error(`cannot check whether port ${port} on ${host} is free (${error.message}): fix that, and try again`))
    })
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}

/** A stricter check for ports that are chosen automatically. They must also be free on `::1`, where clients of `localhost` may connect. */
export const isPortFree: IsPortFree = async (host, port) => (await isPortUsable(host, port)) && (await isFreeOnIpv6(port))

export interface PortReservations {
  /** Like `isPortFree`, but also reserves the port, and fails if another cluster has reserved it. */
  readonly reserve: IsPortFree
  /** Like `reserve`, for a port that the user chose. That port does not have to be free on `::1`. */
  readonly reserveChosen: IsPortFree
  /** Reserves ports without checking them, because a check would get in the way of a starting broker. */
  readonly hold: (ports: readonly number[]) => void
  /** Releases all ports except these. */
  readonly keepOnly: (ports: readonly number[]) => void
  readonly release: () => void
}

/**
 * Keeps clusters that run side by side from taking the ports of each other's stopped or starting brokers. For example, a data
 * directory and its copy prefer the same ports, and their nodes would mistake each other for members of their own cluster.
 *
 * To reserve a TCP port, this binds the UDP port with the same number. The system releases that even after a crash. A TCP
 * listener would not do, because it would accept the connections that a stopped broker must refuse.
 */
export function createPortReservations(): PortReservations {
  const sockets = new Map<number, Socket>()
  /** Resolves to false if another process has reserved the port. */
  const bindUdpPort = (port: number) =>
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
  // A port that fails the check stays reserved until `keepOnly` or `release` is called.
  const reserveAndCheck =
    (isFree: IsPortFree): IsPortFree =>
    async (host, port) => {
      const isReserved = sockets.has(port) || (await bindUdpPort(port))
      return isReserved && (await isFree(host, port))
    }
  function keepOnly(ports: readonly number[]): void {
    for (const [port, socket] of sockets) {
      if (ports.includes(port)) continue
      socket.close()
      sockets.delete(port)
    }
  }
  return {
    reserve: reserveAndCheck(isPortFree),
    reserveChosen: reserveAndCheck(isPortUsable),
    hold(ports) {
      for (const port of ports) if (!sockets.has(port)) void bindUdpPort(port)
    },
    keepOnly,
    release: () => keepOnly([]),
  }
}
