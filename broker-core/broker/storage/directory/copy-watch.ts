/**
 * When a replica moves to another log directory of its broker, its log is copied to a *future log* there (REPL-18). This class belongs to
 * the original log. It knows whether such a copy is being made, and remembers the truncations that the copy still has to repeat.
 */
export class CopyWatch {
  #futureLog: { readonly isClosed: boolean } | undefined
  #targetFiles: { readonly failure: unknown } | undefined
  #lowestTruncation: number | undefined

  /** Starts to track a copy. `targetFiles` are the files of the future log's directory. Their `failure` is set once that goes offline. */
  begin(futureLog: { readonly isClosed: boolean }, targetFiles: { readonly failure: unknown }): void {
    this.#futureLog = futureLog
    this.#targetFiles = targetFiles
    this.#lowestTruncation = undefined
  }

  /** False once the future log is closed, because the move was cancelled or has finished, and once its directory is offline. */
  get isUnderWay(): boolean {
    return this.#futureLog !== undefined && !this.#futureLog.isClosed && this.#targetFiles?.failure === undefined
  }

  /** Notes that the original log has been truncated to `offset`. */
  truncated(offset: number): void {
    this.#lowestTruncation = Math.min(this.#lowestTruncation ?? offset, offset)
  }

  /** If the log was truncated, calls `truncateCopy` with the lowest offset. The truncation is then forgotten, unless that call throws. */
  followTruncation(truncateCopy: (offset: number) => void): void {
    if (this.#lowestTruncation !== undefined) truncateCopy(this.#lowestTruncation)
    this.#lowestTruncation = undefined
  }
}
