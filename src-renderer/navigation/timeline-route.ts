import type { ShownKind } from '../../src-main/contract/views/timeline.ts'
import { timelineKinds } from '../common/monitoring/timeline-kinds.ts'

/** Which events the timeline, a cluster's history of events, shows. An absent field matches everything. */
export interface TimelineFilter {
  readonly kinds?: readonly ShownKind[]
  readonly topic?: string
  readonly partition?: number
  readonly group?: string
  readonly brokerId?: number
  readonly transactionalId?: string
  readonly onlyProblems?: true
  readonly text?: string
}

/** Returns the URL segments after `timeline`: a name and a value for each field that is set, as in `topic/orders/broker/2`. */
export function timelineParts(filter: TimelineFilter = {}, atMs?: number): string[] {
  const { kinds, topic, partition, group, brokerId, transactionalId, onlyProblems, text } = filter
  const values: readonly (readonly [string, string | number | undefined])[] = [
    ['kinds', kinds?.join(',')],
    ['topic', topic],
    ['partition', partition],
    ['group', group],
    ['broker', brokerId],
    ['transaction', transactionalId],
    ['level', onlyProblems === true ? 'problems' : undefined],
    ['text', text],
    ['at', atMs],
  ]
  return values.flatMap(([name, value]) => (value === undefined ? [] : [name, String(value)]))
}

export interface TimelineChoice {
  readonly filter?: TimelineFilter
  /** The moment that a link refers to. */
  readonly atMs?: number
}

/** Parses the URL segments after `timeline`, ignoring unknown ones. */
export function parseTimelineChoice(parts: readonly string[]): TimelineChoice {
  const values = new Map<string, string>()
  for (let at = 0; at + 1 < parts.length; at += 2) values.set(parts[at] as string, parts[at + 1] as string)
  const readText = (name: string) => (values.get(name) === '' ? undefined : values.get(name))
  const readNumber = (name: string) => (/^\d{1,15}$/.test(values.get(name) ?? '') ? Number(values.get(name)) : undefined)
  const kindNames = (readText('kinds') ?? '').split(',')
  const kinds = timelineKinds.filter(kind => kindNames.includes(kind))
  const filter = omitUndefined({
    kinds: kinds.length === 0 ? undefined : kinds,
    topic: readText('topic'),
    partition: readNumber('partition'),
    // The id of a group can be empty.
    group: values.get('group'),
    brokerId: readNumber('broker'),
    transactionalId: readText('transaction'),
    onlyProblems: values.get('level') === 'problems' ? (true as const) : undefined,
    text: readText('text'),
  })
  return omitUndefined({ filter: Object.keys(filter).length === 0 ? undefined : filter, atMs: readNumber('at') })
}

type Defined<T> = { [Name in keyof T]?: Exclude<T[Name], undefined> }

/** Omits undefined fields, so that equivalent routes are deeply equal. */
export const omitUndefined = <T extends object>(fields: T): Defined<T> =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<T>
