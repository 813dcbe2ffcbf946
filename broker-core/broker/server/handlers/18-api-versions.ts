import type { MetadataImage } from '../../controller/image.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'

type Request = RequestOf<typeof apiVersions>
type Response = ResponseOf<typeof apiVersions>

interface ApiVersionsDeps {
  /** The APIs of this listener in order of their keys; called for each request. */
  served(): readonly ServedApi[]
  image(): MetadataImage
  readonly nodeId: number
  /** kraft.version, which the quorum finalizes itself; 0 means not finalized. */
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

/** WIRE-11: librdkafka only enables features if it finds Produce v0. */
const produceKey = 0
/** WIRE-09: v3 and below treat a minimum of 0 as an error (KAFKA-17011). */
const zeroMinimumSince = 4
const softwareName = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

/** ApiVersions v0-5: WIRE-08..12. Requests in a newer version are answered in dispatch. */
export function apiVersionsHandler(deps: ApiVersionsDeps): Handler<typeof apiVersions> {
  const logClient = clientLog(deps.logger)
  return handler(apiVersions, (request, context) => {
    if ((context.apiVersion >= 3 && !hasProperNames(request)) || isHalfAddressed(request))
      return { ...apiVersions.response.zero, errorCode: errorCode('INVALID_REQUEST') }
    if (isForAnother(deps, request)) return { ...apiVersions.response.zero, errorCode: errorCode('REBOOTSTRAP_REQUIRED') }
    logClient(request, context)
    return answer(deps, context)
  })
}

const softwareMax = 100

/** Logs each kind of client once: by the first word of its id, and by its library, which clients name since v3. */
function clientLog(logger: Logger | undefined): (request: Request, context: RequestContext) => void {
  const known = new Set<string>()
  return ({ clientSoftwareName: software }, { clientId }) => {
    const kind = `${software} ${/^[a-z]{0,20}/i.exec(clientId ?? '')?.[0]}`
    if (known.has(kind) || known.size >= softwareMax) return
    known.add(kind)
    logger?.write('info', 'connection.client', { software, client: clientId ?? '' })
  }
}

const hasProperNames = (request: Request): boolean =>
  softwareName.test(request.clientSoftwareName) && softwareName.test(request.clientSoftwareVersion)

/** WIRE-10: a client names both the cluster and the node, or neither. */
const isHalfAddressed = ({ clusterId, nodeId }: Request): boolean => (clusterId === null) !== (nodeId === -1)

/** WIRE-10. */
function isForAnother(deps: ApiVersionsDeps, request: Request): boolean {
  if (request.clusterId === null) return false
  return request.clusterId !== deps.image().clusterId || request.nodeId !== deps.nodeId
}

function answer(deps: ApiVersionsDeps, context: RequestContext): Response {
  const image = deps.image()
  return {
    errorCode: 0,
    apiKeys: apiKeysOf(deps.served()),
    throttleTimeMs: 0,
    supportedFeatures: deps.supportedFeatures.filter(feature => feature.minVersion > 0 || context.apiVersion >= zeroMinimumSince),
    finalizedFeaturesEpoch: image.features.size === 0 ? -1 : image.offset,
    finalizedFeatures: finalizedFeatures(deps).map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level })),
    zkMigrationReady: false,
  }
}

function finalizedFeatures(deps: ApiVersionsDeps): [name: string, level: number][] {
  const kraftVersion = deps.kraftVersion?.() ?? 0
  return [...deps.image().features, ...(kraftVersion > 0 ? [['kraft.version', kraftVersion] as [string, number]] : [])]
}

/** Also the response to a version that is too new (WIRE-08). */
export function apiKeysOf(served: readonly ServedApi[]): Response['apiKeys'] {
  return served.map(({ api, versions: [min, max] }) => ({
    apiKey: api.key,
    minVersion: api.key === produceKey ? 0 : min,
    maxVersion: max,
  }))
}
