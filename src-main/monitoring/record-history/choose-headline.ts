// Chooses the headline of a record's history. The history tells what happened to one record, from its producer to its consumers.
// The headline is about the record itself if consumers cannot fetch it, as when it was aborted or deleted. Otherwise it is about the
// group with the worst outcome. It consists of a `Wording`, which is the fixed text for an outcome, and a summary of this case.
// Example: the wording "Aborted." with the summary "Consumers with read_committed never receive it."
// A wording also has a `tone`, which is its severity and color: `bad`, `warn`, `info`, `muted` or `good`.
import { isFailedRead, toSentence } from '../../contract/coverage.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { ConsumerHistory, HistoryHeadline } from '../../contract/views/record-history.ts'
import { joinSentences } from '../../diagnosis/wording.ts'
import type { JudgedGroup } from './group-outcome.ts'
import { withFinding } from './group-wording.ts'
import { groupWordings, recordCauseWordings, recordWordings, type Wording } from './headline-wordings.ts'
import type { RecordEvidence } from './record-evidence.ts'
import type { RecordLogStatus } from './record-outcome.ts'

const acksAll = -1

interface Conclusions {
  /** Everything that was read or observed about the record. */
  readonly evidence: RecordEvidence
  /** What became of the record in the log. */
  readonly status: RecordLogStatus
  /** Each group with its outcome for this record, the worst first. */
  readonly judgedGroups: readonly JudgedGroup[]
  /** The consumers without a known group, such as those that call `assign()`. */
  readonly consumers: readonly ConsumerHistory[]
  /** Set if the record was dead-lettered, but the headers of the dead-letter record name none of the groups. Describes that record. */
  readonly ungroupedDeadLetterText: string | undefined
}

export function chooseHeadline(conclusions: Conclusions): HistoryHeadline {
  const { evidence, status, judgedGroups, ungroupedDeadLetterText } = conclusions
  const worstGroup = judgedGroups[0]?.history
  const hasGroupWithBadOutcome = worstGroup?.tone === 'bad'
  if (ungroupedDeadLetterText !== undefined && !hasGroupWithBadOutcome)
    return toHeadline(groupWordings['dead-lettered'], ungroupedDeadLetterText)
  // If the record was deleted before a group consumed it, the headline is about that group rather than about the deletion.
  const wasDeletedUnread = worstGroup?.outcome === 'deleted-unread'
  if (status.outcome !== 'visible' && !wasDeletedUnread)
    return toHeadline(chooseRecordWording(status.outcome, conclusions), summarizeRecordOutcome(evidence, status))
  const headline = chooseConsumerHeadline(conclusions)
  const isReassuring = headline.tone !== 'bad' && headline.tone !== 'warn'
  return isReassuring && evidence.identicalRecords.length > 0 ? describeIdenticalRecords(evidence, headline) : headline
}

function toHeadline(
  { tone, main, consequence, fix, setting, caveat, action }: Wording,
  summary: string,
  group: string | null = null,
): HistoryHeadline {
  const rest = joinSentences(summary, consequence)
  return {
    tone,
    main,
    rest,
    group,
    fix: fix === undefined ? null : { text: fix, setting: setting ?? null },
    ...(caveat && { caveat }),
    ...(action && { action }),
  }
}

/** Some deliveries may have gone unobserved, so their number is a range from `atLeast` to `atMost`. */
const hasCertainlyMissedRecord = ({ history }: JudgedGroup): boolean => history.deliveries.atMost === 0

/** Instead of naming a position, the user can search for the record, for example by its key. Without a match, there is no position. */
const hasSearchFoundNothing = ({ position }: RecordEvidence): boolean => position === null
/** `matches` is the result of that search. A gap is a range that could not be searched. */
const isSearchComplete = ({ matches }: RecordEvidence): boolean => matches?.coverage.gaps.length === 0

function chooseRecordWording(outcome: keyof typeof recordWordings, { evidence, status, judgedGroups }: Conclusions): Wording {
  const wording = recordWordings[outcome]
  // Deletion and compaction are routine, unless a group is known to have missed the record.
  const isCleanedUp = outcome === 'deleted' || outcome === 'compacted'
  if (isCleanedUp && !judgedGroups.some(hasCertainlyMissedRecord)) return { tone: 'info', main: wording.main }
  if (outcome === 'not-found' && hasSearchFoundNothing(evidence) && isSearchComplete(evidence))
    return recordCauseWordings['no-match']
  const receivers = judgedGroups.filter(it => it.history.deliveries.atLeast > 0).map(it => it.history.group)
  if (outcome === 'aborted' && receivers.length > 0)
    return { ...wording, consequence: `${formatList(receivers)} received it with read_uncommitted.` }
  return outcome === 'lost' ? chooseLossWording(evidence, status) : wording
}

function chooseLossWording(evidence: RecordEvidence, status: RecordLogStatus): Wording {
  const wording = recordWordings.lost
  if (status.acks === acksAll) return recordCauseWordings['lost-despite-acks']
  if (status.acks !== null) return wording
  // No acknowledgement was seen. If all producers use acks=all, the record was lost before it was acknowledged, which is harmless.
  const observedAcks = evidence.observed.brokers.flatMap(it => it.acks)
  const allUseAcksAll = observedAcks.length > 0 && observedAcks.every(it => it === acksAll)
  return allUseAcksAll ? recordCauseWordings.unacknowledged : wording
}

function chooseConsumerHeadline({ evidence, judgedGroups, consumers }: Conclusions): HistoryHeadline {
  const [worstGroup] = judgedGroups
  const haveAllGroupsSucceeded = worstGroup?.history.tone === 'good'
  if (haveAllGroupsSucceeded && judgedGroups.length > 1)
    return toHeadline(groupWordings.delivered, `Each of the ${plural(judgedGroups.length, 'group')} received and committed it.`)
  if (worstGroup !== undefined) return toHeadline(worstGroup.wording, worstGroup.history.summary, worstGroup.history.group)
  const consumer = consumers.find(it => it.outcome === 'started-after') ?? consumers[0]
  if (consumer !== undefined) return toHeadline(chooseUngroupedWording(consumer), consumer.summary)
  // No consumer is known. If the cause is that consumers cannot join their group, the headline quotes that finding.
  const wording = withFinding(recordCauseWordings['no-consumer'], findJoinProblem(evidence))
  return toHeadline(wording, `No group is known to consume ${evidence.topic}.`)
}

/**
 * `findings` are about the record's topic. If consumers cannot join, their group is never created. The finding then
 * names the affected `groups`, but its subject (`about`) is not a group.
 */
const findJoinProblem = ({ findings }: RecordEvidence) =>
  findings.find(it => it.level === 'problem' && it.groups.length > 0 && it.about.kind !== 'group')

function chooseUngroupedWording({ outcome, events }: ConsumerHistory): Wording {
  if (outcome === 'started-after') return recordCauseWordings['no-group-started-after']
  const hasFetchedRepeatedly = events.length > 1
  return recordCauseWordings[hasFetchedRepeatedly ? 'no-group-repeated' : 'no-group']
}

/** If the log has copies of the record, the user sees it twice although each copy is delivered once. The headline then says so. */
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
  // The partitions whose oldest records were deleted, each with its log start offset.
  const logStarts = evidence.logStarts ?? []
  const failedRead = matches?.coverage.gaps.find(isFailedRead)
  if (failedRead !== undefined) return toSentence(failedRead.message)
  const result = isSearchComplete(evidence) ? `No record in ${topic} matches.` : 'Nothing matches, but the search is incomplete.'
  const first = logStarts[0]
  if (first === undefined) return result
  const others =
    logStarts.length > 1 ? `, and records were deleted from ${plural(logStarts.length - 1, 'other partition')} too` : ''
  return `${result} It may have been deleted: ${topic}-${first.partition} now starts at offset ${formatCount(first.offset)}${others}.`
}

function summarizeRecordOutcome(evidence: RecordEvidence, { outcome, events }: RecordLogStatus): string {
  if (outcome === 'marker') return 'Applications never receive it.'
  if (outcome === 'open-transaction' || outcome === 'behind-transaction')
    return 'Consumers with read_committed cannot receive it yet.'
  if (outcome === 'aborted') return 'Consumers with read_committed never receive it.'
  if (outcome === 'not-found' || outcome === 'unknown') return explainMissingRecord(evidence, events)
  return events.at(-1)?.text ?? ''
}

/** `log.content` says what the log has at the record's offset. */
function explainMissingRecord(evidence: RecordEvidence, events: RecordLogStatus['events']): string {
  const { topic, position, log } = evidence
  if (position === null) return describeNoMatch(evidence)
  if (log === null) return 'The partition could not be read.'
  if (log.content === 'damaged') return 'The log is damaged at this offset.'
  // After a commit, the last stable offset stays at the transaction's first record until the commit marker has been replicated.
  const isAwaitingMarker = log.content === 'committed' && position.offset === log.lastStableOffset
  if (log.content === 'ended' || isAwaitingMarker) return 'Its transaction has just ended.'
  if (log.content === 'missing') return 'The log has no record at this offset, for an unknown reason.'
  const isWithinLog = log.content !== 'outside'
  // The offset has a record, but not the one that is meant: that one was written in another leader epoch.
  if (isWithinLog) return `The record at this offset is from leader epoch ${log.leaderEpoch}.`
  if (events.some(it => it.kind === 'produced')) return 'A leader has accepted it, but consumers cannot fetch it yet.'
  return `This offset has not been written yet: the high watermark of ${topic}-${position.partition} is ${formatCount(log.highWatermark)}.`
}
