import { clientSoftware } from './client-software.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { NetworkError } from '../env/network.ts'
import { errorCode, errorName } from '../model/kafka-errors.ts'
import { type Api, oldestRequestVersion } from '../protocol/api.ts'
import { apiVersions } from '../protocol/messages/18-api-versions.ts'
import { ClosedAtFirstRequest, ConnectionLost } from './connection-errors.ts'
import type { Link } from './outbound-connection.ts'

/** The API versions and features that a broker supports, according to its ApiVersions response. */
export interface ApiRanges {
  /** By API key; both limits are inclusive. */
  readonly byKey: ReadonlyMap<number, readonly [min: number, max: number]>
  /** The highest version that both sides know, at most `versionMax`; undefined when there is none. */
  newest(api: Api, versionMax?: number): number | undefined
  /** Features that the peer supports, with their levels (KIP-584). */
  readonly features: ReadonlyMap<string, { readonly min: number; readonly max: number }>
}

/** The version of the first ApiVersions request on a connection. It is not 5 (KIP-1242), because that needs a known cluster id. */
export const preferredApiVersionsVersion = 4

/** Sends ApiVersions. If the peer does not know the version, sends it again in the one that the peer names (KIP-511). */
export async function requestApiRanges(link: Pick<Link, 'call'>, firstVersion = preferredApiVersionsVersion): Promise<ApiRanges> {
  const request = {
    ...apiVersions.request.zero,
    ...clientSoftware,
  }
  let response = await awaitFirstResponse(link.call(apiVersions, firstVersion, request))
  if (response.errorCode === errorCode('UNSUPPORTED_VERSION')) {
    // Every peer knows version 0, so that is used if the response names no valid version.
    const namedVersion = response.apiKeys.find(entry => entry.apiKey === apiVersions.key)?.maxVersion
    const retryVersion = namedVersion === undefined || namedVersion < 0 ? 0 : Math.min(namedVersion, firstVersion)
    response = await link.call(apiVersions, retryVersion, request)
  }
  if (response.errorCode !== 0) throw new ConnectionLost(`ApiVersions: ${errorName(response.errorCode)}`)
  const byKey = new Map(response.apiKeys.map(entry => [entry.apiKey, [entry.minVersion, entry.maxVersion] as const]))
  const features = new Map(
    response.supportedFeatures.map(({ name, minVersion, maxVersion }) => [name, { min: minVersion, max: maxVersion }]),
  )
  return { byKey, features, newest: (api, versionMax) => findNewestCommonVersion(api, byKey.get(api.key), versionMax) }
}

/**
 * Throws ClosedAtFirstRequest if the peer closes the connection, which may mean that it doesn't support this version of ApiVersions.
 * If the peer evidently speaks another protocol, the original error is thrown.
 */
async function awaitFirstResponse<T>(call: Promise<T>): Promise<T> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof ConnectionLost)) throw error
    const { cause } = error
    const isOtherProtocol = cause instanceof WireFormatError || (cause instanceof NetworkError && cause.kind === 'tls')
    throw isOtherProtocol ? error : new ClosedAtFirstRequest(error.message, { cause })
  }
}

function findNewestCommonVersion(
  api: Api,
  peerRange: readonly [min: number, max: number] | undefined,
  versionMax = Infinity,
): number | undefined {
  if (peerRange === undefined) return undefined
  const [peerOldest, peerNewest] = peerRange
  const ownNewest = api.versions[1]
  const newestCommon = Math.min(ownNewest, peerNewest, versionMax)
  const oldestCommon = Math.max(oldestRequestVersion(api), peerOldest)
  return newestCommon >= oldestCommon ? newestCommon : undefined
}
