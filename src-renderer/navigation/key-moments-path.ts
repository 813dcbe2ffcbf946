// Converts the state of a topic's Keys view to and from URL segments. The view shows the latest value of each key `at` one *moment*, and
// can compare it with the value at an earlier one (`since`). Each moment takes three segments: its name, its kind and its value.
// For example, `at/time/1700000000000/since/offset/0:12 3:40` compares the values at a time with those at two partitions' offsets.
import type { Moment } from '../../src-main/contract/views/keys.ts'

interface NamedMoments {
  at?: Moment
  since?: Moment
}

export const keyMomentsToPath = ({ at, since }: NamedMoments = {}): string[] => [
  ...writeMoment('at', at),
  ...writeMoment('since', since),
]

/** The present is the default, so it is left out of the URL. */
function writeMoment(name: keyof NamedMoments, moment: Moment | undefined): string[] {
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

/** Returns undefined if the segments specify no valid moment. */
export function keyMomentsFromPath(segments: readonly string[]): NamedMoments | undefined {
  const moments: NamedMoments = {}
  for (let index = 0; index + 2 < segments.length; index += 3) {
    const [name, kind, text] = segments.slice(index, index + 3)
    const moment = parseMoment(kind, text ?? '')
    if (moment !== undefined && (name === 'at' || name === 'since')) moments[name] = moment
  }
  return Object.keys(moments).length === 0 ? undefined : moments
}

/** For the kind `offset`, the text is either one offset for all partitions (`12`), or one for each partition (`0:12 3:40`). */
function parseMoment(kind: string | undefined, text: string): Moment | undefined {
  const isNumber = /^\d{1,15}$/.test(text)
  if (kind === 'time') return isNumber ? { kind, timestampMs: Number(text) } : undefined
  if (kind === 'offset') return isNumber ? { kind, offset: Number(text) } : parseOffsetList(text)
  return undefined
}

/** Parses a list such as `0:12 3:40`. Returns undefined if any pair is invalid. */
function parseOffsetList(text: string): Moment | undefined {
  const offsets: { partition: number; offset: number }[] = []
  for (const pair of text.split(' ')) {
    const match = /^(?<partition>\d{1,6}):(?<offset>\d{1,15})$/.exec(pair)?.groups
    if (match === undefined) return undefined
    offsets.push({ partition: Number(match['partition']), offset: Number(match['offset']) })
  }
  return { kind: 'offsets', offsets }
}
