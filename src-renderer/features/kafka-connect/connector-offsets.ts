import type { ConnectorOffset } from '../../../src-main/contract/views/connect.ts'
import { parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'
import { texts } from './texts.ts'

const words = texts.offsets

/** A sink's offset: the next record that it will consume. */
export interface SinkOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export function parseSinkOffset({ partition, offset }: ConnectorOffset): SinkOffset | undefined {
  const sinkPartition = parseObject(partition) as { kafka_topic?: unknown; kafka_partition?: unknown } | undefined
  const next = (parseObject(offset) as { kafka_offset?: unknown } | undefined)?.kafka_offset
  const { kafka_topic: topic, kafka_partition: number } = sinkPartition ?? {}
  return typeof topic === 'string' && typeof number === 'number' && typeof next === 'number'
    ? { topic, partition: number, offset: next }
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
    if (parseObject(partition) === undefined) return { problems: { partition: words.notObject } }
    if (offset !== '' && parseObject(offset) === undefined) return { problems: { offset: words.notObject } }
    return { partition, offset: offset === '' ? null : offset }
  }
  const [, topic, number] = /^([\w.-]+)-(\d{1,9})$/.exec(partition) ?? []
  if (topic === undefined) return { problems: { partition: words.sinkPartitionHint } }
  const { value: next, ambiguity } = parseWholeNumber(offset)
  if (offset !== '' && next === undefined) return { problems: { offset: ambiguity ?? words.notNumber } }
  return {
    partition: JSON.stringify({ kafka_topic: topic, kafka_partition: Number(number) }),
    offset: offset === '' ? null : JSON.stringify({ kafka_offset: next }),
  }
}
