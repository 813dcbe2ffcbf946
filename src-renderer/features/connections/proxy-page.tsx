import { useLatest } from '../../bridge/use-stream.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { ProxyButton, proxySetting, useProxy } from '../../common/cluster/proxy.tsx'
import { switchPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { Page } from '../../widgets/layout/layout.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import styles from './connections.module.css'
import { formatList } from '../../../src-main/shared/text/lists.ts'

const clientsShownMax = 10

/** Starts and stops a connection's proxy, and shows how clients can use it. */
export function ProxyPage({ connection }: { readonly connection: string }) {
  const connectionView = useConnection(connection)
  // The proxy is undefined while loading, and null if it is not running.
  const proxy = useProxy(connection)
  if (connectionView === undefined || proxy === undefined) return null
  // A `foreign` connection leads to a cluster that this app does not run.
  if (connectionView.kind !== 'foreign') return <EmptyState title="Only a connection to another cluster has a proxy" />
  const note = `Connect your applications through the proxy to see their requests and findings, and to inject faults. It listens only on this computer, where any program can use it with this connection’s permissions${connectionView.readOnly ? ' (read-only)' : ''}.`
  return (
    <Page label={`Proxy for ${connectionView.name}`}>
      <PageHead tone="muted" main={proxy ? 'The proxy is running.' : 'The proxy is not running.'} rest="" note={note}>
        {proxy && <Button onClick={() => switchPage({ kind: 'wire', connection })}>Show requests</Button>}
        <ProxyButton connection={connection} isOn={proxy !== null} />
      </PageHead>
      {proxy && (
        <div className={styles.proxy}>
          <div className={styles.inLine}>
            <code className="mono">{proxySetting(proxy)}</code>
            <Button tone="quiet" onClick={() => void copyText(proxySetting(proxy))}>
              Copy
            </Button>
          </div>
          <Clients connection={connection} />
        </div>
      )}
    </Page>
  )
}

function Clients({ connection }: { readonly connection: string }) {
  const clients = useLatest('wire.clients', { connection }).data
  if (clients === undefined) return null
  const names = [...new Set(clients.map(it => it.clientId || '(no client ID)'))]
  return <p>{names.length === 0 ? 'No client has connected yet.' : `Used by ${formatList(names, clientsShownMax)}`}</p>
}
