// Before a record is produced, its format is compared with a sample of the topic. This file caches that sample. It consists of "windows":
// runs of consecutive records from several positions in the topic. It is "provisional", and expires sooner, if the topic has so few
// records that the next ones may change its usual format, or if it could not be renewed.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { oncePer } from '../../../base/once.ts'
import type { SpreadSample } from '../../../formats/decoders/topic-format/usual-format-cache.ts'
import { readSpreadSample } from '../../reading/spread-sample.ts'

/** Fewer records without a schema do not establish a format. */
export const recordsToEstablishFormat = 3

const cachedTopicsMax = 8
const metadataTimeoutMs = 3_000
const maxAgeMs = 300_000
const provisionalMaxAgeMs = 10_000

type Windows = SpreadSample['windows']

interface CachedSample {
  readonly topicId: string | undefined
  readonly windows: Windows
  /** When the sample expires. */
  readonly untilMs: number
}

const getCache = oncePer((_client: KafkaClient) => ({
  samples: new Map<string, CachedSample>(),
  pending: new Map<string, Promise<Windows>>(),
}))

/**
 * Returns a topic's sample, which is taken in the same way as the one from which the message list detects the topic's format. It is cached
 * per client. An expired sample is renewed through `backgroundClient`, whose downloads may be limited, and stays in use if that fails.
 * Rejects if there is no cached sample and the topic cannot be read.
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
  const cachedSample = await findValidSample(client, topic)
  if (cachedSample !== undefined && clock.monotonicMs() < cachedSample.untilMs) return cachedSample.windows
  const { windows, isProvisional } =
    cachedSample === undefined
      ? await readSpreadSample(client, topic)
      : await readSpreadSample(backgroundClient, topic).catch(() => ({ windows: cachedSample.windows, isProvisional: true }))
  const untilMs = clock.monotonicMs() + (isProvisional ? provisionalMaxAgeMs : maxAgeMs)
  // The next record may decide the format of an almost empty topic, so its sample is not cached.
  const isAlmostEmpty = isProvisional && windows.flat().length < recordsToEstablishFormat
  if (isAlmostEmpty) samples.delete(topic)
  else setNewest(samples, topic, { topicId: client.cluster().topics.get(topic)?.topicId, windows, untilMs }, cachedTopicsMax)
  return windows
}

/** Returns the cached sample, even an expired one, unless fresh metadata shows that the topic has been recreated. */
async function findValidSample(client: KafkaClient, topic: string): Promise<CachedSample | undefined> {
  const cachedSample = getCache(client).samples.get(topic)
  if (cachedSample === undefined) return undefined
  const { topics } = await client.refresh([topic], { timeoutMs: metadataTimeoutMs })
  return topics.get(topic)?.topicId === cachedSample.topicId ? cachedSample : undefined
}
