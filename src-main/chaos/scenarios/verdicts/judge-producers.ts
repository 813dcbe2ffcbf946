import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { nameHash, unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { explainAttempts } from './explain.ts'
import {
  type ClientEvent,
  partitionKey,
  type LocatedRecord,
  listLoggedRecords,
  isFromApplication,
  hasSucceeded,
} from './run-evidence.ts'
import {
  checkGaps,
  describePosition,
  type Evidence,
  failed,
  inconclusive,
  isOrAre,
  passed,
  timedOut,
  type ScenarioVerdict,
} from './verdict.ts'

// The expectations that compare what applications sent with what the logs contain.

const contentOfEvent = ({ topic, checksum }: ClientEvent): string => `${topic} ${checksum}`
const sentIn = ({ history }: Evidence): ClientEvent[] => history.produced.filter(isFromApplication)

function groupByContent(records: readonly LocatedRecord[], { logs }: Evidence): Map<string, LocatedRecord[]> {
  const hashes = new Map(logs.map(log => [log, nameHash(log.topic)]))
  return groupedBy(records, ({ log, record }) => `${hashes.get(log)} ${record.checksum}`)
}

export function judgeLost(evidence: Evidence): ScenarioVerdict {
  const sent = sentIn(evidence)
  const logs = new Map(
    evidence.logs.map(log => [partitionKey(log), { log, at: new Map(log.records.map(it => [it.offset, it])) }]),
  )
  const acknowledged = sent
    .filter(it => hasSucceeded(it) && it.offset >= 0 && it.answeredMs <= evidence.endMs)
    .map(event => {
      const { log, at } = logs.get(partitionKey(event)) ?? {}
      return { event, log, record: at?.get(event.offset) }
    })
  // An application that repeats its work can put an equal record at the offset of a lost one. Only a retry keeps the timestamp.
  const positionOf = (event: ClientEvent) => `${partitionKey(event)} ${event.offset}`
  const latest = new Map(sent.filter(hasSucceeded).map(it => [positionOf(it), it]))
  const isReplaced = (event: ClientEvent) => latest.get(positionOf(event))?.timestamp !== event.timestamp
  const lost = acknowledged.filter(({ log, record, event }) =>
    record ? record.checksum !== event.checksum || isReplaced(event) : log && event.offset >= log.end,
  )
  const [first] = lost
  if (first?.log !== undefined) {
    const { offset, acks } = first.event
    const count = `${formatCount(lost.length)} of ${plural(acknowledged.length, 'acknowledged record')} ${isOrAre(lost.length)}`
    return {
      ...failed(`${count} not in the log, first in ${describePosition(first.log, offset)} (acks=${acks < 0 ? 'all' : acks}).`),
      explanation: explainAttempts(
        'lost',
        lost.map(it => it.event),
        evidence,
      ),
      // Followers may still be replicating the records past the high watermark.
      ...(lost.every(it => it.record === undefined) && { pendingCount: lost.length }),
    }
  }
  const gone = acknowledged.find(it => it.record === undefined)
  if (gone !== undefined)
    return inconclusive(`Records of ${gone.log?.topic ?? 'a topic'} were deleted or compacted before they could be compared.`)
  const { length } = acknowledged
  if (length === 0 && sent.length > 0) return inconclusive(`No record was acknowledged, ${describeFailure(sent)}.`)
  const { dropped } = findUnconfirmed(sent, evidence)
  const others =
    dropped.length === 0 ? '' : `, but ${plural(dropped.length, 'other')} never got there, ${describeFailure(dropped)}`
  return passed(`${formatCount(length)} of ${plural(length, 'record')} ${isOrAre(length)} in the log${others}.`)
}

/**
 * Sorts the records that got an error or no response during the timeline. A client's retry keeps the timestamp, while a record that the
 * application sends again cannot be told from another one with the same content. Aborted records count as stored, since an abort may be
 * intended.
 */
function findUnconfirmed(sent: readonly ClientEvent[], evidence: Evidence) {
  const { logs, endMs } = evidence
  const stored = groupByContent(
    [...listLoggedRecords(logs, 'visible'), ...listLoggedRecords(logs, 'open'), ...listLoggedRecords(logs, 'aborted')],
    evidence,
  )
  const found = { all: 0, pending: [] as ClientEvent[], dropped: [] as ClientEvent[], ambiguous: [] as ClientEvent[] }
  for (const [content, attempts] of groupedBy(sent, contentOfEvent)) {
    const acknowledged = attempts.filter(hasSucceeded)
    const failures = attempts.filter(it => !hasSucceeded(it) && it.atMs <= endMs)
    const last = failures.at(-1)
    if (last === undefined) continue
    found.all += 1
    const lastByTimestamp = new Map(acknowledged.map(it => [it.timestamp, it.order]))
    const unretried = failures.filter(it => (lastByTimestamp.get(it.timestamp) ?? 0) < it.order)
    const unacknowledgedCopies = (stored.get(content)?.length ?? 0) - acknowledged.length
    const isLast = last.order > (acknowledged.at(-1)?.order ?? 0)
    if (isLast) found.pending.push(last)
    if (isLast && unacknowledgedCopies <= 0) found.dropped.push(last)
    else if (
      acknowledged.length + unacknowledgedCopies > 1 &&
      new Set(unretried.map(it => it.timestamp)).size > unacknowledgedCopies
    )
      found.ambiguous.push(last)
  }
  return found
}

function describeFailure([first]: readonly ClientEvent[]): string {
  if (first?.acks === 0) return 'the first sent with acks=0'
  return first === undefined || first.code === unanswered
    ? 'the first left without a response'
    : `the first rejected with ${errorName(first.code)}`
}

export function judgeDropped(evidence: Evidence): ScenarioVerdict {
  const gaps = checkGaps(evidence.logs)
  if (gaps !== undefined) return gaps
  const { all, dropped, ambiguous } = findUnconfirmed(sentIn(evidence), evidence)
  if (dropped.length > 0)
    return {
      ...timedOut(`${plural(dropped.length, 'record')} never got into the log, ${describeFailure(dropped)}.`),
      explanation: explainAttempts('dropped', dropped, evidence),
      pendingCount: dropped.length,
    }
  if (ambiguous.length > 0)
    return inconclusive(
      `Records were not acknowledged, ${describeFailure(ambiguous)}. Others have the same key and value, so it is unknown whether they were sent again.`,
    )
  return passed(
    all === 0
      ? 'Every record that reached a broker was acknowledged.'
      : `${plural(all, 'record')} got an error or no response, and none of them is missing.`,
  )
}

export function judgeDuplicated(evidence: Evidence): ScenarioVerdict {
  const sent = sentIn(evidence)
  const attempts = new Map(sent.map(it => [contentOfEvent(it), it]))
  const own = [...groupByContent(listLoggedRecords(evidence.logs, 'visible'), evidence)].filter(([content]) =>
    attempts.has(content),
  )
  const copies = own.flatMap(([, records]) => records.slice(1))
  const [first] = copies
  if (first !== undefined) {
    const repeated = own.flatMap(([content, records]) => (records.length > 1 ? (attempts.get(content) ?? []) : []))
    const count = `${plural(copies.length, 'record')} ${copies.length === 1 ? 'is a copy' : 'are copies'}`
    return {
      ...failed(`${count} of earlier ones, first in ${describePosition(first.log, first.record.offset)}.`),
      explanation: explainAttempts('duplicated', repeated, evidence),
    }
  }
  if (own.length === 0 && sent.length > 0)
    return { ...inconclusive('No record of an application is in the log, or committed.'), pendingCount: 1 }
  const verdict = checkGaps(evidence.logs) ?? passed(`Each of ${plural(own.length, 'record')} is in the log once.`)
  // A duplicate would only arrive with the retry.
  const pendingCount = findUnconfirmed(sent, evidence).pending.filter(it => it.acks !== 0).length
  return pendingCount === 0 ? verdict : { ...verdict, pendingCount }
}
