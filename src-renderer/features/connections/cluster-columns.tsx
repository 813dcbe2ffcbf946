import type { CSSProperties } from 'react'
import { Lock, Pencil, Trash2 } from 'lucide-react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import { SmallLine } from '../../charts/small-line.tsx'
import { connectionColour } from '../../common/connections.ts'
import { openPage } from '../../navigation/tabs.ts'
import { IconButton } from '../../widgets/button.tsx'
import { formatCount, formatRate } from '../../widgets/format.ts'
import type { Column } from '../../widgets/table/column.ts'
import type { ClusterRow } from './cluster-health.ts'
import { kindText, secretsText, securityText } from './connection-text.ts'
import styles from './connections.module.css'
import { texts } from './texts.ts'

const titles = texts.columns
const lineMs = 900_000

export const openCluster = (view: ConnectionView): void => openPage({ kind: 'overview', connection: view.id })
export const unremovable = (view: ConnectionView): string | undefined => (view.kind === 'local' ? texts.localStays : undefined)

interface ColumnTools {
  readonly edit: (view: ConnectionView) => void
  readonly remove: (view: ConnectionView) => void
}

const accessText = ({ view }: ClusterRow): string => (view.readOnly ? texts.readOnly : texts.writable)
const figure = { align: 'end', mono: true } as const
const hiddenAtFirst = true

export const clusterColumns = (tools: ColumnTools): readonly Column<ClusterRow>[] => [
  {
    id: 'name',
    title: titles.name,
    widthPx: 104,
    grows: true,
    value: row => row.view.name,
    render: row => <Name view={row.view} />,
  },
  {
    ...{ id: 'health', title: titles.health, widthPx: 160, grows: true },
    value: row => row.text,
    render: ({ tone, text }) => <span className={tone === 'good' ? 'muted' : tone}>{text}</span>,
  },
  {
    ...{ id: 'rate', title: titles.rate, widthPx: 104, grows: true, hint: texts.health.rateHint, ...figure },
    value: row => row.figures?.sampled?.recordsInPerSecond ?? null,
    render: row => <Rate {...row} />,
  },
  { id: 'brokers', title: titles.brokers, widthPx: 66, ...figure, value: row => row.figures?.brokersUp ?? null },
  {
    ...{ id: 'topics', title: titles.topics, widthPx: 68, hiddenAtFirst, ...figure },
    value: row => row.figures?.topicCount ?? null,
    render: row => formatCount(row.figures?.topicCount),
  },
  { id: 'address', title: titles.address, widthPx: 84, grows: true, mono: true, value: row => row.view.bootstrap.join(', ') },
  { id: 'kind', title: titles.kind, widthPx: 90, hiddenAtFirst, value: row => kindText(row.view) },
  { id: 'security', title: titles.security, widthPx: 160, hiddenAtFirst, value: row => securityText(row.view.security) },
  {
    id: 'registry',
    title: titles.registry,
    widthPx: 160,
    hiddenAtFirst,
    mono: true,
    value: row => row.view.registry?.url ?? null,
  },
  { id: 'connect', title: titles.connect, widthPx: 160, hiddenAtFirst, mono: true, value: row => row.view.connect?.url ?? null },
  { id: 'secrets', title: titles.secrets, widthPx: 150, hiddenAtFirst, value: row => secretsText(row.view.secretsKept) },
  {
    ...{ id: 'access', title: titles.access, widthPx: 108, value: accessText },
    render: row => (
      <span className={styles.inLine}>
        {row.view.readOnly && <Lock size={12} aria-hidden />}
        {accessText(row)}
      </span>
    ),
  },
  {
    id: 'actions',
    title: titles.actions,
    widthPx: 72,
    value: () => null,
    render: row => <RowActions view={row.view} {...tools} />,
  },
]

const Name = ({ view }: { readonly view: ConnectionView }) => (
  <button type="button" className={styles.name} onClick={() => openCluster(view)}>
    <span className={styles.swatch} style={{ '--swatch': connectionColour(view) } as CSSProperties} aria-hidden />
    <span className="cut">{view.name}</span>
  </button>
)

function Rate({ figures }: ClusterRow) {
  const rates = figures?.sampled?.rates ?? []
  const toMs = rates.at(-1)?.atMs ?? 0
  const points = rates.map(({ atMs, perSecond }) => ({ atMs, value: perSecond }))
  return (
    <span className={styles.rate}>
      <span>
        {points.length > 1 && (
          <SmallLine points={points} range={{ fromMs: toMs - lineMs, toMs }} colour="var(--written)" heightPx={16} isArea />
        )}
      </span>
      {formatRate(figures?.sampled?.recordsInPerSecond)}
    </span>
  )
}

function RowActions({ view, edit, remove }: ColumnTools & { readonly view: ConnectionView }) {
  return (
    <span className={styles.rowActions}>
      <IconButton label={texts.edit(view.name)} onClick={() => edit(view)}>
        <Pencil aria-hidden />
      </IconButton>
      <IconButton label={texts.remove(view.name)} disabledReason={unremovable(view)} onClick={() => remove(view)}>
        <Trash2 aria-hidden />
      </IconButton>
    </span>
  )
}
