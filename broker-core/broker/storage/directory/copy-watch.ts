/** REPL-18: shared state of a log and the copy that is being made of it. */
export class CopyWatch {
  #target: { readonly isClosed: boolean } | undefined
  #files: { readonly failure: unknown } | undefined
  #lowestTruncation: number | undefined

  /** `files` belong to the directory in which the copy is made. */
  begin(target: { readonly isClosed: boolean }, files: { readonly failure: unknown }): void {
    this.#target = target
    this.#files = files
    this.#lowestTruncation = undefined
  }

  /** False when the target was given up, became the log itself, or went offline. */
  get isUnderWay(): boolean {
    return this.#target !== undefined && !this.#target.isClosed && this.#files?.failure === undefined
  }

  truncated(offset: number): void {
    this.#lowestTruncation = Math.min(this.#lowestTruncation ?? offset, offset)
  }

  /** If the log was truncated since `follow` last succeeded, calls it with the lowest offset. */
  followTruncation(follow: (offset: number) => void): void {
    if (this.#lowestTruncation !== undefined) follow(this.#lowestTruncation)
    this.#lowestTruncation = undefined
  }
}
