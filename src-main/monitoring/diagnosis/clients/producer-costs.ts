// Hints about producers that work correctly but wastefully. Each check turns the activity that the brokers have observed into
// drafts of findings. A counter in that activity has a `total`, and the number of distinct `seconds` in which it was incremented;
// rates are per such second. A draft's `cost` compares the current rate (`now`) with the expected rate after the fix (`cured`).
// Example: 900 requests a second with one record each, every one sent right after the previous response, gives "sends one record at a time".
import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import type { ProducerActivity, RequestTimes } from '../../../../broker-core/traffic/producers.ts'
import { type Count, perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import type { ProducedTopic } from '../../../../broker-core/traffic/produced-topics.ts'
import { formatBytes, formatCount, plural } from '../../../shared/text/numbers.ts'
import type { Draft } from '../finding.ts'
import { clientName, identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { distinct, formatPercent } from '../wording.ts'
import {
  clientDraft,
  type Check,
  type ClientContext,
  applicationDraft,
  groupByApplication,
  rowsOfClient,
  sumCounts,
} from './client-context.ts'

const roundRate = (count: Count): number => Math.round(perActiveSecond(count))

const listTopics = ({ client }: ProducerActivity, { produced }: ClientContext['activity']): string[] =>
  distinct(rowsOfClient(produced, client).map(it => it.topic))

/** Tests send these requests about as often as they create a producer, and services don't. */
const apisOfTests = ['CreateTopics', 'JoinGroup', 'ListOffsets']

/** kcat in a loop has to create a producer for each record. It only identifies itself as librdkafka. */
const mayBeKcat = ({ clientId, software }: ObservedClient): boolean =>
  software?.name === 'librdkafka' && /^(rdkafka|kcat)$/.test(clientId)

const reconnectingSecondsMin = 7
const connectionsPerSecondMin = 5

export const producerPerRecord: Check = context =>
  groupByApplication(context.activity.producers, context).flatMap(application => {
    const { activity } = context
    const connections = sumCounts(application.rows, it => it.counts.connections)
    const records = sumCounts(application.rows, it => it.counts.records)
    const keepsConnecting =
      connections.seconds >= reconnectingSecondsMin && perActiveSecond(connections) >= connectionsPerSecondMin
    const reusesConnections = records.total > 2 * connections.total
    if (!keepsConnecting || reusesConnections) return []
    const testClients = activity.clients.filter(it => it.apis.some(({ api }) => apisOfTests.includes(api)))
    const isTestSuite = sumCounts(testClients, it => it.counts.opened).total >= connections.total / 2
    if (isTestSuite || application.clients.some(mayBeKcat)) return []
    const initRequests = application.clients.flatMap(it => it.apis.filter(({ api }) => api === 'InitProducerId'))
    const producerIdRequests = sumCounts(initRequests, it => it.count)
    const producerIdNote =
      producerIdRequests.total < connections.total / 2
        ? ''
        : ` It requested a producer id ${plural(producerIdRequests.total, 'time')}, and brokers keep each id in memory, by default for a day.`
    return applicationDraft(application, {
      id: 'producer-per-record',
      topics: distinct(application.rows.flatMap(it => listTopics(it, activity))),
      role: 'advice',
      level: 'hint',
      sentence: `${application.name} reconnects for nearly every record.`,
      evidence: `It sent ${plural(records.total, 'record')} on ${plural(connections.total, 'connection')}.${producerIdNote}`,
      cure: 'Create one producer at startup, and use it for all records.',
      cost: { unit: 'connections/s', now: roundRate(connections), cured: 0 },
      sinceMs: connections.firstMs,
    })
  })

/** A producer that waits for each response creates its next record within this time. One with its own pace does not. */
const promptMs = 2
/** The linger.ms that the hint suggests. */
const lingerMs = 20
const usualBatchBytes = 16_384
/** The timing of a producer is judged only with this much evidence. */
const timingEvidenceMin = { activeSeconds: 4, requestsPerSecond: 10, timedRequests: 16 }
const promptShareMin = 0.6
const overlappingShareMax = 0.1
/** A batch with fewer records than this is small. */
const smallBatchRecords = 5
/** Small batches are reported only from this request rate on, and only if linger would divide the rate by `lingerGainMin`. */
const wastefulRequestsPerSecondMin = 200
const lingerGainMin = 3

/**
 * Tells apart two causes of small batches. A producer that waits for each response needs to send asynchronously, and more linger
 * would slow it down. A producer that doesn't wait needs more linger.
 */
export const batching: Check = context =>
  context.activity.producers.flatMap(producer => {
    const { batches, records, requests } = producer.counts
    const lacksEvidence =
      requests.seconds < timingEvidenceMin.activeSeconds ||
      roundRate(requests) < timingEvidenceMin.requestsPerSecond ||
      producer.lastRequests.length < timingEvidenceMin.timedRequests
    if (lacksEvidence) return []
    const produced = rowsOfClient(context.activity.produced, producer.client)
    if (produced.length === 0) return []
    const getsResponses = produced.every(it => it.acks !== 0)
    const { overlappingShare, promptShare } = measureTiming(producer.lastRequests)
    // The margin is tiny, because a producer that does not wait has two records in a request now and then.
    const hasOneRecordPerRequest = records.total <= 1.001 * requests.total
    const sendsRightAfterResponse = promptShare >= promptShareMin
    const mayWaitForResponses = getsResponses && overlappingShare < overlappingShareMax
    if (mayWaitForResponses && hasOneRecordPerRequest && sendsRightAfterResponse) return [describeOneAtATime(producer, context)]
    // With only one of the two signs, it is unclear whether more linger would help or harm.
    if (mayWaitForResponses && (hasOneRecordPerRequest || sendsRightAfterResponse)) return []
    const rateWithLinger = (requestsPerLinger(context.clientOf(producer), produced) * 1000) / lingerMs
    const expectedRate = Math.max(rateWithLinger, countFullBatchesPerSecond(producer))
    const hasSmallBatches = records.total < smallBatchRecords * batches.total
    const isWasteful =
      hasSmallBatches && roundRate(requests) >= Math.max(wastefulRequestsPerSecondMin, lingerGainMin * expectedRate)
    return isWasteful ? [describeSmallBatches(producer, expectedRate, context)] : []
  })

/** The maximum number of requests per linger period: one per broker, or with librdkafka one per partition. */
function requestsPerLinger(client: ObservedClient, produced: readonly ProducedTopic[]): number {
  const partitions = produced.reduce((sum, it) => sum + it.sample.partitions.length, 0)
  // If the library or the number of brokers is unknown, the higher limit is assumed.
  const isByPartition = client.connections === 0 || (identifyLibrary(client)?.library ?? 'librdkafka') === 'librdkafka'
  return isByPartition ? partitions : Math.min(partitions, client.connections)
}

interface RequestTiming {
  /** The share of requests whose records were created before the previous response arrived. */
  readonly overlappingShare: number
  /** The share of requests that were created or sent right after the previous response. */
  readonly promptShare: number
}

/**
 * Compares each request with the previous response. `createdMs` is the timestamp of a request's first record, from the client's
 * clock. `startedMs` and `answeredMs` are when the broker received the request and responded, from the broker's clock.
 */
function measureTiming(requests: readonly RequestTimes[]): RequestTiming {
  // The client's clock may be behind, which must not look like an overlap. The shortest delay between creation and arrival is
  // taken as the difference between the clocks. It also includes the linger time, so some real overlaps are missed.
  const clockOffsetMs = Math.min(...requests.map(it => it.startedMs - it.createdMs))
  // With a larger difference, the timestamps are probably event times, which say nothing about when a record was sent.
  const setsOwnTimestamps = clockOffsetMs > 1_000
  let overlappingCount = 0
  let promptCount = 0
  for (const [index, { startedMs, createdMs }] of requests.slice(1).entries()) {
    const previousResponseMs = (requests[index] as RequestTimes).answeredMs
    // The extra millisecond allows for truncated timestamps.
    const createdOnBrokerClockMs = setsOwnTimestamps ? startedMs : createdMs + clockOffsetMs + 1
    if (createdOnBrokerClockMs < previousResponseMs) overlappingCount += 1
    if (startedMs - previousResponseMs <= promptMs || Math.abs(createdMs - previousResponseMs) <= promptMs) promptCount += 1
  }
  const comparedCount = requests.length - 1
  return { overlappingShare: overlappingCount / comparedCount, promptShare: promptCount / comparedCount }
}

/** How many batches of the default size its records would fill per second. */
const countFullBatchesPerSecond = ({ counts }: ProducerActivity): number =>
  Math.ceil(perActiveSecond(counts.bytes) / usualBatchBytes)

function describeOneAtATime(producer: ProducerActivity, { activity, clientOf }: ClientContext): Draft {
  const { requests } = producer.counts
  return clientDraft([clientOf(producer)], {
    id: 'one-record-at-a-time',
    topics: listTopics(producer, activity),
    role: 'advice',
    level: 'hint',
    sentence: `${clientName(clientOf(producer))} sends one record at a time.`,
    evidence: `It makes ${formatCount(roundRate(requests))} requests a second, each with one record, and the next right after the response, so every record costs a round trip.`,
    cure: 'If it waits or flushes after each record, send many and wait once. More linger helps only if it does not wait; otherwise that makes it slower.',
    cost: {
      unit: 'requests/s',
      now: roundRate(requests),
      cured: Math.min(roundRate(requests), countFullBatchesPerSecond(producer)),
    },
    sinceMs: requests.firstMs,
    settings: settings.asyncSend,
  })
}

function describeSmallBatches(producer: ProducerActivity, expectedRate: number, { activity, clientOf }: ClientContext): Draft {
  const { batches, records, requests } = producer.counts
  return clientDraft([clientOf(producer)], {
    id: 'small-batches',
    topics: listTopics(producer, activity),
    role: 'advice',
    level: 'hint',
    sentence: `${clientName(clientOf(producer))} sends many small batches.`,
    evidence: `It makes ${formatCount(roundRate(requests))} requests a second, with ${(records.total / batches.total).toFixed(1)} records in a batch on average.`,
    cure: `Collect records for ${lingerMs} ms. Each then arrives up to that much later, which slows code that waits for single records.`,
    cost: { unit: 'requests/s', now: roundRate(requests), cured: expectedRate },
    sinceMs: requests.firstMs,
    settings: settings.linger(lingerMs),
  })
}

/** kafka-go's default `BatchTimeout`. */
const batchTimeoutMs = 1_000

/** A synchronous write with kafka-go waits for a full batch or for the timeout, so each request follows the previous response by a second. */
export const batchTimeout: Check = ({ activity, clientOf }) =>
  activity.producers.flatMap(producer => {
    const { lastRequests, counts } = producer
    if (lastRequests.length === 0 || identifyLibrary(clientOf(producer))?.library !== 'kafka-go') return []
    const gapsMs = lastRequests.slice(1).map((it, index) => it.startedMs - (lastRequests[index] as RequestTimes).answeredMs)
    const waits = gapsMs.filter(ms => ms >= batchTimeoutMs && ms < 1.1 * batchTimeoutMs)
    const mostlyWaits = waits.length >= 0.8 * gapsMs.length
    const hasTinyBatches = counts.records.total <= 2 * counts.requests.total
    if (!mostlyWaits || !hasTinyBatches) return []
    return clientDraft([clientOf(producer)], {
      id: 'batch-timeout',
      role: 'advice',
      level: 'hint',
      harmless: 'It may also pause for a second on purpose.',
      sentence: `Each write of ${clientName(clientOf(producer))} waits a second for its batch.`,
      evidence: `${waits.length} of its last ${gapsMs.length} requests followed the previous response by 1 s, kafka-go's default BatchTimeout.`,
      cure: 'Lower the batch timeout, or pass many records to each write.',
      settings: settings.shortBatchTimeout,
      topics: listTopics(producer, activity),
      sinceMs: counts.requests.firstMs,
    })
  })

const uncompressedBytesPerSecondMin = 50_000

/** Always suggests gzip: it is the only codec that every library supports out of the box, and some consumers may not be running now. */
export const uncompressed: Check = ({ clientOf, activity }) =>
  activity.produced.flatMap(row => {
    const { batches, bytes } = row.counts
    // The broker has compressed the start of one sampled batch, to see how much that saves.
    const trial = row.sample.gzipTrial
    const hasLowVolume = bytes.seconds < 3 || roundRate(bytes) < uncompressedBytesPerSecondMin
    if (row.codec !== 'none' || trial === null || hasLowVolume) return []
    const compressionRatio = trial.gzipBytes / trial.bytes
    const savesLittle = compressionRatio > 0.5
    // Large batches compress better, so a sample of over four times the average batch size would promise too much.
    const isSampleUntypical = trial.bytes > (4 * bytes.total) / batches.total
    if (savesLittle || isSampleUntypical) return []
    return clientDraft([clientOf(row)], {
      id: 'uncompressed',
      of: row.topic,
      topics: [row.topic],
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(clientOf(row))} produces to ${row.topic} without compression.`,
      evidence: `It sends ${formatBytes(roundRate(bytes))} a second. With gzip, a sample of ${formatBytes(trial.bytes)} became ${formatPercent(1 - compressionRatio)} smaller.`,
      cure: 'Compress with gzip, which every consumer can read. It costs CPU time; lz4 and zstd cost less, but some libraries need a package for them.',
      cost: { unit: 'bytes/s', now: roundRate(bytes), cured: Math.round(roundRate(bytes) * compressionRatio) },
      sinceMs: bytes.firstMs,
      settings: settings.gzip,
    })
  })
