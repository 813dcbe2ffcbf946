// Proves a delivery by a later commit, for a consumer whose connection is unknown. If the client `billing-1` was sent offset 7 and then
// committed offset 8 for the group `billing`, the record went to that group. Most of this file rules out the other explanations.
// A Fetch request does not name a group, so each connection (a `fetcher`) has to be matched to a consumer, which is not always possible.
import { hasDefaultClientId } from '../applications/client-ids.ts'
import { findCommitPast, type PassingCommit } from './commit-series.ts'
import type { RecordResponse } from './partition-traffic.ts'
import type { GroupState } from './record-evidence.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'

/**
 * `unmatched` are the Fetch responses with the record on connections that belong to no known consumer. Returns those that went to the
 * committing client before its commit, of which at least one went to the group. Returns an empty list if the commit proves nothing.
 */
export function proveByCommit(
  record: ObservedRecord,
  { group }: GroupState,
  unmatched: readonly RecordResponse[],
): readonly RecordResponse[] {
  // After a truncation, commits refer to the record that has reused the offset.
  if (record.status.outcome === 'lost') return []
  const commits = listCommitsPastRecord(record)
  const commit = commits.find(it => it.groupId === group)
  if (commit === undefined || mayShareIdentity(record, commit)) return []
  const beforeCommit = unmatched.filter(it => it.fetcher.client.key === commit.client.key && it.time.fromMs <= commit.time.toMs)
  const connectionCount = new Set(beforeCommit.map(it => it.fetcher)).size
  // One client may consume for several groups. With fewer connections than groups, all these responses may have gone to the others.
  if (connectionCount < countCompetingGroups(record, commit, commits)) return []
  // A consumer that seeks past the record also commits past it, without having received it.
  if (mayHaveJumpedOverRecord(record, commit)) return []
  return haveSameIsolationLevel(beforeCommit) ? beforeCommit : []
}

/** Returns the commit with which each series of commits moved past the record, if it did. */
export const listCommitsPastRecord = ({ traffic, offset }: ObservedRecord): PassingCommit[] =>
  traffic.commitSeries.flatMap(series => findCommitPast(series, offset) ?? [])

/**
 * Counts the commit's group, and the other groups for which the same client has committed the record without a known delivery.
 * Each of them needs a connection of its own.
 */
function countCompetingGroups(
  record: ObservedRecord,
  { client, groupId }: PassingCommit,
  commits: readonly PassingCommit[],
): number {
  const groupsOfClient = new Set(commits.filter(it => it.client.key === client.key).map(it => it.groupId))
  return [...groupsOfClient].filter(it => it === groupId || !hasKnownDelivery(record, it)).length
}

/** Whether another application may use the committing client's id. That only matters if the brokers have missed some requests. */
function mayShareIdentity({ status, evidence, traffic }: ObservedRecord, { client, groupId }: PassingCommit): boolean {
  if (status.isFullyObserved || evidence.source === 'proxy') return false
  return hasDefaultClientId(client.clientId) || traffic.applications.listGroups(client.key).some(it => it.groupId !== groupId)
}

function hasKnownDelivery(record: ObservedRecord, groupId: string): boolean {
  const connections = new Set(listConsumers(record, groupId).flatMap(it => it.candidateConnections))
  return record.traffic.responses.some(it => connections.has(it.fetcher))
}

/** Whether a connection that may be the committing consumer's has got past the record without receiving it. */
function mayHaveJumpedOverRecord(record: ObservedRecord, commit: PassingCommit): boolean {
  const { traffic, offset, matchedConnections } = record
  const receivers = new Set(traffic.responses.map(it => it.fetcher))
  const groupConnections = new Set(listConsumers(record, commit.groupId).flatMap(it => it.candidateConnections))
  return traffic.fetchers.some(fetcher => {
    const isCommittingClient = fetcher.client.key === commit.client.key && fetcher.firstMs <= commit.time.toMs
    const hasSkippedRecord = !receivers.has(fetcher) && fetcher.fetchOffset > offset
    const isUnmatchedAndStartedEarly = !matchedConnections.has(fetcher) && fetcher.firstOffset <= offset
    const mayBelongToGroup = groupConnections.has(fetcher) || isUnmatchedAndStartedEarly
    return isCommittingClient && hasSkippedRecord && mayBelongToGroup
  })
}

export const haveSameIsolationLevel = (responses: readonly RecordResponse[]): boolean =>
  new Set(responses.map(it => it.fetcher.isReadCommitted)).size <= 1
