/**
 * Remembers when the end of a partition reached which offset. This gives the approximate age of a record without reading it.
 * Holds at most `historySamplesMax` samples. When it is full, every second one of the older half is removed, so that recent times stay
 * precise and the history still reaches far back.
 */
export interface OffsetHistory {
  /** Ignores times and offsets that do not increase. A recreated topic gets a new history. */
  add(atMs: number, endOffset: number): void
  /**
   * The approximate time when the record at `offset` was appended, interpolated between two samples. Undefined if the record is
   * older than the history.
   */
  appendedAtMs(offset: number): number | undefined
  readonly length: number
}

const historySamplesMax = 256

export function createOffsetHistory(): OffsetHistory {
  let samples: { readonly atMs: number; readonly endOffset: number }[] = []
  return {
    add(atMs, endOffset) {
      const last = samples.at(-1)
      if (last !== undefined && endOffset < last.endOffset) samples = []
      // Two samples with the same end offset mark a pause. Only its end matters, because the next record cannot be older.
      if (last?.endOffset === endOffset && samples.at(-2)?.endOffset === endOffset) samples.pop()
      samples.push({ atMs, endOffset })
      if (samples.length > historySamplesMax) samples = thinned(samples)
    },
    appendedAtMs(offset) {
      const after = firstAbove(samples, offset)
      const before = samples[after - 1]
      const upper = samples[after]
      if (before === undefined || upper === undefined) return undefined
      const share = (offset + 1 - before.endOffset) / (upper.endOffset - before.endOffset)
      return before.atMs + share * (upper.atMs - before.atMs)
    },
    get length() {
      return samples.length
    },
  }
}

function thinned<T>(samples: readonly T[]): T[] {
  const half = Math.floor(samples.length / 2)
  return samples.filter((_, index) => index >= half || index % 2 === 0)
}

/** Index of the first sample whose end offset is above `offset`, or the number of samples if there is none. */
function firstAbove(samples: readonly { readonly endOffset: number }[], offset: number): number {
  let low = 0
  let high = samples.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((samples[middle]?.endOffset ?? 0) > offset) high = middle
    else low = middle + 1
  }
  return low
}
