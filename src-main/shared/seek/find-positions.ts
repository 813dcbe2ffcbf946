// Finds the records that a text names, such as an error from any client. The rules are general: no library has a pattern of its own.
import {
  findLabelledOffsets,
  findLabelledPartitions,
  findTopicTokens,
  offsetPattern,
  type Offsets,
  type OffsetToken,
  parseOffsets,
  type PartitionCounts,
  type PartitionToken,
  type Span,
  type TopicToken,
} from './position-tokens.ts'

/** The topic and the partition are null if the text does not name them. */
export interface NamedPosition extends Offsets {
  readonly topic: string | null
  readonly partition: number | null
  /** A topic whose name is an ordinary word of the text, such as `error` or `events`. It may well mean something else. */
  readonly possibleTopic?: string
  /** A word that is where a topic would be, but is none of the cluster's, as in `failed on invoices partition 3`. */
  readonly unclearWord?: string
}

interface Tokens {
  readonly text: string
  readonly partitionCounts: PartitionCounts
  readonly topics: readonly TopicToken[]
  /** In the order of the text. */
  readonly partitions: readonly PartitionToken[]
  readonly offsets: readonly OffsetToken[]
}

/** From the surest to the weakest. The first one that finds a position decides, so that a stack trace's other numbers add none. */
const rules = [findInEachLine, findLabelledPairs, findAfterPartition, findTypedPairs, findLoneOffsets]

/** `topic` is the first name that the text calls a topic. */
export function findPositions(pasted: string, partitionCounts: PartitionCounts): { positions: NamedPosition[]; topic?: string } {
  const text = normalize(pasted)
  const { topics, partitions } = findTopicTokens(text, partitionCounts)
  const tokens: Tokens = {
    text,
    partitionCounts,
    topics,
    partitions: [...partitions, ...findLabelledPartitions(text)].sort((a, b) => a.from - b.from),
    offsets: findLabelledOffsets(text),
  }
  for (const rule of rules) {
    const positions = rule(tokens)
    if (positions.length > 0) return { positions }
  }
  const topic = topics.find(it => it.label === 'field' || (it.label === 'words' && partitionCounts.has(it.topic)))?.topic
  return topic === undefined ? { positions: [] } : { positions: [], topic }
}

/**
 * Removes the source code that a traceback quotes, a terminal's colours, the escapes of URLs and JSON strings, the field of a wrapper such
 * as `Topic(name=…)`, and the alignment of columns. Labels a bare range.
 */
const normalize = (text: string): string =>
  text
    .replaceAll(/(?<=", line \d{1,7}, in \S{1,200})\r?\n {4}.*/g, '')
    .replaceAll(/\p{Cc}\[[\d;]*m/gu, '')
    .replaceAll(/%([2-7][\dA-F])/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .replaceAll(/\\{1,8}"/g, '"')
    .replaceAll(/(?<=[({] ?)"?(?:value|name)"?[:=] ?/gi, '')
    .replaceAll(/(?:\s|\\[nrt])+/g, space => (space.includes('\n') ? '\n' : ' '))
    .trim()
    .replace(/(?<=^|^\S+ )(?<!\b(?:offsets? |@ ))(?:offsets )?(?=[\d,]+\.\.[\d,]+$)/, 'offset ')

/** Matches a sticky pattern at an index. */
function matchAt(pattern: RegExp, text: string, index: number): RegExpExecArray | null {
  pattern.lastIndex = index
  return pattern.exec(text)
}

/** Each line of a log is about its own records. Only its topic may be on another line. */
function findInEachLine(tokens: Tokens): NamedPosition[] {
  const chosen = new Set(choosePartitions(tokens))
  return [...tokens.text.matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const isInLine = ({ from }: Span) => from >= index && from < index + line.length
    const partitions = tokens.partitions.filter(isInLine)
    if (partitions.length === 0) return []
    const topics = tokens.topics.some(it => isInLine(it) && it.label !== 'none') ? tokens.topics.filter(isInLine) : tokens.topics
    const lineTokens = { ...tokens, topics, partitions, offsets: tokens.offsets.filter(isInLine) }
    const afterAtSign = findAfterAtSign(lineTokens)
    const labelled = findLabelledPairs({ ...lineTokens, partitions: partitions.filter(it => chosen.has(it)) })
    // Java prints any object as `Name-1@1846274`, so an unknown topic is weak evidence.
    const isKnown = ({ topic }: NamedPosition) => topic === null || tokens.partitionCounts.has(topic)
    return afterAtSign.some(isKnown) || labelled.length === 0 ? afterAtSign : labelled
  })
}

const atSignOffset = new RegExp(` ?@ ?${offsetPattern}`, 'y')

/** `orders-3@412` or `orders [3] @ 412`. */
const findAfterAtSign = (tokens: Tokens): NamedPosition[] =>
  tokens.partitions.flatMap(token => {
    const match = matchAt(atSignOffset, tokens.text, token.to)
    return match === null ? [] : [toPosition(token, parseOffsets(match[1]), tokens)]
  })

/** `partition=3 offset=412` or `offset 412 of orders-3`, in any order and with any text between them. */
function findLabelledPairs(tokens: Tokens): NamedPosition[] {
  const offsets = tokens.offsets.every(it => it.isQualified) ? tokens.offsets : tokens.offsets.filter(it => !it.isQualified)
  const partitions = choosePartitions(tokens)
  if (partitions.length === 0 || offsets.length === 0) return []
  if (partitions.length > offsets.length) return offsets.map(it => toPosition(findNearest(partitions, it), it.offsets, tokens))
  return partitions.map((token, index) => {
    if (partitions.length === offsets.length) return toPosition(token, (offsets[index] as OffsetToken).offsets, tokens)
    // A parser's `at offset 14` can be nearer to `partition=3` than `offset=412` is, but it is written differently.
    const isField = ({ from, to }: Span) => /[=:：]/.test(tokens.text.slice(from, to))
    const alike = offsets.filter(it => isField(it) === isField(token))
    return toPosition(token, findNearest(alike.length > 0 ? alike : offsets, token).offsets, tokens)
  })
}

/** Threads, clients and other numbered things look like partitions, so only the surest kind in the text counts. */
function choosePartitions({ partitions, offsets, partitionCounts }: Tokens): readonly PartitionToken[] {
  const isOfKnownTopic = ({ attached }: PartitionToken) => attached !== undefined && partitionCounts.has(attached.topic)
  const kinds: ((token: PartitionToken) => boolean)[] = [
    token => token.isLabelled || (isOfKnownTopic(token) && isDirectlyBefore(token, offsets)),
    token => isDirectlyBefore(token, offsets),
    token => token.attached?.separator !== ' ',
  ]
  return kinds.map(isOfKind => partitions.filter(isOfKind)).find(tokens => tokens.length > 0) ?? []
}

/** Long enough for ` at ` and ` with `. */
const adjacentCharsMax = 6

const isDirectlyBefore = (token: Span, offsets: readonly OffsetToken[]): boolean =>
  offsets.some(({ from }) => from >= token.to && from - token.to <= adjacentCharsMax)

const separatedOffset = new RegExp(String.raw`([-/: ]|[)"]?(?:=|: ?)| ?\| ?|, ?| at (?=[\d.]+(?:[:,\n]|$)))${offsetPattern}`, 'y')

/**
 * `orders:3:412`, `orders 3 412` or `(orders,3,412)` with the same separator twice, `orders/3:412` or `orders/3 at 412`, or a map such as
 * `{orders-3=412}`.
 */
function findAfterPartition(tokens: Tokens): NamedPosition[] {
  return tokens.partitions.flatMap(token => {
    const [match, separator = '', digits] = matchAt(separatedOffset, tokens.text, token.to) ?? []
    if (match === undefined) return []
    const to = token.to + match.length
    // Elsewhere, a number after a colon may be anything: `Expiring 12 record(s) for orders-3:120001 ms has passed`.
    const isEntry = /[,}\]]/.test(tokens.text.charAt(to)) || (token.from === 0 && to === tokens.text.length)
    const firstSeparator = token.attached?.separator.replace(/^['"]/, '')
    const isJoined = separator === firstSeparator || (firstSeparator === '/' && /^(?::| at )$/.test(separator))
    if (!isJoined && !(isEntry && /[=:|]|at/.test(separator))) return []
    // `/users/3/412` is a path, unless it calls the name a topic.
    const isPath = tokens.text[token.from - 1] === '/' && tokens.topics.some(it => it.from === token.from && it.label === 'none')
    if (isPath) return []
    const first = toPosition(token, parseOffsets(digits), tokens)
    const exists = token.partition < (tokens.partitionCounts.get(first.topic ?? '') ?? 0)
    // Such a form is too weak to report a missing topic or partition.
    return exists ? [first, ...readPairs(tokens.text, to, first.topic).positions] : []
  })
}

/** A number with a leading zero is part of a clock. */
const nextPair = new RegExp(String.raw`(?:^|[,; ] ?)"?(0|[1-9]\d{0,6})"?: ?(?!0\d)${offsetPattern}`, 'y')

/** Reads a list such as `0:5, 1:7`, and returns the index at which it ends. */
function readPairs(text: string, from: number, topic: string | null): { positions: NamedPosition[]; to: number } {
  const positions: NamedPosition[] = []
  let to = from
  for (let match = matchAt(nextPair, text, to); match !== null; match = matchAt(nextPair, text, to)) {
    positions.push({ topic, partition: Number(match[1]), ...parseOffsets(match[2]) })
    to += match[0].length
  }
  return { positions, to }
}

/** A word and nothing else before a typed position is its topic, whether or not the cluster has it. */
const typedTopic = /^([a-z_][\w.-]*)(?: (?=\d+:\d|offset [\d.]+$)|[:/](?=\d+[:/][\d.]+$)|(?= ?@ ?[\d.]+$))/

/** `3:412` or `0:5, 1:7`, if that is the whole text. */
function findTypedPairs({ text }: Tokens): NamedPosition[] {
  const [prefix = '', topic = null] = typedTopic.exec(text) ?? []
  const pairs = text.slice(prefix.length).replace('/', ':')
  const { positions, to } = readPairs(pairs, 0, topic)
  // After a word, as in `yesterday 10:15`, a clock is far more likely.
  return to === pairs.length && !(topic !== null && /^\d\d?:\d\d$/.test(pairs)) ? positions : []
}

/** `orders@412` or `offset 412`. */
function findLoneOffsets(tokens: Tokens): NamedPosition[] {
  const { text, topics, offsets } = tokens
  const typed = typedTopic.exec(text)?.[1]
  const named = typed === undefined ? topics : [{ topic: typed, from: 0, to: typed.length, label: 'field' } as const]
  const attached = named.flatMap(({ topic, to }) => {
    const match = matchAt(atSignOffset, text, to)
    return match === null ? [] : [{ topic, partition: null, ...parseOffsets(match[1]) }]
  })
  const labelled = offsets.filter(it => !it.needsPartition)
  return [
    ...attached,
    ...labelled.map(it => ({ ...chooseTopic(it, { ...tokens, topics: named }), partition: null, ...it.offsets })),
  ]
}

const toPosition = (token: PartitionToken, offsets: Offsets, tokens: Tokens): NamedPosition => ({
  ...(token.attached === undefined ? chooseTopic(token, tokens) : { topic: token.attached.topic }),
  partition: token.partition,
  ...offsets,
})

function chooseTopic(
  token: Span,
  { text, topics, partitions, offsets }: Tokens,
): Pick<NamedPosition, 'topic' | 'possibleTopic' | 'unclearWord'> {
  const adjacent = topics.findLast(it => it.to <= token.from)
  if (adjacent !== undefined && /^['"]? [([]?$/.test(text.slice(adjacent.to, token.from))) return { topic: adjacent.topic }
  const kinds: ((topic: TopicToken) => boolean)[] = [
    it => it.label === 'field',
    it => it.label === 'words',
    it => !/^[a-z]+$/i.test(it.topic),
  ]
  const candidates = kinds.map(isOfKind => topics.filter(isOfKind)).find(found => found.length > 0)
  if (candidates === undefined) {
    const unclearWord = [token, ...offsets.slice(0, 1)]
      .flatMap(it => listAdjacentWords(text, it))
      .find(word => !ordinaryWord.test(word) && !topics.some(it => it.topic === word))
    return {
      topic: null,
      ...(topics.length > 0 && { possibleTopic: findNearest(topics, token).topic }),
      ...(unclearWord !== undefined && { unclearWord }),
    }
  }
  // In a list of records, every topic is on the same side of its position as the first one, however far away.
  const firstFrom = Math.min(token.from, partitions[0]?.from ?? token.from, offsets[0]?.from ?? token.from)
  const isTopicFirst = candidates.some(it => it.from <= firstFrom)
  const onThatSide = isTopicFirst ? candidates.findLast(it => it.from <= token.from) : candidates.find(it => it.from > token.from)
  return { topic: (onThatSide ?? findNearest(candidates, token)).topic }
}

const wordBefore = /(?<=(?<!\S)([a-z_][\w.-]{0,248})(?: at)?,? [([]?)/iy
const wordAfter = / (?:in|on|from) ([a-z_][\w.-]*\w)(?![\w.-]* \d)/iy
const ordinaryWord =
  /^(?:a[nt]?|the|this|and|for|from|in|o[fn]|to|with|error|kafka|(?:record|message|partition|offset)s?|[a-z]{3,}ed)$/i

const listAdjacentWords = (text: string, { from, to }: Span): string[] =>
  [matchAt(wordBefore, text, from)?.[1], matchAt(wordAfter, text, to)?.[1]].filter(word => word !== undefined)

function findNearest<Token extends Span>(tokens: readonly Token[], { from, to }: Span): Token {
  const measureDistance = (token: Token) => Math.max(token.from - to, from - token.to)
  return tokens.reduce((nearest, token) => (measureDistance(token) < measureDistance(nearest) ? token : nearest))
}
