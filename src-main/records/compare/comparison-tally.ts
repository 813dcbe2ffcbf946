import type { ComparedRecord, ComparisonKind } from '../../contract/views/comparison.ts'
import type { PositionEncoder } from './position-encoder.ts'

/** How often the key (or field value) by which records are matched occurs. A duplicated order, for example, has 1 and 2. */
interface Occurrences {
  /** In the first topic. */
  readonly sourceCount: number
  /** In the second topic. */
  readonly targetCount: number
}

/** Counts the differences between a topic and its copy by their kind, and keeps the first few of each kind as examples. */
export class ComparisonTally {
  readonly counts = {
    missing: 0,
    duplicated: 0,
    outOfOrder: 0,
    extra: 0,
    /** Not in the copy, but they may still arrive. */
    inFlight: 0,
    /** They seem missing or duplicated, but records that could not be read may explain that. */
    unverified: 0,
  }
  readonly examples: Omit<ComparedRecord, 'link'>[] = []
  readonly #examplesPerKindMax: number
  readonly #exampleCounts = { ...this.counts }

  constructor(examplesPerKindMax: number) {
    this.#examplesPerKindMax = examplesPerKindMax
  }

  /** Adds `count` differences of one kind. `position` is the partition and offset of one such record, packed into a number by `encoder`. */
  add(kind: ComparisonKind, encoder: PositionEncoder, position: number, inTopics?: Occurrences, count = 1): void {
    this.counts[kind] += count
    if (this.#exampleCounts[kind] >= this.#examplesPerKindMax) return
    this.#exampleCounts[kind] += 1
    const occurrences = inTopics === undefined ? null : { first: inTopics.sourceCount, second: inTopics.targetCount }
    this.examples.push({ kind, ...encoder.locate(position), occurrences })
  }
}
