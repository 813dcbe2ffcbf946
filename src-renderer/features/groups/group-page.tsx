// The page of one consumer group or share group.
// The group's *detail* has its members and partitions, and is polled. For a group with very many partitions, it is *abridged*: it has the
// totals, but only the partitions with the highest lag. Views that need all partitions load them with `WholeDetail`.
import { useState } from 'react'
import { Ellipsis, RefreshCw } from 'lucide-react'
import type { GroupDetail, PastEnd } from '../../../src-main/contract/views/groups.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupsSelector } from '../../bridge/use-groups.ts'
import { useConnection, useReadOnlyReason } from '../../common/cluster/connections.ts'
import { isShareGroup } from '../../../src-main/shared/wording/member-name.ts'
import { routeId } from '../../navigation/route.ts'
import { closeTab } from '../../navigation/tabs.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { RecentStrip } from '../../timeline/recent-strip.tsx'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { Bar, Grow, Page, Title } from '../../widgets/layout/layout.tsx'
import { Chip } from '../../widgets/display/marks.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { Loaded, MissingBanner, Banner, EmptyState } from '../../widgets/display/states.tsx'
import { SubTabs, type TabItem } from '../../widgets/controls/tabs.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { DeleteGroupDialog, DeleteOffsetsDialog } from './delete-dialogs.tsx'
import { formatGroupState } from './lag-text.ts'
import { LagView } from './lag-view.tsx'
import { MembersView } from './members-view.tsx'
import { OffsetsView } from './offsets-view.tsx'
import { RebalancesView, useRebalances } from './rebalances-view.tsx'
import { ResetDialog } from './reset/reset-dialog.tsx'
import { FlightView as InFlightRecordsView } from './share/flight-view.tsx'
import { SettingsView } from './share/settings-view.tsx'
import { texts as shareTexts } from './share/texts.ts'
import { texts as topologyTexts } from './topology/texts.ts'
import { TopologyView } from './topology/topology-view.tsx'
import { PausedShopBanner as PausedSampleAppBanner } from './shop-consumers.tsx'
import { AbridgedBanner, WholeDetail } from './whole-detail.tsx'
import styles from './groups.module.css'
import { texts } from './texts.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { noFeed, applyLagItem, type LagFeed } from './lag-feed.ts'

const groupTexts = texts.group
const refreshMs = 2_000
const diagnosisRefreshMs = 1_000
/** The height of the placeholder that is shown while the group is loading. */
const skeletonLines = 10

type View = 'in-flight' | 'lag' | 'topology' | 'members' | 'rebalances' | 'offsets' | 'settings'

/** These views begin with the group's diagnosis. The others show a strip of recent events instead. */
const viewsWithHeadline: readonly View[] = ['lag', 'in-flight', 'topology']
/** These views work with an abridged detail. */
const abridgedViews: readonly View[] = ['lag', 'members']

interface GroupPageProps {
  readonly connection: string
  readonly group: string
  /** The time of the rebalance to highlight, when opened from a link. */
  readonly rebalanceMs?: number
}

/** A group's page, with its title bar and tabs. Viewing a group never joins it or commits offsets. */
export function GroupPage({ connection, group, rebalanceMs }: GroupPageProps) {
  const [chosenView, setView] = useState<View | undefined>(rebalanceMs === undefined ? undefined : 'rebalances')
  const [dialog, setDialog] = useState<DialogsProps['dialog']>(null)
  const detailCall = useCall('groups.detail', { connection, group, isAbridged: true }, { refreshMs })
  const needsAllPartitions = chosenView === 'topology' && detailCall.data?.abridged !== undefined
  const diagnosis = useGroupDiagnosis(connection, group, needsAllPartitions)
  const lagFeed = useLagFeed(connection, group)
  const rebalances = useRebalances(connection, group)
  const committedTopics = useCommittedTopics(connection, group, detailCall.data)
  const isShare = detailCall.data !== undefined && isShareGroup(detailCall.data.summary)
  const isLocal = useConnection(connection)?.kind === 'local'
  // Only the local cluster can show a share group's in-flight records.
  const defaultView = isShare && isLocal ? 'in-flight' : 'lag'
  const view = chosenView ?? defaultView
  const hasHeadline = viewsWithHeadline.includes(view)
  const tabs = buildTabs(detailCall.data, rebalances.events.length, view)
  const route = { kind: 'group', connection, group } as const
  // Other parts of the app can request these actions. With an undefined handler, the request waits: here, until the detail has loaded.
  usePageAction(route, 'reset-offsets', () => setDialog('reset'))
  usePageAction(route, 'delete-offsets', detailCall.data && (() => setDialog('delete-offsets')))
  usePageAction(route, 'delete-group', () => setDialog('delete'))
  return (
    <Page label={formatGroupName(group)}>
      {/* An open bar has no bottom border, so that it merges with the headline. */}
      <Bar isOpen={hasHeadline}>
        <Title>{formatGroupName(group)}</Title>
        <SubTabs
          label={groupTexts.views}
          tabs={isShare ? toShareGroupTabs(tabs, view, isLocal) : tabs}
          value={view}
          onChange={setView}
        />
        <Grow />
        {detailCall.data !== undefined && <GroupSummaryLine detail={detailCall.data} />}
        <Button onClick={() => setDialog('reset')}>{isShare ? shareTexts.moveStart : texts.groups.reset}</Button>
        <MoreMenu
          connection={connection}
          noOffsetsReason={committedTopics.length > 0 ? undefined : groupTexts.noOffsets}
          onReload={() => void detailCall.reload()}
          onDelete={() => setDialog('delete')}
          onDeleteOffsets={() => setDialog('delete-offsets')}
        />
      </Bar>
      {!hasHeadline && <RecentStrip connection={connection} filter={{ group }} />}
      <Loaded state={detailCall} lines={skeletonLines} hasChart>
        {detail => (
          <>
            <StableHeight>
              <MissingBanner missing={detail.missing} onRetry={() => void detailCall.reload()} />
              {abridgedViews.includes(view) && !isAwaitingFirstSample(detail) && <AbridgedBanner detail={detail} />}
              <PastEndBanner pastEnd={detail.summary.pastEnd} />
              <PausedSampleAppBanner connection={connection} group={group} />
            </StableHeight>
            {view === 'lag' && isShare && !isLocal && <Banner tone="info">{shareTexts.onlyLocal}</Banner>}
            {view === 'settings' && <SettingsView connection={connection} group={group} />}
            {view === 'rebalances' && <RebalancesView connection={connection} group={group} {...rebalances} atMs={rebalanceMs} />}
            <DetailView connection={connection} view={view} detail={detail} feed={lagFeed} diagnosis={diagnosis} />
          </>
        )}
      </Loaded>
      <Dialogs
        connection={connection}
        group={group}
        dialog={dialog}
        topics={committedTopics}
        close={() => setDialog(null)}
        reload={detailCall.reload}
      />
    </Page>
  )
}

interface DetailViewProps {
  readonly connection: string
  readonly view: View
  readonly detail: GroupDetail
  readonly feed: LagFeed
  readonly diagnosis: GroupDiagnosis | undefined
}

/** The views that show the group's partitions or members. */
function DetailView({ view, feed, ...props }: DetailViewProps) {
  const { connection, detail, diagnosis } = props
  if (view === 'settings' || view === 'rebalances') return null
  if (!abridgedViews.includes(view))
    return (
      <WholeDetail connection={connection} detail={detail}>
        {wholeDetail => (
          <>
            {view === 'in-flight' && <InFlightRecordsView {...props} detail={wholeDetail} />}
            {view === 'topology' && <TopologyView {...props} detail={wholeDetail} />}
            {view === 'offsets' && <OffsetsView detail={wholeDetail} />}
          </>
        )}
      </WholeDetail>
    )
  if (isAwaitingFirstSample(detail)) return <EmptyState title={texts.abridged.unread}>{texts.abridged.unreadHint}</EmptyState>
  if (view === 'lag') return <LagView {...props} feed={feed} />
  if (!areMembersKnown(detail)) return <EmptyState title={texts.abridged.noMembers} />
  return <MembersView detail={detail} diagnosis={diagnosis} />
}

/** The `asOfMs` of a detail for which the group has not been polled yet. */
const neverPolledMs = 0

/** A large group's detail comes from the background poll of the cluster. Until that has reached the group, the detail is empty. */
const isAwaitingFirstSample = ({ abridged, asOfMs }: GroupDetail): boolean => abridged !== undefined && asOfMs === neverPolledMs

const areMembersKnown = ({ summary }: GroupDetail): boolean => summary.memberCount !== null

const useGroupDiagnosis = (connection: string, group: string, needsAllPartitions: boolean): GroupDiagnosis | undefined =>
  useCall('findings.group', { connection, group, isAbridged: !needsAllPartitions }, { refreshMs: diagnosisRefreshMs }).data ??
  undefined

interface DialogsProps extends Pick<GroupPageProps, 'connection' | 'group'> {
  readonly dialog: 'reset' | 'delete' | 'delete-offsets' | null
  readonly topics: readonly string[]
  readonly close: () => void
  readonly reload: () => Promise<void>
}

const Dialogs = ({ connection, group, dialog, topics, close, reload }: DialogsProps) => (
  <>
    {dialog === 'reset' && <ResetDialog connection={connection} group={group} onClose={close} />}
    {dialog === 'delete-offsets' && (
      <DeleteOffsetsDialog
        connection={connection}
        group={group}
        topics={topics}
        onClose={close}
        onDeleted={() => void reload()}
      />
    )}
    {dialog === 'delete' && (
      <DeleteGroupDialog
        connection={connection}
        group={group}
        onClose={close}
        onDeleted={() => closeTab(routeId({ kind: 'group', connection, group }))}
      />
    )}
  </>
)

const formatGroupName = (group: string): string => (group === '' ? texts.groups.emptyId : group)

/** An abridged detail lacks most partitions, so its topics come from the group list. */
function useCommittedTopics(connection: string, group: string, detail: GroupDetail | undefined): readonly string[] {
  const isAbridged = detail?.abridged !== undefined
  // A null connection loads nothing, so `listedTopics` is undefined for a complete detail.
  const listedTopics = useGroupsSelector(isAbridged ? connection : null, list => list?.find(group)?.topics)
  if (listedTopics !== undefined) return listedTopics
  const committedPartitions = detail?.partitions.filter(partition => partition.committed !== null) ?? []
  return [...new Set(committedPartitions.map(({ topic }) => topic))]
}

function buildTabs(detail: GroupDetail | undefined, rebalanceCount: number, view: View): readonly TabItem<View>[] {
  const hasTopologyTab = detail?.hasTopology === true || view === 'topology'
  const memberBadge = detail !== undefined && areMembersKnown(detail) ? { count: detail.members.length } : {}
  const rebalanceBadge = rebalanceCount > 0 ? { count: rebalanceCount } : {}
  return [
    { value: 'lag', label: groupTexts.lag },
    ...(hasTopologyTab ? [{ value: 'topology', label: topologyTexts.title } as const] : []),
    { value: 'members', label: groupTexts.members, ...memberBadge },
    { value: 'rebalances', label: groupTexts.rebalances, ...rebalanceBadge },
    { value: 'offsets', label: groupTexts.offsets },
  ]
}

/** Share group members join and leave without pausing the group, so the Rebalances tab appears only when a link opens it. */
const toShareGroupTabs = (
  consumerGroupTabs: readonly TabItem<View>[],
  view: View,
  isLocal: boolean,
): readonly TabItem<View>[] => [
  ...(isLocal ? [{ value: 'in-flight', label: shareTexts.flight } as const] : []),
  ...consumerGroupTabs.filter(it => it.value !== 'rebalances' || view === 'rebalances'),
  { value: 'settings', label: shareTexts.settings },
]

function GroupSummaryLine({ detail }: { readonly detail: GroupDetail }) {
  const { summary, members, epoch, assignor } = detail
  if (isShareGroup(summary) && detail.abridged === undefined) {
    const topics = new Set(members.flatMap(member => member.assigned.map(({ topic }) => topic)))
    const shareSummary = shareTexts.facts(members.length, [...topics])
    return (
      <span className={classes('muted cut', styles.facts)} title={shareSummary}>
        {shareSummary}
      </span>
    )
  }
  const details = [
    ...(areMembersKnown(detail) ? [groupTexts.memberCount(members.length)] : []),
    ...(summary.coordinatorId === null ? [] : [groupTexts.coordinator(summary.coordinatorId)]),
    ...(epoch === null ? [] : [groupTexts.epoch(epoch)]),
    ...(assignor === null ? [] : [groupTexts.assignor(assignor)]),
  ]
  return (
    <>
      <Chip>{formatGroupState(summary.state)}</Chip>
      {/* A narrow bar has no room for both this chip and the Topology tab, so it hides whatever has the class `facts`. */}
      <span className={detail.hasTopology && styles.facts}>
        <Chip>{groupTexts.protocol(summary.type)}</Chip>
      </span>
      <span className={classes('muted cut', styles.facts)}>{details.join(' · ')}</span>
    </>
  )
}

function MoreMenu(props: {
  readonly connection: string
  /** Why deleting offsets is disabled, if it is. */
  readonly noOffsetsReason: string | undefined
  readonly onReload: () => void
  readonly onDelete: () => void
  readonly onDeleteOffsets: () => void
}) {
  const readOnlyReason = useReadOnlyReason(props.connection)
  const entries: readonly MenuEntry[] = [
    {
      label: groupTexts.deleteOffsets,
      tone: 'danger',
      disabledReason: readOnlyReason ?? props.noOffsetsReason,
      run: props.onDeleteOffsets,
    },
    { label: groupTexts.deleteGroup, tone: 'danger', disabledReason: readOnlyReason, run: props.onDelete },
  ]
  return (
    <>
      <IconButton label={texts.groups.refresh} onClick={props.onReload}>
        <RefreshCw aria-hidden />
      </IconButton>
      <Menu align="end" entries={entries}>
        <IconButton label={groupTexts.more}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
    </>
  )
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

/** Subscribes to a group's lag samples. */
function useLagFeed(connection: string, group: string): LagFeed & { readonly failure: Failure | undefined } {
  const [feed, setFeed] = useState(noFeed)
  const { failure } = useStream('groups.lag', { connection, group, isAbridged: true }, item =>
    setFeed(before => applyLagItem(before, item)),
  )
  return { ...feed, failure }
}
