// Counts what masking (replacing private values with pseudonyms) does to the records of one topic, for the report. A "tally" is a set of
// counts. The topic has one, and so has each field, such as `value.email`. A field's tally is attached to its node in the tree of fields.
import { withoutWindow } from '../../formats/decoders/streams/streams-key.ts'
import type { Domains } from '../domains/domains.ts'
import { countOutcome, type MaskingOutcome } from './outcomes.ts'
import type { Pseudonyms } from '../pseudonyms/pseudonyms.ts'
import type { FieldNode, FieldTally } from '../survey/field-node.ts'
import { SurveyedFieldStats } from '../survey/field-stats.ts'
import type { SafeFields } from '../survey/safe-fields.ts'
import { TopicTally } from './topic-report.ts'
import type { Unmaskable } from '../unmaskable.ts'
import { type PartitionerName, partitionKey } from '../../../broker-core/kafka/records/key-partitioners.ts'

interface CounterOptions {
  readonly partitionCount: number
  /** The hash functions with which producers may have chosen the partitions of the keys. */
  readonly hashes: readonly PartitionerName[]
  /** A domain is a group of fields in which equal values get equal pseudonyms. */
  readonly domains: Domains
  readonly pseudonyms: Pseudonyms
  /** Knows which values look safe, such as `status: "PAID"`. Undefined unless the user wants to keep those. */
  readonly safeFields: SafeFields | undefined
}

export class MaskingCounter {
  tally = new TopicTally()
  readonly #options: CounterOptions

  constructor(options: CounterOptions) {
    this.#options = options
  }

  reset(): void {
    for (const node of this.tally.fields.keys()) node.tally = undefined
    this.tally = new TopicTally()
  }

  /** Counts a record that is left out, because it cannot be masked. */
  countSkipped(key: Uint8Array | null, reason: Unmaskable): void {
    this.tally.dropped.add(reason)
    if (key !== null) this.tally.droppedKeys += 1
  }

  /** Counts the keys, values and headers that were replaced by filler bytes, because they cannot be masked. */
  countPlaceholders(reasons: readonly Unmaskable[]): void {
    for (const reason of reasons) this.tally.placeholders.add(reason)
  }

  /**
   * Counts a masked record. `outcomes` says what has happened to each of its values. `removedFields` are Protobuf fields that its schema
   * doesn't describe. `hasPlainText` means that the record's value was masked as one text, although it may have a structure.
   */
  countRecord(outcomes: readonly MaskingOutcome[], removedFields: number, hasPlainText: boolean): void {
    const { tally } = this
    tally.records += 1
    tally.removedFields += removedFields
    if (hasPlainText) tally.plainTexts += 1
    for (const outcome of outcomes) {
      const { node } = outcome
      countOutcome(outcome, node.tally ?? this.#addFieldTally(node))
    }
  }

  /** Counts a key that hashed to its partition before it was masked, and no longer does. */
  countIfRepartitioned(before: Uint8Array | null, after: Uint8Array | null, partition: number): void {
    const { partitionCount, hashes } = this.#options
    if (!before || !after || before === after || partitionCount <= 1) return
    for (const hash of hashes) {
      // Kafka Streams partitions a windowed key without its window.
      const partitionAfter = partitionKey(hash, withoutWindow(after), partitionCount)
      if (partitionAfter === partition) continue
      const partitionBefore = partitionKey(hash, withoutWindow(before), partitionCount)
      if (partitionBefore === partition) {
        this.tally.repartitionedKeys += 1
        return
      }
    }
  }

  /** A field's tally also has the cached pseudonyms for the masker's fast path, which replaces values without decoding them. */
  #addFieldTally(node: FieldNode): FieldTally {
    const { pseudonyms, domains } = this.#options
    const canUseFastPath = node.isMasked && !this.#mustDecodeValues(node)
    const fastPathPseudonyms = canUseFastPath ? pseudonyms.forDomain(domains.get(node)) : undefined
    node.tally = { masked: 0, kept: 0, stats: new SurveyedFieldStats(), fastPathPseudonyms }
    this.tally.fields.set(node, node.tally)
    return node.tally
  }

  #mustDecodeValues(node: FieldNode): boolean {
    // A record's whole value may have fields inside, as CSV does.
    if (node.path === 'value') return true
    return this.#options.safeFields?.mayHaveSafeValues(node) === true
  }
}
