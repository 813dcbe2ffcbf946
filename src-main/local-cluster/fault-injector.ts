import type { Faults } from '../../broker-core/traffic/faults/fault-list.ts'
import type { RunBroker } from './brokers/broker-runner.ts'
import type { ClusterMembers } from './cluster-members.ts'
import type { HostEvents } from './host-events.ts'
import type { HostTraffic } from './host-traffic.ts'
import type { HostSecurity } from './security/host-security.ts'

// The interfaces through which fault injection (`chaos/faults`) plugs into the local cluster. A fault is a failure that the user sets up
// on purpose, such as a delayed response or a full disk.

/** The schema registry calls this before each response. Resolves with the HTTP status to fail with, if any. */
export type RegistryFault = (isClientGone: () => boolean) => Promise<number | undefined>

/** `Faults` starts, lists and ends faults. */
export interface InjectedFaults extends Faults {
  /** Returns the hook through which the schema registry applies the faults that target it. */
  forRegistry(): RegistryFault
  /** Makes the brokers write a journal of what clients do to this memory, by which a scenario is judged. Pass undefined to stop. */
  keepJournal(memory: SharedArrayBuffer | undefined): Promise<void>
}

export interface FaultInjector {
  readonly faults: InjectedFaults
  /** Wraps the function that starts a broker, so that every broker receives the active faults when it starts. */
  wrapRun(run: RunBroker): RunBroker
  /** Ends all faults without undoing their effects. Called before the whole cluster stops. */
  endAllFaults(): void
}

/** The parts of the cluster that faults act on. */
export interface FaultTarget {
  members(): Pick<ClusterMembers, 'all' | 'shape'>
  readonly security: Pick<HostSecurity, 'injectFault' | 'endFault'>
  readonly log: Pick<HostEvents, 'add'>
  readonly traffic: Pick<HostTraffic, 'activity' | 'expire'>
}

export type CreateFaultInjector = (target: FaultTarget) => FaultInjector
