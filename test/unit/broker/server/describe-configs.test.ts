import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { listConfigResources } from '../../../../broker-core/kafka/protocol/messages/74-list-config-resources.ts'
import { brokerValue, effectiveTopicConfig, type BrokerLayers } from '../../../../broker-core/broker/server/config-layers.ts'
import { describeConfigsHandler } from '../../../../broker-core/broker/server/handlers/32-describe-configs.ts'
import { listConfigResourcesHandler } from '../../../../broker-core/broker/server/handlers/74-list-config-resources.ts'
import { projectFolder } from '../../../helpers/project/source-files.ts'
import { contextOf, imageOf, topicOf } from '../../../helpers/data/metadata-images.ts'

const configs = new Map<string, ReadonlyMap<string, string>>([
  ['2:a', new Map([['retention.ms', '111']])],
  [
    '4:',
    new Map([
      ['log.retention.ms', '222'],
      ['message.max.bytes', '2000'],
    ]),
  ],
  ['4:1', new Map([['message.max.bytes', '1000']])],
  ['32:g', new Map([['consumer.session.timeout.ms', '50000']])],
  ['16:metrics', new Map([['interval.ms', '1000']])],
])
const image = imageOf([topicOf('a', 'AAAAAAAAAAAAAAAAAAAAAw', []), topicOf('b', 'AAAAAAAAAAAAAAAAAAAABA', [])], { configs })
const given = new Map([
  ['log.retention.hours', '1'],
  ['min.insync.replicas', '2'],
])
const layers: BrokerLayers = { nodeId: 1, given, image: () => image }

type Resource = RequestOf<typeof describeConfigs>['resources'][number]
function ask(resource: Partial<Resource>, version = 4) {
  const request = {
    resources: [{ resourceType: 2, resourceName: 'a', configurationKeys: null, ...resource }],
    includeSynonyms: true,
    includeDocumentation: true,
  }
  const answer = describeConfigsHandler(layers).handle(request, contextOf(version)) as ResponseOf<typeof describeConfigs>
  const [result] = answer.results
  if (result === undefined) throw new Error('no result')
  const entry = (name: string) => result.configs.find(config => config.name === name)
  return { result, entry, error: errorName(result.errorCode) }
}

describe('the layers of configuration', () => {
  it("META-08: a topic's own value comes first, then dynamic, static and built-in ones", () => {
    expect(effectiveTopicConfig(layers, 'a')).toMatchObject({
      'retention.ms': '111',
      'min.insync.replicas': '2',
      'max.message.bytes': '1000',
    })
    expect(effectiveTopicConfig(layers, 'b')).toMatchObject({ 'retention.ms': '222', 'segment.ms': '604800000' })
    expect(brokerValue(layers, 'message.max.bytes')).toBe('1000')
    expect(brokerValue({ ...layers, nodeId: 2 }, 'message.max.bytes')).toBe('2000')
    expect(brokerValue(layers, 'broker.rack')).toBeNull()
  })

  it('hours in server.properties become milliseconds in the topic', () => {
    const plain = { ...layers, image: () => imageOf([]) }
    expect(effectiveTopicConfig(plain, 'x')['retention.ms']).toBe('3600000')
    expect(effectiveTopicConfig({ ...plain, given: new Map([['log.retention.hours', '-1']]) }, 'x')['retention.ms']).toBe('-1')
  })
})

interface KafkaEntry {
  readonly resource: 'topic' | 'group' | 'client-metrics'
  readonly name: string
  readonly value: string
  readonly type: string
  /** `name=value`, the one in force first. */
  readonly synonyms: readonly string[]
}

describe('DescribeConfigs compared with Apache Kafka 4.4.0, for a new topic and group in a new cluster', () => {
  const recorded = JSON.parse(
    readFileSync(join(projectFolder, 'test', 'fixtures', 'described-configs.json'), 'utf8'),
  ) as KafkaEntry[]
  // A new cluster has this on record, since it has eligible leader replicas.
  const elr = new Map([['4:', new Map([['min.insync.replicas', '1']])]])
  const image = imageOf([topicOf('a', 'AAAAAAAAAAAAAAAAAAAAAw', [])], { configs: elr })
  const types = [null, 'boolean', 'string', 'int', 'short', 'long', 'double', 'list', 'class', 'password']
  const answer = (resourceType: number) => {
    const request = {
      resources: [{ resourceType, resourceName: 'a', configurationKeys: null }],
      includeSynonyms: true,
      includeDocumentation: false,
    }
    const described = describeConfigsHandler({ nodeId: 1, given: new Map(), image: () => image }).handle(request, contextOf(4))
    return (described as ResponseOf<typeof describeConfigs>).results[0]?.configs ?? []
  }

  it.each([
    ['topic', 2],
    ['group', 32],
    ['client-metrics', 16],
  ] as const)('META-08: a %s has the same names, values, types and synonyms', (resource, resourceType) => {
    const ours = answer(resourceType).map(({ configType, name, synonyms, value }) => ({
      resource,
      name,
      value,
      type: types[configType],
      synonyms: synonyms.map(synonym => `${synonym.name}=${synonym.value}`),
    }))
    const byName = (one: { name: string }, other: { name: string }) => (one.name < other.name ? -1 : 1)
    expect(ours.sort(byName)).toEqual(recorded.filter(entry => entry.resource === resource).sort(byName))
  })
})

describe('DescribeConfigs', () => {
  it('META-08: entries have value, source, type, doc and synonyms', () => {
    expect(ask({}).entry('retention.ms')).toMatchObject({ value: '111', configSource: 1, configType: 5, isSensitive: false })
    expect(
      ask({})
        .entry('retention.ms')
        ?.synonyms.map(one => [one.name, one.value, one.source]),
    ).toEqual([
      ['retention.ms', '111', 1],
      ['log.retention.ms', '222', 3],
      ['log.retention.hours', '1', 4],
      ['log.retention.hours', '168', 5],
    ])
    expect(ask({}).entry('retention.ms')?.documentation).toMatch(/segments/i)
    expect(ask({}).entry('max.message.bytes')).toMatchObject({ value: '1000', configSource: 2 })
    expect(ask({}).entry('min.insync.replicas')).toMatchObject({ value: '2', configSource: 4 })
    expect(ask({}).entry('cleanup.policy')).toMatchObject({ value: 'delete', configSource: 5 })
  })

  it('META-08: returns only the requested keys', () => {
    const { result } = ask({ configurationKeys: ['retention.ms', 'no.such'] })
    expect(result.configs.map(config => config.name)).toEqual(['retention.ms'])
    expect(ask({ configurationKeys: [] }).result.configs.length, 'none named: all').toBe(ask({}).result.configs.length)
  })

  it('META-08: this broker, the defaults of all brokers, groups, client metrics', () => {
    expect(ask({ resourceType: 4, resourceName: '1' }).entry('message.max.bytes')).toMatchObject({
      value: '1000',
      configSource: 2,
    })
    expect(ask({ resourceType: 4, resourceName: '1' }).entry('node.id')).toMatchObject({ readOnly: true })
    expect(ask({ resourceType: 4, resourceName: '' }).result.configs.map(config => config.name)).toEqual([
      'log.retention.ms',
      'message.max.bytes',
    ])
    expect(ask({ resourceType: 32, resourceName: 'g' }).entry('consumer.session.timeout.ms')).toMatchObject({
      value: '50000',
      configSource: 8,
    })
    expect(ask({ resourceType: 16, resourceName: 'metrics' }).entry('interval.ms')).toMatchObject({ configSource: 7 })
  })

  it("META-08: a group and a subscription have all their settings, with the broker's defaults", () => {
    const group = ask({ resourceType: 32, resourceName: 'g' })
    expect(group.entry('consumer.session.timeout.ms')).toMatchObject({
      value: '50000',
      configSource: 8,
      configType: 3,
      synonyms: [
        { name: 'consumer.session.timeout.ms', value: '50000', source: 8 },
        { name: 'group.consumer.session.timeout.ms', value: '45000', source: 5 },
      ],
    })
    expect(group.entry('share.isolation.level')).toMatchObject({ value: 'read_uncommitted', configSource: 5, configType: 2 })
    expect(ask({ resourceType: 32, resourceName: 'nobody' }).entry('consumer.heartbeat.interval.ms')).toMatchObject({
      value: '5000',
      configSource: 5,
      synonyms: [{ name: 'group.consumer.heartbeat.interval.ms', value: '5000', source: 5 }],
    })
    const metrics = ask({ resourceType: 16, resourceName: 'nothing' }).result.configs
    expect(metrics.map(({ name, value, configSource }) => [name, value, configSource])).toEqual([
      ['metrics', '', 5],
      ['match', '', 5],
      ['interval.ms', '300000', 5],
    ])
    for (const resourceType of [16, 32]) expect(ask({ resourceType, resourceName: '' }).error).toBe('INVALID_REQUEST')
  })

  it('META-08: a broker also shows hidden, per-listener and unknown properties that were set, but never secrets', () => {
    const given = new Map([
      ['cluster.id', 'AAAAAAAAAAAAAAAAAAAAAA'],
      ['listener.name.plaintext.max.connections', '50'],
      ['no.such.name', '5'],
      ['producer.id.expiration.check.interval.ms', '500000'],
      ['ssl.keystore.password', 'secret'],
    ])
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }]
    const request = { resources, includeSynonyms: true, includeDocumentation: false }
    const plain = { nodeId: 1, given, image: () => imageOf([]) }
    const answer = describeConfigsHandler(plain).handle(request, contextOf(4)) as ResponseOf<typeof describeConfigs>
    const configs = answer.results[0]?.configs ?? []
    const shown = (name: string) => {
      const entry = configs.find(config => config.name === name)
      const synonyms = entry?.synonyms.map(one => `${one.name}=${one.value}@${one.source}`)
      return entry && [entry.value, entry.configType, entry.isSensitive, entry.readOnly, ...(synonyms ?? [])]
    }
    expect(configs.length).toBe(350 + 3)
    expect(shown('cluster.id')).toBeUndefined()
    expect(shown('listener.name.plaintext.max.connections')).toEqual([
      '50',
      3,
      false,
      true,
      'listener.name.plaintext.max.connections=50@4',
      'max.connections=2147483647@5',
    ])
    expect(shown('no.such.name')).toEqual([null, 0, true, true, 'no.such.name=null@4'])
    expect(shown('producer.id.expiration.check.interval.ms')).toEqual([
      '500000',
      3,
      false,
      true,
      'producer.id.expiration.check.interval.ms=500000@4',
      'producer.id.expiration.check.interval.ms=600000@5',
    ])
    expect(shown('ssl.keystore.password')).toEqual([null, 9, true, false, 'ssl.keystore.password=null@4'])
    expect(shown('log.retention.ms')).toEqual([null, 5, false, false])
  })

  it('META-08: an unknown property may be a secret, and is not shown', () => {
    const secret = new Map([['4:', new Map([['my.plugin.password', 'secret']])]])
    const own = { ...layers, image: () => imageOf([], { configs: secret }) }
    const resources = [{ resourceType: 4, resourceName: '', configurationKeys: null }]
    const request = { resources, includeSynonyms: true, includeDocumentation: false }
    const answer = describeConfigsHandler(own).handle(request, contextOf(4)) as ResponseOf<typeof describeConfigs>
    expect(answer.results[0]?.configs).toMatchObject([
      {
        name: 'my.plugin.password',
        value: null,
        isSensitive: true,
        readOnly: true,
        configType: 0,
        synonyms: [{ name: 'my.plugin.password', value: null, source: 3 }],
      },
    ])
  })

  it('META-08: a resource that cannot be described has its error', () => {
    expect(ask({ resourceName: 'nothing' }).error).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    expect(ask({ resourceName: 'no/name' }).error).toBe('INVALID_TOPIC_EXCEPTION')
    expect(ask({ resourceType: 4, resourceName: '2' }).result).toMatchObject({
      errorMessage: 'Unexpected broker id, expected 1 or empty string, but received 2',
    })
    expect(ask({ resourceType: 4, resourceName: '2' }).error).toBe('INVALID_REQUEST')
    expect(ask({ resourceType: 99 }).error).toBe('INVALID_REQUEST')
  })
})

describe('ListConfigResources', () => {
  const list = (resourceTypes: readonly number[], version = 1) => {
    const answer = listConfigResourcesHandler({ image: () => image }).handle({ resourceTypes }, contextOf(version))
    const { errorCode, configResources } = answer as ResponseOf<typeof listConfigResources>
    return { error: errorName(errorCode), found: configResources.map(one => `${one.resourceType}:${one.resourceName}`) }
  }

  it('KIP-1142: names of all types, or of the requested ones; version 0 only has client metrics', () => {
    expect(list([2]).found).toEqual(['2:a', '2:b'])
    expect(list([4]).found).toEqual(['4:1', '4:2', '4:3'])
    expect(list([]).found).toEqual(expect.arrayContaining(['2:a', '4:1', '8:1', '16:metrics', '32:g']))
    expect(list([2, 4], 0).found).toEqual(['16:metrics'])
    expect(list([77]).error).toBe('UNSUPPORTED_VERSION')
  })
})
