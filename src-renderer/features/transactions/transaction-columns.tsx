import { partitionName } from '../../common/topics/partition-name.ts'
import type { TransactionRow } from '../../../src-main/contract/views/transactions.ts'
import { formatCount, formatDuration, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Status, type Tone } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { texts } from './texts.ts'

const words = texts.table

const stateText = (state: string): string => words.states[state] ?? state

const tones: Readonly<Record<string, Tone>> = {
  Ongoing: 'warn',
  PrepareCommit: 'warn',
  PrepareAbort: 'warn',
  CompleteCommit: 'good',
}

const ageOf = ({ startedAtMs, state }: TransactionRow, nowMs: number): number | null =>
  startedAtMs === null || state.startsWith('Complete') ? null : Math.max(0, nowMs - startedAtMs)

/** Ages are relative to the time of the response, so that rows don't change until the next one. */
export const transactionColumns = (asOfMs: number): readonly Column<TransactionRow>[] => [
  { id: 'id', title: words.id, widthPx: 150, grows: true, mono: true, value: it => it.transactionalId },
  {
    id: 'state',
    title: words.state,
    widthPx: 106,
    value: it => stateText(it.state),
    render: it => <Status tone={tones[it.state] ?? 'muted'}>{stateText(it.state)}</Status>,
  },
  {
    id: 'age',
    title: words.age,
    hint: words.ageHint,
    widthPx: 100,
    align: 'end',
    mono: true,
    value: it => ageOf(it, asOfMs),
    render: it => {
      const ageMs = ageOf(it, asOfMs)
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

const namesShown = 4

export const partitionNames = (partitions: TransactionRow['partitions']): string =>
  partitions.slice(0, namesShown).map(partitionName).join(', ') +
  (partitions.length > namesShown ? ` +${partitions.length - namesShown}` : '')
