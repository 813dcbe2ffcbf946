import { useMemo, useState, type CSSProperties } from 'react'
import { Plus } from 'lucide-react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { ConnectionHealth } from '../../../src-main/contract/views/cluster.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { useConnections } from '../../common/connections.ts'
import { useLocalCluster } from '../../common/local-cluster.ts'
import { Headline } from '../../diagnosis/headline.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { closeTabsOf } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/button.tsx'
import { ConfirmDialog } from '../../widgets/confirm.tsx'
import { Bar, Grow, Page, Title } from '../../widgets/layout.tsx'
import type { MenuEntry } from '../../widgets/menu.tsx'
import { EmptyState } from '../../widgets/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { AuditCard } from './audit-card.tsx'
import { clusterColumns, openCluster, unremovable } from './cluster-columns.tsx'
import { clusterRow, healthSentence, worstOf } from './cluster-health.ts'
import type { ClusterRow } from './cluster-health.ts'
import { ConnectionDialog } from './connection-dialog.tsx'
import { FailingStep } from './failing-step.tsx'
import styles from './connections.module.css'
import { texts } from './texts.ts'

/** `paste` begins a new connection with the settings of another client. */
type Edited = ConnectionView | 'new' | 'paste'

/** All clusters with their health, and the changes made to foreign ones. */
export function ConnectionsPage() {
  const connections = useConnections(state => state.connections)
  const [edited, setEdited] = useState<Edited | null>(null)
  const [removed, setRemoved] = useState<ConnectionView | null>(null)
  const [edition, setEdition] = useState(0)
  usePageAction({ kind: 'connections' }, 'add-connection', () => setEdited('new'))
  usePageAction({ kind: 'connections' }, 'edit-connection', id => setEdited(connections.find(view => view.id === id) ?? null))
  return (
    <Page label={texts.title}>
      <Bar>
        <Title>{texts.title}</Title>
        <Grow />
        <Button onClick={() => setEdited('paste')}>{texts.paste.open}…</Button>
        <Button tone="primary" onClick={() => setEdited('new')}>
          <Plus aria-hidden />
          {texts.add}
        </Button>
      </Bar>
      <div className={styles.body}>
        <Clusters {...{ connections, edition }} edit={setEdited} remove={setRemoved} />
        <AuditCard />
      </div>
      {edited !== null && (
        <ConnectionDialog
          key={typeof edited === 'string' ? edited : edited.id}
          view={typeof edited === 'string' ? undefined : edited}
          beginsPasting={edited === 'paste'}
          onSaved={() => setEdition(edition + 1)}
          onClose={() => setEdited(null)}
        />
      )}
      {removed !== null && <RemoveDialog view={removed} onClose={() => setRemoved(null)} />}
    </Page>
  )
}

/** A component, so that another `key` asks all clusters again at once. */
function HealthFeed({
  asked,
  onNews,
}: {
  readonly asked: readonly ConnectionView[]
  readonly onNews: (news: readonly ConnectionHealth[]) => void
}) {
  useStream('health.watch', { connections: asked.map(({ id }) => id) }, onNews)
  return null
}

interface ClustersProps {
  readonly connections: readonly ConnectionView[]
  /** Counts the saved changes. A new password changes nothing else that the window sees. */
  readonly edition: number
  readonly edit: (view: Edited) => void
  readonly remove: (view: ConnectionView) => void
}

/** A longer list gets a filter and scrolls by itself. */
const listedRowsMax = 10

function Clusters({ connections, edition, edit, remove }: ClustersProps) {
  const [tests, setTests] = useState(0)
  const local = useLocalCluster(state => state.local)
  const [healths, setHealths] = useState<ReadonlyMap<string, ConnectionHealth>>(new Map())
  const rows = connections.map(view => clusterRow(view, healths.get(view.id), view.kind === 'local' ? local : undefined))
  const [selected, setSelected] = useState<string | null>(null)
  const columns = useMemo(() => clusterColumns({ edit, remove }), [edit, remove])
  const shown = rows.find(({ view }) => view.id === selected) ?? worstOf(rows)
  const sentence = healthSentence(rows)
  const menu = ({ view }: ClusterRow): readonly MenuEntry[] => [
    { label: texts.open, run: () => openCluster(view) },
    { label: texts.editAndTest, run: () => edit(view) },
    { kind: 'separator' },
    { label: texts.removeEntry, tone: 'danger', disabledReason: unremovable(view), run: () => remove(view) },
  ]
  return (
    <>
      <HealthFeed
        key={edition + tests}
        asked={connections.filter(({ kind }) => kind === 'foreign' || (kind === 'local' && local?.state === 'running'))}
        onNews={news => setHealths(before => new Map([...before, ...news.map(health => [health.connection, health] as const)]))}
      />
      {sentence !== undefined && (
        <div className={styles.sentence}>
          <Headline {...sentence} />
        </div>
      )}
      <div className={styles.list} style={{ '--rows': Math.min(listedRowsMax, rows.length || listedRowsMax) } as CSSProperties}>
        <DataTable
          {...texts.table}
          {...{ rows, columns }}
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
      {shown?.failure && (
        <FailingStep
          key={`${shown.view.id} ${edition}`}
          view={shown.view}
          onEdit={() => edit(shown.view)}
          onAgain={() => setTests(tests + 1)}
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
