// A *pin* tells a client which cluster id to expect, so that the client notices when an address leads to another cluster than before.
// The client calls `expectedId` to check a broker's cluster id, and `learn` with the id that it has found. `advice` is added to the error
// if the ids differ. This file creates the pins of the connections that the CLI shares with the app.
import type { ConnectionProfile } from '../../settings/settings-files.ts'
import { defaultFolder } from './default-folder.ts'
import type { CommandIo } from '../shell/io.ts'
import { type ClusterId, type ClusterPin, createMismatches } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import { shellText } from '../../shared/text/shell-text.ts'
import { openClusterIds } from '../../settings/cluster-ids.ts'

type PinnedConnection = Pick<ConnectionProfile, 'id' | 'name' | 'bootstrap' | 'readOnly' | 'security' | 'route' | 'registry'>

/** The cluster id of a saved connection is stored in the app's data directory, where the app may change it at any time. */
export function createSavedPin(saved: PinnedConnection, io: CommandIo): ClusterPin {
  const storedIds = openClusterIds(defaultFolder(io), io.printError)
  // The last id is kept, so that a running command still expects the same cluster after the connection has been removed or edited.
  let lastId: ClusterId | undefined
  return {
    expectedId() {
      storedIds.refresh()
      const id = storedIds.read(saved)
      if (id !== undefined) lastId = id
      return lastId
    },
    learn(id) {
      if (lastId === undefined) lastId = storedIds.learn(saved, id)
      return lastId
    },
    mismatches: createMismatches(),
    advice: `If this is intended, run \`brokerbench cluster accept-id -c ${shellText(saved.name)}\`.`,
  }
}

/** The local cluster's id is never stored with a connection. `readId` reads it from the cluster's own files, if there are any. */
export function createLocalPin(readId: () => string | undefined): ClusterPin {
  let lastId: ClusterId | undefined
  return {
    expectedId() {
      lastId = readId() ?? lastId
      return lastId
    },
    learn: id => (lastId ??= id),
    mismatches: null,
    advice: 'If the local cluster was reset, run the command again. Otherwise, check whether another program is using its ports.',
  }
}
