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

/** Decodes the partitions of the samples, whose lists may differ, into one table of limited size. */
export async function tabulatePartitions(samples: readonly StoredSample[], pause: YieldPoint): Promise<LagPartitionTable> {
  const numbering = createNumbering(pause)
  const decoded: (NumberedLags | undefined)[] = []
  const peaks: number[] = []
  for (const { partitions } of samples) {
    if (partitions === undefined) decoded.push(undefined)
    else {
      const ids = await numbering.number(partitions.list)
      const lags = decodePartitionLags(partitions.lags, ids.length)
      decoded.push({ ids, lags })
      ids.forEach((id, index) => {
        peaks[id] = Math.max(peaks[id] ?? 0, lags[index] ?? 0)
      })
    }
    await pause()
  }
  const selected = selectPartitions(peaks, samples.length)
    .map(id => {
      const at = numbering.all[id] as TopicPartition
      return { id, at, key: toPartitionKey(at.topic, at.partition) }
    })
    .sort((a, b) => (a.key < b.key ? -1 : 1))
  await pause()
  const columns = new Int32Array(peaks.length).fill(-1)
  for (const [column, { id }] of selected.entries()) columns[id] = column
  const unknown = selected.map(() => null)
  const rows: (Row | undefined)[] = []
  let zeros: Row | undefined
  for (const [index, { lag }] of samples.entries()) {
    const numbered = decoded[index]
    if (numbered === undefined) {
      // A total of exactly zero also gives the lag of each partition.
      rows.push(isCaughtUp(lag) ? zeros : undefined)
    } else {
      rows.push(toRow(numbered, columns, unknown))
      zeros = toRow({ ids: numbered.ids, lags: new Float64Array(0) }, columns, unknown)
    }
    await pause()
  }
  return { partitions: selected.map(it => it.at), omittedPartitions: peaks.length - selected.length, rows }
}

function toRow({ ids, lags }: NumberedLags, columns: Int32Array, unknown: Row): Row {
  const row = [...unknown]
  ids.forEach((id, index) => {
    const column = columns[id] ?? -1
    const lag = lags[index] ?? 0
    if (column >= 0 && lag >= 0) row[column] = lag
  })
  return row
}

/** Numbers partitions in the order of their first appearance. A list is decoded only if it differs from the previous one. */
function createNumbering(pause: YieldPoint): { readonly all: TopicPartition[]; number(list: Uint8Array): Promise<Int32Array> } {
  const all: TopicPartition[] = []
  const idsByTopic = new Map<string, number[]>()
  let last: { readonly list: Uint8Array; readonly ids: Int32Array } | undefined
  const findId = (at: TopicPartition): number => {
    const ids = idsByTopic.get(at.topic) ?? []
    idsByTopic.set(at.topic, ids)
    const known = ids[at.partition]
    if (known !== undefined) return known
    const id = all.length
    ids[at.partition] = id
    all.push(at)
    return id
  }
  return {
    all,
    async number(list) {
      if (last !== undefined && Buffer.compare(last.list, list) === 0) return last.ids
      const partitions = decodePartitionList(list)
      await pause()
      last = { list, ids: new Int32Array(partitions.map(findId)) }
      await pause()
      return last.ids
    },
  }
}
