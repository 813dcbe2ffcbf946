import type { PartitionOffset } from '../admin/admin-types.ts'
import type { Logger } from '../warnings.ts'
import type { PendingAcknowledgement } from './acquired-records.ts'
import type { AcknowledgementResult } from './share-session.ts'
import type { AcknowledgementCommitCallback, CommittedAcknowledgements } from './share-types.ts'

/** A `gap` is a range of offsets without records, which the client acknowledges by itself. It is not reported. */
const listOffsets = ({ firstOffset, lastOffset, type }: PendingAcknowledgement): number[] =>
  type === 'gap' ? [] : Array.from({ length: lastOffset - firstOffset + 1 }, (_, at) => firstOffset + at)

/**
 * Reports the results of a share consumer's acknowledgements to the application: in the result of each running commit, and to its
 * callback. Without a callback, failures are logged.
 */
export class AcknowledgementReports {
  callback: AcknowledgementCommitCallback | null = null
  readonly #logger: Logger | null
  readonly #consumerName: string
  readonly #onFailed: (at: PartitionOffset) => void
  /** One list of results for each commit that is in progress. */
  readonly #runningCommits = new Set<CommittedAcknowledgements[]>()
  readonly #warnedKinds = new Set<string>()

  /** `consumerName` prefixes each warning. `onFailed` is called for each record whose acknowledgement has failed. */
  constructor(logger: Logger | null, consumerName: string, onFailed: (at: PartitionOffset) => void) {
    this.#logger = logger
    this.#consumerName = consumerName
    this.#onFailed = onFailed
  }

  /** Runs `commit`, and returns the results that `add` has received in the meantime. */
  async during(commit: () => Promise<void>): Promise<readonly CommittedAcknowledgements[]> {
    const results: CommittedAcknowledgements[] = []
    this.#runningCommits.add(results)
    await commit().finally(() => this.#runningCommits.delete(results))
    return results
  }

  add(results: readonly AcknowledgementResult[]): void {
    for (const { topic, partition, acknowledgements, error } of results) {
      const offsets = acknowledgements.flatMap(listOffsets)
      if (error !== undefined) for (const offset of offsets) this.#onFailed({ topic, partition, offset })
      if (offsets.length > 0) this.#report({ topic, partition, offsets, error })
    }
  }

  #report(result: CommittedAcknowledgements): void {
    const { error } = result
    for (const results of this.#runningCommits) results.push(result)
    if (error !== undefined && this.callback === null) {
      const hint =
        error.code === 'INVALID_RECORD_STATE' ? ' If their locks ran out, take fewer records at once, or renew them.' : ''
      this.#warnOnce(error.code, `acknowledgements failed, so their records may come again: ${error.message}${hint}`)
    }
    try {
      this.callback?.(result)
    } catch (thrown) {
      // An error in the callback must not end the share session, because that would release all acquired records.
      this.#warnOnce('callback', `the callback for acknowledgements has thrown: ${String(thrown)}`)
    }
  }

  #warnOnce(kind: string, text: string): void {
    if (!this.#warnedKinds.has(kind)) this.#logger?.warn(`${this.#consumerName}: ${text}`)
    this.#warnedKinds.add(kind)
  }
}
