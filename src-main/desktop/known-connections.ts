import { deferred } from '../base/scheduling/async.ts'
import type { ConnectionView } from '../contract/views/app.ts'
import { openedConnection } from '../connections/connections.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import type { Bridge } from '../contract/contract.ts'

/** The saved connections, for the menus and for requests from a second instance. */
export interface KnownConnections {
  readonly list: readonly ConnectionView[]
  /** The id of the connection to this address. If there is none, a temporary connection is added, which is not saved. */
  idOf(address: string): Promise<string>
}

export function knownConnections(bridge: Bridge, onChange: () => void, signal: AbortSignal): KnownConnections {
  let list: readonly ConnectionView[] = []
  const loaded = deferred<void>()
  const follow = async () => {
    for await (const next of bridge.stream('connections.watch', undefined, signal)) {
      list = next
      loaded.resolve()
      onChange()
    }
  }
  follow().then(loaded.resolve, () => loaded.resolve())
  return {
    get list() {
      return list
    },
    async idOf(address) {
      const target = parseOpenTarget(address)
      // A log directory gets its own instance, which shows nothing else.
      if (target.kind === 'directory') return openedConnection
      // A link that has started the app gets here before the list.
      await loaded.promise
      const known = list.find(({ bootstrap }) => target.bootstrap.some(one => bootstrap.includes(one)))
      if (known !== undefined) return known.id
      const name = target.bootstrap[0] as string
      return (
        await bridge.call('connections.add', { name, bootstrap: [...target.bootstrap], readOnly: true, isKept: false }, signal)
      ).id
    },
  }
}
