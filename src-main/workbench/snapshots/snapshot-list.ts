import type { ListedSnapshot } from '../../contract/views/snapshots.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { brokersFolderOf, type SavedSnapshot, savedSnapshots } from '../../local-cluster/snapshots/saved-snapshots.ts'
import { changesSince, type ClusterState } from './changes-since.ts'
import { stateReader, type StateReader } from './stored-state.ts'

/** Lists the snapshots with what has changed since. Each snapshot is read once. */
export class SnapshotList {
  readonly #host: ClusterHost
  /** By folder, for those that were listed last. */
  #saved = new Map<string, Promise<ClusterState | undefined>>()

  constructor(host: ClusterHost) {
    this.#host = host
  }

  /** Returns a function that lists them. Call it again to read only what brokers have added meanwhile. */
  reader(): () => Promise<ListedSnapshot[]> {
    let present: { readonly of: string; readonly read: StateReader } | undefined
    return async () => {
      const { shape, snapshots } = this.#host
      const all = savedSnapshots(shape.dataDirectory)
      this.#saved = new Map(all.map(it => [it.folder, this.#saved.get(it.folder) ?? stateOf(it)]))
      const states = Promise.all(this.#saved.values())
      // After a reset or a restore, the same names are other files.
      const of = `${shape.clusterId} ${snapshots.changes.value}`
      if (present?.of !== of) present = { of, read: stateReader(shape.dataDirectory) }
      const now = all.length === 0 ? undefined : await present.read(shape.chosen ?? {})
      const then = await states
      return all.map(({ view }, at) => ({ ...view, since: changesSince(then[at], now) }))
    }
  }
}

const stateOf = async ({ folder, description }: SavedSnapshot): Promise<ClusterState | undefined> =>
  description && (await stateReader(brokersFolderOf(folder))(description.cluster.properties))
