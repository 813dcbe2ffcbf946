import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import type { ResetPlan, ResetRow } from '../../../../src-main/contract/views/resets.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import type { TargetKind, ParsedTarget } from './reset-target.ts'

// The form for resetting a group's offsets. Its scope says which partitions to reset, and its target says where to, such as the earliest
// offset or a time. From these, the main process computes a plan: the old and the new offset of each partition.

export type ScopeKind = 'all' | 'topics' | 'partitions'

export interface ResetForm {
  readonly scope: ScopeKind
  readonly topics: ReadonlySet<string>
  /** Keys of the form `topic/partition`. */
  readonly partitions: ReadonlySet<string>
  /** Null until the user has chosen one. */
  readonly target: TargetKind | null
  /** The text that was typed for each kind of target, so that switching between them loses nothing. */
  readonly texts: Readonly<Partial<Record<TargetKind, string>>>
}

export const initialResetForm: ResetForm = {
  scope: 'all',
  topics: new Set(),
  partitions: new Set(),
  target: null,
  texts: {},
}

type PlanInput = InputOf<'groups.planReset'>
type Scope = NonNullable<PlanInput['scope']>

export const partitionKey = (at: { readonly topic: string; readonly partition: number }): string => `${at.topic}/${at.partition}`

/**
 * Converts the selection into the request's scope. There, null means "all": all partitions with a committed offset, or all partitions of
 * one topic. Returns undefined while nothing is selected.
 */
export function buildScope(form: ResetForm, groupPartitions: readonly GroupPartition[]): Scope | null | undefined {
  if (form.scope === 'all') return null
  if (form.scope === 'topics')
    return form.topics.size === 0 ? undefined : [...form.topics].map(topic => ({ topic, partitions: null }))
  const chosen = groupPartitions.filter(it => form.partitions.has(partitionKey(it)))
  if (chosen.length === 0) return undefined
  return [...groupedBy(chosen, it => it.topic)].map(([topic, topicPartitions]) => ({
    topic,
    partitions: topicPartitions.map(it => it.partition),
  }))
}

/** A group without committed offsets defaults to selecting topics, because the other scopes would be empty. */
export const applyDefaultScope = (form: ResetForm, groupPartitions: readonly GroupPartition[] | undefined): ResetForm =>
  form === initialResetForm && groupPartitions !== undefined && groupPartitions.every(it => it.committed === null)
    ? { ...form, scope: 'topics' }
    : form

/** Builds the input for `groups.planReset`, or returns undefined while the form is incomplete. */
export function buildPlanInput(
  groupAddress: { readonly connection: string; readonly group: string },
  form: ResetForm,
  groupPartitions: readonly GroupPartition[],
  parsedTarget: ParsedTarget,
): PlanInput | undefined {
  const scope = buildScope(form, groupPartitions)
  if (scope === undefined || parsedTarget.kind !== 'target') return undefined
  return { ...groupAddress, scope, target: parsedTarget.target }
}

/**
 * Counts the records that will be consumed again (`back`) or skipped (`ahead`) when each committed offset moves from `from` to `to`.
 * Offsets outside the partition's range don't count.
 */
export function countMovedRecords(moves: readonly ResetRow[]): { readonly back: number; readonly ahead: number } {
  let back = 0
  let ahead = 0
  for (const { from, to, startOffset, endOffset } of moves) {
    if (from === null) continue
    back += Math.max(0, Math.min(from, endOffset) - to)
    ahead += Math.max(0, to - Math.max(from, startOffset))
  }
  return { back, ahead }
}

/** The effect of a plan in words, or the reason why it must not be applied. */
export interface PlanReview {
  readonly text: string
  readonly isAllowed: boolean
}

/** Returns the rows whose offset will change. */
export const changedRows = (plan: ResetPlan): readonly ResetRow[] => plan.rows.filter(row => row.to !== row.from)
