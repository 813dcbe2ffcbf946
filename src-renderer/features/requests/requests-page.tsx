// The Requests page and the Findings page, which both show what a cluster's clients do. The routes and API calls say `wire` for requests.
import { Download, Pause, Play } from 'lucide-react'
import { type ReactNode, useMemo, useRef, useState } from 'react'
import type { RecordedRequestView } from '../../../src-main/contract/views/requests.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { NeedsProxy, proxySetting, useProxy } from '../../common/cluster/proxy.tsx'
import type { RouteOf } from '../../navigation/pages.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { Bar, Grow, Page } from '../../widgets/layout/layout.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import { filterRows } from '../../widgets/table/sort-and-filter.ts'
import { useAction } from '../../widgets/use-action.ts'
import { selectClients, ClientPicker } from './client-picker.tsx'
import { ClientFindings } from './client-findings.tsx'
import { requestColumns } from './request-columns.tsx'
import { RequestDetail } from './request-detail.tsx'
import { RequestCounts, RequestList, RoutineSwitch } from './request-list.tsx'
import { sortNewestFirst, type LiveRequests, useRequests } from './use-requests.ts'
import { texts } from './texts.ts'
import styles from './requests.module.css'
import { bridge } from '../../bridge/bridge.ts'
import { downloadText } from '../../common/files/file-transfer.ts'

const idsPerCall = 100

/** Downloads the requests as JSON Lines, oldest first, including their decoded fields. */
async function saveRequests(connection: string, newestFirst: readonly RecordedRequestView[]): Promise<void> {
  const lines: string[] = []
  // Fetch the oldest first, because their bytes are the next to be evicted.
  const requests = newestFirst.toReversed()
  for (let from = 0; from < requests.length; from += idsPerCall) {
    const chunk = requests.slice(from, from + idsPerCall)
    const fields = await bridge.call('wire.fields', { connection, ids: chunk.map(it => it.id) })
    for (const [index, request] of chunk.entries())
      lines.push(`${JSON.stringify({ time: new Date(request.atMs).toISOString(), ...request, ...fields[index] })}\n`)
  }
  downloadText('requests.jsonl', lines.join(''), 'application/x-ndjson')
}

const words = texts.requests

/** Shows the requests that clients send. */
export const RequestsPage = ({ connection, clients }: RouteOf<'wire'>) => (
  <ClientsPage label={texts.title} connection={connection}>
    <ClientRequests connection={connection} keys={clients} />
  </ClientsPage>
)

/** Shows the problems that the automatic diagnosis has found in the clients' behaviour. */
export const FindingsPage = ({ connection, clients }: RouteOf<'findings'>) => (
  <ClientsPage label={texts.findingsPage} connection={connection}>
    <Findings connection={connection} keys={clients} />
  </ClientsPage>
)

/**
 * Shows its children if the connection's clients can be observed, and otherwise explains why they cannot. Our own brokers record requests:
 * those of the `local` cluster and of a lab's `practice` cluster. A remote (`foreign`) cluster needs a proxy.
 */
function ClientsPage({
  label,
  connection,
  children,
}: {
  readonly label: string
  readonly connection: string
  readonly children: ReactNode
}) {
  const kind = useConnection(connection)?.kind ?? 'foreign'
  const proxy = useProxy(connection)
  return (
    <Page label={label}>
      {proxy && (
        <Bar>
          <span className="muted cut">
            Only clients of the proxy are shown: <code className="mono">{proxySetting(proxy)}</code>
          </span>
        </Bar>
      )}
      {(kind === 'local' || kind === 'practice' || proxy) && children}
      {kind === 'directory' && <EmptyState title={texts.elsewhere.directory}>{texts.elsewhere.directoryWhy}</EmptyState>}
      {kind === 'foreign' && proxy === null && <NeedsProxy connection={connection} />}
    </Page>
  )
}

interface Selection {
  readonly connection: string
  /** The keys that identify the selected clients. Undefined selects all applications. */
  readonly keys: readonly string[] | undefined
}

function Findings({ connection, keys }: Selection) {
  const all = useLatest('wire.clients', { connection }).data
  const choose = (clients: Selection['keys']) => openPage({ kind: 'findings', connection, ...(clients && { clients }) })
  // Brokerbench's own clients are left out.
  const includesOwn = false
  return (
    <>
      <Bar isOpen>
        <ClientPicker all={all} keys={keys} includesOwn={includesOwn} onChange={choose} />
      </Bar>
      <ClientFindings connection={connection} keys={keys} clients={all && selectClients(all, keys, includesOwn)} />
    </>
  )
}

function ClientRequests({ connection, keys }: Selection) {
  const [includesOwn, setIncludesOwn] = useState(false)
  const all = useLatest('wire.clients', { connection }).data
  const choose = (clients: Selection['keys']) => openPage({ kind: 'wire', connection, ...(clients && { clients }) })
  return (
    <Requests
      key={JSON.stringify(keys ?? includesOwn)}
      connection={connection}
      keys={keys}
      includesOwn={includesOwn}
      clientPicker={<ClientPicker all={all} keys={keys} includesOwn={includesOwn} onChange={choose} />}
      ownClientsCheckbox={
        keys === undefined && <Checkbox label={texts.clients.own} checked={includesOwn} onChange={setIncludesOwn} />
      }
    />
  )
}

interface RequestsProps extends Selection {
  /** Whether "all" also includes Brokerbench's own clients. */
  readonly includesOwn: boolean
  /** The client picker and the checkbox for `includesOwn` are passed in as elements, so that new requests don't re-render them. */
  readonly clientPicker: ReactNode
  readonly ownClientsCheckbox: ReactNode
}

function Requests({ clientPicker, connection, includesOwn, keys, ownClientsCheckbox }: RequestsProps) {
  const live = useRequests(connection, keys, includesOwn)
  const [text, setText] = useState('')
  const [showsRoutine, setShowsRoutine] = useState(false)
  const [opened, setOpened] = useState<RecordedRequestView | undefined>(undefined)
  const timeZone = useTimeZone()
  const showsClientColumn = keys?.length !== 1
  const columns = useMemo(() => requestColumns(timeZone, showsClientColumn), [timeZone, showsClientColumn])
  // Routine requests are heartbeats, empty fetches and expected errors. They are hidden by default.
  const { requests, routine } = live.log
  const rows = useMemo(
    () => filterRows(showsRoutine ? sortNewestFirst([...requests, ...routine]) : requests, columns, text),
    [requests, routine, showsRoutine, columns, text],
  )
  // The list is frozen while a request is open, so that its rows don't move.
  const open = (request: RecordedRequestView | undefined) => {
    setOpened(request)
    if (request === undefined) live.unfreeze()
    else live.freeze()
  }
  const waitingText = routine.length > 0 ? words.onlyRoutine : words.waiting
  const emptyText = text !== '' ? words.noMatch(text) : live.isRecording ? waitingText : ''
  return (
    <>
      <Bar isOpen>
        {clientPicker}
        <Grow />
        <Tools connection={connection} live={live} rows={rows} text={text} onText={setText} />
      </Bar>
      <div className={styles.wire} data-open={opened !== undefined} onKeyDown={({ key }) => key === 'Escape' && open(undefined)}>
        <RequestList live={live} rows={rows} columns={columns} nothing={emptyText} opened={opened} onOpen={open}>
          {live.failure !== undefined && <FailureText failure={live.failure} />}
          <RequestCounts live={live} listed={rows.length} />
          <RoutineSwitch log={live.log} isShown={showsRoutine} onChange={setShowsRoutine} />
          {ownClientsCheckbox}
        </RequestList>
        {opened && <RequestDetail key={opened.id} connection={connection} request={opened} onClose={() => open(undefined)} />}
      </div>
    </>
  )
}

interface ToolsProps {
  readonly connection: string
  readonly live: LiveRequests
  readonly rows: readonly RecordedRequestView[]
  readonly text: string
  readonly onText: (text: string) => void
}

function Tools({ connection, live: { isPaused, setPaused }, rows, text, onText }: ToolsProps) {
  const save = useAction(() => saveRequests(connection, rows))
  const filterRef = useRef<HTMLDivElement>(null)
  useScreenKeys([{ key: '/', label: words.filter, run: () => filterRef.current?.querySelector('input')?.focus() }])
  return (
    <>
      {save.failure !== undefined && <FailureText failure={save.failure} />}
      <div ref={filterRef} className={styles.filter}>
        <TextField label={words.filter} hideLabel placeholder={words.filter} type="search" value={text} onChange={onText} />
      </div>
      <Button onClick={() => setPaused(!isPaused)}>
        {isPaused ? <Play aria-hidden /> : <Pause aria-hidden />}
        {isPaused ? words.resume : words.pause}
      </Button>
      <IconButton label={words.save} tone="plain" disabled={rows.length === 0 || save.isRunning} onClick={() => void save.run()}>
        <Download aria-hidden />
      </IconButton>
    </>
  )
}
