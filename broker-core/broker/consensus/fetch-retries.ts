// The retry policy for a KRaft node's fetches of the metadata log: how long to back off after a fetch without progress, and when to give
// up on the leader. A *disconnect* is a refused or broken connection. Unlike a timeout, it suggests that the other process has ended.
// `Core` is the state of this node, including its current role.
import type { Core } from './core.ts'

/** The backoff after a failed fetch starts here, and doubles with each further failure. */
const initialBackoffMs = 20
const backoffMaxMs = 500
const backoffDoublingsMax = 8
/** An observer that cannot connect to its leader retries sooner, because a new leader is about to be elected. */
const backoffWithoutLeaderMaxMs = 100
/** After this many disconnects in a row, a follower presumes that the leader is dead. */
const disconnectsMax = 2

/** Tracks the failures of one fetch loop. */
export class FetchRetries {
  readonly #core: Core
  #failures: number
  #disconnectsInARow = 0
  #isLeaderUnreachable = false

  constructor(core: Core) {
    this.#core = core
    // Failed elections count as failures, so that the backoff starts higher after them. Otherwise, a node would retry too often if the
    // voters keep referring it to a leader that rejects its fetches.
    this.#failures = core.electionAttempts
  }

  /** True after any disconnect, until a fetch from the leader itself ends without one. */
  get isLeaderUnreachable(): boolean {
    return this.#isLeaderUnreachable
  }

  /** If true, a voter need not wait for its fetch timeout before it stands for election. */
  get isLeaderPresumedDead(): boolean {
    return this.#core.role.kind === 'follower' && this.#disconnectsInARow >= disconnectsMax
  }

  recordDisconnect(): void {
    this.#disconnectsInARow += 1
    this.#isLeaderUnreachable = true
  }

  /** Records that a fetch from `nodeId` has ended in any other way, such as a response or a timeout. */
  recordNoDisconnect(nodeId: number): void {
    this.#disconnectsInARow = 0
    if (nodeId === this.#core.leaderId()) this.#isLeaderUnreachable = false
  }

  resetBackoff(): void {
    this.#failures = 0
  }

  /** Counts a failure, and returns how long to wait before the next fetch. */
  nextBackoffMs(): number {
    const core = this.#core
    const doublings = Math.min(this.#failures, backoffDoublingsMax)
    this.#failures += 1
    // Without jitter, all followers of a dead leader would stand for election at the same moment.
    const jitter = 0.5 + core.options.random.fraction()
    const isAwaitingElection = this.#isLeaderUnreachable && core.role.kind === 'follower' && !core.canBeCandidate
    const maxMs = isAwaitingElection ? backoffWithoutLeaderMaxMs : backoffMaxMs
    return jitter * Math.min(maxMs, initialBackoffMs * 2 ** doublings)
  }
}
