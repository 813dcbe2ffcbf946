// Builds a record's history from its evidence: the log, the committed offsets, and the requests that the brokers have seen. It decides
// what happened to the record itself, then in each group and for consumers without a group, and finally which result is the headline.
import { listGaps, toSentence } from '../../contract/coverage.ts'
import type { HistoryBasis, HistoryHeadline, RecordHistory } from '../../contract/views/record-history.ts'
import { chooseHeadline } from './choose-headline.ts'
import { observeRecord } from './observed-record.ts'
import { isConsumerOf, type JudgedGroup, judgeGroup } from './group-outcome.ts'
import { groupWordings } from './headline-wordings.ts'
import { listOtherConsumers } from './other-consumers.ts'
import { createDeadLetterEvent, type RecordEvidence } from './record-evidence.ts'
import { isInLog, judgeRecord, type RecordLogStatus } from './record-outcome.ts'

const toneRanks: Readonly<Record<HistoryHeadline['tone'], number>> = { bad: 0, warn: 1, info: 2, muted: 2, good: 3 }
/** `groupWordings` lists the most severe outcome first. */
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
  // This adds the partition's traffic, and matches its connections to consumers.
  const record = observeRecord(evidence, status)
  const recordExists = position !== null && outcome !== 'not-found'
  const judgedGroups = (recordExists ? evidence.groups : []).map(state => judgeGroup(record, state)).sort(bySeverity)
  const groups = judgedGroups.map(it => it.history)
  // Any Fetch response with the record that is not listed under a group went to some other consumer.
  const responsesOfGroups = new Set(judgedGroups.flatMap(it => it.listedResponses))
  const consumers = recordExists && outcome !== 'marker' ? listOtherConsumers(record, responsesOfGroups) : []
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

const sourceNotes: Readonly<Record<HistoryBasis['source'], string>> = {
  requests: 'A delivery means that the client library received the record, not that the application processed it.',
  proxy: 'Only requests through the proxy are seen, so other deliveries cannot be ruled out.',
  samples: 'Only the log and the offsets of the groups that you may describe are known. A commit does not prove delivery.',
}

/** Says where the evidence comes from, and lists its limitations. */
function describeBasis(evidence: RecordEvidence, { isFullyObserved, outcome }: RecordLogStatus): HistoryBasis {
  const { source, observed, matches, position } = evidence
  const isPartial = source === 'requests' && position !== null && outcome !== 'not-found' && !isFullyObserved
  const partialNotes = isPartial ? ['Not all requests since it was produced are known, so some deliveries may be missing.'] : []
  const searchGapNotes = matches === null ? [] : listGaps(matches.coverage).map(toSentence)
  return {
    source,
    sinceMs: source === 'samples' ? evidence.sampledSinceMs : observed.sinceMs,
    notes: [sourceNotes[source], ...partialNotes, ...searchGapNotes, ...evidence.notes],
  }
}
