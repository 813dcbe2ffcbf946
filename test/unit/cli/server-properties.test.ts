import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parseLoginModule } from '../../../broker-core/kafka/model/jaas.ts'
import { serverConfig } from '../../../src-main/cli/kafka/server/server-properties.ts'
import { CommandFailure } from '../../../src-main/cli/shell/failure.ts'

const shipped = readFileSync(join(import.meta.dirname, '..', '..', 'fixtures', 'kafka-config', 'server.properties'), 'utf8')

type Texts = Readonly<Record<string, string>>

const ioOf = (variables: Texts, files: Texts = {}) => ({
  environment: (name: string) => variables[name],
  readFile(path: string) {
    const content = Object.entries(files).find(([name]) => resolve(name) === resolve(path))?.[1]
    if (content === undefined) throw new CommandFailure(`cannot read ${path}`)
    return Buffer.from(content)
  },
})

/** The shipped file with more lines. */
function read(lines: readonly string[], variables: Texts, files?: Texts) {
  const warnings: string[] = []
  const content = Buffer.from([shipped, ...lines].join('\n'))
  const properties = { file: 'server.properties', content, overrides: {}, io: ioOf(variables, files) }
  return { config: serverConfig(properties, warning => warnings.push(warning)), warnings }
}

/** Why the file with these changes is rejected; undefined if it is accepted. A property without a value is removed. */
function refusalOf(changes: Readonly<Record<string, string>>): string | undefined {
  const lines = shipped.split('\n').filter(line => !Object.hasOwn(changes, line.replace(/=.*/, '')))
  const added = Object.entries(changes).filter(([, value]) => value !== '')
  const content = Buffer.from([...lines, ...added.map(pair => pair.join('='))].join('\n'))
  try {
    serverConfig({ file: 'server.properties', content, overrides: {}, io: ioOf({}) }, () => undefined)
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

describe('a server.properties', () => {
  // The messages of Apache Kafka 4.3.1 for the same files.
  it.each([
    [{}, undefined],
    [{ 'inter.broker.listener.name': '' }, undefined],
    [{ 'log.dirs': '' }, undefined],
    [{ 'process.roles': 'broker', listeners: 'PLAINTEXT://:9092', 'advertised.listeners': '' }, undefined],
    [
      { 'controller.listener.names': '' },
      'Missing required configuration "controller.listener.names" which has no default value',
    ],
    [{ 'controller.listener.names': ' ' }, 'must not be empty'],
    [{ 'process.roles': '' }, 'Missing required configuration "process.roles" which has no default value'],
    [{ 'node.id': '' }, 'Missing required configuration "node.id" which has no default value'],
    [{ 'controller.quorum.bootstrap.servers': '' }, 'must contain the set of bootstrap controllers'],
    [{ 'controller.listener.names': 'OTHER' }, "must contain at least one value appearing in the 'listeners' configuration"],
    [
      { 'security.inter.broker.protocol': 'PLAINTEXT' },
      'Only one of inter.broker.listener.name and security.inter.broker.protocol',
    ],
    [{ 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT' }, 'No security protocol defined for listener CONTROLLER'],
    [{ 'process.roles': 'broker,leader' }, 'String must be one of: broker, controller'],
  ])('with %j is accepted or rejected as by Kafka', (changes, reason) => {
    const refusal = refusalOf(changes)
    if (reason === undefined) expect(refusal).toBeUndefined()
    else expect(refusal).toContain(reason)
  })
})

describe('the JAAS file in KAFKA_OPTS', () => {
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
  const named = { KAFKA_OPTS: '-Xmx1g -Djava.security.auth.login.config=/jaas.conf -Dsecret=three' }
  const sasl = [
    'listeners=PLAINTEXT://:9092,OUTSIDE://:9094,CONTROLLER://:9093',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
  ]
  const property = 'listener.name.outside.plain.sasl.jaas.config'
  const optionsOf = (file: string, more: readonly string[] = [], variables: Texts = named) =>
    parseLoginModule(read([...sasl, ...more], variables, { '/jaas.conf': file }).config.given.get(property) ?? '').options

  it.each([
    ['KafkaServer', `KafkaClient { ${plain} user_a="0"; }; KafkaServer { ${plain} user_a="1"; };`, { user_a: '1' }],
    [
      'the section of the listener',
      `KafkaServer { ${plain} user_a="1"; }; outside.KafkaServer { ${plain} user_b="2"; };`,
      { user_b: '2' },
    ],
    [
      'all modules of PLAIN',
      `KafkaServer { ${plain} user_a="1"; ${plain} user_a="0" user_b="2"; };`,
      { user_a: '1', user_b: '2' },
    ],
    ['system properties', `KafkaServer { ${plain} user_a="\${secret}"; };`, { user_a: 'three' }],
    [
      "another module for the broker's own name",
      `KafkaServer { ${scram} username="b" password="2"; ${plain} user_b="2"; };`,
      { username: 'b', password: '2', user_b: '2' },
    ],
  ])('gives a listener its users from %s', (_, file, options) => {
    expect(optionsOf(file)).toEqual(options)
  })

  it.each([
    { KAFKA_OPTS: '-Djava.security.auth.login.config==file:/jaas.conf' },
    { KAFKA_OPTS: '"-Djava.security.auth.login.config=/jaas.conf"\n' },
    { JAVA_TOOL_OPTIONS: '-Djava.security.auth.login.config=/jaas.conf' },
  ])('is also found with %j', variables => {
    expect(optionsOf(`KafkaServer { ${plain} user_a="1"; };`, [], variables as Texts)).toEqual({ user_a: '1' })
  })

  it('is not read where properties have the logins, or no listener has SASL', () => {
    expect(optionsOf('broken', [`${property}=${plain} user_c="3";`])).toEqual({ user_c: '3' })
    expect(read([], named).config.given.has(property)).toBe(false)
  })

  it('stops the start with a login module that needs Java', () => {
    expect(() => optionsOf('KafkaServer { org.example.LdapLoginModule required; };')).toThrow('LdapLoginModule')
  })

  it('stops the start when it is missing or broken, without showing a password', () => {
    expect(() => read(sasl, named)).toThrow(/KAFKA_OPTS: cannot read \/jaas\.conf/)
    expect(() => optionsOf(`KafkaServer {\n${plain} user_a="hidden" };`)).toThrow(
      /KAFKA_OPTS: \/jaas\.conf, line 2, (?!.*hidden)/,
    )
  })
})

describe('in the image', () => {
  const image = { BROKERBENCH_IMAGE: '1' }

  it('an empty value that would stop the start counts as not given', () => {
    const { config, warnings } = read(['num.partitions=7', 'num.partitions=', 'log.dirs=', 'a.b=1'], image)
    expect([config.given.get('num.partitions'), config.logDirectories]).toEqual(['7', ['/tmp/kraft-combined-logs']])
    expect(warnings.filter(line => !line.includes('no effect')).sort()).toEqual([
      'a.b is unknown and ignored',
      'log.dirs is empty and ignored',
      'num.partitions is empty and ignored',
    ])
    expect(() => read(['num.partitions='], {})).toThrow('num.partitions')
  })

  it('an empty setting about security stays as it is', () => {
    const name = 'ssl.endpoint.identification.algorithm'
    expect(read([`${name}=`], image).config.given.get(name)).toBe('')
    expect(() => read(['ssl.client.auth='], image)).toThrow('ssl.client.auth')
  })

  it('the variables for its scripts do not become broker properties', () => {
    expect(read(['ssl.keystore.filename=a.jks', 'jmx.port=9101'], image)).toEqual(read([], image))
  })
})
