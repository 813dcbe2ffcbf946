import type { Moment } from '../../src-main/contract/views/keys.ts'

/** The moments of a table of keys. */
export interface KeyMoments {
  /** The state that it shows. The current one if absent. */
  readonly at?: Moment
  /** An earlier one to compare with. */
  readonly since?: Moment
}

/** For example `['at', 'time', '1700000000000', 'since', 'offset', '0:12 3:40']`. */
export const momentParts = ({ at, since }: KeyMoments = {}): string[] => [...partsOf('at', at), ...partsOf('since', since)]

function partsOf(name: string, moment: Moment | undefined): string[] {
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

/** Undefined if the parts name no moment. */
export function momentsFromParts(parts: readonly string[]): KeyMoments | undefined {
  const moments: { at?: Moment; since?: Moment } = {}
  for (let index = 0; index + 2 < parts.length; index += 3) {
    const [name, kind, text] = parts.slice(index, index + 3)
    const moment = momentOf(kind, text ?? '')
    if (moment !== undefined && (name === 'at' || name === 'since')) moments[name] = moment
  }
  return Object.keys(moments).length === 0 ? undefined : moments
}

function momentOf(kind: string | undefined, text: string): Moment | undefined {
  if (kind === 'time') return /^\d{1,15}$/.test(text) ? { kind, timestampMs: Number(text) } : undefined
  if (kind !== 'offset') return undefined
  if (/^\d{1,15}$/.test(text)) return { kind, offset: Number(text) }
  const pairs = text.split(' ').map(pair => /^(\d{1,6}):(\d{1,15})$/.exec(pair))
  const offsets = pairs.flatMap(pair => (pair === null ? [] : [{ partition: Number(pair[1]), offset: Number(pair[2]) }]))
  return offsets.length === pairs.length ? { kind: 'offsets', offsets } : undefined
}
