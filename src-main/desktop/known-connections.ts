import { deferred } from '../base/scheduling/async.ts'
import type { ConnectionView } from '../contract/views/app.ts'
import { openedConnection } from '../connections/connections.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import type { Bridge } from '../contract/contract.ts'

/** The saved connections, for the desktop app's menus, and for addresses that are passed on when the app is launched a second time. */
export interface KnownConnections {
  readonly list: readonly ConnectionView[]
  /** The id of the connection to this address. If there is none, a temporary connection is added, which is not saved. */
  idOf(address: string): Promise<string>
}

export function knownConnections(bridge: Bridge, onChange: () => void, signal: AbortSignal): KnownConnections {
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
      const savedConnection = list.find(({ bootstrap }) => target.bootstrap.some(server => bootstrap.includes(server)))
      if (savedConnection !== undefined) return savedConnection.id
      const name = target.bootstrap[0] as string
      return (
        await bridge.call('connections.add', { name, bootstrap: [...target.bootstrap], readOnly: true, isKept: false }, signal)
      ).id
    },
  }
}
