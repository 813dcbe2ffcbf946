// Ranks and merges the drafts that checks return, and words them as the findings that users see. A finding has a level (problem,
// risk or hint), a headline (`sentence`), `evidence` and a fix (`cure`). A "verdict" is a finding or a status as a page's headline.
// A draft also has a role, which decides whether it explains another draft about the same "subject" (a client or a group).
// Example: "billing polls too late" (role `cause`) hides "billing keeps retrying offset 42" (role `redelivery`) at the same time.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { oncePer } from '../../base/once.ts'
import type { FindingId } from '../../contract/finding-ids.ts'
import type { Finding, FindingLevel, Verdict } from '../../contract/views/findings.ts'
import type { Harm } from './harm.ts'
import { distinct, fitHeadline, joinSentences, mentions, stripBidiControls } from './wording.ts'
import { formatList } from '../../shared/text/lists.ts'

/**
 * What a finding rests on. A check cannot choose the level `problem`: it can only present harm that the brokers observed. Everything else
 * is at most a risk, which has to state its harmless explanation.
 */
export type Basis =
  | { readonly harm: Harm | undefined; readonly harmless?: string; readonly level?: never }
  | { readonly level: 'risk'; readonly harmless: string }
  | { readonly level: 'hint'; readonly harmless?: string }

/** In the order of their rank within a level. */
const roles = ['outage', 'fault', 'error', 'cause', 'redelivery', 'other', 'symptom', 'advice'] as const
/**
 * A draft hides the drafts that it explains, if they are about the same client or group: see `explainedRoles`. A `fault` was injected,
 * and an `error` came from the brokers. `advice` concerns settings, and never becomes the headline of a page.
 */
type Role = (typeof roles)[number]

const explainedRoles: Partial<Readonly<Record<Role, readonly Role[]>>> = {
  fault: ['cause', 'redelivery', 'symptom'],
  error: ['redelivery', 'symptom'],
  cause: ['redelivery', 'symptom'],
  redelivery: ['symptom'],
}
const effectRoles: ReadonlySet<Role> = new Set(Object.values(explainedRoles).flat())

export interface DraftContent
  extends Pick<Finding, 'sentence' | 'evidence' | 'cure' | 'about'>,
    Partial<Pick<Finding, 'clients' | 'groups' | 'topics' | 'lines' | 'cost' | 'sinceMs' | 'error'>> {
  readonly id: FindingId
  /** Distinguishes findings of the same kind about the same subject. */
  readonly of?: string
  /** Drafts with the same id and the same shared cause are merged, whatever their subject. */
  readonly sharedCause?: string
  readonly role?: Role
  /** When it last occurred. Absent for a current state. */
  readonly lastMs?: number
  readonly occurrences?: number
}

/** The result of a check. Only `toFindings` turns drafts into findings. */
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
/** Lower ranks come first: by level, and within a level by role. */
const computeRank = (draft: Draft): number =>
  levels.indexOf(determineLevel(draft)) * roles.length + roles.indexOf(draft.role ?? 'other')

/** Drafts with the same key are merged. The records that a draft points to may change, so they are not part of it. */
export const toDraftKey = ({ id, about, of = '', sharedCause }: Draft): string =>
  JSON.stringify([id, sharedCause ?? [{ ...about, records: undefined }, of]])

const namesGroup = ({ groups }: Draft): boolean => groups !== undefined && groups.length > 0

/** Leaves out what another draft explains, merges drafts with one cause, and sorts the rest: worst first, and causes before effects. */
export function rankDrafts(drafts: readonly Draft[], nowMs: number): Draft[] {
  const causes = drafts.filter(it => explainedRoles[it.role ?? 'other'] !== undefined)
  const causesBySubject = groupedBy(
    causes.flatMap(cause => listCauseSubjects(cause).map(subject => ({ subject, cause }))),
    it => it.subject,
  )
  const sharedSubjects = findSharedSubjects(drafts)
  const isExplained = (draft: Draft) =>
    listEffectSubjects(draft).some(subject => {
      // A cause that names no group cannot tell which of several groups with one client id it affects.
      const isAmbiguous = (cause: Draft) => sharedSubjects.has(subject) && !namesGroup(cause) && namesGroup(draft)
      return causesBySubject.get(subject)?.some(({ cause }) => !isAmbiguous(cause) && explains(cause, draft, nowMs))
    })
  const ranked = drafts.filter(it => !isExplained(it)).sort((one, other) => computeRank(one) - computeRank(other))
  return [...groupedBy(ranked, toDraftKey).values()].map(mergeDrafts)
}

/** Returns the subjects that have effects in more than one group. These are client ids that several groups use, such as "rdkafka". */
function findSharedSubjects(drafts: readonly Draft[]): Set<string> {
  const firstGroups = new Map<string, string>()
  const sharedSubjects = new Set<string>()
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

const toClientSubject = (clientId: string): string => `client ${clientId}`
const toGroupSubject = (group: string): string => `group ${group}`

/** A cause can explain effects on any of its clients and groups. */
function listCauseSubjects({ clients = [], groups = [] }: Draft): string[] {
  return [...clients.map(toClientSubject), ...groups.map(toGroupSubject)]
}

/** An effect is matched by its clients, or by its groups if it names no client. Empty for a role that nothing explains. */
function listEffectSubjects({ clients = [], groups = [], role = 'other' }: Draft): string[] {
  if (!effectRoles.has(role)) return []
  return clients.length > 0 ? clients.map(toClientSubject) : groups.map(toGroupSubject)
}

function explains(cause: Draft, effect: Draft, nowMs: number): boolean {
  if (!explainedRoles[cause.role ?? 'other']?.includes(effect.role ?? 'other')) return false
  // Clients with the same default id can be different applications, which their groups reveal.
  const bothNameGroups = namesGroup(cause) && namesGroup(effect)
  if (bothNameGroups && !cause.groups?.some(it => effect.groups?.includes(it))) return false
  // A single event may be a coincidence, so it must not hide lasting harm.
  const isLastingHarm = effect.role !== 'cause' && determineLevel(effect) === 'problem'
  const isSingleEvent = (cause.occurrences ?? 1) < 2
  if (isLastingHarm && isSingleEvent) return false
  const atMs = effect.lastMs ?? nowMs
  return atMs >= (cause.sinceMs ?? 0) && atMs <= (cause.lastMs ?? nowMs) + aftermathMs
}

function mergeDrafts(drafts: readonly Draft[]): Draft {
  const worst = drafts[0] as Draft
  if (drafts.length === 1) return worst
  const union = (field: 'clients' | 'groups' | 'topics') => distinct(drafts.flatMap(it => it[field] ?? []))
  const keys = distinct(drafts.flatMap(({ about }) => (about.kind === 'clients' ? about.keys : [])))
  const about = worst.about.kind === 'clients' ? { ...worst.about, keys } : worst.about
  return { ...worst, about, clients: union('clients'), groups: union('groups'), topics: union('topics') }
}

export const toFindings = (drafts: readonly Draft[], nowMs: number): Finding[] => rankDrafts(drafts, nowMs).map(toFinding)

/** Thousands of groups may keep their drafts from round to round, so each is worded only once. */
export const toFinding: (draft: Draft) => Finding = oncePer(wordFinding)

function wordFinding(draft: Draft): Finding {
  const { id, about, clients = [], groups = [], topics = [], lines = [], cost = null, sinceMs = null, error } = draft
  const level = determineLevel(draft)
  const sentence = fitHeadline(stripBidiControls(draft.sentence))
  const details = joinSentences(draft.evidence, level !== 'problem' && draft.harmless)
  // The text must stand alone, so it ends with the names that it has not mentioned in full.
  const listUnmentioned = (label: string, names: readonly string[]) => {
    const unmentionedNames = names.filter(it => !mentions(`${sentence} ${details}`, it))
    return unmentionedNames.length > 0 && `${label}${names.length === 1 ? '' : 's'}: ${formatList(names)}.`
  }
  const evidence = joinSentences(
    details,
    listUnmentioned('Group', groups),
    listUnmentioned('Topic', topics),
    listUnmentioned('Client', clients),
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

export function toVerdict(finding: Finding): Verdict {
  return { tone: tones[finding.level], main: finding.sentence, rest: finding.evidence, finding }
}

export const plainVerdict = (tone: Verdict['tone'], main: string, rest = ''): Verdict => ({
  tone,
  main: fitHeadline(stripBidiControls(main)),
  rest: stripBidiControls(rest),
  finding: null,
})
