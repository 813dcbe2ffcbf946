// The Consumers column of the topic list. A cell names up to `namedGroupsMax` consumers, and links to the rest. Consumer groups come first,
// followed by the consumers that have no group. A row's `slowestGroups` are the groups with the highest lag on its topic.
import type { ReactNode } from 'react'
import type { GroupLagOnTopic } from '../../../../src-main/contract/views/topics.ts'
import { PageLink } from '../../../navigation/page-link.tsx'
import { classes } from '../../../widgets/classes.ts'
import { GroupTone } from '../../../common/monitoring/group-findings.tsx'
import { unknownText } from '../../../../src-main/shared/text/numbers.ts'
import { knownRecords } from '../../../../src-main/contract/lag.ts'
import { Name } from '../../../widgets/display/name.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import styles from './topic-list.module.css'
import { texts, clientTexts } from '../texts.ts'
import { namedGroupsMax, type TopicRow } from './topic-rows.ts'
import { type ObservedClients, ClientLinks } from '../topic-clients.tsx'

const listTexts = texts.list

interface ConsumersColumnOptions {
  readonly connection: string
  /** Whether groups may be hidden from this user. */
  readonly mayBeRestricted: boolean
  /** Has the consumers without a group, by topic. Only the local cluster reports them. */
  readonly clients: ObservedClients | undefined
  /** A large cluster is polled in turns, so some topics' groups may not have been checked yet. */
  readonly isLargeCluster: boolean
}

export const topicConsumersColumn = (options: ConsumersColumnOptions): Column<TopicRow> => ({
  id: 'readers',
  title: listTexts.columns.consumers,
  hint: chooseHint(options),
  // Fits two groups and a lag.
  widthPx: 270,
  spare: 9,
  grows: true,
  value: row => listConsumerNames(row, options).join(', ') || null,
  render: row => renderCell(row, options),
})

function chooseHint({ mayBeRestricted, clients }: ConsumersColumnOptions): string {
  if (mayBeRestricted) return listTexts.visibleGroupsHint
  return clients === undefined ? listTexts.groupsHint : clientTexts.consumersHint
}

/** Returns the names by which the column is sorted, filtered and copied. */
function listConsumerNames({ topic, slowestGroups }: TopicRow, { clients }: ConsumersColumnOptions): string[] {
  const consumersWithoutGroup = clients?.consumersWithoutGroup.get(topic.name) ?? []
  return [...slowestGroups.map(({ group }) => group), ...consumersWithoutGroup.map(({ by: application }) => application.name)]
}

function renderCell({ topic, groupCount, slowestGroups }: TopicRow, options: ConsumersColumnOptions): ReactNode {
  const { connection, mayBeRestricted, clients, isLargeCluster } = options
  // The count is null while it is unknown.
  if (groupCount === null) return isLargeCluster ? <span className="faint">{listTexts.notChecked}</span> : unknownText
  const consumersWithoutGroup = clients?.consumersWithoutGroup.get(topic.name) ?? []
  const consumerCount = groupCount + consumersWithoutGroup.length
  if (consumerCount === 0) return <span className="muted">{mayBeRestricted ? listTexts.noVisibleGroup : listTexts.noGroup}</span>
  const slotsLeftByGroups = Math.max(0, namedGroupsMax - groupCount)
  return (
    <span className={styles.readers}>
      {listNamedGroups(slowestGroups).map(groupLag => (
        <GroupWithLag key={groupLag.group} connection={connection} {...groupLag} />
      ))}
      {consumersWithoutGroup.slice(0, slotsLeftByGroups).map(consumer => (
        <span key={consumer.application} className={styles.reader} title={consumer.by.name}>
          <span className="cut">
            <ClientLinks connection={connection} uses={[consumer]} namedMax={1} />
          </span>
        </span>
      ))}
      {consumerCount > namedGroupsMax && (
        <PageLink route={{ kind: 'topic', connection, topic: topic.name, view: 'consumers' }}>
          {listTexts.moreClients(consumerCount - namedGroupsMax)}
        </PageLink>
      )}
    </span>
  )
}

/** Returns the few groups that the cell has room to name. They are sorted by name, so that they don't swap places as their lags change. */
const listNamedGroups = (slowestGroups: readonly GroupLagOnTopic[]) =>
  slowestGroups.slice(0, namedGroupsMax).sort((a, b) => (a.group < b.group ? -1 : 1))

/** Links to a group, and shows its `total` lag on the topic if it has any. `GroupTone` colours the lag if the group has a finding. */
const GroupWithLag = ({ connection, group, total }: GroupLagOnTopic & { readonly connection: string }) => (
  <span className={styles.reader}>
    <span className="cut">
      <PageLink route={{ kind: 'group', connection, group }}>
        {group === '' ? texts.consumers.noId : <Name name={group} />}
      </PageLink>
    </span>
    {(knownRecords(total) ?? 0) > 0 && (
      <GroupTone connection={connection} group={group} className={classes('muted', styles.lag)}>
        {listTexts.lag(total)}
      </GroupTone>
    )}
  </span>
)
