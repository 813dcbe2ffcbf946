// A *witness* is another group that consumes a stalled partition. Its commits have the coordinator's time, so they prove when records existed.
import { listGroups } from '../../../../broker-core/client/admin/groups.ts'
import { readOffsetsOfGroups } from '../../../../broker-core/client/admin/offsets-of-groups.ts'
import { throwIfCancelled } from '../../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { oncePer } from '../../../base/once.ts'
import { withConnection } from '../../../base/with-send.ts'
import type { TimeRange } from '../../../contract/views/past-lag.ts'
import type { PastLog } from '../end-offsets/past-log.ts'
import { markSkips } from '../past-skips.ts'
import { loadGroupPast } from './commit-log.ts'
import { type CommitLogSource, commitLogTimeoutMs } from './commit-log-window.ts'
import type { CommitStep, GroupPast } from './group-past.ts'
import { resetsInARowMax } from './past-resets.ts'

export interface Witness {
  readonly group: string
  readonly past: GroupPast
}

/** Failures are results. Only a cancellation throws. */
export interface WitnessSource {
  /** Returns the groups with offsets in these partitions, those that have come furthest first. */
  list(partitions: readonly TopicPartition[]): Promise<readonly string[]>
  read(group: string, range: TimeRange): Promise<Witness>
}

/** Together, these keep the OffsetFetch responses below 1 MB. */
const groupsMax = 2_500
const partitionsMax = 20
const listMaxAgeMs = 60_000

/** Consecutive periods of one stall need the same list. */
const getLastList = oncePer((_client: KafkaClient) => ({ key: '', atMs: 0, groups: [] as readonly string[] }))

export function createWitnessSource(source: CommitLogSource, signal: AbortSignal): WitnessSource {
  return {
    async list(stalled) {
      const partitions = stalled.slice(0, partitionsMax).map(({ topic, partition }) => ({ topic, partition }))
      const key = partitions.map(it => partitionName(it.topic, it.partition)).join(' ')
      const atMs = source.client.env.clock.monotonicMs()
      const last = getLastList(source.client)
      if (last.key === key && atMs - last.atMs < listMaxAgeMs) return last.groups
      const groups = await listConsumers(source.polling, partitions, signal).catch(() => undefined)
      throwIfCancelled(signal)
      if (groups !== undefined) Object.assign(last, { key, atMs, groups })
      return groups ?? []
    },
    read: async (group, range) => ({
      group,
      past: await loadGroupPast(source, { ...range, group, isPeriodOnly: true, bytesMax: null, signal }),
    }),
  }
}

async function listConsumers(
  polling: KafkaClient,
  partitions: readonly TopicPartition[],
  signal: AbortSignal,
): Promise<string[]> {
  const client = withConnection(polling, 'past commit offsets')
  const options = { signal, timeoutMs: commitLogTimeoutMs }
  const groups = (await listGroups(client, options)).groups
    .filter(it => it.type !== 'share')
    .sort((a, b) => Number(a.state === 'Empty') - Number(b.state === 'Empty'))
    .slice(0, groupsMax)
  const offsetsByGroup = await readOffsetsOfGroups(client, groups, { ...options, partitions })
  return groups
    .map(({ groupId }) => {
      const offsets = offsetsByGroup.get(groupId) ?? []
      return {
        groupId,
        sum: offsets instanceof KafkaClientError ? 0 : offsets.reduce((sum, it) => sum + Math.max(0, it.offset), 0),
      }
    })
    .filter(it => it.sum > 0)
    .sort((a, b) => b.sum - a.sum)
    .map(it => it.groupId)
}

/** Returns when the witness first showed that it had consumed the record at `offset`, or Infinity. */
export function findWitnessedMs({ group, past }: Witness, log: PastLog, offset: number): number {
  const commits = past.partitions.find(it => it.topic === log.topic && it.partition === log.partition)
  if (commits === undefined) return Infinity
  const { steps } = markSkips(group, { log, commits }).commits
  if (steps.some(it => it.isReset ?? it.isSkip)) return Infinity
  // A short read may not show that the group was empty, so only regular commits tell consumption from resets.
  const commitSeconds = new Set(past.partitions.flatMap(it => listAdvances(it.steps)).map(it => Math.floor(it.atMs / 1_000)))
  if (commitSeconds.size < resetsInARowMax) return Infinity
  return listAdvances(steps).find(it => Number(it.offset) > offset && Number(it.offset) <= log.endOffset)?.atMs ?? Infinity
}

const listAdvances = (steps: readonly CommitStep[]): CommitStep[] =>
  steps.filter((it, index) => typeof it.offset === 'number' && typeof steps[index - 1]?.offset === 'number' && !it.isReset)
