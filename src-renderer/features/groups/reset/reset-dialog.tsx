// The dialog that resets a group's offsets.
// 1. The user chooses a scope (which partitions) and a target (such as the earliest offset, or a time).
// 2. The main process returns a plan, with the current and the new offset of each partition. The rows that differ are called moves.
// 3. Applying the moves returns a result, which includes the moves that would undo the reset.
// The group's "detail" has its members and partitions, and is polled. For a very large group it is "abridged" to some of the partitions.
import { type ReactNode, useEffect, useMemo, useState } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { GroupDetail, GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import type { ResetPlan, ResetResult } from '../../../../src-main/contract/views/resets.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useCall, type CallState } from '../../../bridge/use-call.ts'
import { useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { isShareGroup } from '../../../../src-main/shared/wording/member-name.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, Status } from '../../../widgets/display/marks.tsx'
import { FailureText, useNow, Banner, Loaded } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import {
  changedRows,
  initialResetForm,
  applyDefaultScope,
  partitionKey,
  buildPlanInput,
  type PlanReview,
  type ScopeKind,
} from './reset-form.ts'
import { PlanGrid, formatSigned } from './plan-grid.tsx'
import { ResetChoices } from './reset-choices.tsx'
import { parseTarget } from './reset-target.ts'
import { PartitionTable } from './partition-table.tsx'
import { texts } from '../texts.ts'
import { texts as resetTexts } from './texts.ts'
import { useAction, type RunnableAction } from '../../../widgets/use-action.ts'
import { useWholeDetail } from '../whole-detail.tsx'
import styles from './reset.module.css'
import { PausedShopBanner, ShopSwitch, useShopConsumers } from '../shop-consumers.tsx'

const dialogTexts = resetTexts.reset

const widthPx = 940
/** The debounce delay between typing and requesting a plan. */
const debounceMs = 250
const noPartitions: readonly GroupPartition[] = []
/** How often to poll the members, because active members block a reset. */
const refreshMs = 2_000

interface ResetProps {
  readonly connection: string
  readonly group: string
  readonly onClose: () => void
}

export const useGroupDetail = (connection: string, group: string | undefined): CallState<GroupDetail> =>
  useCall('groups.detail', group === undefined ? null : { connection, group, isAbridged: true }, { refreshMs })

/** To choose single partitions, the user must see all of them. So for that scope, an abridged detail is loaded again in full. */
function useDetailForScope(connection: string, polledDetail: CallState<GroupDetail>, scope: ScopeKind) {
  const choosesPartitions = scope === 'partitions'
  // This hook makes no call unless it is given an abridged detail.
  const wholeDetail = useWholeDetail(connection, choosesPartitions ? polledDetail.data : undefined)
  const usesWholeDetail = choosesPartitions && isAbridged(polledDetail)
  return {
    scopeDetail: usesWholeDetail ? wholeDetail : polledDetail,
    isAwaitingWholeDetail: usesWholeDetail && wholeDetail.data === undefined,
  }
}

const isAbridged = ({ data }: CallState<GroupDetail>): boolean => data?.abridged !== undefined

/** Resets any of a group's offsets. There is no default target, so that a stray click cannot replay or skip everything. */
export function ResetDialog({ connection, group, onClose }: ResetProps) {
  const [enteredForm, setForm] = useState(initialResetForm)
  const detail = useGroupDetail(connection, group)
  const timeZone = useTimeZone()
  const nowMs = useNow(10_000)
  const { scopeDetail, isAwaitingWholeDetail } = useDetailForScope(connection, detail, enteredForm.scope)
  // A group that doesn't exist yet can be given offsets too.
  const isNewGroup = detail.failure?.code === 'NOT_FOUND'
  const partitions = isNewGroup ? noPartitions : scopeDetail.data?.partitions
  // The default scope depends on whether any partition has a committed offset, which an abridged detail cannot tell.
  const form = isAbridged(detail) ? enteredForm : applyDefaultScope(enteredForm, partitions)
  // `form.target` is the chosen kind of target, and `form.texts` has what the user has typed for each kind.
  const targetText = form.target === null ? '' : (form.texts[form.target] ?? '')
  const target = parseTarget(form.target, targetText, { timeZone, nowMs, group })
  const planInput = buildPlanInput({ connection, group }, form, partitions ?? noPartitions, target)
  const input = useDebounced(planInput ?? null, debounceMs)
  const groupName = group === '' ? texts.groups.emptyId : group
  const title = isShareGroupDetail(detail) ? dialogTexts.shareTitle(groupName) : dialogTexts.title(groupName)
  return (
    <ResetSteps title={title} connection={connection} detail={detail} input={input} onClose={onClose}>
      <ResetChoices connection={connection} form={form} onForm={setForm} detail={scopeDetail.data} parsedTarget={target} />
      {/* `Loaded` shows a placeholder or the failure. It needs no content, because `ResetChoices` shows the loaded partitions. */}
      {isAwaitingWholeDetail && (
        <Loaded state={scopeDetail} lines={3}>
          {() => null}
        </Loaded>
      )}
    </ResetSteps>
  )
}

const isShareGroupDetail = ({ data }: CallState<GroupDetail>): boolean => data !== undefined && isShareGroup(data.summary)

interface ResetStepsProps extends Omit<ResetProps, 'group'> {
  readonly title: string
  readonly detail: CallState<GroupDetail>
  /** The user's choices, as a request for a plan. Null while they are incomplete. */
  readonly input: InputOf<'groups.planReset'> | null
  /** Replaces the labels of the buttons that apply the plan and start again, and the hint about incomplete choices. */
  readonly labels?: { readonly apply: string; readonly again: string; readonly incomplete: string }
  /** Replaces the summary of the plan, and can reject the plan. */
  readonly review?: (plan: ResetPlan) => PlanReview
  /** The controls with which the user makes the choices. */
  readonly children: ReactNode
}

/** The result of the last reset or undo. Until there is one, the dialog shows the choices and the plan. */
interface Outcome {
  readonly result: ResetResult
  readonly isUndo: boolean
}

/** Resets offsets in three steps: choose, review the plan, see the result. Nothing changes before `Apply`, and a reset can be undone. */
export function ResetSteps(props: ResetStepsProps) {
  const { connection, detail, input, labels, onClose } = props
  const [outcome, setOutcome] = useState<Outcome | null>(null)
  const plan = useCall('groups.planReset', outcome === null ? input : null)
  useReloadOfOutdatedPlan(detail, plan)
  const readOnlyReason = useReadOnlyReason(connection)
  const review = plan.data && props.review?.(plan.data)
  const moves = useMemo(() => (plan.data === undefined ? [] : changedRows(plan.data)), [plan.data])
  const action: ResetAction = useAction(async (group, plannedRows, { isUndo }) => {
    const plainMoves = plannedRows.map(({ topic, partition, from, to }) => ({ topic, partition, from, to }))
    try {
      setOutcome({ result: await bridge.call('groups.applyReset', { connection, group, moves: plainMoves }), isUndo })
    } catch (error) {
      // The usual cause is that the group has committed or restarted since the plan was made.
      void plan.reload()
      throw error
    }
  })
  const backToChoices = () => {
    setOutcome(null)
    action.clearFailure()
  }
  const notReadyReason =
    input === null ? (labels?.incomplete ?? dialogTexts.incomplete) : findNotReadyReason(plan, review, moves.length)
  const planActions = (
    <>
      <Button onClick={onClose}>{dialogTexts.cancel}</Button>
      <Button disabled={input === null} onClick={() => void plan.reload()}>
        {dialogTexts.planAgain}
      </Button>
      <Button
        tone="danger"
        disabledReason={readOnlyReason ?? notReadyReason}
        disabled={action.isRunning}
        onClick={() => input !== null && void action.run(input.group, moves, { isUndo: false })}
      >
        {labels?.apply ?? dialogTexts.apply(moves.length)}
      </Button>
    </>
  )
  return (
    <Dialog
      title={props.title}
      isOpen
      onClose={onClose}
      widthPx={widthPx}
      note={action.failure !== undefined && <FailureText failure={action.failure} />}
      actions={
        outcome === null ? (
          planActions
        ) : (
          <OutcomeActions
            outcome={outcome}
            action={action}
            againLabel={labels?.again}
            onAgain={backToChoices}
            onClose={onClose}
          />
        )
      }
    >
      {outcome === null ? (
        <PlanStep {...props} plan={plan} review={review} />
      ) : (
        <ResetOutcome connection={connection} {...outcome} />
      )}
    </Dialog>
  )
}

/** Requests a new plan after each poll that shows it to be outdated, as often happens when a consumer is in a crash loop. */
function useReloadOfOutdatedPlan(detail: CallState<GroupDetail>, plan: CallState<ResetPlan>): void {
  const { reload } = plan
  // This is a time instead of a flag, so that it changes with each poll. The effect thus repeats until the plan is up to date.
  const outdatedAtMs = isPlanOutdated(plan.data, detail.data) ? detail.asOfMs : null
  useEffect(() => {
    if (outdatedAtMs !== null) void reload()
  }, [outdatedAtMs, reload])
}

/**
 * While the group has members, a plan cannot be applied, and `blocked` says why. So the plan is outdated if the first member has since
 * joined, or the last one has left.
 */
function isPlanOutdated(plan: ResetPlan | undefined, detail: GroupDetail | undefined): boolean {
  if (plan === undefined || detail === undefined) return false
  // The members of an abridged detail can be older than the plan.
  if (detail.abridged !== undefined) return false
  const hasMembers = detail.members.length > 0
  const isBlocked = plan.blocked !== null
  return hasMembers !== isBlocked
}

type ResetAction = RunnableAction<readonly [group: string, moves: ResetResult['undo'], options: { readonly isUndo: boolean }]>

/** Returns the reason why the Apply button is disabled, or undefined if the plan can be applied. */
function findNotReadyReason(plan: CallState<ResetPlan>, review: PlanReview | undefined, moveCount: number): string | undefined {
  if (plan.data === undefined) return plan.failure === undefined ? dialogTexts.planning : plan.failure.message
  if (review?.isAllowed === false) return review.text
  if (plan.data.blocked !== null) return plan.data.blocked
  if (plan.data.rows.length === 0) return dialogTexts.nothingToReset
  return moveCount === 0 ? dialogTexts.alreadyThere : undefined
}

function OutcomeActions(props: {
  readonly outcome: Outcome
  readonly action: ResetAction
  readonly againLabel: string | undefined
  readonly onAgain: () => void
  readonly onClose: () => void
}) {
  const { result, isUndo } = props.outcome
  return (
    <>
      <Button onClick={props.onAgain}>{props.againLabel ?? dialogTexts.again}</Button>
      {result.undo.length > 0 && (
        <Button
          disabled={props.action.isRunning}
          onClick={() => void props.action.run(result.group, result.undo, { isUndo: !isUndo })}
        >
          {isUndo ? dialogTexts.redo : dialogTexts.undo}
        </Button>
      )}
      <Button tone="primary" onClick={props.onClose}>
        {dialogTexts.done}
      </Button>
    </>
  )
}

interface PlanStepProps extends Omit<ResetStepsProps, 'review'> {
  readonly plan: CallState<ResetPlan>
  readonly review: PlanReview | undefined
}

function PlanStep({ connection, detail, input, labels, plan, review, children }: PlanStepProps) {
  const hasMembers = (detail.data?.members.length ?? 0) > 0
  const isGroupActive = plan.data === undefined ? hasMembers : plan.data.blocked !== null
  // Don't tell the user to stop an application for a plan that could not be applied anyway.
  const isRejected = review?.isAllowed === false
  const note = input === null ? (labels?.incomplete ?? dialogTexts.planHint) : dialogTexts.planning
  return (
    <>
      {children}
      {isGroupActive && !isRejected && <BlockedBanner connection={connection} detail={detail} />}
      {isShareGroupDetail(detail) && <p className="muted">{dialogTexts.shareNote}</p>}
      {plan.failure !== undefined && <FailureText failure={plan.failure} />}
      {plan.data === undefined && plan.failure === undefined && (
        <p className={styles.planNote} role="status">
          {note}
        </p>
      )}
      {plan.data !== undefined &&
        (isRejected ? <Banner tone="info">{review.text}</Banner> : <PlanGrid plan={plan.data} summary={review?.text} />)}
    </>
  )
}

const listedMembersMax = 8

/** Explains why an active group's offsets cannot be reset, lists its members, and says what to do. */
function BlockedBanner({ connection, detail }: Pick<ResetStepsProps, 'connection' | 'detail'>) {
  const members = detail.data?.members ?? []
  // If the members belong to the app's sample shop, the banner offers to pause them.
  const shop = useShopConsumers(connection, detail.data?.summary.group ?? '')
  const listedMembers = members.slice(0, listedMembersMax)
  return (
    <Banner tone="warn" actions={shop.isReading === true && <ShopSwitch shop={shop} />}>
      <b>{dialogTexts.blocked}</b> {!isShareGroupDetail(detail) && dialogTexts.blockedWhy} {dialogTexts.stop(members.length)}
      {listedMembers.map((member, at) => (
        <span key={member.memberId}>
          {at > 0 && ', '}
          <b className="mono">{member.instanceId ?? member.clientId}</b>
          {dialogTexts.onHost(member.host)}
        </span>
      ))}
      {members.length > listedMembers.length && dialogTexts.moreMembers(members.length - listedMembers.length)}.{' '}
      {dialogTexts.unblocked}
    </Banner>
  )
}

type OutcomeRow = ResetResult['rows'][number]

const createOffsetColumn = (id: 'before' | 'after', title: string): Column<OutcomeRow> => ({
  id,
  title,
  widthPx: 120,
  align: 'end',
  mono: true,
  value: row => row[id],
  render: row => (row[id] === null ? <span className="muted">{dialogTexts.none}</span> : formatCount(row[id])),
})

const computeDelta = ({ before, after }: OutcomeRow) => (before === null || after === null ? null : after - before)

const outcomeColumns: readonly Column<OutcomeRow>[] = [
  { id: 'topic', title: texts.partitions.topic, widthPx: 160, grows: true, mono: true, value: ({ topic }) => topic },
  {
    id: 'partition',
    title: texts.partitions.partition,
    widthPx: 84,
    value: ({ partition }) => partition,
    render: ({ partition }) => <PartitionBadge partition={partition} />,
  },
  createOffsetColumn('before', dialogTexts.before),
  createOffsetColumn('after', dialogTexts.after),
  {
    id: 'delta',
    title: dialogTexts.change,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: computeDelta,
    render: row => {
      const delta = computeDelta(row)
      return delta === null ? '—' : formatSigned(delta)
    },
  },
  {
    id: 'outcome',
    title: dialogTexts.result,
    widthPx: 220,
    value: ({ error }) => error ?? dialogTexts.moved,
    render: ({ error }) => <Status tone={error === null ? 'good' : 'bad'}>{error ?? dialogTexts.moved}</Status>,
  },
]

/** Shows the offsets that the coordinator reports after the reset. */
function ResetOutcome(props: { readonly connection: string; readonly result: ResetResult; readonly isUndo: boolean }) {
  const { result, isUndo } = props
  const failedCount = useMemo(() => result.rows.filter(row => row.error !== null).length, [result.rows])
  const succeededCount = result.rows.length - failedCount
  // `result.undo` leaves out the partitions that had no committed offset before the reset.
  const notUndoableCount = succeededCount - result.undo.length
  return (
    <section aria-label={dialogTexts.outcome} className={styles.plan}>
      <PausedShopBanner connection={props.connection} group={result.group} />
      <p role="status">
        {isUndo ? dialogTexts.undone(succeededCount) : dialogTexts.applied(succeededCount)}
        {failedCount > 0 && <b className="bad">{dialogTexts.failed(failedCount)}</b>}
        {!isUndo && notUndoableCount > 0 && dialogTexts.notUndone(notUndoableCount)}
      </p>
      <PartitionTable
        name={isUndo ? dialogTexts.undoTable : dialogTexts.resetTable}
        rows={result.rows}
        columns={outcomeColumns}
        rowKey={partitionKey}
        storageKey="reset-outcome"
        empty={null}
      />
    </section>
  )
}
