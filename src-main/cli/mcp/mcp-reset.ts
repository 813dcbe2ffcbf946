// The MCP tool that resets a group's offsets. It makes the same calls as the UI's dialogs for a reset and a skip.
import { z } from 'zod'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { InputOf } from '../../contract/contract.ts'
import type { ResetRow } from '../../contract/views/resets.ts'
import { rangeProblem } from '../../shared/time/parse-time.ts'
import type { ClusterApi } from '../connection/cluster-api.ts'
import { parseSelection } from '../own/records/selection-options.ts'
import { CommandFailure } from '../shell/failure.ts'
import { tool } from './mcp-tool.ts'

type ResetTarget = InputOf<'groups.planReset'>['target']

export const resetOffsets = tool({
  name: 'reset_group_offsets',
  title: 'Reset a group’s offsets',
  description:
    'Plans new offsets for a group in a topic, or in one partition. Nothing is committed unless `execute` is true: show the plan and its effects to the user first. A preview works while the group has members, but they must stop before `execute`. To skip a poison record, pass its partition, and its offset plus 1: for the finding “keeps retrying offset 42 of orders-3”, pass topic orders, partition 3 and offset 43. Check the record with read_records first: if the finding’s evidence names a later record, that one may be the cause, and skipping it also skips those before it. The user can undo a reset in the app’s audit log.',
  input: {
    group: z.string(),
    topic: z.string(),
    partition: z.number().int().min(0).optional().describe('reset only this partition; by default, all of the topic'),
    to: z
      .string()
      .optional()
      .describe('earliest, latest, or a time as in read_records, such as -15m or 2026-01-31 08:00; local unless it names a zone'),
    offset: z
      .number()
      .int()
      .min(0)
      .optional()
      .describe('instead of to: the offset of the next record that the group should consume; needs partition'),
    execute: z.boolean().default(false),
  },
  output: {
    group: z.string(),
    committed: z.boolean(),
    blocked: z.string().describe('why execute would fail now'),
    time: z.string().describe('how a time in to was understood'),
    warnings: z.array(z.string()),
    effects: z.array(z.looseObject({ text: z.string() })),
    undo: z.looseObject({ kind: z.string() }),
    plan: z.array(z.looseObject({ topic: z.string(), partition: z.number(), before: z.number(), offset: z.number() })),
  },
  effect: 'replaces',
  async run(given, cluster, onNote) {
    const { group, topic, partition, execute } = given
    const target = parseTarget(given, onNote)
    const scope = [{ topic, partitions: partition === undefined ? null : [partition] }]
    const { rows, blocked: membersReason } = await cluster.call('groups.planReset', { group, target, scope })
    if (target.kind === 'offset') for (const row of rows) assertInLog(target.offset, row)
    if (execute && membersReason !== null) throw new CommandFailure(`group ${group} has members: ${membersReason}`)
    const moves = rows.map(row => ({ topic, partition: row.partition, from: row.from, to: row.to }))
    const change = { kind: 'groups.applyReset', group, moves } as const
    const plan = await cluster.call('changes.plan', { change })
    if (plan.blocked !== null && membersReason === null) throw new CommandFailure(plan.blocked)
    const isNewGroup = rows.every(row => row.from === null) && (await isGroupMissing(cluster, group))
    if (execute) await applyReset(cluster, { change, fingerprint: plan.fingerprint })
    const undo = plan.undo.kind === 'possible' ? { kind: plan.undo.kind, caveat: plan.undo.caveat } : plan.undo
    const warning = execute
      ? `The group ${group} did not exist, so this reset has created it. Check its name.`
      : `The group ${group} does not exist, so this reset would create it. Check its name.`
    return {
      about: {
        group,
        committed: execute,
        ...(membersReason !== null && { blocked: stopMembersText }),
        ...(target.kind === 'time' && { time: new Date(target.timestampMs).toISOString() }),
        ...(isNewGroup && { warnings: [warning] }),
        effects: plan.effects,
        undo,
      },
      // As in Kafka, -1 means that the group has no committed offset.
      rows: moves.map(move => ({ topic, partition: move.partition, before: move.from ?? -1, offset: move.to })),
      rowsAre: 'plan',
      link: { page: ['group', group] },
    }
  },
})

const stopMembersText =
  'The group has members, which must stop before execute. They may commit until then, so preview again once they have stopped.'

interface TargetArguments {
  readonly to?: string | undefined
  readonly partition?: number | undefined
  readonly offset?: number | undefined
}

function parseTarget({ to, partition, offset }: TargetArguments, onNote: (note: string) => void): ResetTarget {
  if (to !== undefined && offset === undefined) return parseTo(to, onNote)
  if (to !== undefined || offset === undefined) throw new CommandFailure('pass either to or offset')
  if (partition === undefined) throw new CommandFailure('pass partition with offset, because each partition has its own offsets')
  return { kind: 'offset', offset }
}

function parseTo(to: string, onNote: (note: string) => void): ResetTarget {
  if (to === 'latest') return { kind: to }
  const { start, untilMs } = parseSelection({ from: to }, { onNote })
  if (untilMs !== null) throw new CommandFailure(`${to}: ${rangeProblem}`)
  return start.kind === 'time' ? start : { kind: 'earliest' }
}

/** The plan would use the nearest offset that exists, so that a mistyped offset could skip or repeat the whole partition. */
function assertInLog(offset: number, { topic, partition, startOffset, endOffset }: ResetRow): void {
  if (offset >= startOffset && offset <= endOffset) return
  const location = offset < startOffset ? 'before the start' : 'past the end'
  throw new CommandFailure(
    `offset ${offset} is ${location} of ${partitionName(topic, partition)}: pass an offset from ${startOffset} to ${endOffset}`,
  )
}

async function applyReset(cluster: ClusterApi, request: Omit<InputOf<'changes.apply'>, 'connection'>): Promise<void> {
  const result = await cluster.call('changes.apply', request)
  if (result.outcome === 'stale')
    throw new CommandFailure('the group has changed meanwhile, so nothing was committed: plan again')
  if (result.outcome === 'cancelled') throw new CommandFailure('the reset was cancelled, and may be incomplete')
  if (result.outcome === 'unconfirmed') throw new CommandFailure(`the reset may be incomplete: ${result.problems.join(' ')}`)
}

/** False if the groups cannot all be listed. */
async function isGroupMissing(cluster: ClusterApi, group: string): Promise<boolean> {
  const states = await cluster.call('groups.states', {}).catch(() => undefined)
  return states?.failedBrokerIds.length === 0 && states.groups.every(it => it.group !== group)
}
