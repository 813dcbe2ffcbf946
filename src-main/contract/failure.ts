import type { TopicNames } from './views/masking.ts'

/** The possible errors of an operation, as data, so that they reach the client unchanged on every transport. */
type FailureCode =
  /** The input is invalid; `message` names the field. */
  | 'BAD_INPUT'
  /** The call, connection, session, topic, group or message does not exist. */
  | 'NOT_FOUND'
  /** A broker returned an error, which is in `kafkaError`. */
  | 'BROKER'
  /** The cluster cannot be reached. The last response may still be shown as outdated. */
  | 'UNREACHABLE'
  /** The connection is read-only. */
  | 'READ_ONLY'
  /** Not possible now: already running, port in use, directory locked. */
  | 'REFUSED'
  | 'CANCELLED'
  /** A wait of a test has timed out; `message` explains the state that it found, in several lines. */
  | 'TIMEOUT'
  /** An HTTP request lacks the token, or comes from a web page. */
  | 'UNAUTHORIZED'
  /** The connection to the main process was lost during the call. The UI reconnects and retries it. */
  | 'DISCONNECTED'
  /** A bug in Brokerbench. */
  | 'BUG'

/** Identifies the failures that callers handle specially. Code checks this, never the message or the hint. */
export type FailureReason =
  /** A restore or a reset has ended the operation, and it cannot be resumed. */
  | 'CLUSTER_REPLACED'
  /** The address at which containers reach this computer cannot be detected. */
  | 'CONTAINER_ADDRESS_REQUIRED'
  | 'DISK_FULL'
  /** The connection's budget for automatic downloads has been spent. */
  | 'DOWNLOAD_LIMIT'
  | 'FILE_EXISTS'
  /** The file of an import can be read in more than one way. */
  | 'AMBIGUOUS_FILE'
  /** The input may or may not be in Avro's JSON encoding. `isAvroJson` in the request settles it. */
  | 'AMBIGUOUS_NOTATION'
  /** A column of an imported table mixes numbers or booleans with text. */
  | 'MIXED_COLUMN'
  /** The file of an import has no records of the selected topic, which is the target by default. */
  | 'SOURCE_TOPIC_REQUIRED'
  /** A transfer's checkpoint no longer describes its source or target, so the transfer cannot be resumed. */
  | 'OUTDATED_CHECKPOINT'
  | 'PORT_UNAVAILABLE'
  /** The target topic of a copy or an import does not exist. */
  | 'TARGET_TOPIC_MISSING'
  /** The write check has rejected a record. `rejection` says why. */
  | 'RECORDS_REJECTED'
  /** The connection has no schema registry. */
  | 'REGISTRY_REQUIRED'
  /** A copy or a slice cannot fetch or register the schemas of its records. */
  | 'SCHEMAS_UNAVAILABLE'
  /** A bundle would contain a password, token or private key. */
  | 'SECRETS_FOUND'
  /** A bundle would contain records that could not be checked for secrets. */
  | 'SECRETS_UNCHECKED'
  /** A masked slice or copy has found names that the user must review. They are in `unreviewedNames`. */
  | 'UNREVIEWED_NAMES'
  /** A masked copy has found records that it cannot mask, and the request does not say what to do with them. */
  | 'UNMASKABLE_RECORDS'
  /** The process, such as a proxy, does not serve this operation. */
  | 'UNSUPPORTED_CALL'

/** Why the write check rejects a record. */
export type RejectionCode =
  /** The topic has a schema, and its consumers could not read the key or value. */
  | 'poison'
  /** The topic has no schema, and the key or value differs from the format of its records. */
  | 'format-guess'
  /** The record's schema id means another schema in the target's registry, or none. */
  | 'foreign-schema-id'
  /** The record's line names a schema that the target lacks, or an older version than the one that it fits. */
  | 'line-schema'
  /** The record would skip a rule of the schema, such as field encryption. */
  | 'schema-rules'
  /** The topic's records have schema ids, and the text cannot be encoded without the registry. */
  | 'registry-unavailable'
  /** The topic's retention would delete the record at once. */
  | 'retention'
  /** The timestamp is outside the range that the topic accepts. */
  | 'timestamp'
  | 'missing-key'
  | 'too-large'
  | 'no-such-partition'
  /** The keys match no known partitioner, so the partition of this key is unknown. */
  | 'unknown-partitioner'

export interface Failure {
  readonly code: FailureCode
  readonly reason?: FailureReason
  /** The path of the invalid input field, such as `connect.url`. The message then starts with it, in quotes or before a colon. */
  readonly field?: string
  /** One sentence: what failed, and where. */
  readonly message: string
  /** The name of the Kafka error, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly kafkaError?: string
  /** One sentence: what the user can do. It names no flag, since the UI shows it too; a command adds its own by `reason`. */
  readonly hint?: string
  /** True if another attempt may succeed. */
  readonly retriable?: boolean
  /** Present if a file is not valid in its encoding: a sample of the bytes, to preview them in other encodings. */
  readonly invalidBytes?: readonly number[]
  /** Present with the reason `RECORDS_REJECTED`. `canConfirm` is true if the user may write the record anyway. */
  readonly rejection?: { readonly code: RejectionCode; readonly canConfirm: boolean }
  /** Present if the connection's address now leads to a different cluster. An id is null if the cluster reports none. */
  readonly clusterChange?: { readonly expectedId: string | null; readonly foundId: string | null }
  /** Present with the reason `UNREVIEWED_NAMES`. The names may be private, so only a dialog or an interactive terminal may show them. */
  readonly unreviewedNames?: readonly TopicNames[]
}

/** A failure as an exception, in the UI and in the main process. */
export class FailureError extends Error {
  override readonly name = 'FailureError'
  readonly failure: Failure
  constructor(failure: Failure, options?: { cause?: unknown }) {
    super(failure.message, options)
    this.failure = failure
  }
}
