import { momentParts, momentsFromParts } from './key-moments.ts'
import type { KeyMoments } from './key-moments.ts'
import type { Address } from './addresses.ts'
import { storagePartFromPath, storagePartToPath } from './storage-part.ts'
import type { StoragePart } from './storage-part.ts'
import { defined } from './timeline-route.ts'

export const topicViews = ['messages', 'dead-letters', 'keys', 'partitions', 'consumers', 'storage', 'config'] as const
export type TopicView = (typeof topicViews)[number]

/** Where the messages of a topic open: at one record, or at a time. */
export type TopicStart =
  | { readonly kind: 'record'; readonly partition: number; readonly offset: number }
  | { readonly kind: 'time'; readonly timestampMs: number }

/** A link to it shows somebody else the same records. */
export interface MessagesShown {
  /** `oldest`, `time`, `between`, `offset`, … as in the menu. */
  readonly start?: string
  readonly offset?: string
  readonly timestampMs?: number
  readonly untilMs?: number
  readonly partitions?: readonly number[]
  readonly isolation?: string
  readonly markers?: string
  /** Text that narrows the loaded rows. */
  readonly filter?: string
  /** What the search field holds, if that is not plain text and was not searched for. */
  readonly typed?: string
  /** What the topic is searched for, from the position. */
  readonly search?: string
  /** The record in the inspector, as `partition:offset`. */
  readonly selected?: string
}

export interface TopicChoice {
  readonly topic: string
  readonly view: TopicView
  readonly at?: TopicStart
  /** The record whose lookup on disk is explained; only for `storage`. */
  readonly seek?: { readonly partition: number; readonly offset: number }
  /**
   * The part of its files that is shown, or the whole topic if absent; only for `storage`. In the list of partitions, the row of this one is
   * highlighted.
   */
  readonly part?: StoragePart
  /** What the messages show, as far as somebody has changed it; only for `messages`. */
  readonly shown?: MessagesShown
  /** The moments that the table of keys shows and compares. */
  readonly moments?: KeyMoments
}

/** For example `orders/messages/record/3/1200`. */
export const topicAddress: Address<TopicChoice> = {
  write: choice => [choice.topic, choice.view, ...partsOf(choice)],
  read([topic = '', viewText, ...rest]) {
    const view = topicViews.find(known => known === viewText)
    return view === undefined || topic === '' ? undefined : { topic, view, ...choiceOf(view, rest) }
  },
}

/** The storage view has `part`, or `seek` until something else is selected. `at` is kept only while the tab is open. */
function partsOf({ view, at, seek, part, moments, shown }: TopicChoice): string[] {
  if (view === 'messages') return [...startParts(at), ...shownParts(shown)]
  if (view === 'keys') return momentParts(moments)
  if (view === 'partitions' && part !== undefined) return storagePartToPath({ partition: part.partition })
  if (view !== 'storage') return startParts(at)
  if (part !== undefined) return storagePartToPath(part)
  return startParts(seek === undefined ? undefined : { kind: 'record', ...seek })
}

const startParts = (at: TopicStart | undefined): string[] => {
  if (at === undefined) return []
  return at.kind === 'time' ? ['time', String(at.timestampMs)] : ['record', String(at.partition), String(at.offset)]
}

function choiceOf(view: TopicView, parts: readonly string[]): Omit<TopicChoice, 'topic' | 'view'> {
  if (view === 'keys') {
    const moments = momentsFromParts(parts)
    return moments === undefined ? {} : { moments }
  }
  const at = topicStart(parts)
  if (view === 'messages') {
    const shown = shownOf(parts.slice(at === undefined ? 0 : at.kind === 'time' ? 2 : 3))
    return { ...(at === undefined ? {} : { at }), ...(shown === undefined ? {} : { shown }) }
  }
  const part = storagePartFromPath(parts)
  if (view === 'storage') {
    if (part !== undefined) return { part }
    return at?.kind === 'record' ? { seek: { partition: at.partition, offset: at.offset } } : {}
  }
  if (view === 'partitions' && part !== undefined) return { part: { partition: part.partition } }
  return at === undefined ? {} : { at }
}

const shownTexts = ['isolation', 'markers', 'filter', 'typed', 'search', 'selected'] as const
const shownNames = ['start', 'offset', 'from', 'until', 'partitions', ...shownTexts] as const

function shownParts(shown: MessagesShown = {}): string[] {
  const { start, offset, timestampMs, untilMs, partitions } = shown
  const values = [start, offset, timestampMs, untilMs, partitions?.join(','), ...shownTexts.map(name => shown[name])]
  return shownNames.flatMap((name, at) => (values[at] === undefined ? [] : [name, String(values[at])]))
}

/** Skips what it does not understand. */
function shownOf(parts: readonly string[]): MessagesShown | undefined {
  const values = new Map<string, string>()
  for (let at = 0; at + 1 < parts.length; at += 2) values.set(parts[at] as string, parts[at + 1] as string)
  const number = (name: string) => (/^\d{1,15}$/.test(values.get(name) ?? '') ? Number(values.get(name)) : undefined)
  const chosen = values.get('partitions') ?? ''
  const shown = defined({
    start: values.get('start'),
    offset: values.get('offset'),
    timestampMs: number('from'),
    untilMs: number('until'),
    partitions: /^\d{1,7}(,\d{1,7})*$/.test(chosen) ? chosen.split(',').map(Number) : undefined,
    ...Object.fromEntries(shownTexts.map(name => [name, values.get(name)])),
  })
  return Object.keys(shown).length === 0 ? undefined : shown
}

function topicStart([kind, ...numbers]: readonly string[]): TopicStart | undefined {
  const [first, second] = numbers.map(text => (/^\d{1,15}$/.test(text) ? Number(text) : undefined))
  if (kind === 'time' && first !== undefined) return { kind, timestampMs: first }
  if (kind === 'record' && first !== undefined && second !== undefined) return { kind, partition: first, offset: second }
  return undefined
}
