import type { HandlersOf } from '../../base/calls/handlers.ts'
import { clearAddressTabs, readAddressTabs } from '../../settings/address-tabs.ts'
import { locateWorkspace } from '../../settings/workspace-files.ts'
import { openWorkspace } from '../../settings/workspace.ts'
import type { Workbench } from '../workbench.ts'

const releaseTimeoutMs = 2_000

export async function workspaceHandlers(workbench: Workbench): Promise<HandlersOf<'workspace'>> {
  const location = locateWorkspace(workbench.dataDirectory, workbench.open)
  const workspace = await openWorkspace({
    ...location,
    isDesktop: workbench.door === 'desktop',
    createReleaseTimeout: () => AbortSignal.timeout(releaseTimeoutMs),
    onProblem: problem => workbench.notices.add('warning', 'Saved tabs', problem),
  })
  const closing = new AbortController()
  async function forgetDeletedConnections(): Promise<void> {
    let knownIds: readonly string[] = []
    for await (const connections of workbench.connections.list.read(closing.signal)) {
      const ids = connections.filter(({ kind }) => kind !== 'practice').map(({ id }) => id)
      for (const id of knownIds) if (!ids.includes(id)) await workspace.forgetConnection(id)
      knownIds = ids
    }
  }
  const forgetting = forgetDeletedConnections()
  workbench.onClose(() => {
    closing.abort()
    return forgetting.then(workspace.settle)
  })
  /** Through a tunnel, or as the local cluster's, the same address can be another cluster. A log directory's window takes no tabs. */
  function findBootstrap(connection: string): readonly string[] {
    const { kind, route, bootstrap } = workbench.connections.get(connection)
    return kind === 'foreign' && !route && workbench.open?.kind !== 'directory' ? bootstrap : []
  }
  return {
    'workspace.addressTabs': async ({ connection }) =>
      await readAddressTabs(location.folder, connection, findBootstrap(connection)),
    async 'workspace.clearAddressTabs'({ connection }) {
      await clearAddressTabs(location.folder, findBootstrap(connection))
      return null
    },
    'workspace.open': ({ window }, { caller }) => workspace.open(window, caller),
    'workspace.save': ({ text }, { caller }) => workspace.save(text, caller).then(() => null),
  }
}
