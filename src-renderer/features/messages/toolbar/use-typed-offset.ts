import { useMemo } from 'react'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import { parseSeekTarget } from '../../../../src-main/shared/seek/seek-target.ts'
import type { OffsetChoice } from '../../../../src-main/shared/text/offset-text.ts'
import { useTopicSummaries } from '../../../bridge/use-topics.ts'
import { type OffsetLimits, parseOffsetWithin } from './offset-field.tsx'

export interface OffsetSource extends Pick<OffsetLimits, 'partitions'> {
  readonly connection: string
  readonly topic: string
}

type TypedOffset = { readonly record: PartitionPosition } | { readonly choice: OffsetChoice } | { readonly problem: string }

/** Reads the start menu's Offset field. A text that names a single record opens it, and any other says where the list starts. */
export function useTypedOffset(source: OffsetSource | undefined, text: string): TypedOffset | undefined {
  const summaries = useTopicSummaries(source?.connection ?? null)
  return useMemo(() => {
    if (source === undefined || text.trim() === '') return undefined
    const topics = new Map(summaries?.map(it => [it.name, it.partitionCount]))
    const parsed = parseOffsetWithin(text, { partitionCount: topics.get(source.topic), partitions: source.partitions ?? null })
    const { positions, problems } = parseSeekTarget(text, { topics, defaultTopic: source.topic, timeZone: 'UTC', nowMs: null })
    const [first, ...others] = positions
    if (first !== undefined && first.partition !== null && others.length === 0 && problems.length === 0)
      return { record: { ...first, partition: first.partition } }
    return 'problem' in parsed && problems[0] !== undefined ? { problem: problems[0] } : parsed
  }, [source, summaries, text])
}
