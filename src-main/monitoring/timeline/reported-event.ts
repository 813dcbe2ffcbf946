// What the sources of a timeline hand over to it. Most reports are instant events, such as an election. An event with a duration, such as
// a broker that is down, is reported twice: once when it begins, with a name (`span`), and again as an `EventEnd` with the same name.
import type { TimelineEvent, TimelineKind } from '../../contract/views/timeline.ts'
import { bytesText, durationText } from '../../shared/text/amounts.ts'
import { isSecretName } from '../../log-files/metadata/record-descriptions.ts'

/** An event that has no id yet. */
export type NewEvent = Omit<TimelineEvent, 'id'>

/** How a burst of similar events is combined into one. */
export interface CombineRule {
  /** Events with the same key are similar. */
  readonly key: string
  /** The sentence of the combined event, for example `1,200 partitions have a new leader`. */
  readonly text: (count: number) => string
  /** Combine similar events from the second one on, instead of only when there are many. */
  readonly always?: true
}

/** A placeholder for the report of an ongoing event, which the timeline does not combine with others. */
export const neverCombined: CombineRule = { key: '', text: () => '' }

export type TimelineReport = ReportedEvent | EventEnd

export const isEventEnd = (report: TimelineReport): report is EventEnd => 'endedSpan' in report

export interface ReportedEvent {
  readonly event: NewEvent
  readonly similar: CombineRule
  /** Names an ongoing event, which an `EventEnd` with the same name ends. Such events are never combined. */
  readonly span?: string
  /** Set for events that every partition goes through when the whole cluster stops and starts again. */
  readonly isRoutineInRestart?: true
}

/** Ends an ongoing event. */
export interface EventEnd {
  /** The `span` with which the event was reported. */
  readonly endedSpan: string
  readonly atMs: number
  /** Continues the sentence of the event: ` and started again`. */
  readonly ending?: string
  /** Replaces the level of the event. */
  readonly level?: NewEvent['level']
  /** Reported instead if no such event is ongoing. */
  readonly fallbackReport?: ReportedEvent
}

const defaultFields = {
  sinceMs: null,
  untilMs: null,
  isOpen: false,
  level: 'info',
  reason: null,
  topic: null,
  partition: null,
  offset: null,
  group: null,
  brokerId: null,
  transactionalId: null,
  topics: [],
  count: 1,
} as const

/** Creates an event with default values for all fields that `fields` does not set. */
export const newEvent = (
  kind: TimelineKind,
  text: string,
  fields: Pick<NewEvent, 'atMs'> & Partial<Omit<NewEvent, 'kind' | 'text'>>,
): NewEvent => ({ ...defaultFields, kind, text, ...fields })

/** An event lists at most this many of its topics. */
export const eventTopicsMax = 100

/** Reports that some changes came too fast to be recorded. */
export function reportSkipped(changes: string, atMs: number): ReportedEvent {
  const event = newEvent('cluster', `${changes} could not be recorded`, { atMs, reason: 'there were too many at once' })
  return { event, similar: { key: 'skipped', text: count => `Changes could not be recorded ${timesText(count)}` } }
}

/** `once`, `12 times`. */
export const timesText = (count: number): string => (count === 1 ? 'once' : `${count.toLocaleString('en-US')} times`)

/** The value of a setting, with its meaning if it is a time or a size: `604800000 (7 d)`. */
export function settingText(name: string, value: string): string {
  const amount = /^\d+$/.test(value) ? Number(value) : 0
  if (amount < 1_000) return value
  if (name.endsWith('.ms')) return `${value} (${durationText(amount)})`
  return name.endsWith('.bytes') ? `${value} (${bytesText(amount)})` : value
}

/** Describes a config change without revealing secrets. `value` is null if the config was removed. */
export function settingChange(name: string, before: string | undefined, value: string | null): string {
  if (isSecretName(name)) return `${name} ${value === null ? 'removed' : 'changed'}`
  if (value === null) return `${name} reset to its default (was ${settingText(name, before ?? '')})`
  const now = settingText(name, value)
  return before === undefined ? `${name} set to ${now}` : `${name} changed from ${settingText(name, before)} to ${now}`
}
