// The navigation tree in the sidebar. `Tree` loads the names and keeps the state, `treeItems` turns them into a flat list of rows,
// and `TreeList` renders that list and handles the keyboard. A row is a fixed `entry` that links to a page, a section's `heading`, a
// `topic`, a `group`, a Kafka Streams `application` with its topics nested below it, or the `internal-switch` for internal topics.
import { useCallback, useDeferredValue, useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react'
import { useConnection } from '../../common/cluster/connections.ts'
import { prepareWorker } from '../../common/records/prepare-worker.ts'
import { setFavourite, useTopicMarks } from '../../common/topics/topic-marks.ts'
import { useGroupNamesAndTypes } from '../../bridge/use-groups.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useTopicOutlines } from '../../bridge/use-topics.ts'
import { isStringList, useRemembered } from '../../preferences/use-remembered.ts'
import { previewPage, useActiveRoute } from '../../navigation/tabs.ts'
import { useCurrentConnection } from '../current-connection.ts'
import { findItemKey, treeItems, type TreeItem } from './tree-items.ts'
import { SidebarRow } from './sidebar-row.tsx'
import { useNamePartsLookup } from './use-name-parts.ts'
import { useVisibleItems } from './use-visible-items.ts'
import styles from './tree.module.css'
import { texts } from '../texts.ts'
import { toggleInSet } from '../../widgets/table/row-marks.ts'

/** The fixed entries, topics and groups of the current connection, favourites first. Internal topics are hidden by default. */
export function SideTree() {
  const connection = useCurrentConnection()
  return connection === null ? null : <Tree connection={connection} />
}

const noSections: string[] = []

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
    // A preview tab is replaced by the next preview, as in VS Code.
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
  // Long names are shortened. Their name parts say what must stay visible.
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
    <SidebarRow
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
