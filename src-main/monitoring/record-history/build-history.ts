// Draws the conclusions from a record's evidence: first what happened to the record itself (its fate), then what happened to it in each
// group. The headline is about the record if consumers cannot fetch it, and otherwise about the group with the worst outcome.
import { isFailedRead, listGaps, toSentence } from '../../contract/coverage.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { ConsumerHistory, HistoryBasis, HistoryHeadline, RecordHistory } from '../../contract/views/record-history.ts'
import { joinSentences } from '../diagnosis/wording.ts'
import { observeRecord } from './attribute-deliveries.ts'
import { isConsumerOf, type JudgedGroup, judgeGroup, withFinding } from './group-outcome.ts'
import { groupWordings, recordCauseWordings, recordWordings, type Wording } from './headline-wordings.ts'
import { listOtherConsumers } from './other-consumers.ts'
import { createDeadLetterEvent, type RecordEvidence } from './record-evidence.ts'
import { isInLog, judgeRecord, type RecordFate } from './record-outcome.ts'

const toneRanks: Readonly<Record<HistoryHeadline['tone'], number>> = { bad: 0, warn: 1, info: 2, muted: 2, good: 3 }
/** `groupWordings` lists the most severe outcome first. */
const outcomesBySeverity = Object.keys(groupWordings)
const acksAll = -1

const mostTroubledFirst = ({ history: one }: JudgedGroup, { history: other }: JudgedGroup): number =>
  toneRanks[one.tone] - toneRanks[other.tone] ||
  outcomesBySeverity.indexOf(one.outcome) - outcomesBySeverity.indexOf(other.outcome) ||
  (one.group < other.group ? -1 : 1)

/** Turns the evidence about a record into its history. It sends no requests, and reports as unknown what the evidence does not prove. */
export function buildRecordHistory(given: RecordEvidence): RecordHistory {
  const { asOfMs, topic, position, matches } = given
  const fate = judgeRecord(given)
  const { outcome, leaderEpoch } = fate
  const evidence = { ...given, deadLetters: isInLog(outcome) ? given.deadLetters : [] }
  const record = observeRecord(evidence, fate)
  const hasConsumers = position !== null && outcome !== 'not-found'
  const judgedGroups = (hasConsumers ? evidence.groups : []).map(state => judgeGroup(record, state)).sort(mostTroubledFirst)
  const groups = judgedGroups.map(it => it.history)
  const responsesOfGroups = new Set(judgedGroups.flatMap(it => it.listedResponses))
  const consumers = hasConsumers && outcome !== 'marker' ? listOtherConsumers(record, responsesOfGroups) : []
  const deadLetterEvents = evidence.deadLetters
    .filter(it => !groups.some(({ group }) => isConsumerOf(group, it.consumer)))
    .map(createDeadLetterEvent)
  return {
    asOfMs,
    topic,
    position: position && { ...position, leaderEpoch },
    row: isInLog(outcome) ? evidence.row : null,
    headline: chooseHeadline({ evidence, fate, judgedGroups, consumers, deadLetter: deadLetterEvents[0]?.text }),
    basis: describeBasis(evidence, fate),
    outcome,
    events: [...fate.events, ...deadLetterEvents],
    groups,
    consumers,
    matches,
  }
}

interface Conclusions {
  readonly evidence: RecordEvidence
  readonly fate: RecordFate
  /** The most troubled first. */
  readonly judgedGroups: readonly JudgedGroup[]
  /** The consumers that none of the groups accounts for. */
  readonly consumers: readonly ConsumerHistory[]
  /** Describes a dead-letter record whose headers name none of the groups. */
  readonly deadLetter: string | undefined
}

function toHeadline(
  { tone, main, consequence, fix, setting }: Wording,
  summary: string,
  group: string | null = null,
): HistoryHeadline {
  const rest = joinSentences(summary, consequence)
  return { tone, main, rest, group, fix: fix === undefined ? null : { text: fix, setting: setting ?? null } }
}

function chooseHeadline(conclusions: Conclusions): HistoryHeadline {
  const { evidence, fate, judgedGroups, deadLetter } = conclusions
  const worst = judgedGroups[0]?.history
  if (deadLetter !== undefined && worst?.tone !== 'bad') return toHeadline(groupWordings['dead-lettered'], deadLetter)
  // That a group never got to read a deleted record says more than the deletion itself.
  if (fate.outcome !== 'visible' && worst?.outcome !== 'deleted-unread')
    return toHeadline(chooseRecordWording(fate.outcome, conclusions), describeOutcome(evidence, fate))
  const headline = chooseConsumerHeadline(conclusions)
  const isReassuring = headline.tone !== 'bad' && headline.tone !== 'warn'
  return isReassuring && evidence.identicalRecords.length > 0 ? describeIdenticalRecords(evidence, headline) : headline
}

const hasCertainlyMissedRecord = ({ history }: JudgedGroup): boolean => history.deliveries.atMost === 0

function chooseRecordWording(outcome: keyof typeof recordWordings, { evidence, fate, judgedGroups }: Conclusions): Wording {
  const wording = recordWordings[outcome]
  // Deletion and compaction are routine once every group has moved on.
  const isCleanedUp = outcome === 'deleted' || outcome === 'compacted'
  if (isCleanedUp && !judgedGroups.some(hasCertainlyMissedRecord)) return { tone: 'info', main: wording.main }
  if (outcome === 'not-found' && evidence.position === null && evidence.matches?.coverage.gaps.length === 0)
    return recordCauseWordings['no-match']
  const receivers = judgedGroups.filter(it => it.history.deliveries.atLeast > 0).map(it => it.history.group)
  if (outcome === 'aborted' && receivers.length > 0)
    return { ...wording, consequence: `${formatList(receivers)} received it with read_uncommitted.` }
  return outcome === 'lost' ? chooseLossWording(evidence, fate) : wording
}

/** If no acknowledgement was seen and all producers use acks=all, the record was lost before it was acknowledged. */
function chooseLossWording(evidence: RecordEvidence, fate: RecordFate): Wording {
  const wording = recordWordings.lost
  if (fate.acks === acksAll) return recordCauseWordings['lost-despite-acks']
  if (fate.acks !== null) return wording
  const acks = evidence.observed.brokers.flatMap(it => it.acks)
  return acks.length > 0 && acks.every(it => it === acksAll) ? recordCauseWordings.unacknowledged : wording
}

function chooseConsumerHeadline({ evidence, judgedGroups, consumers }: Conclusions): HistoryHeadline {
  const [worst] = judgedGroups
  if (worst?.history.tone === 'good' && judgedGroups.length > 1)
    return toHeadline(groupWordings.delivered, `All ${plural(judgedGroups.length, 'group')} received and committed it.`)
  if (worst !== undefined) return toHeadline(worst.wording, worst.history.summary, worst.history.group)
  const consumer = consumers.find(it => it.outcome === 'started-after') ?? consumers[0]
  if (consumer !== undefined) return toHeadline(chooseUngroupedWording(consumer), consumer.summary)
  // A group whose consumers cannot join does not exist, so it appears only in the findings of the diagnosis.
  const obstacle = evidence.findings.find(it => it.level === 'problem' && it.groups.length > 0 && it.about.kind !== 'group')
  return toHeadline(withFinding(recordCauseWordings['no-consumer'], obstacle), `No group is known to consume ${evidence.topic}.`)
}

function chooseUngroupedWording({ outcome, events }: ConsumerHistory): Wording {
  if (outcome === 'started-after') return recordCauseWordings['no-group-started-after']
  return recordCauseWordings[events.length > 1 ? 'no-group-repeated' : 'no-group']
}

/** Each of several identical records is delivered once, so only the log shows why the record arrives twice. */
function describeIdenticalRecords(
  { identicalRecords, findings }: RecordEvidence,
  { rest, group }: HistoryHeadline,
): HistoryHeadline {
  const offsets = identicalRecords.map(it => it.offset).sort((one, other) => one - other)
  const where = `${offsets.length === 1 ? 'offset' : 'offsets'} ${formatList(offsets.map(it => formatCount(it)))}`
  const summary = `The partition has the same key and value at ${where}.`
  if (!identicalRecords.some(it => it.isLikeRetry))
    return toHeadline({ ...recordCauseWordings.copied, consequence: rest }, summary, group)
  // Without a finding that confirms the retry, the application may just have sent equal records within a millisecond.
  const tone = findings.some(it => it.id === 'duplicates-written') ? 'warn' : 'info'
  return toHeadline({ ...recordCauseWordings['retried-send'], tone }, summary)
}

function describeNoMatch(evidence: RecordEvidence): string {
  const { topic, matches } = evidence
  const logStarts = evidence.logStarts ?? []
  const failed = matches?.coverage.gaps.find(isFailedRead)
  if (failed !== undefined) return toSentence(failed.message)
  const result =
    matches?.coverage.gaps.length === 0 ? `No record in ${topic} matches.` : 'Nothing matches, but the search is incomplete.'
  const first = logStarts[0]
  if (first === undefined) return result
  const others =
    logStarts.length > 1 ? `, and records were deleted from ${plural(logStarts.length - 1, 'other partition')} too` : ''
  return `${result} It may have been deleted: ${topic}-${first.partition} now starts at offset ${formatCount(first.offset)}${others}.`
}

function describeOutcome(evidence: RecordEvidence, { outcome, events }: RecordFate): string {
  if (outcome === 'marker') return 'Applications never receive it.'
  if (outcome === 'open-transaction' || outcome === 'behind-transaction')
    return 'Consumers with read_committed cannot receive it yet.'
  if (outcome === 'aborted') return 'Consumers with read_committed never receive it.'
  if (outcome === 'not-found' || outcome === 'unknown') return explainMissingRecord(evidence, events)
  return events.at(-1)?.text ?? ''
}

function explainMissingRecord(evidence: RecordEvidence, events: RecordFate['events']): string {
  const { topic, position, log } = evidence
  if (position === null) return describeNoMatch(evidence)
  if (log === null) return 'The partition could not be read.'
  if (log.content === 'damaged') return 'The log is damaged at this offset.'
  // A committed transaction stays at the last stable offset until its marker is replicated.
  const isAwaitingMarker = log.content === 'committed' && position.offset === log.lastStableOffset
  if (log.content === 'ended' || isAwaitingMarker) return 'Its transaction has just ended.'
  if (log.content === 'missing') return 'The log has no record at this offset, for an unknown reason.'
  const isWithinLog = log.content !== 'outside'
  if (isWithinLog) return `The record at this offset is from leader epoch ${log.leaderEpoch}.`
  if (events.some(it => it.kind === 'produced')) return 'A leader has accepted it, but consumers cannot fetch it yet.'
  return `The high watermark of ${topic}-${position.partition} is ${formatCount(log.highWatermark)}.`
}

const sourceNotes: Readonly<Record<HistoryBasis['source'], string>> = {
  requests: 'A delivery means that the client library received the record, not that the application processed it.',
  proxy: 'Only requests through the proxy are seen, so other deliveries cannot be ruled out.',
  samples: 'Only the log and the offsets of the groups that you may describe are known. A commit does not prove delivery.',
}

function describeBasis(evidence: RecordEvidence, { isFullyObserved, outcome }: RecordFate): HistoryBasis {
  const { source, observed, matches, position } = evidence
  const isPartial = source === 'requests' && position !== null && outcome !== 'not-found' && !isFullyObserved
  const partial = isPartial ? ['Not all requests since it was produced are known, so some deliveries may be missing.'] : []
  const gaps = matches === null ? [] : listGaps(matches.coverage).map(toSentence)
  return {
    source,
    sinceMs: source === 'samples' ? evidence.sampledSinceMs : observed.sinceMs,
    notes: [sourceNotes[source], ...partial, ...gaps, ...evidence.notes],
  }
}
