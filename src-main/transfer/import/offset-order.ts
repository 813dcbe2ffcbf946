/** Notices a file that lists a partition's records out of offset order, such as an export with the newest first. */
export class OffsetOrderCheck {
  readonly #lastOffsets = new Map<number, number>()
  #warning: string | undefined

  /** Call this whenever the file is read again from its start. */
  restart(): void {
    this.#lastOffsets.clear()
  }

  /** Takes the partition and offset as the file spells them. Ignores a record if either is missing or not a plausible number. */
  observe(partitionText: string, offsetText: string, line: number): void {
    // Only the first such record is reported.
    if (this.#warning !== undefined) return
    const hasPosition = /^\d{1,6}$/.test(partitionText) && /^\d+$/.test(offsetText)
    if (!hasPosition) return
    const partition = Number(partitionText)
    const offset = Number(offsetText)
    const last = this.#lastOffsets.get(partition) ?? offset
    this.#lastOffsets.set(partition, offset)
    if (offset < last)
      this.#warning = `Records are imported in the order of the file, which is not their original order: line ${line} has offset ${offset} of partition ${partition} after offset ${last}`
  }

  /** Undefined if the records so far are in order. The sentence has no final period, so that callers can extend it. */
  get warning(): string | undefined {
    return this.#warning
  }
}
