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

/** Prevents starting or changing brokers during a reset or a restore, and after one that failed halfway. */
export function replacementGate() {
  let reason: string | undefined
  return {
    /** Throws FailureError while the gate is closed. */
    pass(): void {
      if (reason !== undefined) throw refused(reason)
    },
    /** `work` calls `commit` before its first step that cannot be undone. */
    async closedFor(reasons: Reasons, work: (commit: () => void) => Promise<void>): Promise<void> {
      const isResetAgain = reasons === resetReasons && reason === resetReasons.failed
      if (reason !== undefined && !isResetAgain) throw refused(reason)
      let reasonAfterwards: string | undefined
      reason = reasons.running
      try {
        await work(() => (reasonAfterwards = reasons.failed))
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

export interface HostParts {
  readonly gate: ReturnType<typeof replacementGate>
  members(): ClusterMembers
  stop(): Promise<void>
  start(): Promise<void>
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

/** Runs `work`, emits the event and starts the new brokers. If `work` fails before committing, the previous brokers are restarted. */
export function brokerReplacement(
  { gate, members, stop, start, adopt, log, traffic }: HostParts,
  prepare: ((brokers: number) => void) | undefined,
  emit: (event: ClusterReplaced) => void,
): ReplaceBrokers {
  return async (why, work) => {
    await gate.closedFor(why.cause === 'reset' ? resetReasons : restoreReasons, async commit => {
      const { shape } = members()
      let toRestart = members()
        .all()
        .filter(({ view }) => view.state === 'running')
      const host: ReplacementHost = {
        shape,
        async stop() {
          // Threads load their code while the old brokers stop.
          prepare?.(shape.ports.length)
          await stop()
        },
        commit() {
          toRestart = []
          commit()
        },
      }
      try {
        const next = await work(host)
        await traffic.forget()
        log.startOver(why.summary)
        adopt(next)
      } catch (error) {
        await Promise.allSettled(toRestart.filter(({ view }) => view.state !== 'running').map(broker => broker.start()))
        throw error
      }
    })
    const started = deferred<void>()
    emit({ ...why, started: started.promise })
    await start().finally(started.resolve)
  }
}
