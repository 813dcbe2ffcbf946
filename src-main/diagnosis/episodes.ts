// A group's trouble is one *episode*, from when it stops keeping up until it has caught up or is gone. Its causes stay open that long.
import { partitionName } from '../../broker-core/kafka/model/ids.ts'
import type { ClientActivity } from '../../broker-core/traffic/client-activity.ts'
import type { OffsetActivity } from '../../broker-core/traffic/groups/offsets.ts'
import { recentMs } from '../../broker-core/traffic/tally.ts'
import { findingCatalogue } from '../contract/finding-catalogue.ts'
import type { LagSample } from '../contract/views/groups.ts'
import type { PartitionLag } from '../sampling/groups/partition-lag.ts'
import { getRole } from './causes-and-effects.ts'
import { rowsOfClient, rowsOfGroup, rowsOfTopic } from './clients/client-context.ts'
import { findLatest } from './clients/recovery.ts'
import { type Draft, isAlarm, type Sighting, toFinding } from './finding.ts'
import { defaultMaxPollIntervalMs } from './groups/poll-loop.ts'
import { commitJitterFactor } from './groups/trend/keeping-up.ts'
import { isAwaitingCommit } from './groups/trend/lag-trend.ts'
import { isOpen, loopIntervalMaxMs, restartWithinMs } from './lifetime.ts'
import { formatSeconds, nameOrCount } from './wording.ts'

export interface GroupSample {
  readonly asOfMs: number
  readonly partitions: readonly Pick<PartitionLag, 'topic' | 'partition' | 'recordsPastEnd' | 'lagMs' | 'isBehind'>[]
  /** The recent time lags of the whole group, oldest first. They are sampled even while no diagnosis is running. */
  readonly history: readonly Pick<LagSample, 'atMs' | 'lagMs'>[]
  /** When its offsets were last reset; 0 if that was not seen. */
  readonly resetMs: number
  readonly isEmpty: boolean
  /** Its lag is normal for its traffic and commit interval. */
  readonly isKeepingUp: boolean
}

interface Evidence {
  readonly nowMs: number
  readonly activity: ClientActivity | undefined
  readonly findSample?: (group: string) => GroupSample | undefined
}

interface Episode {
  /** The group has caught up with everything that happened before this time. */
  readonly sinceMs: number
  /** The start that its lag shows. Undefined until the age of its waiting records is known. */
  readonly lagSinceMs: number | undefined
  /** Until then, `sinceMs` goes by the group's last commits. */
  readonly isEstimate: boolean
  readonly isBehind: boolean
  readonly isGone: boolean
}

type EpisodeLag = Omit<Episode, 'isGone'>
const noLag: EpisodeLag = { sinceMs: Infinity, lagSinceMs: undefined, isEstimate: false, isBehind: false }

/** The episodes at one evaluation. Only the groups that have a cause are examined. */
export class Episodes {
  readonly #evidence: Evidence
  readonly #previous: ReadonlyMap<string, Episode>
  readonly #current = new Map<string, Episode>()

  constructor(evidence: Evidence, previous?: Episodes) {
    this.#evidence = evidence
    // A group may have caught up and fallen behind again while nobody was watching.
    const isContinuous = previous !== undefined && Math.abs(evidence.nowMs - previous.#evidence.nowMs) < recentMs
    this.#previous = isContinuous ? previous.#current : new Map()
  }

  /** Closes the events after which their group has caught up, and those that `listPastCauses` takes over. */
  close(drafts: readonly Draft[]): Draft[] {
    return drafts.map(draft => {
      const { id, lastMs, endedMs, recovery, groups: [group] = [] } = draft
      if (findingCatalogue[id].ends !== 'episode' || lastMs === undefined || group === undefined) return draft
      if (!isOpen(draft)) return draft
      if (endedMs !== undefined && this.#isBehindSince(group, lastMs))
        return { ...draft, closed: { atMs: endedMs, by: 'recovery' } }
      const { sinceMs, isEstimate } = this.#find(group)
      if (recovery !== undefined || sinceMs <= lastMs) return draft
      // The time of a recovery that nobody has watched is unknown.
      const wasOpen = (this.#previous.get(group)?.sinceMs ?? Infinity) <= lastMs
      return { ...draft, mayReopen: isEstimate, closed: { atMs: wasOpen ? sinceMs : lastMs, by: 'recovery' } }
    })
  }

  /** Returns an open draft for each cause that has ended in an episode that has not. `lastOpen` is from the previous evaluation. */
  listPastCauses(drafts: readonly Draft[], lastOpen: readonly Sighting[]): Draft[] {
    const causes = drafts.filter(isCause)
    const closed = causes.flatMap(draft => (isOpen(draft) || draft.lastMs === undefined ? [] : { draft, seenMs: draft.lastMs }))
    const watched = lastOpen.map(it => it.draft.pastCause ?? it).filter(it => isCause(it.draft))
    const sightings = new Map([...closed, ...watched].map(it => [toFinding(it.draft).key, it]))
    const currentCauses = causes.filter(isOpen)
    for (const draft of currentCauses) sightings.delete(toFinding(draft).key)
    // The next evaluation needs the start of these episodes, in case their causes end meanwhile.
    for (const group of currentCauses.flatMap(it => it.groups ?? [])) this.#find(group)
    // A group keeps one cause. A symptom, such as a missing member, counts only if nothing else is wrong with the group or the cluster.
    const explainedGroups = listGroups(currentCauses.filter(it => !isSymptom(it)))
    const troubledGroups = listGroups(drafts.filter(it => isOpen(it) && isAlarm(it)))
    const isAfterOutage = lastOpen.some(it => it.draft.id === 'broker-down' || it.draft.id === 'no-leader')
    const bestFirst = [...sightings.values()].sort(
      (one, other) => Number(isSymptom(one.draft)) - Number(isSymptom(other.draft)) || other.seenMs - one.seenMs,
    )
    return bestFirst.flatMap(sighting => {
      const isExplained = (group: string) =>
        explainedGroups.has(group) || (isSymptom(sighting.draft) && (isAfterOutage || troubledGroups.has(group)))
      const groups = sighting.draft.groups?.filter(it => !isExplained(it) && this.#isBehindSince(it, sighting.seenMs)) ?? []
      for (const group of groups) explainedGroups.add(group)
      return groups.length === 0 ? [] : describePastCause(sighting, groups, this.#evidence.nowMs)
    })
  }

  #isBehindSince(group: string, seenMs: number): boolean {
    const { sinceMs, isBehind, isGone } = this.#find(group)
    return isBehind && !isGone && sinceMs <= seenMs
  }

  #find(group: string): Episode {
    const episode = this.#current.get(group) ?? examineEpisode(group, this.#evidence, this.#previous.get(group))
    this.#current.set(group, episode)
    return episode
  }
}

const isCause = (draft: Draft): boolean => findingCatalogue[draft.id].pastTense !== undefined && isAlarm(draft)
const isSymptom = (draft: Draft): boolean => getRole(draft) === 'symptom'
const listGroups = (drafts: readonly Draft[]): Set<string> => new Set(drafts.flatMap(it => it.groups ?? []))

/** The harm is over, so this is only a risk. It points to no record, which the UI would offer to skip. */
function describePastCause(pastCause: Sighting, groups: readonly string[], nowMs: number): Draft {
  const { closed: _closed, ...draft } = pastCause.draft
  const { id, about, sentence, lastMs = pastCause.seenMs } = draft
  return {
    ...draft,
    pastCause,
    groups,
    about: 'records' in about ? { ...about, records: [] } : about,
    sentence: `${nameOrCount(groups, 'group')} ${groups.length === 1 ? 'has' : 'have'} not caught up since ${findingCatalogue[id].pastTense}.`,
    evidence: `Last seen ${formatSeconds(nowMs - lastMs)} ago: “${sentence}”`,
    cure: `If that has been fixed, wait for the group to catch up. Otherwise: ${draft.cure}`,
  }
}

function examineEpisode(group: string, { nowMs, activity, findSample }: Evidence, previous: Episode | undefined): Episode {
  const sample = findSample?.(group)
  const rows = activity ? listCurrentOffsets(activity, group) : []
  const topics = new Set(rows.map(it => it.topic))
  const partitions = sample?.partitions.filter(it => topics.size === 0 || topics.has(it.topic)) ?? []
  // The group's total would include the topics that it no longer consumes.
  const history = partitions.length === sample?.partitions.length ? sample.history : []
  const lag =
    sample && partitions.length > 0
      ? followLag(
          { ...sample, partitions, history },
          findBatchMs(activity, group),
          findLatest(rows.map(it => it.counts.steps.lastMs)),
          previous,
        )
      : noLag
  if (activity === undefined) return { ...lag, isGone: sample?.isEmpty !== false }

  const members = rowsOfGroup(activity.members, group)
  // A group without lag has not recovered while its consumer is away.
  const lastActiveMs = findLatest([...members, ...rows].map(it => it.lastMs))
  const sampledNames = new Set(partitions.map(it => partitionName(it.topic, it.partition)))
  const sinceMs = [...mapProcessedUntilMs(activity, group, rows)]
    .filter(([name]) => !sampledNames.has(name))
    .reduce((earliest, [, untilMs]) => Math.min(earliest, untilMs), Math.min(lastActiveMs, lag.sinceMs))
  const isConnected = members.some(it => it.disconnectedMs === null) || rows.some(it => it.closedMs === null)
  const lastProducedMs = findLatest([...topics].flatMap(it => rowsOfTopic(activity.produced, it)).map(it => it.lastMs))
  // While records pile up, a crashed consumer gets as long to return as in the slowest crash loop.
  const awayMaxMs = nowMs - lastProducedMs > restartWithinMs ? restartWithinMs : loopIntervalMaxMs
  return { ...lag, sinceMs, isGone: !isConnected && nowMs - lastActiveMs > awayMaxMs }
}

/** A group keeps the offsets of a topic that it no longer consumes, and will never catch up there. */
function listCurrentOffsets(activity: ClientActivity, group: string): readonly OffsetActivity[] {
  const rows = rowsOfGroup(activity.offsets, group)
  const currentTopics = new Set(rows.filter(it => it.closedMs === null).map(it => it.topic))
  return currentTopics.size === 0 ? rows : rows.filter(it => currentTopics.has(it.topic))
}

/** An episode begins with the oldest record that is waiting when it is first seen. A commit that leaves a backlog does not move that. */
function followLag(
  { asOfMs, partitions, history, resetMs, isKeepingUp }: GroupSample,
  batchMs: number,
  lastCommitMs: number,
  previous: Episode | undefined,
): EpisodeLag {
  const knownSinceMs = previous?.lagSinceMs ?? findEarlierStartMs(history, resetMs)
  const lagMs = findLatest(partitions.map(it => it.lagMs ?? 0))
  if (partitions.some(it => it.lagMs === null && it.recordsPastEnd === 0))
    return {
      sinceMs: knownSinceMs ?? Math.min(lastCommitMs, asOfMs - lagMs),
      lagSinceMs: knownSinceMs,
      isEstimate: knownSinceMs === undefined,
      isBehind: partitions.some(it => it.isBehind),
    }
  const isBehind = !isAwaitingCommit({ lagMs }) && !(isKeepingUp && lagMs <= commitJitterFactor * batchMs)
  const sinceMs = isBehind && knownSinceMs !== undefined ? knownSinceMs : Math.max(knownSinceMs ?? 0, asOfMs - lagMs)
  return { sinceMs, lagSinceMs: sinceMs, isEstimate: false, isBehind }
}

/** Returns when the group was last sampled without a backlog. Otherwise its episode is older than the history, but not than a reset. */
function findEarlierStartMs(history: GroupSample['history'], resetMs: number): number | undefined {
  const sample = history.findLast(isAwaitingCommit) ?? history.find(it => it.lagMs !== null)
  return sample && Math.max(resetMs, sample.atMs - (sample.lagMs ?? 0))
}

/** A consumer with slow batches is always one batch behind. This returns its shortest recent time between commits, if they are observed. */
function findBatchMs(activity: ClientActivity | undefined, group: string): number {
  if (activity === undefined) return Infinity
  const [latest] = rowsOfGroup(activity.commits, group).toSorted((one, other) => other.lastMs - one.lastMs)
  return latest?.pausesMs.length ? Math.min(...latest.pausesMs) : 0
}

/**
 * Returns, by partition name, until when the group is known to have processed all that it received. This stands in for the lag where
 * that is not sampled, as in the proxy, or where the group has no committed offset.
 */
function mapProcessedUntilMs(activity: ClientActivity, group: string, rows: readonly OffsetActivity[]): Map<string, number> {
  const transactionalCommits = rowsOfGroup(activity.commits, group).filter(it => it.isTransactional)
  const lastTransactionMs = findLatest(transactionalCommits.map(it => it.counts.commits.lastMs))
  const pollIntervalMs = rowsOfGroup(activity.members, group).at(-1)?.rebalanceTimeoutMs ?? defaultMaxPollIntervalMs
  const untilMsByName = new Map<string, number>()
  for (const { client, topic, partitions, closedMs } of rows) {
    const committedByPartition = new Map(partitions.map(it => [it.partition, it]))
    const positions = rowsOfClient(activity.consumed, client).find(it => it.topic === topic)?.positions ?? []
    for (const { partition, offset, deliveredEnd, deliveredMs, requestedMs } of positions) {
      const committed = committedByPartition.get(partition)
      if (committed === undefined) continue
      // The last offset before the fetch position may be a transaction marker.
      const hasCommittedAll = deliveredMs === null || committed.offset >= Math.max(0, deliveredEnd, offset - 1)
      // A consumer that never commits would have been evicted by now if it were still busy.
      const provenMs = committed.offset < 0 ? requestedMs - 2 * pollIntervalMs : committed.completeMs
      const name = partitionName(topic, partition)
      const untilMs = hasCommittedAll ? (closedMs ?? Infinity) : Math.max(provenMs, lastTransactionMs)
      untilMsByName.set(name, Math.max(untilMs, untilMsByName.get(name) ?? 0))
    }
  }
  return untilMsByName
}
