// Works out what pending changes to a topic's config would do to its records, such as how many a shorter retention would delete.
// If all of the topic's log files are on this machine, the deletions come from a *forecast* that reads those files. Otherwise they are
// estimated from the offsets, timestamps and sizes that the brokers report.
import { useEffect, useState } from 'react'
import { bridge } from '../../../bridge/bridge.ts'
import type { ConfigEntryView } from '../../../../src-main/contract/views/topics.ts'
import { buildAlterInput, type ChangeLine } from './config-changes.ts'
import {
  type Effect,
  describeAgeEffect,
  countingPlaceholder,
  findDeletionChange,
  describeDeletionEffect,
  estimateEffect,
  findRetentionChange,
} from './config-effects.ts'
import { useCall } from '../../../bridge/use-call.ts'

interface ConfigReview {
  readonly connection: string
  readonly topic: string
  /** The topic's current configs. */
  readonly entries: readonly ConfigEntryView[]
  /** The pending changes, one per property, with the values before and after. */
  readonly lines: readonly ChangeLine[]
}

/** Returns the effects to show next to each changed property, by its name. */
export function useConfigEffects({ connection, topic, entries, lines }: ConfigReview): ReadonlyMap<string, readonly Effect[]> {
  const partitions = useCall('topics.detail', { connection, topic }).data?.partitions
  const forecastEffect = useForecastEffect(connection, topic, lines)
  const usesForecast = forecastEffect !== undefined
  // Without a forecast, the effect of a shorter retention time is estimated by counting the records that are older than it.
  const shorterRetention = usesForecast ? undefined : findRetentionChange(lines, entries)
  const expiredCount = useOlderRecordCount(connection, topic, shorterRetention?.retentionMs)

  const effects = new Map<string, Effect[]>()
  const add = (name: string, effect: Effect | undefined) => {
    if (effect !== undefined) effects.set(name, [...(effects.get(name) ?? []), effect])
  }
  if (shorterRetention !== undefined) add(shorterRetention.name, describeAgeEffect(shorterRetention, expiredCount))
  if (usesForecast) add(forecastEffect.name, forecastEffect.effect)
  // The remaining effects follow from the partitions' sizes and replicas.
  for (const line of lines) {
    const isCoveredByForecast = usesForecast && line.name === 'retention.bytes'
    if (partitions !== undefined && !isCoveredByForecast) add(line.name, estimateEffect(line, entries, partitions))
  }
  return effects
}

interface ForecastEffect {
  /** The forecast covers all changes to retention and cleanup together. It is shown next to just this one of the changed properties. */
  readonly name: string
  /** What would be deleted, or a placeholder while the forecast is loading. */
  readonly effect: Effect
}

/** Returns undefined if there is no forecast: no retention property has changed, the call has failed, or some files are out of reach. */
function useForecastEffect(connection: string, topic: string, lines: readonly ChangeLine[]): ForecastEffect | undefined {
  const name = findDeletionChange(lines)
  const input = name === undefined ? null : { connection, topic, ...buildAlterInput(lines) }
  const { data: forecast, failure } = useCall('storage.topicForecast', input)
  if (name === undefined || failure !== undefined) return undefined
  if (forecast === undefined) return { name, effect: countingPlaceholder }
  const lacksFiles = forecast.basis === 'offsets'
  return lacksFiles ? undefined : { name, effect: describeDeletionEffect(forecast) }
}

/** Counts the records that are older than `ageMs`. The result is undefined until there is a count, and null if counting failed. */
function useOlderRecordCount(connection: string, topic: string, ageMs: number | undefined): number | null | undefined {
  const [found, setFound] = useState<{ readonly key: string; readonly count: number | null } | undefined>()
  // The result is stored with the `key` of its request, so that a count for an earlier `ageMs` is ignored.
  const key = `${connection} ${topic} ${ageMs}`
  useEffect(() => {
    if (ageMs === undefined) return undefined
    const abort = new AbortController()
    const store = (count: number | null) => {
      if (!abort.signal.aborted) setFound({ key, count })
    }
    void countOlder({ connection, topic, atMs: Date.now() - ageMs }, abort.signal).then(store, () => store(null))
    return () => abort.abort()
  }, [key, connection, topic, ageMs])
  return found?.key === key ? found.count : undefined
}

interface OlderThan {
  readonly connection: string
  readonly topic: string
  readonly atMs: number
}

/** Counts the offsets before `atMs`. Opening a read session for that range returns their number, so no record has to be fetched. */
async function countOlder({ connection, topic, atMs }: OlderThan, signal: AbortSignal): Promise<number> {
  const start = { kind: 'oldest' } as const
  const input = { connection, topic, partitions: null, isolation: 'read-uncommitted', start, untilMs: Math.max(1, atMs) } as const
  const { session, recordsAtMost } = await bridge.call('records.open', input, signal)
  await bridge.call('records.close', { session })
  return recordsAtMost
}
