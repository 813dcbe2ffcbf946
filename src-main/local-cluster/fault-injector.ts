import type { Faults } from '../../broker-core/traffic/faults/fault-list.ts'
import type { RunBroker } from './brokers/broker-runner.ts'
import type { ClusterMembers } from './cluster-members.ts'
import type { HostEvents } from './host-events.ts'
import type { HostTraffic } from './host-traffic.ts'
import type { HostSecurity } from './security/host-security.ts'

// The interface through which `chaos/faults` plugs into the local cluster.

/** The schema registry calls this before each response. Resolves with the HTTP status to fail with, if any. */
export type RegistryFault = (isClientGone: () => boolean) => Promise<number | undefined>

export interface InjectedFaults extends Faults {
  forRegistry(): RegistryFault
  /** Makes the brokers record what clients do in this memory (see `Journal`). Pass undefined to stop. */
  keepJournal(memory: SharedArrayBuffer | undefined): Promise<void>
}

export interface FaultInjector {
  readonly faults: InjectedFaults
  /** Wraps `run`, so that every broker receives the active faults when it starts. */
  wrapRun(run: RunBroker): RunBroker
  /** Ends all faults without undoing them. Called before the whole cluster stops. */
  abandon(): void
}

/** The parts of the cluster that faults act on. */
export interface FaultTarget {
  members(): Pick<ClusterMembers, 'all' | 'shape'>
  readonly security: Pick<HostSecurity, 'injectFault' | 'endFault'>
  readonly log: Pick<HostEvents, 'add'>
  readonly traffic: Pick<HostTraffic, 'activity' | 'expire'>
}

export type CreateFaultInjector = (target: FaultTarget) => FaultInjector
