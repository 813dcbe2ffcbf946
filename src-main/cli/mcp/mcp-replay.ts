// The MCP tool that does what the `replay` command does.
import { z } from 'zod'
import { customHeaders } from '../../contract/calls/dead-letters.ts'
import { listFailingGaps, listRoutineGaps } from '../../contract/coverage.ts'
import { partitionerChoice } from '../../contract/partitioners.ts'
import { statesByAgain } from '../own/records/replay-options.ts'
import {
  describeSkipped,
  isComplete,
  type OptionNames,
  previewReplay,
  runReplay,
  toJsonSkipped,
} from '../own/records/replay-run.ts'
import { selectDeadLetters, toJsonCause } from '../own/records/replay-selection.ts'
import { parseSelection } from '../own/records/selection-options.ts'
import { CommandFailure } from '../shell/failure.ts'
import { dataNote } from './mcp-selection.ts'
import { tool } from './mcp-tool.ts'

const optionNames: OptionNames = {
  to: 'the argument to',
  force: 'force: true',
  skipRefused: 'skipRefused: true',
  overwrite: 'overwrite: true',
  unchecked: 'unchecked: true',
  againUnconfirmed: 'again: "unconfirmed"',
}

export const replayDeadLetters = tool({
  name: 'replay_dead_letters',
  title: 'Replay dead-letter records',
  description:
    'Lists the causes in a dead-letter topic. With causes, offsets, query or all, it plans a replay of those records to their original topic, where every group receives them. Nothing is sent unless `execute` is true: show the plan to the user first. Records that were replayed before are skipped. A replay cannot be undone.',
  input: {
    topic: z.string().describe('the dead-letter topic'),
    causes: z.array(z.string()).min(1).optional().describe('ids from the list of causes'),
    partition: z.number().int().min(0).optional().describe('of the dead-letter topic; needs offsets'),
    offsets: z.array(z.number().int().min(0)).min(1).optional(),
    query: z.string().optional().describe('as in read_records'),
    all: z.boolean().optional(),
    to: z.string().optional().describe('the target; default: the original topic and partition'),
    partitioner: partitionerChoice.describe('for to; default: auto'),
    rate: z.number().min(1).optional().describe('records per second'),
    skipRefused: z.boolean().optional().describe('replay the others if some records are rejected'),
    force: z.boolean().optional().describe('send records that look unreadable'),
    encode: z.boolean().optional().describe('false writes the bytes, instead of encoding JSON with the target’s schema'),
    overwrite: z.boolean().optional().describe('also replay a record whose key has a newer record in a compacted target'),
    again: z.enum(['unconfirmed', 'all']).optional().describe('also send these earlier replays, which may duplicate them'),
    unchecked: z.boolean().optional().describe('replay even if the target cannot be searched completely for earlier replays'),
    headers: customHeaders.optional().describe('the names of the team’s own failure headers; remembered, even without execute'),
    execute: z.boolean().default(false),
  },
  output: {
    topic: z.string(),
    selected: z.number(),
    replayed: z.number().describe('how many records the brokers acknowledged'),
    targets: z.array(z.looseObject({ topic: z.string(), records: z.number() })),
    skipped: z.record(z.string(), z.number()),
    blocked: z.array(z.string()).describe('why execute would fail now'),
    warnings: z.array(z.string()),
    causes: z.array(z.looseObject({ id: z.string(), records: z.number(), replayed: z.number() })),
  },
  effect: 'replaces',
  async run(given, cluster, onNote) {
    const { topic, causes = [], partition, offsets = [], all = false, execute, headers } = given
    const { filter } = parseSelection({ query: given.query }, { onNote })
    const isNarrowed = causes.length > 0 || offsets.length > 0 || filter !== null
    if ((partition === undefined) !== (offsets.length === 0)) throw new CommandFailure('pass partition and offsets together')
    if (all ? isNarrowed : execute && !isNarrowed) throw new CommandFailure('pass either all, or causes, offsets or query')
    if (headers !== undefined) await cluster.call('deadLetters.setHeaders', { topic, headers })
    const selected = await selectDeadLetters(cluster, { topic, causes, partition, offsets, filter })
    for (const hint of [...selected.hints, ...listRoutineGaps(selected.coverage)]) onNote(hint)
    const gaps = listFailingGaps(selected.coverage)
    const toResult = (about: object, incomplete: readonly string[]) => ({
      about: { ...(incomplete.length > 0 && { incomplete }), topic, note: dataNote, ...about },
      rows: selected.causes.map(toJsonCause),
      rowsAre: 'causes',
      link: { page: ['topic', topic, 'dead-letters'] },
    })
    if (!all && !isNarrowed) return toResult({}, gaps)
    const request = {
      topic,
      to: given.to ?? null,
      partitioner: given.partitioner ?? 'auto',
      ratePerSecond: given.rate ?? null,
      again: given.again === undefined ? [] : statesByAgain[given.again],
      encode: given.encode !== false,
      isConfirmed: given.force === true,
      overwrite: given.overwrite === true,
      skipsRefused: given.skipRefused === true,
      allowsUnchecked: given.unchecked === true,
    }
    if (execute && !all && selected.records.length === 0)
      throw new CommandFailure(`no record of ${topic} matches the query`, undefined, selected.hints)
    const { targets, skipped, obstacles, notes, reasonsById } = await previewReplay(cluster, request, selected, optionNames)
    if (execute && obstacles.length > 0) throw new CommandFailure('Nothing was replayed.', undefined, obstacles)
    const { sent, leftOut } =
      execute && targets.length > 0 ? await runReplay(cluster, request, selected) : { sent: 0, leftOut: skipped }
    const skips = describeSkipped(leftOut, optionNames)
    const hasFailed = execute && !isComplete(leftOut)
    for (const note of [...notes, ...(hasFailed ? [] : skips)]) onNote(note)
    const about = {
      selected: selected.records.length,
      replayed: sent,
      targets,
      skipped: toJsonSkipped(leftOut),
      ...(obstacles.length > 0 && { blocked: obstacles }),
      ...(!execute && {
        examples: selected.examples.map(({ id, partition: inPartition, offset, key, value }) => ({
          partition: inPartition,
          offset,
          key,
          valueStart: value,
          ...(reasonsById.has(id) && { skipped: true }),
        })),
      }),
    }
    // The causes' counts are from before the replay.
    return { ...toResult(about, [...gaps, ...(hasFailed ? skips : [])]), ...(execute && { rows: [] }) }
  },
})
