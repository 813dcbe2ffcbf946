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
  /** The same positions in a topic that the text may or may not mean. Only the user can choose one of these. */
  readonly guesses: readonly SeekPosition[]
  readonly time: SeekTime | undefined
  /** Why something that the text names is not a target, such as an unknown topic. */
  readonly problems: readonly string[]
  /** Why the text is not a time, for a caller that expects a target. */
  readonly timeProblem?: string | undefined
}

/** Longer text is a whole log, and no longer points anywhere. A stack trace of 200 lines has about 20,000 characters. */
const textCharsMax = 50_000

export function parseSeekTarget(text: string, context: SeekContext): SeekTarget {
  if (text.length > textCharsMax)
    return { positions: [], guesses: [], time: undefined, problems: ['the text is too long: paste only the error'] }
  const named = findPositions(text, context.topics)
  const isClock = /^(?:[\w.-]+ )?\d\d?:\d\d$/.test(text.trim())
  // A position wins over the time of its line, because the record is older than the line.
  const { time, problem, timeProblem } = named.positions.length === 0 || isClock ? readTime(text, named.topic, context) : {}
  const results = named.positions.map(position => resolvePosition(position, context))
  const guesses = named.positions.flatMap(({ possibleTopic: topic, ...position }) =>
    topic === undefined || topic === context.defaultTopic ? [] : [resolvePosition({ ...position, topic }, context)],
  )
  const problems = [...results, problem].filter(result => typeof result === 'string')
  return {
    positions: listDistinct(results),
    guesses: listDistinct(guesses),
    time,
    problems: isClock && time !== undefined ? [] : [...new Set(problems)],
    timeProblem,
  }
}

function listDistinct(results: readonly (SeekPosition | string)[]): SeekPosition[] {
  const positions = results.filter(result => typeof result !== 'string')
  return [...new Map(positions.map(it => [formatSeekPosition(it), it])).values()]
}

/** For example `orders-3 @ 412`, which `parseSeekTarget` reads back. */
export const formatSeekPosition = ({ topic, partition, offset }: SeekPosition): string =>
  partition === null ? `offset ${offset} of ${topic}` : `${topic}-${partition} @ ${offset}`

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

interface TimeResult {
  readonly time?: SeekTime
  readonly problem?: string
  readonly timeProblem?: string
}

/** `labelledTopic` is one that the line calls a topic. */
function readTime(pasted: string, labelledTopic: string | undefined, context: SeekContext): TimeResult {
  const whole = pasted.trim()
  const [firstWord = ''] = whole.split(/\s/, 1)
  const rest = whole.slice(firstWord.length).trim()
  const startsWithTopic = context.topics.has(firstWord)
  const text = startsWithTopic ? rest : whole
  const { start = { problem: '' }, end } = parseRange(text, undefined, context)
  if ('problem' in start) return start.isUnclear === true ? { problem: start.problem } : { timeProblem: start.problem }
  if (end !== undefined && 'problem' in end) return { problem: end.problem }
  // A single word before a complete time was meant as its topic, and is not the text of a log.
  const hasUnknownTopic =
    !startsWithTopic && start.note !== null && /^[a-z_][\w.-]*$/.test(firstWord) && isOnlyTime(rest, context)
  const topic = startsWithTopic || hasUnknownTopic ? firstWord : (labelledTopic ?? context.defaultTopic)
  if (topic !== undefined && !context.topics.has(topic)) return { problem: `this cluster has no topic ${topic}` }
  return { time: { topic, text, fromMs: start.timestampMs, untilMs: end?.timestampMs ?? null, note: start.note } }
}

function isOnlyTime(text: string, context: SeekContext): boolean {
  const { start } = parseRange(text, undefined, context)
  return start !== undefined && 'note' in start && start.note === null
}
