import { keyOf, type Committed } from './probe.ts'

/** Committed offsets that changed between two samples for a reason other than consumption. */
export interface OffsetReset {
  /** True if the app made the reset. Otherwise the offsets were only seen to move back, which a consumer can also cause. */
  readonly isRequested: boolean
  readonly topics: readonly string[]
  readonly partitions: number
  /** Offsets, summed over the partitions that moved in this direction. */
  readonly back: number
  readonly forward: number
}

export interface NoticedReset extends OffsetReset {
  readonly group: string
  readonly atMs: number
  /** The time of the previous sample. */
  readonly sinceMs: number
}

type Target = Pick<Committed, 'topic' | 'partition' | 'offset'>

export interface ResetDetector {
  /** Announces offsets that the app is about to set. Otherwise, a jump forward would look like consumption. */
  expect(targets: readonly Target[]): void
  between(before: readonly Target[], after: readonly Target[]): OffsetReset | null
}

export function createResetDetector(): ResetDetector {
  const expected = new Map<string, number>()
  return {
    expect(targets) {
      for (const { topic, partition, offset } of targets) expected.set(keyOf(topic, partition), offset)
    },
    between(before, after) {
      const offsets = new Map(before.map(it => [keyOf(it.topic, it.partition), it.offset]))
      const moves = after.flatMap(({ topic, partition, offset }) => {
        const key = keyOf(topic, partition)
        const by = offset - (offsets.get(key) ?? offset)
        const isExpected = expected.get(key) === offset
        if (by !== 0 || isExpected) expected.delete(key)
        return by < 0 || (by > 0 && isExpected) ? [{ topic, by, isExpected }] : []
      })
      if (moves.length === 0) return null
      return {
        isRequested: moves.some(it => it.isExpected),
        topics: [...new Set(moves.map(it => it.topic))],
        partitions: moves.length,
        back: moves.reduce((sum, { by }) => sum + Math.max(0, -by), 0),
        forward: moves.reduce((sum, { by }) => sum + Math.max(0, by), 0),
      }
    },
  }
}
