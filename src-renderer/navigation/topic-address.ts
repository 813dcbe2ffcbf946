import type { Address } from './addresses.ts'
import { storagePartFromPath, storagePartToPath, type StoragePart } from './storage-part.ts'
import { omitUndefined } from './timeline-route.ts'
import type { Moment } from '../../src-main/contract/views/keys.ts'

/**
 * Converts the state of a topic's page to and from the segments ("parts") of its URL. The first two are the topic and the view,
 * and the rest depend on the view. For example, `orders/messages/record/3/1200/query/timeout` opens the Messages view at offset
 * 1200 of partition 3, with the query `timeout`. Unrelated to these, a `StoragePart` is a partition, segment, batch or record on disk.
 */

export const topicViews = ['messages', 'dead-letters', 'keys', 'partitions', 'consumers', 'storage', 'config'] as const
export type TopicView = (typeof topicViews)[number]

/** Where the messages of a topic open: at one record, or at a time. */
export type TopicStart =
  | { readonly kind: 'record'; readonly partition: number; readonly offset: number }
  | { readonly kind: 'time'; readonly timestampMs: number }

/** The state of the Messages view. It is part of the URL, so that a shared link shows the same records. */
export interface MessagesShown {
  /** `oldest`, `time`, `between`, `offset`, … as in the menu. */
  readonly start?: string
  readonly offset?: string
  readonly timestampMs?: number
  readonly untilMs?: number
  readonly partitions?: readonly number[]
  readonly isolation?: string
  readonly markers?: string
  /** The submitted query, which scans the topic from the start position. */
  readonly query?: string
  /** The content of the search field, if it has not been submitted. */
  readonly draft?: string
  /** `match` if both are case sensitive. */
  readonly case?: string
  /** From earlier releases: plain text that narrows the loaded rows. */
  readonly filter?: string
  /** From earlier releases: any other search that had not been submitted. */
  readonly typed?: string
  /** From earlier releases: the submitted search. */
  readonly search?: string
  /** The filters that were chosen among the top values of fields, as JSON. */
  readonly where?: string
  /** The name of a saved view whose columns, order and decoders apply. */
  readonly layout?: string
  /** The name of a saved view to open. It replaces all other state. */
  readonly view?: string
  /** The record in the inspector, as `partition:offset`. */
  readonly selected?: string
}

export interface TopicChoice {
  readonly topic: string
  readonly view: TopicView
  readonly at?: TopicStart
  /** The record whose lookup on disk is explained; only for `storage`. */
  readonly seek?: { readonly partition: number; readonly offset: number }
  /** In `storage`, the selected part of the topic's files (the whole topic if absent). In `partitions`, the highlighted row. */
  readonly part?: StoragePart
  /** The settings that the user has changed; only for `messages`. */
  readonly shown?: MessagesShown
  /** The points in time to show and compare; only for `keys`. */
  readonly moments?: KeyMoments
}

/** For example `orders/messages/record/3/1200`. */
export const topicAddress: Address<TopicChoice> = {
  write: choice => [choice.topic, choice.view, ...viewStateParts(choice)],
  read([topic = '', viewText, ...stateParts]) {
    const view = topicViews.find(candidate => candidate === viewText)
    return view === undefined || topic === '' ? undefined : { topic, view, ...parseViewState(view, stateParts) }
  },
}

/**
 * Returns the segments after the topic and the view. The storage view writes `part` if there is one, and otherwise `seek`. It
 * does not write `at`, which therefore lasts only while the tab is open.
 */
function viewStateParts({ view, at, seek, part, moments, shown }: TopicChoice): string[] {
  if (view === 'messages') return [...startParts(at), ...messagesStateParts(shown)]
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

function parseViewState(view: TopicView, parts: readonly string[]): Omit<TopicChoice, 'topic' | 'view'> {
  if (view === 'keys') {
    const moments = momentsFromParts(parts)
    return moments === undefined ? {} : { moments }
  }
  const at = parseTopicStart(parts)
  if (view === 'messages') {
    const shown = parseMessagesState(parts.slice(startParts(at).length))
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

/** These fields of `MessagesShown` go into the URL unchanged, under their own names. */
const messagesTextFields = [
  'isolation',
  'markers',
  'query',
  'draft',
  'case',
  'filter',
  'typed',
  'search',
  'where',
  'layout',
  'view',
  'selected',
] as const

/** For example `['start', 'oldest', 'partitions', '0,3']`. */
function messagesStateParts(shown: MessagesShown = {}): string[] {
  const values = {
    start: shown.start,
    offset: shown.offset,
    from: shown.timestampMs,
    until: shown.untilMs,
    partitions: shown.partitions?.join(','),
    ...Object.fromEntries(messagesTextFields.map(name => [name, shown[name]])),
  }
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [name, String(value)]))
}

const parseNumber = (text = ''): number | undefined => (/^\d{1,15}$/.test(text) ? Number(text) : undefined)

/** Parses the state of the Messages view from URL segments, ignoring unknown ones. */
function parseMessagesState(parts: readonly string[]): MessagesShown | undefined {
  const values = new Map<string, string>()
  // The segments alternate between names and values.
  for (let index = 0; index + 1 < parts.length; index += 2) values.set(parts[index] as string, parts[index + 1] as string)
  const partitionsText = values.get('partitions') ?? ''
  const shown = omitUndefined({
    start: values.get('start'),
    offset: values.get('offset'),
    timestampMs: parseNumber(values.get('from')),
    untilMs: parseNumber(values.get('until')),
    partitions: /^\d{1,7}(,\d{1,7})*$/.test(partitionsText) ? partitionsText.split(',').map(Number) : undefined,
    ...Object.fromEntries(messagesTextFields.map(name => [name, values.get(name)])),
  })
  return Object.keys(shown).length === 0 ? undefined : shown
}

function parseTopicStart([kind, ...numbers]: readonly string[]): TopicStart | undefined {
  const [first, second] = numbers.map(text => parseNumber(text))
  if (kind === 'time' && first !== undefined) return { kind, timestampMs: first }
  if (kind === 'record' && first !== undefined && second !== undefined) return { kind, partition: first, offset: second }
  return undefined
}

/** The points in time that the Keys view shows and compares. */
export interface KeyMoments {
  /** The state to show. Defaults to the current one. */
  readonly at?: Moment
  /** An earlier state to compare with. */
  readonly since?: Moment
}

/** For example `['at', 'time', '1700000000000', 'since', 'offset', '0:12 3:40']`. */
const momentParts = ({ at, since }: KeyMoments = {}): string[] => [
  ...singleMomentParts('at', at),
  ...singleMomentParts('since', since),
]

function singleMomentParts(name: string, moment: Moment | undefined): string[] {
  switch (moment?.kind) {
    case undefined:
    case 'now':
      return []
    case 'time':
      return [name, 'time', String(moment.timestampMs)]
    case 'offset':
      return [name, 'offset', String(moment.offset)]
    case 'offsets':
      return [name, 'offset', moment.offsets.map(({ partition, offset }) => `${partition}:${offset}`).join(' ')]
  }
}

/** Returns undefined if the URL segments specify no point in time. */
function momentsFromParts(parts: readonly string[]): KeyMoments | undefined {
  const moments: { at?: Moment; since?: Moment } = {}
  // Each point in time takes three segments: its name, its kind and its value.
  for (let index = 0; index + 2 < parts.length; index += 3) {
    const [name, kind, text] = parts.slice(index, index + 3)
    const moment = parseMoment(kind, text ?? '')
    if (moment !== undefined && (name === 'at' || name === 'since')) moments[name] = moment
  }
  return Object.keys(moments).length === 0 ? undefined : moments
}

function parseMoment(kind: string | undefined, text: string): Moment | undefined {
  const number = parseNumber(text)
  if (kind === 'time') return number === undefined ? undefined : { kind, timestampMs: number }
  if (kind !== 'offset') return undefined
  if (number !== undefined) return { kind, offset: number }
  const pairs = text.split(' ')
  const offsets = pairs.flatMap(pair => parsePartitionOffset(pair) ?? [])
  return offsets.length === pairs.length ? { kind: 'offsets', offsets } : undefined
}

function parsePartitionOffset(text: string): { partition: number; offset: number } | undefined {
  const parts = /^(?<partition>\d{1,6}):(?<offset>\d{1,15})$/.exec(text)?.groups
  return parts && { partition: Number(parts['partition']), offset: Number(parts['offset']) }
}
