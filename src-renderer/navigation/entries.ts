import { type LucideIcon, Server } from 'lucide-react'
import { type ConnectionKind, pageOf, type PageKind, pages, type Route } from './pages.ts'
import { toTopicSetRoute } from './topic-set.ts'

/** A fixed entry of the sidebar. If it has several pages, they appear as its tabs. */
export interface Entry {
  readonly title: string
  readonly icon: LucideIcon
  readonly tabs: readonly PageKind[]
}

const entries: readonly Entry[] = [
  { title: 'Overview', icon: pages.overview.icon, tabs: ['overview', 'timeline'] },
  { title: 'Lag', icon: pages.lag.icon, tabs: ['lag'] },
  { title: 'Clients', icon: pages.applications.icon, tabs: ['applications', 'findings', 'wire', 'proxy'] },
  { title: 'Schemas', icon: pages.schemas.icon, tabs: ['schemas'] },
  { title: 'Faults', icon: pages.faults.icon, tabs: ['faults', 'scenarios'] },
  { title: 'Snapshots', icon: pages.snapshots.icon, tabs: ['snapshots', 'slices'] },
  { title: 'Cluster', icon: Server, tabs: ['access', 'transactions', 'connect', 'log-directories', 'metadata'] },
]

export const worksOn = (page: PageKind, kind: ConnectionKind): boolean => pageOf(page).worksOn?.includes(kind) ?? true

/** Returns the entries with only the tabs that work on this kind of connection. An entry that has none is left out. */
export const entriesFor = (kind: ConnectionKind): Entry[] =>
  entries.map(entry => ({ ...entry, tabs: entry.tabs.filter(tab => worksOn(tab, kind)) })).filter(({ tabs }) => tabs.length > 0)

export const entryOf = (page: PageKind): Entry | undefined => entries.find(({ tabs }) => tabs.includes(page))

/** The pages that belong to no connection. */
const globalPages: readonly PageKind[] = ['connections', 'labs', 'settings']

/** Returns the pages that the command palette lists, in sidebar order, with search terms. `kind` is undefined without a connection. */
export function pageNames(kind: ConnectionKind | undefined) {
  const connectionPages: PageKind[] =
    kind === undefined ? [] : [...entriesFor(kind).flatMap(({ tabs }) => tabs), 'topics', 'messages', 'groups']
  return [...connectionPages, ...globalPages].map(page => {
    const { title, tabLabel, words: keywords } = pageOf(page)
    // A tab label such as "Manual" is searchable only together with the title. On its own, it would outrank commands with that word.
    const tabName = tabLabel === undefined ? undefined : `${title} ${tabLabel}`
    const aliases = [tabName, entryOf(page)?.title].filter(name => name !== undefined)
    return { page, label: title, hint: keywords, aliases }
  })
}

/** Returns the route of a page that needs no parameter other than the connection. */
export const plainRoute = (kind: PageKind, connection: string): Route =>
  kind === 'messages'
    ? toTopicSetRoute(connection, { kind: 'all' })
    : ((pageOf(kind).isGlobal ? { kind } : { kind, connection }) as Route)
