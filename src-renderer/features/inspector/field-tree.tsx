// The record inspector's expandable tree of JSON fields, with actions to filter by a field, add it as a column or copy it.
// Many children are grouped under range nodes. A range node has no value (`json` is empty) and no `field` that a query could name.
// A node `isCut` if its value continues beyond the text that was loaded.
import { type KeyboardEvent, useContext, useId, useLayoutEffect, useMemo, useRef, useState } from 'react'
import { ChevronRight, Ellipsis, ZoomIn, ZoomOut } from 'lucide-react'
import { toColumnPath } from '../../../src-main/contract/fields/column-path.ts'
import { formatField } from '../../../src-main/contract/fields/record-field.ts'
import { type FieldActions, FieldActionsContext } from '../../common/field-actions.ts'
import { type ShowStats, statsEntries } from '../../common/records/stats-target.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { ContextMenu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { keyTarget } from '../../widgets/table/table-rows.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { detectEpochMs } from './epoch-time.ts'
import { type FieldTreeNode, listTreeRows, readNodeText, type TreeRow, withAnyElement } from './field-nodes.ts'
import { formatNodeTerm } from './field-term.ts'
import { texts } from './texts.ts'
import styles from './field-tree.module.css'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { findInAllTopicsLabel, searchAllTopics, toValueQuery } from '../../common/records/find-in-all-topics.ts'

const words = texts.tree

/** The inspector holds this state, so that it is kept when the user selects another record. */
export interface TreeOptions {
  readonly record: RecordId
  /** By node id, whether the user has expanded or collapsed the node. */
  readonly expanded: ReadonlyMap<string, boolean>
  readonly onExpand: (id: string, isExpanded: boolean) => void
  readonly onStats: ShowStats | undefined
}

interface FieldTreeProps extends TreeOptions {
  readonly label: string
  readonly roots: readonly FieldTreeNode[]
  /** The node at which the tree opens. */
  readonly payloadId?: string | undefined
}

const rowsPerPage = 10

/** The fields of a key, a value or the headers. The tree itself keeps the focus, because its rows change with the record. */
export function FieldTreeView({ record, label, roots, payloadId, expanded, onExpand, onStats }: FieldTreeProps) {
  const actions = useContext(FieldActionsContext)
  const rows = useMemo(() => listTreeRows(roots, expanded, payloadId), [roots, expanded, payloadId])
  const [activeId, setActiveId] = useState(payloadId ?? '')
  const tree = useRef<HTMLDivElement>(null)
  // Records with the same envelope keep the user's scroll position.
  useLayoutEffect(() => {
    const row = payloadId === undefined ? null : tree.current?.querySelector('[data-payload]')
    if (row && tree.current) tree.current.scrollTop += row.getBoundingClientRect().top - tree.current.getBoundingClientRect().top
  }, [payloadId])
  const activeIndex = Math.max(
    0,
    rows.findIndex(row => row.node.id === activeId),
  )
  const active = rows[activeIndex] as TreeRow
  const treeId = useId()
  const onKeyDown = (event: KeyboardEvent) => {
    // React also bubbles the keys of the menu, which is rendered in a portal.
    if (event.target !== event.currentTarget || event.altKey || event.ctrlKey || event.metaKey) return
    const { key, currentTarget } = event
    const { node, isExpanded } = active
    const target = findTargetRow(key, rows, activeIndex)
    const isMenuKey = key === 'Enter' || key === 'ContextMenu' || (key === 'F10' && event.shiftKey)
    const toggleKey = isExpanded ? 'ArrowLeft' : 'ArrowRight'
    if (isMenuKey) openMenu(currentTarget.children[activeIndex])
    else if (node.children !== null && key === toggleKey) onExpand(node.id, !isExpanded)
    else if (target === undefined) return
    else {
      setActiveId(rows[target]?.node.id ?? node.id)
      currentTarget.children[target]?.scrollIntoView({ block: 'nearest' })
    }
    event.preventDefault()
  }
  return (
    <ContextMenu entries={() => listMenuEntries(record, active.node, actions, onStats)}>
      <div
        ref={tree}
        role="tree"
        aria-label={label}
        aria-activedescendant={`${treeId}${activeIndex}`}
        tabIndex={0}
        className={styles.tree}
        onKeyDown={onKeyDown}
      >
        {rows.map(({ node, level, position, siblingCount, isExpanded }, index) => (
          <div
            key={node.id}
            id={`${treeId}${index}`}
            role="treeitem"
            aria-level={level}
            aria-posinset={position}
            aria-setsize={siblingCount}
            aria-expanded={node.children === null ? undefined : isExpanded}
            aria-selected={index === activeIndex}
            data-payload={node.id === payloadId || undefined}
            className={styles.row}
            style={{ paddingLeft: `min(${level * 14 - 6}px, 50%)` }}
            onPointerDown={() => setActiveId(node.id)}
            onClick={() => node.children !== null && onExpand(node.id, !isExpanded)}
          >
            <ChevronRight aria-hidden />
            <NodeText node={node} />
            {node.json !== '' && <NodeButtons node={node} addTerm={actions.addTerm} />}
          </div>
        ))}
      </div>
    </ContextMenu>
  )
}

/** Returns the row that a key moves to. Left goes to the parent, and right to the first child. */
function findTargetRow(key: string, rows: readonly TreeRow[], activeIndex: number): number | undefined {
  const { level, isExpanded } = rows[activeIndex] as TreeRow
  if (key === 'ArrowLeft') return rows.findLastIndex((row, index) => index < activeIndex && row.level < level)
  if (key === 'ArrowRight') return isExpanded ? activeIndex + 1 : activeIndex
  const target = keyTarget(key, activeIndex, rowsPerPage, rows.length)
  return target === undefined ? undefined : Math.min(target, rows.length - 1)
}

/** Opens the menu as a right click on the element would. */
function openMenu(element: Element | undefined): void {
  const { left = 0, bottom = 0 } = element?.getBoundingClientRect() ?? {}
  element?.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true, clientX: left, clientY: bottom }))
}

const shownCharsMax = 300

function NodeText({ node }: { readonly node: FieldTreeNode }) {
  const timeZone = useTimeZone()
  const { json, children, field, isCut } = node
  const isString = json.startsWith('"')
  // An expandable node shows the number of its children instead of its value. A string with children contains embedded JSON.
  const summary = children && words.summary(children.kind, children.count, { isCut, isEmbedded: isString })
  const text = json.slice(0, shownCharsMax) + (isCut || json.length > shownCharsMax ? '…' : '')
  // A number that looks like a Unix timestamp is also shown as a date.
  const epochMs = detectEpochMs(field === null ? node.label : formatField(field), text.replace(/^"|"$/g, ''))
  return (
    <span className={styles.text}>
      <span className={styles.name}>{node.label.slice(0, shownCharsMax) || '""'}</span>
      {json !== '' && ': '}
      <span className={summary !== null ? 'muted' : isString ? styles.string : styles.literal}>{summary ?? text}</span>{' '}
      {epochMs !== undefined && (
        <time className="muted" title={timeZone}>
          {formatTime(epochMs, timeZone)}
        </time>
      )}
    </span>
  )
}

/** Shortcuts for the pointer. Keyboards and screen readers have the same actions in the menu. */
function NodeButtons({ node, addTerm }: { readonly node: FieldTreeNode; readonly addTerm: FieldActions['addTerm'] }) {
  // A term is a condition in the search query. The prefix `-` negates it.
  const addFilter = (prefix: string) => {
    const term = formatNodeTerm(node)
    if (term !== undefined) addTerm?.(prefix + term)
  }
  return (
    <span
      aria-hidden
      className={styles.buttons}
      onClick={event => event.stopPropagation()}
      onMouseDown={event => event.preventDefault()}
    >
      {addTerm !== undefined && node.field !== null && (
        <>
          <IconButton tabIndex={-1} label={words.filter} onClick={() => addFilter('')}>
            <ZoomIn />
          </IconButton>
          <IconButton tabIndex={-1} label={words.exclude} onClick={() => addFilter('-')}>
            <ZoomOut />
          </IconButton>
        </>
      )}
      <IconButton tabIndex={-1} label={words.more} onClick={event => openMenu(event.currentTarget)}>
        <Ellipsis />
      </IconButton>
    </span>
  )
}

function listMenuEntries(
  record: RecordId,
  node: FieldTreeNode,
  { addTerm, addColumn }: FieldActions,
  onStats: ShowStats | undefined,
): MenuEntry[] {
  const { field } = node
  const copyValue = {
    label: texts.headers.copyValue,
    disabledReason: node.isCut || node.json === '' ? words.notWhole : undefined,
    run: () => void copyText(readNodeText(node), texts.copy.copied(texts.copy.value)),
  }
  const find = {
    label: findInAllTopicsLabel,
    disabledReason: node.children === null ? copyValue.disabledReason : 'Choose one of its fields',
    run: () => searchAllTopics(record, toValueQuery(readNodeText(node), node.label)),
  }
  if (field === null) return [find, copyValue]
  // Columns and statistics apply to all elements of an array: `lines[2].sku` becomes `lines[*].sku`.
  const anyElementField = withAnyElement(field)
  const term = formatNodeTerm(node)
  const disabledReason = term === undefined ? words.longPath : undefined
  return [
    ...(addTerm === undefined
      ? []
      : [
          { label: words.filter, disabledReason, run: () => addTerm(`${term}`) },
          { label: words.exclude, disabledReason, run: () => addTerm(`-${term}`) },
        ]),
    find,
    ...(addColumn === undefined || toColumnPath(anyElementField) === undefined
      ? []
      : [{ label: words.addColumn, run: () => addColumn(anyElementField) }]),
    ...(onStats === undefined ? [] : statsEntries(formatField(anyElementField), onStats)),
    { label: words.copyPath, run: () => void copyText(formatField(field), words.copiedPath) },
    copyValue,
  ]
}
