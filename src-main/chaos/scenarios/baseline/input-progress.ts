// Finds out from the requests in a run whether an application has fetched or committed every record of its input topic.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ClientEvent } from '../verdicts/run-evidence.ts'
import type { Evidence } from '../verdicts/verdict.ts'

/** True for an application without an input topic. */
export function hasFetchedAllInput(inputTopic: string | undefined, evidence: Evidence): boolean {
  const getOffsetAfterFetch = (fetch: ClientEvent) => fetch.offset + fetch.count
  return measureTimeSinceEndOfInput(evidence.history.fetched, getOffsetAfterFetch, inputTopic, evidence) !== undefined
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
    const lastRecord = records.findLast(it => it.state === 'visible')
    if (lastRecord === undefined) continue
    const topicHash = nameHash(topic)
    const firstPastEnd = events.find(
      event => event.topic === topicHash && event.partition === partition && getNextOffset(event) > lastRecord.offset,
    )
    if (firstPastEnd === undefined) return undefined
    reachedEndAtMs = Math.max(reachedEndAtMs, firstPastEnd.atMs)
  }
  // The requests are read just after `nowMs`, so the newest of them may be later than that.
  return reachedEndAtMs <= nowMs ? nowMs - reachedEndAtMs : undefined
}
