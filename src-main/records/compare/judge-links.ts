// Judges the records that share a link. Those of the first topic are its sources, and those of the second its targets.
// In the table, the entries of one link form a list that starts at its head.
import type { ComparedRecord, ComparisonKind } from '../../contract/views/comparison.ts'
import { entryFlags, type LinkTable, type PositionEncoder } from './link-table.ts'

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
  const paired = markPairs(evidence)
  const overtaken = judgeOrder(evidence, tally)
  judgeUnpaired(evidence, overtaken, tally)
  return paired
}

/** Flags the entries that have an order, and those whose target is certain. Returns how many of the latter are selected. */
function markPairs(evidence: LinkEvidence): number {
  const { table } = evidence
  let paired = 0
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head)) continue
    const link = inspectLink(evidence, head)
    if (link.isSpread || link.mayLackSource || link.targets > link.sources) continue
    // The nth source belongs to the nth target only if no record is absent.
    const isPaired = link.targets === link.sources && (link.sources === 1 || !link.mayLackTarget)
    const flags = entryFlags.ordered | (isPaired ? entryFlags.paired : 0)
    for (let entry = head; entry !== 0; entry = table.next[entry]!) table.flags[entry]! |= flags
    if (isPaired) paired += link.selected
  }
  return paired
}

/** Counts the links that have fewer or more targets than sources. */
function judgeUnpaired(evidence: LinkEvidence, overtaken: readonly number[], tally: ComparisonTally): void {
  const { table } = evidence
  for (let head = 1; head <= table.count; head += 1) {
    if (!table.has(head, entryFlags.head) || table.has(head, entryFlags.paired)) continue
    const link = inspectLink(evidence, head)
    const surplus = link.targets - link.sources
    if (link.selected === 0) continue
    if (surplus < 0) judgeShortfall(evidence, link, overtaken, tally)
    if (surplus > 0) tally.add(link.mayLackSource ? 'unverified' : 'duplicated', evidence.first, link.lastSelected, link, surplus)
  }
}

function inspectLink({ table, first, second, mayLackSource, mayLackTarget }: LinkEvidence, head: number): LinkState {
  const link: LinkState = {
    head,
    sources: 0,
    targets: table.countSurplus(head),
    selected: 0,
    lastSelected: 0,
    isSpread: false,
    mayLackSource: false,
    mayLackTarget: false,
  }
  for (let entry = head; entry !== 0; entry = table.next[entry]!) {
    const source = table.sources[entry]!
    const target = table.targets[entry]!
    link.sources += 1
    link.mayLackTarget ||= mayLackTarget(source)
    link.isSpread ||= entry !== head && first.findPartition(source) !== first.findPartition(table.sources[head]!)
    if (table.has(entry, entryFlags.selected)) {
      link.selected += 1
      link.lastSelected = source
    }
    if (target === 0) continue
    link.targets += 1
    link.mayLackSource ||= mayLackSource(target)
    link.isSpread ||= entry !== head && second.findPartition(target) !== second.findPartition(table.targets[head]!)
  }
  return link
}

/**
 * Kafka keeps the order only between records that share their partition in both topics. Returns, for each partition of the first
 * topic, the position before which its records have been overtaken in every partition that it feeds.
 */
function judgeOrder({ table, first, second }: LinkEvidence, tally: ComparisonTally): readonly number[] {
  const overtaken: number[] = []
  // By source partition and target partition: the earliest target of any later source. The loop runs backwards.
  const earliestTargets: Map<number, number>[] = []
  for (let entry = table.count; entry > 0; entry -= 1) {
    const source = table.sources[entry]!
    const target = table.targets[entry]!
    if (target === 0 || !table.has(entry, entryFlags.ordered)) continue
    const from = first.findPartition(source)
    const to = second.findPartition(target)
    earliestTargets[from] ??= new Map()
    const earliest = earliestTargets[from]
    if (!earliest.has(to)) {
      overtaken[from] = source
      earliest.set(to, Infinity)
    }
    if (!table.has(entry, entryFlags.paired) || !table.has(entry, entryFlags.selected)) continue
    if (target < earliest.get(to)!) earliest.set(to, target)
    else tally.add('outOfOrder', first, source)
  }
  return overtaken
}

/** Judges a link with fewer targets than sources. Nobody can tell which of its records are absent, so the last ones are named. */
function judgeShortfall(evidence: LinkEvidence, link: LinkState, overtaken: readonly number[], tally: ComparisonTally): void {
  const { table, first, isSettled } = evidence
  let notOvertaken = 0
  for (let entry = link.head; entry !== 0; entry = table.next[entry]!) {
    const source = table.sources[entry]!
    if (source > (overtaken[first.findPartition(source)] ?? 0)) notOvertaken += 1
  }
  const absent = link.sources - link.targets
  // A record that no later one has overtaken may still be in flight.
  let lost = isSettled ? absent : Math.max(0, absent - notOvertaken)
  const mayLackOnlyUnselected = link.selected < link.sources && link.targets > 0
  if (mayLackOnlyUnselected && (lost > 0 || link.isSpread))
    return tally.add('unverified', first, link.lastSelected, link, Math.min(absent, link.selected))
  for (let entry = link.head; entry !== 0; entry = table.next[entry]!) {
    if (table.targets[entry] !== 0) continue
    const verdict = lost > 0 ? 'missing' : 'inFlight'
    const kind = link.mayLackTarget ? 'unverified' : verdict
    lost -= 1
    if (table.has(entry, entryFlags.selected)) tally.add(kind, first, table.sources[entry]!, link)
  }
}
