import { noExplanation } from '../../shared/query/explanation.ts'
import { type NewestOfKeyRequest, createNewestOfKeyFilter } from '../../records/keys/newest-of-key.ts'
import { exportRecords, assertCanOverwrite, type ExportContext } from '../../transfer/export/export.ts'

/** Exports the newest record of each key. The topic is read twice, and the progress covers both passes. */
export async function exportKeys(context: ExportContext, keySelection: NewestOfKeyRequest['keys'], seed: number): Promise<void> {
  const { client, request, path, decoding, signal, emit } = context
  const { topic, partitions, isolation } = request
  assertCanOverwrite(context)
  const startMs = performance.now()
  let firstPassRecords = 0
  // The first pass finds the newest offset of each key. `seed` is for hashing the keys.
  const isWanted = await createNewestOfKeyFilter({
    client,
    topic,
    partitions,
    isolation,
    keys: keySelection,
    decoding,
    signal,
    seed,
    onProgress({ counts, keyRanges, coverage }) {
      firstPassRecords = counts.records
      // Each offset is read once in each pass.
      const recordsTotal = keyRanges.offsetsTotal * 2
      emit({
        path,
        records: 0,
        scanned: firstPassRecords,
        bytes: 0,
        recordsTotal,
        tookMs: performance.now() - startMs,
        coverage: coverage(),
        explanation: noExplanation,
        done: false,
      })
    },
  })
  // The second pass writes the records at those offsets.
  await exportRecords({
    ...context,
    request: { ...request, start: { kind: 'oldest' }, untilMs: null },
    isWanted,
    emit: progress =>
      emit({
        ...progress,
        scanned: progress.scanned + firstPassRecords,
        recordsTotal: progress.recordsTotal === null ? null : progress.recordsTotal + firstPassRecords,
        tookMs: performance.now() - startMs,
      }),
  })
}
