// What the `explain` command shares with its MCP tool.
import type { InputOf } from '../../../contract/contract.ts'
import type { Downstream } from '../../../contract/views/downstream.ts'
import type { RecordHistory } from '../../../contract/views/record-history.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { assertOnlyAt, resolveSingleRecord } from './seek-option.ts'
import { localTimeZone, parseFilter } from './selection-options.ts'

type ExplainInput = InputOf<'records.explain'>

interface RecordChoice {
  readonly at?: string | undefined
  readonly partition?: number | undefined
  readonly offset?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly key?: string | undefined
  readonly query?: string | undefined
}

/** Checks the options before anything connects, and returns a function that finds their record. Throws UsageFailure. */
export function parseExplainedRecord(
  topic: string | undefined,
  choice: RecordChoice,
  onNote: (note: string) => void,
): (cluster: ClusterApi) => Promise<Pick<ExplainInput, 'topic' | 'record'>> {
  const { at, partition, offset, leaderEpoch, key, query } = choice
  if (at !== undefined) {
    assertOnlyAt(
      { 'a partition': partition, 'an offset': offset, 'a leader epoch': leaderEpoch, 'a key': key, 'a query': query },
      'a text',
    )
    return cluster => resolveSingleRecord(cluster, { text: at, topic, onNote })
  }
  if (topic === undefined) throw new UsageFailure('name a topic')
  const record = parseRecordChoice(choice)
  return () => Promise.resolve({ topic, record })
}

/** The options must name a record either by partition and offset, or by a key, a query or both. */
function parseRecordChoice({ partition, offset, leaderEpoch, key, query }: RecordChoice): ExplainInput['record'] {
  if (partition !== undefined && offset !== undefined && query === undefined)
    return { kind: 'offset', partition, offset, leaderEpoch, key }
  const hasPositionOption = (partition ?? offset ?? leaderEpoch) !== undefined
  if (!hasPositionOption) {
    if (key !== undefined && query === undefined) return { kind: 'key', key }
    const filter = parseFilter({ key, query }, { timeZone: localTimeZone(), nowMs: Date.now() })
    if (filter !== null) return { kind: 'filter', filter }
  }
  throw new UsageFailure('name the record with a key or a query, or else with a partition and an offset')
}

export async function followIfReadable(
  { position, row }: RecordHistory,
  follow: (position: { readonly partition: number; readonly offset: number }) => Promise<Downstream>,
): Promise<Downstream> {
  if (position === null || row === null) return createEmptyResult('The record cannot be read, so it cannot be followed.')
  return await follow({ partition: position.partition, offset: position.offset })
}

export const createEmptyResult = (summary: string): Downstream => ({ link: null, tone: 'muted', summary, hops: [] })
