// Finds the topics, partitions and offsets that a text mentions, each by itself. `find-positions.ts` combines them.

/** The partition count of each of the cluster's topics. */
export type PartitionCounts = ReadonlyMap<string, number>

/** `from` and `to` are indexes in the text. */
export interface Span {
  readonly from: number
  readonly to: number
}

export interface TopicToken extends Span {
  /** The cluster may have no such topic, if the text clearly calls it one. */
  readonly topic: string
  /** What calls it a topic: a field such as `topic=orders`, words such as `to topic orders`, or nothing. */
  readonly label: 'field' | 'words' | 'none'
}

export interface PartitionToken extends Span {
  readonly partition: number
  /** Set for a number that directly follows a topic, as in `orders-3`, along with the text between them. */
  readonly attached?: { readonly topic: string; readonly separator: string }
  readonly isLabelled: boolean
}

export interface Offsets {
  readonly offset: number
  /** Only a range has an end, which is the offset after its last one. */
  readonly untilOffset?: number
}

export interface OffsetToken extends Span {
  readonly offsets: Offsets
  /** `o=5`, and the offset of a URL or an SQL query, mean many things, so they count only beside a partition. */
  readonly needsPartition: boolean
  /** `committed_offset` or `baseOffset`, which counts only if there is no other offset. */
  readonly isQualified: boolean
}

const wholeNumber = String.raw`(?:\d{1,3}(?:,\d{3}){1,4}|\d{1,15})`
/** A whole number or a range such as `410..419`, and not the start of a version, date or clock. */
export const offsetPattern = String.raw`(${wholeNumber}(?:\.\.${wholeNumber})?)[Ln]?(?!\w|[.:/-]\d|\.\.\d|,\d+(?![\d:]))`

export function parseOffsets(digits = ''): Offsets {
  const [offset = 0, last] = digits.replaceAll(',', '').split('..').map(Number)
  return last === undefined ? { offset } : { offset, untilOffset: last + 1 }
}

const labelEnd = '[\\s"\'`=:：>#([\\]{]{1,6}'
/** Also in other languages, and with a missing letter. */
const partitionWord = String.raw`(?:parti(?:[tz]|[cç]i?[oóã])\p{L}{0,4}(?:[._]?id)?|分区|\bindex(?<=partition.{0,60}topic.{1,260})|(?<![\p{L}\d])(?:part|p))`
const partitionLabel = new RegExp(String.raw`${partitionWord}${labelEnd}(\d{1,7})(?!\w|[.,]\d)`, 'giu')
const endsWithPartitionLabel = new RegExp(`${partitionWord}${labelEnd}$`, 'iu')
/** These offsets are not those of the record that the text is about. */
const otherOffset = String.raw`(?<!(?:\b|_)(?:log[ ._-]?start|(?:log)?end|stop(?:ping)?|last|latest|earliest|until|next|max|byte|char|utc|zone)[ ._-]?)`
const offsetLabel = new RegExp(
  String.raw`${otherOffset}(offset|偏移量?|(?<![\p{L}\d])(?:off|o))${labelEnd}${offsetPattern}`,
  'giu',
)
const qualifier = /(?:committed|base|previous|prev|first|expected)[ ._-]?$/i
const topicLabel = new RegExp(
  String.raw`(?:(?:topic|destination)(?:[._]?name)?|主题|(?<![a-z\d])t(?==)|(?<= )-t|(?<=\d )of)(${labelEnd})$|topics?(/)$`,
  'i',
)
/** Groups, clients and hosts are often named like a topic. */
const otherLabel = new RegExp(String.raw`(?:(?:group|client)(?:[._-]?id)?${labelEnd}|://)$`, 'i')

const partitionAfterTopic = /^(-|[/:]| ?\[{1,2}|":\{ ?"| |['"]?, ?(?=\d+, ?\d+\)))(\d{1,7})(?!\w|\.\d)\]{0,2}/
/** What shows that an unknown word is a topic: `invoices-3@412`, `invoices-3 at offset 412`, or `invoices/3 … offset 412`. */
const positionAfterWord =
  /^(?:(?:[-/:]| ?\[{1,2})\d{1,7}\]{0,2}(?: ?@ ?\d|[,:]? (?:(?:at|on|with|@) )?offset\b)|(?:\/\d{1,7}| \[\d{1,7}\]) .*offset \d|['"] \(?partition\b)/i
const lookaroundChars = 60

/** Returns the topics, and the partitions that directly follow one. */
export function findTopicTokens(text: string, topics: PartitionCounts): { topics: TopicToken[]; partitions: PartitionToken[] } {
  const found = { topics: [] as TopicToken[], partitions: [] as PartitionToken[] }
  for (const { 0: word, index: from } of text.matchAll(/\w(?:[\w.-]*\w)?/g)) {
    const before = text.slice(Math.max(0, from - lookaroundChars), from)
    const readAfter = (name: string) => text.slice(from + name.length, from + name.length + lookaroundChars)
    if (otherLabel.test(before)) continue
    const topic = matchKnownTopic(word, topics, readAfter) ?? matchUnknownTopic(word, before, readAfter)
    if (topic === undefined) continue
    const to = from + topic.length
    const labelSeparator = topicLabel.exec(before)?.slice(1).join('')
    const label = labelSeparator === undefined ? 'none' : labelSeparator === ' ' ? 'words' : 'field'
    // A logger prints the name of its thread as `[worker-1]`.
    if (label === 'none' && before.endsWith('[') && topic !== word && readAfter(word).startsWith('] ')) continue
    const isQuoted = /^['"] \(?partition/i.test(readAfter(topic))
    if (topics.has(topic) || label !== 'none' || isQuoted) found.topics.push({ topic, from, to, label })
    const [match, separator = '', digits] = partitionAfterTopic.exec(readAfter(topic)) ?? []
    if (match === undefined) continue
    const isLabelled = endsWithPartitionLabel.test(before)
    found.partitions.push({ partition: Number(digits), from, to: to + match.length, attached: { topic, separator }, isLabelled })
  }
  return found
}

const withoutNumber = (word: string): string => word.replace(/-\d{1,15}$/, '')

/**
 * A word is a topic, perhaps followed by `-PARTITION` and `-OFFSET`. The longest name wins, except that `orders-1 @ 412` is how
 * positions are printed: it means partition 1 of `orders`, even if there is a topic `orders-1`.
 */
function matchKnownTopic(word: string, topics: PartitionCounts, readAfter: (name: string) => string): string | undefined {
  const shorter = withoutNumber(word)
  const isPartition = shorter !== word && Number(word.slice(shorter.length + 1)) < (topics.get(shorter) ?? 0)
  if (isPartition && /^(?: ?@| at offset|=)/.test(readAfter(word))) return shorter
  // In `orders-5-3 at offset 412`, the last number is the partition of a topic `orders-5`.
  const names = /^(?: ?@|=|.*offset)/i.test(readAfter(word)) ? [word, shorter] : [word, shorter, withoutNumber(shorter)]
  return names.find(name => topics.has(name))
}

function matchUnknownTopic(word: string, before: string, readAfter: (name: string) => string): string | undefined {
  if (!/[a-z]/i.test(word) || /^(?:parti|offset|topic)\w*(?:-\d+)?$/i.test(word)) return undefined
  const name = withoutNumber(word)
  if (name !== word && endsWithPartitionLabel.test(before)) return name
  return [name, word].find(it => positionAfterWord.test(readAfter(it))) ?? (topicLabel.test(before) ? word : undefined)
}

export const findLabelledPartitions = (text: string): PartitionToken[] =>
  Array.from(text.matchAll(partitionLabel), ({ 0: match, 1: digits, index }) => ({
    partition: Number(digits),
    from: index,
    to: index + match.length,
    isLabelled: true,
  }))

/** `record 412 from orders-3`. */
const recordNumber = new RegExp(String.raw`\b(record|message) ${offsetPattern}(?= from )`, 'gi')

export function findLabelledOffsets(text: string): OffsetToken[] {
  const isPaging = /\blimit\W{1,3}\d|\bselect\s/i.test(text)
  const labelled = [...text.matchAll(offsetLabel)]
  return Array.from(
    labelled.length > 0 ? labelled : text.matchAll(recordNumber),
    ({ 0: match, 1: label = '', 2: digits, index }) => ({
      offsets: parseOffsets(digits),
      from: index,
      to: index + match.length,
      needsPartition: isPaging || /^(?:off|o|record|message)$/i.test(label) || /[?&]/.test(text.charAt(index - 1)),
      isQualified: qualifier.test(text.slice(Math.max(0, index - lookaroundChars), index)),
    }),
  )
}
