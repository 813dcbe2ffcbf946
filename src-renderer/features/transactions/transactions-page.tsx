// The Transactions page. It lists the transactional ids, points out the open transactions that block read_committed consumers,
// and lets the user abort them. A transaction is normally aborted through its coordinator. A hanging transaction, which no
// coordinator knows, has no row in the table and is aborted in each partition.
import { useMemo, useState } from 'react'
import type { TransactionRow } from '../../../src-main/contract/views/transactions.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useMayBeLimited, useReadOnlyReason } from '../../common/cluster/connections.ts'
import type { ChosenTransaction } from '../../navigation/addresses.ts'
import { copyText } from '../../widgets/input/clipboard.ts'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Page } from '../../widgets/layout/layout.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { EmptyState, Loaded, MissingBanner } from '../../widgets/display/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { listOpenTransactions, offsetsTopic, type BlockingTransaction } from './blocking-transactions.ts'
import { texts } from './texts.ts'
import { partitionNames, transactionColumns } from './transaction-columns.tsx'
import { TransactionsView, type TransactionSelection } from './transactions-view.tsx'
import styles from './transactions.module.css'
import { usePageAction } from '../../navigation/page-actions.ts'

const words = texts.table
const refreshMs = 2_000
const longListRows = 2_000
const longListRefreshMs = 15_000

/** What the open abort dialog is about: a transaction that its coordinator knows, or a hanging one. */
type AbortRequest =
  | { readonly kind: 'known'; readonly row: TransactionRow; readonly waitingRecords: number }
  | { readonly kind: 'hanging'; readonly blocker: BlockingTransaction }

interface TransactionsPageProps {
  readonly connection: string
  /** The transaction to select, when opened from a link. */
  readonly chosen?: ChosenTransaction
}

/** Polls the transactions, less often once the list has been long. */
function useTransactionList(connection: string) {
  const [isLongList, setIsLongList] = useState(false)
  const state = useCall('transactions.list', { connection }, { refreshMs: isLongList ? longListRefreshMs : refreshMs })
  if (!isLongList && (state.data?.transactions.length ?? 0) > longListRows) setIsLongList(true)
  return state
}

/** Lists the transactional ids with their transactions, and shows what the open ones block. */
export function TransactionsPage({ connection, chosen: linkedTransaction }: TransactionsPageProps) {
  // A remote cluster silently omits the transactions that the user is not authorized to describe.
  const mayBeIncomplete = useMayBeLimited(connection)
  const state = useTransactionList(connection)
  const [abortRequest, setAbortRequest] = useState<AbortRequest | null>(null)
  // The transaction whose details are shown, or null for none. Until the user has chosen, it is undefined, and a blocking one is shown.
  const [selection, setSelection] = useState<TransactionSelection | null | undefined>(linkedTransaction)
  const readOnlyReason = useReadOnlyReason(connection)
  const dialogProps = { connection, onClose: () => setAbortRequest(null), onDone: () => void state.reload() }
  const asOfMs = state.data?.asOfMs ?? 0
  const columns = useMemo(() => transactionColumns(asOfMs), [asOfMs])
  const openTransactions = useMemo(() => (state.data === undefined ? [] : listOpenTransactions(state.data)), [state.data])
  const blockers = openTransactions.filter(it => it.isBlocking)
  const confirmAbortOfRow = (row: TransactionRow) => {
    const waitingRecords = openTransactions.find(it => it.transactionalId === row.transactionalId)?.waitingRecords ?? 0
    setAbortRequest({ kind: 'known', row, waitingRecords })
  }
  // A transactional id has many transactions over time. This selects the one that is the latest at the moment of the click.
  const selectLatestTransaction = (transactionalId: string) => setSelection({ transactionalId, atMs: Date.now() })
  const confirmAbortOfBlocker = (blocker: BlockingTransaction) =>
    blocker.row === undefined ? setAbortRequest({ kind: 'hanging', blocker }) : confirmAbortOfRow(blocker.row)
  // Other pages can open this one with the action `abort-transaction`. The action waits as long as its handler is undefined, which is
  // until the list has loaded.
  const onAbortAction = state.data && (() => confirmAbortOfFirst(blockers, confirmAbortOfBlocker))
  usePageAction({ kind: 'transactions', connection }, 'abort-transaction', onAbortAction)
  const table = (
    <DataTable
      name={texts.page}
      rowNoun={words.rowNoun}
      rows={state.data?.transactions ?? []}
      columns={columns}
      rowKey={it => it.transactionalId}
      storageKey="transactions"
      highlightedKey={linkedTransaction?.transactionalId}
      initialSorting={{ column: 'age', descending: true }}
      rowMenu={row => buildRowMenu(row, readOnlyReason, confirmAbortOfRow)}
      onSelect={row => selectLatestTransaction(row.transactionalId)}
      empty={<EmptyState title={words.none}>{mayBeIncomplete ? words.noneVisibleHint : words.noneHint}</EmptyState>}
    />
  )
  return (
    <Page label={texts.page}>
      <Loaded state={state}>
        {list => (
          <>
            <MissingBanner missing={list.missing} onRetry={() => void state.reload()} />
            {list.transactions.length + blockers.length === 0 ? (
              table
            ) : (
              <TransactionsView
                connection={connection}
                list={list}
                blockers={blockers}
                choice={selection}
                onAbort={confirmAbortOfBlocker}
                onChoose={setSelection}
              >
                {table}
              </TransactionsView>
            )}
          </>
        )}
      </Loaded>
      {abortRequest?.kind === 'known' && (
        <AbortDialog {...dialogProps} row={abortRequest.row} waitingRecords={abortRequest.waitingRecords} />
      )}
      {abortRequest?.kind === 'hanging' && <AbortHangingDialog {...dialogProps} blocker={abortRequest.blocker} />}
    </Page>
  )
}

const buildRowMenu = (
  row: TransactionRow,
  readOnlyReason: string | undefined,
  abort: (row: TransactionRow) => void,
): readonly MenuEntry[] => [
  { label: words.copyId, run: () => void copyText(row.transactionalId, words.copied) },
  { kind: 'separator' },
  { label: words.abort, tone: 'danger', disabledReason: readOnlyReason ?? explainNotAbortable(row), run: () => abort(row) },
]

/** Opens the abort dialog for the first blocking transaction that can be aborted. */
function confirmAbortOfFirst(blockers: readonly BlockingTransaction[], onAbort: (blocker: BlockingTransaction) => void): void {
  // Only the kinds that cannot be aborted have a text that explains why.
  const isAbortable = ({ kind }: BlockingTransaction) => texts.blocking.notAbortable[kind] === undefined
  const firstAbortable = blockers.find(isAbortable)
  if (firstAbortable === undefined)
    toast({ level: 'info', title: texts.abort.noCandidate, detail: texts.abort.noCandidateDetail })
  else onAbort(firstAbortable)
}

function explainNotAbortable({ state }: TransactionRow): string | undefined {
  if (state === 'Ongoing') return undefined
  return state.startsWith('Prepare') ? texts.blocking.notAbortable.ending : words.notOpen
}

interface DialogProps {
  readonly connection: string
  readonly onClose: () => void
  readonly onDone: () => void
}

/** Explains what aborting means for the records, the committed offsets, the waiting consumers and the producer. */
function AbortDialog({
  connection,
  row,
  waitingRecords,
  onClose,
  onDone,
}: DialogProps & { readonly row: TransactionRow; readonly waitingRecords: number }) {
  const { transactionalId, partitions } = row
  const dataPartitions = partitions.filter(it => it.topic !== offsetsTopic)
  const hasOffsetCommits = dataPartitions.length < partitions.length
  const lossTexts = [
    ...(dataPartitions.length === 0 ? [] : [texts.abort.lostRecords(partitionNames(dataPartitions))]),
    ...(hasOffsetCommits ? [texts.abort.lostOffsets] : []),
  ]
  return (
    <ConfirmDialog
      title={texts.abort.title(transactionalId)}
      isOpen
      onClose={onClose}
      action={texts.abort.action}
      run={async () => {
        await bridge.call('transactions.abort', { connection, transactionalId })
        toast({ level: 'info', title: texts.abort.done(transactionalId), detail: '' })
        onDone()
      }}
    >
      <Effects
        lost={lossTexts.length === 0 ? texts.abort.lostNothing : lossTexts.join(' ')}
        waitingRecords={waitingRecords}
        producer={texts.abort.producerFenced}
      />
    </ConfirmDialog>
  )
}

/** Aborts a transaction that no coordinator knows, in each partition that it blocks. */
function AbortHangingDialog({ connection, blocker, onClose, onDone }: DialogProps & { readonly blocker: BlockingTransaction }) {
  const { hanging: hangingPartitions } = blocker
  const names = partitionNames(hangingPartitions)
  return (
    <ConfirmDialog
      title={texts.abort.hangingTitle}
      isOpen
      onClose={onClose}
      action={texts.abort.action}
      run={async () => {
        for (const { topic, partition, lastStableOffset: startOffset } of hangingPartitions)
          await bridge.call('transactions.abortHanging', { connection, topic, partition, startOffset })
        toast({ level: 'info', title: texts.abort.hangingDone(names), detail: '' })
        onDone()
      }}
    >
      <Effects
        lost={texts.abort.lostRecords(names)}
        waitingRecords={blocker.waitingRecords}
        producer={texts.abort.producerUnaffected}
      />
    </ConfirmDialog>
  )
}

/** `lost` and `producer` are the sentences about what the abort discards, and about what happens to the producer. */
function Effects(props: { readonly lost: string; readonly waitingRecords: number; readonly producer: string }) {
  const { waitingRecords } = props
  return (
    <>
      <dl className={styles.effects}>
        <dt>{texts.abort.consumers}</dt>
        <dd>{waitingRecords === 0 ? texts.abort.noConsumersWaiting : texts.abort.consumersContinue(waitingRecords)}</dd>
        <dt>{texts.abort.lost}</dt>
        <dd>{props.lost}</dd>
        <dt>{texts.abort.producer}</dt>
        <dd>{props.producer}</dd>
      </dl>
      <p className="muted">{texts.abort.irreversible}</p>
    </>
  )
}
