// Passes the records that a user or an agent has typed through the gate.
import type { ParsedOf } from '../../../contract/contract.ts'
import type { SerializedRecord, TypedPart } from '../encode-record.ts'
import type { PartHandling } from './part-check.ts'
import type { WriteCheck } from './write-check.ts'
import { type CandidateRecord, WriteGate } from './write-gate.ts'

type ProduceRequest = ParsedOf<'records.produce'>
type TypedRequest = Pick<ProduceRequest, 'key' | 'value' | 'partition' | 'encode'> & Partial<Pick<ProduceRequest, 'timestampMs'>>

/** The confirmation of a typed record also covers a timestamp that is older than the retention. */
export const openTypedGate = (
  check: WriteCheck,
  { partitioner, compression, isConfirmed }: Partial<Pick<ProduceRequest, 'partitioner' | 'compression' | 'isConfirmed'>>,
): Promise<WriteGate> =>
  WriteGate.open(check, { audience: 'user', partitioner, compression, isConfirmed, keepsOldRecords: isConfirmed })

/** `bytesHandling` applies to a key or value that was typed in hex or Base64. */
export function toCandidate(
  record: SerializedRecord,
  request: TypedRequest,
  bytesHandling: PartHandling = 'as-is',
): CandidateRecord {
  const chooseHandling = (typed: TypedPart | null): PartHandling => {
    if (request.encode === false) return 'as-is'
    if (typed?.encoding === 'hex' || typed?.encoding === 'base64') return bytesHandling
    return typed?.encoding === 'text' || typed?.encoding === 'json' ? 'encode' : 'check'
  }
  return {
    key: record.key,
    value: record.value,
    headers: record.headers,
    partition: request.partition ?? undefined,
    timestampMs: request.timestampMs ?? undefined,
    formats: { key: chooseHandling(request.key), value: chooseHandling(request.value) },
  }
}
