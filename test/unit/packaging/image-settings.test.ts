import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { describe, expect, it } from 'vitest'
import { formatArguments, serverProperties } from '../../../packaging/image/settings.mjs'
import { parseJavaProperties } from '../../../src-main/shared/text/java-properties.ts'
import { comparedSettings, imageFixture, type Variables } from '../../helpers/clusters/image/deployments.ts'

const readSecret = (path: string): string => readFileSync(imageFixture(`secrets/${basename(path)}`), 'utf8')
const propertiesOf = (environment: Variables, file?: string): Variables =>
  Object.fromEntries(parseJavaProperties(serverProperties(environment, file, '/etc/kafka/secrets', readSecret)))

describe('the properties of the image', () => {
  const recorded = JSON.parse(readFileSync(imageFixture('kafka-wrapper.json'), 'utf8')) as Record<string, Variables>

  it.each(comparedSettings.map(service => [service.name, service] as const))(
    "equal Kafka's for %s",
    (name, { environment, mounted }) => {
      expect(propertiesOf(environment, mounted)).toEqual(recorded[name])
    },
  )

  it('are the defaults when no variable has a value for the broker', () => {
    expect(propertiesOf({ KAFKA_JMX_PORT: '9101', KAFKA_BROKER_RACK: '' })).toEqual(propertiesOf({}))
  })

  it('keep the listeners of a mounted file when a variable names the advertised ones', () => {
    expect(propertiesOf({ KAFKA_ADVERTISED_LISTENERS: 'A://a:1' }, 'listeners = A://:1,C://:2')['listeners']).toBe(
      'A://:1,C://:2',
    )
  })

  it('leave out empty advertised listeners', () => {
    expect(propertiesOf({ KAFKA_NODE_ID: '1', KAFKA_ADVERTISED_LISTENERS: '' })).toEqual({ 'node.id': '1' })
  })

  it('keep a value with line breaks or a last backslash out of the next property', () => {
    const properties = propertiesOf({ KAFKA_A: 'one\ntwo=2\n', KAFKA_B: 'end\\', KAFKA_C: 'next' })
    expect(properties).toEqual({ a: 'one\ntwo=2', b: 'end\\', c: 'next' })
  })

  it('name the variable and the file when a password is missing', () => {
    expect(() => propertiesOf({ KAFKA_SSL_KEY_CREDENTIALS: 'absent' })).toThrow(
      'KAFKA_SSL_KEY_CREDENTIALS names /etc/kafka/secrets/absent, which does not exist',
    )
  })
})

describe('a new node of the image', () => {
  const controller = 'process.roles=broker,controller\nlisteners=A://:9092,CONTROLLER://:9093\n'
  const servers = `${controller}controller.quorum.bootstrap.servers=`
  const isOwnHost = (host: string): Promise<boolean> => Promise.resolve(host === 'own')

  it.each([
    ['has static voters', `${controller}controller.quorum.voters=1@own:9093,2@other:9093`, []],
    ['is only a broker', 'process.roles=broker\ncontroller.quorum.bootstrap.servers=other:9093', []],
    ['names only itself', `${servers}own:9093`, ['--standalone']],
    ['names its advertised address', `${servers}outside:1\nadvertised.listeners=CONTROLLER://outside:1`, ['--standalone']],
    [
      'has its voters replaced by nothing',
      `${servers}own:9093\ncontroller.quorum.voters=1@a:1\ncontroller.quorum.voters=`,
      ['--standalone'],
    ],
  ])('is formatted when it %s', async (_, properties, options) => {
    expect(await formatArguments({ CLUSTER_ID: 'x' }, properties, isOwnHost)).toEqual(['--cluster-id', 'x', ...options])
  })

  it.each(['own:9093,other:9093', 'other:9093', 'own:9093,own:9193', 'own:9093,\\\n  other:9093'])(
    'founds no cluster of its own with the controllers %j',
    async list => {
      expect(await formatArguments({}, `${servers}${list}`, isOwnHost)).toBeUndefined()
    },
  )

  it('founds a cluster with the controllers that KAFKA_INITIAL_CONTROLLERS names', async () => {
    const options = await formatArguments({ KAFKA_INITIAL_CONTROLLERS: '1@a:1:d' }, `${servers}other:9093`, isOwnHost)
    expect(options).toEqual(['--cluster-id', '5L6g3nShT-eMCtK--X86sw', '--initial-controllers', '1@a:1:d'])
  })
})
