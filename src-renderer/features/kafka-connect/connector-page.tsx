import { useState } from 'react'
import { Ellipsis } from 'lucide-react'
import type { ConnectTask, ConnectorDetail } from '../../../src-main/contract/views/connect.ts'
import { useCall } from '../../bridge/use-call.ts'
import { connectorViews } from '../../navigation/addresses.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import type { RouteOf } from '../../navigation/pages.ts'
import { routeId } from '../../navigation/route.ts'
import { closeTab, openPage } from '../../navigation/tabs.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Bar, Grow, Page, Title } from '../../widgets/layout/layout.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import { Menu } from '../../widgets/controls/menu.tsx'
import { EmptyState, Loaded } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { useConnectorActions, type ConnectorActions } from './connector-actions.tsx'
import { formatConnectorConfig } from './connector-config.ts'
import { describeConnector, pluginName, connectorStateText, connectorStateTone } from './connector-state.ts'
import { ConnectorOffsetsView } from './offsets-view.tsx'
import { ConnectorStatus } from './connector-status.tsx'
import { useWorkersKafkaCluster, type WorkersKafkaCluster } from './use-workers-kafka-cluster.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.connector
const refreshMs = 2_000
const views = connectorViews.map(value => ({ value, label: words.views[value] }))

/** Shows one connector's tasks, config and offsets. */
export function ConnectorPage({ route }: { readonly route: RouteOf<'connector'> }) {
  const { connection, connector, view } = route
  const state = useCall('connect.connector', { connection, connector }, { refreshMs })
  const workersCluster = useWorkersKafkaCluster(connection, useCall('connect.list', { connection }).data)
  const actions = useConnectorActions(connection, state.reload)
  usePageAction(route, 'edit-connector', () => actions.openDialog({ kind: 'edit', connector }))
  usePageAction(route, 'stop-connector', () => actions.openDialog({ kind: 'stop', connector }))
  usePageAction(route, 'delete-connector', () => actions.openDialog({ kind: 'delete', connector }))
  const isGone = state.failure?.code === 'NOT_FOUND'
  return (
    <Page label={connector}>
      <Bar>
        <Title>{connector}</Title>
        <SubTabs label={words.viewsLabel} tabs={views} value={view} onChange={next => openPage({ ...route, view: next })} />
        <Grow />
        <span className="muted cut" title={state.data?.className}>
          {pluginName(state.data?.className ?? '')}
        </span>
        {state.data !== undefined && !isGone && <Controls detail={state.data} actions={actions} />}
      </Bar>
      {isGone ? (
        <EmptyState
          title={words.gone(connector)}
          actions={<Button onClick={() => closeTab(routeId(route))}>{words.closeTab}</Button>}
        />
      ) : (
        <Loaded state={state}>
          {detail => (
            <>
              {view === 'tasks' && <TasksView connection={connection} detail={detail} kafka={workersCluster} actions={actions} />}
              {view === 'settings' && <SettingsView detail={detail} />}
              {view === 'offsets' && (
                <ConnectorOffsetsView connection={connection} detail={detail} kafka={workersCluster} actions={actions} />
              )}
            </>
          )}
        </Loaded>
      )}
      {actions.dialog}
    </Page>
  )
}

function Controls({ detail, actions }: { readonly detail: ConnectorDetail; readonly actions: ConnectorActions }) {
  const toggleAction = detail.state === 'PAUSED' || detail.state === 'STOPPED' ? 'resume' : 'pause'
  return (
    <>
      <Button disabledReason={actions.readOnly} onClick={() => actions.control(detail.name, toggleAction)}>
        {texts.actions[toggleAction]}
      </Button>
      <Button disabledReason={actions.readOnly} onClick={() => actions.openDialog({ kind: 'edit', connector: detail.name })}>
        {texts.actions.edit}
      </Button>
      <Menu entries={actions.menu(detail)} align="end">
        <IconButton label={texts.actions.more}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
    </>
  )
}

interface ViewProps {
  readonly connection: string
  readonly detail: ConnectorDetail
  /** The Kafka cluster that the Connect workers use. */
  readonly kafka: WorkersKafkaCluster
  readonly actions: ConnectorActions
}

function TasksView({ connection, detail, kafka: workersCluster, actions }: ViewProps) {
  const [selectedTask, setSelectedTask] = useState<number | null>(null)
  // Show the stack trace of the selected task if it has failed, or else the first one.
  const trace = detail.traces.find(({ task }) => task === selectedTask) ?? detail.traces[0]
  return (
    <div className={styles.body}>
      <ConnectorStatus
        connection={connection}
        detail={detail}
        trace={trace}
        kafka={workersCluster}
        actions={actions}
        sentence={describeConnector(detail, trace?.trace)}
      />
      {/* Links only work if the Connect workers use the Kafka cluster of this connection. */}
      {workersCluster.isSame === true && <Links connection={connection} detail={detail} />}
      <DataTable
        {...words.tasks}
        isFitted
        rows={detail.tasks}
        columns={taskColumns(detail.name, actions)}
        rowKey={({ task }) => String(task)}
        storageKey="connector.tasks"
        selectedKey={String(selectedTask ?? trace?.task)}
        onSelect={({ task }) => setSelectedTask(task)}
        rowMenu={({ task }) => [
          {
            label: texts.actions.restartTask(task),
            disabledReason: actions.readOnly,
            run: () => actions.restartTask(detail.name, task),
          },
        ]}
        empty={null}
      />
    </div>
  )
}

const linkedTopicsMax = 20

function Links({ connection, detail }: Pick<ViewProps, 'connection' | 'detail'>) {
  const topics = [...new Set([...detail.topics, ...detail.activeTopics])]
  const { group } = detail
  return (
    <p className={styles.links}>
      {topics.length > 0 && <span className="muted">{words.topics}</span>}
      {topics.slice(0, linkedTopicsMax).map(topic => (
        <PageLink key={topic} route={{ kind: 'topic', connection, topic, view: 'messages' }}>
          {topic}
        </PageLink>
      ))}
      {topics.length > linkedTopicsMax && <span className="muted">{words.moreTopics(topics.length - linkedTopicsMax)}</span>}
      {group !== null && <span className="muted">{words.group}</span>}
      {group !== null && <PageLink route={{ kind: 'group', connection, group }}>{group}</PageLink>}
    </p>
  )
}

const taskColumns = (connector: string, actions: ConnectorActions): readonly Column<ConnectTask>[] => [
  { id: 'task', title: words.columns.task, widthPx: 60, align: 'end', mono: true, value: row => row.task },
  {
    id: 'state',
    title: words.columns.state,
    widthPx: 120,
    value: row => connectorStateText(row.state),
    render: row => <Status tone={connectorStateTone(row.state)}>{connectorStateText(row.state)}</Status>,
  },
  { id: 'worker', title: words.columns.worker, widthPx: 180, mono: true, value: row => row.worker },
  { id: 'error', title: words.columns.error, widthPx: 200, grows: true, value: row => row.cause },
  {
    id: 'actions',
    title: words.columns.actions,
    widthPx: 90,
    value: () => null,
    render: ({ task }) => (
      <Button
        tone="quiet"
        className={styles.inRow}
        disabledReason={actions.readOnly}
        aria-label={texts.actions.restartTask(task)}
        onClick={() => actions.restartTask(connector, task)}
      >
        {texts.actions.restartShort}
      </Button>
    ),
  },
]

const settingColumns: readonly Column<readonly [string, string]>[] = [
  { id: 'name', title: words.settingColumns.name, widthPx: 340, mono: true, value: ([name]) => name },
  { id: 'value', title: words.settingColumns.value, widthPx: 280, grows: true, mono: true, value: ([, value]) => value },
]

const SettingsView = ({ detail: { name, config } }: Pick<ViewProps, 'detail'>) => (
  <DataTable
    {...words.settings}
    rows={Object.entries(config)}
    columns={settingColumns}
    rowKey={([setting]) => setting}
    storageKey="connector.settings"
    initialSorting={{ column: 'name', descending: false }}
    tools={
      <Button onClick={() => void copyText(formatConnectorConfig({ ...config, name }), words.copied)}>{words.copyJson}</Button>
    }
    empty={null}
  />
)
