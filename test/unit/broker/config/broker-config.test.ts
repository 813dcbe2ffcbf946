import { describe, expect, it } from 'vitest'
import {
  brokerConfig,
  ConfigError,
  configBoolean,
  configNumber,
  configValue,
} from '../../../../broker-core/broker/config/broker-config.ts'
import { controllerDefaults } from '../../../../broker-core/broker/cluster/static-defaults.ts'

const complete = {
  'node.id': '2',
  listeners: 'PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:29093',
  'controller.quorum.voters': '1@127.0.0.1:29092,2@127.0.0.1:29093',
  'log.dirs': '/data/a, /data/b',
}
function configOf(more: Record<string, string> = {}, without: readonly string[] = []) {
  const warnings: string[] = []
  const properties = new Map(Object.entries({ ...complete, ...more }).filter(([name]) => !without.includes(name)))
  return { config: brokerConfig(properties, warning => warnings.push(warning)), warnings }
}

describe('server.properties', () => {
  it('has listeners, voters and directories', () => {
    const { config, warnings } = configOf()
    expect(config).toMatchObject({
      nodeId: 2,
      listener: { name: 'PLAINTEXT', host: '127.0.0.1', port: 9093 },
      controllerListener: { name: 'CONTROLLER', host: '127.0.0.1', port: 29093 },
      advertised: { name: 'PLAINTEXT', host: '127.0.0.1', port: 9093 },
      logDirectories: ['/data/a', '/data/b'],
      rack: null,
      clusterId: undefined,
    })
    expect(config.voters).toEqual([
      { nodeId: 1, host: '127.0.0.1', port: 29092 },
      { nodeId: 2, host: '127.0.0.1', port: 29093 },
    ])
    expect(warnings).toEqual([])
  })

  it('advertises the configured address of each listener', () => {
    const { config } = configOf({ 'advertised.listeners': 'PLAINTEXT://example.org:19093' })
    expect(config.advertised).toMatchObject({ host: 'example.org', port: 19093 })
  })

  it('accepts older names, and warns once of each unknown one', () => {
    const { config, warnings } = configOf({ 'broker.id': '2', 'zookeeper.connect': 'zk:2181', 'no.such.name': '1' }, ['node.id'])
    expect(config.nodeId).toBe(2)
    expect(warnings.length).toBe(2)
    expect(warnings.join()).toMatch(/zookeeper\.connect.*no\.such\.name/)
  })

  it('refuses invalid values by name', () => {
    for (const [properties, problem] of [
      [{ 'node.id': 'two' }, /node\.id/],
      [{ 'node.id': '-1' }, /node\.id/],
      [{ listeners: 'nonsense' }, /listeners/],
      [{ listeners: 'PLAINTEXT://h:70000' }, /listeners/],
      [{ listeners: 'CONTROLLER://h:1' }, /listener/],
      [{ 'controller.quorum.voters': 'x' }, /controller\.quorum\.voters/],
      [{ 'num.partitions': 'many' }, /num\.partitions/],
      [{ 'auto.create.topics.enable': 'perhaps' }, /auto\.create\.topics\.enable/],
      [{ 'log.dirs': ' , ' }, /log\.dirs/],
    ] as const) {
      expect(() => configOf(properties), JSON.stringify(properties)).toThrow(problem)
      expect(() => configOf(properties)).toThrow(ConfigError)
    }
    const observer = { 'process.roles': 'broker', 'node.id': '9', 'controller.quorum.auto.join.enable': 'true' }
    expect(() => configOf(observer)).toThrow(/controller\.quorum\.auto\.join\.enable needs a controller/)
    expect(() => configOf({}, ['node.id'])).toThrow(/node\.id is missing/)
  })

  it("has Kafka's defaults", () => {
    const { config } = configOf({ 'num.partitions': '7' })
    expect(configNumber(config, 'num.partitions')).toBe(7)
    expect(configNumber(config, 'replica.lag.time.max.ms')).toBe(30_000)
    expect(configNumber(config, 'fetch.max.bytes')).toBe(57_671_680)
    expect(configNumber(config, 'max.incremental.fetch.session.cache.slots')).toBe(1_000)
    expect(configBoolean(config, 'auto.create.topics.enable')).toBe(true)
    expect(configValue(config, 'log.retention.ms')).toBe('')
  })
})

describe('the part for the controller', () => {
  it('LEAD-02: leaders are not balanced when this is switched off', () => {
    expect(controllerDefaults(configOf().config).leaderBalanceIntervalMs).toBe(300_000)
    expect(
      controllerDefaults(configOf({ 'auto.leader.rebalance.enable': 'false' }).config).leaderBalanceIntervalMs,
    ).toBeUndefined()
  })
})
