import { expect, it } from 'vitest'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { findMappings } from '../../../src-main/connections/find-mappings.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { createFakeDispatch, server } from '../../helpers/system/loopback.ts'

interface Played {
  readonly clusterId: string
  readonly nodeId: number
  /** Whether it checks ids in ApiVersions, which Kafka does from 4.4 on. */
  readonly isNew: boolean
  readonly needsPassword: boolean
}

async function broker({ clusterId, nodeId, isNew, needsPassword }: Played) {
  const signedIn = new Set<unknown>()
  const versions = { 3: 12, 17: 1, 18: isNew ? 5 : 4, 32: 4, 36: 2 }
  const apiKeys = Object.entries(versions).map(([key, maxVersion]) => ({ apiKey: Number(key), minVersion: 0, maxVersion }))
  const { port } = await server({
    dispatch: (frame, connection) =>
      createFakeDispatch(({ api, body }) => {
        const asked = body as { clusterId?: string | null; nodeId?: number; resources?: { resourceName: string }[] }
        const isOther = Boolean(asked.clusterId) && (asked.clusterId !== clusterId || asked.nodeId !== nodeId)
        if (api === apiVersions)
          return { ...apiVersions.response.zero, apiKeys, errorCode: isOther ? errorCode('REBOOTSTRAP_REQUIRED') : 0 }
        if (api === saslHandshake) return { errorCode: 0, mechanisms: ['PLAIN'] }
        if (api === saslAuthenticate && signedIn.add(connection)) return { ...saslAuthenticate.response.zero, errorMessage: null }
        if (needsPassword && !signedIn.has(connection)) throw new Error('who is that?')
        if (api === metadata) return { ...metadata.response.zero, clusterId }
        const resourceName = asked.resources?.[0]?.resourceName
        const own = { name: 'node.id', value: resourceName, readOnly: true, configSource: 4, isSensitive: false, synonyms: [] }
        const isOwn = resourceName === String(nodeId)
        const result = { errorCode: isOwn ? 0 : errorCode('INVALID_REQUEST'), errorMessage: null, resourceType: 4, resourceName }
        const configs = isOwn ? [{ ...own, configType: 3, documentation: null }] : []
        return { ...describeConfigs.response.zero, results: [{ ...result, configs }] }
      })(frame, connection),
  })
  return { port, signedIn }
}

const rightOne = { clusterId: 'c', nodeId: 2 }

it.each([
  ['a new broker', { ...rightOne, isNew: true, needsPassword: true }, true],
  ['an old broker', { ...rightOne, isNew: false, needsPassword: false }, true],
  ['an old broker that would need the password', { ...rightOne, isNew: false, needsPassword: true }, false],
  ['a new broker of another cluster', { clusterId: 'd', nodeId: 2, isNew: true, needsPassword: true }, false],
  ['an old broker of another cluster', { clusterId: 'd', nodeId: 2, isNew: false, needsPassword: false }, false],
  ['a new broker with another node id', { clusterId: 'c', nodeId: 3, isNew: true, needsPassword: true }, false],
  ['an old broker with another node id', { clusterId: 'c', nodeId: 3, isNew: false, needsPassword: false }, false],
])('sends no password to %s at the advertised port, and maps only to the right one', async (_name, played, isOffered) => {
  const [typed, other] = await Promise.all([broker({ ...played, clusterId: 'c', nodeId: 1 }), broker(played)])
  const advertised = [
    { nodeId: 1, host: 'kafka-1', port: typed.port },
    { nodeId: 2, host: 'kafka-2', port: other.port },
  ]
  const mappings = await findMappings(advertised, {
    clusterId: 'c',
    brokerCount: 2,
    typed: [{ host: '127.0.0.1', port: typed.port }],
    reachable: endpoint => endpoint,
    security: played.needsPassword ? { sasl: { mechanism: 'PLAIN', username: 'zoe', password: 's3cret' } } : {},
    env: steadyEnv({ write: () => {} }),
  })
  const all = advertised.map(({ host, port }) => `${host}:${port}=127.0.0.1:${port}`)
  expect(mappings).toEqual(all.slice(0, isOffered ? 2 : 1))
  expect(other.signedIn.size).toBe(0)
})
