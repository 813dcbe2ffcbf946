import type { Failure, FailureReason } from '../../../src-main/contract/failure.ts'

export type FailureCause = Pick<Failure, 'code' | 'reason' | 'kafkaError' | 'retriable'>

/** Every other reason lasts until the user changes the request or the connection. */
const temporaryReasons: ReadonlySet<FailureReason> = new Set([
  'CLUSTER_REPLACED',
  'DISK_FULL',
  'DOWNLOAD_LIMIT',
  'PORT_UNAVAILABLE',
  'SCHEMAS_UNAVAILABLE',
  'SECRETS_UNCHECKED',
])

/** The broker rejects the request itself. Other errors depend on the cluster's state, such as its ACLs or a group's members. */
const permanentKafkaError =
  /^(UNSUPPORTED_\w+|INVALID_(CONFIG|REQUEST|TOPIC_EXCEPTION|PARTITIONS)|POLICY_VIOLATION|SECURITY_DISABLED|CORRUPT_MESSAGE)$/

/** Whether the same request may succeed later. Unlike `retriable`, this includes failures that last until someone else acts. */
export function canRetry({ code, reason, kafkaError = '', retriable }: FailureCause): boolean {
  if (retriable === true || code === 'UNREACHABLE') return true
  if (code === 'BAD_INPUT' || code === 'READ_ONLY' || code === 'UNAUTHORIZED') return false
  return reason === undefined ? !permanentKafkaError.test(kafkaError) : temporaryReasons.has(reason)
}

export const needsConnectionChange = ({ code, reason, kafkaError }: FailureCause): boolean =>
  code === 'READ_ONLY' || reason === 'REGISTRY_REQUIRED' || kafkaError === 'SASL_AUTHENTICATION_FAILED'
