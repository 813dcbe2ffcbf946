// Chooses the consumer groups to examine in one round of the diagnosis. The candidates are the *suspects*: groups that may have a problem.
// Example: there are 300 suspects, and a round takes 200. A group whose page is open comes first. Next are the groups that have no result
// yet, highest lag first, and then the groups with the oldest results.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { foregroundOffsetsMax } from '../../sampling/polling/schedule.ts'
import { hasOffsetOutOfRange } from './suspect-groups.ts'

type Sampler = ConnectionMonitor['sampler']

interface SelectionInput {
  readonly sampler: Sampler
  /** The groups with a member that looks wrong, for example because it has stopped sending requests. */
  readonly withMemberIssues: ReadonlySet<string>
  /** When each suspect was last examined, and its revision at that time. The revision increases whenever a group or its lag changes. */
  readonly lastResults: ReadonlyMap<string, { readonly roundNumber: number; readonly revision: number }>
}

const examinedPerRound = 200

/** Returns as many suspects as a round can examine, the most urgent first. */
export function selectMostUrgentSuspects(suspects: readonly ListedSampledGroup[], input: SelectionInput): ListedSampledGroup[] {
  const byPriority = groupedBy(suspects, ({ group }) => findPriority(group, input))
  const listSuspects = (priority: Priority) => byPriority.get(priority) ?? []
  return [
    ...listSuspects('every round'),
    ...listSuspects('urgent first result'),
    ...takeHighestLags(listSuspects('first result'), input),
    ...takeOldestResults(listSuspects('refresh'), input),
  ].slice(0, examinedPerRound)
}

type Priority = 'every round' | 'urgent first result' | 'first result' | 'refresh'

function findPriority(group: string, { sampler, withMemberIssues, lastResults }: SelectionInput): Priority {
  if (sampler.onScreen.groups.isOpen(group) || withMemberIssues.has(group)) return 'every round'
  if (lastResults.has(group)) return 'refresh'
  const lagSample = sampler.group(group)?.now
  const isVisible = sampler.onScreen.groups.has(group)
  const isUrgent = lagSample === undefined || isVisible || hasOffsetOutOfRange(lagSample)
  return isUrgent ? 'urgent first result' : 'first result'
}

/** Returns at most one round's suspects, highest lag first. An unknown lag counts as no lag. */
function takeHighestLags(suspects: readonly ListedSampledGroup[], { sampler }: SelectionInput): ListedSampledGroup[] {
  return takeHighest(suspects, examinedPerRound, ({ group }) => {
    const lag = sampler.group(group)?.now.lag
    const records = lag === undefined ? null : knownRecords(lag)
    // `takeHighest` leaves out a score of 0, but a group without lag must be examined too.
    return (records ?? 0) + 1
  })
}

/** Returns at most one round's suspects, oldest result first. Each of the given suspects must have a result. */
function takeOldestResults(suspects: readonly ListedSampledGroup[], { lastResults }: SelectionInput): ListedSampledGroup[] {
  // `takeHighest` needs positive scores. Results from the rounds 0, 1 and 2 score 1, 1/2 and 1/3.
  return takeHighest(suspects, examinedPerRound, ({ group }) => 1 / (1 + lastResults.get(group)!.roundNumber))
}

/**
 * In a large cluster, the sampler polls each group only now and then, so many suspects are unchanged or lack data. This divides the
 * suspects that need a new result into those that can be examined now, and those for which the caller must request the members first.
 * Suspects that are waiting for a lag sample are in neither list.
 */
export function triageSuspects(
  suspects: readonly ListedSampledGroup[],
  input: SelectionInput,
): { readonly examinable: readonly ListedSampledGroup[]; readonly lackingMembers: readonly ListedSampledGroup[] } {
  const outdated = suspects.filter(it => needsNewResult(it, input))
  const byMissingData = groupedBy(outdated, it => findMissingData(input.sampler, it))
  return { examinable: byMissingData.get('nothing') ?? [], lackingMembers: byMissingData.get('members') ?? [] }
}

function needsNewResult(
  { group, revision }: ListedSampledGroup,
  { sampler, withMemberIssues, lastResults }: SelectionInput,
): boolean {
  if (withMemberIssues.has(group)) return true
  if (sampler.onScreen.groups.isOpen(group) && !hasManyPartitions(sampler, group)) return true
  const lastResult = lastResults.get(group)
  return lastResult === undefined || lastResult.revision !== revision
}

/** A group with many partitions takes long to describe and to examine, so it gets no extra updates while its page is open. */
export function hasManyPartitions(sampler: Sampler, group: string): boolean {
  return (sampler.group(group)?.partitionCount ?? 0) > foregroundOffsetsMax
}

/** A group's members count as unknown if they were described more than this long before its lag was sampled. */
const descriptionMaxAgeMs = 60_000

function findMissingData(sampler: Sampler, { group, state, error }: SampledGroup): 'lag sample' | 'members' | 'nothing' {
  const lagSample = sampler.group(group)?.now
  if (lagSample === undefined || lagSample.asOfMs === null) return 'lag sample'
  // If the offsets are unreadable, the result says just that, and needs no other data.
  if (error !== null || lagSample.isStale) return 'nothing'
  if (needsSecondSample(sampler, group, lagSample)) return 'lag sample'
  if (state === 'Empty') return 'nothing'
  const describedMs = sampler.describedMs(group)
  const areMembersKnown = describedMs !== null && describedMs >= lagSample.asOfMs - descriptionMaxAgeMs
  return areMembersKnown ? 'nothing' : 'members'
}

/** Nearly every active group has some lag, and only a second sample shows whether it is moving. Urgent cases do not wait for that. */
function needsSecondSample(sampler: Sampler, group: string, lagSample: GroupLag): boolean {
  // `stepMs` is the time since the previous sample.
  const hasPreviousSample = Number.isFinite(lagSample.stepMs)
  if (hasPreviousSample) return false
  const isUrgent = hasOffsetOutOfRange(lagSample) || sampler.onScreen.groups.isOpen(group)
  return !isUrgent
}
