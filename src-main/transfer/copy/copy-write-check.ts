// Applies the checks that precede every write to the records of a copy: whether they fit the format of the target topic, and
// whether writing them would bypass a rule of its schema, such as field encryption. The origin tells the check where the
// records come from, so that it can look up their schema ids in the source's registry.
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import type { WriteWarning } from '../../contract/views/records.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordOrigin } from '../../records/produce/write-check/topic-usage.ts'
import { toEncodedRecord, WriteCheck } from '../../records/produce/write-check/write-check.ts'
import type { CopyContext } from './copy-context.ts'

/** The check before a write, for records that still have the source's schema ids. */
export interface CopyWriteCheck {
  readonly target: WriteCheck
  /** Throws REFUSED if a record would skip a rule of the target. */
  admit(records: readonly LogRecord[]): Promise<void>
  /** `getsNewSchemaIds` means that the schemas will be registered in the target's registry. */
  findWarnings(records: readonly LogRecord[], getsNewSchemaIds: boolean): Promise<WriteWarning[]>
}

export async function openCopyWriteCheck({ source, target, request }: CopyContext): Promise<CopyWriteCheck> {
  const check = await WriteCheck.open({ ...target, topic: request.to.topic })
  const origin: RecordOrigin = {
    topic: request.topic,
    schemas: source.registry === null ? undefined : registrySchemas(source.registry),
  }
  const originIfUnmasked = request.withSchemas ? origin : undefined
  // Masking changes values after the source's serializer has applied its rules, so those no longer count.
  const ruleOrigin = request.masking === undefined ? originIfUnmasked : { ...origin, schemas: undefined }
  return {
    target: check,
    async admit(records) {
      if (check.mayReject) for (const record of records) await check.admit(toEncodedRecord(record), ruleOrigin)
    },
    async findWarnings(records, getsNewSchemaIds) {
      const originalRecords = records.map(toEncodedRecord)
      const recordsToSend =
        request.encode === true ? await Promise.all(originalRecords.map(it => check.encode(it))) : originalRecords
      const locate = (index: number) => `at offset ${records[index]?.offset}`
      return await check.findWarnings(recordsToSend, { locate, origin: getsNewSchemaIds ? origin : undefined })
    },
  }
}
