import type { ClusterOverview } from '../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../src-main/contract/views/local-cluster.ts'
import type { GroupSummary } from '../../src-main/contract/views/groups.ts'
import { troubleTones } from '../common/cluster-state.ts'
import { isLate } from '../common/late-group.ts'
import type { Tone } from '../widgets/marks.tsx'
import { texts as words } from './cluster-texts.ts'
import { firstCause } from './sentence.ts'
import type { Cause, Sentence } from './sentence.ts'

interface BrokerState {
  readonly brokerId: number
  readonly state: { readonly tone: Tone }
}

export interface ClusterFacts {
  readonly overview: ClusterOverview | undefined
  readonly local: LocalClusterView | undefined
  readonly rows: readonly BrokerState[]
  /** Undefined until they are known. */
  readonly groups: readonly GroupSummary[] | undefined
}

/** Every cause, the most urgent first. */
const clusterCauses = {
  'does not run': ({ local }) =>
    local === undefined || local.state === 'running'
      ? undefined
      : { tone: local.state === 'failed' ? 'bad' : 'muted', ...words.resting[local.state] },
  'no leader': ({ overview, rows }) =>
    ifAny(overview?.health.offline, count => ({ tone: troubleTones.offline, ...words.offline(count, namesOf(down(rows))) })),
  'too few in sync': ({ overview, rows }) =>
    ifAny(overview?.health.underMinIsr, count => ({
      tone: troubleTones.underMinIsr,
      ...words.underMinIsr(count, namesOf(down(rows))),
    })),
  'broker down': ({ overview, rows }) =>
    overview === undefined
      ? undefined
      : ifAny(down(rows).length, () => ({ tone: troubleTones.down, ...words.down(namesOf(down(rows))) })),
  'replica out of sync': ({ overview }) =>
    ifAny(overview?.health.underReplicated, count => ({ tone: troubleTones.underReplicated, ...words.underReplicated(count) })),
  'a group is late': ({ overview, groups = [] }) => {
    const late = groups.filter(isLate).sort((a, b) => (b.totalLag ?? 0) - (a.totalLag ?? 0))
    const [worst] = late
    return worst === undefined || overview === undefined
      ? undefined
      : { tone: 'warn', ...words.late(worst.group, worst.totalLag ?? 0, late.length - 1) }
  },
  'all good': ({ overview, rows, groups = [] }) =>
    overview === undefined ? undefined : { tone: 'good', ...words.good(rows.length, readersText(groups)) },
} as const satisfies Readonly<Record<string, Cause<ClusterFacts>>>

/** What is going on in a cluster: the worst that its brokers report. */
export const clusterSentence = (facts: ClusterFacts): Sentence | undefined => firstCause<ClusterFacts>(clusterCauses, facts)

/** Most clients commit every 5 s, so younger records may well have been read. */
const keepsUpMs = 10_000

/** Nothing if there are no groups, or if it is unknown how old their unread records are. */
function readersText(groups: readonly GroupSummary[]): string {
  const known = groups.filter(group => group.totalLag !== null)
  const behind = known.filter(group => group.totalLag !== 0)
  if (known.length === 0 || behind.some(group => group.lagMs === null)) return ''
  const [worst] = behind.toSorted((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0))
  const lagMs = worst?.lagMs ?? 0
  return worst === undefined || lagMs < keepsUpMs ? words.keepUp(known.length) : words.littleBehind(worst.group, lagMs)
}

const ifAny = (count: number | undefined, say: (count: number) => Sentence): Sentence | undefined =>
  count === undefined || count === 0 ? undefined : say(count)

const down = (rows: readonly BrokerState[]): readonly BrokerState[] =>
  rows.filter(row => row.state.tone === 'bad' || row.state.tone === 'info')

const namesOf = (rows: readonly BrokerState[]): string =>
  rows.length === 0 ? '' : rows.length === 1 ? words.broker(rows[0]?.brokerId ?? 0) : words.brokers(rows.map(row => row.brokerId))
