// A finding tells the user about a problem, a risk or a hint. Each diagnostic check returns drafts, which become findings in three steps:
// 1. Drop each draft that is only an effect of another one about the same client or group. For example, "billing polls too late"
//    explains "billing keeps retrying offset 42", if both happen at the same time.
// 2. Sort the rest, worst first, and merge those that report the same issue, such as one bad setting in ten clients.
// 3. Complete their texts: the headline (`sentence`), the evidence and the fix (`cure`).
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { oncePer } from '../../base/once.ts'
import type { FindingId } from '../../contract/finding-ids.ts'
import type { Finding, FindingLevel, Verdict } from '../../contract/views/findings.ts'
import type { Harm } from './harm.ts'
import { distinct, fitHeadline, joinSentences, mentions, stripBidiControls } from './wording.ts'
import { formatList } from '../../shared/text/lists.ts'

/**
 * The fields of a draft that decide its level. A check can choose the level `risk` or `hint`, but not `problem`. For that, it passes
 * `harm`: proof of damage that the brokers have observed, such as skipped records. If the harm is undefined, the draft is a risk.
 * `harmless` is a sentence that tells the user when they can ignore the finding. It is not shown for a problem.
 */
export type Basis =
  | { readonly harm: Harm | undefined; readonly harmless?: string; readonly level?: never }
  | { readonly level: 'risk'; readonly harmless: string }
  | { readonly level: 'hint'; readonly harmless?: string }

/** What part a draft plays in an incident. Within a level, drafts are sorted in this order. */
const roles = [
  'outage', // Brokers or replicas are unavailable.
  'fault', // The user has injected a fault.
  'error', // The brokers have returned an error to a client.
  'cause', // A reason for a consumer to stall, such as a late poll. Below, a "cause" is any draft that can explain another.
  'redelivery', // A consumer receives the same records again and again.
  'other', // The default.
  'symptom', // An effect, such as a growing lag.
  'advice', // A setting could be better. This never becomes the headline of a page.
] as const
type Role = (typeof roles)[number]

/** A draft with the role on the left can be the cause of drafts with the roles on the right, its effects. It then hides them. */
const explainedRoles: Partial<Readonly<Record<Role, readonly Role[]>>> = {
  fault: ['cause', 'redelivery', 'symptom'],
  error: ['redelivery', 'symptom'],
  cause: ['redelivery', 'symptom'],
  redelivery: ['symptom'],
}
const effectRoles: ReadonlySet<Role> = new Set(Object.values(explainedRoles).flat())

/** `about` is the client, group or other entity that the draft concerns. `lines` are configuration snippets, one per client library. */
export interface DraftContent
  extends Pick<Finding, 'sentence' | 'evidence' | 'cure' | 'about'>,
    Partial<Pick<Finding, 'clients' | 'groups' | 'topics' | 'lines' | 'cost' | 'sinceMs' | 'error'>> {
  readonly id: FindingId
  /** Distinguishes findings of the same kind about the same client or group, for example by their topic. */
  readonly of?: string
  /** Drafts with the same `id` and the same text here are merged, even if they are about different clients or groups. */
  readonly sharedCause?: string
  readonly role?: Role
  /** When it last occurred. Absent for a current state. */
  readonly lastMs?: number
  readonly occurrences?: number
}

/** The result of a check. */
export type Draft = DraftContent & Basis

/** A cause explains effects for this long after it last occurred: an eviction or a stall may follow a session timeout later. */
const aftermathMs = 60_000
const levels: readonly FindingLevel[] = ['problem', 'risk', 'hint']
const tones: Readonly<Record<FindingLevel, Verdict['tone']>> = { problem: 'bad', risk: 'warn', hint: 'info' }

export function determineLevel(basis: Basis): FindingLevel {
  if (basis.level !== undefined) return basis.level
  return basis.harm === undefined ? 'risk' : 'problem'
}

export const isAdvice = (draft: Draft): boolean => draft.role === 'advice'

/** Sorts by level, and within a level by role. */
function compareWorstFirst(one: Draft, other: Draft): number {
  const byLevel = levels.indexOf(determineLevel(one)) - levels.indexOf(determineLevel(other))
  return byLevel || roles.indexOf(one.role ?? 'other') - roles.indexOf(other.role ?? 'other')
}

/** Drafts with the same key are merged. `about.records` is left out, so that the key stays the same if it points to other records. */
export const toDraftKey = ({ id, about, of: qualifier = '', sharedCause }: Draft): string =>
  JSON.stringify([id, sharedCause ?? [{ ...about, records: undefined }, qualifier]])

const namesGroup = ({ groups }: Draft): boolean => groups !== undefined && groups.length > 0

/** Drops the drafts that another one explains, sorts the rest with the worst first, and merges those with the same key. */
export function rankDrafts(drafts: readonly Draft[], nowMs: number): Draft[] {
  const ranked = dropExplainedEffects(drafts, nowMs).sort(compareWorstFirst)
  return [...groupedBy(ranked, toDraftKey).values()].map(mergeDrafts)
}

/** A client or a group that a draft is about. Causes are matched with effects that have the same subject. */
type SubjectKey = `client ${string}` | `group ${string}`

function dropExplainedEffects(drafts: readonly Draft[], nowMs: number): Draft[] {
  const causes = drafts.filter(it => explainedRoles[it.role ?? 'other'] !== undefined)
  const causesBySubject = groupedBy(
    causes.flatMap(cause => listCauseSubjects(cause).map(subject => ({ subject, cause }))),
    it => it.subject,
  )
  const sharedClients = findClientsInSeveralGroups(drafts)
  const hasCauseAt = (subject: SubjectKey, effect: Draft): boolean => {
    // Example: billing and shipping both use the client id "rdkafka". A cause that names only this id could be in either application,
    // so it must not hide an effect in billing.
    const mustNameGroup = sharedClients.has(subject) && namesGroup(effect)
    const candidates = causesBySubject.get(subject) ?? []
    return candidates.some(({ cause }) => (!mustNameGroup || namesGroup(cause)) && explains(cause, effect, nowMs))
  }
  return drafts.filter(draft => !listEffectSubjects(draft).some(subject => hasCauseAt(subject, draft)))
}

/** Returns the subjects that have effects in more than one group. These are client ids that several groups use, such as "rdkafka". */
function findClientsInSeveralGroups(drafts: readonly Draft[]): Set<SubjectKey> {
  const firstGroups = new Map<SubjectKey, string>()
  const sharedSubjects = new Set<SubjectKey>()
  for (const draft of drafts) {
    const group = draft.groups?.[0]
    if (group === undefined) continue
    for (const subject of listEffectSubjects(draft)) {
      if (!firstGroups.has(subject)) firstGroups.set(subject, group)
      if (firstGroups.get(subject) !== group) sharedSubjects.add(subject)
    }
  }
  return sharedSubjects
}

const toClientSubject = (clientId: string): SubjectKey => `client ${clientId}`
const toGroupSubject = (group: string): SubjectKey => `group ${group}`

/** A cause can explain effects on any of its clients and groups. */
function listCauseSubjects({ clients = [], groups = [] }: Draft): SubjectKey[] {
  return [...clients.map(toClientSubject), ...groups.map(toGroupSubject)]
}

/** An effect is matched by its clients, or by its groups if it names no client. Empty for a role that nothing explains. */
function listEffectSubjects({ clients = [], groups = [], role = 'other' }: Draft): SubjectKey[] {
  if (!effectRoles.has(role)) return []
  return clients.length > 0 ? clients.map(toClientSubject) : groups.map(toGroupSubject)
}

function explains(cause: Draft, effect: Draft, nowMs: number): boolean {
  if (!explainedRoles[cause.role ?? 'other']?.includes(effect.role ?? 'other')) return false
  // Clients with the same default id, but in different groups, are different applications.
  const bothNameGroups = namesGroup(cause) && namesGroup(effect)
  if (bothNameGroups && !cause.groups?.some(it => effect.groups?.includes(it))) return false
  // A cause that occurred only once may be a coincidence, so it must not hide redeliveries or symptoms that have become a problem.
  const isRedeliveryOrSymptom = effect.role === 'redelivery' || effect.role === 'symptom'
  const isSingleEvent = (cause.occurrences ?? 1) < 2
  if (isSingleEvent && isRedeliveryOrSymptom && determineLevel(effect) === 'problem') return false
  const effectMs = effect.lastMs ?? nowMs
  const aftermathEndMs = (cause.lastMs ?? nowMs) + aftermathMs
  return effectMs >= (cause.sinceMs ?? 0) && effectMs <= aftermathEndMs
}

/** Keeps the texts of the first draft, which is the worst, and adds the clients, groups and topics of the others. */
function mergeDrafts(drafts: readonly Draft[]): Draft {
  const worst = drafts[0] as Draft
  if (drafts.length === 1) return worst
  const union = (field: 'clients' | 'groups' | 'topics') => distinct(drafts.flatMap(it => it[field] ?? []))
  const clientKeys = distinct(drafts.flatMap(({ about }) => (about.kind === 'clients' ? about.keys : [])))
  const about = worst.about.kind === 'clients' ? { ...worst.about, keys: clientKeys } : worst.about
  return { ...worst, about, clients: union('clients'), groups: union('groups'), topics: union('topics') }
}

export const toFindings = (drafts: readonly Draft[], nowMs: number): Finding[] => rankDrafts(drafts, nowMs).map(toFinding)

/** Thousands of groups may keep the same draft object from one diagnosis to the next, so the result is cached per draft. */
export const toFinding: (draft: Draft) => Finding = oncePer(buildFinding)

function buildFinding(draft: Draft): Finding {
  const { id, about, clients = [], groups = [], topics = [], lines = [], cost = null, sinceMs = null, error } = draft
  const level = determineLevel(draft)
  const sentence = fitHeadline(stripBidiControls(draft.sentence))
  const details = joinSentences(draft.evidence, level !== 'problem' && draft.harmless)
  // The text must stand alone, so unless it mentions all of its topics, it ends with a list of them. The same goes for groups and clients.
  const listUnlessMentioned = (label: string, names: readonly string[]) => {
    const isAnyNameMissing = names.some(it => !mentions(`${sentence} ${details}`, it))
    return isAnyNameMissing && `${label}${names.length === 1 ? '' : 's'}: ${formatList(names)}.`
  }
  const evidence = joinSentences(
    details,
    listUnlessMentioned('Group', groups),
    listUnlessMentioned('Topic', topics),
    listUnlessMentioned('Client', clients),
  )
  const cure = [draft.cure, ...lines.map(({ library, text }) => `With ${library}: ${text}`)].join('\n')
  const texts = { sentence, evidence: stripBidiControls(evidence), cure: stripBidiControls(cure) }
  return {
    id,
    key: toDraftKey(draft),
    level,
    clients,
    groups,
    topics,
    ...texts,
    lines,
    cost,
    sinceMs,
    about,
    ...(error && { error }),
  }
}

/** A verdict is the headline of a page. It shows either a finding, or a plain status such as "All good." */
export function toVerdict(finding: Finding): Verdict {
  return { tone: tones[finding.level], main: finding.sentence, rest: finding.evidence, finding }
}

export const plainVerdict = (tone: Verdict['tone'], main: string, rest = ''): Verdict => ({
  tone,
  main: fitHeadline(stripBidiControls(main)),
  rest: stripBidiControls(rest),
  finding: null,
})
