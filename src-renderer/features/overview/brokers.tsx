import { memo, type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { LayoutGrid, List } from 'lucide-react'
import type { RateSample } from '../../../src-main/contract/views/cluster.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { newestRange } from '../../charts/series.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { formatBytes, formatCount, plural } from '../../../src-main/shared/text/numbers.ts'
import { Facts } from '../../widgets/layout/layout.tsx'
import { Chip, Status } from '../../widgets/display/marks.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { brokerActions, localOverview, unavailableReason, type BrokerAction, describeStopEffects } from './broker-actions.ts'
import { buildColumns, type BrokerColumnOptions, RowActions } from './broker-columns.tsx'
import { type BrokerRow, formatDelay, describeDisk } from './broker-rows.ts'
import styles from './overview.module.css'
import { texts } from './broker-texts.ts'

const words = texts.brokers
const actionWords = texts.brokerActions

export interface BrokersProps {
  readonly rows: readonly BrokerRow[]
  /** The data for each broker's sparkline. */
  readonly samples: readonly RateSample[]
  /** Shown next to the heading. */
  readonly aside?: React.ReactNode
  /** Additional entries for a row's menu. */
  readonly moreActions?: (row: BrokerRow) => readonly MenuEntry[]
  /** The broker to highlight, when opened from a link. */
  readonly highlighted?: number | undefined
}

/** An action that is awaiting confirmation. */
interface RequestedAction {
  readonly action: BrokerAction
  readonly row: BrokerRow
}

/** With more brokers than this, the default view is a list instead of cards. */
const cardsMax = 6

/** Shows the brokers' state and load, as cards or as a list. Local brokers can be started, stopped and killed. */
export function Brokers({ rows, samples, aside, moreActions, highlighted: highlightedId }: BrokersProps) {
  const isLocal = rows.some(row => row.local !== null)
  const [requestedAction, setRequestedAction] = useState<RequestedAction | null>(null)
  /** Stopping and killing need confirmation. Other actions run at once. */
  const requestAction = useCallback((action: BrokerAction, row: BrokerRow) => {
    if (action.verb === 'Stop' || action.verb === 'Kill') setRequestedAction({ action, row })
    else void runAction(action, row.brokerId)
  }, [])
  /** The command palette requests an action by a name such as `Stop 2`. */
  const runNamedAction = (name: string) => {
    for (const row of rows)
      for (const action of brokerActions) if (name === `${action.verb} ${row.brokerId}`) requestAction(action, row)
  }
  usePageAction(localOverview, 'control-broker', isLocal ? runNamedAction : undefined)
  const buildMenu = useCallback(
    (row: BrokerRow) => [...listLocalMenuEntries(row, requestAction), ...(moreActions?.(row) ?? []), ...listCopyMenuEntries(row)],
    [moreActions, requestAction],
  )
  const [isList, setList] = useRemembered('overview.brokerList', rows.length > cardsMax, isBoolean)
  return (
    <section ref={useScrollTo(highlightedId)} className={styles.brokers} aria-label={words.title}>
      <div className={styles.sectionHead}>
        <h2>{words.title}</h2>
        <span className="grow" />
        {aside}
        <IconButton label={isList ? words.asCards : words.asList} onClick={() => setList(!isList)}>
          {isList ? <LayoutGrid aria-hidden /> : <List aria-hidden />}
        </IconButton>
      </div>
      {isList ? (
        <BrokerList rows={rows} highlighted={highlightedId} isLocal={isLocal} menu={buildMenu} act={requestAction} />
      ) : (
        <ul className={styles.cards} aria-label={words.title}>
          {rows.map(row => (
            <BrokerCard
              key={row.brokerId}
              row={row}
              samples={samples}
              isHighlighted={row.brokerId === highlightedId}
              actions={<RowActions row={row} menu={buildMenu} act={requestAction} />}
            />
          ))}
        </ul>
      )}
      {requestedAction !== null && <StopBrokerDialog {...requestedAction} rows={rows} onClose={() => setRequestedAction(null)} />}
    </section>
  )
}

type BrokerListProps = Pick<BrokersProps, 'rows' | 'highlighted'> & Omit<BrokerColumnOptions, 'nowMs'>

function BrokerList({ rows, highlighted: highlightedId, isLocal, menu, act }: BrokerListProps) {
  const nowMs = useNow(1_000)
  const columns = useMemo(() => buildColumns({ isLocal, nowMs, menu, act }), [isLocal, nowMs, menu, act])
  return (
    <DataTable
      {...words.table}
      rows={rows}
      columns={columns}
      rowKey={row => String(row.brokerId)}
      storageKey={isLocal ? 'brokers.local' : 'brokers'}
      isFitted
      rowMenu={menu}
      highlightedKey={highlightedId === undefined ? undefined : String(highlightedId)}
      empty={<p className={styles.nothing}>{words.none}</p>}
    />
  )
}

/** Scrolls the section into view when a link highlights one of the brokers. */
function useScrollTo(highlightedId: number | undefined) {
  const sectionRef = useRef<HTMLElement>(null)
  useEffect(() => {
    if (highlightedId !== undefined) sectionRef.current?.scrollIntoView({ block: 'nearest' })
  }, [highlightedId])
  return sectionRef
}

function StopBrokerDialog({
  action,
  row,
  rows,
  onClose,
}: RequestedAction & { readonly rows: readonly BrokerRow[]; readonly onClose: () => void }) {
  const { verb, call } = action
  const { brokerId } = row
  return (
    <ConfirmDialog
      title={actionWords.question(verb, brokerId)}
      isOpen
      onClose={onClose}
      action={actionWords.name(verb, brokerId)}
      run={() => bridge.call(call, { brokerId })}
    >
      {describeStopEffects(verb === 'Kill' ? 'Kill' : 'Stop', row, rows).join(' ')}
    </ConfirmDialog>
  )
}

function listLocalMenuEntries(row: BrokerRow, requestAction: BrokerColumnOptions['act']): MenuEntry[] {
  const { local, brokerId } = row
  if (local === null) return []
  return brokerActions.map(action => ({
    label: action.verb,
    hint: action.hint,
    disabledReason: unavailableReason(action.verb, brokerId, local.state),
    ...(action.verb === 'Kill' ? { tone: 'danger' as const } : {}),
    run: () => requestAction(action, row),
  }))
}

function listCopyMenuEntries({ address, local }: BrokerRow): MenuEntry[] {
  if (address === null) return []
  const copy = { label: words.copyAddress, hint: address, run: () => void copyText(address, words.copied(address)) }
  return local === null ? [copy] : [{ kind: 'separator' }, copy]
}

async function runAction({ verb, call }: BrokerAction, brokerId: number): Promise<void> {
  try {
    await bridge.call(call, { brokerId })
  } catch (error) {
    const { message, hint } = failureOf(error)
    toast({ level: 'error', title: actionWords.failed(verb, brokerId, message), detail: hint ?? '' })
  }
}

interface BrokerCardProps {
  readonly row: BrokerRow
  readonly samples: readonly RateSample[]
  readonly isHighlighted: boolean
  readonly actions: ReactNode
}

/** Shows one broker's state, throughput and storage. */
function BrokerCard({ row, samples, isHighlighted, actions }: BrokerCardProps) {
  const { state, address, brokerId } = row
  return (
    <li className={styles.broker} data-active={isHighlighted}>
      <div className={styles.brokerHead}>
        <span title={state.reason ?? undefined}>
          <Status tone={state.tone}>
            <h3>{words.name(brokerId)}</h3>
          </Status>
        </span>
        {state.tone === 'good' ? <span className="visually-hidden">{state.word}</span> : <Chip>{state.word}</Chip>}
        {row.roles.includes('controller') && <Chip>{words.controller}</Chip>}
        {row.rack !== null && <Chip>{row.rack}</Chip>}
        <span className="grow" />
        {actions}
      </div>
      <div className={styles.brokerBody}>
        <div className={styles.brokerRate}>
          <b>{formatCount(row.recordsInPerSecond)}</b>{' '}
          <span className="muted">{words.perSecond(formatCount(row.recordsInPerSecond))}</span>
          <RecentRate brokerId={brokerId} samples={samples} />
        </div>
        <Facts facts={listBrokerDetails(row)} />
      </div>
      <div className="mono muted cut" title={address ?? undefined}>
        {address}
      </div>
    </li>
  )
}

function listBrokerDetails(row: BrokerRow): (readonly [string, ReactNode])[] {
  const { failedDirectories } = row
  return [
    [words.leads, row.leaderCount === null ? formatCount(null) : plural(row.leaderCount, 'partition')],
    [
      words.stores,
      <span key="stores" className={failedDirectories.length > 0 ? 'bad' : undefined} title={describeDisk(row)}>
        {formatBytes(row.logBytes)}
      </span>,
    ],
    chooseHealthDetail(row),
  ]
}

/** A card's third detail: the in-sync replicas if some are missing, else a local broker's event loop delay, else the replica count. */
function chooseHealthDetail({ inSyncCount, replicaCount, eventLoopDelayMs }: BrokerRow): readonly [string, ReactNode] {
  if (inSyncCount !== null && replicaCount !== null && inSyncCount < replicaCount)
    return [
      words.columns.inSync,
      <span key="sync" className="warn" title={words.outOfSync(replicaCount - inSyncCount)}>
        {words.inSyncOf(inSyncCount, replicaCount)}
      </span>,
    ]
  if (eventLoopDelayMs === null) return [words.columns.replicas, <span key="delay">{formatCount(replicaCount)}</span>]
  return [
    words.delay,
    <span key="delay" title={words.delayHint}>
      {formatDelay(eventLoopDelayMs)}
    </span>,
  ]
}

const sparklineSpanMs = 300_000

/** A sparkline of the broker's produce rate over the last five minutes. */
const RecentRate = memo(function RecentRate({
  brokerId,
  samples,
}: {
  readonly brokerId: number
  readonly samples: readonly RateSample[]
}) {
  const toMs = samples.at(-1)?.atMs
  if (toMs === undefined) return null
  const points = samples.map(({ atMs, brokers }) => ({
    atMs,
    value: brokers.find(broker => broker.brokerId === brokerId)?.recordsInPerSecond ?? null,
  }))
  return (
    <Sparkline
      points={points}
      range={newestRange(toMs, sparklineSpanMs, points[0]?.atMs ?? toMs)}
      colour="var(--written)"
      widthPx={200}
      heightPx={34}
      isArea
    />
  )
})
