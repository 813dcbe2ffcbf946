import { threadId } from 'node:worker_threads'
import { ipOf, type Network, type Socket } from '../../../broker-core/kafka/env/network.ts'
import { loopback } from '../../base/process/listen-on-loopback.ts'

/** The number of announcements that can wait to be claimed. Further connections are treated like those of clients. */
const slotCount = 1_024
const freeSlot = 0n
const portBits = 16n
const portPairBits = 2n * portBits

/**
 * Lets the brokers of a test cluster recognize connections from each other, the schema registry and the cluster's `reset()`, so that no
 * ACL, quota or connection limit of a test can lock the cluster out of itself. On the wire these look like any anonymous client.
 *
 * The connecting thread announces both ports of its TCP connection in memory that only these threads share, and the accepting broker
 * claims that entry. No other socket can have the same ports while the connection is open, and nothing is sent that another process
 * could replay.
 */
export class InternalConnections {
  /** The shared memory. Another thread passes it to the constructor to see the same announcements. */
  readonly memory: SharedArrayBuffer
  /** From the highest bits down, each entry holds the announcing thread's id (32 bits), the client's port and the listener's port. */
  readonly #slots: BigUint64Array

  constructor(memory = new SharedArrayBuffer(slotCount * BigUint64Array.BYTES_PER_ELEMENT)) {
    this.memory = memory
    this.#slots = new BigUint64Array(memory)
  }

  /** Returns a network whose outgoing connections are internal, and whose listeners recognize internal connections. */
  wrap(network: Network): Network {
    return {
      connect: async (endpoint, options) => {
        const socket = await network.connect(endpoint, options)
        return endpoint.host === loopback ? this.#announce(socket, endpoint.port) : socket
      },
      listen: (endpoint, onSocket, tls) => {
        const accept = (socket: Socket) => {
          let isInternal: boolean | undefined
          onSocket({ ...socket, isInternal: () => (isInternal ??= this.#claim(socket)) })
        }
        // Only a loopback listener accepts announcements. On any other address, an unrelated connection could have the same two ports.
        return network.listen(endpoint, endpoint.host === loopback ? accept : onSocket, tls)
      },
    }
  }

  /** Call this when a thread has exited: a killed thread cannot withdraw its entries, and its ports are free again. */
  forgetThread(exitedThreadId: number): void {
    for (const [index, entry] of this.#slots.entries())
      if (entry >> portPairBits === BigInt(exitedThreadId)) this.#remove(index, entry)
  }

  /** Writes the connection's entry into a free slot. The returned socket removes the entry when it closes. */
  #announce(socket: Socket, listenerPort: number): Socket {
    if (socket.localPort === undefined) return socket
    const entry = (BigInt(threadId) << portPairBits) | packPorts(socket.localPort, listenerPort)
    const tryOccupy = (slot: number) => Atomics.compareExchange(this.#slots, slot, freeSlot, entry) === freeSlot
    const index = this.#slots.findIndex((_, slot) => tryOccupy(slot))
    if (index < 0) return socket
    return {
      ...socket,
      setHandlers: handlers =>
        socket.setHandlers({
          ...handlers,
          closed: error => {
            this.#remove(index, entry)
            handlers.closed(error)
          },
        }),
    }
  }

  /** Returns whether an accepted connection was announced, and if so, removes its entry. */
  #claim({ localPort, remoteAddress }: Socket): boolean {
    if (localPort === undefined || ipOf(remoteAddress) !== loopback) return false
    const clientPort = Number(remoteAddress.slice(remoteAddress.lastIndexOf(':') + 1))
    const ports = packPorts(clientPort, localPort)
    return this.#slots.some((_, index) => {
      const entry = Atomics.load(this.#slots, index)
      const announcedPorts = BigInt.asUintN(Number(portPairBits), entry)
      return entry !== freeSlot && announcedPorts === ports && this.#remove(index, entry)
    })
  }

  /** Returns false if the slot no longer holds this entry. */
  #remove(index: number, entry: bigint): boolean {
    return Atomics.compareExchange(this.#slots, index, entry, freeSlot) === entry
  }
}

const packPorts = (clientPort: number, listenerPort: number): bigint => (BigInt(clientPort) << portBits) | BigInt(listenerPort)
