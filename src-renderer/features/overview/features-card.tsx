import type { ClusterFeatures, FeatureView, FeatureLevel } from '../../../src-main/contract/views/cluster.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Card } from '../../widgets/layout/layout.tsx'
import { FailureState, MissingBanner, Skeleton, StaleBanner } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import styles from './overview.module.css'
import { texts } from './texts.ts'
import { unknownText } from '../../../src-main/shared/text/numbers.ts'

const words = texts.features

/** Formats a level as its release name if it has one, such as `4.3-IV0`, and otherwise as its number. */
export const formatFeatureLevel = ({ level, name }: FeatureLevel): string => name ?? String(level)

/**
 * Formats the levels that all brokers support as a range, such as `17 – 30`, or as a single level. `isMixed` means that the brokers
 * support different ranges, as during an upgrade.
 */
export function formatSupportedLevels({ supported, isMixed }: Pick<FeatureView, 'supported' | 'isMixed'>): string {
  if (supported === null) return isMixed ? words.noneInCommon : unknownText
  const min = formatFeatureLevel(supported.min)
  const max = formatFeatureLevel(supported.max)
  return min === max ? min : `${min} – ${max}`
}

/** Builds a row's tooltip, which has the numeric levels. */
export function describeFeature({ name, finalized, supported, isMixed }: FeatureView): string {
  const range = supported === null ? words.noCommonLevel : words.range(supported.min.level, supported.max.level)
  const levels = words.note(name, finalized.level, range)
  return isMixed ? words.noteMixed(levels) : levels
}

/** Feature levels rarely change. */
const refreshMs = 10_000

/**
 * Lists the cluster's finalized and supported feature levels. `isStale` means that the page already warns about outdated data, so the
 * card does not repeat the warning.
 */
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
    render: row => <span title={describeFeature(row)}>{row.name}</span>,
  },
  {
    id: 'level',
    title: words.columns.level,
    widthPx: 72,
    hint: words.levelHint,
    value: row => formatFeatureLevel(row.finalized),
    render: row => (
      <span className={row.finalized.level === 0 ? 'muted' : undefined} title={describeFeature(row)}>
        {formatFeatureLevel(row.finalized)}
      </span>
    ),
  },
  {
    id: 'supported',
    title: words.columns.supported,
    widthPx: 128,
    hint: words.supportedHint,
    value: formatSupportedLevels,
    render: row => (
      <span className={row.isMixed ? 'warn' : 'muted'} title={describeFeature(row)}>
        {formatSupportedLevels(row)}
      </span>
    ),
  },
]
