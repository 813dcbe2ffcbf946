import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { formatAgo, formatBytes, plural } from '../../shared/text/numbers.ts'
import type { ChangesSince, ListedSnapshot, RestoredSnapshot, SnapshotView } from '../../contract/views/snapshots.ts'
import { type ClusterContext, CommandCluster, requireHost } from '../connection/command-cluster.ts'
import { connectToApp } from '../connection/running-cluster.ts'
import { joinLines } from '../shell/escaped-io.ts'
import { defineCommand } from '../shell/command.ts'
import { UsageFailure } from '../shell/failure.ts'
import { flag } from '../shell/options.ts'

const actions = {
  list: 'the snapshots, newest first, with what has changed since',
  save: 'save the cluster under the name that follows; clients keep running',
  restore: 'restore the snapshot whose name follows; the current state is saved first',
  remove: 'delete the snapshot whose name follows',
}

/** The timeout is long because, on a file system without hard links, a snapshot has to copy all log files. */
const timeoutMs = 3_600_000

export const snapshots = defineCommand({
  summary: 'Saves and restores snapshots of a local cluster.',
  options: {
    replace: flag('with save: replace a snapshot that has this name'),
  },
  actions,
  ignoresConnectionVariable: () => true,
  examples: ['save seeded', 'restore seeded'],
  async run(context) {
    const { given, io } = context
    const request = parseAction(context.rest, given.replace)
    const result = await runAction(context, request)
    if (request.action === 'restore') for (const note of (result as RestoredSnapshot).notes ?? []) io.printError(`Note: ${note}`)
    const lines = given.json ? [JSON.stringify(result ?? null)] : formatResult(request, result)
    return await io.write(joinLines(lines))
  },
})

async function runAction(context: ClusterContext, request: ReturnType<typeof parseAction>): Promise<unknown> {
  const { action, name } = request
  const cluster = await CommandCluster.find(context)
  const folder = cluster.stoppedFolder
  if (action !== 'save' && folder !== undefined && isDataDirectory(folder)) {
    const { runOffline } = await import('./offline-snapshots.ts')
    return await runOffline(folder, action, name, context.io)
  }
  return await connectToApp(await requireHost(cluster, 'snapshots')).call(`snapshots.${action}`, request, { timeoutMs })
}

const isDataDirectory = (folder: string): boolean => ['cluster.json', 'snapshots'].some(name => existsSync(join(folder, name)))

function parseAction([action = '', ...words]: readonly string[], replaces: boolean) {
  if (!Object.hasOwn(actions, action)) throw new UsageFailure(`choose one of ${Object.keys(actions).join(', ')}`)
  if (replaces && action !== 'save') throw new UsageFailure('--replace is only valid with save')
  if (action === 'list' && words.length > 0) throw new UsageFailure(`list takes only options, not ${words[0]}`)
  if (action !== 'list' && words.length !== 1)
    throw new UsageFailure(`${action} takes one name: put it in quotes if it has spaces`)
  return { action: action as keyof typeof actions, name: words[0] ?? '', replaces }
}

function formatResult({ action, name }: ReturnType<typeof parseAction>, result: unknown): string[] {
  if (action === 'remove') return [`Removed “${name}”.`]
  if (action === 'save') return [`Saved “${name}”, ${formatBytes((result as SnapshotView).bytes)}.`]
  if (action === 'restore')
    return [`Restored “${name}”. What it replaced is saved as “${(result as RestoredSnapshot).replaced.name}”.`]
  const listedSnapshots = result as readonly ListedSnapshot[]
  return listedSnapshots.length === 0 ? ['No snapshots.'] : listedSnapshots.map(formatSnapshot)
}

const formatSnapshot = ({ name, savedAtMs, bytes, problem, since }: ListedSnapshot): string =>
  `“${name}”, saved ${formatAgo(savedAtMs, Date.now())}, ${formatBytes(bytes)}. ${problem ?? `Since then: ${describeChanges(since)}.`}`

function describeChanges(since: ChangesSince): string {
  const counts: readonly (readonly [count: number | null | undefined, singularNoun: string, pluralNoun?: string])[] = [
    [since.records, 'new record'],
    [since.removedRecords, 'removed record'],
    [since.newTopics?.length, 'new topic'],
    [since.deletedTopics?.length, 'deleted topic'],
    [since.changedSettings, 'changed setting'],
    [since.newGroups?.length, 'new group'],
    [since.deletedGroups?.length, 'deleted group'],
    [since.movedGroups?.length, 'group with changed offsets', 'groups with changed offsets'],
    [since.schemaChanges, 'schema change'],
  ]
  if (counts.some(([count]) => typeof count !== 'number')) return 'unknown'
  const changes = counts.flatMap(([count, singularNoun, pluralNoun]) =>
    count === 0 ? [] : plural(count as number, singularNoun, pluralNoun),
  )
  return changes.join(', ') || 'no changes'
}
