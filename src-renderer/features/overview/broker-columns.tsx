import { Ellipsis, Play, RotateCw, Square, Zap } from 'lucide-react'
import { IconButton } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { formatBytes, formatCount, formatDuration, formatRate, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Chip, Status } from '../../widgets/display/marks.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { type BrokerAction, brokerActions, type BrokerVerb, unavailableReason } from './broker-actions.ts'
import { type BrokerRow, formatDelay, describeDisk } from './broker-rows.ts'
import { texts } from './broker-texts.ts'
import styles from './overview.module.css'

const brokerTexts = texts.brokers
const titles = brokerTexts.columns
const actionTexts = texts.brokerActions

export interface BrokerColumnOptions {
  /** True for the local cluster, whose brokers this app runs and can start or stop. */
  readonly isLocal: boolean
  readonly nowMs: number
  readonly menu: (row: BrokerRow) => readonly MenuEntry[]
  /** Starts, stops, restarts or kills a broker. */
  readonly act: (action: BrokerAction, row: BrokerRow) => void
}

/** Builds the columns of the broker table on the Overview page. */
export function buildColumns({ isLocal, nowMs, menu, act }: BrokerColumnOptions): readonly Column<BrokerRow>[] {
  const countColumn = (id: string, title: string, value: (row: BrokerRow) => number | null): Column<BrokerRow> => ({
    id,
    title,
    widthPx: 68,
    align: 'end',
    value,
    render: row => formatCount(value(row)),
  })
  return [
    { id: 'id', title: titles.id, widthPx: 40, mono: true, value: row => row.brokerId },
    { id: 'state', title: titles.state, widthPx: 110, value: row => row.state.word, render: row => <State row={row} /> },
    { id: 'host', title: titles.host, widthPx: 136, grows: true, mono: true, value: row => row.address },
    { id: 'role', title: titles.role, widthPx: 134, value: row => row.roles.join(', '), render: row => <Roles row={row} /> },
    { id: 'rack', title: titles.rack, widthPx: 74, value: row => row.rack, hiddenAtFirst: isLocal },
    ...(isLocal ? [buildUptimeColumn(nowMs)] : []),
    countColumn('leaders', titles.leaders, row => row.leaderCount),
    {
      ...countColumn('replicas', titles.replicas, row => row.replicaCount),
      widthPx: 92,
      hint: brokerTexts.replicasHint,
      render: row => <Replicas row={row} />,
    },
    { ...countColumn('inSync', titles.inSync, row => row.inSyncCount), hiddenAtFirst: true },
    {
      id: 'disk',
      title: titles.disk,
      widthPx: 72,
      align: 'end',
      value: row => row.logBytes,
      render: row => (
        <span className={classes(row.failedDirectories.length > 0 && 'bad')} title={describeDisk(row)}>
          {formatBytes(row.logBytes)}
        </span>
      ),
    },
    {
      id: 'in',
      title: titles.in,
      widthPx: 86,
      align: 'end',
      hint: brokerTexts.inHint,
      value: row => row.recordsInPerSecond,
      render: row => formatRate(row.recordsInPerSecond),
    },
    ...(isLocal
      ? [
          {
            id: 'delay',
            title: titles.delay,
            widthPx: 64,
            align: 'end' as const,
            hint: brokerTexts.delayHint,
            value: (row: BrokerRow) => row.eventLoopDelayMs,
            render: (row: BrokerRow) => formatDelay(row.eventLoopDelayMs),
          },
          {
            id: 'actions',
            title: titles.actions,
            widthPx: 108,
            value: () => null,
            render: (row: BrokerRow) => <RowActions row={row} menu={menu} act={act} />,
          },
        ]
      : []),
  ]
}

function buildUptimeColumn(nowMs: number): Column<BrokerRow> {
  const uptime = (row: BrokerRow) => (row.startedAtMs === null ? null : Math.max(0, nowMs - row.startedAtMs))
  return {
    id: 'uptime',
    title: titles.uptime,
    widthPx: 80,
    align: 'end',
    value: uptime,
    render: row => formatDuration(uptime(row)),
  }
}

const State = ({ row }: { readonly row: BrokerRow }) => (
  <span title={row.state.reason ?? undefined}>
    <Status tone={row.state.tone}>{row.state.word}</Status>
  </span>
)

const Roles = ({ row }: { readonly row: BrokerRow }) => (
  <span className={styles.roles}>
    {row.roles.length === 0 ? unknownText : row.roles.map(role => <Chip key={role}>{role}</Chip>)}
  </span>
)

/** Highlights a broker with replicas that are not in sync. */
function Replicas({ row: { inSyncCount, replicaCount } }: { readonly row: BrokerRow }) {
  if (inSyncCount === null || replicaCount === null || inSyncCount >= replicaCount) return formatCount(replicaCount)
  return (
    <span className="warn" title={brokerTexts.outOfSync(replicaCount - inSyncCount)}>
      {brokerTexts.inSyncOf(inSyncCount, replicaCount)}
    </span>
  )
}

const icons: Readonly<Record<BrokerVerb, React.ReactElement>> = {
  Start: <Play aria-hidden />,
  Stop: <Square aria-hidden />,
  Restart: <RotateCw aria-hidden />,
  Kill: <Zap aria-hidden />,
}

/** A broker's menu. A local broker also gets a button for each action that its state allows. */
export function RowActions({ row, menu, act }: { readonly row: BrokerRow } & Pick<BrokerColumnOptions, 'menu' | 'act'>) {
  const { local: localBroker, brokerId } = row
  if (localBroker === null)
    return (
      <Menu entries={menu(row)} align="end">
        <IconButton label={brokerTexts.more(brokerId)}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
    )
  const availableActions = brokerActions.filter(
    action => unavailableReason(action.verb, brokerId, localBroker.state) === undefined,
  )
  return (
    <span className={styles.rowActions}>
      {availableActions.map(action => (
        <IconButton
          key={action.verb}
          label={actionTexts.name(action.verb, brokerId)}
          title={`${actionTexts.name(action.verb, brokerId)} ${action.hint}`}
          onClick={() => act(action, row)}
        >
          {icons[action.verb]}
        </IconButton>
      ))}
      <Menu entries={menu(row)} align="end">
        <IconButton label={brokerTexts.more(brokerId)}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
    </span>
  )
}
