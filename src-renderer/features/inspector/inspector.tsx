import { useEffect, useMemo, useRef, useState } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import type { CodeEditor } from '../../editor/monaco.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { formatPoison } from '../../../src-main/shared/wording/poison-text.ts'
import { damagedOffsets, damagedPosition } from '../../common/records/damage-text.ts'
import { useDecoderChoices, decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { Banner, FailureState, Skeleton, EmptyState } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { RecordResetButton } from '../../common/records/record-reset.tsx'
import { headerField, type ShowStats, statsEntries } from '../../common/records/stats-target.ts'
import { listHeaderNodes } from './field-nodes.ts'
import { FieldTreeView, type TreeOptions } from './field-tree.tsx'
import { InspectorBar, TextTools, type InspectorTab } from './inspector-bar.tsx'
import { LocationView } from './location-view.tsx'
import { clientFacts, batchFactList, recordFacts, type Fact } from './record-facts.ts'
import { PartView, type TextOptions } from './part-view.tsx'
import { copyHeader, RecordActions } from './record-actions.tsx'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { Facts } from '../../widgets/layout/layout.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { formatBytes } from '../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'

export interface InspectorProps {
  readonly connection: string
  readonly topic: string
  readonly record: { readonly partition: number; readonly offset: number }
  /** The search pattern to highlight. */
  readonly highlight?: RegExp | null
  /** Shows the record in the row above (-1) or below (1). */
  readonly onStep?: (step: -1 | 1) => void
  /** Opens the statistics of a field, if the page has them. */
  readonly onStats?: ShowStats
  readonly onClose: () => void
}

/** Shows one record with its value, key, headers and metadata. */
export function Inspector(props: InspectorProps) {
  const { connection, topic, highlight = null, onStep, onStats, onClose } = props
  const { partition, offset } = props.record
  const record = useMemo(() => ({ connection, topic, partition, offset }), [connection, topic, partition, offset])
  const [choices, setChoices] = useDecoderChoices(connection, topic)
  const detailCall = useCall('records.detail', { ...record, keyDecoder: choices.key, valueDecoder: choices.value })
  const detail = useLastDetail(detailCall.data, detailCall.failure !== undefined)
  const [tab, setTab] = useState<InspectorTab>('value')
  const { options, tools } = useViewOptions(highlight, onStats)
  const section = useRef<HTMLElement>(null)
  const [isMaximized, setMaximized] = useState(false)
  const toggleMaximized = () => {
    // The shortcut is the letter M. It is ignored in menus, lists and dialogs, where a letter may select an entry.
    if (document.activeElement?.closest('[role=menu], [role=listbox], [role=dialog]')) return
    // Maximizing hides the list, so move the focus into the inspector first.
    if (section.current?.contains(document.activeElement) === false) section.current.focus()
    setMaximized(!isMaximized)
  }
  useScreenKeys([
    { key: 'Escape', label: texts.close, run: onClose },
    { key: 'm', label: texts.bar.maximize, run: toggleMaximized },
  ])

  return (
    <section
      ref={section}
      tabIndex={-1}
      data-maximized={isMaximized}
      aria-label={texts.name}
      aria-busy={detailCall.data === undefined && detailCall.failure === undefined}
      className={styles.inspector}
      onKeyDown={event => {
        if (event.key !== 'Escape' || event.defaultPrevented) return
        event.preventDefault()
        onClose()
      }}
    >
      <div className={styles.layout}>
        <InspectorBar
          tab={tab}
          headerCount={detail?.headers.length ?? 0}
          onTab={setTab}
          onStep={onStep}
          isMaximized={isMaximized}
          onMaximize={toggleMaximized}
          onClose={onClose}
        />
        <div className={styles.content} role="tabpanel" aria-label={texts.bar[tab]}>
          {detailCall.failure !== undefined && (
            <FailureState failure={detailCall.failure} onRetry={() => void detailCall.reload()} />
          )}
          {detail === undefined && detailCall.failure === undefined && <Skeleton lines={6} />}
          {detail !== undefined && (tab === 'value' || tab === 'key') && <PoisonBanners detail={detail} />}
          {detail !== undefined && (
            <Content connection={connection} detail={detail} tab={tab} choices={choices} options={options} onStats={onStats} />
          )}
        </div>
        {tab !== 'batch' && tab !== 'location' && (
          <TextTools {...tools} tab={tab} detail={detail} choices={choices} onChoices={setChoices} />
        )}
        {detail !== undefined && <FactsPane detail={detail} connection={connection} />}
        <RecordActions record={record} detail={detailCall.data} choices={choices} />
      </div>
    </section>
  )
}

/** How keys, values and headers are shown. These choices stay while the user steps through records. */
function useViewOptions(highlight: RegExp | null, onStats: ShowStats | undefined) {
  const [wordWrap, onWordWrap] = useRemembered('inspector.wrap', false, isBoolean)
  const [showHex, onShowHex] = useRemembered('inspector.hex', false, isBoolean)
  const [showTree, onShowTree] = useRemembered('inspector.tree', false, isBoolean)
  const [editor, onEditor] = useState<CodeEditor | undefined>(undefined)
  const [expanded, setExpanded] = useState<TreeOptions['expanded']>(new Map())
  const onExpand = (id: string, isExpanded: boolean) => setExpanded(new Map(expanded).set(id, isExpanded))
  return {
    options: { wordWrap, showHex, highlight, onEditor, tree: showTree ? { expanded, onExpand, onStats } : null },
    tools: { wordWrap, showHex, showTree, editor, onWordWrap, onShowHex, onShowTree },
  }
}

/** Shows the previous record until the next one is loaded, so that moving through rows does not flicker. */
function useLastDetail(data: RecordDetail | undefined, hasFailed: boolean): RecordDetail | undefined {
  const [lastDetail, setLastDetail] = useState(data)
  useEffect(() => {
    if (data !== undefined || hasFailed) setLastDetail(data)
  }, [data, hasFailed])
  return hasFailed ? undefined : (data ?? lastDetail)
}

interface ContentProps {
  readonly connection: string
  readonly detail: RecordDetail
  readonly tab: InspectorTab
  readonly choices: ReturnType<typeof useDecoderChoices>[0]
  readonly options: TextOptions
  readonly onStats: ShowStats | undefined
}

/** Takes the partition and offset from `detail`, which may still be the previous record. */
function Content({ connection, detail, tab, choices, options, onStats }: ContentProps) {
  const { topic, partition, offset } = detail
  const record: RecordId = useMemo(() => ({ connection, topic, partition, offset }), [connection, topic, partition, offset])
  const timeZone = useTimeZone()
  if (tab === 'headers') return <HeadersView record={record} headers={detail.headers} options={options} onStats={onStats} />
  if (tab === 'location') return <LocationView key={`${partition} ${offset}`} record={record} />
  if (tab === 'batch')
    return (
      <div className={styles.batch} tabIndex={0} role="group" aria-label={texts.bar.batch}>
        <FactsList facts={batchFactList(detail, timeZone)} />
      </div>
    )
  return (
    <PartView
      {...options}
      key={tab}
      record={record}
      name={tab}
      title={texts.bar[tab]}
      part={detail[tab]}
      decoder={choices[tab]}
      damage={describeDamage(detail)}
    />
  )
}

/** A key or value is poison if it breaks its topic's format. Both are reported on both tabs, because the inspector opens on the value. */
const PoisonBanners = ({ detail }: { readonly detail: RecordDetail }) =>
  (['key', 'value'] as const).map(part => {
    const poison = detail[part]?.poison
    return (
      poison && (
        <Banner key={part} tone="bad">
          <strong>{texts.part.poison}</strong> {formatPoison(part, poison)}
        </Banner>
      )
    )
  })

function describeDamage({ offset, damage }: RecordDetail): string | undefined {
  if (damage === undefined) return undefined
  return texts.part.damaged(damagedOffsets(offset, damage), damage.reason, damagedPosition(damage))
}

const clientsRefreshMs = 2_000

function FactsPane({ detail, connection }: { readonly detail: RecordDetail; readonly connection: string }) {
  const timeZone = useTimeZone()
  const { topic, partition, offset, batch } = detail
  const record = { connection, topic, partition, offset, leaderEpoch: batch.leaderEpoch }
  const clients = useCall('applications.ofRecord', record, { refreshMs: clientsRefreshMs }).data
  // Keep the previous rows as blanks while the next record's clients are loading, so that the layout does not jump.
  const [lastClients, setLastClients] = useState(clients)
  if (clients !== undefined && clients !== lastClients) setLastClients(clients)
  const lastClientRows = lastClients === undefined ? [] : clientFacts(lastClients, detail, connection)
  const clientRows = clients === undefined ? lastClientRows.map(({ name }) => ({ name, value: '' })) : lastClientRows
  return (
    <div className={styles.facts} role="group" aria-label={texts.facts.name} tabIndex={0}>
      <FactsList facts={[...recordFacts(detail, timeZone, connection), ...clientRows]} />
    </div>
  )
}

/** Lists names and values, one pair per line. A value may have a tooltip, a link to a page, and a button that resets a group's offset. */
const FactsList = ({ facts }: { readonly facts: readonly Fact[] }) => (
  <Facts
    facts={facts.map(fact => [
      fact.name,
      <span key={fact.name} className={fact.reset === undefined ? fact.tone : styles.withReset} title={fact.hint}>
        {fact.route === undefined ? (
          <span className={fact.reset && 'cut'} title={fact.reset && fact.value}>
            {fact.value}
          </span>
        ) : (
          <PageLink route={fact.route}>{fact.value}</PageLink>
        )}
        {fact.reset !== undefined && <RecordResetButton {...fact.reset} tone="quiet" className={styles.reset} isShort />}
      </span>,
    ])}
  />
)

const headerTexts = texts.headers
/** How much of a header's value its table cell shows. */
const headerCharsMax = 400

interface HeaderRow {
  readonly index: number
  readonly name: string
  readonly value: RecordDetail['headers'][number]['value']
}

const headerColumns: readonly Column<HeaderRow>[] = [
  { id: 'name', title: headerTexts.name, widthPx: 140, mono: true, value: row => row.name },
  {
    id: 'value',
    title: headerTexts.value,
    widthPx: 140,
    grows: true,
    mono: true,
    value: ({ value }) => (value === null ? 'null' : (value.text ?? value.failure ?? '').slice(0, headerCharsMax)),
    render: ({ value }) => (value === null ? <span className="faint">null</span> : formatHeaderPreview(value.text ?? '')),
  },
  {
    id: 'decoder',
    title: headerTexts.decoder,
    widthPx: 96,
    spare: 1,
    value: ({ value }) => (value === null ? '' : decoderTitle(value.decoder)),
  },
  {
    id: 'size',
    title: headerTexts.size,
    widthPx: 68,
    spare: 2,
    align: 'end',
    value: ({ value }) => value?.sizeBytes ?? 0,
    render: ({ value }) => formatBytes(value?.sizeBytes ?? 0),
  },
]

const formatHeaderPreview = (text: string): string => text.slice(0, headerCharsMax).replace(/\s+/g, ' ')

interface HeadersViewProps {
  readonly record: RecordId
  readonly headers: RecordDetail['headers']
  readonly options: TextOptions
  readonly onStats: ShowStats | undefined
}

/** Lists the headers in their order, with the chosen one in full beside or below them. */
function HeadersView({ record, headers, options, onStats }: HeadersViewProps) {
  const [selectedIndex, setSelectedIndex] = useState(0)
  const rows = useMemo(() => headers.map(({ name, value }, index) => ({ index, name, value })), [headers])
  const roots = useMemo(() => listHeaderNodes(headers), [headers])
  if (headers.length === 0) return <EmptyState title={headerTexts.none}>{headerTexts.noneHint}</EmptyState>
  if (options.tree !== null) return <FieldTreeView {...options.tree} label={texts.bar.headers} roots={roots} />
  const selectedHeader = rows[selectedIndex] ?? (rows[0] as HeaderRow)
  return (
    <div className={styles.headers}>
      <div className={styles.headerTable}>
        <DataTable
          name={texts.bar.headers}
          rowNoun={headerTexts.rowNoun}
          rows={rows}
          columns={headerColumns}
          rowKey={row => String(row.index)}
          storageKey="inspector-headers"
          isFitted
          selectedKey={String(selectedHeader.index)}
          onSelect={row => setSelectedIndex(row.index)}
          rowMenu={row => [
            ...(onStats === undefined ? [] : statsEntries(headerField(row.name), onStats)),
            { label: headerTexts.copyName, run: () => void copyText(row.name, headerTexts.copiedName) },
            {
              label: headerTexts.copyValue,
              disabledReason: row.value === null ? texts.copy.isNull('value') : undefined,
              run: () => copyHeader(record, row.index),
            },
          ]}
          empty={null}
        />
      </div>
      <div className={styles.headerPart}>
        <PartView
          record={record}
          name={{ header: selectedHeader.index }}
          title={texts.part.header(selectedHeader.name)}
          part={selectedHeader.value}
          decoder="auto"
          {...options}
        />
      </div>
    </div>
  )
}
