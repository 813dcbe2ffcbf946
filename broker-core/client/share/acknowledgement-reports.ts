import type { PartitionOffset } from '../admin/admin-types.ts'
import type { Logger } from '../warnings.ts'
import type { Acknowledgement } from './acquired-records.ts'
import type { AcknowledgementResult } from './share-session.ts'
import type { AcknowledgementCommitCallback, CommittedAcknowledgements } from './share-types.ts'

const offsetsOf = ({ firstOffset, lastOffset, type }: Acknowledgement): number[] =>
  type === 'gap' ? [] : Array.from({ length: lastOffset - firstOffset + 1 }, (_, at) => firstOffset + at)

/** Tells a program what became of its acknowledgements: in the result of a commit, by its callback, or else in the log. */
export class AcknowledgementReports {
  callback: AcknowledgementCommitCallback | null = null
  readonly #logger: Logger | null
  readonly #name: string
  readonly #failed: (at: PartitionOffset) => void
  readonly #commits = new Set<CommittedAcknowledgements[]>()
  readonly #said = new Set<string>()

  constructor(logger: Logger | null, name: string, failed: (at: PartitionOffset) => void) {
    this.#logger = logger
    this.#name = name
    this.#failed = failed
  }

  /** Returns the results that arrive until `commit` resolves. */
  async during(commit: () => Promise<void>): Promise<readonly CommittedAcknowledgements[]> {
    const results: CommittedAcknowledgements[] = []
    this.#commits.add(results)
    await commit().finally(() => this.#commits.delete(results))
    return results
  }

  add(results: readonly AcknowledgementResult[]): void {
    for (const { topic, partition, acknowledgements, error } of results) {
      const offsets = acknowledgements.flatMap(offsetsOf)
      if (error !== undefined) for (const offset of offsets) this.#failed({ topic, partition, offset })
      if (offsets.length > 0) this.#tell({ topic, partition, offsets, error })
    }
  }

  #tell(result: CommittedAcknowledgements): void {
    const { error } = result
    for (const results of this.#commits) results.push(result)
    if (error !== undefined && this.callback === null) {
      const hint =
        error.code === 'INVALID_RECORD_STATE' ? ' If their locks ran out, take fewer records at once, or renew them.' : ''
      this.#warnOnce(error.code, `acknowledgements failed, so their records may come again: ${error.message}${hint}`)
    }
    try {
      this.callback?.(result)
    } catch (thrown) {
      // It must not end the session, which would release all records.
      this.#warnOnce('callback', `the callback for acknowledgements has thrown: ${String(thrown)}`)
    }
  }

  #warnOnce(kind: string, text: string): void {
    if (!this.#said.has(kind)) this.#logger?.warn(`${this.#name}: ${text}`)
    this.#said.add(kind)
  }
}
