import { refused } from '../base/failures.ts'
import type { ClusterMembers } from './cluster-members.ts'
import type { ClusterShape } from './cluster-shape.ts'
import type { HostEvents } from './host-events.ts'
import type { HostTraffic } from './host-traffic.ts'

/** Why nothing may be done while all brokers are replaced, and after that has failed halfway. */
interface Reasons {
  readonly running: string
  readonly failed: string
}

export const resetReasons: Reasons = {
  running: 'the data directory is being reset',
  failed: 'the last reset of the data directory failed halfway: reset it again',
}

export const restoreReasons: Reasons = {
  running: 'a snapshot is being restored',
  failed: 'the last restore failed halfway: restart Brokerbench, which completes it',
}

/** Refuses to start or change brokers during a reset or a restore, and after one that failed halfway. */
export function replacementGate() {
  let reason: string | undefined
  return {
    /** Throws FailureError when closed. */
    pass(): void {
      if (reason !== undefined) throw refused(reason)
    },
    /** `work` calls `commit` before its first step that cannot be undone. */
    async closedFor(reasons: Reasons, work: (commit: () => void) => Promise<void>): Promise<void> {
      const isResetAgain = reasons === resetReasons && reason === resetReasons.failed
      if (reason !== undefined && !isResetAgain) throw refused(reason)
      let left: string | undefined
      reason = reasons.running
      try {
        await work(() => (left = reasons.failed))
        left = undefined
      } finally {
        reason = left
      }
    },
  }
}

/** What a reset or a restore needs of the host. */
export interface Replacing {
  readonly shape: ClusterShape
  stop(): Promise<void>
  /** From now on, a failure leaves no cluster that could be started. */
  commit(): void
}

export interface HostParts {
  readonly gate: ReturnType<typeof replacementGate>
  members(): ClusterMembers
  stop(): Promise<void>
  start(): Promise<void>
  readonly log: Pick<HostEvents, 'beginAgain'>
  readonly traffic: Pick<HostTraffic, 'forget'>
  /** Makes the brokers of this shape the members. */
  adopt(shape: ClusterShape): void
}

/** Runs `work`, then starts the brokers of the shape that it returns. If it fails before its commit, those that ran before run again. */
export function brokerReplacement(
  { gate, members, stop, start, adopt, log, traffic }: HostParts,
  prepare: ((brokers: number) => void) | undefined,
) {
  return async (reasons: Reasons, work: (host: Replacing) => Promise<ClusterShape>): Promise<void> => {
    await gate.closedFor(reasons, async commit => {
      const { shape } = members()
      let toRestart = members()
        .all()
        .filter(({ view }) => view.state === 'running')
      const host: Replacing = {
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
        log.beginAgain()
        await traffic.forget()
        adopt(next)
      } catch (error) {
        await Promise.allSettled(toRestart.filter(({ view }) => view.state !== 'running').map(broker => broker.start()))
        throw error
      }
    })
    await start()
  }
}
