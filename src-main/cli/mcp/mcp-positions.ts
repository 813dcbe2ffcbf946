// The records that the argument `at` of `read_records` names.
import type { Coverage } from '../../contract/coverage.ts'
import type { PrintedRecord } from '../../contract/views/browse.ts'
import type { SeekPosition } from '../../shared/seek/seek-target.ts'
import type { ClusterApi } from '../connection/cluster-api.ts'
import { describeAbsence } from '../own/records/seek-option.ts'
import { CommandFailure } from '../shell/failure.ts'
import { checkDecoders, dataNote, type RecordsRequest, toRecordPage } from './mcp-selection.ts'
import type { ToolResult } from './mcp-tool.ts'

interface PositionsRequest extends Pick<RecordsRequest, 'count' | 'whole'> {
  readonly given: RecordsRequest['given'] & { readonly isolation?: string | undefined }
  readonly charactersMax: number
}

export async function readPositions(
  cluster: ClusterApi,
  positions: readonly SeekPosition[],
  { given, count, whole, charactersMax }: PositionsRequest,
): Promise<ToolResult> {
  const isolation = given.isolation === 'read_committed' ? 'read-committed' : 'read-uncommitted'
  const request = { ...(await checkDecoders(cluster, given)), isolation, charactersMax, count: 1, keeps: 'first' } as const
  const rows: (PrintedRecord & { readonly topic: string })[] = []
  const gaps: Coverage['gaps'][number][] = []
  const warnings: string[] = []
  for (const position of positions.slice(0, count)) {
    const { topic, offset } = position
    const found = new Map<number, PrintedRecord>()
    for (const partition of await listPartitions(cluster, position)) {
      const start = { kind: 'offsets' as const, offsets: [{ partition, offset, untilOffset: offset + 1 }] }
      const outcome = await cluster.run(
        'records.browse',
        { ...request, topic, partitions: [partition], start },
        { onItem: item => item.kind === 'record' && found.set(partition, item.record) },
      )
      if (outcome.kind !== 'done') throw new CommandFailure('the search was interrupted')
      gaps.push(...outcome.coverage.gaps)
      warnings.push(...outcome.notes)
    }
    if (found.size === 0) warnings.push(await describeAbsence(cluster, position))
    for (const record of found.values()) rows.push({ ...record, topic })
  }
  const { topic = '', partition, offset = 0 } = rows[0] ?? positions[0] ?? {}
  return {
    about: {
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
