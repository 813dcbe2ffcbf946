// The first step of explaining what happened to a record: finds it, by its offset or by a search, and collects the *evidence*, the raw
// data from which its history is built later. The evidence comes from the log, from the `sampler`, which polls the cluster's state, and
// from `traffic`, the client requests that the local brokers or the proxy have observed. The last two are not always available.
import { listOffsets, offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { plural } from '../../shared/text/numbers.ts'
import { collectAtPosition, deadlineMs, type EvidenceSources, type ReadObserved } from './collect-at-position.ts'
import { findMatchesUpToNow, type NewestMatchQuery } from './find-newest.ts'
import type { LogStart, RecordEvidence } from './record-evidence.ts'
import { findRejection } from './find-rejection.ts'

type Request = ParsedOf<'records.explain'>

/** The part of the evidence that does not depend on whether the record is found. */
type CommonEvidence = Pick<RecordEvidence, 'topic' | 'key' | 'createdMs' | 'source' | 'sampledSinceMs'>

/** The newest match, and 20 older ones that are listed with it. */
const matchesMax = 21
const logStartsTimeoutMs = 1_000
const noObservedRequests = { brokers: [], sinceMs: null, knowsAllMembers: false }

/** The rest of the evidence if a search finds no record. */
const withoutRecord = {
  position: null,
  row: null,
  log: null,
  // Nothing was checked, so transactions cannot be ruled out.
  mayHaveTransactions: true,
  newerOffset: null,
  lostEpochs: [],
  groups: [],
  retention: [],
  deadLetters: [],
  identicalRecords: [],
  findings: [],
} as const

/** Reads everything that is known about a record, and changes nothing. Throws NOT_FOUND for a topic or partition, and BAD_INPUT. */
export async function collectEvidence(request: Request, sources: EvidenceSources): Promise<RecordEvidence> {
  const { topic, record } = request
  const { topicId, partitions } = await fetchTopic(sources.client, topic, sources.signal)
  // Reads the observed requests that concern a position, or the whole topic if the position is null.
  const readObserved: ReadObserved = async position => {
    const replicas = position === null ? [] : (partitions[position.partition]?.replicas ?? [])
    return (await sources.traffic?.history({ topic, topicId, position }, replicas)) ?? noObservedRequests
  }
  const common = collectCommonEvidence(request, sources)
  if (record.kind !== 'offset') {
    const filter = record.kind === 'key' ? ({ kind: 'key', text: record.key } as const) : record.filter
    return await collectBySearch(request, sources, { common, filter, partitionCount: partitions.length, readObserved })
  }
  if (record.partition >= partitions.length)
    throw notFound(`${topic} has no partition ${record.partition}: it has ${plural(partitions.length, 'partition')}`)
  const position = { partition: record.partition, offset: record.offset, leaderEpoch: record.leaderEpoch ?? null }
  const atPosition = await collectAtPosition(request, sources, { position, match: null, readObserved })
  return { ...common, matches: null, ...atPosition }
}

async function fetchTopic(client: KafkaClient, topic: string, signal: AbortSignal): Promise<TopicMetadata> {
  const options = { signal, timeoutMs: deadlineMs }
  // The cached metadata may be of an earlier topic with this name.
  await client.refresh([topic], options)
  return await client.topic(topic, options)
}

function collectCommonEvidence({ topic, record }: Request, { sampler, traffic }: EvidenceSources): CommonEvidence {
  const creation = sampler?.events.items.findLast(it => it.kind === 'topic-created' && it.topic === topic)
  return {
    topic,
    key: record.kind === 'filter' ? null : (record.key ?? null),
    // Zero means that the topic's creation was not observed.
    createdMs: creation?.atMs ?? 0,
    source: traffic?.source ?? 'samples',
    sampledSinceMs: sampler?.startedAtMs ?? null,
  }
}

interface SearchInput {
  readonly common: CommonEvidence
  readonly filter: NewestMatchQuery['filter']
  readonly partitionCount: number
  readonly readObserved: ReadObserved
}

/**
 * Collects the evidence for the newest match. There are two cases in which the evidence has no position:
 * - Nothing matches.
 * - A broker has rejected a newer record with the same key. The user probably means that one, although it never reached the log.
 */
async function collectBySearch(request: Request, sources: EvidenceSources, input: SearchInput): Promise<RecordEvidence> {
  const { common, filter, partitionCount, readObserved } = input
  const observed = await readObserved(null)
  const { rows, hints, ...search } = await findMatchesUpToNow(request, sources, { filter, hitsMax: matchesMax })
  const newestMatch = findLastAppended(rows)
  const matches = { ...search, others: rows.filter(it => it !== newestMatch) }
  const searchEvidence = { key: common.key, row: newestMatch, matches, observed }
  // Retention can mislead in both cases. It may have deleted the matching record. Or the producer may have retried a rejected record
  // successfully, and retention has deleted that one. The log start offsets tell, but cost extra requests, so only these cases read them.
  const needsLogStarts = newestMatch === null || findRejection(searchEvidence) !== undefined
  const logStarts = needsLogStarts ? await readLogStarts(sources, request.topic, partitionCount) : []
  // Given the log start offsets, `findRejection` returns only a rejection that retention cannot explain.
  if (newestMatch === null || findRejection({ ...searchEvidence, logStarts }) !== undefined) {
    const allMatches = { ...search, others: rows }
    return { ...common, ...withoutRecord, logStarts, asOfMs: sources.nowMs(), observed, matches: allMatches, notes: hints }
  }
  const position = {
    partition: newestMatch.partition,
    offset: newestMatch.offset,
    leaderEpoch: newestMatch.batch?.leaderEpoch ?? null,
  }
  const atPosition = await collectAtPosition(request, sources, { position, match: newestMatch, readObserved })
  return { ...common, matches, ...atPosition, notes: [...hints, ...atPosition.notes] }
}

/**
 * Returns the newest of the rows, which are sorted by timestamp, newest first. Producers choose the timestamps, so these only select the
 * partition. Within it, the highest offset wins.
 */
function findLastAppended(rows: readonly RecordRow[]): RecordRow | null {
  const inNewestPartition = rows.filter(it => it.partition === rows[0]?.partition)
  return inNewestPartition.sort((one, other) => other.offset - one.offset)[0] ?? null
}

/** Returns the start of each partition whose first records were deleted, or null if the offsets cannot be read. */
async function readLogStarts(sources: EvidenceSources, topic: string, partitionCount: number): Promise<LogStart[] | null> {
  const { client, signal } = sources
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }))
  const options = { signal, timeoutMs: logStartsTimeoutMs }
  // The search has already reported the partitions that cannot be read.
  const ranges = await offsetRanges(client, partitions, options).catch(() => null)
  if (ranges === null) return null
  const starts: PartitionPosition[] = ranges
    .filter(it => it.startOffset > 0)
    .map(it => ({ topic, partition: it.partition, offset: it.startOffset }))
  // A lookup of the timestamp 0 returns the timestamp of each partition's first record, or -1 if it is empty.
  const queries = starts.map(({ partition }) => ({ topic, partition, at: { timestampMs: 0 } }))
  const firstRecords = await listOffsets(client, queries, options).catch(() => [])
  return starts.map((start, index) => {
    const timestampMs = firstRecords[index]?.timestampMs ?? -1
    return timestampMs < 0 ? start : { ...start, timestampMs }
  })
}
