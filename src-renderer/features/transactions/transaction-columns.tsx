import { partitionName } from '../../common/topics/partition-name.ts'
import type { TransactionRow } from '../../../src-main/contract/views/transactions.ts'
import { formatCount, formatDuration, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Status, type Tone } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { texts } from './texts.ts'

const words = texts.table

const formatState = (state: string): string => words.states[state] ?? state

const tones: Readonly<Record<string, Tone>> = {
  Ongoing: 'warn',
  PrepareCommit: 'warn',
  PrepareAbort: 'warn',
  CompleteCommit: 'good',
}

/** Null if no transaction is open. */
const computeAgeMs = ({ startedAtMs, state }: TransactionRow, nowMs: number): number | null =>
  startedAtMs === null || state.startsWith('Complete') ? null : Math.max(0, nowMs - startedAtMs)

/**
 * The columns of the table of transactions. Ages are relative to `asOfMs`, the time of the response, so that rows don't change until the
 * next one. A narrow table drops the columns that have a `spare` rank, lowest first.
 */
export const transactionColumns = (asOfMs: number): readonly Column<TransactionRow>[] => [
  { id: 'id', title: words.id, widthPx: 150, grows: true, mono: true, value: it => it.transactionalId },
  {
    id: 'state',
    title: words.state,
    widthPx: 106,
    value: it => formatState(it.state),
    render: it => <Status tone={tones[it.state] ?? 'muted'}>{formatState(it.state)}</Status>,
  },
  {
    id: 'age',
    title: words.age,
    hint: words.ageHint,
    widthPx: 100,
    align: 'end',
    mono: true,
    value: it => computeAgeMs(it, asOfMs),
    render: it => {
      const ageMs = computeAgeMs(it, asOfMs)
      return ageMs === null ? unknownText : <span className={ageMs > 60_000 ? 'warn' : undefined}>{formatDuration(ageMs)}</span>
    },
  },
  {
    id: 'timeout',
    spare: 4,
    title: words.timeout,
    widthPx: 100,
    align: 'end',
    mono: true,
    value: it => it.timeoutMs,
    render: it => formatDuration(it.timeoutMs),
  },
  { id: 'partitions', title: words.partitions, widthPx: 110, grows: true, value: it => partitionNames(it.partitions) || null },
  { id: 'producer', title: words.producer, widthPx: 80, spare: 3, align: 'end', mono: true, value: it => it.producerId },
  {
    id: 'epoch',
    title: words.epoch,
    widthPx: 66,
    spare: 2,
    align: 'end',
    mono: true,
    value: it => it.producerEpoch,
    render: it => formatCount(it.producerEpoch),
  },
  { id: 'coordinator', title: words.coordinator, widthPx: 98, spare: 1, align: 'end', value: it => it.coordinatorId },
]

const namesShownMax = 4

export const partitionNames = (partitions: TransactionRow['partitions']): string =>
  partitions.slice(0, namesShownMax).map(partitionName).join(', ') +
  (partitions.length > namesShownMax ? ` +${partitions.length - namesShownMax}` : '')
