// Reads where a typed or pasted text points: to records, to a time or range, or nowhere.
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { plural } from '../text/numbers.ts'
import type { TimeParseOptions } from '../time/parse-time.ts'
import { parseRange } from '../time/pasted-time.ts'
import { findPositions, type NamedPosition } from './find-positions.ts'
import type { PartitionCounts } from './position-tokens.ts'

export interface SeekContext extends TimeParseOptions {
  readonly topics: PartitionCounts
  /** For a text that names no topic. */
  readonly defaultTopic: string | undefined
}

/** A null partition stands for every partition that has the offset. */
export type SeekPosition = Omit<PartitionPosition, 'partition'> & { readonly partition: number | null }

export interface SeekTime {
  readonly topic: string | undefined
  /** Without the topic. */
  readonly text: string
  readonly fromMs: number
  readonly untilMs: number | null
  /** Says what was assumed or left out. */
  readonly note: string | null
}

/** It has both positions and a time only if the text can be read both ways, as `3:39` can. */
export interface SeekTarget {
  readonly positions: readonly SeekPosition[]
  readonly time: SeekTime | undefined
  /** Why something that the text names is not a target, such as an unknown topic. */
  readonly problems: readonly string[]
}

/** Longer text is a whole log, and no longer points anywhere. A stack trace of 200 lines has about 20,000 characters. */
const textCharsMax = 50_000

export function parseSeekTarget(text: string, context: SeekContext): SeekTarget {
  if (text.length > textCharsMax)
    return { positions: [], time: undefined, problems: ['the text is too long: paste only the error'] }
  const named = findPositions(text, context.topics)
  const isClock = /^(?:[\w.-]+ )?\d\d?:\d\d$/.test(text.trim())
  // A position wins over the time of its line, because the record is older than the line.
  const time = named.positions.length === 0 || isClock ? readTime(text, named.topic, context) : undefined
  const results = named.positions.map(position => resolvePosition(position, context))
  const positions = results.filter(result => typeof result !== 'string')
  const problems = [...results, time].filter(result => typeof result === 'string')
  return {
    positions: [...new Map(positions.map(it => [formatSeekPosition(it), it])).values()],
    time: typeof time === 'string' ? undefined : time,
    problems: isClock && typeof time === 'object' ? [] : [...new Set(problems)],
  }
}

/** For example `orders-3 @ 412`, which `parseSeekTarget` reads back. */
export const formatSeekPosition = ({ topic, partition, offset }: SeekPosition): string =>
  `${topic}${partition === null ? '' : `-${partition}`} @ ${offset}`

/** Returns the problem as a string. */
function resolvePosition({ topic: named, partition, offset }: NamedPosition, context: SeekContext): SeekPosition | string {
  const topic = named ?? context.defaultTopic
  if (topic === undefined) return `the text names offset ${offset}, but no topic`
  const partitionCount = context.topics.get(topic)
  if (partitionCount === undefined) return `this cluster has no topic ${topic}`
  if (partition === null) return { topic, partition: partitionCount === 1 ? 0 : null, offset }
  if (partition >= partitionCount)
    return `${topic} has only ${plural(partitionCount, 'partition')}, so there is no partition ${partition}`
  return { topic, partition, offset }
}

/** Returns the problem of an ambiguous time as a string. Any other text that is not a time is no problem. */
function readTime(pasted: string, mentionedTopic: string | undefined, context: SeekContext): SeekTime | string | undefined {
  const [firstWord = ''] = pasted.trim().split(/\s/, 1)
  const startsWithTopic = context.topics.has(firstWord)
  const text = (startsWithTopic ? pasted.trim().slice(firstWord.length) : pasted).trim()
  const { start, end } = parseRange(text, undefined, context)
  if (start === undefined) return undefined
  if ('problem' in start) return start.isUnclear === true ? start.problem : undefined
  if (end !== undefined && 'problem' in end) return end.problem
  const topic = startsWithTopic ? firstWord : (context.defaultTopic ?? mentionedTopic)
  return { topic, text, fromMs: start.timestampMs, untilMs: end?.timestampMs ?? null, note: start.note }
}
