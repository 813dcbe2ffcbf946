// A connection is *pinned* to the cluster id that it sees first, so that the app notices when its address later leads to another cluster.
// Such a discovery is a *mismatch*. Clients then stop logging in at that address, until the user retries or accepts the new cluster.
import { type ClusterId, type ClusterPin, createMismatches, type Mismatches } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { refused } from '../base/failures.ts'
import { addressKey, type ClusterIds } from '../settings/cluster-ids.ts'
import { type Connections, localConnection, openedConnection } from './connections.ts'

/** Pins each connection to a cluster id, for the main process, its workers and its proxy. */
export interface ConnectionPins {
  /** The pin for the connection's current address. Throws NOT_FOUND. */
  of(connection: string): ClusterPin
  /** Pins a different cluster, after the user has confirmed it. Returns false if it is pinned already. Throws NOT_FOUND and REFUSED. */
  accept(connection: string, clusterId: ClusterId): boolean
  /** Allows logins again, after the user has acted. Returns false if there was no mismatch. */
  clearMismatches(connection: string): boolean
  onMismatch(listener: (connection: string) => void): void
  remove(connection: string): void
  /** Adopts the ids that the CLI or another instance of the app has accepted. Returns the connections whose cluster has changed. */
  adoptStored(): readonly string[]
}

interface PinSources {
  readonly connections: Pick<Connections, 'get' | 'list'>
  /** The ids on disk, which are shared with the CLI and with other instances of the app. */
  readonly stored: Omit<ClusterIds, 'refresh' | 'watch'>
  readonly localClusterId: () => string | undefined
}

const advice = 'If this is intended, accept the new cluster for this connection.'

export function connectionPins({ connections, stored, localClusterId }: PinSources): ConnectionPins {
  /** The id that this process's clients expect, by connection. If another process stores a new one, `adoptStored` switches to it. */
  const idsInUse = new Map<string, { readonly address: string; readonly id: ClusterId }>()
  const mismatchesByConnection = new Map<string, Mismatches>()
  const listeners = new Set<(connection: string) => void>()
  const getMismatches = (connection: string): Mismatches => {
    const mismatches =
      mismatchesByConnection.get(connection) ?? createMismatches([], () => listeners.forEach(notify => notify(connection)))
    mismatchesByConnection.set(connection, mismatches)
    return mismatches
  }
  const findConnection = (connection: string) => connections.list.value.find(it => it.id === connection)
  /** Creates the pin for any connection but the local one. It only applies to the address that the connection has now. */
  const createRemotePin = (connection: string): ClusterPin => {
    const view = connections.get(connection)
    const address = addressKey(view)
    const isAddressCurrent = () => {
      const currentView = findConnection(connection)
      return currentView !== undefined && addressKey(currentView) === address
    }
    const rememberId = (id: ClusterId) => {
      idsInUse.set(connection, { address, id })
      return id
    }
    const expectedId = () => {
      const idInUse = idsInUse.get(connection)
      if (idInUse?.address === address) return idInUse.id
      const id = isAddressCurrent() ? stored.read(view) : undefined
      return id === undefined ? undefined : rememberId(id)
    }
    // A client calls this with the id that it has found. It returns the id that is pinned from now on.
    const learn = (id: ClusterId) => {
      const pinnedId = expectedId()
      if (pinnedId !== undefined) return pinnedId
      // A client of the previous address must not overwrite the id of the new one.
      if (!isAddressCurrent()) return id
      return rememberId(isSaved(connection) ? stored.learn(view, id) : id)
    }
    const mismatches: Mismatches = { list: () => getMismatches(connection).list(), add: it => getMismatches(connection).add(it) }
    return { expectedId, learn, mismatches, advice }
  }
  return {
    of: connection => (connection === localConnection ? localPin(localClusterId) : createRemotePin(connection)),
    accept(connection, id) {
      const view = connections.get(connection)
      if (view.kind !== 'foreign') throw refused('Only a connection to another cluster can accept a new cluster.')
      if (createRemotePin(connection).expectedId() === id) return false
      if (isSaved(connection)) stored.accept(view, id)
      idsInUse.set(connection, { address: addressKey(view), id })
      return true
    },
    clearMismatches: connection => getMismatches(connection).list().length > 0 && mismatchesByConnection.delete(connection),
    onMismatch: listener => void listeners.add(listener),
    remove(connection) {
      idsInUse.delete(connection)
      stored.remove(connection)
    },
    adoptStored() {
      const changed = [...idsInUse].filter(([connection, idInUse]) => {
        const view = findConnection(connection)
        const id = view !== undefined && addressKey(view) === idInUse.address ? stored.read(view) : undefined
        return id !== undefined && id !== idInUse.id
      })
      for (const [connection] of changed) idsInUse.delete(connection)
      return changed.map(([connection]) => connection)
    },
  }
}

/** Connections that are only open for this session, such as one from the command line, have ids with the prefix `openedConnection`. */
const isSaved = (connection: string): boolean => !connection.startsWith(openedConnection)

/** The app knows the id of its own cluster, so a reset needs no confirmation, and another cluster on its port is never accepted. */
export const localPin = (localClusterId: () => string | undefined): ClusterPin => ({
  expectedId: localClusterId,
  learn: id => localClusterId() ?? id,
  mismatches: null,
  // Running clients switch to the new id after a reset.
  movesClients: true,
  advice: 'Check whether another program is using the ports of the local cluster.',
})
