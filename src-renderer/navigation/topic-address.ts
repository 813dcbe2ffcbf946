// Converts the state of a topic's page to and from the segments of its URL. The first two are the topic and the view, and the rest
// depend on the view. For example, `orders/messages/record/3/1200/query/timeout` opens the Messages view at offset 1200 of
// partition 3, with the query `timeout`.
import type { Address } from './addresses.ts'
import { storagePartFromPath, storagePartToPath, type StoragePart } from './storage-part.ts'
import { omitUndefined } from './timeline-route.ts'
import type { Moment } from '../../src-main/contract/views/keys.ts'
import { keyMomentsFromPath, keyMomentsToPath } from './key-moments-path.ts'
import type { TopicSet } from '../../src-main/contract/topic-set.ts'

export const topicViews = ['messages', 'dead-letters', 'keys', 'partitions', 'consumers', 'storage', 'config'] as const
export type TopicView = (typeof topicViews)[number]

/** Where the messages of a topic open: at one record, or at a time. */
export type TopicStart =
  /** With `orNext`, the link means the first record from this offset on. */
  | { readonly kind: 'record'; readonly partition: number; readonly offset: number; readonly orNext?: true }
  | { readonly kind: 'time'; readonly timestampMs: number }

/** The state of the Messages view. It is part of the URL, so that a shared link shows the same records. */
export interface MessagesShown {
  /** Where reading starts, as chosen in the menu: `oldest`, `time`, `between`, `offset`, … The next three fields hold its values. */
  readonly start?: string
  readonly offset?: string
  readonly timestampMs?: number
  readonly untilMs?: number
  /** Has the value `'newest'` if that range is read from its end. */
  readonly first?: string
  /** `'newest'` or `'oldest'`: the record on top, if the list opens at its bottom. */
  readonly top?: string
  readonly partitions?: readonly number[]
  readonly isolation?: string
  /** Has the value `'shown'` if transaction markers are listed. */
  readonly markers?: string
  /** The submitted query, which scans the topic from the start position. */
  readonly query?: string
  /** The content of the search field, if it has not been submitted. */
  readonly draft?: string
  /** Has the value `'match'` if the query and the draft are case sensitive. */
  readonly case?: string
  /** The record from which a search of several topics has started, as `topic:partition:offset`. */
  readonly origin?: string
  /** The filters that were chosen among the top values of fields, as JSON. */
  readonly where?: string
  /** `'on'` or `'off'`. By default, Live is on only for the start `live`. */
  readonly live?: string
  /** The muted topics of a set, separated by commas. */
  readonly muted?: string
  /** The name of a saved view whose columns, order and decoders apply. */
  readonly layout?: string
  /** The name of a saved view to open. It replaces all other state. */
  readonly view?: string
  /** The record in the inspector, as `partition:offset`. */
  readonly selected?: string
  /** The inspector shows the selected record's history. The value is `'shown'`, or the leader epoch of a lost record. */
  readonly history?: string
}

/** The Keys view shows the latest value of each key as of a `Moment`: now, a time, or offsets. */
export interface KeyMoments {
  /** The state to show. Defaults to the current one. */
  readonly at?: Moment
  /** An earlier state to compare with. */
  readonly since?: Moment
}

/** What the page of a topic shows. */
export interface TopicChoice {
  readonly topic: string
  readonly view: TopicView
  /** The start position: the record or time that a link points to. */
  readonly at?: TopicStart
  /** Only for `storage`, which then shows step by step how a broker finds this record on disk. */
  readonly seek?: { readonly partition: number; readonly offset: number }
  /** In `storage`, the selected partition, segment, batch or record. In `partitions`, the highlighted row. */
  readonly part?: StoragePart
  /** The state of the record list, as far as it differs from the defaults; only for `messages`. */
  readonly shown?: MessagesShown
  /** Only for `keys`, which shows the latest value of each key at one point in time, and can compare it with an earlier one. */
  readonly moments?: KeyMoments
}

/** For example `orders/messages/record/3/1200`. */
export const topicAddress: Address<TopicChoice> = {
  write: choice => [choice.topic, choice.view, ...writeViewState(choice)],
  read([topic = '', viewText, ...stateSegments]) {
    const view = topicViews.find(candidate => candidate === viewText)
    return view === undefined || topic === '' ? undefined : { topic, view, ...parseViewState(view, stateSegments) }
  },
}

export interface TopicSetChoice {
  readonly topics: TopicSet
  readonly shown?: MessagesShown
}

/** For example `all/query/ORD-1`, `names/orders,payments` or `pattern/shop.*`. */
export const topicSetAddress: Address<TopicSetChoice> = {
  write: ({ topics, shown }) => [...writeTopicSet(topics), ...writeMessagesState(shown)],
  read(segments) {
    const topics = parseTopicSet(segments)
    if (topics === undefined) return undefined
    const shown = parseMessagesState(segments.slice(writeTopicSet(topics).length))
    return { topics, ...(shown && { shown }) }
  },
}

function writeTopicSet(topics: TopicSet): string[] {
  if (topics.kind === 'all') return [topics.kind]
  return [topics.kind, topics.kind === 'names' ? topics.names.join(',') : topics.pattern]
}

function parseTopicSet([kind = 'all', text = '']: readonly string[]): TopicSet | undefined {
  if (kind === 'all') return { kind }
  if (kind === 'pattern' && text !== '') return { kind, pattern: text }
  const names = text.split(',').filter(name => name !== '')
  return kind === 'names' && names.length > 0 ? { kind, names } : undefined
}

/** Returns the segments after the topic and the view. */
function writeViewState({ view, at, seek, part, moments, shown }: TopicChoice): string[] {
  switch (view) {
    case 'messages':
      return [...writeTopicStart(at), ...writeMessagesState(shown)]
    case 'keys':
      return keyMomentsToPath(moments)
    case 'partitions':
      return part === undefined ? writeTopicStart(at) : storagePartToPath({ partition: part.partition })
    case 'storage':
      if (part !== undefined) return storagePartToPath(part)
      // `seek` uses the same segments as a start position. So this view's URL cannot store `at`, which lasts only while the tab is open.
      return seek === undefined ? [] : writeTopicStart({ kind: 'record', ...seek })
    default:
      return writeTopicStart(at)
  }
}

type ViewState = Omit<TopicChoice, 'topic' | 'view'>

/** The inverse of `writeViewState`. */
function parseViewState(view: TopicView, segments: readonly string[]): ViewState {
  switch (view) {
    case 'messages':
      return parseMessagesView(segments)
    case 'keys': {
      const moments = keyMomentsFromPath(segments)
      return moments === undefined ? {} : { moments }
    }
    case 'partitions': {
      const part = storagePartFromPath(segments)
      return part === undefined ? parseStartOnly(segments) : { part: { partition: part.partition } }
    }
    case 'storage':
      return parseStorageView(segments)
    default:
      return parseStartOnly(segments)
  }
}

function parseStartOnly(segments: readonly string[]): ViewState {
  const at = parseTopicStart(segments)
  return at === undefined ? {} : { at }
}

/** An optional start position comes first, and the list's state follows it. */
function parseMessagesView(segments: readonly string[]): ViewState {
  const at = parseTopicStart(segments)
  // Writing the start position back tells how many segments it took.
  const startSegmentCount = writeTopicStart(at).length
  const shown = parseMessagesState(segments.slice(startSegmentCount))
  return { ...(at === undefined ? {} : { at }), ...(shown === undefined ? {} : { shown }) }
}

/** The segments either select something on disk, or name a record whose lookup is explained. */
function parseStorageView(segments: readonly string[]): ViewState {
  const part = storagePartFromPath(segments)
  if (part !== undefined) return { part }
  const start = parseTopicStart(segments)
  return start?.kind === 'record' ? { seek: { partition: start.partition, offset: start.offset } } : {}
}

/** For example `['record', '3', '1200']` or `['time', '1700000000000']`. */
function writeTopicStart(at: TopicStart | undefined): string[] {
  if (at === undefined) return []
  return at.kind === 'time'
    ? ['time', String(at.timestampMs)]
    : [at.orNext ? 'next' : 'record', String(at.partition), String(at.offset)]
}

function parseTopicStart([kind, ...numbers]: readonly string[]): TopicStart | undefined {
  const [first, second] = numbers.map(text => parseNumber(text))
  if (kind === 'time' && first !== undefined) return { kind, timestampMs: first }
  if (first === undefined || second === undefined) return undefined
  if (kind === 'next') return { kind: 'record', partition: first, offset: second, orNext: true }
  return kind === 'record' ? { kind, partition: first, offset: second } : undefined
}

const parseNumber = (text = ''): number | undefined => (/^\d{1,15}$/.test(text) ? Number(text) : undefined)

/** These fields of `MessagesShown` go into the URL unchanged, under their own names. */
const messagesTextFields = [
  'first',
  'top',
  'isolation',
  'markers',
  'query',
  'draft',
  'case',
  'origin',
  'where',
  'live',
  'muted',
  'layout',
  'view',
  'selected',
  'history',
] as const

/** For example `['start', 'oldest', 'partitions', '0,3']`. */
function writeMessagesState(shown: MessagesShown = {}): string[] {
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

/** Parses the state of the Messages view from URL segments, ignoring unknown ones. */
function parseMessagesState(segments: readonly string[]): MessagesShown | undefined {
  const values = new Map<string, string>()
  // The segments alternate between names and values.
  for (let index = 0; index + 1 < segments.length; index += 2)
    values.set(segments[index] as string, segments[index + 1] as string)
  const partitionsText = values.get('partitions') ?? ''
  const isPartitionList = /^\d{1,7}(,\d{1,7})*$/.test(partitionsText)
  const shown = omitUndefined({
    start: values.get('start'),
    offset: values.get('offset'),
    timestampMs: parseNumber(values.get('from')),
    untilMs: parseNumber(values.get('until')),
    partitions: isPartitionList ? partitionsText.split(',').map(Number) : undefined,
    ...Object.fromEntries(messagesTextFields.map(name => [name, values.get(name)])),
  })
  return Object.keys(shown).length === 0 ? undefined : shown
}
