// Turns the stored samples of one group into a table, with a row for each sample and a column for each partition. The samples
// may have different partitions, so each partition first gets an id: its number in the order of first appearance.
// Example: the samples { a-0: 5 } and { a-0: 2, b-0: 7 } become the columns [a-0, b-0] and the rows [5, null] and [2, 7].
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { isCaughtUp } from '../../contract/lag.ts'
import { selectPartitions } from '../../shared/lag-partitions.ts'
import { toPartitionKey } from '../polling/probe.ts'
import type { YieldPoint } from './segment.ts'
import { decodePartitionLags, decodePartitionList, type StoredSample } from './series-codec.ts'

type Row = readonly (number | null)[]

export interface LagPartitionTable {
  readonly partitions: readonly TopicPartition[]
  readonly omittedPartitions: number
  /** For each sample, the lags in the order of `partitions`; undefined if only its total was stored. */
  readonly rows: readonly (Row | undefined)[]
}

/** The partitions of one sample: their ids, as numbered by `createNumbering`, and their lags, with -1 for unknown. */
interface NumberedLags {
  readonly ids: Int32Array
  readonly lags: Float64Array
}

interface DecodedSamples {
  /** One entry for each sample; undefined if only its total was stored. */
  readonly lagsBySample: readonly (NumberedLags | undefined)[]
  readonly partitionsById: readonly TopicPartition[]
  /** The highest lag of each partition. */
  readonly peaksById: readonly number[]
}

/** The column of a partition that is omitted from the table. */
const noColumn = -1

/**
 * If the table would be too large, it has only the partitions with the highest lag. `pause` is awaited between steps, so that other tasks
 * can run during this long computation.
 */
export async function tabulatePartitions(samples: readonly StoredSample[], pause: YieldPoint): Promise<LagPartitionTable> {
  const { lagsBySample, partitionsById, peaksById } = await decodeAll(samples, pause)
  const columns = chooseColumns(partitionsById, peaksById, samples.length)
  await pause()
  const columnsById = new Int32Array(peaksById.length).fill(noColumn)
  for (const [column, { id }] of columns.entries()) columnsById[id] = column
  const layout = { columnsById, emptyRow: columns.map(() => null) }

  const rows: (Row | undefined)[] = []
  /** A lag of zero for each partition that the group had when its partitions were last stored. */
  let zeroRow: Row | undefined
  for (const [index, { lag }] of samples.entries()) {
    const sampleLags = lagsBySample[index]
    if (sampleLags === undefined) {
      // Only the total was stored. If that is exactly zero, the lag of each partition was zero too.
      rows.push(isCaughtUp(lag) ? zeroRow : undefined)
    } else {
      rows.push(toRow(sampleLags, layout))
      zeroRow = toZeroRow(sampleLags.ids, layout)
    }
    await pause()
  }
  return { partitions: columns.map(it => it.partition), omittedPartitions: peaksById.length - columns.length, rows }
}

/** Returns the partitions with the highest lag that fit into a table with this many rows, sorted by name. */
function chooseColumns(partitionsById: readonly TopicPartition[], peaksById: readonly number[], rowCount: number) {
  return selectPartitions(peaksById, rowCount)
    .map(id => {
      const partition = partitionsById[id] as TopicPartition
      return { id, partition, key: toPartitionKey(partition.topic, partition.partition) }
    })
    .sort((a, b) => (a.key < b.key ? -1 : 1))
}

async function decodeAll(samples: readonly StoredSample[], pause: YieldPoint): Promise<DecodedSamples> {
  const numbering = createNumbering(pause)
  const lagsBySample: (NumberedLags | undefined)[] = []
  const peaksById: number[] = []
  // A stored sample has its list of partitions and their lags as two encoded byte arrays.
  for (const { partitions } of samples) {
    if (partitions === undefined) lagsBySample.push(undefined)
    else {
      const ids = await numbering.findIds(partitions.list)
      const lags = decodePartitionLags(partitions.lags, ids.length)
      lagsBySample.push({ ids, lags })
      ids.forEach((id, index) => {
        peaksById[id] = Math.max(peaksById[id] ?? 0, lags[index] ?? 0)
      })
    }
    await pause()
  }
  return { lagsBySample, partitionsById: numbering.partitionsById, peaksById }
}

interface RowLayout {
  /** The column of each partition id, or `noColumn`. */
  readonly columnsById: Int32Array
  /** A null for each column. */
  readonly emptyRow: Row
}

function toRow({ ids, lags }: NumberedLags, { columnsById, emptyRow }: RowLayout): Row {
  const row = [...emptyRow]
  ids.forEach((id, index) => {
    const column = columnsById[id] ?? noColumn
    const lag = lags[index] as number
    const isLagKnown = lag >= 0
    if (column !== noColumn && isLagKnown) row[column] = lag
  })
  return row
}

function toZeroRow(ids: Int32Array, { columnsById, emptyRow }: RowLayout): Row {
  const row = [...emptyRow]
  for (const id of ids) {
    const column = columnsById[id] ?? noColumn
    if (column !== noColumn) row[column] = 0
  }
  return row
}

interface Numbering {
  readonly partitionsById: TopicPartition[]
  /** Returns the id of each partition in an encoded list. */
  findIds(list: Uint8Array): Promise<Int32Array>
}

/** Numbers partitions in the order of their first appearance. A list is decoded only if it differs from the previous one. */
function createNumbering(pause: YieldPoint): Numbering {
  const partitionsById: TopicPartition[] = []
  const idsByTopic = new Map<string, number[]>()
  let last: { readonly list: Uint8Array; readonly ids: Int32Array } | undefined
  const findId = (at: TopicPartition): number => {
    const ids = idsByTopic.get(at.topic) ?? []
    idsByTopic.set(at.topic, ids)
    const existingId = ids[at.partition]
    if (existingId !== undefined) return existingId
    const id = partitionsById.length
    ids[at.partition] = id
    partitionsById.push(at)
    return id
  }
  return {
    partitionsById,
    async findIds(list) {
      if (last !== undefined && Buffer.compare(last.list, list) === 0) return last.ids
      const partitions = decodePartitionList(list)
      await pause()
      last = { list, ids: new Int32Array(partitions.map(findId)) }
      await pause()
      return last.ids
    },
  }
}
