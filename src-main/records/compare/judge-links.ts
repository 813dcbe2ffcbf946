// Classifies the records of two compared topics as missing, duplicated, out of order, in flight or unverified.
// A "link" is what identifies a record in both topics, such as its key. The records with one link are its "sources" in the first topic
// and its "targets" in the second. Both are stored as positions: a partition and an offset, packed into one number from 1.
// The table has one entry per source. The entries of a link form a list that starts at its "head", and the nth target is stored in the
// nth entry. A source is "selected" if it is in the range that the user compares, "paired" if its target is certain, and "overtaken"
// if later records of its partition have reached the second topic.
// Example: sources a, b, c, d and targets a, c → b is missing, because c has overtaken it, while d may still be in flight.
import type { ComparedRecord, ComparisonKind } from '../../contract/views/comparison.ts'
import { entryFlags, type LinkTable, type PositionEncoder } from './link-table.ts'

/** Ends the list of a link's entries. */
const noEntry = 0
/** The target of an entry that has none. */
const noTarget = 0

export interface LinkEvidence {
  readonly table: LinkTable
  readonly first: PositionEncoder
  readonly second: PositionEncoder
  /** Whether the counterpart of this record of the first topic may have been deleted, or be unreadable. */
  readonly mayLackTarget: (source: number) => boolean
  /** Whether the counterpart of this record of the second topic may have been deleted, or be unreadable. */
  readonly mayLackSource: (target: number) => boolean
  /** The user has stated that nothing is in flight. */
  readonly isSettled: boolean
}

/** Counts records by their kind, and keeps the first few. */
export class ComparisonTally {
  readonly counts = { missing: 0, duplicated: 0, outOfOrder: 0, extra: 0, inFlight: 0, unverified: 0 }
  readonly listed: Omit<ComparedRecord, 'link'>[] = []
  readonly #listMax: number
  readonly #listedCounts = { ...this.counts }

  constructor(listMax: number) {
    this.#listMax = listMax
  }

  add(kind: ComparisonKind, topic: PositionEncoder, position: number, link?: LinkState, count = 1): void {
    this.counts[kind] += count
    if (this.#listedCounts[kind] >= this.#listMax) return
    this.#listedCounts[kind] += 1
    const occurrences = link === undefined ? null : { first: link.sources, second: link.targets }
    this.listed.push({ kind, ...topic.locate(position), occurrences })
  }
}

interface LinkState {
  readonly head: number
  /** The number of its records in the first topic. */
  sources: number
  /** The number of its records in the second topic. */
  targets: number
  /** The number of selected sources. */
  selected: number
  /** The position of the last selected source. */
  lastSelected: number
  /** The link is in several partitions of one topic, so its records have no order. */
  isSpread: boolean
  mayLackSource: boolean
  mayLackTarget: boolean
}

/** Counts the differences in `tally`. Returns the number of selected records whose counterpart is certain. */
export function judgeLinks(evidence: LinkEvidence, tally: ComparisonTally): number {
  const pairedCount = markPairs(evidence)
  const overtakenBefore = judgeOrder(evidence, tally)
  judgeUnpaired(evidence, overtakenBefore, tally)
  return pairedCount
}

/**
 * Sets two flags in the table, and returns the number of selected entries that are paired. An entry is flagged as `ordered` if its target
 * proves that this source or a later one has arrived, and also as `paired` if its target belongs to exactly this source.
 */
function markPairs(evidence: LinkEvidence): number {
  const { table } = evidence
  let pairedCount = 0
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head)) continue
    const link = inspectLink(evidence, head)
    if (link.isSpread || link.mayLackSource || link.targets > link.sources) continue
    // The nth source belongs to the nth target only if no record is absent.
    const isPaired = link.targets === link.sources && (link.sources === 1 || !link.mayLackTarget)
    const flags = entryFlags.ordered | (isPaired ? entryFlags.paired : 0)
    for (let entry = head; entry !== noEntry; entry = table.next[entry]!) table.flags[entry]! |= flags
    if (isPaired) pairedCount += link.selected
  }
  return pairedCount
}

/** Counts the links that have fewer or more targets than sources. */
function judgeUnpaired(evidence: LinkEvidence, overtakenBefore: readonly number[], tally: ComparisonTally): void {
  const { table } = evidence
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head) || table.has(head, entryFlags.paired)) continue
    const link = inspectLink(evidence, head)
    const surplus = link.targets - link.sources
    if (link.selected === 0) continue
    if (surplus < 0) judgeShortfall(evidence, link, overtakenBefore, tally)
    if (surplus > 0) tally.add(link.mayLackSource ? 'unverified' : 'duplicated', evidence.first, link.lastSelected, link, surplus)
  }
}

function inspectLink({ table, first, second, mayLackSource, mayLackTarget }: LinkEvidence, head: number): LinkState {
  const link: LinkState = {
    head,
    sources: 0,
    // Targets beyond the number of sources have no entry, and are only counted.
    targets: table.countSurplus(head),
    selected: 0,
    lastSelected: 0,
    isSpread: false,
    mayLackSource: false,
    mayLackTarget: false,
  }
  for (let entry = head; entry !== noEntry; entry = table.next[entry]!) {
    const source = table.sources[entry]!
    const target = table.targets[entry]!
    link.sources += 1
    link.mayLackTarget ||= mayLackTarget(source)
    link.isSpread ||= entry !== head && first.findPartition(source) !== first.findPartition(table.sources[head]!)
    if (table.has(entry, entryFlags.selected)) {
      link.selected += 1
      link.lastSelected = source
    }
    if (target === noTarget) continue
    link.targets += 1
    link.mayLackSource ||= mayLackSource(target)
    link.isSpread ||= entry !== head && second.findPartition(target) !== second.findPartition(table.targets[head]!)
  }
  return link
}

/**
 * Counts the records that are out of order in `tally`. Kafka keeps the order only between records that share their partition in both
 * topics. Returns, for each source partition, the position before which its records are overtaken in all of its target partitions.
 */
function judgeOrder({ table, first, second }: LinkEvidence, tally: ComparisonTally): readonly number[] {
  const overtakenBefore: number[] = []
  // By source partition and target partition: the earliest target of any later source. The loop runs backwards.
  const earliestTargets: Map<number, number>[] = []
  for (let entry = table.count; entry > 0; entry -= 1) {
    const source = table.sources[entry]!
    const target = table.targets[entry]!
    if (target === noTarget || !table.has(entry, entryFlags.ordered)) continue
    const sourcePartition = first.findPartition(source)
    const targetPartition = second.findPartition(target)
    earliestTargets[sourcePartition] ??= new Map()
    const earliestByTargetPartition = earliestTargets[sourcePartition]
    // The first entry that the loop sees for a target partition is the last source that arrived there. The earliest of these counts.
    if (!earliestByTargetPartition.has(targetPartition)) {
      overtakenBefore[sourcePartition] = source
      earliestByTargetPartition.set(targetPartition, Infinity)
    }
    if (!table.has(entry, entryFlags.paired) || !table.has(entry, entryFlags.selected)) continue
    if (target < earliestByTargetPartition.get(targetPartition)!) earliestByTargetPartition.set(targetPartition, target)
    else tally.add('outOfOrder', first, source)
  }
  return overtakenBefore
}

/** Judges a link with fewer targets than sources. It is unknown which of its records are absent, so the last ones are reported. */
function judgeShortfall(
  evidence: LinkEvidence,
  link: LinkState,
  overtakenBefore: readonly number[],
  tally: ComparisonTally,
): void {
  const { table, first, isSettled } = evidence
  let notOvertakenCount = 0
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    const source = table.sources[entry]!
    if (source > (overtakenBefore[first.findPartition(source)] ?? 0)) notOvertakenCount += 1
  }
  const absentCount = link.sources - link.targets
  // A record that no later one has overtaken may still be in flight.
  let lostCount = isSettled ? absentCount : Math.max(0, absentCount - notOvertakenCount)
  // If only some sources are selected, the absent ones may all be unselected.
  const mayLackOnlyUnselected = link.selected < link.sources && link.targets > 0
  if (mayLackOnlyUnselected && (lostCount > 0 || link.isSpread))
    return tally.add('unverified', first, link.lastSelected, link, Math.min(absentCount, link.selected))
  // Of the entries without a target, the first `lostCount` are missing, and the others are in flight.
  for (let entry = link.head; entry !== noEntry; entry = table.next[entry]!) {
    if (table.targets[entry] !== noTarget) continue
    const verdict = lostCount > 0 ? 'missing' : 'inFlight'
    const kind = link.mayLackTarget ? 'unverified' : verdict
    lostCount -= 1
    if (table.has(entry, entryFlags.selected)) tally.add(kind, first, table.sources[entry]!, link)
  }
}
