// The types between the host (the thread that manages the local cluster) and the brokers that it runs.
import type { HoldScope, RecoveryProgress, RunningBroker } from '../../../broker-core/broker/cluster/broker.ts'
import type { MaintenanceResult, MaintenanceTask } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import type { TrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import type { Remote } from '../../base/process/thread-rpc.ts'
import type { FaultCalls, HoldCalls } from './broker-blocking.ts'

/** What the host can call on a broker. These calls wait while an injected fault pauses the broker. */
export interface BrokerCalls
  extends Pick<
    RunningBroker,
    | 'balanceLeaders'
    | 'changeSecurity'
    | 'continueOffsets'
    | 'permissions'
    | 'place'
    | 'recordsInFlight'
    | 'releaseLostClients'
    | 'settings'
  > {
  /** See `RunningBroker`. A broker that is starting applies it before it serves any request. */
  holdClients(scope: HoldScope): Promise<readonly string[]>
  /** Rolls a segment, applies retention or compacts the log of one replica now. This can take minutes. */
  maintain(request: MaintenanceRequest): Promise<MaintenanceResult>
  /** Queries what the broker has recorded about its clients' requests. Returns undefined while the broker is starting. */
  queryTraffic(query: TrafficQuery): unknown
}

/**
 * A started broker as the host sees it. It runs in its own thread or, in tests, in the current one. A call is rejected if the broker exits
 * before it has responded. `HoldCalls` block the broker while a snapshot copies its files, and `FaultCalls` inject failures.
 */
export interface BrokerHandle extends Remote<BrokerCalls & HoldCalls & FaultCalls> {
  /** Resolves when the broker is ready, with the metadata offset that it has reached. Rejects if it exits before that. */
  readonly ready: Promise<number>
  /**
   * Lets a starting broker serve clients, as soon as its metadata has reached this offset. Until then it delays their requests, for
   * at most 10 s.
   */
  admitClients(metadataOffset: number): void
  /** Resolves when the broker has exited. Never rejects. */
  readonly ended: Promise<BrokerExit>
  /**
   * Shuts the broker down cleanly, and resolves together with `ended`. With `handsOver`, other brokers take over its partitions first. The
   * broker is killed if it has not exited after `withinMs`.
   */
  stop(withinMs: number, how: { readonly handsOver: boolean }): Promise<void>
  /** Terminates the broker immediately, as a crash would. */
  kill(): Promise<void>
  /** Measures the delay of the broker's event loop with a ping. Undefined if there is no response within a second. */
  delayMs(): Promise<number | undefined>
}

/** The transient causes of a failure: a full disk, a file that another program has locked, and an injected fault. */
export type FailureCause = 'disk-full' | 'file-locked' | 'fault'

export interface BrokerExit {
  /** The reason, unless the broker was stopped or killed on purpose. */
  readonly failure: string | undefined
  readonly cause?: FailureCause | undefined
}

export interface MaintenanceRequest {
  readonly topic: string
  readonly partition: number
  readonly task: MaintenanceTask
}

/** A line of the broker's log. */
export interface BrokerEvent {
  readonly level: 'debug' | 'info' | 'warn' | 'error'
  readonly event: string
  readonly fields: Readonly<Record<string, string | number | boolean | undefined>>
}

/** Starts a broker with these server properties. */
export type RunBroker = (
  properties: ReadonlyMap<string, string>,
  onEvent: (event: BrokerEvent) => void,
  /** Called a few times a second while the broker recovers its logs after an unclean shutdown. */
  onRecovery: (progress: RecoveryProgress) => void,
) => BrokerHandle
