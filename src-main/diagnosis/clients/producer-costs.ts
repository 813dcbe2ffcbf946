// Hints about producers that work correctly but wastefully: they create a new producer for each record, or use no compression.
// The checks read the `activity` that the brokers have observed. `activity.producers` has a row for each producer, and `activity.produced`
// for each producer and topic. A row's counters are `Count`s: the `total` of some event, and the number of `seconds` in which it occurred.
// A check returns *drafts* of findings. A draft has the suggested fix (`cure`), and the `cost` now and after the fix (`cured`).
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ProducerActivity } from '../../../broker-core/traffic/producing/producers.ts'
import { type Count, perActiveSecond } from '../../../broker-core/traffic/tally.ts'
import { formatBytes, plural } from '../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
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

/** The rate per second, over the seconds in which there was any activity. */
export const roundRate = (count: Count): number => Math.round(perActiveSecond(count))

export const listProducedTopics = ({ client }: ProducerActivity, { produced }: ClientContext['activity']): string[] =>
  distinct(rowsOfClient(produced, client).map(it => it.topic))

const reconnectingSecondsMin = 7
const connectionsPerSecondMin = 5

/** Reports an application that opens a connection for nearly every record. Its short-lived producers are counted together. */
export const producerPerRecord: Check = context =>
  groupByApplication(context.activity.producers, context).flatMap(application => {
    const { activity } = context
    const connections = sumCounts(application.rows, it => it.counts.connections)
    const records = sumCounts(application.rows, it => it.counts.records)
    if (!connectsForEachRecord(connections, records)) return []
    if (isTestSuite(activity, connections) || application.clients.some(mayBeKcat)) return []
    const producerIdNote = describeProducerIdRequests(application.clients, connections)
    return applicationDraft(application, {
      id: 'producer-per-record',
      topics: distinct(application.rows.flatMap(it => listProducedTopics(it, activity))),
      sentence: `${application.name} reconnects for nearly every record.`,
      evidence: `It sent ${plural(records.total, 'record')} on ${plural(connections.total, 'connection')}.${producerIdNote}`,
      cure: 'Create one producer at startup, and use it for all records.',
      cost: { unit: 'connections/s', now: roundRate(connections), cured: 0 },
      sinceMs: connections.firstMs,
    })
  })

function connectsForEachRecord(connections: Count, records: Count): boolean {
  const keepsConnecting = connections.seconds >= reconnectingSecondsMin && perActiveSecond(connections) >= connectionsPerSecondMin
  const reusesConnections = records.total > 2 * connections.total
  return keepsConnecting && !reusesConnections
}

/** The requests that show that a client creates topics or consumes. */
const apisOfTests = ['CreateTopics', 'JoinGroup', 'ListOffsets']

/**
 * A test suite rightly creates many producers. It is recognized by also opening many connections to create topics or to consume: at least
 * half as many as it opens to produce.
 */
function isTestSuite({ clients }: ClientContext['activity'], producerConnections: Count): boolean {
  const testClients = clients.filter(it => it.apis.some(({ api }) => apisOfTests.includes(api)))
  const testConnections = sumCounts(testClients, it => it.counts.opened)
  return testConnections.total >= producerConnections.total / 2
}

/** kcat in a shell loop has to create a producer for each record. It identifies itself as librdkafka, with one of two client ids. */
const mayBeKcat = ({ clientId, software }: ObservedClient): boolean =>
  software?.name === 'librdkafka' && /^(rdkafka|kcat)$/.test(clientId)

/** Returns a further sentence if at least every second connection has requested a producer id. */
function describeProducerIdRequests(clients: readonly ObservedClient[], connections: Count): string {
  const initRequests = clients.flatMap(it => it.apis.filter(({ api }) => api === 'InitProducerId'))
  const requestCount = sumCounts(initRequests, it => it.count).total
  if (requestCount < connections.total / 2) return ''
  return ` It requested a producer id ${plural(requestCount, 'time')}, and brokers keep each id in memory, by default for a day.`
}

const uncompressedBytesPerSecondMin = 50_000
const producingSecondsMin = 3

/**
 * Reports a producer that sends much uncompressed data which would compress well. The fix is always gzip, because every library supports it
 * out of the box. Another codec could break a consumer that is not running now, and whose library is therefore unknown.
 */
export const uncompressed: Check = ({ clientOf, activity }) =>
  activity.produced.flatMap(row => {
    const { batches, bytes } = row.counts
    // The broker has compressed the start of one sampled batch, to see how much that saves.
    const trial = row.sample.gzipTrial
    const hasLowVolume = bytes.seconds < producingSecondsMin || roundRate(bytes) < uncompressedBytesPerSecondMin
    if (row.codec !== 'none' || trial === null || hasLowVolume) return []
    const compressionRatio = trial.gzipBytes / trial.bytes
    const savesLittle = compressionRatio > 0.5
    // Large batches compress better, so a sample of over four times the average batch size would promise too much.
    const isSampleUntypical = trial.bytes > (4 * bytes.total) / batches.total
    if (savesLittle || isSampleUntypical) return []
    return clientDraft([clientOf(row)], {
      id: 'uncompressed',
      // Keeps the findings about different topics of one producer apart.
      of: row.topic,
      topics: [row.topic],
      sentence: `${clientName(clientOf(row))} produces to ${row.topic} without compression.`,
      evidence: `It sends ${formatBytes(roundRate(bytes))} a second. With gzip, a sample of ${formatBytes(trial.bytes)} became ${formatPercent(1 - compressionRatio)} smaller.`,
      cure: 'Compress with gzip, which every consumer can read. It costs CPU time; lz4 and zstd cost less, but some libraries need a package for them.',
      cost: { unit: 'bytes/s', now: roundRate(bytes), cured: Math.round(roundRate(bytes) * compressionRatio) },
      sinceMs: bytes.firstMs,
      settings: settings.gzip,
    })
  })
