// The preview of an import. It checks the start of the file as the import would, and returns the first records as rows.
import type { ParsedOf } from '../../contract/contract.ts'
import type { ImportPreview, ImportRow } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { toWrittenBytes } from '../../records/produce/write-check/part-format.ts'
import type { AdmittedRecord } from '../../records/produce/write-check/write-gate.ts'
import { previewKeeping } from '../keep-transferred.ts'
import { fetchTargetId } from '../target-id.ts'
import { joinHint } from '../../shared/wording/failure-text.ts'
import { type ImportContext, ImportPlan } from './import-plan.ts'
import { type ReadRecord, validateRecords } from './record-file.ts'

/** How much of a file a preview reads. The rest is checked when the import starts. */
const previewBytesMax = 33_554_432
const rowsShown = 20

export interface PreviewJob extends ImportContext<ParsedOf<'transfer.preview'>> {
  /** Turns keys, values and headers into text for display. */
  readonly decoding: Decoding
}

type ShownRecord = ReadRecord<AdmittedRecord>

/** Shows what an import would write, without writing it. Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
export async function previewImport(job: PreviewJob): Promise<ImportPreview> {
  const { client, request, path, decoding, signal } = job
  const bytesMax = request.readsAll === true ? Number.POSITIVE_INFINITY : previewBytesMax
  const targetId = await fetchTargetId(client, request.topic, signal)
  const keeping = await previewKeeping(client, 'imported', [request.topic])
  const plan = await ImportPlan.open(job, { keepsOldRecords: keeping.topics.length > 0, bytesMax })
  const { survey } = plan
  const { file, topics } = survey
  const shownRecords: ShownRecord[] = []
  const { counts, problem: recordProblem } = await validateRecords(plan, {
    bytesMax,
    onRecord: read => void (shownRecords.length < rowsShown && shownRecords.push(read)),
    onProgress: () => signal.throwIfAborted(),
  })
  // The dialog lets the user select a topic instead.
  const unselected = request.isInteractive === true ? null : plan.findSelectionProblem()
  const selectionProblem = unselected !== null && (await survey.findProblem()) === null ? unselected : null
  // The dialog has its own text for a file without records.
  const missingRecords = request.isInteractive === true ? null : plan.findMissingRecords()
  const problem = selectionProblem ?? recordProblem ?? missingRecords ?? plan.findMissingFormat()
  // Fetches the schemas that are needed to show these records.
  await decoding.prepare(shownRecords.map(it => toWrittenBytes(it.record)))
  const { totalRowLine, apostropheLine } = file.findings()
  return {
    path,
    sizeBytes: file.file.sizeBytes,
    modifiedMs: file.file.modifiedMs,
    targetId,
    reading: file.reading,
    names: file.names,
    unclear: file.unclear(),
    ...(file.needsValueChoice && { needsValueChoice: true }),
    ...(plan.encodedAs !== undefined && { encodeAs: plan.encodedAs }),
    ...(plan.partitioning && { partitioning: plan.partitioning }),
    warnings: plan.listWarnings(),
    notes: [...plan.listNotes(), ...keeping.notes],
    totalRowLine,
    apostropheLine,
    problem: problem && joinHint(problem.failure),
    ...(problem && { failure: problem.failure }),
    rows: toPreviewRows(shownRecords, decoding),
    counts,
    ...(topics && { topics }),
  }
}

function toPreviewRows(shownRecords: readonly ShownRecord[], decoding: Decoding): ImportRow[] {
  return shownRecords.map(({ line, record: { partition, timestampMs, key, value, headers } }) => {
    const context = { key, headers: headers.map(it => ({ name: it.key, value: it.value })) }
    const preview = (part: 'key' | 'value' | 'header', bytes: Uint8Array | null) =>
      bytes === null ? null : decoding.preview(part, bytes, context)
    return {
      line,
      partition: partition ?? null,
      timestampMs: timestampMs ?? null,
      key: preview('key', key),
      value: preview('value', value),
      headers: context.headers.map(({ name, value: bytes }) => ({ name, value: preview('header', bytes) })),
    }
  })
}
