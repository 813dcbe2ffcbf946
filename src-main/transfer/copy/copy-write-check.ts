// Checks the records that are copied from one topic to another. It adapts `WriteCheck`, which does two things before any write:
// - It warns about records that don't fit the format of the target topic.
// - It rejects records that would bypass a rule of the topic's schema, such as field encryption. A record passes if its own schema has
//   the same rules, because its serializer has then applied them.
// Copied records still have the source's schema ids. A `RecordOrigin` tells the check in which registry (`schemas`) to look them up.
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

/** Without an origin, `WriteCheck` looks up schema ids in the target's registry. */
const targetOrigin = undefined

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
      // `admit` throws if it rejects the record.
      for (const record of records) await check.admit(toEncodedRecord(record), originForRules)
    },
    async findWarnings(records, getsNewSchemaIds) {
      const originalRecords = records.map(toEncodedRecord)
      const convertsTextToTargetFormat = request.encode === true
      const recordsToSend = convertsTextToTargetFormat
        ? await Promise.all(originalRecords.map(it => check.encode(it)))
        : originalRecords
      const describeLocation = (index: number) => `at offset ${records[index]?.offset}`
      const origin = getsNewSchemaIds ? sourceOrigin : targetOrigin
      return await check.findWarnings(recordsToSend, { locate: describeLocation, origin })
    },
  }
}

/** Chooses the registry in which the rule check looks up a record's own schema. */
function chooseOriginForRules(
  { masking, withSchemas: copiesSchemas }: CopyRequest,
  sourceOrigin: RecordOrigin,
): RecordOrigin | undefined {
  // Masking changes values after the serializer has applied the rules. So the check gets no registry, and no record passes by its schema.
  if (masking !== undefined) return { ...sourceOrigin, schemas: undefined }
  // If the schemas are not copied, the ids stay unchanged, and consumers will resolve them in the target's registry.
  return copiesSchemas ? sourceOrigin : targetOrigin
}
