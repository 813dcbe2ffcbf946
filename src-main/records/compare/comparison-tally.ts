import type { ComparedRecord, ComparisonKind } from '../../contract/views/comparison.ts'
import type { PositionEncoder } from './position-encoder.ts'

/**
 * The records of two topics are matched by a *link*: their key, or the value of a field. These are the numbers of records that have one
 * link in the first topic (the source) and in the second (the target).
 */
interface LinkCounts {
  readonly sourceCount: number
  readonly targetCount: number
}

/** Counts the differences between two topics by their kind, and lists the first few of each kind as examples. */
export class ComparisonTally {
  readonly counts = { missing: 0, duplicated: 0, outOfOrder: 0, extra: 0, inFlight: 0, unverified: 0 }
  /** The examples. */
  readonly listed: Omit<ComparedRecord, 'link'>[] = []
  readonly #examplesPerKindMax: number
  readonly #exampleCounts = { ...this.counts }

  constructor(examplesPerKindMax: number) {
    this.#examplesPerKindMax = examplesPerKindMax
  }

  /** Counts `count` differences. `position` identifies an example record, and `encoder` converts it to a partition and an offset. */
  add(kind: ComparisonKind, encoder: PositionEncoder, position: number, linkCounts?: LinkCounts, count = 1): void {
    this.counts[kind] += count
    if (this.#exampleCounts[kind] >= this.#examplesPerKindMax) return
    this.#exampleCounts[kind] += 1
    const occurrences = linkCounts === undefined ? null : { first: linkCounts.sourceCount, second: linkCounts.targetCount }
    this.listed.push({ kind, ...encoder.locate(position), occurrences })
  }
}
