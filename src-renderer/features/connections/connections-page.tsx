import { Lock, Pencil, Plus, Trash2 } from 'lucide-react'
import { useMemo, useState, type CSSProperties } from 'react'
import { liveHistoryMs } from '../../../src-main/contract/limits.ts'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { ConnectionHealth } from '../../../src-main/contract/views/cluster.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { ClusterReplacedBanner } from '../../common/cluster/cluster-replaced-banner.tsx'
import { connectionColour, useConnections } from '../../common/cluster/connections.ts'
import { useLocalCluster } from '../../common/cluster/local-cluster.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { openWithAction, usePageAction } from '../../navigation/page-actions.ts'
import { closeTabsOf, openPage } from '../../navigation/tabs.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { formatCount, formatRate } from '../../../src-main/shared/text/numbers.ts'
import { Bar, Grow, Page, Title } from '../../widgets/layout/layout.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { AuditCard } from './audit-card.tsx'
import { buildClusterRow, summarizeHealth, findWorstCluster, type ClusterRow } from './cluster-health.ts'
import { ConnectionDialog } from './dialog/connection-dialog.tsx'
import { formatConnectionKind, formatStoredSecrets, formatSecurity } from './connection-text.ts'
import styles from './connections.module.css'
import { dialogTexts } from './dialog/dialog-texts.ts'
import { FailingStep } from './connection-test/failing-step.tsx'
import { texts } from './texts.ts'

/**
 * What the connection dialog is open for: an existing connection, or a new one. With `paste`, the new one starts from another client's
 * pasted settings. With `slice`, saving it continues to the dialog that takes a slice (an extract) of that cluster.
 */
type DialogTarget = ConnectionView | 'new' | 'paste' | 'slice'

/** Lists all connections with their health, followed by the audit log. */
export function ConnectionsPage() {
  const connections = useConnections(state => state.connections)
  const [dialogTarget, setDialogTarget] = useState<DialogTarget | null>(null)
  const [connectionToRemove, setConnectionToRemove] = useState<ConnectionView | null>(null)
  const [revision, setRevision] = useState(0)
  usePageAction({ kind: 'connections' }, 'add-connection', purpose => setDialogTarget(purpose === 'slice' ? purpose : 'new'))
  usePageAction({ kind: 'connections' }, 'paste-connection', () => setDialogTarget('paste'))
  usePageAction({ kind: 'connections' }, 'edit-connection', id =>
    setDialogTarget(connections.find(view => view.id === id) ?? null),
  )
  return (
    <Page label={texts.title}>
      <Bar>
        <Title>{texts.title}</Title>
        <Grow />
        <Button onClick={() => setDialogTarget('paste')}>{dialogTexts.paste.open}…</Button>
        <Button tone="primary" onClick={() => setDialogTarget('new')}>
          <Plus aria-hidden />
          {texts.add}
        </Button>
      </Bar>
      <div className={styles.body}>
        <Clusters connections={connections} revision={revision} edit={setDialogTarget} remove={setConnectionToRemove} />
        <AuditCard />
      </div>
      {dialogTarget !== null && (
        <ConnectionDialog
          key={typeof dialogTarget === 'string' ? dialogTarget : dialogTarget.id}
          view={typeof dialogTarget === 'string' ? undefined : dialogTarget}
          startsWithPaste={dialogTarget === 'paste'}
          onSaved={connection => {
            setRevision(revision + 1)
            if (dialogTarget === 'slice') openWithAction({ kind: 'slices', connection }, 'take-slice')
          }}
          onClose={() => setDialogTarget(null)}
        />
      )}
      {connectionToRemove !== null && <RemoveDialog view={connectionToRemove} onClose={() => setConnectionToRemove(null)} />}
    </Page>
  )
}

/** Subscribes to cluster health. This is a component so that changing its `key` restarts the stream. */
function HealthFeed({
  connections,
  onUpdate,
}: {
  readonly connections: readonly ConnectionView[]
  readonly onUpdate: (updates: readonly ConnectionHealth[]) => void
}) {
  useStream('health.watch', { connections: connections.map(({ id }) => id) }, onUpdate)
  return null
}

interface ClustersProps {
  readonly connections: readonly ConnectionView[]
  /** Incremented on every save. The UI never sees passwords, so this is how it notices that one has changed. */
  readonly revision: number
  readonly edit: (view: DialogTarget) => void
  readonly remove: (view: ConnectionView) => void
}

/** A longer list gets a filter and its own scroll bar. */
const listedRowsMax = 10

/** The table of connections with their live health. If the selected one is failing, the details are shown below it. */
function Clusters({ connections, revision, edit, remove }: ClustersProps) {
  const [retestCount, setRetestCount] = useState(0)
  const localCluster = useLocalCluster(state => state.local)
  const [healths, setHealths] = useState<ReadonlyMap<string, ConnectionHealth>>(new Map())
  const rows = connections.map(view =>
    buildClusterRow(view, healths.get(view.id), view.kind === 'local' ? localCluster : undefined),
  )
  const [selectedId, setSelectedId] = useState<string | null>(null)
  const columns = useMemo(() => clusterColumns({ edit, remove }), [edit, remove])
  const selectedRow = rows.find(({ view }) => view.id === selectedId) ?? findWorstCluster(rows)
  const headline = summarizeHealth(rows)
  const hasHealth = ({ kind }: ConnectionView) => kind !== 'directory' && (kind !== 'local' || localCluster?.state === 'running')
  const menu = ({ view }: ClusterRow): readonly MenuEntry[] => [
    { label: texts.open, run: () => openCluster(view) },
    { label: texts.editAndTest, run: () => edit(view) },
    { kind: 'separator' },
    { label: texts.removeEntry, tone: 'danger', disabledReason: removalBlockedReason(view), run: () => remove(view) },
  ]
  return (
    <>
      <HealthFeed
        key={revision + retestCount}
        connections={connections.filter(hasHealth)}
        onUpdate={updates =>
          setHealths(before => new Map([...before, ...updates.map(health => [health.connection, health] as const)]))
        }
      />
      {headline !== undefined && (
        <div className={styles.sentence}>
          <Headline {...headline} />
        </div>
      )}
      <div className={styles.list} style={{ '--rows': Math.min(listedRowsMax, rows.length || listedRowsMax) } as CSSProperties}>
        <DataTable
          {...texts.table}
          rows={rows}
          columns={columns}
          rowKey={row => row.view.id}
          storageKey="clusters"
          selectedKey={selectedRow?.view.id ?? null}
          onSelect={row => setSelectedId(row.view.id)}
          onOpen={row => openCluster(row.view)}
          rowMenu={menu}
          empty={
            <EmptyState title={texts.none} actions={<Button onClick={() => edit('new')}>{texts.add}</Button>}>
              {texts.noneDetail}
            </EmptyState>
          }
        />
      </div>
      {selectedRow?.view.kind === 'foreign' && selectedRow.failure?.clusterChange && (
        <ClusterReplacedBanner
          key={`replaced ${selectedRow.view.id}`}
          connection={selectedRow.view}
          change={selectedRow.failure.clusterChange}
        />
      )}
      {selectedRow?.failure && selectedRow.failure.clusterChange === undefined && (
        <FailingStep
          key={`${selectedRow.view.id} ${revision}`}
          view={selectedRow.view}
          onEdit={() => edit(selectedRow.view)}
          onRetest={() => setRetestCount(retestCount + 1)}
        />
      )}
    </>
  )
}

function RemoveDialog({ view, onClose }: { readonly view: ConnectionView; readonly onClose: () => void }) {
  const remove = async () => {
    await bridge.call('connections.remove', { connection: view.id })
    closeTabsOf(view.id)
  }
  return (
    <ConfirmDialog title={texts.removeTitle(view.name)} isOpen onClose={onClose} action={texts.remove(view.name)} run={remove}>
      {texts.removeWhat(view.bootstrap.join(', '))}
    </ConfirmDialog>
  )
}

const titles = texts.columns

const openCluster = (view: ConnectionView): void => openPage({ kind: 'overview', connection: view.id })
const removalBlockedReason = (view: ConnectionView): string | undefined => (view.kind === 'local' ? texts.localStays : undefined)

interface ColumnActions {
  readonly edit: (view: ConnectionView) => void
  readonly remove: (view: ConnectionView) => void
}

const accessText = ({ view }: ClusterRow): string => (view.readOnly ? texts.readOnly : texts.writable)
const numericColumn = { align: 'end', mono: true } as const
const hiddenAtFirst = true

const clusterColumns = (actions: ColumnActions): readonly Column<ClusterRow>[] => [
  {
    id: 'name',
    title: titles.name,
    widthPx: 104,
    grows: true,
    value: row => row.view.name,
    render: row => <Name view={row.view} />,
  },
  {
    id: 'health',
    title: titles.health,
    widthPx: 160,
    grows: true,
    value: row => row.text,
    render: ({ tone, text }) => <span className={tone === 'good' ? 'muted' : tone}>{text}</span>,
  },
  {
    id: 'rate',
    title: titles.rate,
    widthPx: 104,
    grows: true,
    hint: texts.health.rateHint,
    ...numericColumn,
    value: row => row.figures?.sampled?.recordsInPerSecond ?? null,
    render: row => <Rate {...row} />,
  },
  { id: 'brokers', title: titles.brokers, widthPx: 66, ...numericColumn, value: row => row.figures?.brokersUp ?? null },
  {
    id: 'topics',
    title: titles.topics,
    widthPx: 68,
    hiddenAtFirst,
    ...numericColumn,
    value: row => row.figures?.topicCount ?? null,
    render: row => formatCount(row.figures?.topicCount),
  },
  { id: 'address', title: titles.address, widthPx: 84, grows: true, mono: true, value: row => row.view.bootstrap.join(', ') },
  { id: 'kind', title: titles.kind, widthPx: 90, hiddenAtFirst, value: row => formatConnectionKind(row.view) },
  { id: 'security', title: titles.security, widthPx: 160, hiddenAtFirst, value: row => formatSecurity(row.view.security) },
  {
    id: 'registry',
    title: titles.registry,
    widthPx: 160,
    hiddenAtFirst,
    mono: true,
    value: row => row.view.registry?.url ?? null,
  },
  { id: 'connect', title: titles.connect, widthPx: 160, hiddenAtFirst, mono: true, value: row => row.view.connect?.url ?? null },
  { id: 'secrets', title: titles.secrets, widthPx: 150, hiddenAtFirst, value: row => formatStoredSecrets(row.view.secretsKept) },
  {
    id: 'access',
    title: titles.access,
    widthPx: 108,
    value: accessText,
    render: row => (
      <span className={styles.inLine}>
        {row.view.readOnly && <Lock size={12} aria-hidden />}
        {accessText(row)}
      </span>
    ),
  },
  {
    id: 'actions',
    title: titles.actions,
    widthPx: 72,
    value: () => null,
    render: row => <RowActions view={row.view} {...actions} />,
  },
]

const Name = ({ view }: { readonly view: ConnectionView }) => (
  <button type="button" className={styles.name} onClick={() => openCluster(view)}>
    <span className={styles.swatch} style={{ '--swatch': connectionColour(view) } as CSSProperties} aria-hidden />
    <span className="cut">{view.name}</span>
  </button>
)

/** The records produced per second, with a sparkline of the recent past. */
function Rate({ figures }: ClusterRow) {
  const rates = figures?.sampled?.rates ?? []
  const toMs = rates.at(-1)?.atMs ?? 0
  const points = rates.map(({ atMs, perSecond }) => ({ atMs, value: perSecond }))
  return (
    <span className={styles.rate}>
      <span>
        {points.length > 1 && (
          <Sparkline
            points={points}
            range={{ fromMs: toMs - liveHistoryMs, toMs }}
            colour="var(--written)"
            heightPx={16}
            isArea
          />
        )}
      </span>
      {formatRate(figures?.sampled?.recordsInPerSecond)}
    </span>
  )
}

function RowActions({ view, edit, remove }: ColumnActions & { readonly view: ConnectionView }) {
  return (
    <span className={styles.rowActions}>
      <IconButton label={texts.edit(view.name)} onClick={() => edit(view)}>
        <Pencil aria-hidden />
      </IconButton>
      <IconButton label={texts.remove(view.name)} disabledReason={removalBlockedReason(view)} onClick={() => remove(view)}>
        <Trash2 aria-hidden />
      </IconButton>
    </span>
  )
}
