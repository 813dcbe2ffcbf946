import {
  ArrowLeftRight,
  Cable,
  ChartLine,
  Database,
  FileBraces,
  FlaskConical,
  HardDrive,
  History,
  KeyRound,
  Layers,
  LayoutDashboard,
  List,
  Network,
  ScanSearch,
  Send,
  Settings,
  Users,
  Waypoints,
  Workflow,
  Zap,
} from 'lucide-react'
import type { LucideIcon } from 'lucide-react'
import {
  connectorAddress,
  groupAddress,
  labsAddress,
  overviewAddress,
  produceAddress,
  subjectAddress,
  timelineAddress,
  traceAddress,
  transactionsAddress,
  wireAddress,
} from './addresses.ts'
import type { Address } from './addresses.ts'
import { topicAddress } from './topic-address.ts'

/**
 * Where the tree lists a page: above the topics, as the heading of the topics or groups, or below them. Pages of the `window`
 * belong to no cluster and have a button at the top. Null for pages about a single object, which are only reached by links.
 */
type Place = 'first' | 'topics' | 'groups' | 'inside' | 'test' | 'window' | null

interface Page {
  readonly title: string
  readonly icon: LucideIcon
  readonly place: Place
  /** What people find there, in their own words. The palette shows and searches them. */
  readonly words: string
  /** The page reads files of the brokers, so that it is missing for clusters on other computers. */
  readonly needsFiles?: true
  /** What the address says after the name of the page. Nothing if absent. */
  readonly address?: {
    readonly write: (choice: never) => string[]
    readonly read: (parts: readonly string[]) => object | undefined
  }
}

/**
 * Every page of the window. Routes, addresses, titles, tree and palette follow from this table, in this order; `app/app.tsx` has the
 * component of each. The names are part of addresses that people have saved.
 */
export const pages = {
  overview: {
    title: 'Overview',
    icon: LayoutDashboard,
    place: 'first',
    words: 'health, brokers, quorum, client code',
    address: overviewAddress,
  },
  lag: { title: 'Lag', icon: ChartLine, place: 'first', words: 'how far all groups are behind, and why' },
  applications: { title: 'Applications', icon: Waypoints, place: 'first', words: 'map of who writes and who reads' },
  wire: {
    title: 'Wire',
    icon: ArrowLeftRight,
    place: 'first',
    words: 'requests of clients, and the doctor',
    address: wireAddress,
  },
  timeline: {
    title: 'Timeline',
    icon: History,
    place: 'first',
    words: 'what happened, and what followed',
    address: timelineAddress,
  },
  trace: {
    title: 'Trace',
    icon: ScanSearch,
    place: 'first',
    words: 'follow one ID through all topics',
    address: traceAddress,
  },
  access: { title: 'Access', icon: KeyRound, place: 'first', words: 'TLS, users, permissions, ACLs' },
  connect: { title: 'Connect', icon: Cable, place: 'first', words: 'Kafka Connect: connectors, tasks, workers' },
  connector: { title: 'Connector', icon: Cable, place: null, words: 'connector', address: connectorAddress },
  topics: { title: 'Topics', icon: List, place: 'topics', words: 'the whole list' },
  topic: { title: 'Topic', icon: List, place: null, words: 'topic', address: topicAddress },
  produce: { title: 'Produce', icon: Send, place: null, words: 'write records', address: produceAddress },
  groups: { title: 'Groups', icon: Users, place: 'groups', words: 'the whole list' },
  group: { title: 'Group', icon: Users, place: null, words: 'group', address: groupAddress },
  schemas: { title: 'Schemas', icon: FileBraces, place: 'inside', words: 'the whole list' },
  subject: { title: 'Schema', icon: FileBraces, place: null, words: 'schema', address: subjectAddress },
  transactions: {
    title: 'Transactions',
    icon: Workflow,
    place: 'inside',
    words: 'who waits for whom',
    address: transactionsAddress,
  },
  'log-directories': {
    title: 'Log directories',
    icon: HardDrive,
    place: 'inside',
    words: 'what takes up the space',
    needsFiles: true,
  },
  metadata: { title: 'Metadata', icon: Database, place: 'inside', words: 'what the quorum knows', needsFiles: true },
  faults: { title: 'Faults', icon: Zap, place: 'test', words: 'errors, delays, dead brokers; scenarios' },
  snapshots: { title: 'Snapshots', icon: Layers, place: 'test', words: 'saved states, slices of other clusters, bundles' },
  connections: { title: 'Connections', icon: Network, place: 'window', words: 'all clusters and their health' },
  labs: { title: 'Labs', icon: FlaskConical, place: 'window', words: 'see how Kafka works', address: labsAddress },
  settings: { title: 'Settings', icon: Settings, place: 'window', words: 'theme, density, time zone' },
} as const satisfies Readonly<Record<string, Page>>

type Pages = typeof pages
export type PageKind = keyof Pages

type ChoiceOf<Kind extends PageKind> = Pages[Kind] extends { readonly address: Address<infer Choice> } ? Choice : object
type ConnectionOf<Kind extends PageKind> = Pages[Kind]['place'] extends 'window' ? object : { readonly connection: string }
type Flat<T> = { [Name in keyof T]: T[Name] }

/** The page that a tab shows, and what it shows there. Plain data only, since it is written to the address bar and to the preferences. */
export type RouteOf<Kind extends PageKind> = Flat<{ readonly kind: Kind } & ConnectionOf<Kind> & ChoiceOf<Kind>>
export type Route = { [Kind in PageKind]: RouteOf<Kind> }[PageKind]

export const pageOf = (kind: PageKind): Page => pages[kind]

/** The pages that the tree lists at a place. None of them needs more than the cluster. */
export const pagesAt = (place: Exclude<Place, null>, connection: string, hasFiles: boolean): Route[] =>
  (Object.keys(pages) as PageKind[])
    .filter(kind => pageOf(kind).place === place && (hasFiles || pageOf(kind).needsFiles !== true))
    .map(kind => (place === 'window' ? { kind } : { kind, connection }) as Route)
