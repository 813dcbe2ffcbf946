import { isInternalTopic } from '../../../../broker-core/kafka/model/internal-topics.ts'
import { badInput } from '../../../base/failures.ts'
import { seededRandom } from '../../../base/random.ts'
import type { ParsedOf } from '../../../contract/contract.ts'
import type { PlannedPart, WritePlan } from '../../../contract/views/records.ts'
import { recordParts } from '../../../formats/decoders/schemas/schema-ids.ts'
import { formatBytes } from '../../../shared/text/numbers.ts'
import { encodeTypedRecord } from '../encode-record.ts'
import { createRecordFactory } from '../record-factory.ts'
import { previewGenerated } from '../samples/generated-parts.ts'
import { compileTemplate, type TemplateContext } from '../template.ts'
import { FailureError } from '../../../contract/failure.ts'
import { describeSchema } from './choose-encoding.ts'
import { Rejection } from './rejection.ts'
import { estimateBatchBytes, hasCleanupPolicy } from './target-limits.ts'
import { toCandidate } from './typed-record.ts'
import type { WriteCheck } from './write-check.ts'
import { WriteGate } from './write-gate.ts'

type PlanRequest = ParsedOf<'records.planWrite'>

/** The default `max.request.size`, with which `records.produce` sends. */
const requestBytesMax = 1_048_576

/** Encodes a record for its topic, and runs every check of a write. Of a template, it checks the first record. */
export async function planWrite(check: WriteCheck, request: PlanRequest, nowMs: number): Promise<WritePlan> {
  if (isInternalTopic(request.topic)) throw badInput(`${request.topic} is an internal topic, to which only the brokers can write`)
  const gate = await WriteGate.open(check, { audience: 'agent', partitioner: request.partitioner })
  const first = { index: 0, line: '', nowMs, random: seededRandom(0) }
  const value = await planPart(check, 'value', request, first)
  const key = await planPart(check, 'key', request, first)
  const typed = { ...request, key: key?.input ?? null, value: value?.input ?? null }
  const generate = recordParts.filter(part => ({ key, value })[part]?.example !== undefined)
  const encoders = await check.loadEncoders(typed)
  const record = request.fillPlaceholders
    ? createRecordFactory({ ...typed, generate }, encoders)(first)
    : encodeTypedRecord(typed, encoders)
  const verdict = await gate.admit(toCandidate(record, typed))
  if (verdict instanceof Rejection) throw await toErrorWithSchema(check, verdict)
  const batchBytes = estimateBatchBytes(verdict)
  if (!request.fillPlaceholders && batchBytes > requestBytesMax)
    throw badInput(`the record needs ${formatBytes(batchBytes)}, but the producer’s max.request.size is ${requestBytesMax} bytes`)
  const isFailedTombstone = hasCleanupPolicy(gate.configs, 'compact') && ['', 'null'].some(text => text === request.value.text)
  const keyWarning = gate.findKeyWarning(verdict, { isPartitionNamed: request.partition !== null })
  return {
    key: key && { ...key, sizeBytes: verdict.key?.length ?? 0 },
    value: value && { ...value, sizeBytes: verdict.value?.length ?? 0 },
    partition: verdict.partition ?? null,
    warnings: [
      keyWarning ?? [],
      gate.findPartitionerNote(typed) ?? [],
      gate.validationNote ?? [],
      isFailedTombstone ? 'This value is not a tombstone. Only a null value deletes its key.' : [],
    ].flat(),
  }
}

/** An agent cannot confirm a record, so it gets the topic's schema. */
async function toErrorWithSchema(check: WriteCheck, rejection: Rejection): Promise<FailureError> {
  const { code, part } = rejection
  if (part === undefined || (code !== 'poison' && code !== 'format-guess')) return rejection.toError()
  const { latest } = await check.usage.findSubject(part)
  const { failure } = rejection.toError()
  const sentences = [rejection.hint, latest && describeSchema(latest)].filter(it => it !== undefined)
  return new FailureError({ ...failure, hint: sentences.join(' ') })
}

/** A key that is to be generated is null if it has no schema. */
async function planPart(
  check: WriteCheck,
  part: 'key' | 'value',
  request: PlanRequest,
  first: TemplateContext,
): Promise<Omit<PlannedPart, 'sizeBytes'> | null> {
  const { text, subject, type } = request[part]
  if (text === null) return null
  if (request[part].isBase64 === true) return { input: { encoding: 'base64', text: text ?? '' }, encoding: { format: 'bytes' } }
  const firstText = text !== undefined && request.fillPlaceholders ? compileTemplate(text, part)(first) : text
  const choice = await check.chooseEncoding(part, { text: firstText, subject, type })
  if (text === undefined && (choice.kind === 'plain' || choice.loaded.schema === undefined)) {
    if (part === 'key') return null
    throw badInput('values cannot be generated, because the topic has no schema in a registry')
  }
  if (choice.kind === 'plain')
    return { input: { encoding: 'text', text: text ?? '' }, encoding: { format: 'text', note: choice.note } }
  const { encoding, encoders, schema, type: typeName } = choice.loaded
  const envelope = encoders.get(part)?.envelope
  const input = { ...encoding, text: choice.isQuoted ? JSON.stringify(text) : (text ?? '') }
  const description = {
    format: schema?.type ?? envelope?.format ?? encoding.encoding,
    subject: envelope?.subject ?? encoding.subject,
    version: envelope?.version ?? schema?.registeredAs?.version,
    type: typeName === '' || typeName === encoding.subject ? undefined : typeName,
    framing: envelope?.framing,
    schemaId: envelope?.id?.value,
  }
  if (text !== undefined) return { input, encoding: description }
  const generated = { name: part, typed: input, seed: null }
  const [example = ''] = previewGenerated(generated, { ...encoders, registeredSchema: () => schema }, 1, first.nowMs)
  return { input, encoding: description, example }
}
