// The table that sums a group's partitions by topic.
import * as z from 'zod/mini'
import {
  combineTimeLags,
  isCaughtUp,
  knownLagMs,
  knownRecords,
  type Lag,
  type TimeLag,
  unknownLag,
} from '../../../src-main/contract/lag.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail } from '../../../src-main/contract/views/groups.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { formatLag, formatTimeLag } from '../../../src-main/shared/wording/lag-text.ts'
import { groupedBy } from '../../common/grouped-by.ts'
import { savedField } from '../../tab-state/tab-state.ts'
import type { Column } from '../../widgets/table/column.ts'
import { texts } from './texts.ts'

const words = texts.partitions

export const lagRowsField = savedField('group.lagRows', z.enum(['partitions', 'topics']), 'partitions')

interface TopicRow extends TimeLag {
  readonly topic: string
  readonly lag: Lag
  readonly partitionCount: number | null
}

/** The sums come from the diagnosis, because an abridged detail lacks most partitions. Highest lag first. */
export function buildTopicRows(
  { summary, partitions, abridged }: GroupDetail,
  diagnosis: GroupDiagnosis | undefined,
): TopicRow[] {
  const lags = new Map(diagnosis?.topicLags?.map(it => [it.topic, it.lag]))
  const byTopic = groupedBy(partitions, it => it.topic)
  return [...new Set([...summary.topics, ...byTopic.keys(), ...lags.keys()])]
    .map(topic => {
      const lag = lags.get(topic) ?? unknownLag
      const listed = abridged === undefined ? byTopic.get(topic) : undefined
      return { topic, lag, partitionCount: listed?.length ?? null, ...combineTimeLags(lag, listed ?? []) }
    })
    .sort((one, other) => (knownRecords(other.lag) ?? -1) - (knownRecords(one.lag) ?? -1))
}

const numeric = { widthPx: 110, align: 'end', mono: true } as const

export const topicLagColumns: readonly Column<TopicRow>[] = [
  { id: 'topic', title: words.topic, widthPx: 100, grows: true, isName: true, mono: true, value: row => row.topic },
  {
    ...numeric,
    id: 'partitions',
    title: texts.members.partitions,
    value: row => row.partitionCount,
    render: row => formatCount(row.partitionCount),
  },
  { ...numeric, id: 'lag', title: words.lag, value: row => knownRecords(row.lag), render: row => formatLag(row.lag) },
  {
    ...numeric,
    id: 'lagMs',
    title: words.age,
    hint: words.ageHint,
    value: row => (isCaughtUp(row.lag) ? null : knownLagMs(row)),
    render: row => (isCaughtUp(row.lag) ? '—' : formatTimeLag(row)),
  },
]
