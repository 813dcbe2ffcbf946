// Replaces all brokers of the local cluster, for a reset of its data or a restore from a snapshot. The host is the object that runs these
// brokers, and the shape is the cluster's configuration, such as its brokers' ports.
import { refused } from '../../base/failures.ts'
import type { ClusterMembers } from '../cluster-members.ts'
import type { ClusterShape } from '../cluster-shape.ts'
import type { HostEvents } from '../host-events.ts'
import type { HostTraffic } from '../host-traffic.ts'
import { deferred } from '../../base/scheduling/async.ts'
import type { ClusterReplaced } from '../../base/cluster-replaced.ts'

/** The error messages for operations during a replacement of all brokers, and after one that failed halfway. */
interface Reasons {
  readonly running: string
  readonly failed: string
}

const resetReasons: Reasons = {
  running: 'the data directory is being reset',
  failed: 'the last reset of the data directory failed halfway: reset it again',
}

const restoreReasons: Reasons = {
  running: 'a snapshot is being restored',
  failed: 'the last restore failed halfway: restart Brokerbench, which completes it',
}

/** Creates the gate: a lock that prevents starting or changing brokers during a replacement, and after one that failed halfway. */
export function replacementGate() {
  /** Why the gate is closed. Undefined while it is open. */
  let reason: string | undefined
  return {
    /** Throws FailureError while the gate is closed. */
    pass(): void {
      if (reason !== undefined) throw refused(reason)
    },
    /**
     * Runs `work` with the gate closed. `work` calls `commit` before its first step that cannot be undone. If it fails after that, the
     * gate stays closed.
     */
    async closedFor(reasons: Reasons, work: (commit: () => void) => Promise<void>): Promise<void> {
      // A reset that failed halfway may be repeated.
      const isRetryOfFailedReset = reasons === resetReasons && reason === resetReasons.failed
      if (reason !== undefined && !isRetryOfFailedReset) throw refused(reason)
      let reasonAfterwards: string | undefined
      reason = reasons.running
      try {
        const commit = () => (reasonAfterwards = reasons.failed)
        await work(commit)
        reasonAfterwards = undefined
      } finally {
        reason = reasonAfterwards
      }
    },
  }
}

/** The part of the host that a reset or a restore uses. */
export interface ReplacementHost {
  readonly shape: ClusterShape
  stop(): Promise<void>
  /** Marks the point of no return: a failure after it leaves a cluster that cannot be started. */
  commit(): void
}

/** What a replacement needs from the host. */
export interface HostParts {
  readonly gate: ReturnType<typeof replacementGate>
  /** The current brokers. */
  members(): ClusterMembers
  stop(): Promise<void>
  start(): Promise<void>
  /** The cluster's event log, and the record of its clients' requests. Both are cleared for the new cluster. */
  readonly log: Pick<HostEvents, 'startOver'>
  readonly traffic: Pick<HostTraffic, 'forget'>
  /** Replaces the members with the brokers of this shape. */
  adopt(shape: ClusterShape): void
}

/** `work` exchanges the brokers' files, and returns the shape of the new cluster. */
export type ReplaceBrokers = (
  why: Pick<ClusterReplaced, 'summary'> & { readonly cause: 'reset' | 'restore' },
  work: (host: ReplacementHost) => Promise<ClusterShape>,
) => Promise<void>

/**
 * Returns a function that runs `work`, emits an event and starts the new brokers. If `work` fails before committing, the previous brokers
 * are restarted.
 */
export function brokerReplacement(
  { gate, members, stop, start, adopt, log, traffic }: HostParts,
  preloadThreads: ((brokers: number) => void) | undefined,
  emit: (event: ClusterReplaced) => void,
): ReplaceBrokers {
  return async (why, work) => {
    await gate.closedFor(why.cause === 'reset' ? resetReasons : restoreReasons, async commit => {
      const { shape } = members()
      let brokersToRestartOnFailure = members()
        .all()
        .filter(({ view }) => view.state === 'running')
      const host: ReplacementHost = {
        shape,
        async stop() {
          // The new brokers' threads load their code while the old brokers stop.
          preloadThreads?.(shape.ports.length)
          await stop()
        },
        commit() {
          brokersToRestartOnFailure = []
          commit()
        },
      }
      try {
        const newShape = await work(host)
        await traffic.forget()
        log.startOver(why.summary)
        adopt(newShape)
      } catch (error) {
        await Promise.allSettled(
          brokersToRestartOnFailure.filter(({ view }) => view.state !== 'running').map(broker => broker.start()),
        )
        throw error
      }
    })
    const started = deferred<void>()
    emit({ ...why, started: started.promise })
    await start().finally(started.resolve)
  }
}
