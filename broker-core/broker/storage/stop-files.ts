import { encodeEpochs } from './checkpoints.ts'
import { cleanShutdownName } from './directory-opening.ts'
import type { LogContext } from './log-context.ts'
import type { StopFiles } from './log-directory-port.ts'
import type { Log } from './log.ts'
import { formatCleanShutdown } from './meta-properties.ts'
import { encodeProducerSnapshot } from './producer-snapshot.ts'
import { segmentFileName } from '../../kafka/model/file-names.ts'

/**
 * Prepares a directory for being copied with links while its broker stands still: completes the indexes, and closes all files. The
 * rest is returned and not written, because that would take a sync for each file.
 */
export function readyForCopy(
  logs: readonly Log[],
  { files, env }: LogContext,
  { checkpoints, brokerEpoch }: { readonly checkpoints: StopFiles; readonly brokerEpoch: number },
): StopFiles {
  const texts = new Map(checkpoints)
  for (const log of logs) {
    if (log.segments.active.isActive) log.segments.active.seal()
    if (log.logEndOffset === 0) continue
    const folder = log.directory.slice(files.root.length + 1)
    const producers = encodeProducerSnapshot(log.producerStates.entries(), env.crc32c)
    texts.set(`${folder}/${segmentFileName(log.logEndOffset, '.snapshot')}`, producers)
    texts.set(`${folder}/leader-epoch-checkpoint`, encodeEpochs(log.epochs.entries))
  }
  files.closeUnder(files.root)
  return texts.set(cleanShutdownName, formatCleanShutdown(brokerEpoch))
}
