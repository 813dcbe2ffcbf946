import { getInt16 } from '../../kafka/base/bytes/big-endian.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import { hasVersion, type ResponseOf } from '../../kafka/protocol/api.ts'
import { decodeResponse, encodeResponse } from '../../kafka/protocol/frames.ts'
import type { RequestHeader } from '../../kafka/protocol/headers.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import { addressFields } from './addresses.ts'

type VersionRange = ResponseOf<typeof apiVersions>['apiKeys'][number]

const unsupportedVersionCode = errorCode('UNSUPPORTED_VERSION')
/** The error code follows the correlation id in every version. */
const errorCodeAt = 4

/**
 * Rewrites the broker's ApiVersions response, removing versions that the proxy would have to decode but cannot. Minimum versions are left
 * unchanged, because older librdkafka compresses only if Produce version 0 is offered. Throws WireFormatError.
 */
export function rewriteApiVersions({ apiVersion, correlationId }: RequestHeader, frame: Uint8Array, isReadOnly: boolean) {
  const isRejectedByBroker = getInt16(frame, errorCodeAt) === unsupportedVersionCode
  const isKnownToProxy = hasVersion(apiVersions, apiVersion)
  // An UNSUPPORTED_VERSION response always has version 0 (KIP-511), whether it comes from the broker or from the proxy.
  const version = isRejectedByBroker || !isKnownToProxy ? 0 : apiVersion
  const canDecode = isRejectedByBroker || isKnownToProxy
  const response = canDecode ? decodeResponse(apiVersions, version, frame).body : tooNewForProxy
  const apiKeys = response.apiKeys.flatMap(range => limitVersions(range, isReadOnly))
  return encodeResponse(apiVersions, version, correlationId, { ...response, apiKeys })
}

/** Makes the client retry with a version of ApiVersions that the proxy knows. An API's `versions` are its minimum and maximum. */
const tooNewForProxy: ResponseOf<typeof apiVersions> = {
  ...apiVersions.response.zero,
  errorCode: unsupportedVersionCode,
  apiKeys: [{ apiKey: apiVersions.key, minVersion: 0, maxVersion: apiVersions.versions[1] }],
}

/**
 * Limits an API to the versions that the proxy knows, or drops it if there are none. That is only needed for the APIs that the proxy
 * decodes: ApiVersions, those whose responses contain broker addresses, and all APIs on a read-only connection.
 */
function limitVersions(range: VersionRange, isReadOnly: boolean): VersionRange[] {
  const isDecodedByProxy = isReadOnly || addressFields.has(range.apiKey) || range.apiKey === apiVersions.key
  if (!isDecodedByProxy) return [range]
  const maxVersion = Math.min(range.maxVersion, apisByKey.get(range.apiKey)?.versions[1] ?? -1)
  return maxVersion < range.minVersion ? [] : [{ ...range, maxVersion }]
}
