import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { badInput } from '../../../../src-main/base/failures.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'
import type { PastedConnection } from '../../../../src-main/contract/views/pasted.ts'

const noFiles = () => Promise.reject(badInput('no files here'))
const paste = (text: string, chosen?: string) => readConnection(text, noFiles, chosen)
const readCommandConfig = (text: string) => readConnection(text, noFiles, undefined, { hasSaslProtocol: false })
const resultOf = ({ bootstrap, security, secrets, registry, problems, clusters }: PastedConnection) => ({
  bootstrap,
  security,
  secrets,
  registry,
  problems,
  clusters,
})
const zoe = {
  bootstrap: ['b:9093'],
  security: { protocol: 'sasl-tls', mechanism: 'PLAIN', username: 'zoe' },
  secrets: { password: 's3cret' },
  registry: {},
  problems: [],
}
const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const jaas = (password: string) => `${plainModule} username="zoe" password="${password}";`

type Entry = readonly [service: string, name: string, value: string]
const variableOf = ([service, name]: Entry) => `${service}_${name}`.replaceAll('.', '_').replace(/^_/, '').toUpperCase()
const dottedOf = ([service, name]: Entry) => `${service}.${name}`.replace(/^\./, '')
const each = (entries: readonly Entry[], write: (entry: Entry) => string) => entries.map(write).join('\n')
const byService = (entries: readonly Entry[]) =>
  [...new Set(entries.map(([service]) => service))].map(service => [service, entries.filter(it => it[0] === service)] as const)
const objectOf = (entries: readonly Entry[]) => Object.fromEntries(entries.map(([, name, value]) => [name, value]))

const formats: Readonly<Record<string, (entries: readonly Entry[]) => string>> = {
  variables: entries => each(entries, it => `${variableOf(it)}='${it[2]}'`),
  properties: entries => each(entries, it => `${dottedOf(it)}=${it[2]}`),
  ini: entries =>
    byService(entries)
      .map(([service, own]) => `[${service || 'default'}]\n${each(own, it => `${it[1]}=${it[2]}`)}`)
      .join('\n'),
  YAML: entries => `app:\n  name: shop\n${each(entries, it => `${dottedOf(it)}: '${it[2]}'`)}`,
  JSON: entries => JSON.stringify(Object.fromEntries(entries.map(it => [dottedOf(it), it[2]])), null, 2),
  program: entries =>
    byService(entries)
      .map(
        ([service, own]) =>
          `const config = ${JSON.stringify(service === '' ? objectOf(own) : { [service]: objectOf(own) }, null, 2)}`,
      )
      .join('\n'),
  Compose: entries => `services:\n  app:\n    environment:\n${each(entries, it => `      - ${variableOf(it)}=${it[2]}`)}`,
  Kubernetes: entries => `env:\n${each(entries, it => `- name: ${variableOf(it)}\n  value: '${it[2]}'`)}`,
  'docker run': entries => `docker run \\\n${each(entries, it => `  -e '${variableOf(it)}=${it[2]}' \\`)}\n  shop`,
}

const javaStyle = {
  'bootstrap.servers': 'b:9093',
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': jaas('s3cret'),
}
const genericStyle = { brokers: 'b:9093', ssl: 'true', 'sasl.mechanism': 'plain', user: 'zoe', password: 's3cret' }
const kafkaEntries = fc
  .tuple(fc.constantFrom('', 'kafka', 'spring.kafka', 'orders.kafka'), fc.constantFrom<object>(javaStyle, genericStyle))
  .map(([prefix, settings]) => Object.entries(settings).map(([name, value]): Entry => [prefix, name, value]))
const otherEntry: fc.Arbitrary<Entry> = fc.tuple(
  fc.oneof(
    fc.constantFrom(
      'smtp',
      'db',
      'redis',
      'server',
      'admin',
      'spring.mail',
      'spring.sendgrid',
      'spring.data.cassandra',
      'kafka.connect',
      'kafka.ui',
    ),
    fc.stringMatching(/^x[a-z]{1,6}$/),
  ),
  fc.constantFrom(
    ...`user username pass password api.key api.secret ssl tls ssl.enabled tls.ca ssl.key ssl.keystore.location ssl.truststore.password
    ssl.reject.unauthorized host port url oauth.client.id oauth.client.secret bearer.auth.token basic.auth.user.info`.split(
      /\s+/,
    ),
  ),
  fc.constantFrom('false', 'true', 'other-secret', 'other:secret', '${UNSET}', '$UNSET', ''),
)

describe('settings of other services', () => {
  it.each(Object.entries(formats))('never change the result: %s', async (_name, write) => {
    const others = fc.array(otherEntry, { maxLength: 6 })
    const property = fc.asyncProperty(kafkaEntries, others, others, fc.boolean(), async (kafka, before, after, isFile) => {
      const read = isFile ? readCommandConfig : paste
      expect(resultOf(await read(write([...before, ...kafka, ...after])))).toEqual(zoe)
    })
    await fc.assert(property, { numRuns: 25 })
  })

  it.each([
    ['without an address', 'KAFKA_SSL=true\nKAFKA_USER=zoe\nHOST=0.0.0.0\nPASSWORD=other\nSMTP_PASS=other'],
    [
      'in another variable',
      "const db = { user: 'root', password: 'other' }\nconst kafka = { brokers: ['b:1'], ssl: true, user: 'zoe' }",
    ],
    [
      "in a web application's login",
      'KAFKA_BROKERS=b:1\nKAFKA_SSL=true\nKAFKA_USER=zoe\nOAUTH_CLIENT_SECRET=other\nMQTT_BROKERS=m:1',
    ],
    [
      'in a block of HOCON',
      'app {\n  db {\n    password = "other"\n  }\n  kafka {\n    brokers = "b:1"\n    brokers = ${?BROKERS}\n    ssl = true\n    user = "zoe"\n  }\n}',
    ],
    [
      'in a table of TOML',
      '[db]\npassword = "other"\npool = { size = 2 }\n[kafka]\nbrokers = [\n  "b:1",\n]\nuse_tls = true\n[kafka.sasl]\nusername = "zoe"',
    ],
    [
      'in a class of Python',
      "class Db:\n  password = 'other'\nclass Events:\n  brokers = 'b:1'\n  ssl = True\n  user = 'zoe'\nx = dict(a=1)",
    ],
    [
      'in another file of a ConfigMap',
      'kind: ConfigMap\ndata:\n  db.yml: |\n    password: other\n  kafka.yml: |\n    address: [b:1]\n    tls: true\n    user: zoe\n',
    ],
    [
      'in another section of the same name',
      '[OUTPUT]\n  Brokers b:1\n  rdkafka.security.protocol SASL_SSL\n  rdkafka.sasl.username zoe\n[OUTPUT]\n  User pg\n  Password other',
    ],
    [
      'in another block of Fluentd',
      '<match a>\n brokers b:1\n <buffer>\n </buffer>\n sasl_over_ssl true\n username zoe\n</match>\n<match b>\n password other\n</match>',
    ],
    [
      'in another block of the same name',
      'app {\n sink {\n  brokers = "b:1"\n  ssl = true\n  user = "zoe"\n }\n sink {\n  password = "other"\n }\n}',
    ],
    ['next to a second host', 'BROKERS=b:1\nSSL=true\nSASL_USERNAME=zoe\nHOST=db'],
    [
      'in another container',
      `services:
  app:
    environment: { KAFKA_BROKERS: 'b:1', KAFKA_SSL: true, KAFKA_USER: zoe }
  broker:
    environment: { KAFKA_SASL_PASSWORD: other }`,
    ],
  ])('are left alone %s', async (_name, text) => {
    const { security, secrets, problems, clusters, outOfScope } = await paste(text)
    expect({ security, secrets, problems, clusters }).toEqual({
      security: { protocol: 'sasl-tls', username: 'zoe' },
      secrets: {},
      problems: [],
    })
    expect(outOfScope).not.toEqual([])
  })

  it.each([
    ['the Kafka address has an unknown name', '[db]\npassword = "other"\n[queue]\nnodes = "b:1"'],
    ['only an unknown name mentions Kafka', 'HOST=db\nPASSWORD=other\nKAFKA_NODES=b:1'],
    ['invalid YAML has lost its nesting', 'db:\n  password: other\nkafka:\n\tbrokers: b:1'],
  ])('are not mistaken for those of Kafka if %s', async (_name, text) => {
    for (const read of [paste, readCommandConfig]) expect((await read(text)).taken).toEqual([])
  })

  it('include the login of a cluster that has no address, which is reported', async () => {
    expect(await paste('DEV_KAFKA_BROKERS=dev:1\nPROD_KAFKA_SASL_PASSWORD=prod-secret')).toMatchObject({
      secrets: expect.toSatisfy(secrets => Object.keys(secrets).length === 0),
      problems: [expect.stringMatching(/^PROD_KAFKA_SASL_PASSWORD \(line 2\) was not used/)],
    })
  })
})

describe('a separate host or port', () => {
  const kafka = 'BOOTSTRAP_SERVERS=b:9093\nSECURITY_PROTOCOL=SASL_SSL\nSASL_MECHANISM=PLAIN\n'
  it.each(['HOST=db', 'HOST=b', 'PORT=5432'])('makes generic names ambiguous: %s', async other => {
    for (const read of [paste, readCommandConfig]) {
      const { security, secrets, problems } = await read(`${kafka}${other}\nUSER=pg\nPASSWORD=other`)
      expect([security.username, secrets]).toEqual([undefined, {}])
      expect(problems).toEqual([expect.stringMatching(/^USER .* second service/), expect.stringMatching(/^PASSWORD /)])
    }
  })

  it.each([
    'HOST=b\nPORT=9093\nUSER=zoe\nPASSWORD=s3cret',
    'PORT=80\nKAFKA_USER=zoe\nKAFKA_PASSWORD=s3cret',
    'HOST=db\nPASSWORD=other\nSASL_USERNAME=zoe\nSASL_PASSWORD=s3cret',
  ])('leaves a clear login alone: %j', async login => {
    expect(resultOf(await paste(kafka + login))).toEqual(zoe)
  })
})

describe('a TLS setting without an owner', () => {
  const login = 'KAFKA_BROKERS=b:1\nKAFKA_SASL_ENABLED=true\nKAFKA_USERNAME=zoe\nKAFKA_PASSWORD=s3cret\n'
  it.each([
    ['TLS_ENABLED=true', 'sasl-tls', /^$/],
    ['USE_SSL=1\nTLS=false', 'sasl-tls', /^$/],
    ['TLS_ENABLED=false\nDB_SSL=true', 'sasl-plaintext', /^$/],
    ['SSL_CA_LOCATION=ca.pem', undefined, /^SSL_CA_LOCATION \(line 5\) suggests TLS/],
    ['KAFKA_TLS_REQUIRED=yes', undefined, /suggests TLS/],
    ['TLS_ENABLED=true\nKAFKA_SSL=false', 'sasl-plaintext', /^TLS is switched on by TLS_ENABLED/],
    ['TLS_ENABLED=true\nKAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT', 'sasl-plaintext', /^TLS is switched on/],
  ])('never silently results in a plaintext login: %j', async (text, protocol, message) => {
    for (const read of [paste, readCommandConfig]) {
      const { security, problems, warnings = [] } = await read(login + text)
      expect([security.protocol, [...problems, ...warnings].join()]).toEqual([protocol, expect.stringMatching(message)])
    }
  })
})

it('a TLS switch in a ConfigMap applies to a container', async () => {
  const container = 'env:\n- name: KAFKA_BROKERS\n  value: b:1'
  expect((await paste(`kind: ConfigMap\ndata:\n  TLS_ENABLED: 'true'\n---\n${container}`)).security.protocol).toBe('tls')
})

describe('conflicting values', () => {
  it.each([
    'KAFKA_PASSWORD=first\nKAFKA_SASL_PASSWORD=second',
    'KAFKA_PASSWORD=first\nKAFKA_PASSWORD=second',
    `sasl.password=first\nsasl.jaas.config=${jaas('second')}`,
    'KAFKA_BROKERS=first:1\nKAFKA_BOOTSTRAP_SERVERS=second:1',
    'KAFKA_SSL=true\nKAFKA_TLS=false',
  ])('are a problem, and neither is used: %j', async text => {
    const found = await paste(text)
    expect(found.problems).toEqual([expect.stringMatching(/\(line 1\) and .* \(line 2\) conflict/)])
    expect(found.taken).toEqual([])
    expect(JSON.stringify(found)).not.toMatch(/first|second/)
  })

  it('never result in a login without TLS', async () => {
    const { security } = await paste('KAFKA_SSL=true\nKAFKA_TLS=false\nKAFKA_SASL_ENABLED=true\nKAFKA_USER=zoe')
    expect(security).toEqual({ username: 'zoe' })
  })

  it('do not include synonyms that agree, or what a profile overrides', async () => {
    const synonyms = `bootstrap.servers=b:9093\nsecurity.protocol=SASL_SSL\nsecurity.protocol=sasl_ssl\nsasl.password=s3cret\nsasl.jaas.config=${jaas('s3cret')}`
    expect(resultOf(await paste(synonyms))).toEqual(zoe)
    const profiles = `kafka.security.protocol=SSL\n[dev]\nkafka.brokers=d:1\n[prod]\nkafka.brokers=b:9093\nkafka.security.protocol=SASL_SSL\nkafka.sasl.jaas.config=${jaas('s3cret')}`
    expect(await paste(profiles, 'prod')).toMatchObject(zoe)
    expect((await paste(profiles, 'dev')).security).toEqual({ protocol: 'tls' })
  })

  it.each([
    ['KAFKA_BROKERS=b:1\nKAFKA_SSL=true\nKAFKA_SECURITY_PROTOCOL=PLAINTEXT', /TLS is switched on/],
    ["new Kafka({ brokers: ['b:1'], ssl: { rejectUnauthorized: false } })", /There are TLS settings/],
  ])('include TLS settings that would have no effect: %j', async (text, problem) => {
    expect((await paste(text)).problems).toEqual([expect.stringMatching(problem)])
  })
})

describe("a command's Java properties file", () => {
  const file = 'bootstrap.servers=b:9093\nsecurity.protocol=SASL_SSL\n'
  it.each([
    ['a repeated key', `bootstrap.servers=old:1\nsasl.jaas.config=${jaas('old')}\n${file}sasl.jaas.config=${jaas('s3cret')}`],
    ['a later synonym', `${file}sasl.jaas.config=${jaas('old')}\nsasl.password=s3cret`],
    ["a Connect worker's other logins", `${file}sasl.jaas.config=${jaas('s3cret')}\nproducer.sasl.jaas.config=${jaas('other')}`],
    [
      "an interceptor's address",
      `confluent.monitoring.interceptor.bootstrap.servers=m:1\n${file}sasl.jaas.config=${jaas('s3cret')}`,
    ],
    ['the quotes of YAML', `bootstrap.servers: b:9093\nsecurity.protocol: SASL_SSL\nsasl.jaas.config: '${jaas('s3cret')}'`],
  ])('may have %s', async (_name, text) => {
    expect(resultOf(await readCommandConfig(text))).toEqual(zoe)
  })

  it.each(['*abc', '!abc', '#abc', 'a#{b}', '&ab cd', 'a{{b}}', '@abc@'])(
    'may have colons and the password %s',
    async password => {
      const text = `security.protocol: SASL_SSL\nacks: all\nsasl.username: zoe\nsasl.password: ${password}`
      expect(await readCommandConfig(text)).toMatchObject({ secrets: { password }, problems: [] })
    },
  )

  it.each(['$ecret', '$UPER_SECRET', 'pa$$word', 'a${b:c}d', '%TOP%', 'a,{'])('may have the password %s', async password => {
    for (const login of [`sasl.jaas.config=${jaas(password)}`, `sasl.username=zoe\nsasl.password=${password}`])
      expect(await readCommandConfig(file + login)).toMatchObject({ secrets: { password }, problems: [] })
  })
})

describe('variables', () => {
  const unresolved = [
    '$KAFKA_PASSWORD',
    '${PASSWORD}',
    'x-${PASSWORD}',
    '{{ .Values.password }}',
    '$(PASSWORD)',
    '${file:/etc/secrets:password}',
    '${PASSWORD:?missing}',
    '%PASSWORD%',
    '#{vault.password}',
    'ENC(abc)',
  ]
  it.each(Object.entries(formats))('are never used as a secret: %s', async (_name, write) => {
    for (const value of unresolved)
      for (const entry of [
        ['kafka', 'sasl.password', value],
        ['kafka', 'sasl.jaas.config', jaas(value)],
      ] as const) {
        const { secrets, problems } = await paste(write([['kafka', 'brokers', 'b:1'], entry]))
        expect({ value, secrets, problems }).toEqual({
          value,
          secrets: {},
          problems: [expect.stringMatching(/is a placeholder/)],
        })
      }
  })

  it.each([
    'kcat -b b:1 -X sasl.password=$password',
    'kcat -b b:1 -X "sasl.password=x$password"',
    'kcat -b b:1 -X sasl.password="`cat secret`"',
    'docker run -e KAFKA_BROKERS=b:1 -e KAFKA_PASSWORD shop',
    'KAFKA_BROKERS=b:1\nKAFKA_PASSWORD=${KAFKA_PASSWORD}',
    'KAFKA_BROKERS=b:1\nKAFKA_PASSWORD=${A}\nA=${B}${B}\nB=${A}${A}',
    'kafka:\n  brokers: b:1\n  password: !vault abc',
    'env:\n- name: KAFKA_PASSWORD\n  valueFrom:\n    secretKeyRef: { name: kafka, key: password }',
    "conf = {\n'bootstrap.servers': 'b:1',\n'sasl.password': 'x' + password }",
    'services:\n  app:\n    environment:\n      KAFKA_PASSWORD: ${PASSWORD}\n  db:\n    environment:\n      PASSWORD: other',
  ])('are reported: %j', async text => {
    const { secrets, problems } = await paste(text)
    expect({ secrets, problems }).toEqual({ secrets: {}, problems: [expect.stringMatching(/\(line \d\): enter/)] })
  })

  it.each([
    ['kafka:\n  password: ${PASSWORD:s3:cret}', 's3:cret'],
    ['kafka:\n  password: ${PASSWORD:${OTHER:s3cret}}', 's3cret'],
    ['KAFKA_PASSWORD=${KAFKA_PASSWORD:-s3cret}', 's3cret'],
    ['app:\n  kafkaSecret: s3cret\nkafka:\n  password: ${app.kafka-secret:unused}', 's3cret'],
    ['export PW=s3cret\nkcat -b b:1 -X sasl.password=$PW', 's3cret'],
    ['env:\n- name: PW\n  value: s3cret\n- name: KAFKA_PASSWORD\n  value: $(PW)', 's3cret'],
    ["kcat -b b:1 -X 'sasl.password=$ecret'", '$ecret'],
    ['kcat -b b:1 -X sasl.password=\\$ecret', '$ecret'],
    ['sasl.password=$ecret', '$ecret'],
    ['KAFKA_PASSWORD=pa$$word', 'pa$$word'],
    ['kafka:\n  password: 007', '007'],
    ['services:\n  app:\n    environment:\n      KAFKA_PASSWORD: $$ab$$cd', '$ab$cd'],
    ['spring.kafka.properties.sasl.password=${password:s3cret}', 's3cret'],
  ])('are resolved, or are none: %j', async (text, password) => {
    expect((await paste(text)).secrets).toEqual({ password })
  })
})

it.each(['spring.kafka.bootstrap-servers', 'kafka.brokers'])('%s may have a default address', async name => {
  expect(await paste(`${name}=\${brokers:host:9092}`)).toMatchObject({ bootstrap: ['host:9092'], problems: [] })
})

it('a login may be grouped in sasl_config', async () => {
  const login = 'sasl_config:\n  mechanism: PLAIN\n  username: zoe\n  password: s3cret'
  expect(resultOf(await paste(`bootstrap_server: b:9093\nsecurity_protocol: SASL_SSL\n${login}`))).toEqual(zoe)
})

describe('the preview', () => {
  it("shows the registry's OAuth settings, except for its secrets", async () => {
    const names = ['credentials.source', 'client.id', 'scope', 'logical.cluster', 'client.secret', 'token']
    const { sources } = await paste(names.map(name => `bearer.auth.${name}=x`).join('\n'))
    expect(sources.map(({ value }) => value)).toEqual(['x', 'x', 'x', 'x', null, null])
  })

  it.each(Object.entries(formats))('has the line of each value, and no secret: %s', async (_name, write) => {
    const text = `\n${write([['db', 'user', 'root'], ...Object.entries(genericStyle).map(([name, value]): Entry => ['kafka', name, value])])}`
    const findLine = (value: string) => text.split('\n').findIndex(line => line.includes(value)) + 1
    expect((await paste(text)).sources.map(({ line, value }) => [line, value])).toEqual([
      ...['b:9093', 'true', 'plain', 'zoe'].map(value => [findLine(value), value]),
      [findLine('s3cret'), null],
    ])
  })

  it('counts the lines of JAAS sections, continued lines and embedded files, and hides a password in a URL', async () => {
    const { sources } = await paste(
      `Client {\n  ${jaas('x')}\n};\nacks=\\\n  1\nschema.registry.url=https://me:pw@r\nKafkaClient { ${jaas('y')} };`,
    )
    expect(sources.map(({ line, value }) => [line, value])).toEqual([
      [7, null],
      [6, null],
    ])
    const embedded = await paste('kind: ConfigMap\ndata:\n  client.properties: |\n    acks=1\n    bootstrap.servers=b:1')
    expect(embedded.sources).toEqual([{ name: 'bootstrap.servers', line: 5, value: 'b:1' }])
  })
})

describe('pasted JAAS text', () => {
  const properties = 'bootstrap.servers=b:9093\nsecurity.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n'
  const section = `KafkaClient {\n  ${jaas('s3cret')}\n};\n`
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="old" password="old";'
  it.each([
    ['a section in a comment', `/*\nKafkaClient {\n  ${jaas('old')}\n};\n*/\n${section}`],
    ['comments in the section', `KafkaClient {\n  // the "old {login}\n  /* ${jaas('old')} */\n  ${jaas('s3cret')}\n};`],
    ['two modules', `KafkaClient {\n  ${scram}\n  ${jaas('s3cret')}\n};`],
    ['an unknown section', `RegistryClient {\n  ${scram}\n};\n${section}`],
  ])('may have %s', async (_name, text) => {
    expect(resultOf(await paste(properties + text))).toEqual(zoe)
  })

  it.each([
    [`${properties}${section}${section}`, /KafkaClient is there twice/],
    [`KafkaClient {\n  ${scram}\n  ${jaas('s3cret')}\n};`, /several login modules/],
  ])('is not guessed at: %j', async (text, problem) => {
    const { secrets, problems } = await paste(text)
    expect({ secrets, problems }).toEqual({ secrets: {}, problems: [expect.stringMatching(problem)] })
  })
})

it('a switch may be written as in Python', async () => {
  const { security } = await paste('KAFKA_BROKERS=b:1\nKAFKA_SSL=True\nKAFKA_SASL_ENABLED=True\nKAFKA_USER=zoe')
  expect(security.protocol).toBe('sasl-tls')
})
