import { describeFeatures, type BrokerFeatures } from '../../../broker-core/client/admin/cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { metadataFeature } from '../../../broker-core/broker/controller/feature-levels.ts'
import { metadataVersions } from '../../../broker-core/broker/controller/metadata-version.ts'
import type { ClusterFeatures, FeatureLevel, FeatureView } from '../../contract/views/cluster.ts'
import { reasonOf } from '../../base/failures.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'

const brokersAtOnce = 16

export interface FeatureSources {
  readonly client: KafkaClient
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** Fetches the feature levels (KIP-584) from every broker, because they may differ during an upgrade. Throws if none responds. */
export async function fetchClusterFeatures({ client, nowMs, signal }: FeatureSources): Promise<ClusterFeatures> {
  // With an empty list of topics, the metadata has only the brokers.
  const { brokers } = await client.refresh([], { signal, timeoutMs: 10_000 })
  const missing: string[] = []
  let failure: unknown
  const responses = await mapConcurrently([...brokers.keys()], brokersAtOnce, async nodeId => {
    try {
      return await describeFeatures(client, { to: 'broker', nodeId }, { signal, timeoutMs: 3_000 })
    } catch (error) {
      signal.throwIfAborted()
      failure = error
      missing.push(`broker ${nodeId} (${reasonOf(error)})`)
      return undefined
    }
  })
  const received = responses.filter(response => response !== undefined)
  if (received.length === 0 && failure !== undefined) throw failure
  return { asOfMs: nowMs(), features: featureViews(received), missing: missing.sort() }
}

type FeatureResponse = Pick<BrokerFeatures, 'finalized' | 'finalizedEpoch' | 'supported'>

/** Merges the brokers' responses. metadata.version and kraft.version come first, and then the other features by name. */
export function featureViews(received: readonly FeatureResponse[]): FeatureView[] {
  const latest = received.reduce<FeatureResponse | undefined>(
    (newest, it) => (newest === undefined || it.finalizedEpoch > newest.finalizedEpoch ? it : newest),
    undefined,
  )
  const names = new Set(received.flatMap(it => [...it.finalized.keys(), ...it.supported.keys()]))
  return [...names].sort(byRank).map(name => {
    const ranges = received.map(it => it.supported.get(name))
    return {
      name,
      finalized: toNamedLevel(name, latest?.finalized.get(name) ?? 0),
      supported: findCommonRange(name, ranges),
      // True if the brokers support different ranges.
      isMixed: new Set(ranges.map(range => `${range?.min} ${range?.max}`)).size > 1,
    }
  })
}

const featuresListedFirst = [metadataFeature, 'kraft.version']
const rank = (name: string) =>
  featuresListedFirst.includes(name) ? featuresListedFirst.indexOf(name) : featuresListedFirst.length
const byRank = (a: string, b: string): number => rank(a) - rank(b) || (a < b ? -1 : 1)

type Range = { readonly min: number; readonly max: number } | undefined

/** Returns the levels that all brokers support, or null if there are none. A broker that does not know a feature supports only level 0. */
function findCommonRange(name: string, ranges: readonly Range[]): FeatureView['supported'] {
  const known = ranges.filter(range => range !== undefined)
  if (known.length === 0) return null
  const all = known.length < ranges.length ? [...known, { min: 0, max: 0 }] : known
  const min = Math.max(...all.map(range => range.min))
  const max = Math.min(...all.map(range => range.max))
  return min > max ? null : { min: toNamedLevel(name, min), max: toNamedLevel(name, max) }
}

/**
 * The names of the metadata.version levels that are too old for our own brokers, and so are missing from `metadataVersions`. They start
 * at level 7, the oldest that Kafka 4 can be upgraded from.
 */
const olderNames = [
  '3.3-IV3',
  '3.4-IV0',
  '3.5-IV0',
  '3.5-IV1',
  '3.5-IV2',
  '3.6-IV0',
  '3.6-IV1',
  '3.6-IV2',
  '3.7-IV0',
  '3.7-IV1',
].map((name, index) => ({ level: index + 7, name }))
const namesByLevel = new Map([...olderNames, ...metadataVersions].map(({ level, name }) => [level, name]))

const toNamedLevel = (feature: string, level: number): FeatureLevel => ({
  level,
  name: feature === metadataFeature ? (namesByLevel.get(level) ?? null) : null,
})
