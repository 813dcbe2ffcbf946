import { deferred } from '../base/scheduling/async.ts'
import type { ConnectionView } from '../contract/views/app.ts'
import { localConnection, openedConnection } from '../connections/connections.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import type { Bridge } from '../contract/contract.ts'

/** The saved connections, for the desktop app's menus, and for the addresses that it is asked to show. */
export interface KnownConnections {
  readonly list: readonly ConnectionView[]
  /** The id of the connection to this address. If there is none, a temporary connection is added, which is not saved. */
  idOf(address: string): Promise<string>
}

/** Who is listening at one of the local cluster's addresses. While the cluster is stopped, its ports are left to other programs. */
export type LocalAddressUser = 'cluster' | 'other' | 'nobody'

interface KnownConnectionsOptions {
  readonly onChange: () => void
  readonly findLocalAddressUser: (address: string) => Promise<LocalAddressUser>
  readonly signal: AbortSignal
}

/** Chooses among the connections to one address. A saved one has the TLS settings, login and tunnel that a temporary one lacks. */
function chooseConnection(ids: readonly string[], localAddressUser: LocalAddressUser | undefined): string | undefined {
  if (localAddressUser === 'cluster') return localConnection
  const others = ids.filter(id => id !== localConnection)
  const saved = others.find(id => !id.startsWith(openedConnection))
  return saved ?? (localAddressUser === 'nobody' ? localConnection : others[0])
}

export function knownConnections(
  bridge: Bridge,
  { onChange, findLocalAddressUser, signal }: KnownConnectionsOptions,
): KnownConnections {
  let list: readonly ConnectionView[] = []
  const firstListLoaded = deferred<void>()
  const watchConnections = async () => {
    for await (const latestList of bridge.stream('connections.watch', undefined, signal)) {
      list = latestList
      firstListLoaded.resolve()
      onChange()
    }
  }
  // Stop waiting for the list if the stream ends or fails without one.
  watchConnections().then(firstListLoaded.resolve, () => firstListLoaded.resolve())
  return {
    get list() {
      return list
    },
    async idOf(address) {
      const target = parseOpenTarget(address)
      // A log directory is opened in an instance of the app of its own, where it is the connection with this fixed id.
      if (target.kind === 'directory') return openedConnection
      // If the app was started by a link, this call comes before the first list has arrived.
      await firstListLoaded.promise
      const findServer = (view: ConnectionView) => target.bootstrap.find(server => view.bootstrap.includes(server))
      const local = list.find(({ id }) => id === localConnection)
      const localAddress = local && findServer(local)
      const localAddressUser = localAddress === undefined ? undefined : await findLocalAddressUser(localAddress)
      const ids = list.filter(view => findServer(view) !== undefined).map(({ id }) => id)
      const chosen = chooseConnection(ids, localAddressUser)
      if (chosen !== undefined) return chosen
      const name = target.bootstrap[0] as string
      const temporary = { name, bootstrap: [...target.bootstrap], readOnly: true, isKept: false, isOpened: true }
      return (await bridge.call('connections.add', temporary, signal)).id
    },
  }
}
