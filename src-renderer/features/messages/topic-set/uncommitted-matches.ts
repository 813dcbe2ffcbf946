// Decides which groups are reported for not having committed a match. Only a group with a finding is, because some lag is normal.
import { findFindingKind } from '../../../../src-main/contract/finding-catalogue.ts'
import type { RecordClients } from '../../../../src-main/contract/views/applications.ts'
import type { Finding, PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { formatDuration } from '../../../../src-main/shared/text/numbers.ts'

/** Each checked partition costs a call per refresh. */
export const checkedPartitionsMax = 8

interface TopicMatches {
  count: number
  /** By partition. A group that has committed past the last match has committed past all. */
  readonly lastOffsets: Map<number, number>
}

type MatchesByTopic = ReadonlyMap<string, TopicMatches>

export interface CheckedMatch {
  readonly match: PartitionPosition
  readonly clients: RecordClients
  readonly atMs: number
}

interface WaitingGroup {
  readonly group: string
  /** Follows the group's name. */
  readonly text: string
}

/** Whether a finding can explain why its groups are not committing now. */
export function canDelayCommits({ id, level, groups, closed, libraryDefault }: Finding): boolean {
  const kind = findFindingKind(id)
  if (kind === undefined || level === 'hint' || groups.length === 0 || closed !== undefined || libraryDefault) return false
  const isAboutPastEvent = kind.ends === 'expiry' || kind.namesPassedRecords === true
  return !isAboutPastEvent && (kind.role === 'suspicion' || kind.answers.some(it => it === 'nothing' || it === 'late'))
}

/** `listTopic` is the topic of a single topic's list, whose rows name none. */
export function indexMatches(rows: readonly RecordRow[], listTopic = ''): MatchesByTopic {
  const byTopic = new Map<string, TopicMatches>()
  for (const { topic = listTopic, partition, offset, transaction, control, damage } of rows) {
    if (transaction === 'aborted' || control !== null || damage !== undefined) continue
    let matches = byTopic.get(topic)
    if (matches === undefined) {
      matches = { count: 0, lastOffsets: new Map() }
      byTopic.set(topic, matches)
    }
    matches.count += 1
    if (offset > (matches.lastOffsets.get(partition) ?? -1)) matches.lastOffsets.set(partition, offset)
  }
  return byTopic
}

const listNamedRecords = ({ about }: Finding): readonly PartitionPosition[] => ('records' in about ? (about.records ?? []) : [])

function concernsPartition(finding: Finding, { topic, partition }: PartitionPosition): boolean {
  const records = listNamedRecords(finding)
  if (records.length > 0) return records.some(it => it.topic === topic && it.partition === partition)
  return finding.topics.length === 0 || finding.topics.includes(topic)
}

/** Returns the last match of the partitions that the findings concern, starting with those that a group is stuck at or before. */
export function selectMatchesToCheck(matches: MatchesByTopic, findings: readonly Finding[]): PartitionPosition[] {
  const selected = new Map<string, PartitionPosition>()
  for (const match of listCandidates(matches, findings)) {
    selected.set(`${match.topic} ${match.partition}`, match)
    if (selected.size === checkedPartitionsMax) break
  }
  return [...selected.values()]
}

function* listCandidates(matches: MatchesByTopic, findings: readonly Finding[]): Generator<PartitionPosition> {
  const earlierMatches: PartitionPosition[] = []
  for (const { topic, partition, offset: namedOffset } of findings.flatMap(listNamedRecords)) {
    const offset = matches.get(topic)?.lastOffsets.get(partition)
    if (offset === undefined) continue
    if (offset >= namedOffset) yield { topic, partition, offset }
    else earlierMatches.push({ topic, partition, offset })
  }
  const topicFindings = findings.filter(it => listNamedRecords(it).length === 0)
  for (const topic of new Set(topicFindings.flatMap(it => (it.topics.length === 0 ? [...matches.keys()] : it.topics))))
    for (const [partition, offset] of matches.get(topic)?.lastOffsets ?? []) yield { topic, partition, offset }
  // A group that keeps retrying a record may not have committed the records before it either.
  yield* earlierMatches
}

/** Lists each group once, with its most severe finding. */
export function listWaitingGroups(
  matches: MatchesByTopic,
  findings: readonly Finding[],
  checks: readonly CheckedMatch[],
): WaitingGroup[] {
  // A check of an earlier offset still holds for the last match, so arriving matches don't hide the result.
  const currentChecks = checks
    .filter(({ match }) => match.offset <= (matches.get(match.topic)?.lastOffsets.get(match.partition) ?? -1))
    .map(check => ({ ...check, groups: new Set(check.clients.notCommittedByActive) }))
  const byGroup = new Map<string, WaitingGroup>()
  for (const finding of findings)
    for (const group of finding.groups) {
      const check = currentChecks.find(it => it.groups.has(group) && concernsPartition(finding, it.match))
      if (check === undefined || byGroup.has(group)) continue
      const { topic } = check.match
      const record = matches.get(topic)?.count === 1 ? 'the record' : 'all matches'
      byGroup.set(group, { group, text: `has not committed ${record} in ${topic} yet. ${quoteFinding(finding, check.atMs)}` })
    }
  return [...byGroup.values()]
}

const quoteFinding = ({ id, sinceMs, sentence }: Finding, nowMs: number): string =>
  id === 'member-stuck' && sinceMs !== null ? `It has been stuck for ${formatDuration(nowMs - sinceMs)}.` : sentence
