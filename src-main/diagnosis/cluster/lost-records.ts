// Tells the user about records that the local cluster has lost. There are two kinds of loss:
// - Records are *missing* if a broker found their files deleted or damaged.
// - Records are *truncated* if a broker had to remove them because a new leader lacked them. It first saves them in a directory, `keptIn`.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { formatList } from '../../shared/text/lists.ts'
import type { LostRecordsView } from '../../contract/views/local-cluster.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { countWithVerb, distinct } from '../wording.ts'
import type { LocalState } from './cluster-state.ts'

const listedLossesMax = 10

export function findLostRecords({ brokers }: Pick<LocalState, 'brokers'>): Draft[] {
  const losses = brokers.flatMap(broker => broker.lostRecords ?? [])
  const missing = losses.filter(loss => loss.keptIn === undefined)
  const truncated = losses.filter(loss => loss.keptIn !== undefined)
  const mayHaveUnnoticedLoss = brokers.some(broker => broker.hadUncleanReboot) && !missing.some(loss => loss.afterUncleanShutdown)
  return [
    ...(mayHaveUnnoticedLoss ? [uncleanReboot] : []),
    ...(missing.length > 0 ? [describeMissingRecords(missing)] : []),
    ...(truncated.length > 0 ? [describeTruncatedRecords(truncated)] : []),
  ]
}

const uncleanReboot: Draft = {
  id: 'unclean-reboot',
  harmless: 'This is harmless if no application was producing or committing at the time.',
  about: { kind: 'cluster' },
  sentence: 'The last records before an unclean shutdown may be lost.',
  evidence:
    'The computer has restarted since. A power cut or system crash loses the records and offset commits of the last two seconds.',
  cure: 'Check for the last records of your applications. This finding ends when the app restarts.',
}

const describeCause = ({ afterUncleanShutdown }: LostRecordsView): string =>
  afterUncleanShutdown === true
    ? 'An unclean shutdown, such as a power cut, left logs incomplete'
    : 'Files were missing or damaged'

const describeMissingRecords = (losses: readonly LostRecordsView[]): Draft => ({
  id: 'records-missing',
  ...buildCommonFields(losses),
  sentence: `${countWithVerb(countPartitions(losses), 'partition', 'has', 'have')} lost records.`,
  evidence: [...groupedBy(losses, describeCause)]
    .map(([cause, group]) => `${cause}, and the records of ${listLosses(group)} could not be fetched from another replica.`)
    .join(' '),
  cure:
    'Start any broker that is down, because it may have the records. ' +
    'Otherwise, restore a snapshot or a backup of the data directory, or produce the records again. Consumers may have to reset their offsets. ' +
    'If a broker has a directory ending in -stray for the partition, some of the records may be there: read it with brokerbench open.',
})

const describeTruncatedRecords = (losses: readonly LostRecordsView[]): Draft => ({
  id: 'committed-records-truncated',
  ...buildCommonFields(losses),
  sentence: `Committed records were truncated from ${countPartitions(losses) === 1 ? 'a partition' : `${countPartitions(losses)} partitions`}.`,
  evidence: `A new leader lacked the records of ${listLosses(losses)}. They were kept in ${formatList(distinct(losses.map(loss => loss.keptIn ?? '')))}.`,
  cure: 'Read or export the kept records with brokerbench open DIRECTORY, and delete that directory when you no longer need it.',
})

function buildCommonFields(losses: readonly LostRecordsView[]) {
  const topics = distinct(losses.map(loss => loss.topic))
  const onlyTopic = topics.length === 1 ? topics[0] : undefined
  const about: Draft['about'] = onlyTopic === undefined ? { kind: 'cluster' } : { kind: 'topic', topic: onlyTopic }
  // `harm` makes the finding a problem rather than a risk. The role `outage` lists it first among the problems.
  return { harm: Harm.fromState('records-lost', losses), topics, about } as const
}

const countPartitions = (losses: readonly LostRecordsView[]): number => distinct(losses.map(formatPartition)).length
const formatPartition = ({ topic, partition }: LostRecordsView): string => `${topic}-${partition}`
const listLosses = (losses: readonly LostRecordsView[]): string =>
  formatList(distinct(losses.map(loss => `${formatPartition(loss)} (${loss.offsets})`)), listedLossesMax)
