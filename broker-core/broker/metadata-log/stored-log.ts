import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { DiskError, type ReadableDisk } from '../../kafka/env/disk.ts'
import type { Env } from '../../kafka/env/env.ts'
import { readSettled } from '../../kafka/env/postponed/settled-view.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { baseOffsetsIn, checkpointFileName, parseCheckpointFileName, segmentFileName } from '../../kafka/model/file-names.ts'
import { batchCrcIsValid, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchesIn } from '../../kafka/records/batch-iterator.ts'
import { CorruptRecords } from '../../kafka/records/record-reader.ts'

export type ReadingEnv = Pick<Env, 'disk' | 'crc32c' | 'compression'>

/** Visits the batches of the latest snapshot in a log directory, and those after it, without opening or changing the log. */
export function visitStoredLog(directory: string, outer: ReadingEnv, visit: (batch: Uint8Array) => void): void {
  const env = { crc32c: outer.crc32c, disk: readSettled(directory, outer.disk) }
  const log = `${directory}/__cluster_metadata-0`
  const names = env.disk.exists(log) ? env.disk.list(log) : []
  const [snapshot] = names.flatMap(name => parseCheckpointFileName(name) ?? []).sort((a, b) => b.endOffset - a.endOffset)
  if (snapshot !== undefined) visitFile(`${log}/${checkpointFileName(snapshot)}`, 0, env, visit)
  const fromOffset = snapshot?.endOffset ?? 0
  const bases = baseOffsetsIn(names, '.log')
  for (const [at, base] of bases.entries()) {
    const isReplaced = (bases[at + 1] ?? Number.POSITIVE_INFINITY) <= fromOffset
    if (!isReplaced && !visitFile(`${log}/${segmentFileName(base, '.log')}`, fromOffset, env, visit)) return
  }
}

/** Returns false at a damaged batch. */
export function visitFile(
  path: string,
  fromOffset: number,
  env: Pick<Env, 'crc32c'> & { readonly disk: ReadableDisk },
  visit: (batch: Uint8Array) => void,
): boolean {
  for (const batch of batchesIn(readWhole(path, env.disk))) {
    if (!batchCrcIsValid(batch, 0, env.crc32c)) return false
    if (batchLastOffset(batch, 0) >= fromOffset) visit(batch)
  }
  return true
}

/** Damage ends the reading silently: whoever opens the log reports or repairs it. */
export function ignoringDamage(read: () => void): void {
  try {
    read()
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof WireFormatError || error instanceof CorruptRecords)) throw error
  }
}
