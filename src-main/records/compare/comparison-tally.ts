import type { ComparedRecord, ComparisonKind } from '../../contract/views/comparison.ts'
import type { PositionEncoder } from './position-encoder.ts'

/** How many records have the same link, such as the same key, in the first topic (sources) and in the second (targets). */
interface LinkCounts {
  readonly sourceCount: number
  readonly targetCount: number
}

/** Counts the differences between two topics by their kind, and lists the first few of each kind as examples. */
export class ComparisonTally {
  readonly counts = { missing: 0, duplicated: 0, outOfOrder: 0, extra: 0, inFlight: 0, unverified: 0 }
  readonly listed: Omit<ComparedRecord, 'link'>[] = []
  readonly #listMax: number
  readonly #listedCounts = { ...this.counts }

  constructor(listMax: number) {
    this.#listMax = listMax
  }

  /** Adds `count` records, for which the one at `position` serves as the example. */
  add(kind: ComparisonKind, encoder: PositionEncoder, position: number, link?: LinkCounts, count = 1): void {
    this.counts[kind] += count
    if (this.#listedCounts[kind] >= this.#listMax) return
    this.#listedCounts[kind] += 1
    const occurrences = link === undefined ? null : { first: link.sourceCount, second: link.targetCount }
    this.listed.push({ kind, ...encoder.locate(position), occurrences })
  }
}
