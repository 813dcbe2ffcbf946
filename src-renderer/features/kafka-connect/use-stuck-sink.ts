import { useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { ConnectorConfig, ConnectorDetail } from '../../../src-main/contract/views/connect.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { parseSinkOffset } from './connector-offsets.ts'
import {
  buildFailingFilter,
  classifyFailure,
  pickFirstPerPartition,
  parseJsonFailure,
  plainJsonSettings,
  buildReadableFilter,
} from './record-failure.ts'
import type { FailingRecord, FailureExtent, ConvertedPart } from './record-failure.ts'
import { isFailedRead } from '../../../src-main/contract/coverage.ts'

/** The most records to scan per partition. Tasks commit periodically, so the failing record may be far past the committed offset. */
const scannedRecordsMax = 100_000
/** The scan stops after this many failing records, so other partitions may contain more. */
const failingMax = 100

type Scan = Omit<InputOf<'records.scan'>, 'filter'>

export interface StuckSink {
  /** The record that the sink stopped at, if there is exactly one candidate. */
  readonly record: (FailingRecord & { readonly topic: string }) | undefined
  readonly extent: FailureExtent
  /** Settings that would fix the failure, if known. */
  readonly suggestedConfig: ConnectorConfig | undefined
}

/**
 * After a single-topic sink's JSON converter has failed, scans its pending records for the one that it stopped at, and for one that it
 * could read. `connection` is null if the workers use another cluster.
 */
export function useStuckSink(connection: string | null, detail: ConnectorDetail, trace: string): StuckSink {
  const failure = parseJsonFailure(trace, detail.config)
  const scan = usePendingRecords(failure === undefined ? null : connection, detail)
  const filterOf = (part: ConvertedPart) => (failure?.parts.includes(part) ? buildFailingFilter(failure, part) : undefined)
  const keys = useHits(scan, filterOf('key'), failingMax)
  const values = useHits(scan, filterOf('value'), failingMax)
  const found = keys && values ? [...inPart('key', keys), ...inPart('value', values)] : []
  const firsts = pickFirstPerPartition(found)
  const [first] = firsts
  const readableOnes = failure && first && buildReadableFilter(failure, first.part, detail.config)
  const failing = useHits(scan, readableOnes && `value !== null && !(${readableOnes})`, 2)?.length
  // If the record format has changed, records from before the change say nothing about later ones.
  const rest = scan && failing === 2 ? startingAt(scan, firsts) : scan
  const readable = useHits(failing === undefined ? undefined : rest, readableOnes, 1)
  const isOnly = failure?.isCertain && firsts.length === 1 && (found.length < failingMax || scan?.ranges?.length === 1)
  const part = first?.part ?? failure?.parts.at(-1)
  return {
    record: isOnly && scan && first ? { ...first, topic: scan.topic } : undefined,
    extent: classifyFailure(trace, readable && { failing: failing ?? 0, hasReadable: readable.length > 0 }),
    suggestedConfig: failure?.lacksSchema && part ? plainJsonSettings(part) : undefined,
  }
}

const inPart = (part: ConvertedPart, rows: readonly RecordRow[]): FailingRecord[] => rows.map(row => ({ part, row }))

const startingAt = (scan: Scan, firsts: readonly FailingRecord[]): Scan => ({
  ...scan,
  ranges: (scan.ranges ?? []).map(range => ({
    ...range,
    fromOffset: firsts.find(({ row }) => row.partition === range.partition)?.row.offset ?? range.fromOffset,
  })),
})

function usePendingRecords(connection: string | null, detail: ConnectorDetail): Scan | undefined {
  const topics = detail.topics.length > 0 ? detail.topics : detail.activeTopics
  const topic = topics.length === 1 ? topics[0] : undefined
  const isEnabled = connection !== null && topic !== undefined
  const partitions = useCall('topics.detail', isEnabled ? { connection, topic } : null).data?.partitions
  const stored = useCall('connect.offsets', isEnabled ? { connection, connector: detail.name } : null).data
  if (!isEnabled || partitions === undefined || stored === undefined) return undefined
  const offsets = stored.flatMap(it => parseSinkOffset(it) ?? [])
  const ranges = partitions.flatMap(({ partition, startOffset, endOffset }) => {
    const committed = offsets.find(it => it.topic === topic && it.partition === partition)?.offset
    // The offset at which such a sink started is unknown.
    if (committed === undefined && detail.config['consumer.override.auto.offset.reset'] === 'latest') return []
    const fromOffset = Math.max(committed ?? 0, startOffset ?? 0)
    const toOffset = Math.min(fromOffset + scannedRecordsMax, endOffset ?? 0)
    return fromOffset < toOffset ? [{ partition, fromOffset, toOffset }] : []
  })
  const isolation =
    detail.config['consumer.override.isolation.level'] === 'read_committed' ? 'read-committed' : 'read-uncommitted'
  return { connection, topic, ranges, isolation, keyDecoder: 'text', valueDecoder: 'text' }
}

/** Returns a scan's matches once it has finished, or an empty list if there is no filter. */
function useHits(scan: Scan | undefined, expression: string | undefined, hitsMax: number): readonly RecordRow[] | undefined {
  const input = scan && expression ? { ...scan, filter: { kind: 'javascript', expression } as const, hitsMax } : null
  const key = JSON.stringify(input)
  const [hits, setHits] = useState({ key: '', rows: [] as readonly RecordRow[], isDone: false })
  useStream(
    'records.scan',
    input,
    item => {
      if (item.kind === 'hits')
        setHits(before => ({ ...before, rows: [...before.rows, ...item.rows.filter(row => !row.damage)] }))
      // A scan that stopped early proves nothing about the remaining records.
      if (item.kind === 'done')
        setHits(before => ({
          ...before,
          isDone: (item.remaining.length === 0 && !item.coverage.gaps.some(isFailedRead)) || before.rows.length >= hitsMax,
        }))
    },
    () => setHits({ key, rows: [], isDone: false }),
  )
  if (expression === undefined) return []
  return hits.key === key && hits.isDone ? hits.rows : undefined
}
