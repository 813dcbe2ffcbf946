// Builds the history of one record, such as "produced at 10:00:01, fetched by the group billing, but not committed yet". The input is the
// *evidence*: the log, the committed offsets, and the requests that the brokers have seen. The history has three parts:
// 1. The record's own *outcome*, such as that it is visible, was aborted or was deleted (`judgeRecord`).
// 2. The outcome in each group (`judgeGroup`), and the consumers that have fetched the record without a group.
// 3. A headline, which states the most important of these results.
import { listGaps, toSentence } from '../../contract/coverage.ts'
import type { HistoryBasis, HistoryHeadline, RecordHistory } from '../../contract/views/record-history.ts'
import { chooseHeadline } from './choose-headline.ts'
import { observeRecord } from './deliveries/observed-record.ts'
import { isConsumerOf, type JudgedGroup, judgeGroup } from './group-outcome.ts'
import { groupWordings } from './headline-wordings.ts'
import { listOtherConsumers } from './deliveries/other-consumers.ts'
import { createDeadLetterEvent, type RecordEvidence } from './record-evidence.ts'
import { isInLog, judgeRecord, type RecordLogStatus } from './record-outcome.ts'

/** The tone of a result says how good or bad it is. The worst has the lowest rank. */
const toneRanks: Readonly<Record<HistoryHeadline['tone'], number>> = { bad: 0, warn: 1, info: 2, muted: 2, good: 3 }
/** `groupWordings` has the text for each outcome in a group, and lists the most severe outcome first. */
const outcomesBySeverity = Object.keys(groupWordings)

const bySeverity = ({ history: one }: JudgedGroup, { history: other }: JudgedGroup): number =>
  toneRanks[one.tone] - toneRanks[other.tone] ||
  outcomesBySeverity.indexOf(one.outcome) - outcomesBySeverity.indexOf(other.outcome) ||
  (one.group < other.group ? -1 : 1)

/** Turns the evidence about a record into its history. It sends no requests, and reports as unknown what the evidence does not prove. */
export function buildRecordHistory(rawEvidence: RecordEvidence): RecordHistory {
  const { asOfMs, topic, position, matches } = rawEvidence
  const status = judgeRecord(rawEvidence)
  const { outcome, leaderEpoch } = status
  // Dead-letter records name their origin only by offset. If this record is not in the log, they may be about another one.
  const evidence = { ...rawEvidence, deadLetters: isInLog(outcome) ? rawEvidence.deadLetters : [] }
  // A Fetch request names no group. This collects the partition's requests, and works out which group each of them came from.
  const observedRecord = observeRecord(evidence, status)
  // `position`, the record's partition and offset, is null if the search for the record has found nothing.
  const recordExists = position !== null && outcome !== 'not-found'
  const judgedGroups = recordExists ? evidence.groups.map(group => judgeGroup(observedRecord, group)).sort(bySeverity) : []
  const groups = judgedGroups.map(it => it.history)
  // Each group lists the Fetch responses in which it got the record. Any other such response went to a consumer without a known group.
  const responsesOfGroups = new Set(judgedGroups.flatMap(it => it.listedResponses))
  const isTransactionMarker = outcome === 'marker'
  const consumers = recordExists && !isTransactionMarker ? listOtherConsumers(observedRecord, responsesOfGroups) : []
  // A dead-letter record that names a group is listed under that group. The others are events of the record itself.
  const deadLetterEvents = evidence.deadLetters
    .filter(it => !groups.some(({ group }) => isConsumerOf(group, it.consumer)))
    .map(createDeadLetterEvent)
  return {
    asOfMs,
    topic,
    position: position && { ...position, leaderEpoch },
    row: isInLog(outcome) ? evidence.row : null,
    headline: chooseHeadline({ evidence, status, judgedGroups, consumers, ungroupedDeadLetterText: deadLetterEvents[0]?.text }),
    basis: describeBasis(evidence, status),
    outcome,
    events: [...status.events, ...deadLetterEvents],
    groups,
    consumers,
    matches,
  }
}

/**
 * What is known about the clients depends on the source: all `requests` to the app's own brokers, only those that pass through the app's
 * `proxy`, or just periodic `samples` of the committed offsets.
 */
const sourceNotes: Readonly<Record<HistoryBasis['source'], string>> = {
  requests: 'A delivery means that the client library received the record, not that the application processed it.',
  proxy: 'Only requests through the proxy are seen, so other deliveries cannot be ruled out.',
  samples: 'Only the log and the offsets of the groups that you may describe are known. A commit does not prove delivery.',
}

/** Says where the evidence comes from, and lists its limitations. */
function describeBasis(evidence: RecordEvidence, { isFullyObserved, outcome }: RecordLogStatus): HistoryBasis {
  const { source, observed, matches, position } = evidence
  const recordExists = position !== null && outcome !== 'not-found'
  const isPartial = source === 'requests' && recordExists && !isFullyObserved
  const partialNotes = isPartial ? ['Not all requests since it was produced are known, so some deliveries may be missing.'] : []
  // `matches` is set if the record was found by a search. The search's gaps are the offsets that it could not read.
  const searchGapNotes = matches === null ? [] : listGaps(matches.coverage).map(toSentence)
  return {
    source,
    sinceMs: source === 'samples' ? evidence.sampledSinceMs : observed.sinceMs,
    notes: [sourceNotes[source], ...partialNotes, ...searchGapNotes, ...evidence.notes],
  }
}
