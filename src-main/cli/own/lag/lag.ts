// The `lag` command. Each refresh fetches the lag of the groups by topic, and prints it as a table. It also diagnoses the groups that are
// lagging, and prints the reason for each to standard error. With `--watch`, this repeats until Ctrl-C.
import { type Coverage, listFailingGaps } from '../../../contract/coverage.ts'
import type { GroupTopicLag } from '../../../contract/views/groups.ts'
import { openClusterApi } from '../../connection/command-api.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { formatRow, widthOf } from '../../shell/columns.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import type { CommandIo } from '../../shell/io.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import {
  diagnoseGroups,
  type DiagnosisSources,
  isObservedByApp,
  listGroupsWithFindings,
  listWaitingGroups,
} from './group-diagnoses.ts'
import { flag, type Option, text, typedInteger } from '../../shell/options.ts'
import type { GroupDiagnosis, WaitingGroup } from '../../../contract/views/findings.ts'
import type { ClusterArguments } from '../../../shared/wording/action-command.ts'
import { formatLag } from '../../../shared/wording/lag-text.ts'
import { knownRecords, type Lag } from '../../../contract/lag.ts'
import { parseDurationMs } from '../../../shared/text/amounts.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { explainedGroupsMax, formatGroupVerdict, formatLagReasons, selectGroupsToExplain } from './lag-reasons.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { historyOptions, printHistory } from './print-history.ts'

const defaultIntervalMs = 2_000
/** At most this many groups that lag for the same reason get a line each. The rest are summarized in one line. */
const similarReasonsMax = 10
const clearScreen = '\u001b[H\u001b[2J'

/** A number without a unit is in milliseconds. */
const intervalOption = (help: string): Option<number | undefined> => ({
  ...text('TIME', help),
  read(values, name) {
    const typed = text('TIME', help).read(values, name)
    return parseDurationMs(typed ?? '', 'decimal').value ?? typedInteger('TIME', help).read(values, name)
  },
})

const options = {
  ...historyOptions,
  'share-groups': flag('has no effect, because share groups are always listed'),
  watch: flag('keep running and show changes until Ctrl-C'),
  every: intervalOption('with --watch: the refresh interval, such as 5s, or in milliseconds (default: 2s)'),
}

type Context = CommandContext<typeof options>

export const lag = defineCommand({
  summary: 'Shows the lag of consumer and share groups by topic, and explains its cause.',
  options,
  onlyReads: () => true,
  examples: ['', '--group billing --watch', '--group billing --since 6h'],
  async run(context) {
    const { given, rest } = context
    const groups = [...new Set([...rest, ...given.group])]
    if (given.since !== undefined && given.from !== undefined) throw new UsageFailure('give --since or --from, not both')
    const since = given.since ?? given.from
    if (since !== undefined) {
      const name = given.since === undefined ? '--from' : '--since'
      if (given.watch) throw new UsageFailure(`give ${name} or --watch, not both`)
      return await printHistory(context, groups, since)
    }
    if ((given.until ?? given['max-download']) !== undefined) throw new UsageFailure('--until and --max-download need --since')
    await printLags(context, groups)
  },
})

async function openSources(context: Context): Promise<DiagnosisSources> {
  const { given, io } = context
  const cluster = await openClusterApi(context)
  // JSON output has no explanations.
  return { cluster, isObserved: !given.json && (await isObservedByApp(cluster)), isWatching: given.watch, signal: io.signal }
}

async function printLags(context: Context, groups: readonly string[]): Promise<void> {
  const { given, io } = context
  let sources = await openSources(context)
  const previousLags = new Map<string, Lag>()
  do {
    try {
      for (const it of await refresh(context, groups, sources, previousLags)) previousLags.set(toRowKey(it), it.lag)
    } catch (error) {
      // Ctrl-C cancels the calls, and is the normal end of `--watch`.
      if (given.watch && io.signal.aborted) return
      // The user may quit an app that only supplied the explanations.
      if (!given.watch || !(error instanceof NotRunningFailure)) throw error
      sources = await openSources(context)
    }
    if (given.watch) await pause(given.every ?? defaultIntervalMs, io.signal)
  } while (given.watch && !io.signal.aborted)
}

const toRowKey = ({ group, topic }: GroupTopicLag): string => `${group} ${topic}`

/** Fetches and prints the lags once, and returns the rows that it has printed. */
async function refresh(
  { given, io }: Context,
  namedGroups: readonly string[],
  sources: DiagnosisSources,
  previousLags: ReadonlyMap<string, Lag>,
): Promise<readonly GroupTopicLag[]> {
  const fetchedAtMs = Date.now()
  const isFirstRefresh = previousLags.size === 0
  const { rows: fetchedRows, coverage } = await sources.cluster.call('groups.topicLags', { groups: [...namedGroups] })
  if (given.json) {
    await io.write(formatJson(fetchedRows, coverage, given.watch))
    return fetchedRows
  }
  // Groups that the user has named each get their own line.
  const similarMax = namedGroups.length > 0 ? explainedGroupsMax : similarReasonsMax
  const diagnose: Diagnose = groups =>
    diagnoseGroups(
      groups.map(it => ({ ...it, asOfMs: fetchedAtMs })),
      sources,
    )
  const listWaiting = () => listWaitingGroups(fetchedRows, namedGroups.length > 0, sources)
  const groupsWithFindings = await listGroupsWithFindings(sources)
  const { rows, reasons } = await explainLags(fetchedRows, groupsWithFindings, diagnose, {
    similarMax,
    listWaiting,
    commandArguments: sources.cluster.commandArguments,
  })
  // A string's escape sequences would be escaped.
  await io.write(Buffer.from(`${given.watch && io.isTerminal ? clearScreen : ''}${formatTable(rows, previousLags)}`))
  if (isFirstRefresh) reportRemovedRecords(rows, io)
  for (const reason of reasons) io.printError(reason)
  for (const line of await describeFetchLags(sources, namedGroups)) io.printError(line)
  // Otherwise these would appear only when the command ends.
  if (given.watch) for (const gap of listFailingGaps(coverage)) io.printError(`Incomplete: ${gap}`)
  return rows
}

type Diagnose = (groups: readonly Pick<GroupTopicLag, 'group' | 'lag'>[]) => Promise<ReadonlyMap<string, GroupDiagnosis>>

interface ExplainOptions {
  readonly similarMax?: number
  readonly commandArguments?: ClusterArguments
  readonly listWaiting?: () => Promise<readonly WaitingGroup[]>
}

/**
 * Diagnoses the groups that need an explanation, and returns the lines to print (`reasons`).
 * A diagnosis measures the lag again, and on a busy topic gets another number. So this also returns the
 * rows with the lags that the diagnoses have measured. That way, the table and the explanations agree.
 */
export async function explainLags(
  rows: readonly GroupTopicLag[],
  groupsWithFindings: ReadonlySet<string>,
  diagnose: Diagnose,
  { similarMax = similarReasonsMax, listWaiting, commandArguments }: ExplainOptions = {},
): Promise<{ readonly rows: readonly GroupTopicLag[]; readonly reasons: readonly string[] }> {
  const { selectedGroups, skippedCount } = selectGroupsToExplain(rows, groupsWithFindings)
  const diagnoses = await diagnose(selectedGroups)
  const inRowOrder = selectedGroups.flatMap(({ group }) => {
    const diagnosis = diagnoses.get(group)
    return diagnosis === undefined ? [] : [[group, diagnosis] as const]
  })
  const diagnosesByGroup = new Map(inRowOrder)
  const diagnosedLags = new Map([...diagnosesByGroup].map(([group, diagnosis]) => [group, indexTopicLags(diagnosis)]))
  // A waiting group's diagnosis may say "keeping up", if its input had not been judged yet.
  const waiting = (await listWaiting?.()) ?? []
  for (const { group } of waiting) diagnosesByGroup.delete(group)
  const reasons = [
    ...formatLagReasons(diagnosesByGroup, similarMax, commandArguments),
    ...waiting.map(it => formatGroupVerdict(it.group, it.verdict)),
  ]
  if (skippedCount > 0) reasons.push(`not explained: ${plural(skippedCount, 'group')} with less lag; choose one with --group`)
  return {
    rows: rows.map(it => ({ ...it, lag: diagnosedLags.get(it.group)?.get(it.topic) ?? it.lag })),
    reasons,
  }
}

const indexTopicLags = ({ topicLags }: GroupDiagnosis): ReadonlyMap<string, Lag> =>
  new Map(topicLags?.map(it => [it.topic, it.lag]))

function reportRemovedRecords(rows: readonly GroupTopicLag[], io: CommandIo): void {
  for (const { group, topic, removed } of rows)
    if (removed !== undefined) io.printError(`${group} never consumed ${removed} records of ${topic} that have been removed`)
}

/** Consumers that never commit have no rows, but the running app can derive their lag from their fetches. This returns a line for each. */
async function describeFetchLags({ cluster, isObserved }: DiagnosisSources, groups: readonly string[]): Promise<string[]> {
  const consumers = isObserved ? await cluster.call('groups.fetchLags', {}) : []
  return consumers
    .filter(it => groups.length === 0 || groups.includes(it.name))
    .map(it => `${it.name}: By fetch position, its lag in ${it.topic} is ${formatLag(it.lag, 'sentence')}. It has not committed.`)
}

function formatJson(rows: readonly GroupTopicLag[], coverage: Coverage, isWatching: boolean): string {
  const lags = rows.map(it => ({ ...it, lag: knownRecords(it.lag), lagKind: it.lag.kind }))
  return `${JSON.stringify(isWatching ? { time: new Date().toISOString(), lag: lags, coverage } : lags)}\n`
}

const partitionsColumnWidth = 10
const lagColumnWidth = 15

function formatTable(rows: readonly GroupTopicLag[], previousLags: ReadonlyMap<string, Lag>): string {
  const widths = [
    widthOf(rows.map(it => withoutControls(it.group))),
    widthOf(rows.map(it => it.topic)),
    partitionsColumnWidth,
    lagColumnWidth,
  ]
  const cells = rows.map(it => [
    withoutControls(it.group),
    it.topic,
    it.partitions,
    formatLag(it.lag, 'plain'),
    formatChange(previousLags.get(toRowKey(it)), it.lag),
  ])
  const headings = ['GROUP', 'TOPIC', 'PARTITIONS', 'LAG', previousLags.size === 0 ? '' : 'CHANGE']
  return joinLines([headings, ...cells].map(it => formatRow(it, widths).trimEnd()))
}

/** Returns a text such as `+120` or `-5`. It is empty if the lag is unchanged, or if either lag is not exactly known. */
function formatChange(previous: Lag | undefined, current: Lag): string {
  const difference = current.kind === 'exact' && previous?.kind === 'exact' ? current.records - previous.records : 0
  if (difference === 0) return ''
  return difference > 0 ? `+${difference}` : String(difference)
}

const pause = (delayMs: number, signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    const timer = setTimeout(resolve, delayMs)
    const endEarly = () => {
      clearTimeout(timer)
      resolve()
    }
    signal.addEventListener('abort', endEarly, { once: true })
  })
