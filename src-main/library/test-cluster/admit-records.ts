// Passes a test's records through the write gate. Each call looks up the topic and its subjects anew, because a test may change them.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionKey } from '../../../broker-core/kafka/records/key-partitioners.ts'
import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { type Failure, FailureError } from '../../contract/failure.ts'
import { readFraming } from '../../formats/decoders/schemas/framings.ts'
import { recordParts } from '../../formats/decoders/schemas/schema-ids.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import type { TopicConfigs } from '../../records/produce/write-check/target-limits.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { type AdmittedRecord, type CandidateRecord, WriteGate } from '../../records/produce/write-check/write-gate.ts'
import { findLatestVersion, inAnyContext } from '../../schema-registry/find.ts'
import type { RegistryView } from '../../schema-registry/storage/registry-state.ts'
import { defaultContext } from '../../schema-registry/subject-name.ts'
import { readFirstRecords, type SampledRecord } from './first-records.ts'
import { encodeWithSubject } from './schema-codec.ts'

type Part = 'key' | 'value'
type Request = ParsedOf<'testCluster.produce'>

export interface TestTarget {
  readonly client: KafkaClient
  readonly partitionCount: number
  readonly exists: boolean
  readonly configs: TopicConfigs
  readonly registry: HttpAddress | null
  /** Shows without a request whether the registry matters. Its injected faults then don't reach a topic without a schema. */
  readonly schemas: RegistryView | undefined
}

/** Where the schema of a key or value comes from. Undefined if it is written as it is. */
type SchemaSource = 'option' | 'subject' | 'records' | undefined

/** Throws at the first record that must not be written. */
export async function admitRecords(target: TestTarget, request: Request): Promise<AdmittedRecord[]> {
  const { check, sources } = await openCheck(target, request)
  const schemaParts = recordParts.filter(part => sources[part] !== undefined)
  const gate = await WriteGate.open(check, {
    audience: 'test',
    format: schemaParts.length === 0 ? 'as-is' : 'check',
    topic: { partitionCount: target.partitionCount, configs: target.exists ? target.configs : null },
  })
  const admitted: AdmittedRecord[] = []
  for (const [index, record] of request.records.entries()) {
    let candidate: CandidateRecord = { ...toCandidate(request, record, index), formats: { key: 'as-is', value: 'as-is' } }
    for (const part of schemaParts) {
      const bytes = candidate[part]
      const source = sources[part]
      if (bytes === null || (source !== 'option' && !isText(request, record, part))) continue
      // Text that starts with a null character already has a schema id, which the gate checks.
      if (source === 'records' || (source === 'subject' && bytes[0] === 0))
        candidate = { ...candidate, formats: { ...candidate.formats, [part]: 'encode' } }
      else
        try {
          candidate = { ...candidate, [part]: await encodeWithSubject(check, request, part, bytes) }
        } catch (error) {
          throw error instanceof FailureError ? locate(index, error.failure, { offersBytes: source === 'subject' }) : error
        }
    }
    const admission = gate.admit(candidate)
    const verdict = admission instanceof Promise ? await admission : admission
    if (verdict instanceof Rejection) throw locate(index, verdict.toError().failure, { offersBytes: verdict.code === 'poison' })
    admitted.push(verdict)
  }
  return admitted
}

async function openCheck({ client, exists, partitionCount, registry, schemas }: TestTarget, request: Request) {
  const { topic, records } = request
  const hasSubject = (name: string) => schemas !== undefined && findLatestVersion(schemas, name) !== undefined
  const isAssociated = (part: Part) =>
    schemas?.associations().some(it => it.resourceName === topic && it.associationType === part) === true
  // The subject comes before the topic's records, so that the schema does not depend on the poison that a test has produced.
  const chooseSource = (part: Part): SchemaSource => {
    const option = request[`${part}Schema`]
    if (option !== undefined) return option === false ? undefined : 'option'
    if (!records.some(it => it[part] !== null && isText(request, it, part))) return undefined
    if (hasSubject(`${topic}-${part}`) || isAssociated(part)) return 'subject'
    return (schemas?.size.subjects ?? 0) > 0 ? 'records' : undefined
  }
  const sources = { key: chooseSource('key'), value: chooseSource('value') }
  const needsKeys = partitionCount > 1 && records.some(it => it.key !== null && it.partition === undefined)
  const sampledParts = recordParts.filter(part => sources[part] === 'records')
  const sample = exists && (needsKeys || sampledParts.length > 0) ? await readFirstRecords(client, topic) : []
  const keepIfFramed = (record: SampledRecord, part: Part) =>
    schemas !== undefined && sampledParts.includes(part) && namesSchema(schemas, topic, record, part) ? record[part] : null
  const withSchemas = sample
    .map(record => ({ ...record, key: keepIfFramed(record, 'key'), value: keepIfFramed(record, 'value') }))
    .filter(({ key, value }) => key !== null || value !== null)
  for (const part of sampledParts) if (withSchemas.every(it => it[part] === null)) sources[part] = undefined
  const check = await WriteCheck.open({
    client,
    topic,
    registry: (sources.key ?? sources.value) === undefined ? null : registry,
    readSample: async () => (withSchemas.length === 0 ? [] : [withSchemas]),
    // Proving a partitioner takes several hashes of each key, and is needless if the default one fits.
    keySample: needsKeys && !sample.every(it => fitsDefault(it, partitionCount)) ? [sample] : [],
    lacksSubject: name =>
      schemas !== undefined && !recordParts.some(isAssociated) && inAnyContext(schemas, name).every(it => !hasSubject(it)),
  })
  return { check, sources }
}

const isText = (request: Request, record: Request['records'][number], part: Part): boolean =>
  ((part === 'key' ? record.keyEncoding : record.valueEncoding) ?? request.encoding) === 'utf8'

const fitsDefault = ({ key, partition }: SampledRecord, partitionCount: number): boolean =>
  key === null || partitionKey('murmur2', key, partitionCount) === partition

function namesSchema(schemas: RegistryView, topic: string, record: SampledRecord, part: Part): boolean {
  const bytes = record[part]
  const id = bytes === null ? undefined : readFraming(part, bytes, record.headers, topic, false)?.id
  if (id === undefined) return false
  return (id.kind === 'guid' ? schemas.withGuid(id.value) : schemas.withId(defaultContext, Number(id.value))).length > 0
}

/** The clients show only the message, so it includes the hint. */
function locate(
  index: number,
  { code, message, hint }: Failure,
  { offersBytes }: { readonly offersBytes: boolean },
): FailureError {
  const offer = offersBytes && code === 'BAD_INPUT' ? 'To produce it without a schema, pass bytes instead of text.' : undefined
  return new FailureError({ code, message: [`records.${index}: ${message}`, hint, offer].filter(Boolean).join('\n') })
}

function toCandidate({ encoding }: Request, record: Request['records'][number], index: number): CandidateRecord {
  const { keyEncoding = encoding, valueEncoding = encoding, headers, partition, timestampMs } = record
  return {
    key: decode(record.key, keyEncoding, index, 'key'),
    value: decode(record.value, valueEncoding, index, 'value'),
    headers: headers.map(({ key, value }, at) => ({ key, value: decode(value, encoding, index, `headers.${at}.value`) })),
    partition,
    timestampMs,
  }
}

function decode(text: string | null, encoding: Request['encoding'], index: number, field: string): Buffer | null {
  if (text === null) return null
  const bytes = Buffer.from(text, encoding)
  // Node skips invalid base64 characters instead of failing, so encode the bytes again and compare.
  if (encoding === 'base64' && bytes.toString('base64') !== text)
    throw badInput(`records.${index}.${field}: not standard base64 with padding`)
  return bytes
}
