import type { Address } from './addresses.ts'
import { storagePartFromPath, storagePartToPath, type StoragePart } from './storage-part.ts'
import { omitUndefined } from './timeline-route.ts'
import type { Moment } from '../../src-main/contract/views/keys.ts'

/**
 * Converts the state of a topic's page to and from the segments of its URL. The first two are the topic and the view, and the rest
 * depend on the view. For example, `orders/messages/record/3/1200/query/timeout` opens the Messages view at offset 1200 of
 * partition 3, with the query `timeout`.
 */

export const topicViews = ['messages', 'dead-letters', 'keys', 'partitions', 'consumers', 'storage', 'config'] as const
export type TopicView = (typeof topicViews)[number]

/** Where the messages of a topic open: at one record, or at a time. */
export type TopicStart =
  | { readonly kind: 'record'; readonly partition: number; readonly offset: number }
  | { readonly kind: 'time'; readonly timestampMs: number }

/** The state of the Messages view. It is part of the URL, so that a shared link shows the same records. */
export interface MessagesShown {
  /** Where reading starts, as chosen in the menu: `oldest`, `time`, `between`, `offset`, … The next three fields hold its values. */
  readonly start?: string
  readonly offset?: string
  readonly timestampMs?: number
  readonly untilMs?: number
  readonly partitions?: readonly number[]
  readonly isolation?: string
  /** `shown` if transaction markers are listed. */
  readonly markers?: string
  /** The submitted query, which scans the topic from the start position. */
  readonly query?: string
  /** The content of the search field, if it has not been submitted. */
  readonly draft?: string
  /** `match` if the query and the draft are case sensitive. */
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

/** What the page of a topic shows. */
export interface TopicChoice {
  readonly topic: string
  readonly view: TopicView
  /** The start position. */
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

/**
 * Returns the segments after the topic and the view. The URL of the Storage view has no room for the start position (`at`),
 * which therefore lasts only while the tab is open.
 */
function writeViewState({ view, at, seek, part, moments, shown }: TopicChoice): string[] {
  switch (view) {
    case 'messages':
      return [...writeTopicStart(at), ...writeMessagesState(shown)]
    case 'keys':
      return writeMoments(moments)
    case 'partitions':
      return part === undefined ? writeTopicStart(at) : storagePartToPath({ partition: part.partition })
    case 'storage':
      return part === undefined ? writeTopicStart(seek && { kind: 'record', ...seek }) : storagePartToPath(part)
    default:
      return writeTopicStart(at)
  }
}

const writeTopicStart = (at: TopicStart | undefined): string[] => {
  if (at === undefined) return []
  return at.kind === 'time' ? ['time', String(at.timestampMs)] : ['record', String(at.partition), String(at.offset)]
}

type ViewState = Omit<TopicChoice, 'topic' | 'view'>

function parseViewState(view: TopicView, segments: readonly string[]): ViewState {
  if (view === 'messages') return parseMessagesView(segments)
  if (view === 'storage') return parseStorageView(segments)
  if (view === 'keys') {
    const moments = parseMoments(segments)
    return moments === undefined ? {} : { moments }
  }
  const highlightedPart = view === 'partitions' ? storagePartFromPath(segments) : undefined
  if (highlightedPart !== undefined) return { part: { partition: highlightedPart.partition } }
  const at = parseTopicStart(segments)
  return at === undefined ? {} : { at }
}

/** An optional start position comes first, and the list's state follows it. */
function parseMessagesView(segments: readonly string[]): ViewState {
  const at = parseTopicStart(segments)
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

const parseNumber = (text = ''): number | undefined => (/^\d{1,15}$/.test(text) ? Number(text) : undefined)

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

function parseTopicStart([kind, ...numbers]: readonly string[]): TopicStart | undefined {
  const [first, second] = numbers.map(text => parseNumber(text))
  if (kind === 'time' && first !== undefined) return { kind, timestampMs: first }
  if (kind === 'record' && first !== undefined && second !== undefined) return { kind, partition: first, offset: second }
  return undefined
}

/** The Keys view shows the latest value of each key as of a `Moment`: now, a time, or offsets. */
export interface KeyMoments {
  /** The state to show. Defaults to the current one. */
  readonly at?: Moment
  /** An earlier state to compare with. */
  readonly since?: Moment
}

/** For example `['at', 'time', '1700000000000', 'since', 'offset', '0:12 3:40']`. */
const writeMoments = ({ at, since }: KeyMoments = {}): string[] => [...writeMoment('at', at), ...writeMoment('since', since)]

function writeMoment(name: string, moment: Moment | undefined): string[] {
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
function parseMoments(segments: readonly string[]): KeyMoments | undefined {
  const moments: { at?: Moment; since?: Moment } = {}
  // Each point in time takes three segments: its name, its kind and its value.
  for (let index = 0; index + 2 < segments.length; index += 3) {
    const [name, kind, text] = segments.slice(index, index + 3)
    const moment = parseMoment(kind, text ?? '')
    if (moment !== undefined && (name === 'at' || name === 'since')) moments[name] = moment
  }
  return Object.keys(moments).length === 0 ? undefined : moments
}

/** For the kind `offset`, the text is either one offset for all partitions (`12`), or one for each partition (`0:12 3:40`). */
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
  const match = /^(?<partition>\d{1,6}):(?<offset>\d{1,15})$/.exec(text)?.groups
  return match && { partition: Number(match['partition']), offset: Number(match['offset']) }
}
