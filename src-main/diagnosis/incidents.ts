// The brokers count events since the last reset. This splits those totals at each recovery that the diagnosis has seen.
import { type Draft, toFinding } from './finding.ts'
import { joinSentences } from './wording.ts'

interface Incident {
  /** The draft as its check last reported it, at `seenMs`. */
  readonly draft: Draft
  readonly seenMs: number
  /** Absent for the first incident. */
  readonly start?: { readonly atMs: number; readonly earlierOccurrences: number }
}

export class Incidents {
  readonly #latest = new Map<string, Incident>()

  /** Limits an event's start and count to its latest incident. `openSinceMs` is set if the finding is already open, as a suspicion. */
  narrow(draft: Draft, nowMs: number, openSinceMs: number | null | undefined): Draft {
    const { lastMs, closed } = draft
    if (lastMs === undefined || draft.pastCause !== undefined) return draft
    const { key } = toFinding(draft)
    const previous = this.#latest.get(key)
    let incident: Incident = { ...previous, draft, seenMs: nowMs }
    if (previous?.draft.closed !== undefined && lastMs > (previous.draft.lastMs ?? 0)) {
      const isTooBrief = draft.recovery !== undefined && closed?.by === 'recovery' && closed.atMs <= lastMs
      if (isTooBrief) return describeIncident(previous)
      const earlierOccurrences = previous.draft.occurrences ?? 0
      // Of several new occurrences, only the time of the last is known.
      const firstMs = draft.occurrences === earlierOccurrences + 1 ? lastMs : Math.min(lastMs, previous.seenMs)
      incident = { ...incident, start: { atMs: openSinceMs ?? firstMs, earlierOccurrences } }
    }
    this.#latest.set(key, incident)
    return describeIncident(incident)
  }

  retain(keys: ReadonlySet<string>): void {
    for (const key of this.#latest.keys()) if (!keys.has(key)) this.#latest.delete(key)
  }
}

function describeIncident({ draft, start }: Incident): Draft {
  // Some checks start to count again by themselves.
  if (start === undefined || (draft.sinceMs ?? 0) >= start.atMs) return draft
  const { occurrences, evidence } = draft
  return {
    ...draft,
    sinceMs: start.atMs,
    evidence: joinSentences(evidence, 'Totals include earlier incidents.'),
    ...(occurrences !== undefined && { occurrences: Math.max(1, occurrences - start.earlierOccurrences) }),
  }
}
