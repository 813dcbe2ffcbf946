import type { HandlersOf } from '../../base/calls/handlers.ts'
import { watched } from '../../base/scheduling/watch.ts'
import type { ListedSnapshot } from '../../contract/views/snapshots.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { SnapshotList } from '../../local-cluster/snapshots/snapshot-list.ts'
import type { ApiContext } from '../workbench.ts'

const refreshMs = 3_000

/** Does not open the workbench, because that would take longer than a restore. */
export function snapshotHandlers(context: ApiContext): HandlersOf<'snapshots'> {
  const { host: known, requireHost: host, runExclusively } = context
  const list = known && new SnapshotList(known)
  return {
    'snapshots.list': async () => (await list?.reader()()) ?? [],
    async *'snapshots.watch'(_input, { signal }) {
      if (list === undefined) yield []
      else yield* watchSnapshots(host(), list.reader(), signal)
    },
    'snapshots.save': ({ name, replaces, replace = false }) =>
      runExclusively('a snapshot is being saved', () => host().snapshots.save(name, { replaces: replaces || replace })),
    async 'snapshots.restore'({ name }) {
      const restored = await runExclusively('a snapshot is being restored', () => host().snapshots.restore(name))
      await context.waitForRegistry?.()
      return restored
    },
    'snapshots.rename': ({ name, to }) => host().snapshots.rename(name, to),
    async 'snapshots.remove'({ name }) {
      await host().snapshots.remove(name)
      return null
    },
  }
}

async function* watchSnapshots({ snapshots }: ClusterHost, read: () => Promise<ListedSnapshot[]>, signal: AbortSignal) {
  const due = watched(undefined)
  const timer = setInterval(() => due.set(undefined), refreshMs)
  const ended = new AbortController()
  void (async () => {
    for await (const _ of snapshots.changes.read(ended.signal)) due.set(undefined)
  })()
  try {
    for await (const _ of due.read(signal)) yield await read()
  } finally {
    clearInterval(timer)
    ended.abort()
  }
}
