// Replaces the files of several segments with those of their compacted version, in a way that survives a crash (DISK-37 in docs/rules).
// For example, the segments 0 and 100 have been compacted into `0.log.cleaned`. The index files take the same steps as the `.log` files:
// 1. `0.log.cleaned` is renamed to `0.log.swap`. That name says that the new segment is complete.
// 2. `0.log` and `100.log` are renamed to `.deleted`, and are removed after a delay.
// 3. `0.log.swap` is renamed to `0.log`.
// After a crash, loading the log finishes or undoes these steps, so that it has either the old segments or the new one (DISK-30).

import { cleanedSuffix, deletedSuffix, swapSuffix } from '../../../kafka/model/file-names.ts'
import type { LogContext } from '../log-context.ts'
import type { Segment } from '../segments/segment.ts'

interface SegmentSwap {
  /** The partition's directory. */
  readonly directory: string
  readonly oldSegments: readonly Segment[]
  /** Its files are complete, and have the suffix `.cleaned`. */
  readonly cleanedSegment: Segment
  /** `file.delete.delay.ms`. */
  readonly deleteDelayMs: number
}

/** The new files are durable under their final names when this returns. */
export function swapSegmentFiles(
  context: LogContext,
  { directory, oldSegments, cleanedSegment, deleteDelayMs }: SegmentSwap,
): void {
  const { files } = context
  // A segment need not have all of its files. For example, it only has a transaction index if it contains an aborted transaction.
  const cleanedPaths = cleanedSegment.filePaths.filter(path => files.exists(path))
  const finalPaths = cleanedPaths.map(path => path.slice(0, -cleanedSuffix.length))

  for (const path of finalPaths) files.rename(path + cleanedSuffix, path + swapSuffix)
  files.syncDirectory(directory)

  for (const path of oldSegments.flatMap(segment => segment.filePaths)) {
    if (!files.exists(path)) continue
    files.rename(path, path + deletedSuffix)
    context.removeLater(path + deletedSuffix, deleteDelayMs)
  }

  for (const path of finalPaths) files.rename(path + swapSuffix, path)
  files.syncDirectory(directory)
}
