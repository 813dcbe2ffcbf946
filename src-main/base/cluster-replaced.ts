import type { FailureError } from '../contract/failure.ts'
import { refused } from './failures.ts'

/**
 * The event for a connection that now leads to different data, so that offsets, ids and history from before mean nothing. For the
 * local cluster it is emitted while no broker is running: work that stops synchronously never touches the new cluster.
 */
export interface ClusterReplaced {
  /** `accepted`: the user has confirmed that the address of another cluster leads to a new one, or to the pinned one again. */
  readonly cause: 'restore' | 'reset' | 'accepted'
  /** A lower-case clause, such as `the snapshot “seeded” was restored`. */
  readonly summary: string
  /** Resolves when the new brokers accept requests, or have failed to start. */
  readonly started: Promise<void>
}

/** The error that ends work on the previous cluster. */
export const stoppedByReplacement = ({ summary }: ClusterReplaced): FailureError =>
  refused(`Stopped because ${summary}.`, 'Start again from the beginning.', 'CLUSTER_REPLACED')
