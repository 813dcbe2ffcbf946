// The one list of a connection's findings. Checks derive what is open from the evidence, so the list only remembers what has ended.
import { isDeepStrictEqual } from 'node:util'
import { groupedBy } from '../../broker-core/kafka/base/grouped-by.ts'
import type { Finding, GroupDiagnosis, Verdict } from '../contract/views/findings.ts'
import {
  type Draft,
  isAdvice,
  isAlarm,
  listUnexplained,
  mergeEqualDrafts,
  type Sighting,
  toFinding,
  toVerdict,
} from './finding.ts'
import { Incidents } from './incidents.ts'
import { isOpen } from './lifetime.ts'
import { joinSentences } from './wording.ts'

type Closure = NonNullable<Finding['closed']>

export interface ListedDrafts {
  /** Worst first, without those that another one explains. */
  readonly open: readonly Draft[]
  /** The closed ones, newest first. */
  readonly earlier: readonly Draft[]
}

/** This many closed alarms are kept, and as many other findings about clients. */
const earlierMax = 50

const getKey = (draft: Draft): string => toFinding(draft).key
const toOccurrenceKey = (draft: Draft): string => `${draft.lastMs} ${getKey(draft)}`

/** Whether `later`, which has the same key, is a separate incident. Only alarms are listed once for each incident. */
const endedBefore = (draft: Draft, later: Draft): boolean =>
  isAlarm(draft) && draft.sinceMs !== later.sinceMs && (draft.closed?.atMs ?? Infinity) <= (later.sinceMs ?? -Infinity)

export class FindingList {
  /** The drafts that have not been seen to end. */
  #open = new Map<string, Sighting>()
  #earlier: readonly Draft[] = []
  #closures = new Map<string, Closure>()
  readonly #incidents = new Incidents()

  listOpen(): Sighting[] {
    return [...this.#open.values()]
  }

  /** Keeps a closed event closed until it occurs again, even if its application returns or the evidence of its recovery is overwritten. */
  keepClosed(drafts: readonly Draft[]): Draft[] {
    const previousClosures = this.#closures
    this.#closures = new Map()
    return drafts.map(draft => {
      const closed = draft.lastMs === undefined ? undefined : (previousClosures.get(toOccurrenceKey(draft)) ?? draft.closed)
      if (closed === undefined || (draft.mayReopen && closed === draft.closed)) return draft
      this.#closures.set(toOccurrenceKey(draft), closed)
      return isDeepStrictEqual(closed, draft.closed) ? draft : { ...draft, closed }
    })
  }

  /** `explainAbsence` tells why an open draft is no longer reported. It returns undefined if its subject could not be examined. */
  update(drafts: readonly Draft[], nowMs: number, explainAbsence: (draft: Draft) => Closure['by'] | undefined): ListedDrafts {
    const unexplained = listUnexplained(drafts, nowMs)
    const narrow = (draft: Draft) => this.#incidents.narrow(draft, nowMs, this.#open.get(getKey(draft))?.draft.sinceMs)
    const open = mergeEqualDrafts(unexplained.filter(isOpen)).map(narrow)
    const openEventKeys = new Set(open.filter(it => it.lastMs !== undefined).map(getKey))
    const closed = mergeEqualDrafts(unexplained.filter(it => !isOpen(it) && !openEventKeys.has(getKey(it)))).map(narrow)
    // A symptom that its cause has replaced is still reported, and has not ended.
    const reportedKeys = new Set(drafts.map(getKey))
    this.#incidents.retain(reportedKeys)
    const previouslyOpen = this.#open
    this.#open = new Map(open.map(draft => [getKey(draft), { draft, seenMs: nowMs }]))
    for (const [key, entry] of previouslyOpen) {
      if (reportedKeys.has(key)) continue
      const by = explainAbsence(entry.draft)
      if (by === undefined) this.#open.set(key, entry)
      else closed.push({ ...(entry.draft.pastCause ?? entry).draft, closed: { atMs: entry.seenMs, by } })
    }
    this.#addEarlier(closed)
    return { open, earlier: this.#earlier }
  }

  #addEarlier(closed: readonly Draft[]): void {
    const byKey = new Map<string, readonly Draft[]>(groupedBy(this.#earlier, getKey))
    for (const draft of closed) {
      const entries = byKey.get(getKey(draft)) ?? []
      const known = entries.find(it => !endedBefore(it, draft) && !endedBefore(draft, it))
      // An entry keeps its text unless it has occurred again, so that it is sent to the UI only once.
      if (known === undefined || known.occurrences !== draft.occurrences)
        byKey.set(getKey(draft), [draft, ...entries.filter(it => it !== known)])
    }
    const hasEnded = (draft: Draft) => {
      const current = this.#open.get(getKey(draft))
      return current === undefined || endedBefore(draft, current.draft)
    }
    const newestFirst = [...byKey.values()]
      .flat()
      .filter(hasEnded)
      .sort((one, other) => (other.closed?.atMs ?? 0) - (one.closed?.atMs ?? 0))
    const kept = new Set([
      ...newestFirst.filter(isAlarm).slice(0, earlierMax),
      ...newestFirst.filter(it => !isAlarm(it) && it.about.kind === 'clients').slice(0, earlierMax),
    ])
    this.#earlier = newestFirst.filter(it => kept.has(it))
  }
}

export const toEarlierField = (drafts: readonly Draft[]): { earlier?: Finding[] } =>
  drafts.length === 0 ? {} : { earlier: drafts.map(toFinding) }

/** Replaces what the examination of a single group has found with that group's part of the list. */
export function selectForGroup(group: string, diagnosis: GroupDiagnosis, { open, earlier }: ListedDrafts): GroupDiagnosis {
  const namesGroup = (draft: Draft) => !isAdvice(draft) && draft.groups?.includes(group) === true
  // A cause that names only a client, such as a denied Fetch, belongs to the group whose symptom it has replaced.
  const listedKeys = new Set(open.filter(namesGroup).map(getKey))
  const explainedClients = new Set(diagnosis.findings.flatMap(it => (listedKeys.has(it.key) ? [] : it.clients)))
  const explainsGroup = (draft: Draft) =>
    isAlarm(draft) && !draft.groups?.length && draft.clients?.some(it => explainedClients.has(it))
  const findings = open.filter(it => namesGroup(it) || explainsGroup(it)).map(toFinding)
  const [worst] = findings
  // The page must still say that the group cannot be examined, if its worst finding is from the last examination.
  const isUnknown = diagnosis.topicLags === undefined && worst?.about.kind === 'group'
  const { unconfirmed } = diagnosis
  const isUnconfirmedHeadline = unconfirmed !== undefined && diagnosis.verdict.finding === null && worst?.level === 'hint'
  const addUnconfirmed = (verdict: Verdict): Verdict =>
    unconfirmed
      ? { ...verdict, rest: joinSentences(verdict.rest, `Unconfirmed: ${unconfirmed.sentence}`, unconfirmed.evidence) }
      : verdict
  return {
    ...diagnosis,
    ...(worst && {
      findings,
      verdict: isUnknown || isUnconfirmedHeadline ? diagnosis.verdict : addUnconfirmed(toVerdict(worst)),
    }),
    ...toEarlierField(earlier.filter(namesGroup)),
  }
}
