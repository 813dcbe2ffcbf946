import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'

/** What differs from cluster to cluster, or from run to run. */
const incidental = new Set([
  'throttleTimeMs',
  'errorMessage',
  'host',
  'port',
  'clusterId',
  'leaderEpoch',
  'nodeId',
  'controllerId',
  'logDir',
  'memberId',
  'totalBytes',
  'usableBytes',
  'producerId',
  'producerEpoch',
  'tokenId',
  'hmac',
  'issueTimestampMs',
  'expiryTimestampMs',
  'maxTimestampMs',
  'logAppendTimeMs',
  'baseOffset',
  'logStartOffset',
  'records',
  'highWatermark',
  'lastStableOffset',
  'offset',
  'expiryTimestamp',
  'issueTimestamp',
  'maxTimestamp',
  'endOffset',
  'activeProducers',
  'brokers',
  'nodeEndpoints',
  'lowWatermark',
  'eligibleLeaderReplicas',
  'lastKnownElr',
  'documentation',
  'isCordoned',
  'ongoingTxnProducerId',
  'abortedTransactions',
])

/** Both tell a client to ask again for a topic that is being created. */
const sameErrors: ReadonlyMap<unknown, number> = new Map([[5, 3]])

/** Sorted, and without what is incidental. */
export function comparable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(comparable).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  if (value instanceof Uint8Array) return value.length
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).filter(([name]) => !incidental.has(name))
  return Object.fromEntries(
    entries.map(([name, item]) => {
      if (name === 'topicId') return [name, item === zeroUuid ? 'none' : 'an id']
      if (name === 'configs' && Array.isArray(item)) return [name, item.length > 0]
      return [name, name === 'errorCode' ? (sameErrors.get(item) ?? item) : comparable(item)]
    }),
  )
}

/** The values of all fields for error codes, at any depth. */
export function errorCodesIn(value: unknown): readonly number[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return []
  return Object.entries(value).flatMap(([name, item]) => (/errorCode$/i.test(name) ? [Number(item)] : errorCodesIn(item)))
}
