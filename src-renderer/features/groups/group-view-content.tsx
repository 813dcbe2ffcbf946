// The content of the selected tab (the view) on a group's page, below the banners that apply to the group.
// The group's *detail* has its members and partitions. For a group with very many partitions, it is *abridged*: it has the totals, but only
// the partitions with the highest lag. Views that need all partitions load them with `WholeDetail`.
import type { GroupDetail, PastEnd } from '../../../src-main/contract/views/groups.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import { isShareGroup } from '../../../src-main/shared/wording/member-name.ts'
import { MissingBanner, Banner, EmptyState } from '../../widgets/display/states.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { LagView } from './lag-view.tsx'
import { MembersView } from './members-view.tsx'
import { OffsetsView } from './offsets-view.tsx'
import { RebalancesView, type Rebalances } from './rebalances-view.tsx'
import { InFlightRecordsView } from './share/flight-view.tsx'
import { SettingsView } from './share/settings-view.tsx'
import { texts as shareTexts } from './share/texts.ts'
import { TopologyView } from './topology/topology-view.tsx'
import { PausedShopBanner } from './shop-consumers.tsx'
import { AbridgedBanner, WholeDetail } from './whole-detail.tsx'
import { texts } from './texts.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { RebuiltLag } from '../../common/monitoring/use-past-lag.ts'
import type { LagFeed } from './lag-feed.ts'

export const groupViewNames = ['in-flight', 'lag', 'topology', 'members', 'rebalances', 'offsets', 'settings'] as const
export type GroupViewName = (typeof groupViewNames)[number]

/** These views work with an abridged detail. */
const abridgedViews: readonly GroupViewName[] = ['lag', 'members']

/** The `asOfMs` of a detail for which the group has not been polled yet. */
const neverPolledMs = 0

/** A large group's detail comes from the background poll of the cluster. Until that has reached the group, the detail is empty. */
const isAwaitingFirstSample = ({ abridged, asOfMs }: GroupDetail): boolean => abridged !== undefined && asOfMs === neverPolledMs

export const areGroupMembersKnown = ({ summary }: GroupDetail): boolean => summary.memberCount !== null

interface DetailViewProps {
  readonly connection: string
  readonly view: GroupViewName
  readonly detail: GroupDetail
  /** The live samples of the group's lag. */
  readonly feed: LagFeed
  readonly past: RebuiltLag
  readonly diagnosis: GroupDiagnosis | undefined
}

interface ContentProps extends DetailViewProps {
  readonly group: string
  /** Whether the group is in the local cluster. */
  readonly isLocal: boolean
  readonly rebalances: Rebalances
  /** The time of the rebalance to highlight. */
  readonly rebalanceMs: number | undefined
  readonly onReload: () => void
}

export function GroupViewContent({ group, isLocal, rebalances, rebalanceMs, onReload, ...detailProps }: ContentProps) {
  const { connection, view, detail, past, diagnosis } = detailProps
  const isRemoteShareGroup = isShareGroup(detail.summary) && !isLocal
  return (
    <>
      <StableHeight>
        <MissingBanner missing={detail.missing} onRetry={onReload} />
        {abridgedViews.includes(view) && !isAwaitingFirstSample(detail) && <AbridgedBanner detail={detail} />}
        <PastEndBanner pastEnd={detail.summary.pastEnd} />
        <PausedShopBanner connection={connection} group={group} />
      </StableHeight>
      {view === 'lag' && isRemoteShareGroup && <Banner tone="info">{shareTexts.onlyLocal}</Banner>}
      {view === 'settings' && <SettingsView connection={connection} group={group} />}
      {view === 'rebalances' && (
        <RebalancesView
          connection={connection}
          group={group}
          {...rebalances}
          past={past}
          diagnosis={diagnosis}
          atMs={rebalanceMs}
        />
      )}
      {view !== 'settings' && view !== 'rebalances' && <DetailView {...detailProps} />}
    </>
  )
}

/** The views that show the group's partitions or members. */
function DetailView({ view, feed, past, ...props }: DetailViewProps) {
  const { connection, detail, diagnosis } = props
  if (!abridgedViews.includes(view))
    return (
      <WholeDetail connection={connection} detail={detail}>
        {wholeDetail => (
          <>
            {view === 'in-flight' && <InFlightRecordsView {...props} detail={wholeDetail} />}
            {view === 'topology' && <TopologyView {...props} detail={wholeDetail} />}
            {view === 'offsets' && <OffsetsView connection={connection} detail={wholeDetail} />}
          </>
        )}
      </WholeDetail>
    )
  if (isAwaitingFirstSample(detail)) return <EmptyState title={texts.abridged.unread}>{texts.abridged.unreadHint}</EmptyState>
  if (view === 'lag') return <LagView {...props} feed={feed} past={past} />
  if (!areGroupMembersKnown(detail)) return <EmptyState title={texts.abridged.noMembers} />
  return <MembersView detail={detail} diagnosis={diagnosis} />
}

/** Explains what the next consumer will do if a committed offset is past the end of its partition. */
function PastEndBanner({ pastEnd }: { readonly pastEnd: PastEnd | null | undefined }) {
  if (pastEnd === null || pastEnd === undefined) return null
  const { records, partitionCount } = pastEnd
  return (
    <Banner tone="bad">
      <b>
        {texts.pastEnd.banner(partitionName(pastEnd), records)}
        {partitionCount > 1 && ` ${texts.pastEnd.others(partitionCount - 1)}`}
      </b>{' '}
      {texts.pastEnd.bannerHint}
    </Banner>
  )
}
