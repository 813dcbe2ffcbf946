// Puts the lag of several consumer groups into a few words, for the text below the headline of a cluster's or a topic's page.
// Examples: "billing is 2 min behind", "The lag of audit is unknown." and "every group is keeping up".
import { formatLag, formatTimeLag } from '../../shared/wording/lag-text.ts'
import { knownLagMs, knownRecords, type TimeLag } from '../../contract/lag.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { GroupStatus } from './cluster-state.ts'

/** A group's lag in the whole cluster or in one topic. */
export type GroupLagStatus = Pick<GroupStatus, 'group' | 'state' | 'lag'> & TimeLag & Partial<Pick<GroupStatus, 'topics'>>

/** A group that is less than this behind is keeping up. Most clients commit only every 5 s, so it may have consumed those records. */
const normalLagMs = 10_000

export const countLagRecords = ({ lag }: GroupLagStatus): number => knownRecords(lag) ?? 0

/** Names the group that is furthest behind. Undefined if none is at least `normalLagMs` behind. */
export function describeWorstLag(groups: readonly GroupLagStatus[]): string | undefined {
  const [worst] = groups.filter(it => countLagRecords(it) > 0).sort((a, b) => (knownLagMs(b) ?? 0) - (knownLagMs(a) ?? 0))
  return worst !== undefined && (knownLagMs(worst) ?? 0) >= normalLagMs
    ? `${worst.group} is ${formatTimeLag(worst, 'sentence')} behind`
    : undefined
}

/** Says how many groups are keeping up. Undefined if no lag is exact, or if a group is somewhat behind or falling behind. */
export function describeGroupsKeepingUp(groups: readonly GroupStatus[]): string | undefined {
  const withExactLag = groups.filter(it => it.lag.kind === 'exact')
  const isAnyBehind = describeWorstLag(withExactLag) !== undefined
  const isAnyFallingBehind = withExactLag.some(it => it.isLagGrowing === true)
  if (withExactLag.length === 0 || isAnyBehind || isAnyFallingBehind) return undefined
  if (withExactLag.length === groups.length) return `${withExactLag.length === 1 ? 'the group' : 'every group'} is keeping up`
  return `${formatCount(withExactLag.length)} of ${plural(groups.length, 'group')} ${withExactLag.length === 1 ? 'is' : 'are'} keeping up`
}

/** Returns a sentence about the groups whose lag is too uncertain to say that all is well. Undefined if there are none. */
export function describeUncertainLag(groups: readonly GroupLagStatus[]): string | undefined {
  return describeLagOfUnknownAge(groups) ?? describeInexactLag(groups)
}

/** Names the group with the highest lag, among those for which the age of the oldest unconsumed record is unknown. */
function describeLagOfUnknownAge(groups: readonly GroupLagStatus[]): string | undefined {
  const withUnknownAge = groups.filter(it => countLagRecords(it) > 0 && it.lagMs === null)
  const [worst] = withUnknownAge.sort((a, b) => countLagRecords(b) - countLagRecords(a))
  return worst === undefined ? undefined : `${worst.group} has a lag of ${formatLag(worst.lag, 'sentence')}.`
}

function describeInexactLag(groups: readonly GroupLagStatus[]): string | undefined {
  const isUnused = ({ state, topics }: GroupLagStatus) => state === 'Empty' && topics?.length === 0
  const inexact = groups.filter(it => it.lag.kind !== 'exact' && !isUnused(it))
  if (inexact.length === 0) return undefined
  const partly = inexact.some(it => it.lag.kind === 'at-least') ? 'partly ' : ''
  return `The lag of ${formatList(inexact.map(it => it.group))} is ${partly}unknown.`
}
