import type { MetadataImage } from '../../controller/image.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'

type Request = RequestOf<typeof apiVersions>
type Response = ResponseOf<typeof apiVersions>

interface ApiVersionsDeps {
  /** Returns the APIs of this listener, sorted by key. It is called for each request. */
  served(): readonly ServedApi[]
  image(): MetadataImage
  readonly nodeId: number
  /** Returns the level of kraft.version, which the quorum keeps outside of the metadata image. 0 means that it is not finalized. */
  kraftVersion?(): number
  readonly supportedFeatures: readonly SupportedFeature[]
  readonly logger?: Logger
}

export interface ServedApi {
  readonly api: Api
  readonly versions: readonly [min: number, max: number]
}

export interface SupportedFeature {
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
}

/** Produce is always advertised from version 0, because librdkafka otherwise disables some of its features (WIRE-11). */
const produceKey = 0
/** Before this version, features with a minimum level of 0 are omitted, because clients treat that as an error (WIRE-09, KAFKA-17011). */
const zeroMinimumSince = 4
/** Letters, digits, hyphens and dots, with a letter or digit at both ends. */
const softwareNamePattern = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

/** Handles ApiVersions v0 to v5 (WIRE-08..12). The dispatcher itself responds to a request in a newer version. */
export function apiVersionsHandler(deps: ApiVersionsDeps): Handler<typeof apiVersions> {
  const logClient = createClientLogger(deps.logger)
  return handler(apiVersions, (request, context) => {
    const hasInvalidSoftware = context.apiVersion >= 3 && !hasValidSoftwareFields(request)
    if (hasInvalidSoftware || namesOnlyClusterOrNode(request))
      return { ...apiVersions.response.zero, errorCode: errorCode('INVALID_REQUEST') }
    if (isForAnotherNode(deps, request)) return { ...apiVersions.response.zero, errorCode: errorCode('REBOOTSTRAP_REQUIRED') }
    logClient(request, context)
    return buildResponse(deps, context)
  })
}

const loggedKindsMax = 100

/** Returns a function that logs each kind of client once. A kind is a library name (sent since v3) plus the first word of the client id. */
function createClientLogger(logger: Logger | undefined): (request: Request, context: RequestContext) => void {
  const loggedKinds = new Set<string>()
  return ({ clientSoftwareName: software }, { clientId }) => {
    const kind = `${software} ${/^[a-z]{0,20}/i.exec(clientId ?? '')?.[0]}`
    if (loggedKinds.has(kind) || loggedKinds.size >= loggedKindsMax) return
    loggedKinds.add(kind)
    logger?.write('info', 'connection.client', { software, client: clientId ?? '' })
  }
}

const hasValidSoftwareFields = (request: Request): boolean =>
  softwareNamePattern.test(request.clientSoftwareName) && softwareNamePattern.test(request.clientSoftwareVersion)

/** Since v5, a client may name the cluster and the node that it expects to reach (KIP-1242, WIRE-10). It must name both or neither. */
const namesOnlyClusterOrNode = ({ clusterId, nodeId }: Request): boolean => (clusterId === null) !== (nodeId === -1)

/** Whether the client expects another cluster or node at this address, and so has to bootstrap again. */
function isForAnotherNode(deps: ApiVersionsDeps, request: Request): boolean {
  if (request.clusterId === null) return false
  return request.clusterId !== deps.image().clusterId || request.nodeId !== deps.nodeId
}

function buildResponse(deps: ApiVersionsDeps, context: RequestContext): Response {
  const image = deps.image()
  return {
    errorCode: 0,
    apiKeys: apiKeysOf(deps.served()),
    throttleTimeMs: 0,
    supportedFeatures: deps.supportedFeatures.filter(feature => feature.minVersion > 0 || context.apiVersion >= zeroMinimumSince),
    finalizedFeaturesEpoch: image.features.size === 0 ? -1 : image.offset,
    finalizedFeatures: listFinalizedFeatures(deps).map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
    zkMigrationReady: false,
  }
}

function listFinalizedFeatures(deps: ApiVersionsDeps): [name: string, level: number][] {
  const kraftVersion = deps.kraftVersion?.() ?? 0
  return [...deps.image().features, ...(kraftVersion > 0 ? [['kraft.version', kraftVersion] as [string, number]] : [])]
}

/** Lists the version range of each API. The response to an unsupported version of ApiVersions has this list too (WIRE-08). */
export function apiKeysOf(served: readonly ServedApi[]): Response['apiKeys'] {
  return served.map(({ api, versions: [min, max] }) => ({
    apiKey: api.key,
    minVersion: api.key === produceKey ? 0 : min,
    maxVersion: max,
  }))
}
