import { seededRandom } from '../../../base/random.ts'
import type { ParsedOf } from '../../../contract/contract.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { WriteVerdict } from '../../../contract/views/records.ts'
import { encodeTypedRecord } from '../encode-record.ts'
import { createRecordFactory } from '../record-factory.ts'
import { readFirstLine } from '../run.ts'
import type { WriteCheck } from './write-check.ts'

/** Checks a typed record without sending it. Text that cannot be encoded is not reported, because it may be half typed. */
export async function checkRequest(
  check: WriteCheck,
  request: ParsedOf<'records.checkWrite'>,
  nowMs: number,
): Promise<WriteVerdict> {
  try {
    const encoders = await check.loadEncoders(request)
    const line = request.file === null ? '' : await readFirstLine(request.file)
    // Placeholders are filled in as for the first record of a run, with a fixed seed so that the verdict is stable.
    const templateContext = { index: 0, line, nowMs, random: seededRandom(0) }
    const record = request.fillPlaceholders
      ? createRecordFactory({ ...request, partition: null }, encoders)(templateContext)
      : encodeTypedRecord(request, encoders)
    // Throws REFUSED if the record would skip a schema rule.
    await check.admit(record)
    const warnings = await check.findWarnings([record])
    // Until a file is chosen, `{{line}}` is empty, so a warning about that part would mislead.
    const lacksLine = (part: 'key' | 'value') => request.file === null && /\{\{\s*line\b/.test(request[part]?.text ?? '')
    return { problem: null, warnings: warnings.filter(({ part }) => !lacksLine(part)) }
  } catch (error) {
    if (!(error instanceof FailureError)) throw error
    return { problem: error.failure.code === 'REFUSED' ? error.failure.message : null, warnings: [] }
  }
}
