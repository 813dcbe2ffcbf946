import { describe, expect, it } from 'vitest'
import { badInput } from '../../../../src-main/base/failures.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'

const read = (text: string, chosen?: string) => readConnection(text, () => Promise.reject(badInput('no files here')), chosen)

const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="prod-secret";'

/** In each text, the first cluster is open and the second one has a password. */
const files: readonly (readonly [string, string, readonly [string, string]])[] = [
  [
    'MirrorMaker 2',
    `clusters = source, destination
source.bootstrap.servers = dev:9092
destination.bootstrap.servers = prod:9093
destination.security.protocol=SASL_SSL
destination.sasl.mechanism=PLAIN
destination.sasl.jaas.config=${jaas}`,
    ['source', 'destination'],
  ],
  [
    'kafbat UI',
    `kafka:
  clusters:
    - name: dev
      bootstrapServers: dev:9092
    - name: prod
      bootstrapServers: prod:9093
      schemaRegistry: https://registry.prod
      properties:
        security.protocol: SASL_SSL
        sasl.mechanism: PLAIN
        sasl.jaas.config: ${jaas}`,
    ['dev', 'prod'],
  ],
  [
    'Kafka UI in a compose file',
    `services:
  kafka-ui:
    environment:
      KAFKA_CLUSTERS_0_NAME: local
      KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: dev:9092
      KAFKA_CLUSTERS_1_NAME: uat
      KAFKA_CLUSTERS_1_BOOTSTRAPSERVERS: prod:9093
      KAFKA_CLUSTERS_1_PROPERTIES_SECURITY_PROTOCOL: SASL_SSL
      KAFKA_CLUSTERS_1_PROPERTIES_SASL_MECHANISM: PLAIN
      KAFKA_CLUSTERS_1_PROPERTIES_SASL_JAAS_CONFIG: '${jaas}'`,
    ['local', 'uat'],
  ],
  [
    'AKHQ',
    `akhq:
  connections:
    dev:
      properties:
        bootstrap.servers: "dev:9092"
    prod:
      properties:
        bootstrap.servers: "prod:9093"
        security.protocol: SASL_SSL
        sasl.mechanism: PLAIN
        sasl.jaas.config: ${jaas}
      schema-registry:
        url: "https://registry.prod"`,
    ['dev', 'prod'],
  ],
  [
    'sections',
    `[dev]
bootstrap.servers=dev:9092
[prod]
bootstrap.servers=prod:9093
security.protocol=SASL_SSL
sasl.mechanisms=PLAIN
sasl.username=admin
sasl.password=prod-secret`,
    ['dev', 'prod'],
  ],
  [
    'Spring profiles in YAML',
    `spring:
  config.activate.on-profile: dev
  kafka.bootstrap-servers: dev:9092
---
spring:
  config.activate.on-profile: prod
  kafka:
    bootstrap-servers: prod:9093
    properties:
      security.protocol: SASL_SSL
      sasl.mechanism: PLAIN
      sasl.jaas.config: ${jaas}`,
    ['dev', 'prod'],
  ],
  [
    'Spring profiles in properties',
    `spring.config.activate.on-profile=dev
spring.kafka.bootstrap-servers=dev:9092
#---
spring.config.activate.on-profile=prod
spring.kafka.bootstrap-servers=prod:9093
spring.kafka.security.protocol=SASL_SSL
spring.kafka.properties.sasl.mechanism=PLAIN
spring.kafka.properties.sasl.jaas.config=${jaas}`,
    ['dev', 'prod'],
  ],
  [
    'environment variables',
    `DEV_KAFKA_BOOTSTRAP_SERVERS=dev:9092
PROD_KAFKA_BOOTSTRAP_SERVERS=prod:9093
PROD_KAFKA_SECURITY_PROTOCOL=SASL_SSL
PROD_KAFKA_SASL_MECHANISM=PLAIN
PROD_KAFKA_SASL_USERNAME=admin
PROD_KAFKA_SASL_PASSWORD=prod-secret`,
    ['dev', 'prod'],
  ],
  [
    'tables of TOML with a common first name',
    `[sinks.dev]
bootstrap_servers = "dev:9092"
[sinks.prod]
bootstrap_servers = "prod:9093"
tls.enabled = true
[sinks.prod.sasl]
mechanism = "PLAIN"
username = "admin"
password = "prod-secret"`,
    ['dev', 'prod'],
  ],
  [
    'hosts and ports',
    `DEV_KAFKA_HOST=dev\nPROD_KAFKA_HOST=prod\nPROD_KAFKA_PORT=9093\nPROD_KAFKA_SECURITY_PROTOCOL=SASL_SSL\nPROD_KAFKA_SASL_JAAS_CONFIG='${jaas}'`,
    ['dev', 'prod'],
  ],
  [
    'containers',
    `services:
  dev:
    environment: [KAFKA_BROKERS=dev:9092]
  prod:
    env:
      - { name: KAFKA_BROKERS, value: 'prod:9093' }
      - { name: KAFKA_SECURITY_PROTOCOL, value: SASL_SSL }
      - { name: KAFKA_SASL_JAAS_CONFIG, value: '${jaas}' }`,
    ['dev', 'prod'],
  ],
  [
    'docker run',
    `docker run -e KAFKA_BROKERS=dev:9092 shop
docker run -e KAFKA_BROKERS=prod:9093 -e KAFKA_SECURITY_PROTOCOL=SASL_SSL --env=KAFKA_SASL_JAAS_CONFIG='${jaas}' shop`,
    ['dev:9092', 'prod:9093'],
  ],
  [
    'commands',
    `kcat -b dev:9092 -L
kcat -b prod:9093 -L -X security.protocol=SASL_SSL \\
  -X sasl.mechanisms=PLAIN -X sasl.username=admin -X sasl.password=prod-secret`,
    ['dev:9092', 'prod:9093'],
  ],
  [
    'JSON',
    `[{"bootstrap.servers":"dev:9092"},
{"bootstrap.servers":"prod:9093","security.protocol":"SASL_SSL","sasl.mechanism":"PLAIN","sasl.username":"admin","sasl.password":"prod-secret"}]`,
    ['dev:9092', 'prod:9093'],
  ],
  [
    'a program',
    `const dev = new Kafka({ brokers: ['dev:9092'] })
const prod = new Kafka({
  brokers: ['prod:9093'],
  ssl: true,
  sasl: { mechanism: 'plain', username: 'admin', password: 'prod-secret' },
})`,
    ['dev', 'prod'],
  ],
]

describe('settings of two clusters are never mixed', () => {
  it.each(files)('%s', async (_name, text, [first, second]) => {
    const open = await read(text)
    expect(open.clusters).toEqual([first, second])
    expect(open).toMatchObject({ bootstrap: ['dev:9092'], secrets: {}, registry: {} })
    expect(open.security.username).toBeUndefined()
    expect(open.problems).toEqual([`These are the settings of ${first} only. The text also has ${second}.`])
    const secured = await read(text, second)
    expect(secured).toMatchObject({
      bootstrap: ['prod:9093'],
      security: { protocol: 'sasl-tls', mechanism: 'PLAIN', username: 'admin' },
      secrets: { password: 'prod-secret' },
      problems: [],
    })
  })

  it.each([
    ['properties', 'bootstrap.servers=prod:9093\nsasl.password=secret\nbootstrap.servers=dev:9092'],
    [
      'properties with the addresses last',
      'bootstrap.servers=dev:9092\n# prod\nsasl.password=secret\nbootstrap.servers=prod:9093',
    ],
    ['properties in paragraphs', 'bootstrap.servers=prod:9093\n\nsasl.password=secret\n\nbootstrap.servers=dev:9092\nacks=1'],
    ['variables', 'KAFKA_BOOTSTRAP_SERVERS=dev:9092\n\nKAFKA_SASL_PASSWORD=secret\nKAFKA_BOOTSTRAP_SERVERS=prod:9093'],
    ['documents of YAML', 'bootstrap.servers: prod:9093\nsasl.password: secret\n---\nbootstrap.servers: dev:9092'],
    [
      'Java',
      'p.put("bootstrap.servers", "prod:9093");\np.put("sasl.password", "secret");\np.put("bootstrap.servers", "dev:9092");',
    ],
  ])('even if nothing but their order separates them: %s', async (_name, text) => {
    expect((await read(text)).clusters?.toSorted()).toEqual(['dev:9092', 'prod:9093'])
    expect([await read(text, 'dev:9092'), await read(text, 'prod:9093')].map(it => [it.bootstrap, it.secrets])).toEqual([
      [['dev:9092'], {}],
      [['prod:9093'], { password: 'secret' }],
    ])
  })

  it('and hundreds of them are rejected', async () => {
    const text = Array.from({ length: 201 }, (_, index) => `c${index}.brokers=b:${index}`).join('\n')
    await expect(read(text)).rejects.toThrow('more than 200 Kafka addresses')
  })

  it('even if one has no addresses', async () => {
    const found = await read('[dev]\nbootstrap.servers=dev:9092\n[prod]\nsasl.username=admin\nsasl.password=prod-secret')
    expect(found).toMatchObject({ clusters: ['dev', 'prod'], bootstrap: ['dev:9092'], secrets: {} })
  })
})

it.each([
  [
    'consumer and producer',
    `spring.kafka.consumer.bootstrap-servers=one:1
spring.kafka.producer.bootstrap-servers=one:1
spring.kafka.security.protocol=SASL_SSL
spring.kafka.properties.sasl.mechanism=PLAIN
spring.kafka.properties.sasl.jaas.config=${jaas}`,
  ],
  [
    'sections by topic',
    `[default]\nbootstrap.servers=one:1\nsecurity.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n[sasl]\nsasl.username=admin\nsasl.password=prod-secret`,
  ],
])('the settings of one cluster stay together: %s', async (_name, text) => {
  const found = await read(text)
  expect(found.clusters).toBeUndefined()
  expect(found).toMatchObject({ bootstrap: ['one:1'], security: { username: 'admin' }, secrets: { password: 'prod-secret' } })
})
