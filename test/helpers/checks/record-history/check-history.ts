import { checkGroup } from './check-group.ts'
import { checkRecord, findSubject } from './check-record.ts'
import type { ClientLog, HistorySample } from './client-log.ts'

/**
 * Lists the statements of a history that the clients' log contradicts. It is built on the comments of the contract's types, and
 * shares no code with `records.explain`. "Unknown" is never false.
 */
export function listFalseStatements(log: ClientLog, sample: HistorySample): string[] {
  const subject = findSubject(log, sample)
  const claims = [...checkRecord(subject), ...sample.history.groups.flatMap(group => checkGroup(subject, group))]
  return claims.flatMap(([claim, objection]) => (objection === false ? [] : [`${claim}, but ${objection}`]))
}

const toPercent = (part: number, all: number): number => Math.round((1_000 * part) / Math.max(1, all)) / 10

/** A history that always says "unknown" is never false, and useless. Returns how often each kind of statement is unknown, in percent. */
export function measureUnknowns(samples: readonly HistorySample[]) {
  const groups = samples.flatMap(it => it.history.groups)
  return {
    recordOutcome: toPercent(samples.filter(it => it.history.outcome === 'unknown').length, samples.length),
    groupOutcome: toPercent(groups.filter(it => it.outcome === 'unknown').length, groups.length),
    /** Whether the group has received the record at all. */
    delivery: toPercent(groups.filter(it => it.deliveries.atLeast === 0 && it.deliveries.atMost !== 0).length, groups.length),
    deliveryCount: toPercent(groups.filter(it => it.deliveries.atLeast !== it.deliveries.atMost).length, groups.length),
  }
}

/** One line for each source of evidence. */
export function summarizeSamples(samples: readonly HistorySample[]): string {
  const sources = [...new Set(samples.map(it => it.history.basis.source))].sort()
  const lines = sources.map(source => {
    const some = samples.filter(it => it.history.basis.source === source)
    const times = some.map(it => it.toMs - it.fromMs).sort((one, other) => one - other)
    const speed = `median ${times[times.length >> 1]} ms, slowest ${times.at(-1)} ms`
    return `${source}: ${some.length} histories, ${speed}, unknown in percent: ${JSON.stringify(measureUnknowns(some))}`
  })
  return lines.join('\n')
}
