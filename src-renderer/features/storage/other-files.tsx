import { useState } from 'react'
import type { BatchWindow, PartitionStorage, SegmentStorage } from '../../../src-main/contract/views/storage.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Section } from '../../widgets/layout/layout.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { recordTime } from '../../widgets/display/time.ts'
import { batchTexts } from './batch/batch-texts.ts'
import styles from './storage.module.css'
import { texts } from './texts.ts'

const words = texts.beside
type OtherDataTab = keyof typeof words.tabs

interface OtherFilesProps {
  readonly partition: PartitionStorage
  readonly segment: SegmentStorage
  /** The visible batches. Only index entries that point to them are listed. */
  readonly window: BatchWindow
  /** Looks up an offset in the files, and explains each step. */
  readonly onOffset: (offset: number) => void
  /** Opens the batch at a position in the segment. */
  readonly onBatch: (position: number) => void
}

type Row = Readonly<Record<string, string | number | null>>
type RowsByTab = Readonly<Record<OtherDataTab, readonly Row[]>>

/** Shows what brokers store besides records: indexes, producer snapshots, aborted transactions and leader epochs. */
export function OtherFiles(props: OtherFilesProps) {
  const { partition, segment, window, onOffset, onBatch } = props
  const [tab, onTab] = useState<OtherDataTab>('offsets')
  const timeZone = useTimeZone()
  const rows: RowsByTab = {
    offsets: window.offsetEntries.map(it => ({ ...it })),
    times: window.timeEntries.map(({ timestampMs, ...rest }) => ({ ...rest, time: recordTime(timestampMs, timeZone).text })),
    aborted: segment.aborted.map(it => ({ ...it })),
    producers: (segment.producers ?? []).map(({ lastTimestampMs, ...rest }) => ({
      ...rest,
      time: recordTime(lastTimestampMs, timeZone).text,
    })),
    epochs: partition.epochs.map(it => ({ ...it })),
    files: segment.files.map(it => ({ ...it })),
  }
  const tabs = (Object.keys(words.tabs) as OtherDataTab[]).map(value => ({
    value,
    label: words.tabs[value],
    count: rows[value].length,
  }))
  const none = tab === 'producers' && segment.producers !== null ? words.none.noProducers : words.none[tab]
  return (
    <div className={styles.files}>
      <Section
        title={words.title(segment.baseOffset)}
        aside={<SubTabs label={words.views} tabs={tabs} value={tab} onChange={onTab} />}
      >
        {(segment.problems ?? []).map(problem => (
          <p key={problem} className="bad">
            {problem}
          </p>
        ))}
        <DataTable
          key={tab}
          name={words.tabs[tab]}
          rowNoun={words.rowNouns[tab]}
          rows={rows[tab]}
          columns={buildColumns({ onOffset, onBatch })[tab]}
          rowKey={row => JSON.stringify(row)}
          storageKey={`storage-${tab}`}
          isFitted
          empty={<p className={styles.note}>{none}</p>}
        />
      </Section>
    </div>
  )
}

const count = (id: string, title: string): Column<Row> => ({
  id,
  title,
  widthPx: 130,
  align: 'end',
  mono: true,
  value: row => row[id] ?? null,
  render: row => formatCount(row[id] as number | null),
})
const text = (id: string, title: string): Column<Row> => ({
  id,
  title,
  widthPx: 180,
  grows: true,
  mono: true,
  value: row => row[id] ?? null,
})

/** A numeric column whose values are links. */
const link = (id: string, title: string, hint: string, open: (value: number) => void): Column<Row> => ({
  ...count(id, title),
  hint,
  render: row => {
    const value = row[id]
    if (typeof value !== 'number') return formatCount(null)
    return (
      <button type="button" className={styles.link} title={hint} onClick={() => open(value)}>
        {formatCount(value)}
      </button>
    )
  },
})

function buildColumns({ onOffset, onBatch }: Pick<OtherFilesProps, 'onOffset' | 'onBatch'>) {
  const offset = (id: string, title: string) => link(id, title, words.offsetHint, onOffset)
  return {
    offsets: [
      count('entry', words.entry),
      offset('offset', words.offset),
      link('position', words.position, words.batchHint, onBatch),
    ],
    times: [count('entry', words.entry), text('time', words.time), offset('offset', words.offset)],
    aborted: [
      count('producerId', words.producer),
      offset('firstOffset', words.first),
      offset('lastOffset', words.last),
      offset('lastStableOffset', words.stable),
    ],
    producers: [
      count('producerId', words.producer),
      count('producerEpoch', words.epoch),
      count('lastSequence', words.sequence),
      offset('lastOffset', words.last),
      text('time', batchTexts.batch.columns.time),
      offset('transactionFirstOffset', words.open),
    ],
    epochs: [count('epoch', words.epoch), offset('startOffset', words.start)],
    files: [text('name', words.file), count('sizeBytes', words.size)],
  } satisfies Readonly<Record<OtherDataTab, readonly Column<Row>[]>>
}
