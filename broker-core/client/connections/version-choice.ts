// Chooses the version of an API for a request. When a connection is opened, the broker reports the range of versions that it supports for
// each API. The caller may narrow the choice with `versionMin` and `versionMax`. Example: the client knows Fetch up to version 17, the
// broker up to 15, and the caller passes `versionMax: 12`. Version 12 is chosen.

import { type Api, oldestRequestVersion } from '../../kafka/protocol/api.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import { type ErrorContext, KafkaClientError } from '../client-error.ts'
import type { SendOptions } from '../kafka-client.ts'
import { unsupportedApi } from '../unsupported-api.ts'

/** Returns the highest version within the bounds that client and broker share. Throws UNSUPPORTED_VERSION. */
export function chooseRequestVersion(
  connection: OutboundConnection,
  api: Api,
  { versionMin = 0, versionMax }: SendOptions,
  context: ErrorContext,
): number {
  const version = connection.negotiatedVersion(api, findNewestAllowedVersion(api, versionMax))
  if (version !== undefined && version >= versionMin) return version
  throw explainVersionMismatch(connection, api, versionMin, context)
}

function findNewestAllowedVersion(api: Api, versionMax: number | undefined): number {
  const [oldestKnown, newestKnown] = api.versions
  // The newest version of some APIs is not final yet, but test builds of brokers advertise it anyway.
  const newestStable = api.latestVersionUnstable === true ? newestKnown - 1 : newestKnown
  if (versionMax === undefined) return newestStable
  // If the only version of an API is unstable, a caller can still select it with `versionMax`.
  return Math.min(versionMax, Math.max(newestStable, oldestKnown))
}

function explainVersionMismatch(
  connection: OutboundConnection,
  api: Api,
  versionMin: number,
  context: ErrorContext,
): KafkaClientError {
  const brokerRange = connection.apiRanges.byKey.get(api.key)
  // With version 0, the error says that the whole API is missing.
  if (brokerRange === undefined) return unsupportedApi(api.name, 0, context)
  const [brokerMin, brokerMax] = brokerRange
  const neededVersion = Math.max(versionMin, oldestRequestVersion(api))
  if (brokerMax < neededVersion) return unsupportedApi(api.name, neededVersion, context)
  const detail = `this broker supports only versions ${brokerMin} to ${brokerMax} of ${api.name}, which are too new for this request`
  return new KafkaClientError('UNSUPPORTED_VERSION', context, detail)
}

/** Returns the range of versions that both this client and the broker support; undefined if they have none in common. */
export function findCommonVersions(connection: OutboundConnection, api: Api): readonly [min: number, max: number] | undefined {
  const brokerRange = connection.apiRanges.byKey.get(api.key)
  if (brokerRange === undefined) return undefined
  const [brokerMin, brokerMax] = brokerRange
  const [, clientMax] = api.versions
  const min = Math.max(brokerMin, oldestRequestVersion(api))
  const max = Math.min(brokerMax, clientMax)
  return min <= max ? [min, max] : undefined
}
