import { type ReactNode, useMemo, useState } from 'react'
import type { ApplicationMap } from '../../../src-main/contract/views/applications.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { type CallState, useCall } from '../../bridge/use-call.ts'
import {
  applicationName,
  type NamedUse,
  namedUses,
  watchedSince,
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

interface UsageTableProps {
  readonly connection: string
  readonly uses: readonly NamedUse[]
  readonly findingsByApp: ReadonlyMap<string, readonly Finding[]>
  readonly nowMs: number
  readonly filter: readonly [text: string, onChange: (text: string) => void]
}

const byApplication = { column: 'application', descending: false } as const

/** The map as a table: one row per application, topic and direction, with nothing collapsed. */
const UsageTable = (props: UsageTableProps) => (
  <DataTable
    {...texts.table}
    rows={props.uses}
    columns={buildColumns(props)}
    rowKey={use => `${use.topic} ${use.does} ${use.application}`}
    storageKey="applications"
    initialSorting={byApplication}
    onOpen={({ by }) => openPage(applicationRoute(props.connection, by))}
    rowMenu={({ by, topic }) => [
      { label: texts.open(applicationName(by)), hint: 'Enter', run: () => openPage(applicationRoute(props.connection, by)) },
      { label: texts.open(topic), run: () => openPage({ kind: 'topic', connection: props.connection, topic, view: 'messages' }) },
    ]}
    filter={props.filter}
    empty={null}
  />
)

const numbers = { align: 'end', mono: true } as const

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
    ...numbers,
    id: 'rate',
    title: texts.columns.rate,
    hint: texts.rateHint,
    widthPx: 100,
    value: use => use.perSecond,
    render: use => texts.rate(use, nowMs),
  },
  {
    ...numbers,
    id: 'lag',
    title: texts.columns.lag,
    widthPx: 80,
    value: ({ total }) => total && knownRecords(total),
    render: ({ does, total }) => does === 'reads' && (total === null ? formatCount(null) : formatLag(total)),
  },
]

const refreshMs = 2_000
/** A response with this many rows has about 300 kB. A larger map is searched in the main process, and refreshed less often. */
const usesMax = 1_000
const largeRefreshMs = 15_000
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

/** The last map stays while another search is loading, so that the search field keeps its focus. */
function useApplicationMap(connection: string, search: string): CallState<ApplicationMap> {
  const [last, setLast] = useState<{ readonly connection: string; readonly map: ApplicationMap; readonly isLarge: boolean }>()
  const kept = last?.connection === connection ? last : undefined
  const isLarge = kept?.isLarge ?? false
  const input = { connection, usesMax, search: isLarge ? search.slice(0, 1_000) : '' }
  const state = useCall('applications.map', input, { refreshMs: isLarge ? largeRefreshMs : refreshMs })
  const map = state.data
  if (map !== undefined && map !== kept?.map) setLast({ connection, map, isLarge: map.whole !== undefined })
  return { ...state, data: map ?? kept?.map }
}

interface MapProps {
  readonly connection: string
  readonly map: ApplicationMap
}

function Applications({ connection, map, filter }: MapProps & Pick<UsageTableProps, 'filter'>) {
  const [frame, widthPx] = useWidth()
  const [view, setView] = useState<'map' | 'table'>('map')
  const [search, setSearch] = filter
  const findings = useAllFindings(connection) ?? noFindings
  const findingsByApp = useMemo(() => groupFindingsByApplication(map.applications, findings), [map, findings])
  const uses = useMemo(() => namedUses(map), [map])
  const folded = useMemo(() => buildCollapsedMap({ ...map, uses: uses.filter(use => matches(use, search)) }), [map, uses, search])
  const hasUses = uses.length > 0 || map.whole !== undefined
  const hasMap = widthPx >= mapMinPx && hasUses
  const expand = (prefix: string) => {
    setSearch(prefix === '' ? search : prefix)
    setView('table')
  }
  return (
    <div ref={frame} className={styles.frame}>
      <StableHeight>
        <Summary connection={connection} map={map} findingsByApp={findingsByApp}>
          {hasMap && <Segmented label={texts.view} options={texts.views} value={view} onChange={setView} />}
        </Summary>
      </StableHeight>
      {hasMap && view === 'map' ? (
        <>
          <div className={styles.tools}>
            <TextField label={texts.find} hideLabel placeholder={texts.find} type="search" value={search} onChange={setSearch} />
            {folded.nodes.some(node => node.members.length > 1) && <span className="muted">{texts.foldedNote}</span>}
          </div>
          {folded.nodes.length === 0 ? (
            <EmptyState title={texts.noMatch} />
          ) : (
            <Scroll>
              <MapView
                connection={connection}
                map={map}
                folded={folded}
                widthPx={Math.min(mapMaxPx, widthPx - marginsPx)}
                findings={findings}
                findingsByApp={findingsByApp}
                onExpand={expand}
              />
            </Scroll>
          )}
        </>
      ) : (
        hasUses && (
          <UsageTable connection={connection} uses={uses} findingsByApp={findingsByApp} nowMs={map.asOfMs} filter={filter} />
        )
      )}
    </div>
  )
}

const matches = ({ by, topic }: NamedUse, search: string): boolean =>
  [by.name, topic].some(name => name.toLowerCase().includes(search.trim().toLowerCase()))

/** The page header: counts of applications and topics, with notes on what the map cannot show. */
function Summary({
  connection,
  map,
  findingsByApp,
  children,
}: MapProps & { readonly findingsByApp: FindingsByApp; readonly children: ReactNode }) {
  const { applications, watchedSinceMs, whole } = map
  const timeZone = useTimeZone()
  const mayBeLimited = useMayBeLimited(connection)
  const used = whole?.usedTopics ?? new Set(map.uses.map(use => use.topic)).size
  const hasUnusedTopics = used > 0 && map.topicCount > used && map.unreadGroups === undefined
  const notes = [
    map.unreadGroups !== undefined && texts.unread(map.unreadGroups),
    whole !== undefined && whole.omittedUses > 0 && texts.omitted(map.uses.length, whole.omittedUses),
    watchedSinceMs === null ? texts.noWriters : texts.since(watchedSince(watchedSinceMs, map.asOfMs, timeZone)),
    used === 0 && watchedSinceMs !== null && texts.noneDetail,
    hasUnusedTopics && texts.unused(map.topicCount - used),
    map.hasForgotten && texts.forgotten,
    map.lacksGroups ? texts.lacksGroups : mayBeLimited && texts.limited,
  ]
  const { noun, verb, none } =
    watchedSinceMs === null
      ? { noun: 'group', verb: 'consume', none: texts.noGroups }
      : { noun: 'application', verb: 'use', none: texts.none }
  const marked = applications.find(({ id }) => findingsByApp.has(id))
  return (
    <PageHead
      isOneLine
      isTitle
      isLive={false}
      tone="muted"
      main={used === 0 ? none : texts.uses(whole?.applications ?? applications.length, noun, verb, used)}
      rest={marked === undefined ? '' : texts.withFindings(applicationName(marked), findingsByApp.size)}
      note={notes.filter(note => note !== false).join(' ')}
    >
      {children}
    </PageHead>
  )
}
