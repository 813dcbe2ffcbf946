// Hints about producers that send few records per request, from the timing of their requests at the brokers.
// Example: 900 requests a second with one record each, every one sent right after the previous response, gives "sends one
// record at a time".
// Each `Check` looks at what the brokers have observed of all clients (`activity`), and returns a `Draft` for each hint to show.
// A draft's `cure` is the fix, and its `cost` compares the request rate `now` with the rate that is expected after the fix (`cured`).
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ProducerActivity } from '../../../broker-core/traffic/producing/producers.ts'
import { perActiveSecond } from '../../../broker-core/traffic/tally.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { Draft } from '../finding.ts'
import { clientName, identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { clientDraft, type Check, type ClientContext, rowsOfClient } from './client-context.ts'
import { listProducedTopics, roundRate } from './producer-costs.ts'
import { listGapsAfterResponsesMs, measureRequestTiming } from './request-timing.ts'

/** The linger.ms that the hint suggests. */
const lingerMs = 20
const defaultBatchBytes = 16_384
/** The timing of a producer is judged only with this much evidence. An active second is one in which it has sent a request. */
const timingEvidenceMin = { activeSeconds: 4, requestsPerSecond: 10, timedRequests: 16 }
/** A synchronous producer sends at least this share of its requests right after the previous response. */
const backToBackShareMin = 0.6
/** A producer is asynchronous if it creates at least this share of its requests before the previous response has arrived. */
const asyncOverlapShareMin = 0.1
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
    if (!hasTimingEvidence(producer)) return []
    // One entry for each topic that this client has produced to.
    const produced = rowsOfClient(context.activity.produced, producer.client)
    if (produced.length === 0) return []
    const sendMode = classifySendMode(producer, produced)
    if (sendMode === 'synchronous') return [describeOneAtATime(producer, context)]
    // Without knowing whether the producer waits, more linger could either help or harm, so nothing is suggested.
    if (sendMode === 'unknown') return []
    const expectedRate = estimateRateWithLinger(producer, context.clientOf(producer), produced)
    return wouldGainFromLinger(producer, expectedRate) ? [describeSmallBatches(producer, expectedRate, context)] : []
  })

const hasTimingEvidence = ({ counts: { requests }, lastRequests }: ProducerActivity): boolean =>
  requests.seconds >= timingEvidenceMin.activeSeconds &&
  roundRate(requests) >= timingEvidenceMin.requestsPerSecond &&
  lastRequests.length >= timingEvidenceMin.timedRequests

/** A synchronous producer shows two signs: each request has one record, and follows right after the previous response. */
function classifySendMode(
  { counts, lastRequests }: ProducerActivity,
  produced: readonly ProducedTopic[],
): 'synchronous' | 'asynchronous' | 'unknown' {
  const { overlappingShare, backToBackShare } = measureRequestTiming(lastRequests)
  const getsResponses = produced.every(it => it.acks !== 0)
  const mayWaitForResponses = getsResponses && overlappingShare < asyncOverlapShareMin
  if (!mayWaitForResponses) return 'asynchronous'
  // The tolerance must be tiny: even a producer that does not wait may have a second record in only a few of its requests.
  const hasOneRecordPerRequest = counts.records.total <= 1.001 * counts.requests.total
  const sendsRightAfterResponse = backToBackShare >= backToBackShareMin
  if (hasOneRecordPerRequest && sendsRightAfterResponse) return 'synchronous'
  return hasOneRecordPerRequest || sendsRightAfterResponse ? 'unknown' : 'asynchronous'
}

/** Estimates how many requests per second the producer would send with the suggested linger.ms. */
function estimateRateWithLinger(producer: ProducerActivity, client: ObservedClient, produced: readonly ProducedTopic[]): number {
  const lingeringRate = (countRequestsPerLinger(client, produced) * 1000) / lingerMs
  // Even with linger, a batch is sent as soon as it is full.
  return Math.max(lingeringRate, countFullBatchesPerSecond(producer))
}

function wouldGainFromLinger({ counts: { batches, records, requests } }: ProducerActivity, expectedRate: number): boolean {
  const hasSmallBatches = records.total < smallBatchRecords * batches.total
  return hasSmallBatches && roundRate(requests) >= Math.max(wastefulRequestsPerSecondMin, lingerGainMin * expectedRate)
}

/** The maximum number of requests per linger period: one per broker, or with librdkafka one per partition. */
function countRequestsPerLinger(client: ObservedClient, produced: readonly ProducedTopic[]): number {
  const partitions = produced.reduce((sum, it) => sum + it.sample.partitions.length, 0)
  const library = identifyLibrary(client)?.library
  // A producer is assumed to have one connection to each broker.
  const brokerCount = client.connections
  // If the library or the number of brokers is unknown, the higher limit is assumed.
  if (library === undefined || brokerCount === 0) return partitions
  return library === 'librdkafka' ? partitions : Math.min(partitions, brokerCount)
}

/** How many batches of the default size the producer's records would fill per second. */
const countFullBatchesPerSecond = ({ counts }: ProducerActivity): number =>
  Math.ceil(perActiveSecond(counts.bytes) / defaultBatchBytes)

function describeOneAtATime(producer: ProducerActivity, { activity, clientOf }: ClientContext): Draft {
  const { requests } = producer.counts
  return clientDraft([clientOf(producer)], {
    id: 'one-record-at-a-time',
    topics: listProducedTopics(producer, activity),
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
    topics: listProducedTopics(producer, activity),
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

/**
 * Reports a kafka-go producer that writes single records synchronously. Each write waits for a full batch or for the timeout, so each
 * request follows the previous response by a second.
 */
export const batchTimeout: Check = ({ activity, clientOf }) =>
  activity.producers.flatMap(producer => {
    const { lastRequests, counts } = producer
    if (lastRequests.length === 0 || identifyLibrary(clientOf(producer))?.library !== 'kafka-go') return []
    const gapsMs = listGapsAfterResponsesMs(lastRequests)
    const timeoutGaps = gapsMs.filter(ms => ms >= batchTimeoutMs && ms < 1.1 * batchTimeoutMs)
    const mostlyWaits = timeoutGaps.length >= 0.8 * gapsMs.length
    const hasTinyBatches = counts.records.total <= 2 * counts.requests.total
    if (!mostlyWaits || !hasTinyBatches) return []
    return clientDraft([clientOf(producer)], {
      id: 'batch-timeout',
      harmless: 'It may also pause for a second on purpose.',
      sentence: `Each write of ${clientName(clientOf(producer))} waits a second for its batch.`,
      evidence: `${timeoutGaps.length} of its last ${gapsMs.length} requests followed the previous response by 1 s, kafka-go's default BatchTimeout.`,
      cure: 'Lower the batch timeout, or pass many records to each write.',
      settings: settings.shortBatchTimeout,
      topics: listProducedTopics(producer, activity),
      sinceMs: counts.requests.firstMs,
    })
  })
