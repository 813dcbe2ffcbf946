// The `lag` command. Each refresh fetches the lag of the groups by topic, diagnoses those that are lagging or have findings, and prints a
// table. The explanation of each group goes to standard error. With `--watch`, this repeats until Ctrl-C.
import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { isDenial } from '../../../base/missing-permission.ts'
import { type RunningCluster, runningCluster } from '../../connection/running-cluster.ts'
import { row, widthOf } from '../../shell/columns.ts'
import { command } from '../../shell/command.ts'
import type { CommandIo } from '../../shell/io.ts'
import { listConsumerGroups } from '../../kafka/groups/consumer-groups.ts'
import { describeGroupsInBatches } from '../../kafka/groups/read-groups.ts'
import { fetchLagsOfGroups, type OffsetWithLag, sumPartitionLags } from './fetch-lags.ts'
import { GroupDiagnoses, formatVerdict } from './group-diagnoses.ts'
import { flag, texts, typedInteger } from '../../shell/options.ts'
import type { GroupDiagnosis, Verdict } from '../../../contract/views/findings.ts'
import { formatLag, isCaughtUp, knownRecords, type Lag, sumLags } from '../../../contract/lag.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { findOfflineCoordinators } from '../../../sampling/groups/offline-coordinators.ts'

const defaultIntervalMs = 2_000
const concurrentDiagnosesMax = 8
/** Only this many groups are explained, because each diagnosis needs several requests. */
const diagnosesMax = 100
/** At most this many groups that lag for the same reason get a line each. The rest are summarized in one line. */
const similarReasonsMax = 10
const clearScreen = '\u001b[H\u001b[2J'

export const lag = command({
  summary: 'Shows the lag of consumer groups by topic, and explains its cause.',
  options: {
    group: texts('GROUP', 'only this group; may be given several times'),
    watch: flag('keep running and show changes until Ctrl-C'),
    every: typedInteger('MS', 'with --watch: the refresh interval (default: 2000)'),
  },
  examples: ['', '--group billing --watch'],
  async run(context) {
    const { given: options, io } = context
    const client = await context.connect()
    // If the Brokerbench app is running this cluster, it can improve the explanations. JSON output has no explanations, so it needs no app.
    const runningApp = options.json ? undefined : await runningCluster(context, { client }).catch(() => undefined)
    const diagnoses = new GroupDiagnoses(client, runningApp)
    // Groups that the user has named each get their own line.
    const similarMax = options.group.length > 0 ? diagnosesMax : similarReasonsMax
    const previousLags = new Map<string, Lag>()
    const printExplainedTable = async (fetchedRows: readonly TopicLag[], atMs: number, isFirstRefresh: boolean) => {
      const { rows, reasons } = await explainLags(fetchedRows, atMs, diagnoses, io.signal, similarMax)
      await io.write(`${options.watch && io.isTerminal ? clearScreen : ''}${formatTable(rows, previousLags)}`)
      if (isFirstRefresh) reportRemovedRecords(rows, io)
      for (const reason of reasons) io.printError(reason)
      for (const line of await describeFetchLags(runningApp, options.group)) io.printError(line)
      return rows
    }
    do {
      const atMs = Date.now()
      const isFirstRefresh = previousLags.size === 0
      let rows: readonly TopicLag[] = await fetchRows(client, options.group, io, isFirstRefresh)
      if (options.json) await io.write(formatJson(rows, options.watch))
      else rows = await printExplainedTable(rows, atMs, isFirstRefresh)
      for (const it of rows) previousLags.set(toRowKey(it), it.lag)
      if (options.watch) await pause(options.every ?? defaultIntervalMs, io.signal)
    } while (options.watch && !io.signal.aborted)
  },
})

const toRowKey = ({ group, topic }: TopicLag): string => `${group} ${topic}`

interface TopicLag {
  readonly group: string
  readonly topic: string
  readonly lag: Lag
  readonly unknownPartitions?: number
  readonly partitions: number
  /** Unread records that retention has removed. */
  readonly removed?: number
}

/** Fetches the lags of the named groups, or else of all groups. Says which of those it had to leave out. */
async function fetchRows(
  client: KafkaClient,
  requestedGroups: readonly string[],
  io: CommandIo,
  isFirstRefresh: boolean,
): Promise<TopicLag[]> {
  const listsAll = requestedGroups.length === 0
  // Streams groups are listed together with the consumer groups.
  const groups = listsAll ? await listConsumerGroups(client, ['streams']) : requestedGroups
  const deniedGroups: string[] = []
  const rows: (readonly TopicLag[])[] = []
  for await (const batch of describeGroupsInBatches(client, groups))
    for (const result of await fetchLagsOfGroups(client, batch)) {
      if ('lags' in result) {
        rows.push(sumByTopic(result.groupId, result.lags))
        continue
      }
      if (!listsAll) throw result.error
      // A listed group may be forbidden, or may have been deleted in the meantime.
      const wasDeleted = result.error.code === 'GROUP_ID_NOT_FOUND'
      if (isDenial(result.error)) deniedGroups.push(result.groupId)
      else if (!wasDeleted) throw result.error
    }
  if (deniedGroups.length > 0 && isFirstRefresh)
    io.printError(`not shown, because this user may not describe them: ${deniedGroups.sort().join(', ')}`)
  if (listsAll) await reportOfflineCoordinators(client, io)
  return rows.flat()
}

/** ListGroups silently omits the groups whose partition of `__consumer_offsets` has no leader, so this tells the user about them. */
async function reportOfflineCoordinators(client: KafkaClient, io: CommandIo): Promise<void> {
  const allTopics = null
  const metadata = await client.refresh(allTopics)
  for (const [brokerId, stateText] of findOfflineCoordinators(metadata))
    io.printError(`not shown: the groups of broker ${brokerId}, which ${stateText}`)
}

function reportRemovedRecords(rows: readonly TopicLag[], io: CommandIo): void {
  for (const { group, topic, removed } of rows)
    if (removed !== undefined) io.printError(`${group} never consumed ${removed} records of ${topic} that have been removed`)
}

function sumByTopic(group: string, offsets: readonly OffsetWithLag[]): readonly TopicLag[] {
  return groupByTopic(offsets).map(([topic, partitionLags]) => {
    const removed = partitionLags.reduce((total, it) => total + it.removed, 0)
    const unknownPartitions = partitionLags.filter(it => it.isUnknown).length
    return {
      group,
      topic,
      lag: sumPartitionLags(partitionLags),
      partitions: partitionLags.length,
      ...(unknownPartitions > 0 && { unknownPartitions }),
      ...(removed > 0 && { removed }),
    }
  })
}

/**
 * Diagnoses the groups that have findings or the highest lag, and returns the lines that explain them (`reasons`).
 * `rows` were read at `atMs`, but a diagnosis measures the lag again, and on a busy topic gets another number. So this also returns the
 * rows with the lags that the diagnoses have measured. That way, the table and the explanations agree.
 */
export async function explainLags(
  rows: readonly TopicLag[],
  atMs: number,
  diagnoses: Pick<GroupDiagnoses, 'keepOnly' | 'listGroupsWithFindings' | 'diagnoseSince'>,
  signal: AbortSignal,
  similarMax: number = similarReasonsMax,
): Promise<{ readonly rows: readonly TopicLag[]; readonly reasons: readonly string[] }> {
  diagnoses.keepOnly(new Set(rows.map(it => it.group)))
  const { selectedGroups, skippedCount } = selectGroupsToExplain(rows, await diagnoses.listGroupsWithFindings())
  const results = await mapConcurrently(selectedGroups, concurrentDiagnosesMax, async ({ group, lag }) => {
    const diagnosis = await diagnoses.diagnoseSince(group, { atMs, lag }, signal).catch(() => undefined)
    return diagnosis === undefined ? [] : [[group, diagnosis] as const]
  })
  const diagnosesByGroup = new Map(results.flat())
  const diagnosedLags = new Map([...diagnosesByGroup].map(([group, diagnosis]) => [group, indexTopicLags(diagnosis)]))
  const reasons = formatReasons(diagnosesByGroup, similarMax)
  if (skippedCount > 0) reasons.push(`not explained: ${plural(skippedCount, 'group')} with less lag; choose one with --group`)
  return {
    rows: rows.map(it => ({ ...it, lag: diagnosedLags.get(it.group)?.get(it.topic) ?? it.lag })),
    reasons,
  }
}

/**
 * Selects the groups with findings or lag, in the order of the rows. If there are too many, those with findings and the highest lag win.
 */
function selectGroupsToExplain(rows: readonly TopicLag[], groupsWithFindings: ReadonlySet<string>) {
  const candidates = [...groupedBy(rows, it => it.group)]
    .filter(([group, groupRows]) => groupsWithFindings.has(group) || groupRows.some(it => !isCaughtUp(it.lag)))
    .map(([group, groupRows]) => ({ group, lag: sumLags(groupRows.map(it => it.lag)) }))
  const getPriority = ({ group, lag }: (typeof candidates)[number]) =>
    groupsWithFindings.has(group) ? Number.MAX_VALUE : (knownRecords(lag) ?? 0)
  const byPriority = candidates.toSorted((one, other) => getPriority(other) - getPriority(one))
  const skippedGroups = new Set(byPriority.slice(diagnosesMax).map(it => it.group))
  return { selectedGroups: candidates.filter(it => !skippedGroups.has(it.group)), skippedCount: skippedGroups.size }
}

const indexTopicLags = ({ topicLags }: GroupDiagnosis): ReadonlyMap<string, Lag> =>
  new Map(topicLags?.map(it => [it.topic, it.lag]))

/**
 * Returns the kind of an explanation: the id of its finding, or else its text without the numbers. Texts that differ only in a lag or a
 * duration are thus of the same kind.
 */
const classifyVerdict = ({ finding, main }: Verdict): string => finding?.id ?? main.replaceAll(/\d[\d,.]*/g, '#')

/**
 * Returns one line per group. Of the groups with the same kind of explanation, only the `similarMax` with the highest lag get their own
 * line. If several remain, they share one, such as "billing and 4 similar groups".
 */
function formatReasons(diagnoses: ReadonlyMap<string, GroupDiagnosis>, similarMax: number): string[] {
  const explanations = [...diagnoses].map(([group, { verdict, lag }]) => ({ group, verdict, records: knownRecords(lag) ?? 0 }))
  const summarizedGroups = new Set<string>()
  const summaryLines: string[] = []
  for (const similar of groupedBy(explanations, it => classifyVerdict(it.verdict)).values()) {
    const byLag = similar.toSorted((one, other) => other.records - one.records)
    const [first, ...others] = byLag.slice(similarMax)
    // A single remaining group keeps its own line, which is no longer than a summary.
    if (first === undefined || others.length === 0) continue
    for (const { group } of [first, ...others]) summarizedGroups.add(group)
    summaryLines.push(
      `${first.group} and ${plural(others.length, 'similar group')} (choose one with --group): ${first.verdict.main}`,
    )
  }
  const ownLines = explanations
    .filter(it => !summarizedGroups.has(it.group))
    .map(it => `${it.group}: ${formatVerdict(it.verdict)}`)
  return [...ownLines, ...summaryLines]
}

/**
 * Consumers that never commit have no rows, but the running app can derive their lag from their fetches. This returns a line for each.
 * Errors are ignored, because an app of an earlier release does not support the call.
 */
async function describeFetchLags(runningApp: RunningCluster | undefined, groups: readonly string[]): Promise<string[]> {
  const consumers = (await runningApp?.call('groups.fetchLags', { connection: 'local' }).catch(() => undefined)) ?? []
  return consumers
    .filter(it => groups.length === 0 || groups.includes(it.name))
    .map(it => `${it.name}: By fetch position, its lag in ${it.topic} is ${formatLag(it.lag, 'sentence')}. It has not committed.`)
}

function formatJson(rows: readonly TopicLag[], isWatching: boolean): string {
  const lags = rows.map(it => ({ ...it, lag: knownRecords(it.lag), lagKind: it.lag.kind }))
  return `${JSON.stringify(isWatching ? { time: new Date().toISOString(), lag: lags } : lags)}\n`
}

const partitionsColumnWidth = 10
const lagColumnWidth = 15

function formatTable(rows: readonly TopicLag[], previousLags: ReadonlyMap<string, Lag>): string {
  const widths = [widthOf(rows.map(it => it.group)), widthOf(rows.map(it => it.topic)), partitionsColumnWidth, lagColumnWidth]
  const formatChange = (topicLag: TopicLag) => {
    const { lag } = topicLag
    const previousLag = previousLags.get(toRowKey(topicLag))
    const difference = lag.kind === 'exact' && previousLag?.kind === 'exact' ? lag.records - previousLag.records : 0
    if (difference === 0) return ''
    return difference > 0 ? `+${difference}` : String(difference)
  }
  const cells = rows.map(it => [it.group, it.topic, it.partitions, formatLag(it.lag, 'plain'), formatChange(it)])
  return [['GROUP', 'TOPIC', 'PARTITIONS', 'LAG', previousLags.size === 0 ? '' : 'CHANGE'], ...cells]
    .map(it => `${row(it, widths).trimEnd()}\n`)
    .join('')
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
