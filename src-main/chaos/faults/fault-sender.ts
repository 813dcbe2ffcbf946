// Keeps track of the running brokers of the local cluster, and sends them the list of active faults. Each broker runs in its own thread,
// and applies faults such as a delayed response by itself. An update always has the complete list.
import type { ActiveFault } from '../../../broker-core/traffic/faults/active-fault.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import type { BrokerHandle } from '../../local-cluster/brokers/broker-runner.ts'
import { type ClusterShape, membersOf } from '../../local-cluster/cluster-shape.ts'

/** A broker that hangs must not block an update forever. */
const updateTimeoutMs = 10_000

interface FaultSenderSources {
  listActiveFaults(): readonly ActiveFault[]
  /** Returns the cluster's configuration, which has the brokers' ports. */
  getShape(): ClusterShape
}

export class FaultSender {
  readonly #sources: FaultSenderSources
  readonly #runningBrokers = new Map<number, BrokerHandle>()
  /** The shared memory in which the brokers record client requests during a scenario. It is sent along with the faults. */
  #journal: SharedArrayBuffer | undefined

  constructor(sources: FaultSenderSources) {
    this.#sources = sources
  }

  /** Tracks a broker that has just been started, until it stops. It must be stopped through the returned handle. */
  addBroker(brokerId: number, handle: BrokerHandle): BrokerHandle {
    this.#runningBrokers.set(brokerId, handle)
    void handle.ended.then(() => {
      if (this.#isTracked(brokerId, handle)) this.#runningBrokers.delete(brokerId)
    })
    const hasSomethingToSend = this.#sources.listActiveFaults().length > 0 || this.#journal !== undefined
    // The other brokers are updated too, because they do not know the ports of a new broker yet.
    if (hasSomethingToSend) void this.sendToAll()
    return {
      ...handle,
      stop: (...stopArguments) => {
        this.#prepareShutdown(brokerId, handle)
        return handle.stop(...stopArguments)
      },
    }
  }

  /** Makes the brokers record client requests in this memory. Pass undefined to stop the recording. */
  keepJournal(memory: SharedArrayBuffer | undefined): Promise<void> {
    this.#journal = memory
    return this.sendToAll()
  }

  async sendToAll(): Promise<void> {
    const faults = this.#sources.listActiveFaults()
    await Promise.all([...this.#runningBrokers].map(([brokerId, handle]) => this.#send(brokerId, handle, faults)))
  }

  /** A restarted broker has a new handle under the same id. The end of its old handle must not affect it. */
  #isTracked(brokerId: number, handle: BrokerHandle): boolean {
    return this.#runningBrokers.get(brokerId) === handle
  }

  /** Stops tracking the broker, and takes away the faults that would hold up its shutdown. */
  #prepareShutdown(brokerId: number, handle: BrokerHandle): void {
    const activeFaults = this.#sources.listActiveFaults()
    if (!this.#isTracked(brokerId, handle)) return
    this.#runningBrokers.delete(brokerId)
    if (activeFaults.length > 0) void this.#send(brokerId, handle, activeFaults.filter(letsBrokerShutDown))
  }

  async #send(brokerId: number, handle: BrokerHandle, faults: readonly ActiveFault[]): Promise<void> {
    const ports = listPortsByBroker(this.#sources.getShape())
    await resultWithin(nodeTimers, updateTimeoutMs, handle.setFaults({ brokerId, faults, ports, journal: this.#journal }))
  }
}

const letsBrokerShutDown = ({ fault }: ActiveFault): boolean => fault.pause === undefined && fault.disk !== 'slow'

/** Returns each broker's client port, and its controller port and secured port if it has them. */
const listPortsByBroker = (shape: ClusterShape): Map<number, number[]> =>
  new Map(
    membersOf(shape).map(({ brokerId, port }) => [
      brokerId,
      [port, shape.controllerPorts[brokerId - 1], shape.security?.ports[brokerId]].filter(it => it !== undefined),
    ]),
  )
