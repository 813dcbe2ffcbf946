import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { PastedConnection } from '../../../../src-main/contract/views/pasted.ts'
import { badInput } from '../../../../src-main/base/failures.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'

const fixture = (name: string) => readFileSync(new URL(`../../../fixtures/${name}`, import.meta.url))
const files: Readonly<Record<string, Buffer>> = {
  '/etc/kafka/trust.jks': fixture('key-stores/trust.jks'),
  '/etc/kafka/client.p12': fixture('key-stores/client.p12'),
  '/etc/kafka/ca.pem': fixture('tls/root-certificate.pem'),
}
const read = (text: string): Promise<PastedConnection> =>
  readConnection(text, path => {
    const found = files[path]
    return found === undefined ? Promise.reject(badInput('it does not exist on this computer')) : Promise.resolve(found)
  })
const rootPem = fixture('tls/root-certificate.pem').toString()

const zoe = {
  bootstrap: ['broker1:9092'],
  security: { protocol: 'sasl-tls', mechanism: 'PLAIN', username: 'zoe' },
  secrets: { password: 's3cret' },
  problems: [],
  unknown: [],
}

describe('settings of any other client result in the same connection', () => {
  it.each<[string, string]>([
    [
      'Java properties',
      `# staging
bootstrap.servers = broker1:9092
security.protocol: SASL_SSL
sasl.mechanism PLAIN
sasl.jaas.config = org.apache.kafka.common.security.plain.PlainLoginModule required \\
    username="zoe" \\
    password="s3cret";`,
    ],
    [
      'Confluent Cloud',
      `# Required connection configs for Kafka producer, consumer, and admin
bootstrap.servers=broker1:9092
security.protocol=SASL_SSL
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='zoe' password='s3cret';
sasl.mechanism=PLAIN
client.dns.lookup=use_all_dns_ips
acks=all`,
    ],
    [
      'an ini file',
      '[default]\nbootstrap.servers=broker1:9092\nsecurity.protocol=SASL_SSL\nsasl.mechanisms=PLAIN\nsasl.username=zoe\nsasl.password=s3cret',
    ],
    [
      'kcat',
      "kcat -L -X security.protocol=SASL_SSL -X sasl.mechanisms=PLAIN -X 'sasl.username=zoe' -Xsasl.password=s3cret \\\n  -b broker1:9092",
    ],
    [
      'JSON',
      '{"bootstrap.servers":"broker1:9092","security.protocol":"SASL_SSL","sasl.mechanism":"PLAIN","sasl.username":"zoe","sasl.password":"s3cre\\u0074"}',
    ],
    [
      'a Python dictionary with an escape that hexadecimal digits follow',
      "{'bootstrap.servers': 'broker1:9092', 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN', 'sasl.username': 'zoe', 'sasl.password': '\\u00733cret'}",
    ],
    [
      'JSON out of a chat',
      '```json\n{ "bootstrap.servers": "broker1:9092", "security.protocol": "sasl_ssl", "sasl.mechanism": "plain",\n"sasl.username": "zoe", "sasl.password": "s3cret", "ssl.ca.location": null }\n```',
    ],
    [
      'a Python dictionary',
      `conf = {
    'bootstrap.servers': 'broker1:9092',  # staging
    'security.protocol': "SASL_SSL",
    'sasl.mechanisms': 'PLAIN', 'sasl.username': 'zoe',
    'sasl.password': 's3c' 'ret',
}
producer = Producer(conf)`,
    ],
    [
      'kafka-python',
      `consumer = KafkaConsumer(
    "orders",
    bootstrap_servers="broker1:9092",
    security_protocol="SASL_SSL",
    sasl_mechanism="PLAIN",
    sasl_plain_username="zoe",
    sasl_plain_password="s3cret",
    auto_offset_reset="earliest",
)`,
    ],
    [
      'kafkajs',
      `const kafka = new Kafka({
  clientId: 'my-app',
  brokers: ['broker1:9092'],
  ssl: true,
  sasl: { mechanism: 'plain', username: 'zoe', password: 's3cret' },
})`,
    ],
    [
      'Go',
      `p, err := kafka.NewProducer(&kafka.ConfigMap{
	"bootstrap.servers": "broker1:9092",
	"security.protocol": "SASL_SSL", "sasl.mechanisms": "PLAIN",
	"sasl.username": "zoe", "sasl.password": "s3cret"})`,
    ],
    [
      '.NET',
      `var config = new ProducerConfig
{
    BootstrapServers = "broker1:9092",
    SecurityProtocol = SecurityProtocol.SaslSsl,
    SaslMechanism = SaslMechanism.Plain,
    SaslUsername = "zoe",
    SaslPassword = "s3cret",
};`,
    ],
    [
      'a Java program',
      `props.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, "broker1:9092");
props.setProperty("security.protocol", "SASL_SSL");
props.put("sasl.mechanism", "PLAIN");
props.put("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=\\"zoe\\" password=\\"s3cret\\";");`,
    ],
    [
      'Spring YAML',
      `spring:
  kafka:
    bootstrap-servers: broker1:9092
    properties:
      security.protocol: SASL_SSL
      sasl.mechanism: PLAIN
      sasl.jaas.config: >-
        org.apache.kafka.common.security.plain.PlainLoginModule required
        username="zoe" password="s3cret";`,
    ],
    [
      'Redpanda Console',
      `kafka:
  brokers:
    - broker1:9092
  sasl:
    enabled: true
    username: zoe
    password: s3cret
    mechanism: PLAIN
  tls:
    enabled: true`,
    ],
    [
      'a .env file',
      `# staging
KAFKA_BOOTSTRAP_SERVERS=broker1:9092
export KAFKA_SECURITY_PROTOCOL=SASL_SSL
KAFKA_SASL_MECHANISM='PLAIN'
KAFKA_SASL_USERNAME="zoe"
KAFKA_SASL_PASSWORD="s3cret"`,
    ],
    [
      'a Compose file',
      `services:
  app:
    environment:
      - KAFKA_BOOTSTRAP_SERVERS=broker1:9092
      - KAFKA_SECURITY_PROTOCOL=SASL_SSL
      - KAFKA_SASL_MECHANISM=PLAIN
      - KAFKA_SASL_USERNAME=zoe
      - KAFKA_SASL_PASSWORD=s3cret`,
    ],
  ])('%s', async (_form, text) => {
    expect(await read(text)).toMatchObject(zoe)
    expect(await read(`\uFEFF${text.replaceAll('\n', '\r\n')}\r\n`)).toMatchObject(zoe)
  })

  it.each([
    ['broker1:9092,broker2:9092', ['broker1:9092', 'broker2:9092'], undefined],
    ['broker1:9092\nbroker2:9092\n', ['broker1:9092', 'broker2:9092'], undefined],
    ['["broker1:9092", "broker2:9092"]', ['broker1:9092', 'broker2:9092'], undefined],
    ['SASL_SSL://broker1:9093', ['broker1:9093'], 'sasl-tls'],
    ['kafka+ssl://1.example.org:9096,kafka+ssl://2.example.org:9096', ['1.example.org:9096', '2.example.org:9096'], 'tls'],
    ['[::1]:9092', ['[::1]:9092'], undefined],
    ['localhost', ['localhost:9092'], undefined],
  ])('addresses: %s', async (text, bootstrap, protocol) => {
    const { security, ...rest } = await read(text)
    expect(rest).toMatchObject({ bootstrap, problems: [], unknown: [] })
    expect(security.protocol).toBe(protocol)
  })

  it('an Azure Event Hubs connection string', async () => {
    const text = 'Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=Root;SharedAccessKey=abc='
    expect(await read(text)).toMatchObject({
      bootstrap: ['shop.servicebus.windows.net:9093'],
      security: { protocol: 'sasl-tls', mechanism: 'PLAIN', username: '$ConnectionString' },
      secrets: { password: text },
    })
  })
})

describe('texts with settings of several systems', () => {
  it('settings of a schema registry are not used for the brokers', async () => {
    const found = await read(`bootstrap.servers=b:1
security.protocol=SSL
schema.registry.url=https://r:8081
schema.registry.ssl.truststore.location=/etc/kafka/ca.pem
schema.registry.basic.auth.user.info=me:se:cret`)
    expect(found.security).toEqual({ protocol: 'tls' })
    expect(found).toMatchObject({ registry: { url: 'https://r:8081', username: 'me' }, secrets: { registryPassword: 'se:cret' } })
    expect(found.unknown).toEqual(['schema.registry.ssl.truststore.location'])
  })

  it('of two clusters, the first is used and the other one is mentioned', async () => {
    const found = await read('source.bootstrap.servers=one:1\ntarget.bootstrap.servers=two:2')
    expect(found).toMatchObject({
      bootstrap: ['one:1'],
      problems: ['These are the settings of source only. The text also has target.'],
    })
  })

  it('a login module on several lines of YAML, beside a whole file', async () => {
    const found = await read(`apiVersion: v1
kind: ConfigMap
data:
  client.properties: |
    bootstrap.servers=broker1:9092
    security.protocol=SASL_SSL
  jaas:
    sasl.jaas.config: |
      org.apache.kafka.common.security.scram.ScramLoginModule required
      username="zoe"
      password="s3cret";`)
    expect(found).toMatchObject({
      bootstrap: ['broker1:9092'],
      security: { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-512', username: 'zoe' },
      secrets: { password: 's3cret' },
      problems: [],
    })
  })

  it('a Kubernetes secret created by Strimzi', async () => {
    const base64 = (text: string) => Buffer.from(text).toString('base64')
    const found = await read(`apiVersion: v1
kind: Secret
data:
  ca.crt: ${base64(rootPem)}
  user.crt: ${base64(fixture('tls/client-certificate.pem').toString())}
  user.key: ${base64(fixture('tls/client-key.pem').toString())}`)
    expect(found).toMatchObject({
      problems: [],
      security: { caPem: rootPem },
      secrets: { keyPem: fixture('tls/client-key.pem').toString() },
    })
  })

  it('settings as shown by a web console', async () => {
    expect(await read('username = zoe\npassword = s3cret\nhost = kafka.example.org\nport = 25073')).toMatchObject({
      bootstrap: ['kafka.example.org:25073'],
      security: { username: 'zoe' },
      secrets: { password: 's3cret' },
      problems: [expect.stringMatching(/choose the protocol/)],
    })
  })

  it('the address list of Amazon MSK implies the authentication method', async () => {
    expect(await read('{ "BootstrapBrokerStringSaslIam": "b-1.x.amazonaws.com:9098,b-2.x.amazonaws.com:9098" }')).toMatchObject({
      bootstrap: ['b-1.x.amazonaws.com:9098', 'b-2.x.amazonaws.com:9098'],
      security: { protocol: 'sasl-tls', mechanism: 'AWS_MSK_IAM' },
      problems: [],
    })
  })
})

describe('certificates', () => {
  it('on continued lines and with literal \\n become PEM again', async () => {
    const lines = rootPem.trim().split('\n')
    const continued = `ssl.truststore.type=PEM\nssl.truststore.certificates=${lines.join(' \\\n  ')}`
    const escaped = `ssl.truststore.certificates=${lines.join('\\n')}`
    const variable = `KAFKA_TRUSTED_CERT="${rootPem}"`
    for (const text of [continued, escaped, variable]) expect((await read(text)).security.caPem).toBe(rootPem)
  })

  it('and keys are read from the files that the settings name', async () => {
    const found = await read(`security.protocol=SSL
ssl.truststore.location=/etc/kafka/trust.jks
ssl.truststore.password=changeit
ssl.keystore.location=/etc/kafka/client.p12
ssl.keystore.password=changeit
ssl.key.password=changeit`)
    expect(found).toMatchObject({ problems: [], storePasswords: [], security: { protocol: 'tls', caPem: rootPem } })
    expect(found.security.certificatePem).toContain(fixture('tls/client-certificate.pem').toString())
    expect(found.secrets.keyPem).toContain('-----BEGIN PRIVATE KEY-----')
    expect((await read('security_protocol=SSL\nssl.ca.location=/etc/kafka/ca.pem')).security.caPem).toBe(rootPem)
  })

  it('that cannot be found are mentioned, and their password is used once the file is chosen', async () => {
    const found = await read('ssl.keystore.location=client.keystore.p12\nssl.keystore.password=hunter2')
    expect(found.problems).toEqual([expect.stringMatching(/client\.keystore\.p12 cannot be read: it does not exist.*Choose it/)])
    expect(found.problems.join()).not.toContain('hunter2')
    expect(found.storePasswords).toEqual(['hunter2'])
  })
})

describe('authentication methods', () => {
  it('OAUTHBEARER of Kafka and of librdkafka', async () => {
    const oauth = {
      tokenUrl: 'https://login.example.org/token',
      scope: 'kafka',
      extensions: { logicalCluster: 'lkc-1' },
      caPem: null,
      command: null,
    }
    const expected = { security: { mechanism: 'OAUTHBEARER', username: 'me', oauth }, secrets: { password: 'p' }, problems: [] }
    expect(
      await read(`sasl.mechanism=OAUTHBEARER
security.protocol=SASL_SSL
sasl.oauthbearer.token.endpoint.url=https://login.example.org/token
sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId='me' clientSecret='p' scope='kafka' extension_logicalCluster='lkc-1';`),
    ).toMatchObject(expected)
    expect(
      await read(`sasl.mechanisms=OAUTHBEARER
security.protocol=SASL_SSL
sasl.oauthbearer.method=oidc
sasl.oauthbearer.client.id=me
sasl.oauthbearer.client.secret=p
sasl.oauthbearer.token.endpoint.url=https://login.example.org/token
sasl.oauthbearer.scope=kafka
sasl.oauthbearer.extensions=logicalCluster=lkc-1`),
    ).toMatchObject(expected)
  })

  it.each([
    'sasl.mechanism=AWS_MSK_IAM',
    'sasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler',
  ])('Amazon MSK: %s', async text => {
    const found = await read(
      `${text}\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName="dev";`,
    )
    expect(found).toMatchObject({
      problems: [],
      security: { mechanism: 'AWS_MSK_IAM', aws: { credentials: 'default', profile: 'dev', region: null } },
    })
  })
})

describe('settings that cannot be used are mentioned', () => {
  it.each([
    ['security.protocol=SASL_TELEPATHY', /Unknown security protocol SASL_TELEPATHY/],
    ['sasl.mechanism=SCRAM-SHA-1', /SCRAM-SHA-1 is not supported/],
    ['ssl.keystore.type=BKS', /BKS is not supported/],
    ['sasl.login.callback.handler.class=x.Y', /x\.Y is not supported/],
    ['sasl.jaas.config=com.example.Login required user="x";', /com\.example\.Login/],
    ['sasl.jaas.config=nonsense', /must be a single login module/],
    ['sasl.jaas.config=a.PlainLoginModule required username="u" password="x"y";', /quotation mark inside a value/],
    ['sasl.username=u', /no security\.protocol that uses them/],
    ['security.protocol=SSL\nsasl.username={{ CLUSTER_API_KEY }}', /sasl\.username is a placeholder/],
    ['bootstrap.servers=broker1:port', /does not look like host:port/],
    ["conf = {\n'bootstrap.servers': os.environ['BROKERS'],\n}", /bootstrap\.servers is computed by the program/],
  ])('%s', async (text, problem) => {
    const { problems } = await read(text)
    expect(problems).toHaveLength(1)
    expect(problems[0]).toMatch(problem)
  })

  it('except those that make no difference', async () => {
    const found = await read('bootstrap.servers=b:1\nacks=all\nspring.kafka.consumer.group-id=billing\nmy.setting=1')
    expect(found).toMatchObject({
      taken: ['bootstrap.servers'],
      withoutEffect: ['acks', 'spring.kafka.consumer.group-id'],
      unknown: ['my.setting'],
    })
  })

  // A problem would make --command-config exit, and such a path often belongs to another machine.
  it.each(['tls.ca_file', 'tls.cert_file', 'tls.crt_file', 'tls.key_file'])(
    '%s only as unknown, even if its file is missing',
    async name => {
      const found = await read(`bootstrap.servers=b:1\nsecurity.protocol=SSL\n${name}=/etc/kafka/missing.pem`)
      expect(found).toMatchObject({ security: { protocol: 'tls' }, problems: [], unknown: [name] })
    },
  )

  it('never with their password', async () => {
    const secret = 'hunter2'
    const { problems, taken, withoutEffect, unknown } = await read(
      `sasl.password=${secret}\nssl.key.password=${secret}\nssl.truststore.password=${secret}\nsasl.jaas.config=x.Y required password="${secret}";`,
    )
    expect(JSON.stringify([problems, taken, withoutEffect, unknown])).not.toContain(secret)
  })

  it.each(['', '<script>alert(1)</script>', '{'.repeat(100_000), 'a: &a [*a, *a]', '"'.repeat(999), '((((((((('])(
    '%#: nonsense results in no settings',
    async text => {
      expect(await read(text)).toMatchObject({ bootstrap: null, security: {}, secrets: {}, taken: [] })
    },
  )
})

it.each([
  ['[kafka]\nbootstrap_servers = "a:1,b:2"\nsasl_username = "zoe"\nsasl_password = "s#\\"3" # changed in May', 's#"3'],
  ['bootstrap_servers = ["a:1", "b:2"]\nsasl_username = "zoe"\nsasl_password = \'s\\t3\'', 's\\t3'],
  ['bootstrap.servers="a:1,b:2"\nsasl.username="zoe"\nsasl.password="s3"', 's3'],
  ['bootstrap.servers=a:1,b:2\nsasl.username=zoe\nsasl.password="s3"', '"s3"'],
])('treats quotes as syntax, except in the password of a Java properties file: %j', async (text, password) => {
  expect(await read(text)).toMatchObject({ bootstrap: ['a:1', 'b:2'], secrets: { password } })
})

it.each([
  ['a tab', 'kafka:\n  clusters:\n\t- bootstrapServers: broker1:9092\n      name: local', ['Line 3 is not valid YAML']],
  ['an open quote', 'kafka:\n  password: "s3cret', ['Line 2 is not valid YAML']],
  ['properties with colons', 'bootstrap.servers: broker1:9092\nclient.id: @a: b', []],
])('names the line of a YAML error: %s', async (_name, text, expected) => {
  const { problems } = await read(text)
  expect(problems.flatMap(problem => /^Line \d+ is not valid YAML/.exec(problem) ?? [])).toEqual(expected)
  expect(problems.join()).not.toContain('s3cret')
})

it("reads a command's file as properties if it is not valid YAML", async () => {
  const text = 'kafka:\n\tsecurity.protocol: SSL\n'
  const file = await readConnection(text, () => Promise.reject(new Error('no file')), undefined, { hasSaslProtocol: false })
  expect(file).toMatchObject({ security: { protocol: 'tls' }, problems: [] })
})
