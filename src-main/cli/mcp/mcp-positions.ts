// The records that the argument `at` of `read_records` names.
import { type Gap, listFailingGaps } from '../../contract/coverage.ts'
import type { PrintedRecord } from '../../contract/views/browse.ts'
import type { SeekPosition } from '../../shared/seek/seek-target.ts'
import type { ClusterApi } from '../connection/cluster-api.ts'
import { type PositionsTarget, readEachPosition } from '../own/records/seek-option.ts'
import { CommandFailure } from '../shell/failure.ts'
import { checkDecoders, dataNote, type RecordsRequest, toRecordPage } from './mcp-selection.ts'
import type { ToolResult } from './mcp-tool.ts'

interface PositionsRequest extends Pick<RecordsRequest, 'count' | 'whole'> {
  readonly given: RecordsRequest['given'] & { readonly isolation?: string | undefined }
  readonly charactersMax: number
}

export async function readPositions(
  cluster: ClusterApi,
  { positions, problems }: PositionsTarget,
  { given, count, whole, charactersMax }: PositionsRequest,
): Promise<ToolResult> {
  const isolation = given.isolation === 'read_committed' ? 'read-committed' : 'read-uncommitted'
  const request = {
    ...(await checkDecoders(cluster, given)),
    isolation,
    charactersMax,
    count: count + 1,
    keeps: 'first',
  } as const
  const rows: (PrintedRecord & { readonly topic: string })[] = []
  const gaps: Gap[] = []
  const warnings: string[] = []
  const failures = await readEachPosition(cluster, { positions: positions.slice(0, count), problems }, async position => {
    const { topic, offset, untilOffset = offset + 1 } = position
    // If a worker crashes, its successor starts over.
    const found = new Map<string, PrintedRecord>()
    const coverage = { gaps: [] as Gap[] }
    for (const partition of await listPartitions(cluster, position)) {
      if (found.size > count) break
      const start = { kind: 'offsets' as const, offsets: [{ partition, offset, untilOffset }] }
      const outcome = await cluster.run(
        'records.browse',
        { ...request, topic, partitions: [partition], start },
        { onItem: item => item.kind === 'record' && found.set(`${partition}:${item.record.offset}`, item.record) },
      )
      if (outcome.kind !== 'done') throw new CommandFailure('the search was interrupted')
      coverage.gaps.push(...outcome.coverage.gaps)
      warnings.push(...outcome.notes)
    }
    gaps.push(...coverage.gaps)
    for (const record of found.values()) rows.push({ ...record, topic })
    return { hasRecords: found.size > 0, coverage }
  })
  const incomplete = [...new Set([...failures, ...listFailingGaps({ gaps })])]
  const { topic = '', partition, offset = 0 } = rows[0] ?? positions[0] ?? {}
  return {
    about: {
      ...(incomplete.length > 0 && { incomplete }),
      note: dataNote,
      mayHaveMore: positions.length > count || rows.length > count,
      coverage: { gaps },
      ...(warnings.length > 0 && { warnings }),
    },
    rows: rows.slice(0, count),
    rowsAre: 'records',
    hasWholeRows: whole,
    link: { page: toRecordPage(topic, { partition: partition ?? 0, offset }) },
  }
}

async function listPartitions(cluster: ClusterApi, { topic, partition }: SeekPosition): Promise<number[]> {
  return partition === null ? (await cluster.call('topics.detail', { topic })).partitions.map(it => it.partition) : [partition]
}
