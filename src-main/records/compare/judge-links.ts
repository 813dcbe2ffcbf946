// Classifies the records of two compared topics as missing, duplicated, out of order, in flight or unverified.
// Sources are the records of the first topic, and targets those of the second. They are matched by a *link*: a value, such as the key,
// that a record and its copy have in common. The user may compare only a range of the sources, which are then the *selected* ones.
// Example: sources a, b, c, d and targets a, c → b is missing, because the later c has arrived, while d may still be in flight.
// There are three passes over the table of sources:
// 1. `markPairs` finds the sources whose target is known.
// 2. `judgeOrder` checks the order of those, and notes how far each partition has arrived in the second topic.
// 3. `judgeUnpaired` uses that progress to judge the links with too few or too many targets.
import { entryFlags, type LinkTable, noEntry } from './link-table.ts'
import { noPosition, type PositionEncoder } from './position-encoder.ts'
import type { ComparisonTally } from './comparison-tally.ts'

export interface LinkEvidence {
  /** Has one entry per source, numbered from 1. The entries with the same link form a chain, whose nth entry also holds the nth target. */
  readonly table: LinkTable
  /** The table stores a record's partition and offset as one number, its position. These decode the positions of each topic. */
  readonly first: PositionEncoder
  readonly second: PositionEncoder
  /** Whether the counterpart of this record of the first topic may have been deleted, or be unreadable. */
  readonly mayLackTarget: (source: number) => boolean
  /** Whether the counterpart of this record of the second topic may have been deleted, or be unreadable. */
  readonly mayLackSource: (target: number) => boolean
  /** The user has stated that nothing is in flight. */
  readonly isSettled: boolean
}

/** A summary of all records that have one link. */
interface LinkState {
  /** The first entry of the link's chain. */
  readonly head: number
  sourceCount: number
  targetCount: number
  /** The sources in the range that the user compares. */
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
 * Sets two flags in the table: `provesArrival` on the entries whose target shows how far the copying has got, and `paired` on those whose
 * target is certainly their own copy. Returns the number of selected sources that are paired.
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

/** The nth target is the copy of exactly the nth source only if no record is absent. */
const isOneToOne = (link: LinkState): boolean =>
  link.targetCount === link.sourceCount && (link.sourceCount === 1 || !link.mayLackTarget)

/** Walks the chain of a link, and summarizes its records. */
function inspectLink({ table, first, second, mayLackSource, mayLackTarget }: LinkEvidence, head: number): LinkState {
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
    const source = table.sourcePositions[entry]!
    const target = table.targetPositions[entry]!
    link.sourceCount += 1
    link.mayLackTarget ||= mayLackTarget(source)
    if (entry !== head) link.spansPartitions ||= !isSamePartition(first, source, table.sourcePositions[head]!)
    if (table.has(entry, entryFlags.selected)) {
      link.selectedCount += 1
      link.lastSelectedSource = source
    }
    if (target === noPosition) continue
    link.targetCount += 1
    link.mayLackSource ||= mayLackSource(target)
    if (entry !== head) link.spansPartitions ||= !isSamePartition(second, target, table.targetPositions[head]!)
  }
  return link
}

const isSamePartition = (encoder: PositionEncoder, position: number, otherPosition: number): boolean =>
  encoder.findPartition(position) === encoder.findPartition(otherPosition)

/** How the records of one source partition have arrived in the second topic. It must be given the sources from last to first. */
class PartitionArrivals {
  /**
   * Sources up to this position can no longer be in flight. Each target partition receives its records in order, so a source is overdue
   * once a later source has arrived in every target partition.
   */
  overtakenUntil = noPosition
  readonly #seenTargetPartitions = new Set<number>()
  /** By target partition: the lowest target position among the sources checked so far, which all come after the current one. */
  readonly #earliestTargets = new Map<number, number>()

  noteArrival(source: number, targetPartition: number): void {
    // Going backwards, the first source that is seen in a target partition is the latest to have arrived there.
    if (this.#seenTargetPartitions.has(targetPartition)) return
    this.#seenTargetPartitions.add(targetPartition)
    this.overtakenUntil = source
  }

  /** Returns false if a later source has arrived before this target. */
  checkOrder(target: number, targetPartition: number): boolean {
    const earliestTarget = this.#earliestTargets.get(targetPartition)
    const isInOrder = earliestTarget === undefined || target < earliestTarget
    if (isInOrder) this.#earliestTargets.set(targetPartition, target)
    return isInOrder
  }
}

/** Indexed by source partition. Undefined if none of its records is known to have arrived. */
type ArrivalsByPartition = readonly (PartitionArrivals | undefined)[]

/** Counts the records that are out of order. Kafka keeps the order only between records that share their partition in both topics. */
function judgeOrder({ table, first, second }: LinkEvidence, tally: ComparisonTally): ArrivalsByPartition {
  const arrivals: PartitionArrivals[] = []
  for (let entry = table.count; entry > 0; entry -= 1) {
    const source = table.sourcePositions[entry]!
    const target = table.targetPositions[entry]!
    if (target === noPosition || !table.has(entry, entryFlags.provesArrival)) continue
    const sourcePartition = first.findPartition(source)
    const targetPartition = second.findPartition(target)
    arrivals[sourcePartition] ??= new PartitionArrivals()
    arrivals[sourcePartition].noteArrival(source, targetPartition)
    if (!table.has(entry, entryFlags.paired) || !table.has(entry, entryFlags.selected)) continue
    const isInOrder = arrivals[sourcePartition].checkOrder(target, targetPartition)
    if (!isInOrder) tally.add('outOfOrder', first, source)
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
      tally.add(kind, evidence.first, link.lastSelectedSource, link, surplus)
    }
  }
}

/** Judges a link with fewer targets than sources. It is unknown which of its records are absent, so the last ones are reported. */
function judgeShortfall(evidence: LinkEvidence, link: LinkState, arrivals: ArrivalsByPartition, tally: ComparisonTally): void {
  const absentCount = link.sourceCount - link.targetCount
  const lostCount = Math.max(0, absentCount - countPossiblyInFlight(evidence, link, arrivals))
  // If the user compares only some sources of the link, and some targets exist, the absent ones may all be outside the selection.
  const mayLackOnlyUnselected = link.selectedCount < link.sourceCount && link.targetCount > 0
  const mayHaveLostRecords = lostCount > 0 || link.spansPartitions
  if (mayLackOnlyUnselected && mayHaveLostRecords)
    tally.add('unverified', evidence.first, link.lastSelectedSource, link, Math.min(absentCount, link.selectedCount))
  else tallyAbsentSources(evidence, link, lostCount, tally)
}

/** Counts the sources of a link that no later record of their partition has overtaken. */
function countPossiblyInFlight(
  { table, first, isSettled }: LinkEvidence,
  link: LinkState,
  arrivals: ArrivalsByPartition,
): number {
  if (isSettled) return 0
  let count = 0
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    const source = table.sourcePositions[entry]!
    const overtakenUntil = arrivals[first.findPartition(source)]?.overtakenUntil ?? noPosition
    if (source > overtakenUntil) count += 1
  }
  return count
}

/** Of the sources without a target, the first `lostCount` are missing, and the others are in flight. */
function tallyAbsentSources({ table, first }: LinkEvidence, link: LinkState, lostCount: number, tally: ComparisonTally): void {
  let absentCount = 0
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    if (table.targetPositions[entry] !== noPosition) continue
    absentCount += 1
    if (!table.has(entry, entryFlags.selected)) continue
    const verdict = absentCount <= lostCount ? 'missing' : 'inFlight'
    tally.add(link.mayLackTarget ? 'unverified' : verdict, first, table.sourcePositions[entry]!, link)
  }
}
