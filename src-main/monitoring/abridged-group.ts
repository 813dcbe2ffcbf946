// Reduces the views of a group with thousands of partitions to those with the highest lag, so that its page stays fast.
import { partitionName, type TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { takeHighest } from '../base/take-highest.ts'
import { knownRecords, type Lag, toPartitionLag, toTotalLag } from '../contract/lag.ts'
import { abridgedPartitionsMax, wholePartitionsMax } from '../contract/limits.ts'
import type { GroupDiagnosis } from '../contract/views/findings.ts'
import type { GroupDetail, GroupMember, GroupPartition, LagHistory, LagItem, LagSample } from '../contract/views/groups.ts'

/** The minimum time between two selections of partitions, because each selection sends their whole history. */
const reselectAfterMs = 60_000

/** Returns the indexes of the highest lags, in ascending order. */
function selectHighest(lags: readonly (number | null)[]): number[] {
  // A negative lag is an offset past the end. An unknown lag ranks just above 0, and `takeHighest` needs a positive rank.
  const rank = (index: number) => 1 + Math.abs(lags[index] ?? 0.5)
  return takeHighest(lags.keys(), abridgedPartitionsMax, rank).sort((a, b) => a - b)
}

/** Keeps the partitions with the highest lag, and the one with the oldest record. The totals still cover all partitions. */
export function abridgeDetail(detail: GroupDetail): GroupDetail {
  const { summary, partitions } = detail
  const [oldest] = takeHighest(partitions, 1, it => it.lagMs ?? 0)
  const lags = partitions.map(it => (it === oldest ? Number.POSITIVE_INFINITY : it.lag))
  const listed = selectHighest(lags).map(at => partitions[at] as GroupPartition)
  const numbersByTopic = new Map<string, Set<number>>()
  for (const { topic, partition } of listed) {
    const numbers = numbersByTopic.get(topic) ?? new Set<number>()
    numbers.add(partition)
    numbersByTopic.set(topic, numbers)
  }
  const committed = partitions.filter(it => it.committed !== null)
  const findMemberLag = sumLagsByMember(partitions)
  return {
    ...detail,
    summary: { ...summary, topics: [...numbersByTopic.keys()] },
    members: detail.members.map(member => abridgeMember(member, numbersByTopic, findMemberLag(member.memberId))),
    partitions: listed,
    abridged: {
      partitions: partitions.length,
      committedPartitions: committed.length,
      committedTopics: new Set(committed.map(it => it.topic)).size,
    },
  }
}

function sumLagsByMember(partitions: readonly GroupPartition[]): (memberId: string) => Lag {
  const sums = new Map<string | null, { records: number; isExact: boolean }>()
  for (const partition of partitions) {
    const sum = sums.get(partition.memberId) ?? { records: 0, isExact: true }
    const records = knownRecords(toPartitionLag(partition))
    sum.records += records ?? 0
    sum.isExact &&= records !== null
    sums.set(partition.memberId, sum)
  }
  return memberId => toTotalLag(sums.get(memberId)?.records ?? 0, sums.get(memberId)?.isExact ?? true)
}

function abridgeMember(member: GroupMember, listed: ReadonlyMap<string, ReadonlySet<number>>, lag: Lag): GroupMember {
  const assigned = member.assigned
    .map(({ topic, partitions }) => ({ topic, partitions: partitions.filter(it => listed.get(topic)?.has(it)) }))
    .filter(it => it.partitions.length > 0)
  const partitions = member.assigned.reduce((sum, it) => sum + it.partitions.length, 0)
  return { ...member, assigned, totals: { partitions, lag } }
}

/** Keeps what the diagnosis says about the listed partitions. */
export function abridgeDiagnosis(diagnosis: GroupDiagnosis, listed: readonly TopicPartition[]): GroupDiagnosis {
  const { topicLags: _topicLags, keepingUp, held, standing, members, ...rest } = diagnosis
  const names = new Set(listed.map(it => partitionName(it.topic, it.partition)))
  const topics = new Set(listed.map(it => it.topic))
  const isListed = ({ topic, partition }: TopicPartition) => topics.has(topic) && names.has(partitionName(topic, partition))
  return {
    ...rest,
    keepingUp: keepingUp.filter(name => names.has(name)),
    held: held.filter(isListed),
    standing: standing.filter(isListed),
    members: members.map(member => ({
      ...member,
      standing: takeHighest(member.standing, 1, it => it.sinceMs),
      stalledPartitions: member.standing.length,
    })),
  }
}

/** Reduces the items of `groups.lag` for a large group to the partitions with the highest lag. */
export async function* abridgeLagItems(
  items: AsyncIterable<LagItem>,
  readHistory: () => LagHistory | undefined,
): AsyncGenerator<LagItem, void> {
  let selection: Selection | undefined
  for await (const item of items) {
    const isOutdated = item.kind === 'sample' && selection !== undefined && omitsHighestLag(selection, item.sample)
    const reloaded = isOutdated ? readHistory() : undefined
    const history = item.kind === 'history' ? item.history : reloaded
    if (history !== undefined) {
      selection = selectForHistory(history)
      yield { kind: 'history', history: selection === undefined ? history : abridgeHistory(history, selection) }
    } else if (item.kind === 'sample' && selection !== undefined) {
      yield { kind: 'sample', sample: abridgeSample(item.sample, selection) }
    } else {
      yield item
    }
  }
}

interface Selection {
  readonly indexes: readonly number[]
  readonly atMs: number
}

function selectForHistory({ partitions, samples }: LagHistory): Selection | undefined {
  if (partitions.length <= wholePartitionsMax) return undefined
  const latest = samples.at(-1)
  return { indexes: selectHighest(latest?.lags ?? []), atMs: latest?.atMs ?? 0 }
}

function omitsHighestLag({ indexes, atMs }: Selection, sample: LagSample): boolean {
  if (Math.abs(sample.atMs - atMs) < reselectAfterMs) return false
  const [worst] = takeHighest(sample.lags.keys(), 1, at => sample.lags[at] ?? 0)
  return worst !== undefined && !indexes.some(at => sample.lags[at] === sample.lags[worst])
}

const abridgeSample = (sample: LagSample, { indexes }: Selection): LagSample => ({
  ...sample,
  lags: indexes.map(at => sample.lags[at] ?? null),
})

const abridgeHistory = (history: LagHistory, selection: Selection): LagHistory => ({
  ...history,
  partitions: selection.indexes.flatMap(at => history.partitions[at] ?? []),
  samples: history.samples.map(sample => abridgeSample(sample, selection)),
  omittedPartitions: history.partitions.length - selection.indexes.length,
})
