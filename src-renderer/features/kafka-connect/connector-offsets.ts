// Converts between Kafka Connect's offsets and the text that the user sees and edits. Connect stores a partition and an offset as two JSON
// objects. For a sink, they are `{"kafka_topic": "orders", "kafka_partition": 3}` and `{"kafka_offset": 1200}`. A source defines its own.
import type { ConnectorOffset } from '../../../src-main/contract/views/connect.ts'
import { parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'
import { texts } from './texts.ts'

const offsetTexts = texts.offsets

/** A sink's offset: the next record that it will consume. */
export interface SinkOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export function parseSinkOffset({ partition, offset }: ConnectorOffset): SinkOffset | undefined {
  const sinkPartition = parseObject(partition) as { kafka_topic?: unknown; kafka_partition?: unknown } | undefined
  const nextOffset = (parseObject(offset) as { kafka_offset?: unknown } | undefined)?.kafka_offset
  const { kafka_topic: topic, kafka_partition: partitionNumber } = sinkPartition ?? {}
  return typeof topic === 'string' && typeof partitionNumber === 'number' && typeof nextOffset === 'number'
    ? { topic, partition: partitionNumber, offset: nextOffset }
    : undefined
}

function parseObject(text: string): object | undefined {
  try {
    return text.trimStart().startsWith('{') ? (JSON.parse(text) as object) : undefined
  } catch {
    return undefined
  }
}

/** Formats an offset for display and editing: `orders-3` and `1200` for a sink, JSON for a source. */
export function formatConnectorOffset(stored: ConnectorOffset, isSink: boolean): ConnectorOffset {
  const sink = isSink ? parseSinkOffset(stored) : undefined
  return sink === undefined ? stored : { partition: `${sink.topic}-${sink.partition}`, offset: String(sink.offset) }
}

export type ParsedConnectorOffset =
  | { readonly partition: string; readonly offset: string | null }
  | { readonly problems: Partial<ConnectorOffset> }

/** The inverse of `formatConnectorOffset`. An empty offset becomes null, which deletes it. */
export function parseConnectorOffset(typed: ConnectorOffset, isSink: boolean): ParsedConnectorOffset {
  const partition = typed.partition.trim()
  const offset = typed.offset.trim()
  if (!isSink) {
    if (parseObject(partition) === undefined) return { problems: { partition: offsetTexts.notObject } }
    if (offset !== '' && parseObject(offset) === undefined) return { problems: { offset: offsetTexts.notObject } }
    return { partition, offset: offset === '' ? null : offset }
  }
  const [, topic, partitionDigits] = /^([\w.-]+)-(\d{1,9})$/.exec(partition) ?? []
  if (topic === undefined) return { problems: { partition: offsetTexts.sinkPartitionHint } }
  // `ambiguity` is the error message for a number whose separator can be read in two ways.
  const { value: nextOffset, ambiguity } = parseWholeNumber(offset)
  if (offset !== '' && nextOffset === undefined) return { problems: { offset: ambiguity ?? offsetTexts.notNumber } }
  return {
    partition: JSON.stringify({ kafka_topic: topic, kafka_partition: Number(partitionDigits) }),
    offset: offset === '' ? null : JSON.stringify({ kafka_offset: nextOffset }),
  }
}
