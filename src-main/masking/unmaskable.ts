/**
 * Thrown if a record cannot be masked, that is, if its personal data cannot be replaced. The user sees the message at the end of
 * "left out because its value …", so it starts with a verb, such as "is nested too deeply". It never quotes the record.
 */
export class Unmaskable extends Error {
  override readonly name = 'Unmaskable'
}

/** Returns the result, or the reason why there is none. */
export function orUnmaskable<T>(work: () => T): T | Unmaskable {
  try {
    return work()
  } catch (error) {
    if (error instanceof Unmaskable) return error
    throw error
  }
}

/** Counts records by the reason why they cannot be masked. The map needs no limit, because there are only a few dozen reasons. */
export class ReasonCounts {
  readonly #counts = new Map<string, number>()

  add({ message }: Unmaskable): void {
    this.#counts.set(message, (this.#counts.get(message) ?? 0) + 1)
  }

  all(): { reason: string; records: number }[] {
    return Array.from(this.#counts, ([reason, records]) => ({ reason, records }))
  }
}

const depthMax = 200

export function checkDepth(depth: number): void {
  if (depth > depthMax) throw new Unmaskable(`is nested more than ${depthMax} levels deep`)
}
