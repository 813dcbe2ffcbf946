import {
  ArrowLeftRight,
  Cable,
  ChartGantt,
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
  Package,
  Plug,
  ScanSearch,
  Send,
  Settings,
  Stethoscope,
  Users,
  Waypoints,
  Workflow,
  Zap,
} from 'lucide-react'
import type { LucideIcon } from 'lucide-react'
import type { ConnectionView } from '../../src-main/contract/views/app.ts'
import {
  clientsAddress,
  connectorAddress,
  groupAddress,
  labsAddress,
  overviewAddress,
  produceAddress,
  subjectAddress,
  timelineAddress,
  transactionsAddress,
} from './addresses.ts'
import type { Address } from './addresses.ts'
import type { ChosenRange } from './time-range.ts'
import { topicAddress, topicSetAddress } from './topic-address.ts'

export type ConnectionKind = ConnectionView['kind']

interface Page {
  readonly title: string
  /** Its label among the tabs of its sidebar entry, if that differs from the title. */
  readonly tabLabel?: string
  readonly icon: LucideIcon
  /** Keywords for the page's content, which the command palette shows and searches. */
  readonly words: string
  /** The page belongs to no connection. */
  readonly isGlobal?: true
  /** The page's route can have the field `range`. */
  readonly hasRange?: true
  /** The kinds of connection that the page works on. All of them if absent. */
  readonly worksOn?: readonly ConnectionKind[]
  /** Converts the page's state to and from the URL segments after its name. Absent if it has no such state. */
  readonly address?: {
    readonly write: (state: never) => string[]
    readonly read: (parts: readonly string[]) => object | undefined
  }
}

// The kinds of connection: `local` is the app's own cluster, `foreign` any other cluster, `practice` the cluster that the labs run on, and
// `directory` a log directory that is read without a broker.
const runningClusters = ['local', 'foreign'] as const
const withObservableClients = [...runningClusters, 'practice'] as const
const withLogDirectories = ['local', 'directory'] as const

/**
 * Every page of the UI. Routes, URLs and titles are derived from this table. `entries.ts` arranges the pages in the sidebar, and
 * `app/app.tsx` maps each to its component. The keys appear in URLs that users have saved, so they must not change.
 */
export const pages = {
  overview: {
    title: 'Overview',
    tabLabel: 'Health',
    icon: LayoutDashboard,
    words: 'health, brokers, quorum, client code',
    address: overviewAddress,
    hasRange: true,
  },
  timeline: { title: 'Timeline', icon: History, words: 'events and their effects', address: timelineAddress, hasRange: true },
  lag: { title: 'Lag', icon: ChartLine, words: 'consumer lag of all groups, and its causes', hasRange: true },
  applications: {
    title: 'Clients',
    tabLabel: 'Map',
    icon: Waypoints,
    words: 'map of producers and consumers',
  },
  findings: {
    title: 'Findings',
    icon: Stethoscope,
    words: 'client problems that the doctor detected',
    worksOn: withObservableClients,
    address: clientsAddress,
  },
  wire: {
    title: 'Requests',
    icon: ArrowLeftRight,
    words: 'live client requests and responses',
    worksOn: withObservableClients,
    address: clientsAddress,
  },
  proxy: { title: 'Proxy', icon: Plug, words: 'observe the clients of this cluster', worksOn: ['foreign'] },
  schemas: { title: 'Schemas', icon: FileBraces, words: 'all subjects', worksOn: runningClusters },
  subject: { title: 'Schema', icon: FileBraces, words: 'schema', address: subjectAddress },
  faults: {
    title: 'Faults',
    tabLabel: 'Manual',
    icon: Zap,
    words: 'inject errors, delays and broker crashes',
    worksOn: runningClusters,
  },
  scenarios: { title: 'Scenarios', icon: ChartGantt, words: 'test applications against scripted faults', worksOn: ['local'] },
  snapshots: {
    title: 'Snapshots',
    tabLabel: 'Whole cluster',
    icon: Layers,
    words: 'save and restore the cluster',
    worksOn: ['local'],
  },
  slices: { title: 'Slices and bundles', icon: Package, words: 'masked records from other clusters' },
  access: { title: 'Access', icon: KeyRound, words: 'TLS, users, permissions, ACLs', worksOn: runningClusters },
  transactions: {
    title: 'Transactions',
    icon: Workflow,
    words: 'open transactions and blocked consumers',
    address: transactionsAddress,
  },
  connect: {
    title: 'Kafka Connect',
    icon: Cable,
    words: 'connectors, tasks, workers',
    worksOn: runningClusters,
  },
  connector: { title: 'Connector', icon: Cable, words: 'connector', address: connectorAddress },
  'log-directories': { title: 'Log directories', icon: HardDrive, words: 'disk usage', worksOn: withLogDirectories },
  metadata: { title: 'Metadata', icon: Database, words: 'the KRaft metadata log', worksOn: withLogDirectories },
  topics: { title: 'Topics', icon: List, words: 'all topics' },
  topic: { title: 'Topic', icon: List, words: 'topic', address: topicAddress },
  produce: { title: 'Produce', icon: Send, words: 'produce records', address: produceAddress },
  messages: {
    title: 'Search all topics',
    icon: ScanSearch,
    words: 'follow an ID from topic to topic',
    address: topicSetAddress,
  },
  groups: { title: 'Groups', icon: Users, words: 'all groups' },
  group: { title: 'Group', icon: Users, words: 'group', address: groupAddress, hasRange: true },
  connections: { title: 'Connections', icon: Network, isGlobal: true, words: 'all clusters and their health' },
  labs: { title: 'Labs', icon: FlaskConical, isGlobal: true, words: 'see how Kafka works', address: labsAddress },
  settings: { title: 'Settings', icon: Settings, isGlobal: true, words: 'theme, density, time zone' },
} as const satisfies Readonly<Record<string, Page>>

type Pages = typeof pages
export type PageKind = keyof Pages

// The next three types supply the fields of a page's route. `object` adds no fields.
type PageStateOf<Kind extends PageKind> = Pages[Kind] extends { readonly address: Address<infer State> } ? State : object
type ConnectionOf<Kind extends PageKind> = Pages[Kind] extends { readonly isGlobal: true }
  ? object
  : { readonly connection: string }
type RangeOf<Kind extends PageKind> = Pages[Kind] extends { readonly hasRange: true } ? { readonly range?: ChosenRange } : object
/** Merges an intersection into one object type. */
type Flat<T> = { [Name in keyof T]: T[Name] }

/** The page that a tab shows, and what it shows there. Plain data only, since it is written to the address bar and to the preferences. */
export type RouteOf<Kind extends PageKind> = Flat<
  { readonly kind: Kind } & ConnectionOf<Kind> & PageStateOf<Kind> & RangeOf<Kind>
>
export type Route = { [Kind in PageKind]: RouteOf<Kind> }[PageKind]

export const pageOf = (kind: PageKind): Page => pages[kind]
