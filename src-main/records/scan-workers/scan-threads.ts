import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import type { RpcPort } from '../../base/process/thread-rpc.ts'

/** The port through which a scan gets worker threads. */
export interface ScanThreads {
  readonly timers: Timers
  /** Chunks are split into pieces of about this size, so that all workers finish at nearly the same time. */
  readonly pieceBytes: number
  /** Counts a scan against the limit that all scans share, until it calls `leave`. */
  join(): ThreadQuota
  /** Throws if the system has no room for another thread. */
  start(onExit: () => void): ScanThread
}

export interface ScanThread {
  readonly port: RpcPort
  end(): void
}

export interface ThreadQuota {
  /** How many threads the scan may have now. It falls when another scan starts. */
  readonly allowed: number
  /** Returns how many threads are worth having. Call it after each step. */
  advise(progress: ScanPace): number
  leave(): void
}

export interface ScanPace {
  readonly threadCount: number
  readonly offsetsDone: number
  readonly offsetsLeft: number
  /** The total time that the coordinator has spent searching records itself. */
  readonly searchMs: number
}
