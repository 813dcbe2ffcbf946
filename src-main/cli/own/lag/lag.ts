import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { isDenial } from '../../../base/missing-permission.ts'
import { type RunningCluster, runningCluster } from '../../connection/running-cluster.ts'
import { row, widthOf } from '../../shell/columns.ts'
import { command } from '../../shell/command.ts'
import { listConsumerGroups } from '../../kafka/groups/consumer-groups.ts'
import { describeGroups } from '../../kafka/groups/read-groups.ts'
import { fetchLagsOfGroups, type PrintedLag, sumPartitionLags } from './fetch-lags.ts'
import { GroupDiagnoses, formatVerdict } from './group-diagnoses.ts'
import { flag, texts, typedInteger } from '../../shell/options.ts'
import type { GroupDiagnosis, Verdict } from '../../../contract/views/findings.ts'
import { formatLag, isCaughtUp, knownRecords, type Lag, sumLags } from '../../../contract/lag.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { findOfflineCoordinators } from '../../../sampling/groups/offline-coordinators.ts'

const defaultIntervalMs = 2_000
const concurrentDiagnosesMax = 8
/** A diagnosis needs several requests of its own. */
const diagnosesMax = 100
/** Further groups with the same kind of explanation are only counted. */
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
    const { given, io } = context
    const client = await context.connect()
    const before = new Map<string, Lag>()
    const running = given.json ? undefined : await runningCluster(context, { client }).catch(() => undefined)
    const diagnoses = new GroupDiagnoses(client, running)
    const fetchRows = async () => {
      const groups = given.group.length > 0 ? given.group : await listConsumerGroups(client, ['streams'])
      const denied: string[] = []
      const rows: (readonly TopicLag[])[] = []
      for await (const batch of describeGroups(client, groups))
        for (const result of await fetchLagsOfGroups(client, batch)) {
          if ('lags' in result) rows.push(lagOf(result.groupId, result.lags))
          // A listed group may be forbidden, or may have been deleted in the meantime.
          else if (given.group.length === 0 && isDenial(result.error)) denied.push(result.groupId)
          else if (given.group.length > 0 || result.error.code !== 'GROUP_ID_NOT_FOUND') throw result.error
        }
      if (denied.length > 0 && before.size === 0)
        io.printError(`not shown, because this user may not describe them: ${denied.sort().join(', ')}`)
      const offline = given.group.length > 0 ? [] : findOfflineCoordinators(await client.refresh(null))
      for (const [brokerId, state] of offline) io.printError(`not shown: the groups of broker ${brokerId}, which ${state}`)
      return rows.flat()
    }
    do {
      const atMs = Date.now()
      const fetched = await fetchRows()
      const { rows, reasons } = given.json
        ? { rows: fetched, reasons: [] }
        : await explainLags(fetched, atMs, diagnoses, io.signal, given.group.length > 0 ? diagnosesMax : similarReasonsMax)
      const json = rows.map(it => ({ ...it, lag: knownRecords(it.lag), lagKind: it.lag.kind }))
      if (given.json) await io.write(`${JSON.stringify(given.watch ? { time: new Date().toISOString(), lag: json } : json)}\n`)
      else await io.write(`${given.watch && io.isTerminal ? clearScreen : ''}${tableOf(rows, before)}`)
      for (const { group, topic, removed } of before.size === 0 && !given.json ? rows : [])
        if (removed !== undefined) io.printError(`${group} never consumed ${removed} records of ${topic} that have been removed`)
      for (const reason of reasons) io.printError(reason)
      for (const line of await describeFetchLags(running, given.group)) io.printError(line)
      for (const it of rows) before.set(`${it.group} ${it.topic}`, it.lag)
      if (given.watch) await pause(given.every ?? defaultIntervalMs, io.signal)
    } while (given.watch && !io.signal.aborted)
  },
})

interface TopicLag {
  readonly group: string
  readonly topic: string
  readonly lag: Lag
  readonly unknownPartitions?: number
  readonly partitions: number
  /** Unread records that retention has removed. */
  readonly removed?: number
}

/** The lag per topic. */
function lagOf(group: string, offsets: readonly PrintedLag[]): readonly TopicLag[] {
  return groupByTopic(offsets).map(([topic, some]) => {
    const removed = some.reduce((total, it) => total + it.removed, 0)
    const unknownPartitions = some.filter(it => it.isUnknown).length
    return {
      group,
      topic,
      lag: sumPartitionLags(some),
      partitions: some.length,
      ...(unknownPartitions > 0 && { unknownPartitions }),
      ...(removed > 0 && { removed }),
    }
  })
}

/**
 * Explains the groups with findings or the highest lag, unless they cannot be diagnosed. Its rows, which were read at `atMs`, take their lag from the
 * diagnosis, so that the table and the explanation agree on a busy topic.
 */
export async function explainLags(
  rows: readonly TopicLag[],
  atMs: number,
  diagnoses: Pick<GroupDiagnoses, 'keepOnly' | 'troubled' | 'diagnoseSince'>,
  signal: AbortSignal,
  similarMax: number = similarReasonsMax,
): Promise<{ readonly rows: readonly TopicLag[]; readonly reasons: readonly string[] }> {
  diagnoses.keepOnly(new Set(rows.map(it => it.group)))
  const troubled = await diagnoses.troubled()
  const candidates = [...groupedBy(rows, it => it.group)]
    .filter(([group, own]) => troubled.has(group) || own.some(it => !isCaughtUp(it.lag)))
    .map(([group, own]) => ({ group, lag: sumLags(own.map(it => it.lag)) }))
  const rank = ({ group, lag }: (typeof candidates)[number]) =>
    troubled.has(group) ? Number.MAX_VALUE : (knownRecords(lag) ?? 0)
  const skipped = new Set(candidates.toSorted((one, other) => rank(other) - rank(one)).slice(diagnosesMax))
  const explained = candidates.filter(it => !skipped.has(it))
  const results = await mapConcurrently(explained, concurrentDiagnosesMax, async ({ group, lag }) => {
    const diagnosis = await diagnoses.diagnoseSince(group, { atMs, lag }, signal).catch(() => undefined)
    return diagnosis === undefined ? [] : [[group, diagnosis] as const]
  })
  const byGroup = new Map(results.flat())
  const lags = new Map([...byGroup].map(([group, { topicLags }]) => [group, new Map(topicLags?.map(it => [it.topic, it.lag]))]))
  const reasons = formatReasons(byGroup, similarMax)
  if (skipped.size > 0) reasons.push(`not explained: ${plural(skipped.size, 'group')} with less lag; choose one with --group`)
  return {
    rows: rows.map(it => ({ ...it, lag: lags.get(it.group)?.get(it.topic) ?? it.lag })),
    reasons,
  }
}

/** Verdicts without a finding have no id, but those of one kind differ only in their numbers. */
const classifyVerdict = ({ finding, main }: Verdict): string => finding?.id ?? main.replaceAll(/\d[\d,.]*/g, '#')

/** One line per group. Beyond `similarMax` of one kind, the groups with less lag share a line. */
function formatReasons(diagnoses: ReadonlyMap<string, GroupDiagnosis>, similarMax: number): string[] {
  const all = [...diagnoses].map(([group, { verdict, lag }]) => ({ group, verdict, records: knownRecords(lag) ?? 0 }))
  const surpluses = [...groupedBy(all, it => classifyVerdict(it.verdict)).values()]
    .map(similar => similar.toSorted((one, other) => other.records - one.records).slice(similarMax))
    .filter(surplus => surplus.length > 1)
  const omitted = new Set(surpluses.flat())
  const summaries = surpluses.flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : `${first.group} and ${plural(others.length, 'similar group')} (choose one with --group): ${first.verdict.main}`,
  )
  return [...all.filter(it => !omitted.has(it)).map(it => `${it.group}: ${formatVerdict(it.verdict)}`), ...summaries]
}

/** Consumers that never commit have no rows. An app of an earlier release does not know the call. */
async function describeFetchLags(running: RunningCluster | undefined, groups: readonly string[]): Promise<string[]> {
  const consumers = (await running?.call('groups.fetchLags', { connection: 'local' }).catch(() => undefined)) ?? []
  return consumers
    .filter(it => groups.length === 0 || groups.includes(it.name))
    .map(it => `${it.name}: By fetch position, its lag in ${it.topic} is ${formatLag(it.lag, 'sentence')}. It has not committed.`)
}

function tableOf(rows: readonly TopicLag[], before: ReadonlyMap<string, Lag>): string {
  const widths = [widthOf(rows.map(it => it.group)), widthOf(rows.map(it => it.topic)), 10, 15]
  const change = (it: TopicLag) => {
    const earlier = before.get(`${it.group} ${it.topic}`)
    const difference = it.lag.kind === 'exact' && earlier?.kind === 'exact' ? it.lag.records - earlier.records : 0
    return difference > 0 ? `+${difference}` : difference < 0 ? String(difference) : ''
  }
  const cells = rows.map(it => [it.group, it.topic, it.partitions, formatLag(it.lag, 'plain'), change(it)])
  return [['GROUP', 'TOPIC', 'PARTITIONS', 'LAG', before.size === 0 ? '' : 'CHANGE'], ...cells]
    .map(it => `${row(it, widths).trimEnd()}\n`)
    .join('')
}

const pause = (delayMs: number, signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    const timer = setTimeout(resolve, delayMs)
    signal.addEventListener('abort', () => (clearTimeout(timer), resolve()), { once: true })
  })
