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

/** `paste` creates a connection from another client's pasted settings, and `slice` one to take a slice of. */
type Edited = ConnectionView | 'new' | 'paste' | 'slice'

/** Lists all connections with their health, followed by the audit log. */
export function ConnectionsPage() {
  const connections = useConnections(state => state.connections)
  const [edited, setEdited] = useState<Edited | null>(null)
  const [removed, setRemoved] = useState<ConnectionView | null>(null)
  const [revision, setRevision] = useState(0)
  usePageAction({ kind: 'connections' }, 'add-connection', purpose => setEdited(purpose === 'slice' ? purpose : 'new'))
  usePageAction({ kind: 'connections' }, 'paste-connection', () => setEdited('paste'))
  usePageAction({ kind: 'connections' }, 'edit-connection', id => setEdited(connections.find(view => view.id === id) ?? null))
  return (
    <Page label={texts.title}>
      <Bar>
        <Title>{texts.title}</Title>
        <Grow />
        <Button onClick={() => setEdited('paste')}>{dialogTexts.paste.open}…</Button>
        <Button tone="primary" onClick={() => setEdited('new')}>
          <Plus aria-hidden />
          {texts.add}
        </Button>
      </Bar>
      <div className={styles.body}>
        <Clusters connections={connections} revision={revision} edit={setEdited} remove={setRemoved} />
        <AuditCard />
      </div>
      {edited !== null && (
        <ConnectionDialog
          key={typeof edited === 'string' ? edited : edited.id}
          view={typeof edited === 'string' ? undefined : edited}
          startsWithPaste={edited === 'paste'}
          onSaved={connection => {
            setRevision(revision + 1)
            if (edited === 'slice') openWithAction({ kind: 'slices', connection }, 'take-slice')
          }}
          onClose={() => setEdited(null)}
        />
      )}
      {removed !== null && <RemoveDialog view={removed} onClose={() => setRemoved(null)} />}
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
  readonly edit: (view: Edited) => void
  readonly remove: (view: ConnectionView) => void
}

/** A longer list gets a filter and its own scroll bar. */
const listedRowsMax = 10

function Clusters({ connections, revision, edit, remove }: ClustersProps) {
  const [tests, setTests] = useState(0)
  const local = useLocalCluster(state => state.local)
  const [healths, setHealths] = useState<ReadonlyMap<string, ConnectionHealth>>(new Map())
  const rows = connections.map(view => buildClusterRow(view, healths.get(view.id), view.kind === 'local' ? local : undefined))
  const [selected, setSelected] = useState<string | null>(null)
  const columns = useMemo(() => clusterColumns({ edit, remove }), [edit, remove])
  const shown = rows.find(({ view }) => view.id === selected) ?? findWorstCluster(rows)
  const sentence = summarizeHealth(rows)
  const menu = ({ view }: ClusterRow): readonly MenuEntry[] => [
    { label: texts.open, run: () => openCluster(view) },
    { label: texts.editAndTest, run: () => edit(view) },
    { kind: 'separator' },
    { label: texts.removeEntry, tone: 'danger', disabledReason: removalBlockedReason(view), run: () => remove(view) },
  ]
  return (
    <>
      <HealthFeed
        key={revision + tests}
        connections={connections.filter(({ kind }) => kind !== 'directory' && (kind !== 'local' || local?.state === 'running'))}
        onUpdate={updates =>
          setHealths(before => new Map([...before, ...updates.map(health => [health.connection, health] as const)]))
        }
      />
      {sentence !== undefined && (
        <div className={styles.sentence}>
          <Headline {...sentence} />
        </div>
      )}
      <div className={styles.list} style={{ '--rows': Math.min(listedRowsMax, rows.length || listedRowsMax) } as CSSProperties}>
        <DataTable
          {...texts.table}
          rows={rows}
          columns={columns}
          rowKey={row => row.view.id}
          storageKey="clusters"
          selectedKey={shown?.view.id ?? null}
          onSelect={row => setSelected(row.view.id)}
          onOpen={row => openCluster(row.view)}
          rowMenu={menu}
          empty={
            <EmptyState title={texts.none} actions={<Button onClick={() => edit('new')}>{texts.add}</Button>}>
              {texts.noneDetail}
            </EmptyState>
          }
        />
      </div>
      {shown?.view.kind === 'foreign' && shown.failure?.clusterChange && (
        <ClusterReplacedBanner key={`replaced ${shown.view.id}`} connection={shown.view} change={shown.failure.clusterChange} />
      )}
      {shown?.failure && shown.failure.clusterChange === undefined && (
        <FailingStep
          key={`${shown.view.id} ${revision}`}
          view={shown.view}
          onEdit={() => edit(shown.view)}
          onRetest={() => setTests(tests + 1)}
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
const figure = { align: 'end', mono: true } as const
const hiddenAtFirst = true

const clusterColumns = (tools: ColumnActions): readonly Column<ClusterRow>[] => [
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
    ...figure,
    value: row => row.figures?.sampled?.recordsInPerSecond ?? null,
    render: row => <Rate {...row} />,
  },
  { id: 'brokers', title: titles.brokers, widthPx: 66, ...figure, value: row => row.figures?.brokersUp ?? null },
  {
    id: 'topics',
    title: titles.topics,
    widthPx: 68,
    hiddenAtFirst,
    ...figure,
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
    render: row => <RowActions view={row.view} {...tools} />,
  },
]

const Name = ({ view }: { readonly view: ConnectionView }) => (
  <button type="button" className={styles.name} onClick={() => openCluster(view)}>
    <span className={styles.swatch} style={{ '--swatch': connectionColour(view) } as CSSProperties} aria-hidden />
    <span className="cut">{view.name}</span>
  </button>
)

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
