// Detects a consumer that commits without joining its group, as after assign(). Kafka accepts a reset while it is running, but its next
// commit erases that reset. `__consumer_offsets` also shows an idle consumer's commits, and those from before the app connected.
import { describeGroup } from '../../broker-core/client/admin/describe-group.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { partitionName, type TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { oncePer } from '../base/once.ts'
import { abortAfter } from '../base/scheduling/abort-after.ts'
import type { Effect } from '../contract/views/changes.ts'
import type { ConnectionMonitor } from '../sampling/connection-monitor.ts'
import { formatDuration } from '../shared/text/numbers.ts'
import type { CommitChunk, CommitEntry } from '../sampling/past-lag/commits/commit-log-chunk.ts'
import { readRecentChunks } from '../sampling/past-lag/commits/commit-log.ts'

/** Covers two commits of a job that takes a checkpoint every 15 minutes. */
const periodMs = 1_800_000
const bytesMax = 1_000_000
const timeoutMs = 3_000
/** A consumer counts as stopped once it has missed this many commits, and has been silent for `silenceMinMs`. */
const missedCommitsMax = 3
const silenceMinMs = 30_000
const comparedCommitsMax = 4
const ownResetsMax = 20

const advice =
  'A running consumer that uses assign(), such as a Flink job, overwrites this change with its next commit. Stop it first.'

interface OwnReset {
  readonly group: string
  /** By partition name. */
  readonly offsets: ReadonlyMap<string, number>
}

const getOwnResets = oncePer((_client: KafkaClient): OwnReset[] => [])

/** Call this before the app sets offsets, which would otherwise look like consumption. */
export function announceReset(
  { client, sampler }: ConnectionMonitor,
  group: string,
  moves: readonly (TopicPartition & { readonly to: number })[],
): void {
  sampler.group(group)?.expectReset(moves.map(it => ({ ...it, offset: it.to })))
  const resets = getOwnResets(client)
  resets.push({ group, offsets: new Map(moves.map(it => [partitionName(it.topic, it.partition), it.to])) })
  if (resets.length > ownResetsMax) resets.shift()
}

/** Warns if such a consumer seems to be committing these partitions, or if that is plausible and cannot be checked. */
export async function checkStandaloneCommits(
  monitor: ConnectionMonitor,
  group: string,
  partitions: readonly TopicPartition[],
  signal: AbortSignal,
): Promise<Effect | undefined> {
  if (partitions.length === 0) return undefined
  const { client, sampler } = monitor
  const description = await describeGroup(client, group, { signal, timeoutMs }).catch(() => undefined)
  if (description?.type === 'share' || (description?.members.length ?? 0) > 0) return undefined
  const loggedMs = await readCommitTimes(monitor, group, partitions, signal)
  const timesMs = (loggedMs ?? sampler.listed(group)?.standaloneCommitsMs ?? []).slice(-comparedCommitsMax)
  const silentMs = client.env.clock.nowMs() - (timesMs.at(-1) ?? 0)
  const intervalMs = Math.max(0, ...timesMs.map((atMs, index) => atMs - (timesMs[index - 1] ?? atMs)))
  // A single commit may be another tool's reset.
  if (timesMs.length > 1 && silentMs < Math.max(silenceMinMs, missedCommitsMax * intervalMs)) {
    const text = `A client has been committing without joining the group, most recently ${formatDuration(Math.max(1_000, silentMs))} ago. ${advice}`
    return { certainty: 'known', severity: 'warning', text }
  }
  // The first member that joins a group sets its protocol type.
  const hasHadMembers = (description?.protocolType ?? '') !== ''
  if (loggedMs !== undefined || hasHadMembers) return undefined
  return {
    certainty: 'unknown',
    text: `The group’s recent commits could not be read, so a consumer may still be running. ${advice}`,
  }
}

/** The times of other clients' commits since the last member left, oldest first. Undefined if the log does not tell. */
async function readCommitTimes(
  monitor: ConnectionMonitor,
  group: string,
  partitions: readonly TopicPartition[],
  signal: AbortSignal,
): Promise<number[] | undefined> {
  const { client } = monitor
  const { clock, timers } = client.env
  const names = new Set(partitions.map(it => partitionName(it.topic, it.partition)))
  const ownResets = getOwnResets(client).filter(it => it.group === group)
  // The range extends into the future, because the coordinator's clock may be ahead.
  const range = { fromMs: clock.nowMs() - periodMs, toMs: clock.nowMs() + periodMs }
  const request = { ...range, group, bytesMax: null, signal: abortAfter(timers, timeoutMs, signal) }
  const isTooLarge = (read: readonly CommitChunk[]) => read.reduce((sum, it) => sum + it.bytes, 0) >= bytesMax
  const chunks = await readRecentChunks(
    monitor,
    request,
    read => isTooLarge(read) || scanCommits(read, names, ownResets).isConclusive,
  ).catch(() => undefined)
  if (chunks === undefined) return undefined
  const { timesMs, isConclusive } = scanCommits(chunks, names, ownResets)
  // Redpanda stores a group in another partition than Kafka would.
  const mayBeElsewhere =
    client.cluster().clusterId?.startsWith('redpanda') === true || chunks.some(it => it.usesKafkaHash === false)
  return isConclusive || timesMs.length > 1 || !(isTooLarge(chunks) || mayBeElsewhere) ? timesMs : undefined
}

/** Follows the partition that was committed repeatedly and last, because one reset of many partitions may take several requests. */
function scanCommits(chunks: readonly CommitChunk[], names: ReadonlySet<string>, ownResets: readonly OwnReset[]) {
  const byPartition = new Map<string, CommitEntry[]>()
  let hasMemberChange = false
  for (const entry of chunks.flatMap(it => it.entries)) {
    if (entry.kind === 'hole' || entry.kind === 'marker') continue
    if (entry.kind !== 'commit') {
      hasMemberChange = true
      byPartition.clear()
    } else if (entry.offset !== 'none' && names.has(entry.key.name)) {
      const commits = byPartition.get(entry.key.name) ?? []
      commits.push(entry)
      byPartition.set(entry.key.name, commits)
    }
  }
  let timesMs: number[] = []
  for (const [name, commits] of byPartition) {
    for (const { offsets } of ownResets) {
      const index = commits.findLastIndex(it => it.offset === offsets.get(name))
      if (index >= 0) commits.splice(index, 1)
    }
    if (commits.length > 1 && (commits.at(-1)?.atMs ?? 0) > (timesMs.at(-1) ?? 0)) timesMs = commits.map(it => it.atMs)
  }
  return { timesMs, isConclusive: hasMemberChange || timesMs.length >= comparedCommitsMax }
}
