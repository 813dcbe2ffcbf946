// A group's history has a certain part, which was sampled, and may begin with an estimated one, which relies on record timestamps.
// The same checks run on the certain part and on the whole. Only the former can raise a finding; the latter dates it, or anticipates it.
import type { GroupDiagnosis } from '../../contract/views/findings.ts'
import type { GroupProgress } from '../../sampling/progress/progress.ts'
import { type Draft, plainVerdict, toFindings, toVerdict } from '../finding.ts'
import { isOpen } from '../lifetime.ts'
import { joinSentences } from '../wording.ts'
import { examineGroup } from './diagnose-group.ts'
import { ratesKnownAfterMs } from './group-context.ts'
import type { GroupInput } from './group-input.ts'
import type { LagTotal } from './trend/lag-points.ts'

const caveat = 'This relies on record timestamps, so a producer that delivers late would look the same.'

export function examineHistory(
  input: GroupInput & { readonly progress: GroupProgress },
  pastTotals: readonly LagTotal[] | undefined,
): ReturnType<typeof examineGroup> {
  const certain = examineGroup(input)
  const { estimate } = input.progress
  if (estimate === undefined || pastTotals === undefined) return certain
  const totals = joinTotals(pastTotals, input.totals ?? [], estimate)
  const whole = examineGroup({
    ...input,
    detail: omitEarlyRates(input.detail, input.progress),
    progress: estimate,
    totals,
    rebalancesSinceMs: input.progress.startedMs,
  })

  const findEarlier = (draft: Draft) =>
    whole.drafts.find(it => it.id === draft.id && (it.sinceMs ?? Infinity) < (draft.sinceMs ?? Infinity))
  const drafts = certain.drafts.map(draft => findEarlier(draft) ?? draft)
  const nowMs = input.detail.asOfMs
  const findings = toFindings([...(input.clientDrafts ?? []), ...drafts], nowMs)
  const isConfirmed = ({ id }: Draft) => certain.drafts.some(it => it.id === id)
  const [anticipated] = toFindings(
    whole.drafts.filter(it => isOpen(it) && !isConfirmed(it)),
    nowMs,
  )
  const isContradicted = certain.drafts.some(({ id }) => !whole.drafts.some(it => it.id === id))
  const base = isContradicted ? certain.diagnosis : whole.diagnosis
  const diagnosis: GroupDiagnosis = {
    ...base,
    findings,
    verdict: findings[0] === undefined ? base.verdict : toVerdict(findings[0]),
  }
  if (anticipated === undefined) return { diagnosis, drafts }

  const { sentence, evidence, sinceMs, isSinceBound, about, id } = anticipated
  const rest = joinSentences(evidence, caveat)
  const { members, standing } = certain.diagnosis
  const unconfirmed = { id, sentence, evidence: rest, sinceMs, about, ...(isSinceBound && { isSinceBound }) }
  // A hint such as "no consumers" must not hide that they had hung before sampling began.
  const isHeadline = findings.every(it => it.level === 'hint' && anticipated.level !== 'hint')
  const verdict = isHeadline ? plainVerdict('warn', `Unconfirmed: ${sentence}`, rest) : diagnosis.verdict
  return { diagnosis: { ...diagnosis, members, standing, verdict, unconfirmed }, drafts }
}

/** The rates of the first few samples depend on single batches, so those of the past are better. */
function omitEarlyRates(detail: GroupInput['detail'], { watchedSinceMs }: GroupProgress): GroupInput['detail'] {
  const isEarly = detail.asOfMs - watchedSinceMs < ratesKnownAfterMs
  return isEarly ? { ...detail, summary: { ...detail.summary, lagGrowthPerSecond: null } } : detail
}

/** A reset since the past was read makes it irrelevant to the trend. */
function joinTotals(past: readonly LagTotal[], sampled: readonly LagTotal[], { resetMs }: GroupProgress): LagTotal[] {
  const firstSampledMs = sampled[0]?.atMs ?? Infinity
  return [...past.filter(it => it.atMs < firstSampledMs && it.atMs >= resetMs), ...sampled]
}
