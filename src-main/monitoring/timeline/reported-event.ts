import type { TimelineEvent, TimelineKind } from '../../contract/views/timeline.ts'
import { bytesText, durationText } from '../../shared/text/amounts.ts'
import { isSecretName } from '../../log-files/metadata/record-descriptions.ts'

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

/** An event that has no id yet. */
export type NewEvent = Omit<TimelineEvent, 'id'>

export interface Similar {
  readonly key: string
  readonly text: (count: number) => string
  /** Combine similar events from the second one on, instead of only when there are many. */
  readonly always?: true
}

/** What a source reports. */
export interface ReportedEvent {
  readonly event: NewEvent
  /**
   * Reported events with the same key become one event when there are many of them in a short time. `text` is then its sentence, for
   * example `1,200 partitions have a new leader`.
   */
  readonly similar: Similar
  /** Names an ongoing event, which an `EventEnd` with the same name ends. Such events are never combined. */
  readonly span?: string
  /** Set for events that every partition goes through when the whole cluster stops and starts again. */
  readonly isRoutineInRestart?: true
}

/** The end of an event that was reported with this `span`. */
export interface EventEnd {
  readonly finished: string
  readonly atMs: number
  /** Continues the sentence of the event: ` and started again`. */
  readonly ending?: string
  /** Replaces the level of the event. */
  readonly level?: NewEvent['level']
  /** Reported instead if no such event is ongoing. */
  readonly otherwise?: ReportedEvent
}

const plain = {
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

/** Creates an event with default values for all fields that `about` does not set. */
export const newEvent = (
  kind: TimelineKind,
  text: string,
  about: Pick<NewEvent, 'atMs'> & Partial<Omit<NewEvent, 'kind' | 'text'>>,
): NewEvent => ({ ...plain, kind, text, ...about })

/** An event lists at most this many of its topics. */
export const eventTopicsMax = 100

/** Reports that some changes came too fast to be recorded. */
export function reportSkipped(changes: string, atMs: number): ReportedEvent {
  const event = newEvent('cluster', `${changes} could not be recorded`, { atMs, reason: 'there were too many at once' })
  return { event, similar: { key: 'skipped', text: count => `Changes could not be recorded ${timesText(count)}` } }
}
