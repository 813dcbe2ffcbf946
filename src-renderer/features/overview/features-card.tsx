import type { ClusterFeatures, FeatureView } from '../../../src-main/contract/views/cluster.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Card } from '../../widgets/layout.tsx'
import { FailureState, MissingBanner, Skeleton, StaleBanner } from '../../widgets/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { featureNote, levelText, levelsText } from './feature-texts.ts'
import styles from './overview.module.css'
import { texts } from './texts.ts'

const words = texts.features

/** Feature levels rarely change. */
const refreshMs = 10_000

/** The feature levels that the cluster uses and supports. */
export function FeaturesCard({ connection, isStale }: { readonly connection: string; readonly isStale: boolean }) {
  const { data, failure, asOfMs, reload } = useCall('cluster.features', { connection }, { refreshMs })
  const retry = () => void reload()
  if (data === undefined)
    return (
      <Card title={words.title}>
        {failure === undefined ? <Skeleton lines={5} /> : <FailureState failure={failure} onRetry={retry} />}
      </Card>
    )
  return (
    <Card title={words.title}>
      {failure !== undefined && !isStale && <StaleBanner asOfMs={asOfMs} failure={failure} onRetry={retry} />}
      {failure === undefined && <MissingBanner missing={data.missing} onRetry={retry} />}
      <FeatureTable features={data.features} />
      {data.features.some(it => it.isMixed) && <p className={styles.nothing}>{words.mixed}</p>}
    </Card>
  )
}

function FeatureTable({ features }: Pick<ClusterFeatures, 'features'>) {
  return (
    <DataTable
      {...words.table}
      rows={features}
      columns={columns}
      rowKey={row => row.name}
      storageKey="overview.features"
      isFitted
      empty={<p className={styles.nothing}>{words.none}</p>}
    />
  )
}

const columns: readonly Column<FeatureView>[] = [
  {
    id: 'feature',
    title: words.columns.feature,
    widthPx: 150,
    grows: true,
    value: row => row.name,
    render: row => <span title={featureNote(row)}>{row.name}</span>,
  },
  {
    id: 'level',
    title: words.columns.level,
    widthPx: 72,
    hint: words.levelHint,
    value: row => levelText(row.finalized),
    render: row => (
      <span className={row.finalized.level === 0 ? 'muted' : undefined} title={featureNote(row)}>
        {levelText(row.finalized)}
      </span>
    ),
  },
  {
    id: 'supported',
    title: words.columns.supported,
    widthPx: 128,
    hint: words.supportedHint,
    value: levelsText,
    render: row => (
      <span className={row.isMixed ? 'warn' : 'muted'} title={featureNote(row)}>
        {levelsText(row)}
      </span>
    ),
  },
]
