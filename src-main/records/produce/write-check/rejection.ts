import { type Failure, FailureError, type RejectionCode } from '../../../contract/failure.ts'

interface RejectionKind {
  readonly failureCode: Failure['code']
  readonly canConfirm: boolean
  /** Missing if the fix depends on the command or dialog, which then names it. */
  readonly hint?: string
}

const kinds: Readonly<Record<RejectionCode, RejectionKind>> = {
  poison: { failureCode: 'BAD_INPUT', canConfirm: true, hint: 'Correct the record, or write its bytes as they are.' },
  'format-guess': { failureCode: 'BAD_INPUT', canConfirm: true, hint: 'Correct the record, or write its bytes as they are.' },
  'foreign-schema-id': { failureCode: 'REFUSED', canConfirm: true, hint: 'Copy the source topic instead, with its schemas.' },
  'line-schema': { failureCode: 'BAD_INPUT', canConfirm: true, hint: 'Register the line’s schema, or choose another one.' },
  'schema-rules': { failureCode: 'REFUSED', canConfirm: false, hint: 'Produce with your application’s serializer.' },
  'registry-unavailable': {
    failureCode: 'UNREACHABLE',
    canConfirm: false,
    hint: 'Check the schema registry and your permissions in it.',
  },
  retention: { failureCode: 'REFUSED', canConfirm: false, hint: 'Use the current time, or raise the topic’s retention.ms.' },
  timestamp: { failureCode: 'REFUSED', canConfirm: false, hint: 'Use the current time, or change that setting of the topic.' },
  'missing-key': { failureCode: 'BAD_INPUT', canConfirm: false, hint: 'Give the record a key.' },
  'too-large': { failureCode: 'BAD_INPUT', canConfirm: false },
  'no-such-partition': {
    failureCode: 'BAD_INPUT',
    canConfirm: false,
    hint: 'Let the key choose the partition, or add partitions.',
  },
  'unknown-partitioner': { failureCode: 'REFUSED', canConfirm: true },
}

interface RejectionDetails {
  readonly problem?: string
  readonly hint?: string | undefined
  readonly part?: 'key' | 'value'
}

/** Why a record must not be written. */
export class Rejection {
  readonly code: RejectionCode
  /** The same for all records that are rejected in this way. Completes "left out because …". */
  readonly reason: string
  /** What is wrong with this record. */
  readonly problem: string
  readonly hint: string | undefined
  /** Set if the key or the value is at fault. */
  readonly part: 'key' | 'value' | undefined
  /** Whether the user may write the record anyway. */
  readonly canConfirm: boolean

  constructor(code: RejectionCode, reason: string, { problem = reason, hint = kinds[code].hint, part }: RejectionDetails = {}) {
    this.code = code
    this.reason = reason
    this.problem = problem.replace(/\.$/, '')
    this.hint = hint
    this.part = part
    this.canConfirm = kinds[code].canConfirm
  }

  /** `location` says where the record is, such as `in line 3`. */
  toError(location?: string): FailureError {
    const { code, canConfirm, problem, hint } = this
    return new FailureError({
      code: kinds[code].failureCode,
      reason: 'RECORDS_REJECTED',
      message: location === undefined ? problem : `the record ${location} cannot be written: ${problem}`,
      ...(hint !== undefined && { hint }),
      rejection: { code, canConfirm },
    })
  }
}
