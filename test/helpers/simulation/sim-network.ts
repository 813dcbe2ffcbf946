import type { ConnectOptions, Endpoint, Network, Socket } from '../../../broker-core/kafka/env/network.ts'
import { NetworkError } from '../../../broker-core/kafka/env/network.ts'
import type { SimProcess, SimTime } from './sim-clock.ts'
import type { SeededRandom } from './sim-random.ts'
import { connectedPair, type SimSocket } from './sim-socket.ts'

export interface SimNetworkOptions {
  readonly delayMsMin: number
  readonly delayMsMax: number
}

/**
 * The network of a simulation. Bytes of a connection stay in order, but two connections can overtake each other. A cut link holds
 * back what is sent (TCP retransmits) until it is repaired or one side gives up; `reset` breaks connections at once.
 */
export interface SimNetwork {
  /** The network for one process; its connections end with it. */
  of(process: SimProcess): Network
  /** In one direction: holds back bytes from `from` to `to`. */
  cut(from: string, to: string): void
  /** Cuts the links between the two groups in both directions. */
  partition(group: readonly string[], others: readonly string[]): void
  heal(): void
  /** Resets all connections between two processes, as a router that lost its state. */
  reset(one: string, other: string): void
  isCut(from: string, to: string): boolean
  /** The delay of the next packet from `from` to `to`. */
  delayMs(from: string, to: string): number
  /** Slows one process's links down. */
  setSlow(name: string, factor: number): void
}

interface Listener {
  readonly owner: SimProcess
  readonly accept: (socket: Socket) => void
}

const firstFreePort = 20_000

export function createSimNetwork(
  time: SimTime,
  random: SeededRandom,
  options: SimNetworkOptions = { delayMsMin: 0.05, delayMsMax: 2 },
): SimNetwork {
  const listeners = new Map<number, Listener>()
  const cuts = new Set<string>()
  const slowness = new Map<string, number>()
  const sockets = new Set<SimSocket>()
  let nextPort = firstFreePort

  const network: SimNetwork = {
    of: process => ({
      listen: (endpoint, accept) => listen(process, endpoint, accept),
      connect: (endpoint, connectOptions) => connect(process, endpoint, connectOptions),
    }),
    cut: (from, to) => cuts.add(linkName(from, to)),
    partition(group, others) {
      for (const one of group) {
        for (const other of others) {
          cuts.add(linkName(one, other))
          cuts.add(linkName(other, one))
        }
      }
    },
    heal() {
      cuts.clear()
      for (const socket of sockets) socket.linkHealed()
    },
    reset(one, other) {
      for (const socket of [...sockets]) if (socket.isBetween(one, other)) socket.breakOff('reset')
    },
    isCut: (from, to) => cuts.size > 0 && cuts.has(linkName(from, to)),
    delayMs(from, to) {
      const factor = Math.max(slowness.get(from) ?? 1, slowness.get(to) ?? 1)
      return random.between(options.delayMsMin, options.delayMsMax) * factor
    },
    setSlow: (name, factor) => slowness.set(name, factor),
  }

  async function listen(owner: SimProcess, { host, port }: Endpoint, accept: (socket: Socket) => void) {
    await delayed(time, owner, 0)
    const chosen = port === 0 ? nextPort++ : port
    if (listeners.has(chosen)) throw new NetworkError('address-in-use', `${host}:${port}`)
    listeners.set(chosen, { owner, accept })
    owner.atDeath(() => listeners.delete(chosen))
    return {
      port: chosen,
      async close() {
        listeners.delete(chosen)
        await delayed(time, owner, 0)
      },
    }
  }

  async function connect(
    owner: SimProcess,
    { host, port }: Endpoint,
    { lendsBytes, timeoutMs }: ConnectOptions,
  ): Promise<Socket> {
    const where = `${host}:${port}`
    const target = listeners.get(port)?.owner
    const to = target?.name ?? where
    const wayMs = network.delayMs(owner.name, to)
    const isBlocked = network.isCut(owner.name, to) || network.isCut(to, owner.name) || target?.isPaused() === true
    if (isBlocked || wayMs * 2 > timeoutMs) {
      await delayed(time, owner, timeoutMs)
      throw new NetworkError('timeout', where)
    }
    await delayed(time, owner, wayMs)
    const listener = listeners.get(port)
    if (listener === undefined || !listener.owner.isAlive()) {
      await delayed(time, owner, wayMs)
      throw new NetworkError('refused', where)
    }
    const [near, far] = connectedPair({ time, network, random, sockets }, owner, listener.owner, { port, lendsBytes })
    time.after(0, listener.owner, () => listener.accept(far))
    await delayed(time, owner, wayMs)
    return near
  }

  return network
}

const linkName = (from: string, to: string): string => `${from}>${to}`

const delayed = (time: SimTime, owner: SimProcess, delayMs: number): Promise<void> =>
  new Promise(resolve => time.after(delayMs, owner, resolve))
