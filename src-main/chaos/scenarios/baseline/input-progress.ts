// Finds out whether an application under test has fetched or committed every record of its input topic. It uses the `Evidence` of the
// scenario's run: `logs` has the records of each partition, and `history` has the fetches and commits that the brokers have seen.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ClientEvent } from '../verdicts/run-evidence.ts'
import type { Evidence } from '../verdicts/verdict.ts'

/** True for an application without an input topic. */
export function hasFetchedAllInput(inputTopic: string | undefined, evidence: Evidence): boolean {
  const getOffsetAfterFetch = (fetch: ClientEvent) => fetch.offset + fetch.count
  const sinceAllFetchedMs = measureTimeSinceEndOfInput(evidence.history.fetched, getOffsetAfterFetch, inputTopic, evidence)
  return sinceAllFetchedMs !== undefined
}

/** Returns how long ago the last input record was committed, or undefined while some input has not been committed. */
export function measureTimeSinceAllCommitted(inputTopic: string | undefined, evidence: Evidence): number | undefined {
  return measureTimeSinceEndOfInput(evidence.history.commits, commit => commit.offset, inputTopic, evidence)
}

/** Returns how long ago the fetches or commits got past the last record of every input partition, or undefined if they have not yet. */
function measureTimeSinceEndOfInput(
  events: readonly ClientEvent[],
  getNextOffset: (event: ClientEvent) => number,
  inputTopic: string | undefined,
  { logs, nowMs }: Evidence,
): number | undefined {
  let reachedEndAtMs = 0
  for (const { topic, partition, records } of logs.filter(log => log.topic === inputTopic)) {
    // Only the records that a read_committed consumer can see count as input.
    const lastRecord = records.findLast(it => it.state === 'visible')
    if (lastRecord === undefined) continue
    // An event stores the hash of its topic's name.
    const topicHash = nameHash(topic)
    const firstPastEnd = events.find(
      event => event.topic === topicHash && event.partition === partition && getNextOffset(event) > lastRecord.offset,
    )
    if (firstPastEnd === undefined) return undefined
    reachedEndAtMs = Math.max(reachedEndAtMs, firstPastEnd.atMs)
  }
  // The history is collected just after `nowMs`, so it may include later events. Those don't count yet.
  return reachedEndAtMs <= nowMs ? nowMs - reachedEndAtMs : undefined
}
