// Classifies the records of two compared topics as missing, duplicated, out of order, in flight or unverified.
// *Sources* are the records of the first topic, and *targets* those of the second. They are matched by a *link*: a value, such as the key,
// that a record and its copy have in common. The sources in the range that the user has chosen are *selected*. Only those are reported.
// Example: sources a, b, c, d and targets a, c → b is missing, because the later c has arrived, while d may still be in flight.
//
// The input is a table with one *entry* per source. Entries with the same link form a *chain*, and the first of them is its *head*.
// The nth target with a link is stored in the nth entry of that link's chain, although it may be the copy of another source in the chain.
// There are three passes over the table:
// 1. `markPairs` finds the sources whose target is known.
// 2. `judgeOrder` checks the order of those, and notes how far each partition has arrived in the second topic.
// 3. `judgeUnpaired` uses that progress to judge the links with too few or too many targets.
import type { ComparisonKind } from '../../contract/views/comparison.ts'
import { entryFlags, type LinkTable, noEntry } from './link-table.ts'
import { noPosition, type PositionEncoder } from './position-encoder.ts'
import type { ComparisonTally } from './comparison-tally.ts'

export interface LinkEvidence {
  /** An entry is an index into the table's arrays, from 1 on. A record's partition and offset are stored as one number, its position. */
  readonly table: LinkTable
  /** Decodes the positions of sources. Within a partition, a later record has a higher position. */
  readonly first: PositionEncoder
  /** Decodes the positions of targets. */
  readonly second: PositionEncoder
  /** Whether this source may have had a target that was deleted or could not be read. */
  readonly mayLackTarget: (sourcePosition: number) => boolean
  /** Whether this target may have had a source that was deleted or could not be read. */
  readonly mayLackSource: (targetPosition: number) => boolean
  /** The user has stated that nothing is in flight. */
  readonly isSettled: boolean
}

/** A summary of all records that have one link. */
interface LinkState {
  readonly head: number
  sourceCount: number
  targetCount: number
  /** The number of selected sources, and the position of the last one. */
  selectedCount: number
  lastSelectedSource: number
  /** The link is in several partitions of one topic, so its records have no order. */
  spansPartitions: boolean
  /** The first topic may have had further records with this link, which were deleted or unreadable. */
  mayLackSource: boolean
  /** The second topic may have had further records with this link. */
  mayLackTarget: boolean
}

/** Counts the differences in `tally`. Returns the number of selected records whose counterpart is certain. */
export function judgeLinks(evidence: LinkEvidence, tally: ComparisonTally): number {
  const pairedCount = markPairs(evidence)
  const arrivals = judgeOrder(evidence, tally)
  judgeUnpaired(evidence, arrivals, tally)
  return pairedCount
}

/**
 * Sets two flags in the table, and returns the number of selected sources that are paired.
 * - `provesArrival`: if the entry has a target, the copying has got at least as far as the entry's source.
 * - `paired`: the entry's target is certainly the copy of the entry's source.
 */
function markPairs(evidence: LinkEvidence): number {
  const { table } = evidence
  let pairedCount = 0
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head)) continue
    const link = inspectLink(evidence, head)
    if (!doTargetsProveArrival(link)) continue
    table.flagChain(head, entryFlags.provesArrival)
    if (!isOneToOne(link)) continue
    table.flagChain(head, entryFlags.paired)
    pairedCount += link.selectedCount
  }
  return pairedCount
}

/**
 * Whether n targets prove that the copying has got at least as far as the nth source. They don't if one of them may be a duplicate or the
 * copy of an unknown source, or if the records have no order.
 */
const doTargetsProveArrival = (link: LinkState): boolean =>
  !link.spansPartitions && !link.mayLackSource && link.targetCount <= link.sourceCount

/**
 * Whether the nth target is the copy of exactly the nth source. With several sources, equal counts are not enough if a target may have
 * been deleted: a duplicate could have made up for it.
 */
const isOneToOne = (link: LinkState): boolean =>
  link.targetCount === link.sourceCount && (link.sourceCount === 1 || !link.mayLackTarget)

/** Walks the chain of a link, and summarizes its records. */
function inspectLink(evidence: LinkEvidence, head: number): LinkState {
  const { table, first: sourceEncoder, second: targetEncoder, mayLackSource, mayLackTarget } = evidence
  const link: LinkState = {
    head,
    sourceCount: 0,
    // Targets beyond the number of sources have no entry, and are only counted.
    targetCount: table.countSurplus(head),
    selectedCount: 0,
    lastSelectedSource: noPosition,
    spansPartitions: false,
    mayLackSource: false,
    mayLackTarget: false,
  }
  for (let entry = head; entry !== noEntry; entry = table.next[entry]!) {
    const sourcePosition = table.sourcePositions[entry]!
    const targetPosition = table.targetPositions[entry]!
    link.sourceCount += 1
    link.mayLackTarget ||= mayLackTarget(sourcePosition)
    if (entry !== head) link.spansPartitions ||= !isSamePartition(sourceEncoder, sourcePosition, table.sourcePositions[head]!)
    if (table.has(entry, entryFlags.selected)) {
      link.selectedCount += 1
      link.lastSelectedSource = sourcePosition
    }
    if (targetPosition === noPosition) continue
    link.targetCount += 1
    link.mayLackSource ||= mayLackSource(targetPosition)
    if (entry !== head) link.spansPartitions ||= !isSamePartition(targetEncoder, targetPosition, table.targetPositions[head]!)
  }
  return link
}

const isSamePartition = (encoder: PositionEncoder, position: number, otherPosition: number): boolean =>
  encoder.findPartition(position) === encoder.findPartition(otherPosition)

/** How the records of one source partition have arrived in the second topic. It must be given the sources from last to first. */
class PartitionArrivals {
  /**
   * Sources up to this position can no longer be in flight. Each target partition receives its records in order, so a source is overtaken
   * once a later source has arrived in every target partition. Example: the latest source to arrive is at position 90 for target
   * partition 0, and at 70 for target partition 1. This is then 70.
   */
  overtakenUntil = noPosition
  readonly #seenTargetPartitions = new Set<number>()
  /** By target partition: the lowest target position among the sources checked so far, which all come after the current one. */
  readonly #earliestTargets = new Map<number, number>()

  noteArrival(sourcePosition: number, targetPartition: number): void {
    // Going backwards, the first source that is seen in a target partition is the latest to have arrived there.
    if (this.#seenTargetPartitions.has(targetPartition)) return
    this.#seenTargetPartitions.add(targetPartition)
    // The positions keep falling, so this is the lowest among the target partitions so far.
    this.overtakenUntil = sourcePosition
  }

  /** Returns false if a later source has arrived before this target. */
  checkOrder(targetPosition: number, targetPartition: number): boolean {
    const earliestTarget = this.#earliestTargets.get(targetPartition)
    const isInOrder = earliestTarget === undefined || targetPosition < earliestTarget
    if (isInOrder) this.#earliestTargets.set(targetPartition, targetPosition)
    return isInOrder
  }
}

/** Indexed by source partition. Undefined if none of its records is known to have arrived. */
type ArrivalsByPartition = readonly (PartitionArrivals | undefined)[]

/**
 * Counts the records that are out of order, and returns how far each source partition has arrived. Kafka keeps the order only between
 * records that share their partition in both topics.
 */
function judgeOrder(evidence: LinkEvidence, tally: ComparisonTally): ArrivalsByPartition {
  const { table, first: sourceEncoder, second: targetEncoder } = evidence
  const arrivals: PartitionArrivals[] = []
  for (let entry = table.count; entry > 0; entry -= 1) {
    const sourcePosition = table.sourcePositions[entry]!
    const targetPosition = table.targetPositions[entry]!
    if (targetPosition === noPosition || !table.has(entry, entryFlags.provesArrival)) continue
    const sourcePartition = sourceEncoder.findPartition(sourcePosition)
    const targetPartition = targetEncoder.findPartition(targetPosition)
    arrivals[sourcePartition] ??= new PartitionArrivals()
    arrivals[sourcePartition].noteArrival(sourcePosition, targetPartition)
    const isSelectedPair = table.has(entry, entryFlags.paired) && table.has(entry, entryFlags.selected)
    if (!isSelectedPair) continue
    const isInOrder = arrivals[sourcePartition].checkOrder(targetPosition, targetPartition)
    if (!isInOrder) tally.add('outOfOrder', sourceEncoder, sourcePosition)
  }
  return arrivals
}

/** Counts the links that have fewer or more targets than sources. */
function judgeUnpaired(evidence: LinkEvidence, arrivals: ArrivalsByPartition, tally: ComparisonTally): void {
  const { table } = evidence
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head) || table.has(head, entryFlags.paired)) continue
    const link = inspectLink(evidence, head)
    const surplus = link.targetCount - link.sourceCount
    if (link.selectedCount === 0) continue
    if (surplus < 0) judgeShortfall(evidence, link, arrivals, tally)
    if (surplus > 0) {
      // What looks like a duplicate may be the copy of a source that was deleted.
      const kind = link.mayLackSource ? 'unverified' : 'duplicated'
      tallyLink(evidence, link, kind, surplus, tally)
    }
  }
}

/** Counts `count` differences for a link as a whole. The report shows them at its last selected source. */
function tallyLink(evidence: LinkEvidence, link: LinkState, kind: ComparisonKind, count: number, tally: ComparisonTally): void {
  tally.add(kind, evidence.first, link.lastSelectedSource, link, count)
}

/** Judges a link with fewer targets than sources. It is unknown which of its records are absent, so the last ones are reported. */
function judgeShortfall(evidence: LinkEvidence, link: LinkState, arrivals: ArrivalsByPartition, tally: ComparisonTally): void {
  const absentCount = link.sourceCount - link.targetCount
  const lostCount = Math.max(0, absentCount - countPossiblyInFlight(evidence, link, arrivals))
  // Example: a key has three sources, of which one is selected, and two targets. The absent record may be one of the unselected two.
  const mayLackOnlyUnselected = link.selectedCount < link.sourceCount && link.targetCount > 0
  // If the records have no order, the absent ones need not be the newest, so they may be lost instead of in flight.
  const mayHaveLostRecords = lostCount > 0 || link.spansPartitions
  if (mayLackOnlyUnselected && mayHaveLostRecords)
    tallyLink(evidence, link, 'unverified', Math.min(absentCount, link.selectedCount), tally)
  else tallyAbsentSources(evidence, link, lostCount, tally)
}

/** Counts the sources of a link that no later record of their partition has overtaken. */
function countPossiblyInFlight(
  { table, first: sourceEncoder, isSettled }: LinkEvidence,
  link: LinkState,
  arrivals: ArrivalsByPartition,
): number {
  if (isSettled) return 0
  let count = 0
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    const sourcePosition = table.sourcePositions[entry]!
    const overtakenUntil = arrivals[sourceEncoder.findPartition(sourcePosition)]?.overtakenUntil ?? noPosition
    if (sourcePosition > overtakenUntil) count += 1
  }
  return count
}

/** Of the sources without a target, the first `lostCount` are missing, and the others are in flight. */
function tallyAbsentSources(evidence: LinkEvidence, link: LinkState, lostCount: number, tally: ComparisonTally): void {
  const { table, first: sourceEncoder } = evidence
  let absentCount = 0
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    if (table.targetPositions[entry] !== noPosition) continue
    absentCount += 1
    if (!table.has(entry, entryFlags.selected)) continue
    const verdict = absentCount <= lostCount ? 'missing' : 'inFlight'
    tally.add(link.mayLackTarget ? 'unverified' : verdict, sourceEncoder, table.sourcePositions[entry]!, link)
  }
}
