import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { brokerConfig } from '../../../../broker-core/broker/config/broker-config.ts'
import { coordinatorSettings } from '../../../../broker-core/broker/cluster/coordinator-settings.ts'
import { groupRules } from '../../../../broker-core/broker/controller/group-config-rules.ts'
import { ConfigError } from '../../../../broker-core/broker/config/config-error.ts'
import { brokerConfigTable, type BrokerConfigEntry } from '../../../../broker-core/kafka/model/broker-config-table.ts'
import { servedConfigs } from '../../../../broker-core/kafka/model/broker-configs/served.ts'
import { projectFolder, sourceFiles } from '../../../helpers/project/source-files.ts'

/** What Apache Kafka 4.4.0 says of each property, and which values it started and did not start with. */
interface Fact {
  readonly name: string
  readonly type: string
  readonly default: string | null
  /** While brokers run: not at all, for one broker, for one listener, for all. */
  readonly change: 'fixed' | 'broker' | 'listener' | 'all'
  readonly internal?: boolean
  readonly accepted: readonly string[]
  readonly refused: readonly string[]
}
const facts = JSON.parse(readFileSync(join(projectFolder, 'test', 'fixtures', 'broker-configs.json'), 'utf8')) as Fact[]

/** Only dynamic in Kafka, which describes them where they are set. */
const throttles = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const onlyDynamic = [...throttles, 'replica.alter.log.dirs.io.max.bytes.per.second']

const changeOf = (entry: BrokerConfigEntry): Fact['change'] => {
  if (entry.readOnly === true) return 'fixed'
  if (entry.isPerListener === true) return 'listener'
  return entry.isPerBroker === true ? 'broker' : 'all'
}

const base = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  listeners: 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
  'controller.listener.names': 'CONTROLLER',
  'log.dirs': '/data',
}

/** `warned`: with a word on it. */
function outcome(name: string, value: string): 'started' | 'warned' | 'refused by Kafka' | 'refused' {
  const warnings: string[] = []
  const refusals: string[] = []
  try {
    const config = brokerConfig(
      new Map(Object.entries({ ...base, [name]: value })),
      warning => warnings.push(warning),
      problem => refusals.push(problem.message),
    )
    coordinatorSettings(config)
    if (refusals.length > 0) return 'refused by Kafka'
    return warnings.length === 0 ? 'started' : 'warned'
  } catch (error) {
    if (error instanceof ConfigError && error.problems.some(problem => problem.name === name)) return 'refused'
    throw error
  }
}

describe('the properties of a broker', () => {
  it('are those of Apache Kafka, with its types, defaults and ways to change them', () => {
    const ours = Object.entries(brokerConfigTable)
      .filter(([name]) => !onlyDynamic.includes(name))
      .map(([name, entry]) => ({
        name,
        type: entry.type,
        default: entry.fallback,
        change: changeOf(entry),
        ...(entry.isHidden === true ? { internal: true } : {}),
      }))
    const theirs = facts.map(({ accepted: _accepted, refused: _refused, ...fact }) => fact)
    const byName = (one: { name: string }, other: { name: string }) => (one.name < other.name ? -1 : 1)
    expect(ours.sort(byName)).toEqual(theirs.sort(byName))
    expect(theirs.filter(fact => fact.internal !== true)).toHaveLength(350)
  })

  it('are read by the brokers where the table says that they are honoured', () => {
    const isTable = (path: string) => path.startsWith('broker-core/kafka/model/') && !path.endsWith('/config-precedence.ts')
    const sources = sourceFiles(['broker-core']).filter(file => !isTable(file.path))
    const text = sources.map(file => file.text).join('\n')
    /** Also as the end of a template, such as `${side}.replication.throttled.rate`. */
    const endsOf = (name: string) =>
      name.split('.').flatMap((_, at, parts) => (at < parts.length - 2 ? parts.slice(at).join('.') : []))
    const isRead = (name: string) =>
      text.includes(`'${name}'`) || endsOf(name).some(end => text.includes(`}${end}\``) || text.includes(`}.${end}\``))
    const ownName = Object.keys(servedConfigs).filter(name => servedConfigs[name]?.topicName === undefined)
    // The defaults and bounds of a group's settings are found from the name of the setting.
    const isOfGroups = (name: string) => Object.hasOwn(groupRules, name.replace(/^group\.(\w+)\.(min\.|max\.)?/, '$1.'))
    // Read by the name of a constant, or as synonyms of what is read.
    expect(ownName.filter(name => !isRead(name) && !isOfGroups(name))).toEqual(['cordoned.log.dirs'])
  })

  it("accept Kafka's values, except for unsupported features", () => {
    const refused = facts.flatMap(({ accepted, name }) =>
      accepted.filter(value => outcome(name, value).startsWith('refused')).map(value => `${name}=${value}`),
    )
    expect(refused).toEqual([
      'authorizer.class.name=x',
      'config.providers=x',
      'metadata.log.dir=x',
      'remote.log.storage.system.enable=true',
      'remote.log.storage.system.enable= True',
      'security.providers=x',
      'ssl.keymanager.algorithm=x',
      'ssl.protocol=x',
      'ssl.provider=x',
      'ssl.secure.random.implementation=x',
      'ssl.trustmanager.algorithm=x',
      'transaction.two.phase.commit.enable=true',
      'transaction.two.phase.commit.enable= True',
    ])
  })

  it('never silently accept a value that Kafka refuses', () => {
    const passed = facts.flatMap(({ name, refused }) =>
      refused.filter(value => outcome(name, value) === 'started').map(value => `${name}=${value}`),
    )
    expect(passed).toEqual([])
  })
})
