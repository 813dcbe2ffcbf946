import { describe, expect, it } from 'vitest'
import { badInput } from '../../../../src-main/base/failures.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'
import { defaultKerberosSettings } from '../../../../src-main/contract/views/app.ts'

const module = 'com.sun.security.auth.module.Krb5LoginModule required'
const keytabLogin = `${module} useKeyTab=true storeKey=true keyTab="/etc/app.keytab" principal="app@EXAMPLE.COM";`
const jaasFile = `Client {\n  ${module} useTicketCache=true;\n};\nKafkaClient {\n  ${keytabLogin}\n};\n`
const properties = 'bootstrap.servers=b1:9092\nsecurity.protocol=SASL_SSL\n'
const withKeytab = { keytab: '/etc/app.keytab', principal: 'app@EXAMPLE.COM' }

const read = (text: string) =>
  readConnection(text, path =>
    path === '/etc/jaas.conf' ? Promise.resolve(Buffer.from(jaasFile)) : Promise.reject(badInput('it does not exist')),
  )

describe('Kerberos is selected by', () => {
  it.each<[string, string, object]>([
    ['a login module', `${properties}sasl.jaas.config=${keytabLogin}`, withKeytab],
    [
      'a ticket cache before a keytab',
      `${properties}sasl.jaas.config=${keytabLogin.replace(';', ' useTicketCache=true;')}`,
      { ...withKeytab, prefersTicketCache: true },
    ],
    ['a ticket cache before no keytab', `${properties}sasl.jaas.config=${module} useKeyTab=true useTicketCache=true;`, {}],
    ['only a service name', `${properties}sasl.kerberos.service.name=broker`, { serviceName: 'broker' }],
    ['a JAAS file below the properties', `${properties}\n${jaasFile}`, withKeytab],
    ['a JAAS file with Windows line ends above them', `${jaasFile}${properties}`.replaceAll('\n', '\r\n'), withKeytab],
    [
      'KAFKA_OPTS',
      `export KAFKA_OPTS="-Djava.security.auth.login.config=/etc/jaas.conf -Djava.security.krb5.conf=/opt/krb5.conf"\n${properties}`,
      { ...withKeytab, configFile: '/opt/krb5.conf' },
    ],
    [
      'a ticket cache, where JAAS ignores the keytab',
      `${properties}sasl.jaas.config=${module} useTicketCache=true ticketCache="/tmp/cc" keyTab="/etc/app.keytab" serviceName="broker";`,
      { ticketCache: '/tmp/cc', serviceName: 'broker' },
    ],
    [
      'sasl.jaas.config, which takes precedence over a JAAS file',
      `${jaasFile}${properties}sasl.jaas.config=${module} useTicketCache=true;`,
      {},
    ],
    [
      "librdkafka's keytab",
      'kcat -b b1:9092 -X security.protocol=sasl_ssl -X sasl.kerberos.keytab=/etc/app.keytab -X sasl.kerberos.principal=app@EXAMPLE.COM',
      withKeytab,
    ],
    ["librdkafka's principal, which has no effect without a keytab", `${properties}sasl.kerberos.principal=kafkaclient`, {}],
    [
      "librdkafka's kinit command",
      `${properties}sasl.kerberos.kinit.cmd=kinit -k -t /etc/app.keytab app@EXAMPLE.COM`,
      withKeytab,
    ],
    [
      "MIT's variables",
      'KAFKA_BOOTSTRAP_SERVERS=b1:9092\nKAFKA_SECURITY_PROTOCOL=SASL_SSL\nKRB5_CONFIG=/opt/krb5.conf\nKRB5CCNAME=KEYRING:persistent:1000',
      { configFile: '/opt/krb5.conf', ticketCache: 'KEYRING:persistent:1000' },
    ],
    [
      "Spring Boot's JAAS options",
      `spring:
  kafka:
    bootstrap-servers: b1:9092
    security.protocol: SASL_SSL
    jaas:
      enabled: true
      options: { useKeyTab: true, storeKey: true, keyTab: /etc/app.keytab, principal: app@EXAMPLE.COM }`,
      withKeytab,
    ],
  ])('%s', async (_name, text, expected) => {
    const { bootstrap, security, problems, unknown } = await read(text)
    expect({ bootstrap, security, problems, unknown }).toEqual({
      bootstrap: ['b1:9092'],
      security: { protocol: 'sasl-tls', mechanism: 'GSSAPI', kerberos: { ...defaultKerberosSettings, ...expected } },
      problems: [],
      unknown: [],
    })
  })
})

it.each([
  ['another mechanism', `${properties}sasl.mechanism=PLAIN\nsasl.username=u\nsasl.password=p`],
  ['a password', `${properties}sasl.username=u\nsasl.password=p`],
  ['a protocol without SASL', 'security.protocol=SSL'],
])('a service name is ignored beside %s', async (_name, settings) => {
  const { security, problems } = await read(`sasl.kerberos.service.name=kafka\n${settings}`)
  expect([security.mechanism === 'GSSAPI', security.kerberos, problems]).toEqual([false, undefined, []])
})

it.each([
  [`${properties}sasl.jaas.config=${module} useKeyTab=true principal="app";`, /there is no keyTab/],
  [`${properties}sasl.kerberos.keytab=/etc/app.keytab`, /no principal for the keytab \/etc\/app\.keytab/],
  [`${properties}sasl.kerberos.service.name=kafka/b1@EXAMPLE.COM`, /use only the first part/],
  [
    `${properties}-Djava.security.auth.login.config=/opt/jaas.conf`,
    /\/opt\/jaas\.conf cannot be read: it does not exist\. Paste/,
  ],
  [`${properties}KafkaClient {\n${module} keyTab=/etc/app.keytab\n};`, /KafkaClient is invalid: line \d+/],
  [jaasFile, /no security\.protocol that uses them/],
])('reports %j', async (text, problem) => {
  expect((await read(text)).problems).toEqual([expect.stringMatching(problem)])
})

it('client.dns.lookup applies to Kerberos, but does not select it', async () => {
  const text = 'security.protocol=SASL_PLAINTEXT\nclient.dns.lookup=resolve_canonical_bootstrap_servers_only'
  expect((await read(text)).security).toEqual({ protocol: 'sasl-plaintext' })
  expect((await read(`${text}\nsasl.mechanism=GSSAPI`)).security.kerberos).toMatchObject({ resolvesAliases: true })
})
