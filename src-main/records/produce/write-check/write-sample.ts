// Before a record is produced, its format is compared with a sample of the topic. This file caches that sample.
// A sample consists of *windows*: runs of consecutive records from several positions in the topic.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { oncePer } from '../../../base/once.ts'
import type { SpreadSample } from '../../../formats/decoders/topic-format/usual-format-cache.ts'
import { sampleNewestByPartition } from '../../reading/newest-records.ts'
import { readSpreadSample } from '../../reading/spread-sample.ts'

/** If its records have no schema, a topic needs at least this many before their format counts as its usual one. */
export const recordsToEstablishFormat = 3

const cachedTopicsMax = 8
const metadataTimeoutMs = 3_000
const maxAgeMs = 300_000
/**
 * A sample is provisional, and expires sooner, in two cases: the topic has so few records that the next ones may change its usual format,
 * or the sample is an old one that could not be renewed.
 */
const provisionalMaxAgeMs = 10_000

type Windows = SpreadSample['windows']

interface CachedSample {
  readonly topicId: string | undefined
  readonly windows: Windows
  /** When the sample expires. */
  readonly untilMs: number
}

/** Each client has its own cache. Both maps are keyed by topic, and `pending` lets concurrent callers share one read. */
const getCache = oncePer((_client: KafkaClient) => ({
  samples: new Map<string, CachedSample>(),
  pending: new Map<string, Promise<Windows>>(),
}))

/**
 * Returns a topic's sample. The first one is read with `client`, and the promise rejects if that fails. An expired one is renewed with
 * `backgroundClient`, whose downloads may be limited. If the renewal fails, the expired sample stays in use.
 */
export function readWriteSample(client: KafkaClient, topic: string, backgroundClient = client): Promise<Windows> {
  const { pending } = getCache(client)
  const reading = pending.get(topic) ?? readThroughCache(client, topic, backgroundClient).finally(() => pending.delete(topic))
  pending.set(topic, reading)
  return reading
}

async function readThroughCache(client: KafkaClient, topic: string, backgroundClient: KafkaClient): Promise<Windows> {
  const { samples } = getCache(client)
  const { clock } = client.env
  const cachedSample = await findCachedSample(client, topic)
  if (cachedSample !== undefined && clock.monotonicMs() < cachedSample.untilMs) return cachedSample.windows
  const { windows, isProvisional } =
    cachedSample === undefined
      ? await readSpreadSample(client, topic)
      : await readSpreadSample(backgroundClient, topic).catch(() => ({ windows: cachedSample.windows, isProvisional: true }))
  const untilMs = clock.monotonicMs() + (isProvisional ? provisionalMaxAgeMs : maxAgeMs)
  // The next record may decide the format of an almost empty topic, so its sample is not cached.
  const isAlmostEmpty = isProvisional && windows.flat().length < recordsToEstablishFormat
  if (isAlmostEmpty) samples.delete(topic)
  else {
    const topicId = client.cluster().topics.get(topic)?.topicId
    setNewest(samples, topic, { topicId, windows, untilMs }, cachedTopicsMax)
  }
  return windows
}

/** Returns the cached sample, even an expired one, unless fresh metadata shows that the topic has been recreated. */
async function findCachedSample(client: KafkaClient, topic: string): Promise<CachedSample | undefined> {
  const cachedSample = getCache(client).samples.get(topic)
  if (cachedSample === undefined) return undefined
  const { topics } = await client.refresh([topic], { timeoutMs: metadataTimeoutMs })
  return topics.get(topic)?.topicId === cachedSample.topicId ? cachedSample : undefined
}

const newestRecordsMax = 50_000
const newestTimeoutMs = 60_000
const extendedSamples = new WeakMap<Windows, Windows>()

/** With several partitioners, only a key's own records show where it belongs, so a small sample would move most existing keys. */
export async function addNewestRecords(
  sample: Windows,
  { client, topic }: { client: KafkaClient; topic: string },
): Promise<Windows> {
  const cached = extendedSamples.get(sample)
  if (cached !== undefined) return cached
  const signal = AbortSignal.timeout(newestTimeoutMs)
  const { taken } = await sampleNewestByPartition(client, topic, { count: newestRecordsMax, signal })
  const extended = [...sample, taken.map(({ record, partition }) => ({ ...record, partition }))]
  extendedSamples.set(sample, extended)
  return extended
}
