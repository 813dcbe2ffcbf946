// Finds when an application had fetched or committed all of its input. Infinity means that it has not yet.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ClientEvent } from '../verdicts/run-evidence.ts'
import type { Evidence } from '../verdicts/verdict.ts'

export const findFullyFetchedMs = (input: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.fetched, fetch => fetch.offset + fetch.count, input, evidence)

export const findFullyCommittedMs = (input: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.commits, commit => commit.offset, input, evidence)

/** Returns when the events had passed the last record in every partition of the input. */
function findTimeAtEnd(
  events: readonly ClientEvent[],
  readNextOffset: (event: ClientEvent) => number,
  input: string | undefined,
  { logs }: Evidence,
): number {
  const topic = nameHash(input ?? '')
  let latestMs = 0
  for (const { partition, records } of logs.filter(log => log.topic === input)) {
    const last = records.findLast(it => it.state === 'visible')
    if (last === undefined) continue
    const event = events.find(it => it.topic === topic && it.partition === partition && readNextOffset(it) > last.offset)
    latestMs = Math.max(latestMs, event?.atMs ?? Number.POSITIVE_INFINITY)
  }
  return latestMs
}
