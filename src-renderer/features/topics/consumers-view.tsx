import { useMemo } from 'react'
import type { TopicConsumer } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useMayBeLimited } from '../../common/cluster/connections.ts'
import { openPage } from '../../navigation/tabs.ts'
import { GroupTone } from '../../common/monitoring/group-findings.tsx'
import { formatCount, formatDuration } from '../../../src-main/contract/text/numbers.ts'
import { formatLag, knownRecords } from '../../../src-main/contract/lag.ts'
import { Page } from '../../widgets/layout.tsx'
import { EmptyState, Loaded } from '../../widgets/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { texts } from './texts.ts'

const words = texts.consumers

const refreshMs = 3_000

/** Lists the groups with committed offsets for this topic, highest lag first. */
export function ConsumersView({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const mayBeLimited = useMayBeLimited(connection)
  const state = useCall('topics.consumers', { connection, topic }, { refreshMs })
  const columns = useMemo(() => buildColumns(connection), [connection])
  const open = (row: TopicConsumer) => openPage({ kind: 'group', connection, group: row.group })
  return (
    <Page label={words.title}>
      <Loaded state={state} lines={8}>
        {data => (
          <DataTable
            {...words.table}
            rows={data.groups}
            columns={columns}
            rowKey={row => row.group}
            storageKey="topic-consumers"
            initialSorting={byLag}
            onOpen={open}
            rowMenu={row => [{ label: words.open, hint: 'Enter', run: () => open(row) }]}
            empty={
              <EmptyState title={mayBeLimited ? words.noneVisible : words.none}>
                {mayBeLimited ? words.noneVisibleDetail : words.noneDetail}
              </EmptyState>
            }
          />
        )}
      </Loaded>
    </Page>
  )
}

const byLag = { column: 'lag', descending: true } as const

const nameOf = ({ group }: TopicConsumer): string => (group === '' ? words.noId : group)

const buildColumns = (connection: string): readonly Column<TopicConsumer>[] => [
  {
    id: 'group',
    title: words.columns.group,
    widthPx: 220,
    grows: true,
    mono: true,
    value: nameOf,
    render: row => <PageLink route={{ kind: 'group', connection, group: row.group }}>{nameOf(row)}</PageLink>,
  },
  {
    id: 'state',
    title: words.columns.state,
    widthPx: 150,
    value: row => row.state,
  },
  { id: 'type', title: words.columns.type, widthPx: 100, spare: 1, value: row => row.type },
  {
    id: 'partitions',
    title: words.columns.partitions,
    widthPx: 90,
    spare: 2,
    align: 'end',
    mono: true,
    value: row => row.partitions.length,
    hint: words.partitionsHint,
  },
  {
    id: 'lag',
    title: words.columns.lag,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: row => knownRecords(row.lag),
    hint: words.lagHint,
    render: row => (
      <GroupTone connection={connection} group={row.group}>
        {formatLag(row.lag)}
      </GroupTone>
    ),
  },
  {
    id: 'worst',
    title: words.columns.worst,
    widthPx: 190,
    spare: 3,
    align: 'end',
    mono: true,
    value: row => row.worstLag,
    render: worstText,
  },
  {
    id: 'age',
    title: words.columns.age,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: row => row.lagMs,
    hint: words.ageHint,
    render: row => formatDuration(row.lagMs),
  },
]

function worstText(row: TopicConsumer): string {
  const worst = row.partitions.find(it => it.lag !== null && it.lag === row.worstLag)
  return worst === undefined || (row.worstLag ?? 0) === 0
    ? formatCount(row.worstLag)
    : words.worst(formatCount(row.worstLag), worst.partition)
}
