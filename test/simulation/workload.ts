import type { History } from '../helpers/simulation/history.ts'
import type { SimCluster } from '../helpers/simulation/sim-cluster.ts'
import type { SimWorld } from '../helpers/simulation/sim-env.ts'

/** The parts of a run. */
export interface Run {
  readonly world: SimWorld
  readonly cluster: SimCluster
  readonly history: History
  readonly partitions: number
  /** The number of producers per partition. */
  readonly producers: number
}

/** The clients of a run. They fill the history, and know what must be true at the end. */
export interface Workload {
  /** Stops all writers; readers continue. */
  stopProducing(): void
  /** Whether all brokers recently reported that all replicas are in sync. */
  areInSync(): boolean
  /** The same, and everything was read to the end. */
  isConverged(): boolean
  describe(): string
  /** The number of acknowledged records; a run without any proves nothing. */
  acknowledged(): number
  /** Called after convergence: reports missing records as violations. */
  checkComplete(): void
  /** The differences between the disks. */
  differences(): string[]
}

/** Undefined if the clients could not start, which is reported as a violation. */
export type StartWorkload = (run: Run) => Promise<Workload | undefined>
