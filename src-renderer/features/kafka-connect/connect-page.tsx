import { Plus, Settings2 } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { ConnectorPlugin, ConnectorSummary } from '../../../src-main/contract/views/connect.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroups } from '../../bridge/use-groups.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { editConnection, usePageAction } from '../../navigation/page-actions.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Bar, Grow, Page } from '../../widgets/layout/layout.tsx'
import { Banner, EmptyState, Loaded } from '../../widgets/display/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { connectorColumns, pluginColumns, workerColumns, type ConnectorRow } from './connect-columns.tsx'
import styles from './connect.module.css'
import { useConnectorActions, type ConnectorActions } from './connector-actions.tsx'
import { describeConnectCluster, findFailedConnector, computeWorkerLoads } from './connector-state.ts'
import { texts } from './texts.ts'
import { ConnectorStatus } from './connector-status.tsx'
import { useWorkersKafkaCluster, type WorkersKafkaCluster } from './use-workers-kafka-cluster.ts'

const refreshMs = 3_000
const views = (['connectors', 'workers', 'plugins'] as const).map(value => ({ value, label: texts.views[value] }))

/** Shows the connectors, workers and plugins of a connection's Kafka Connect cluster. */
export function ConnectPage({ connection }: { readonly connection: string }) {
  const url = useConnection(connection)?.connect?.url
  return (
    <Page label={texts.title}>
      {url === undefined ? <UrlPrompt connection={connection} /> : <Cluster key={url} connection={connection} />}
    </Page>
  )
}

function Cluster({ connection }: { readonly connection: string }) {
  const connectorList = useCall('connect.list', { connection }, { refreshMs })
  // The Kafka cluster that the workers use. `isSame` says whether it is this connection's cluster.
  const kafka = useWorkersKafkaCluster(connection, connectorList.data)
  const actions = useConnectorActions(connection, connectorList.reload)
  const [view, setView] = useState<keyof typeof texts.views>('connectors')
  const add = () => actions.openDialog({ kind: 'edit', connector: null })
  usePageAction({ kind: 'connect', connection }, 'add-connector', add)
  const connectors = connectorList.data?.connectors ?? []
  const workers = computeWorkerLoads(connectors)
  const columns = useMemo(() => workerColumns(connection), [connection])
  return (
    <>
      <Bar>
        <SubTabs label={texts.viewsLabel} tabs={views} value={view} onChange={setView} />
        <Grow />
        {connectorList.data && (
          <span className="muted cut" title={connectorList.data.url}>
            {texts.counts(connectors.length, workers.length)} · {texts.version(connectorList.data.version)}
          </span>
        )}
        <Button disabledReason={actions.readOnly} onClick={add}>
          <Plus aria-hidden />
          {texts.add}
        </Button>
        <IconButton label={texts.changeAddress} onClick={() => editConnection(connection)}>
          <Settings2 aria-hidden />
        </IconButton>
      </Bar>
      {kafka.isSame === false && <Banner tone="info">{texts.otherCluster}</Banner>}
      {view === 'connectors' && (
        <Loaded state={connectorList}>
          {() => <Connectors connection={connection} connectors={connectors} kafka={kafka} actions={actions} />}
        </Loaded>
      )}
      {view === 'workers' && (
        <Loaded state={connectorList}>
          {() => (
            <DataTable
              {...texts.workers.table}
              rows={workers}
              columns={columns}
              rowKey={row => row.worker}
              storageKey="connect.workers"
              empty={<EmptyState title={texts.workers.none}>{texts.workers.noneDetail}</EmptyState>}
            />
          )}
        </Loaded>
      )}
      {view === 'plugins' && <Plugins connection={connection} actions={actions} />}
      {actions.dialog}
    </>
  )
}

interface ConnectorsProps {
  readonly connection: string
  readonly connectors: readonly ConnectorSummary[]
  readonly kafka: WorkersKafkaCluster
  readonly actions: ConnectorActions
}

function Connectors({ connection, connectors, kafka, actions }: ConnectorsProps) {
  const [selected, setSelected] = useState<string | null>(null)
  const failedConnector = findFailedConnector(connectors, selected)
  // The status above the table shows the stack trace of a failed connector, preferably the selected one.
  const detail = useCall('connect.connector', failedConnector ? { connection, connector: failedConnector.name } : null, {
    refreshMs,
  }).data
  const groups = useGroups(kafka.isSame === true ? connection : null)
  const rows = connectors.map(connector => ({
    connector,
    group: connector.group === null ? undefined : groups?.find(connector.group),
  }))
  const columns = useMemo(() => connectorColumns(connection), [connection])
  const open = ({ connector }: ConnectorRow) =>
    openPage({ kind: 'connector', connection, connector: connector.name, view: 'tasks' })
  const trace = detail?.traces[0]
  if (connectors.length === 0) return <NoConnectors actions={actions} />
  return (
    <div className={styles.body}>
      <ConnectorStatus
        connection={connection}
        detail={detail}
        trace={trace}
        kafka={kafka}
        actions={actions}
        sentence={describeConnectCluster(connectors, failedConnector, trace?.trace)}
      />
      <div className={styles.list}>
        <DataTable
          {...texts.table}
          rows={rows}
          columns={columns}
          rowKey={row => row.connector.name}
          storageKey="connectors"
          selectedKey={selected ?? failedConnector?.name ?? null}
          onSelect={row => setSelected(row.connector.name)}
          onOpen={open}
          rowMenu={row => [{ label: texts.actions.open, hint: 'Enter', run: () => open(row) }, ...actions.menu(row.connector)]}
          empty={null}
        />
      </div>
    </div>
  )
}

const NoConnectors = ({ actions }: { readonly actions: ConnectorActions }) => (
  <EmptyState
    title={texts.none}
    actions={
      <Button
        tone="primary"
        disabledReason={actions.readOnly}
        onClick={() => actions.openDialog({ kind: 'edit', connector: null })}
      >
        {texts.add}
      </Button>
    }
  >
    {texts.noneDetail}
  </EmptyState>
)

function Plugins({ connection, actions }: { readonly connection: string; readonly actions: ConnectorActions }) {
  const add = ({ className }: ConnectorPlugin) =>
    actions.readOnly === undefined &&
    actions.openDialog({ kind: 'edit', connector: null, preset: { 'connector.class': className } })
  return (
    <Loaded state={useCall('connect.plugins', { connection })}>
      {plugins => (
        <DataTable
          {...texts.plugins.table}
          rows={plugins}
          columns={pluginColumns}
          rowKey={row => `${row.className} ${row.version}`}
          storageKey="connect.plugins"
          onOpen={add}
          rowMenu={row => [{ label: texts.plugins.use, hint: 'Enter', disabledReason: actions.readOnly, run: () => add(row) }]}
          empty={<EmptyState title={texts.plugins.none}>{texts.plugins.noneDetail}</EmptyState>}
        />
      )}
    </Loaded>
  )
}

const words = texts.address

/** Most workers need only a URL, so it can be entered here without opening the connection dialog. */
function UrlPrompt({ connection }: { readonly connection: string }) {
  const [typed, setTyped] = useState('')
  const saving = useAction(() => {
    const address = typed.trim() || words.placeholder
    return bridge.call('connections.update', {
      connection,
      connect: { url: address.includes('://') ? address : `http://${address}` },
    })
  })
  // A `directory` connection shows the files of a stopped broker, so it cannot have a Connect cluster.
  if (useConnection(connection)?.kind === 'directory') return <EmptyState title={words.directory} />
  const form = (
    <form
      className={styles.address}
      onSubmit={event => {
        event.preventDefault()
        void saving.run()
      }}
    >
      <TextField
        label={words.label}
        hideLabel={true}
        mono={true}
        placeholder={words.placeholder}
        value={typed}
        onChange={setTyped}
        error={saving.failure?.message.replace(`${saving.failure.field}:`, 'The address')}
      />
      <Button tone="primary" submits>
        {words.use}
      </Button>
      <Button onClick={() => editConnection(connection)}>{words.more}</Button>
    </form>
  )
  return (
    <EmptyState title={words.title} actions={form}>
      {words.detail}
    </EmptyState>
  )
}
