// Reads where a typed or pasted text points: to records, to a time or range, or nowhere.
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { plural } from '../text/numbers.ts'
import type { TimeParseOptions } from '../time/parse-time.ts'
import { parseRange } from '../time/pasted-time.ts'
import { findPositions, type NamedPosition } from './find-positions.ts'
import type { Offsets, PartitionCounts } from './position-tokens.ts'

export interface SeekContext extends TimeParseOptions {
  readonly topics: PartitionCounts
  /** For a text that names no topic. */
  readonly defaultTopic: string | undefined
}

/** A null partition stands for every partition that has the offset. */
export type SeekPosition = Omit<PartitionPosition, 'partition'> & Offsets & { readonly partition: number | null }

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
  /** Single records. */
  readonly positions: readonly SeekPosition[]
  /** Each has an `untilOffset`. If the text names any range, its single records are listed here too, and not in `positions`. */
  readonly ranges: readonly SeekPosition[]
  /** The same positions or ranges in a topic that the text may or may not mean. Only the user can choose one of these. */
  readonly guesses: readonly SeekPosition[]
  readonly time: SeekTime | undefined
  /** Why something that the text names is not a target, such as an unknown topic. */
  readonly problems: readonly string[]
  /** Whether the text names an offset, even one that is only a problem. */
  readonly namesPosition: boolean
  /** Whether one of the problems is a topic that the cluster lacks. */
  readonly lacksTopic: boolean
  /** Why the text is not a time, for a caller that expects a target. */
  readonly timeProblem?: string | undefined
}

/** Longer text is a whole log, and no longer points anywhere. A stack trace of 200 lines has about 20,000 characters. */
const textCharsMax = 50_000
const noTarget: SeekTarget = {
  positions: [],
  ranges: [],
  guesses: [],
  time: undefined,
  problems: [],
  namesPosition: false,
  lacksTopic: false,
}
const noSuchTopic = 'this cluster has no topic'

export function parseSeekTarget(text: string, context: SeekContext): SeekTarget {
  if (text.length > textCharsMax) return { ...noTarget, problems: ['the text is too long: paste only the error'] }
  const named = findPositions(text, context.topics)
  const isClock = /^(?:[\w.-]+ )?\d\d?:\d\d$/.test(text.trim())
  const mayBeUnixRange = /^(?:[\w.-]+ )?\d{10,}\.\.\d+$/.test(text.trim())
  // A position wins over the time of its line, because the record is older than the line.
  const mayBeTime = named.positions.length === 0 || isClock || mayBeUnixRange
  const { time, problem, timeProblem } = mayBeTime ? readTime(text, named.topic, context) : {}
  if (mayBeUnixRange && time !== undefined) return { ...noTarget, time }
  const results = named.positions.map(position => resolvePosition(position, context))
  const guesses = named.positions.flatMap(({ possibleTopic, unclearWord, ...position }) => {
    if (unclearWord === undefined && (possibleTopic ?? context.defaultTopic) === context.defaultTopic) return []
    const guessedTopics = [possibleTopic, context.defaultTopic].filter(topic => topic !== undefined)
    return guessedTopics.map(topic => resolvePosition({ ...position, topic }, context))
  })
  const problems = isClock && time !== undefined ? [] : [...results, problem].filter(result => typeof result === 'string')
  const positions = listDistinct(results)
  const hasRange = positions.some(it => it.untilOffset !== undefined)
  return {
    positions: hasRange ? [] : positions,
    ranges: hasRange ? positions.map(it => ({ untilOffset: it.offset + 1, ...it })) : [],
    guesses: listDistinct(guesses),
    time,
    problems: [...new Set(problems)],
    namesPosition: named.positions.length > 0,
    lacksTopic: problems.some(it => it.includes(noSuchTopic)),
    timeProblem,
  }
}

function listDistinct(results: readonly (SeekPosition | string)[]): SeekPosition[] {
  const positions = results.filter(result => typeof result !== 'string')
  return [...new Map(positions.map(it => [formatSeekPosition(it), it])).values()]
}

/** For example `orders-3 @ 412` or `orders-3 @ 410..419`, which `parseSeekTarget` reads back. */
export function formatSeekPosition({ topic, partition, offset, untilOffset }: SeekPosition): string {
  const offsets = untilOffset === undefined ? offset : `${offset}..${untilOffset - 1}`
  return partition === null ? `offset ${offsets} of ${topic}` : `${topic}-${partition} @ ${offsets}`
}

/** Returns the problem as a string. */
function resolvePosition(named: NamedPosition, context: SeekContext): SeekPosition | string {
  const { partition, offset, untilOffset, unclearWord } = named
  if (unclearWord !== undefined) return `the text may name a topic, but ${noSuchTopic} ${unclearWord}`
  if (untilOffset !== undefined && untilOffset <= offset) return 'the range ends before it begins'
  const offsets = { offset, ...(untilOffset !== undefined && { untilOffset }) }
  const topic = named.topic ?? context.defaultTopic
  if (topic === undefined) return `the text names offset ${offset}, but no topic`
  if ((named.possibleTopic ?? topic) !== topic) return `the text may mean ${named.possibleTopic} instead of ${topic}`
  const partitionCount = context.topics.get(topic)
  if (partitionCount === undefined) return `${noSuchTopic} ${topic}`
  if (partition === null) return { topic, partition: partitionCount === 1 ? 0 : null, ...offsets }
  if (partition >= partitionCount)
    return `${topic} has only ${plural(partitionCount, 'partition')}, so there is no partition ${partition}`
  return { topic, partition, ...offsets }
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
  if (topic !== undefined && !context.topics.has(topic)) return { problem: `${noSuchTopic} ${topic}` }
  return { time: { topic, text, fromMs: start.timestampMs, untilMs: end?.timestampMs ?? null, note: start.note } }
}

function isOnlyTime(text: string, context: SeekContext): boolean {
  const { start } = parseRange(text, undefined, context)
  return start !== undefined && 'note' in start && start.note === null
}
