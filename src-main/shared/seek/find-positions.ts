// Finds the records that a text names, such as an error from any client. The rules are general: no library has a pattern of its own.
import {
  findLabelledOffsets,
  findLabelledPartitions,
  findTopicTokens,
  offsetPattern,
  type OffsetToken,
  parseOffsetDigits,
  type PartitionCounts,
  type PartitionToken,
  type Span,
  type TopicToken,
} from './position-tokens.ts'

/** The topic and the partition are null if the text does not name them. */
export interface NamedPosition {
  readonly topic: string | null
  readonly partition: number | null
  readonly offset: number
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
const rules = [findAfterAtSign, findLabelledPairs, findAfterPartition, findTypedPairs, findLoneOffsets]

/** `topic` is the first of the cluster's topics that the text mentions. */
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
  const topic = topics.find(it => partitionCounts.has(it.topic))?.topic
  return topic === undefined ? { positions: [] } : { positions: [], topic }
}

/** Removes a terminal's colours, the escapes of URLs and JSON strings, and the alignment of columns. */
const normalize = (text: string): string =>
  text
    .replaceAll(/\p{Cc}\[[\d;]*m/gu, '')
    .replaceAll(/%([2-7][\dA-F])/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .replaceAll(/\\{1,8}"/g, '"')
    .replaceAll(/(?:\s|\\[nrt])+/g, ' ')
    .trim()

/** Matches a sticky pattern at an index. */
function matchAt(pattern: RegExp, text: string, index: number): RegExpExecArray | null {
  pattern.lastIndex = index
  return pattern.exec(text)
}

const atSignOffset = new RegExp(` ?@ ?${offsetPattern}`, 'y')

/** `orders-3@412` or `orders [3] @ 412`. Unknown topics come last, because Java prints any object as `Name-1@1846274`. */
function findAfterAtSign(tokens: Tokens): NamedPosition[] {
  const positions = tokens.partitions.flatMap(token => {
    const match = matchAt(atSignOffset, tokens.text, token.to)
    return match === null ? [] : [toPosition(token, parseOffsetDigits(match[1]), tokens)]
  })
  const isKnown = ({ topic }: NamedPosition) => topic === null || tokens.partitionCounts.has(topic)
  return positions.some(isKnown) || findLabelledPairs(tokens).length === 0 ? positions : []
}

/** `partition=3 offset=412` or `offset 412 of orders-3`, in any order and with any text between them. */
function findLabelledPairs(tokens: Tokens): NamedPosition[] {
  const { offsets } = tokens
  const partitions = choosePartitions(tokens)
  if (partitions.length === 0 || offsets.length === 0) return []
  if (partitions.length > offsets.length) return offsets.map(it => toPosition(findNearest(partitions, it), it.offset, tokens))
  return partitions.map((token, index) => {
    const { offset } = partitions.length === offsets.length ? (offsets[index] as OffsetToken) : findNearest(offsets, token)
    return toPosition(token, offset, tokens)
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

const separatedOffset = new RegExp(String.raw`([-/: ]|[)"]?(?:=|: ?)| ?\| ?)${offsetPattern}`, 'y')

/** `orders:3:412`, `orders/3/412` or `orders 3 412` with the same separator twice, or a map such as `{orders-3=412}`. */
function findAfterPartition(tokens: Tokens): NamedPosition[] {
  return tokens.partitions.flatMap(token => {
    const [match, separator = '', digits] = matchAt(separatedOffset, tokens.text, token.to) ?? []
    if (match === undefined || !(separator === token.attached?.separator || /[=:|]/.test(separator))) return []
    const first = toPosition(token, parseOffsetDigits(digits), tokens)
    const exists = token.partition < (tokens.partitionCounts.get(first.topic ?? '') ?? 0)
    // Such a form is too weak to report a missing topic or partition.
    return exists ? [first, ...readPairs(tokens.text, token.to + match.length, first.topic).positions] : []
  })
}

/** A number with a leading zero is part of a clock. */
const nextPair = new RegExp(String.raw`(?:^|[,; ] ?)"?(0|[1-9]\d{0,6})"?: ?(?!0\d)${offsetPattern}`, 'y')

/** Reads a list such as `0:5, 1:7`, and returns the index at which it ends. */
function readPairs(text: string, from: number, topic: string | null): { positions: NamedPosition[]; to: number } {
  const positions: NamedPosition[] = []
  let to = from
  for (let match = matchAt(nextPair, text, to); match !== null; match = matchAt(nextPair, text, to)) {
    positions.push({ topic, partition: Number(match[1]), offset: parseOffsetDigits(match[2]) })
    to += match[0].length
  }
  return { positions, to }
}

/** `3:412` or `0:5, 1:7`, if that is the whole text. */
function findTypedPairs({ text }: Tokens): NamedPosition[] {
  const { positions, to } = readPairs(text, 0, null)
  return to === text.length ? positions : []
}

/** `orders@412` or `offset 412`. */
function findLoneOffsets({ text, topics, offsets }: Tokens): NamedPosition[] {
  const attached = topics.flatMap(({ topic, to }) => {
    const match = matchAt(atSignOffset, text, to)
    return match === null ? [] : [{ topic, partition: null, offset: parseOffsetDigits(match[1]) }]
  })
  const labelled = offsets.filter(it => !it.needsPartition)
  return [...attached, ...labelled.map(it => ({ topic: chooseTopic(topics, it), partition: null, offset: it.offset }))]
}

const toPosition = (token: PartitionToken, offset: number, { topics }: Tokens): NamedPosition => ({
  topic: token.attached?.topic ?? chooseTopic(topics, token),
  partition: token.partition,
  offset,
})

/** A group or a logger may be named like a topic, so a field such as `topic=orders` wins over any other mention. */
function chooseTopic(topics: readonly TopicToken[], token: Span): string | null {
  const candidates = topics.some(it => it.isField) ? topics.filter(it => it.isField) : topics
  return candidates.length === 0 ? null : findNearest(candidates, token).topic
}

function findNearest<Token extends Span>(tokens: readonly Token[], { from, to }: Span): Token {
  const measureDistance = (token: Token) => Math.max(token.from - to, from - token.to)
  return tokens.reduce((nearest, token) => (measureDistance(token) < measureDistance(nearest) ? token : nearest))
}
