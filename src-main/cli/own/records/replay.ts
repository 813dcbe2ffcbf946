// The `replay` command. It lists the causes in a dead-letter topic, or replays the selected records.
import { toFailure } from '../../../base/failures.ts'
import { FailureError } from '../../../contract/failure.ts'
import { formatCause, isUnrecognized, skipReasons } from '../../../shared/dead-letter-causes.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { formatCommandLine, listReplayWords } from '../../../shared/wording/action-command.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { openClusterApi } from '../../connection/command-api.ts'
import { announceDefaultTarget } from '../../connection/command-cluster.ts'
import { formatRow, missingCell, widthOf } from '../../shell/columns.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { chooseProgressIntervalMs } from './copy-output.ts'
import { optionNames, parseHeaders, parseReplay, type ReplayContext, replayOptions } from './replay-options.ts'
import {
  describeSkipped,
  isComplete,
  previewReplay,
  type ReplayPreview,
  type ReplayRequest,
  runReplay,
  toJsonSkipped,
} from './replay-run.ts'
import { type SelectedDeadLetters, selectDeadLetters, toJsonCause } from './replay-selection.ts'
import { printNotes } from './selection-options.ts'

export const replay = defineCommand({
  summary: 'Lists the causes in a dead-letter topic, and replays the selected records to their original topic, each only once.',
  options: replayOptions,
  examples: [
    'orders.DLT',
    'orders.DLT --cause 3f9a1c07be42 --dry-run',
    'orders.DLT --partition 0 --offset 17',
    'orders.dlq --topic-header original-topic --error-header error-message',
  ],
  async run(context) {
    const { io } = context
    const { selection, request } = parseReplay(context)
    const { topic } = selection
    const headers = parseHeaders(context)
    try {
      const cluster = await openClusterApi(context, [topic])
      if (headers !== undefined) {
        await cluster.call('deadLetters.setHeaders', { topic, headers })
        printNotes(io)(`The names of the headers of ${topic} are now ${headers === null ? 'forgotten' : 'remembered'}.`)
      }
      const selected = await selectDeadLetters(cluster, selection)
      context.reportCoverage(selected.coverage)
      if (selected.coverage.gaps.some(gap => gap.hidden !== undefined))
        printNotes(io)('run this command again after the open transaction has ended, for the records behind it')
      for (const hint of selected.hints) printNotes(io)(hint)
      const command = { ...context, cluster, topic, selected }
      return await (request === undefined ? printCauses(command) : replaySelected(command, request))
    } catch (error) {
      if (error instanceof CommandFailure)
        throw new CommandFailure(withoutControls(error.message), error.status, error.notes.map(withoutControls))
      if (io.signal.aborted && toFailure(error).code === 'CANCELLED') throw new CommandFailure('Stopped. Nothing was replayed.')
      if (!(error instanceof FailureError) || ['UNREACHABLE', 'READ_ONLY'].includes(error.failure.code)) throw error
      throw new CommandFailure(error.message, undefined, [error.failure.hint ?? []].flat())
    }
  },
})

interface OpenReplay extends ReplayContext {
  readonly cluster: ClusterApi
  readonly topic: string
  readonly selected: SelectedDeadLetters
}

const printLines = ({ io }: OpenReplay, lines: readonly string[]) => io.write(joinLines(lines))

async function printCauses(command: OpenReplay): Promise<void> {
  const { given, io, cluster, topic, selected } = command
  const { causes } = selected
  if (given.json) return await io.write(`${JSON.stringify(causes.map(toJsonCause))}\n`)
  const [first] = causes
  if (first === undefined) return await printLines(command, [`No dead-letter records were found in ${topic}.`])
  const rows = [
    ['ID', 'RECORDS', 'REPLAYED', 'TOPIC', 'CONSUMER', 'LAST', 'CAUSE'],
    ...causes.map(cause => [
      cause.id,
      formatCount(cause.records.length),
      formatCount(cause.replayedCount),
      cause.topic ?? missingCell,
      cause.reader ?? missingCell,
      toJsonCause(cause).lastTime ?? missingCell,
      formatCause(cause),
    ]),
  ].map(cells => cells.map(withoutControls))
  const widths = (rows[0] ?? []).slice(0, -1).map(
    (_, column) =>
      widthOf(
        rows.map(cells => cells[column] ?? ''),
        0,
      ) + 1,
  )
  await io.write(rows.map(cells => formatRow(cells, widths)).join(''))
  if (causes.some(isUnrecognized)) {
    const { seen } = await cluster.call('deadLetters.headers', { topic })
    const advice =
      seen.length === 0
        ? ''
        : ` Or name yours with --topic-header and --error-header: the topic has ${seen.map(it => it.name).join(', ')}.`
    printNotes(io)(`Some records have no known failure headers. Choose their target with --to.${advice}`)
  }
  const pending = causes.filter(it => it.replayedCount < it.records.length)
  const next = pending.find(it => it.topic !== null) ?? pending[0]
  if (next === undefined) return
  const [target, advice] = next.topic === null ? [['--to', 'TOPIC'], ', fill in the target topic, and run'] : [[], '']
  const line = formatCommandLine([
    ...listReplayWords(topic),
    ...cluster.commandArguments.flags,
    '--cause',
    next.id,
    ...target,
    '--dry-run',
  ])
  io.printError(`Nothing was replayed. To preview a replay${advice}: ${line}`)
}

async function replaySelected(command: OpenReplay, request: ReplayRequest): Promise<number> {
  const { given, io, cluster, topic, selected } = command
  if (selected.records.length === 0 && !given.all)
    throw new CommandFailure(`Nothing was replayed: no record of ${topic} matches the query.`)
  announceDefaultTarget(command)
  const preview = await previewReplay(cluster, request, selected, optionNames)
  const { targets, obstacles, notes } = preview
  if (obstacles.length > 0)
    throw new CommandFailure(given['dry-run'] ? 'The replay would be rejected.' : 'Nothing was replayed.', undefined, obstacles)
  for (const note of notes) printNotes(io)(note)
  const sends = !given['dry-run'] && targets.length > 0
  const { sent, leftOut } = sends
    ? await runReplay(cluster, request, selected, createProgressPrinter(command, preview))
    : { sent: 0, leftOut: preview.skipped }
  const summary = { selected: selected.records.length, replayed: sent, targets, skipped: toJsonSkipped(leftOut), notes }
  const targetNames = targets.length === 0 ? '' : ` to ${formatList(targets.map(it => it.topic))}`
  const lines = given['dry-run'] ? formatPreview(preview, selected) : [`Replayed ${plural(sent, 'record')}${targetNames}.`]
  // A closed pipe must not turn the status into 0.
  await printLines(command, given.json ? [JSON.stringify(summary)] : lines).catch(() => undefined)
  for (const line of describeSkipped(leftOut, optionNames)) io.printError(line)
  return isComplete(leftOut) ? 0 : 1
}

function formatPreview({ targets, reasonsById }: ReplayPreview, { records, examples }: SelectedDeadLetters): string[] {
  return [
    ...targets.map(
      it =>
        `Would replay ${plural(it.records, 'record')} to ${it.topic}, where every group receives ${it.records === 1 ? 'it' : 'them'}.`,
    ),
    ...(targets.length === 0 ? ['Would replay nothing.'] : []),
    `${plural(records.length, 'record')} selected${examples.length < records.length ? ', including' : ''}${records.length === 0 ? '.' : ':'}`,
    ...examples.map(({ id, partition, offset, key, value }) => {
      const reason = reasonsById.get(id)
      const mark = reason === undefined ? '' : ` (skipped: ${skipReasons[reason]})`
      return `  partition ${partition}, offset ${offset}${mark}  ${key ?? 'null'}  ${value ?? 'null'}`
    }),
  ]
}

function createProgressPrinter({ io }: OpenReplay, { targets }: ReplayPreview): (sent: number) => void {
  const total = targets.reduce((sum, it) => sum + it.records, 0)
  let printedAtMs = performance.now()
  return sent => {
    if (sent >= total || performance.now() - printedAtMs < chooseProgressIntervalMs(io)) return
    printedAtMs = performance.now()
    io.printError(`${formatCount(sent)} of ${plural(total, 'record')} replayed`)
  }
}
