import { batchIsControl } from '../../kafka/records/batch-header.ts'
import { recordsOf } from '../../kafka/records/record-reader.ts'
import { kraftFeature, metadataFeature } from '../controller/feature-levels.ts'
import { noteLevels, refuseNewerLevels } from '../controller/newer-levels.ts'
import { bootstrapPathIn } from './bootstrap-file.ts'
import { decodeMembership } from './raft-control-records.ts'
import { ignoringDamage, type ReadingEnv, visitFile, visitStoredLog } from './stored-log.ts'

/**
 * Throws NewerLevelError if the log directory was written by a newer Kafka, at a feature level that this broker does not support
 * (META-12). This only reads, so it may be called before the directory is locked.
 */
export function refuseNewerDirectory(directory: string, env: ReadingEnv): void {
  refuseNewerLevels(storedLevels(directory, env), directory)
}

/**
 * Returns the level of each feature, such as `metadata.version`, at the end of the directory's metadata log. Before the first start, the
 * levels come from the bootstrap file that formatting wrote, if there is one. Reading stops silently at damaged data, which is reported
 * or repaired later, when the log is opened.
 */
export function storedLevels(directory: string, env: ReadingEnv): ReadonlyMap<string, number> {
  const levels = new Map<string, number>()
  const visitBatch = (batch: Uint8Array) => updateLevels(levels, batch, env)
  ignoringDamage(() => {
    visitStoredLog(directory, env, visitBatch)
    const bootstrapPath = levels.has(metadataFeature) ? undefined : bootstrapPathIn(directory, env)
    if (bootstrapPath !== undefined) visitFile(bootstrapPath, /* fromOffset */ 0, env, visitBatch)
  })
  return levels
}

/** Writes the batch's level changes into `levels`. `kraft.version` is set by a control record, and other features by metadata records. */
function updateLevels(levels: Map<string, number>, batch: Uint8Array, { compression }: ReadingEnv): void {
  const isControl = batchIsControl(batch, /* position */ 0)
  for (const record of recordsOf(batch, compression)) {
    const change = isControl ? decodeMembership(record) : undefined
    if (change?.kind === 'kraft-version') levels.set(kraftFeature, change.level)
    else if (!isControl && record.value !== null) noteLevels(levels, [record.value])
  }
}
