import { badInput, refused } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { formatField, parseField } from '../../shared/fields/record-field.ts'
import type { ComparedRecord, Comparison } from '../../contract/views/comparison.ts'
import { readIntactRecord } from '../reading/one-record.ts'
import { createFieldReader } from '../search/record-field.ts'
import { RecordFields } from '../search/record-fields.ts'
import { countOffsets, type RecordSelection, resolveSelection } from '../search/record-selection.ts'
import { findHints, suggestLink } from './comparison-hints.ts'
import { concludeComparison } from './conclude-comparison.ts'
import { judgeLinks, ComparisonTally } from './judge-links.ts'
import { LinkHash, toLinkText } from './link-hash.ts'
import { LinkTable, PositionEncoder } from './link-table.ts'
import { findHorizonMs, type LinkedTopic, type LinkedTopics, type LinkListener, readLinks } from './linked-topic.ts'

export type TopicSource = Pick<LinkedTopic, 'client' | 'decoding'>

interface CompareContext {
  readonly request: ParsedOf<'records.compare'>
  readonly first: TopicSource
  readonly second: TopicSource
  readonly signal: AbortSignal
  readonly onProgress?: (share: number) => void
  /** Called before a step that blocks the process. */
  readonly busy?: (forMs: number) => void
  readonly recordsMax?: number
}

type Topics = Awaited<ReturnType<typeof resolveTopics>>
type Read = (topic: LinkedTopic, onLink: LinkListener['onLink']) => ReturnType<typeof readLinks>

const defaultRecordsMax = 20_000_000
/** Positions have 32 bits. */
const offsetsMax = 4_000_000_000
/** Below this share of distinct links, the link is taken for a key with many records, rather than for an id. */
const distinctShareOfIds = 0.99

/**
 * Compares the selected records of the first topic with the second. Both are read in full, because a counterpart can be anywhere, and
 * because unselected records can have the same link as selected ones.
 */
export async function compareTopics(context: CompareContext): Promise<Comparison> {
  const { request, recordsMax = defaultRecordsMax } = context
  const topics = await resolveTopics(context, recordsMax)
  const [firstHorizonMs, secondHorizonMs] = await Promise.all([findHorizonMs(topics.first), findHorizonMs(topics.second)])
  const first = new PositionEncoder(topics.first.resolved.ranges)
  const second = new PositionEncoder(topics.second.resolved.ranges)
  const hash = new LinkHash()
  const read = createReader(context, topics, hash)
  const selected = topics.selected && (await markSelected(topics.selected, topics.first, read, hash))
  const offsets = countOffsets(topics.first.resolved.ranges)
  const table = new LinkTable(Math.min(offsets, recordsMax), selected?.summary.records ?? offsets)
  // By partition: the last position whose counterpart may be older than the other topic's log. Timestamps need not ascend.
  const oldInFirst: number[] = []
  const oldInSecond: number[] = []
  const whole = await read(topics.first, (partition, { offset, timestampMs }) => {
    const position = first.toPosition(partition, offset)
    if (timestampMs <= secondHorizonMs) oldInFirst[partition] = position
    if (selected?.mayHaveLink() === false) return
    if (!table.add(hash, position, timestampMs, selected?.has(position) ?? true)) throw tooManyRecords(recordsMax)
  })
  const tally = new ComparisonTally(request.listMax)
  const hasFirstGaps = whole.summary.coverage.gaps.length > 0
  const countsExtra = selected === undefined && !hasFirstGaps && !whole.hasHoles
  let isLinked = false
  const other = await read(topics.second, (partition, { offset, timestampMs }, lacksSchema) => {
    const position = second.toPosition(partition, offset)
    if (timestampMs <= firstHorizonMs) oldInSecond[partition] = position
    const isKnown = table.assign(hash, position, timestampMs)
    isLinked ||= isKnown
    if (!isKnown && !lacksSchema && countsExtra && timestampMs > firstHorizonMs) tally.add('extra', second, position)
  })
  const areKeys = table.linkCount < distinctShareOfIds * table.count
  const isFirstCompacted = whole.hasHoles && !hasFirstGaps
  const lacksSources = isFirstCompacted || (areKeys && (hasFirstGaps || firstHorizonMs > -Infinity))
  const lacksTargets = other.hasHoles || other.summary.coverage.gaps.length > 0
  context.busy?.(table.count / 200)
  const mayLackSource = (target: number) => lacksSources || target <= (oldInSecond[second.findPartition(target)] ?? 0)
  const mayLackTarget = (source: number) => lacksTargets || source <= (oldInFirst[first.findPartition(source)] ?? 0)
  const paired = judgeLinks({ table, first, second, mayLackSource, mayLackTarget, isSettled: request.isSettled }, tally)
  const { records, oldestInFlightMs } = await readListedRecords(tally.listed, topics)
  const figures = {
    first: (selected ?? whole).summary,
    second: other.summary,
    counts: { ...tally.counts, extra: countsExtra ? tally.counts.extra : null },
    paired,
    records,
  }
  const result = concludeComparison(figures, {
    delays: table.takeDelays(),
    hints: (selected ?? whole).hints,
    comparesContent: request.comparesContent,
    ranges: { first: topics.first.resolved.ranges, second: topics.second.resolved.ranges },
    inFlightAgeMs: Date.now() - oldestInFlightMs,
  })
  const hints = await findHints(topics, result, {
    isLinked,
    isSecondCompacted: other.hasHoles && !hasFirstGaps && other.summary.coverage.gaps.length === 0,
    isSelected: (partition, offset) => selected?.has(first.toPosition(partition, offset)) ?? true,
    isSettled: request.isSettled,
  })
  return hints.length === 0 ? result : { ...result, hints }
}

const tooManyRecords = (recordsMax: number) =>
  badInput(`cannot compare more than ${formatCount(recordsMax)} records at once: select fewer partitions or a shorter time range`)

/** Two addresses can lead to one cluster. Its id alone proves too little, because container setups often use a fixed one. */
function isSameTopic({ first, second }: LinkedTopics): boolean {
  const { topic } = first.selection
  const one = first.client.cluster()
  const other = second.client.cluster()
  if (topic !== second.selection.topic || one.clusterId === null || one.clusterId !== other.clusterId) return false
  return one.topics.get(topic)?.topicId === other.topics.get(topic)?.topicId
}

async function resolveTopics({ request, first, second, signal }: CompareContext, recordsMax: number) {
  const { link, to, partitions, start, untilMs, untilOffset, newest, filter } = request
  if (request.connection === to.connection && request.topic === to.topic)
    throw badInput(`cannot compare ${to.topic} with itself: name another topic or another cluster`)
  const toLink = to.link ?? link
  const areKeys = [link, toLink].every(field => formatField(parseField(field)) === 'key')
  const linksBy = request.comparesContent ? 'content' : areKeys ? 'key' : 'field'
  async function resolve(source: TopicSource, field: string, selection: RecordSelection): Promise<LinkedTopic> {
    // The search still applies the end of a time range. Reading on finds every late record.
    const bounds = typeof selection.newest === 'number' ? selection : { ...selection, untilMs: null }
    const resolved = await resolveSelection(bounds, { ...source, signal })
    if (countOffsets(resolved.ranges) > offsetsMax)
      throw badInput(`cannot compare ${selection.topic}: it has more than ${formatCount(offsetsMax)} offsets`)
    return { ...source, signal, selection, resolved, field, linksBy }
  }
  const all = { partitions: null, isolation: 'read-committed', start: { kind: 'oldest' }, untilMs: null } as const
  const isNarrowed = start.kind !== 'oldest' || (partitions ?? untilMs ?? untilOffset ?? newest ?? filter) !== null
  // The second topic's end is fixed first, so that the source of each of its records is within the first topic's range.
  const topics = {
    second: await resolve(second, toLink, { ...all, topic: to.topic }),
    selected: isNarrowed ? await resolve(first, link, { ...request, isolation: all.isolation }) : undefined,
    first: await resolve(first, link, { ...all, topic: request.topic }),
  }
  if (isSameTopic(topics))
    throw badInput(
      `cannot compare ${to.topic} with itself: both sides have the same cluster id and topic id; check the addresses`,
    )
  if ((filter ?? untilMs) === null && (topics.selected ?? topics.first).resolved.recordsAbout > recordsMax)
    throw tooManyRecords(recordsMax)
  return topics
}

/** Reports the progress of all reads as one share. */
function createReader({ onProgress }: CompareContext, topics: Topics, hash: LinkHash): Read {
  const total = countOffsets(Object.values(topics).flatMap(topic => topic?.resolved.ranges ?? []))
  let done = 0
  return async (topic, onLink) => {
    const offsets = countOffsets(topic.resolved.ranges)
    const result = await readLinks(topic, {
      hash,
      onLink,
      onProgress: share => onProgress?.((done + share * offsets) / total),
      suggestLink: async () => (await suggestLink(topics)).flatMap(hint => (hint.kind === 'note' ? [] : hint.message)),
    })
    done += offsets
    return result
  }
}

const otherLinksAbout = 100_000
const setBit = (bits: Uint8Array, index: number) => (bits[index >>> 3]! |= 1 << (index & 7))
const hasBit = (bits: Uint8Array, index: number) => (bits[index >>> 3]! & (1 << (index & 7))) !== 0

/** Notes the positions of the selected records, and 27 bits of each link. A link that passes by chance only takes up entries. */
async function markSelected(selected: LinkedTopic, { resolved }: LinkedTopic, read: Read, hash: LinkHash) {
  const readable = new Set(resolved.ranges.map(({ partition }) => partition))
  if (selected.resolved.ranges.some(({ partition }) => !readable.has(partition)))
    throw refused(`${selected.selection.topic} ${resolved.unreadable}`)
  const layout = new PositionEncoder(resolved.ranges)
  const positions = new Uint8Array(Math.floor(countOffsets(resolved.ranges) / 8) + 1)
  const links = new Uint8Array(2 ** 24)
  // A sample of all other links shows which records have been overtaken.
  links.fill(0xff, 0, (links.length * otherLinksAbout) / Math.max(1, countOffsets(resolved.ranges)))
  const result = await read(selected, (partition, { offset }) => {
    setBit(positions, layout.toPosition(partition, offset))
    setBit(links, hash.high >>> 5)
  })
  return { ...result, has: (position: number) => hasBit(positions, position), mayHaveLink: () => hasBit(links, hash.high >>> 5) }
}

/** The table has only hashes, so the listed records are fetched again. */
async function readListedRecords(listed: ComparisonTally['listed'], topics: Topics) {
  const records: ComparedRecord[] = []
  let oldestInFlightMs = Infinity
  for (const item of listed.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)) {
    const { client, decoding, field, selection, signal } = item.kind === 'extra' ? topics.second : topics.first
    const { partition, offset } = item
    const link = await readIntactRecord(client, { topic: selection.topic, partition, offset }, signal)
      .then(async ({ record }) => {
        if (item.kind === 'inFlight' && record.timestampMs > 0) oldestInFlightMs = Math.min(oldestInFlightMs, record.timestampMs)
        await decoding.prepare([record])
        if (field === 'key') return record.key && decoding.preview('key', record.key, record).text
        return toLinkText(createFieldReader(field, new RecordFields(decoding))(partition, record))
      })
      .catch(() => null)
    signal.throwIfAborted()
    records.push({ ...item, link })
  }
  return { records, oldestInFlightMs }
}
