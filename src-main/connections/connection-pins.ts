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
  readonly stored: Omit<ClusterIds, 'refresh' | 'watch'>
  readonly localClusterId: () => string | undefined
}

const advice = 'If this is intended, accept the new cluster for this connection.'

export function connectionPins({ connections, stored, localClusterId }: PinSources): ConnectionPins {
  /** The ids that this process uses. They only change together with the clients, so `stored` may be ahead for a moment. */
  const inUse = new Map<string, { readonly address: string; readonly id: ClusterId }>()
  const mismatchesOf = new Map<string, Mismatches>()
  const listeners = new Set<(connection: string) => void>()
  const getMismatches = (connection: string): Mismatches => {
    const mismatches = mismatchesOf.get(connection) ?? createMismatches([], () => listeners.forEach(notify => notify(connection)))
    mismatchesOf.set(connection, mismatches)
    return mismatches
  }
  const find = (connection: string) => connections.list.value.find(it => it.id === connection)
  const foreignPin = (connection: string): ClusterPin => {
    const view = connections.get(connection)
    const address = addressKey(view)
    const isCurrent = () => {
      const now = find(connection)
      return now !== undefined && addressKey(now) === address
    }
    const use = (id: ClusterId) => {
      inUse.set(connection, { address, id })
      return id
    }
    const expectedId = () => {
      const used = inUse.get(connection)
      if (used?.address === address) return used.id
      const id = isCurrent() ? stored.read(view) : undefined
      return id === undefined ? undefined : use(id)
    }
    const learn = (id: ClusterId) => {
      const known = expectedId()
      if (known !== undefined) return known
      // A client of the previous address must not overwrite the id of the new one.
      if (!isCurrent()) return id
      return use(isSaved(connection) ? stored.learn(view, id) : id)
    }
    const mismatches: Mismatches = { list: () => getMismatches(connection).list(), add: it => getMismatches(connection).add(it) }
    return { expectedId, learn, mismatches, advice }
  }
  return {
    of: connection => (connection === localConnection ? localPin(localClusterId) : foreignPin(connection)),
    accept(connection, id) {
      const view = connections.get(connection)
      if (view.kind !== 'foreign') throw refused('Only a connection to another cluster can accept a new cluster.')
      if (foreignPin(connection).expectedId() === id) return false
      if (isSaved(connection)) stored.accept(view, id)
      inUse.set(connection, { address: addressKey(view), id })
      return true
    },
    clearMismatches: connection => getMismatches(connection).list().length > 0 && mismatchesOf.delete(connection),
    onMismatch: listener => void listeners.add(listener),
    remove(connection) {
      inUse.delete(connection)
      stored.remove(connection)
    },
    adoptStored() {
      const changed = [...inUse].filter(([connection, used]) => {
        const view = find(connection)
        const id = view !== undefined && addressKey(view) === used.address ? stored.read(view) : undefined
        return id !== undefined && id !== used.id
      })
      for (const [connection] of changed) inUse.delete(connection)
      return changed.map(([connection]) => connection)
    },
  }
}

const isSaved = (connection: string): boolean => !connection.startsWith(openedConnection)

/** The app knows the id of its own cluster, so a reset needs no confirmation, and another cluster on its port is never accepted. */
export const localPin = (localClusterId: () => string | undefined): ClusterPin => ({
  expectedId: localClusterId,
  learn: id => localClusterId() ?? id,
  mismatches: null,
  movesClients: true,
  advice: 'Check whether another program is using the ports of the local cluster.',
})
