// `lag --since`.
import { FailureError } from '../../../contract/failure.ts'
import { parseDownloadLimit } from '../records/max-download.ts'
import { formatBytes, formatCount } from '../../../shared/text/numbers.ts'
import { CommandCluster } from '../../connection/command-cluster.ts'
import type { CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { repeatableOption, text } from '../../shell/options.ts'
import { localTimeZone, printNotes } from '../records/selection-options.ts'
import { findWatchingApp, isGroupDenial, openGroupSource } from './group-source.ts'
import { formatHistory, listHeadlines, toJsonPoint, toJsonSummary } from './history-output.ts'
import { type GroupHistory, type HistorySources, parseHistoryRange, readGroupHistory } from './read-history.ts'

/** Each group costs hundreds of requests, so more must be named. */
const unnamedGroupsMax = 20

export const historyOptions = {
  group: repeatableOption('GROUP', 'only this group; may be given several times'),
  since: text('TIME', 'show the lag since this time, even if nothing was watching: 6h, 14:00 or 2026-01-31 08:00'),
  from: text('TIME', 'another name for --since'),
  until: text('TIME', 'with --since: end at this time'),
  'max-download': text('SIZE', 'with --since: read up to this much more of __consumer_offsets for each group, such as 100MB'),
}

export async function printHistory(context: CommandContext<typeof historyOptions>, since: string): Promise<void> {
  const { given, io } = context
  const timeZone = localTimeZone()
  const range = parseHistoryRange({ since, until: given.until }, { timeZone, nowMs: Date.now() }, printNotes(io))
  const bytesMax = given['max-download'] === undefined ? null : parseDownloadLimit(given['max-download'])
  const cluster = await CommandCluster.find(context)
  const source = await openGroupSource(cluster)
  const listsAll = given.group.length === 0
  const groups = listsAll ? (await source.listGroups(['streams'])).ids.toSorted() : given.group
  if (listsAll && groups.length > unnamedGroupsMax)
    throw new UsageFailure(`the cluster has ${formatCount(groups.length)} groups: choose some with --group`)
  if (groups.length === 0) io.printError('No consumer groups were found.')
  const { signal } = io
  const runningApp = await findWatchingApp((await cluster.resolve()).observer, signal)
  const sources: HistorySources = {
    app: runningApp && {
      call: (name, input) => runningApp.call(name, { ...input, connection: runningApp.connection } as never, { signal }),
    },
    rebuild: request => source.rebuildHistory(request),
  }
  const histories: GroupHistory[] = []
  for (const group of groups) {
    const past = await readGroupHistory(sources, { ...range, group, bytesMax }).catch((error: unknown) => {
      if (error instanceof FailureError && error.failure.code === 'NOT_FOUND') throw new CommandFailure(error.message)
      if (!listsAll || !isGroupDenial(error)) throw error
      io.printError(`not shown, because this user may not describe it: ${group}`)
    })
    signal.throwIfAborted()
    if (past === undefined) continue
    if (!given.json) {
      if (histories.length > 0) await io.write('\n')
      for (const headline of listHeadlines(past)) io.printError(headline)
      await io.write(formatHistory(past, timeZone))
    }
    histories.push(past)
    for (const message of new Set(past.omissions.map(it => it.message))) io.printError(`${group}: ${message}`)
    if (past.remainingBytes !== null) io.printError(`${group}: ${adviseDownload(past.remainingBytes, bytesMax ?? 0)}`)
  }
  if (!given.json) return
  await io.write(
    `${JSON.stringify(histories.map(it => ({ ...toJsonSummary(it), samples: it.history.samples.map(toJsonPoint) })))}\n`,
  )
}

/** The next run starts again from nothing, and the estimate may be low. */
function adviseDownload(remainingBytes: number, allowedBytes: number): string {
  const megabytes = Math.ceil((allowedBytes + 1.5 * remainingBytes) / 1e6)
  return `The rest is about ${formatBytes(remainingBytes)}. To read it, add --max-download ${megabytes}MB.`
}
