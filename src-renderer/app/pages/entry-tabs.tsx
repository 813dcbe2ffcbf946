import { useConnection } from '../../common/cluster/connections.ts'
import { entryOf, plainRoute, worksOn } from '../../navigation/entries.ts'
import { pageOf, type PageKind, type Route } from '../../navigation/pages.ts'
import { switchPage } from '../../navigation/tabs.ts'
import { Title } from '../../widgets/layout/layout.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import styles from '../app.module.css'

/**
 * A sidebar entry can group several pages: "Cluster", for example, has the pages for access and for transactions. This shows the active
 * entry's title, with a tab for each page. The tabs are rendered outside the page, so that they keep the focus when the page changes.
 */
export function EntryTabs({ route }: { readonly route: Route }) {
  const connection = useConnection('connection' in route ? route.connection : '')
  const entry = entryOf(route.kind)
  if (connection === undefined || entry === undefined || entry.tabs.length === 1) return null
  // A link can open a page that doesn't work on this connection. The page then explains why.
  const tabs = entry.tabs
    .filter(kind => kind === route.kind || worksOn(kind, connection.kind))
    .map(kind => ({ value: kind, label: pageOf(kind).tabLabel ?? pageOf(kind).title }))
  const show = (kind: PageKind) => switchPage(keepClients(route, plainRoute(kind, connection.id)))
  return (
    <div className={styles.entryTabs}>
      <Title>{entry.title}</Title>
      <SubTabs label={entry.title} tabs={tabs} value={route.kind} onChange={kind => kind !== route.kind && show(kind)} />
    </div>
  )
}

/** The pages Findings and Requests (`wire`) can both be filtered by clients. Switching between them keeps that filter. */
const keepClients = (from: Route, to: Route): Route =>
  'clients' in from && (to.kind === 'findings' || to.kind === 'wire') ? { ...to, clients: from.clients } : to
