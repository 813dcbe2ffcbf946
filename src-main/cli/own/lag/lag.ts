import { describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { mapConcurrently } from '../../../base/async.ts'
import { isDenial } from '../../../base/missing-permission.ts'
import { runningCluster } from '../../connection/running-cluster.ts'
import { row, widthOf } from '../../shell/columns.ts'
import { command } from '../../shell/command.ts'
import { listConsumerGroups } from '../../kafka/groups/consumer-groups.ts'
import { GroupDiagnoses, formatVerdict, fetchLags, totalLagOf } from './group-diagnoses.ts'
import { flag, texts, integer } from '../../shell/options.ts'

const defaultIntervalMs = 2_000
const concurrentDiagnosesMax = 8
const clearScreen = '\u001b[H\u001b[2J'

export const lag = command({
  summary: 'Shows the lag of consumer groups by topic, and explains its cause.',
  options: {
    group: texts('GROUP', 'only this group; may be given several times'),
    watch: flag('keep running and show changes until Ctrl-C'),
    every: integer('MS', 'with --watch: the refresh interval (default: 2000)'),
  },
  example: '--watch',
  async run(context) {
    const { given, io } = context
    const client = await context.connect()
    const before = new Map<string, number | null>()
    const running = given.json ? undefined : await runningCluster(context, { client }).catch(() => undefined)
    const diagnoses = new GroupDiagnoses(client, running)
    const fetchRows = async () => {
      const groups = given.group.length > 0 ? given.group : (await listConsumerGroups(client, ['streams'])).map(it => it.groupId)
      const denied: string[] = []
      const rows = await Promise.all(
        groups.map(async groupId => {
          try {
            return lagOf(groupId, await fetchLags(client, await describeGroup(client, groupId)))
          } catch (error) {
            // A listed group may be forbidden, or may have been deleted in the meantime.
            const isDeleted = error instanceof KafkaClientError && error.code === 'GROUP_ID_NOT_FOUND'
            if (given.group.length > 0 || !(isDeleted || isDenial(error))) throw error
            if (!isDeleted) denied.push(groupId)
            return []
          }
        }),
      )
      if (denied.length > 0 && before.size === 0)
        io.printError(`not shown, because this user may not describe them: ${denied.sort().join(', ')}`)
      return rows.flat()
    }
    do {
      const rows = await fetchRows()
      if (given.json) await io.write(`${JSON.stringify(given.watch ? { time: new Date().toISOString(), lag: rows } : rows)}\n`)
      else await io.write(`${given.watch && io.isTerminal ? clearScreen : ''}${tableOf(rows, before)}`)
      for (const { group, topic, removed } of before.size === 0 && !given.json ? rows : [])
        if (removed !== undefined) io.printError(`${group} never consumed ${removed} records of ${topic} that have been removed`)
      for (const reason of given.json ? [] : await reasonsFor(rows, diagnoses, io.signal)) io.printError(reason)
      for (const it of rows) before.set(`${it.group} ${it.topic}`, it.lag)
      if (given.watch) await pause(given.every ?? defaultIntervalMs, io.signal)
    } while (given.watch && !io.signal.aborted)
  },
})

interface TopicLag {
  readonly group: string
  readonly topic: string
  /** A lower bound if the lag of some partitions is unknown, and null instead of 0 in that case. */
  readonly lag: number | null
  readonly unknownPartitions?: number
  readonly partitions: number
  /** Unread records that retention has removed. */
  readonly removed?: number
}

/** The lag per topic. */
function lagOf(group: string, offsets: Awaited<ReturnType<typeof fetchLags>>): readonly TopicLag[] {
  return groupByTopic(offsets).map(([topic, some]) => {
    const removed = some.reduce((total, it) => total + it.removed, 0)
    const unknownPartitions = some.filter(it => it.isUnknown).length
    return {
      group,
      topic,
      lag: totalLagOf(some),
      partitions: some.length,
      ...(unknownPartitions > 0 && { unknownPartitions }),
      ...(removed > 0 && { removed }),
    }
  })
}

/** Returns an explanation for each group with lag or findings. Groups that cannot be diagnosed, such as deleted ones, are skipped. */
async function reasonsFor(rows: readonly TopicLag[], diagnoses: GroupDiagnoses, signal: AbortSignal): Promise<string[]> {
  diagnoses.keepOnly(new Set(rows.map(it => it.group)))
  const troubled = await diagnoses.troubled()
  const groups = [...new Set(rows.filter(it => it.lag !== 0 || troubled.has(it.group)).map(it => it.group))]
  const lines = await mapConcurrently(groups, concurrentDiagnosesMax, async group => {
    const verdict = await diagnoses.verdictOn(group, signal).catch(() => undefined)
    return verdict === undefined ? [] : [`${group}: ${formatVerdict(verdict)}`]
  })
  return lines.flat()
}

function tableOf(rows: readonly TopicLag[], before: ReadonlyMap<string, number | null>): string {
  const widths = [widthOf(rows.map(it => it.group)), widthOf(rows.map(it => it.topic)), 10, 15]
  const change = (it: TopicLag) => {
    const difference = it.lag === null ? 0 : it.lag - (before.get(`${it.group} ${it.topic}`) ?? it.lag)
    return difference > 0 ? `+${difference}` : difference < 0 ? String(difference) : ''
  }
  const lagText = (it: TopicLag) => (it.lag === null ? 'unknown' : `${it.unknownPartitions === undefined ? '' : '>='}${it.lag}`)
  const cells = rows.map(it => [it.group, it.topic, it.partitions, lagText(it), change(it)])
  return [['GROUP', 'TOPIC', 'PARTITIONS', 'LAG', before.size === 0 ? '' : 'CHANGE'], ...cells]
    .map(it => `${row(it, widths).trimEnd()}\n`)
    .join('')
}

const pause = (delayMs: number, signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    const timer = setTimeout(resolve, delayMs)
    signal.addEventListener('abort', () => (clearTimeout(timer), resolve()), { once: true })
  })
