// The Applications page, which shows who produces to and consumes from each topic. An application is a consumer group, or all
// clients outside of groups that share a client id. The main process lists `uses`, such as "billing reads orders". The map draws an
// arrow for each, and the table has a row for each.
import { type ReactNode, useMemo, useState } from 'react'
import type { ApplicationMap } from '../../../src-main/contract/views/applications.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { type CallState, useCall } from '../../bridge/use-call.ts'
import {
  applicationName,
  type NamedUse,
  namedUses,
  formatWatchedSince,
  applicationRoute,
} from '../../common/monitoring/applications.ts'
import { useMayBeLimited } from '../../common/cluster/connections.ts'
import { useAllFindings } from '../../common/monitoring/diagnosis.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Page, Scroll } from '../../widgets/layout/layout.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { EmptyState, Loaded } from '../../widgets/display/states.tsx'
import { useWidth } from '../../widgets/layout/use-width.ts'
import { groupFindingsByApplication, FindingBadge } from './application-findings.tsx'
import styles from './applications.module.css'
import { buildCollapsedMap } from './map-nodes.ts'
import { MapView } from './map-view.tsx'
import { texts } from './texts.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { formatLag, knownRecords } from '../../../src-main/contract/lag.ts'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'

const refreshMs = 2_000
/**
 * A response has at most this many uses, which are about 300 kB. A map with more is "large": this page then gets only a part of it, so
 * the main process has to do the searching, and the map is refreshed less often.
 */
const usesMax = 1_000
const largeRefreshMs = 15_000
const searchCharsMax = 1_000
/** Below this width, the labels leave no room for the arrows. */
const mapMinPx = 740
const mapMaxPx = 1_400
const marginsPx = 60
const noFindings: readonly Finding[] = []

type FindingsByApp = ReadonlyMap<string, readonly Finding[]>

/** Shows which applications produce to and consume from which topics, as a map or a table. */
export function ApplicationsPage({ connection }: { readonly connection: string }) {
  const [search, setSearch] = useState('')
  const state = useApplicationMap(connection, search)
  return (
    <Page label={texts.title}>
      <Loaded state={state} lines={10}>
        {map => <Applications connection={connection} map={map} filter={[search, setSearch]} />}
      </Loaded>
    </Page>
  )
}

/** Polls the map. The last response stays while another search is loading, so that the search field keeps its focus. */
function useApplicationMap(connection: string, search: string): CallState<ApplicationMap> {
  const [lastResponse, setLastResponse] = useState<{
    readonly connection: string
    readonly map: ApplicationMap
    readonly isLarge: boolean
  }>()
  const previousResponse = lastResponse?.connection === connection ? lastResponse : undefined
  const isLarge = previousResponse?.isLarge ?? false
  const input = { connection, usesMax, search: isLarge ? search.slice(0, searchCharsMax) : '' }
  const state = useCall('applications.map', input, { refreshMs: isLarge ? largeRefreshMs : refreshMs })
  const map = state.data
  if (map !== undefined && map !== previousResponse?.map) setLastResponse({ connection, map, isLarge: isPartial(map) })
  return { ...state, data: map ?? previousResponse?.map }
}

/** Whether a search or `usesMax` has narrowed the response. Only then does it have `whole`, the totals of the full map. */
const isPartial = (map: ApplicationMap): boolean => map.whole !== undefined

interface MapProps {
  readonly connection: string
  readonly map: ApplicationMap
}

function Applications({ connection, map, filter }: MapProps & Pick<UsageTableProps, 'filter'>) {
  const [frame, widthPx] = useWidth()
  const [view, setView] = useState<'map' | 'table'>('map')
  const [search, setSearch] = filter
  // Findings are the problems that Brokerbench has detected in the clients. They appear as badges on the applications.
  const findings = useAllFindings(connection) ?? noFindings
  const findingsByApp = useMemo(() => groupFindingsByApplication(map.applications, findings), [map, findings])
  // `namedUses` adds the field `by` to each use: the application that produces or consumes.
  const uses = useMemo(() => namedUses(map), [map])
  // In a crowded map, names with a common prefix are collapsed into one node.
  const collapsedMap = useMemo(
    () => buildCollapsedMap({ ...map, uses: uses.filter(use => matchesSearch(use, search)) }),
    [map, uses, search],
  )
  const hasUses = uses.length > 0 || isPartial(map)
  const canShowMap = widthPx >= mapMinPx && hasUses
  const showsMap = canShowMap && view === 'map'
  // Lists the members of a collapsed node by searching for their prefix. The node "Others" has no prefix, so the search stays as it is.
  const showNodeInTable = (prefix: string) => {
    setSearch(prefix === '' ? search : prefix)
    setView('table')
  }
  return (
    <div ref={frame} className={styles.frame}>
      <StableHeight>
        <Summary connection={connection} map={map} findingsByApp={findingsByApp}>
          {canShowMap && <Segmented label={texts.view} options={texts.views} value={view} onChange={setView} />}
        </Summary>
      </StableHeight>
      {showsMap && (
        <>
          <div className={styles.tools}>
            <TextField label={texts.find} hideLabel placeholder={texts.find} type="search" value={search} onChange={setSearch} />
            {collapsedMap.nodes.some(node => node.members.length > 1) && <span className="muted">{texts.collapsedNote}</span>}
          </div>
          {collapsedMap.nodes.length === 0 ? (
            <EmptyState title={texts.noMatch} />
          ) : (
            <Scroll>
              <MapView
                connection={connection}
                map={map}
                collapsedMap={collapsedMap}
                widthPx={Math.min(mapMaxPx, widthPx - marginsPx)}
                findings={findings}
                findingsByApp={findingsByApp}
                onExpand={showNodeInTable}
              />
            </Scroll>
          )}
        </>
      )}
      {!showsMap && hasUses && (
        <UsageTable connection={connection} uses={uses} findingsByApp={findingsByApp} nowMs={map.asOfMs} filter={filter} />
      )}
    </div>
  )
}

const matchesSearch = ({ by, topic }: NamedUse, search: string): boolean =>
  [by.name, topic].some(name => name.toLowerCase().includes(search.trim().toLowerCase()))

/** The page header: counts of applications and topics, with notes on what the map cannot show. */
function Summary({
  connection,
  map,
  findingsByApp,
  children,
}: MapProps & { readonly findingsByApp: FindingsByApp; readonly children: ReactNode }) {
  const timeZone = useTimeZone()
  const mayLackPermissions = useMayBeLimited(connection)
  const firstWithFindings = map.applications.find(({ id }) => findingsByApp.has(id))
  return (
    <PageHead
      isOneLine
      isTitle
      isLive={false}
      tone="muted"
      main={describeCounts(map)}
      rest={firstWithFindings === undefined ? '' : texts.withFindings(applicationName(firstWithFindings), findingsByApp.size)}
      note={listNotes(map, timeZone, mayLackPermissions).join(' ')}
    >
      {children}
    </PageHead>
  )
}

const countUsedTopics = ({ whole, uses }: ApplicationMap): number => whole?.usedTopics ?? new Set(uses.map(use => use.topic)).size

/** For example "3 applications use 5 topics." In a remote cluster, requests are not watched, so only groups are known. */
function describeCounts(map: ApplicationMap): string {
  const knowsOnlyGroups = map.watchedSinceMs === null
  const topicCount = countUsedTopics(map)
  if (topicCount === 0) return knowsOnlyGroups ? texts.noGroups : texts.none
  const count = map.whole?.applications ?? map.applications.length
  return knowsOnlyGroups ? texts.uses(count, 'group', 'consume', topicCount) : texts.uses(count, 'application', 'use', topicCount)
}

function listNotes(map: ApplicationMap, timeZone: string, mayLackPermissions: boolean): string[] {
  const { unreadGroups: unpolledGroupCount, lacksGroups: hasFailedToReadGroups, hasForgotten: hasEvictedClients } = map
  const { watchedSinceMs, topicCount } = map
  const usedTopicCount = countUsedTopics(map)
  const omittedUses = map.whole?.omittedUses ?? 0
  const notes: string[] = []
  if (unpolledGroupCount !== undefined) notes.push(texts.unread(unpolledGroupCount))
  if (omittedUses > 0) notes.push(texts.omitted(map.uses.length, omittedUses))
  if (watchedSinceMs === null) notes.push(texts.producersUnknown)
  else {
    notes.push(texts.since(formatWatchedSince(watchedSinceMs, map.asOfMs, timeZone)))
    if (usedTopicCount === 0) notes.push(texts.noneDetail)
  }
  // A topic that looks unused may belong to a group that has not been polled yet.
  const hasUnusedTopics = usedTopicCount > 0 && topicCount > usedTopicCount && unpolledGroupCount === undefined
  if (hasUnusedTopics) notes.push(texts.unused(topicCount - usedTopicCount))
  if (hasEvictedClients) notes.push(texts.tooManyClients)
  if (hasFailedToReadGroups) notes.push(texts.lacksGroups)
  else if (mayLackPermissions) notes.push(texts.limited)
  return notes
}

interface UsageTableProps {
  readonly connection: string
  readonly uses: readonly NamedUse[]
  readonly findingsByApp: FindingsByApp
  readonly nowMs: number
  readonly filter: readonly [text: string, onChange: (text: string) => void]
}

const sortByApplication = { column: 'application', descending: false } as const

/** The map as a table: one row per application, topic and direction, with nothing collapsed. */
const UsageTable = (props: UsageTableProps) => (
  <DataTable
    {...texts.table}
    rows={props.uses}
    columns={buildColumns(props)}
    rowKey={use => `${use.topic} ${use.does} ${use.application}`}
    storageKey="applications"
    initialSorting={sortByApplication}
    onOpen={({ by }) => openPage(applicationRoute(props.connection, by))}
    rowMenu={({ by, topic }) => [
      { label: texts.open(applicationName(by)), hint: 'Enter', run: () => openPage(applicationRoute(props.connection, by)) },
      { label: texts.open(topic), run: () => openPage({ kind: 'topic', connection: props.connection, topic, view: 'messages' }) },
    ]}
    filter={props.filter}
    empty={null}
  />
)

const numberColumnStyle = { align: 'end', mono: true } as const

const buildColumns = ({ connection, findingsByApp, nowMs }: UsageTableProps): readonly Column<NamedUse>[] => [
  {
    id: 'application',
    title: texts.columns.application,
    widthPx: 130,
    grows: true,
    value: ({ by }) => applicationName(by),
    render: ({ by }) => (
      <span className={styles.named}>
        <PageLink route={applicationRoute(connection, by)} title={by.name}>
          {applicationName(by)}
        </PageLink>
        <FindingBadge connection={connection} name={by.name} findings={findingsByApp.get(by.id) ?? []} />
      </span>
    ),
  },
  {
    id: 'kind',
    title: texts.columns.kind,
    widthPx: 90,
    // A narrow table drops this column first.
    spare: 1,
    value: ({ by }) => (by.isGroup ? texts.group : texts.clientId),
  },
  { id: 'does', title: texts.columns.does, widthPx: 84, value: use => texts.roles[use.does] },
  {
    id: 'topic',
    title: texts.columns.topic,
    widthPx: 110,
    grows: true,
    value: use => use.topic,
    render: ({ topic }) => (
      <PageLink route={{ kind: 'topic', connection, topic, view: 'messages' }} title={topic}>
        {topic}
      </PageLink>
    ),
  },
  {
    ...numberColumnStyle,
    id: 'rate',
    title: texts.columns.rate,
    hint: texts.rateHint,
    widthPx: 100,
    value: use => use.perSecond,
    render: use => texts.rate(use, nowMs),
  },
  {
    ...numberColumnStyle,
    id: 'lag',
    title: texts.columns.lag,
    widthPx: 80,
    value: ({ total: lag }) => lag && knownRecords(lag),
    render: ({ does, total: lag }) => does === 'reads' && (lag === null ? formatCount(null) : formatLag(lag)),
  },
]
