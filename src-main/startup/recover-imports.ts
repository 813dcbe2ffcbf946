import type { Notices } from '../base/notices.ts'
import { messageOf } from '../base/process/process-end.ts'
import type { ClusterHost } from '../local-cluster/cluster-host.ts'
import { recoverImport } from '../transfer/slices/import/recover-import.ts'
import { withContentsTarget } from './contents/contents-target.ts'

/**
 * Cleans up after imports that were interrupted by a crash. Each has left a journal file with its steps. A failure becomes a notice and
 * does not prevent startup.
 */
export async function recoverImports(
  journalPaths: readonly string[],
  host: ClusterHost,
  registryUrl: string | undefined,
  notices: Notices,
): Promise<void> {
  const warn = (detail: string) => notices.add('warning', 'Interrupted import', detail, 'local')
  for (const path of journalPaths)
    try {
      await withContentsTarget({ host, registryUrl, isEphemeral: false }, async target => {
        const notes = await recoverImport(path, target)
        if (notes.length > 0) warn(notes.join(' '))
      })
    } catch (error) {
      warn(
        `The steps in ${path} could not be cleaned up: ${messageOf(error)}. The next start tries again, unless you delete that file.`,
      )
    }
}
