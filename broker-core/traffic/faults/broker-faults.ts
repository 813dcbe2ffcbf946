// Injects the user's faults into one broker, by wrapping its disk and its network. A fault can fill or slow down the disk, or "cut" the
// broker off from other brokers, as in a network partition. Faults that affect single requests are left to `RequestFaults`.
import { type Disk, type DiskFile, InjectedDiskError } from '../../kafka/env/disk.ts'
import type { Env } from '../../kafka/env/env.ts'
import { JournalWriter } from '../journal/journal-writer.ts'
import { type ActiveFault, takeHit } from './active-fault.ts'
import { delayMsOf, type Fault } from './fault.ts'
import { RequestFaults } from './request-faults.ts'
import type { Timers } from '../../kafka/env/clock.ts'
import { type ConnectOptions, type Endpoint, type Network, NetworkError, type Socket } from '../../kafka/env/network.ts'

/** Sent to each broker whenever a fault starts or ends. */
export interface FaultUpdate {
  readonly brokerId: number
  readonly faults: readonly ActiveFault[]
  /** All ports of each broker. */
  readonly ports: ReadonlyMap<number, readonly number[]>
  /** Shared memory for the journal, in which brokers record what clients do. Set only while a failure scenario is running. */
  readonly journal?: ArrayBufferLike | undefined
}

/** Applies faults to one broker. The broker is started with `env` and `requests`, and is otherwise unaware of faults. */
export class BrokerFaults {
  readonly env: Env
  readonly requests: RequestFaults
  readonly #network: CutNetwork
  #ownFaults: readonly ActiveFault[] = []

  /** Disk access is synchronous, so a slow disk is simulated with `block`, which blocks the whole broker. */
  constructor(env: Env, block: (active: ActiveFault, forMs: number) => void) {
    const beforeWrite = (path: string): void => {
      for (const active of this.#ownFaults) {
        // A fault may apply only a limited number of times. `takeHit` uses up one, and returns false if none is left.
        if (active.fault.disk === undefined || !takeHit(active)) continue
        if (active.fault.disk === 'full') throw new InjectedDiskError('no-space', path, 'a fault has filled the disk')
        block(active, delayMsOf(active.fault))
      }
    }
    this.#network = new CutNetwork(env.network, env.timers)
    this.env = { ...env, network: this.#network, disk: wrapDisk(env.disk, beforeWrite) }
    this.requests = new RequestFaults(env)
  }

  /** The faults that target this broker. */
  get own(): readonly ActiveFault[] {
    return this.#ownFaults
  }

  set({ brokerId, faults, ports, journal }: FaultUpdate): void {
    // An existing writer is kept, because it may be delaying requests. It cannot be an earlier scenario's, as each unsets its journal.
    this.requests.journal = journal && (this.requests.journal ?? new JournalWriter(journal, brokerId, this.env))
    this.#ownFaults = faults.filter(({ fault }) => fault.broker === brokerId)
    this.requests.set(faults)
    const isCutOff = (other: number) =>
      faults.some(({ fault }) => isCutBetween(fault, brokerId, other) || isCutBetween(fault, other, brokerId))
    const blockedPorts = [...ports].flatMap(([other, otherPorts]) => (other !== brokerId && isCutOff(other) ? otherPorts : []))
    this.#network.cut(blockedPorts)
  }
}

/** Whether the fault targets the broker `from`, and cuts it off from the broker `to`. */
const isCutBetween = ({ broker, cut = [] }: Fault, from: number, to: number): boolean =>
  broker === from && (cut === 'all' || cut.includes(to))

/** Calls `beforeWrite`, which may throw or block, before every write to a file. */
const wrapDisk = (disk: Disk, beforeWrite: (path: string) => void): Disk => ({
  ...disk,
  open: (path, mode) => (mode === 'read' ? disk.open(path, mode) : wrapFile(disk.open(path, mode), beforeWrite)),
})

const wrapFile = (file: DiskFile, beforeWrite: (path: string) => void): DiskFile => ({
  path: file.path,
  size: () => file.size(),
  readAt: (into, position) => file.readAt(into, position),
  writeAt(chunks, position) {
    beforeWrite(file.path)
    file.writeAt(chunks, position)
  },
  resize: sizeBytes => file.resize(sizeBytes),
  sync: () => file.sync(),
  syncInBackground: () => file.syncInBackground(),
  close: () => file.close(),
})

/** An outgoing connection. Once it has been cut, it stays cut. */
interface Link {
  readonly port: number
  isCut: boolean
}

const retryMs = 50

/** A network that silently drops all traffic to some ports, like a firewall. */
class CutNetwork implements Network {
  readonly listen: Network['listen']
  readonly #network: Network
  readonly #timers: Timers
  readonly #links = new Map<Socket, Link>()
  #blockedPorts: ReadonlySet<number> = new Set()

  constructor(network: Network, timers: Timers) {
    this.#network = network
    this.#timers = timers
    this.listen = (...args) => network.listen(...args)
  }

  /** Replaces the set of blocked ports. A blocked connection has lost bytes, so it is closed when its port is unblocked. */
  cut(ports: readonly number[]): void {
    this.#blockedPorts = new Set(ports)
    for (const [socket, link] of this.#links)
      if (this.#blockedPorts.has(link.port)) link.isCut = true
      else if (link.isCut) this.#timers.soon(() => socket.destroy())
  }

  readonly connect = async (endpoint: Endpoint, options: ConnectOptions): Promise<Socket> => {
    for (let waitedMs = 0; this.#blockedPorts.has(endpoint.port); waitedMs += retryMs) {
      if (waitedMs >= options.timeoutMs) throw new NetworkError('timeout', `${endpoint.host}:${endpoint.port} is cut by a fault`)
      await new Promise<void>(resolve => this.#timers.after(retryMs, resolve))
    }
    const socket = await this.#network.connect(endpoint, options)
    const link = { port: endpoint.port, isCut: this.#blockedPorts.has(endpoint.port) }
    this.#links.set(socket, link)
    return wrapSocket(socket, link, () => this.#links.delete(socket))
  }
}

/** Returns a socket that discards all data in both directions once `link.isCut` is set. Writes then still report success. */
const wrapSocket = (socket: Socket, link: Link, onClosed: () => void): Socket => ({
  remoteAddress: socket.remoteAddress,
  setHandlers: handlers =>
    socket.setHandlers({
      data(bytes) {
        if (!link.isCut) handlers.data(bytes)
      },
      drained: () => handlers.drained(),
      closed(error) {
        onClosed()
        handlers.closed(error)
      },
    }),
  write: (chunks, sent) => link.isCut || socket.write(chunks, sent),
  bufferedBytes: () => socket.bufferedBytes(),
  pause: () => socket.pause(),
  resume: () => socket.resume(),
  end: () => socket.end(),
  destroy: () => socket.destroy(),
})
