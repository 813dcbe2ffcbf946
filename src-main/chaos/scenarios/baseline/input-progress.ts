// Finds when an application had fetched or committed all of its input. Infinity means that it has not yet.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ClientEvent } from '../verdicts/run-evidence.ts'
import type { Evidence } from '../verdicts/verdict.ts'

export const findFullyFetchedMs = (inputTopic: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.fetched, fetch => fetch.offset + fetch.count, inputTopic, evidence)

export const findFullyCommittedMs = (inputTopic: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.commits, commit => commit.offset, inputTopic, evidence)

/** Returns when the events had passed the last record in every partition of the input. */
function findTimeAtEnd(
  events: readonly ClientEvent[],
  readNextOffset: (firstEventPastEnd: ClientEvent) => number,
  inputTopic: string | undefined,
  { logs }: Evidence,
): number {
  const topicHash = nameHash(inputTopic ?? '')
  let latestMs = 0
  for (const { partition, records } of logs.filter(log => log.topic === inputTopic)) {
    const lastRecord = records.findLast(it => it.state === 'visible')
    if (lastRecord === undefined) continue
    const firstEventPastEnd = events.find(
      it => it.topic === topicHash && it.partition === partition && readNextOffset(it) > lastRecord.offset,
    )
    latestMs = Math.max(latestMs, firstEventPastEnd?.atMs ?? Number.POSITIVE_INFINITY)
  }
  return latestMs
}
