// The navigation tree in the sidebar. `Tree` loads the names and keeps the state, `treeItems` turns them into a flat list of rows,
// and `TreeList` renders that list and handles the keyboard. A row is a fixed `entry` that links to a page, a section's `heading`, a
// `topic`, a `group`, a Kafka Streams `application` with its topics nested below it, or the `internal-switch` for internal topics.
import { memo, useCallback, useDeferredValue, useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { prepareWorker } from '../../common/records/prepare-worker.ts'
import { setFavourite, useTopicMarks } from '../../common/topics/topic-marks.ts'
import { useGroup, useGroupNamesAndTypes } from '../../bridge/use-groups.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useTopicOutlines } from '../../bridge/use-topics.ts'
import { isStringList, useRemembered } from '../../preferences/use-remembered.ts'
import { openWithAction } from '../../navigation/page-actions.ts'
import { pageOf, type RouteOf } from '../../navigation/pages.ts'
import { openPage, previewPage, useActiveRoute } from '../../navigation/tabs.ts'
import { levelTones } from '../../common/monitoring/group-findings.tsx'
import { useCurrentConnection } from '../current-connection.ts'
import { isSameData } from '../same-data.ts'
import { ShortName } from './short-name.tsx'
import { compareNames, type NameParts } from '../../widgets/display/short-names.ts'
import { formatBadge, findItemKey, treeItems, type TreeItem } from './tree-items.ts'
import { useVisibleItems } from './use-visible-items.ts'
import styles from './tree.module.css'
import { texts } from '../texts.ts'
import { ChevronDown, ChevronRight, Plus, Search, Star, StickyNote } from 'lucide-react'
import { focusMainControl } from '../../widgets/input/focus.ts'
import { toggledMark as toggleInSet } from '../../widgets/table/row-marks.ts'

/** The fixed entries, topics and groups of the current connection, favourites first. Internal topics are hidden by default. */
export function SideTree() {
  const connection = useCurrentConnection()
  return connection === null ? null : <Tree connection={connection} />
}

/**
 * Returns the topics and groups, deferred so that React can interrupt rendering hundreds of new rows. It never returns those of
 * an earlier connection.
 */
function useDeferredNames(connection: string) {
  const topics = useTopicOutlines(connection)
  const groups = useGroupNamesAndTypes(connection)
  const latest = useMemo(() => ({ connection, topics, groups }), [connection, topics, groups])
  const deferred = useDeferredValue(latest)
  return deferred.connection === connection ? deferred : latest
}

function Tree({ connection }: { readonly connection: string }) {
  const { topics, groups } = useDeferredNames(connection)
  const { favourites, notes } = useTopicMarks(connection)
  const [collapsedSections, setCollapsedSections] = useRemembered('tree.closed', noSections, isStringList)
  const [showInternal, setShowInternal] = useState(false)
  const [expandedApplications, setExpandedApplications] = useState<ReadonlySet<string>>(new Set())
  const connectionKind = useConnection(connection)?.kind ?? 'foreign'
  const route = useActiveRoute()
  // The key of the row whose page is open.
  const currentKey = route && findItemKey(route)
  const items = useMemo(
    () =>
      treeItems({
        connection,
        topics,
        groups,
        favourites,
        notes,
        showInternal,
        collapsedSections,
        expandedApplications,
        connectionKind,
        currentKey,
      }),
    [
      connection,
      topics,
      groups,
      favourites,
      notes,
      showInternal,
      collapsedSections,
      expandedApplications,
      connectionKind,
      currentKey,
    ],
  )
  const toggleSection = (sectionKey: string) =>
    setCollapsedSections(
      collapsedSections.includes(sectionKey)
        ? collapsedSections.filter(other => other !== sectionKey)
        : [...collapsedSections, sectionKey],
    )
  const activateItem = (item: TreeItem) => {
    if (item.kind === 'internal-switch') setShowInternal(!showInternal)
    else if (item.kind === 'application') setExpandedApplications(toggleInSet(expandedApplications, item.key))
    else previewPage(item.route)
  }
  return (
    <TreeList
      connection={connection}
      items={items}
      currentKey={currentKey}
      onActivate={activateItem}
      onFold={toggleSection}
      onFavourite={topic => setFavourite(connection, topic, !favourites.has(topic))}
    />
  )
}

const noSections: string[] = []

interface TreeListProps {
  readonly connection: string
  readonly items: readonly TreeItem[]
  readonly currentKey: string | undefined
  /** Called for a click, Enter or Space. */
  readonly onActivate: (item: TreeItem) => void
  readonly onFold: (sectionKey: string) => void
  readonly onFavourite: (topic: string) => void
}

function TreeList({ connection, items, currentKey, onActivate, onFold, onFavourite }: TreeListProps) {
  const tree = useRef<HTMLDivElement>(null)
  // Tells the main process which topics and groups are scrolled into view. In a large cluster, it polls those first.
  useVisibleItems(connection, tree, items)
  const findNameParts = useNamePartsLookup(items)
  const isCurrentListed = items.some(item => item.key === currentKey)
  useEffect(() => {
    if (isCurrentListed) tree.current?.querySelector(':scope > [aria-selected=true]')?.scrollIntoView({ block: 'nearest' })
  }, [currentKey, isCurrentListed])
  const [focusedKey, setFocusedKey] = useState<string | null>(null)
  // Until the user moves the focus, it is on the current page's row. If that row is not listed, it is on the first one.
  const foundIndex = items.findIndex(item => item.key === (focusedKey ?? currentKey))
  const focusedIndex = Math.max(0, foundIndex)
  const moveFocus = (treeElement: HTMLElement, step: number) => {
    const nextIndex = Math.max(0, Math.min(items.length - 1, focusedIndex + step))
    setFocusedKey(items[nextIndex]?.key ?? null)
    treeElement.querySelectorAll('[role=treeitem]')[nextIndex]?.scrollIntoView({ block: 'nearest' })
  }
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const item = items[focusedIndex]
    if (event.key === 'ArrowDown') moveFocus(event.currentTarget, 1)
    else if (event.key === 'ArrowUp') moveFocus(event.currentTarget, -1)
    else if (item !== undefined && (event.key === 'Enter' || event.key === ' ')) onActivate(item)
    else if (item?.kind === 'heading' && isFoldKey(event, item)) onFold(item.key)
    else if (item?.kind === 'application' && isFoldKey(event, item)) onActivate(item)
    else return
    event.preventDefault()
  }
  // The callbacks keep their identity, so that the memoized rows don't re-render.
  const rowCallbacks = {
    onActivate: useStableCallback((item: TreeItem) => {
      setFocusedKey(item.key)
      onActivate(item)
    }),
    onFold: useStableCallback(onFold),
    onFavourite: useStableCallback(onFavourite),
  }
  const toRow = (item: TreeItem) => (
    <TreeRow
      key={item.key}
      connection={connection}
      item={item}
      nameParts={findNameParts(item)}
      isSelected={item.key === currentKey}
      isFocused={item.key === items[focusedIndex]?.key}
      {...rowCallbacks}
    />
  )
  // Start the worker that reads records as soon as the user is likely to open a topic.
  const warmUpWorker = items.some(item => item.kind === 'topic') ? prepareWorker : undefined
  return (
    <div
      ref={tree}
      role="tree"
      aria-label={texts.tree.label}
      tabIndex={0}
      className={styles.tree}
      onKeyDown={onKeyDown}
      onPointerEnter={warmUpWorker}
      onFocus={warmUpWorker}
    >
      <div className={styles.entries}>{items.filter(item => item.kind === 'entry').map(toRow)}</div>
      {items.filter(item => item.kind !== 'entry').map(toRow)}
    </div>
  )
}

function useStableCallback<T>(callback: (value: T) => void): (value: T) => void {
  const latest = useLatestValue(callback)
  return useCallback(value => latest.current(value), [latest])
}

/** Whether the key collapses an open item, or expands a closed one. */
const isFoldKey = ({ key }: KeyboardEvent, { isOpen }: { readonly isOpen: boolean }): boolean =>
  key === (isOpen ? 'ArrowLeft' : 'ArrowRight')

/**
 * Returns the name to show for a topic, group or application, and undefined for other rows. A topic that is nested under the Streams
 * application `shop` loses that prefix: `shop-totals-changelog` becomes `totals-changelog`.
 */
function formatName({ kind, label, application }: TreeItem): string | undefined {
  if (kind !== 'topic' && kind !== 'group' && kind !== 'application') return undefined
  return application === undefined ? label : label.slice(`${application}-`.length)
}

/**
 * Long names are shortened so that what tells them apart stays visible. Returns a function that finds how an item's name differs from
 * its neighbours. Top-level topics, the topics nested under Kafka Streams applications, and groups are compared separately.
 */
function useNamePartsLookup(items: readonly TreeItem[]): (item: TreeItem) => NameParts | undefined {
  const topLevelNames = useNameParts(items.filter(item => item.kind !== 'group' && item.application === undefined))
  const nestedNames = useNameParts(items.filter(item => item.application !== undefined))
  const groupNames = useNameParts(items.filter(item => item.kind === 'group'))
  return item => {
    const name = formatName(item) ?? ''
    if (item.kind === 'group') return groupNames.get(name)
    return item.application === undefined ? topLevelNames.get(name) : nestedNames.get(name)
  }
}

/**
 * Splits each name into the parts that it shares with the others and the part that differs. The result keeps its identity while
 * the names stay the same, so that a refresh doesn't shorten them again.
 */
function useNameParts(items: readonly TreeItem[]): ReadonlyMap<string, NameParts> {
  // `useMemo` compares a string by its content, but an array only by its identity.
  const namesJson = JSON.stringify(items.flatMap(item => formatName(item) ?? []))
  return useMemo(() => compareNames(JSON.parse(namesJson) as string[]), [namesJson])
}

/** The `aria-level`: 1 for headings and fixed entries, 2 for the rows of a section, and 3 for the topics of a Streams application. */
function findLevel(item: TreeItem): number {
  if (item.kind === 'heading' || item.kind === 'entry') return 1
  return item.application === undefined ? 2 : 3
}

interface TreeRowProps {
  readonly connection: string
  readonly item: TreeItem
  readonly nameParts: NameParts | undefined
  readonly isSelected: boolean
  readonly isFocused: boolean
  readonly onActivate: (item: TreeItem) => void
  readonly onFold: (sectionKey: string) => void
  readonly onFavourite: (topic: string) => void
}

/** One row. Its props are compared by content (`isSameData`), because all items are rebuilt whenever one of them changes. */
const TreeRow = memo(function TreeRow({
  connection,
  item,
  nameParts,
  isSelected,
  isFocused,
  onActivate,
  onFold,
  onFavourite,
}: TreeRowProps) {
  const isHeading = item.kind === 'heading'
  const note = item.kind === 'topic' ? item.note : undefined
  const label = item.kind === 'application' ? texts.tree.application(item.label, item.count) : item.label
  return (
    <div
      role="treeitem"
      aria-level={findLevel(item)}
      aria-selected={isSelected}
      {...('isOpen' in item ? { 'aria-expanded': item.isOpen } : {})}
      data-focused={isFocused}
      title={note === undefined ? label : `${label}\n${note}`}
      className={isHeading ? styles.heading : styles.item}
      onClick={() => onActivate(item)}
      onDoubleClick={() => !isHeading && 'route' in item && openPage(item.route)}
    >
      {isHeading ? null : <item.icon size={15} strokeWidth={1.75} aria-hidden className={styles.icon} />}
      {nameParts === undefined ? <span className="cut">{label}</span> : <ShortName label={label} name={nameParts} />}
      {item.kind === 'application' && (
        <span className={styles.count} aria-hidden>
          {formatCount(item.count)}
        </span>
      )}
      {note !== undefined && <StickyNote size={11} aria-hidden className={styles.icon} />}
      {isHeading && <HeadingTools item={item} onFold={onFold} />}
      {item.kind === 'topic' && <FavouriteButton topic={item.label} isFavourite={item.isFavourite} onFavourite={onFavourite} />}
      {item.kind === 'group' && <GroupLagBadge connection={connection} group={item.label} />}
    </div>
  )
}, isSameData)

type Heading = Extract<TreeItem, { kind: 'heading' }>

const HeadingTools = ({ item, onFold }: { readonly item: Heading; readonly onFold: (sectionKey: string) => void }) => (
  <>
    <span className={styles.showAll} aria-hidden>
      {texts.tree.showAll}
    </span>
    <FoldButton item={item} onFold={onFold} />
    {item.route.kind === 'topics' && <SearchTopicsButton connection={item.route.connection} />}
    {item.route.kind === 'topics' && <CreateTopicButton route={item.route} />}
  </>
)

/** Opens the page "Search all topics", whose route is called `trace`. */
const SearchTopicsButton = ({ connection }: { readonly connection: string }) => (
  <button
    type="button"
    tabIndex={-1}
    className={styles.create}
    title={pageOf('trace').title}
    onClick={event => {
      event.stopPropagation()
      openPage({ kind: 'trace', connection })
      focusMainControl()
    }}
  >
    <Search size={14} aria-hidden />
  </button>
)

function CreateTopicButton({ route }: { readonly route: RouteOf<'topics'> }) {
  const isWritable = useConnection(route.connection)?.readOnly === false
  if (!isWritable) return null
  return (
    <button
      type="button"
      tabIndex={-1}
      className={styles.create}
      title={texts.tree.create}
      onClick={event => {
        event.stopPropagation()
        openWithAction(route, 'create-topic')
      }}
    >
      <Plus size={14} aria-hidden />
    </button>
  )
}

function FoldButton({ item, onFold }: { readonly item: Heading; readonly onFold: (sectionKey: string) => void }) {
  const Icon = item.isOpen ? ChevronDown : ChevronRight
  return (
    <button
      type="button"
      tabIndex={-1}
      className={styles.fold}
      data-open={item.isOpen}
      aria-label={item.isOpen ? texts.tree.fold(item.label) : texts.tree.unfold(item.label)}
      onClick={event => {
        event.stopPropagation()
        onFold(item.key)
      }}
    >
      <Icon size={13} aria-hidden />
    </button>
  )
}

interface FavouriteProps {
  readonly topic: string
  readonly isFavourite: boolean
  readonly onFavourite: (topic: string) => void
}

const FavouriteButton = ({ topic, isFavourite, onFavourite }: FavouriteProps) => (
  <button
    type="button"
    tabIndex={-1}
    className={styles.star}
    aria-pressed={isFavourite}
    aria-label={texts.tree.favourite(topic)}
    onClick={event => {
      event.stopPropagation()
      onFavourite(topic)
    }}
  >
    <Star size={12} fill={isFavourite ? 'currentColor' : 'none'} aria-hidden />
  </button>
)

/** Shows a badge with the group's lag if the group has a finding that calls for one. */
function GroupLagBadge({ connection, group }: { readonly connection: string; readonly group: string }) {
  const watchedGroup = useGroup(connection, group)
  if (watchedGroup?.finding?.hasBadge !== true) return null
  const { finding, lag } = watchedGroup
  return (
    <span className={styles.lag} data-tone={levelTones[finding.level]} title={finding.sentence}>
      {formatBadge(lag)}
    </span>
  )
}
