import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { DiskError } from '../../kafka/env/disk.ts'
import type { Env } from '../../kafka/env/env.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { baseOffsetsIn, checkpointFileName, parseCheckpointFileName, segmentFileName } from '../../kafka/model/file-names.ts'
import { batchCrcIsValid, batchIsControl, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchesIn } from '../../kafka/records/batch-iterator.ts'
import { CorruptRecords, recordsOf } from '../../kafka/records/record-reader.ts'
import { kraftFeature, metadataFeature } from '../controller/feature-levels.ts'
import { noteLevels, refuseNewerLevels } from '../controller/newer-levels.ts'
import { bootstrapPathIn } from './bootstrap-file.ts'
import { decodeMembership } from './raft-control-records.ts'

type ReadingEnv = Pick<Env, 'disk' | 'crc32c' | 'compression'>

/** META-12: throws NewerLevelError for a log directory of a newer Kafka. It only reads, so it can come before the lock. */
export function refuseNewerDirectory(directory: string, env: ReadingEnv): void {
  refuseNewerLevels(storedLevels(directory, env), directory)
}

/**
 * The feature levels at the end of the metadata log in a log directory. Before the first start they are those that it was
 * formatted with, if any. Changes nothing. Damage ends the reading: whoever opens the log reports or repairs it.
 */
export function storedLevels(directory: string, env: ReadingEnv): ReadonlyMap<string, number> {
  const levels = new Map<string, number>()
  try {
    noteLog(levels, `${directory}/__cluster_metadata-0`, env)
    const bootstrapPath = levels.has(metadataFeature) ? undefined : bootstrapPathIn(directory, env)
    if (bootstrapPath !== undefined) noteFile(levels, bootstrapPath, 0, env)
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof WireFormatError || error instanceof CorruptRecords)) throw error
  }
  return levels
}

function noteLog(levels: Map<string, number>, log: string, env: ReadingEnv): void {
  const names = env.disk.exists(log) ? env.disk.list(log) : []
  const [snapshot] = names.flatMap(name => parseCheckpointFileName(name) ?? []).sort((a, b) => b.endOffset - a.endOffset)
  if (snapshot !== undefined) noteFile(levels, `${log}/${checkpointFileName(snapshot)}`, 0, env)
  const fromOffset = snapshot?.endOffset ?? 0
  const bases = baseOffsetsIn(names, '.log')
  for (const [at, base] of bases.entries()) {
    const isReplaced = (bases[at + 1] ?? Number.POSITIVE_INFINITY) <= fromOffset
    if (!isReplaced && !noteFile(levels, `${log}/${segmentFileName(base, '.log')}`, fromOffset, env)) return
  }
}

/** Returns false at a damaged batch. */
function noteFile(levels: Map<string, number>, path: string, fromOffset: number, env: ReadingEnv): boolean {
  for (const batch of batchesIn(readWhole(path, env.disk))) {
    if (!batchCrcIsValid(batch, 0, env.crc32c)) return false
    if (batchLastOffset(batch, 0) >= fromOffset) noteBatch(levels, batch, env)
  }
  return true
}

function noteBatch(levels: Map<string, number>, batch: Uint8Array, { compression }: ReadingEnv): void {
  const isControl = batchIsControl(batch, 0)
  for (const record of recordsOf(batch, compression)) {
    const change = isControl ? decodeMembership(record) : undefined
    if (change?.kind === 'kraft-version') levels.set(kraftFeature, change.level)
    else if (!isControl && record.value !== null) noteLevels(levels, [record.value])
  }
}
