// Finds the groups whose applications were producing to a topic until it fell silent. Only facts count, never timing.
import { describeProducers } from '../../../broker-core/client/admin/transactions.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { oncePer } from '../../base/once.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { modelApplications } from '../application-model.ts'
import { readRecentChunks } from '../../sampling/past-lag/commits/commit-log.ts'
import type { Silence } from './topic-silences.ts'

/** A producer that was last active this long before the silence has not caused it. */
const activeWithinMs = 60_000
/** A topic's producers usually write to all its partitions. */
const describedPartitionsMax = 8
const concurrency = 4

/** From the requests that the local brokers have seen. */
export function listObservedProducers(activity: ClientActivity, { topic, sinceMs }: Silence): string[] {
  const model = modelApplications(activity)
  const produced = activity.produced.filter(it => it.topic === topic && it.lastMs >= sinceMs - activeWithinMs)
  return [...new Set(produced.flatMap(it => model.findGroupOfProducer(it.client) ?? []))]
}

interface KnownTransactions {
  producerIds?: Promise<ReadonlySet<number>>
  readonly byGroup: Map<string, Promise<boolean>>
}

const getKnown = oncePer((_silence: Silence): KnownTransactions => ({ byGroup: new Map() }))

/** Selects the groups whose offsets were committed by a transactional producer of the topic. What cannot be read links nothing. */
export async function selectTransactionalProducers(
  monitor: ConnectionMonitor,
  silence: Silence,
  listCandidates: () => Promise<readonly string[]>,
): Promise<string[]> {
  const known = getKnown(silence)
  known.producerIds ??= listProducerIds(monitor, silence).catch(() => new Set())
  const producerIds = await known.producerIds
  if (producerIds.size === 0) return []
  const isLinked = async (group: string) => {
    const range = { fromMs: Math.max(0, silence.sinceMs - activeWithinMs), toMs: silence.sinceMs + activeWithinMs / 4 }
    const hasProducer = (chunks: Awaited<ReturnType<typeof readRecentChunks>>) =>
      chunks.some(chunk => [...chunk.ownProducerIds].some(it => producerIds.has(it)))
    const request = { ...range, group, bytesMax: null, signal: monitor.sampler.stopped }
    return hasProducer(await readRecentChunks(monitor, request, hasProducer).catch(() => []))
  }
  const groups = await listCandidates()
  const results = await mapConcurrently(groups, concurrency, group => {
    if (!known.byGroup.has(group)) known.byGroup.set(group, isLinked(group))
    return known.byGroup.get(group) as Promise<boolean>
  })
  return groups.filter((_, index) => results[index])
}

async function listProducerIds(
  { polling, sampler, denials }: ConnectionMonitor,
  { topic, sinceMs }: Silence,
): Promise<Set<number>> {
  const partitionCount = sampler.topic(topic)?.history.describeLastEnds()?.partitionCount ?? 0
  const partitions = Array.from({ length: Math.min(partitionCount, describedPartitionsMax) }, (_, index) => index)
  const producers = await denials.guard(`DescribeProducers ${topic}`, () =>
    mapConcurrently(partitions, concurrency, partition =>
      describeProducers(polling, { topic, partition }, { signal: sampler.stopped, timeoutMs: 3_000 }),
    ),
  )
  // Only a transaction marker sets the coordinator's epoch.
  const transactional = producers.flat().filter(it => it.coordinatorEpoch >= 0 && it.lastTimestampMs >= sinceMs - activeWithinMs)
  return new Set(transactional.map(it => it.producerId))
}
