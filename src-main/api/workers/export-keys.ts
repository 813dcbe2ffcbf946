import { noExplanation } from '../../shared/query/explanation.ts'
import { type NewestOfKeyRequest, createNewestOfKeyFilter } from '../../records/keys/newest-of-key.ts'
import { exportRecords, assertCanOverwrite, type ExportContext } from '../../transfer/export/export.ts'

/** Exports the newest record of each key. The topic is read twice, and the progress covers both passes. */
export async function exportKeys(exporting: ExportContext, keys: NewestOfKeyRequest['keys'], seed: number): Promise<void> {
  const { client, request, path, decoding, signal, emit } = exporting
  const { topic, partitions, isolation } = request
  assertCanOverwrite(exporting)
  const startMs = performance.now()
  let read = 0
  const isWanted = await createNewestOfKeyFilter({
    client,
    topic,
    partitions,
    isolation,
    keys,
    decoding,
    signal,
    seed,
    onProgress({ counts, keyRanges, coverage }) {
      read = counts.records
      const recordsTotal = keyRanges.offsetsTotal * 2
      emit({
        path,
        records: 0,
        scanned: read,
        bytes: 0,
        recordsTotal,
        tookMs: performance.now() - startMs,
        coverage: coverage(),
        explanation: noExplanation,
        done: false,
      })
    },
  })
  await exportRecords({
    ...exporting,
    request: { ...request, start: { kind: 'oldest' }, untilMs: null },
    isWanted,
    emit: progress =>
      emit({
        ...progress,
        scanned: progress.scanned + read,
        recordsTotal: progress.recordsTotal === null ? null : progress.recordsTotal + read,
        tookMs: performance.now() - startMs,
      }),
  })
}
