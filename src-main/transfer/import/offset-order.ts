/** Notices a file that lists a partition's records out of offset order, such as an export with the newest first. */
export class OffsetOrderCheck {
  readonly #lastOffsets = new Map<string, number>()
  #warning: string | undefined

  /** Call this whenever the file is read again from its start. */
  restart(): void {
    this.#lastOffsets.clear()
  }

  /** Takes the position as the file spells it. Ignores a record if its partition or offset is missing or not a plausible number. */
  observe(topic: string, partitionText: string, offsetText: string, line: number): void {
    // Only the first such record is reported.
    if (this.#warning !== undefined) return
    const hasPosition = /^\d{1,6}$/.test(partitionText) && /^\d+$/.test(offsetText)
    if (!hasPosition) return
    const partition = Number(partitionText)
    const offset = Number(offsetText)
    const partitionId = `${partition} ${topic}`
    const last = this.#lastOffsets.get(partitionId) ?? offset
    this.#lastOffsets.set(partitionId, offset)
    if (offset < last)
      this.#warning = `Records are imported in the order of the file, which is not their original order: line ${line} has offset ${offset} of partition ${partition} after offset ${last}`
  }

  /** Undefined if the records so far are in order. The sentence has no final period, so that callers can extend it. */
  get warning(): string | undefined {
    return this.#warning
  }
}
