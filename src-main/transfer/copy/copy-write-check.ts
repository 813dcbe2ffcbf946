// Adapts `WriteCheck`, which precedes every write to a topic, to the records of a copy. It warns about records that don't fit the format
// of the target topic, and rejects those that would bypass a rule of its schema, such as field encryption.
// Copied records still have the source's schema ids when they are checked, so the check must be told to look them up there.
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import type { WriteWarning } from '../../contract/views/records.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordOrigin } from '../../records/produce/write-check/topic-usage.ts'
import { toEncodedRecord, WriteCheck } from '../../records/produce/write-check/write-check.ts'
import type { CopyContext, CopyRequest } from './copy-context.ts'

export interface CopyWriteCheck {
  /** The plain check of the target topic, for records that already have the target's schema ids. */
  readonly target: WriteCheck
  /** Throws REFUSED if a record would bypass a rule of the target's schema. */
  assertRulesApplied(records: readonly LogRecord[]): Promise<void>
  /** `getsNewSchemaIds` means that the schemas will be registered in the target's registry. */
  findWarnings(records: readonly LogRecord[], getsNewSchemaIds: boolean): Promise<WriteWarning[]>
}

export async function openCopyWriteCheck({ source, target, request }: CopyContext): Promise<CopyWriteCheck> {
  const check = await WriteCheck.open({ ...target, topic: request.to.topic })
  const sourceOrigin: RecordOrigin = {
    topic: request.topic,
    schemas: source.registry === null ? undefined : registrySchemas(source.registry),
  }
  const originForRules = chooseOriginForRules(request, sourceOrigin)
  return {
    target: check,
    async assertRulesApplied(records) {
      if (!check.mayReject) return
      for (const record of records) await check.admit(toEncodedRecord(record), originForRules)
    },
    async findWarnings(records, getsNewSchemaIds) {
      const originalRecords = records.map(toEncodedRecord)
      const recordsToSend =
        request.encode === true ? await Promise.all(originalRecords.map(it => check.encode(it))) : originalRecords
      const locate = (index: number) => `at offset ${records[index]?.offset}`
      return await check.findWarnings(recordsToSend, { locate, origin: getsNewSchemaIds ? sourceOrigin : undefined })
    },
  }
}

/**
 * A record passes if its own schema has the target's rules, because its serializer has then applied them. This returns where to look up
 * that schema. Undefined selects the default, which is the target's registry.
 */
function chooseOriginForRules(request: CopyRequest, sourceOrigin: RecordOrigin): RecordOrigin | undefined {
  // Masking changes values after the serializer has applied its rules, so no schema can prove that they are still applied.
  if (request.masking !== undefined) return { ...sourceOrigin, schemas: undefined }
  // Without schemas, the ids are copied unchanged, and consumers will resolve them in the target's registry.
  return request.withSchemas ? sourceOrigin : undefined
}
