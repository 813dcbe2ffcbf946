import type { HandlersOf } from '../../base/calls/handlers.ts'
import { watched } from '../../base/scheduling/watch.ts'
import type { ListedSnapshot } from '../../contract/views/snapshots.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { SnapshotList } from '../../local-cluster/snapshots/snapshot-list.ts'
import type { ApiContext } from '../workbench.ts'

const refreshMs = 3_000

/**
 * Handles the calls about the local cluster's snapshots. Unlike most handlers, these do not load the app's shared services (the
 * *workbench*), because that would take longer than a restore.
 */
export function snapshotHandlers(context: ApiContext): HandlersOf<'snapshots'> {
  // The host runs the local cluster. Without a local cluster, `host` is undefined and `requireHost` throws.
  const { host, requireHost, runExclusively } = context
  const list = host && new SnapshotList(host)
  return {
    'snapshots.list': async () => {
      const readSnapshots = list?.reader()
      return (await readSnapshots?.()) ?? []
    },
    async *'snapshots.watch'(_input, { signal }) {
      if (list === undefined) yield []
      else yield* watchSnapshots(requireHost(), list.reader(), signal)
    },
    // `replace` is an alias of `replaces`, named after the CLI's flag.
    'snapshots.save': ({ name, replaces, replace = false }) =>
      runExclusively('a snapshot is being saved', () => requireHost().snapshots.save(name, { replaces: replaces || replace })),
    async 'snapshots.restore'({ name }) {
      const restored = await runExclusively('a snapshot is being restored', () => requireHost().snapshots.restore(name))
      await context.waitForRegistry?.()
      return restored
    },
    'snapshots.rename': ({ name, to }) => requireHost().snapshots.rename(name, to),
    async 'snapshots.remove'({ name }) {
      await requireHost().snapshots.remove(name)
      return null
    },
  }
}

/** Yields the list at once, after each change, and every `refreshMs`, because its differences from the running cluster change too. */
async function* watchSnapshots({ snapshots }: ClusterHost, read: () => Promise<ListedSnapshot[]>, signal: AbortSignal) {
  // Used only as a signal: each `set` wakes up the loop below, and several during one read count as one.
  const refreshTrigger = watched(undefined)
  const timer = setInterval(() => refreshTrigger.set(undefined), refreshMs)
  const changeListener = new AbortController()
  void (async () => {
    for await (const _ of snapshots.changes.read(changeListener.signal)) refreshTrigger.set(undefined)
  })()
  try {
    for await (const _ of refreshTrigger.read(signal)) yield await read()
  } finally {
    clearInterval(timer)
    changeListener.abort()
  }
}
