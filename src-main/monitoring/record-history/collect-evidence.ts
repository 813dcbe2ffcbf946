import { listOffsets, offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import { notFound, reasonOf } from '../../base/failures.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import { once } from '../../base/once.ts'
import { timelineCalls } from '../../contract/calls/timeline.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { toSentence } from '../../contract/coverage.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Finding, PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { HostTraffic } from '../../local-cluster/host-traffic.ts'
import type { TimelineView } from '../timeline/timeline.ts'
import { diagnosisTimeoutMs, type GroupStateSources, listGroupStates } from './collect-groups.ts'
import { findIdenticalRecords } from './identical-records.ts'
import { findNewest, findMatchesUpToNow, type RecordSearch, type SearchSources } from './find-newest.ts'
import { readCommits } from './read-commits.ts'
import { wasTruncatedAt, mayHaveTransactions, readLogState } from './read-log-state.ts'
import type { DeadLetterCopy, LogStart, LogAtOffset, RecordEvidence } from './record-evidence.ts'
import { findRejection } from './record-outcome.ts'
import { selectTopicFindings } from './related-findings.ts'

/** Where the evidence comes from. Only the client and the scan are required, so the CLI needs no running app. */
interface EvidenceSources extends GroupStateSources, SearchSources {
  readonly findDeadLetters?: (
    record: PartitionPosition & { readonly timestampMs: number },
    signal: AbortSignal,
  ) => Promise<{ readonly copies: readonly DeadLetterCopy[]; readonly notes: readonly string[] }>
  readonly traffic?: { readonly source: 'requests' | 'proxy'; readonly history: HostTraffic['history'] } | undefined
  /** The doctor's current findings about the whole cluster. */
  readonly listFindings?: () => Promise<readonly Finding[]>
  readonly timeline?: TimelineView | undefined
}

type Request = ParsedOf<'records.explain'>

const matchesMax = 21
/** Short, because a partition without a leader must still get a history. */
const timeoutMs = 3_000
/** For everything that is read about a position. What has not arrived by then is reported as unknown. */
const deadlineMs = 8_000
const logStartsTimeoutMs = 1_000
const unobserved = { brokers: [], sinceMs: null, knowsAllMembers: false }

/** Reads everything that is known about a record, and changes nothing. Throws NOT_FOUND for a topic or partition, and BAD_INPUT. */
export async function collectEvidence(request: Request, sources: EvidenceSources): Promise<RecordEvidence> {
  const { topic, record } = request
  const { client, signal, sampler, traffic } = sources
  const { topicId, partitions } = await fetchTopic(client, topic, signal)
  if (record.kind === 'offset' && record.partition >= partitions.length)
    throw notFound(`${topic} has no partition ${record.partition}: it has ${plural(partitions.length, 'partition')}`)
  const observe = async (position: PartitionPosition | null) => {
    const replicas = partitions[position?.partition ?? -1]?.replicas ?? []
    return (await traffic?.history({ topic, topicId, position }, replicas)) ?? unobserved
  }
  const key = record.kind === 'filter' ? null : (record.key ?? null)
  const createdMs = sampler?.events.items.findLast(it => it.kind === 'topic-created' && it.topic === topic)?.atMs ?? 0
  const basis = {
    topic,
    key,
    createdMs,
    source: traffic?.source ?? 'samples',
    sampledSinceMs: sampler?.startedAtMs ?? null,
  } as const
  if (record.kind === 'offset') {
    const position = { partition: record.partition, offset: record.offset, leaderEpoch: record.leaderEpoch ?? null }
    return { ...basis, matches: null, ...(await collectAt(request, sources, position, null, observe)) }
  }
  const observed = await observe(null)
  const filter = record.kind === 'key' ? ({ kind: 'key', text: record.key } as const) : record.filter
  const { rows, hints, ...search } = await findMatchesUpToNow(request, sources, { filter, hitsMax: matchesMax })
  // The search orders by timestamp, but within a partition the newest record is the one that was appended last.
  const ofNewestPartition = rows.filter(it => it.partition === rows[0]?.partition)
  const row = ofNewestPartition.sort((one, other) => other.offset - one.offset)[0] ?? null
  const others = rows.filter(it => it !== row)
  const matches = { ...search, others }
  const isMissing = row === null || findRejection({ key, row, matches, observed }) !== undefined
  const logStarts = isMissing ? await readLogStarts(sources, topic, partitions.length) : []
  if (row !== null && findRejection({ key, row, matches, observed, logStarts }) === undefined) {
    const position = { partition: row.partition, offset: row.offset, leaderEpoch: row.batch?.leaderEpoch ?? null }
    const evidence = await collectAt(request, sources, position, row, observe)
    return { ...basis, matches, ...evidence, notes: [...hints, ...evidence.notes] }
  }
  const nothing = {
    position: null,
    row: null,
    log: null,
    mayHaveTransactions: true,
    newerOffset: null,
    lostEpochs: [],
    groups: [],
    retention: [],
    deadLetters: [],
    copies: [],
    findings: [],
    logStarts,
  }
  return { ...basis, ...nothing, asOfMs: sources.nowMs(), observed, matches: { ...search, others: rows }, notes: hints }
}

async function readLogStarts({ client, signal }: EvidenceSources, topic: string, count: number): Promise<LogStart[] | null> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }))
  const options = { signal, timeoutMs: logStartsTimeoutMs }
  // The search has already reported the partitions that cannot be read.
  const ranges = await offsetRanges(client, partitions, options).catch(() => null)
  if (ranges === null) return null
  const starts = ranges.filter(it => it.startOffset > 0).map(it => ({ topic, partition: it.partition, offset: it.startOffset }))
  const queries = starts.map(({ partition }) => ({ topic, partition, at: { timestampMs: 0 } }))
  const firsts = await listOffsets(client, queries, options).catch(() => [])
  return starts.map((start, index) => {
    const timestampMs = firsts[index]?.timestampMs ?? -1
    return timestampMs < 0 ? start : { ...start, timestampMs }
  })
}

async function fetchTopic(client: KafkaClient, topic: string, signal: AbortSignal): Promise<TopicMetadata> {
  // The cached metadata may be of an earlier topic with this name.
  const options = { signal, timeoutMs: deadlineMs }
  await client.refresh([topic], options)
  return await client.topic(topic, options)
}

/** Reads the log, then the committed offsets, and then the observed requests, so that the requests include every append and commit that was read. */
async function collectAt(
  request: Request,
  unlimited: EvidenceSources,
  position: NonNullable<RecordEvidence['position']>,
  match: RecordRow | null,
  observe: (position: PartitionPosition) => Promise<RecordEvidence['observed']>,
) {
  const { topic } = request
  const sources = { ...unlimited, signal: abortAfter(unlimited.client.env.timers, deadlineMs, unlimited.signal) }
  const { client, signal } = sources
  const { partition, offset } = position
  const at = { topic, partition, offset }
  const options = { signal, timeoutMs }
  const notes: string[] = []
  const noteFailure = (what: string) => (error: unknown) => {
    unlimited.signal.throwIfAborted()
    const reason = signal.aborted ? `the cluster did not respond within ${deadlineMs / 1_000} s` : reasonOf(error)
    notes.push(toSentence(`${what} could not be read: ${reason}`))
    return null
  }
  const { readRow, hasRecord } = createRowReader(request, sources, at, match)
  const log = await readLogState(client, at, hasRecord, options).catch(noteFailure('the partition'))
  const readDeadLetters = async () => {
    const hasBatch = log !== null && log.leaderEpoch !== null
    const row = hasBatch ? await readRow().catch(noteFailure('the record')) : null
    const search = row && sources.findDeadLetters?.({ ...at, timestampMs: row.timestampMs }, signal)
    const found = await search?.catch(noteFailure('the dead-letter topics'))
    return { row, deadLetters: found?.copies ?? [], notes: found?.notes ?? [] }
  }
  const [{ row, deadLetters, notes: deadLetterNotes }, commits, findings] = await Promise.all([
    readDeadLetters(),
    readCommits(sources, at, notes).catch(noteFailure('the groups')),
    readFindings(sources),
  ])
  // Copies only serve to correct a headline that says "delivered once", and such a headline needs the observed requests.
  const copies =
    row && sources.traffic && (await findIdenticalRecords(request, sources, row).catch(noteFailure('the records nearby')))
  const observed = await observe(at)
  const isLost = (epoch: number) =>
    wasTruncatedAt(client, at, epoch, options).catch(noteFailure('the leader epochs, which show whether a record was lost,'))
  const lostEpochs = log === null ? [] : await findLostEpochs(client, { ...position, topic }, log, observed, isLost)
  const newerOffset =
    log?.content === 'compacted' ? await findNewerOffset(request, sources, at).catch(noteFailure('the newer records')) : null
  const checksTransactions = sources.traffic?.source === 'requests' && log?.content === 'record'
  return {
    position,
    row,
    log,
    mayHaveTransactions: checksTransactions ? await mayHaveTransactions(client, at, options) : true,
    lostEpochs,
    observed,
    groups: await listGroupStates(sources, at, { commits, observed, findings }, notes),
    retention: offset < (log?.startOffset ?? 0) ? await readRetention(sources, at) : [],
    newerOffset,
    deadLetters,
    copies: copies ?? [],
    findings: selectTopicFindings(findings, topic),
    notes: [...new Set(notes), ...deadLetterNotes],
    asOfMs: sources.nowMs(),
  }
}

/** Searches for the record at most once, and not at all if it is the `match` of an earlier search. */
function createRowReader(request: Request, sources: EvidenceSources, at: PartitionPosition, match: RecordRow | null) {
  const { partition, offset } = at
  const ranges = [{ partition, fromOffset: offset, toOffset: offset + 1 }]
  const search = once(() => findNewest(request, sources, { filter: anyRecord, partitions: [partition], ranges, hitsMax: 1 }))
  const readRow = async (): Promise<RecordRow | null> => match ?? (await search()).rows[0] ?? null
  /** Undefined if the search was incomplete. */
  async function hasRecord(): Promise<boolean | undefined> {
    if ((await readRow()) !== null) return true
    return (await search()).coverage.gaps.length === 0 ? false : undefined
  }
  return { readRow, hasRecord }
}

/** Returns the offset of the record that has replaced a compacted one, if the caller gave its key. */
async function findNewerOffset(request: Request, sources: EvidenceSources, at: PartitionPosition): Promise<number | null> {
  const key = request.record.kind === 'filter' ? undefined : request.record.key
  if (key === undefined) return null
  const search = { filter: { kind: 'key', text: key }, partitions: [at.partition], hitsMax: 1 } satisfies RecordSearch
  const { rows } = await findMatchesUpToNow(request, sources, search)
  return rows.find(it => it.offset > at.offset && it.transaction === null)?.offset ?? null
}

/** Returns the earlier leader epochs whose record at this offset was truncated. */
async function findLostEpochs(
  client: KafkaClient,
  position: PartitionPosition & { readonly leaderEpoch: number | null },
  log: LogAtOffset,
  { brokers }: RecordEvidence['observed'],
  isLost: (epoch: number) => Promise<boolean | null>,
): Promise<number[]> {
  const appendedEpochs = brokers.flatMap(it => it.appends.map(run => run.source.leaderEpoch))
  const currentEpoch = client.cluster().topics.get(position.topic)?.partitions[position.partition]?.leaderEpoch ?? -1
  const lost: number[] = []
  for (const epoch of new Set([...appendedEpochs, position.leaderEpoch ?? -1])) {
    const isEarlierEpoch = epoch >= 0 && epoch < currentEpoch
    if (!isEarlierEpoch || epoch === log.leaderEpoch) continue
    if (await isLost(epoch)) lost.push(epoch)
  }
  return lost
}

const anyRecord = { kind: 'query', text: 'offset>=0' } as const

/** Findings about clients need their requests. A diagnosis that is slow must not delay the history. */
async function readFindings({ client, traffic, listFindings }: EvidenceSources): Promise<readonly Finding[]> {
  if (traffic === undefined || listFindings === undefined) return []
  return (await resultWithin(client.env.timers, diagnosisTimeoutMs, listFindings())) ?? []
}

async function readRetention({ timeline, nowMs }: EvidenceSources, { topic, partition }: PartitionPosition) {
  const request = { connection: 'any', topic, partition, kinds: ['retention'], fromMs: 0, toMs: nowMs(), max: 5_000, steps: 1 }
  const window = await timeline?.window(timelineCalls['timeline.window'].input.parse(request))
  // An incomplete list could lack the event that deleted the record.
  return window !== undefined && window.total === window.events.length ? window.events : []
}
