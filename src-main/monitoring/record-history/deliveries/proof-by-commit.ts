// Uses a group's commit to prove that the group received a record. This is needed because a Fetch request names no group, and not every
// connection (a `fetcher`) can be matched to a group's consumer.
// Example: an unmatched connection of the client `billing-1` was sent offset 7. That client then committed offset 8 for the group
// `billing`, so the record went to that group. Most of this file rules out the other explanations for such a commit.
// A client's `key` is its identity: its address, client id, user and library.
import { hasDefaultClientId } from '../../../diagnosis/client-ids.ts'
import { findCommitPast, type PassingCommit } from '../commit-series.ts'
import type { RecordResponse } from './partition-traffic.ts'
import type { GroupState } from '../record-evidence.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'

/**
 * `unmatchedResponses` are the Fetch responses that delivered the record on unmatched connections. Returns those that the committing
 * client was sent before its commit: at least one of them went to the group. Returns an empty list if the commit proves nothing.
 */
export function proveByCommit(
  record: ObservedRecord,
  { group }: GroupState,
  unmatchedResponses: readonly RecordResponse[],
): readonly RecordResponse[] {
  // If a truncation has removed the record, commits refer to the newer record that has reused its offset.
  if (record.status.outcome === 'lost') return []
  const commits = listCommitsPastRecord(record)
  const commit = commits.find(it => it.groupId === group)
  if (commit === undefined || mayShareIdentity(record, commit)) return []
  const responsesBeforeCommit = unmatchedResponses.filter(
    it => it.fetcher.client.key === commit.client.key && it.time.fromMs <= commit.time.toMs,
  )
  const connectionCount = new Set(responsesBeforeCommit.map(it => it.fetcher)).size
  // One client may consume for several groups. With fewer connections than groups, all these responses may have gone to the others.
  if (connectionCount < countCompetingGroups(record, commit, commits)) return []
  if (mayHaveSkippedRecord(record, commit)) return []
  // The isolation level decides whether a consumer drops an aborted record. With mixed levels, the group's own level is unknown.
  return haveSameIsolationLevel(responsesBeforeCommit) ? responsesBeforeCommit : []
}

/** Returns the commits that moved a group's offset past the record. Brokers store one client's consecutive commits as a series. */
export const listCommitsPastRecord = ({ traffic, offset }: ObservedRecord): PassingCommit[] =>
  traffic.commitSeries.flatMap(series => findCommitPast(series, offset) ?? [])

/**
 * Counts the groups to which the client's unmatched connections may belong. These are the commit's own group, and every other group
 * for which the client has committed past the record, unless a connection that is matched to that group has received the record.
 */
function countCompetingGroups(
  record: ObservedRecord,
  { client, groupId }: PassingCommit,
  commits: readonly PassingCommit[],
): number {
  const groupsOfClient = new Set(commits.filter(it => it.client.key === client.key).map(it => it.groupId))
  return [...groupsOfClient].filter(it => it === groupId || !hasReceivedOnMatchedConnection(record, it)).length
}

/**
 * Whether a second application with the same identity may have fetched the record, while the group's own Fetch request went unobserved.
 * This is assumed only if the requests were observed by the local brokers, and these have missed some.
 */
function mayShareIdentity({ status, evidence, traffic }: ObservedRecord, { client, groupId }: PassingCommit): boolean {
  if (status.isFullyObserved || evidence.source === 'proxy') return false
  return hasDefaultClientId(client.clientId) || traffic.applications.listGroups(client.key).some(it => it.groupId !== groupId)
}

/** Returns the connections that are matched to a group. A consumer has several candidates if its connection is ambiguous. */
const findGroupConnections = (record: ObservedRecord, groupId: string) =>
  new Set(listConsumers(record, groupId).flatMap(it => it.candidateConnections))

function hasReceivedOnMatchedConnection(record: ObservedRecord, groupId: string): boolean {
  const connections = findGroupConnections(record, groupId)
  return record.traffic.responses.some(it => connections.has(it.fetcher))
}

/** Whether the committing consumer may have used `seek` to skip the record. It would then commit past a record that it never received. */
function mayHaveSkippedRecord(record: ObservedRecord, commit: PassingCommit): boolean {
  const { traffic, offset: recordOffset, matchedConnections } = record
  const receivers = new Set(traffic.responses.map(it => it.fetcher))
  const groupConnections = findGroupConnections(record, commit.groupId)
  return traffic.fetchers.some(fetcher => {
    const { firstMs: firstFetchMs, firstOffset: firstFetchOffset, fetchOffset: latestFetchOffset } = fetcher
    const isCommittingClient = fetcher.client.key === commit.client.key && firstFetchMs <= commit.time.toMs
    const hasSkippedRecord = !receivers.has(fetcher) && latestFetchOffset > recordOffset
    const isUnmatchedAndStartedBeforeRecord = !matchedConnections.has(fetcher) && firstFetchOffset <= recordOffset
    const mayBelongToGroup = groupConnections.has(fetcher) || isUnmatchedAndStartedBeforeRecord
    return isCommittingClient && hasSkippedRecord && mayBelongToGroup
  })
}

export const haveSameIsolationLevel = (responses: readonly RecordResponse[]): boolean =>
  new Set(responses.map(it => it.fetcher.isReadCommitted)).size <= 1
